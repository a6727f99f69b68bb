//! Plans as JSON: pretix's, and our own list of segments. A client that has read a file sends the latter, which is
//! small and keeps the lines of the original.

use std::rc::Rc;

use holdfast_ledger::money::Currency;
use serde::Deserialize;
use serde_json::{Value, json};

use super::builder::{Builder, Seat, check_names, name};
use super::pretix::{self, Zone};
use super::segment::{Offer, Plan, Segment};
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
}

pub(super) fn read(text: &str, currency: Currency, mut budget: Budget) -> Result<Plan, ParseError> {
    let invalid = |reason: &str| {
        ParseError::invalid(format!("This JSON is no seating plan: {}", clipped(reason, MESSAGE_CHARS_MAX)))
    };
    budget.charge_memory(text.len().saturating_mul(MEMORY_FACTOR))?;
    let mut builder = Builder::new(budget);
    match serde_json::from_str(text).map_err(|error| invalid(&error.to_string()))? {
        File { zones: Some(zones), segments: None } => pretix::add(&zones, text, &mut builder)?,
        File { zones: None, segments: Some(segments) } => {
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
        let seats: Vec<Seat> =
            self.seats.iter().map(|label| Seat { line, label: name(label), offer: offer.clone() }).collect();
        check_names(&section, &row, seats.iter().map(|seat| seat.label.as_str()), &offer)?;
        if seats.is_empty() {
            return Err(Fault {
                column: Some(Column::Seat),
                code: "required",
                message: "The segment has no seats".into(),
            });
        }
        if builder.are_new(&section, &row, &seats) {
            builder.add(&section, &row, &seats.iter().collect::<Vec<_>>());
        }
        Ok(())
    }
}

impl Plan {
    /// Returns the plan as a JSON list of segments, which [`read`](super::read) reads back.
    pub fn to_json(&self, currency: Currency) -> String {
        let listed = |Segment { line, section, row, seats, offer, .. }: &Segment| {
            let price = offer.price_minor.map(|minor| currency.display(minor).to_string());
            let mut listed = json!({
                "line": line, "section": section, "row": row, "seats": seats,
                "category": offer.category, "price": price, "rank": offer.rank,
            });
            if let Value::Object(members) = &mut listed {
                members.retain(|_, value| !value.is_null());
            }
            listed.to_string()
        };
        format!("{{\"segments\":[{}]}}", self.segments.iter().map(listed).collect::<Vec<_>>().join(","))
    }
}
