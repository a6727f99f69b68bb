//! Opens the data of a stopped node.

use std::io;
use std::path::Path;
use std::sync::Arc;

use holdfast_ledger::storage::codec::CodecError;
use holdfast_raft::damage::StorageFault;
use holdfast_raft::disk;
use holdfast_raft::format::FormatError;
use holdfast_raft::inspect::Inspection;

use crate::data_dir::Folder;
use crate::failure::{Exit, Failure};

/// Takes the folder as long as the result is held, and opens its data. Refuses a folder that a node is using.
pub async fn open(data: &Path) -> Result<(Folder, Inspection), Failure> {
    let folder = Folder::take_existing(data)?;
    let disk = disk::Folder::open(data)
        .map_err(|error| Failure::cannot_start(format!("--data {}: {error}", data.display())))?;
    let inspection = Inspection::open(Arc::new(disk)).await.map_err(|fault| failure(data, &fault))?;
    Ok((folder, inspection))
}

/// Converts an error of a data folder's own files into the end of a command. Damaged and newer ones have their exit
/// codes, because a restart does not mend them.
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

/// Converts a fault of stored data into the end of a command.
pub fn failure(data: &Path, fault: &StorageFault) -> Failure {
    let exit = match fault {
        StorageFault::Storage { .. } | StorageFault::Replication(_) => Exit::Storage,
        StorageFault::StartedTwice { .. } => Exit::Damaged,
        StorageFault::Version { .. } => Exit::Newer,
        StorageFault::Damage(_) | StorageFault::Undecodable { .. } | StorageFault::Invariant { .. } => Exit::Damaged,
    };
    Failure::new(exit, format!("--data {}: {fault}", data.display()))
}
