//! Retries refunds that the provider has rejected for lack of balance. It keeps only a card's refund waiting by itself.
//!
//! No event reports new money in the balance. So the smallest refund of each currency is tried, with a backoff. Once it
//! passes, the next one follows at once.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_events::backoff::Backoff;
use holdfast_events::wire::payments::steps::StepReport;
use holdfast_events::wire::refunds::RefundState;
use tokio::time::{Instant, sleep};
use tracing::warn;

use super::row::{PaymentRow, read_payment, report_step};
use super::saga::Saga;
use crate::client::{RequestError, Signed};

const BACKOFF: Backoff = Backoff::new(Duration::from_secs(2), Duration::from_secs(15 * 60));
/// A retry is read this often, and at most this many times, until it has a result.
const RESULT_INTERVAL: Duration = Duration::from_millis(100);
const RESULT_READS_MAX: usize = 50;
/// The refunds of one poll, so that failed captures get their turn too.
const RETRIES_MAX: usize = 100;

#[derive(Default)]
pub(super) struct UnfundedRefunds {
    /// For each currency whose balance was too low, the last delay and the time of the next attempt.
    backoffs: BTreeMap<String, (Duration, Instant)>,
}

impl UnfundedRefunds {
    /// Returns the time until the next attempt, or `interval` if that is shorter.
    pub fn next_poll(&self, interval: Duration) -> Duration {
        let delays = self.backoffs.values().map(|(_, due)| due.saturating_duration_since(Instant::now()));
        delays.fold(interval, Duration::min).max(RESULT_INTERVAL)
    }

    /// Retries the refunds of these payments that are due.
    pub async fn retry(&mut self, api: &Signed, saga: &Saga, rows: &[PaymentRow]) {
        let is_own = |row: &&PaymentRow| row.unfunded_minor().is_some() && saga.other_owner_among(row.id).is_none();
        let mut rows: Vec<&PaymentRow> = rows.iter().filter(is_own).collect();
        rows.sort_by_key(|row| row.unfunded_minor());
        self.backoffs.retain(|currency, _| rows.iter().any(|row| row.currency == *currency));
        let mut retries = 0;
        for row in rows {
            let backoff = self.backoffs.get(&row.currency).copied();
            if retries == RETRIES_MAX || backoff.is_some_and(|(_, due)| due > Instant::now()) {
                continue;
            }
            retries += 1;
            let passed = passes(api, saga, row).await;
            if let Err(error) = &passed {
                warn!(payment = %row.id, %error, "a refund that waits for the balance was not retried");
            }
            if passed == Ok(true) {
                self.backoffs.remove(&row.currency);
            } else {
                let delay = BACKOFF.after(backoff.map(|(delay, _)| delay));
                self.backoffs.insert(row.currency.clone(), (delay, Instant::now() + delay));
            }
        }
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
