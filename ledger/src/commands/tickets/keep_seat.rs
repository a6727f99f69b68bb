//! `KeepSeat`: keeps a seat of an organised show back, whoever holds it. By its organiser. Since version 9 of the cluster.
//!
//! - The ticket of a sold seat stays valid. After an exchange or a refund, the seat does not go on sale.
//! - A seat that a refund has left off sale becomes a kept one, so copies of the plan keep it back too.
//! - Any other ticket is treated as by `WithdrawTicket`. `RelistTicket` puts the seat on sale.
//!
//! Story: "a seat is kept back whoever holds it".

use crate::entities::{Holding, Permission};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::TicketId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId) -> Decided {
    caller.user()?;
    let mut ticket = entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    entry.permit(caller, ticket.seller, Permission::Shows)?;
    if !ticket.is_planned_seat() || ticket.bought_by().is_none() {
        return super::withdraw_ticket::run(entry, caller, id);
    }
    if ticket.is_kept_back() {
        return unchanged();
    }
    entry.update_ticket(id, &mut ticket, None, |ticket| {
        ticket.withdraw_at_release = ticket.holding != Holding::Free;
        ticket.refunded = None;
    })?;
    Ok(Reply::Ticket { ticket: id, version: ticket.version })
}
