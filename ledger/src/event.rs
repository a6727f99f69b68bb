//! The events of the ledger, for everybody who follows it. Defined here, once.
//!
//! Every change of an entity raises its version by one, and emits one event with that version. `event_seq` numbers the
//! events without gaps. Events contain ids and never personal data.

use serde::{Deserialize, Serialize};

use crate::entities::{
    CancelReason, Dispute, Fence, Holding, NamedPrice, OrderStatus, PaymentStatus, PaymentStep, PlaceStatus, Refund,
    RefundAnswer, ShowStatus, Timing,
};
use crate::id::{CategoryId, Id, OrderId, PaymentId, PayoutId, PlaceId, RequestId, ShowId, TicketId, UserId};
use crate::money::Currency;

pub use crate::event_type::EventType;

/// One event, as the outbox stores it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// The number of the event, without gaps: 1, 2, 3 …
    pub seq: u64,
    pub lineage: u16,
    /// The index of the entry that caused it.
    pub index: u64,
    pub time_ms: u64,
    pub event_type: EventType,
    /// The entity that changed. For `expiration:complete`, the order.
    pub entity: Id,
    /// The entity's version after the change.
    pub version: u64,
    pub body: EventBody,
    #[serde(skip)]
    pub more: More,
}

/// The fields that an event's body has since version 2 of the cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum More {
    #[default]
    Nothing,
    Ticket {
        starts_ms: Option<u64>,
        timing: Timing,
        /// The ticket's version at the last correction of its details while a buyer had it. If it equals the event's
        /// version, this event reports a correction.
        details_version: u64,
        /// Whether a refund has taken the ticket from its buyer.
        refunded: bool,
    },
    Order {
        refunded_minor: u64,
    },
    Payment {
        refunded_minor: u64,
        refund: Option<Refund>,
        dispute: Option<Dispute>,
        fault: Option<String>,
    },
    /// Reports that the buyer has asked for the order's money, or has a decision. Since version 3 of the cluster. The
    /// buyer's words are personal data, so no event contains them.
    RefundRequest {
        refunded_minor: u64,
        asked_ms: u64,
        answer: Option<RefundAnswer>,
    },
    /// The fields of `Ticket`, for a ticket that belongs to a show. Since version 6 of the cluster.
    ShowTicket {
        starts_ms: Option<u64>,
        timing: Timing,
        details_version: u64,
        refunded: bool,
        show: ShowId,
        category: Option<CategoryId>,
    },
    /// Since version 7 of the cluster.
    Refund {
        channel: crate::entities::RefundChannel,
    },
    /// The fields of `Order`, for an order that staff have issued. Since version 7 of the cluster.
    IssuedOrder {
        refunded_minor: u64,
        issued: crate::entities::Issued,
    },
    /// The further details of an organised show. Since version 7 of the cluster.
    Date {
        production: crate::id::ProductionId,
        city: String,
        address: String,
        ends_ms: Option<u64>,
    },
    /// The fields of `order:refunded`. Since version 8 of the cluster.
    RefundedOrder {
        refunded_minor: u64,
        issued: Option<crate::entities::Issued>,
        refund: NamedRefund,
    },
    /// The order that a user has lost by `user:tickets_moved`. Since version 8 of the cluster.
    MovedOrder {
        order: OrderId,
    },
    /// The show of `user:resale_offered`. Since version 8 of the cluster.
    AwaitedShow {
        show: ShowId,
    },
    /// The subject of `user:notified`. Since version 8 of the cluster.
    News(News),
    /// The fields in `more`, for an order that is a hold or has an external id. Since version 9 of the cluster.
    StaffOrder {
        is_hold: bool,
        external_id: Option<String>,
        more: Box<More>,
    },
    /// The fields within, for a change by an import of which the buyer is not told. Since version 9 of the cluster.
    Silent(Box<More>),
    /// The fields in `more`, and the organised show of each line of an order. Since version 10 of the cluster.
    LineShows {
        shows: Vec<Option<ShowId>>,
        more: Box<More>,
    },
    /// The fields of `Refund`, for a refund that moves no money. Since version 11 of the cluster.
    RefundWithoutMoney {
        channel: crate::entities::RefundChannel,
        /// Whether it cancels an invoice that was never paid.
        is_unpaid: bool,
        undoes_import: bool,
    },
    /// The days that a category names. Since version 11 of the cluster, like the next.
    CategoryDays(crate::entities::Days),
    /// The fields in `more`, and the capacity of a show that has one.
    ShowCapacity {
        capacity: u32,
        more: Box<More>,
    },
    /// The fields in `more`, for an order with a bank transfer. Since version 11 of the cluster, like the next.
    BankTransfer {
        pay_by_ms: u64,
        due_minor: u64,
        /// Present if the event reports a change of the transfer itself.
        step: Option<crate::entities::BankStep>,
        more: Box<More>,
    },
    /// The notice is for the buyer of an order that awaits a bank transfer.
    UnpaidNotice,
    /// The fields in `more`, a category's slot, and the set of each price in its event. Since version 12 of the cluster.
    TimedCategory {
        slot: Option<crate::entities::Slot>,
        sets: Vec<Option<u32>>,
        more: Box<More>,
    },
    /// The fields in `more`, for a season order. Since version 12 of the cluster.
    Season {
        season: crate::id::SeasonId,
        more: Box<More>,
    },
    /// The fields of `order:created`. Since version 12 of the cluster.
    Lock {
        from_waiting_list: bool,
    },
}

