//! `RefundShowOrder`: refunds an order's tickets of one show, some of them, or an amount. By staff who may refund.
//! Since version 7 of the cluster.
//!
//! - The rules are those of `RefundLines`, within the show's lines. The show's deadline for requests does not apply.
//! - The refund of an issued order is done at once: it records that the member of staff has repaid the money.
//! - Since version 8, a seller refunds their own lines of an open show. `RefundSale` does so for all loose tickets.
//! - Since version 11, `RefundSale` also refunds an issued order, on all its dates. A refund of all of it includes what
//!   the box office owes already, as after a cancellation.
//! - It also refunds a season order, however that was paid. All of such an order is its coming dates.
//!
//! Stories: "an organiser refunds an order", "an issued order is refunded on all its dates".

use crate::command::RefundPart;
use crate::commands::refunds::refund_lines::{check_tickets, refund_amount, refund_tickets};
use crate::entities::{Order, Permission, RefundReason};
use crate::entry::{Caller, Decided, Entry};
use crate::id::{OrderId, ShowId, TicketId};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::version::Feature;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (show, id): (ShowId, OrderId),
    part: &RefundPart,
) -> Decided {
    let staff = caller.user()?;
    if entry.has(Feature::Payouts) && entry.show(show)?.is_some_and(|show| show.organiser.is_none()) {
        return loose(entry, caller, (Some(show), id), part);
    }
    let order = entry.order_of_show(caller, (show, id), Permission::Refunds)?;
    let (own, is_issued) = (entry.tickets_in_show(&order, show)?, order.issued.is_some());
    let reply = refund_within(entry, (id, order), &own, part)?;
    if let (true, Reply::Refund { refund, .. }) = (is_issued, &reply) {
        entry.repay(id, |it, row| it == *refund && row.concerns(show), staff)?;
    }
    Ok(reply)
}

/// Decides `RefundSale`.
pub(crate) fn sale<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, part: &RefundPart) -> Decided {
    let Some(order) = entry.order_on_all_dates(id)? else { return loose(entry, caller, (None, id), part) };
    let staff = caller.user()?;
    for show in &order.shows {
        entry.permitted_show(caller, *show, Permission::Refunds)?;
    }
    let tickets: Vec<TicketId> = match (order.season(), part) {
        (Some(_), RefundPart::All) => entry.coming_tickets(&order)?,
        _ => order.lines.iter().map(|line| line.ticket).collect(),
    };
    let reply = refund_within(entry, (id, order), &tickets, part)?;
    let is_repaid = |it| *part == RefundPart::All || matches!(reply, Reply::Refund { refund, .. } if refund == it);
    let has_repaid = entry.repay(id, |it, _| is_repaid(it), staff)?;
    Ok(if has_repaid && reply == Reply::Unchanged { Reply::Done } else { reply })
}

/// Refunds a seller's loose tickets: those of an open show, or all in the order.
fn loose<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (show, id): (Option<ShowId>, OrderId),
    part: &RefundPart,
) -> Decided {
    let seller = entry.workplace(caller, Permission::Refunds)?;
    let order = entry.order(id)?.filter(Order::is_sold).ok_or(Refusal::OrderNotFound)?;
    let mut own = Vec::new();
    for line in &order.lines {
        let ticket = entry.ticket_required(line.ticket)?;
        if ticket.seller == seller && ticket.allocation.is_none() && (show.is_none() || show == ticket.show) {
            own.push(line.ticket);
        }
    }
    if own.is_empty() {
        return Err(Refusal::NotOwner.into());
    }
    refund_within(entry, (id, order), &own, part)
}

fn refund_within<S: Write>(
    entry: &mut Entry<S>,
    (id, order): (OrderId, Order),
    own: &[TicketId],
    part: &RefundPart,
) -> Decided {
    entry.check_expected_lines((id, &order), |ticket| own.contains(&ticket) && part.concerns(ticket))?;
    let refunding = entry.open_refunds(id, order)?;
    if refunding.payment.is_some() && !refunding.is_captured() {
        return Err(Refusal::NotRefundable { order: id }.into());
    }
    if refunding.is_refunded_whole() || refunding.is_charged_back() {
        return Err(Refusal::OrderRefunded { order: id }.into());
    }
    let reply = match part {
        RefundPart::All => {
            let refund = entry.refund_tickets(refunding, own, RefundReason::Operator)?;
            refund.map_or(Reply::Unchanged, |refund| Reply::Refund { refund, order: id })
        }
        RefundPart::Tickets(tickets) => {
            check_tickets(tickets)?;
            if let Some(ticket) = tickets.iter().find(|ticket| !own.contains(ticket)) {
                return Err(Refusal::TicketNotFound { ticket: *ticket }.into());
            }
            refund_tickets(entry, refunding, tickets)?
        }
        RefundPart::Amount(amount) => refund_amount(entry, refunding, *amount, Some(own))?,
    };
    Ok(reply)
}
