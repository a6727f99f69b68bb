//! `AddSeats`: adds segments to a show's seating plan, all or none. By its organiser. Since version 6 of the cluster.
//!
//! - Each seat becomes a ticket. Adjacency is the order of the seats in their segment, whatever their labels.
//! - A seat that the show or the request already has is rejected. A whole segment that the show already has is skipped,
//!   so an import may be repeated or resumed.
//! - `AddPlannedSeats`, since version 7, also gives seats their positions and keeps some back.
//!
//! Stories: "a party gets the best adjacent seats", "positions are corrected".

use std::collections::BTreeSet;

use super::create_show::own_show;
use crate::command::{NewSegment, PlannedSegment};
use crate::entities::{CategoryKind, SeatPosition, Segment, SegmentSeats, Show};
use crate::entry::shows::venue_map::points_fault;
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::id::{ShowId, TicketId};
use crate::identity::{Digest, digest};
use crate::limits::{BULK_TICKETS_MAX, LABEL_CHARS_MAX, SEATS_PER_SHOW_MAX, SEGMENT_SEATS_MAX};
use crate::outcome::{Bound, Field, Refusal, Reply, SegmentFault};
use crate::planted::{Bug, at_work};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::unicode;
use crate::validate::{is_name, is_text};

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: ShowId, segments: &[NewSegment]) -> Decided {
    planned(entry, caller, id, &segments.iter().cloned().map(PlannedSegment::from).collect::<Vec<_>>())
}

pub(crate) fn planned<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: ShowId,
    segments: &[PlannedSegment],
) -> Decided {
    let show = own_show(entry, caller, id)?;
    entry.check_not_cancelled(Some(id))?;
    entry.check_show_may_sell(&show)?;
    let seats: usize = segments.iter().map(|planned| planned.segment.seats.len()).sum();
    if segments.is_empty() || seats > BULK_TICKETS_MAX {
        return Err(Refusal::Invalid { field: Field::Segments }.into());
    }
    let (mut new, mut requested) = (Vec::new(), BTreeSet::new());
    for (at, planned) in (0..).zip(segments) {
        let PlannedSegment { segment, placement, .. } = planned;
        let misplaced = || points_fault(segment.seats.iter(), &placement.points);
        if let Some(fault) = fault(entry, &show, segment)?.or_else(misplaced) {
            return Err(Refusal::InvalidSegment { at, fault }.into());
        }
        if is_new(entry, id, at, segment, &mut requested)? {
            new.push(planned.clone());
        }
    }
    let added: u32 = new.iter().map(|planned| planned.segment.seats.len() as u32).sum();
    if show.seats + added > SEATS_PER_SHOW_MAX {
        return Err(Refusal::TooMany { what: Bound::Seats, max: SEATS_PER_SHOW_MAX }.into());
    }
    let sections: Vec<&String> = new.iter().map(|planned| &planned.segment.section).collect();
    let sections = entry.sections_with(id, &sections)?;
    if added > 0 {
        entry.take_ticket_quota(caller.user()?, added.into())?;
    }
    if let Some(sections) = sections {
        entry.state.put(Table::SectionNames, id.as_bytes(), &sections)?;
    }
    if at_work(Bug::RunAcrossAisle) {
        new.dedup_by(|next, first| join_across_aisle(&mut next.segment, &mut first.segment));
    }
    new.iter().try_for_each(|segment| add(entry, id, segment))?;
    if added > 0 && !show.seasons().is_empty() {
        entry.reset_blocks(id, show.segments)?;
    }
    Ok(Reply::Seats { added, existing: seats as u32 - added })
}

fn fault<S: Write>(
    entry: &mut Entry<S>,
    show: &Show,
    segment: &NewSegment,
) -> Result<Option<SegmentFault>, StoreError> {
    let NewSegment { category, section, row, seats, best, .. } = segment;
    let labels_fit = [section, row].into_iter().all(|label| is_text(label, LABEL_CHARS_MAX))
        && seats.iter().all(|label| is_name(label, LABEL_CHARS_MAX));
    Ok(if !(1..=SEGMENT_SEATS_MAX).contains(&seats.len()) {
        Some(SegmentFault::Length)
    } else if !show.categories.contains(category) || entry.category_required(*category)?.capacity().is_some() {
        Some(SegmentFault::Category)
    } else if !labels_fit {
        Some(SegmentFault::Label)
    } else {
        best.filter(|best| *best as usize >= seats.len()).map(|_| SegmentFault::Best)
    })
}

