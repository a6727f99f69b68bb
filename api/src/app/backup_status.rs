//! What a node with a schedule of backups has seen in their store, for the operators' checklist.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use super::store_contact::StoreContact;

/// A backup counts as recent for at least this long, because writing and finding one take time.
const RECENT_MIN: Duration = Duration::from_secs(600);

/// The last backup that this node has seen.
#[derive(Debug)]
pub struct BackupStatus {
    interval: Duration,
    /// 0 until one was seen.
    written_ms: AtomicU64,
    pub contact: StoreContact,
}

impl BackupStatus {
    pub fn new(interval: Duration) -> BackupStatus {
        BackupStatus { interval, written_ms: AtomicU64::new(0), contact: StoreContact::default() }
    }

    /// Records the time at which the store's newest backup was written.
    pub fn observe(&self, written_ms: u64) {
        self.written_ms.store(written_ms, Ordering::Relaxed);
    }

    pub fn last_ms(&self) -> Option<u64> {
        Some(self.written_ms.load(Ordering::Relaxed)).filter(|ms| *ms > 0)
    }

    /// Returns whether at most one scheduled backup has been missed.
    pub fn is_recent(&self, now_ms: u64) -> bool {
        let allowed = self.interval.saturating_mul(2).max(RECENT_MIN);
        self.last_ms().is_some_and(|ms| Duration::from_millis(now_ms.saturating_sub(ms)) <= allowed)
    }
}
