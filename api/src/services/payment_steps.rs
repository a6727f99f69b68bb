//! Reads the steps that the payments service reports, and turns them into commands.

use holdfast_events::wire::named;
use holdfast_events::wire::payments::steps::{
    self, LostRefund, Movements, OutsideRefunds, ProviderRefunds, ResultName, Step, StepReport,
};
use holdfast_ledger::command::{ChargeReport, Command, RefundResult};
use holdfast_ledger::entities::{Fence, LateMoney};
use holdfast_ledger::id::PaymentId;
use serde::Deserialize;
use utoipa::ToSchema;

use crate::extract::body::JsonBody;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, Raw};

/// The details of a step. `intent` has `intentId`, `action` has `url`, and `authorized` has `fence` and optionally
/// `intentId`, which is recorded first if the ledger lacks it. `declined`, `capture-failed` and `refund-failed` have
/// `failure`. `refunded-outside` has `refundedMinor`, the sum so far.
/// `dispute` has `status`, and `fault` has `reason`. `refund-result` has `refundId`, `attempt`, `result` (`pending`,
/// `done`, `failed` with `failure`, or `key_used`). `lost-refund` has `refundId`, `reason` and `amounts`.
/// `outside-refunds` has the payment's `version`, `outsideMinor`, and `failure` if one of them failed.
/// `provider-refunds` has the payment's `version`, `refunds` (each with `id`, `amountMinor`, `result` and `failure`,
/// oldest first), and optionally `disputedMinor`, the cost of disputes about a part.
/// `late-money` has `failure` if the money could not be refunded. `movements` has the payment's `version`, and a `report` with the charge's `refunds` and `disputes`.
#[derive(Deserialize, ToSchema)]
#[schema(as = PaymentRecord)]
pub(super) struct RecordBody<'a> {
    #[serde(borrow, rename = "intentId")]
    #[schema(value_type = Option<String>)]
    intent_id: Raw<'a>,
    #[schema(value_type = Option<String>)]
    url: Raw<'a>,
    #[schema(value_type = Option<String>)]
    fence: Raw<'a>,
    #[schema(value_type = Option<String>)]
    failure: Raw<'a>,
    #[serde(borrow, rename = "refundedMinor")]
    #[schema(value_type = Option<u64>)]
    refunded_minor: Raw<'a>,
    #[schema(value_type = Option<String>)]
    status: Raw<'a>,
    #[schema(value_type = Option<String>)]
    reason: Raw<'a>,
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
    let Some(step) = named(name) else { return members().and(Err(ApiError::not_found("not_found"))) };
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
        Step::RefundPending => members().map(|_| StepReport::RefundPending {})?,
        Step::RefundFailed => StepReport::RefundFailed { failure: text(members()?.failure, "failure")? },
        Step::Refunded => members().map(|_| StepReport::Refunded {})?,
        Step::RefundedOutside => {
            let sum = fields::unsigned(members()?.refunded_minor);
            StepReport::RefundedOutside { refunded_minor: sum.ok_or_else(|| invalid("refundedMinor"))? }
        }
        Step::Dispute => {
            let unknown = || ApiError::bad_field("status", "invalid", "status must be opened, won or lost");
            let status = fields::text(members()?.status).and_then(|name| named(&name));
            StepReport::Dispute { status: status.ok_or_else(unknown)? }
        }
        Step::Fault => StepReport::Fault { reason: text(members()?.reason, "reason")? },
        Step::LateMoney => StepReport::LateMoney { failure: fields::text(members()?.failure).map(String::from) },
        Step::RefundLateMoney => members().map(|_| StepReport::RefundLateMoney {})?,
        Step::RetryUnfunded => members().map(|_| StepReport::RetryUnfunded {})?,
        Step::RefundResult => StepReport::RefundResult(body.parse()?),
        Step::LostRefund => StepReport::LostRefund(body.parse()?),
        Step::OutsideRefunds => StepReport::OutsideRefunds(body.parse()?),
        Step::ProviderRefunds => StepReport::ProviderRefunds(body.parse()?),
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
        StepReport::LateMoney { failure } => {
            let late = failure.map_or(LateMoney::Refunded, LateMoney::Kept);
            Command::RecordLateMoney { payment, late, tagged: Default::default() }
        }
        StepReport::RefundLateMoney {} => {
            Command::RecordLateMoney { payment, late: LateMoney::Refunding, tagged: Default::default() }
        }
        StepReport::RetryUnfunded {} => Command::RetryUnfundedRefund { payment, tagged: Default::default() },
        StepReport::RefundPending {} => Command::RecordRefundPending { payment },
        StepReport::RefundFailed { failure } => Command::RecordRefundFailed { payment, failure },
        StepReport::Refunded {} => Command::RecordRefunded { payment },
        StepReport::RefundedOutside { refunded_minor } => {
            Command::RecordExternalRefund { payment, amount_refunded_minor: refunded_minor }
        }
        StepReport::Dispute { status } => Command::RecordDispute { payment, status: status.into() },
        StepReport::Fault { reason } => Command::RecordFault { payment, reason },
        StepReport::RefundResult(steps::RefundResult { refund_id: refund, attempt, result, failure }) => {
            let result = match result {
                ResultName::Pending => RefundResult::Pending,
                ResultName::Done => RefundResult::Done,
                ResultName::Failed => RefundResult::Failed(failure.unwrap_or_default()),
                ResultName::KeyUsed => RefundResult::KeyUsed,
            };
            Command::RecordRefundResult { payment, refund, attempt, result }
        }
        StepReport::LostRefund(LostRefund { refund_id: refund, reason, amounts }) => {
            Command::RecordLostRefund { payment, refund, reason: reason.into(), amounts }
        }
        StepReport::OutsideRefunds(OutsideRefunds { version, outside_minor, failure }) => {
            Command::RecordOutsideRefunds { payment, version, outside_minor, failure }
        }
        StepReport::ProviderRefunds(ProviderRefunds { version, refunds, disputed_minor }) => {
            let refunds = refunds.into_iter().map(Into::into).collect();
            Command::RecordProviderRefunds { payment, version, refunds, disputed_minor }
        }
        StepReport::Movements(Movements { version, report }) => {
            let tagged = report.tagged();
            Command::RecordMovements { payment, version, report: Box::new(ChargeReport { tagged, ..report.into() }) }
        }
    })
}
