//! Finds the prices whose meaning a raise changes. Below version 8 no price is marked as a concession, so one with a
//! period or a limit becomes everybody's price.

use super::pages::{Cursor, List, Page, page};
use super::seating::categories;
use super::shows::show_at;
use crate::state::State;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Returns the prices of each coming show, also of a draft, that every buyer gets after a raise. Each is named with
/// its category and its show.
pub fn possible_concessions<S: Read>(
    state: &State<S>,
    now_ms: u64,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<Vec<String>>, StoreError> {
    if Feature::PriceMeanings.enabled(state.meta().version) {
        return Ok(Page { rows: Vec::new(), next: None });
    }
    let list = List { table: Table::Shows, prefix: &[], order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let (id, show) = show_at(state, list.table, key)?;
        if show.past.is_deleted || show.is_cancelled() || show.sale_ends_ms().max(show.details.starts_ms) <= now_ms {
            return Ok(None);
        }
        let mut names = Vec::new();
        for (_, category) in categories(state, &show)? {
            for price in &category.prices {
                if category.is_step(price) && price.rules.until_ms.is_none_or(|until_ms| now_ms < until_ms) {
                    names.push(format!("{:?} in {:?} of {:?} ({id})", price.name, category.name, show.details.name));
                }
            }
        }
        Ok((!names.is_empty()).then_some(names))
    })
}
