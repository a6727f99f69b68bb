//! The customer on a seller's receipts for one order. Since version 10 of the cluster.

use serde::{Deserialize, Serialize};

use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Customer {
    /// The customer as issued, in one line. Empty if a correction came before any customer.
    pub text: String,
    #[serde(skip)]
    pub tagged: CustomerFields,
}

tagged_fields! {
    pub struct CustomerFields {
        /// The answers of which `text` consists. `None` if it is the order's name.
        1 => answers: Vec<CustomerLine>, since Feature::ReceiptCorrections.since();
        /// The latest correction.
        2 => correction: CustomerCorrection, since Feature::ReceiptCorrections.since();
    }
}

/// An answer for the receipt, or the name of an order on invoice.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerLine {
    /// The label that its question had then. `None` for the name.
    pub label: Option<String>,
    pub value: String,
}

/// The customer that staff have added to issued receipts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerCorrection {
    pub time_ms: u64,
    /// Never empty.
    pub lines: Vec<CustomerLine>,
}

impl Customer {
    /// Returns whether the receipts end with these lines already, as issued or as corrected.
    pub fn shows(&self, lines: &[CustomerLine]) -> bool {
        match self.tagged.correction.as_ref().map(|it| &it.lines).or(self.tagged.answers.as_ref()) {
            Some(shown) => shown == lines,
            None => matches!(lines, [CustomerLine { label: None, value }] if *value == self.text),
        }
    }
}
