//! Queries about shows: single ones, and lists by start, word, section, name and seller.

use super::pages::{Cursor, List, Page, id_at_end, page, page_between};
use super::tickets::SEARCH_WORDS_MAX;
use crate::entities::{Organiser, Picture, PictureSize, Show, User};
use crate::entry::shows::{TIMED_DAY, TIMED_DAY_MS, why_closed};
use crate::entry::tickets::search_words::{folded_words, show_index_words};
use crate::id::{ID_BYTES, ProductionId, ShowId, UserId};
use crate::identity;
use crate::limits::{PAGE_ROWS_MAX, PAGE_SCAN_MAX};
use crate::meta::Migration;
use crate::outcome::Closed;
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;

/// A filter of the listed shows. All given conditions must hold.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ShowFilter {
    /// The name or the venue must have a word that begins with each of these. Only the first [`SEARCH_WORDS_MAX`] count.
    pub search: Option<String>,
    /// The earliest start.
    pub from_ms: u64,
    /// The first start that is too late.
    pub to_ms: Option<u64>,
    /// Whether a search also finds shows before `from_ms` whose sale lasts beyond it. Without a search, see
    /// [`shows_running`].
    pub running: bool,
}

/// Returns whether every ticket is in its show. Before, the cluster is below version 6 or still migrating.
pub fn shows_are_ready<S: Read>(state: &State<S>) -> bool {
    matches!(state.meta().shows.migration, Migration::Orders { .. } | Migration::Done)
}

/// Returns a show, also a draft.
pub fn show<S: Read>(state: &State<S>, id: ShowId) -> Result<Option<Show>, StoreError> {
    Ok(state.row::<Show>(Table::Shows, id.as_bytes())?.filter(|show| !show.past.is_deleted))
}

pub fn picture<S: Read>(state: &State<S>, show: ShowId, size: PictureSize) -> Result<Option<Picture>, StoreError> {
    state.row(Table::Pictures, &keys::picture(show, size))
}

pub fn organiser<S: Read>(state: &State<S>, user: UserId) -> Result<Organiser, StoreError> {
    Ok(state.row(Table::Organisers, user.as_bytes())?.unwrap_or_default())
}

/// Returns why a show sells nothing at `now_ms`, whatever its stock.
pub fn closed<S: Read>(state: &State<S>, show: &Show, now_ms: u64) -> Result<Option<Closed>, StoreError> {
    Ok(why_closed(show, organiser_stands(state, show)?, now_ms))
}

pub(super) fn organiser_stands<S: Read>(state: &State<S>, show: &Show) -> Result<bool, StoreError> {
    let Some(organiser) = show.organiser else { return Ok(true) };
    Ok(state.row_required::<User>(Table::Users, organiser.as_bytes())?.in_good_standing())
}

pub(super) fn show_at<S: Read>(state: &State<S>, table: Table, key: &[u8]) -> Result<(ShowId, Show), StoreError> {
    let id = ShowId(id_at_end(table, key)?);
    Ok((id, state.row_required(Table::Shows, id.as_bytes())?))
}

/// Returns the listed shows, sold-out ones included, the soonest first. With `search` they are ordered by the matching
/// word first. Shows of banned or erased organisers are left out.
pub fn shows<S: Read>(
    state: &State<S>,
    filter: &ShowFilter,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(ShowId, Show)>, StoreError> {
    let search = folded_words(filter.search.as_deref().unwrap_or_default(), SEARCH_WORDS_MAX);
    // The longest word is probably the rarest. So its index is read, and the other words are checked on the show.
    let Some(driving) = search.iter().max_by_key(|word| word.len()) else {
        let list = List { table: Table::ShowsByStart, prefix: &[], order: Direction::Ascending };
        let (from, to) = (filter.from_ms.to_be_bytes(), filter.to_ms.map(u64::to_be_bytes));
        return page_between(state, &list, (&from, to.as_ref().map(|to| &to[..])), after, limit, |key| {
            let (id, show) = show_at(state, list.table, key)?;
            Ok(organiser_stands(state, &show)?.then_some((id, show)))
        });
    };
    let list = List { table: Table::ShowsByWord, prefix: driving.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let Some((id, show)) = show_in_period(state, filter, list.table, key)? else { return Ok(None) };
        Ok((is_found(&show, &search, driving, key) && organiser_stands(state, &show)?).then_some((id, show)))
    })
}

