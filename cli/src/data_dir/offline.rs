//! Opens the data of a stopped node.

use std::io;
use std::path::Path;
use std::sync::Arc;

use holdfast_ledger::storage::codec::CodecError;
use holdfast_raft::disk::{self, Disk};
use holdfast_raft::fault::{Corruption, StorageFault};
use holdfast_raft::format::FormatError;
use holdfast_raft::identity::{Identity, Unfinished};
use holdfast_raft::inspect::Inspection;
use holdfast_raft::log_store::LogStore;
use holdfast_raft::recovery::Remains;

use crate::data_dir::DataDir;
use crate::failure::{ErrorCode, Exit, Failure};

/// What an operator can do about an entry that cannot be applied.
pub const ENTRY_ADVICE: &str = "Delete nothing. If the other nodes apply that entry, run `holdfast cluster rejoin` on \
                                this one. If all stop there, install a corrected build, or run `holdfast backup \
                                restore` or `holdfast cluster recover`";

/// Holds the directory as long as the result is held, and opens its data read-only. Rejects a directory that a node is
/// using, one without a node's data, and an unfinished one.
pub async fn open(data: &Path) -> Result<(DataDir, Inspection), Failure> {
    let (dir, disk) = take(data)?;
    if let Some(mark) = Unfinished::read(&disk) {
        return Err(unfinished(data, &mark));
    }
    Ok((dir, inspect(data, disk).await?))
}

/// Does the same for a recovery, and applies the log in memory. Accepts a directory whose recovery has not finished.
pub async fn remains(data: &Path) -> Result<(DataDir, Remains), Failure> {
    let (dir, disk) = take(data)?;
    let earlier = match Unfinished::read(&disk) {
        Some(Unfinished::Recovery(earlier)) => Some(earlier),
        Some(mark) => return Err(unfinished(data, &mark)),
        None => None,
    };
    Ok((dir, Remains::of(inspect(data, disk).await?, earlier).await))
}

fn take(data: &Path) -> Result<(DataDir, disk::FsDisk), Failure> {
    let dir = DataDir::take_for_reading(data)?;
    Ok((dir, disk::FsDisk::open(data).map_err(|error| unreadable(data, &error))?))
}

async fn inspect(data: &Path, disk: disk::FsDisk) -> Result<Inspection, Failure> {
    if !has_data(&disk).map_err(|error| unreadable(data, &error))? {
        return Err(Failure::cannot_start(format!("--data {}: it has no node's data", data.display())));
    }
    Inspection::open(Arc::new(disk)).await.map_err(|fault| failure(data, &fault))
}

fn unfinished(data: &Path, mark: &Unfinished) -> Failure {
    Failure::coded(Exit::Damaged, ErrorCode::Unfinished, format!("--data {}: {mark}", data.display()))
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
    if let Some(mark) = Unfinished::of(error) {
        return unfinished(data, mark);
    }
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
        fault if fault.is_of_an_entry() => format!(". {ENTRY_ADVICE}"),
        _ => String::new(),
    };
    Failure::new(exit(fault), format!("--data {data}: {fault}{advice}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn an_unfinished_directory_is_not_read_and_names_its_command() {
        let dir = tempfile::tempdir().unwrap();
        let data = dir.path();
        Unfinished::Restore.mark(&disk::FsDisk::open(data).unwrap()).unwrap();
        for failure in [open(data).await.err(), remains(data).await.err(), check_identity(data).err()] {
            let Failure { exit, code, message, .. } = failure.unwrap();
            assert_eq!((exit, code), (Exit::Damaged, ErrorCode::Unfinished));
            assert!(message.contains("backup restore"), "{message}");
        }
    }
}
