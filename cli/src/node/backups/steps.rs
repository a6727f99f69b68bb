//! The steps of scheduled backups and of the log archive at the store, as the worker process runs them.

use std::path::{Path, PathBuf};
use std::time::Duration;

use bytes::Bytes;
use data_encoding::BASE64;
use holdfast_raft::archive::{ArchiveStore, SegmentName};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::backup::archive::Archive;
use crate::backup::catalog::Catalog;
use crate::backup::manifest::Manifest;
use crate::backup::marks::{self, DrillResult};
use crate::backup::prune::{Retention, UNFINISHED, prune};
use crate::backup::source::Source;
use crate::backup::store::{MANIFESTS, bucket, directory, now_ms};
use crate::backup::{Store, create, takeover};
use crate::failure::Failure;

/// A backup whose time is further in the future than this was dated by a wrong clock, in milliseconds.
const CLOCK_TOLERANCE_MS: u64 = 5_000;

/// The store, and the cluster that uses it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Target {
    pub place: String,
    pub cluster_id: String,
    /// The timeout of one request to the store.
    pub timeout: Duration,
    /// Whether this node has seen backups there. Then a directory without any is not the store.
    pub is_established: bool,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum Step {
    /// Returns a [`Survey`]. Another cluster counts if it has a backup later than `recent_ms`, and later than this
    /// cluster is known to have run: since its oldest backup, or since this node was started.
    Survey { started_ms: u64, recent_ms: u64 },
    /// Copies the snapshot in `directory`, and returns the name of the backup. With `repairs`, it first reads the
    /// files that the store already has, and replaces the corrupt ones.
    Copy { directory: PathBuf, manifest: Box<Manifest>, repairs: bool },
    /// Returns the number of removed backups.
    Prune { keep: usize },
    /// Returns whether the backup still exists.
    RecordDrill { backup: String, holds: bool },
    /// Returns the position of the cluster's newest backup, if it has one.
    NewestBackup,
    /// Returns the cluster that has replaced this one by the store's backups, if there is one.
    Successor,
    /// Returns the cluster's notice, if it has one.
    Notice,
    /// Shows that the cluster runs.
    Respond,
    /// Returns the names of the segments that end at this entry or later.
    ListSegments { from: u64 },
    /// Returns the content of a segment in Base64, if it exists.
    GetSegment { name: SegmentName },
    /// Stores the bytes that follow the request.
    PutSegment { name: SegmentName },
}

/// What a worker keeps between steps.
#[derive(Default)]
pub struct Cache {
    /// Each manifest is read once.
    catalog: Catalog,
    /// The client of a bucket, with its connections. A directory is opened for each step, because its disk may be gone.
    bucket: Option<Store>,
}

/// The store from the view of one cluster.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Survey {
    /// The cluster's newest backup.
    pub newest: Option<String>,
    /// When its last backup was written, in milliseconds since the Unix epoch. A time in the future is ignored, because
    /// it would delay the next backup until then.
    pub written_ms: Option<u64>,
    /// The result for the cluster's newest backup that was drilled.
    pub drill: Option<DrillResult>,
    /// The other running clusters that back up to this store.
    pub others: Vec<String>,
    /// One of them that was restored from this cluster.
    pub running_child: Option<String>,
    /// The cluster that this one was restored from, if it has lately archived writes, and the time of the restore.
    pub running_parent: Option<(String, u64)>,
}

impl Survey {
    /// Returns the name of the newest backup that was drilled, if its drill has failed.
    pub fn failed_drill(&self) -> Option<&str> {
        self.drill.as_ref().filter(|drill| !drill.holds).map(|drill| drill.backup.as_str())
    }
}