/// Returns the show of a key in an index of words, if it is within the filter's period.
pub(super) fn show_in_period<S: Read>(
    state: &State<S>,
    filter: &ShowFilter,
    table: Table,
    key: &[u8],
) -> Result<Option<(ShowId, Show)>, StoreError> {
    let starts_ms = keys::time_ms(&key[key.len().saturating_sub(8 + ID_BYTES)..]).unwrap_or_default();
    let is_early = starts_ms < filter.from_ms;
    if (is_early && !filter.running) || filter.to_ms.is_some_and(|to_ms| starts_ms >= to_ms) {
        return Ok(None);
    }
    let (id, show) = show_at(state, table, key)?;
    Ok((!is_early || show.sale_ends_ms() > filter.from_ms).then_some((id, show)))
}

/// Returns the listed shows for which [`has_section`] holds with the first word of `filter.search`, ordered by the
/// matching word and then by start. Those that [`shows`] finds by that word are left out, so both lists together have
/// each show once.
pub fn shows_by_section<S: Read>(
    state: &State<S>,
    filter: &ShowFilter,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(ShowId, Show)>, StoreError> {
    let Some(prefix) = folded_words(filter.search.as_deref().unwrap_or_default(), 1).pop() else {
        return Ok(Page { rows: Vec::new(), next: None });
    };
    let list = List { table: Table::ShowsBySection, prefix: prefix.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let Some((id, show)) = show_in_period(state, filter, list.table, key)? else { return Ok(None) };
        if !show.is_listed() || show_index_words(&show.details).iter().any(|word| word.starts_with(prefix.as_str())) {
            return Ok(None);
        }
        // The show's other words with this prefix would list it again.
        let first = state.keys(Table::SectionWords, &keys::text(id.0, &prefix), 1)?.pop();
        let is_first = first.is_some_and(|first| first.get(ID_BYTES..) == key.split(|byte| *byte == 0).next());
        Ok((is_first && organiser_stands(state, &show)?).then_some((id, show)))
    })
}

/// Returns whether `prefix` begins a word in the name of one of the show's categories, or in the section of one of its
/// loose tickets that is on sale, locked or sold. It costs one seek.
pub fn has_section<S: Read>(state: &State<S>, show: ShowId, prefix: &str) -> Result<bool, StoreError> {
    let Some(prefix) = folded_words(prefix, 1).pop() else { return Ok(false) };
    Ok(!state.keys(Table::SectionWords, &keys::text(show.0, &prefix), 1)?.is_empty())
}

/// Returns whether [`has_section`] holds for any show, listed or not.
pub fn is_section_word<S: Read>(state: &State<S>, prefix: &str) -> Result<bool, StoreError> {
    let Some(prefix) = folded_words(prefix, 1).pop() else { return Ok(false) };
    Ok(!state.keys(Table::ShowsBySection, prefix.as_bytes(), 1)?.is_empty())
}

/// Returns whether the show has all searched words, and `key` is its first word that begins with `driving`. The other
/// words would list it again.
fn is_found(show: &Show, search: &[String], driving: &str, key: &[u8]) -> bool {
    let words = show_index_words(&show.details);
    let first = words.iter().filter(|word| word.starts_with(driving)).min();
    first.is_some_and(|word| key.split(|byte| *byte == 0).next() == Some(word.as_bytes()))
        && search.iter().all(|prefix| words.iter().any(|word| word.starts_with(prefix.as_str())))
}

