//! Removes a cluster's old backups and the files and segments that only they need.
//!
//! It keeps the cluster's newest `keep` *good* backups, whose manifest is intact and whose files are all there with
//! their lengths, and removes its older ones. Corrupt backups that are newer stay, to be examined. A file is kept while
//! a remaining manifest of any cluster names it, while a backup in progress needs it, and while it is young.
//!
//! The backups of an ancestor are treated as older ones of the cluster, but only after [`ANCESTOR_GRACE`]. A rehearsed
//! restore looks like a real one until the real cluster makes its next backup.
//!
//! It deliberately does not read the files: `backup verify` and `backup drill` do.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use super::catalog::{Catalog, Entry};
use super::manifest::Manifest;
use super::marks::{self, PRUNING_MAX};
use super::prune_archive;
use super::store::{Store, now_ms};
use crate::failure::{Exit, Failure};

/// How long a file is kept that no manifest names: it may belong to a backup that is being made.
pub const UNFINISHED: Duration = Duration::from_secs(3_600);
/// How long after a restore the backups of the restored cluster's parent stay.
const ANCESTOR_GRACE: Duration = Duration::from_secs(7 * 86_400);

/// What a prune keeps.
#[derive(Debug, Clone, Copy)]
pub struct Retention<'a> {
    /// The cluster whose backups may be removed; `None` if no cluster has any.
    pub cluster: Option<&'a str>,
    /// With 0, all backups of the cluster itself are removed, and none of its ancestors.
    pub keep: usize,
    /// The age from which a file that no backup names is removed.
    pub unfinished: Duration,
}

/// The backups that were removed and kept, newest first.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pruned {
    /// Includes the backups of other clusters.
    pub kept: Vec<String>,
    pub removed: Vec<String>,
    pub files: usize,
    pub bytes: u64,
    /// The number of removed segments of the log archive, and their size.
    pub segments: usize,
    pub segment_bytes: u64,
}

/// Removes the backups of `catalog` that `retention` does not keep, and the files that are no longer needed.
pub async fn prune(
    store: &Store,
    catalog: &Catalog,
    retention: Retention<'_>,
    dry_run: bool,
) -> Result<Pruned, Failure> {
    if dry_run {
        return remove(store, catalog, retention, None).await;
    }
    let mark = marks::prune(store).await?;
    let removed = remove(store, catalog, retention, Some(mark.began)).await;
    mark.end().await;
    removed
}

