//! One cluster's log archive in a backup store, as the archiver and the replay of `holdfast_raft` see it.

use bytes::Bytes;
use holdfast_raft::archive::{self, ArchiveStore, Position, Reach, SegmentName};
use holdfast_raft::format::LogIdRecord;

use super::catalog::{Catalog, Summary};
use super::store::Store;
use crate::failure::{Exit, Failure};

#[derive(Clone, Copy)]
pub struct Archive<'a> {
    pub store: &'a Store,
    pub catalog: &'a Catalog,
    /// The cluster as the catalog names it: its id, with a suffix if the id was used again later.
    pub cluster: &'a str,
}

impl Archive<'_> {
    fn cluster_id(&self) -> &str {
        self.cluster.split_once('-').map_or(self.cluster, |(id, _)| id)
    }

    fn newest(&self) -> Option<&Summary> {
        self.catalog.summaries(self.cluster).next_back()
    }

    /// Reads the segments after a backup. Fails if the corrupt ones shorten a restore from it.
    pub async fn verify_after(&self, backup: Position) -> Result<(), Failure> {
        let (names, mut intact) = (self.list(backup.index + 1).await?, Vec::new());
        for name in &names {
            if self.get(*name).await?.is_some_and(|content| archive::last_entry(*name, &content).is_some()) {
                intact.push(*name);
            }
        }
        let reached = Reach::of(&intact, backup).end.index;
        if reached < Reach::of(&names, backup).end.index {
            let message = format!("the backup's files hold, but its log archive is corrupt after entry {reached}");
            return Err(Failure::new(Exit::Damaged, message));
        }
        Ok(())
    }

    /// Returns the last entry that a restore would reach, with its time; `None` if the cluster has no backup.
    pub async fn end(&self) -> Result<Option<(LogIdRecord, u64)>, Failure> {
        let Some(backup) = self.newest() else { return Ok(None) };
        let reach = Reach::in_store(self, backup.position()).await?;
        let archived = match reach.segment {
            Some(name) => self.get(name).await?.and_then(|content| archive::last_entry(name, &content)),
            None => None,
        };
        // No later entry has a lower term than the backup's.
        let last = archived.unwrap_or(LogIdRecord { term: backup.term, index: reach.end.index });
        Ok(Some((last, reach.end.time_ms)))
    }
}

impl ArchiveStore for Archive<'_> {
    type Error = Failure;

    async fn newest_backup(&self) -> Result<Option<Position>, Failure> {
        Ok(self.newest().map(Summary::position))
    }

    async fn list(&self, from: u64) -> Result<Vec<SegmentName>, Failure> {
        let segments = self.store.segments(self.cluster_id(), from).await?;
        let own = segments.into_iter().filter(|segment| self.catalog.owner_of(segment) == self.cluster);
        Ok(own.map(|segment| segment.name).collect())
    }

    async fn get(&self, name: SegmentName) -> Result<Option<Bytes>, Failure> {
        self.store.read_segment(self.cluster_id(), name).await
    }

    async fn put(&self, name: SegmentName, content: Bytes) -> Result<(), Failure> {
        self.store.put_segment(self.cluster_id(), name, content).await
    }
}
