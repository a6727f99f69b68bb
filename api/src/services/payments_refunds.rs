//! Partial refunds, by ticket or by amount, as the payments service reads and records them.

use holdfast_events::wire::journal::ChargeReport;
use holdfast_events::wire::refunds::{RefundChannel, RefundReason, RefundState};
use holdfast_ledger::command::{Command, RefundResult, ReportedRefund, ReportedState};
use holdfast_ledger::entities::{ChargeAccount, Order, OrderRefund, ProviderRequest};
use holdfast_ledger::id::{PaymentId, RefundId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::extract::body::JsonBody;
use crate::model::payments::ChargeBalance;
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
    /// Absent for `ledger`.
    #[serde(skip_serializing_if = "RefundChannel::is_ledger")]
    #[schema(value_type = Option<String>)]
    channel: RefundChannel,
    /// The provider's id of the refund that was made there for this one.
    #[serde(skip_serializing_if = "Option::is_none")]
    reference: Option<String>,
}

impl From<ChargeAccount> for ChargeBalance {
    fn from(account: ChargeAccount) -> ChargeBalance {
        let ChargeAccount {
            captured_minor, kept_minor, returned_minor, owed_minor, manual_minor, overpaid_minor, ..
        } = account;
        ChargeBalance { captured_minor, kept_minor, returned_minor, owed_minor, manual_minor, overpaid_minor }
    }
}

/// A refund as the provider lists it.
#[derive(Deserialize, ToSchema)]
#[schema(as = ReportedRefund)]
#[serde(rename_all = "camelCase")]
pub(super) struct ReportedBody {
    /// The provider's id.
    id: String,
    amount_minor: u64,
    /// `pending`, `done`, or `failed` with `failure`.
    #[schema(value_type = String)]
    result: ReportedName,
    failure: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum ReportedName {
    Pending,
    Done,
    Failed,
}

impl From<ReportedBody> for ReportedRefund {
    fn from(ReportedBody { id, amount_minor, result, failure }: ReportedBody) -> ReportedRefund {
        let state = match result {
            ReportedName::Pending => ReportedState::Pending,
            ReportedName::Done => ReportedState::Done,
            ReportedName::Failed => ReportedState::Failed(failure.unwrap_or_default()),
        };
        ReportedRefund { id, amount_minor, state }
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ProviderBody {
    version: u64,
    refunds: Vec<ReportedBody>,
    disputed_minor: Option<u64>,
}

impl RefundRow {
    /// The refund of the open `request` has that one's amounts.
    pub(super) fn new(
        (id, refund): &(RefundId, OrderRefund),
        order: &Order,
        request: Option<&ProviderRequest>,
    ) -> RefundRow {
        let amounts: Vec<Option<u64>> = match request.filter(|request| request.claim == *id) {
            Some(request) => request.amounts.clone(),
            None => order.lines.iter().map(|line| refund.amount_of(line.ticket)).collect(),
        };
        RefundRow {
            id: *id,
            status: refund.status.into(),
            reason: refund.reason.into(),
            attempt: refund.attempt,
            amount_minor: amounts.iter().flatten().sum(),
            amounts,
            untagged: refund.untagged,
            channel: refund.channel.into(),
            reference: refund.reference.clone(),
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

#[derive(Deserialize)]
struct MovementsBody {
    version: u64,
    report: ChargeReport,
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
        "provider-refunds" => {
            let ProviderBody { version, refunds, disputed_minor } = body.parse()?;
            let refunds = refunds.into_iter().map(Into::into).collect();
            Command::RecordProviderRefunds { payment, version, refunds, disputed_minor }
        }
        "movements" => {
            let MovementsBody { version, report } = body.parse()?;
            Command::RecordMovements { payment, version, report: Box::new(report.into()) }
        }
        _ => return Ok(None),
    }))
}
