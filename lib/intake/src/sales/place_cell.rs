//! Reads a cell that has a whole place, such as `Stalls - B - 7` or `Row B, Seats 7-8`.

use holdfast_ledger::identity::words;

use crate::file::columns::Column;
use crate::seats;

/// The most words of one place.
const WORDS_MAX: usize = 12;

/// One way to read a cell.
pub(super) struct PlaceReading {
    pub row: String,
    pub label: String,
    /// The other words, which must name the section.
    pub rest: Vec<String>,
}

fn column_of(word: &str) -> Option<Column> {
    Column::of_header(word).map(|(column, _)| column)
}

/// Returns whether a word is the name of a part of a place, such as “row”.
pub(super) fn is_keyword(word: &str) -> bool {
    matches!(column_of(word), Some(Column::Section | Column::Row | Column::Seat))
}

/// Returns the position of the last word that follows the name of a part.
fn named(words: &[String], part: Column) -> Option<usize> {
    (1..words.len()).rfind(|at| column_of(&words[at - 1]) == Some(part) && !is_keyword(&words[*at]))
}

/// Returns whether a text says in words which part is the row, and which the seat.
pub(super) fn names_parts(text: &str) -> bool {
    let words = words(text);
    named(&words, Column::Row).and(named(&words, Column::Seat)).is_some()
}

/// Returns the readings of a cell, the likeliest first. Without words such as “seat”, the row is before the seat.
pub(super) fn readings(text: &str) -> Vec<PlaceReading> {
    let words = Some(words(text)).filter(|words| words.len() <= WORDS_MAX).unwrap_or_default();
    let Some(seat) = named(&words, Column::Seat).or(words.len().checked_sub(1)) else { return Vec::new() };
    let reading = |row: &str, label: &str, used: &[usize]| PlaceReading {
        row: row.into(),
        label: label.into(),
        rest: (0..words.len()).filter(|at| *at != seat && !used.contains(at)).map(|at| words[at].clone()).collect(),
    };
    let label = words[seat].as_str();
    let mut all = Vec::new();
    if let Some(row) = named(&words, Column::Row).filter(|row| *row != seat) {
        let whole = format!("{} {}", words[row - 1], words[row]);
        all.extend([reading(&words[row], label, &[row]), reading(&whole, label, &[row])]);
        if named(&words, Column::Seat).is_some() {
            return all;
        }
    }
    if let Some(digits) = label.find(|character: char| character.is_ascii_digit()).filter(|at| *at > 0) {
        all.push(reading(&label[..digits], &label[digits..], &[]));
    }
    let is_word = |at: &usize| words[*at].chars().count() > 2 && words[*at].chars().all(char::is_alphabetic);
    // “Seat” and “row” can be in a language that we do not know.
    let filler = seat.checked_sub(1).filter(is_word);
    for row in [Some(seat), filler].into_iter().flatten().filter_map(|after| after.checked_sub(1)) {
        let before = row.checked_sub(1);
        let is_foreign = filler.is_some_and(|at| at > row && !is_keyword(&words[at]));
        let used: Vec<usize> =
            [Some(row), filler, before.filter(|at| is_foreign && is_word(at))].into_iter().flatten().collect();
        all.push(reading(&words[row], label, &used[..used.len().min(2)]));
        all.extend((used.len() > 2).then(|| reading(&words[row], label, &used)));
        all.extend(
            before.map(|at| reading(&format!("{} {}", words[at], words[row]), label, &[&used[..], &[at]].concat())),
        );
    }
    all.push(reading("", label, &[]));
    all
}

/// Returns each place of a cell that has several with their rows: `B 7; C 1`, `Row B Seat 7, Row B Seat 8` or
/// `Row B, Seats 7-8`.
pub(super) fn several(text: &str) -> Option<Vec<String>> {
    let has_row = |piece: &String| words(piece).len() > 1 && piece.contains(char::is_numeric);
    let first = words(text).into_iter().next()?;
    let mut pieces: Vec<String> = Vec::new();
    for line in text.split([';', '|', '\n']) {
        let begun = pieces.len();
        for part in line.split(',') {
            let is_next = words(part).first() == Some(&first) || names_parts(part);
            match pieces[begun..].last_mut().filter(|last| !(is_next && has_row(last))) {
                Some(last) => *last = format!("{last},{part}"),
                None => pieces.push(part.trim_start().into()),
            }
        }
    }
    // `Row B | Seat 7` is one place.
    let is_whole = |piece: &String| has_row(piece) && (names_parts(piece) || !names_parts(text));
    if !pieces.iter().all(is_whole) {
        pieces = vec![text.into()];
    }
    let places: Vec<String> =
        pieces.iter().flat_map(|piece| listed(piece).unwrap_or_else(|| vec![piece.trim().into()])).collect();
    (places.len() > 1).then_some(places)
}

/// Returns a place for each seat that follows the word “seats”.
fn listed(text: &str) -> Option<Vec<String>> {
    let is_seat = |word: &&str| column_of(word) == Some(Column::Seat);
    let word = text.split(' ').rfind(is_seat)?;
    let (before, after) = text.rsplit_once(word)?;
    let labels = seats::labels(after.trim(), None).ok().filter(|labels| labels.len() > 1)?;
    Some(labels.iter().map(|label| format!("{before}{word} {label}")).collect())
}