/// Runs a step. `content` has the bytes that came with it.
pub async fn run(target: &Target, step: Step, content: Bytes, cache: &mut Cache) -> Result<Value, Failure> {
    let Cache { catalog, bucket } = cache;
    let store = match bucket.take() {
        Some(store) => store,
        None => open(target).await?,
    };
    *bucket = bucket::is_bucket(&target.place).then(|| store.clone());
    let cluster = target.cluster_id.as_str();
    // The node may have been cut off or asleep since it has last read its notice.
    if matches!(step, Step::Copy { .. } | Step::Prune { .. } | Step::PutSegment { .. })
        && let Some(successor) = takeover::successor(&store, cluster).await?
    {
        return Err(Failure::failed(format!("cluster {successor} has replaced this one")));
    }
    Ok(match step {
        Step::Survey { started_ms, recent_ms } => {
            *catalog = catalog.refreshed(&store).await?;
            let running_ms = catalog.oldest_ms(cluster).map_or(started_ms, |oldest_ms| oldest_ms.min(started_ms));
            let mut survey = survey(&store, catalog, cluster, running_ms.max(recent_ms)).await?;
            if let Some(origin) = catalog.origin(cluster)
                && (survey.others.contains(&origin.parent.cluster_id)
                    || catalog.has_parent_written(&store, origin, recent_ms).await?)
            {
                survey.running_parent = Some((origin.parent.cluster_id.clone(), origin.written_ms));
            }
            json!(survey)
        }
        Step::Copy { directory, manifest, repairs } => {
            // The store may have been emptied since the node's start.
            takeover::respond(&store, cluster).await?;
            let source = Source::Local { directory, manifest: *manifest };
            let created =
                if repairs { create::replace(&source, &store).await } else { create::copy(&source, &store).await };
            json!(created?.name)
        }
        Step::Prune { keep } => {
            *catalog = catalog.refreshed(&store).await?;
            let retention = Retention { cluster: Some(cluster), keep, unfinished: UNFINISHED };
            json!(prune(&store, catalog, retention, false).await?.removed.len())
        }
        Step::RecordDrill { backup, holds } => json!(marks::record_drill(&store, &backup, holds).await?),
        Step::NewestBackup => {
            *catalog = catalog.refreshed_for(&store, cluster).await?;
            json!(Archive { store: &store, catalog, cluster }.newest_backup().await?)
        }
        Step::Successor => {
            *catalog = catalog.refreshed_for(&store, cluster).await?;
            json!(catalog.successor(&store, cluster).await?)
        }
        Step::Notice => json!(takeover::current_notice(&store, cluster).await?),
        Step::Respond => json!(takeover::respond(&store, cluster).await?),
        Step::ListSegments { from } => json!(Archive { store: &store, catalog, cluster }.list(from).await?),
        Step::GetSegment { name } => json!(store.read_segment(cluster, name).await?.map(|it| BASE64.encode(&it))),
        Step::PutSegment { name } => store.put_segment(cluster, name, content).await.map(|()| Value::Null)?,
    })
}

/// Opens the store. A directory is created only at its first use, and never in place of a disk that is not mounted.
async fn open(target: &Target) -> Result<Store, Failure> {
    let place = &target.place;
    if !bucket::is_bucket(place) {
        directory::check_mounted(place)?;
        if target.is_established && !Path::new(place).join(MANIFESTS).is_dir() {
            return Err(Failure::cannot_start(format!(
                "{place}: the earlier backups are gone. Mount the disk; or, to start an empty store there, run \
                 `holdfast backup create --to {place}`"
            )));
        }
    }
    Store::open_with_timeout(place, !target.is_established, target.timeout).await
}

