//! The backups in a store by cluster, and how the clusters descend from each other.
//!
//! A store may hold the backups of several clusters: those before a restore, a rehearsal, or one with the wrong
//! settings. Names order the backups of one cluster only. A cluster is *superseded* by one that was restored from it,
//! unless it has made a backup since. An operator can also [give a cluster up](super::given_up) for a relative.
//! After a [`takeover`], the replaced cluster's later writes no longer count.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::stream::{self, StreamExt, TryStreamExt};
use holdfast_events::wire::time::rfc3339;
use holdfast_raft::archive::Position;

use super::given_up::{self, GivenUp};
use super::lineages::{self, ANNOUNCED, Origin, Parent, lineage_of};
use super::manifest::Manifest;
use super::reused_ids::ReusedIds;
use super::store::{Object, Store, StoredSegment};
use super::takeover;
use crate::failure::{ErrorCode, Exit, Failure};

/// How many small objects are read at once.
pub const READS_MAX: usize = 16;

/// What a manifest says about its backup, without the files.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Summary {
    pub cluster_id: String,
    pub lineage: u16,
    /// Ledger time of its last entry, in milliseconds since the Unix epoch. Later sales are not in it.
    pub time_ms: u64,
    /// The term and the index of its last entry.
    pub term: u64,
    pub index: u64,
    pub bytes: u64,
}

impl Summary {
    pub fn position(&self) -> Position {
        Position { index: self.index, time_ms: self.time_ms }
    }
}

/// One backup.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    pub name: String,
    /// When its manifest was written, in milliseconds since the Unix epoch.
    pub written_ms: u64,
    /// An error if the manifest is corrupt or of a newer format.
    pub summary: Result<Summary, Failure>,
    /// Its cluster. A manifest that cannot be read belongs to the only cluster of its lineage, if there is one.
    pub owner: Option<String>,
}

/// All backups of a store, in the order of their names, and the restores from it.
#[derive(Debug, Clone, Default)]
pub struct Catalog {
    pub entries: Vec<Entry>,
    origins: Vec<Origin>,
    given_up: Vec<GivenUp>,
    /// The successor of each cluster that was taken over.
    successors: BTreeMap<String, String>,
    reused: ReusedIds,
}

/// Formats a time as RFC 3339 in UTC, to the second.
pub fn time(time_ms: u64) -> String {
    format!("{:.19}Z", rfc3339(time_ms).as_str())
}

/// Reads a manifest; `None` if it was removed since it was listed.
async fn read_entry(store: &Store, object: Object) -> Result<Option<Entry>, Failure> {
    let summary = match store.manifest(&object.name).await {
        Ok(None) => return Ok(None),
        Ok(Some(manifest)) => {
            let (lineage, time_ms, bytes) = (manifest.lineage, manifest.ledger_ms, manifest.bytes());
            let Manifest { cluster_id, term, index, .. } = manifest;
            Ok(Summary { cluster_id, lineage, time_ms, term, index, bytes })
        }
        Err(failure) if matches!(failure.exit, Exit::Damaged | Exit::Newer) => Err(failure),
        Err(failure) => return Err(failure),
    };
    Ok(Some(Entry { name: object.name, written_ms: object.written_ms, summary, owner: None }))
}

impl Catalog {
    pub async fn read(store: &Store) -> Result<Catalog, Failure> {
        Catalog::default().refreshed(store).await
    }

    /// Lists the store again, and reads only the manifests that are new or have changed.
    pub async fn refreshed(&self, store: &Store) -> Result<Catalog, Failure> {
        self.with_manifests(store, store.manifests().await?).await
    }

