//! A lone node whose wall clock steps forward.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use holdfast_raft::clock::{Clock, RuntimeClock};
use holdfast_raft::node::{Options, Start};

use super::harness::{Cluster, Environment, put, quick};

const START_MS: u64 = 1_800_000_000_000;
const WEEK_MS: u64 = 7 * 24 * 3_600_000;
const YEAR_MS: u64 = 52 * WEEK_MS;

struct SettableClock {
    machine: RuntimeClock,
    ahead_ms: AtomicU64,
}

impl Clock for SettableClock {
    fn wall_ms(&self) -> u64 {
        self.machine.wall_ms() + self.ahead_ms.load(Ordering::Relaxed)
    }

    fn monotonic_ms(&self) -> u64 {
        self.machine.monotonic_ms()
    }
}

struct Machine {
    cluster: Cluster,
    clock: Arc<SettableClock>,
}

impl Machine {
    async fn new() -> Machine {
        let clock = SettableClock { machine: RuntimeClock::starting_at(START_MS), ahead_ms: AtomicU64::new(0) };
        let mut machine = Machine { cluster: Cluster::none(Environment::simulated(), quick()), clock: Arc::new(clock) };
        machine.cluster.add();
        machine.start(Start::Bootstrap).await;
        assert_eq!(machine.weeks_of_write("first").await, 0);
        machine
    }

    async fn start(&mut self, start: Start) {
        let options = Options { clock: self.clock.clone(), ..self.cluster.options(0, start) };
        self.cluster.start_with(0, options).await.unwrap();
    }

    async fn restart_at(&mut self, ahead_ms: u64) {
        self.cluster.stop(0).await;
        self.clock.ahead_ms.store(ahead_ms, Ordering::Relaxed);
        self.start(Start::Continue).await;
    }

    async fn set_clock(&self, ahead_ms: u64) {
        self.clock.ahead_ms.store(ahead_ms, Ordering::Relaxed);
        tokio::time::sleep(Duration::from_secs(20)).await;
    }

    /// Writes, and returns the entry's time in weeks since the start.
    async fn weeks_of_write(&self, name: &str) -> u64 {
        (put(self.cluster.node(0), name).await.time_ms - START_MS) / WEEK_MS
    }
}

#[tokio::test(start_paused = true)]
async fn a_step_is_held_across_a_restart_until_it_is_accepted() {
    let mut machine = Machine::new().await;
    machine.set_clock(YEAR_MS).await;
    assert_eq!(machine.weeks_of_write("anna").await, 0);
    machine.restart_at(YEAR_MS + WEEK_MS).await;
    assert_eq!(machine.weeks_of_write("ben").await, 1, "the time in which it was off counts");

    let step = machine.cluster.node(0).held_clock_step().expect("it is still held");
    assert_eq!(step.wall_ms - step.ledger_ms, YEAR_MS);
    assert!(machine.cluster.node(0).accept_clock_step(step).await);
    machine.restart_at(YEAR_MS + WEEK_MS).await;
    assert_eq!(machine.weeks_of_write("carl").await, 53);
    assert_eq!(machine.cluster.node(0).held_clock_step(), None);
}

#[tokio::test(start_paused = true)]
async fn a_corrected_step_is_forgotten() {
    let mut machine = Machine::new().await;
    machine.set_clock(WEEK_MS).await;
    machine.set_clock(0).await;
    machine.restart_at(3 * WEEK_MS).await;
    assert_eq!(machine.weeks_of_write("anna").await, 3);
    assert_eq!(machine.cluster.node(0).held_clock_step(), None);
}
