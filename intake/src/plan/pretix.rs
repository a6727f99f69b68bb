//! pretix's seating plans (`seating-plan.schema.json` in its repository). A zone is a section.
//!
//! The format has positions and no aisles, so the distances between seats decide which are neighbours.

use std::rc::Rc;

use serde::Deserialize;
use serde_json::value::RawValue;

use super::builder::{Builder, Seat, check_names, name};
use super::segment::Offer;
use crate::ParseError;

/// Two seats have a gap between them if they are this many times the usual distance apart.
const GAP_FACTOR: f64 = 1.5;
/// Seats that a row needs to have a usual distance of its own. Shorter rows use that of the plan.
const OWN_SPACING_SEATS: usize = 4;

#[derive(Deserialize)]
pub(super) struct Zone<'a> {
    name: Option<String>,
    #[serde(borrow)]
    rows: Vec<Row<'a>>,
    #[serde(default)]
    areas: Vec<serde::de::IgnoredAny>,
}

#[derive(Deserialize)]
struct Row<'a> {
    #[serde(borrow)]
    row_number: &'a RawValue,
    #[serde(borrow)]
    seats: Vec<PlacedSeat<'a>>,
}

#[derive(Deserialize)]
struct PlacedSeat<'a> {
    /// Its address in the file gives the seat's line.
    #[serde(borrow)]
    seat_number: &'a RawValue,
    position: Position,
    category: Option<String>,
}

#[derive(Deserialize, Clone, Copy)]
struct Position {
    x: f64,
    y: f64,
}

impl Position {
    fn distance(self, other: Position) -> f64 {
        (self.x - other.x).hypot(self.y - other.y)
    }
}

/// Adds the seats of zones, which borrow from `text`.
pub(super) fn add(zones: &[Zone<'_>], text: &str, builder: &mut Builder) -> Result<(), ParseError> {
    let rows = zones.iter().flat_map(|zone| &zone.rows);
    let spacing = median(rows.flat_map(|row| distances(&row.seats, &physical_order(&row.seats))).collect());
    let mut lines = Lines { text, counted: 0, line: 1 };
    for zone in zones {
        let section = name(zone.name.as_deref().unwrap_or_default());
        for row in &zone.rows {
            add_row(&section, row, spacing, &mut lines, builder)?;
        }
    }
    if zones.iter().any(|zone| !zone.areas.is_empty()) {
        builder.plan.notes.push("Areas are not read. Standing places are a category with a capacity".into());
    }
    Ok(())
}

fn add_row(
    section: &str,
    row: &Row<'_>,
    spacing: f64,
    lines: &mut Lines<'_>,
    builder: &mut Builder,
) -> Result<(), ParseError> {
    let (row_name, mut seats) = (label(row.row_number), Vec::new());
    for placed in &row.seats {
        let (line, label) = (lines.of(placed.seat_number), label(placed.seat_number));
        let category = placed.category.as_deref().map(name).filter(|name| !name.is_empty());
        builder.charge(
            line,
            1,
            section.len() + row_name.len() + label.len() + category.as_ref().map_or(0, String::len),
        )?;
        let offer = Offer { category, ..Offer::default() };
        if let Err(fault) = check_names(section, &row_name, [label.as_str()].into_iter(), &offer) {
            builder.plan.faults.push(fault.on(line));
            return Ok(());
        }
        seats.push(Seat { line, label, offer: Rc::new(offer) });
    }
    if seats.is_empty() || !builder.are_new(section, &row_name, &seats) {
        return Ok(());
    }
    let order = physical_order(&row.seats);
    let spacing = if seats.len() >= OWN_SPACING_SEATS { median(distances(&row.seats, &order)) } else { spacing };
    let distance = |left: usize, right: usize| row.seats[left].position.distance(row.seats[right].position);
    for neighbours in order.chunk_by(|left, right| distance(*left, *right) <= GAP_FACTOR * spacing) {
        builder.add(section, &row_name, &neighbours.iter().map(|at| &seats[*at]).collect::<Vec<_>>());
    }
    Ok(())
}

/// Returns the indexes of a row's seats from one end to the other. The order of the file is right for curved rows and
/// round tables, but a seat that was added later is at its end. So the shortest of three paths wins.
fn physical_order(seats: &[PlacedSeat<'_>]) -> Vec<usize> {
    let listed: Vec<usize> = (0..seats.len()).collect();
    let along = |axis: fn(Position) -> f64| {
        let mut order = listed.clone();
        order.sort_by(|left, right| axis(seats[*left].position).total_cmp(&axis(seats[*right].position)));
        order
    };
    let length = |order: &[usize]| distances(seats, order).iter().sum::<f64>();
    let sorted = [along(|position| position.x), along(|position| position.y)];
    // The same path from its other end differs only by rounding.
    sorted.into_iter().fold(listed, |best, order| if length(&order) < 0.999 * length(&best) { order } else { best })
}

fn distances(seats: &[PlacedSeat<'_>], order: &[usize]) -> Vec<f64> {
    order.windows(2).map(|pair| seats[pair[0]].position.distance(seats[pair[1]].position)).collect()
}

/// Returns the lower median, or 0 without values.
fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values.get(values.len().saturating_sub(1) / 2).copied().unwrap_or_default()
}

/// Returns a string or a number as a label. Other values give an empty one.
fn label(value: &RawValue) -> String {
    match value.get().starts_with(|first: char| first.is_ascii_digit()) {
        true => name(value.get()),
        false => name(&serde_json::from_str::<String>(value.get()).unwrap_or_default()),
    }
}

/// Finds the lines of values in the order of the file.
struct Lines<'a> {
    text: &'a str,
    /// The bytes before this offset end on `line`.
    counted: usize,
    line: u64,
}

impl Lines<'_> {
    fn of(&mut self, value: &RawValue) -> u64 {
        let offset = value.get().as_ptr().addr() - self.text.as_ptr().addr();
        self.line += self.text[self.counted..offset].matches('\n').count() as u64;
        self.counted = offset;
        self.line
    }
}