/// Removes backups and files, or only lists them if `began` is `None`. `began` is the time of the mark for this prune.
async fn remove(
    store: &Store,
    catalog: &Catalog,
    retention: Retention<'_>,
    began: Option<Instant>,
) -> Result<Pruned, Failure> {
    let (mut removed, mut good) = (Vec::new(), 0);
    for entry in candidates(catalog, retention) {
        if good >= retention.keep {
            removed.push(entry.name.clone());
        } else {
            good += usize::from(is_good(store, &entry.name).await?);
        }
    }
    let gone: BTreeSet<&String> = removed.iter().collect();
    let kept: Vec<&Entry> = catalog.entries.iter().rev().filter(|entry| !gone.contains(&entry.name)).collect();
    if let Some(failure) = kept.iter().find_map(|entry| entry.summary.as_ref().err()) {
        return Err(unknown_files(failure));
    }
    if began.is_some() {
        for name in removed.iter().rev() {
            store.remove_manifest(name).await?;
            marks::forget_drill(store, name).await?;
        }
    }
    // A backup that finishes meanwhile writes its manifest before it removes its mark.
    let mut remaining = marks::in_progress(store).await.map_err(|failure| unknown_files(&failure))?;
    let mut listed: BTreeSet<String> = catalog.entries.iter().map(|entry| entry.name.clone()).collect();
    listed.extend(store.manifests().await?.into_iter().map(|object| object.name));
    let found = finished_backups(store, &listed, &gone).await?;
    // Listings that leave out one backup may leave out others, which the index lacks too.
    let is_short = found.iter().any(|(name, manifest)| manifest.is_some() && !listed.contains(name))
        || listed.is_empty() && !store.has_index().await?;
    if began.is_some() {
        store.change_index(|index| update(index, &found)).await?;
    }
    let kept = kept.iter().map(|entry| entry.name.clone()).collect();
    if is_short {
        tracing::warn!("no file is removed, because the store may not have listed all its backups");
        return Ok(Pruned { kept, removed, files: 0, bytes: 0, segments: 0, segment_bytes: 0 });
    }
    remaining.extend(found.values().flatten().cloned());
    let needed: BTreeSet<&String> =
        remaining.iter().flat_map(|backup| &backup.files).map(|file| &file.sha256).collect();
    let (mut files, mut bytes) = (0, 0);
    for blob in store.blobs().await? {
        if needed.contains(&blob.name) || blob.age() < retention.unfinished {
            continue;
        }
        match began {
            Some(began) if began.elapsed() > PRUNING_MAX => break,
            // A backup whose mark was not listed has finished. It has copied again what was removed until then.
            Some(_) if store.index().await?.iter().any(|name| !found.contains_key(name)) => break,
            Some(_) => store.remove(&blob.path).await?,
            None => {}
        }
        files += 1;
        bytes += blob.bytes;
    }
    let emptied = removed.iter().filter_map(|name| catalog.owner(name)).collect();
    let mut segments = prune_archive::unneeded(store, catalog, &remaining, &emptied, retention.unfinished).await?;
    if let Some(began) = began {
        segments = prune_archive::remove(store, segments, began).await?;
    }
    let segment_bytes = segments.iter().map(|it| it.bytes).sum();
    Ok(Pruned { kept, removed, files, bytes, segments: segments.len(), segment_bytes })
}

/// Returns the backups that the cluster may remove, newest first.
fn candidates<'a>(catalog: &'a Catalog, retention: Retention<'a>) -> Vec<&'a Entry> {
    let Some(cluster) = retention.cluster else { return Vec::new() };
    let mut candidates: Vec<&Entry> = catalog.of(cluster).rev().collect();
    for origin in catalog.superseded_ancestors(cluster) {
        let backups = || catalog.of(&origin.parent.cluster_id).rev();
        let silent_since_ms = backups().map(|entry| entry.written_ms).fold(origin.written_ms, u64::max);
        if retention.keep > 0 && Duration::from_millis(now_ms().saturating_sub(silent_since_ms)) >= ANCESTOR_GRACE {
            candidates.extend(backups());
        }
    }
    candidates
}

