//! Restoring a backup: what `holdfast backup create` and `holdfast backup restore` do, on simulated machines.
//!
//! A member makes a backup while the cluster works. Later all machines lose their data, and one of them makes a new
//! cluster from the backup, with a new id and the next lineage. The others join it with empty disks. Everything after
//! the backup is lost, and nothing else: [`lineages`](crate::checks::lineages) defines what this means for responses
//! that clients have received.
//!
//! A machine that dies during the restore starts again with an empty data directory.

use std::sync::Arc;

use holdfast_ledger::lineage::log_start;
use holdfast_raft::disk::{Disk, SharedDisk};
use holdfast_raft::new_cluster::{self, STATE_DIRECTORY};
use holdfast_raft::node::{Options, Start};

use super::backup::Backup;
use super::clocks::elapsed;
use super::environment::{Environment, options};
use super::members::any_port;

/// Creates a new cluster with machine `number` as its only node, if the machine has a backup to restore. An earlier
/// attempt is abandoned.
pub async fn restore(env: &Arc<Environment>, number: u32) -> Result<(), String> {
    let machine = &env.machines[&number];
    let Some(kept) = machine.to_restore() else { return Ok(()) };
    machine.disk().wipe(&[]);
    let disk: SharedDisk = Arc::new(machine.disk());
    let unpacked = new_cluster::begin_restore(&*disk).and_then(|()| unpack(&*disk, &kept));
    unpacked.map_err(|error| format!("restoring: {error}"))?;
    let options = Options { peer_listen: any_port(number), start: Start::Continue, ..options(env, number) };
    let peer_addr = env.peer_addr(number);
    let previous = env.ended_lineages.current();
    env.witness.forget_after(previous);
    let lineage = new_cluster::next_lineage(kept.lineage, previous).ok_or("no lineage is left")?;
    let founded = new_cluster::from_state(disk, lineage, peer_addr.clone(), options.http_addr.clone()).await;
    let founded = founded.map_err(|error| error.to_string())?;
    {
        let mut observed = env.observed.lock();
        let held = founded.held;
        if (held.index, held.state_hash, held.event_seq) != (kept.index, kept.state_hash, kept.event_seq) {
            observed.violate(format!("the restored state is not the one that was backed up: {held:?}"));
        }
        // The first snapshot of a restored log has the state of the lineage before, in which its index means nothing.
        if kept.index < log_start(kept.lineage + 1, 0) {
            observed.state(number, (kept.lineage, kept.index), kept.state_hash, kept.time_ms);
        }
    }
    let options = Options { peer_addr: Some(peer_addr), ..options };
    new_cluster::raise_lineage(options, &founded).await.map_err(|error| error.to_string())?;
    env.trace.note(format_args!("n{number} is restored from entry {}, lineage {lineage}", kept.index));
    if lineage <= previous {
        env.observed.lock().violate(format!("lineage {previous} is followed by {lineage}, so ids are given twice"));
    }
    // Nothing in the new lineage is earlier than the backup.
    env.observed.lock().state(number, (lineage, kept.index), kept.state_hash, kept.time_ms);
    env.ended_lineages.end(lineage, elapsed().as_nanos() as u64);
    machine.restored();
    Ok(())
}

pub(super) fn unpack(disk: &dyn Disk, kept: &Backup) -> std::io::Result<()> {
    for (name, content) in &kept.files {
        disk.append(&format!("{STATE_DIRECTORY}/{name}"), content)?;
    }
    disk.sync_dir(STATE_DIRECTORY)
}
