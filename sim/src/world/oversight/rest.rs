//! The check that faults leave nothing behind: a healed cluster is quiet, serves promptly, and keeps its files bounded.

use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_raft::disk::Disk;
use holdfast_raft::node::{Consistency, Node};
use tokio::time::sleep;

use super::{Verdict, World, elapsed, ensure};

/// The time for which the idle cluster is watched, in milliseconds.
const IDLE_MS: u64 = 600;
/// The messages and syncs, one after the other, of a write or a read on open connections, and the time for its timers.
const MESSAGES_MAX: u32 = 8;
const SYNCS_MAX: u32 = 3;
const TIMERS_MAX: Duration = Duration::from_millis(20);
/// The snapshots of a directory: the current one, and one whose transfer may still be resumed.
const SNAPSHOTS_MAX: usize = 2;

pub(super) fn tick() -> Submitted {
    Submitted { actor: Actor::System, idempotency: None, command: Command::Tick }
}

impl World {
    pub(super) async fn rests(&self) -> Verdict {
        self.is_idle().await?;
        if let Some(complaint) = self.env.members.all().into_iter().find_map(|number| self.env.store.complaint(number))
        {
            return Err(complaint);
        }
        for number in self.env.members.all() {
            self.serves_promptly(number).await?;
            self.is_tidy(number).await?;
        }
        Ok(())
    }

    /// Returns whether an idle cluster has long times without an entry.
    pub(super) fn ticks_rarely(&self) -> bool {
        self.env.settings.cleanup_interval_ms > 5 * IDLE_MS
    }

    /// Checks that an idle cluster keeps its leader and its connections, and writes only to clean up.
    async fn is_idle(&self) -> Verdict {
        let look = || {
            let terms = Vec::from_iter(self.statuses().iter().map(|(_, it)| (it.term, it.leader, it.ready)));
            let changes: u64 = self.env.machines.values().map(|machine| machine.disk().changes()).sum();
            ((terms, self.env.network.connections()), self.env.witness.entries() as u64, changes)
        };
        let (before, entries_before, changes_before) = look();
        sleep(Duration::from_millis(IDLE_MS)).await;
        let (after, entries, changes) = look();
        ensure!(before == after, "the terms and connections of an idle cluster go from {before:?} to {after:?}");
        let (entries, changes) = (entries - entries_before, changes - changes_before);
        // Each tick is written and flushed, so an idle time without writes can be expected only between rare ones.
        match self.ticks_rarely() {
            true => ensure!(changes == 0, "an idle cluster makes {entries} entries and {changes} writes to its disks"),
            false => ensure!(entries <= 1 + IDLE_MS / self.env.settings.cleanup_interval_ms, "{entries} idle entries"),
        }
        Ok(())
    }

    /// Checks that a node's write, the apply of its entry and a read wait for no heartbeat, retry or timeout.
    async fn serves_promptly(&self, number: u32) -> Verdict {
        let serve = |node: Node| async move {
            let began = elapsed();
            let index = node.propose(tick()).await?.index;
            let written = elapsed();
            node.catch_up(Consistency::AtLeast(index)).await?;
            let applied = elapsed();
            node.catch_up(Consistency::Linearizable)
                .await
                .map(|()| [written - began, applied - written, elapsed() - applied])
        };
        let took = self.ask(number, serve).await?.map_err(|error| format!("n{number} does not serve: {error}"))?;
        let bound = self.cluster.message_max() * MESSAGES_MAX + self.cluster.sync_max() * SYNCS_MAX + TIMERS_MAX;
        ensure!(took.iter().all(|it| *it <= bound), "n{number} writes, applies and reads in {took:?}, not {bound:?}");
        Ok(())
    }

    /// Checks that a backup has the node's state, and that the node then keeps a short log and no further copies.
    async fn is_tidy(&self, number: u32) -> Verdict {
        let purge = self.cluster.sync_max() * SYNCS_MAX;
        let back_up = |node: Node| async move {
            let (applied, backup) = (node.status().applied_index, node.backup().await.map(|backup| backup.holding));
            sleep(purge).await;
            (applied, backup, node.stats())
        };
        let (applied, backup, stats) = self.ask(number, back_up).await?;
        let held = backup.map_err(|error| format!("n{number} gives no backup: {error}"))?;
        ensure!(held.index >= applied, "n{number} has applied {applied}, and its backup has {held:?}");
        self.env.witness.check_state(held)?;
        let kept_max = self.env.settings.log_entries_kept + self.env.settings.purge_batch_entries;
        let is_short = stats.snapshot_index >= held.index && stats.snapshot_index <= stats.purged_index + kept_max;
        ensure!(is_short, "n{number} keeps more than {kept_max} entries below its snapshot: {stats:?}");
        let disk = self.env.machines[&number].disk();
        let list = |directory| disk.list(directory).unwrap_or_default();
        let is_state = |name: &&String| name.strip_prefix("state-").is_some_and(|rest| rest.parse::<u64>().is_ok());
        let (all, snapshots, unfinished) = (list(""), list("snapshots"), list("tmp"));
        let is_tidy = all.iter().filter(is_state).count() == 1 && snapshots.len() == 1;
        let is_tidy = is_tidy && snapshots.len() + unfinished.len() <= SNAPSHOTS_MAX;
        ensure!(is_tidy, "n{number} keeps {all:?}, the snapshots {snapshots:?} and the unfinished {unfinished:?}");
        Ok(())
    }
}
