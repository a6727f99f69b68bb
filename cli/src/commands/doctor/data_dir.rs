//! Checks whether the data directory can be written, its kind of disk, its free space, and whether its key and its
//! identity can be read.

use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use holdfast_raft::disk;
use holdfast_raft::identity::Identity;
use rustix::fs::{Access, access, statfs, statvfs};

use super::finding::Finding;
use crate::data_dir;
use crate::data_dir::offline;
use crate::failure::{ErrorCode, Exit};

const DISK: &str = "disk";
const SPACE: &str = "disk space";
/// The name of the check in `doctor --json`, on which scripts rely.
const DATA_DIR: &str = "data folder";
const KEY: &str = "signing key";
const IDENTITY: &str = "identity";
/// With less free space, in bytes, a node soon cannot write.
const SPACE_BAD: u64 = 256 << 20;
const SPACE_LOW: u64 = 5 << 30;
/// File systems that lose or delay synced data: their number in Linux's `magic.h`, and the reason.
const BAD_PLACES: [(u32, &str); 8] = [
    (0x0102_1994, "memory (tmpfs): everything is gone after a restart"),
    (0x8584_58f6, "memory (ramfs): everything is gone after a restart"),
    (0x794c_7630, "the container's own layer (overlay): it is deleted with the container"),
    (0x0000_6969, "a network disk (NFS): syncs are slow and locks may be lost"),
    (0xff53_4d42, "a network disk (CIFS): syncs are slow and locks may be lost"),
    (0xfe53_4d42, "a network disk (SMB): syncs are slow and locks may be lost"),
    (0x6573_5546, "a user-space file system (FUSE): durability depends on its implementation"),
    (0x0102_1997, "a directory of the host (9p): durability depends on the host"),
];

/// Returns whether a node is running on the directory.
pub fn is_used(data: &Path) -> bool {
    data_dir::is_used(data).unwrap_or(false)
}

pub fn check(data: &Path, runs: bool) -> Vec<Finding> {
    // A missing directory will inherit its parent's file system and permissions.
    let Some(there) = data
        .ancestors()
        .map(|path| if path.as_os_str().is_empty() { Path::new(".") } else { path })
        .find(|path| path.exists())
    else {
        return vec![Finding::bad(
            DATA_DIR,
            Exit::CannotStart,
            format!("{}: no such path", data.display()),
            "choose another --data",
        )];
    };
    let mut findings = vec![writable(data, there, runs)];
    findings.extend(disk_below(there));
    findings.push(key(data));
    findings.extend(identity(data));
    findings
}

fn writable(data: &Path, there: &Path, runs: bool) -> Finding {
    let name = data.display();
    if runs {
        return Finding::good(DATA_DIR, format!("{name}: a node is running on it"));
    }
    if !there.is_dir() {
        return Finding::bad(
            DATA_DIR,
            Exit::CannotStart,
            format!("{} is not a directory", there.display()),
            "choose another --data",
        );
    }
    match access(there, Access::WRITE_OK | Access::EXEC_OK) {
        Ok(()) if there == data => Finding::good(DATA_DIR, name.to_string()),
        Ok(()) => Finding::good(DATA_DIR, format!("{name}: it will be created")),
        Err(error) => Finding::bad(
            DATA_DIR,
            Exit::CannotStart,
            format!("{}: {error}", there.display()),
            "give it to the user that runs the node: chown -R USER",
        ),
    }
}

fn disk_below(there: &Path) -> Vec<Finding> {
    let mut findings = Vec::new();
    if let Ok(disk) = statfs(there) {
        let kind = disk.f_type as u32;
        findings.push(match BAD_PLACES.iter().find(|(bad, _)| *bad == kind) {
            Some((_, why)) => Finding::warning(DISK, *why, "put --data on a disk of this machine, or on a volume"),
            None => Finding::good(DISK, "a local disk"),
        });
    }
    if let Ok(disk) = statvfs(there) {
        let free = disk.f_bavail.saturating_mul(disk.f_frsize);
        let found = format!("{:.1} GiB free", free as f64 / f64::from(1 << 30));
        let mend = "free some space, or move the directory to a larger disk";
        findings.push(match free {
            0..SPACE_BAD => Finding::bad(SPACE, Exit::CannotStart, found, mend),
            SPACE_BAD..SPACE_LOW => Finding::warning(SPACE, found, mend),
            _ => Finding::good(SPACE, found),
        });
    }
    findings
}

/// Returns why a node would not start with the directory's identity.
fn identity(data: &Path) -> Option<Finding> {
    if !data.is_dir() {
        return None;
    }
    let read = disk::FsDisk::open(data).and_then(|disk| Identity::read(&disk));
    let failure = offline::unreadable(data, &read.err()?);
    let mend = match failure.exit {
        _ if failure.code == ErrorCode::Unfinished => "finish that command before you start the node",
        Exit::Newer => "start a build that knows it",
        Exit::Damaged => "give the node a new id: `holdfast cluster rejoin`",
        _ => "let the node's user read it",
    };
    Some(Finding::failed(IDENTITY, &failure, mend))
}

fn key(data: &Path) -> Finding {
    let path = data.join(data_dir::KEY);
    match data_dir::existing_seed(&path) {
        Err(failure) => Finding::failed(
            KEY,
            &failure,
            "let the node's user read it; if it is corrupt, remove it: users sign in again",
        ),
        Ok(None) => Finding::good(KEY, "it will be created"),
        Ok(Some(_)) => {
            let mode = path.metadata().map_or(0, |metadata| metadata.permissions().mode() & 0o777);
            match mode & 0o077 {
                0 => Finding::good(KEY, "readable by its owner alone"),
                _ => Finding::warning(
                    KEY,
                    format!("others may read it: mode {mode:o}"),
                    format!("chmod 600 {}, then `holdfast keys rotate --now`", path.display()),
                ),
            }
        }
    }
}
