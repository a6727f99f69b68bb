//! Refunds, and the requests for them.

use std::borrow::Cow;

use holdfast_events::order_number::order_number;
use holdfast_events::wire::Price;
use holdfast_events::wire::refunds::{RefundChannel, RefundHold, RefundReason, RefundState};
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{OrderId, RefundId, ShowId, TicketId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::amounts::of_minor;
use crate::line_category::LineCategory;
use crate::seat::SeatView;

/// A refund of tickets or of an amount.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Refund)]
#[serde(rename_all = "camelCase")]
pub struct RefundView {
    #[schema(value_type = EntityId)]
    pub id: RefundId,
    pub version: u64,
    /// `owed`, `requested` (from the payments service), `pending` (at the payment provider), `done` or `failed`.
    #[schema(value_type = String)]
    #[serde(deserialize_with = "crate::unknown::value")]
    pub status: RefundState,
    /// With `operator`, `request`, `cancellation` and `move` the tickets are returned too; with `resale`, `amount` and
    /// `provider` they are not.
    #[schema(value_type = String)]
    #[serde(deserialize_with = "crate::unknown::value")]
    pub reason: RefundReason,
    /// How the money travels, unless the ledger requests it: `provider` (a refund made there), `dispute`, `manual`
    /// (paid in another way), or `box_office` (owed until the organiser's staff have repaid it).
    #[serde(default, skip_serializing_if = "RefundChannel::is_ledger")]
    #[schema(value_type = Option<String>)]
    #[serde(deserialize_with = "crate::unknown::value")]
    pub channel: RefundChannel,
    /// It decreases if the buyer is repaid in another way first.
    pub amount: Price,
    pub amount_minor: u64,
    pub tickets: Vec<RefundLineView>,
    /// The provider's error code, if the refund failed.
    pub failure: Option<String>,
    /// `dispute` while the provider rejects it because of one, and `balance` while the shop's balance there is too low.
    /// `cover` while its seller's balance is too low, and no operator has approved it.
    #[schema(value_type = Option<String>)]
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub waits_for: Option<RefundHold>,
    /// Present if it was withdrawn. It is then done, with an amount of 0.
    pub withdrawn: Option<WithdrawalView>,
    /// Present and true if it cancels an invoice that was never paid, so that no money has moved.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub unpaid: bool,
    /// Present and true if it undoes an import, so that no money has moved.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub undoes_import: bool,
    /// The version of the order whose event reported it as done.
    pub order_version: Option<u64>,
    pub created_at: Rfc3339,
}

/// The refund that a seller has made or granted.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = OwedSaleRefund)]
#[serde(rename_all = "camelCase")]
pub struct SaleRefundView {
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    /// Absent if there was nothing to refund.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refund: Option<RefundView>,
}

/// The end of a refund without money.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = RefundWithdrawal)]
#[serde(rename_all = "camelCase")]
pub struct WithdrawalView {
    /// What was owed until then.
    pub amount_minor: u64,
    pub reason: String,
}

/// The refunds in one currency that wait for the shop's balance at the provider.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct HeldRefunds {
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub refunds: u64,
    pub amount_minor: u64,
}

/// The part of a refund that concerns one ticket.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = RefundLine)]
#[serde(rename_all = "camelCase")]
pub struct RefundLineView {
    #[schema(value_type = EntityId)]
    pub ticket_id: TicketId,
    pub amount: Price,
    pub amount_minor: u64,
}

/// A refund that has not reached its payer.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct OwedRefund {
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub refund: RefundView,
}

/// A show that sells nothing, because a restore has undone its cancellation.
#[derive(Serialize, Deserialize, ToSchema)]
pub struct SuspendedShow<'a> {
    #[schema(value_type = EntityId)]
    pub id: ShowId,
    pub name: Cow<'a, str>,
    pub venue: Cow<'a, str>,
}

/// What a refund does to a ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum TicketRefund {
    /// The ticket is void, and returns to its seller when the refund completes.
    InProgress,
    Returned,
}

/// A buyer's refund request.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = RefundRequest)]
#[serde(rename_all = "camelCase")]
pub struct RefundRequestView<'a> {
    pub asked_at: Rfc3339,
    /// The reason that the buyer gave.
    pub reason: Option<Cow<'a, str>>,
    /// `granted` or `refused`. Absent while the request is undecided.
    pub answer: Option<Cow<'static, str>>,
    /// The reason given to the buyer, if the request was refused.
    pub answer_reason: Option<Cow<'a, str>>,
    /// The tickets that await a decision. Absent for a request made before cluster version 6.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<holdfast_events::wire::shapes::EntityId>)]
    pub open_ticket_ids: Vec<TicketId>,
    /// The tickets whose refund was refused, now or earlier.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<holdfast_events::wire::shapes::EntityId>)]
    pub refused_ticket_ids: Vec<TicketId>,
}

/// The part of a refund request that awaits the caller's decision.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = SellersRefundRequest)]
#[serde(rename_all = "camelCase")]
pub struct RequestView<'a> {
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    pub asked_at: Rfc3339,
    /// The reason that the buyer gave.
    pub reason: Option<Cow<'a, str>>,
    /// The buyer's address. Absent if their account is erased.
    pub email: Option<Cow<'a, str>>,
    /// The buyer's name, if the order has one.
    pub name: Option<Cow<'a, str>>,
    /// Present if the box office has issued the order, and so has to repay it.
    #[schema(value_type = Option<String>)]
    pub method: Option<holdfast_events::wire::refunds::IssueMethod>,
    /// The amount that is refunded if the request is granted.
    pub amount: Price,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub tickets: Vec<RequestedView<'a>>,
    /// Present and true if only an operator can refuse it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub operator_decides: bool,
}

#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = RequestedTicket)]
#[serde(rename_all = "camelCase")]
pub struct RequestedView<'a> {
    #[schema(value_type = EntityId)]
    pub id: TicketId,
    pub title: Cow<'a, str>,
    /// The name on the ticket. A key gets it only with the scope `sell`.
    pub holder_name: Option<Cow<'a, str>>,
    /// The part of the price that can still be refunded.
    pub price: Price,
    /// When the holder was admitted.
    pub admitted_at: Option<Rfc3339>,
    /// Present and true for a seat of an organised show, which `…/orders/{orderId}/relist` puts on sale again.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub relistable: bool,
    #[serde(flatten)]
    pub seat: SeatView<'a>,
    #[serde(flatten)]
    pub category: LineCategory,
}

impl OwedRefund {
    pub fn amount(&self) -> String {
        of_minor(self.refund.amount_minor, self.currency)
    }
}

impl RequestView<'_> {
    pub fn number(&self) -> String {
        order_number(&self.order_id.to_string())
    }

    /// Returns the unused seats that can go on sale again, each as `SHOW:TICKET`.
    pub fn seats(&self) -> Vec<String> {
        let seats = self.tickets.iter().filter(|line| line.relistable && line.admitted_at.is_none());
        seats.filter_map(|line| Some(format!("{}:{}", line.seat.show_id?, line.id))).collect()
    }
}
