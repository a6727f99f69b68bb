//! A clock for each node, which may be wrong, drift, and jump.
//!
//! Only the node's reading of the time is affected. Its timers run on true (virtual) time, like a kernel's when the
//! clock is set. Drift affects the monotonic clock too, and a jump does not.

use std::cell::RefCell;
use std::sync::Arc;
use std::time::Duration;

use holdfast_raft::clock::Clock;
use madsim::time::TimeHandle;
use parking_lot::Mutex;

/// True time at the start of a run, in milliseconds since the Unix epoch.
pub const EPOCH_MS: u64 = 1_767_225_600_000;

const MILLION: i64 = 1_000_000;

/// A node's clock. Clones are the same clock. It survives the node's crashes, like that of a mainboard.
#[derive(Debug, Clone, Default)]
pub struct SimClock(Arc<Mutex<Reading>>);

#[derive(Debug, Default)]
struct Reading {
    /// True time of the last change of the rate, and the monotonic clock at that time, in µs.
    changed_us: i64,
    monotonic_us: i64,
    /// How much too fast it runs, in parts per million.
    drift_ppm: i64,
    offset_ms: i64,
}

impl Reading {
    fn monotonic_us(&self, true_us: i64) -> i64 {
        let since = true_us - self.changed_us;
        self.monotonic_us + since + since * self.drift_ppm / MILLION
    }

    fn wall_ms(&self, true_us: i64) -> u64 {
        let wall = EPOCH_MS as i64 + self.offset_ms + self.monotonic_us(true_us) / 1_000;
        u64::try_from(wall).unwrap_or(0)
    }

    fn catch_up(&mut self, true_us: i64, wall_ms: u64) {
        self.offset_ms += wall_ms.saturating_sub(self.wall_ms(true_us)) as i64;
    }

    fn set_drift(&mut self, true_us: i64, drift_ppm: i64) {
        self.monotonic_us = self.monotonic_us(true_us);
        self.changed_us = true_us;
        self.drift_ppm = drift_ppm;
    }
}

/// Returns the true time since the start of the run.
pub fn elapsed() -> Duration {
    TimeHandle::current().elapsed()
}

thread_local! {
    /// The times that this thread's run has skipped: when, in nanoseconds of the run, and how many milliseconds.
    static SKIPS: RefCell<Vec<(u64, u64)>> = const { RefCell::new(Vec::new()) };
}

/// Lets time pass for all clocks, but not for timers.
pub fn skip(by_ms: u64) {
    SKIPS.with_borrow_mut(|skips| skips.push((elapsed().as_nanos() as u64, by_ms)));
}

/// Returns the milliseconds that were skipped up to this time of the run.
pub fn skipped_ms(at_ns: u64) -> u64 {
    SKIPS.with_borrow(|skips| skips.iter().filter(|(from_ns, _)| *from_ns <= at_ns).map(|(_, by_ms)| by_ms).sum())
}

fn true_us() -> i64 {
    (elapsed() + Duration::from_millis(skipped_ms(u64::MAX))).as_micros() as i64
}

impl SimClock {
    fn with<T>(&self, act: impl FnOnce(&mut Reading) -> T) -> T {
        act(&mut self.0.lock())
    }

    /// Moves the wall clock by `by_ms`, at once.
    pub fn jump(&self, by_ms: i64) {
        self.with(|reading| reading.offset_ms += by_ms);
    }

    /// Sets the wall clock to `wall_ms`, unless it is already there or ahead.
    pub fn catch_up(&self, wall_ms: u64) {
        self.with(|reading| reading.catch_up(true_us(), wall_ms));
    }

    /// Makes both clocks run this many parts per million too fast, or too slow if negative.
    pub fn drift(&self, ppm: i64) {
        self.with(|reading| reading.set_drift(true_us(), ppm.max(1 - MILLION)));
    }
}

impl Clock for SimClock {
    fn wall_ms(&self) -> u64 {
        self.with(|reading| reading.wall_ms(true_us()))
    }

    fn monotonic_ms(&self) -> u64 {
        self.with(|reading| reading.monotonic_us(true_us()) as u64 / 1_000)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_jump_moves_only_the_wall_clock_and_drift_both_clocks() {
        let mut reading = Reading { offset_ms: -5_000, ..Reading::default() };
        assert_eq!(reading.wall_ms(1_000_000), EPOCH_MS - 4_000);
        assert_eq!(reading.monotonic_us(1_000_000), 1_000_000);
        reading.set_drift(1_000_000, 100_000);
        assert_eq!(reading.monotonic_us(2_000_000), 2_100_000);
        reading.set_drift(2_000_000, 0);
        assert_eq!(reading.monotonic_us(3_000_000), 3_100_000, "what was gained stays");
    }

    #[test]
    fn a_clock_is_only_set_forwards() {
        let mut reading = Reading { offset_ms: -5_000, ..Reading::default() };
        reading.catch_up(1_000_000, EPOCH_MS + 1_000);
        assert_eq!(reading.wall_ms(1_000_000), EPOCH_MS + 1_000);
        reading.catch_up(2_000_000, EPOCH_MS);
        assert_eq!(reading.wall_ms(2_000_000), EPOCH_MS + 2_000);
    }
}
