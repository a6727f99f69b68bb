//! A line of a file: its ticket, or everything that is wrong with it.

use serde_json::{Map, Value, json};

use super::columns::Column;
use super::report::Wrong;
use crate::ParseError;
use crate::moment::{self, Zone};
use crate::price::Price;

/// A ticket of a file, or a line that is wrong. A line for several tickets is one of these for each.
#[derive(Debug)]
pub struct Line {
    /// As an editor or a spreadsheet shows it.
    pub number: u64,
    pub ticket: Result<Ticket, Vec<Fault>>,
}

/// One thing that is wrong with a line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fault {
    pub column: Option<Column>,
    pub code: &'static str,
    pub message: String,
}

impl Fault {
    pub(crate) fn of(column: Column, error: ParseError) -> Fault {
        Fault { column: Some(column), code: error.code, message: error.message }
    }

    /// Returns the fault as a report lists it.
    pub(crate) fn on(&self, line: u64) -> Wrong {
        let field = self.column.map_or(String::new(), |column| column.name().to_string());
        Wrong { line, field, code: self.code.to_string(), message: self.message.clone() }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Ticket {
    pub external_id: Option<String>,
    pub title: String,
    pub price: Price,
    pub event_name: Option<String>,
    pub venue: Option<String>,
    pub section: Option<String>,
    pub row: Option<String>,
    pub seat: Option<String>,
    pub starts_ms: Option<u64>,
    pub sale_ends_ms: Option<u64>,
    /// The time zone of the venue. `None` if the ticket has no time, or the file does not determine the zone.
    pub zone: Option<Zone>,
    /// Whether the ticket stays on sale after its event has begun. `None` if the file does not determine this.
    pub sells_after_start: Option<bool>,
    pub face_value: Option<Price>,
    pub note: Option<String>,
}

impl Ticket {
    /// Returns the ticket as `POST /api/tickets/bulk` takes it.
    pub fn body(&self) -> Value {
        let mut body = Map::new();
        body.insert("title".into(), json!(self.title));
        body.insert("price".into(), json!(self.price.plain()));
        body.insert("currency".into(), json!(self.price.currency.code()));
        let texts = [
            ("externalId", &self.external_id),
            ("eventName", &self.event_name),
            ("venue", &self.venue),
            ("section", &self.section),
            ("row", &self.row),
            ("seat", &self.seat),
            ("note", &self.note),
        ];
        for (name, text) in texts {
            body.extend(text.as_ref().map(|text| (name.to_string(), json!(text))));
        }
        for (name, ms) in [("startsAt", self.starts_ms), ("saleEndsAt", self.sale_ends_ms)] {
            body.extend(ms.and_then(moment::rfc3339).map(|time| (name.to_string(), json!(time))));
        }
        body.extend(self.zone.as_ref().map(|zone| ("timeZone".to_string(), json!(zone.name()))));
        body.extend(self.sells_after_start.map(|sells| ("sellsAfterStart".to_string(), json!(sells))));
        body.extend(self.face_value.map(|amount| ("faceValue".to_string(), json!(amount.plain()))));
        Value::Object(body)
    }
}
