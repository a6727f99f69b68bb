//! A seller's sales.

use std::borrow::Cow;

use holdfast_events::order_number::order_number;
use holdfast_events::wire::Price;
use holdfast_events::wire::refunds::RefundState;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_events::wire::types::OrderStatus;
use holdfast_ledger::entities::RefundCause;
use holdfast_ledger::id::{OrderId, TicketId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::amounts::money;
use crate::line_category::LineCategory;
use crate::seat::SeatView;
use crate::statuses;

/// A sold ticket. The buyer is not identified.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Sale)]
#[serde(rename_all = "camelCase")]
pub struct SaleView<'a> {
    #[schema(value_type = EntityId)]
    pub ticket_id: TicketId,
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    /// `complete`, `refunded`, or `cancelled` if the authorisation was cancelled before the capture.
    #[schema(value_type = statuses::OrderStatus)]
    pub order_status: OrderStatus,
    pub title: Cow<'a, str>,
    /// The price that was paid.
    pub price: Price,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    /// The amount refunded so far, for all tickets of the order together.
    pub refunded: Option<Price>,
    /// This ticket's share of the refunded amount. Absent if there is none.
    pub ticket_refunded: Option<Price>,
    /// The price less refunds.
    pub earned: Option<Price>,
    /// The parts of `ticketRefunded`, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub refunds: Vec<RefundView>,
    /// Present and true after a chargeback (a lost dispute). The ticket is no longer valid.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub charged_back: bool,
    /// Present and true if a refund has taken this ticket back, while its order may still be complete.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub returned: bool,
    /// The status of a refund of this ticket that has not reached the buyer: `owed`, `requested`, `pending` or `failed`.
    #[schema(value_type = Option<String>)]
    pub open_refund: Option<RefundState>,
    /// Present and true if its show is cancelled.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub show_cancelled: bool,
    /// Present and true if a buyer had put the ticket on sale. Their own sale has a refund with the cause `resale`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub resale: bool,
    /// Present and true for a ticket of an organised show, whose staff can read the order.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub organised: bool,
    /// The time when the order became complete, if the ledger still has it.
    pub sold_at: Option<Rfc3339>,
    #[serde(flatten)]
    pub seat: SeatView<'a>,
    #[serde(flatten)]
    pub category: LineCategory,
}

/// A refund or chargeback of one sale, or its reversal.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = SaleRefund)]
#[serde(rename_all = "camelCase")]
pub struct RefundView {
    /// With the cause `reversal`, this amount is credited to the seller again.
    pub amount: Price,
    pub cause: CauseView,
    pub refunded_at: Rfc3339,
}

/// `not_captured`: the money never arrived. `reversal`: a refund failed, or a lost dispute was won after all.
/// `resale`: the buyer has resold the ticket, and the new sale brings the same amount. `overpayment`, only in bookings:
/// money beyond the price.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = RefundCause)]
#[serde(rename_all = "snake_case")]
pub enum CauseView {
    Refund,
    Chargeback,
    NotCaptured,
    Reversal,
    Resale,
    Overpayment,
}

holdfast_events::same_variants!(RefundCause => CauseView: Refund, Chargeback, NotCaptured, Reversal, Resale, Overpayment);

impl SaleView<'_> {
    pub fn price(&self) -> String {
        money(self.price, self.currency)
    }

    /// Returns the sum that the buyer got back, if any.
    pub fn refunded(&self) -> Option<String> {
        let refunded = self.ticket_refunded.as_ref()?;
        (self.minor(refunded) > 0).then(|| money(*refunded, self.currency))
    }

    pub fn order_number(&self) -> String {
        order_number(&self.order_id.to_string())
    }

    /// Returns the page of its order in an organised show, or else that of its ticket.
    pub fn page(&self) -> String {
        match self.seat.show_id.filter(|_| self.organised) {
            Some(show) => format!("/sell/shows/{show}/orders/{}", self.order_id),
            None => format!("/tickets/{}", self.ticket_id),
        }
    }

    pub fn minor(&self, amount: &Price) -> u64 {
        amount.minor(self.currency).unwrap_or_default()
    }

    /// Returns the state in one word.
    pub fn state(&self) -> &'static str {
        match self.order_status {
            _ if self.has_failed_refund() => "refund failed",
            _ if self.is_resold() => "resold",
            OrderStatus::Complete if self.is_refunded() => "refunded",
            OrderStatus::Complete if self.refunded().is_some() => "partly refunded",
            OrderStatus::Complete => "sold",
            OrderStatus::Refunded => "refunded",
            OrderStatus::Created | OrderStatus::AwaitingPayment | OrderStatus::Cancelled => "not paid",
        }
    }

    pub fn is_refunded(&self) -> bool {
        self.is_free() || self.charged_back
    }

    pub fn has_failed_refund(&self) -> bool {
        self.open_refund == Some(RefundState::Failed)
    }

    /// Returns whether the buyer has resold the ticket, and was refunded for it.
    pub fn is_resold(&self) -> bool {
        self.refunds.iter().any(|refund| refund.cause == CauseView::Resale)
    }

    /// Returns whether the seller can put the ticket on sale again. A dispute that was lost before cluster version 4
    /// has not freed it.
    pub fn is_free(&self) -> bool {
        self.order_status == OrderStatus::Refunded || self.returned
    }

    /// Returns whether it has ended because its money never arrived.
    pub fn is_unpaid(&self) -> bool {
        self.refunds.iter().any(|refund| refund.cause == CauseView::NotCaptured)
    }

    /// Returns whether the authorisation was cancelled before the capture.
    pub fn has_lapsed(&self) -> bool {
        self.order_status == OrderStatus::Cancelled
    }
}
