//! `BarTickets`: takes a loose ticket, or all unsold ones of its listing, off sale with a reason that their seller is
//! told. By an operator. Since version 12 of the cluster.
//!
//! - A locked ticket goes when its lock ends, unless its buyer pays first. A sold one is refunded instead.
//! - An offer to the next in line ends at once, and the line closes.
//! - The seller cannot put it on sale again until an operator sends `UnbarTickets`. That puts nothing on sale, because
//!   only the seller knows whether they still have the ticket.
//!
//! Story: "an operator withdraws a listing".

use crate::entities::{Holding, LeftReason, PlaceStatus, Ticket};
use crate::entry::{Caller, Decided, Entry, Stop, unchanged};
use crate::event::News;
use crate::id::TicketId;
use crate::outcome::{ListingField, ListingRefusal, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::{check_in_stock, check_loose, required_line};

pub(crate) fn bar<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: TicketId,
    with_listing: bool,
    reason: &str,
) -> Decided {
    caller.operator()?;
    let reason = required_line(reason).map_err(|_| ListingRefusal::Invalid(ListingField::Reason))?;
    let mut tickets = named(entry, id, with_listing)?;
    tickets.retain(|(_, ticket)| ticket.is_unsold_loose());
    if tickets.is_empty() {
        return Err(Refusal::TicketSold { ticket: id }.into());
    }
    tickets.retain(|(_, ticket)| ticket.tagged.barred.as_ref() != Some(&reason));
    change(entry, tickets, News::TicketsBarred, |ticket| {
        ticket.tagged.barred = Some(reason.clone());
        ticket.withdraw();
    })
}

pub(crate) fn unbar<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId, with_listing: bool) -> Decided {
    caller.operator()?;
    let mut tickets = named(entry, id, with_listing)?;
    tickets.retain(|(_, ticket)| ticket.tagged.barred.is_some());
    // The seller has nothing to do about a ticket that its buyer has paid for meanwhile, so the news names another.
    tickets.sort_by_key(|(_, ticket)| matches!(ticket.holding, Holding::Sold { .. }));
    change(entry, tickets, News::TicketsUnbarred, |ticket| ticket.tagged.barred = None)
}

/// Returns a loose ticket, or all of its listing.
fn named<S: Write>(entry: &mut Entry<S>, id: TicketId, with_listing: bool) -> Result<Vec<(TicketId, Ticket)>, Stop> {
    let ticket = entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    check_loose(id, &ticket)?;
    check_in_stock(id, &ticket)?;
    let mut tickets = Vec::new();
    for id in if with_listing { ticket.listed_with(id) } else { vec![id] } {
        tickets.extend(entry.ticket_seen(id)?.map(|ticket| (id, ticket)));
    }
    Ok(tickets)
}

/// Changes the tickets, ends their offers, and tells their seller once.
fn change<S: Write>(
    entry: &mut Entry<S>,
    tickets: Vec<(TicketId, Ticket)>,
    news: fn(TicketId) -> News,
    change: impl Fn(&mut Ticket),
) -> Decided {
    let Some((first, seller)) = tickets.first().map(|(id, ticket)| (*id, ticket.seller)) else { return unchanged() };
    for (id, mut ticket) in tickets {
        entry.update_ticket(id, &mut ticket, None, &change)?;
        if let Holding::Offered { place, .. } = ticket.holding {
            entry.end_offer(id, &mut ticket, place, PlaceStatus::Left(LeftReason::Closed))?;
        }
    }
    entry.notify(seller, news(first))?;
    Ok(Reply::Done)
}