/// Returns whether a backup's manifest is intact and all its files are there.
async fn is_good(store: &Store, name: &str) -> Result<bool, Failure> {
    let manifest = match store.manifest(name).await {
        Ok(Some(manifest)) => manifest,
        Err(failure) if failure.exit != Exit::Damaged => return Err(failure),
        _ => return Ok(false),
    };
    for file in &manifest.files {
        if !store.has(file).await? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Reads every backup that is `listed`, in the index, or drilled. Those that are `removed` or do not exist have no
/// manifest.
async fn finished_backups(
    store: &Store,
    listed: &BTreeSet<String>,
    removed: &BTreeSet<&String>,
) -> Result<BTreeMap<String, Option<Manifest>>, Failure> {
    let mut names = store.index().await?;
    names.extend(listed.iter().cloned());
    names.extend(marks::drills(store).await?.into_iter().map(|drill| drill.name));
    let mut found = BTreeMap::new();
    for name in names {
        let read = if removed.contains(&name) { Ok(None) } else { store.manifest(&name).await };
        found.insert(name, read.map_err(|failure| unknown_files(&failure))?);
    }
    Ok(found)
}

/// Corrects the index by what was `found`, and keeps the names that were added since.
fn update(index: &mut BTreeSet<String>, found: &BTreeMap<String, Option<Manifest>>) {
    index.extend(found.keys().cloned());
    index.retain(|name| !matches!(found.get(name), Some(None)));
}

/// A manifest that cannot be read may name any file.
fn unknown_files(failure: &Failure) -> Failure {
    Failure::new(failure.exit, format!("{failure}: nothing was removed, because the files that it names are not known"))
}

#[cfg(test)]
mod tests {
    use std::path::Path;
    use std::time::SystemTime;

    use super::*;
    use crate::backup::fixtures::{A, B, C, date, empty_store, manifest, put, put_segment, restore};
    use crate::backup::manifest::sha256;

    async fn pruned(store: &Store, cluster: &str, keep: usize) -> Result<Pruned, Failure> {
        let retention = Retention { cluster: Some(cluster), keep, unfinished: Duration::ZERO };
        prune(store, &Catalog::read(store).await?, retention, false).await
    }

    fn blob(dir: &Path, content: &str) -> std::path::PathBuf {
        dir.join("blobs").join(sha256(content.as_bytes()))
    }

    #[tokio::test]
    async fn pruning_removes_unshared_files() {
        let (dir, store) = empty_store().await;
        put(&store, A, 0, 1, &["one", "shared"]).await;
        put(&store, A, 0, 2, &["two", "shared"]).await;
        let third = put(&store, A, 0, 3, &["three", "shared"]).await;
        let catalog = Catalog::read(&store).await.unwrap();
        let retention = |unfinished| Retention { cluster: Some(A), keep: 1, unfinished };
        let young = prune(&store, &catalog, retention(UNFINISHED), true).await.unwrap();
        assert_eq!((young.removed.len(), young.files), (2, 0), "young files may belong to a backup that is being made");
        let dry = prune(&store, &catalog, retention(Duration::ZERO), true).await.unwrap();
        assert_eq!((dry.kept.clone(), dry.files, dry.bytes), (vec![third], 2, 6));
        assert_eq!(store.manifests().await.unwrap().len(), 3, "a dry run removes nothing");
        assert_eq!(pruned(&store, A, 1).await.unwrap(), dry);
        assert_eq!(store.manifests().await.unwrap().len(), 1);
        for (content, stays) in [("one", false), ("two", false), ("three", true), ("shared", true)] {
            assert_eq!(blob(dir.path(), content).exists(), stays, "{content}");
        }
    }

    #[tokio::test]
    async fn exactly_the_segments_after_the_oldest_remaining_backup_stay() {
        let (_dir, store) = empty_store().await;
        for (cluster, index) in [(A, 5), (A, 20), (A, 35), (B, 6)] {
            put(&store, cluster, 0, index, &[]).await;
        }
        for (first, last) in [(5, 10), (11, 20), (21, 30), (31, 40)] {
            for cluster in [A, B, C] {
                put_segment(&store, cluster, first, last).await;
            }
        }
        let prune = async |keep, dry_run| {
            let retention = Retention { cluster: Some(A), keep, unfinished: UNFINISHED };
            prune(&store, &Catalog::read(&store).await.unwrap(), retention, dry_run).await.unwrap().segments
        };
        let ends = async |cluster| -> BTreeSet<u64> {
            store.segments(cluster, 0).await.unwrap().iter().map(|segment| segment.name.last).collect()
        };
        assert_eq!((prune(3, false).await, prune(2, true).await, ends(A).await.len()), (0, 2, 4));
        assert_eq!((prune(2, false).await, ends(A).await), (2, [30, 40].into()));
        let creating = marks::create(&store, &manifest(A, 0, 25, &[])).await.unwrap();
        assert_eq!(prune(1, false).await, 0, "a backup in progress needs them");
        creating.end().await;
        assert_eq!((prune(1, false).await, ends(A).await), (1, [40].into()));
        assert_eq!((prune(0, false).await, ends(A).await), (1, [].into()));
        assert_eq!((ends(B).await.len(), ends(C).await.len()), (4, 4), "C may be about to make its first backup");
        assert_eq!((pruned(&store, B, 1).await.unwrap().segments, ends(C).await), (4, [].into()));
    }

    #[tokio::test]
    async fn the_newest_good_one_never_goes() {
        let (dir, store) = empty_store().await;
        let first = put(&store, A, 0, 1, &["one"]).await;
        let second = put(&store, A, 0, 2, &["two"]).await;
        let third = put(&store, A, 0, 3, &["three"]).await;
        std::fs::remove_file(blob(dir.path(), "three")).unwrap();
        let done = pruned(&store, A, 1).await.unwrap();
        assert_eq!((done.kept, done.removed), (vec![third.clone(), second], vec![first]));
        assert!(blob(dir.path(), "two").exists() && !blob(dir.path(), "one").exists());

        // A manifest that cannot be read may name any file.
        std::fs::write(dir.path().join(format!("backups/{third}.json")), "{}").unwrap();
        let rejected = pruned(&store, A, 1).await.unwrap_err();
        assert_eq!(rejected.exit, Exit::Damaged);
        assert!(rejected.message.contains(&third) && rejected.message.contains("nothing was removed"), "{rejected}");
        assert!(blob(dir.path(), "two").exists());
    }

    #[tokio::test]
    async fn only_a_superseded_ancestor_loses_its_backups_and_only_after_the_grace_period() {
        let (dir, store) = empty_store().await;
        let long_ago = || {
            let time = SystemTime::now() - ANCESTOR_GRACE * 2;
            ["backups", "lineages"].iter().for_each(|directory| date(&dir.path().join(directory), time));
        };
        let unrelated = put(&store, C, 0, 1, &["unrelated"]).await;
        let of_parent = put(&store, A, 0, 2, &["parent"]).await;
        let own = put(&store, B, restore(&store, A, B).await, 3, &["own"]).await;
        assert!(pruned(&store, B, 1).await.unwrap().removed.is_empty(), "this may be a rehearsal");

        let later = put(&store, A, 0, 4, &[]).await;
        long_ago();
        assert!(pruned(&store, B, 1).await.unwrap().removed.is_empty(), "the parent ran after the restore");
        assert!(blob(dir.path(), "parent").exists());

        store.remove_manifest(&later).await.unwrap();
        let done = pruned(&store, B, 1).await.unwrap();
        assert_eq!((done.kept, done.removed), (vec![own, unrelated.clone()], vec![of_parent]));
        assert_eq!(pruned(&store, C, 0).await.unwrap().removed, [unrelated]);
    }

    #[tokio::test]
    async fn pruning_spares_a_running_backup() {
        let (dir, store) = empty_store().await;
        let first = put(&store, A, 0, 1, &["one", "shared"]).await;
        put(&store, A, 0, 2, &["two"]).await;
        // The next backup finds the old file there and does not copy it.
        let next = manifest(A, 0, 3, &["shared"]);
        let creating = marks::create(&store, &next).await.unwrap();
        assert_eq!(pruned(&store, A, 1).await.unwrap().removed, [first]);
        assert!(!blob(dir.path(), "one").exists() && blob(dir.path(), "shared").exists());
        store.put_manifest(&next).await.unwrap();
        creating.end().await;

        // A backup that takes days writes its mark again.
        let mut creating = marks::create(&store, &next).await.unwrap();
        date(&dir.path().join("creating"), SystemTime::now() - Duration::from_secs(48 * 3_600));
        creating.renew(Duration::ZERO).await.unwrap();
        assert_eq!(marks::in_progress(&store).await.unwrap().len(), 1, "nothing that it names may be removed");
        creating.end().await;

        // If the prune comes first, the backup waits.
        let pruning = marks::prune(&store).await.unwrap();
        let waits = tokio::time::timeout(Duration::from_millis(300), marks::create(&store, &next)).await;
        assert!(waits.is_err(), "it relies on nothing while files are removed");
        pruning.end().await;
        marks::create(&store, &next).await.unwrap().end().await;
    }
}
