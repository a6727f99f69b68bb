//! The store's record of clusters that an operator has given up for a relative.
//!
//! A restore shows that a cluster has replaced its parent. It does not show that an operator has gone back to the
//! parent, or has chosen one of two restores. Removing the other cluster's backups would, but that cannot be undone.
//! The [catalog](super::catalog::Catalog::given_up_for) decides whether a record still holds. It is a [`takeover`] that
//! stops a running cluster.

use std::collections::BTreeSet;

use super::store::Store;
use super::takeover;
use crate::failure::Failure;

const GIVEN_UP: &str = "given-up";

#[derive(Debug, Clone)]
pub struct GivenUp {
    pub cluster: String,
    /// The cluster that goes on in its place.
    pub kept: String,
    /// In milliseconds since the Unix epoch.
    pub written_ms: u64,
}

fn path(cluster: &str, kept: &str) -> String {
    format!("{GIVEN_UP}/{cluster}_{kept}.json")
}

pub async fn read(store: &Store) -> Result<Vec<GivenUp>, Failure> {
    let records = store.list(GIVEN_UP).await?.into_iter().filter_map(|record| {
        let (cluster, kept) = record.name.split_once('_')?;
        Some(GivenUp { cluster: cluster.into(), kept: kept.into(), written_ms: record.written_ms })
    });
    Ok(records.collect())
}

/// Records that `kept` goes on, and the `others` do not, nor the clusters that were given up for one of them. This
/// replaces earlier records about any of those.
pub async fn record(store: &Store, others: &[&str], kept: &str) -> Result<(), Failure> {
    takeover::record(store, others, kept).await?;
    let earlier = read(store).await?;
    let heirless = earlier.iter().filter(|record| others.contains(&record.kept.as_str()));
    let mut given_up: BTreeSet<&str> = heirless.map(|record| record.cluster.as_str()).collect();
    given_up.extend(others);
    given_up.remove(kept);
    for cluster in &given_up {
        store.put(&path(cluster, kept), b"{}".to_vec()).await?;
    }
    let is_replaced =
        |old: &&GivenUp| old.cluster == kept || given_up.contains(old.cluster.as_str()) && old.kept != kept;
    for old in earlier.iter().filter(is_replaced) {
        store.remove(&path(&old.cluster, &old.kept)).await?;
    }
    Ok(())
}
