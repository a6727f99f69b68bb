//! The request body of the import of a list of sales.

use std::collections::BTreeMap;

use holdfast_intake::file::{COLUMNS_MAX, Limits};
use holdfast_intake::moment::DateOrder;
use holdfast_intake::price::DecimalMark;
use holdfast_intake::sales::{self, Field, Options, Run, SalesList, Status, Topic};
use holdfast_intake::text::tidy;
use holdfast_ledger::entities::ImportFile;
use holdfast_ledger::id::TicketId;
use holdfast_model::choices;
use serde::de::DeserializeOwned;

use super::earlier::file_of_id;
use crate::routes::seasons::in_orders::read_overrides;
use crate::routes::shows::plan::source::decoded;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, request};
use crate::wire::shapes::EntityId;

/// The longest name of a source, in characters.
const SOURCE_CHARS_MAX: usize = 100;
/// The longest member that says what values mean, in bytes, and the most lines that are left out by their numbers.
const MEANINGS_BYTES_MAX: usize = 64 << 10;
const LEFT_OUT_LINES_MAX: usize = 100;
/// The most topics that a request confirms. It may repeat one.
const CONFIRMED_MAX: usize = 100;

request! {
    /// A list of tickets that were sold elsewhere: exactly one of `text` and `base64`, or an `importId` to undo.
    #[schema(as = SalesImport, example = json!({"text": "order,barcode,name,row,seat,price\n17,0012345,Ada King,A,1,40\n"}))]
    #[serde(rename_all = "camelCase")]
    pub struct ImportBody<'a> {
        /// A table as CSV.
        text: Option<String>,
        /// A file of up to 5 MB, which may be an Excel workbook, in standard or URL-safe base64.
        base64: Option<String>,
        /// The headers of columns that do not have their usual names, such as `{"barcode": "Code"}`. An empty header leaves
        /// a column out, and `#3` is the third column.
        columns: Option<BTreeMap<String, String>>,
        /// The number of valid tickets that the former system shows for this file, including those that are imported
        /// already, and with or without add-ons. If the file has another, nothing is imported.
        expected_tickets: Option<u32>,
        /// The barcode of one valid ticket. The column that has it is read as the barcodes, unless `columns` names them. If
        /// no valid ticket gets it, nothing is imported.
        sample_barcode: Option<String>,
        /// What words in the column of states mean: `paid`, `unpaid`, `waiting`, `cancelled`, or `order` for the state of the
        /// order's first line. The empty word is an empty cell, and `*` is every word that is not known.
        states: Option<BTreeMap<String, String>>,
        /// The name of the category that each word in the column of categories means. The empty word is a line without one.
        categories: Option<BTreeMap<String, String>>,
        /// The date that each word in the column of dates means: the id of its show, or its start. With a column of times,
        /// a word is the day, a space and the time.
        dates: Option<BTreeMap<String, String>>,
        /// `true`: the amounts are in cents, or another minor unit of the currency.
        cents: Option<bool>,
        /// The beginning of the values that is no part of their barcodes, such as that of a link.
        barcode_prefix: Option<String>,
        /// The topics of the doubts that a person has checked.
        confirm: Option<Vec<choices::DoubtTopic>>,
        /// Headers, each with the words whose lines give no ticket, such as `{"Product": ["Parking"]}`. `*` is any value.
        leave_out: Option<BTreeMap<String, Vec<String>>>,
        /// The numbers of up to 100 lines that are no tickets, such as sums.
        leave_out_lines: Option<Vec<u32>>,
        /// The name of the workbook's sheet to read.
        sheet: Option<String>,
        /// The line that names the columns, or 0 if none does.
        header_line: Option<u32>,
        /// With `undo`, in place of the file: an id from `GET /api/shows/{id}/imports`. It reaches only this show.
        import_id: Option<String>,
        /// The name of the list's origin, such as an agency, of up to 100 characters. Lines without a barcode are known only
        /// to lists of the same source, so two sources can both have an order 1.
        source: Option<String>,
        /// `true`: voids the tickets that this same file has created, without emails, so that they can be imported again.
        /// Those that were admitted, exchanged, sent on or refunded stay. Needs the right to refund.
        undo: Option<bool>,
        /// `true`: the buyers of the new orders get their tickets by email. The dates must be published.
        notify: Option<bool>,
        /// `true`: a ticket of a seated category that names no seat gets the best free one.
        assign_seats: Option<bool>,
        /// Such as `windows-1250`, for a text file whose encoding cannot be recognised.
        encoding: Option<String>,
        /// Whether the `day` or the `month` comes first in 01/02/2027, if the file does not show it.
        date_order: Option<choices::DateOrder>,
        /// Whether a `point` or a `comma` precedes the decimals of prices, if the file does not show it.
        decimal_mark: Option<choices::DecimalMark>,
        /// The `ticketIds` of the error `seat_renewable`, to take these seats from their holders.
        override_renewals: Option<Vec<EntityId>>,
    }
}

pub struct ImportRequest {
    /// The member of the body that has the file.
    field: &'static str,
    bytes: Vec<u8>,
    pub options: Options,
    /// The import to undo, if the request has no file.
    pub import: Option<ImportFile>,
    pub source: Option<String>,
    pub is_undo: bool,
    pub notify: bool,
    pub assigns_seats: bool,
    pub despite_renewal: Option<Vec<TicketId>>,
}

fn columns(raw: Raw<'_>) -> Option<Vec<(Field, String)>> {
    let headers: BTreeMap<String, String> = serde_json::from_str(raw?.get()).ok()?;
    headers.into_iter().map(|(name, header)| Some((Field::of_name(&name)?, header))).collect()
}

