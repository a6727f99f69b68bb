//! The ledger's list of lost charges: money that was captured after a backup, and that no order of the restored ledger
//! accounts for. The service refunds those that the ledger or an operator has marked for it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use holdfast_events::backoff::Backoff;
use holdfast_ledger::id::OrderId;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::time::Instant;
use tracing::{info, warn};

use super::provider::{ChargeStatus, Intent, PaymentProvider, ProviderError, Refund};
use super::reconcile::ROWS_MAX;
use crate::client::{RequestError, Signed};

const PATH: &str = "/api/services/lost-charges";
/// The delays between two attempts of a refund that has not arrived.
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(600));

/// A row of the list.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct LostCharge {
    intent_id: String,
    order_id: OrderId,
    status: Status,
}

#[derive(Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
enum Status {
    Open,
    Refunding,
    Refunded,
    Kept,
}

/// Returns the gauge of lost charges that are neither refunded nor kept by an operator.
pub(super) fn gauge() -> metrics::Gauge {
    metrics::gauge!("holdfast_payments_lost_charges")
}

/// Returns the idempotency key of a step for a charge without a payment.
pub(super) fn provider_key(order: OrderId, step: &str, intent_id: &str) -> String {
    format!("{order}:0:{step}:{intent_id}")
}

/// Reports a captured charge that no payment names. The ledger decides about it.
pub(super) async fn record(api: &Signed, order: OrderId, intent: &Intent) -> Result<(), RequestError> {
    let body = json!({
        "intentId": intent.id, "orderId": order, "amountMinor": intent.amount_minor, "currency": intent.currency,
    });
    api.post::<Value>(PATH, &body).await.map(drop)
}

/// Records that a charge was refunded, if it is a lost one.
pub(super) async fn record_refunded(api: &Signed, intent_id: &str) -> Result<(), RequestError> {
    match api.post::<Value>(&format!("{PATH}/{intent_id}/refunded"), &json!({})).await {
        Err(RequestError::Refused { status: 404 | 409, .. }) => Ok(()),
        recorded => recorded.map(drop),
    }
}

/// Returns the ids of the charges whose money an operator has decided to keep.
pub(super) async fn kept(api: &Signed) -> Result<BTreeSet<String>, RequestError> {
    let rows = api.pages::<LostCharge>(&format!("{PATH}?state=all"), ROWS_MAX).await?;
    Ok(rows.into_iter().filter(|row| row.status == Status::Kept).map(|row| row.intent_id).collect())
}

/// Carries out the refunds of lost charges.
#[derive(Default)]
pub(super) struct Refunds {
    /// The last delay and the next attempt of each refund that has not arrived.
    retries: BTreeMap<String, (Duration, Instant)>,
}

impl Refunds {
    /// Reads the unsettled charges, and requests the refunds that are due.
    pub(super) async fn poll(&mut self, api: &Signed, provider: &dyn PaymentProvider) -> Result<(), RequestError> {
        let rows = api.pages::<LostCharge>(PATH, ROWS_MAX).await?;
        gauge().set(rows.len() as f64);
        let earlier = std::mem::take(&mut self.retries);
        for LostCharge { intent_id, order_id, .. } in rows.into_iter().filter(|row| row.status == Status::Refunding) {
            let retry = earlier.get(&intent_id).copied();
            if let Some(retry) = retry.filter(|(_, due)| *due > Instant::now()) {
                self.retries.insert(intent_id, retry);
                continue;
            }
            match refund(provider, order_id, &intent_id).await {
                Ok(Refund::Arrived) => {
                    record_refunded(api, &intent_id).await?;
                    info!(intent = intent_id, order = %order_id, "a lost charge was refunded");
                    continue;
                }
                Ok(Refund::Pending) => {}
                Ok(Refund::Failed(why)) => warn!(intent = intent_id, why, "the refund of a lost charge has failed"),
                Err(why) => warn!(intent = intent_id, %why, "a lost charge cannot be refunded; retrying with backoff"),
            }
            let delay = BACKOFF.after(retry.map(|(delay, _)| delay));
            self.retries.insert(intent_id, (delay, Instant::now() + delay));
        }
        Ok(())
    }
}

async fn refund(provider: &dyn PaymentProvider, order: OrderId, intent_id: &str) -> Result<Refund, ProviderError> {
    match provider.refund(&provider_key(order, "refund", intent_id), intent_id).await {
        Ok(refund @ (Refund::Arrived | Refund::Pending)) => Ok(refund),
        // An operator may have refunded it at the provider.
        _ if provider.inspect(intent_id).await?.standing == ChargeStatus::Refunded => Ok(Refund::Arrived),
        failed => failed,
    }
}
