//! The refunds of an order, as its buyer and operators see them. Requires cluster version 6.

use holdfast_events::wire::Price;
use holdfast_events::wire::refunds::{RefundReason, RefundState};
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::entities::{Order, OrderRefund, OrderStatus, RefundLine};
use holdfast_ledger::id::{OrderId, RefundId, TicketId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use serde::Serialize;
use utoipa::ToSchema;

use crate::app::Ledger;
use crate::wire::shapes::{Amount, EntityId, Time};

/// A refund of tickets or of an amount.
#[derive(Clone, Serialize, ToSchema)]
#[schema(as = Refund)]
#[serde(rename_all = "camelCase")]
pub struct RefundView {
    #[schema(value_type = EntityId)]
    id: RefundId,
    version: u64,
    /// `owed`, `requested` (from the payments service), `pending` (at the payment provider), `done` or `failed`.
    #[schema(value_type = String)]
    status: RefundState,
    /// With `operator`, `request`, `cancellation` and `move` the tickets are returned too; with `resale`, `amount` and
    /// `provider` they are not.
    #[schema(value_type = String)]
    reason: RefundReason,
    /// It decreases if the buyer is repaid in another way first.
    #[schema(value_type = Amount)]
    amount: Price,
    amount_minor: u64,
    tickets: Vec<RefundLineView>,
    /// The provider's error code, if the refund failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    failure: Option<String>,
    /// The version of the order whose event reported it as done.
    #[serde(skip_serializing_if = "Option::is_none")]
    order_version: Option<u64>,
    #[schema(value_type = Time)]
    created_at: Rfc3339,
}

/// The part of a refund that concerns one ticket.
#[derive(Clone, Serialize, ToSchema)]
#[schema(as = RefundLine)]
#[serde(rename_all = "camelCase")]
struct RefundLineView {
    #[schema(value_type = EntityId)]
    ticket_id: TicketId,
    #[schema(value_type = Amount)]
    amount: Price,
    amount_minor: u64,
}

impl RefundView {
    fn new((id, refund): (RefundId, OrderRefund)) -> RefundView {
        let line = |&RefundLine { ticket, amount_minor, .. }: &RefundLine| RefundLineView {
            ticket_id: ticket,
            amount: Price::new(amount_minor, refund.currency),
            amount_minor,
        };
        RefundView {
            id,
            version: refund.version,
            status: refund.status.into(),
            reason: refund.reason.into(),
            amount: Price::new(refund.amount_minor(), refund.currency),
            amount_minor: refund.amount_minor(),
            tickets: refund.lines.iter().map(line).collect(),
            failure: refund.failure,
            order_version: refund.order_version,
            created_at: rfc3339(refund.created_ms),
        }
    }
}

/// What a refund does to a ticket.
#[derive(Clone, Copy, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum TicketRefund {
    /// The ticket is void, and returns to its seller when the refund completes.
    InProgress,
    Returned,
}

impl TicketRefund {
    pub fn of(order: &Order, ticket: TicketId) -> Option<TicketRefund> {
        match (order.refunds.returned.contains(&ticket), order.refunds.refunding.contains(&ticket)) {
            (true, _) => Some(TicketRefund::Returned),
            (false, is_refunding) => is_refunding.then_some(TicketRefund::InProgress),
        }
    }
}

/// The completed and pending refunds of an order.
#[derive(Serialize)]
pub struct MoneyBack {
    pub refunds: Vec<RefundView>,
    /// For each line, the amount that can still be refunded.
    pub refundable_minor: Vec<(TicketId, u64)>,
}

impl MoneyBack {
    /// Returns `None` for an order without completed or pending refunds.
    pub fn read(state: &Ledger, id: OrderId, order: &Order) -> Result<Option<MoneyBack>, StoreError> {
        let is_partly_refunded = order.status == OrderStatus::Complete && order.refunded_minor > 0;
        if order.refunds.count == 0 && !is_partly_refunded {
            return Ok(None);
        }
        let tickets = order.lines.iter().map(|line| line.ticket);
        Ok(Some(MoneyBack {
            refunds: query::refunds_of_order(state, id, order)?.into_iter().map(RefundView::new).collect(),
            refundable_minor: tickets.zip(query::refundable_lines(state, id, order)?).collect(),
        }))
    }

    pub fn refundable_of(&self, ticket: TicketId) -> Option<u64> {
        self.refundable_minor.iter().find(|(other, _)| *other == ticket).map(|(_, minor)| *minor)
    }
}