    /// Does the same, but reads only the newest manifests of each lineage if `cluster` has one of them. That shows its
    /// newest backup and its successor, in a time that does not grow with the number of backups.
    pub async fn refreshed_for(&self, store: &Store, cluster: &str) -> Result<Catalog, Failure> {
        let all = store.manifests().await?;
        let lineages = all.chunk_by(|one, next| lineage_of(&one.name) == lineage_of(&next.name));
        let chosen = lineages.flat_map(|objects| {
            let (older, newest) = objects.split_at(objects.len().saturating_sub(READS_MAX));
            older.iter().filter(|object| self.known(object).is_some()).chain(newest).cloned()
        });
        let chosen: Vec<Object> = chosen.collect();
        let is_whole = chosen.len() == all.len();
        let catalog = self.with_manifests(store, chosen).await?;
        if is_whole || catalog.summaries(cluster).next().is_some() {
            return Ok(catalog);
        }
        catalog.with_manifests(store, all).await
    }

    /// Returns the entry of a manifest that was read, and has not changed since.
    fn known(&self, manifest: &Object) -> Option<&Entry> {
        let at = self.entries.binary_search_by(|entry| entry.name.cmp(&manifest.name)).ok()?;
        Some(&self.entries[at]).filter(|entry| entry.written_ms == manifest.written_ms)
    }

    async fn with_manifests(&self, store: &Store, manifests: Vec<Object>) -> Result<Catalog, Failure> {
        let reads = stream::iter(manifests).map(|object| async move {
            match self.known(&object) {
                Some(known) => Ok(Some(known.clone())),
                None => read_entry(store, object).await,
            }
        });
        let entries: Vec<Option<Entry>> = reads.buffered(READS_MAX).try_collect().await?;
        let mut entries: Vec<Entry> = entries.into_iter().flatten().collect();
        let reused = ReusedIds::read(store).await?;
        let owner = |summary: &Summary| reused.owner(&summary.cluster_id, summary.time_ms);
        let mut by_lineage: BTreeMap<u16, BTreeSet<String>> = BTreeMap::new();
        for summary in entries.iter().flat_map(|entry| &entry.summary) {
            by_lineage.entry(summary.lineage).or_default().insert(owner(summary));
        }
        for entry in &mut entries {
            let of_lineage = lineage_of(&entry.name).and_then(|lineage| by_lineage.get(&lineage));
            entry.owner = match &entry.summary {
                Ok(summary) => Some(owner(summary)),
                Err(_) => of_lineage.filter(|clusters| clusters.len() == 1).and_then(BTreeSet::first).cloned(),
            };
        }
        Ok(Catalog {
            entries,
            origins: lineages::origins(store).await?,
            given_up: given_up::read(store).await?,
            successors: takeover::successors(store).await?,
            reused,
        })
    }

    /// Returns the ids of all clusters that have a backup.
    pub fn clusters(&self) -> BTreeSet<&str> {
        self.entries.iter().filter_map(|entry| entry.owner.as_deref()).collect()
    }

    /// Returns the backups of a cluster, oldest first.
    pub fn of(&self, cluster: &str) -> impl DoubleEndedIterator<Item = &Entry> {
        self.entries.iter().filter(move |entry| entry.owner.as_deref() == Some(cluster))
    }

    /// Returns those of them whose manifests can be read.
    pub fn summaries(&self, cluster: &str) -> impl DoubleEndedIterator<Item = &Summary> {
        self.of(cluster).flat_map(|entry| &entry.summary)
    }

    /// Describes a cluster for the record of a restore from it.
    pub fn parent(&self, cluster: &str, lineage: u16) -> Parent {
        let newest_backup = self.of(cluster).next_back().map(|entry| entry.name.clone());
        Parent { cluster_id: cluster.to_string(), lineage, newest_backup }
    }

    /// Returns the cluster of the backup with this name.
    pub fn owner(&self, name: &str) -> Option<&str> {
        self.entries.iter().find(|entry| entry.name == name)?.owner.as_deref()
    }

    /// Returns the cluster that had this id at this ledger time.
    pub fn owner_at(&self, cluster_id: &str, time_ms: u64) -> String {
        self.reused.owner(cluster_id, time_ms)
    }

