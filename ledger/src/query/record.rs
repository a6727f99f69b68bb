//! Queries about the past: events, and the changes of entities.

use super::pages::{Cursor, List, Page, page};
use crate::entities::{Change, Order};
use crate::entry::history::numbered;
use crate::event::Event;
use crate::id::{Id, OrderId};
use crate::limits::PAGE_ROWS_MAX;
use crate::state::State;
use crate::storage::event_row::{EventRow, ROW_EVENTS_MAX};
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// The stored events after a number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Events {
    /// The first stored event. A reader who asked for an earlier one has missed some.
    pub first_kept: u64,
    /// The number of the last event.
    pub last: u64,
    pub events: Vec<Event>,
}

/// Returns at most `limit` events with a number above `after_seq`, in order.
pub fn events<S: Read>(state: &State<S>, after_seq: u64, limit: usize) -> Result<Events, StoreError> {
    let (limit, mut events) = (limit.clamp(1, PAGE_ROWS_MAX), Vec::<Event>::new());
    // A row has one event or several. Reading begins with as many rows as full ones would need.
    let mut rows_max = limit.div_ceil(ROW_EVENTS_MAX);
    while events.len() < limit {
        let after_seq = events.last().map_or(after_seq, |event| event.seq);
        let rows_asked = rows_max.min(limit - events.len());
        let rows = state.event_rows(after_seq.saturating_add(1), None, rows_asked)?;
        let is_end = rows.len() < rows_asked;
        events.extend(rows.into_iter().flat_map(EventRow::into_events).filter(|event| event.seq > after_seq));
        if is_end {
            break;
        }
        rows_max *= 2;
    }
    events.truncate(limit);
    Ok(Events { first_kept: state.meta().outbox_first, last: state.meta().event_seq, events })
}

/// Returns the change that gave an entity this version, if it is still stored.
pub fn change<S: Read>(state: &State<S>, entity: Id, version: u64) -> Result<Option<Change>, StoreError> {
    let in_row = state.changes_in_row(entity)?.into_iter().find(|(found, _)| *found == version);
    match in_row {
        Some((_, change)) => Ok(Some(change)),
        None => state.row(Table::History, &keys::change(entity, version)),
    }
}

/// Returns the changes of an entity that are still stored, oldest first: version and change.
pub fn history<S: Read>(
    state: &State<S>,
    entity: Id,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(u64, Change)>, StoreError> {
    history_ending_in(state, entity, || state.changes_in_row(entity), after, limit)
}

/// Returns the first page of an order's [`history`], for a caller who has read the order.
pub fn order_history<S: Read>(state: &State<S>, id: OrderId, order: &Order) -> Result<Vec<(u64, Change)>, StoreError> {
    let in_row = || Ok(numbered(order.version, order.last_changes.clone()));
    Ok(history_ending_in(state, id.0, in_row, None, PAGE_ROWS_MAX)?.rows)
}

fn history_ending_in<S: Read>(
    state: &State<S>,
    entity: Id,
    in_row: impl FnOnce() -> Result<Vec<(u64, Change)>, StoreError>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(u64, Change)>, StoreError> {
    let list = List { table: Table::History, prefix: entity.as_bytes(), order: Direction::Ascending };
    let mut older = page(state, &list, after, limit, |key| {
        let version = key.last_chunk().map(|bytes| u64::from_be_bytes(*bytes));
        let version = version.ok_or_else(|| corrupt(list.table, key, "short key"))?;
        Ok(Some((version, state.row_required(Table::History, key)?)))
    })?;
    if older.next.is_some() {
        return Ok(older);
    }
    // The last changes follow, from the entity's row.
    for (version, change) in in_row()? {
        if after.is_some_and(|after| !after.is_before(&keys::change(entity, version))) {
            continue;
        }
        if older.rows.len() >= limit.clamp(1, PAGE_ROWS_MAX) {
            older.next = older.rows.last().map(|(last, _)| Cursor::at(&keys::change(entity, *last)));
            break;
        }
        older.rows.push((version, change));
    }
    Ok(older)
}
