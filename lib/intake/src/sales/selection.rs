//! Decides which lines of a list give tickets, by their states and by what the user has said about their values.

use std::collections::HashMap;

use super::fields::Field;
use super::header::Header;
use super::sale::Options;
use super::status::{self, Status};
use crate::ParseError;
use crate::file::{Row, cells};
use crate::text::{clipped, tidy};

/// Stands for every word of a column that has no meaning of its own, except the empty one.
pub const OTHER_WORDS: &str = "*";
/// The longest word that is compared, in characters.
const WORD_CHARS_MAX: usize = 256;

/// Returns the text of a cell, or an empty one for a placeholder such as `n/a`.
pub(super) fn value(row: &Row, at: usize) -> &str {
    let text = cells::unguarded(row.cell(at).text()).trim();
    if cells::is_nothing(text) { "" } else { text }
}

/// Returns a value as people see it, and as they name it.
pub(super) fn word(text: &str) -> String {
    tidy(&clipped(text, WORD_CHARS_MAX))
}

/// What the user has said about the words of a column. Case does not count.
pub(super) struct Words<T>(HashMap<String, T>);

impl<T> Words<T> {
    pub fn new<'a>(meanings: impl Iterator<Item = (&'a String, T)>) -> Words<T> {
        Words(meanings.map(|(text, meaning)| (word(text).to_lowercase(), meaning)).collect())
    }

    pub fn exact(&self, text: &str) -> Option<&T> {
        if self.0.is_empty() { None } else { self.0.get(&word(text).to_lowercase()) }
    }

    pub fn get(&self, text: &str) -> Option<&T> {
        self.exact(text).or_else(|| self.0.get(OTHER_WORDS).filter(|_| !text.is_empty()))
    }
}

/// A line with its state.
pub(super) struct Line<'r> {
    pub row: &'r Row,
    /// An error for a word that is not known. Never [`Status::OfOrder`].
    pub status: Result<Status, (Field, ParseError)>,
    /// The user has left it out, so its faults do not count.
    pub is_left_out: bool,
    /// The line of its order from which it has its state, and a name or an address that it lacks.
    pub continues: Option<&'r Row>,
    /// It has no state or cancellation, and counts as valid, although the first line of its order is cancelled.
    pub is_of_cancelled_order: bool,
}

impl Line<'_> {
    pub fn has(&self, wanted: Status) -> bool {
        !self.is_left_out && self.status.as_ref().is_ok_and(|status| *status == wanted)
    }

    /// Returns whether it gives tickets, or may once its state is known.
    pub fn may_count(&self) -> bool {
        self.status.as_ref().ok().is_none_or(|status| status.has_ticket())
    }
}

/// Reads the cells of one column, each different text once.
struct Cached<'r, T> {
    at: Option<usize>,
    known: HashMap<&'r str, T>,
}

impl<'r, T: Clone> Cached<'r, T> {
    fn new(at: Option<usize>) -> Self {
        Cached { at, known: HashMap::new() }
    }

    fn read(&mut self, row: &'r Row, read: impl FnOnce(&str) -> T) -> Option<T> {
        let text = value(row, self.at?);
        Some(self.known.entry(text).or_insert_with(|| read(text)).clone())
    }
}