/// What has happened to a user's payouts or bank account, or to their loose tickets.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum News {
    PayoutAccountCreated,
    /// The provider takes no transfer until the seller has completed their account.
    PayoutAccountRestricted,
    PayoutRequested {
        payout: PayoutId,
        amount_minor: u64,
        currency: Currency,
    },
    PaidOut {
        payout: PayoutId,
        amount_minor: u64,
        currency: Currency,
    },
    DeliveryAwaited(OrderId),
    DeliveryReminder(OrderId),
    DeliverySent(OrderId),
    /// For the buyer and for the seller.
    DeliveryMissed(OrderId),
    /// The buyer's address was corrected. Since version 9 of the cluster.
    DeliveryReaddressed(OrderId),
    /// An unsent ticket is refunded, or was never paid for. Since version 9 of the cluster, like the next three.
    DeliveryStopped(OrderId),
    DeliveryDisputed(OrderId),
    DeliveryDisputeClosed(OrderId),
    /// An operator has postponed the event.
    DeliveryPostponed(OrderId),
    /// The provider cannot transfer this currency, so the operator pays by hand. Since version 9 of the cluster.
    PayoutByHand {
        payout: PayoutId,
        amount_minor: u64,
        currency: Currency,
    },
    /// The account for bank transfers was set, changed or removed. Since version 11 of the cluster.
    BankAccountChanged,
    /// The only order whose tickets `user:tickets_requested` is for. Since version 12 of the cluster.
    OrderResent(OrderId),
    /// An operator has merged the event into another. Since version 12 of the cluster, like the next two.
    DeliveryMerged(OrderId),
    /// An operator has withdrawn this ticket, and perhaps others of its listing.
    TicketsBarred(TicketId),
    TicketsUnbarred(TicketId),
}

/// The refund that has changed an order, as it was then.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct NamedRefund {
    pub id: crate::id::RefundId,
    pub reason: crate::entities::RefundReason,
    pub channel: crate::entities::RefundChannel,
}

/// The body of an event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum EventBody {
    Ticket {
        title: String,
        price_minor: u64,
        /// The ticket's version at the last change of its price. If it equals the event's version, this event reports a
        /// change of the price.
        price_version: u64,
        currency: Currency,
        /// The seller.
        user: UserId,
        holding: Holding,
        withdrawn: bool,
    },
    Order {
        user: UserId,
        status: OrderStatus,
        deadline_ms: u64,
        currency: Currency,
        /// The tickets and their locked prices.
        tickets: Vec<(TicketId, u64)>,
        reason: Option<CancelReason>,
    },
    Expiration {
        order: OrderId,
    },
    Payment {
        payment: PaymentId,
        order: OrderId,
        user: UserId,
        /// The number of the attempt, from 1. 0: a restore has lost the payment, and its money goes back.
        attempt: u32,
        status: PaymentStatus,
        next: Option<PaymentStep>,
        amount_minor: u64,
        currency: Currency,
        fence: Fence,
        intent_id: Option<String>,
        failure: Option<String>,
    },
    User {
        user: UserId,
        banned: bool,
        erased: bool,
        verified: bool,
        epoch: u32,
    },
    /// A request for an email. The sender of the email gets its link from the API.
    UserRequest {
        user: UserId,
        request: RequestId,
        expires_ms: u64,
    },
    Place {
        place: PlaceId,
        ticket: TicketId,
        user: UserId,
        status: PlaceStatus,
    },
    Show {
        organiser: UserId,
        status: ShowStatus,
        name: String,
        venue: String,
        zone: Option<String>,
        starts_ms: u64,
        sale_starts_ms: Option<u64>,
        sale_ends_ms: u64,
        currency: Currency,
    },
    Category {
        show: ShowId,
        name: String,
        price_minor: u64,
        prices: Vec<NamedPrice>,
        currency: Currency,
        /// `None` for a seated category.
        capacity: Option<u32>,
    },
    Transfer {
        sender: UserId,
        /// Each ticket with its issue after the change.
        tickets: Vec<(TicketId, u32)>,
        status: crate::entities::TransferStatus,
        ends_ms: u64,
        /// Whether the transfer has an address for its link. The sender of the email gets both from the API.
        by_email: bool,
    },
    Resale {
        reseller: UserId,
        order: OrderId,
        ticket: TicketId,
        listing: TicketId,
        price_minor: u64,
        currency: Currency,
        status: crate::entities::ResaleStatus,
        ends_ms: u64,
    },
    Refund {
        order: OrderId,
        /// `None` for an order that cost nothing.
        payment: Option<PaymentId>,
        user: UserId,
        reason: crate::entities::RefundReason,
        status: crate::entities::RefundStatus,
        lines: Vec<crate::entities::RefundLine>,
        currency: Currency,
        attempt: u32,
        failure: Option<String>,
    },
    /// A job has news for one payer or holder. The notice is no row: its id only names the event.
    Notice {
        show: ShowId,
        job: crate::id::JobId,
        kind: crate::entities::JobKind,
        user: UserId,
        recipient: crate::entities::Recipient,
    },
}
