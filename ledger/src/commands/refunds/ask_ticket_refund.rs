//! `AskTicketRefund`: asks for the money of some tickets of a complete order, or of all that can be refunded. By its
//! payer, for tickets that they still hold. Since version 6 of the cluster.
//!
//! An unused ticket is refunded at once if a change of its show, date or seat entitles the payer. For the others, each
//! ticket's seller or an operator decides. They cannot be asked for after their show's deadline for refunds.
//!
//! An order has one open request at a time. After a refusal, the payer cannot ask for that ticket again, unless a
//! change entitles them.
//!
//! Since version 9, no change refunds a ticket that its seller has sent, and a refusal for a loose ticket can end: see
//! `entry/refunds/complaints.rs`.
//!
//! Stories: "sellers answer requests for their own tickets", "a change refunds no sent ticket".

use super::refund_lines::check_tickets;
use crate::entities::{
    Order, OrderStatus, RefundAnswer, RefundReason, RefundRequest, RequestedTicket, Ticket, TicketAnswer,
};
use crate::entry::{Caller, Decided, Entry, Stop, settle};
use crate::id::{OrderId, TicketId};
use crate::limits::REASON_CHARS_MAX;
use crate::outcome::{Obstacle, Refusal, Reply};
use crate::storage::store::{StoreError, Write};
use crate::validate::in_one_line;
use crate::version::Feature;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: OrderId,
    tickets: Option<&[TicketId]>,
    reason: &str,
) -> Decided {
    let user = caller.user()?;
    let reason = in_one_line(reason, REASON_CHARS_MAX)?;
    tickets.map(check_tickets).transpose()?;
    let order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    if order.user != user {
        return Err(Refusal::NotOwner.into());
    }
    match order.status {
        OrderStatus::Complete => {}
        OrderStatus::Refunded => return Err(Refusal::OrderRefunded { order: id }.into()),
        _ => return Err(Refusal::NotRefundable { order: id }.into()),
    }
    let before = entry.state.refund_request(user, id)?;
    let mut requested = refused_before(before.as_ref())?;
    if let Some(before) = &before {
        requested = still_refused(entry, &order, before, requested)?;
    }
    let refunding = entry.open_refunds(id, order.clone())?;
    if refunding.is_refunded_whole() || refunding.is_charged_back() {
        return Err(Refusal::NotRefundable { order: id }.into());
    }
    let tickets = wanted(entry, (id, &order), tickets, &requested)?;
    let entitled: Vec<_> = tickets.iter().filter(|(_, is)| *is).map(|(it, _)| it.ticket).collect();
    refunding.failed_within(&entitled)?;
    requested.retain(|refused| !entitled.contains(&refused.ticket));
    requested.extend(tickets.into_iter().map(|(it, _)| it));
    if before.is_none() {
        entry.check_room_for_request(user)?;
    }
    let request = RefundRequest { tickets: requested, ..RefundRequest::new(reason, entry.now_ms()) };
    entry.put_refund_request(id, &mut { order }, &request)?;
    let refunding = entry.open_refunds(id, entry.order_required(id)?)?;
    entry.refund_tickets(refunding, &entitled, RefundReason::Move)?;
    Ok(Reply::Order { order: id, version: entry.order_required(id)?.version })
}

/// Returns the tickets that were rejected in earlier requests. Rejects a new request while the last one is open.
fn refused_before(before: Option<&RefundRequest>) -> Result<Vec<RequestedTicket>, Refusal> {
    let Some(before) = before else { return Ok(Vec::new()) };
    match before.answer {
        None => return Err(Refusal::RefundAsked),
        Some(RefundAnswer::Refused { .. }) if before.tickets.is_empty() => return Err(Refusal::RefundRefused),
        Some(_) => {}
    }
    let refused = before.tickets.iter().filter(|it| it.answer.is_refused());
    Ok(refused.map(|it| RequestedTicket { answer: TicketAnswer::RefusedEarlier, ..*it }).collect())
}

/// Returns the refusals that have not ended since the last request.
fn still_refused<S: Write>(
    entry: &Entry<S>,
    order: &Order,
    before: &RefundRequest,
    refused: Vec<RequestedTicket>,
) -> Result<Vec<RequestedTicket>, StoreError> {
    let mut standing = Vec::new();
    for it in refused {
        let ends_ms = entry.state.refusal_ends_ms(order, before, it.ticket, &entry.ticket_required(it.ticket)?);
        standing.extend(ends_ms.is_none_or(|ends_ms| entry.now_ms() < ends_ms).then_some(it));
    }
    Ok(standing)
}

/// Returns the named tickets, or all that the payer can ask for, and whether each is refunded at once.
fn wanted<S: Write>(
    entry: &mut Entry<S>,
    order: (OrderId, &Order),
    named: Option<&[TicketId]>,
    refused: &[RequestedTicket],
) -> Result<Vec<(RequestedTicket, bool)>, Stop> {
    if let Some(named) = named {
        return named.iter().map(|ticket| checked(entry, order, *ticket, refused)).collect();
    }
    let (mut tickets, mut refusal) = (Vec::new(), Refusal::NotRefundable { order: order.0 });
    for line in &order.1.lines {
        match settle(checked(entry, order, line.ticket, refused))? {
            Ok(ticket) => tickets.push(ticket),
            Err(Refusal::AlreadyRefunded { .. }) => {}
            Err(other) => refusal = other,
        }
    }
    if tickets.is_empty() { Err(refusal.into()) } else { Ok(tickets) }
}

fn checked<S: Write>(
    entry: &mut Entry<S>,
    (id, order): (OrderId, &Order),
    ticket: TicketId,
    refused: &[RequestedTicket],
) -> Result<(RequestedTicket, bool), Stop> {
    if order.lines.iter().all(|line| line.ticket != ticket) {
        return Err(Refusal::TicketNotFound { ticket }.into());
    }
    if order.has_returned(ticket) || order.refunds.refunding.contains(&ticket) {
        return Err(Refusal::AlreadyRefunded { ticket }.into());
    }
    let row = entry.ticket_required(ticket)?;
    if row.is_resold() || row.holder(order) != order.user {
        let obstacle = if row.is_resold() { Obstacle::Resold } else { Obstacle::Transferred };
        return Err(Refusal::of_ticket(ticket, obstacle).into());
    }
    let requested = RequestedTicket { ticket, seller: row.seller, answer: TicketAnswer::Open };
    if is_entitled(entry, (id, order), ticket, &row)? {
        return Ok((requested, true));
    }
    if refused.iter().any(|it| it.ticket == ticket) {
        return Err(Refusal::RefundRefused.into());
    }
    let ends_ms = match row.show {
        Some(show) => entry.show_required(show)?.details.refunds_end_ms,
        None => None,
    };
    match ends_ms.filter(|ends_ms| entry.now_ms() >= *ends_ms) {
        Some(ended_ms) => Err(Refusal::RefundDeadlinePassed { ticket, ended_ms }.into()),
        None => Ok((requested, false)),
    }
}

fn is_entitled<S: Write>(
    entry: &mut Entry<S>,
    (order_id, order): (OrderId, &Order),
    id: TicketId,
    ticket: &Ticket,
) -> Result<bool, StoreError> {
    let is_used = entry.state.admission(id)?.is_some();
    let is_sent = order.delivery(id).is_some_and(|it| it.sent_ms().is_some()) && entry.has(Feature::DeliveryRules);
    Ok(!is_used && !is_sent && entry.change_entitles(order_id, order, ticket)?)
}
