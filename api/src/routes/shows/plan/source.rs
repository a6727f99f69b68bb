//! The request body of a plan import: a file, or the show to copy.

use std::collections::BTreeMap;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use holdfast_intake::file::Limits;
use holdfast_intake::file::columns::Column;
use holdfast_intake::plan::{self, Options, Plan};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::money::Currency;
use holdfast_model::choices;

use super::faults;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, request};
use crate::wire::shapes::EntityId;

/// The size of a body, in bytes: the largest file in base64, with room for the other members.
pub const PLAN_BODY_BYTES_MAX: usize = 7 << 20;

request! {
    /// A seating plan: exactly one of `text`, `base64` and `fromShowId`.
    #[schema(as = PlanImport, example = json!({"text": "section,rows,seats,category\nStalls,A-M,1-25,Stalls\n"}))]
    #[serde(rename_all = "camelCase")]
    pub struct PlanBody<'a> {
        /// A table as CSV, or a plan as JSON, such as one of pretix.
        text: Option<String>,
        /// A file of up to 5 MB, which may be an Excel workbook, in standard or URL-safe base64.
        base64: Option<String>,
        /// Another show of the caller, whose categories, seats, kept seats and map are copied.
        from_show_id: Option<EntityId>,
        /// With `fromShowId`. `true`: that show is another event, so all periods of its prices move to this one.
        is_other_event: Option<bool>,
        /// `consecutive`, `odd-even`, `centre` or `listed`, for all rows of a table that do not name their own.
        numbering: Option<choices::SeatNumbering>,
        /// The side of a plan with coordinates on which the stage is: `top`, `bottom`, `left`, `right` or `middle`.
        front: Option<choices::StageSide>,
        /// Whether a row's only number in the column `seats` is their count, and not the label of one seat.
        seat_counts: Option<bool>,
        /// `true`: accepts the readings in `questions`.
        confirm_numbering: Option<bool>,
        /// `true`: adds a category that the show lacks, if the plan has its price.
        create_categories: Option<bool>,
        /// Such as `windows-1250`, for a text file whose encoding cannot be recognised.
        encoding: Option<String>,
        /// The headers of columns that do not have their usual names, such as `{"seat": "Chair"}`.
        columns: Option<BTreeMap<String, String>>,
    }
}

pub struct PlanRequest {
    pub source: Source,
    pub confirm_numbering: bool,
    pub create_categories: bool,
    pub is_other_event: bool,
}

pub enum Source {
    File(PlanFile),
    Show(ShowId),
}

pub struct PlanFile {
    /// The member of the body that has the file.
    field: &'static str,
    bytes: Vec<u8>,
    options: Options,
}

impl PlanBody<'_> {
    pub fn read(&self) -> Result<PlanRequest, ApiError> {
        let mut errors = FieldErrors::default();
        let numbering = |raw| fields::text(raw)?.parse().ok();
        let numbering =
            errors.optional(self.numbering, numbering, "numbering", "Must be consecutive, odd-even, centre or listed");
        let front = |raw| fields::text(raw)?.parse().ok();
        let front = errors.optional(self.front, front, "front", "Must be top, bottom, left, right or middle");
        let seat_counts = self.seat_counts.map(|_| errors.flag(self.seat_counts, "seatCounts"));
        let encoding = errors.optional(self.encoding, fields::text, "encoding", "Must be a string").map(String::from);
        let columns = errors.optional(
            self.columns,
            columns,
            "columns",
            "Must map columns such as section, row and seat to their headers",
        );
        let columns = columns.unwrap_or_default();
        let file = |field, bytes| {
            // A JSON string is Unicode already.
            let encoding = encoding.filter(|_| field != "text");
            Source::File(PlanFile {
                field,
                bytes,
                options: Options { columns, numbering, encoding, front, seat_counts, ..Options::default() },
            })
        };
        let source = match (self.text, self.base64, self.from_show_id) {
            (Some(_), None, None) => {
                let text = errors.require(fields::text(self.text), "text", "Must be a string");
                text.map(|text| file("text", text.into_owned().into_bytes()))
            }
            (None, Some(_), None) => {
                let bytes = fields::text(self.base64).and_then(|text| decoded(&text));
                errors.require(bytes, "base64", "Must be base64").map(|bytes| file("base64", bytes))
            }
            (None, None, Some(_)) => errors
                .require(fields::id(self.from_show_id), "fromShowId", "Must be the id of a show")
                .map(Source::Show),
            _ => errors.require(None, "text", "Send exactly one of text, base64 and fromShowId"),
        };
        let confirm_numbering = errors.flag(self.confirm_numbering, "confirmNumbering");
        let create_categories = errors.flag(self.create_categories, "createCategories");
        let is_other_event = errors.flag(self.is_other_event, "isOtherEvent");
        errors.settle(source.map(|source| PlanRequest { source, confirm_numbering, create_categories, is_other_event }))
    }
}

fn columns(raw: Raw<'_>) -> Option<Vec<(Column, String)>> {
    let headers: BTreeMap<String, String> = serde_json::from_str(raw?.get()).ok()?;
    headers.into_iter().map(|(name, header)| Some((Column::of_name(&name)?, header))).collect()
}

/// Decodes base64 in either alphabet, with or without padding and line breaks.
pub fn decoded(text: &str) -> Option<Vec<u8>> {
    let url_safe = text.bytes().filter_map(|byte| match byte {
        b'=' | b'\r' | b'\n' => None,
        b'+' => Some(b'-'),
        b'/' => Some(b'_'),
        other => Some(other),
    });
    BASE64_URL_SAFE_NO_PAD.decode(url_safe.collect::<Vec<u8>>()).ok()
}

impl PlanFile {
    /// Returns the plan, or 400 with its errors.
    pub fn read(self, currency: Currency) -> Result<Plan, ApiError> {
        let plan = plan::read(&self.bytes, currency, &self.options, Limits::PLAN_UPLOAD).map_err(|error| {
            let code = if error.code == "too_large" { "too_large" } else { "invalid" };
            ApiError::bad_field(self.field, code, error.message)
        })?;
        faults::check(&plan.faults, plan.unread.as_deref())?;
        Ok(plan)
    }
}
