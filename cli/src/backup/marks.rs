//! Marker objects in a store, which coordinate `create` and `prune` without a lock.
//!
//! A new backup relies on files of older backups, and its manifest, which names them, is written last. So it first
//! writes a mark with their names. A prune writes a mark too, before it looks for names. The second mark is written
//! after the first one could be read. So either the prune sees which files are needed, or the backup sees the prune and
//! waits for it. The mark of a process that died is ignored after a while.

use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use super::manifest::Manifest;
use super::store::{Object, Store};
use crate::failure::Failure;

const CREATING: &str = "creating";
const PRUNING: &str = "pruning";
/// The directory with the results of drills, each under the name of its backup.
const DRILLS: &str = "drills";
/// A backup whose mark is older has ended without removing it: its files may be removed.
const CREATING_MAX: Duration = Duration::from_secs(24 * 3_600);
/// Interval at which a backup in progress writes its mark again.
pub const RENEWAL_INTERVAL: Duration = Duration::from_secs(3_600);
/// Time limit of a prune. It leaves the rest to the next one.
pub const PRUNING_MAX: Duration = Duration::from_secs(600);
/// A prune's mark stays valid for longer than the prune removes files, to allow for clock skew between the store and
/// its clients.
const PRUNING_MARK_MAX: Duration = Duration::from_secs(1_200);
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// An operation that is in progress in a store. Its end removes the mark.
pub struct Mark<'a> {
    store: &'a Store,
    path: String,
    content: Vec<u8>,
    pub began: Instant,
    written: Instant,
}

impl Mark<'_> {
    /// Renews the mark if it is older than `age`, because an operation may outlast a mark's validity.
    pub async fn renew(&mut self, age: Duration) -> Result<(), Failure> {
        if self.written.elapsed() >= age {
            self.store.put(&self.path, self.content.clone()).await?;
            self.written = Instant::now();
        }
        Ok(())
    }

    /// Removes the mark. One that stays is ignored after a while.
    pub async fn end(self) {
        if let Err(failure) = self.store.remove(&self.path).await {
            tracing::debug!(%failure, "a mark stays");
        }
    }
}

async fn mark<'a>(store: &'a Store, kind: &str, content: Vec<u8>) -> Result<Mark<'a>, Failure> {
    let path = format!("{kind}/{:016x}.json", rand::random::<u64>());
    store.put(&path, content.clone()).await?;
    let now = Instant::now();
    Ok(Mark { store, path, content, began: now, written: now })
}

/// Marks the files that a new backup needs, and waits for a prune that may not have seen the mark.
pub async fn create<'a>(store: &'a Store, manifest: &Manifest) -> Result<Mark<'a>, Failure> {
    let content = serde_json::to_vec(manifest).expect("a manifest is plain JSON");
    let creating = mark(store, CREATING, content).await?;
    while store.list(PRUNING).await?.iter().any(|mark| mark.age() < PRUNING_MARK_MAX) {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(creating)
}

/// Marks that files are about to be removed.
pub async fn prune(store: &Store) -> Result<Mark<'_>, Failure> {
    mark(store, PRUNING, b"{}".to_vec()).await
}

/// Returns the backups that are being made, and removes the marks of those that ended without doing so.
pub async fn in_progress(store: &Store) -> Result<Vec<Manifest>, Failure> {
    let mut manifests = Vec::new();
    for mark in store.list(CREATING).await? {
        if mark.age() >= CREATING_MAX {
            store.remove(&mark.path).await?;
        } else if let Some(json) = store.read(&mark.path).await? {
            manifests.push(Manifest::read(&mark.path, &json)?);
        }
    }
    Ok(manifests)
}

/// The result of a backup's last drill.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrillResult {
    pub backup: String,
    /// Whether it restored the same state.
    pub holds: bool,
    /// In milliseconds since the Unix epoch.
    pub time_ms: u64,
}

fn drill_path(backup: &str) -> String {
    format!("{DRILLS}/{backup}.json")
}

/// Records the result of a drill, and returns whether its backup still exists. If not, nothing is recorded.
pub async fn record_drill(store: &Store, backup: &str, holds: bool) -> Result<bool, Failure> {
    let exists = store.manifests().await?.iter().any(|manifest| manifest.name == backup);
    if exists {
        store.put(&drill_path(backup), serde_json::json!({ "holds": holds }).to_string().into_bytes()).await?;
    }
    Ok(exists)
}

/// Lists the results of drills, under the names of their backups and in their order.
pub async fn drills(store: &Store) -> Result<Vec<Object>, Failure> {
    store.list(DRILLS).await
}

/// Reads one of the [`drills`]; `None` if it was removed or cannot be decoded.
pub async fn read_drill(store: &Store, drill: &Object) -> Result<Option<DrillResult>, Failure> {
    let decode = |json: bytes::Bytes| serde_json::from_slice::<serde_json::Value>(&json).ok()?["holds"].as_bool();
    let holds = store.read(&drill.path).await?.and_then(decode);
    Ok(holds.map(|holds| DrillResult { backup: drill.name.clone(), holds, time_ms: drill.written_ms }))
}

/// Removes the result of a backup's drill.
pub async fn forget_drill(store: &Store, backup: &str) -> Result<(), Failure> {
    store.remove(&drill_path(backup)).await
}
