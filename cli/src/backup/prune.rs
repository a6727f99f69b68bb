//! Removes old backups and the files that only they need.
//!
//! It keeps the newest `--keep` *good* backups, whose manifest is intact and whose files are all there with their
//! lengths, and removes everything older. So there is always a good one. Damaged backups that are newer stay, to be
//! looked at. A file is kept while a remaining manifest names it, while a backup that is being made needs it, and while
//! it is young.
//!
//! It deliberately does not read the files: `backup verify` and `backup drill` do.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use super::marks::{self, PRUNING_MAX};
use super::store::Store;
use crate::failure::{Exit, Failure};

/// How long a file is kept that no manifest names: it may belong to a backup that is being made.
pub const UNFINISHED: Duration = Duration::from_secs(3_600);

/// The backups that were removed and kept.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pruned {
    /// Newest first.
    pub kept: Vec<String>,
    pub removed: Vec<String>,
    pub files: usize,
    pub bytes: u64,
}

/// Removes all backups that are older than the newest `keep` good ones, and the files that no backup names and that are
/// older than `unfinished`.
pub async fn prune(store: &Store, keep: usize, unfinished: Duration, dry_run: bool) -> Result<Pruned, Failure> {
    if dry_run {
        return remove(store, keep, unfinished, None).await;
    }
    let mark = marks::prune(store).await?;
    let removed = remove(store, keep, unfinished, Some(mark.began)).await;
    mark.end().await;
    removed
}

/// Removes backups and files, or only lists them if `began` is `None`. `began` is the time of the mark for this prune.
async fn remove(store: &Store, keep: usize, unfinished: Duration, began: Option<Instant>) -> Result<Pruned, Failure> {
    let (mut kept, mut removed, mut good) = (Vec::new(), Vec::new(), 0);
    for name in store.names().await?.into_iter().rev() {
        if good >= keep {
            removed.push(name);
        } else {
            good += usize::from(is_good(store, &name).await?);
            kept.push(name);
        }
    }
    // If a manifest cannot be read, the files that it needs are unknown, and nothing may be removed.
    named(store, &kept).await?;
    if began.is_some() {
        for name in removed.iter().rev() {
            store.remove_manifest(name).await?;
            marks::forget_drilled(store, name).await?;
        }
    }
    // Another process may have added a backup meanwhile.
    let staying: Vec<String> = store.names().await?.into_iter().filter(|name| !removed.contains(name)).collect();
    let mut named = named(store, &staying).await?;
    let under_way = marks::under_way(store).await?;
    named.extend(under_way.into_iter().flat_map(|manifest| manifest.files).map(|file| file.sha256));
    let (mut files, mut bytes) = (0, 0);
    for (sha256, length, age_s) in store.blobs().await? {
        if named.contains(&sha256) || age_s < unfinished.as_secs() {
            continue;
        }
        match began {
            Some(began) if began.elapsed() > PRUNING_MAX => break,
            Some(_) => store.remove_blob(&sha256).await?,
            None => {}
        }
        files += 1;
        bytes += length;
    }
    Ok(Pruned { kept, removed, files, bytes })
}

