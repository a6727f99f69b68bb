//! Queries about the stock of organised shows: categories, segments, buyers' counts and waiting lists.

use super::pages::{Cursor, List, Page, page};
use super::shows;
use crate::best_available::{choose_run, party_seats};
use crate::entities::{Category, CategoryKind, Segment, SegmentSeats, Show, VenuePicture, WaitingParty};
use crate::id::{CategoryId, ShowId, UserId};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

pub fn category<S: Read>(state: &State<S>, id: CategoryId) -> Result<Option<Category>, StoreError> {
    state.row(Table::Categories, id.as_bytes())
}

/// Returns all categories of a show, in the order of their creation.
pub fn categories<S: Read>(state: &State<S>, show: &Show) -> Result<Vec<(CategoryId, Category)>, StoreError> {
    show.categories.iter().map(|id| Ok((*id, state.row_required(Table::Categories, id.as_bytes())?))).collect()
}

/// A segment of a seat map.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SegmentView {
    /// Counts the show's segments from 0, in the order in which they were added.
    pub number: u32,
    pub segment: Segment,
    pub seats: SegmentSeats,
}

pub fn segment<S: Read>(state: &State<S>, show: ShowId, number: u32) -> Result<Option<SegmentView>, StoreError> {
    let key = keys::segment(show, number);
    let Some(segment) = state.row::<Segment>(Table::Segments, &key)? else { return Ok(None) };
    if !shows::show(state, show)?.is_some_and(|show| show.has_category(segment.category)) {
        return Ok(None);
    }
    Ok(Some(SegmentView { number, segment, seats: state.row_required(Table::Seats, &key)? }))
}

/// Returns the category and the free seats of a segment, without reading its labels.
pub fn segment_stock<S: Read>(state: &State<S>, show: ShowId, number: u32) -> Result<Option<Segment>, StoreError> {
    state.row(Table::Segments, &keys::segment(show, number))
}

/// Returns the seats that a party would get now, as a part of their segment. `None` if the category has no seats, or
/// none for the party.
pub fn best_seats<S: Read>(
    state: &State<S>,
    id: CategoryId,
    category: &Category,
    quantity: u32,
) -> Result<Option<SegmentSeats>, StoreError> {
    let CategoryKind::Seated { runs, .. } = &category.kind else { return Ok(None) };
    if !(1..=category.largest_party()).contains(&quantity) || category.is_promised() {
        return Ok(None);
    }
    let (quantity, missing) =
        (quantity as usize, || corrupt(Table::FreeRuns, id.as_bytes(), "the counted run is missing"));
    let ((_, number), start) =
        choose_run(quantity, |class| state.first_run(id, class, runs[class]))?.ok_or_else(missing)?;
    let seats = party_seats(
        (number, start),
        quantity as u8,
        |number| segment_stock(state, category.show, number),
        |number| state.row_required(Table::Seats, &keys::segment(category.show, number)),
    )?;
    seats.ok_or_else(missing).map(Some)
}

pub fn venue_picture<S: Read>(state: &State<S>, show: ShowId) -> Result<Option<VenuePicture>, StoreError> {
    state.row(Table::VenuePictures, show.as_bytes())
}

/// Returns the segments of a show by number: all, or those of one category.
pub fn segments<S: Read>(
    state: &State<S>,
    show: ShowId,
    category: Option<CategoryId>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<SegmentView>, StoreError> {
    let list = List { table: Table::Segments, prefix: show.as_bytes(), order: Direction::Ascending };
    let row = shows::show(state, show)?;
    page(state, &list, after, limit, |key| {
        let segment: Segment = state.row_required(list.table, key)?;
        if !row.as_ref().is_some_and(|row| row.has_category(segment.category)) {
            return Ok(None);
        }
        if category.is_some_and(|category| category != segment.category) {
            return Ok(None);
        }
        let number = u32::from_be_bytes(*key.last_chunk().ok_or_else(|| corrupt(list.table, key, "short key"))?);
        Ok(Some(SegmentView { number, segment, seats: state.row_required(Table::Seats, key)? }))
    })
}

/// Returns the number of tickets that count against a user's limit in an organised show.
pub fn tickets_of_buyer<S: Read>(state: &State<S>, show: ShowId, user: UserId) -> Result<u32, StoreError> {
    Ok(state.row(Table::Buyers, &keys::pair(show.0, user.0))?.unwrap_or(0))
}

/// Returns a user's place on the waiting list of a category.
pub fn waiting_party<S: Read>(
    state: &State<S>,
    user: UserId,
    category: CategoryId,
) -> Result<Option<WaitingParty>, StoreError> {
    state.row(Table::WaitingByUser, &keys::pair(user.0, category.0))
}

/// Returns all waiting lists that a user is on.
pub fn waiting_lists_of_user<S: Read>(
    state: &State<S>,
    user: UserId,
) -> Result<Vec<(CategoryId, WaitingParty)>, StoreError> {
    let with_row = |id: CategoryId| Ok((id, state.row_required(Table::WaitingByUser, &keys::pair(user.0, id.0))?));
    state.categories_awaited(user)?.into_iter().map(with_row).collect()
}
