//! `AskRefund`: asks for the money of a complete order. By its buyer. Since version 3 of the cluster.
//!
//! An operator answers: by a refund, or by a refusal. After a refusal the buyer cannot ask again. If a granted refund
//! did not arrive, they can. Nobody can ask for money that is on its way back, or that their bank has returned after a
//! dispute.
//!
//! Since version 6, the request is granted at once if the show, date or seat of every ticket has changed since the
//! sale, and none was used. Other orders wait for an operator, because a refund returns the whole order.
//!
//! Stories: "a buyer asks for a refund", "commands of version 3 need version 3".

use crate::entities::{Dispute, Order, OrderStatus, PaymentStatus, RefundAnswer, RefundRequest};
use crate::entry::{Caller, Decided, Entry};
use crate::id::OrderId;
use crate::limits::{REASON_LETTERS_MAX, REFUND_REQUESTS_PER_USER_MAX};
use crate::outcome::{Bound, Refusal, Reply};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::validate::in_one_line;

pub(super) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, reason: &str) -> Decided {
    let user = caller.user()?;
    let reason = in_one_line(reason, REASON_LETTERS_MAX)?;
    let mut order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    if order.user != user {
        return Err(Refusal::NotOwner.into());
    }
    match order.status {
        OrderStatus::Complete => {}
        OrderStatus::Refunded => return Err(Refusal::OrderRefunded { order: id }.into()),
        _ => return Err(Refusal::NotRefundable { order: id }.into()),
    }
    let before = entry.state.refund_request(user, id)?;
    match before.as_ref().map(|request| &request.answer) {
        Some(None) => return Err(Refusal::RefundAsked.into()),
        Some(Some(RefundAnswer::Refused { .. })) => return Err(Refusal::RefundRefused.into()),
        Some(Some(RefundAnswer::Granted)) | None => {}
    }
    let paid_by = *order.payments.last().ok_or(Refusal::NotRefundable { order: id })?;
    let mut payment = entry.payment(paid_by)?.ok_or(Refusal::PaymentNotFound)?;
    if payment.is_given_back() || payment.dispute == Some(Dispute::Lost) {
        return Err(Refusal::NotRefundable { order: id }.into());
    }
    let max = REFUND_REQUESTS_PER_USER_MAX;
    // A second request for the same order replaces the first.
    if before.is_none() && entry.state.keys(Table::RefundRequests, user.as_bytes(), max)?.len() >= max {
        return Err(Refusal::TooMany { what: Bound::Requests, max: max as u32 }.into());
    }
    let request = RefundRequest { reason, asked_ms: entry.now_ms(), answer: None };
    entry.put_refund_request(id, &mut order, &request)?;
    if payment.status == PaymentStatus::Captured && is_entitled(entry, &order)? {
        entry.begin_refund(paid_by, &mut payment, &mut order)?;
    }
    Ok(Reply::Order { order: id, version: order.version })
}

fn is_entitled<S: Write>(entry: &Entry<S>, order: &Order) -> Result<bool, StoreError> {
    for line in &order.lines {
        let is_used = entry.state.store.get(Table::Admissions, line.ticket.as_bytes())?.is_some();
        if is_used || !entry.ticket_required(line.ticket)?.changed_after_sale {
            return Ok(false);
        }
    }
    Ok(true)
}
