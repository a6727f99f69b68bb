//! Retries refunds that the provider has rejected for lack of balance. It keeps only a card's refund waiting by itself.

use std::time::Duration;

use holdfast_events::wire::payments::steps::StepReport;
use holdfast_events::wire::refunds::RefundState;
use tokio::time::sleep;
use tracing::warn;

use super::balance_backoff::{BalanceBackoff, Unfunded};
use super::row::{PaymentRow, read_payment, report_step};
use super::saga::Saga;
use crate::client::{RequestError, Signed};

/// A retry is read this often, and at most this many times, until it has a result.
const RESULT_INTERVAL: Duration = Duration::from_millis(100);
const RESULT_READS_MAX: usize = 50;

#[derive(Default)]
pub(super) struct UnfundedRefunds(BalanceBackoff);

impl UnfundedRefunds {
    /// Returns the time until the next attempt, or `interval` if that is shorter.
    pub fn next_poll(&self, interval: Duration) -> Duration {
        self.0.next_attempt(interval).max(RESULT_INTERVAL)
    }

    /// Retries the refunds of these payments that are due.
    pub async fn retry(&mut self, api: &Signed, saga: &Saga, rows: &[PaymentRow]) {
        let unfunded = rows
            .iter()
            .filter(|row| saga.other_owner_among(row.id).is_none())
            .filter_map(|row| Some(Unfunded { row, currency: &row.currency, amount_minor: row.unfunded_minor()? }))
            .collect();
        let retried = self.0.retry(unfunded, |row| async move {
            passes(api, saga, row).await.unwrap_or_else(|error| {
                warn!(payment = %row.id, %error, "a refund that waits for the balance was not retried");
                false
            })
        });
        retried.await;
    }
}

/// Retries a refund under a new key. Returns whether it no longer waits for the balance.
async fn passes(api: &Signed, saga: &Saga, row: &PaymentRow) -> Result<bool, RequestError> {
    let mut row = report_step(api, row.id, &StepReport::RetryUnfunded {}).await?;
    for _ in 0..RESULT_READS_MAX {
        if row.refunds.iter().all(|refund| refund.status != RefundState::Requested) {
            break;
        }
        saga.drive(row.id).await;
        sleep(RESULT_INTERVAL).await;
        row = read_payment(api, row.id).await?;
    }
    Ok(row.unfunded_minor().is_none())
}
