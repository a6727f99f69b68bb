//! The stable code of every refusal, with its meaning. The API's description and the metrics derive from this table.

use crate::id::TicketId;
use crate::outcome::{
    AnswerRefusal, BankRefusal, Bound, Closed, DiscountRefusal, Obstacle, OrganiserRefusal, PayoutRefusal,
    PriceRefusal, Refusal, RoomRefusal, SegmentFault, TransferRefusal,
};

macro_rules! refusal_codes {
    ($($refusals:pat => $code:literal, $meaning:literal;)+) => {
        /// The code and the meaning of every refusal.
        pub const REFUSAL_CODES: &[(&str, &str)] = &[$(($code, $meaning),)+];

        impl Refusal {
            /// Returns the stable code for clients.
            pub fn code(&self) -> &'static str {
                use Refusal::*;
                match self {
                    $($refusals => $code,)+
                }
            }

            /// Returns the meaning of its code.
            pub fn meaning(&self) -> &'static str {
                use Refusal::*;
                match self {
                    $($refusals => $meaning,)+
                }
            }
        }
    };
}

impl Obstacle {
    /// Returns the stable code for clients, which is the same for every ticket.
    pub fn code(self) -> &'static str {
        Refusal::of_ticket(TicketId::default(), self).code()
    }
}

