//! Disks and links that work badly but still work. Each fault plays out a whole situation, and checks that the cluster
//! has overcome it before the fault ends. The checks apply only while no other fault interferes.

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use madsim::net::Endpoint;
use tokio::time::sleep;

use super::clocks::elapsed;
use super::members::{http_addr, ip};
use super::operator::RESPONSE_TIMEOUT;
use super::rpc::Propose;
use super::{POLL_INTERVAL, World, latency};
use crate::finding::{Class, Finding};
use crate::schedule::{FaultKind, LOSING_NODES_MIN};

/// The writes in a row that show that a leader lasts.
const WRITES: u32 = 3;
/// A node on a slow link misses two entries, each of which takes this many seconds to send.
const ENTRY_SECONDS: u64 = 3;

impl World {
    /// Makes every sync of every machine take `sync_ms`, and kills the leader. Another one must acknowledge writes.
    pub(super) async fn fail_over_slowly(self: Arc<World>, fault: u32, sync_ms: u64, ends: Duration) {
        let quiet = self.begin_quiet_with_spare();
        let set_syncs = |range_us| self.env.machines.values().for_each(|it| it.disk().set_latency(latency(range_us)));
        set_syncs((sync_ms * 1_000, sync_ms * 1_000 + 1));
        let leader = self.leader();
        if let Some(leader) = leader {
            self.crash(leader, fault, false);
            self.expect_writes(self.env.members.next(leader), quiet, ends, "on slow disks").await;
        }
        sleep(ends.saturating_sub(elapsed())).await;
        set_syncs(self.cluster.sync_us);
        leader.into_iter().for_each(|leader| self.recover(leader, fault));
    }

    /// Sends a machine an entry that its links do not carry. The others must acknowledge writes again.
    pub(super) async fn exceed_links(self: Arc<World>, number: u32, bytes_max: u64, ends: Duration) {
        let quiet = self.begin_quiet_with_spare();
        self.write(number, ballast(bytes_max * 2), ends).await;
        self.expect_writes(self.env.members.next(number), quiet, ends, "beside links that lose large frames").await;
    }

    /// Lets a machine miss two long entries, and starts it behind a slow link. It must catch up.
    pub(super) async fn catch_up_slowly(self: Arc<World>, number: u32, fault: u32, what: FaultKind, ends: Duration) {
        let FaultKind::SlowCatchUp { bytes_per_s, .. } = what else { unreachable!("the fault of this function") };
        let quiet = self.begin_quiet_with_spare();
        self.crash(number, fault, false);
        let mut missed = None;
        for _ in 0..2 {
            missed = self.write(self.env.members.next(number), ballast(bytes_per_s * ENTRY_SECONDS), ends).await;
        }
        self.env.network.begin(fault, what, Some(ip(number)));
        self.recover(number, fault);
        if let Some(index) = missed {
            let applied = |world: &World| world.env.live().get(&number).map(|node| node.status().applied_index);
            match self.wait_until(ends.saturating_sub(elapsed()), |world| applied(world) >= Some(index)).await {
                Some(took) => self.env.trace.note(format_args!("n{number} has caught up in {} ms", took.as_millis())),
                None => self.miss(quiet, format!("n{number} does not catch up at {bytes_per_s} bytes per second")),
            }
        }
        sleep(ends.saturating_sub(elapsed())).await;
        self.env.network.end(fault);
    }

    fn begin_quiet_with_spare(&self) -> Option<u32> {
        self.begin_quiet().filter(|_| self.env.members.count() >= LOSING_NODES_MIN as usize)
    }

    /// Checks that a machine acknowledges several writes in a row before `ends`.
    async fn expect_writes(&self, number: u32, quiet: Option<u32>, ends: Duration, situation: &str) {
        let (began, mut in_a_row) = (elapsed(), 0);
        while in_a_row < WRITES && elapsed() < ends {
            let tick = Submitted { actor: Actor::System, idempotency: None, command: Command::Tick };
            in_a_row = if self.write(number, tick, ends).await.is_some() { in_a_row + 1 } else { 0 };
            sleep(POLL_INTERVAL).await;
        }
        let took_ms = (elapsed() - began).as_millis();
        match in_a_row {
            WRITES => self.env.trace.note(format_args!("writes have resumed {situation} after {took_ms} ms")),
            _ => self.miss(quiet, format!("writes do not resume {situation} within {took_ms} ms")),
        }
    }

    /// Proposes a command once, and returns the index of its entry if it is acknowledged before `ends`.
    async fn write(&self, number: u32, submitted: Submitted, ends: Duration) -> Option<u64> {
        let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("the operator's machine has a free port");
        let timeout = RESPONSE_TIMEOUT.min(ends.saturating_sub(elapsed()));
        Some(endpoint.call_timeout(http_addr(number), Propose(submitted), timeout).await.ok()?.ok()?.index)
    }

    fn miss(&self, quiet: Option<u32>, text: String) {
        if self.is_still_quiet(quiet) {
            self.env.observed().violations.insert(Finding::new(Class::Liveness, text));
        }
    }
}

/// Returns a command of about this size, which the ledger rejects. It is in the log all the same.
fn ballast(bytes: u64) -> Submitted {
    let command =
        Command::SignUp { email: String::new(), password_hash: String::new(), agent: "x".repeat(bytes as usize) };
    Submitted { actor: Actor::Anonymous, idempotency: None, command }
}
