//! Faults that play out a whole situation, and state what must follow if no other fault interferes. Seeds do not draw
//! them, because they combine the parts by themselves. Schedule files and scenarios name them.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;

use super::clocks::elapsed;
use super::liveness::ballast;
use super::members::ip;
use super::{World, latency};
use crate::finding::{Class, Finding};
use crate::schedule::{FaultKind, LOSING_NODES_MIN};

/// A node on a slow link misses two entries, each of which takes this many seconds to send.
const ENTRY_SECONDS: u64 = 3;
/// The time within which a message is delivered and stored.
const SETTLING: Duration = Duration::from_millis(200);

impl World {
    /// Runs a copy of a machine's node until `ends`. The copy must be rejected, and the node must continue.
    pub(super) async fn start_twice(self: Arc<World>, number: u32, fault: u32, ends: Duration) {
        let quiet = self.begin_quiet();
        if !self.start_copy(number, fault) {
            return;
        }
        let has_stopped = |world: &World| world.records.lock().rejected.contains(&world.spare());
        let is_rejected = self.wait_until(ends.saturating_sub(elapsed()), has_stopped).await.is_some();
        if self.is_still_quiet(quiet) && (!is_rejected || self.records.lock().rejected.contains(&number)) {
            self.env.observed.lock().violate(format!("a copy of n{number} was not rejected while n{number} was up"));
        }
        self.stop_copy();
        self.watch_old(number).await;
    }

    /// Lets a copy that only the leader reaches replace a follower that only the others reach, and then separates the two
    /// sides. With `uncommitted`, the others never get the entry of the move.
    pub(super) async fn copy_behind_partition(self: Arc<World>, number: u32, fault: u32, uncommitted: bool) {
        let Some(leader) = self.leader().filter(|leader| *leader != number) else { return };
        self.env.network.sever(fault, (ip(leader), ip(number)), false);
        self.sever_from_others(self.spare(), leader, fault);
        // The original stores what was on its way to it.
        sleep(SETTLING).await;
        if !self.start_copy(number, fault) {
            return;
        }
        if uncommitted {
            self.records.lock().separations.insert(leader, fault);
            return;
        }
        let copy_addr = self.env.peer_addr(self.spare());
        let has_moved = |world: &World| {
            let statuses = world.statuses();
            statuses.iter().flat_map(|(_, status)| &status.members).any(|(_, record, _)| record.peer_addr == copy_addr)
        };
        self.wait_until(Duration::MAX, |world| has_moved(world) || !world.is_twin(number)).await;
        sleep(SETTLING * 5).await;
        if self.is_twin(number) {
            self.env.trace.note(format_args!("the copy has replaced n{number}, and the sides are separated"));
            self.sever_from_others(leader, self.spare(), fault);
        }
    }

    /// Notes that a machine has appended a membership, and begins a partition that waits for that.
    pub(super) fn at_new_membership(&self, number: u32, index: u64) {
        {
            let last = &mut self.consensus.lock().last_membership;
            *last = index.max(*last);
        }
        let Some(fault) = self.records.lock().separations.remove(&number) else { return };
        self.env.trace.note(format_args!("n{number} appends the move, and the sides are separated"));
        self.sever_from_others(number, self.spare(), fault);
    }

    /// Drops the frames between a machine and all but one of the others.
    fn sever_from_others(&self, number: u32, but: u32, fault: u32) {
        for other in self.env.members.all().into_iter().filter(|other| ![number, but].contains(other)) {
            self.env.network.sever(fault, (ip(number), ip(other)), false);
        }
    }

    /// Makes every sync of every machine take `sync_ms`, and kills the leader.
    pub(super) async fn fail_over_slowly(self: Arc<World>, fault: u32, sync_ms: u64, ends: Duration) {
        for machine in self.env.machines.values() {
            machine.disk().set_latency(latency((sync_ms * 1_000, sync_ms * 1_000 + 1)));
        }
        let leader = self.leader();
        leader.into_iter().for_each(|leader| self.crash(leader, fault, false));
        sleep(ends.saturating_sub(elapsed())).await;
        self.env.machines.keys().for_each(|number| self.reset_disk_speed(*number));
        leader.into_iter().for_each(|leader| self.recover(leader, fault));
    }

    /// Lets a machine miss two long entries, and starts it behind a slow link. It must catch up, unless
    /// another fault interferes.
    pub(super) async fn catch_up_slowly(self: Arc<World>, number: u32, fault: u32, what: FaultKind, ends: Duration) {
        let FaultKind::SlowCatchUp { bytes_per_s, .. } = what else { unreachable!("the fault of this function") };
        let quiet = self.begin_quiet().filter(|_| self.env.members.count() >= LOSING_NODES_MIN as usize);
        self.crash(number, fault, false);
        let mut missed = None;
        for _ in 0..2 {
            missed = self.write(self.env.members.next(number), ballast(bytes_per_s * ENTRY_SECONDS), ends).await;
        }
        self.env.network.begin(fault, what, Some(ip(number)));
        self.recover(number, fault);
        if let Some(index) = missed {
            let applied = |world: &World| world.env.live.lock().get(&number).map(|node| node.status().applied_index);
            match self.wait_until(ends.saturating_sub(elapsed()), |world| applied(world) >= Some(index)).await {
                Some(took) => self.env.trace.note(format_args!("n{number} has caught up in {} ms", took.as_millis())),
                None if self.is_still_quiet(quiet) => {
                    let text = format!("n{number} does not catch up at {bytes_per_s} bytes per second");
                    self.env.observed.lock().violations.insert(Finding::new(Class::Liveness, text));
                }
                None => {}
            }
        }
        sleep(ends.saturating_sub(elapsed())).await;
        self.env.network.end(fault);
    }
}
