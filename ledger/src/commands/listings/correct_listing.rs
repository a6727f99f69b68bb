//! The part of `ChangeListing` that corrects the event, section or row of a listing.
//!
//! Each ticket follows the rules in `tickets/revise_ticket.rs`, so the buyer of a sold one is told. Withdrawn tickets
//! change too, and need no free seat. A title that repeats the event's name follows it.
//!
//! Story: "a seller corrects a whole listing".

use crate::command::ListingCorrection;
use crate::entities::{Holding, Ticket, TicketDetails};
use crate::entry::{Entry, Stop};
use crate::id::TicketId;
use crate::outcome::{Field, Refusal};
use crate::storage::store::Write;
use crate::validate::{check_details, check_ticket_fields, check_timing};

/// Corrects one ticket of the listing. Returns whether it is another afterwards.
pub(super) fn correct<S: Write>(
    entry: &mut Entry<S>,
    id: TicketId,
    correction: &ListingCorrection,
) -> Result<bool, Stop> {
    if correction.details.seat.is_some() {
        return Err(Refusal::Invalid { field: Field::Details }.into());
    }
    let mut ticket = entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    let details = correction.details.applied(&ticket.details);
    let timing = correction.timing.applied(&ticket.timing, details.venue != ticket.details.venue);
    let is_same = details == ticket.details && timing == ticket.timing;
    if is_same || !ticket.is_in_stock() || entry.is_cancelled(ticket.show)? {
        return Ok(false);
    }
    check_details(&details, entry.state.meta.version)?;
    check_timing(&timing)?;
    check_ticket_fields(&ticket.tagged.revisable(), &timing)?;
    let details = checked(entry, &ticket, details)?;
    entry.update_listing(id, &mut ticket, |ticket| {
        if let Some(name) = &details.event_name {
            ticket.rename_event(name);
        }
        (ticket.details, ticket.timing) = (details, timing);
        if ticket.holding != Holding::Free {
            ticket.details_version = ticket.version;
        }
    })?;
    Ok(true)
}

fn checked<S: Write>(entry: &mut Entry<S>, ticket: &Ticket, details: TicketDetails) -> Result<TicketDetails, Stop> {
    if !ticket.withdrawn {
        return entry.checked_details(ticket, &details);
    }
    let before = Ticket { details: TicketDetails { seat: None, ..ticket.details.clone() }, ..ticket.clone() };
    let checked = entry.checked_details(&before, &TicketDetails { seat: None, ..details })?;
    Ok(TicketDetails { seat: ticket.details.seat.clone(), ..checked })
}
