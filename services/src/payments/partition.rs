//! Divides the payments and the provider's rate limit among the instances that are alive.
//!
//! Each instance reports to the cluster's leader, and learns its position among all. It owns the payments whose hash
//! leads to that position. Ownership only saves requests to the provider: two instances that work on one payment are as
//! safe as one. So an instance without a position owns all payments.
//!
//! While all instances share the account's limits, the first one owns all payments, and the others stand by. Divided
//! limits would make a buyer wait at one instance while another has requests to spare.

use std::convert::Infallible;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use holdfast_events::wire::payments::deployment::{InstanceHeartbeat, InstancePosition};
use holdfast_ledger::id::PaymentId;
use tokio::time::{sleep, timeout};
use tracing::info;
use xxhash_rust::xxh3::xxh3_64;

use super::provider::PaymentProvider;
use crate::client::Signed;

const PATH: &str = "/api/services/instances";
/// An instance counts as alive for this many intervals after its report.
const TTL_INTERVALS: u32 = 3;
/// After so many reports without a position, the first instance may have died unnoticed, so nobody stands by.
const UNTOLD_MAX: u32 = 10;

/// An instance's position among all that are alive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Position {
    rank: u64,
    count: u64,
    has_standbys: bool,
}

impl Position {
    fn owns(self, payment: PaymentId) -> bool {
        xxh3_64(payment.as_bytes()) % self.sharers() == self.rank && !self.stands_by()
    }

    /// Returns the position after reports for which the leader has told none.
    fn after(self, untold: u32) -> Position {
        Position { has_standbys: self.has_standbys && untold < UNTOLD_MAX, ..self }
    }

    fn stands_by(self) -> bool {
        self.has_standbys && self.rank > 0
    }

    /// Returns the number by which the instance divides the limits. A standby still follows its webhooks.
    fn sharers(self) -> u64 {
        if self.has_standbys && self.rank == 0 { 1 } else { self.count }
    }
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

    pub fn stands_by(&self) -> bool {
        self.position().is_some_and(Position::stands_by)
    }

    /// Returns the number of instances that are alive; 1 while it is unknown.
    pub fn instances(&self) -> u64 {
        self.position().map_or(1, |position| position.count)
    }

    /// Reports for as long as the instance `takes_payments`. Whenever its position changes, it gives the provider its
    /// part of the limits, and calls `moved`. It keeps its position while the leader tells none.
    pub async fn run(
        &self,
        provider: &dyn PaymentProvider,
        takes_payments: impl Fn() -> bool,
        moved: impl Fn(),
    ) -> Infallible {
        let mut untold = 0u32;
        loop {
            let ttl = self.interval * TTL_INTERVALS;
            let told = if takes_payments() { self.report(ttl, provider.can_serve_alone()).await } else { None };
            untold = if told.is_some() { 0 } else { untold.saturating_add(1) };
            let position = told.or_else(|| Some(self.position().as_ref()?.after(untold)));
            if let Some(position) = position
                && self.position().replace(position) != Some(position)
            {
                info!(
                    instances = position.count,
                    stands_by = position.stands_by(),
                    "the payments are divided among the instances that are alive"
                );
                metrics::gauge!("holdfast_payments_instances").set(position.count as f64);
                provider.share_rate(position.sharers() as usize);
                moved();
            }
            sleep(self.interval).await;
        }
    }

    /// Hands this instance's payments to the others, so that they need not wait for its report to expire.
    pub async fn leave(&self) {
        self.report(Duration::ZERO, false).await;
    }

    /// Returns `None` if the request fails. The sweeper logs an unreachable cluster.
    async fn report(&self, ttl: Duration, can_stand_by: bool) -> Option<Position> {
        let body = InstanceHeartbeat { id: self.id, ttl_ms: ttl.as_millis().try_into().ok()?, can_stand_by };
        let view: InstancePosition = timeout(self.interval, self.api.post(PATH, &body)).await.ok()?.ok()?;
        Some(Position { rank: view.rank?.into(), count: view.count?.into(), has_standbys: view.has_standbys })
            .filter(|position| position.rank < position.count)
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
        let positions = [0, 1, 2].map(|rank| Position { rank, count: 3, has_standbys: false });
        assert!(payments.iter().all(|payment| positions.iter().filter(|it| it.owns(*payment)).count() == 1));
        for position in positions {
            let owned = payments.iter().filter(|payment| position.owns(**payment)).count();
            assert!((900..1_100).contains(&owned), "{owned}");
        }
    }

    #[test]
    fn a_standby_takes_its_part_once_the_leader_has_long_told_no_position() {
        let standby = Position { rank: 1, count: 2, has_standbys: true };
        let owns_any = |untold| (0..100).any(|index| standby.after(untold).owns(PaymentId(Id::mint(0, index, 0))));
        assert_eq!([0, UNTOLD_MAX - 1, UNTOLD_MAX].map(owns_any), [false, false, true]);
    }
}
