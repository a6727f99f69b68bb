//! The result of importing tickets that were sold elsewhere.

use std::collections::BTreeMap;

use holdfast_events::wire::Price;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{OrderId, ShowId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

pub use crate::wire::import_proof::{ImportDoubt, ImportProof, ImportProposal};
use crate::wire::shapes::EntityId;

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
