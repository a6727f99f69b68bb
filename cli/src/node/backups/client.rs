//! A node's access to its backup store, through a worker process.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bytes::Bytes;
use data_encoding::BASE64;
use holdfast_raft::archive::{ArchiveStore, Position, SegmentName};
use serde::de::DeserializeOwned;
use tokio::sync::Mutex;

use super::steps::{Step, Target};
use super::worker::Worker;
use crate::failure::Failure;

/// One worker, which runs one step at a time.
pub struct StoreClient {
    target: Target,
    /// Whether this node has seen backups in the store. All its clients share this.
    is_established: Arc<AtomicBool>,
    worker: Mutex<Worker>,
}

impl StoreClient {
    pub fn new(target: Target) -> StoreClient {
        let is_established = Arc::new(AtomicBool::new(target.is_established));
        StoreClient { target, is_established, worker: Mutex::default() }
    }

    /// Returns a client with a worker of its own, whose steps do not wait for those of this one.
    pub fn another(&self, timeout: Duration) -> StoreClient {
        let target = Target { timeout, ..self.target.clone() };
        StoreClient { target, is_established: self.is_established.clone(), worker: Mutex::default() }
    }

    /// Records that the store has backups, and returns whether that is new.
    pub fn establish(&self) -> bool {
        !self.is_established.swap(true, Ordering::Relaxed)
    }

    pub async fn call<T: DeserializeOwned>(&self, step: Step) -> Result<T, Failure> {
        self.call_with(step, &[]).await
    }

    async fn call_with<T: DeserializeOwned>(&self, step: Step, content: &[u8]) -> Result<T, Failure> {
        let target = Target { is_established: self.is_established.load(Ordering::Relaxed), ..self.target.clone() };
        self.worker.lock().await.call(&target, step, content).await
    }
}

impl ArchiveStore for StoreClient {
    type Error = Failure;

    async fn newest_backup(&self) -> Result<Option<Position>, Failure> {
        self.call(Step::NewestBackup).await
    }

    async fn list(&self, from: u64) -> Result<Vec<SegmentName>, Failure> {
        self.call(Step::ListSegments { from }).await
    }

    async fn get(&self, name: SegmentName) -> Result<Option<Bytes>, Failure> {
        let encoded: Option<String> = self.call(Step::GetSegment { name }).await?;
        let decoded = encoded.map(|encoded| BASE64.decode(encoded.as_bytes())).transpose();
        Ok(decoded.map_err(|error| Failure::failed(format!("the backup worker: {error}")))?.map(Bytes::from))
    }

    async fn put(&self, name: SegmentName, content: Bytes) -> Result<(), Failure> {
        self.call_with(Step::PutSegment { name }, &content).await
    }
}