    /// Returns the cluster of a segment.
    pub fn owner_of(&self, segment: &StoredSegment) -> String {
        self.owner_at(&segment.cluster_id, segment.name.time_ms)
    }

    /// Returns when a cluster has last archived a write that its newest backup lacks.
    async fn archived_ms(&self, store: &Store, cluster: &str) -> Result<Option<u64>, Failure> {
        let Some(backup) = self.summaries(cluster).next_back() else { return Ok(None) };
        let segments = store.segments(&backup.cluster_id, backup.index + 1).await?;
        Ok(segments.iter().filter(|segment| self.owner_of(segment) == cluster).map(|segment| segment.written_ms).max())
    }

    /// Returns when a cluster has last written a backup or a segment.
    pub async fn last_written_ms(&self, store: &Store, cluster: &str) -> Result<u64, Failure> {
        let archived_ms = self.archived_ms(store, cluster).await?;
        Ok(self.of(cluster).map(|entry| entry.written_ms).chain(archived_ms).max().unwrap_or(0))
    }

    /// Returns whether a cluster has archived a write after `since_ms`, and after it was last given up.
    async fn has_archived(&self, store: &Store, cluster: &str, since_ms: u64) -> Result<bool, Failure> {
        let since_ms = self.record_of(cluster).map_or(since_ms, |record| record.written_ms.max(since_ms));
        Ok(self.archived_ms(store, cluster).await? > Some(since_ms))
    }

    /// Returns whether the parent of a restore has archived a write after it, and after `since_ms`.
    pub async fn has_parent_written(&self, store: &Store, origin: &Origin, since_ms: u64) -> Result<bool, Failure> {
        self.has_archived(store, &origin.parent.cluster_id, since_ms.max(origin.written_ms)).await
    }

    /// Returns whether the parent of a restore has made a backup after it.
    pub fn has_parent_backed_up(&self, origin: &Origin) -> bool {
        let newest = self.of(&origin.parent.cluster_id).next_back();
        newest.map(|entry| &entry.name) > origin.parent.newest_backup.as_ref()
    }

    /// Returns the record of the restore that has made a cluster.
    pub fn origin(&self, cluster: &str) -> Option<&Origin> {
        self.origins.iter().find(|origin| origin.cluster_id.as_deref() == Some(cluster))
    }

    /// Returns the restores that led to `cluster`, latest first.
    fn ancestry(&self, cluster: &str) -> impl Iterator<Item = &Origin> {
        let chain = std::iter::successors(self.origin(cluster), |origin| self.origin(&origin.parent.cluster_id));
        chain.take(self.origins.len())
    }

    /// Returns those of them whose parents have made no backup since.
    pub fn superseded_ancestors(&self, cluster: &str) -> Vec<&Origin> {
        self.ancestry(cluster).filter(|origin| !self.has_parent_backed_up(origin)).collect()
    }

    /// Returns whether two clusters descend from the same one.
    pub fn are_related(&self, one: &str, other: &str) -> bool {
        let first = |cluster| self.ancestry(cluster).last().map_or(cluster, |origin| &origin.parent.cluster_id);
        first(one) == first(other)
    }

    /// Returns a cluster and its relatives, also those without a backup.
    pub fn family<'a>(&'a self, cluster: &'a str) -> BTreeSet<&'a str> {
        let restored = self.origins.iter().filter_map(|origin| origin.cluster_id.as_deref());
        let known = self.clusters().into_iter().chain(restored).chain([cluster]);
        known.filter(|other| *other != ANNOUNCED && self.are_related(other, cluster)).collect()
    }

    /// Returns the clusters from which this one has taken over.
    pub fn predecessors(&self, cluster: &str) -> impl Iterator<Item = &str> {
        self.successors.iter().filter(move |(_, successor)| *successor == cluster).map(|(earlier, _)| earlier.as_str())
    }

