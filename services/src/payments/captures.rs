//! Retries captures that the provider has rejected while it holds the money, until the authorisation ends.
//!
//! The ledger lists the payments that need attention, with the number and the time of the attempts. So any instance of
//! the service can make the next attempt, and none keeps state. Each attempt has a separate key at the provider.
//! The same list has the [refunds that wait for the balance](super::unfunded).

use std::sync::Arc;
use std::time::Duration;

use holdfast_events::backoff::Backoff;
use holdfast_events::wire::name;
use holdfast_events::wire::payments::steps::StepReport;
use holdfast_events::wire::types::PaymentStatus;
use tokio::time::sleep;
use tracing::{info, warn};

use super::provider::{ChargeStatus, PaymentProvider};
use super::row::{PaymentRow, report_step};
use super::saga::Saga;
use super::unfunded::UnfundedRefunds;
use crate::client::Signed;

/// The interval between two polls of the ledger's list.
const INTERVAL: Duration = Duration::from_secs(5);
/// The delays after rejections, in ledger time.
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(5), Duration::from_secs(3_600));
/// Payments in one poll. The others have their turn when these are settled.
const NEEDING_ATTENTION_MAX: usize = 10_000;

/// Retries failed captures.
pub struct FailedCaptures {
    pub api: Signed,
    pub provider: Arc<dyn PaymentProvider>,
    pub saga: Saga,
}

/// Returns whether it is time for the next attempt.
fn is_due(row: &PaymentRow) -> bool {
    row.status == PaymentStatus::CaptureFailed && Duration::from_millis(row.idle_ms) >= BACKOFF.delay(row.tries.into())
}

impl FailedCaptures {
    /// Polls until the returned future is dropped.
    pub async fn run(self) {
        let mut unfunded = UnfundedRefunds::default();
        loop {
            sleep(unfunded.next_poll(INTERVAL)).await;
            // If the ledger cannot be read, the saga reports it.
            let path = "/api/services/payments?state=troubled";
            let rows = self.api.pages::<PaymentRow>(path, NEEDING_ATTENTION_MAX).await.unwrap_or_default();
            for row in rows.iter().filter(|row| is_due(row)) {
                self.retry(row).await;
            }
            unfunded.retry(&self.api, &self.saga, &rows).await;
        }
    }

    /// Decides about a failed capture by the state of its charge.
    async fn retry(&self, row: &PaymentRow) {
        let Some(intent_id) = &row.intent_id else { return };
        let Ok(intent) = self.provider.inspect(intent_id).await else { return };
        let report = match intent.standing {
            ChargeStatus::Held => StepReport::RetryCapture {},
            ChargeStatus::Captured | ChargeStatus::Refunded => StepReport::Captured {},
            ChargeStatus::Voided | ChargeStatus::Declined => StepReport::AuthorizationCancelled {},
            ChargeStatus::Created | ChargeStatus::Waits | ChargeStatus::Processing => return,
        };
        let (payment, order) = (row.id, row.order_id);
        let what = name(report.step());
        match report_step(&self.api, payment, &report).await {
            Ok(_) => info!(%payment, %order, tries = row.tries, what, "a capture that had failed continues"),
            Err(error) => warn!(%payment, %order, what, %error, "a capture that had failed cannot continue yet"),
        }
        self.saga.wake(payment);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::row;

    #[test]
    fn tries_grow_rarer_up_to_an_hour() {
        let failed = |tries, idle_ms| {
            is_due(&PaymentRow { status: PaymentStatus::CaptureFailed, tries, idle_ms, ..row::requested(1) })
        };
        for (tries, backoff_ms) in [(0, 5_000), (1, 10_000), (5, 160_000), (10, 3_600_000), (u32::MAX, 3_600_000)] {
            assert!(!failed(tries, backoff_ms - 1) && failed(tries, backoff_ms), "{tries}");
        }
        assert!(!is_due(&PaymentRow { idle_ms: u64::MAX, ..row::requested(1) }), "it has not failed");
    }
}
