//! The words in the names of organisers, which a search of shows matches and no index has.
//!
//! A reader collects the stored ones once, and then follows the [`NewWords`] of the state. Both may have words that
//! nobody uses any more. They are not replicated, and no command depends on them.

use std::collections::BTreeSet;

use super::pages::{Cursor, List, Page, page};
use crate::entities::{Profile, Show};
use crate::identity::words;
use crate::limits::PAGE_ROWS_MAX;
use crate::state::{NewWords, State};
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

const NEW_WORDS_MAX: usize = 1_000;

impl<S> State<S> {
    /// Remembers the words of a profile's name, or of the name under which a show is presented.
    pub(crate) fn note_organiser_name(&mut self, name: &str) {
        let new = &mut self.organiser_words;
        if new.words.len() >= NEW_WORDS_MAX {
            *new = NewWords { since: self.meta.index.max(new.since + 1), words: BTreeSet::new() };
        }
        new.words.extend(words(name));
    }
}

pub fn new_organiser_words<S>(state: &State<S>) -> &NewWords {
    &state.organiser_words
}

/// The rows that name organisers.
#[derive(Debug, Clone, Copy)]
pub enum NamesIn {
    Profiles,
    Shows,
}

/// Returns a page of the stored names of organisers.
pub fn organiser_names<S: Read>(
    state: &State<S>,
    rows: NamesIn,
    after: Option<&Cursor>,
) -> Result<Page<String>, StoreError> {
    let table = match rows {
        NamesIn::Profiles => Table::Profiles,
        NamesIn::Shows => Table::Shows,
    };
    page(state, &List { table, prefix: &[], order: Direction::Ascending }, after, PAGE_ROWS_MAX, |key| {
        Ok(Some(match rows {
            NamesIn::Profiles => state.row_required::<Profile>(table, key)?.details.name,
            NamesIn::Shows => state.row_required::<Show>(table, key)?.details.organiser_name,
        }))
    })
}