    /// Returns whether a cluster was taken over, and one of its successors has a backup.
    pub fn is_taken_over(&self, cluster: &str) -> bool {
        let chain = std::iter::successors(self.successors.get(cluster), |later| self.successors.get(*later));
        chain.take(self.successors.len()).any(|later| self.of(later).next().is_some())
    }

    fn record_of(&self, cluster: &str) -> Option<&GivenUp> {
        self.given_up.iter().find(|record| record.cluster == cluster)
    }

    /// Returns the cluster that goes on in place of one that was given up: the one that was kept, or a restore of it.
    /// `None` if that has no backups any more, or `cluster` has made one since.
    pub fn given_up_for(&self, cluster: &str) -> Option<&str> {
        let GivenUp { kept, written_ms, .. } = self.record_of(cluster)?;
        if self.of(cluster).any(|entry| entry.written_ms > *written_ms) {
            return None;
        }
        let goes_on = |other: &str| other == kept || self.ancestry(other).any(|it| it.parent.cluster_id == *kept);
        self.clusters().into_iter().find(|other| self.record_of(other).is_none() && goes_on(other))
    }

    /// Returns the clusters that have a backup, and were neither given up nor taken over.
    fn kept(&self) -> Vec<&str> {
        self.clusters().into_iter().filter(|it| self.given_up_for(it).is_none() && !self.is_taken_over(it)).collect()
    }

    /// Returns a cluster with backups that has replaced this one, which has written nothing to the store since.
    /// This also finds a restore that has recorded no takeover.
    pub async fn successor(&self, store: &Store, cluster: &str) -> Result<Option<&str>, Failure> {
        let given_up = self.given_up_for(cluster).map(|kept| (kept, 0));
        let restored = self.kept().into_iter().filter_map(|later| {
            let origin = self.superseded_ancestors(later).into_iter().find(|it| it.parent.cluster_id == cluster)?;
            Some((later, origin.written_ms))
        });
        for (later, since_ms) in Vec::from_iter(given_up.into_iter().chain(restored)) {
            if !self.has_archived(store, cluster, since_ms).await? {
                return Ok(Some(later));
            }
        }
        Ok(None)
    }

    /// Returns whether `later` continues `earlier`. Older builds record no restores. A cluster without a record
    /// continues one of a lower lineage whose backups all precede its own; that is enough to choose, not to prune.
    fn supersedes(&self, later: &str, earlier: &str) -> bool {
        if self.origin(later).is_some() {
            return self.superseded_ancestors(later).iter().any(|origin| origin.parent.cluster_id == earlier);
        }
        let ends = self.summaries(earlier).next_back().zip(self.summaries(later).next());
        ends.is_some_and(|(last, first)| last.lineage < first.lineage && last.time_ms <= first.time_ms)
    }

    /// Returns the clusters that no other one supersedes.
    pub fn heads(&self) -> Vec<&str> {
        let clusters = self.kept();
        let is_head = |cluster: &&str| !clusters.iter().any(|other| self.supersedes(other, cluster));
        clusters.iter().copied().filter(is_head).collect()
    }

    /// Returns the other clusters that have backed up a state later than `since_ms`.
    pub fn others_since(&self, cluster: &str, since_ms: u64) -> Vec<&str> {
        let is_later = |other: &str| self.summaries(other).next_back().is_some_and(|last| last.time_ms > since_ms);
        let runs = |other: &&str| *other != cluster && is_later(other) && self.given_up_for(other).is_none();
        self.clusters().into_iter().filter(runs).collect()
    }

    /// Returns the time of a cluster's oldest backup.
    pub fn oldest_ms(&self, cluster: &str) -> Option<u64> {
        self.summaries(cluster).next().map(|summary| summary.time_ms)
    }

