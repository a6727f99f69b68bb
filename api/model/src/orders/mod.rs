//! Orders and their lines.

mod bank_transfer;
pub mod issued;
pub mod lines;
pub mod payment;
mod refunds;
mod state;

use std::borrow::Cow;

use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_events::wire::{Price, types};
use holdfast_ledger::entities::OrderNews;
use holdfast_ledger::id::{OrderId, PaymentId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::bank_transfers::BankTransferView;
use crate::deliveries::DeliveryHoldName;
use crate::line_category::LineCategory;
use crate::refunds::{RefundRequestView, RefundView, TicketRefund};
use crate::seasons::OrderSeasonView;
use crate::seat::SeatView;
use crate::seen_ticket::SeenTicket;
use crate::{choices, statuses};

/// An email to the buyer of an order. A `change` is a move of the show, or a correction or an exchange of tickets.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum EmailKind {
    Tickets,
    Cancellation,
    Change,
    Message,
    Reminder,
    Refund,
}

impl From<OrderNews> for EmailKind {
    fn from(news: OrderNews) -> EmailKind {
        match news {
            OrderNews::Cancellation => EmailKind::Cancellation,
            OrderNews::Change => EmailKind::Change,
            OrderNews::Message => EmailKind::Message,
            OrderNews::Reminder => EmailKind::Reminder,
            OrderNews::Refund => EmailKind::Refund,
        }
    }
}

/// One ticket of an order, as it was locked. The seat and the event are the current ones, because the seller can
/// correct them.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = OrderLine)]
#[serde(rename_all = "camelCase")]
pub struct LineView<'a> {
    #[schema(value_type = EntityId)]
    pub id: TicketId,
    pub title: Cow<'a, str>,
    pub price: Price,
    /// The price before its discount. Present with `discount`.
    pub price_before: Option<Price>,
    /// The name of the discount that has lowered `price`.
    pub discount: Option<Cow<'a, str>>,
    /// For staff who may list the organiser's discounts: the code that has lowered `price`.
    pub discount_code: Option<Cow<'a, str>>,
    /// The ticket's own name, if its show asks for one. After a transfer, only the show's staff get it.
    pub holder_name: Option<Cow<'a, str>>,
    pub version: u64,
    #[serde(flatten)]
    pub seat: SeatView<'a>,
    #[serde(flatten)]
    pub category: LineCategory,
    /// The ticket as its buyer saw it, if its show, date or seat has changed during the lock. The next payment is then
    /// rejected once with `ticket_changed`.
    pub was: Option<SeenTicket<'a>>,
    /// What the seller of a loose ticket adds, such as `Restricted view`.
    pub note: Option<Cow<'a, str>>,
    #[serde(rename = "faceValue")]
    pub face_value: Option<Price>,
    /// The note and the face value as the buyer saw them, if either has changed during the lock. It comes with `was`.
    #[serde(rename = "remarksWere")]
    pub remarks_were: Option<crate::listings::RemarksView<'a>>,
    /// Present and true if its show, date or seat has changed since the sale. The buyer is entitled to a refund,
    /// unless the ticket has `sentAt`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub changed_after_sale: bool,
    /// A loose ticket as it was sold, if its seller or an operator has changed its show, date or seat since.
    pub bought_as: Option<SeenTicket<'a>>,
    /// `transferred`, `listed` or `resold`, if the payer has transferred the ticket, listed it for resale or resold it.
    pub custody: Option<Cow<'static, str>>,
    /// Present and true if the ticket comes from a resale.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub resale: bool,
    /// The deadline for a refund on request. Present after the show was moved, while the payer holds the ticket.
    pub refundable_until: Option<Rfc3339>,
    /// Present and true if its show is cancelled.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub show_cancelled: bool,
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub refund: Option<TicketRefund>,
    /// The part of the price that can still be refunded. Present if the order has a completed or pending refund.
    pub refundable: Option<Price>,
    /// When the holder was admitted.
    pub admitted_at: Option<Rfc3339>,
    /// The gate that admitted the holder, if it has a name.
    pub gate: Option<Cow<'a, str>>,
    /// For the show's staff: present and true if a refund leaves the seat off sale, until they put it on sale again.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub off_sale: bool,
    /// For a sold ticket that its seller sends: the time at which it is refunded, unless it was sent.
    pub send_by: Option<Rfc3339>,
    /// The time at which the seller has marked it as sent.
    pub sent_at: Option<Rfc3339>,
    /// The seller who sends it.
    #[schema(value_type = Option<EntityId>)]
    pub seller_id: Option<UserId>,
    /// Present and true if it is not sent, and its seller is banned or erased. It is refunded at `sendBy`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub seller_gone: bool,
    /// Present while its seller is not asked to send it. `sendBy` does not apply then, and is renewed afterwards.
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub delivery_waits_for: Option<DeliveryHoldName>,
    /// For a loose ticket whose refund was refused: the time from which its payer can ask again.
    pub refused_until: Option<Rfc3339>,
}

