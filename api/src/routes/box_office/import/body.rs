//! The request body of the import of a list of sales.

use std::collections::BTreeMap;

use holdfast_intake::file::Limits;
use holdfast_intake::moment::DateOrder;
use holdfast_intake::price::DecimalMark;
use holdfast_intake::sales::{self, Field, Options, Run, SalesList};
use holdfast_intake::text::tidy;
use holdfast_ledger::entities::ImportFile;
use serde::Deserialize;
use utoipa::ToSchema;

use crate::routes::shows::plan::source::decoded;
use crate::wire::choices;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Members, Raw};

/// The longest name of a source, in characters.
const SOURCE_CHARS_MAX: usize = 100;

/// A list of tickets that were sold elsewhere: exactly one of `text` and `base64`.
#[derive(Deserialize, ToSchema)]
#[schema(as = SalesImport, example = json!({"text": "order,barcode,name,row,seat,price\n17,0012345,Ada King,A,1,40\n"}))]
#[serde(rename_all = "camelCase")]
pub struct ImportBody<'a> {
    /// A table as CSV.
    #[serde(borrow)]
    #[schema(value_type = Option<String>)]
    text: Raw<'a>,
    /// A file of up to 5 MB, which may be an Excel workbook, in standard or URL-safe base64.
    #[schema(value_type = Option<String>)]
    base64: Raw<'a>,
    /// The headers of columns that do not have their usual names, such as `{"barcode": "Code"}`. An empty header leaves
    /// a column out.
    #[schema(value_type = Option<BTreeMap<String, String>>)]
    columns: Raw<'a>,
    /// The name of the list's origin, such as an agency, of up to 100 characters. Lines without a barcode are known only
    /// to lists of the same source, so two sources can both have an order 1.
    #[schema(value_type = Option<String>)]
    source: Raw<'a>,
    /// `true`: voids the tickets that this same file has created, without emails, so that they can be imported again.
    /// Those that were admitted, exchanged, sent on or refunded stay. Needs the right to refund, and cluster version 10.
    #[schema(value_type = Option<bool>)]
    undo: Raw<'a>,
    /// `true`: the buyers of the new orders get their tickets by email. The dates must be published.
    #[schema(value_type = Option<bool>)]
    notify: Raw<'a>,
    /// `true`: a ticket of a seated category that names no seat gets the best free one.
    #[schema(value_type = Option<bool>)]
    assign_seats: Raw<'a>,
    /// Such as `windows-1250`, for a text file whose encoding cannot be recognised.
    #[schema(value_type = Option<String>)]
    encoding: Raw<'a>,
    /// Whether the `day` or the `month` comes first in 01/02/2027, if the file does not show it.
    #[schema(value_type = Option<choices::DateOrder>)]
    date_order: Raw<'a>,
    /// Whether a `point` or a `comma` precedes the decimals of prices, if the file does not show it.
    #[schema(value_type = Option<choices::DecimalMark>)]
    decimal_mark: Raw<'a>,
}

impl Members for ImportBody<'_> {}

pub struct ImportRequest {
    /// The member of the body that has the file.
    field: &'static str,
    bytes: Vec<u8>,
    options: Options,
    pub source: Option<String>,
    pub is_undo: bool,
    pub notify: bool,
    pub assigns_seats: bool,
}

fn columns(raw: Raw<'_>) -> Option<Vec<(Field, String)>> {
    let headers: BTreeMap<String, String> = serde_json::from_str(raw?.get()).ok()?;
    headers.into_iter().map(|(name, header)| Some((Field::of_name(&name)?, header))).collect()
}

/// Returns the choice whose word was sent.
fn one_of<T>(raw: Raw<'_>, choices: [(&str, T); 2]) -> Option<T> {
    let sent = fields::text(raw)?;
    choices.into_iter().find(|(word, _)| *word == sent).map(|(_, choice)| choice)
}

impl ImportBody<'_> {
    pub fn read(&self) -> Result<ImportRequest, ApiError> {
        let mut errors = FieldErrors::default();
        let file = match (self.text, self.base64) {
            (Some(_), None) => {
                let text = errors.require(fields::text(self.text), "text", "Must be a string");
                text.map(|text| ("text", text.into_owned().into_bytes()))
            }
            (None, Some(_)) => {
                let bytes = fields::text(self.base64).and_then(|text| decoded(&text));
                errors.require(bytes, "base64", "Must be base64").map(|bytes| ("base64", bytes))
            }
            _ => errors.require(None, "text", "Send exactly one of text and base64"),
        };
        let expected = "Must map columns such as order, barcode and name to their headers";
        let order = |raw| one_of(raw, [("day", DateOrder::DayFirst), ("month", DateOrder::MonthFirst)]);
        let mark = |raw| one_of(raw, [("point", DecimalMark::Point), ("comma", DecimalMark::Comma)]);
        let encoding = errors.optional(self.encoding, fields::text, "encoding", "Must be a string").map(String::from);
        let options = Options {
            columns: errors.optional(self.columns, columns, "columns", expected).unwrap_or_default(),
            // A JSON string is Unicode already.
            encoding: encoding.filter(|_| self.text.is_none()),
            order: errors.optional(self.date_order, order, "dateOrder", "Must be day or month"),
            mark: errors.optional(self.decimal_mark, mark, "decimalMark", "Must be point or comma"),
        };
        let notify = errors.flag(self.notify, "notify");
        let assigns_seats = errors.flag(self.assign_seats, "assignSeats");
        let is_undo = errors.flag(self.undo, "undo");
        let short =
            |raw| fields::text(raw).filter(|text| text.chars().count() <= SOURCE_CHARS_MAX).map(|text| tidy(&text));
        let source = errors.optional(self.source, short, "source", "Must be a string of at most 100 characters");
        let source = source.filter(|source| !source.is_empty());
        errors.settle(file.map(|(field, bytes)| ImportRequest {
            field,
            bytes,
            options,
            source,
            is_undo,
            notify,
            assigns_seats,
        }))
    }
}

impl ImportRequest {
    /// Returns the identity of the file, whether it was picked or pasted. One that is read with its dates has another,
    /// because undoing it reaches all dates, and otherwise only the one that the request names.
    pub fn file(&self, has_dates: bool) -> ImportFile {
        let text = self.bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&self.bytes).trim_ascii();
        let bytes: Vec<u8> = text.iter().copied().filter(|byte| *byte != b'\r').collect();
        ImportFile::of(&[&[u8::from(has_dates)], &bytes])
    }

    /// Returns the list with the faults of its lines, or 400 if the file cannot be read.
    pub fn read(&self, run: &Run) -> Result<SalesList, ApiError> {
        sales::read(&self.bytes, run, &self.options, Limits::PLAN_UPLOAD).map_err(|error| {
            let code = if error.code == "too_large" { "too_large" } else { "invalid" };
            ApiError::bad_field(self.field, code, error.message)
        })
    }
}