/// Returns the listed shows that have started and still sell at `now_ms`, by the end of their sale. Days with slots
/// follow the others.
pub fn shows_running<S: Read>(
    state: &State<S>,
    now_ms: u64,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(ShowId, Show)>, StoreError> {
    let list = List { table: Table::ShowsSellingLate, prefix: &[], order: Direction::Ascending };
    let running = |key: &[u8]| -> Result<Option<(ShowId, Show)>, StoreError> {
        let (id, show) = show_at(state, list.table, key)?;
        Ok((show.details.starts_ms < now_ms && organiser_stands(state, &show)?).then_some((id, show)))
    };
    let (limit, mut rows) = (limit.clamp(1, PAGE_ROWS_MAX), Vec::new());
    let [soonest, latest] = [1, TIMED_DAY_MS].map(|ms| now_ms.saturating_add(ms).to_be_bytes());
    if after.is_none_or(|after| after.is_before(&TIMED_DAY)) {
        let page = page_between(state, &list, (&soonest[..], Some(&TIMED_DAY[..])), after, limit, running)?;
        if page.next.is_some() || page.rows.len() == limit {
            return Ok(Page { rows: page.rows, next: page.next.or_else(|| Some(Cursor::at(&TIMED_DAY))) });
        }
        rows = page.rows;
    }
    let [from, to] = [soonest, latest].map(|end| [&TIMED_DAY[..], &end[..]].concat());
    let days = page_between(state, &list, (&from[..], Some(&to[..])), after, limit - rows.len(), running)?;
    rows.extend(days.rows);
    Ok(Page { rows, next: days.next })
}

/// Returns the distinct folded words of listed shows that begin with `prefix`, at most `limit` and
/// [`PAGE_SCAN_MAX`]. They are the candidates for correcting a typo. Each word costs one seek.
pub fn show_words<S: Read>(state: &State<S>, prefix: &str, limit: usize) -> Result<Vec<String>, StoreError> {
    let prefix = folded_words(prefix, 1).pop().unwrap_or_default();
    let (mut from, to) = (prefix.clone().into_bytes(), prefix_end(prefix.as_bytes()));
    let mut words = Vec::new();
    while words.len() < limit.min(PAGE_SCAN_MAX) {
        let rows = state.store().range(Table::ShowsByWord, &from, to.as_deref(), Direction::Ascending, 1)?;
        let Some(word) = rows.first().and_then(|(key, _)| key.split(|byte| *byte == 0).next()) else { break };
        words.push(String::from_utf8_lossy(word).into_owned());
        from = [word, &[1]].concat();
    }
    Ok(words)
}

/// Returns the published shows of exactly this name, the soonest first: all its dates, or those that start in the
/// minute of `starts_ms`, at any venue. Open shows whose tickets have all moved away are included.
pub fn shows_named<S: Read>(
    state: &State<S>,
    name: &str,
    starts_ms: Option<u64>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(ShowId, Show)>, StoreError> {
    let prefix = match starts_ms {
        Some(starts_ms) => identity::name_and_start(name, starts_ms),
        None => identity::digest(&[name]).to_vec(),
    };
    let list = List { table: Table::ShowsByKey, prefix: &prefix, order: Direction::Ascending };
    page(state, &list, after, limit, |key| show_at(state, list.table, key).map(Some))
}

/// Returns the shows that a user organises, drafts included, and the open shows in which they have tickets. They start
/// at `from_ms` or later, the soonest first.
pub fn shows_of_seller<S: Read>(
    state: &State<S>,
    seller: UserId,
    from_ms: u64,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(ShowId, Show)>, StoreError> {
    filtered_shows_of_seller(state, seller, &SellerFilter { from_ms, ..SellerFilter::default() }, after, limit)
}

/// A part of a seller's shows, and its order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SellerFilter {
    /// The earliest start.
    pub from_ms: u64,
    /// The first start that is too late.
    pub to_ms: Option<u64>,
    pub production: Option<ProductionId>,
    pub is_latest_first: bool,
}

/// Returns a part of [`shows_of_seller`]. Until productions are indexed, it passes over the seller's other productions.
pub fn filtered_shows_of_seller<S: Read>(
    state: &State<S>,
    seller: UserId,
    filter: &SellerFilter,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(ShowId, Show)>, StoreError> {
    let (table, prefix) = match &filter.production {
        Some(production) if state.productions_are_indexed() => (Table::ShowsByProduction, production.as_bytes()),
        _ => (Table::ShowsBySeller, seller.as_bytes()),
    };
    let order = if filter.is_latest_first { Direction::Descending } else { Direction::Ascending };
    let key_at = |ms: u64| [&prefix[..], &ms.to_be_bytes()].concat();
    let to = filter.to_ms.map(key_at).or_else(|| prefix_end(prefix));
    let is_wanted = |show: &Show| {
        filter.production.is_none() || (show.production() == filter.production && show.organiser == Some(seller))
    };
    let list = List { table, prefix, order };
    page_between(state, &list, (&key_at(filter.from_ms), to.as_deref()), after, limit, |key| {
        Ok(Some(show_at(state, table, key)?).filter(|(_, show)| is_wanted(show)))
    })
}
