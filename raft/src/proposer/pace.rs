//! The number of batches in flight at once: just enough to keep the network busy, so that entries are full.
//!
//! An entry costs each node the same few syncs and wake-ups, however many commands it carries. So the next batch
//! gathers while one is in flight. Over a slow network, a single batch would leave the connection idle most of the
//! time. So there are more, and the lowest recent latency decides how many. The average latency would grow
//! with the load.

use std::future::Future;
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;

use crate::types::TypeConfig;

const BATCHES_MIN: usize = 1;
/// A period, in milliseconds. One more batch may be in flight for each such period in the lowest latency.
const BATCH_EVERY_MS: usize = 5;
/// Time for which a measurement counts.
const WINDOW: Duration = Duration::from_secs(5);
/// The weight of a new measurement in the average is one part in so many.
const AVERAGE_OF: u32 = 8;

/// The batches in flight.
pub struct InFlight<F> {
    /// Each resolves to its latency.
    batches: FuturesUnordered<F>,
    pace: Pace,
}

impl<F: Future<Output = Duration>> InFlight<F> {
    pub fn new() -> InFlight<F> {
        InFlight { batches: FuturesUnordered::new(), pace: Pace::new() }
    }

    pub fn push(&mut self, batch: F) {
        self.batches.push(batch);
    }

    pub fn is_empty(&self) -> bool {
        self.batches.is_empty()
    }

    /// Returns whether the next batch must wait for a response. At most `max` batches may be in flight.
    pub fn is_full(&self, max: usize) -> bool {
        self.batches.len() >= self.pace.batches(max)
    }

    /// Returns how far the current latency is above the lowest of the last seconds.
    pub fn slowdown(&self) -> Duration {
        self.pace.average.saturating_sub(self.pace.shortest())
    }

    /// Waits until one of the batches completes.
    pub async fn completed(&mut self) {
        if let Some(took) = self.batches.next().await {
            self.pace.completed(took);
        }
    }
}

/// Tracks the latency of batches.
struct Pace {
    since: InstantOf<TypeConfig>,
    /// The lowest latency since `since`, and in the period before.
    shortest: Option<Duration>,
    shortest_before: Option<Duration>,
    /// The moving average of the latency.
    average: Duration,
}

impl Pace {
    fn new() -> Pace {
        Pace { since: TypeConfig::now(), shortest: None, shortest_before: None, average: Duration::ZERO }
    }

    /// Records that a batch completed after `took`.
    fn completed(&mut self, took: Duration) {
        self.average = (self.average * (AVERAGE_OF - 1) + took) / AVERAGE_OF;
        let now = TypeConfig::now();
        if now - self.since >= WINDOW {
            self.since = now;
            self.shortest_before = self.shortest.take();
        }
        self.shortest = Some(self.shortest.map_or(took, |shortest| shortest.min(took)));
    }

    fn shortest(&self) -> Duration {
        self.shortest.into_iter().chain(self.shortest_before).min().unwrap_or_default()
    }

    /// Returns the number of batches that may be in flight, at most `max`.
    fn batches(&self, max: usize) -> usize {
        (BATCHES_MIN + self.shortest().as_millis() as usize / BATCH_EVERY_MS).min(max)
    }
}

#[cfg(all(test, not(madsim)))]
mod tests {
    use super::*;

    #[test]
    fn a_longer_way_carries_more_batches() {
        let mut pace = Pace::new();
        assert_eq!(pace.batches(16), 1, "nothing is known yet");
        let ms = Duration::from_millis;
        pace.completed(ms(31));
        assert_eq!((pace.batches(16), pace.batches(4)), (7, 4));
        pace.completed(ms(2));
        pace.completed(ms(300));
        assert_eq!(pace.batches(16), 1, "one that waited says nothing of the way");
        for batches in [1, 16] {
            pace.since -= WINDOW;
            pace.completed(ms(300));
            assert_eq!(pace.batches(16), batches);
        }
    }

    #[test]
    fn answers_slow_down_when_the_cpus_are_busy() {
        let mut in_flight = InFlight::<std::future::Ready<Duration>>::new();
        assert_eq!(in_flight.slowdown(), Duration::ZERO, "nothing is known yet");
        let ms = Duration::from_millis;
        (0..100).for_each(|_| in_flight.pace.completed(ms(2)));
        assert!(in_flight.slowdown() < ms(1), "every response takes as long as the quickest");
        (0..100).for_each(|_| in_flight.pace.completed(ms(8)));
        assert!(in_flight.slowdown() > ms(5), "{:?}", in_flight.slowdown());
    }
}