refusal_codes! {
    NotSignedIn => "not_signed_in", "There is no valid session, API key or service token";
    Banned => "banned", "The account is banned";
    Forbidden => "forbidden", "The caller's role does not allow this";
    NotOwner => "not_owner", "The entity belongs to another user";
    TicketNotFound { .. } => "ticket_not_found", "There is no such ticket";
    OrderNotFound => "order_not_found", "There is no such order";
    PaymentNotFound => "payment_not_found", "There is no such payment";
    UserNotFound => "user_not_found", "There is no such user";
    RequestNotFound => "request_not_found", "The request for an email is used or expired";
    KeyNotFound => "key_not_found", "There is no such key";
    WebhookNotFound => "webhook_not_found", "There is no such webhook";
    PlaceNotFound => "place_not_found", "The caller is not waiting for this";
    EmailInUse => "email_in_use", "Another account has this email address";
    LastAdministrator => "last_administrator", "The last administrator cannot be banned or erased, or lose that role";
    BootstrapClaimed => "bootstrap_claimed", "The cluster has its first operator";
    BootstrapRefused => "bootstrap_refused", "The bootstrap token is wrong";
    TooMany { what: Bound::ServiceKeys, .. } => "too_many_service_keys", "There are `max` keys of services";
    TooMany { what: Bound::Webhooks, .. } => "too_many_webhooks", "There are `max` webhooks";
    TooMany { what: Bound::Requests, .. } => "too_many_requests", "`max` such requests are open already";
    TooMany { what: Bound::Watchers, .. } => "too_many_watchers", "`max` users watch the ticket";
    TooMany { what: Bound::Watches, .. } => "too_many_watches", "The caller watches `max` tickets";
    TooMany { what: Bound::Line, .. } => "line_full", "The line for the ticket is full";
    TooMany { what: Bound::Places, .. } => "too_many_places", "The caller waits in `max` lines or waiting lists";
    TooMany { what: Bound::Refunds, .. } => "too_many_refunds",
        "The order has 50 refunds; its tickets, or all that is left, can still be refunded";
    TooMany { what: Bound::ApiKeys, .. } => "too_many_api_keys", "The account has `max` API keys";
    TooMany { what: Bound::Listings, .. } => "too_many_listings", "The seller has listed `max` tickets";
    TooMany { what: Bound::Shows, .. } => "too_many_shows", "The organiser has `max` shows";
    TooMany { what: Bound::Categories, .. } => "too_many_categories", "The show has `max` categories";
    TooMany { what: Bound::Seats, .. } => "too_many_seats", "The show would have more than `max` seats";
    TooMany { what: Bound::Sections, .. } => "too_many_sections", "The show would have more than `max` sections";
    TooMany { what: Bound::GuestOrders, .. } => "too_many_guest_orders", "The guest has placed `max` orders";
    TooMany { what: Bound::Gates, .. } => "too_many_gates", "The show has reached its limit of gates";
    TooMany { what: Bound::Undos, .. } => "too_many_undos", "The ticket's admissions were undone too often";
    TooMany { what: Bound::Moves, .. } => "too_many_moves", "The show has reached its limit of moves";
    TooMany { what: Bound::Messages, .. } => "too_many_messages",
        "The show has reached its limit of messages to buyers";
    TooMany { what: Bound::Offers, .. }
    | Transfer(TransferRefusal::Ticket { obstacle: Obstacle::TooManyOffers, .. }) => "too_many_offers",
        "The ticket was offered 100 times, or the caller has 50 open transfers and resales";
    VersionMismatch { .. } => "version_mismatch", "The entity has changed since the version in `If-Match`";
    TicketReserved { .. } => "ticket_reserved", "Another buyer has locked the ticket, until `reservedUntil`";
    TicketReservedByYou { .. } => "ticket_reserved_by_you", "The caller's order `orderId` has locked the ticket";
    TicketSold { .. } => "ticket_sold", "The ticket is sold";
    TicketWithdrawn { .. } => "ticket_withdrawn", "The ticket was taken off sale";
    SaleEnded { .. } | NotOnSale { reason: Closed::Ended, .. } => "sale_ended", "The sale has ended";
    SellerBanned { .. } | NotOnSale { reason: Closed::Organiser, .. } => "seller_banned",
        "The seller or organiser is banned or erased";
    OwnTicket { .. } | OwnShow => "own_ticket", "Sellers and organisers cannot buy their own tickets";
    PriceChanged { .. } => "price_changed", "The price is not the one that the buyer saw; see `price`";
    CurrenciesDiffer => "currencies_differ", "The tickets of one order have several currencies";
    TooManyTickets { .. } => "too_many_tickets", "The request has too many tickets";
    TooManyLocks { .. } => "too_many_locks", "The buyer would hold more than `max` unpaid tickets";
    CoolingDown { .. } => "cooling_down", "The buyer has held tickets for too long without paying; see `retryAt`";
    TicketNotEditable { .. } => "ticket_not_editable", "A buyer has the ticket";
    TicketAvailable { .. } => "ticket_available", "The ticket can be ordered now, so there is nothing to wait for";
    LineClosed { .. } => "line_closed", "The line is closing; retry in a moment";
    OrderExpired { .. } => "order_expired", "The order's lock has expired";
    OrderCancelled { .. } => "order_cancelled", "The order is cancelled";
    OrderComplete { .. } => "order_complete", "The order is paid";
    PaymentInProgress { .. } => "payment_in_progress", "A payment of the order is in flight";
    ExtensionsUsedUp { .. } => "extensions_used_up", "The lock cannot be extended again";
    AttemptsUsedUp { .. } => "attempts_used_up", "No further payment can be tried for the order";
    StaleFence => "stale_fence", "The result belongs to an earlier lock";
    PaymentConflict => "payment_conflict", "The payment's status does not allow this";
    NotRefundable { .. } => "not_refundable", "Nothing was charged for the order, or it is being refunded";
    IdempotencyKeyReused => "idempotency_key_reused", "The `Idempotency-Key` was used for another request";
    TooManyIdempotencyKeys { .. } => "too_many_idempotency_keys", "The account has too many live idempotency keys";
    OutboxFull => "outbox_full", "No new locks are granted until the broker is back";
    EntryTooLarge => "entry_too_large", "The log entry has too many commands";
    VersionTooLow { .. } => "version_too_low", "An operator has to raise the cluster's version first";
    OrderRefunded { .. } => "order_refunded", "The order was refunded";
    TicketNotWithdrawn { .. } => "ticket_not_withdrawn", "The ticket is on sale, or a buyer has it";
    RefundAsked => "refund_asked", "The buyer's refund request awaits a decision";
    RefundRefused => "refund_refused", "The buyer's refund request was already refused";
    RefundNotAsked => "refund_not_asked", "No refund request awaits a decision";
    RefundNotFound => "refund_not_found", "The order has no such refund";
    RefundTooLarge { .. } => "refund_too_large", "The amount is above what is left of the order; see `refundable`";
    AlreadyRefunded { .. } => "already_refunded", "The ticket was refunded, or is being refunded; see `ticketId`";
    RefundFailed { .. } => "refund_failed", "A failed refund covers these and other tickets; see `refundId`";
    RefundDeadlinePassed { .. } => "refund_deadline_passed",
        "The show accepts no more refund requests; see `refundsEndAt`";
    AlreadyAdmitted { .. } => "already_admitted", "The ticket's holder was already admitted";
    GateNotFound => "gate_not_found", "There is no such gate, or the token is wrong";
    GateRevoked => "gate_revoked", "The gate's link was revoked, or its seller is banned";
    OtherShow { .. } => "other_show", "The ticket is for another show than the door's";
    OtherGate { .. } => "other_gate", "The gate does not admit the ticket's category. An add-on needs a gate that names it";
    ScanUndone => "scan_undone", "The scan is a retry of one that was undone";
    NotAdmitted { .. } => "not_admitted", "The ticket is not used, or another scan has used it";
    ShowNotFound => "show_not_found", "There is no such show, or it is another user's draft";
    CategoryNotFound => "category_not_found", "The show has no such category";
    SeatTaken { .. } | InvalidSegment { fault: SegmentFault::SeatTaken { .. }, .. } => "seat_taken",
        "Another ticket of the show has this seat";
    ShowIsOrganised { .. } => "show_is_organised", "An organised show has this name, venue and start";
    ShowExists { .. } => "show_exists", "Another show has this name, venue and start";
    CategoryExists { .. } => "category_exists", "The show has another category of this name";
    ProductionNotFound => "production_not_found", "There is no such production";
    OtherOrganisersProduction => "production_not_yours", "The production belongs to another organiser";
    NotDraft => "show_not_draft", "Only a draft can be deleted";
    TooMany { what: Bound::Exchanges, .. } => "too_many_exchanges", "The order has exchanged too many tickets";
    TooMany { what: Bound::Names, .. } => "too_many_names", "The show was renamed too often";
    TooMany { what: Bound::Dates, .. } => "too_many_dates", "The production has too many coming dates for one change";
    TicketRequired => "ticket_required", "An add-on needs a ticket of its show, in the same order or already the buyer's";
    TooMany { what: Bound::SharingCategories, .. } => "too_many_standing_categories",
        "A show with a capacity has at most `max` standing categories, apart from add-ons";
    CategoryInUse { .. } => "category_in_use", "The category has locked or sold tickets, or waiting parties";
    DateRejects { .. } => "date_rejects_change", "The date `showId` rejects the change with `cause`; no date has changed";
    OrganiserNotApproved => "organiser_not_approved", "Only approved accounts may organise shows";
    CapacityTooLow { .. } => "capacity_too_low", "More tickets are locked or sold than the new capacity";
    ManagedByShow { .. } => "managed_by_show", "The ticket's show and category decide this";
    NotOnSale { reason: Closed::Draft, .. } => "show_not_published", "The show is a draft";
    NotOnSale { reason: Closed::NotStarted { .. }, .. } => "sale_not_started", "The show's sale has not started";
    NotOnSale { reason: Closed::Suspended, .. } => "sale_suspended", "The show's sale is suspended after a restore";
    CounterPriceChanged { .. } => "counter_price_changed", "A price differs from the one that the box office sent";
    AddressNotCorrectable => "address_not_correctable",
        "The order was bought with an account, or has tickets of other sellers";
    DisputeOpen => "dispute_open", "A disputed payment cannot be paid back in another way";
    RefundSent => "refund_sent", "Only a refund that is owed or has failed can be withdrawn";
    NothingToCorrect => "nothing_to_correct", "The order has no receipt, or no answer or name that its receipt prints";
    NotOnInvoice => "not_on_invoice", "Only an order on invoice, or a confirmed bank transfer, can be ended as not paid";
    RefundsOwed => "refunds_owed", "A seller cannot be erased while their buyers wait for refunds";
    RefundNotFailed => "refund_not_failed", "Only a failed refund can be paid in another way";
    NotOnSale { reason: Closed::Cancelled, .. }
    | Transfer(TransferRefusal::Ticket { obstacle: Obstacle::ShowCancelled, .. }) => "show_cancelled",
        "The show is cancelled";
    AllHeld { .. } => "all_held", "Live locks or waiting parties hold the stock; retry soon";
    SoldOut { .. } => "sold_out", "Too few tickets are left";
    NoAdjacentSeats { .. } => "no_adjacent_seats", "Enough seats are free, but not side by side";
    AboveMaxPrice { .. } => "above_max_price", "The party can be seated only above `maxPrice`";
    BuyerLimit { .. } => "buyer_limit", "The order would exceed the show's limit for one buyer";
    StockAvailable => "stock_available", "The party can be seated now, so there is nothing to wait for";
    TicketChanged { .. } => "ticket_changed",
        "The show, date or seat changed during the lock; the next payment is accepted";
    NothingToPay { .. } => "nothing_to_pay", "The order's total is 0";
    PaymentRequired { .. } => "payment_required", "The order's total is not 0";
    AccountRequired => "account_required", "Guests cannot do this";
    VerifiedAccountRequired => "verified_account_required", "This needs an account with a verified email address";
    NotAGuest => "not_a_guest", "The user has an account";
    EmailRequired => "email_required", "A guest must send `email` with the payment";
    EmailNotProven => "email_not_proven", "The guest's session was not started from a fresh link of \"Find my tickets\"";
    GuestHasOrder { .. } => "guest_has_order", "A guest has one live order at a time; see `orderId`";
    ShowsNotReady => "shows_not_ready", "Existing tickets are still being assigned to their shows";
    Transfer(TransferRefusal::NotFound) => "transfer_not_found",
        "There is no such transfer, or its token is incomplete or forged";
    Transfer(TransferRefusal::Used) => "transfer_used", "Somebody has accepted the transfer";
    Transfer(TransferRefusal::Expired) => "transfer_expired", "The transfer has expired";
    Transfer(TransferRefusal::Cancelled) => "transfer_cancelled", "The transfer was cancelled";
    Transfer(TransferRefusal::Own) => "own_transfer", "The sender cannot accept their own transfer";
    Transfer(TransferRefusal::ResaleNotFound) => "resale_not_found", "The ticket is not listed for resale";
    Transfer(TransferRefusal::PriceTooHigh { .. }) => "resale_price_too_high",
        "The price is above what the reseller has paid; see `priceMax`";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::NotHolder, .. }) => "not_holder",
        "The caller does not hold the ticket";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Admitted, .. }) => "ticket_admitted",
        "The ticket was used at the door";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Offered, .. }) => "ticket_offered",
        "The ticket is in an open transfer";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Listed, .. }) => "ticket_listed",
        "The ticket is listed for resale, so its code is suspended";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Resold, .. }) => "ticket_resold", "The ticket was resold";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Transferred, .. }) => "ticket_transferred",
        "The ticket was transferred to another holder";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Refunded, .. }) => "ticket_refunded",
        "The ticket was refunded, or is being refunded";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Closed, .. }) => "transfer_closed",
        "The time for transfers and resales is over";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::ResaleForbidden, .. }) => "resale_forbidden",
        "The organiser does not allow resale";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::NotCaptured, .. }) => "charge_not_captured",
        "The ticket's payment is not captured yet; retry later";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Disputed, .. }) => "charge_disputed",
        "The ticket's payment is disputed, so it can be neither resold nor exchanged";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::ChargeTooOld, .. }) => "charge_too_old",
        "The ticket's payment is more than 180 days old, so a resale cannot refund it";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::NothingPaid, .. }) => "nothing_paid",
        "The ticket was free, or its whole price was refunded";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::BoxOffice, .. }) => "paid_at_box_office",
        "The ticket was paid at the box office, so a resale cannot refund it";
    Transfer(TransferRefusal::OtherProduction) => "other_production",
        "An exchange needs a date of the same production, in the same currency";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Exchanged, .. }) => "ticket_exchanged",
        "The ticket was exchanged for another";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::RefundedInOrder, .. }) => "refunded_in_order",
        "The seat was refunded in this order, so an exchange cannot add it again";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::SentBySeller, .. }) => "sent_by_seller",
        "The seller sends this ticket, so it has no code here";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::IsListing, .. }) => "ticket_is_listing",
        "The ticket is a resale listing, which its seller cannot change";
    Transfer(TransferRefusal::Ticket { obstacle: Obstacle::Migrating, .. }) => "resale_not_ready",
        "The cluster is still migrating its orders to version 6; retry later";
    Room(RoomRefusal::NotFound) => "room_not_found", "The show has no waiting room, or it is closed";
    Room(RoomRefusal::PassRequired { .. }) => "pass_required",
        "The show is sold through a waiting room, and the caller has no live pass";
    Room(RoomRefusal::PassHasOrder { .. }) => "pass_has_order", "The pass already has the live order `orderId`";
    Room(RoomRefusal::NotYourTurn) => "not_your_turn", "The waiting room has not called the token's rank yet";
    Room(RoomRefusal::Full) => "room_full", "The rank was called, but the waiting room issues no pass at the moment";
    Room(RoomRefusal::TurnMissed) => "turn_missed", "The rank was called too long ago, or its pass has expired";
    Room(RoomRefusal::RankUsed) => "rank_used", "The token's rank was exchanged for another user's pass";
    Room(RoomRefusal::ForeignToken) => "foreign_token", "The waiting room's token was issued to another account";
    Room(RoomRefusal::AccountTooNew { .. }) => "account_too_new",
        "The account was created after the waiting room's cut-off";
    Room(RoomRefusal::StaleAdvance) => "stale_advance", "Another advance of the waiting room came first";
    Organiser(OrganiserRefusal::SellerNotApproved) => "seller_not_approved", "Only approved accounts may sell";
    Organiser(OrganiserRefusal::KeyForOther) => "key_for_other_organiser",
        "The API key was created for another organiser";
    Organiser(OrganiserRefusal::NotOnStaff) => "not_on_staff",
        "The request or its API key names an organiser on whose staff the caller is not";
    Organiser(OrganiserRefusal::AddressNotConfirmed) => "address_not_confirmed",
        "The caller has changed their address to the invited one, and has not confirmed it";
    Organiser(OrganiserRefusal::RoleTooLow) => "role_too_low",
        "The caller's role on the organiser's staff does not allow this";
    Organiser(OrganiserRefusal::InvitationNotFound) => "invitation_not_found",
        "The organiser has no such invitation or member of staff";
    Organiser(OrganiserRefusal::InvitationExpired) => "invitation_expired", "The invitation has expired";
    Organiser(OrganiserRefusal::InvitationUsed) => "invitation_used", "The invitation was accepted before";
    Organiser(OrganiserRefusal::InvitationForOther) => "invitation_for_other",
        "The invitation was sent to another address than the caller's";
    Organiser(OrganiserRefusal::AlreadyStaff) => "already_staff", "The account works for the organiser already";
    Organiser(OrganiserRefusal::TooManyStaff { .. }) => "too_many_staff",
        "The organiser has `max` members of staff and invitations";
    Organiser(OrganiserRefusal::TooManyOrganisers { .. }) => "too_many_organisers",
        "The caller is on the staff of `max` organisers";
    Organiser(OrganiserRefusal::TooManyEmails { .. }) => "too_many_invitations",
        "The organiser has had `max` invitations and confirmations sent within a day";
    Organiser(OrganiserRefusal::HasSoldShow { .. }) => "organiser_has_sales",
        "The account organises the coming show `showId`, which has sold tickets";
    Payout(PayoutRefusal::ExceedsDue) => "payout_exceeds_due",
        "The amount is more than what is due to the seller, or nothing is due";
    Payout(PayoutRefusal::InProgress) => "payout_in_progress",
        "A transfer to this seller is in progress";
    Payout(PayoutRefusal::Paused) => "payouts_paused",
        "Payouts are paused, or transfers are being compared after a restore";
    Payout(PayoutRefusal::AccountNotReady) => "payout_account_not_ready",
        "The seller has no account that can receive a transfer";
    Payout(PayoutRefusal::Exists) => "payout_exists",
        "The seller has a payout with this reference";
    Payout(PayoutRefusal::Off) => "payouts_off",
        "This shop does not pay sellers out";
    Payout(PayoutRefusal::Updating) => "balances_updating",
        "Balances are following the change of a show; retry in a moment";
    Payout(PayoutRefusal::TooManyAccounts) => "too_many_payout_accounts",
        "The country was changed too often; the shop's operator can pay by hand";
    Payout(PayoutRefusal::BalanceOpen) => "balance_open",
        "The account still has a balance, or a ticket to send";
    Payout(PayoutRefusal::DeliveryMissed) => "delivery_missed",
        "It is too late to send these tickets, because the buyer is refunded";
    Payout(PayoutRefusal::OperatorDecides) => "operator_decides",
        "Only the shop's operator can refuse a refund of a ticket that its seller sends, or of a loose one after its start";
    Payout(PayoutRefusal::EventFixed) => "event_fixed",
        "A sold ticket that its seller sends keeps the name of its event, and needs a start";
    Payout(PayoutRefusal::SellsAfterStart) => "delivery_after_start",
        "A ticket that its seller sends cannot stay on sale after the start";
    Price(PriceRefusal::NotAvailable(_)) => "price_not_available",
        "The price needs another code, is outside its period, or has reached its limit; see `reason`";
    Price(PriceRefusal::LimitTooLow { .. }) | Discount(DiscountRefusal::LimitTooLow { .. }) => "limit_too_low",
        "The limit is below the number of tickets that are locked or sold at the price, or with a code";
    Discount(DiscountRefusal::NotFound) => "discount_not_found", "The organiser has no such discount";
    Discount(DiscountRefusal::CodeExists { .. }) => "code_exists", "One of the organiser's discounts has this code";
    Discount(DiscountRefusal::TotalTooSmall { .. }) => "price_too_small",
        "The price is below the minimum that cards can be charged";
    TooMany { what: Bound::DiscountCodes, .. } => "too_many_codes", "The organiser would have more than `max` codes, including ended ones";
    TooMany { what: Bound::Discounts, .. } => "too_many_discounts", "The organiser has `max` discounts, including ended ones";
    TooMany { what: Bound::HiddenQuestions, .. } => "too_many_questions",
        "The show keeps `max` removed questions for their answers, and can lose no further one";
    Answer(AnswerRefusal::Required { .. }) => "answers_required",
        "The show's required questions in `missing` have no answer";
    Answer(AnswerRefusal::Closed { .. }) => "answers_closed",
        "Transfers have ended, so only the organiser can change this answer";
    Bank(BankRefusal::NotPermitted) => "bank_transfers_not_permitted",
        "No operator has allowed the organiser to take bank transfers";
    Bank(BankRefusal::NotAvailable(_)) => "bank_transfer_not_available",
        "The order cannot be paid by bank transfer; see `reason`";
    Bank(BankRefusal::Awaited) => "awaits_bank_transfer", "The order waits for a bank transfer";
    Bank(BankRefusal::RepaymentDue) => "repayment_due", "Staff have recorded that the order's money goes back";
    Bank(BankRefusal::Repaid) => "already_repaid", "Staff have returned the order's money; send `paidAgain` if it has come again";
    Bank(BankRefusal::LargeAmount) => "large_amount", "The amount is over three times the total; send `largeAmount` if it is right";
    NotAsExpected { .. } => "not_as_expected", "The tickets or the amount differ from `expected`; see `amount` and `ticketCount`";
    StartInPast | Bank(BankRefusal::Invalid(_)) | Answer(_) | Discount(_) | Invalid { .. } | InvalidSegment { .. } | Organiser(OrganiserRefusal::InvalidProfile(_)) | Price(_) => "invalid",
        "The value of `field` is missing, malformed or out of bounds";
}
