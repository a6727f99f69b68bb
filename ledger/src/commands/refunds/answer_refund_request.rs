//! `AnswerRefundRequest`: grants or rejects a payer's request. By a seller for their own tickets, and by an operator or
//! the cluster for all. Since version 6 of the cluster.
//!
//! The request is decided once every ticket in it is. It counts as rejected if one of them was. A request from before
//! version 6 names no tickets, and is for operators alone. So is the rejection for a ticket that its seller sends,
//! and since version 9 for a loose ticket whose event had begun.
//!
//! Story: "sellers answer requests for their own tickets".

use crate::entities::{Permission, RefundReason, TicketAnswer};
use crate::entry::{Caller, Decided, Entry, settle};
use crate::id::{OrderId, TicketId};
use crate::limits::REASON_CHARS_MAX;
use crate::outcome::{PayoutRefusal, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::in_one_line;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, grant: bool, reason: &str) -> Decided {
    let user = caller.user().map(Some).or_else(|_| caller.operator().map(|()| None))?;
    let reason = in_one_line(reason, REASON_CHARS_MAX)?;
    let mut order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    let request = entry.state.refund_request(order.user, id)?;
    let named = || request.iter().flat_map(|request| &request.tickets);
    // An operator who sells tickets of the order decides as their seller.
    let (mut sellers, mut refusal) = (Vec::new(), Refusal::NotOwner);
    for it in named().filter(|_| user.is_some()) {
        match settle(entry.permit(caller, it.seller, Permission::Refunds))? {
            Ok(()) => sellers.push(it.seller),
            Err(Refusal::NotOwner) => {}
            Err(of_role) => refusal = of_role,
        }
    }
    if sellers.is_empty() && caller.operator().is_err() {
        return Err(refusal.into());
    }
    let open =
        named().filter(|it| it.answer == TicketAnswer::Open && (sellers.is_empty() || sellers.contains(&it.seller)));
    let mut tickets: Vec<TicketId> = open.map(|it| it.ticket).collect();
    let request = request.filter(|request| request.answer.is_none()).ok_or(Refusal::RefundNotAsked)?;
    if request.tickets.is_empty() {
        tickets.extend(order.lines.iter().map(|line| line.ticket));
    } else if tickets.is_empty() {
        return Err(Refusal::RefundNotAsked.into());
    }
    entry.check_expected_lines((id, &order), |ticket| tickets.contains(&ticket))?;
    if grant {
        entry.check_not_transferred(&order, &tickets)?;
        let refunding = entry.open_refunds(id, order)?;
        entry
            .refund_tickets(refunding, &tickets, RefundReason::Request)?
            .ok_or(Refusal::NotRefundable { order: id })?;
    } else {
        for ticket in tickets.iter().filter(|_| caller.operator().is_err()) {
            if entry.state.operator_decides(&order, &request, *ticket, &entry.ticket_required(*ticket)?) {
                return Err(PayoutRefusal::OperatorDecides.into());
            }
        }
        entry.refuse_requested_tickets(id, &mut order, request, &tickets, reason)?;
    }
    Ok(Reply::Order { order: id, version: entry.order_required(id)?.version })
}
