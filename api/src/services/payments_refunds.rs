//! Partial refunds, by ticket or by amount, as the payments service reads and records them.

use holdfast_events::wire::refunds::{RefundReason, RefundState};
use holdfast_ledger::command::{Command, RefundResult};
use holdfast_ledger::entities::{Order, OrderRefund};
use holdfast_ledger::id::{PaymentId, RefundId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::extract::body::JsonBody;
use crate::wire::error::ApiError;
use crate::wire::shapes::EntityId;

/// One refund of a payment.
#[derive(Serialize, ToSchema)]
#[schema(as = ServiceRefund)]
#[serde(rename_all = "camelCase")]
pub(super) struct RefundRow {
    #[schema(value_type = EntityId)]
    id: RefundId,
    /// The service acts on the one that is `requested` or `pending`.
    #[schema(value_type = String)]
    status: RefundState,
    #[schema(value_type = String)]
    reason: RefundReason,
    /// Part of the provider's idempotency key.
    attempt: u32,
    amount_minor: u64,
    /// One for each line of the order; `null` for a line that the refund does not concern.
    amounts: Vec<Option<u64>>,
    /// Whether it was made by an older service that does not support refund ids.
    untagged: bool,
}

impl RefundRow {
    pub(super) fn new((id, refund): &(RefundId, OrderRefund), order: &Order) -> RefundRow {
        RefundRow {
            id: *id,
            status: refund.status.into(),
            reason: refund.reason.into(),
            attempt: refund.attempt,
            amount_minor: refund.amount_minor(),
            amounts: order.lines.iter().map(|line| refund.amount_of(line.ticket)).collect(),
            untagged: refund.untagged,
        }
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ResultBody {
    refund_id: RefundId,
    attempt: u32,
    result: ResultName,
    failure: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum ResultName {
    Pending,
    Done,
    Failed,
    KeyUsed,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct LostBody {
    refund_id: RefundId,
    reason: RefundReason,
    amounts: Vec<Option<u64>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct OutsideBody {
    version: u64,
    outside_minor: u64,
    failure: Option<String>,
}

/// Returns the command of a step about refunds with ids; `None` for any other step.
pub(super) fn command(payment: PaymentId, step: &str, body: &JsonBody) -> Result<Option<Command>, ApiError> {
    Ok(Some(match step {
        "refund-result" => {
            let ResultBody { refund_id: refund, attempt, result, failure } = body.parse()?;
            let result = match result {
                ResultName::Pending => RefundResult::Pending,
                ResultName::Done => RefundResult::Done,
                ResultName::Failed => RefundResult::Failed(failure.unwrap_or_default()),
                ResultName::KeyUsed => RefundResult::KeyUsed,
            };
            Command::RecordRefundResult { payment, refund, attempt, result }
        }
        "lost-refund" => {
            let LostBody { refund_id: refund, reason, amounts } = body.parse()?;
            Command::RecordLostRefund { payment, refund, reason: reason.into(), amounts }
        }
        "outside-refunds" => {
            let OutsideBody { version, outside_minor, failure } = body.parse()?;
            Command::RecordOutsideRefunds { payment, version, outside_minor, failure }
        }
        _ => return Ok(None),
    }))
}
