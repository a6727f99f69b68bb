//! The backoff of each payment before its next step. It grows while nothing changes.
//!
//! A change in the ledger ends a backoff, and so does a webhook. The more 3-D Secure challenges are pending, the longer
//! each of their payments backs off. So hundreds cost the provider no more than a few requests a second.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use holdfast_events::backoff::Backoff;
use holdfast_events::wire::types::PaymentStep;
use holdfast_ledger::id::{PaymentId, RefundId};
use tokio::time::Instant;

use super::row::PaymentRow;

/// Payments that are tracked. Any further one is retried at the next sweep.
const PAYMENTS_MAX: usize = 100_000;

/// The lengths of the backoffs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BackoffSettings {
    /// The first backoff after a step. It doubles while nothing changes.
    pub first: Duration,
    /// The longest backoff after a step that timed out or was rejected.
    pub longest: Duration,
    /// The longest interval between two polls of a charge whose authorisation is pending.
    pub waiting: Duration,
    /// The longest interval between two polls of a refund that is pending, which can take days.
    pub pending_refund: Duration,
    /// Added to both for each payment that waits so.
    pub each_waiting: Duration,
    /// The longest backoff of a transfer to a seller.
    pub transfer: Duration,
    /// The longest backoff of a lost charge's refund that has not arrived.
    pub lost_refund: Duration,
}

impl Default for BackoffSettings {
    fn default() -> BackoffSettings {
        BackoffSettings {
            first: Duration::from_millis(500),
            longest: Duration::from_secs(15),
            waiting: Duration::from_secs(30),
            pending_refund: Duration::from_secs(600),
            each_waiting: Duration::from_millis(500),
            transfer: Duration::from_secs(900),
            lost_refund: Duration::from_secs(600),
        }
    }
}

impl BackoffSettings {
    /// Returns the settings of a service that gets webhooks. They report the end of a pending refund, and Stripe allows
    /// an idle account only 10,000 reads a month (<https://docs.stripe.com/rate-limits>).
    pub fn with_webhooks() -> BackoffSettings {
        BackoffSettings { pending_refund: Duration::from_secs(24 * 3_600), ..BackoffSettings::default() }
    }
}

/// Why a payment backs off.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cause {
    /// The buyer, the issuer or the provider decides when the payment continues.
    Waits,
    /// The step timed out, or was rejected.
    Failed,
}

/// The part of a payment that decides about its next step: the step, whether the order waits, how often it was retried,
/// and the current refund.
type State = (Option<PaymentStep>, bool, u32, Option<RefundId>);

struct Entry {
    intent_id: Option<String>,
    state: State,
    cause: Cause,
    pause: Duration,
    until: Instant,
}

/// The payments that back off.
pub struct Backoffs {
    pauses: BackoffSettings,
    entries: Mutex<BTreeMap<PaymentId, Entry>>,
}

fn state_of(row: &PaymentRow) -> State {
    (row.step(), row.is_awaited(), row.tries, row.current_refund().map(|refund| refund.id))
}

