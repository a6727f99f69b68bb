//! Versions in a node: those that its build knows, the one of its data directory, and the faults for those that do not
//! match.
//!
//! The cluster's version is a row of the state. In addition, a small file in the data directory contains the highest
//! version of anything in the directory. It is written before the first data of that version, and read before anything
//! else is opened. A build that does not know the version stops there, and changes nothing.

use std::io;

use holdfast_ledger::next::NEXT;
use holdfast_ledger::version::{FIRST, SERVED_MIN, Version, Versions};
use serde::{Deserialize, Serialize};

use crate::disk::Disk;
use crate::fault::{Corruption, StorageFault};
use crate::types::NodeId;

const FILE: &str = "cluster-version";

/// The name of a build, and the versions that it knows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Build {
    pub name: String,
    pub versions: Versions,
}

impl Build {
    /// Returns this build with these versions. In tests it may act as the next build.
    pub fn of(versions: Versions) -> Build {
        let plays = if versions.max > Versions::SHIPPED.max { "+next" } else { "" };
        Build { name: format!("{}{plays}", env!("CARGO_PKG_VERSION")), versions }
    }
}

/// Returns all versions that the code of this build can read, whatever build it acts as.
pub fn readable() -> Versions {
    NEXT.map_or(Versions::SHIPPED, |next| next.versions)
}

/// Returns whether the greeting between nodes contains the caller's applied index, at this version of the cluster.
pub(crate) fn greets_with_applied(version: Version) -> bool {
    NEXT.is_some_and(|next| version >= next.versions.max)
}

/// Checks that a peer's build knows the oldest version that is served. The error tells an operator what to do.
pub(crate) fn check_peer(node_id: NodeId, peer: &Build, own: Versions) -> Result<(), String> {
    // Tests make old data with builds that act as an old one.
    if peer.versions.max >= SERVED_MIN.min(own.max) {
        return Ok(());
    }
    Err(format!("node {node_id} runs {}, which does not know version {SERVED_MIN}: upgrade it", peer.name))
}

/// Returns a fault if the version `found` of `what` is not known.
pub fn check(what: &str, found: Version, known: Versions) -> Result<(), StorageFault> {
    if known.contains(found) { Ok(()) } else { Err(StorageFault::Version { what: what.to_string(), found, known }) }
}

/// Returns a fault if the directory may hold data of an unknown version. Reads one file. Blocks on the disk.
pub fn check_directory(disk: &dyn Disk, known: Versions) -> io::Result<()> {
    Ok(check("the data directory", marked(disk)?, known)?)
}

/// Returns the version that the directory has reached. Blocks on the disk.
pub fn marked(disk: &dyn Disk) -> io::Result<Version> {
    let Some(content) = disk.read(FILE)? else { return Ok(FIRST) };
    let number = String::from_utf8_lossy(&content).trim().parse();
    let damage = |_| Corruption::Unreadable { what: FILE.to_string(), reason: "it holds no number".to_string() };
    Ok(number.map_err(damage)?)
}

/// Records that the directory has reached a version. Durable when this returns. Blocks on the disk.
pub fn mark(disk: &dyn Disk, version: Version) -> io::Result<()> {
    if marked(disk)? >= version {
        return Ok(());
    }
    disk.replace(FILE, format!("{version}\n").as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::SimDisk;

    #[test]
    fn a_directory_records_its_highest_version() {
        let disk = SimDisk::new(1);
        assert_eq!(marked(&disk).expect("reads"), FIRST, "a folder without the file is of the first version");
        for (version, then) in [(1, 1), (3, 3), (2, 3)] {
            mark(&disk, version).expect("written");
            assert_eq!(marked(&disk).expect("reads"), then);
        }
        let known = Versions { min: 1, max: 2 };
        let rejected = check_directory(&disk, known).expect_err("3 is not known");
        assert!(rejected.to_string().contains("version 3"), "{rejected}");
        assert!(check_directory(&disk, Versions { min: 1, max: 3 }).is_ok());
        disk.replace(FILE, b"many").expect("written");
        assert!(check_directory(&disk, known).is_err());
    }
}
