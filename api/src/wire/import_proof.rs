//! The comparison of a list of sales with what its request expects. It is part of a result, and also of an error.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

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
