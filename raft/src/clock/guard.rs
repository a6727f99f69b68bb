//! The stamp of one node: the agreed time, continued by the monotonic clock.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use holdfast_ledger::planted::{Bug, at_work};

use super::Clock;
use super::agreement::{Interval, agree};
use crate::types::NodeId;

/// A sample that is older than this many exchanges is not counted any more.
const SAMPLE_INTERVALS_MAX: u64 = 10;
/// A lone voter follows a wall clock that has been ahead for this long, in milliseconds.
const LONE_STEP_AFTER_MS: u64 = 10_000;
/// Neither ledger time nor a stamp passes this.
const STAMP_MS_MAX: u64 = holdfast_ledger::limits::TIME_MS_MAX;

/// A reading of a peer's wall clock.
#[derive(Debug, Clone, Copy)]
struct Sample {
    /// The peer's wall clock minus our monotonic clock, and the possible error of that, in milliseconds.
    offset_ms: i64,
    margin_ms: i64,
    at_monotonic_ms: u64,
}

struct Guard {
    /// The stamp minus the monotonic clock, in milliseconds; `None` until the clocks have agreed.
    offset_ms: Option<i64>,
    last_stamp_ms: u64,
    /// Since when a lone voter's wall clock has been ahead of the stamp, by the monotonic clock.
    ahead_since_ms: Option<u64>,
    agreed: bool,
    samples: BTreeMap<NodeId, Sample>,
}

/// Keeps the samples of a node and makes its stamps.
pub struct ClockGuard {
    clock: Arc<dyn Clock>,
    tolerance_ms: i64,
    sample_age_ms_max: u64,
    guard: Mutex<Guard>,
}

impl ClockGuard {
    /// Makes a guard. Two clocks agree if they are at most `tolerance_ms` apart. They are exchanged every
    /// `interval_ms`.
    pub fn new(clock: Arc<dyn Clock>, tolerance_ms: u64, interval_ms: u64) -> ClockGuard {
        let guard =
            Guard { offset_ms: None, last_stamp_ms: 0, ahead_since_ms: None, agreed: false, samples: BTreeMap::new() };
        ClockGuard {
            clock,
            tolerance_ms: tolerance_ms as i64,
            sample_age_ms_max: interval_ms * SAMPLE_INTERVALS_MAX,
            guard: Mutex::new(guard),
        }
    }

    pub fn wall_ms(&self) -> u64 {
        self.clock.wall_ms()
    }

    pub fn monotonic_ms(&self) -> u64 {
        self.clock.monotonic_ms()
    }

    /// Records `peer`'s wall clock from a response that arrived now, to a request sent at `asked_ms` (both by our
    /// monotonic clock).
    pub fn learn(&self, peer: NodeId, peer_wall_ms: u64, asked_ms: u64) {
        let now_ms = self.clock.monotonic_ms();
        let round_ms = now_ms.saturating_sub(asked_ms) as i64;
        let middle_ms = asked_ms as i64 + round_ms / 2;
        let sample =
            Sample { offset_ms: peer_wall_ms as i64 - middle_ms, margin_ms: round_ms / 2 + 1, at_monotonic_ms: now_ms };
        self.lock().samples.insert(peer, sample);
    }

