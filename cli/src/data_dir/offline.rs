//! Opens the data of a stopped node.

use std::io;
use std::path::Path;
use std::sync::Arc;

use holdfast_ledger::storage::codec::CodecError;
use holdfast_raft::disk::{self, Disk};
use holdfast_raft::fault::{Corruption, StorageFault};
use holdfast_raft::format::FormatError;
use holdfast_raft::identity::Identity;
use holdfast_raft::inspect::Inspection;
use holdfast_raft::log_store::LogStore;

use crate::data_dir::DataDir;
use crate::failure::{Exit, Failure};

/// Holds the directory as long as the result is held, and opens its data read-only. Rejects a directory that a node is
/// using, and one without a node's data.
pub async fn open(data: &Path) -> Result<(DataDir, Inspection), Failure> {
    let dir = DataDir::take_for_reading(data)?;
    let disk = disk::FsDisk::open(data).map_err(|error| unreadable(data, &error))?;
    if !has_data(&disk).map_err(|error| unreadable(data, &error))? {
        return Err(Failure::cannot_start(format!("--data {}: it has no node's data", data.display())));
    }
    let inspection = Inspection::open(Arc::new(disk)).await.map_err(|fault| failure(data, &fault))?;
    Ok((dir, inspection))
}

/// Returns whether a log was begun there. Fails if the directory belongs to a cluster and has lost its log.
fn has_data(disk: &disk::FsDisk) -> io::Result<bool> {
    if LogStore::was_opened(disk)? || !disk.list("log")?.is_empty() {
        return Ok(true);
    }
    match Identity::read(disk)?.and_then(|identity| identity.member_id) {
        Some(_) => Err(Corruption::LogMissing.into()),
        None => Ok(false),
    }
}

/// Checks the identity of a directory with a log, as a starting node does.
pub fn check_identity(data: &Path) -> Result<(), Failure> {
    let identity = disk::FsDisk::open(data).and_then(|disk| Identity::read(&disk));
    let identity = identity.map_err(|error| unreadable(data, &error))?;
    identity.map(drop).ok_or_else(|| failure(data, &Corruption::IdentityMissing.into()))
}

/// Converts an error in a data directory's own files into a command failure. Corrupt and too new files have their own
/// exit codes, because a restart does not fix them.
pub fn unreadable(data: &Path, error: &io::Error) -> Failure {
    let inner = error.get_ref();
    if let Some(fault) = inner.and_then(|inner| inner.downcast_ref::<StorageFault>()) {
        return failure(data, fault);
    }
    let exit = match inner.and_then(|inner| inner.downcast_ref::<FormatError>()) {
        Some(FormatError::Codec(CodecError::Version { .. })) => Exit::Newer,
        Some(_) => Exit::Damaged,
        None => Exit::CannotStart,
    };
    Failure::new(exit, format!("--data {}: {error}", data.display()))
}

/// Returns the exit code for a fault of stored data.
pub fn exit(fault: &StorageFault) -> Exit {
    match fault {
        StorageFault::Storage { .. } | StorageFault::Replication(_) => Exit::Storage,
        StorageFault::StartedTwice { .. } => Exit::Damaged,
        StorageFault::Version { .. } => Exit::Newer,
        StorageFault::Corruption(_) | StorageFault::Undecodable { .. } | StorageFault::Invariant { .. } => {
            Exit::Damaged
        }
    }
}

/// Converts a fault in a node's data into a command failure.
pub fn failure(data: &Path, fault: &StorageFault) -> Failure {
    let data = data.display();
    let advice = match fault {
        // Kubernetes sets this variable in every pod, and nobody can enter a container that has crashed.
        StorageFault::Corruption(_) if std::env::var_os("KUBERNETES_SERVICE_HOST").is_some() => {
            ". If the pod does not start while the other nodes have a quorum, delete its claim and then the pod. \
             `holdfast cluster status` then gives the command that adds it again"
                .into()
        }
        StorageFault::Corruption(_) => format!(
            ". If the node does not start, run `holdfast cluster rejoin --data {data}` while the other nodes have a \
             quorum, or else `holdfast backup restore`"
        ),
        _ => String::new(),
    };
    Failure::new(exit(fault), format!("--data {data}: {fault}{advice}"))
}
