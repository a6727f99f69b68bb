//! `JoinLine`: adds a buyer to the end of the line for a ticket that another user holds.
//!
//! - A repeated command returns the buyer's present place.
//! - Rejected if the ticket is free, or can never be sold to this buyer. Such a ticket is their own, sold, withdrawn or
//!   about to be, past its end of sale, left behind by a merge, or of a banned seller.
//! - A ticket that was listed together with others has no line, because an offer is for one ticket.
//! - The number of places is bounded for each ticket and each user.
//!
//! Stories: "the next in line is offered the ticket", "lines are bounded and need a held ticket".

use crate::entities::{Holding, Place, PlaceStatus, Ticket};
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::id::{PlaceId, TicketId, UserId};
use crate::outcome::{Bound, ListingRefusal, Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::check_loose;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: TicketId) -> Decided {
    let user_id = caller.user()?;
    let mut ticket = entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
    check_loose(id, &ticket)?;
    entry.check_not_cancelled(ticket.show)?;
    let stands: Option<PlaceId> = entry.state.row(Table::PlacesByUser, &keys::pair(user_id.0, id.0))?;
    if let Some(place) = stands {
        let version = entry.place_required(place)?.version;
        return Ok(Reply::Place { place, ticket: id, version });
    }
    check_waited_for(entry, user_id, id, &ticket)?;
    ticket.show.map_or(Ok(()), |show| entry.check_not_merged(show))?;
    if ticket.tagged.group.is_some() {
        return Err(ListingRefusal::NoLine { ticket: id }.into());
    }
    let mut user = entry.user_required(user_id)?;
    let policy = &entry.state.meta.policy;
    let max = policy.line_places_per_ticket_max;
    if ticket.waiting >= max {
        return Err(Refusal::TooMany { what: Bound::Line, max }.into());
    }
    let max = policy.line_places_per_user_max;
    if user.places >= max {
        return Err(Refusal::TooMany { what: Bound::Places, max }.into());
    }
    if entry.state.outbox_waiting() >= policy.outbox_events_hard_max {
        return Err(Refusal::OutboxFull.into());
    }
    if Feature::UnpaidTimeCoolsDown.enabled(entry.state.meta.version) {
        entry.check_cooldown(user_id)?;
    }
    let place_id = PlaceId(entry.mint());
    let joined_ms = entry.now_ms();
    let place = Place { version: 0, ticket: id, user: user_id, status: PlaceStatus::Waiting, joined_ms };
    entry.create_place(place_id, &place)?;
    user.places += 1;
    ticket.waiting += 1;
    entry.put_user(user_id, &user);
    entry.put_ticket_counters(id, &ticket)?;
    Ok(Reply::Place { place: place_id, ticket: id, version: 0 })
}

fn check_waited_for<S: Write>(entry: &mut Entry<S>, user: UserId, id: TicketId, ticket: &Ticket) -> Result<(), Stop> {
    if ticket.withdrawn || ticket.withdraw_at_release {
        return Err(Refusal::TicketWithdrawn { ticket: id }.into());
    }
    if matches!(ticket.holding, Holding::Sold { .. }) {
        return Err(Refusal::TicketSold { ticket: id }.into());
    }
    if ticket.sale_ends_ms(entry.state.meta.version).is_some_and(|ends_ms| entry.now_ms() >= ends_ms) {
        return Err(Refusal::SaleEnded { ticket: id }.into());
    }
    if !entry.user_required(ticket.seller)?.in_good_standing() {
        return Err(Refusal::SellerBanned { ticket: id }.into());
    }
    if ticket.seller == user {
        return Err(Refusal::OwnTicket { ticket: id }.into());
    }
    match ticket.holding {
        Holding::Free => return Err(Refusal::TicketAvailable { ticket: id }.into()),
        Holding::Locked { order } if entry.order_required(order)?.user == user => {
            return Err(Refusal::TicketReservedByYou { ticket: id, order }.into());
        }
        _ if ticket.closing => return Err(Refusal::LineClosed { ticket: id }.into()),
        _ => {}
    }
    Ok(())
}
