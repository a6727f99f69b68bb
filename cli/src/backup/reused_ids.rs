//! Tells apart two clusters with one id.
//!
//! Certificates name the cluster. One that is initialised again with the old certificates, after all its disks were
//! lost, has the old id and an empty ledger. It must not mistake the old backups for its own. Within one ledger, time
//! never goes back as the log grows. So a backup of an earlier entry at a later time is from another ledger, and the
//! store records that time. Older backups and segments then belong to the cluster `<id>-before-<time>`.

use super::lineages::lineage_of;
use super::manifest::Manifest;
use super::store::Store;
use crate::failure::{Exit, Failure};

const REUSED_IDS: &str = "reused-ids";

/// For each reuse, the cluster id and the ledger time of the first backup under it, in milliseconds.
#[derive(Debug, Clone, Default)]
pub struct ReusedIds(Vec<(String, u64)>);

impl ReusedIds {
    pub async fn read(store: &Store) -> Result<ReusedIds, Failure> {
        let records = store.list(REUSED_IDS).await?;
        let reuses = records.iter().filter_map(|record| {
            let (cluster_id, time_ms) = record.name.split_once('-')?;
            Some((cluster_id.to_string(), time_ms.parse().ok()?))
        });
        Ok(ReusedIds(reuses.collect()))
    }

    /// Returns the cluster to which a backup with this id and ledger time belongs.
    pub fn owner(&self, cluster_id: &str, time_ms: u64) -> String {
        let later = self.0.iter().filter(|(id, reused_ms)| id == cluster_id && time_ms < *reused_ms);
        match later.map(|(_, reused_ms)| reused_ms).min() {
            Some(reused_ms) => format!("{cluster_id}-before-{reused_ms}"),
            None => cluster_id.to_string(),
        }
    }
}

/// Records that the id of a new backup's cluster is reused, if the store has a backup or a segment that shows it.
pub async fn detect(store: &Store, new: &Manifest) -> Result<(), Failure> {
    let (reused, name) = (ReusedIds::read(store).await?, new.name());
    let shows_reuse =
        |cluster_id: &str, time_ms: u64| time_ms < new.ledger_ms && reused.owner(cluster_id, time_ms) == new.cluster_id;
    let record = format!("{REUSED_IDS}/{}-{}.json", new.cluster_id, new.ledger_ms);
    let segments = store.segments(&new.cluster_id, new.index).await?;
    if segments.iter().any(|later| shows_reuse(&later.cluster_id, later.name.time_ms)) {
        return store.put(&record, b"{}".to_vec()).await;
    }
    let manifests = store.manifests().await?;
    for later in manifests.iter().filter(|other| other.name >= name && lineage_of(&other.name) == Some(new.lineage)) {
        let old = match store.manifest(&later.name).await {
            Ok(Some(old)) => old,
            Err(failure) if !matches!(failure.exit, Exit::Damaged | Exit::Newer) => return Err(failure),
            _ => continue,
        };
        if shows_reuse(&old.cluster_id, old.ledger_ms) {
            return store.put(&record, b"{}".to_vec()).await;
        }
    }
    Ok(())
}
