//! The entities of the ledger: users, tickets, orders, payments, and the records around them.
//!
//! Times are ledger time in milliseconds since the Unix epoch (`_ms`), and money is in minor units (`_minor`). Versions
//! start at 0 and rise by one with every change, which emits one event.

use serde::{Deserialize, Serialize};

use crate::outcome::Settled;

mod accounts;
mod add_on;
mod admission;
mod answers;
mod audit;
mod balance;
mod bank_offer;
mod bank_transfer;
mod booking;
mod box_office;
mod branding;
mod category;
mod change;
mod current_price;
mod customer;
mod days;
mod delivery;
mod deployment;
mod discount;
mod door;
mod import_key;
mod journal;
mod keys;
mod language;
mod listed_ticket;
mod listings;
mod money_back;
mod order;
mod organiser;
mod payment;
mod payment_method;
mod payout;
mod place;
mod policy;
mod price;
mod production;
mod progress;
mod question;
mod quotas;
mod rank;
mod refund;
mod renewal;
mod resale;
mod room;
mod room_clock;
mod room_draw;
mod sale;
mod sales_summary;
mod season;
mod season_order;
mod seat_map;
mod segment_block;
mod shared_capacity;
mod shop_settings;
mod show;
mod show_days;
mod show_job;
mod show_questions;
mod show_slots;
mod slot;
mod tax_rate;
mod test_email;
mod ticket;
mod transfer;

