//! The steps of a payment, which the service reports to `POST /api/services/payments/{id}/{step}`.

use holdfast_ledger::command::{ReportedRefund, ReportedState};
use holdfast_ledger::id::RefundId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::wire::journal::ChargeReport;
use crate::wire::refunds::{RefundReason, RepaymentState};
use crate::wire::types::DisputeStatus;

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
    RefundPending,
    RefundFailed,
    Refunded,
    RefundedOutside,
    Dispute,
    Fault,
    RefundResult,
    LostRefund,
    OutsideRefunds,
    ProviderRefunds,
    Movements,
    LateMoney,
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
    RefundPending {},
    RefundFailed {
        failure: String,
    },
    Refunded {},
    /// The amount is the sum so far.
    RefundedOutside {
        refunded_minor: u64,
    },
    Dispute {
        status: DisputeStatus,
    },
    Fault {
        reason: String,
    },
    RefundResult(RefundResult),
    LostRefund(LostRefund),
    OutsideRefunds(OutsideRefunds),
    ProviderRefunds(ProviderRefunds),
    Movements(Movements),
    /// A void has found the money taken. It was refunded, unless there is a `failure`.
    LateMoney {
        #[serde(skip_serializing_if = "Option::is_none")]
        failure: Option<String>,
    },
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
            StepReport::RefundPending { .. } => Step::RefundPending,
            StepReport::RefundFailed { .. } => Step::RefundFailed,
            StepReport::Refunded { .. } => Step::Refunded,
            StepReport::RefundedOutside { .. } => Step::RefundedOutside,
            StepReport::Dispute { .. } => Step::Dispute,
            StepReport::Fault { .. } => Step::Fault,
            StepReport::RefundResult(_) => Step::RefundResult,
            StepReport::LostRefund(_) => Step::LostRefund,
            StepReport::OutsideRefunds(_) => Step::OutsideRefunds,
            StepReport::ProviderRefunds(_) => Step::ProviderRefunds,
            StepReport::Movements(_) => Step::Movements,
            StepReport::LateMoney { .. } => Step::LateMoney,
            StepReport::RetryUnfunded {} => Step::RetryUnfunded,
            StepReport::RefundLateMoney {} => Step::RefundLateMoney,
        }
    }
}

/// The state of one attempt of a refund that the ledger has requested.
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
    Pending,
    Done,
    Failed,
    KeyUsed,
}

/// A refund that a restore has lost.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LostRefund {
    pub refund_id: RefundId,
    pub reason: RefundReason,
    pub amounts: Vec<Option<u64>>,
}

/// The sum of the refunds that were made at the provider. `version` is the payment's, as in the next two types.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OutsideRefunds {
    pub version: u64,
    pub outside_minor: u64,
    pub failure: Option<String>,
}

/// The refunds that were made at the provider, oldest first, and the cost of disputes about a part.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ProviderRefunds {
    pub version: u64,
    pub refunds: Vec<ReportedBody>,
    pub disputed_minor: Option<u64>,
}

#[derive(Serialize, Deserialize)]
pub struct Movements {
    pub version: u64,
    pub report: ChargeReport,
}

/// A refund as the provider lists it.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = ReportedRefund)]
#[serde(rename_all = "camelCase")]
pub struct ReportedBody {
    /// The provider's id.
    pub id: String,
    pub amount_minor: u64,
    /// `pending`, `done`, or `failed` with `failure`.
    #[schema(value_type = String)]
    pub result: RepaymentState,
    pub failure: Option<String>,
}

impl From<ReportedBody> for ReportedRefund {
    fn from(ReportedBody { id, amount_minor, result, failure }: ReportedBody) -> ReportedRefund {
        let state = match result {
            RepaymentState::Pending => ReportedState::Pending,
            RepaymentState::Done => ReportedState::Done,
            RepaymentState::Failed => ReportedState::Failed(failure.unwrap_or_default()),
        };
        ReportedRefund { id, amount_minor, state }
    }
}
