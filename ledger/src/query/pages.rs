//! Bounded pages of ordered indexes, and the cursors between them.

use std::fmt;
use std::str::FromStr;

use bytes::Bytes;

use crate::id::Id;
use crate::limits::{PAGE_ROWS_MAX, PAGE_SCAN_MAX, STEP_SCAN_MAX};
use crate::state::State;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;

/// The number of index rows read at once.
const SCAN_CHUNK_MIN: usize = 32;

/// The start of the next page. It is opaque and printable, and harmless if a client makes one up.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cursor(Bytes);

impl Cursor {
    /// Returns the start of the page after the row at `key`.
    pub(super) fn at(key: &[u8]) -> Cursor {
        Cursor(Bytes::copy_from_slice(key))
    }

    /// Returns the start of the page after an entity, in a list that is ordered by id alone.
    pub fn after(id: Id) -> Cursor {
        Cursor::at(id.as_bytes())
    }

    pub(super) fn key(&self) -> &[u8] {
        &self.0
    }

    /// Returns whether the page contains the row at `key` or one before it.
    pub(super) fn is_before(&self, key: &[u8]) -> bool {
        self.0[..] < *key
    }
}

/// The error for a text that is not a cursor.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("not a cursor")]
pub struct CursorError;

/// The longest key in a cursor, in bytes.
pub(super) const CURSOR_BYTES_MAX: usize = 512;

impl fmt::Display for Cursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl FromStr for Cursor {
    type Err = CursorError;

    fn from_str(text: &str) -> Result<Cursor, CursorError> {
        let well_formed = text.len().is_multiple_of(2)
            && (2..=2 * CURSOR_BYTES_MAX).contains(&text.len())
            && text.bytes().all(|byte| byte.is_ascii_hexdigit());
        if !well_formed {
            return Err(CursorError);
        }
        let bytes: Result<Vec<u8>, _> =
            (0..text.len()).step_by(2).map(|at| u8::from_str_radix(&text[at..at + 2], 16)).collect();
        bytes.map(|bytes| Cursor(bytes.into())).map_err(|_| CursorError)
    }
}

/// One page of a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Page<T> {
    pub rows: Vec<T>,
    /// The start of the next page, or `None` if this was the last one.
    pub next: Option<Cursor>,
}

/// An ordered index, or the part of one that begins with `prefix`.
pub(super) struct List<'a> {
    pub table: Table,
    pub prefix: &'a [u8],
    pub order: Direction,
}

/// Returns the page of `list` after a cursor. `row` converts a key into a row, or leaves it out.
pub(super) fn page<S: Read, T>(
    state: &State<S>,
    list: &List,
    after: Option<&Cursor>,
    limit: usize,
    row: impl FnMut(&[u8]) -> Result<Option<T>, StoreError>,
) -> Result<Page<T>, StoreError> {
    page_between(state, list, (list.prefix, prefix_end(list.prefix).as_deref()), after, limit, row)
}

/// Returns a page like [`page`], of the keys with `from <= key < to`.
pub(super) fn page_between<S: Read, T>(
    state: &State<S>,
    list: &List,
    bounds: (&[u8], Option<&[u8]>),
    after: Option<&Cursor>,
    limit: usize,
    row: impl FnMut(&[u8]) -> Result<Option<T>, StoreError>,
) -> Result<Page<T>, StoreError> {
    scan(state, list, bounds, after, limit, PAGE_SCAN_MAX, row)
}

/// Returns a page like [`page`], which passes over at most [`STEP_SCAN_MAX`] keys.
pub(super) fn step<S: Read, T>(
    state: &State<S>,
    list: &List,
    after: Option<&Cursor>,
    limit: usize,
    row: impl FnMut(&[u8]) -> Result<Option<T>, StoreError>,
) -> Result<Page<T>, StoreError> {
    scan(state, list, (list.prefix, prefix_end(list.prefix).as_deref()), after, limit, STEP_SCAN_MAX, row)
}

