//! The result of importing tickets that were sold elsewhere.

use std::collections::BTreeMap;

use holdfast_events::wire::Price;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::ShowId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::wire::shapes::{Amount, EntityId, Time};

/// The progress of the import of a list of sales.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = SalesImportProgress)]
pub struct ImportProgress {
    /// Tickets of the file that were imported before this request.
    pub known: usize,
    /// Tickets that this request has issued.
    pub added: usize,
    /// Imported tickets that this request has voided, because the file has cancelled them.
    pub voided: usize,
    /// Tickets that are still to be issued or voided. Repeat the request until this is 0.
    pub left: usize,
    /// What the file had for each of its dates before this request.
    pub dates: Vec<ImportedDate>,
    /// The header of each column that is read.
    pub columns: BTreeMap<String, String>,
    /// Assumptions of the parser that a person should review.
    pub notes: Vec<String>,
    /// With `check`: the first new tickets, as they were read.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sample: Vec<ImportedLine>,
}

/// The tickets of a list of sales for one date.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = SalesImportDate)]
#[serde(rename_all = "camelCase")]
pub struct ImportedDate {
    #[schema(value_type = EntityId)]
    pub show_id: ShowId,
    #[schema(value_type = Time)]
    pub starts_at: Rfc3339,
    /// The start at the venue, in English.
    pub starts: String,
    pub new: usize,
    pub known: usize,
    /// Imported tickets that are cancelled now.
    pub cancelled: usize,
    /// The sum of the prices of the new tickets.
    #[schema(value_type = Amount)]
    pub total: Price,
}

/// A new ticket in the preview of a list of sales.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = SalesImportLine)]
pub struct ImportedLine {
    pub line: u64,
    /// Empty if the line has none, like `barcode` and `name`.
    pub order: String,
    pub barcode: String,
    pub name: String,
    /// Its seat, or its category.
    pub place: String,
    #[schema(value_type = Amount)]
    pub price: Price,
}
