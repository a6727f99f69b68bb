//! The backoff of refunds that the provider has rejected for lack of balance.
//!
//! No event reports new money in the balance. So the smallest refund of each currency is tried, with a backoff. Once it
//! passes, the next one follows at once.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_events::backoff::Backoff;
use tokio::time::Instant;

const BACKOFF: Backoff = Backoff::new(Duration::from_secs(2), Duration::from_secs(15 * 60));
/// The refunds of one poll, so that other work gets its turn too.
const RETRIES_MAX: usize = 100;

/// A refund that waits for the balance.
pub(super) struct Unfunded<'a, T> {
    pub row: &'a T,
    pub currency: &'a str,
    pub amount_minor: u64,
}

/// For each currency whose balance was too low, the last delay and the time of the next attempt.
#[derive(Default)]
pub(super) struct BalanceBackoff(BTreeMap<String, (Duration, Instant)>);

impl BalanceBackoff {
    /// Returns the time until the next attempt, or `interval` if that is shorter.
    pub fn next_attempt(&self, interval: Duration) -> Duration {
        self.0.values().map(|(_, due)| due.saturating_duration_since(Instant::now())).fold(interval, Duration::min)
    }

    /// Retries the refunds that are due. `passes` retries one, and returns whether it no longer waits for the balance.
    pub async fn retry<'a, T, F: Future<Output = bool>>(
        &mut self,
        mut refunds: Vec<Unfunded<'a, T>>,
        passes: impl Fn(&'a T) -> F,
    ) {
        refunds.sort_by_key(|refund| refund.amount_minor);
        self.0.retain(|currency, _| refunds.iter().any(|refund| refund.currency == currency));
        let mut retries = 0;
        for Unfunded { row, currency, .. } in refunds {
            let backoff = self.0.get(currency).copied();
            if retries == RETRIES_MAX || backoff.is_some_and(|(_, due)| due > Instant::now()) {
                continue;
            }
            retries += 1;
            if passes(row).await {
                self.0.remove(currency);
            } else {
                let delay = BACKOFF.after(backoff.map(|(delay, _)| delay));
                self.0.insert(currency.into(), (delay, Instant::now() + delay));
            }
        }
    }
}
