//! Faults of a machine's disk: it hangs, fails, is corrupted, is lost, or is replaced by an old copy.

use std::sync::Arc;
use std::time::Duration;

use holdfast_raft::disk::Latency;
use tokio::time::sleep;

use super::clocks::elapsed;
use super::environment::STALL_MS;
use super::{POLL_INTERVAL, World, damage, release};
use crate::random::stream;
use crate::schedule::{Corruption, Part};

/// The time for which a write may hang before its node must have reported that, and must have given up leadership.
const HUNG_UNNOTICED_MAX: Duration = Duration::from_millis(STALL_MS + 3_000);

impl World {
    /// Makes every write to the machine's log last until `ends`. If no other fault interferes, the node must notice.
    pub(super) async fn hang_disk(self: Arc<World>, number: u32, ends: Duration) {
        let status = || self.env.live.lock().get(&number).map(|node| node.status());
        let first_index = status().map(|status| status.last_log_index);
        let quiet = self.begin_quiet();
        let mut hung_since = None;
        while elapsed() < ends {
            let left_us = (ends - elapsed()).as_micros() as u64;
            let hung = Latency { synced_us: left_us..left_us + 1, unsynced_us: left_us..left_us + 1 };
            self.env.machines[&number].disk().set_latency(hung);
            if let Some(status) = status().filter(|status| Some(status.last_log_index) > first_index) {
                let is_due = *hung_since.get_or_insert_with(elapsed) + HUNG_UNNOTICED_MAX < elapsed();
                // A hung node cannot store its successor's term, so its own status stays as it was for a while.
                let has_successor = self.statuses().iter().any(|(_, it)| it.term > status.term && it.leader.is_some());
                let keeps_leading =
                    status.leader == Some(status.node_id) && !has_successor && self.env.members.count() > 2;
                if is_due && self.is_still_quiet(quiet) && (status.ready || keeps_leading) {
                    let claim = if keeps_leading { "leads" } else { "is ready" };
                    self.env.observed.lock().violate(format!("n{number} {claim} although its disk hangs"));
                }
            }
            sleep(POLL_INTERVAL).await;
        }
        self.reset_disk_speed(number);
    }

    /// Repairs the disk and restarts its machine, which has lost its unsynced writes.
    pub(super) fn repair_disk(&self, number: u32, fault: u32) {
        let disk = self.env.machines[&number].disk();
        disk.fail_syncs(false);
        disk.limit(None);
        let (is_repaired, is_down) = {
            let mut holds = self.active_faults.lock();
            (release(&mut holds.broken, number, fault), holds.down.contains_key(&number))
        };
        if is_repaired && !is_down {
            self.kill(number, true);
            self.start(number);
        }
    }

    /// Corrupts parts of a machine's data directory while it is down.
    pub(super) fn damage(&self, number: u32, fault: u32, parts: &[Part], harm: Corruption) {
        let mut harmed = self.records.lock().harmed.get(&number).cloned().unwrap_or_default();
        harmed.extend(parts);
        if number == self.spare() || damage::is_loss(&harmed) && !self.take_loss(fault) {
            return;
        }
        self.crash(number, fault, false);
        let disk = self.env.machines[&number].disk();
        let mut rng = stream(self.env.seed, &format!("damage {fault}"));
        let covered = self.records.lock().covered.get(&number).cloned().unwrap_or_default();
        for part in parts {
            match damage::inflict(&disk, *part, harm, &covered, &mut rng) {
                Some(what) => {
                    self.env.trace.note(format_args!("n{number}: {what}"));
                    self.records.lock().harmed.entry(number).or_default().insert(*part);
                }
                None => self.env.trace.note(format_args!("n{number} has nothing to damage")),
            }
        }
    }

    /// Deletes the machine's data: everything, or everything but its identity.
    pub(super) fn lose_disk(&self, number: u32, fault: u32, keeps_identity: bool) {
        if !self.take_loss(fault) {
            return;
        }
        self.crash(number, fault, false);
        let disk = self.env.machines[&number].disk();
        let mut records = self.records.lock();
        if keeps_identity {
            disk.wipe(&[damage::IDENTITY]);
            records.harmed.entry(number).or_default().insert(Part::Log);
        } else {
            records.copies.insert(fault, disk.copy());
            records.replaced.insert(number);
            records.purged.remove(&number);
            disk.wipe(&[]);
        }
    }

    /// Starts a machine that has lost its disk. If it joins as a new node, the operator removes its former one.
    pub(super) fn recover_without_disk(self: &Arc<World>, number: u32, fault: u32, keeps_identity: bool) {
        let old = self.node_id(number);
        self.recover(number, fault);
        let was_lost = self.records.lock().copies.remove(&fault).is_some();
        if let (true, false, Some(old)) = (was_lost, keeps_identity, old) {
            let world = self.clone();
            self.maintain(async move {
                world.expel(old).await;
                world.end_replacing(number);
            });
        }
    }

    /// Puts an old copy of the machine's data directory in place, and restarts it.
    pub(super) fn put_back(self: &Arc<World>, number: u32, fault: u32) {
        let Some(copy) = self.records.lock().copies.remove(&fault) else { return };
        self.kill(number, false);
        self.env.machines[&number].disk().restore(&copy);
        self.records.lock().stale.insert(number);
        self.start_unless_down(number);
        self.maintain(self.clone().watch_old(number));
    }
}
