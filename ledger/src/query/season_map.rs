//! The seats that are free on all coming dates of a season.
//!
//! Dates usually have copies of one plan, so a segment's bitmaps are combined without reading a label. The segments that
//! differ are found once, and the caller keeps them.

use std::collections::BTreeMap;
use std::ops::Range;

use super::seasons::SeasonDates;
use super::seating::segment_stock;
use crate::entities::{SeatPosition, Segment, SegmentSeats, Ticket};
use crate::id::ShowId;
use crate::identity::digest;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::decode;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// Where a date has each seat of those segments of the first coming date that it has not copied, by their numbers.
pub type PlanDifferences = BTreeMap<u32, Vec<Option<SeatPosition>>>;

/// Compares some segments of the first coming date with the plan of the date at this position.
pub fn plan_differences<S: Read>(
    state: &State<S>,
    dates: &SeasonDates,
    date: usize,
    numbers: Range<u32>,
) -> Result<PlanDifferences, StoreError> {
    let mut differences = PlanDifferences::new();
    let Some((first, _)) = dates.coming_shows().next() else { return Ok(differences) };
    let (id, show) = (dates.season.dates[date], &dates.shows[date]);
    let seats_of = |show, number| state.row::<SegmentSeats>(Table::Seats, &keys::segment(show, number));
    for number in numbers {
        let Some(own) = seats_of(first, number)? else { continue };
        let labels = || own.seats.iter().map(|(label, _)| label);
        let is_copy = seats_of(id, number)?.is_some_and(|other| {
            (&other.section, &other.row) == (&own.section, &own.row)
                && labels().eq(other.seats.iter().map(|(label, _)| label))
        });
        if is_copy && segment_stock(state, id, number)?.is_some_and(|it| show.has_category(it.category)) {
            continue;
        }
        let position = |label: &String| {
            let found = state.tickets_in_plan(id, show, &digest(&[&own.section, &own.row, label]))?;
            let ticket = found.first().map_or(Ok(None), |id| state.row::<Ticket>(Table::Tickets, id.as_bytes()))?;
            Ok(ticket.and_then(|ticket| ticket.allocation?.seat))
        };
        differences.insert(number, labels().map(position).collect::<Result<_, StoreError>>()?);
    }
    Ok(differences)
}

/// Returns the segments of a show with these ascending numbers, with one read for each stretch of them.
pub fn segment_stocks<S: Read>(
    state: &State<S>,
    show: ShowId,
    numbers: &[u32],
) -> Result<Vec<(u32, Segment)>, StoreError> {
    let mut found = Vec::with_capacity(numbers.len());
    for stretch in numbers.chunk_by(|one, next| one + 1 == *next) {
        let [from, to] = [stretch[0], stretch[0] + stretch.len() as u32].map(|number| keys::segment(show, number));
        // Segments are numbered without gaps.
        let rows = state.store().range(Table::Segments, &from, Some(&to[..]), Direction::Ascending, stretch.len())?;
        for (number, (key, row)) in stretch.iter().zip(&rows) {
            found.push((*number, decode(Table::Segments, key, row)?));
        }
    }
    Ok(found)
}

/// Leaves only those seats of the first coming date's `segments` free that the season can sell. The numbers ascend, and
/// `differences` has an element for each later coming date.
pub fn keep_free_in_season<S: Read>(
    state: &State<S>,
    SeasonDates { season, coming, .. }: &SeasonDates,
    differences: &[PlanDifferences],
    segments: &mut [(u32, Segment)],
) -> Result<(), StoreError> {
    let categories: Vec<_> = segments.iter().map(|(_, segment)| season.category_of(segment.category)).collect();
    let numbers: Vec<u32> = segments.iter().map(|(number, _)| *number).collect();
    for ((_, segment), _) in segments.iter_mut().zip(&categories).filter(|(_, category)| category.is_none()) {
        segment.free = 0;
    }
    for (&date, differences) in coming.iter().skip(1).zip(differences) {
        let show = season.dates[date];
        let copies = segment_stocks(state, show, &numbers)?;
        for (at, (number, segment)) in segments.iter_mut().enumerate().filter(|(_, (_, it))| it.free != 0) {
            let category = categories[at].and_then(|category| season.categories[category].ids[date]);
            let free =
                |other: Option<Segment>| other.filter(|it| Some(it.category) == category).map_or(0, |it| it.free);
            let Some(seats) = differences.get(number) else {
                segment.free &= free(copies.get(at).map(|(_, copy)| *copy));
                continue;
            };
            let mut mask = 0;
            for (position, seat) in seats.iter().enumerate() {
                let Some(seat) = seat else { continue };
                mask |= (free(segment_stock(state, show, seat.segment)?) >> seat.position & 1) << position;
            }
            segment.free &= mask;
        }
    }
    Ok(())
}
