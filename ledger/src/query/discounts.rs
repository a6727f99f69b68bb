//! Queries about discounts and their codes. Empty below version 10 of the cluster.

use std::collections::BTreeSet;

use super::pages::{Cursor, List, Page, id_at_end, step, step_among};
use super::tickets::SEARCH_WORDS_MAX;
use crate::entities::{CodeId, Discount, DiscountCode, Show};
use crate::entry::box_office::buyer_names::{name_words, word_prefix};
use crate::entry::words::any_words;
use crate::id::{DiscountId, UserId};
use crate::limits::{CANDIDATES_MAX, CODES_PER_DISCOUNT_MAX, PRICE_CODE_CHARS_MAX};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::decode;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;
use crate::unicode;

/// A code with its discount.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KnownCode {
    pub id: CodeId,
    /// For a code that was ended alone, its end is 0.
    pub discount: Discount,
    /// The number of tickets that are locked or sold with the code.
    pub taken: u32,
}

impl<S: Read> State<S> {
    /// Returns a code that another row refers to.
    pub(crate) fn code_required(&self, organiser: UserId, id: CodeId) -> Result<KnownCode, StoreError> {
        let mut discount: Discount = self.row_required(Table::Discounts, &keys::pair(organiser.0, id.discount.0))?;
        let DiscountCode { taken, tagged, .. } = self.row_required(Table::DiscountCodes, &keys::discount_code(id))?;
        if tagged.ended.is_some() {
            discount.until_ms = Some(0);
        }
        Ok(KnownCode { id, discount, taken })
    }
}

/// Returns the code that a buyer has typed, if its discount is for this show. It may be used up, or have ended.
pub fn known_code<S: Read>(state: &State<S>, show: &Show, code: &str) -> Result<Option<KnownCode>, StoreError> {
    let fits = unicode::trim(code).chars().count() <= PRICE_CODE_CHARS_MAX;
    let Some(organiser) = show.organiser.filter(|_| fits) else { return Ok(None) };
    let Some(id) = state.row(Table::DiscountsByCode, &keys::code_of_organiser(organiser, code))? else {
        return Ok(None);
    };
    Ok(Some(state.code_required(organiser, id)?).filter(|known| known.discount.is_for_show(show)))
}

/// Returns whether a discount that has not ended is for a show's production, or for all shows of its organiser.
pub fn has_discounts<S: Read>(state: &State<S>, show: &Show, now_ms: u64) -> Result<bool, StoreError> {
    let Some(organiser) = show.organiser else { return Ok(false) };
    for production in [show.production(), None] {
        let prefix = keys::discounts_of(organiser, production);
        let from = [&prefix[..], &now_ms.saturating_add(1).to_be_bytes()].concat();
        let to = prefix_end(&prefix);
        if !state.store().range(Table::DiscountsByProduction, &from, to.as_deref(), Direction::Ascending, 1)?.is_empty()
        {
            return Ok(true);
        }
    }
    Ok(false)
}

pub fn discount<S: Read>(state: &State<S>, organiser: UserId, id: DiscountId) -> Result<Option<Discount>, StoreError> {
    state.row(Table::Discounts, &keys::pair(organiser.0, id.0))
}

/// Returns a step of an organiser's discounts, the newest first. With a `search`, only the one that has this code, and
/// those in whose names each of its words begins a word.
pub fn discounts<S: Read>(
    state: &State<S>,
    organiser: UserId,
    search: &str,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(DiscountId, Discount)>, StoreError> {
    let code: Option<CodeId> = match (1..=PRICE_CODE_CHARS_MAX).contains(&search.chars().count()) {
        true => state.row(Table::DiscountsByCode, &keys::code_of_organiser(organiser, search))?,
        false => None,
    };
    let words = name_words(search);
    let list = List { table: Table::Discounts, prefix: organiser.as_bytes(), order: Direction::Descending };
    let row = |key: &[u8]| -> Result<Option<(DiscountId, Discount)>, StoreError> {
        let id = DiscountId(id_at_end(list.table, key)?);
        let discount: Discount = state.row_required(list.table, key)?;
        let has_words = || {
            let name = any_words(&discount.name);
            !words.is_empty() && words.iter().all(|start| name.iter().any(|word| word.starts_with(start)))
        };
        let is_found = search.is_empty() || code.is_some_and(|code| code.discount == id) || has_words();
        Ok(is_found.then_some((id, discount)))
    };
    for word in words.iter().take(SEARCH_WORDS_MAX).filter(|_| state.is_filled()) {
        let found = state.ids_under(Table::DiscountsByWord, &word_prefix(organiser.0, word), CANDIDATES_MAX + 1)?;
        if found.len() <= CANDIDATES_MAX {
            let ids = BTreeSet::from_iter(found.into_iter().chain(code.map(|code| code.discount.0)));
            return step_among(
                ids.iter().map(|id| keys::pair(organiser.0, *id).to_vec()),
                list.order,
                after,
                limit,
                row,
            );
        }
    }
    step(state, &list, after, limit, row)
}

/// Returns a code as the organiser typed it, unless it has moved to another discount.
pub fn code_text<S: Read>(state: &State<S>, id: CodeId) -> Result<Option<String>, StoreError> {
    let row: DiscountCode = state.row_required(Table::DiscountCodes, &keys::discount_code(id))?;
    Ok(Some(String::from(&*row.code)).filter(|code| !code.is_empty()))
}

/// Returns the codes of a discount, in the order in which they were given.
pub fn discount_codes<S: Read>(state: &State<S>, id: DiscountId) -> Result<Vec<DiscountCode>, StoreError> {
    let (table, to) = (Table::DiscountCodes, prefix_end(id.as_bytes()));
    let rows =
        state.store().range(table, id.as_bytes(), to.as_deref(), Direction::Ascending, CODES_PER_DISCOUNT_MAX)?;
    rows.iter().map(|(key, row)| decode(table, key, row)).collect()
}
