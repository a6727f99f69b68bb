//! A seller's sales.

use std::borrow::Cow;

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
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = RefundCause)]
#[serde(rename_all = "snake_case")]
pub enum CauseView {
    #[default]
    Refund,
    Chargeback,
    NotCaptured,
    Reversal,
    Resale,
    Overpayment,
}

holdfast_events::same_variants!(RefundCause => CauseView: Refund, Chargeback, NotCaptured, Reversal, Resale, Overpayment);
