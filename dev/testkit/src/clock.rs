//! The time of a test. It begins at the same moment in every run.

use std::sync::Arc;
use std::time::Duration;

use holdfast_api::WallClock;
use holdfast_raft::clock::{Clock, RuntimeClock};
use tokio::time::sleep;

/// Monday, 7 December 2026, 12:00 UTC. It is in the past, because the sandbox's server dates its events by the real clock.
const START_MS: u64 = 1_796_644_800_000;
/// The time for which the default policy locks a ticket.
pub const LOCK: Duration = Duration::from_secs(15 * 60);

thread_local! {
    static CLOCK: RuntimeClock = RuntimeClock::starting_at(START_MS);
}

/// Returns the clocks of the test's nodes.
pub fn of_nodes() -> RuntimeClock {
    CLOCK.with(|clock| *clock)
}

/// Returns the wall clock of the test's applications and services.
pub fn wall() -> WallClock {
    let clock = of_nodes();
    Arc::new(move || clock.wall_ms())
}

pub fn now_ms() -> u64 {
    of_nodes().wall_ms()
}

pub fn now_s() -> u64 {
    now_ms() / 1_000
}

/// Moves all clocks forward in one step, and then lets one more second pass, in which the node ends what is due.
pub async fn advance(time: Duration) {
    tokio::time::advance(time).await;
    sleep(Duration::from_secs(1)).await;
}
