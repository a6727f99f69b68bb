//! The store for backups: a folder, or a server that speaks S3.
//!
//! `blobs/<sha256>` are the files of all backups, and `backups/<name>.json` are the manifests. A manifest is written
//! last, so that its files are there. A file is written as a whole or not at all. Files travel in pieces, so that long
//! ones need little memory.

use std::path::Path as FilePath;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use futures_util::stream::{BoxStream, StreamExt};
use object_store::aws::AmazonS3Builder;
use object_store::local::LocalFileSystem;
use object_store::path::Path;
use object_store::prefix::PrefixStore;
use object_store::{Error, GetOptions, GetRange, ObjectStore, ObjectStoreExt, RetryConfig, WriteMultipart};
use sha2::{Digest, Sha256};
use tokio::time::timeout;

use super::manifest::{FileView, Manifest};
use crate::data_dir::make_private;
use crate::data_dir::ownership;
use crate::failure::{Exit, Failure};
use crate::hex::hex;

/// The longest file of a backup, in bytes.
pub const FILE_BYTES_MAX: u64 = 64 << 30;
/// Longer files are sent in parts of this length, in bytes. S3 takes at most 10,000 parts.
const PART_BYTES: usize = 8 << 20;
/// How many parts of a file are sent at once.
const PARTS_MAX: usize = 2;
/// How often a failed request to a store is repeated, and for how long in all.
const RETRIES_MAX: usize = 5;
const RETRY_TIMEOUT: Duration = Duration::from_secs(60);
/// After this time without a byte, the store is asked again.
const SILENCE_MAX: Duration = Duration::from_secs(60);
/// The pause before the rest of an interrupted file is requested. It grows while nothing comes.
const RESUME_PAUSE: Duration = Duration::from_secs(1);
/// Time limit for a whole request. It is so long that only [`SILENCE_MAX`] ends one.
const REQUEST_MAX: &str = "30days";
/// How long a store may take to answer.
const ANSWER_MAX: &str = "10min";
/// The longest manifest, in bytes.
const MANIFEST_BYTES_MAX: u64 = 64 << 20;

/// A place for backups.
pub struct Store {
    objects: Arc<dyn ObjectStore>,
    /// The place, as typed.
    name: String,
}

impl Store {
    /// Opens a folder, or `s3://bucket/prefix` with the endpoint and the keys from `AWS_*` variables.
    pub fn open(place: &str, make: bool) -> Result<Store, Failure> {
        let complain = |error: &dyn std::fmt::Display| Failure::cannot_start(format!("{place}: {error}"));
        let objects: Arc<dyn ObjectStore> = match place.strip_prefix("s3://") {
            Some(_) => return Store::bucket(AmazonS3Builder::from_env(), place),
            None => {
                if make {
                    make_private(FilePath::new(place)).map_err(|error| complain(&error))?;
                } else if !FilePath::new(place).is_dir() {
                    return Err(complain(&"no such folder"));
                }
                ownership::note(FilePath::new(place));
                let folder = LocalFileSystem::new_with_prefix(place).map_err(|error| complain(&error))?;
                Arc::new(folder.with_fsync(true))
            }
        };
        Ok(Store { objects, name: place.into() })
    }

    /// Opens `s3://bucket/prefix`; `server` has the endpoint and the credentials.
    fn bucket(server: AmazonS3Builder, place: &str) -> Result<Store, Failure> {
        // A limit on the whole request would end every file that takes longer, at each attempt.
        let server = [("timeout", REQUEST_MAX), ("read_timeout", ANSWER_MAX)]
            .into_iter()
            .fold(server, |server, (key, value)| server.with_config(key.parse().expect("a setting of clients"), value));
        let bucket = server.with_url(place).with_retry(retry()).build();
        let bucket = bucket.map_err(|error| Failure::cannot_start(format!("{place}: {error}")))?;
        let path = place.trim_start_matches("s3://").trim_end_matches('/');
        let prefix = path.split_once('/').map_or("", |(_, prefix)| prefix);
        Ok(Store { objects: Arc::new(PrefixStore::new(bucket, prefix)), name: place.into() })
    }

    fn failed(&self, error: &Error) -> Failure {
        let exit = match error {
            Error::NotFound { .. } => Exit::Damaged,
            _ => Exit::Unreachable,
        };
        Failure::new(exit, format!("{}: {error}", self.name))
    }

    fn blob(file: &FileView) -> Path {
        Path::from(format!("blobs/{}", file.sha256))
    }

    /// Returns whether the store has a file.
    pub async fn has(&self, file: &FileView) -> Result<bool, Failure> {
        match self.objects.head(&Store::blob(file)).await {
            Ok(meta) => Ok(meta.size == file.bytes),
            Err(Error::NotFound { .. }) => Ok(false),
            Err(error) => Err(self.failed(&error)),
        }
    }

