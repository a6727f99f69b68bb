//! Finds the shows for a word with a typo. The index of words is walked like a tree of letters, so the cost depends on
//! the alphabet, and not on the number of shows.

use std::collections::BTreeSet;

use super::pages::{Cursor, List, Page, page};
use super::shows::{ShowFilter, organiser_stands, show_in_period};
use crate::entities::Show;
use crate::entry::tickets::search_words::show_index_words;
use crate::id::ShowId;
use crate::limits::{PAGE_SCAN_MAX, WORD_BYTES_MAX};
use crate::state::State;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;

/// The first character after the Latin, Greek, Cyrillic and Armenian letters.
const ALPHABETS_END: char = '\u{590}';

/// Returns the words of listed shows that differ from a folded word in one character, or by one transposition. `None`
/// if the index cannot tell: the word is too long or in another script, or it takes over [`PAGE_SCAN_MAX`] seeks.
pub fn similar_words<S: Read>(state: &State<S>, word: &str) -> Result<Option<BTreeSet<String>>, StoreError> {
    similar_in(state, Table::ShowsByWord, word)
}

/// Like [`similar_words`], in any table whose keys begin with a word and 0.
pub(super) fn similar_in<S: Read>(
    state: &State<S>,
    table: Table,
    word: &str,
) -> Result<Option<BTreeSet<String>>, StoreError> {
    let letters: Vec<char> = word.chars().collect();
    if word.len() >= WORD_BYTES_MAX || letters.iter().any(|letter| *letter >= ALPHABETS_END) {
        return Ok(None);
    }
    let (mut candidates, mut seeks) = (BTreeSet::new(), 0);
    for at in 0..=letters.len() {
        let (head, tail) = letters.split_at(at);
        let next = next_letters(state, table, &String::from_iter(head))?;
        let mut add = |middle: &[char], rest: &[char]| {
            candidates.insert(String::from_iter(head.iter().chain(middle).chain(rest)));
        };
        let rest = tail.get(1..).unwrap_or_default();
        add(&[], rest);
        if let [first, second, rest @ ..] = tail {
            add(&[*second, *first], rest);
        }
        for letter in &next {
            add(&[*letter], tail);
            add(&[*letter], rest);
        }
        seeks += next.len();
        if seeks + candidates.len() > PAGE_SCAN_MAX {
            return Ok(None);
        }
        if tail.first().is_none_or(|letter| !next.contains(letter)) {
            break;
        }
    }
    let mut found = BTreeSet::new();
    for candidate in candidates {
        if !state.keys(table, &start_of(&candidate), 1)?.is_empty() {
            found.insert(candidate);
        }
    }
    Ok(Some(found))
}

/// Returns the characters that follow `head` in an indexed word. Each costs one seek.
fn next_letters<S: Read>(state: &State<S>, table: Table, head: &str) -> Result<Vec<char>, StoreError> {
    let to = format!("{head}{ALPHABETS_END}");
    let (mut from, mut letters) = (Some(end_of(head)), Vec::new());
    while let Some(start) = from {
        let rows = state.store().range(table, &start, Some(to.as_bytes()), Direction::Ascending, 1)?;
        let letter =
            rows.first().and_then(|(key, _)| key.get(head.len()..)?.utf8_chunks().next()?.valid().chars().next());
        letters.extend(letter);
        from = letter.and_then(|letter| prefix_end(format!("{head}{letter}").as_bytes()));
    }
    Ok(letters)
}

/// Returns the prefix of the keys of exactly this word.
pub(super) fn start_of(word: &str) -> Vec<u8> {
    [word.as_bytes(), &[0]].concat()
}

/// Returns a key between those of this word and those of the next.
fn end_of(word: &str) -> Vec<u8> {
    [word.as_bytes(), &[1]].concat()
}

/// Returns the listed shows within the filter's period that have one of these indexed words, each once. They are ordered
/// by word and then by start, and a page has those of one word.
pub fn shows_with_words<S: Read>(
    state: &State<S>,
    words: &BTreeSet<String>,
    filter: &ShowFilter,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(ShowId, Show)>, StoreError> {
    let mut left = words.iter().filter(|word| after.is_none_or(|after| after.is_before(&end_of(word))));
    let Some(word) = left.next() else { return Ok(Page { rows: Vec::new(), next: None }) };
    let list = List { table: Table::ShowsByWord, prefix: &start_of(word), order: Direction::Ascending };
    let Page { rows, next } = page(state, &list, after, limit, |key| {
        let Some((id, show)) = show_in_period(state, filter, list.table, key)? else { return Ok(None) };
        let is_first = !show_index_words(&show.details).iter().any(|other| other < word && words.contains(other));
        Ok((is_first && organiser_stands(state, &show)?).then_some((id, show)))
    })?;
    Ok(Page { rows, next: next.or_else(|| left.next().map(|_| Cursor::at(&end_of(word)))) })
}
