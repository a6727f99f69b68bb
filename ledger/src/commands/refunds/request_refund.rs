//! `RequestRefund`: requests a refund of a complete order. By an operator or the cluster. The order stays complete
//! until the money has arrived.
//!
//! A failed refund may be requested again. If the buyer has asked for the money, this grants their request.
//! An order that cost nothing ends at once.
//!
//! Since version 4, no money is requested for a payment whose dispute was lost, because the bank has returned it. If
//! the order is older than that version, it ends now.
//!
//! Since version 6, the API proposes `RefundLines` instead. An order that has such refunds gets another one here,
//! and since version 7 every order does.
//!
//! Stories: "an operator requests a refund", "a failed refund can be requested again", "a buyer asks for a refund".

use crate::command::RefundPart;
use crate::entities::{Dispute, OrderStatus, PaymentStatus, PaymentStep};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::OrderId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId) -> Decided {
    caller.operator()?;
    let mut order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    if order.refunds.count > 0 || Feature::RefundRecords.enabled(entry.state.meta.version) {
        return crate::commands::refunds::refund_lines::run(entry, caller, id, &RefundPart::All);
    }
    if order.status == OrderStatus::Complete && order.total_minor() == 0 {
        entry.return_free_order(id, &mut order)?;
        return Ok(Reply::Order { order: id, version: order.version });
    }
    let refused = Refusal::NotRefundable { order: id };
    let paid_by = match order.status {
        // The order may be refunded already, if the money did not arrive.
        OrderStatus::Complete | OrderStatus::Refunded => *order.payments.last().ok_or_else(|| refused.clone())?,
        _ => return Err(refused.into()),
    };
    let mut payment = entry.payment(paid_by)?.ok_or(Refusal::PaymentNotFound)?;
    if payment.dispute == Some(Dispute::Lost) && Feature::LostDisputeEndsOrder.enabled(entry.state.meta.version) {
        entry.settle_refund(&payment)?;
        return Ok(Reply::Payment { payment: paid_by, order: id });
    }
    match (payment.status, payment.next) {
        (PaymentStatus::Captured, None) => {}
        (PaymentStatus::Captured, Some(PaymentStep::Refund)) | (PaymentStatus::Refunded, _) => return unchanged(),
        _ => return Err(refused.into()),
    }
    entry.begin_refund(paid_by, &mut payment, &mut order)?;
    Ok(Reply::Payment { payment: paid_by, order: id })
}