/// An order.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Order)]
#[serde(rename_all = "camelCase")]
pub struct OrderView<'a> {
    #[schema(value_type = EntityId)]
    pub id: OrderId,
    #[schema(value_type = statuses::OrderStatus)]
    pub status: types::OrderStatus,
    #[schema(value_type = EntityId)]
    pub user_id: UserId,
    pub expires_at: Rfc3339,
    pub version: u64,
    /// The first ticket, for clients that support only single-ticket orders.
    pub ticket: Option<LineView<'a>>,
    pub tickets: Vec<LineView<'a>>,
    pub total: Price,
    /// For a show's staff, whose `total` has only that show's tickets: the price of the order's tickets for the
    /// organiser's other shows. Absent if it has none.
    pub other_shows_total: Option<Price>,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    /// The amount refunded so far. While the order is complete, this is a partial refund.
    pub refunded: Option<Price>,
    /// Present and true after a chargeback (a lost dispute). The tickets are no longer valid.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub charged_back: bool,
    /// For the show's staff: present and true while the card's money is not captured, so that it cannot be refunded.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub awaits_capture: bool,
    /// For the show's staff: the emails that the buyer has not got because of the daily limit of sellers without approval.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[serde(deserialize_with = "crate::unknown::list")]
    pub withheld_emails: Vec<EmailKind>,
    /// For the show's staff and for operators: present and true if the mail server has rejected an email about the order
    /// to the buyer's present address.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub email_rejected: bool,
    /// Present and true while the order is live, if the ledger has placed it for a party on a waiting list.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub from_waiting_list: bool,
    /// Present and true if it was sold elsewhere and imported. It has no receipt, and is in no total.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub imported: bool,
    /// The tickets that it has given up in exchanges, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub exchanged: Vec<SeenTicket<'a>>,
    /// The language of its emails. Absent: the shop's default.
    pub language: Option<String>,
    /// The refunds of tickets and amounts, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub refunds: Vec<RefundView>,
    /// The buyer's refund request, if there is one.
    pub refund_request: Option<RefundRequestView<'a>>,
    /// Seconds until the lock expires, by ledger time; 0 once it has ended.
    pub expires_in_seconds: u64,
    /// How often the buyer can still extend the lock.
    pub extensions_left: u32,
    pub server_time: Rfc3339,
    #[schema(value_type = Option<statuses::CancelReason>)]
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub reason: Option<types::CancelReason>,
    #[schema(value_type = Option<EntityId>)]
    pub payment_id: Option<PaymentId>,
    /// `true` if the order has ended, and one of its payments may still take money, or has taken some that goes back.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_be_charged: bool,
    /// Present if staff have issued or confirmed the order. It then has no payment.
    #[schema(value_type = Option<choices::IssueMethod>)]
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub method: Option<holdfast_events::wire::refunds::IssueMethod>,
    /// Present and true if staff have placed the order as a hold.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub hold: bool,
    /// Present once a bank transfer was requested. While the order is `created`, it waits for that money.
    pub bank_transfer: Option<BankTransferView>,
    /// The organiser's own id of the order, if they have given one.
    pub external_id: Option<Cow<'a, str>>,
    /// The buyer's name, if one was given.
    pub name: Option<Cow<'a, str>>,
    /// For the show's staff: the buyer's address, if they have one.
    pub email: Option<Cow<'a, str>>,
    /// For the show's staff: the address of the person who issued the order.
    pub issued_by: Option<Cow<'a, str>>,
    /// For the show's staff: present and true if the caller may refund the order.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub may_refund: bool,
    pub created_at: Rfc3339,
    /// Present for a season ticket.
    pub season: Option<OrderSeasonView>,
}
