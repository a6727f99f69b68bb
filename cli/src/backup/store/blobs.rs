//! The files of backups, each stored under its checksum. They are streamed in chunks, so that large ones need little
//! memory.

use std::time::Duration;

use bytes::Bytes;
use futures_util::stream::StreamExt;
use object_store::path::Path;
use object_store::{GetOptions, GetRange, ObjectStoreExt, WriteMultipart};
use sha2::{Digest, Sha256};

use super::{Object, Store};
use crate::backup::manifest::FileView;
use crate::failure::{Exit, Failure};
use crate::hex::hex;

pub(super) const BLOBS: &str = "blobs";
/// The maximum size of a backup file, in bytes.
pub const FILE_BYTES_MAX: u64 = 64 << 30;
/// Larger files use a multipart upload with parts of this size, in bytes. S3 accepts at most 10,000 parts.
pub(super) const PART_BYTES: usize = 8 << 20;
/// How many parts of a file are sent at once.
const PARTS_MAX: usize = 2;
/// How often a download is resumed without receiving a byte.
const RESUMES_MAX: u32 = 5;
/// The backoff before an interrupted download is resumed. It grows while nothing arrives.
const RESUME_BACKOFF: Duration = Duration::from_secs(1);

fn blob(file: &FileView) -> Path {
    Path::from(format!("{BLOBS}/{}", file.sha256))
}

impl Store {
    /// Returns the files of all backups. Their names are their checksums.
    pub async fn blobs(&self) -> Result<Vec<Object>, Failure> {
        self.list(BLOBS).await
    }

    /// Returns whether the store has a file.
    pub async fn has(&self, file: &FileView) -> Result<bool, Failure> {
        let found = self.find(self.timeout, self.objects.head(&blob(file))).await?;
        Ok(found.is_some_and(|meta| meta.size == file.bytes))
    }

    /// Begins to write a file.
    pub async fn upload(&self, file: &FileView) -> Result<Upload<'_>, Failure> {
        let path = blob(file);
        let mut parts = None;
        if file.bytes > PART_BYTES as u64 {
            let upload = self.call(self.timeout, self.objects.put_multipart(&path)).await?;
            parts = Some(WriteMultipart::new_with_chunk_size(upload, PART_BYTES));
        }
        Ok(Upload { store: self, path, parts, whole: Vec::new() })
    }

    /// Streams a file in chunks, and verifies its checksum at the end. If that fails, the chunks that `take` got must
    /// be discarded.
    pub async fn read_file(
        &self,
        file: &FileView,
        mut take: impl FnMut(Bytes) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let path = blob(file);
        let (mut digest, mut bytes, mut in_vain) = (Sha256::new(), 0, 0);
        loop {
            let from = bytes;
            let options = GetOptions { range: (from > 0).then_some(GetRange::Offset(from)), ..GetOptions::default() };
            let interrupted = match self.find(self.timeout, self.objects.get_opts(&path, options)).await {
                Ok(None) => return Err(self.corrupt(file, "it is not there")),
                Err(failure) => failure,
                Ok(Some(found)) => {
                    let mut pieces = found.into_stream();
                    loop {
                        let piece = match self.call(self.timeout, async { pieces.next().await.transpose() }).await {
                            Ok(Some(piece)) => piece,
                            Ok(None) => return self.compare(file, bytes, digest),
                            Err(failure) => break failure,
                        };
                        bytes += piece.len() as u64;
                        if bytes > file.bytes {
                            return Err(self.corrupt(file, "it is too long"));
                        }
                        digest.update(&piece);
                        take(piece)?;
                    }
                }
            };
            if bytes == file.bytes {
                return self.compare(file, bytes, digest);
            }
            // The next request continues where this one ended. That is repeated as long as bytes arrive.
            in_vain = if bytes > from { 0 } else { in_vain + 1 };
            if in_vain > RESUMES_MAX {
                return Err(interrupted);
            }
            tokio::time::sleep(RESUME_BACKOFF * in_vain).await;
        }
    }

    fn compare(&self, file: &FileView, bytes: u64, digest: Sha256) -> Result<(), Failure> {
        match (bytes == file.bytes, hex(&digest.finalize()) == file.sha256) {
            (true, true) => Ok(()),
            (false, _) => Err(self.corrupt(file, "it is too short")),
            (true, false) => Err(self.corrupt(file, "its checksum is wrong")),
        }
    }

    fn corrupt(&self, file: &FileView, what: &str) -> Failure {
        Failure::new(Exit::Damaged, format!("{}: file {} ({}) is corrupt: {what}", self.name, file.name, blob(file)))
    }
}

/// A file that is being written. It exists once this is finished. Otherwise the store has to remove its parts.
pub struct Upload<'a> {
    store: &'a Store,
    path: Path,
    parts: Option<WriteMultipart>,
    /// The content of a short file, which is sent at once.
    whole: Vec<u8>,
}

impl Upload<'_> {
    /// Adds a chunk. Waits while too many parts are in flight.
    pub async fn write(&mut self, piece: Bytes) -> Result<(), Failure> {
        match &mut self.parts {
            Some(parts) => {
                self.store.call(self.store.transfer_timeout(), parts.wait_for_capacity(PARTS_MAX)).await?;
                parts.put(piece);
            }
            None => self.whole.extend_from_slice(&piece),
        }
        Ok(())
    }

    pub async fn finish(self) -> Result<(), Failure> {
        let (store, timeout) = (self.store, self.store.transfer_timeout());
        match self.parts {
            Some(parts) => store.call(timeout, parts.finish()).await.map(drop),
            None => store.call(timeout, store.objects.put(&self.path, self.whole.into())).await.map(drop),
        }
    }

    /// Stops writing the file.
    pub async fn abort(self) {
        if let Some(parts) = self.parts {
            // If this fails, the store removes the parts later.
            let _ = self.store.call(self.store.timeout, parts.abort()).await;
        }
    }
}