    /// Begins to write a file.
    pub async fn upload(&self, file: &FileView) -> Result<Upload<'_>, Failure> {
        let path = Store::blob(file);
        let parts = match file.bytes > PART_BYTES as u64 {
            true => {
                let parts = self.objects.put_multipart(&path).await.map_err(|error| self.failed(&error))?;
                Some(WriteMultipart::new_with_chunk_size(parts, PART_BYTES))
            }
            false => None,
        };
        Ok(Upload { store: self, path, parts, whole: Vec::new() })
    }

    /// Reads a file piece by piece, and compares its checksum at the end. If this fails, the pieces that `take` got are
    /// worthless.
    pub async fn read_file(
        &self,
        file: &FileView,
        mut take: impl FnMut(Bytes) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let path = Store::blob(file);
        let damaged = |what: &str| self.damaged(file, what);
        let (mut digest, mut bytes, mut in_vain) = (Sha256::new(), 0, 0);
        loop {
            let from = bytes;
            let broken = match self.pieces(&path, from).await {
                Err(Error::NotFound { .. }) => return Err(damaged("it is not there")),
                Err(error) => self.failed(&error),
                Ok(mut pieces) => loop {
                    match timeout(SILENCE_MAX, pieces.next()).await {
                        Ok(Some(Ok(piece))) => {
                            bytes += piece.len() as u64;
                            if bytes > file.bytes {
                                return Err(damaged("it is too long"));
                            }
                            digest.update(&piece);
                            take(piece)?;
                        }
                        Ok(None) => return self.compare(file, bytes, &hex(&digest.finalize())),
                        Ok(Some(Err(error))) => break self.failed(&error),
                        Err(_) => {
                            let message = format!("{}: nothing came for {SILENCE_MAX:?}", self.name);
                            break Failure::unreachable(message);
                        }
                    }
                },
            };
            if bytes == file.bytes {
                return self.compare(file, bytes, &hex(&digest.finalize()));
            }
            // The next request continues where this one ended. That is repeated as long as bytes come.
            in_vain = if bytes > from { 0 } else { in_vain + 1 };
            if in_vain > RETRIES_MAX {
                return Err(broken);
            }
            tokio::time::sleep(RESUME_PAUSE * in_vain as u32).await;
        }
    }

    async fn pieces(&self, path: &Path, from: u64) -> Result<BoxStream<'static, Result<Bytes, Error>>, Error> {
        let range = (from > 0).then_some(GetRange::Offset(from));
        Ok(self.objects.get_opts(path, GetOptions { range, ..GetOptions::default() }).await?.into_stream())
    }

    fn compare(&self, file: &FileView, bytes: u64, sha256: &str) -> Result<(), Failure> {
        let damaged = |what: &str| self.damaged(file, what);
        match (bytes == file.bytes, sha256 == file.sha256) {
            (true, true) => Ok(()),
            (false, _) => Err(damaged("it is too short")),
            (true, false) => Err(damaged("its checksum is wrong")),
        }
    }

    fn damaged(&self, file: &FileView, what: &str) -> Failure {
        let message = format!("{}: file {} ({}) is damaged: {what}", self.name, file.name, Store::blob(file));
        Failure::new(Exit::Damaged, message)
    }

    /// Writes a mark, which is a small object about an operation.
    pub async fn put_mark(&self, path: &str, content: Vec<u8>) -> Result<(), Failure> {
        let put = self.objects.put(&Path::from(path), content.into()).await;
        put.map(|_| ()).map_err(|error| self.failed(&error))
    }

    /// Returns the marks in a folder of the store, with their ages.
    pub async fn marks(&self, folder: &str) -> Result<Vec<(String, Duration)>, Failure> {
        let now_s = SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs());
        let mut listed = self.objects.list(Some(&Path::from(folder)));
        let mut marks = Vec::new();
        while let Some(meta) = listed.next().await {
            let meta = meta.map_err(|error| self.failed(&error))?;
            let age_s = now_s.saturating_sub(meta.last_modified.timestamp().max(0) as u64);
            marks.push((meta.location.to_string(), Duration::from_secs(age_s)));
        }
        Ok(marks)
    }

    /// Returns the content of a mark; `None` if it was removed.
    pub async fn read_mark(&self, path: &str) -> Result<Option<Bytes>, Failure> {
        match self.objects.get(&Path::from(path)).await {
            Ok(found) if found.meta.size <= MANIFEST_BYTES_MAX => {
                found.bytes().await.map(Some).map_err(|error| self.failed(&error))
            }
            Err(Error::NotFound { .. }) => Ok(None),
            Ok(_) => Err(Failure::new(Exit::Damaged, format!("{}: {path} is too long", self.name))),
            Err(error) => Err(self.failed(&error)),
        }
    }

    pub async fn remove_mark(&self, path: &str) -> Result<(), Failure> {
        self.remove(&Path::from(path)).await
    }

    /// Returns the checksums of all files in the store, with their lengths in bytes and ages in seconds.
    pub async fn blobs(&self) -> Result<Vec<(String, u64, u64)>, Failure> {
        let now_s = SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs());
        let mut listed = self.objects.list(Some(&Path::from("blobs")));
        let mut blobs = Vec::new();
        while let Some(meta) = listed.next().await {
            let meta = meta.map_err(|error| self.failed(&error))?;
            let age_s = now_s.saturating_sub(meta.last_modified.timestamp().max(0) as u64);
            blobs.extend(meta.location.filename().map(|name| (name.to_string(), meta.size, age_s)));
        }
        Ok(blobs)
    }

    pub async fn remove_blob(&self, sha256: &str) -> Result<(), Failure> {
        self.remove(&Path::from(format!("blobs/{sha256}"))).await
    }

    /// Removes a backup's manifest. Its files stay.
    pub async fn remove_manifest(&self, name: &str) -> Result<(), Failure> {
        self.remove(&Path::from(format!("backups/{name}.json"))).await
    }

    async fn remove(&self, path: &Path) -> Result<(), Failure> {
        match self.objects.delete(path).await {
            // Another process removed it first.
            Ok(()) | Err(Error::NotFound { .. }) => Ok(()),
            Err(error) => Err(self.failed(&error)),
        }
    }

    pub async fn put_manifest(&self, manifest: &Manifest) -> Result<(), Failure> {
        let json = serde_json::to_vec_pretty(manifest).expect("a manifest is plain JSON");
        let path = Path::from(format!("backups/{}.json", manifest.name()));
        self.objects.put(&path, json.into()).await.map(|_| ()).map_err(|error| self.failed(&error))
    }

    /// Returns the names of all backups, oldest first.
    pub async fn names(&self) -> Result<Vec<String>, Failure> {
        let listed = self.objects.list_with_delimiter(Some(&Path::from("backups"))).await;
        let listed = listed.map_err(|error| self.failed(&error))?;
        let name = |path: &Path| path.filename()?.strip_suffix(".json").map(str::to_string);
        let mut names: Vec<String> = listed.objects.iter().filter_map(|object| name(&object.location)).collect();
        names.sort();
        Ok(names)
    }

    /// Returns when the newest backup was made, since the Unix epoch; `None` if there is no backup. A time that is
    /// still to come is from a wrong clock, and would delay the next backup until then. So it does not count.
    pub async fn newest_made(&self) -> Result<Option<Duration>, Failure> {
        let listed = self.objects.list_with_delimiter(Some(&Path::from("backups"))).await;
        let listed = listed.map_err(|error| self.failed(&error))?;
        let now_s = SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs());
        let made_s = listed.objects.iter().map(|object| object.last_modified.timestamp().max(0) as u64);
        Ok(made_s.filter(|made_s| *made_s <= now_s).max().map(Duration::from_secs))
    }

    /// Returns the manifest of a backup, or of the newest one.
    pub async fn manifest(&self, name: Option<&str>) -> Result<Manifest, Failure> {
        let name = match name {
            Some(name) => name.to_string(),
            None => {
                let newest = self.names().await?.pop();
                newest.ok_or_else(|| Failure::cannot_start(format!("{}: there is no backup", self.name)))?
            }
        };
        let found =
            self.objects.get(&Path::from(format!("backups/{name}.json"))).await.map_err(|error| match error {
                Error::NotFound { .. } => Failure::cannot_start(format!("{}: there is no backup {name}", self.name)),
                error => self.failed(&error),
            })?;
        if found.meta.size > MANIFEST_BYTES_MAX {
            let message = format!("backup {name}: its manifest is longer than {MANIFEST_BYTES_MAX} bytes");
            return Err(Failure::new(Exit::Damaged, message));
        }
        Manifest::read(&name, &found.bytes().await.map_err(|error| self.failed(&error))?)
    }
}

fn retry() -> RetryConfig {
    RetryConfig { max_retries: RETRIES_MAX, retry_timeout: RETRY_TIMEOUT, ..RetryConfig::default() }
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
    /// Adds a piece. Waits while too many parts are being sent.
    pub async fn write(&mut self, piece: Bytes) -> Result<(), Failure> {
        match &mut self.parts {
            Some(parts) => {
                parts.wait_for_capacity(PARTS_MAX).await.map_err(|error| self.store.failed(&error))?;
                parts.put(piece);
            }
            None => self.whole.extend_from_slice(&piece),
        }
        Ok(())
    }

    pub async fn finish(self) -> Result<(), Failure> {
        let finished = match self.parts {
            Some(parts) => parts.finish().await,
            None => self.store.objects.put(&self.path, self.whole.into()).await,
        };
        finished.map(|_| ()).map_err(|error| self.store.failed(&error))
    }

    /// Stops writing the file.
    pub async fn abort(self) {
        if let Some(parts) = self.parts {
            // If this fails, the store removes the parts later.
            let _ = parts.abort().await;
        }
    }
}

#[cfg(test)]
mod tests;
