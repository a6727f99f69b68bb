//! Receives a snapshot into a separate directory, file by file, each in order.

use std::io;
use std::sync::Arc;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::store::SnapshotStore;
use super::{CHUNK_BYTES_MAX, Manifest, SnapshotFiles};
use crate::runtime;

/// Space that must be left after a snapshot, in bytes. Installing it writes too, and a failure there stops the node.
const RESERVE_BYTES: u64 = 32 << 20;

/// A snapshot that is being received. If it is dropped before it is finished, it is removed when the next one begins.
#[derive(Debug)]
pub struct SnapshotReceiver {
    snapshot_store: Arc<SnapshotStore>,
    files: SnapshotFiles,
    /// The number of the file being received, and its size and checksum so far.
    file: usize,
    bytes: u64,
    crc: u32,
}

/// How far a transfer has come: all files before `file` are complete, and that one has `bytes`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Position {
    pub file: usize,
    pub bytes: u64,
}

/// Formats a size for operators.
pub(crate) fn megabytes(bytes: u64) -> String {
    format!("{:.1} MB", bytes as f64 / 1e6)
}

fn refused(reason: String) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, reason)
}

impl SnapshotReceiver {
    pub(super) fn new(snapshot_store: Arc<SnapshotStore>, files: SnapshotFiles) -> SnapshotReceiver {
        SnapshotReceiver { snapshot_store, files, file: 0, bytes: 0, crc: 0 }
    }

    pub fn manifest(&self) -> &Manifest {
        self.files.manifest()
    }

    pub fn position(&self) -> Position {
        Position { file: self.file, bytes: self.bytes }
    }

    /// Returns the number of bytes that have been written.
    pub fn received_bytes(&self) -> u64 {
        self.manifest().files.iter().take(self.file).map(|file| file.bytes).sum::<u64>() + self.bytes
    }

    /// Fails if the rest of the snapshot and a reserve do not fit on the disk.
    pub async fn check_room(&self) -> io::Result<()> {
        let needed = self.manifest().bytes().saturating_sub(self.received_bytes()).saturating_add(RESERVE_BYTES);
        let disk = self.files.held.disk.clone();
        match runtime::blocking(move || disk.free_bytes()).await {
            Some(free) if free < needed => Err(io::Error::new(
                io::ErrorKind::StorageFull,
                format!("it needs {} of disk space, and {} are free", megabytes(needed), megabytes(free)),
            )),
            _ => Ok(()),
        }
    }

    /// Appends a chunk of at most [`CHUNK_BYTES_MAX`] to the manifest's file number `file`. Files come in order. A file
    /// is complete, and its checksum compared, before the next one begins.
    pub async fn write(&mut self, file: usize, chunk: Bytes) -> io::Result<()> {
        if chunk.is_empty() || chunk.len() > CHUNK_BYTES_MAX {
            return Err(refused(format!("a snapshot chunk of {} bytes", chunk.len())));
        }
        while self.file < file {
            self.complete_file().await?;
        }
        let record = self.manifest().files.get(file);
        let record =
            record.ok_or_else(|| refused(format!("a chunk of file {file}, which the snapshot does not have")))?;
        if self.file != file || self.bytes + chunk.len() as u64 > record.bytes {
            return Err(refused(format!("a chunk of {:?} that is out of order or too long", record.name)));
        }
        self.crc = crc32c::crc32c_append(self.crc, &chunk);
        self.bytes += chunk.len() as u64;
        self.append(file, chunk).await
    }

    async fn append(&self, file: usize, chunk: Bytes) -> io::Result<()> {
        let path = format!("{}/{}", self.files.path(), self.manifest().files[file].name);
        let disk = self.files.held.disk.clone();
        runtime::blocking(move || disk.append(&path, &chunk)).await
    }

    /// Checks the current file and continues with the next.
    async fn complete_file(&mut self) -> io::Result<()> {
        let record = self.manifest().files.get(self.file);
        let record = record.ok_or_else(|| refused("more files than the snapshot has".to_string()))?.clone();
        if (self.bytes, self.crc) != (record.bytes, record.crc32c) {
            return Err(refused(format!(
                "{:?} came with {} of {} bytes, or corrupt",
                record.name, self.bytes, record.bytes
            )));
        }
        if record.bytes == 0 {
            self.append(self.file, Bytes::new()).await?;
        }
        (self.file, self.bytes, self.crc) = (self.file + 1, 0, 0);
        Ok(())
    }

    /// Checks that all files are complete, and makes them durable.
    pub async fn finish(mut self) -> io::Result<SnapshotFiles> {
        while self.file < self.manifest().files.len() {
            self.complete_file().await?;
        }
        let (snapshot_store, files) = (self.snapshot_store.clone(), self.files.clone());
        runtime::blocking(move || snapshot_store.complete(&files)).await?;
        Ok(self.files)
    }
}
