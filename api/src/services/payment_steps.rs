//! Reads the steps that the payments service reports, and turns them into commands.

use holdfast_events::wire::named;
use holdfast_events::wire::payments::steps::{self, Movements, ResultName, Step, StepReport};
use holdfast_ledger::command::{ChargeReport, Command, RefundResult};
use holdfast_ledger::entities::{Fence, LateMoney};
use holdfast_ledger::id::PaymentId;

use crate::extract::body::JsonBody;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, Raw, request};

request! {
    /// The details of a step. `intent` has `intentId`, `action` has `url`, and `authorized` has `fence` and optionally
    /// `intentId`, which is recorded first if the ledger lacks it. `declined` and `capture-failed` have `failure`, and
    /// `fault` has `reason`. `refund-result` has `refundId`, `attempt`, `result` (always `failed`) and `failure`.
    /// `movements` has the payment's `version`, and a `report` with the charge's `refunds` and `disputes`.
    #[schema(as = PaymentRecord)]
    pub(super) struct RecordBody<'a> {
        #[serde(rename = "intentId")]
        intent_id: Option<String>,
        url: Option<String>,
        fence: Option<String>,
        failure: Option<String>,
        reason: Option<String>,
    }
}

pub(super) fn fence_text(fence: Fence) -> String {
    format!("{}.{}", fence.index, fence.ordinal)
}

fn parse_fence(text: &str) -> Option<Fence> {
    let (index, ordinal) = text.split_once('.')?;
    Some(Fence { index: index.parse().ok()?, ordinal: ordinal.parse().ok()? })
}

fn invalid(field: &'static str) -> ApiError {
    ApiError::bad_field(field, "invalid", "Invalid value")
}

/// Reads the step with this name. Steps with a body of their own report errors about it as a whole, and the others name
/// the invalid member.
pub(super) fn read(name: &str, body: &JsonBody) -> Result<StepReport, ApiError> {
    let members = || body.parse::<RecordBody>();
    let text = |raw: Raw<'_>, field| fields::text(raw).map(String::from).ok_or_else(|| invalid(field));
    // A service takes 404 for a payment that has changed, and would not log it.
    let unknown =
        || ApiError::bad_field("step", "invalid", "Unknown step. Run the payments service of the node's release");
    let step: Step = named(name).ok_or_else(unknown)?;
    Ok(match step {
        Step::Intent => StepReport::Intent { intent_id: text(members()?.intent_id, "intentId")? },
        Step::Action => StepReport::Action { url: text(members()?.url, "url")? },
        Step::Authorized => {
            let RecordBody { fence, intent_id, .. } = members()?;
            StepReport::Authorized {
                fence: text(fence, "fence")?,
                intent_id: fields::text(intent_id).map(String::from),
            }
        }
        Step::Declined => StepReport::Declined { failure: text(members()?.failure, "failure")? },
        Step::Captured => members().map(|_| StepReport::Captured {})?,
        Step::CaptureFailed => StepReport::CaptureFailed { failure: text(members()?.failure, "failure")? },
        Step::RetryCapture => members().map(|_| StepReport::RetryCapture {})?,
        Step::AuthorizationCancelled => members().map(|_| StepReport::AuthorizationCancelled {})?,
        Step::Voided => members().map(|_| StepReport::Voided {})?,
        Step::Fault => StepReport::Fault { reason: text(members()?.reason, "reason")? },
        Step::RefundLateMoney => members().map(|_| StepReport::RefundLateMoney {})?,
        Step::RetryUnfunded => members().map(|_| StepReport::RetryUnfunded {})?,
        Step::RefundResult => StepReport::RefundResult(body.parse()?),
        Step::Movements => StepReport::Movements(body.parse()?),
    })
}

/// Returns the command that records a step.
pub(super) fn command(payment: PaymentId, report: StepReport) -> Result<Command, ApiError> {
    Ok(match report {
        StepReport::Intent { intent_id } => Command::RecordIntent { payment, intent_id },
        StepReport::Action { url } => Command::RecordAction { payment, url: url.into() },
        StepReport::Authorized { fence, intent_id } => {
            let fence = parse_fence(&fence).ok_or_else(|| invalid("fence"))?;
            match intent_id {
                // A restore can lose the record of a charge while the provider authorises it, and without that record
                // nobody could capture or void it.
                Some(intent_id) => {
                    Command::RecordAuthorizedCharge { payment, fence, intent_id, tagged: Default::default() }
                }
                None => Command::RecordAuthorized { payment, fence },
            }
        }
        StepReport::Declined { failure } => Command::RecordDeclined { payment, failure },
        StepReport::Captured {} => Command::RecordCaptured { payment },
        StepReport::CaptureFailed { failure } => Command::RecordCaptureFailed { payment, failure },
        StepReport::RetryCapture {} => Command::RetryCapture { payment },
        StepReport::AuthorizationCancelled {} => Command::RecordAuthorizationCancelled { payment },
        StepReport::Voided {} => Command::RecordVoided { payment },
        StepReport::RefundLateMoney {} => {
            Command::RecordLateMoney { payment, late: LateMoney::Refunding, tagged: Default::default() }
        }
        StepReport::RetryUnfunded {} => Command::RetryUnfundedRefund { payment, tagged: Default::default() },
        StepReport::Fault { reason } => Command::RecordFault { payment, reason },
        StepReport::RefundResult(steps::RefundResult {
            refund_id: refund,
            attempt,
            result: ResultName::Failed,
            failure,
        }) => {
            let result = RefundResult::Failed(failure.unwrap_or_default());
            Command::RecordRefundResult { payment, refund, attempt, result }
        }
        StepReport::Movements(Movements { version, report }) => {
            let tagged = report.tagged();
            Command::RecordMovements { payment, version, report: Box::new(ChargeReport { tagged, ..report.into() }) }
        }
    })
}
