//! The bodies of events, for consumers: one struct for each aggregate.
//!
//! A field that was added later is optional, because older messages do not have it. A breaking change gets a new
//! version of the subject prefix and the schema, never a new meaning under the old one. Readers ignore unknown fields.

use holdfast_ledger::id::{CategoryId, Id, OrderId, PaymentId, PlaceId, RequestId, ShowId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::mirror::mirrored;
pub use super::notices::{Notice, NoticeKind, OwedSum};
pub use super::refunds::Refund;
pub use super::shows::{Category, NamedPrice, Show, ShowStatus};
pub use super::transfers::{OfferEnd, Resale, ResaleStatus, Transfer, TransferStatus, TransferTicket};
use super::values::{CurrencyCode, IdText, Price, Time};

/// The status of a ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum TicketStatus {
    Available,
    Locked,
    // Kept for the next buyer in line.
    Offered,
    Sold,
    Withdrawn,
}

/// `ticket:created`, `ticket:updated`: the ticket after the change.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Ticket {
    #[schemars(with = "IdText")]
    pub id: TicketId,
    /// Rises by one with every change. 0 when created.
    pub version: u64,
    pub title: String,
    pub price: Price,
    /// The version of the change that set the price. Equal to `version` if this event is that change.
    pub price_version: u64,
    #[schemars(with = "CurrencyCode")]
    pub currency: Currency,
    /// The seller.
    #[schemars(with = "IdText")]
    pub user_id: UserId,
    /// The order that has locked or bought it.
    #[serde(default)]
    #[schemars(with = "Option<IdText>")]
    pub order_id: Option<OrderId>,
    pub status: TicketStatus,
    /// The time at which the event begins.
    pub starts_at: Option<Time>,
    /// The IANA name of the venue's time zone.
    pub time_zone: Option<String>,
    /// The version of the change that last corrected the ticket's details while a buyer had it. Equal to `version` if
    /// this event is that change.
    pub details_version: Option<u64>,
    /// Present and true after a refund took the ticket back from its buyer, until it is on sale again.
    pub refunded: Option<bool>,
    /// The ticket's show. A show without an organiser has no events of its own.
    #[serde(default)]
    #[schemars(with = "Option<IdText>")]
    pub show_id: Option<ShowId>,
    /// The ticket's category, if its show has an organiser.
    #[serde(default)]
    #[schemars(with = "Option<IdText>")]
    pub category_id: Option<CategoryId>,
}

/// The status of an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum OrderStatus {
    #[serde(rename = "created")]
    Created,
    #[serde(rename = "awaiting:payment")]
    AwaitingPayment,
    #[serde(rename = "complete")]
    Complete,
    #[serde(rename = "cancelled")]
    Cancelled,
    #[serde(rename = "refunded")]
    Refunded,
}

mirrored! {
    /// The reason why an order was cancelled.
    CancelReason of CancelReason { Buyer, Expired, PaymentFailed, Banned, Withdrawn, Operator }
}

/// A ticket in an order, with its locked price.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct OrderTicket {
    #[schemars(with = "IdText")]
    pub id: TicketId,
    pub price: Price,
    /// The ticket's organised show. Older events lack it.
    #[serde(rename = "showId", default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<IdText>")]
    pub show_id: Option<ShowId>,
}

/// The decision on a buyer's refund request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RefundAnswer {
    Granted,
    Refused,
}

/// A buyer's request for a refund. Events outlive an account, so neither the buyer's reason nor the operator's is in
/// them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct RefundRequest {
    pub asked_at: Time,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer: Option<RefundAnswer>,
}

/// `order:*`: the order after the change.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Order {
    #[schemars(with = "IdText")]
    pub id: OrderId,
    /// Rises by one with every change. 0 when created.
    pub version: u64,
    pub status: OrderStatus,
    /// The buyer.
    #[schemars(with = "IdText")]
    pub user_id: UserId,
    /// The expiry time of the lock, in ledger time.
    pub expires_at: Time,
    /// The ticket, if the order has exactly one.
    pub ticket: Option<OrderTicket>,
    pub tickets: Vec<OrderTicket>,
    #[schemars(with = "CurrencyCode")]
    pub currency: Currency,
    /// The reason, if the order is cancelled.
    pub reason: Option<CancelReason>,
    /// The money returned so far. In a complete order it is a part of the price.
    pub refunded: Option<Price>,
    /// Present if this event is the buyer's request for a refund, or the decision on it.
    pub refund_request: Option<RefundRequest>,
    /// Present from `order:completed` on, if the box office has issued the order. It then has no payment.
    pub method: Option<super::refunds::IssueMethod>,
    /// In `order:refunded`, the refund that has caused it.
    pub refund: Option<super::refunds::NamedRefund>,
    /// Present and true if staff have placed the order as a hold.
    pub hold: Option<bool>,
    /// In `order:created`, whether the ledger has placed the order for a party on a waiting list.
    pub from_waiting_list: Option<bool>,
    /// Present and true if an import has made the change, and the buyer is not told of it.
    pub silent: Option<bool>,
    /// The organiser's own id of the order, if they have given one.
    pub external_id: Option<String>,
    /// Present once a bank transfer was requested for the order.
    pub bank_transfer: Option<super::bank_transfers::BankTransfer>,
    /// Present for a season ticket.
    #[schemars(with = "Option<IdText>")]
    pub season_id: Option<holdfast_ledger::id::SeasonId>,
}

