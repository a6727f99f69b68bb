//! Payments that rest before their next step, each with a pause that grows while nothing changes.
//!
//! A change in the ledger ends a rest, and so does a webhook. The more buyers are at their banks, the longer each of
//! their payments rests. So hundreds cost the provider no more than a few requests a second.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use holdfast_events::backoff::Backoff;
use holdfast_events::wire::types::PaymentStep;
use holdfast_ledger::id::{PaymentId, RefundId};
use tokio::time::Instant;

use super::row::PaymentRow;

/// Payments that are remembered. Beyond that, one that should rest is taken up at the next look.
const RESTS_MAX: usize = 100_000;

/// How long payments rest.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Pauses {
    /// The first pause after a step. It doubles while nothing changes.
    pub first: Duration,
    /// The longest pause after a step that was not answered or was refused.
    pub longest: Duration,
    /// The longest pause between two looks at a charge which a buyer or a bank decides.
    pub waiting: Duration,
    /// The longest pause between two looks at a refund that is pending, which can take days.
    pub pending_refund: Duration,
    /// Added to both for each payment that waits so.
    pub each_waiting: Duration,
}

impl Default for Pauses {
    fn default() -> Pauses {
        Pauses {
            first: Duration::from_millis(500),
            longest: Duration::from_secs(15),
            waiting: Duration::from_secs(30),
            pending_refund: Duration::from_secs(600),
            each_waiting: Duration::from_millis(500),
        }
    }
}

/// Why a payment rests.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cause {
    /// The buyer, their bank or the provider decides when the payment continues.
    Waits,
    /// The step was not answered, or was refused.
    Failed,
}

/// The part of a payment that decides about its next step: the step, whether the order waits, how often it was
/// requested again, and the current refund.
type State = (Option<PaymentStep>, bool, u32, Option<RefundId>);

struct Rest {
    state: State,
    cause: Cause,
    pause: Duration,
    until: Instant,
}

/// The payments that rest.
pub struct Rests {
    pauses: Pauses,
    resting: Mutex<BTreeMap<PaymentId, Rest>>,
}

fn state_of(row: &PaymentRow) -> State {
    (row.step(), row.is_awaited(), row.tries, row.current_refund().map(|refund| refund.id))
}

impl Rests {
    pub fn new(pauses: Pauses) -> Rests {
        Rests { pauses, resting: Mutex::default() }
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<PaymentId, Rest>> {
        self.resting.lock().expect("no panic while rests are counted")
    }

    /// Returns whether the payment's next step is due. If another worker has sent the buyer to their bank, the payment
    /// rests first.
    pub fn is_over(&self, row: &PaymentRow) -> bool {
        let state = state_of(row);
        let is_known = match self.lock().get(&row.id) {
            Some(rest) if rest.state == state => return rest.until <= Instant::now(),
            known => known.is_some(),
        };
        if !is_known && row.action_url.is_some() && row.is_awaited() {
            self.begin(row, Cause::Waits);
            return false;
        }
        true
    }

    /// Lets the payment rest, twice as long as the last time if nothing has changed since.
    pub fn begin(&self, row: &PaymentRow, cause: Cause) {
        let Pauses { first, longest, waiting, pending_refund, each_waiting } = self.pauses;
        let state = state_of(row);
        let mut resting = self.lock();
        let last = resting.get(&row.id).filter(|rest| rest.state == state && rest.cause == cause);
        let (max, spread) = match cause {
            Cause::Failed => (longest, Duration::ZERO),
            Cause::Waits => {
                let others = resting.values().filter(|rest| rest.cause == Cause::Waits).count();
                let max = if row.step() == Some(PaymentStep::Refund) { pending_refund } else { waiting };
                (max, each_waiting * u32::try_from(others).unwrap_or(u32::MAX))
            }
        };
        let pause = Backoff::new(first, max).after(last.map(|rest| rest.pause));
        if resting.len() < RESTS_MAX || resting.contains_key(&row.id) {
            resting.insert(row.id, Rest { state, cause, pause, until: Instant::now() + pause + spread });
        }
    }

    /// Lets the payment be looked at now. Its next pause still doubles.
    pub fn end(&self, payment: PaymentId) {
        if let Some(rest) = self.lock().get_mut(&payment) {
            rest.until = Instant::now();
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
    use holdfast_events::wire::types::OrderStatus;

    #[tokio::test(start_paused = true)]
    async fn pauses_double_until_something_changes() {
        let rests = Rests::new(Pauses::default());
        let asked = PaymentRow::requested(1);
        assert!(rests.is_over(&asked));
        for seconds in [0.5, 1.0, 2.0, 4.0, 8.0, 15.0, 15.0] {
            rests.begin(&asked, Cause::Failed);
            tokio::time::advance(Duration::from_secs_f64(seconds - 0.01)).await;
            assert!(!rests.is_over(&asked), "{seconds}");
            tokio::time::advance(Duration::from_millis(10)).await;
            assert!(rests.is_over(&asked), "{seconds}");
        }
        rests.begin(&asked, Cause::Failed);
        assert!(rests.is_over(&PaymentRow { order_status: OrderStatus::Cancelled, ..asked.clone() }));
        assert!(rests.is_over(&PaymentRow { tries: 1, ..asked.clone() }));
        rests.end(asked.id);
        assert!(rests.is_over(&asked));
    }

    #[tokio::test(start_paused = true)]
    async fn five_hundred_buyers_at_their_banks_cost_two_looks_a_second() {
        let rests = Rests::new(Pauses::default());
        let at_bank = |number| PaymentRow { action_url: Some("https://bank".into()), ..PaymentRow::requested(number) };
        let buyers: Vec<_> = (0..500).map(at_bank).collect();
        let mut looks = 0;
        for _ in 0..600 {
            for buyer in buyers.iter().filter(|buyer| rests.is_over(buyer)) {
                rests.begin(buyer, Cause::Waits);
                looks += 1;
            }
            tokio::time::advance(Duration::from_secs(1)).await;
        }
        assert!((500..=1_800).contains(&looks), "{looks} looks in ten minutes");
    }
}
