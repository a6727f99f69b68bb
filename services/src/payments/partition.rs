//! Divides the payments and the provider's rate limit among the instances that are alive.
//!
//! Each instance reports to the cluster's leader, and learns its position among all. It owns the payments whose hash
//! leads to that position. Ownership only saves requests to the provider: two instances that work on one payment are as
//! safe as one. So an instance without a position owns all payments.

use std::convert::Infallible;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use holdfast_ledger::id::PaymentId;
use serde::Deserialize;
use serde_json::json;
use tokio::time::{sleep, timeout};
use tracing::info;
use xxhash_rust::xxh3::xxh3_64;

use crate::client::Signed;

const PATH: &str = "/api/services/instances";
/// An instance counts as alive for this many intervals after its report.
const TTL_INTERVALS: u32 = 3;

/// An instance's position among all that are alive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Position {
    rank: u64,
    count: u64,
}

impl Position {
    fn owns(self, payment: PaymentId) -> bool {
        xxh3_64(payment.as_bytes()) % self.count == self.rank
    }
}

#[derive(Deserialize)]
struct PositionView {
    rank: Option<u64>,
    count: Option<u64>,
}

/// One instance's part of the payments.
pub struct Partition {
    api: Signed,
    id: u32,
    /// The time between two reports, and the timeout of each.
    interval: Duration,
    position: Mutex<Option<Position>>,
}

impl Partition {
    pub fn new(api: Signed, interval: Duration) -> Partition {
        Partition { api, id: rand::random(), interval, position: Mutex::default() }
    }

    fn position(&self) -> MutexGuard<'_, Option<Position>> {
        self.position.lock().expect("no panic while the position is locked")
    }

    pub fn owns(&self, payment: PaymentId) -> bool {
        self.position().is_none_or(|position| position.owns(payment))
    }

    /// Returns the number of instances that are alive; 1 while it is unknown.
    pub fn instances(&self) -> u64 {
        self.position().map_or(1, |position| position.count)
    }

    /// Reports for as long as the instance `takes_payments`, and calls `moved` with the number of instances whenever
    /// its position changes. It keeps its position while the leader tells none.
    pub async fn run(&self, takes_payments: impl Fn() -> bool, moved: impl Fn(usize)) -> Infallible {
        loop {
            if takes_payments()
                && let Some(position) = self.report(self.interval * TTL_INTERVALS).await
                && self.position().replace(position) != Some(position)
            {
                info!(instances = position.count, "the payments are divided among the instances that are alive");
                metrics::gauge!("holdfast_payments_instances").set(position.count as f64);
                moved(position.count as usize);
            }
            sleep(self.interval).await;
        }
    }

    /// Hands this instance's payments to the others, so that they need not wait for its report to expire.
    pub async fn leave(&self) {
        self.report(Duration::ZERO).await;
    }

    /// Returns `None` if the request fails, as at a node of an older release. The sweeper logs an unreachable cluster.
    async fn report(&self, ttl: Duration) -> Option<Position> {
        let body = json!({ "id": self.id, "ttlMs": ttl.as_millis() as u64 });
        let view: PositionView = timeout(self.interval, self.api.post(PATH, &body)).await.ok()?.ok()?;
        Some(Position { rank: view.rank?, count: view.count? }).filter(|position| position.rank < position.count)
    }
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::id::Id;

    use super::*;

    /// A steady sale mints its payments at equal distances in the log.
    #[test]
    fn each_payment_has_one_owner_and_the_parts_are_about_equal() {
        let payments: Vec<PaymentId> = (0..3_000).map(|number| PaymentId(Id::mint(0, number * 6, 0))).collect();
        let positions = [0, 1, 2].map(|rank| Position { rank, count: 3 });
        assert!(payments.iter().all(|payment| positions.iter().filter(|it| it.owns(*payment)).count() == 1));
        for position in positions {
            let owned = payments.iter().filter(|payment| position.owns(**payment)).count();
            assert!((900..1_100).contains(&owned), "{owned}");
        }
    }
}
