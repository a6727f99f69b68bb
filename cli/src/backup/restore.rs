//! Makes a new cluster of one node from a backup and the log archive.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_raft::archive::{Replay, ReplayError, Replayed, Until};
use holdfast_raft::backup::StateSummary;
use holdfast_raft::clock::SystemClock;
use holdfast_raft::disk::{self, Disk, SharedDisk};
use holdfast_raft::fault::StorageFault;
use holdfast_raft::identity::{self, Identity, Unfinished};
use holdfast_raft::new_cluster::{self, NewCluster, STATE_DIRECTORY};
use holdfast_raft::node::{Options, Start};
use holdfast_raft::settings::Settings;
use holdfast_raft::storage;
use holdfast_raft::transport::grpc::Grpc;

use super::manifest::Manifest;
use super::plan::Plan;
use super::store::Store;
use crate::data_dir::offline;
use crate::data_dir::{KEPT, LOST_AND_FOUND};
use crate::failure::{Exit, Failure};
use crate::versions;

/// What an operator must know about the money of a new cluster.
pub const RECONCILE: &str = "Before you let visitors in, start the payments service and run `holdfast payments \
                             reconcile`: the provider may have charges that this ledger lacks.";

/// What an operator must know about its credentials.
pub const REVOCATIONS: &str = "Later revocations are undone: repeat those of keys and gates, and bans, changes of \
                               passwords and erasures. Holders of codes under a later key must open their tickets again.";

/// Rejects a directory that holds more than a new volume, the machine's keys, the random id of a node that only waited,
/// and the files of a restore that has not finished.
pub fn check_empty(data: &Path) -> Result<(), Failure> {
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("--data {}: {error}", data.display()));
    let disk = disk::FsDisk::open(data).map_err(to_failure)?;
    let is_repeated = Unfinished::read(&disk) == Some(Unfinished::Restore);
    let is_no_member = is_repeated || Identity::read(&disk).is_ok_and(|it| it.is_none_or(|it| it.member_id.is_none()));
    for found in disk.list("").map_err(to_failure)? {
        let is_identity = found.trim_end_matches(".new") == identity::FILE;
        let is_new = found == LOST_AND_FOUND || is_identity && is_no_member || is_repeated && storage::owns(&found);
        if !is_new && !KEPT.iter().any(|kept| found.starts_with(kept)) {
            return Err(Failure::cannot_start(format!("--data {}: it is not empty: there is {found}", data.display())));
        }
    }
    Ok(())
}

/// A directory that has the state of a backup. It is marked as unfinished until [`raise_lineage`].
pub struct Unpacked {
    pub founded: NewCluster,
    /// The number of replayed entries, and of their segments.
    pub entries: u64,
    pub segments: u64,
    /// The last entry after which the state's hash was compared with a recorded one.
    pub verified_index: u64,
    pub replay_time: Duration,
}

/// Puts a backup's files into a directory, and replays the archive. Fails if the state's hash is not
/// the recorded one.
pub async fn unpack(store: &Store, plan: &Plan, lineage: u16, data: &Path) -> Result<Unpacked, Failure> {
    let unpacked = download_and_replay(store, plan, lineage, data).await;
    if unpacked.is_err() && matches!(store.manifest(&plan.name).await, Ok(None)) {
        return Err(Failure::cannot_start(format!("backup {} was pruned meanwhile: run this again", plan.name)));
    }
    unpacked
}

