//! `RefuseRefund`: refuses a buyer's request for a refund. By an operator or the cluster. Since version 3 of the
//! cluster.
//!
//! The buyer reads the reason. An operator grants a request by `RequestRefund`, also after a refusal.
//!
//! Story: "a buyer asks for a refund".

use crate::entities::{RefundAnswer, RefundRequest};
use crate::entry::{Caller, Decided, Entry};
use crate::id::OrderId;
use crate::limits::REASON_LETTERS_MAX;
use crate::outcome::{Refusal, Reply};
use crate::planted::{Bug, at_work};
use crate::storage::store::Write;
use crate::validate::in_one_line;

pub(super) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, reason: &str) -> Decided {
    caller.operator()?;
    let mut reason = in_one_line(reason, REASON_LETTERS_MAX)?;
    let mut order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    let request = entry.state.refund_request(order.user, id)?.filter(|request| request.answer.is_none());
    let request = request.ok_or(Refusal::RefundNotAsked)?;
    if at_work(Bug::AskAgain) {
        entry.drop_refund_request(id, &order)?;
        return Ok(Reply::Order { order: id, version: order.version });
    }
    if entry.user_required(order.user)?.erased {
        // Nobody can read it any more, and it may be about them.
        reason.clear();
    }
    let answer = Some(RefundAnswer::Refused { reason, answered_ms: entry.now_ms() });
    entry.put_refund_request(id, &mut order, &RefundRequest { answer, ..request })?;
    Ok(Reply::Order { order: id, version: order.version })
}