    /// Returns the cluster whose id begins with `wanted`, or else the only one that is not superseded. `None` if no
    /// cluster has a backup.
    pub fn choose(&self, store: &Store, wanted: Option<&str>) -> Result<Option<&str>, Failure> {
        let prefix = wanted.map(|wanted| wanted.trim().to_ascii_lowercase());
        let candidates = match &prefix {
            Some(id) if self.of(id).next().is_some() => {
                self.clusters().into_iter().filter(|cluster| cluster == id).collect()
            }
            Some(prefix) => self.clusters().into_iter().filter(|cluster| cluster.starts_with(prefix)).collect(),
            None => self.heads(),
        };
        match (&candidates[..], prefix) {
            ([], Some(prefix)) => {
                Err(Failure::cannot_start(format!("{}: no backups of cluster {prefix}", store.name())))
            }
            ([] | [_], _) => Ok(candidates.first().copied()),
            (several, _) => {
                let described: Vec<String> = several.iter().map(|cluster| self.describe(cluster)).collect();
                let (place, described) = (store.name(), described.join("; "));
                let message = format!(
                    "{place} has backups of several clusters; choose one with --cluster: {described}. \
                     `holdfast backup prune --cluster ID --keep 0` removes an abandoned one"
                );
                Err(Failure::coded(Exit::Usage, ErrorCode::OtherCluster, message))
            }
        }
    }

    fn describe(&self, cluster: &str) -> String {
        let newest = self.summaries(cluster).next_back();
        let newest = newest.map(|last| format!("lineage {}, newest backup of {}", last.lineage, time(last.time_ms)));
        let origin = self.origin(cluster).map(|origin| format!(", restored from {:.8}", origin.parent.cluster_id));
        format!("{cluster} ({}{})", newest.unwrap_or_default(), origin.unwrap_or_default())
    }

    /// Returns the newest backup of the cluster that [`choose`](Catalog::choose) returns. Without `wanted`, a later
    /// backup of an unknown cluster is returned instead, so that nobody restores an older one unawares.
    pub fn newest(&self, store: &Store, wanted: Option<&str>) -> Result<&Entry, Failure> {
        let cluster = self.choose(store, wanted)?;
        let counts = |entry: &&Entry| entry.owner.as_deref().map_or(wanted.is_none(), |owner| Some(owner) == cluster);
        let newest = self.entries.iter().rfind(counts);
        newest.ok_or_else(|| Failure::cannot_start(format!("no backups in {}", store.name())))
    }
}

