//! `AskRefund`: asks for the money of a complete order. By its buyer. Since version 3 of the cluster.
//!
//! An operator decides: by a refund, or by a refusal. After a refusal the buyer cannot ask again. If a granted refund
//! did not arrive, they can. Nobody can ask for money that is being refunded, or that their bank has returned after a
//! dispute.
//!
//! Since version 6, it is an `AskTicketRefund` for all tickets if the order has refunds of single tickets, or a ticket
//! that has a show or was changed after the sale.
//!
//! Stories: "a buyer asks for a refund", "commands of version 3 need version 3".

use crate::entities::{Dispute, OrderStatus, RefundAnswer, RefundRequest};
use crate::entry::{Caller, Decided, Entry};
use crate::id::OrderId;
use crate::limits::REASON_CHARS_MAX;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::in_one_line;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, reason: &str) -> Decided {
    let user = caller.user()?;
    let reason = in_one_line(reason, REASON_CHARS_MAX)?;
    let mut order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    if order.user != user {
        return Err(Refusal::NotOwner.into());
    }
    match order.status {
        OrderStatus::Complete => {}
        OrderStatus::Refunded => return Err(Refusal::OrderRefunded { order: id }.into()),
        _ => return Err(Refusal::NotRefundable { order: id }.into()),
    }
    let mut is_by_ticket = order.refunds.count > 0;
    for line in &order.lines {
        let ticket = entry.ticket_required(line.ticket)?;
        is_by_ticket |= ticket.show.is_some() || ticket.changed_after_sale;
    }
    if is_by_ticket {
        return crate::commands::refunds::ask_ticket_refund::run(entry, caller, id, None, &reason);
    }
    let before = entry.state.refund_request(user, id)?;
    match before.as_ref().map(|request| &request.answer) {
        Some(None) => return Err(Refusal::RefundAsked.into()),
        Some(Some(RefundAnswer::Refused { .. })) => return Err(Refusal::RefundRefused.into()),
        Some(Some(RefundAnswer::Granted)) | None => {}
    }
    let paid_by = *order.payments.last().ok_or(Refusal::NotRefundable { order: id })?;
    let payment = entry.payment(paid_by)?.ok_or(Refusal::PaymentNotFound)?;
    if payment.is_given_back() || payment.dispute == Some(Dispute::Lost) {
        return Err(Refusal::NotRefundable { order: id }.into());
    }
    // A second request for the same order replaces the first.
    if before.is_none() {
        entry.check_room_for_request(user)?;
    }
    entry.put_refund_request(id, &mut order, &RefundRequest::new(reason, entry.now_ms()))?;
    Ok(Reply::Order { order: id, version: order.version })
}
