//! `SchedulePrice`: sets a price that takes effect when the ticket is free. By the ticket's seller.
//!
//! - A free ticket gets it at once, and a locked or offered one at its release. The current buyer pays the price that
//!   they saw, and the next buyer in line the new one.
//! - `None` cancels a scheduled price. A sold ticket has no next price.
//!
//! Story: "scheduled price takes effect at release".

use crate::entities::{Holding, Permission, Ticket};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::TicketId;
use crate::money::Decimal;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::{check_loose, price_minor};

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId, price: Option<Decimal>) -> Decided {
    caller.user()?;
    let mut ticket = entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    entry.permit(caller, ticket.seller, Permission::Shows)?;
    crate::validate::check_in_stock(id, &ticket)?;
    check_loose(id, &ticket)?;
    entry.check_not_cancelled(ticket.show)?;
    if matches!(ticket.holding, Holding::Sold { .. }) {
        return Err(Refusal::TicketNotEditable { ticket: id }.into());
    }
    if ticket.withdrawn {
        return Err(Refusal::TicketWithdrawn { ticket: id }.into());
    }
    let price_minor = price.map(|price| price_minor(price, ticket.currency)).transpose()?;
    entry.check_new_face_value(&ticket, &Ticket { price_next_minor: price_minor, ..ticket.clone() })?;
    let free = ticket.holding == Holding::Free;
    let present = if free { Some(ticket.price_minor) } else { ticket.price_next_minor };
    match price_minor {
        _ if price_minor == present => return unchanged(),
        None if free => return unchanged(),
        Some(price_minor) if free => entry.update_ticket(id, &mut ticket, None, |t| t.set_price(price_minor))?,
        _ => entry.update_ticket(id, &mut ticket, None, |ticket| ticket.price_next_minor = price_minor)?,
    }
    Ok(Reply::Ticket { ticket: id, version: ticket.version })
}
