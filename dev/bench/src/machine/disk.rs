//! Checks that a directory is on a disk that a run can use.

use std::path::Path;

use crate::Outcome;

/// The kind of a file system that is in memory, `TMPFS_MAGIC` in Linux's `magic.h`.
const MEMORY: u32 = 0x0102_1994;

/// Rejects a directory that is in memory, because nothing in it is durable.
pub fn check(dir: &Path) -> Outcome<()> {
    let kind = rustix::fs::statfs(dir)?.f_type as u32;
    match kind == MEMORY {
        true => Err(format!("--dir {}: this directory is in memory, not on a disk", dir.display()).into()),
        false => Ok(()),
    }
}

/// Rejects a directory whose disk has less free space than a run needs. So a long run does not fail in the middle.
pub fn check_room(dir: &Path, needed_bytes: u64) -> Outcome<()> {
    let disk = rustix::fs::statvfs(dir)?;
    let free_bytes = disk.f_bavail.saturating_mul(disk.f_frsize);
    match free_bytes < needed_bytes {
        true => {
            let [free, needed] = [free_bytes, needed_bytes].map(|bytes| bytes as f64 / 1e9);
            Err(format!("--dir {}: {free:.1} GB are free, and the run may need {needed:.1} GB", dir.display()).into())
        }
        false => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_without_room_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        assert!(check_room(dir.path(), 0).is_ok());
        let rejected = check_room(dir.path(), u64::MAX).unwrap_err().to_string();
        assert!(rejected.contains("GB are free"), "{rejected}");
    }
}
