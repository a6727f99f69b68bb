//! The seats that are free on all coming dates of a season.
//!
//! Dates usually have copies of one plan, so the bitmaps of their [`SegmentBlock`]s are combined without reading a
//! label. The segments that differ are found once, and the caller keeps them.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use super::seasons::SeasonDates;
use super::seating::segment_stock;
use crate::entities::{BLOCK_SEGMENTS, SeatPosition, Segment, SegmentBlock, SegmentSeats, Ticket};
use crate::identity::digest;
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

/// Where a date has each seat of those segments of the first coming date that it has not copied, by their numbers.
pub type PlanDifferences = BTreeMap<u32, Vec<Option<SeatPosition>>>;

/// Compares a block of the first coming date with the plan of the date at this position.
pub fn plan_differences<S: Read>(
    state: &State<S>,
    dates: &SeasonDates,
    date: usize,
    block: u32,
) -> Result<PlanDifferences, StoreError> {
    let mut differences = PlanDifferences::new();
    let Some((first, _)) = dates.coming_shows().next() else { return Ok(differences) };
    let (id, show) = (dates.season.dates[date], &dates.shows[date]);
    let other = state.segment_block(id, block)?;
    if other.labels == state.segment_block(first, block)?.labels
        && other.categories.keys().all(|category| show.has_category(*category))
    {
        return Ok(differences);
    }
    let seats_of = |show, number| state.row::<SegmentSeats>(Table::Seats, &keys::segment(show, number));
    for number in block * BLOCK_SEGMENTS..(block + 1) * BLOCK_SEGMENTS {
        let Some(own) = seats_of(first, number)? else { break };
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

/// The map of a season during one request, which reads each block once.
pub struct SeasonMap<'a> {
    dates: &'a SeasonDates,
    differences: &'a [PlanDifferences],
    /// The blocks that were read of each later coming date, by their numbers.
    blocks: Vec<BTreeMap<u32, SegmentBlock>>,
}

impl<'a> SeasonMap<'a> {
    /// `differences` has an element for each later coming date.
    pub fn new(dates: &'a SeasonDates, differences: &'a [PlanDifferences]) -> SeasonMap<'a> {
        SeasonMap { dates, differences, blocks: vec![BTreeMap::new(); differences.len()] }
    }

    /// Leaves only those seats of the first coming date's `segments` free that the season can sell.
    pub fn keep_free<S: Read>(&mut self, state: &State<S>, segments: &mut [(u32, Segment)]) -> Result<(), StoreError> {
        let state = state.view();
        segments.iter_mut().try_for_each(|(number, segment)| self.narrow(&state, *number, segment))
    }

    /// This is not generic, so it is compiled in this crate and with its optimisation.
    fn narrow(&mut self, state: &State<&dyn Read>, number: u32, segment: &mut Segment) -> Result<(), StoreError> {
        let SeasonDates { season, coming, .. } = self.dates;
        let Some(category) = season.category_of(segment.category) else {
            segment.free = 0;
            return Ok(());
        };
        for ((&date, differences), blocks) in coming.iter().skip(1).zip(self.differences).zip(&mut self.blocks) {
            if segment.free == 0 {
                break;
            }
            let mut free = |number: u32| -> Result<u128, StoreError> {
                let block = match blocks.entry(number / BLOCK_SEGMENTS) {
                    Entry::Occupied(known) => known.into_mut(),
                    Entry::Vacant(new) => new.insert(state.segment_block(season.dates[date], number / BLOCK_SEGMENTS)?),
                };
                Ok(season.categories[category].ids[date].map_or(0, |category| block.free_in(number, category)))
            };
            let Some(seats) = differences.get(&number) else {
                segment.free &= free(number)?;
                continue;
            };
            let mut mask = 0;
            for (position, seat) in seats.iter().enumerate() {
                let Some(seat) = seat else { continue };
                mask |= (free(seat.segment)? >> seat.position & 1) << position;
            }
            segment.free &= mask;
        }
        Ok(())
    }
}