pub(super) fn select<'r>(header: &Header, rows: &[&'r Row], options: &Options) -> Result<Vec<Line<'r>>, ParseError> {
    let (mut states, mut cancelled) = (Cached::new(header.at(Field::Status)), Cached::new(header.at(Field::Cancelled)));
    if !options.states.is_empty() && states.at.or(cancelled.at).is_none() {
        return Err(ParseError::invalid("States have meanings, but no column is read as the status. Name it"));
    }
    let said = Words::new(options.states.iter().map(|(word, status)| (word, *status)));
    let or_said =
        |text: &str, read: Result<Status, ParseError>| read.or_else(|error| said.get(text).copied().ok_or(error));
    let read_state = |text: &str| match said.exact(text) {
        Some(status) => Ok(*status),
        None if text.is_empty() => Ok(Status::Valid),
        None => or_said(text, status::read(&word(text), header.name(Field::Status))),
    };
    let read_cancelled = |text: &str| match text {
        "" => Ok(Status::Valid),
        text => or_said(text, status::read_cancelled(&word(text))),
    };
    // Several texts can name one column, which is read once.
    let mut left_out: HashMap<usize, Vec<&String>> = HashMap::new();
    for (column, words) in &options.leave_out {
        left_out.entry(header.position(column).ok_or_else(|| Header::no_column(column))?).or_default().extend(words);
    }
    let filter = |(at, words): (usize, Vec<&String>)| {
        (Cached::new(Some(at)), Words::new(words.into_iter().map(|word| (word, ()))))
    };
    let mut filters: Vec<_> = left_out.into_iter().map(filter).collect();
    let mut lines = Vec::with_capacity(rows.len());
    for row in rows {
        let is_left_out =
            filters.iter_mut().any(|(cells, words)| cells.read(row, |text| words.get(text).is_some()) == Some(true));
        let status = match (states.read(row, read_state), cancelled.read(row, read_cancelled)) {
            _ if is_left_out => Ok(Status::Waiting),
            (Some(Err(error)), _) => Err((Field::Status, error)),
            (_, Some(Err(error))) => Err((Field::Cancelled, error)),
            (_, Some(Ok(Status::Cancelled))) => Ok(Status::Cancelled),
            (status, _) => Ok(status.and_then(Result::ok).unwrap_or(Status::Valid)),
        };
        lines.push(Line { row, status, is_left_out, continues: None, is_of_cancelled_order: false });
    }
    follow_orders(header, &mut lines, &read_state);
    follow_cancellations(header, &mut lines, said.exact("") == Some(&Status::OfOrder));
    Ok(lines)
}

/// Compares the lines without a state of their own with the first line of their order that has one.
fn follow_orders(header: &Header, lines: &mut [Line], read_state: &dyn Fn(&str) -> Result<Status, ParseError>) {
    let text = |row, field| header.at(field).map_or("", |at| value(row, at));
    let is_open = |line: &Line| line.has(Status::OfOrder);
    let is_blank = |line: &Line| header.at(Field::Status).is_some_and(|at| value(line.row, at).is_empty());
    if !lines.iter().any(|line| is_open(line) || is_blank(line)) {
        return;
    }
    let (mut firsts, mut states) = (HashMap::new(), Cached::new(header.at(Field::Status)));
    for line in lines.iter().filter(|line| !is_open(line) && !is_blank(line)) {
        // A line that is left out, such as a donation, can have the state of its order.
        let status = if line.is_left_out { states.read(line.row, read_state) } else { None };
        let status = status.map_or(line.status.clone(), |read| read.map_err(|error| (Field::Status, error)));
        firsts.entry(text(line.row, Field::Order)).or_insert((line.row, status));
    }
    firsts.retain(|order, (_, status)| !order.is_empty() && !matches!(status, Ok(Status::OfOrder)));
    for line in lines {
        let first = firsts.get(text(line.row, Field::Order));
        if is_open(line) {
            line.status = first.map_or(Ok(Status::Valid), |(_, status)| status.clone());
            line.continues = first.map(|(row, _)| *row);
        } else if is_blank(line) && line.may_count() {
            line.is_of_cancelled_order = matches!(first, Some((_, Ok(Status::Cancelled))));
        }
    }
}

/// Compares the lines without a cancellation with the first line of their order. A line that has all the other cells of
/// that one stands for itself, as in a list that cancels single tickets.
fn follow_cancellations(header: &Header, lines: &mut [Line], has_state_of_order: bool) {
    let Some((order, cancelled)) = header.at(Field::Order).zip(header.at(Field::Cancelled)) else { return };
    let mut firsts = HashMap::new();
    for line in lines.iter_mut().filter(|line| !value(line.row, order).is_empty()) {
        let (first, is_cancelled) =
            *firsts.entry(value(line.row, order)).or_insert((line.row, line.has(Status::Cancelled)));
        let is_lacking = |at: usize| value(line.row, at).is_empty() && !value(first, at).is_empty();
        if is_cancelled && is_lacking(cancelled) && line.may_count() {
            let is_continued = (0..header.0.len()).any(|at| at != cancelled && is_lacking(at));
            if has_state_of_order {
                (line.status, line.continues) = (Ok(Status::Cancelled), Some(first));
            } else {
                line.is_of_cancelled_order |= is_continued;
            }
        }
    }
}
