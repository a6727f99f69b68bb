//! Queries about the stock of organised shows: categories, segments, buyers' counts and waiting lists.

use super::pages::{Cursor, List, Page, page};
use crate::entities::{Category, Segment, SegmentSeats, Show, WaitingParty};
use crate::id::{CategoryId, ShowId, UserId};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::damaged;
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
    let Some(segment) = state.row(Table::Segments, &key)? else { return Ok(None) };
    Ok(Some(SegmentView { number, segment, seats: state.row_required(Table::Seats, &key)? }))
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
    page(state, &list, after, limit, |key| {
        let segment: Segment = state.row_required(list.table, key)?;
        if category.is_some_and(|category| category != segment.category) {
            return Ok(None);
        }
        let number = u32::from_be_bytes(*key.last_chunk().ok_or_else(|| damaged(list.table, key, "short key"))?);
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
