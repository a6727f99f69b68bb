//! Backoff for events that a receiver did not accept.
//!
//! Each event has its own exponential backoff. When a receiver recovers, all waiting events are retried immediately. If
//! an event is rejected even then, the event itself is the cause, and from then on it always waits out its backoff.
//!
//! The broker keeps the events. The backoff state is lost at a restart, and each event then gets one extra attempt.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use holdfast_events::backoff::Backoff;
use tokio::time::Instant;

const PAUSE_MIN: Duration = Duration::from_secs(2);
const PAUSE_MAX: Duration = Duration::from_secs(3_600);
/// The jitter, as a fraction of the backoff, so that retries are not synchronised.
const SPREAD: f64 = 0.25;
/// The minimum interval between two redeliveries of a waiting event. It is short, so that a recovery is noticed soon.
const REDELIVERY_INTERVAL_MIN: Duration = Duration::from_secs(5);
/// The maximum number of redeliveries per second, across all waiting events.
const REDELIVERIES_PER_SECOND: u32 = 50;

/// The events that one receiver has not accepted.
#[derive(Default)]
pub(super) struct Retries(Mutex<State>);

#[derive(Default)]
struct State {
    is_down: bool,
    /// How often the receiver has recovered.
    returns: u64,
    waiting: BTreeMap<u64, Waiting>,
}

struct Waiting {
    due: Instant,
    pause: Duration,
    /// The value of `returns` at its last rejection.
    returns: u64,
    /// It was rejected while the receiver accepted others.
    is_refused: bool,
}

impl State {
    /// Returns the delay until the broker redelivers the event for another check.
    fn redelivery_delay(&self, waiting: &Waiting) -> Duration {
        let left = waiting.due.saturating_duration_since(Instant::now());
        if waiting.is_refused {
            return left;
        }
        let others = u32::try_from(self.waiting.len()).unwrap_or(u32::MAX);
        left.min(REDELIVERY_INTERVAL_MIN.max(Duration::from_secs(1) * others / REDELIVERIES_PER_SECOND))
    }
}

impl Retries {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().expect("no panic while retries are counted")
    }

    /// Returns how long the event `seq` still has to wait; `None` if it must be posted now.
    pub(super) fn wait(&self, seq: u64) -> Option<Duration> {
        let mut state = self.lock();
        let returns = state.returns;
        let waiting = state.waiting.get_mut(&seq)?;
        if waiting.due <= Instant::now() {
            return None;
        }
        if waiting.returns != returns && !waiting.is_refused {
            // Its one early retry.
            waiting.is_refused = true;
            return None;
        }
        let waiting = &state.waiting[&seq];
        Some(state.redelivery_delay(waiting))
    }

    /// Records that the receiver has accepted the event.
    pub(super) fn taken(&self, seq: u64) {
        let mut state = self.lock();
        state.waiting.remove(&seq);
        state.returns += u64::from(state.is_down);
        state.is_down = false;
    }

    /// Records that the receiver has not accepted the event, and the delay that it requested. Returns the time after
    /// which the broker redelivers the event.
    pub(super) fn refused(&self, seq: u64, asked: Option<Duration>) -> Duration {
        let mut state = self.lock();
        state.is_down = true;
        let last = state.waiting.remove(&seq);
        let pause = Backoff::new(PAUSE_MIN, PAUSE_MAX).after(last.as_ref().map(|last| last.pause));
        let spread = pause.mul_f64(rand::random_range(1.0 - SPREAD..=1.0));
        let due = Instant::now() + spread.max(asked.unwrap_or_default().min(PAUSE_MAX));
        let waiting =
            Waiting { due, pause, returns: state.returns, is_refused: last.is_some_and(|last| last.is_refused) };
        let redelivery_delay = state.redelivery_delay(&waiting);
        state.waiting.insert(seq, waiting);
        redelivery_delay
    }

    /// Returns whether the event has reached the maximum backoff.
    pub(super) fn has_waited_long(&self, seq: u64) -> bool {
        self.lock().waiting.get(&seq).is_some_and(|waiting| waiting.pause >= PAUSE_MAX)
    }

    /// Forgets an event that is not posted any more.
    pub(super) fn forget(&self, seq: u64) {
        self.lock().waiting.remove(&seq);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn events_wait_twice_as_long_each_time() {
        let retries = Retries::default();
        for pause in [2, 4, 8, 16] {
            assert_eq!(retries.wait(1), None);
            retries.refused(1, None);
            tokio::time::advance(Duration::from_secs(pause).mul_f64(1.0 - SPREAD) - Duration::from_millis(1)).await;
            assert!(retries.wait(1).is_some(), "{pause}");
            tokio::time::advance(Duration::from_secs(pause).mul_f64(SPREAD) + Duration::from_millis(1)).await;
        }
        retries.refused(2, Some(Duration::from_secs(600)));
        tokio::time::advance(Duration::from_secs(599)).await;
        assert!(retries.wait(2).is_some(), "the receiver asked for ten minutes");
    }

    #[tokio::test(start_paused = true)]
    async fn waiting_events_are_posted_once_the_receiver_is_back() {
        let retries = Retries::default();
        for _ in 0..10 {
            (1..=200).for_each(|seq| _ = retries.refused(seq, None));
        }
        assert!(retries.wait(7).is_some_and(|left| left <= REDELIVERY_INTERVAL_MIN));
        retries.taken(201);
        assert!((1..=200).all(|seq| retries.wait(seq).is_none()));
        // An event that is still rejected keeps its backoff, even when the receiver recovers again.
        retries.refused(7, None);
        retries.taken(8);
        assert!(retries.wait(7).is_some_and(|left| left > REDELIVERY_INTERVAL_MIN));
    }
}
