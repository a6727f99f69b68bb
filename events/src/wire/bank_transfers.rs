//! The bank transfer in the events of an order.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::values::{Price, Time};

/// The change of a bank transfer that an `order:updated` reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum BankStep {
    Requested,
    Rescheduled,
    Overdue,
    MoneyRecorded,
    Repaid,
}

crate::same_variants!(holdfast_ledger::entities::BankStep => BankStep: Requested, Rescheduled, Overdue, MoneyRecorded, Repaid);

/// The bank transfer by which an order is paid, or was to be paid.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct BankTransfer {
    /// The creditor reference (ISO 11649) that the buyer gives their bank.
    pub reference: String,
    pub pay_by: Time,
    /// The money that has arrived and bought nothing, until staff have repaid it.
    pub repayment_due: Option<Price>,
    /// Present if this event is a change of the transfer itself.
    pub step: Option<BankStep>,
}