/// Returns a step like [`step`], of the keys with `from <= key < to`.
pub(super) fn step_between<S: Read, T>(
    state: &State<S>,
    list: &List,
    bounds: (&[u8], Option<&[u8]>),
    after: Option<&Cursor>,
    limit: usize,
    row: impl FnMut(&[u8]) -> Result<Option<T>, StoreError>,
) -> Result<Page<T>, StoreError> {
    scan(state, list, bounds, after, limit, STEP_SCAN_MAX, row)
}

/// Returns a step like [`step`], with the same cursors, which passes over only these ascending keys of a list.
pub(super) fn step_among<T>(
    mut keys: impl DoubleEndedIterator<Item = Vec<u8>>,
    order: Direction,
    after: Option<&Cursor>,
    limit: usize,
    mut row: impl FnMut(&[u8]) -> Result<Option<T>, StoreError>,
) -> Result<Page<T>, StoreError> {
    let limit = limit.clamp(1, PAGE_ROWS_MAX);
    let mut rest = std::iter::from_fn(|| match order {
        Direction::Ascending => keys.find(|key| after.is_none_or(|after| key[..] > *after.key())),
        Direction::Descending => keys.rfind(|key| after.is_none_or(|after| key[..] < *after.key())),
    });
    let mut rows = Vec::new();
    // The key after which the next step begins. Keys may be outside the list, so a full page ends at its last row.
    let mut last = None;
    for key in rest.by_ref().take(STEP_SCAN_MAX) {
        let found = row(&key)?;
        if rows.len() < limit {
            rows.extend(found);
            last = Some(Cursor::at(&key));
        } else if found.is_some() {
            return Ok(Page { rows, next: last });
        }
    }
    Ok(Page { rows, next: rest.next().and(last) })
}

/// Returns a page that passes over at most `keys_max` keys.
fn scan<S: Read, T>(
    state: &State<S>,
    list: &List,
    bounds: (&[u8], Option<&[u8]>),
    after: Option<&Cursor>,
    limit: usize,
    keys_max: usize,
    mut row: impl FnMut(&[u8]) -> Result<Option<T>, StoreError>,
) -> Result<Page<T>, StoreError> {
    let limit = limit.clamp(1, PAGE_ROWS_MAX);
    let (mut rows, mut scanned) = (Vec::new(), 0);
    let mut last = after.map(|cursor| cursor.0.clone());
    loop {
        // One more key than the page can use shows whether there is a next page.
        let chunk = (limit + 1 - rows.len()).max(SCAN_CHUNK_MIN).min(keys_max + 1 - scanned);
        let keys = keys_beyond(state, list, bounds, last.as_deref(), chunk)?;
        let is_end = keys.len() < chunk;
        for key in keys {
            if rows.len() == limit || scanned == keys_max {
                return Ok(Page { rows, next: last.map(Cursor) });
            }
            rows.extend(row(&key)?);
            scanned += 1;
            last = Some(key);
        }
        if is_end {
            return Ok(Page { rows, next: None });
        }
    }
}

/// Returns the next `limit` keys of `list` beyond `last`. A made-up cursor does not reach outside the list.
pub(super) fn keys_beyond<S: Read>(
    state: &State<S>,
    list: &List,
    (from, to): (&[u8], Option<&[u8]>),
    last: Option<&[u8]>,
    limit: usize,
) -> Result<Vec<Bytes>, StoreError> {
    let (mut from, mut to) = (from.to_vec(), to.map(<[u8]>::to_vec));
    match (last, list.order) {
        (None, _) => {}
        // This is the smallest key above.
        (Some(last), Direction::Ascending) => from = from.max([last, &[0][..]].concat()),
        (Some(last), Direction::Descending) => to = Some(to.map_or(last.to_vec(), |to| to.min(last.to_vec()))),
    }
    let rows = state.store().range(list.table, &from, to.as_deref(), list.order, limit)?;
    Ok(rows.into_iter().map(|(key, _)| key).collect())
}

/// Returns the id at the end of an index key.
pub(super) fn id_at_end(table: Table, key: &[u8]) -> Result<Id, StoreError> {
    key.last_chunk().map(|bytes| Id::from_bytes(*bytes)).ok_or_else(|| corrupt(table, key, "short key"))
}
