//! Decides when apply gives up the thread that it shares with heartbeats.
//!
//! Handing a thread's tasks over costs as much as applying a small entry. So an entry begins on the shared thread, and
//! the store counts its rows. The tasks are handed over before the entry's first read from the disk, or when it has
//! touched too many rows. Nothing here changes the result of an entry.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicUsize};

use crate::engine::EngineError;
use crate::runtime;

/// Number of rows that apply reads or writes before other tasks get a turn. They take a few milliseconds.
pub const SHARED_ROWS_MAX: usize = 4_096;
/// Size of the largest entry that begins on the shared thread, in bytes. It bounds the work that touches no rows.
pub const SHARED_BYTES_MAX: usize = 64 << 10;

/// The work of the entry that is being applied. Only apply changes it, while it has the store alone.
#[derive(Debug, Default)]
pub struct Effort {
    /// Whether an entry is being applied, and has been light so far.
    is_light: AtomicBool,
    shares_thread: bool,
    rows: AtomicUsize,
}

impl Effort {
    /// Begins to count the work of an entry.
    pub fn begin(&mut self, shares_thread: bool) {
        *self = Effort { is_light: true.into(), shares_thread, rows: 0.into() };
    }

    /// Ends the entry. Returns the number of its rows, or `None` if it was heavy: too long, or in need of the disk.
    pub fn end(&mut self) -> Option<usize> {
        let Effort { is_light, rows, .. } = std::mem::take(self);
        is_light.into_inner().then_some(rows.into_inner())
    }

    /// Counts rows that are read or written.
    pub fn count(&self, rows: usize) {
        if self.is_light.load(Relaxed) {
            let rows = self.rows.load(Relaxed) + rows;
            self.rows.store(rows, Relaxed);
            if rows > SHARED_ROWS_MAX {
                self.become_heavy();
            }
        }
    }

    /// Reads from the engine. A light entry first tries the engine's memory.
    pub fn read<T>(
        &self,
        in_memory: impl FnOnce() -> Option<T>,
        from_disk: impl FnOnce() -> Result<T, EngineError>,
    ) -> Result<T, EngineError> {
        if self.is_light.load(Relaxed) {
            if let Some(found) = in_memory() {
                return Ok(found);
            }
            self.become_heavy();
        }
        from_disk()
    }

    #[cold]
    fn become_heavy(&self) {
        self.is_light.store(false, Relaxed);
        if self.shares_thread {
            runtime::hand_over();
        }
    }
}
