//! Checks stretches of adjacent seats and makes segments of them, whatever the format of their file.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::rc::Rc;

use holdfast_ledger::entities::Point;
use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::{CATEGORY_NAME_CHARS_MAX, LABEL_CHARS_MAX, SEGMENT_SEATS_MAX};
use serde::Deserialize;

use super::segment::{Offer, Plan, Segment, place};
use crate::ParseError;
use crate::file::Budget;
use crate::file::columns::Column;
use crate::file::tickets::Fault;
use crate::text::{clipped, tidy};

/// Memory for one seat until its plan is done, in bytes, if it is a segment of its own.
const SEAT_BYTES: usize = 400;
/// The maximum number of characters of a name that are read. Longer names are rejected anyway.
const NAME_CHARS_MAX: usize = 200;

#[derive(Debug, Clone)]
pub(super) struct Seat {
    pub line: u64,
    pub label: String,
    pub offer: Rc<Offer>,
    pub point: Option<Point>,
    pub is_kept: bool,
}

impl Seat {
    pub fn new(line: u64, label: String, offer: Rc<Offer>) -> Seat {
        Seat { line, label, offer, point: None, is_kept: false }
    }
}

/// Coordinates in the units of a file.
#[derive(Debug, Clone, Copy, Default, Deserialize)]
pub(super) struct Position {
    pub x: f64,
    pub y: f64,
}

impl Position {
    pub fn distance(self, other: Position) -> f64 {
        (self.x - other.x).hypot(self.y - other.y)
    }

    pub fn moved_by(self, other: Position) -> Position {
        Position { x: self.x + other.x, y: self.y + other.y }
    }
}

pub(super) struct Builder {
    pub plan: Plan,
    budget: Budget,
    /// The line of each seat, by normalised section and row, and by normalised label.
    lines: HashMap<(String, String), HashMap<String, u64>>,
}

impl Builder {
    pub fn new(budget: Budget) -> Builder {
        Builder { plan: Plan::default(), budget, lines: HashMap::new() }
    }

    /// Charges seats before they are kept. `text_bytes` is the size of the names that each of them has.
    pub fn charge(&mut self, line: u64, seats: usize, text_bytes: usize) -> Result<(), ParseError> {
        self.budget.charge_seats(line, seats, SEAT_BYTES + 2 * text_bytes)
    }

    fn reject(&mut self, line: u64, column: Column, code: &'static str, message: String) {
        self.plan.faults.push(Fault { column: Some(column), code, message }.on(line));
    }

    /// Registers the seats of a row, and returns whether none of them was there before.
    pub fn are_new<'s>(&mut self, section: &str, row: &str, seats: impl Iterator<Item = &'s Seat>) -> bool {
        let lines = self.lines.entry((normalised(section), normalised(row))).or_default();
        let mut twice = None;
        for seat in seats {
            match lines.entry(normalised(&seat.label)) {
                Entry::Vacant(vacant) => drop(vacant.insert(seat.line)),
                Entry::Occupied(other) => twice = twice.or(Some((seat, *other.get()))),
            }
        }
        let Some((seat, other)) = twice else { return true };
        let (label, place, first, second) =
            (&seat.label, place(section, row), other.min(seat.line), other.max(seat.line));
        let message = match first == second {
            true => format!("Seat {label} of {place} is there twice"),
            false => format!("Seat {label} of {place} is also on line {first}"),
        };
        self.reject(second, Column::Seat, "seat_twice", message);
        false
    }

    /// Adds seats that are neighbours. A change of the offer begins a new segment.
    pub fn add(&mut self, section: &str, row: &str, seats: &[&Seat]) {
        for seats in seats.chunk_by(|left, right| left.offer == right.offer) {
            let line = seats.iter().map(|seat| seat.line).min().expect("a chunk is not empty");
            if seats.len() > SEGMENT_SEATS_MAX {
                let (count, place) = (seats.len(), place(section, row));
                let message = format!(
                    "{count} seats of {place} are side by side, and a segment has at most {SEGMENT_SEATS_MAX}. Mark an aisle"
                );
                self.reject(line, Column::Seat, "segment_too_long", message);
                continue;
            }
            self.plan.segments.push(Segment {
                line,
                section: section.into(),
                row: row.into(),
                seats: seats.iter().map(|seat| seat.label.clone()).collect(),
                offer: Offer::clone(&seats[0].offer),
                points: seats.iter().filter_map(|seat| seat.point).collect(),
                kept: seats.iter().rev().fold(0, |kept, seat| (kept << 1) | u128::from(seat.is_kept)),
                ..Segment::default()
            });
        }
    }

    pub fn finish(mut self) -> Plan {
        self.plan.faults.sort_by_key(|fault| fault.line);
        self.plan
    }
}

/// Checks the length of a section's, row's, seat's or category's name.
pub(super) fn check_name(column: Column, name: &str) -> Result<(), Fault> {
    let limit = if column == Column::Category { CATEGORY_NAME_CHARS_MAX } else { LABEL_CHARS_MAX };
    if name.is_empty() && column == Column::Seat {
        return Err(Fault { column: Some(column), code: "required", message: "A seat has no label".into() });
    }
    if name.chars().nth(limit).is_none() {
        return Ok(());
    }
    let message = format!("“{}” has more than {limit} characters", clipped(name, 20));
    Err(Fault { column: Some(column), code: "too_long", message })
}

/// Checks the names of a row, its seats and their category, and their rank.
pub(super) fn check_names<'a>(
    section: &'a str,
    row: &'a str,
    seats: impl Iterator<Item = &'a str>,
    offer: &'a Offer,
) -> Result<(), Fault> {
    if offer.rank == Some(u32::MAX) {
        return Err(Fault::of(Column::Rank, ParseError::too_large("The rank is too large")));
    }
    let category = offer.category.as_deref().unwrap_or_default();
    let names = [(Column::Section, section), (Column::Row, row), (Column::Category, category)];
    names
        .into_iter()
        .chain(seats.map(|seat| (Column::Seat, seat)))
        .try_for_each(|(column, name)| check_name(column, name))
}

/// Returns a name from a JSON file in the form in which it is stored.
pub(super) fn name(text: &str) -> String {
    tidy(&clipped(text, NAME_CHARS_MAX))
}
