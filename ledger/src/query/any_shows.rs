//! Searches by word among all shows, with drafts and cancelled ones, and among the names of organisers.

use std::collections::BTreeSet;

use super::pages::{Cursor, Page, step_among};
use super::shows::{SellerFilter, show_at};
use super::typos::{similar_in, start_of};
use crate::entities::Show;
use crate::entry::words::cut;
use crate::id::{ID_BYTES, ShowId, UserId};
use crate::limits::CANDIDATES_MAX;
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// Returns `false` only if a folded word begins no word of an organiser's name, and is none with a typo.
pub fn may_name_organiser<S: Read>(state: &State<S>, word: &str) -> Result<bool, StoreError> {
    Ok(!state.is_filled()
        || !state.keys(Table::OrganisersByWord, cut(word), 1)?.is_empty()
        || similar_in(state, Table::OrganisersByWord, word)?.is_none_or(|similar| !similar.is_empty()))
}

/// The starts and ids of some shows, as their keys end.
pub struct ShowsWithWord(BTreeSet<Vec<u8>>);

/// Returns the shows in which a folded word begins a word of the name, venue, city, presenter or a section, or is one of
/// the first four with a typo. `None` if they are too many, or the index cannot tell.
pub fn shows_with_word<S: Read>(state: &State<S>, word: &str) -> Result<Option<ShowsWithWord>, StoreError> {
    let Some(similar) = similar_in(state, Table::ShowsByAnyWord, word)?.filter(|_| state.is_filled()) else {
        return Ok(None);
    };
    let begun = [Table::ShowsByAnyWord, Table::ShowsBySection].map(|table| (table, cut(word).to_vec()));
    let corrected = similar.iter().filter(|it| !it.starts_with(word)).map(|it| (Table::ShowsByAnyWord, start_of(it)));
    let mut found = Vec::new();
    for (table, prefix) in begun.into_iter().chain(corrected) {
        found.extend(state.keys(table, &prefix, CANDIDATES_MAX + 1 - found.len())?);
        if found.len() > CANDIDATES_MAX {
            return Ok(None);
        }
    }
    Ok(Some(ShowsWithWord(found.iter().map(|key| key[key.len().saturating_sub(8 + ID_BYTES)..].to_vec()).collect())))
}

/// Returns a step of a seller's shows among these, with the cursors of [`super::shows::filtered_shows_of_seller`]. The
/// filter's production does not count.
pub fn shows_of_seller_among<S: Read>(
    state: &State<S>,
    (seller, filter): (UserId, &SellerFilter),
    shows: &ShowsWithWord,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(ShowId, Show)>, StoreError> {
    let period = filter.from_ms..filter.to_ms.unwrap_or(u64::MAX);
    let in_period = shows.0.iter().filter(|end| keys::time_ms(end).is_some_and(|ms| period.contains(&ms)));
    let order = if filter.is_latest_first { Direction::Descending } else { Direction::Ascending };
    step_among(in_period.map(|end| [&seller.as_bytes()[..], &end[..]].concat()), order, after, limit, |key| {
        let is_own = state.store().get(Table::ShowsBySeller, key)?.is_some();
        is_own.then(|| show_at(state, Table::ShowsBySeller, key)).transpose()
    })
}