/// Reads an object that says what values mean.
fn meanings<T: DeserializeOwned>(raw: Raw<'_>) -> Option<Vec<(String, T)>> {
    let text = Some(raw?.get()).filter(|text| text.len() <= MEANINGS_BYTES_MAX)?;
    Some(serde_json::from_str::<BTreeMap<String, T>>(text).ok()?.into_iter().collect())
}

fn states(raw: Raw<'_>) -> Option<Vec<(String, Status)>> {
    meanings::<String>(raw)?.into_iter().map(|(word, name)| Some((word, Status::of_name(&name)?))).collect()
}

fn topics(raw: Raw<'_>) -> Option<Vec<Topic>> {
    fields::array(raw, CONFIRMED_MAX)?.into_iter().map(|name| Topic::of_name(&fields::text(Some(name))?)).collect()
}

fn line_numbers(raw: Raw<'_>) -> Option<Vec<u64>> {
    fields::array(raw, LEFT_OUT_LINES_MAX)?.into_iter().map(|line| fields::unsigned(Some(line))).collect()
}

/// Returns the choice whose word was sent.
fn one_of<T>(raw: Raw<'_>, choices: [(&str, T); 2]) -> Option<T> {
    let sent = fields::text(raw)?;
    choices.into_iter().find(|(word, _)| *word == sent).map(|(_, choice)| choice)
}

impl ImportBody<'_> {
    /// Reads the members that say how the file is read.
    fn options(&self, errors: &mut FieldErrors) -> Options {
        let order = |raw| one_of(raw, [("day", DateOrder::DayFirst), ("month", DateOrder::MonthFirst)]);
        let mark = |raw| one_of(raw, [("point", DecimalMark::Point), ("comma", DecimalMark::Comma)]);
        let encoding = errors.optional(self.encoding, fields::text, "encoding", "Must be a string").map(String::from);
        let count = |raw| fields::unsigned(raw).and_then(|count| usize::try_from(count).ok());
        let filled = |raw| fields::text(raw).map(|text| text.trim().to_string()).filter(|text| !text.is_empty());
        let filters = |raw| meanings(raw).filter(|columns| columns.len() <= COLUMNS_MAX);
        let of_columns = "Must map columns such as order, barcode and name to their headers";
        let of_states = "Must map words to paid, unpaid, waiting, cancelled or order, in at most 64 KiB";
        let of_categories = "Must map words to the names of categories, in at most 64 KiB";
        let of_dates = "Must map words to the ids or starts of dates, in at most 64 KiB";
        let of_topics =
            "Must list barcode, name, date, seat, category, price, free, unit, columns or new, in at most 100 items";
        let of_filters = "Must map headers to lists of words, in at most 64 KiB";
        let of_lines = "Must list at most 100 numbers of lines";
        Options {
            columns: errors.optional(self.columns, columns, "columns", of_columns).unwrap_or_default(),
            // A JSON string is Unicode already.
            encoding: encoding.filter(|_| self.text.is_none()),
            order: errors.optional(self.date_order, order, "dateOrder", "Must be day or month"),
            mark: errors.optional(self.decimal_mark, mark, "decimalMark", "Must be point or comma"),
            sheet: errors.optional(self.sheet, filled, "sheet", "Must be a non-empty string"),
            header_line: errors.optional(self.header_line, fields::unsigned, "headerLine", "Must be a whole number"),
            states: errors.optional(self.states, states, "states", of_states).unwrap_or_default(),
            categories: errors.optional(self.categories, meanings, "categories", of_categories).unwrap_or_default(),
            dates: errors.optional(self.dates, meanings, "dates", of_dates).unwrap_or_default(),
            barcode_prefix: errors
                .optional(self.barcode_prefix, fields::text, "barcodePrefix", "Must be a string")
                .map(String::from)
                .unwrap_or_default(),
            is_in_cents: errors.flag(self.cents, "cents"),
            confirmed: errors.optional(self.confirm, topics, "confirm", of_topics).unwrap_or_default(),
            leave_out: errors.optional(self.leave_out, filters, "leaveOut", of_filters).unwrap_or_default(),
            left_out_lines: errors
                .optional(self.leave_out_lines, line_numbers, "leaveOutLines", of_lines)
                .unwrap_or_default(),
            expected_tickets: errors.optional(
                self.expected_tickets,
                count,
                "expectedTickets",
                "Must be a whole number",
            ),
            sample_barcode: errors.optional(self.sample_barcode, filled, "sampleBarcode", "Must be a non-empty string"),
            ..Options::default()
        }
    }

    pub fn read(&self) -> Result<ImportRequest, ApiError> {
        let mut errors = FieldErrors::default();
        let is_undo = errors.flag(self.undo, "undo");
        let is_alone = is_undo && self.text.or(self.base64).is_none();
        let id = |raw| file_of_id(&fields::text(raw)?).filter(|_| is_alone);
        let import = errors.optional(self.import_id, id, "importId", "Must be an import's id, with undo and no file");
        let file = match (self.text, self.base64) {
            (None, None) if self.import_id.is_some() => Some(("importId", Vec::new())),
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
        let options = self.options(&mut errors);
        let notify = errors.flag(self.notify, "notify");
        let assigns_seats = errors.flag(self.assign_seats, "assignSeats");
        let despite_renewal = read_overrides(self.override_renewals, &mut errors);
        let short =
            |raw| fields::text(raw).filter(|text| text.chars().count() <= SOURCE_CHARS_MAX).map(|text| tidy(&text));
        let source = errors.optional(self.source, short, "source", "Must be a string of at most 100 characters");
        let source = source.filter(|source| !source.is_empty());
        errors.settle(file.map(|(field, bytes)| ImportRequest {
            field,
            bytes,
            options,
            import,
            source,
            is_undo,
            notify,
            assigns_seats,
            despite_renewal,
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
