//! The steps of a payment, which the service reports to `POST /api/services/payments/{id}/{step}`.

use holdfast_ledger::id::RefundId;
use serde::{Deserialize, Serialize};

use crate::wire::journal::ChargeReport;

/// The failure of a declined payment whose token the provider does not know.
pub const UNKNOWN_TOKEN: &str = "resource_missing";
/// The failure of a declined payment whose token has expired, or is from a form with other options than the charge.
pub const UNUSABLE_TOKEN: &str = "invalid_request_error";

/// Returns whether a payment with this failure has never reached the issuer, because the provider rejected its token.
pub fn is_token_rejection(failure: &str) -> bool {
    [UNKNOWN_TOKEN, UNUSABLE_TOKEN].contains(&failure)
}

/// The name of a [`StepReport`] in the path.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Step {
    Intent,
    Action,
    Authorized,
    Declined,
    Captured,
    CaptureFailed,
    RetryCapture,
    AuthorizationCancelled,
    Voided,
    Fault,
    RefundResult,
    Movements,
    RetryUnfunded,
    RefundLateMoney,
}

/// A step with its details, which serialises as the request's body. A step without details has braces, so that its body
/// is `{}`.
#[derive(Serialize)]
#[serde(untagged, rename_all_fields = "camelCase")]
pub enum StepReport {
    Intent {
        intent_id: String,
    },
    Action {
        url: String,
    },
    Authorized {
        fence: String,
        /// It is recorded first if the ledger lacks it.
        #[serde(skip_serializing_if = "Option::is_none")]
        intent_id: Option<String>,
    },
    Declined {
        failure: String,
    },
    Captured {},
    CaptureFailed {
        failure: String,
    },
    RetryCapture {},
    AuthorizationCancelled {},
    Voided {},
    Fault {
        reason: String,
    },
    RefundResult(RefundResult),
    Movements(Movements),
    RetryUnfunded {},
    /// A void has found the money taken, and the ledger is to request its refund.
    RefundLateMoney {},
}

impl StepReport {
    pub fn step(&self) -> Step {
        match self {
            StepReport::Intent { .. } => Step::Intent,
            StepReport::Action { .. } => Step::Action,
            StepReport::Authorized { .. } => Step::Authorized,
            StepReport::Declined { .. } => Step::Declined,
            StepReport::Captured { .. } => Step::Captured,
            StepReport::CaptureFailed { .. } => Step::CaptureFailed,
            StepReport::RetryCapture { .. } => Step::RetryCapture,
            StepReport::AuthorizationCancelled { .. } => Step::AuthorizationCancelled,
            StepReport::Voided { .. } => Step::Voided,
            StepReport::Fault { .. } => Step::Fault,
            StepReport::RefundResult(_) => Step::RefundResult,
            StepReport::Movements(_) => Step::Movements,
            StepReport::RetryUnfunded {} => Step::RetryUnfunded,
            StepReport::RefundLateMoney {} => Step::RefundLateMoney,
        }
    }
}

/// The failure of an attempt of a refund, if the provider does not even list the refunds of a charge without a journal.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RefundResult {
    pub refund_id: RefundId,
    pub attempt: u32,
    pub result: ResultName,
    pub failure: Option<String>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ResultName {
    Failed,
}

#[derive(Serialize, Deserialize)]
pub struct Movements {
    /// The payment's version.
    pub version: u64,
    pub report: ChargeReport,
}