pub use crate::listing::{Listing, Remarks, RemarksChange, TicketChange, TicketDetails};
pub use accounts::{
    Bootstrap, Guest, Personal, Purpose, Request, Roles, Session, SessionFields, SignedIn, UnpaidHolds, User,
    UserFields,
};
pub use add_on::AddOnRules;
pub use admission::{Admission, AdmissionFields, DayAdmission, Postponement};
pub use answers::{Answer, Answers, TICKED};
pub use audit::{AuditAction, AuditActor, AuditRow, AuditSubject, Operation, Step};
pub use balance::{
    Balance, BalanceFields, BalanceKey, BalanceTotals, Earning, Earnings, EarningsFields, FeeRate, Maturity,
    PayoutRequest, SaleClaims, SaleTerms, StatementKind, StatementRow, StatementSource,
};
pub use bank_offer::BankOffer;
pub use bank_transfer::{BankAccess, BankAccount, BankStep, BankTerms, BankTransfer};
pub use booking::{
    Booking, BookingKind, BookingLine, BookingMethod, Issuer, LineTerms, ReceiptCounter, ReceiptNumber, ResaleTotals,
};
pub use box_office::{IssueMethod, Issued, Till};
pub use branding::{Branding, BrandingChange, LogoInfo};
pub(crate) use category::SkippedLabel;
pub use category::{
    Allocation, Category, CategoryKind, NamedPrice, RunClass, SeatPosition, Segment, SegmentSeats, Share, WaitingParty,
};
pub use change::Change;
pub use customer::{Customer, CustomerCorrection, CustomerFields, CustomerLine};
pub use days::{DaySpan, Days};
pub use delivery::{Delivery, DeliveryHold, DeliveryStage};
pub use deployment::{Deployment, LostCharge, LostChargeStatus, PreferredLeaders, Provider};
pub use discount::{CodeFields, CodeId, Discount, DiscountCode, LineDiscount, Reduction};
pub use door::{Conflict, Door, DoorCounts, Gate, GateFields, GateSecret, LastScan};
pub use import_key::{ImportFile, ImportKey};
pub use journal::{
    BALANCE_INSUFFICIENT, ChargeFields, Journal, JournalFields, LOST_IN_RESTORE, LateMoney, Movement, MovementKind,
    NEVER_PAID, ProviderRequest, Repayment, RepaymentState, WON_AFTER_ALL, awaits_decision,
};
pub use keys::{
    ApiKey, ApiKeyFields, ApiVersion, Disabled, KeyHolder, NodeKey, PreviousSecret, Scopes, Service, ServiceKey,
    Webhook,
};
pub use language::Language;
pub use listings::{FaceValues, Split, TicketGroup};
pub use money_back::{Dispute, Refund, RefundAnswer, RefundRequest};
pub use money_back::{RequestedTicket, TicketAnswer};
pub use order::{CancelReason, ExchangedTicket, Fence, Order, OrderFields, OrderLine, OrderStatus};
pub use organiser::{
    ContactRequest, Membership, OrganiserEmails, Permission, Principal, Profile, ProfileDetails, ProfileFields,
    Sellers, StaffMember, StaffRole, StaffStatus, Workplace,
};
pub use payment::{ARRIVED_LATE, PRICE_FAULTS, Payment, PaymentStatus, PaymentStep};
pub use payment_method::{PaymentMethod, PaymentMethods};
pub use payout::{
    ACCOUNT_RESTRICTED, AccountTask, CURRENCY_NOT_SETTLED, ConnectedAccount, PayoutAccount, PayoutControl,
    PayoutControlFields, PayoutPolicy, ProviderTransfer,
};
pub use place::{LeftReason, Place, PlaceStatus};
pub use policy::Policy;
pub use price::{CategoryPrice, PriceAccess, PriceFields, PriceId, PriceRules, Shift};
pub use progress::{ConsumerId, Progress, ProgressRow};
pub use question::{BUYER_NAME_ID, Question, QuestionFields, QuestionKind, QuestionScope};
pub use quotas::{InvitationCount, OrderNews, Quotas, VisitorQuotas};
pub use rank::{Rank, RankError, RoomQueue, RoomToken, TokenSpan, TokenSubject};
pub use refund::{
    ChargeAccount, ClaimFields, OrderRefund, OrderRefunds, RefundChannel, RefundCounts, RefundHold, RefundLine,
    RefundReason, RefundStatus, RefundSum, RefundSums, Withdrawal,
};
pub use renewal::{Holders, Renews, SeasonJob, ShowSeason};
pub use resale::{Resale, ResaleOf, ResaleStatus};
pub use room::{Advance, Pass, RankUse, Room, RoomCounts, RoomMode, RoomPace, RoomSecrets};
pub use room_draw::Draw;
pub(crate) use room_draw::FormerMailbox;
pub use sale::{RefundCause, Sale, SaleRefund, Takings};
pub use sales_summary::{SUMMARY_MS, SUMMARY_SHOWS_MAX, SalesSummary, SummaryChoice, SummaryLine, SummaryShow};
pub(crate) use season::coming_dates;
pub use season::{Season, SeasonCategory, SeasonPrice};
pub use season_order::{Card, OrderSeason, SeasonSeat, SeatLabels};
pub use seat_map::{Placement, Point, SectionNames, VenuePicture};
pub use segment_block::{BLOCK_SEGMENTS, SegmentBlock};
pub use shared_capacity::Occupancy;
pub use shop_settings::{ShopSetting, ShopSettings, is_return_url};
pub use show::{Move, Organiser, Picture, PictureSize, Show, ShowDetails, ShowPolicy, ShowStatus, Stock, StockClass};
pub use show::{ShowExtras, ShowFields, ShowPast};
pub use show_job::{JobKind, JobStage, Recipient, ShowJob};
pub use slot::{ClockChange, NewClock, Slot};
pub use tax_rate::{TaxRate, TaxRateError};
pub use test_email::{TestEmail, TestEmailResult};
pub use ticket::{Holding, Ticket, TicketFields, Timing};
pub use transfer::{Custody, Offer, OfferEnd, Transfer, TransferStatus};

/// The result of the first command with an idempotency key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdempotencyRecord {
    /// The hash of the command. The same key with another command is rejected.
    pub request_hash: u128,
    pub settled: Settled,
    /// The index of the entry that decided.
    pub index: u64,
    pub recorded_ms: u64,
    #[serde(skip)]
    pub tagged: IdempotencyFields,
}

crate::storage::tagged::tagged_fields! {
    pub struct IdempotencyFields {
        /// It is from an approved organiser's box office, so its user's counter leaves it out.
        1 => uncounted: (), since crate::version::Feature::ApprovedKeys.since();
    }
}