async fn survey(store: &Store, catalog: &Catalog, cluster: &str, others_since_ms: u64) -> Result<Survey, Failure> {
    let drills = marks::drills(store).await?;
    let drill_of = |name: &String| drills.binary_search_by(|drill| drill.name.cmp(name)).ok();
    let drill = match catalog.of(cluster).rev().find_map(|entry| drill_of(&entry.name)) {
        Some(at) => marks::read_drill(store, &drills[at]).await?,
        None => None,
    };
    let latest_ms = now_ms() + CLOCK_TOLERANCE_MS;
    let others: Vec<String> = catalog.others_since(cluster, others_since_ms).into_iter().map(Into::into).collect();
    let is_child = |other: &&String| catalog.origin(other).is_some_and(|origin| origin.parent.cluster_id == cluster);
    Ok(Survey {
        newest: catalog.of(cluster).next_back().map(|entry| entry.name.clone()),
        written_ms: catalog.of(cluster).map(|entry| entry.written_ms).filter(|ms| *ms <= latest_ms).max(),
        drill,
        running_child: others.iter().find(is_child).cloned(),
        running_parent: None,
        others,
    })
}

#[cfg(test)]
mod tests {
    use std::time::SystemTime;

    use super::*;
    use crate::backup::fixtures::{A, B, date, empty_store, manifest, put, put_segment, restore};

    async fn run_as(store: &Store, cluster: &str, step: Step) -> Result<Value, Failure> {
        let (place, cluster_id) = (store.name().to_string(), cluster.to_string());
        let target = Target { place, cluster_id, timeout: Duration::from_secs(600), is_established: false };
        run(&target, step, Bytes::new(), &mut Cache::default()).await
    }

    async fn survey_of(store: &Store, cluster: &str) -> Survey {
        let step = Step::Survey { started_ms: now_ms(), recent_ms: 0 };
        serde_json::from_value(run_as(store, cluster, step).await.unwrap()).unwrap()
    }

    #[tokio::test]
    async fn a_replaced_cluster_uploads_and_prunes_nothing() {
        let (dir, store) = empty_store().await;
        put_segment(&store, B, 11, 20).await;
        let name = store.segments(B, 0).await.unwrap()[0].name;
        takeover::record(&store, &[A], B).await.unwrap();
        let manifest = Box::new(manifest(A, 0, 10, &[]));
        let copy = Step::Copy { directory: dir.path().into(), manifest, repairs: false };
        for step in [Step::PutSegment { name }, copy, Step::Prune { keep: 1 }] {
            assert!(run_as(&store, A, step).await.unwrap_err().message.contains("has replaced this one"));
        }
        assert!(store.manifests().await.unwrap().is_empty() && !store.has_segments(A).await.unwrap());
        run_as(&store, B, Step::PutSegment { name }).await.unwrap();
    }

    #[tokio::test]
    async fn a_restored_cluster_and_its_running_parent_notice_each_other() {
        let (dir, store) = empty_store().await;
        put(&store, A, 0, 10, &[]).await;
        put_segment(&store, A, 11, 20).await;
        put(&store, B, restore(&store, A, B).await, 21, &[]).await;
        assert_eq!(survey_of(&store, B).await.running_parent, None);
        assert_eq!(survey_of(&store, A).await.running_child.as_deref(), Some(B));
        date(&dir.path().join("archive").join(A), SystemTime::now() + Duration::from_secs(60));
        assert_eq!(survey_of(&store, B).await.running_parent.unwrap().0, A);
    }

    #[tokio::test]
    async fn a_cluster_counts_only_its_own_backups_and_drills() {
        let (dir, store) = empty_store().await;
        let of_b = put(&store, B, 1, 5, &[]).await;
        marks::record_drill(&store, &of_b, true).await.unwrap();
        assert_eq!(survey_of(&store, A).await, Survey::default(), "the other cluster ran before this one");
        let own = put(&store, A, 0, 10, &[]).await;
        put(&store, B, 1, 20, &[]).await;
        let survey = survey_of(&store, A).await;
        assert!(survey.written_ms.is_some());
        assert_eq!((survey.newest, survey.drill, survey.others), (Some(own), None, vec![B.to_string()]));

        date(&dir.path().join(MANIFESTS), SystemTime::now() + Duration::from_secs(600));
        assert_eq!(survey_of(&store, A).await.written_ms, None, "its time is from a wrong clock");
    }
}
