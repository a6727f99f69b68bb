//! `EditTicket`: changes title, price and description of a ticket. By its seller.
//!
//! - A locked or sold ticket cannot be edited, because the buyer must get the ticket that they saw. Like the original
//!   application, this is checked before the owner.
//! - The currency stays. The command is rejected if `version` is given and the ticket has another one.
//! - Every edit is a change, even with the same values, because clients rely on the version.
//!
//! Stories: "price raised between page and purchase", "edit while locked is refused".

use crate::entities::{Holding, Permission, TicketDetails};
use crate::entry::{Caller, Decided, Entry};
use crate::id::TicketId;
use crate::money::Decimal;
use crate::outcome::{Refusal, Reply};
use crate::planted::{Bug, at_work};
use crate::storage::store::Write;
use crate::validate::{check_details, check_loose, check_title, price_minor};

/// The new values.
pub(crate) struct Edit<'a> {
    pub title: &'a str,
    pub price: Decimal,
    pub version: Option<u64>,
    pub details: Option<&'a TicketDetails>,
}

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId, edit: &Edit) -> Decided {
    caller.user()?;
    let mut ticket = entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    if ticket.holding != Holding::Free && !at_work(Bug::PriceNotFrozen) {
        return Err(Refusal::TicketNotEditable { ticket: id }.into());
    }
    entry.permit(caller, ticket.seller, Permission::Shows)?;
    crate::validate::check_in_stock(id, &ticket)?;
    check_loose(id, &ticket)?;
    entry.check_not_cancelled(ticket.show)?;
    if ticket.withdrawn {
        return Err(Refusal::TicketWithdrawn { ticket: id }.into());
    }
    if edit.version.is_some_and(|version| version != ticket.version) {
        return Err(Refusal::VersionMismatch { version: ticket.version }.into());
    }
    let version = entry.state.meta.version;
    check_title(edit.title, version)?;
    let price_minor = price_minor(edit.price, ticket.currency)?;
    if price_minor != ticket.price_minor {
        entry.check_face_value(price_minor, ticket.tagged.face_value_minor, ticket.currency)?;
    }
    if let Some(details) = edit.details {
        check_details(details, version)?;
    }
    let details = edit.details.map(|details| entry.checked_details(&ticket, details)).transpose()?;
    entry.update_listing(id, &mut ticket, |ticket| {
        ticket.title = edit.title.to_string();
        ticket.set_price(price_minor);
        if let Some(details) = details {
            ticket.details = details;
        }
    })?;
    Ok(Reply::Ticket { ticket: id, version: ticket.version })
}
