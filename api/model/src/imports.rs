//! The result of importing tickets that were sold elsewhere.

use std::collections::BTreeMap;

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{OrderId, ShowId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The progress of the import of a list of sales.
#[serde_with::skip_serializing_none]
#[derive(Default, Serialize, Deserialize, ToSchema)]
#[schema(as = SalesImportProgress)]
pub struct ImportProgress {
    /// Tickets of the file that were imported before this request. With `undo`, those that stay.
    pub known: usize,
    /// Tickets that this request has issued.
    pub added: usize,
    /// Imported tickets that this request has voided, because the file has cancelled them or is undone.
    pub voided: usize,
    /// Tickets that are still to be issued, voided or given their barcode or price. Repeat the request until this is 0.
    pub left: usize,
    /// What the file had for each of its dates before this request.
    pub dates: Vec<ImportedDate>,
    /// The header of each column that is read.
    pub columns: BTreeMap<String, String>,
    /// Assumptions of the parser that a person should review.
    pub notes: Vec<String>,
    /// Those of the notes that suggest that the file is misread, or is not the one that was meant.
    #[serde(default)]
    pub warnings: Vec<String>,
    /// With `check`: those of the warnings that stop the import until the request answers them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub doubts: Vec<ImportDoubt>,
    /// With `undo`: the first 100 tickets that the file has created, and that stay as they are.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub kept: Vec<KeptTicket>,
    /// With `check`: the first new tickets, as they were read.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sample: Vec<ImportedLine>,
    /// With `check`: the ticket with `sampleBarcode` as it would be stored, if it is new. Compare it with the real one.
    pub scanned: Option<ImportedLine>,
    /// With `expectedTickets` or `sampleBarcode`.
    pub proof: Option<ImportProof>,
}

/// A file that has created tickets of a show.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = SalesImportRecord)]
#[serde(rename_all = "camelCase")]
pub struct EarlierImport {
    /// The `importId` that undoes it.
    pub id: String,
    pub imported_at: Rfc3339,
    /// The tickets that it has created for this show, including those that were refunded since.
    pub tickets: usize,
}

/// The tickets of a list of sales for one date.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = SalesImportDate)]
#[serde(rename_all = "camelCase")]
pub struct ImportedDate {
    #[schema(value_type = EntityId)]
    pub show_id: ShowId,
    pub starts_at: Rfc3339,
    /// The start at the venue, in English.
    pub starts: String,
    pub new: usize,
    pub known: usize,
    /// Imported tickets that are cancelled now.
    pub cancelled: usize,
    /// The sum of the prices of the new tickets.
    pub total: Price,
    /// Known tickets that get their barcode.
    #[serde(default)]
    pub barcodes: usize,
    /// Known tickets that get their missing price.
    #[serde(default)]
    pub prices: usize,
    /// Sums to compare with the other system. Nodes of 0.5.0 leave them out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sums: Option<ImportSums>,
}

/// The valid tickets of a file for one date, whether they are new or known. With `undo`, those that become void.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = SalesImportSums)]
#[serde(rename_all = "camelCase")]
pub struct ImportSums {
    /// Without add-ons, unless the file is undone.
    pub tickets: usize,
    #[serde(default)]
    pub add_ons: usize,
    /// Lines without an order's number count by their buyer.
    pub orders: usize,
    pub paid: Price,
    /// The date's places that are free once the import is complete.
    pub free_after: usize,
}

/// A ticket that stays as it is although its import is undone.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = SalesImportKeptTicket)]
#[serde(rename_all = "camelCase")]
pub struct KeptTicket {
    #[schema(value_type = EntityId)]
    pub show_id: ShowId,
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    /// The order's number in the file. Empty if it has none, like `name`.
    pub order: String,
    pub name: String,
    pub title: String,
    /// In English. Empty if it has none.
    #[serde(default)]
    pub seat: String,
    pub reason: KeptReason,
    /// Only a part of its price was refunded, so it is still valid.
    #[serde(default)]
    pub is_partly_refunded: bool,
}

/// What has happened to a ticket since its import.
#[derive(Clone, Copy, Serialize, Deserialize, ToSchema)]
#[schema(as = SalesImportKeptReason)]
#[serde(rename_all = "snake_case")]
pub enum KeptReason {
    Admitted,
    Exchanged,
    SentOn,
    Refunded,
}

impl KeptTicket {
    /// Returns its buyer and its order in English: `Ada King, order 17`.
    pub fn buyer(&self) -> String {
        match (self.name.as_str(), self.order.as_str()) {
            ("", "") => "No name".into(),
            ("", order) => format!("Order {order}"),
            (name, "") => name.into(),
            (name, order) => format!("{name}, order {order}"),
        }
    }

    /// Returns the reason in English.
    pub fn words(&self) -> &'static str {
        match self.reason {
            KeptReason::Refunded if self.is_partly_refunded => "partly refunded, still valid",
            KeptReason::Admitted => "admitted",
            KeptReason::Exchanged => "exchanged",
            KeptReason::SentOn => "sent on",
            KeptReason::Refunded => "refunded",
        }
    }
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
    /// The start of its date at the venue, in English.
    #[serde(default)]
    pub starts: String,
    /// Its seat, or its category.
    pub place: String,
    pub price: Price,
}

/// How a list of sales compares with `expectedTickets` and `sampleBarcode`.
#[serde_with::skip_serializing_none]
#[derive(Default, Serialize, Deserialize, ToSchema)]
#[schema(as = SalesImportProof)]
#[serde(rename_all = "camelCase")]
pub struct ImportProof {
    /// The valid tickets of the file, whether they are new or known, without add-ons. Absent if it has errors.
    pub tickets: Option<usize>,
    /// Its valid add-ons. `expectedTickets` may include them.
    #[serde(default)]
    pub add_ons: usize,
    /// Present if that is not the expected number.
    pub count_error: Option<String>,
    /// Other readings that give the expected number, the likeliest first. One can fit by chance, so a person chooses.
    pub proposals: Vec<ImportProposal>,
    /// The line of the valid ticket that has the barcode.
    pub barcode_line: Option<u64>,
    /// Present if no valid ticket has it.
    pub barcode_error: Option<String>,
}

impl ImportProof {
    /// Returns why the file would not be imported.
    pub fn errors(&self) -> impl Iterator<Item = &String> {
        self.count_error.iter().chain(&self.barcode_error)
    }
}

/// Another reading of a list of sales. Its members are added to those of the request with the same names.
#[derive(Default, Serialize, Deserialize, ToSchema)]
#[schema(as = SalesImportProposal)]
#[serde(rename_all = "camelCase")]
pub struct ImportProposal {
    /// What it assumes, in English.
    pub text: String,
    pub columns: BTreeMap<String, String>,
    pub states: BTreeMap<String, String>,
    pub leave_out: BTreeMap<String, Vec<String>>,
    pub leave_out_lines: Vec<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cents: Option<bool>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub barcode_prefix: Option<String>,
    #[serde(default)]
    pub confirm: Vec<String>,
}

/// A sign that a list of sales is misread. Nothing is imported until the request answers it.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = SalesImportDoubt)]
pub struct ImportDoubt {
    /// `count`, or its name in `confirm`.
    pub topic: String,
    /// The field of the request that settles it, such as `columns.price`.
    pub field: String,
    /// In English.
    pub text: String,
    /// Each settles it, and a person chooses. The last says that the list is read correctly. `count` has none.
    pub answers: Vec<ImportProposal>,
}
