//! `RefuseRefund`: rejects a buyer's request for a refund. By an operator or the cluster. Since version 3 of the
//! cluster.
//!
//! The buyer reads the reason. An operator grants a request by `RequestRefund`, also after a refusal.
//!
//! Story: "a buyer asks for a refund".

use crate::entities::TicketAnswer;
use crate::entry::{Caller, Decided, Entry};
use crate::id::{OrderId, TicketId};
use crate::limits::REASON_CHARS_MAX;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::in_one_line;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, reason: &str) -> Decided {
    caller.operator()?;
    let reason = in_one_line(reason, REASON_CHARS_MAX)?;
    let mut order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    let request = entry.state.refund_request(order.user, id)?.filter(|request| request.answer.is_none());
    let request = request.ok_or(Refusal::RefundNotAsked)?;
    let is_open =
        |ticket: TicketId| request.tickets.iter().any(|it| it.ticket == ticket && it.answer == TicketAnswer::Open);
    entry.check_expected_lines((id, &order), |ticket| request.tickets.is_empty() || is_open(ticket))?;
    let tickets: Vec<_> = request.tickets.iter().map(|it| it.ticket).collect();
    entry.refuse_requested_tickets(id, &mut order, request, &tickets, reason)?;
    Ok(Reply::Order { order: id, version: order.version })
}
