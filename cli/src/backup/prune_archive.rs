//! Removes the segments of the log archive that no backup needs.
//!
//! A backup needs every later entry of its cluster. So a segment stays if it ends after the cluster's oldest backup,
//! including those in progress. A cluster that has no backup may be about to make its first one, so its segments stay
//! while they are young.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use futures_util::future::try_join_all;

use super::catalog::{Catalog, READS_MAX};
use super::manifest::Manifest;
use super::marks::PRUNING_MAX;
use super::store::{Store, StoredSegment, now_ms};
use crate::failure::Failure;

/// Returns the segments that none of the `remaining` backups needs, oldest first. `emptied` has the clusters that have
/// just lost a backup.
pub(super) async fn unneeded(
    store: &Store,
    catalog: &Catalog,
    remaining: &[Manifest],
    emptied: &BTreeSet<&str>,
    unfinished: Duration,
) -> Result<Vec<StoredSegment>, Failure> {
    let mut oldest: BTreeMap<String, u64> = BTreeMap::new();
    for backup in remaining {
        let index = oldest.entry(catalog.owner_at(&backup.cluster_id, backup.ledger_ms)).or_insert(backup.index);
        *index = backup.index.min(*index);
    }
    let mut segments = store.all_segments().await?;
    segments.retain(|segment| {
        let (owner, age) = (catalog.owner_of(segment), now_ms().saturating_sub(segment.written_ms));
        match oldest.get(&owner) {
            Some(index) => segment.name.last <= *index,
            None => emptied.contains(owner.as_str()) || Duration::from_millis(age) >= unfinished,
        }
    });
    segments.sort_unstable_by_key(|segment| segment.name);
    Ok(segments)
}

/// Removes segments until the time of a prune that `began` then is over. Returns those that were removed.
pub(super) async fn remove(
    store: &Store,
    mut segments: Vec<StoredSegment>,
    began: Instant,
) -> Result<Vec<StoredSegment>, Failure> {
    let mut removed = 0;
    for chunk in segments.chunks(READS_MAX) {
        if began.elapsed() > PRUNING_MAX {
            break;
        }
        removed += try_join_all(chunk.iter().map(|segment| store.remove_segment(segment))).await?.len();
    }
    segments.truncate(removed);
    Ok(segments)
}