async fn download_and_replay(store: &Store, plan: &Plan, lineage: u16, data: &Path) -> Result<Unpacked, Failure> {
    // The operator hears of a gap before a large backup is downloaded.
    plan.check_reach(store).await?;
    let manifest = &plan.manifest;
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("--data {}: {error}", data.display()));
    let disk = disk::FsDisk::open(data).map_err(to_failure)?;
    new_cluster::begin_restore(&disk).map_err(to_failure)?;
    for file in &manifest.files {
        let path = format!("{STATE_DIRECTORY}/{}", file.name);
        // An empty file is made too.
        disk.append(&path, &[]).map_err(to_failure)?;
        store.read_file(file, |piece| disk.append(&path, &piece).map_err(to_failure)).await?;
    }
    disk.sync_dir(STATE_DIRECTORY).map_err(to_failure)?;
    let (disk, began): (SharedDisk, _) = (Arc::new(disk), Instant::now());
    let replayed = match plan.until {
        Some(until) => Some(replay(store, plan, until, disk.clone()).await?),
        None => None,
    };
    let (replay_time, local) = (began.elapsed(), |port: u16| format!("127.0.0.1:{port}"));
    let founded = new_cluster::from_state(disk, lineage, local(4000), local(3000)).await;
    let founded = founded.map_err(|fault| not_restored(manifest, &fault))?;
    let (segments, verified_index) = match replayed {
        None => check_state(manifest, founded.held).map(|()| (0, manifest.index))?,
        Some(replayed) if replayed.state == founded.held => (replayed.segments, replayed.verified_index),
        Some(_) => return Err(Failure::new(Exit::Storage, format!("{}: the replay was not stored", data.display()))),
    };
    Ok(Unpacked { entries: founded.held.index - manifest.index, founded, segments, verified_index, replay_time })
}

fn check_state(manifest: &Manifest, state: StateSummary) -> Result<(), Failure> {
    let (found, recorded) = (format!("{:032x}", state.state_hash), &manifest.state_hash);
    if found != *recorded || state.index != manifest.index {
        let message = format!("backup {}: its state has the hash {found}, and should have {recorded}", manifest.name());
        return Err(Failure::new(Exit::Damaged, message));
    }
    Ok(())
}

async fn replay(store: &Store, plan: &Plan, until: Until, disk: SharedDisk) -> Result<Replayed, Failure> {
    let manifest = &plan.manifest;
    let no_id = |_| Failure::new(Exit::Damaged, format!("backup {}: its manifest has no cluster id", plan.name));
    let cluster_id = u128::from_str_radix(&manifest.cluster_id, 16).map_err(no_id)?;
    let replay = Replay::open(disk, cluster_id, versions::known()).await;
    let replay = replay.map_err(|fault| not_restored(manifest, &fault))?;
    check_state(manifest, replay.state())?;
    replay.run(&plan.archive(store), until).await.map_err(|error| match error {
        ReplayError::Store(failure) => failure,
        ReplayError::Fault(fault) => {
            Failure::new(offline::exit(&fault), format!("the log archive after backup {}: {fault}", plan.name))
        }
        ReplayError::Incomplete { reached, cause } => plan.incomplete(store, reached, &cause),
    })
}

/// Converts a fault in the files that a backup was unpacked to.
pub fn not_restored(manifest: &Manifest, fault: &StorageFault) -> Failure {
    Failure::new(offline::exit(fault), format!("backup {}: {fault}", manifest.name()))
}

/// Runs the new cluster's only node for a moment, without clients. Its first entry raises the ledger's lineage.
/// The directory can serve afterwards.
pub async fn raise_lineage(data: &Path, founded: &NewCluster) -> Result<(), Failure> {
    let to_failure =
        |error: &dyn std::fmt::Display| Failure::cannot_start(format!("--data {}: {error}", data.display()));
    let disk = disk::FsDisk::open(data).map_err(|error| to_failure(&error))?;
    let options = Options {
        disk: Arc::new(disk),
        transport: Arc::new(Grpc::default()),
        clock: Arc::new(SystemClock),
        peer_listen: "127.0.0.1:0".into(),
        peer_addr: Some(founded.record.peer_addr.clone()),
        http_addr: founded.record.http_addr.clone(),
        settings: Settings::default(),
        storage: versions::storage(),
        start: Start::Continue,
    };
    new_cluster::raise_lineage(options, founded).await.map_err(|error| to_failure(&error))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_files_of_an_unfinished_restore_are_replaced() {
        let dir = tempfile::tempdir().unwrap();
        let disk = disk::FsDisk::open(dir.path()).unwrap();
        disk.append("identity.new", b"the first half of a mark").unwrap();
        assert_eq!(check_empty(dir.path()), Ok(()));
        disk.append("state-0/CURRENT", b"").unwrap();
        assert!(check_empty(dir.path()).unwrap_err().message.contains("there is state-0"));
        Unfinished::Restore.mark(&disk).unwrap();
        assert_eq!(check_empty(dir.path()), Ok(()));
        disk.append("notes", b"").unwrap();
        assert!(check_empty(dir.path()).unwrap_err().message.contains("there is notes"));
    }
}
