//! The commands that work on a stopped node, `inspect` and `cluster recover`, on a copy of its directory.

use std::fmt::Display;
use std::sync::Arc;

use holdfast_raft::disk::{SharedDisk, SimDisk};
use holdfast_raft::identity::{Identity, Unfinished};
use holdfast_raft::inspect::{Content, Inspection, ReplayError};
use holdfast_raft::recovery::{self, Remains};
use rand::RngExt;
use rand::rngs::SmallRng;

use super::{Verdict, World, elapsed, ensure};
use crate::random::stream;
use crate::world::outside;
use crate::world::witness::Witness;

/// A recovery makes about this many changes of its disk.
const RECOVERY_CHANGES: u64 = 30;

fn text(error: impl Display) -> String {
    error.to_string()
}

async fn open(disk: &SimDisk) -> Result<Inspection, String> {
    Inspection::open(Arc::new(disk.clone())).await.map_err(text)
}

impl World {
    /// Inspects and recovers a copy of a member's directory as it is now, unless a fault has corrupted it.
    pub(in crate::world) fn inspect(&self, number: u32) {
        let original = self.env.machines[&number].disk();
        let is_member = Identity::read(&original).is_ok_and(|it| it.is_some_and(|it| it.member_id.is_some()));
        let has_lied = self.active_faults.lock().kinds.contains("lying_disk");
        if !is_member || has_lied || number == self.spare() || self.records.lock().harmed.contains_key(&number) {
            return;
        }
        let mut rng = stream(self.env.seed, &format!("inspection {number} {:?}", elapsed()));
        let (disk, env) = (SimDisk::new(rng.random()), self.env.clone());
        disk.restore(&original.copy());
        outside().spawn(async move {
            let verdict = match check_replay(&disk, &env.witness, &mut rng).await {
                Ok(()) => check_recovery(disk, &env.witness, &mut rng).await,
                wrong => wrong,
            };
            env.observed.lock().judge("directories", verdict.err().map(|text| format!("a copy of n{number}: {text}")));
        });
    }
}

/// Checks that a node which has stopped in order has stored the state of the entry `applied`.
pub(super) async fn check_stopped(disk: SimDisk, applied: u64) -> Verdict {
    let stored = open(&disk).await?.applied();
    ensure!(stored >= applied, "a node had applied {applied} before its stop, and its stored state has {stored}");
    Ok(())
}

/// Checks that an inspection changes no file, and finds the states that the cluster had.
async fn check_replay(disk: &SimDisk, witness: &Witness, rng: &mut SmallRng) -> Verdict {
    let (changes, mut inspection) = (disk.changes(), open(disk).await?);
    inspection.verify_snapshot().await.map_err(text)?;
    let (bounds, stored, snapshot) = (inspection.bounds(), inspection.applied(), inspection.snapshot());
    let Some((first, last)) = bounds.first.zip(bounds.last) else { return Ok(()) };
    let index = rng.random_range(first.saturating_sub(1)..=last + 1);
    let entry = inspection.entry(index).await.map_err(text)?;
    ensure!(entry.is_some() == (first..=last).contains(&index), "a log with {bounds:?} has {entry:?} at {index}");
    // The log may still have entries of a deposed leader where a snapshot has replaced them.
    let is_replaced = snapshot.is_some_and(|snapshot| snapshot > stored);
    if !is_replaced {
        inspection.catch_up().await.map_err(text)?;
        let (applied, committed) = (inspection.applied(), bounds.committed.unwrap_or(0).min(last));
        ensure!(applied == committed.max(stored), "a state of {stored} catches up to {applied} with {bounds:?}");
    }
    let has_start = first <= 1 && index > 0
        || snapshot.into_iter().chain([stored]).any(|start| start < index && start + 1 >= first);
    match open(disk).await?.replay(index).await {
        Ok(replayed) if Some(&replayed.entry) == entry.as_ref() => {
            if let Content::Commands(_) = replayed.entry.content {
                let (lineage, hash) = (replayed.state.meta().lineage, replayed.state.state_hash());
                witness.check_entry((lineage, index), replayed.entry.term, hash)?;
            }
        }
        Err(ReplayError::NoSuchEntry { .. }) if entry.is_none() => {}
        Err(ReplayError::TooOld { .. }) if entry.is_some() && !has_start => {}
        other => return Err(format!("the replay of {index} with {bounds:?} has {:?}", other.map(|it| it.entry))),
    }
    ensure!(disk.changes() == changes, "an inspection has changed the directory");
    Ok(())
}

/// Checks that a recovery keeps every entry and leaves one member, although the power fails during its first attempt.
async fn check_recovery(mut disk: SimDisk, witness: &Witness, rng: &mut SmallRng) -> Verdict {
    let inspection = open(&disk).await?;
    let last = inspection.applied().max(inspection.snapshot().unwrap_or(0));
    let Some(end) = inspection.end().filter(|_| last > 0) else { return Ok(()) };
    drop(inspection);
    disk.fail_power_at(rng.random_range(0..RECOVERY_CHANGES));
    for is_last in [false, true] {
        let mark = if let Some(Unfinished::Recovery(mark)) = Unfinished::read(&disk) { Some(mark) } else { None };
        let remains = Remains::of(open(&disk).await?, mark).await;
        let is_whole = remains.obstacle.is_none() && remains.last_kept() == remains.end && remains.applies(remains.end);
        ensure!(is_whole && remains.end >= end, "a directory that ends at {end:?} has {remains:?}");
        let shared: SharedDisk = Arc::new(disk.clone());
        let founded = recovery::from_member(shared, &remains, remains.lineage + 1, None).await;
        disk = disk.power_lost();
        if is_last {
            let (held, after) = (founded.map_err(text)?.held, open(&disk).await?);
            witness.check_entry((held.lineage, remains.end.index), remains.end.term, held.state_hash)?;
            let is_kept = after.state().state_hash() == held.state_hash && after.applied() > remains.end.index;
            ensure!(is_kept && after.members() == 1 && after.snapshot().is_none(), "a recovery has not kept {held:?}");
        }
    }
    Ok(())
}