/// Returns whether a backup's manifest is intact and all its files are there.
async fn is_good(store: &Store, name: &str) -> Result<bool, Failure> {
    let manifest = match store.manifest(Some(name)).await {
        Err(failure) if failure.exit == Exit::Damaged => return Ok(false),
        manifest => manifest?,
    };
    for file in &manifest.files {
        if !store.has(file).await? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns the checksums of all files that these backups need.
async fn named(store: &Store, backups: &[String]) -> Result<BTreeSet<String>, Failure> {
    let mut named = BTreeSet::new();
    for name in backups {
        let manifest = store.manifest(Some(name)).await.map_err(|failure| {
            let message =
                format!("{}: nothing was removed, because the files that it names are not known", failure.message);
            Failure::new(failure.exit, message)
        })?;
        named.extend(manifest.files.into_iter().map(|file| file.sha256));
    }
    Ok(named)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use holdfast_ledger::version::FIRST;

    use super::super::manifest::{FORMAT, FileView, Manifest, sha256};
    use super::*;

    /// Puts a backup with these files into the store.
    async fn put(store: &Store, index: u64, files: &[&str]) -> Manifest {
        let view = |content: &&str| FileView {
            name: format!("{content}.sst"),
            bytes: content.len() as u64,
            sha256: sha256(content.as_bytes()),
        };
        for content in files {
            let mut upload = store.upload(&view(content)).await.unwrap();
            upload.write(content.as_bytes().to_vec().into()).await.unwrap();
            upload.finish().await.unwrap();
        }
        let manifest = Manifest {
            format: FORMAT,
            version: "0".into(),
            cluster_id: "0".repeat(32),
            lineage: 0,
            cluster_version: Some(FIRST),
            term: 1,
            index,
            state_hash: "0".repeat(32),
            event_seq: 0,
            ledger_ms: 0,
            files: files.iter().map(view).collect(),
            digest: String::new(),
        };
        let manifest = manifest.sealed();
        store.put_manifest(&manifest).await.unwrap();
        manifest
    }

    fn blob(dir: &Path, content: &str) -> std::path::PathBuf {
        dir.join("blobs").join(sha256(content.as_bytes()))
    }

    #[tokio::test]
    async fn pruning_removes_unshared_files() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(dir.path().to_str().unwrap(), true).unwrap();
        assert_eq!(store.newest_made().await, Ok(None));
        put(&store, 1, &["one", "shared"]).await;
        assert!(store.newest_made().await.unwrap().is_some_and(|made| made.as_secs() > 0));
        put(&store, 2, &["two", "shared"]).await;
        let third = put(&store, 3, &["three", "shared"]).await;
        let young = prune(&store, 1, UNFINISHED, true).await.unwrap();
        assert_eq!((young.removed.len(), young.files), (2, 0), "young files may belong to a backup that is being made");
        let dry = prune(&store, 1, Duration::ZERO, true).await.unwrap();
        assert_eq!((dry.kept.clone(), dry.files, dry.bytes), (vec![third.name()], 2, 6));
        assert_eq!(store.names().await.unwrap().len(), 3, "a dry run removes nothing");
        assert_eq!(prune(&store, 1, Duration::ZERO, false).await.unwrap(), dry);
        assert_eq!(store.names().await.unwrap(), [third.name()]);
        for (content, stays) in [("one", false), ("two", false), ("three", true), ("shared", true)] {
            assert_eq!(blob(dir.path(), content).exists(), stays, "{content}");
        }
    }

    #[tokio::test]
    async fn the_newest_good_one_never_goes() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(dir.path().to_str().unwrap(), true).unwrap();
        let [first, second, third] =
            [put(&store, 1, &["one"]).await, put(&store, 2, &["two"]).await, put(&store, 3, &["three"]).await];
        std::fs::remove_file(blob(dir.path(), "three")).unwrap();
        let pruned = prune(&store, 1, Duration::ZERO, false).await.unwrap();
        assert_eq!((pruned.kept, pruned.removed), (vec![third.name(), second.name()], vec![first.name()]));
        assert!(blob(dir.path(), "two").exists() && !blob(dir.path(), "one").exists());

        // A manifest that cannot be read may name any file.
        std::fs::write(dir.path().join(format!("backups/{}.json", third.name())), "{}").unwrap();
        let refused = prune(&store, 1, Duration::ZERO, false).await.unwrap_err();
        assert_eq!(refused.exit, Exit::Damaged);
        assert!(
            refused.message.contains(&third.name()) && refused.message.contains("nothing was removed"),
            "{refused}"
        );
        assert!(blob(dir.path(), "two").exists());
    }

    #[tokio::test]
    async fn pruning_spares_a_running_backup() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(dir.path().to_str().unwrap(), true).unwrap();
        let first = put(&store, 1, &["one", "shared"]).await;
        put(&store, 2, &["two"]).await;
        // The next backup finds the old file there and does not copy it.
        let next = Manifest { index: 3, files: vec![first.files[1].clone()], ..first.clone() }.sealed();
        let creating = marks::create(&store, &next).await.unwrap();
        assert_eq!(prune(&store, 1, Duration::ZERO, false).await.unwrap().removed, [first.name()]);
        assert!(!blob(dir.path(), "one").exists() && blob(dir.path(), "shared").exists());
        store.put_manifest(&next).await.unwrap();
        creating.end().await;

        // A backup that takes days writes its mark again.
        let mut creating = marks::create(&store, &next).await.unwrap();
        let mark = std::fs::read_dir(dir.path().join("creating")).unwrap().next().unwrap().unwrap().path();
        let days_ago = std::time::SystemTime::now() - Duration::from_secs(48 * 3_600);
        std::fs::File::options().append(true).open(mark).unwrap().set_modified(days_ago).unwrap();
        creating.renew(Duration::ZERO).await.unwrap();
        assert_eq!(marks::under_way(&store).await.unwrap().len(), 1, "nothing that it names may be removed");
        creating.end().await;

        // If the prune comes first, the backup waits.
        let pruning = marks::prune(&store).await.unwrap();
        let waits = tokio::time::timeout(Duration::from_millis(300), marks::create(&store, &next)).await;
        assert!(waits.is_err(), "it relies on nothing while files are removed");
        pruning.end().await;
        marks::create(&store, &next).await.unwrap().end().await;
    }
}
