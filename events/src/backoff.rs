//! Exponential backoff between retries.

use std::time::Duration;

/// Delays that double from `min` up to `max`. The caller keeps the last delay or the number of retries.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Backoff {
    min: Duration,
    max: Duration,
}

impl Backoff {
    pub const fn new(min: Duration, max: Duration) -> Backoff {
        Backoff { min, max }
    }

    /// Returns the delay after `retries` earlier retries.
    pub fn delay(self, retries: u64) -> Duration {
        self.min.saturating_mul(1 << retries.min(31)).min(self.max)
    }

    /// Returns the delay that follows `last`, or the first one.
    pub fn after(self, last: Option<Duration>) -> Duration {
        last.map_or(self.min, |last| last.saturating_mul(2)).min(self.max)
    }
}

/// Returns `delay`, changed by up to half, so that clients that failed together do not retry together.
pub fn jittered(delay: Duration) -> Duration {
    delay.mul_f64(rand::random_range(0.5..1.5))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delays_double_up_to_the_maximum() {
        let backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(5));
        assert_eq!([0, 1, 2, 3, u64::MAX].map(|retries| backoff.delay(retries).as_secs()), [1, 2, 4, 5, 5]);
        let after = [None, Some(1), Some(4), Some(u64::MAX)].map(|last| backoff.after(last.map(Duration::from_secs)));
        assert_eq!(after.map(|delay| delay.as_secs()), [1, 2, 5, 5]);
    }
}
