//! The number of batches in flight at once: just enough to keep the network busy, so that entries are full.
//!
//! An entry costs each node the same few syncs and wake-ups, however many commands it carries. So the next batch
//! gathers while one is in flight. Over a slow network, a single batch would leave the connection idle most of the
//! time. So there are more, and the lowest recent latency decides how many. The average latency would grow
//! with the load.
//!
//! A follower has one more in flight. Its batches wait for the next entry at the leader, so with one alone a proposal
//! would wait twice.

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
    pub fn is_full(&self, forwards: bool, max: usize) -> bool {
        self.batches.len() >= (self.pace.batches() + usize::from(forwards)).min(max)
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
}

impl Pace {
    fn new() -> Pace {
        Pace { since: TypeConfig::now(), shortest: None, shortest_before: None }
    }

    /// Records that a batch completed after `took`.
    fn completed(&mut self, took: Duration) {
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

    /// Returns the number of batches that keep the network busy.
    fn batches(&self) -> usize {
        BATCHES_MIN + self.shortest().as_millis() as usize / BATCH_EVERY_MS
    }
}

#[cfg(all(test, not(madsim)))]
mod tests {
    use super::*;

    #[test]
    fn a_longer_way_carries_more_batches() {
        let mut pace = Pace::new();
        assert_eq!(pace.batches(), 1, "nothing is known yet");
        let ms = Duration::from_millis;
        pace.completed(ms(31));
        assert_eq!(pace.batches(), 7);
        pace.completed(ms(2));
        pace.completed(ms(300));
        assert_eq!(pace.batches(), 1, "one that waited says nothing of the way");
        for batches in [1, 61] {
            pace.since -= WINDOW;
            pace.completed(ms(300));
            assert_eq!(pace.batches(), batches);
        }
    }

    #[test]
    fn no_more_batches_are_in_flight_than_the_setting_allows() {
        let mut in_flight = InFlight::new();
        in_flight.pace.completed(Duration::from_millis(31));
        (0..4).for_each(|_| in_flight.push(std::future::ready(Duration::ZERO)));
        assert!(in_flight.is_full(true, 4) && !in_flight.is_full(false, 5));
    }
}