/// Returns whether the show has none of the segment's seats, or `false` if it has the very segment.
fn is_new<S: Write>(
    entry: &mut Entry<S>,
    show: ShowId,
    at: u32,
    segment: &NewSegment,
    requested: &mut BTreeSet<Digest>,
) -> Result<bool, Stop> {
    let (mut exists, row) = (false, entry.show_required(show)?.clone());
    for (position, label) in segment.seats.iter().enumerate() {
        let seat = digest(&[&segment.section, &segment.row, label]);
        let other = if exists { None } else { entry.state.tickets_in_plan(show, &row, &seat)?.pop() };
        if let Some(other) = other.filter(|_| position == 0) {
            exists = is_segment_of(entry, show, other, segment)?;
        }
        if !requested.insert(seat) || (other.is_some() && !exists) {
            let (section, row, seat) = (segment.section.clone(), segment.row.clone(), label.clone());
            return Err(Refusal::InvalidSegment { at, fault: SegmentFault::SeatTaken { section, row, seat } }.into());
        }
    }
    Ok(!exists)
}

/// Returns whether the ticket's segment has the same category and seats.
fn is_segment_of<S: Write>(
    entry: &Entry<S>,
    show: ShowId,
    ticket: TicketId,
    new: &NewSegment,
) -> Result<bool, StoreError> {
    let allocation = entry.ticket_required(ticket)?.allocation.filter(|old| old.category == new.category);
    let Some(seat) = allocation.and_then(|old| old.seat) else { return Ok(false) };
    let old: SegmentSeats = entry.state.row_required(Table::Seats, &keys::segment(show, seat.segment))?;
    Ok(old.seats.iter().map(|(label, _)| label).eq(&new.seats))
}

fn add<S: Write>(entry: &mut Entry<S>, id: ShowId, planned: &PlannedSegment) -> Result<(), StoreError> {
    let PlannedSegment { segment: new, placement, kept } = planned;
    let show = entry.show_counters(id)?;
    let number = show.segments;
    show.segments += 1;
    show.seats += new.seats.len() as u32;
    let (key, rank) = (keys::segment(id, number), new.rank.unwrap_or(number));
    let best = new.best.unwrap_or((new.seats.len() as u32 - 1) / 2) as u8;
    entry.cached.segments.insert(key, Segment { category: new.category, rank, best, free: 0 });
    if let CategoryKind::Seated { best_rank, .. } = &mut entry.category_counters(new.category)?.kind {
        *best_rank = rank.min(*best_rank);
    }
    let given = |label: &String| Some(label.clone()).filter(|label| !unicode::is_blank(label));
    let mut seats = Vec::with_capacity(new.seats.len());
    for (position, label) in (0_u8..).zip(&new.seats) {
        let mut ticket = entry.new_ticket_of(new.category, Some(SeatPosition { segment: number, position }))?;
        (ticket.details.section, ticket.details.row, ticket.details.seat) =
            (given(&new.section), given(&new.row), given(label));
        let ticket_id = TicketId(entry.mint());
        entry.create_ticket(ticket_id, ticket)?;
        if (*kept >> position) & 1 == 1 {
            let mut ticket = entry.ticket_required(ticket_id)?;
            entry.update_ticket(ticket_id, &mut ticket, None, |ticket| ticket.withdrawn = true)?;
        }
        seats.push((label.clone(), ticket_id));
    }
    let (section, row, placement) = (new.section.clone(), new.row.clone(), placement.clone());
    entry.state.insert(Table::Seats, &key, &SegmentSeats { section, row, seats, placement })
}

/// Appends a segment to the one before it if they are in one row, for [`Bug::RunAcrossAisle`].
fn join_across_aisle(next: &mut NewSegment, first: &mut NewSegment) -> bool {
    let joins = (next.category, &next.section, &next.row) == (first.category, &first.section, &first.row)
        && first.seats.len() + next.seats.len() <= SEGMENT_SEATS_MAX;
    if joins {
        first.seats.append(&mut next.seats);
    }
    joins
}
