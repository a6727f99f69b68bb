//! The store for backups: a directory, or a bucket with the S3 protocol.
//!
//! `blobs/<sha256>` are the files of all backups, and `backups/<name>.json` are the manifests. A manifest is written
//! last, so that its files are there. Objects are written atomically. Every request has a timeout, because a network
//! file system may hang without an error.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use futures_util::{FutureExt, StreamExt};
use object_store::path::Path;
use object_store::{Error, ObjectMeta, ObjectStore, ObjectStoreExt};

use self::bucket::Bucket;
use super::manifest::Manifest;
use crate::failure::{Exit, Failure};

mod blobs;
pub mod bucket;
pub mod directory;
mod index;
mod segments;

pub use blobs::{FILE_BYTES_MAX, Upload};
pub use segments::StoredSegment;

/// The directory of the manifests.
pub const MANIFESTS: &str = "backups";
/// The object with which `doctor` tries the store.
const PROBE: &str = "probe.json";
/// The default timeout of a request.
pub const TIMEOUT: Duration = Duration::from_secs(120);
/// A request that carries megabytes may take this many times as long.
const TRANSFER_FACTOR: u32 = 5;
/// The maximum size of an object that is read in one request, in bytes.
const SMALL_BYTES_MAX: u64 = 64 << 20;

/// A backup store. Clones share their connections.
#[derive(Clone)]
pub struct Store {
    objects: Arc<dyn ObjectStore>,
    /// `None` for a directory.
    bucket: Option<Bucket>,
    /// The location, as typed.
    name: String,
    timeout: Duration,
}

/// An object in a listing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Object {
    pub path: String,
    /// The last part of the path, without `.json`.
    pub name: String,
    pub bytes: u64,
    /// By the store's clock, in milliseconds since the Unix epoch.
    pub written_ms: u64,
}

impl Object {
    pub fn age(&self) -> Duration {
        Duration::from_millis(now_ms().saturating_sub(self.written_ms))
    }
}

/// Returns the time since the Unix epoch, in milliseconds.
pub fn now_ms() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_millis() as u64)
}

fn timed_out(place: &str, timeout: Duration) -> Failure {
    Failure::unreachable(format!("{place}: the backup store did not respond within {timeout:?}"))
}

fn manifest_path(name: &str) -> String {
    format!("{MANIFESTS}/{name}.json")
}

impl Store {
    /// Opens a directory, which is created if `create` is set, or `s3://bucket/prefix` with the endpoint and the keys
    /// from `AWS_*` variables.
    pub async fn open(place: &str, create: bool) -> Result<Store, Failure> {
        Store::open_with_timeout(place, create, TIMEOUT).await
    }

    pub async fn open_with_timeout(place: &str, create: bool, timeout: Duration) -> Result<Store, Failure> {
        if bucket::is_bucket(place) {
            return Ok(Store::in_bucket(bucket::from_env(place)?, place, timeout));
        }
        if place.split_once('/').is_some_and(|(first, _)| first.ends_with(':')) {
            return Err(Failure::usage(format!("{place}: a store is a directory, or s3://bucket/prefix")));
        }
        let path = place.to_string();
        let opening = tokio::task::spawn_blocking(move || directory::open(&path, create));
        let opened = tokio::time::timeout(timeout, opening).await.map_err(|_| timed_out(place, timeout))?;
        let objects = opened.map_err(|error| Failure::cannot_start(format!("{place}: {error}")))??;
        Ok(Store { objects, bucket: None, name: place.into(), timeout })
    }

    fn in_bucket(bucket: Bucket, place: &str, timeout: Duration) -> Store {
        Store { objects: bucket.objects(), bucket: Some(bucket), name: place.into(), timeout }
    }

    /// Opens a bucket with these `AWS_*` variables in place of the process's own.
    pub fn open_bucket(place: &str, variables: &BTreeMap<String, String>, timeout: Duration) -> Result<Store, Failure> {
        Ok(Store::in_bucket(bucket::from_variables(place, variables)?, place, timeout))
    }

    /// Returns the location, as typed.
    pub fn name(&self) -> &str {
        &self.name
    }

    fn failed(&self, error: &Error) -> Failure {
        bucket::explain(&self.name, error).unwrap_or_else(|| Failure::unreachable(format!("{}: {error}", self.name)))
    }

    /// Waits for a request, up to `timeout`. `None` if its object does not exist.
    async fn find<T>(
        &self,
        timeout: Duration,
        request: impl Future<Output = Result<T, Error>>,
    ) -> Result<Option<T>, Failure> {
        match tokio::time::timeout(timeout, request).await.map_err(|_| timed_out(&self.name, timeout))? {
            Ok(value) => Ok(Some(value)),
            Err(error @ Error::NotFound { .. }) if !bucket::is_missing(&error) => Ok(None),
            Err(error) => Err(self.failed(&error)),
        }
    }

