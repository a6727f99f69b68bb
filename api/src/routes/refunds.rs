//! The refunds of an order, as its buyer and operators see them.

use holdfast_events::wire::Price;
use holdfast_events::wire::refunds::RefundReason;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{Order, OrderRefund, OrderStatus, RefundLine};
use holdfast_ledger::id::{OrderId, RefundId, TicketId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::payments::failure_code;
use holdfast_model::refunds::{RefundLineView, RefundView, TicketRefund, WithdrawalView};
use serde::Serialize;

use crate::app::Ledger;

pub fn refund_view((id, refund): (RefundId, OrderRefund)) -> RefundView {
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
        channel: refund.channel.into(),
        amount: Price::new(refund.amount_minor(), refund.currency),
        amount_minor: refund.amount_minor(),
        tickets: refund.lines.iter().map(line).collect(),
        failure: refund.failure.map(|failure| failure_code(&failure).into()),
        waits_for: refund.tagged.hold.map(Into::into),
        withdrawn: refund
            .tagged
            .withdrawal
            .map(|it| WithdrawalView { amount_minor: it.amount_minor, reason: it.reason }),
        unpaid: refund.tagged.unpaid.is_some(),
        undoes_import: refund.tagged.undoes_import.is_some(),
        order_version: refund.order_version,
        created_at: rfc3339(refund.created_ms),
    }
}

/// A refund of the provider whose money other refunds have taken over only keeps its id from counting again.
fn is_shown(refund: &OrderRefund) -> bool {
    let is_providers = refund.reference.is_some() || refund.channel.is_providers_own();
    refund.amount_minor() > 0
        || refund.tagged.withdrawal.is_some()
        || !(is_providers && RefundReason::from(refund.reason) == RefundReason::Provider)
}

pub fn ticket_refund(order: &Order, ticket: TicketId) -> Option<TicketRefund> {
    match (order.refunds.returned.contains(&ticket), order.refunds.refunding.contains(&ticket)) {
        (true, _) => Some(TicketRefund::Returned),
        (false, is_refunding) => is_refunding.then_some(TicketRefund::InProgress),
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
        let refunds = query::refunds_of_order(state, id, order)?.into_iter().filter(|(_, refund)| is_shown(refund));
        Ok(Some(MoneyBack {
            refunds: refunds.map(refund_view).collect(),
            refundable_minor: tickets.zip(query::refundable_lines(state, id, order)?).collect(),
        }))
    }

    pub fn refundable_of(&self, ticket: TicketId) -> Option<u64> {
        self.refundable_minor.iter().find(|(other, _)| *other == ticket).map(|(_, minor)| *minor)
    }
}
