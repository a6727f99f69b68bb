//! The segments of the log archive: `archive/<cluster id>/<name>`.

use bytes::Bytes;
use futures_util::stream::{BoxStream, StreamExt};
use holdfast_raft::archive::SegmentName;
use object_store::path::Path;
use object_store::{ObjectMeta, ObjectStoreExt};

use super::Store;
use crate::failure::Failure;

pub(super) const ARCHIVE: &str = "archive";

/// A segment in a listing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredSegment {
    pub cluster_id: String,
    pub name: SegmentName,
    pub bytes: u64,
    /// By the store's clock, in milliseconds since the Unix epoch.
    pub written_ms: u64,
}

impl StoredSegment {
    /// Returns `None` for any other object.
    fn of(meta: &ObjectMeta) -> Option<StoredSegment> {
        let [ARCHIVE, cluster_id, name] = meta.location.as_ref().split('/').collect::<Vec<_>>()[..] else {
            return None;
        };
        let (name, written_ms) = (SegmentName::parse(name)?, meta.last_modified.timestamp_millis().max(0) as u64);
        Some(StoredSegment { cluster_id: cluster_id.into(), name, bytes: meta.size, written_ms })
    }
}

fn segment_path(cluster_id: &str, name: SegmentName) -> String {
    format!("{ARCHIVE}/{cluster_id}/{name}")
}

impl Store {
    /// Returns a cluster's segments that end at the entry `from` or later.
    pub async fn segments(&self, cluster_id: &str, from: u64) -> Result<Vec<StoredSegment>, Failure> {
        let directory = format!("{ARCHIVE}/{cluster_id}");
        let offset = Path::from(format!("{directory}/{}", SegmentName::lower_bound(from)));
        let mut segments =
            self.collect_segments(self.objects.list_with_offset(Some(&Path::from(directory)), &offset)).await?;
        // Some servers ignore an offset that names no object.
        segments.retain(|segment| segment.name.last >= from);
        Ok(segments)
    }

    /// Returns whether a cluster has a log archive.
    pub async fn has_segments(&self, cluster_id: &str) -> Result<bool, Failure> {
        let mut listed = self.objects.list(Some(&Path::from(format!("{ARCHIVE}/{cluster_id}"))));
        Ok(self.call(self.timeout, async { listed.next().await.transpose() }).await?.is_some())
    }

    /// Returns the segments of all clusters.
    pub async fn all_segments(&self) -> Result<Vec<StoredSegment>, Failure> {
        self.collect_segments(self.objects.list(Some(&Path::from(ARCHIVE)))).await
    }

    async fn collect_segments(
        &self,
        mut listed: BoxStream<'static, object_store::Result<ObjectMeta>>,
    ) -> Result<Vec<StoredSegment>, Failure> {
        let mut segments = Vec::new();
        while let Some(meta) = self.call(self.timeout, async { listed.next().await.transpose() }).await? {
            segments.extend(StoredSegment::of(&meta));
        }
        Ok(segments)
    }

    /// Returns the content of a segment; `None` if it does not exist.
    pub async fn read_segment(&self, cluster_id: &str, name: SegmentName) -> Result<Option<Bytes>, Failure> {
        self.read(&segment_path(cluster_id, name)).await
    }

    pub async fn put_segment(&self, cluster_id: &str, name: SegmentName, content: Bytes) -> Result<(), Failure> {
        let path = Path::from(segment_path(cluster_id, name));
        self.call(self.timeout, self.objects.put(&path, content.into())).await.map(drop)
    }

    pub async fn remove_segment(&self, segment: &StoredSegment) -> Result<(), Failure> {
        self.remove(&segment_path(&segment.cluster_id, segment.name)).await
    }
}