    /// Finds the time on which the `voters` agree, and moves the stamp there. `me`, this node, may be among them.
    /// Returns whether they agree.
    pub fn settle(&self, me: NodeId, voters: &[NodeId]) -> bool {
        let now_ms = self.clock.monotonic_ms();
        let own_ms = self.clock.wall_ms() as i64 - now_ms as i64;
        let mut guard = self.lock();
        guard.samples.retain(|peer, sample| {
            voters.contains(peer) && now_ms.saturating_sub(sample.at_monotonic_ms) <= self.sample_age_ms_max
        });
        if voters == [me] {
            // Ledger time never goes back, so a lone voter follows only a step forward, and only one that lasts.
            let is_ahead = own_ms - *guard.offset_ms.get_or_insert(own_ms) > self.tolerance_ms;
            guard.ahead_since_ms = is_ahead.then(|| guard.ahead_since_ms.unwrap_or(now_ms));
            if guard.ahead_since_ms.take_if(|since_ms| now_ms - *since_ms >= LONE_STEP_AFTER_MS).is_some() {
                tracing::warn!("ledger time steps forward to this machine's clock");
                guard.offset_ms = Some(own_ms);
            }
            guard.agreed = true;
            return true;
        }
        let mut sources: Vec<Interval> = guard
            .samples
            .values()
            .map(|sample| Interval::around(sample.offset_ms, sample.margin_ms + self.tolerance_ms))
            .collect();
        if voters.contains(&me) {
            sources.push(Interval::around(own_ms, self.tolerance_ms));
        }
        let agreed = agree(&sources, voters.len() / 2 + 1);
        if let Some(interval) = agreed {
            let start_ms = guard.offset_ms.unwrap_or(own_ms);
            guard.offset_ms = Some(start_ms.clamp(interval.from, interval.to));
        }
        guard.agreed = agreed.is_some();
        guard.agreed
    }

    /// Returns whether the clocks agreed at the last [`settle`](Self::settle).
    pub fn agreed(&self) -> bool {
        self.lock().agreed
    }

    /// Returns whether the clocks have agreed since this process started.
    pub fn has_time(&self) -> bool {
        self.lock().offset_ms.is_some()
    }

    /// Returns how far each peer's wall clock was ahead of this node's when it was last asked, in milliseconds.
    pub fn offsets_ms(&self) -> BTreeMap<NodeId, i64> {
        let own_ms = self.clock.wall_ms() as i64 - self.clock.monotonic_ms() as i64;
        let guard = self.lock();
        guard.samples.iter().map(|(peer, sample)| (*peer, sample.offset_ms - own_ms)).collect()
    }

    /// Returns the time that a stamp would have now, without making one; 0 until the clocks have agreed.
    pub fn now_ms(&self) -> u64 {
        let now_ms = self.clock.monotonic_ms() as i64;
        self.lock().offset_ms.map_or(0, |offset_ms| now_ms.saturating_add(offset_ms).max(0) as u64)
    }

