//! Makes a new cluster of one node from a backup.

use std::path::Path;
use std::sync::Arc;

use holdfast_raft::clock::SystemClock;
use holdfast_raft::disk::{self, Disk};
use holdfast_raft::fault::StorageFault;
use holdfast_raft::identity::Identity;
use holdfast_raft::new_cluster::{self, NewCluster, STATE_DIRECTORY};
use holdfast_raft::node::{Options, Start};
use holdfast_raft::settings::Settings;
use holdfast_raft::transport::grpc::Grpc;

use super::manifest::Manifest;
use super::store::Store;
use crate::data_dir::offline;
use crate::data_dir::{KEPT, LOST_AND_FOUND};
use crate::failure::{Exit, Failure};
use crate::versions;

/// The file with the identity of a node, in its data directory.
pub const IDENTITY: &str = "identity";

/// What an operator must know about the money of a new cluster.
pub const RECONCILE: &str = "Before you let visitors in, start the payments service and run `holdfast payments \
                             reconcile`: the provider may have charges that this ledger lacks.";

/// What an operator must know about its credentials.
pub const REVOCATIONS: &str = "Later revocations are undone: repeat those of keys and gates, and bans, changes of \
                               passwords and erasures. Holders of codes under a later key must open their tickets again.";

/// Rejects a directory that holds more than a new volume, the machine's keys, and the random id of a node that only
/// waited.
pub fn check_empty(data: &Path) -> Result<(), Failure> {
    let complain = |error: std::io::Error| Failure::cannot_start(format!("--data {}: {error}", data.display()));
    let identity = Identity::read(&disk::FsDisk::open(data).map_err(complain)?);
    let has_waited = identity.is_ok_and(|identity| identity.is_none_or(|identity| identity.member_id.is_none()));
    for entry in std::fs::read_dir(data).map_err(complain)? {
        let name = entry.map_err(complain)?.file_name();
        let found = name.to_string_lossy();
        let is_new = found == LOST_AND_FOUND || (found == IDENTITY && has_waited);
        if !is_new && !KEPT.iter().any(|kept| found.starts_with(kept)) {
            return Err(Failure::cannot_start(format!("--data {}: it is not empty: there is {found}", data.display())));
        }
    }
    Ok(())
}

/// Puts a backup's files into a directory and makes a node of it. Fails if the state's hash is not the one in the
/// manifest.
pub async fn unpack(store: &Store, manifest: &Manifest, lineage: u16, data: &Path) -> Result<NewCluster, Failure> {
    let complain = |error: std::io::Error| Failure::cannot_start(format!("--data {}: {error}", data.display()));
    let disk = disk::FsDisk::open(data).map_err(complain)?;
    for file in &manifest.files {
        let path = format!("{STATE_DIRECTORY}/{}", file.name);
        // An empty file is made too.
        disk.append(&path, &[]).map_err(complain)?;
        store.read_file(file, |piece| disk.append(&path, &piece).map_err(complain)).await?;
    }
    disk.sync_dir(STATE_DIRECTORY).map_err(complain)?;
    let local = |port: u16| format!("127.0.0.1:{port}");
    let founded = new_cluster::from_state(Arc::new(disk), lineage, local(4000), local(3000)).await;
    let founded = founded.map_err(|fault| not_restored(manifest, &fault))?;
    let (found, said) = (format!("{:032x}", founded.held.state_hash), &manifest.state_hash);
    if found != *said || founded.held.index != manifest.index {
        let message = format!("backup {}: its state has the hash {found}, and should have {said}", manifest.name());
        return Err(Failure::new(Exit::Damaged, message));
    }
    Ok(founded)
}

/// Converts a fault in the files that a backup was unpacked to.
pub fn not_restored(manifest: &Manifest, fault: &StorageFault) -> Failure {
    Failure::new(offline::exit(fault), format!("backup {}: {fault}", manifest.name()))
}

/// Runs the new cluster's only node for a moment, without clients. Its first entry raises the ledger's lineage.
pub async fn raise_lineage(data: &Path, founded: &NewCluster, lineage: u16) -> Result<(), Failure> {
    let complain = |error: &dyn std::fmt::Display| Failure::cannot_start(format!("--data {}: {error}", data.display()));
    let disk = disk::FsDisk::open(data).map_err(|error| complain(&error))?;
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
    new_cluster::raise_lineage(options, lineage).await.map_err(|error| complain(&error))
}
