//! `MoveSeats`: moves segments of a show's plan to another seated category. By its organiser. Since version 8 of the
//! cluster.
//!
//! A segment has one category, so it moves as a whole. Seats that are kept back stay so. Locked and sold tickets keep
//! their price and their title, and no longer count against the limit of a price. At version 8, a segment with such a
//! ticket stays.
//!
//! Stories: "unsold rows move to another category", "a row moves with its sold seats".

use super::create_show::own_show;
use crate::entities::{CategoryKind, Holding, Offer, Segment, SegmentSeats, Ticket};
use crate::entry::{Caller, Decided, Entry};
use crate::id::{CategoryId, ShowId, TicketId};
use crate::limits::BULK_TICKETS_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: ShowId,
    to: CategoryId,
    numbers: &[u32],
) -> Decided {
    let show = own_show(entry, caller, id)?;
    entry.check_not_cancelled(Some(id))?;
    if !show.categories.contains(&to) || entry.category_required(to)?.capacity().is_some() {
        return Err(Refusal::CategoryNotFound.into());
    }
    let (mut segments, mut count) = (Vec::new(), 0);
    for number in numbers {
        let row: Option<SegmentSeats> = entry.state.row(Table::Seats, &keys::segment(id, *number))?;
        count += row.as_ref().map_or(0, |row| row.seats.len());
        segments.push(row.filter(|_| count <= BULK_TICKETS_MAX).ok_or(Refusal::Invalid { field: Field::Segments })?);
    }
    let (mut added, mut existing) = (0, 0);
    for (number, SegmentSeats { seats, .. }) in numbers.iter().zip(segments) {
        let from = segment(entry, id, *number)?.category;
        let tickets = seats.iter().map(|(_, ticket)| Ok((*ticket, entry.ticket_required(*ticket)?)));
        let tickets = tickets.collect::<Result<Vec<_>, StoreError>>()?;
        let may_move = entry.has(Feature::SoldSeats) || tickets.iter().all(|(_, it)| it.holding == Holding::Free);
        if from == to {
            existing += seats.len() as u32;
        } else if show.has_category(from) && may_move {
            move_segment(entry, (id, *number), tickets, to)?;
            added += seats.len() as u32;
        }
    }
    if added > 0 {
        update_best_ranks(entry, id)?;
    }
    Ok(Reply::Seats { added, existing })
}

fn segment<S: Write>(entry: &mut Entry<S>, show: ShowId, number: u32) -> Result<Segment, StoreError> {
    entry.cached.segments.required(entry.state, keys::segment(show, number)).copied()
}

fn move_segment<S: Write>(
    entry: &mut Entry<S>,
    (show, number): (ShowId, u32),
    tickets: Vec<(TicketId, Ticket)>,
    to: CategoryId,
) -> Result<(), StoreError> {
    // The free runs leave the old category's index first. Each changed ticket then marks its seat as free again.
    for seat in tickets.iter().filter_map(|(_, ticket)| ticket.allocation?.seat) {
        entry.set_seat(show, seat, false)?;
    }
    entry.index_runs()?;
    entry.cached.segments.change(entry.state, keys::segment(show, number), None)?.category = to;
    let (title, price_minor) = entry.terms(to, None)?.expect("every category has a standard price");
    for (id, mut ticket) in tickets {
        entry.update_ticket(id, &mut ticket, None, |ticket| {
            ticket.allocation.iter_mut().for_each(|allocation| allocation.category = to);
            ticket.price_id = None;
            if ticket.holding == Holding::Free {
                ticket.allocate(None, &title, price_minor);
            }
        })?;
        follow_held(entry, id, &ticket, to)?;
    }
    Ok(())
}

/// Updates the order and the listing of a moved ticket. The id of a price means nothing in another category.
fn follow_held<S: Write>(
    entry: &mut Entry<S>,
    id: TicketId,
    ticket: &Ticket,
    to: CategoryId,
) -> Result<(), StoreError> {
    let (Holding::Locked { order: order_id } | Holding::Sold { order: order_id }) = ticket.holding else {
        return Ok(());
    };
    let mut order = entry.order_required(order_id)?;
    let at = order.lines.iter().position(|line| line.ticket == id);
    if at.and_then(|at| order.price_ids.get_mut(at)?.take()).is_some() {
        entry.state.put(Table::Orders, order_id.as_bytes(), &order)?;
    }
    let Some(Offer::Resale(resale)) = ticket.custody.offer else { return Ok(()) };
    let listing = entry.resale_required(resale)?.listing;
    let mut row = entry.ticket_required(listing)?;
    entry.update_ticket(listing, &mut row, None, |row| row.allocation.iter_mut().for_each(|it| it.category = to))
}

fn update_best_ranks<S: Write>(entry: &mut Entry<S>, id: ShowId) -> Result<(), StoreError> {
    let show = entry.show_required(id)?.clone();
    let segments = (0..show.segments).map(|number| segment(entry, id, number)).collect::<Result<Vec<_>, _>>()?;
    for category in show.categories {
        if let CategoryKind::Seated { best_rank, .. } = &mut entry.category_counters(category)?.kind {
            *best_rank =
                segments.iter().filter(|it| it.category == category).map(|it| it.rank).min().unwrap_or(u32::MAX);
        }
    }
    Ok(())
}
