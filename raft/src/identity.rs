//! The identity of a data directory: its random id and, once it has joined a cluster, its cluster and node id.
//!
//! The instance id is made when a directory is first opened, before anything else. A joining node may crash before
//! it gets the response. It then retries with the same instance id, and gets the same node id.

use std::io;

use serde::{Deserialize, Serialize};

use crate::disk::Disk;
use crate::fault::Corruption;
use crate::format;
use crate::log_store::LogStore;
use crate::types::NodeId;

const FILE: &str = "identity";
const CHECKSUM_BYTES: usize = 4;

/// The cluster that a node belongs to, and its id there.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberId {
    pub cluster_id: u128,
    pub node_id: NodeId,
}

/// The identity that a data directory contains.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Identity {
    /// The directory's random id.
    pub instance: u128,
    /// `None` until it has bootstrapped or joined a cluster.
    pub member_id: Option<MemberId>,
}

impl Identity {
    /// Reads the directory's identity, and makes an instance id if it has none. Blocks on the disk.
    pub fn open(disk: &dyn Disk) -> io::Result<Identity> {
        if let Some(identity) = Identity::read(disk)? {
            return Ok(identity);
        }
        if LogStore::was_opened(disk)? {
            return Err(Corruption::IdentityMissing.into());
        }
        let identity = Identity { instance: rand::random(), member_id: None };
        identity.write(disk)?;
        Ok(identity)
    }

    /// Reads the directory's identity, if it has one. Blocks on the disk.
    pub fn read(disk: &dyn Disk) -> io::Result<Option<Identity>> {
        disk.read(FILE)?.map(|content| Identity::decode(&content)).transpose()
    }

    /// Stores the cluster and node id that a member has assigned, in a directory that has none yet. Blocks on the disk.
    pub fn join(self, disk: &dyn Disk, member_id: MemberId) -> io::Result<()> {
        self.settle(disk, member_id).map(|_| ())
    }

    /// Stores the cluster and node id permanently. Blocks on the disk.
    pub(crate) fn settle(self, disk: &dyn Disk, member_id: MemberId) -> io::Result<Identity> {
        assert!(self.member_id.is_none_or(|old| old == member_id), "a data directory never changes its member id");
        let identity = Identity { member_id: Some(member_id), ..self };
        if identity == self {
            return Ok(self);
        }
        identity.write(disk)?;
        Ok(identity)
    }

    /// Decodes an identity. The record comes first, so that a newer format is recognised by its version.
    fn decode(content: &[u8]) -> io::Result<Identity> {
        let corrupt = |reason: &str| Corruption::Unreadable { what: "the identity".into(), reason: reason.into() };
        let (record, checksum) =
            content.split_last_chunk::<CHECKSUM_BYTES>().ok_or_else(|| corrupt("it is too short"))?;
        let identity = format::decode(record)?;
        if *checksum != crc32c::crc32c(record).to_le_bytes() {
            return Err(corrupt("its checksum is wrong").into());
        }
        Ok(identity)
    }

    /// Stores the identity, and replaces an earlier one. Blocks on the disk.
    pub(crate) fn write(&self, disk: &dyn Disk) -> io::Result<()> {
        if self.member_id.is_some() {
            // The order matters: a directory that has a node id and no log has lost the log.
            LogStore::begin(disk)?;
        }
        let mut content = format::encode(self).to_vec();
        content.extend_from_slice(&crc32c::crc32c(&content).to_le_bytes());
        disk.replace(FILE, &content)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::SimDisk;

    #[test]
    fn a_directory_keeps_its_identity_and_corruption_is_seen() {
        let disk = SimDisk::new(1);
        let identity = Identity::open(&disk).expect("made");
        let member_id = MemberId { cluster_id: 7, node_id: 3 };
        let settled = identity.settle(&disk, member_id).expect("settled");
        assert_eq!(Identity::open(&disk).expect("read"), settled);
        assert!(LogStore::was_opened(&disk).expect("reads"), "the log is begun before the place is written");
        for byte in 0..disk.file_bytes(FILE).expect("is there") as usize {
            disk.flip_bit(FILE, byte, 0).expect("is there");
            assert!(Identity::open(&disk).is_err(), "byte {byte}");
            disk.flip_bit(FILE, byte, 0).expect("is there");
        }
    }
}