impl Backoffs {
    pub fn new(pauses: BackoffSettings) -> Backoffs {
        Backoffs { pauses, entries: Mutex::default() }
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<PaymentId, Entry>> {
        self.entries.lock().expect("no panic while the backoffs are locked")
    }

    /// Returns whether the payment's next step is due. If another worker has started a 3-D Secure challenge, the
    /// payment backs off first.
    pub fn is_due(&self, row: &PaymentRow) -> bool {
        let state = state_of(row);
        let is_known = match self.lock().get(&row.id) {
            Some(entry) if entry.state == state => return entry.until <= Instant::now(),
            known => known.is_some(),
        };
        if !is_known && row.action_url.is_some() && row.is_awaited() {
            self.begin(row, Cause::Waits);
            return false;
        }
        true
    }

    /// Starts a backoff, twice as long as the last one if nothing has changed since.
    pub fn begin(&self, row: &PaymentRow, cause: Cause) {
        let BackoffSettings { first, longest, waiting, pending_refund, each_waiting, .. } = self.pauses;
        let state = state_of(row);
        let mut entries = self.lock();
        let last = entries.get(&row.id).filter(|entry| entry.state == state && entry.cause == cause);
        let (max, spread) = match cause {
            Cause::Failed => (longest, Duration::ZERO),
            Cause::Waits => {
                let others = entries.values().filter(|entry| entry.cause == Cause::Waits).count();
                let max = if row.step() == Some(PaymentStep::Refund) { pending_refund } else { waiting };
                (max, each_waiting * u32::try_from(others).unwrap_or(u32::MAX))
            }
        };
        let pause = Backoff::new(first, max).after(last.map(|entry| entry.pause));
        if entries.len() < PAYMENTS_MAX || entries.contains_key(&row.id) {
            entries.insert(
                row.id,
                Entry { intent_id: row.intent_id.clone(), state, cause, pause, until: Instant::now() + pause + spread },
            );
        }
    }

    pub fn contains(&self, payment: PaymentId) -> bool {
        self.lock().contains_key(&payment)
    }

    /// Returns the payment that backs off with this charge.
    pub fn with_charge(&self, intent_id: &str) -> Option<PaymentId> {
        self.lock().iter().find(|(_, entry)| entry.intent_id.as_deref() == Some(intent_id)).map(|(id, _)| *id)
    }

    /// Makes the payment due now. Its next backoff still doubles.
    pub fn end(&self, payment: PaymentId) {
        if let Some(entry) = self.lock().get_mut(&payment) {
            entry.until = Instant::now();
        }
    }

    /// Forgets the payments that are not open any more.
    pub fn keep(&self, open: &BTreeSet<PaymentId>) {
        self.lock().retain(|payment, _| open.contains(payment));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::row;
    use holdfast_events::wire::types::OrderStatus;

    #[tokio::test(start_paused = true)]
    async fn backoffs_double_until_something_changes() {
        let backoffs = Backoffs::new(BackoffSettings::default());
        let requested = row::requested(1);
        assert!(backoffs.is_due(&requested));
        for seconds in [0.5, 1.0, 2.0, 4.0, 8.0, 15.0, 15.0] {
            backoffs.begin(&requested, Cause::Failed);
            tokio::time::advance(Duration::from_secs_f64(seconds - 0.01)).await;
            assert!(!backoffs.is_due(&requested), "{seconds}");
            tokio::time::advance(Duration::from_millis(10)).await;
            assert!(backoffs.is_due(&requested), "{seconds}");
        }
        backoffs.begin(&requested, Cause::Failed);
        assert!(backoffs.is_due(&PaymentRow { order_status: OrderStatus::Cancelled, ..requested.clone() }));
        assert!(backoffs.is_due(&PaymentRow { tries: 1, ..requested.clone() }));
        backoffs.end(requested.id);
        assert!(backoffs.is_due(&requested));
    }

    #[tokio::test(start_paused = true)]
    async fn with_webhooks_a_pending_refund_ends_up_polled_once_a_day() {
        let backoffs = Backoffs::new(BackoffSettings::with_webhooks());
        let (pending, mut polls) = (PaymentRow { next: Some(PaymentStep::Refund), ..row::requested(1) }, 0);
        for _minute in 0..30 * 24 * 60 {
            if backoffs.is_due(&pending) {
                backoffs.begin(&pending, Cause::Waits);
                polls += 1;
            }
            tokio::time::advance(Duration::from_secs(60)).await;
        }
        assert!((30..50).contains(&polls), "{polls} polls in 30 days");
    }

    #[tokio::test(start_paused = true)]
    async fn five_hundred_pending_challenges_cost_two_polls_per_second() {
        let backoffs = Backoffs::new(BackoffSettings::default());
        let challenged = |number| PaymentRow { action_url: Some("https://bank".into()), ..row::requested(number) };
        let buyers: Vec<_> = (0..500).map(challenged).collect();
        let mut polls = 0;
        for _ in 0..600 {
            for buyer in buyers.iter().filter(|buyer| backoffs.is_due(buyer)) {
                backoffs.begin(buyer, Cause::Waits);
                polls += 1;
            }
            tokio::time::advance(Duration::from_secs(1)).await;
        }
        assert!((500..=1_800).contains(&polls), "{polls} polls in ten minutes");
    }
}
