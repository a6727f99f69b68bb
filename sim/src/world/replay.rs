//! The loss of all machines of a cluster that archives its log, and the operator's replay.
//!
//! The replay of production turns the newest backup into a later one, which is then restored like any other. So the
//! observer compares the result with the state that the lost machines had at that entry, and the checks judge everything
//! before it as if nothing had been lost.

use std::sync::Arc;

use holdfast_raft::archive::{Break, Replay, ReplayError, Until};
use holdfast_raft::disk::{Disk, SimDisk};
use holdfast_raft::new_cluster::STATE_DIRECTORY;
use holdfast_raft::version::readable;
use rand::RngExt;
use rand::rngs::SmallRng;

use super::World;
use super::backup::Backup;
use super::backup_store::ClusterStore;
use super::restore::unpack;
use super::verdict::{Verdict, ensure};

impl World {
    /// Destroys all machines, and restores the cluster from its newest backup and its archive.
    pub(super) fn restore_archive(self: &Arc<World>, fault: u32) {
        let is_restoring =
            self.records.lock().is_restoring || self.env.machines.values().any(|it| it.to_restore().is_some());
        let newest = self.env.store.backup_of(self.env.ended_lineages.current()).filter(|_| !is_restoring);
        let Some((cluster, backup)) = newest else {
            return self.env.trace.note(format_args!("fault {fault} has no backup to restore"));
        };
        self.destroy_cluster(fault);
        let (world, store) = (self.clone(), ClusterStore { store: self.env.store.clone(), cluster });
        self.operate(async move {
            let checked = world.replay(&store, &backup).await.and_then(|replayed| {
                let (index, (applied, _)) = (replayed.index, world.env.archive.end());
                if index > applied {
                    return Err(format!("it has entry {index}, and no machine has applied more than {applied}"));
                }
                Ok(Arc::new(replayed))
            });
            let restored = checked.unwrap_or_else(|wrong| {
                world.env.observed.lock().violate(format!("the replay of the archive is wrong: {wrong}"));
                backup
            });
            world.restore_from(fault, restored, false);
        });
    }

    /// Returns the state at the archive's end. At a gap, the operator accepts the loss of everything after it.
    async fn replay(&self, store: &ClusterStore, backup: &Backup) -> Result<Backup, String> {
        let mut until = Until::End;
        loop {
            let disk = SimDisk::new(0);
            let replayed = match open(&disk, store, backup).await?.run(store, until).await {
                Ok(replayed) => replayed,
                Err(ReplayError::Store(_)) => continue,
                Err(ReplayError::Incomplete { reached, cause }) if until == Until::End => {
                    if !matches!(cause, Break::Missing { .. }) && !store.store.is_harmed(store.cluster) {
                        return Err(cause.to_string());
                    }
                    self.env.trace.note(format_args!("operator accepts entry {}: {cause}", reached.index));
                    until = Until::Index(reached.index);
                    continue;
                }
                Err(error) => return Err(error.to_string()),
            };
            let (state, segments) = (replayed.state, replayed.segments);
            self.env.trace.note(format_args!("operator has replayed {segments} segments, up to {}", state.index));
            return Ok(Backup::of(state, files(&disk).map_err(|error| error.to_string())?));
        }
    }

    /// Replays the archive of a cluster at rest up to a random entry and to that entry's time, and beyond its end.
    pub(super) async fn drill_archive(&self, rng: &mut SmallRng) -> Verdict {
        let lineage = self.env.ended_lineages.current();
        let Some(((cluster, backup), end)) = self.env.store.backup_of(lineage).zip(self.env.store.archive_end(lineage))
        else {
            return Ok(());
        };
        if self.env.store.is_harmed(cluster) || end < backup.index {
            return Ok(());
        }
        let store = ClusterStore { store: self.env.store.clone(), cluster };
        let replay =
            async |until| Ok::<_, String>(open(&SimDisk::new(0), &store, &backup).await?.run(&store, until).await);
        let index = rng.random_range(backup.index..=end);
        let at_index = replay(Until::Index(index)).await?.map_err(|error| error.to_string())?.state;
        ensure!(at_index.index == index, "a replay up to entry {index} has {at_index:?}");
        let at_time = replay(Until::Time(at_index.now_ms)).await?.map_err(|error| error.to_string())?.state;
        ensure!(at_time.now_ms == at_index.now_ms, "a replay up to the time of {at_index:?} has {at_time:?}");
        [at_index, at_time].into_iter().try_for_each(|state| self.env.witness.check_state(state))?;
        let beyond = replay(Until::Index(u64::MAX)).await?;
        let is_told =
            matches!(beyond, Err(ReplayError::Incomplete { reached, cause: Break::Ends }) if reached.index >= end);
        ensure!(is_told, "a replay beyond entry {end}, the archive's last, has {beyond:?}");
        Ok(())
    }
}

async fn open(disk: &SimDisk, store: &ClusterStore, backup: &Backup) -> Result<Replay, String> {
    unpack(disk, backup).map_err(|error| error.to_string())?;
    Replay::open(Arc::new(disk.clone()), store.cluster, readable()).await.map_err(|fault| fault.to_string())
}

fn files(disk: &SimDisk) -> std::io::Result<Vec<(String, Vec<u8>)>> {
    let read = |name: String| {
        let content = disk.read(&format!("{STATE_DIRECTORY}/{name}"))?;
        Ok((name, content.unwrap_or_default().to_vec()))
    };
    disk.list(STATE_DIRECTORY)?.into_iter().map(read).collect()
}
