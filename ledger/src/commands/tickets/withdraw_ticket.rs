//! `WithdrawTicket`: takes a ticket off sale. By its seller.
//!
//! A free ticket is withdrawn at once. A locked or offered one is withdrawn at its release, unless its buyer completes
//! the purchase first. A sold one cannot be withdrawn, nor a standing one: its category has a capacity.
//!
//! Story: "withdraw while locked".

use crate::entities::{Holding, Permission, Ticket};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::TicketId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::check_loose;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId) -> Decided {
    caller.user()?;
    let mut ticket = entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    entry.permit(caller, ticket.seller, Permission::Shows)?;
    crate::validate::check_in_stock(id, &ticket)?;
    if ticket.is_standing() {
        check_loose(id, &ticket)?;
    }
    match ticket.holding {
        Holding::Sold { .. } => return Err(Refusal::TicketSold { ticket: id }.into()),
        _ if ticket.withdrawn || ticket.withdraw_at_release => return unchanged(),
        _ => entry.update_ticket(id, &mut ticket, None, Ticket::withdraw)?,
    }
    Ok(Reply::Ticket { ticket: id, version: ticket.version })
}
