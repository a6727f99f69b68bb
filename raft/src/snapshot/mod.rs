//! Snapshots: consistent copies of the state's database, as files.
//!
//! The state's flusher makes a snapshot as a checkpoint. It gets a manifest with a checksum for every file, and is
//! renamed into place once all of it is durable. It is sent file by file. The receiver writes it into a separate
//! directory, checks it, and installs it by pointing the state at a copy of it. A crash at any step leaves either the
//! previous snapshot or this one. Unfinished files are removed when the directory is next opened.
//!
//! There is only the newest snapshot. An older one stays as long as it is being read. Backups are copied elsewhere.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;

use crate::disk::{Purpose, SharedDisk};
use crate::engine::EngineError;
use crate::fault::{Corruption, StorageFault};
use crate::runtime;
use crate::types::SnapshotMeta;

mod manifest;
mod receive;
mod store;

pub use manifest::{FILES_MAX, FileRecord, Manifest};
pub(crate) use receive::megabytes;
pub use receive::{Position, SnapshotReceiver};
pub use store::SnapshotStore;

/// Maximum number of bytes that are read from a snapshot's file, or received for one, at a time.
pub const CHUNK_BYTES_MAX: usize = 4 << 20;

/// A complete snapshot in a directory, which stays as long as this is held. Clones share the snapshot.
#[derive(Debug, Clone)]
pub struct SnapshotFiles {
    held: Arc<HeldDirectory>,
}

/// A directory that the [`SnapshotStore`] does not remove while it is in use.
#[derive(Debug)]
struct HeldDirectory {
    disk: SharedDisk,
    path: String,
    manifest: Manifest,
    /// Whether it was found to be corrupt. Then the next snapshot replaces it, even an older one.
    condemned: AtomicBool,
}

impl SnapshotFiles {
    fn new(disk: SharedDisk, path: String, manifest: Manifest) -> SnapshotFiles {
        SnapshotFiles { held: Arc::new(HeldDirectory { disk, path, manifest, condemned: AtomicBool::new(false) }) }
    }

    pub fn manifest(&self) -> &Manifest {
        &self.held.manifest
    }

    pub fn meta(&self) -> io::Result<SnapshotMeta> {
        self.held.manifest.meta()
    }

    /// Returns its path, relative to the data directory.
    pub fn path(&self) -> &str {
        &self.held.path
    }

    /// Returns the data directory that contains it.
    pub(crate) fn disk(&self) -> &SharedDisk {
        &self.held.disk
    }

    /// Reads at most `bytes` bytes of the manifest's file number `file` from `offset`, and never more than
    /// [`CHUNK_BYTES_MAX`]. The result is empty at the file's end.
    pub async fn read(&self, file: usize, offset: u64, bytes: usize) -> io::Result<Bytes> {
        let record = self.held.manifest.files.get(file);
        let record = record.ok_or_else(|| io::Error::new(io::ErrorKind::NotFound, "a snapshot has no such file"))?;
        let path = format!("{}/{}", self.held.path, record.name);
        let held = self.held.clone();
        runtime::blocking(move || held.disk.read_at(&path, offset, bytes.min(CHUNK_BYTES_MAX))).await
    }

    /// Marks the files as different from the manifest.
    pub(crate) fn mark_corrupt(&self) {
        self.held.condemned.store(true, Ordering::Relaxed);
    }

    pub(crate) fn is_corrupt(&self) -> bool {
        self.held.condemned.load(Ordering::Relaxed)
    }

    /// Reads all files and compares them with the manifest. Blocks.
    pub(crate) fn verify(&self) -> io::Result<()> {
        self.held.manifest.verify(&*self.held.disk, &self.held.path)
    }

    /// Reads all files, and returns what is corrupt in them. Blocks.
    pub(crate) fn corruption(&self) -> io::Result<Option<Corruption>> {
        let Err(error) = self.verify() else {
            // The manifest's checksums include a bad block that is older than the snapshot. The engine's own do not.
            return match self.disk().open_engine_read_only(self.path(), Purpose::State).and_then(|db| db.scrub()) {
                Ok(()) => Ok(None),
                Err(EngineError::Corrupt(reason)) => {
                    Ok(Some(Corruption::Unreadable { what: self.path().into(), reason }))
                }
                Err(error) => Err(error.into()),
            };
        };
        if error.kind() == io::ErrorKind::NotFound {
            return Ok(Some(Corruption::Unreadable {
                what: self.path().to_string(),
                reason: "a file is missing".into(),
            }));
        }
        match error.get_ref().and_then(|inner| inner.downcast_ref::<StorageFault>()) {
            Some(StorageFault::Corruption(damage)) => Ok(Some(damage.clone())),
            _ => Err(error),
        }
    }
}