    /// Returns the time for an entry; `None` if the clocks have never agreed.
    pub fn stamp(&self) -> Option<u64> {
        let now_ms = self.clock.monotonic_ms() as i64;
        let mut guard = self.lock();
        let offset_ms = guard.offset_ms?;
        let time_ms = now_ms.saturating_add(offset_ms).max(0) as u64;
        let time_ms = if at_work(Bug::StampOwnClock) { self.clock.wall_ms() } else { time_ms };
        let time_ms = time_ms.max(guard.last_stamp_ms).min(STAMP_MS_MAX);
        guard.last_stamp_ms = time_ms;
        Some(time_ms)
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, Guard> {
        self.guard.lock().expect("no holder of the guard panics")
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU64, Ordering};

    use super::*;

    const HOUR_MS: u64 = 3_600_000;
    const NOW_MS: u64 = 1_700_000_000_000;

    #[derive(Default)]
    struct FakeClock {
        wall_ms: AtomicU64,
        monotonic_ms: AtomicU64,
    }

    impl Clock for FakeClock {
        fn wall_ms(&self) -> u64 {
            self.wall_ms.load(Ordering::Relaxed)
        }

        fn monotonic_ms(&self) -> u64 {
            self.monotonic_ms.load(Ordering::Relaxed)
        }
    }

    impl FakeClock {
        fn pass(&self, ms: u64) {
            self.wall_ms.fetch_add(ms, Ordering::Relaxed);
            self.monotonic_ms.fetch_add(ms, Ordering::Relaxed);
        }
    }

    fn guard() -> (Arc<FakeClock>, ClockGuard) {
        let hands = Arc::new(FakeClock::default());
        hands.wall_ms.store(NOW_MS, Ordering::Relaxed);
        hands.monotonic_ms.store(500, Ordering::Relaxed);
        (hands.clone(), ClockGuard::new(hands, 1_000, 1_000))
    }

    #[test]
    fn a_lone_voter_follows_only_a_lasting_step_forward() {
        let (hands, guard) = guard();
        assert!(guard.settle(1, &[1]));
        assert_eq!(guard.stamp(), Some(NOW_MS));
        hands.pass(10);
        hands.wall_ms.fetch_add(HOUR_MS, Ordering::Relaxed);
        assert!(guard.settle(1, &[1]));
        assert_eq!(guard.stamp().unwrap(), NOW_MS + 10);
        let after_ten_seconds = |error_ms: u64| {
            hands.pass(10_000);
            let true_ms = NOW_MS + hands.monotonic_ms() - 500;
            hands.wall_ms.store(true_ms + error_ms, Ordering::Relaxed);
            guard.settle(1, &[1]);
            guard.stamp().unwrap() - true_ms
        };
        assert_eq!([0, HOUR_MS, HOUR_MS, 0, 0].map(after_ten_seconds), [0, 0, HOUR_MS, HOUR_MS, HOUR_MS]);
    }

    #[test]
    fn a_leader_with_a_wrong_clock_stamps_the_majoritys_time() {
        let (hands, guard) = guard();
        hands.wall_ms.fetch_add(HOUR_MS, Ordering::Relaxed);
        guard.learn(2, NOW_MS, 500);
        guard.learn(3, NOW_MS + 20, 500);
        assert!(guard.settle(1, &[1, 2, 3]));
        let time_ms = guard.stamp().unwrap();
        assert!(time_ms.abs_diff(NOW_MS) <= 1_100, "an hour ahead would end every lease: {time_ms}");
    }

    #[test]
    fn stamps_step_forward_to_the_majority_and_never_back() {
        let (hands, guard) = guard();
        guard.settle(1, &[1]);
        let alone_ms = guard.stamp().unwrap();
        for peer in [2, 3] {
            guard.learn(peer, NOW_MS + HOUR_MS, 500);
        }
        assert!(guard.settle(1, &[1, 2, 3]));
        let ahead_ms = guard.stamp().unwrap();
        assert!(ahead_ms >= alone_ms + HOUR_MS - 1_100);
        for peer in [2, 3] {
            guard.learn(peer, NOW_MS, 500);
        }
        hands.pass(5);
        assert!(guard.settle(1, &[1, 2, 3]));
        assert_eq!(guard.stamp().unwrap(), ahead_ms, "it waits until the majority has caught up");
    }

    #[test]
    fn stamps_need_one_agreement_and_then_follow_the_monotonic_clock() {
        let (hands, guard) = guard();
        guard.learn(2, NOW_MS + HOUR_MS, 500);
        assert!(!guard.settle(1, &[1, 2, 3]));
        assert_eq!(guard.stamp(), None);
        guard.learn(3, NOW_MS, 500);
        assert!(guard.settle(1, &[1, 2, 3]));
        hands.pass(11_000);
        assert!(!guard.settle(1, &[1, 2, 3]));
        assert_eq!(guard.stamp(), Some(NOW_MS + 11_000));
    }

    #[test]
    fn old_samples_and_strangers_do_not_count() {
        let (hands, guard) = guard();
        guard.learn(2, NOW_MS, 500);
        guard.learn(9, NOW_MS, 500);
        assert!(!guard.settle(1, &[1, 3, 4]), "neither of them is a voter");
        guard.learn(3, NOW_MS, 500);
        assert!(guard.settle(1, &[1, 3, 4]));
        assert!(!guard.settle(1, &[3, 4, 5]), "this node is a learner");
        hands.pass(11_000);
        assert!(!guard.settle(1, &[1, 3, 4]), "what was heard eleven seconds ago");
    }

    #[test]
    fn a_slow_response_widens_the_margin() {
        let (hands, guard) = guard();
        let asked_ms = guard.monotonic_ms();
        hands.pass(4_000);
        guard.learn(2, NOW_MS + 4_000, asked_ms);
        assert!(guard.settle(1, &[1, 2]), "2,000 off at the middle, and as uncertain");
    }
}
