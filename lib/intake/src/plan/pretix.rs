//! pretix's seating plans (`seating-plan.schema.json` in its repository). A zone is a section.
//!
//! A seat's position counts from its row's, and that from its zone's. The format has no aisles.

use std::rc::Rc;

use serde::Deserialize;
use serde_json::value::RawValue;

use super::builder::{Builder, Position, Seat, check_names, name};
use super::placed::{self, PlacedRow};
use super::segment::Offer;
use super::shape::Front;
use super::venue_columns::is_kept_category;
use crate::ParseError;
use crate::file::columns::key;

/// Texts of an area that is the front, written as [`key`] returns them.
const STAGES: &str = "stage screen field pitch buhne buehne leinwand spielfeld escenario scene sahne";

/// The size of the drawing.
#[derive(Deserialize, Clone, Copy)]
pub(super) struct Size {
    width: f64,
    height: f64,
}

#[derive(Deserialize)]
pub(super) struct Zone<'a> {
    name: Option<String>,
    position: Option<Position>,
    #[serde(borrow)]
    rows: Vec<Row<'a>>,
    #[serde(borrow, default)]
    areas: Vec<&'a RawValue>,
}

#[derive(Deserialize)]
struct Row<'a> {
    #[serde(borrow)]
    row_number: &'a RawValue,
    position: Option<Position>,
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

#[derive(Deserialize)]
struct Area {
    position: Position,
    text: AreaText,
}

#[derive(Deserialize)]
struct AreaText {
    text: String,
    position: Option<Position>,
}

impl Zone<'_> {
    /// Returns the position of an area that is labelled as the stage.
    fn stage(&self) -> Option<Position> {
        let mut areas = self.areas.iter().filter_map(|area| serde_json::from_str::<Area>(area.get()).ok());
        let stage = areas.find(|area| STAGES.split(' ').any(|word| word == key(&name(&area.text.text))))?;
        let offsets = [self.position, stage.text.position].into_iter().flatten();
        Some(offsets.fold(stage.position, Position::moved_by))
    }
}

/// Adds the seats of zones, which borrow from `text`.
pub(super) fn add(
    zones: &[Zone<'_>],
    size: Option<Size>,
    text: &str,
    front: Option<Front>,
    builder: &mut Builder,
) -> Result<(), ParseError> {
    let (mut lines, mut rows) = (Lines { text, counted: 0, line: 1 }, Vec::new());
    let size = size.filter(|size| size.width > 0.0 && size.height > 0.0);
    for zone in zones {
        let section = name(zone.name.as_deref().unwrap_or_default());
        for row in &zone.rows {
            let origin = zone.position.unwrap_or_default().moved_by(row.position.unwrap_or_default());
            rows.extend(read_row(&section, row, origin, &mut lines, builder)?);
        }
    }
    let is_beyond =
        |at: &Position| size.is_some_and(|it| !(0.0..=it.width).contains(&at.x) || !(0.0..=it.height).contains(&at.y));
    let beyond = rows.iter().flat_map(|row| &row.seats).filter(|(_, position)| is_beyond(position)).count();
    builder
        .plan
        .notes
        .extend((beyond > 0).then(|| format!("Seats beyond the size of the plan, which are added too: {beyond}")));
    placed::add(rows, zones.iter().find_map(Zone::stage), front, builder);
    if zones.iter().any(|zone| !zone.areas.is_empty()) {
        builder.plan.notes.push("Areas are not read. Standing places are a category with a capacity".into());
    }
    Ok(())
}

/// Returns a row, unless it is empty or has a fault.
fn read_row(
    section: &str,
    row: &Row<'_>,
    origin: Position,
    lines: &mut Lines<'_>,
    builder: &mut Builder,
) -> Result<Option<PlacedRow>, ParseError> {
    let (row_name, mut seats) = (label(row.row_number), Vec::new());
    for placed in &row.seats {
        let (line, label) = (lines.of(placed.seat_number), label(placed.seat_number));
        let category = placed.category.as_deref().map(name).filter(|name| !name.is_empty());
        builder.charge(
            line,
            1,
            section.len() + row_name.len() + label.len() + category.as_ref().map_or(0, String::len),
        )?;
        let (offer, position) = (Offer { category, ..Offer::default() }, origin.moved_by(placed.position));
        if let Some(fault) = check_names(section, &row_name, [label.as_str()].into_iter(), &offer).err() {
            builder.plan.faults.push(fault.on(line));
            return Ok(None);
        }
        let is_kept = offer.category.as_deref().is_some_and(is_kept_category);
        seats.push((Seat { is_kept, ..Seat::new(line, label, Rc::new(offer)) }, position));
    }
    let is_valid = !seats.is_empty() && builder.are_new(section, &row_name, seats.iter().map(|(seat, _)| seat));
    Ok(is_valid.then(|| PlacedRow { section: section.into(), row: row_name, seats }))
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
