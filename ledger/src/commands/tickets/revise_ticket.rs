//! `ReviseTicket`: changes the given fields of a ticket. By its seller. Since version 2 of the cluster.
//!
//! - Title, date, venue and seat may be corrected while a buyer has the ticket. The event then reports the correction,
//!   and the buyer gets a message.
//! - Since version 6, the new seat must be free, and nobody pays before they have seen the change: see
//!   `entry/tickets/ticket_changes.rs`.
//! - The price changes only while the ticket is free, and the currency never. `ReviseTaggedTicket` of version 8 also
//!   changes the delivery of a free ticket.
//! - Since version 12, it changes the note and the face value until the ticket is sold.
//! - The command is rejected if `version` is given and the ticket has another one.
//!
//! Story: "a sold ticket is corrected and its owner is told".

use crate::entities::{Holding, Permission, Ticket, TicketDetails, TicketFields, Timing};
use crate::entry::{Caller, Decided, Entry};
use crate::id::TicketId;
use crate::money::Decimal;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::{check_details, check_loose, check_ticket_fields, check_timing, check_title, price_minor};

/// The new values. `None` leaves a field unchanged.
pub(crate) struct Revision<'a> {
    pub title: Option<&'a str>,
    pub price: Option<Decimal>,
    pub details: Option<&'a TicketDetails>,
    pub timing: Option<&'a Timing>,
    pub version: Option<u64>,
}

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: TicketId,
    revision: &Revision,
    tagged: Option<&TicketFields>,
) -> Decided {
    caller.user()?;
    let mut ticket = entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    entry.permit(caller, ticket.seller, Permission::Shows)?;
    crate::validate::check_in_stock(id, &ticket)?;
    check_loose(id, &ticket)?;
    entry.check_not_cancelled(ticket.show)?;
    if ticket.withdrawn {
        return Err(Refusal::TicketWithdrawn { ticket: id }.into());
    }
    if revision.version.is_some_and(|version| version != ticket.version) {
        return Err(Refusal::VersionMismatch { version: ticket.version }.into());
    }
    let price = revision.price.map(|price| price_minor(price, ticket.currency)).transpose()?;
    let price = price.unwrap_or(ticket.price_minor);
    let saved = ticket.tagged.revisable();
    let tagged = tagged.unwrap_or(&saved).clone();
    let is_sold = matches!(ticket.holding, Holding::Sold { .. });
    let fixed = if is_sold { tagged.clone() } else { tagged.with_remarks(saved.remarks()) };
    if ticket.holding != Holding::Free && (price != ticket.price_minor || fixed != saved) {
        return Err(Refusal::TicketNotEditable { ticket: id }.into());
    }
    check_texts(revision, entry.state.meta.version)?;
    check_ticket_fields(&tagged, revision.timing.unwrap_or(&ticket.timing))?;
    entry.check_new_face_value(&ticket, &Ticket { price_minor: price, tagged: tagged.clone(), ..ticket.clone() })?;
    let details = revision.details.map(|details| entry.checked_details(&ticket, details)).transpose()?;
    entry.update_listing(id, &mut ticket, |ticket| {
        ticket.set_price(price);
        if tagged != saved {
            ticket.tagged.revise(tagged);
            // A late payment for an earlier lock must not get this ticket.
            ticket.identity_version = ticket.version;
        }
        let before = (ticket.title.clone(), ticket.details.clone(), ticket.timing.clone());
        ticket.title = revision.title.map_or_else(|| before.0.clone(), String::from);
        ticket.details = details.unwrap_or_else(|| before.1.clone());
        ticket.timing = revision.timing.unwrap_or(&before.2).clone();
        let is_same = ticket.title == before.0 && ticket.details == before.1 && ticket.timing == before.2;
        if ticket.holding != Holding::Free && !is_same {
            ticket.details_version = ticket.version;
        }
    })?;
    entry.expect_delivery(&ticket)?;
    Ok(Reply::Ticket { ticket: id, version: ticket.version })
}

fn check_texts(revision: &Revision, version: u8) -> Result<(), Refusal> {
    revision.title.map_or(Ok(()), |title| check_title(title, version))?;
    revision.details.map_or(Ok(()), |details| check_details(details, version))?;
    revision.timing.map_or(Ok(()), check_timing)
}
