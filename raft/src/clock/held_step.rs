//! A step of a lone voter's wall clock that it does not follow, and the file by which a restart knows of it.

use std::io;

use serde::{Deserialize, Serialize};

use crate::disk::{Disk, SharedDisk};
use crate::{format, runtime};

/// The file in the data directory. It exists only while a step is held.
const FILE: &str = "clock-step";
/// The most that a wall clock may lose in a reboot, in milliseconds. A hardware clock has whole seconds, and drifts.
const REBOOT_LOSS_MS: i64 = 60_000;

/// The two times of a lone voter that does not follow a step of its clock, in milliseconds since the Unix epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockStep {
    /// The node's own count, by which it sells.
    pub ledger_ms: u64,
    /// The machine's clock.
    pub wall_ms: u64,
}

/// A step forward of the wall clock that ledger time has not followed. All times are in milliseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldStep {
    /// The boot to which the monotonic clock belongs, if the machine tells.
    pub(super) boot_id: Option<u128>,
    /// The node's own count of time minus the monotonic clock.
    pub(super) offset_ms: i64,
    /// That count when the step was seen.
    pub(super) seen_ms: i64,
    /// The wall clock minus that count.
    pub(super) ahead_ms: i64,
}

impl HeldStep {
    /// Returns the node's own count of time after a restart, or `None` if the wall clock has been set back since.
    ///
    /// Within one boot the monotonic clock has gone on. After a reboot only the wall clock knows how long the machine
    /// was off, so the step is subtracted from it, unless that gives a time which had already passed.
    pub(super) fn count_ms(
        &self,
        boot_id: Option<u128>,
        monotonic_ms: i64,
        wall_ms: i64,
        ledger_ms: i64,
    ) -> Option<i64> {
        let passed_ms = self.seen_ms.max(ledger_ms);
        let is_same_boot = boot_id.is_some() && boot_id == self.boot_id;
        let counts = [is_same_boot.then(|| monotonic_ms + self.offset_ms), Some(wall_ms - self.ahead_ms)];
        let count_ms = counts.into_iter().flatten().find(|count_ms| count_ms + REBOOT_LOSS_MS >= passed_ms)?;
        Some(count_ms.max(passed_ms))
    }

    /// Reads the step that an earlier process has held. Blocks on the disk.
    pub fn read(disk: &dyn Disk) -> io::Result<Option<HeldStep>> {
        let Some(content) = disk.read(FILE)? else { return Ok(None) };
        let message =
            |error| format!("the file {FILE} is corrupt ({error}). Check this machine's clock, and delete it");
        format::decode(&content).map(Some).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, message(error)))
    }
}

/// Keeps the file equal to the step that is held.
pub struct HeldStepFile {
    disk: SharedDisk,
    stored: tokio::sync::Mutex<Option<HeldStep>>,
}

impl HeldStepFile {
    pub fn new(disk: SharedDisk, stored: Option<HeldStep>) -> HeldStepFile {
        HeldStepFile { disk, stored: stored.into() }
    }

    /// Writes or removes the file, if the step has changed. Durable when this returns.
    pub async fn store(&self, held: impl FnOnce() -> Option<HeldStep>) -> io::Result<()> {
        let mut stored = self.stored.lock().await;
        let held = held();
        if held == *stored {
            return Ok(());
        }
        let disk = self.disk.clone();
        runtime::blocking(move || match held {
            Some(held) => disk.replace(FILE, &format::encode(&held)),
            None => disk.remove_file(FILE),
        })
        .await?;
        *stored = held;
        Ok(())
    }
}