/// `expiration:complete`: a lock has expired. Sent together with `order:cancelled`, with its version.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Expiration {
    #[schemars(with = "IdText")]
    pub order_id: OrderId,
}

mirrored! {
    /// The status of a payment at the provider.
    PaymentStatus of PaymentStatus { Requested, Authorized, Captured, CaptureFailed, Declined, Voided, Refunded }
}

mirrored! {
    /// The next step of the payments service.
    PaymentStep of PaymentStep { Authorize, Capture, Void, Refund }
}

/// The status of a requested refund that is not complete.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RefundStatus {
    Pending,
    Failed,
}

mirrored! {
    /// The status of a dispute (chargeback). If it is lost, the card issuer has returned the money to the buyer.
    DisputeStatus of Dispute { Opened, Won, Lost }
}

/// `payment:*`: an attempt to pay, after the change. `payment:created` is the change that completed the order.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Payment {
    #[schemars(with = "IdText")]
    pub id: PaymentId,
    /// Rises by one with every change. 0 when requested.
    pub version: u64,
    #[schemars(with = "IdText")]
    pub order_id: OrderId,
    /// The buyer.
    #[schemars(with = "IdText")]
    pub user_id: UserId,
    /// The number of the attempt, from 1. 0: a restore has lost the payment, and its money goes back.
    pub attempt: u32,
    /// The provider's id of the charge, for every provider. The name comes from the original application.
    pub stripe_id: Option<String>,
    pub status: PaymentStatus,
    pub next: Option<PaymentStep>,
    pub amount: Price,
    #[schemars(with = "CurrencyCode")]
    pub currency: Currency,
    /// The provider's code of a decline or a failed capture.
    pub failure: Option<String>,
    /// The money returned so far.
    pub refunded: Option<Price>,
    pub refund: Option<RefundStatus>,
    /// The provider's code of a failed refund.
    pub refund_failure: Option<String>,
    pub dispute: Option<DisputeStatus>,
    /// Why the provider rejects the request, if an operator has to fix the cause.
    pub fault: Option<String>,
}

/// `user:created`, `user:updated`, `user:banned`: an account after the change, with its id and no personal data.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct User {
    #[schemars(with = "IdText")]
    pub id: UserId,
    /// Rises by one with every change. 0 when created.
    pub version: u64,
    pub banned: bool,
    /// The account's personal data was erased.
    pub erased: bool,
    /// The address was verified.
    pub verified: bool,
    /// Tokens with a lower epoch are no longer valid.
    pub epoch: u32,
    /// In `user:tickets_moved`: the order, if only one has moved.
    #[serde(default, rename = "orderId")]
    #[schemars(with = "Option<IdText>")]
    pub order_id: Option<OrderId>,
    /// In `user:resale_offered`: the show for which the user waits.
    #[serde(default, rename = "showId")]
    #[schemars(with = "Option<IdText>")]
    pub show_id: Option<holdfast_ledger::id::ShowId>,
    /// In `user:notified`.
    pub news: Option<super::news::UserNews>,
}

/// `user:reset_requested`, `user:verification_requested`: an email with a link was requested. No event contains the
/// link.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct UserRequest {
    /// The account.
    #[schemars(with = "IdText")]
    pub id: UserId,
    /// The version of the account, which the request raises by one.
    pub version: u64,
    #[schemars(with = "IdText")]
    pub request_id: RequestId,
    /// The expiry time of the request, in ledger time.
    pub expires_at: Time,
}

/// The status of a place in a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum PlaceStatus {
    Waiting,
    Offered,
    Taken,
    Left,
    Passed,
}

mirrored! {
    /// The reason why a place ended before its buyer could lock the ticket.
    LeftReason of LeftReason {
        User,
        Banned,
        Erased,
        // The ticket was sold or withdrawn, or its sale has ended.
        Closed
    }
}

/// `line:*`: a buyer's place in the line for a ticket, after the change.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Place {
    #[schemars(with = "IdText")]
    pub id: PlaceId,
    /// Rises by one with every change. 0 when joined.
    pub version: u64,
    #[schemars(with = "IdText")]
    pub ticket_id: TicketId,
    /// The waiting buyer.
    #[schemars(with = "IdText")]
    pub user_id: UserId,
    pub status: PlaceStatus,
    /// The expiry time of the offer, in ledger time, if there is one.
    pub offered_until: Option<Time>,
    /// The order that locked the ticket, if the place was taken.
    #[serde(default)]
    #[schemars(with = "Option<IdText>")]
    pub order_id: Option<OrderId>,
    /// The reason, if the place was left.
    pub reason: Option<LeftReason>,
}

/// The fields that a body shares with its envelope: the entity that changed.
pub(crate) trait Entity {
    fn entity(&self) -> Id;
}

impl Entity for Notice {
    fn entity(&self) -> Id {
        self.id
    }
}

macro_rules! entity {
    ($($body:ident by $field:ident),+ $(,)?) => {$(
        impl Entity for $body {
            fn entity(&self) -> Id {
                self.$field.0
            }
        }
    )+};
}

entity! {
    Ticket by id, Order by id, Expiration by order_id, Payment by id, User by id, UserRequest by id, Place by id,
    Show by id, Category by id,
    Transfer by id, Resale by id,
    Refund by id,
}