/// Returns the backup with this name, or else the newest one of a cluster, with its name.
pub async fn select(store: &Store, name: Option<&str>, cluster: Option<&str>) -> Result<(String, Manifest), Failure> {
    let name = match name {
        Some(name) => name.to_string(),
        None => Catalog::read(store).await?.newest(store, cluster)?.name.clone(),
    };
    let missing = || Failure::cannot_start(format!("{}: there is no backup {name}", store.name()));
    let manifest = store.manifest(&name).await?.ok_or_else(missing)?;
    Ok((name, manifest))
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, SystemTime};

    use super::*;
    use crate::backup::create;
    use crate::backup::fixtures::{A, B, C, date, empty_store, manifest, put, put_segment, restore};
    use crate::backup::source::Source;

    async fn newest(store: &Store, cluster: Option<&str>) -> Result<String, Exit> {
        select(store, None, cluster).await.map(|(name, _)| name).map_err(|failure| failure.exit)
    }

    #[tokio::test]
    async fn a_restored_cluster_supersedes_its_parent_until_that_makes_a_backup() {
        let (_dir, store) = empty_store().await;
        assert_eq!(newest(&store, None).await, Err(Exit::CannotStart));
        put(&store, A, 0, 10, &[]).await;
        let lineage = restore(&store, A, B).await;
        let of_b = put(&store, B, lineage, 11, &[]).await;
        assert_eq!(newest(&store, None).await, Ok(of_b.clone()));
        let of_a = put(&store, A, 0, 12, &[]).await;
        assert_eq!(newest(&store, None).await, Err(Exit::Usage));
        assert_eq!((newest(&store, Some("AAAA")).await, newest(&store, Some(B)).await), (Ok(of_a), Ok(of_b)));
        assert_eq!(newest(&store, Some(C)).await, Err(Exit::CannotStart));
    }

    async fn successor(store: &Store, cluster: &str) -> Option<String> {
        Catalog::read(store).await.unwrap().successor(store, cluster).await.unwrap().map(String::from)
    }

    #[tokio::test]
    async fn a_cluster_is_replaced_by_a_restore_with_a_backup_unless_it_has_written_since() {
        let (dir, store) = empty_store().await;
        put(&store, A, 0, 10, &[]).await;
        put_segment(&store, A, 11, 20).await;
        let lineage = restore(&store, A, B).await;
        assert_eq!(successor(&store, A).await, None);
        let of_b = put(&store, B, lineage, 21, &[]).await;
        assert_eq!((successor(&store, A).await.as_deref(), successor(&store, B).await), (Some(B), None));
        put(&store, C, restore(&store, B, C).await, 22, &[]).await;
        store.remove_manifest(&of_b).await.unwrap();
        assert_eq!(successor(&store, A).await.as_deref(), Some(C), "the cluster between them is pruned");

        let archive = dir.path().join("archive").join(A);
        date(&archive, SystemTime::now() + Duration::from_secs(60));
        assert_eq!(successor(&store, A).await, None, "it has archived a write since");
        date(&archive, SystemTime::UNIX_EPOCH);
        put(&store, A, 0, 30, &[]).await;
        assert_eq!(successor(&store, A).await, None, "it has made a backup since");
    }

    #[tokio::test]
    async fn a_cluster_that_was_given_up_replaces_none() {
        let (dir, store) = empty_store().await;
        let of_a = put(&store, A, 0, 10, &[]).await;
        let of_b = put(&store, B, restore(&store, A, B).await, 11, &[]).await;
        given_up::record(&store, &[B], A).await.unwrap();
        assert_eq!((successor(&store, A).await, successor(&store, B).await.as_deref()), (None, Some(A)));
        assert_eq!((newest(&store, None).await, newest(&store, Some(B)).await), (Ok(of_a), Ok(of_b.clone())));
        let catalog = Catalog::read(&store).await.unwrap();
        assert!(catalog.others_since(A, 0).is_empty());
        assert!(catalog.are_related(B, A) && !catalog.are_related(B, C));

        put(&store, A, 0, 12, &[]).await;
        given_up::record(&store, &[A], B).await.unwrap();
        assert_eq!((successor(&store, A).await.as_deref(), successor(&store, B).await), (Some(B), None));
        assert_eq!(newest(&store, None).await, Ok(of_b.clone()));
        store.remove_manifest(&of_b).await.unwrap();
        assert_eq!(successor(&store, A).await, None, "the other one is pruned");
        put(&store, B, 1, 13, &[]).await;
        // Release 0.7.0 records no takeover, and a later backup voids its record.
        std::fs::remove_dir_all(dir.path().join("clusters")).unwrap();
        date(&dir.path().join("given-up"), SystemTime::UNIX_EPOCH);
        assert_eq!((successor(&store, A).await, newest(&store, None).await), (None, Err(Exit::Usage)));
    }

    #[tokio::test]
    async fn a_cluster_stays_given_up_when_the_one_that_was_kept_is_given_up_too() {
        let (_dir, store) = empty_store().await;
        put(&store, A, 0, 10, &[]).await;
        for cluster in [B, C] {
            put(&store, cluster, restore(&store, A, cluster).await, 11, &[]).await;
        }
        given_up::record(&store, &[A, B], C).await.unwrap();
        given_up::record(&store, &[C], A).await.unwrap();
        assert_eq!(Catalog::read(&store).await.unwrap().heads(), [A]);
        assert_eq!(successor(&store, A).await, None);
    }

    #[tokio::test]
    async fn a_successor_is_found_without_reading_old_manifests() {
        let (_dir, store) = empty_store().await;
        put(&store, C, 0, 1, &[]).await;
        for index in 2..=40 {
            put(&store, A, 0, index, &[]).await;
        }
        put(&store, B, restore(&store, A, B).await, 41, &[]).await;
        let catalog = Catalog::default().refreshed_for(&store, A).await.unwrap();
        assert_eq!((catalog.entries.len(), catalog.successor(&store, A).await), (READS_MAX + 1, Ok(Some(B))));
        assert_eq!(catalog.summaries(A).next_back().unwrap().index, 40);
        let whole = catalog.refreshed_for(&store, C).await.unwrap();
        assert_eq!(whole.of(C).count(), 1, "its backup is not among the newest");
        assert_eq!(whole.refreshed_for(&store, A).await.unwrap().entries.len(), 41, "nothing that was read is dropped");
    }

    #[tokio::test]
    async fn two_restores_of_one_cluster_supersede_only_that_one() {
        let (_dir, store) = empty_store().await;
        put(&store, A, 0, 10, &[]).await;
        for (cluster, index) in [(B, 50), (C, 20)] {
            put(&store, cluster, restore(&store, A, cluster).await, index, &[]).await;
        }
        assert_eq!(Catalog::read(&store).await.unwrap().heads(), [B, C]);
    }

    #[tokio::test]
    async fn a_store_without_records_is_ordered_by_lineage_and_time() {
        let (_dir, store) = empty_store().await;
        put(&store, A, 0, 10, &[]).await;
        let of_b = put(&store, B, 1, 11, &[]).await;
        assert_eq!(newest(&store, None).await, Ok(of_b));
        put(&store, A, 0, 12, &[]).await;
        assert_eq!(newest(&store, None).await, Err(Exit::Usage));
    }

    #[tokio::test]
    async fn two_clusters_at_one_entry_keep_both_backups() {
        let (_dir, store) = empty_store().await;
        let (of_a, of_b) = (put(&store, A, 0, 10, &[]).await, put(&store, B, 0, 10, &[]).await);
        assert_eq!((newest(&store, Some(A)).await, newest(&store, Some(B)).await), (Ok(of_a), Ok(of_b)));
    }

    #[tokio::test]
    async fn an_empty_cluster_with_the_old_id_does_not_own_the_old_backups() {
        let (dir, store) = empty_store().await;
        let back_up = async |index, ledger_ms| {
            let manifest = Manifest { ledger_ms, ..manifest(A, 0, index, &[]) }.sealed();
            create::copy(&Source::Local { directory: dir.path().into(), manifest }, &store).await.unwrap().name
        };
        let old = back_up(100, 1_000).await;
        back_up(90, 900).await;
        assert_eq!(newest(&store, None).await, Ok(old.clone()), "a follower that lags is of the same ledger");
        let new = [back_up(5, 2_000).await, back_up(6, 3_000).await, back_up(200, 4_000).await];
        let catalog = Catalog::read(&store).await.unwrap();
        assert!(catalog.of(A).map(|entry| &entry.name).eq(&new));
        assert_eq!(newest(&store, None).await, Err(Exit::Usage));
        assert_eq!(newest(&store, Some(A)).await, Ok(new[2].clone()));
        assert_eq!(newest(&store, Some(&format!("{A}-before-2000"))).await, Ok(old));
    }

    #[tokio::test]
    async fn a_corrupt_newest_manifest_is_not_skipped() {
        let (_dir, store) = empty_store().await;
        put(&store, A, 0, 10, &[]).await;
        for name in ["0000-00000000000b", "0001-00000000000c"] {
            store.put(&format!("backups/{name}.json"), b"{".to_vec()).await.unwrap();
            assert_eq!(newest(&store, None).await, Err(Exit::Damaged));
            store.remove_manifest(name).await.unwrap();
        }
    }
}
