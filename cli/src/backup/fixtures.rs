//! Stores with made-up backups, for unit tests.

use std::path::Path;
use std::time::SystemTime;

use holdfast_raft::archive::SegmentName;
use tempfile::TempDir;

use super::catalog::Catalog;
use super::lineages::{self, Parent};
use super::manifest::{FORMAT, FileView, Manifest, sha256};
use super::store::Store;

/// Ids of clusters.
pub const A: &str = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa";
pub const B: &str = "bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb";
pub const C: &str = "cccccccccccccccccccccccccccccccc";

pub async fn empty_store() -> (TempDir, Store) {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(dir.path().to_str().unwrap(), false).await.unwrap();
    (dir, store)
}

/// Returns the manifest of a backup with files of these contents. Its time in milliseconds equals its index.
pub fn manifest(cluster: &str, lineage: u16, index: u64, files: &[&str]) -> Manifest {
    let view = |content: &&str| FileView {
        name: format!("{content}.sst"),
        bytes: content.len() as u64,
        sha256: sha256(content.as_bytes()),
    };
    let manifest = Manifest {
        format: FORMAT,
        version: "0".into(),
        cluster_id: cluster.into(),
        lineage,
        cluster_version: None,
        term: 1,
        index,
        state_hash: "0".repeat(32),
        event_seq: 0,
        ledger_ms: index,
        files: files.iter().map(view).collect(),
        digest: String::new(),
    };
    manifest.sealed()
}

/// Puts such a backup into the store, and returns its name.
pub async fn put(store: &Store, cluster: &str, lineage: u16, index: u64, files: &[&str]) -> String {
    let manifest = manifest(cluster, lineage, index, files);
    for (content, file) in files.iter().zip(&manifest.files) {
        let mut upload = store.upload(file).await.unwrap();
        upload.write(content.as_bytes().to_vec().into()).await.unwrap();
        upload.finish().await.unwrap();
    }
    store.put_manifest(&manifest).await.unwrap()
}

/// Puts an object with the name of a segment into the store. Its time in milliseconds equals its last index.
pub async fn put_segment(store: &Store, cluster: &str, first: u64, last: u64) {
    let name = SegmentName::parse(&format!("{last:012x}-{first:012x}-{last}-{:032x}", 0)).unwrap();
    store.put_segment(cluster, name, "entries".into()).await.unwrap();
}

pub fn parent(cluster: &str, lineage: u16, newest_backup: Option<String>) -> Parent {
    Parent { cluster_id: cluster.into(), lineage, newest_backup }
}

/// Records that `to` was restored from `from`, and returns its lineage.
pub async fn restore(store: &Store, from: &str, to: &str) -> u16 {
    let parent = Catalog::read(store).await.unwrap().parent(from, 0);
    let claim = lineages::claim(store, parent, None).await.unwrap();
    let lineage = claim.lineage;
    claim.complete(to).await;
    lineage
}

/// Sets the time of all files in a directory of a store.
pub fn date(directory: &Path, time: SystemTime) {
    for file in std::fs::read_dir(directory).unwrap() {
        std::fs::File::options().append(true).open(file.unwrap().path()).unwrap().set_modified(time).unwrap();
    }
}
