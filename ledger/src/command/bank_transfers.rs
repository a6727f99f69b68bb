//! The arguments of the commands about bank transfers.

use serde::{Deserialize, Serialize};

use super::arguments::NewAnswer;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// What a buyer or staff send with their request for a bank transfer.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankRequest {
    /// The name of the person or firm who pays. If it is empty, the order keeps its name.
    pub name: String,
    /// Only buyers send answers.
    pub answers: Vec<NewAnswer>,
    /// The address of a hold. Only staff send it, like the next.
    pub email: Option<String>,
    /// `None`: the show's terms decide, and a repeated request changes nothing.
    pub pay_by_ms: Option<u64>,
}

tagged_fields! {
    /// What an operator decides about an organiser, beside the approval.
    pub struct OrganiserFields {
        /// Whether they may take bank transfers.
        1 => bank_transfers: bool, since Feature::BankTransfers.since();
    }
}

tagged_fields! {
    /// The tagged fields of `RecordBankMoney`.
    pub struct BankMoneyFields {
        /// Staff confirm an amount that is far above the order's total.
        1 => large: (), since Feature::CheckedBankMoney.since();
    }
}
