//! Late money in a cluster below version 10. The service refunds it as part of the void, and reports the result.

use holdfast_events::wire::payments::steps::StepReport;
use tracing::warn;

use crate::client::{RequestError, Signed};
use crate::payments::provider::{ChargeStatus, Intent, PaymentProvider, ProviderError, Refund, cut};
use crate::payments::row::{PaymentRow, report_step};
use crate::payments::step_error::StepError;
use crate::versions::Versioned;

/// Refunds the money that a void has found taken, and ends its payment. Also returns whether the refund has failed, so
/// that the caller has to list a lost charge.
pub(in crate::payments) async fn refund(
    api: &Signed,
    provider: &dyn PaymentProvider,
    row: &PaymentRow,
    intent: &Intent,
    key: &str,
) -> Result<(PaymentRow, bool), StepError> {
    let state = match intent.standing {
        ChargeStatus::Refunded => Ok(Refund::Arrived),
        _ => provider.refund(key, &intent.id).await,
    };
    let failure = match state {
        Ok(Refund::Arrived) => None,
        Ok(Refund::Pending) => return Err(StepError::Waits),
        Ok(Refund::Failed(why)) => Some(why),
        Err(ProviderError::Refused(why) | ProviderError::Declined(why)) if intent.disputed => Some(why),
        Err(error) => return Err(error.into()),
    };
    if let Some(why) = &failure {
        if !row.has_refund_records() {
            return Err(StepError::Fault(format!("a charge without an order cannot be given back: {why}")));
        }
        warn!(payment = %row.id, order = %row.order_id, %why,
            "a charge without an order cannot be given back: an operator has to look");
    }
    let report = match row.takes_late_money() {
        true => StepReport::LateMoney { failure: failure.as_deref().map(|why| cut(why).into()) },
        false => StepReport::Voided {},
    };
    Ok((report_step(api, row.id, &report).await?, failure.is_some()))
}

/// Returns whether the ledger knows of the money, and the buyer has it back. It is then no lost charge.
pub(in crate::payments) fn is_settled(row: &PaymentRow, intent: &Intent) -> bool {
    intent.standing == ChargeStatus::Refunded && row.late_money_refunded.is_some() && !intent.disputed
}

/// Reports that the refund has failed after all, or was repeated. Returns `false` if that must be retried.
pub(in crate::payments) async fn follow(api: &Signed, row: &PaymentRow, intent: &Intent) -> bool {
    let is_refunded = intent.standing == ChargeStatus::Refunded;
    if row.late_money_refunded != Some(!is_refunded) {
        return true;
    }
    let report = StepReport::LateMoney { failure: (!is_refunded).then(|| "refund_failed".into()) };
    !matches!(report_step(api, row.id, &report).await, Err(RequestError::Unreachable(_)))
}
