//! Plans as JSON: pretix's, and our own list of segments. A client that has read a file sends the latter, which is
//! small and keeps the lines of the original.

use std::rc::Rc;

use holdfast_ledger::entities::Point;
use holdfast_ledger::money::Currency;
use serde::Deserialize;
use serde_json::{Value, json};

use super::builder::{Builder, Position, Seat, check_names, name};
use super::placed::outside;
use super::pretix::{self, Size, Zone};
use super::segment::{Offer, Plan, Segment};
use super::shape::Front;
use crate::ParseError;
use crate::file::Budget;
use crate::file::columns::Column;
use crate::file::tickets::Fault;
use crate::price::{self, DecimalMark, Expected};
use crate::text::clipped;

/// Memory for the parsed file as a multiple of its size, at most: `"",` becomes a string in a list that doubles.
const MEMORY_FACTOR: usize = 16;
/// The maximum length of the JSON parser's message, which can quote the file.
const MESSAGE_CHARS_MAX: usize = 200;

#[derive(Deserialize)]
struct File<'a> {
    #[serde(borrow)]
    zones: Option<Vec<Zone<'a>>>,
    size: Option<Size>,
    segments: Option<Vec<ListedSegment>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ListedSegment {
    /// `None`: its position in the list, from 1.
    line: Option<u32>,
    section: Option<String>,
    row: Option<String>,
    seats: Vec<String>,
    category: Option<String>,
    price: Option<String>,
    rank: Option<u32>,
    /// The x and y of each seat, in the units of [`Point`].
    #[serde(default)]
    positions: Vec<[i32; 2]>,
    /// The labels of the seats that are kept back.
    #[serde(default)]
    kept: Vec<String>,
}

pub(super) fn read(
    text: &str,
    currency: Currency,
    front: Option<Front>,
    mut budget: Budget,
) -> Result<Plan, ParseError> {
    let invalid = |reason: &str| {
        ParseError::invalid(format!("This JSON is no seating plan: {}", clipped(reason, MESSAGE_CHARS_MAX)))
    };
    budget.charge_memory(text.len().saturating_mul(MEMORY_FACTOR))?;
    let mut builder = Builder::new(budget);
    match serde_json::from_str(text).map_err(|error| invalid(&error.to_string()))? {
        File { zones: Some(zones), size, segments: None } => pretix::add(&zones, size, text, front, &mut builder)?,
        File { zones: None, segments: Some(segments), .. } => {
            for (position, segment) in (1..).zip(segments) {
                let line = segment.line.map_or(position, u64::from);
                builder.charge(line, segment.seats.len().max(1), 0)?;
                if let Err(fault) = segment.add(line, currency, &mut builder) {
                    builder.plan.faults.push(fault.on(line));
                }
            }
        }
        _ => return Err(invalid("it needs either pretix's `zones`, or `segments`")),
    }
    Ok(builder.finish())
}

impl ListedSegment {
    fn add(self, line: u64, currency: Currency, builder: &mut Builder) -> Result<(), Fault> {
        let [section, row, category] =
            [self.section, self.row, self.category].map(|text| name(&text.unwrap_or_default()));
        let expected = Expected { mark: Some(DecimalMark::Point), ..Expected::chosen(currency) };
        let price = self.price.map(|text| price::read(&name(&text), expected)).transpose();
        let price_minor = price.map_err(|error| Fault::of(Column::Price, error))?.map(|price| price.minor);
        let offer =
            Rc::new(Offer { category: Some(category).filter(|name| !name.is_empty()), price_minor, rank: self.rank });
        let kept: std::collections::HashSet<String> = self.kept.iter().map(|label| name(label)).collect();
        let seat = |(at, label): (usize, &String)| {
            let (label, point) = (name(label), self.positions.get(at).map(|&[x, y]| Point { x, y }));
            Seat { point, is_kept: kept.contains(&label), ..Seat::new(line, label, offer.clone()) }
        };
        let seats: Vec<Seat> = self.seats.iter().enumerate().map(seat).collect();
        check_names(&section, &row, seats.iter().map(|seat| seat.label.as_str()), &offer)?;
        if seats.is_empty() {
            return Err(Fault {
                column: Some(Column::Seat),
                code: "required",
                message: "The segment has no seats".into(),
            });
        }
        let invalid = |message: &str| Fault { column: None, code: "invalid", message: message.into() };
        if ![0, seats.len()].contains(&self.positions.len()) {
            return Err(invalid("The segment needs one position for each of its seats, or none"));
        }
        if seats.iter().filter(|seat| seat.is_kept).count() < kept.len() {
            return Err(invalid("A seat that is kept back is not among the seats of the segment"));
        }
        if let Some((seat, Point { x, y })) =
            seats.iter().find_map(|seat| Some((seat, seat.point.filter(|point| !point.is_in_plan())?)))
        {
            let (position, reason) =
                (Position { x: x.into(), y: y.into() }, format!("both go from 0 to {}", Point::SIDE));
            return Err(outside(&section, &row, &seat.label, position, &reason));
        }
        if builder.are_new(&section, &row, seats.iter()) {
            builder.add(&section, &row, &seats.iter().collect::<Vec<_>>());
        }
        Ok(())
    }
}

impl Plan {
    /// Returns the plan as a JSON list of segments, which [`read`](super::read) reads back.
    pub fn to_json(&self, currency: Currency) -> String {
        let listed = |segment: &Segment| {
            let Segment { line, section, row, seats, offer, points, .. } = segment;
            let positions: Vec<[i32; 2]> = points.iter().map(|point| [point.x, point.y]).collect();
            let kept: Vec<&String> = (0..seats.len()).filter(|at| segment.is_kept(*at)).map(|at| &seats[at]).collect();
            let price = offer.price_minor.map(|minor| currency.display(minor).to_string());
            let mut listed = json!({
                "line": line, "section": section, "row": row, "seats": seats,
                "category": offer.category, "price": price, "rank": offer.rank, "positions": positions, "kept": kept,
            });
            if let Value::Object(members) = &mut listed {
                members.retain(|_, value| !value.is_null() && !value.as_array().is_some_and(Vec::is_empty));
            }
            listed.to_string()
        };
        format!("{{\"segments\":[{}]}}", self.segments.iter().map(listed).collect::<Vec<_>>().join(","))
    }
}