    /// Waits for a request, up to `timeout`.
    async fn call<T>(&self, timeout: Duration, request: impl Future<Output = Result<T, Error>>) -> Result<T, Failure> {
        let result = tokio::time::timeout(timeout, request).await.map_err(|_| timed_out(&self.name, timeout))?;
        result.map_err(|error| self.failed(&error))
    }

    fn transfer_timeout(&self) -> Duration {
        self.timeout * TRANSFER_FACTOR
    }

    /// Returns the objects directly in a directory of the store, in the order of their names.
    pub async fn list(&self, directory: &str) -> Result<Vec<Object>, Failure> {
        let mut objects = Vec::new();
        for meta in self.list_below(directory).await? {
            let (path, file) = (meta.location.to_string(), meta.location.filename().unwrap_or_default());
            if path == format!("{directory}/{file}") {
                let name = file.trim_suffix(".json").to_string();
                let written_ms = meta.last_modified.timestamp_millis().max(0) as u64;
                objects.push(Object { path, name, bytes: meta.size, written_ms });
            }
        }
        objects.sort_by(|one, other| one.name.cmp(&other.name));
        Ok(objects)
    }

    async fn list_below(&self, directory: &str) -> Result<Vec<ObjectMeta>, Failure> {
        let (mut listed, mut objects) = (self.objects.list(Some(&Path::from(directory))), Vec::new());
        loop {
            match (self.call(self.timeout, listed.next().map(Ok)).await?, &self.bucket) {
                (None, _) => return Ok(objects),
                (Some(Err(Error::InvalidPath { .. })), Some(bucket)) => {
                    return self.call(self.transfer_timeout(), bucket.list_regular(directory)).await;
                }
                (Some(meta), _) => objects.push(meta.map_err(|error| self.failed(&error))?),
            }
        }
    }

    /// Returns the content of a small object; `None` if it does not exist.
    pub async fn read(&self, path: &str) -> Result<Option<Bytes>, Failure> {
        match self.find(self.timeout, self.objects.get(&Path::from(path))).await? {
            Some(found) if found.meta.size > SMALL_BYTES_MAX => Err(Failure::new(
                Exit::Damaged,
                format!("{}: {path} is longer than {SMALL_BYTES_MAX} bytes", self.name),
            )),
            Some(found) => self.call(self.transfer_timeout(), found.bytes()).await.map(Some),
            None => Ok(None),
        }
    }

    /// Writes a small object.
    pub async fn put(&self, path: &str, content: Vec<u8>) -> Result<(), Failure> {
        self.call(self.timeout, self.objects.put(&Path::from(path), content.into())).await.map(drop)
    }

    /// Removes an object, if it exists.
    pub async fn remove(&self, path: &str) -> Result<(), Failure> {
        self.find(self.timeout, self.objects.delete(&Path::from(path))).await.map(drop)
    }

    /// Returns the manifests of all backups, in the order of lineages and log entries.
    pub async fn manifests(&self) -> Result<Vec<Object>, Failure> {
        let mut manifests = self.list(MANIFESTS).await?;
        manifests.retain(|object| object.path.ends_with(".json"));
        Ok(manifests)
    }

    /// Returns the manifest of a backup; `None` if there is no such backup.
    pub async fn manifest(&self, name: &str) -> Result<Option<Manifest>, Failure> {
        self.read(&manifest_path(name)).await?.map(|json| Manifest::read(name, &json)).transpose()
    }

    /// Writes a manifest, and returns the name of the backup. Two clusters of one lineage may reach the same log entry,
    /// so the second one adds the beginning of its id to the name.
    pub async fn put_manifest(&self, manifest: &Manifest) -> Result<String, Failure> {
        let mut name = manifest.name();
        let is_own = |json: Bytes| {
            Manifest::read(&name, &json)
                .is_ok_and(|old| (&old.cluster_id, &old.state_hash) == (&manifest.cluster_id, &manifest.state_hash))
        };
        if !self.read(&manifest_path(&name)).await?.is_none_or(is_own) {
            name = format!("{name}-{:.8}", manifest.cluster_id);
        }
        let json = serde_json::to_vec_pretty(manifest).expect("a manifest is plain JSON");
        self.put(&manifest_path(&name), json).await?;
        self.change_index(|index| index.extend([name.clone()])).await?;
        Ok(name)
    }

    /// Writes a small object and removes it. Returns whether it got a version: such a store keeps what is removed.
    pub async fn probe(&self) -> Result<bool, Failure> {
        let written = self.call(self.timeout, self.objects.put(&Path::from(PROBE), "{}".into())).await?;
        self.remove(PROBE).await?;
        Ok(written.version.is_some_and(|version| version != "null"))
    }

    /// Removes a backup's manifest. Its files stay.
    pub async fn remove_manifest(&self, name: &str) -> Result<(), Failure> {
        self.remove(&manifest_path(name)).await
    }
}

#[cfg(test)]
mod tests;
