//! The identity of a data directory: its random id and, once it has joined a cluster, its cluster and node id.
//!
//! The instance id is made when a directory is first opened, before anything else. A joining node may crash before
//! it gets the response. It then retries with the same instance id, and gets the same node id.
//!
//! A command that changes a stopped node's directory in several steps first replaces the identity with a mark,
//! [`Unfinished`]. Its last write replaces the mark with the new identity. Each is one atomic, durable write, so after a
//! crash the directory is the old node, the new one, or none. Builds that do not know the mark cannot decode the file,
//! and do not start on it either.

use std::io;

use holdfast_ledger::storage::codec;
use serde::{Deserialize, Serialize};

use crate::disk::Disk;
use crate::fault::Corruption;
use crate::format::{self, FormatError, LogIdRecord};
use crate::log_store::LogStore;
use crate::types::NodeId;

/// The file with the identity, or with the mark in its place.
pub const FILE: &str = "identity";
const CHECKSUM_BYTES: usize = 4;
/// The first byte of a mark: the newest version of the first build that writes one. The cluster may have any version.
const MARK_FORM: u8 = 10;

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

/// The mark of a command that has begun to change a directory, with all that is needed to run it again. Reading the
/// identity fails with it. It is stored, so variants are only appended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Unfinished {
    #[error("`holdfast backup restore` has not finished in this directory. Run it again")]
    Restore,
    #[error(
        "`holdfast cluster recover` has not finished in this directory, which can never be node {} of its old cluster \
         again. If the other nodes are back and have a quorum, run `holdfast cluster rejoin`. Otherwise run `holdfast \
         cluster recover` again",
        .0.former.node_id
    )]
    Recovery(Recovery),
    #[error("`holdfast cluster rejoin` has not finished in this directory. Run it again")]
    Rejoin(Rejoin),
}

/// A recovery that has begun.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recovery {
    pub instance: u128,
    /// The member that the directory was.
    pub former: MemberId,
    /// The last entry that this member had, and the index of the last that it knew to be committed.
    pub end: LogIdRecord,
    pub committed: u64,
    /// The first entry that is given up; `None` if all are kept.
    pub cut: Option<LogIdRecord>,
    /// The lineage that this attempt takes.
    pub lineage: u16,
}

/// The replacement of a directory's member by a new one, which the cluster has admitted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rejoin {
    pub instance: u128,
    pub member_id: MemberId,
    pub in_place_of: NodeId,
    /// When it began, in milliseconds since the Unix epoch. The directory for the old data is named after that.
    pub began_ms: u64,
}

impl Unfinished {
    /// Returns the mark that an error of [`Identity::read`] is about, if any.
    pub fn of(error: &io::Error) -> Option<&Unfinished> {
        error.get_ref()?.downcast_ref()
    }

    /// Reads the directory's mark. `None` also if the file cannot be read, which [`Identity::read`] reports. Blocks on
    /// the disk.
    pub fn read(disk: &dyn Disk) -> Option<Unfinished> {
        Unfinished::of(&Identity::read(disk).err()?).cloned()
    }

    /// Replaces the identity, or an earlier mark. Durable when this returns. Blocks on the disk.
    pub fn mark(&self, disk: &dyn Disk) -> io::Result<()> {
        let mut record = Vec::new();
        codec::encode_as(&mut record, MARK_FORM, self);
        store(disk, record)
    }
}

fn store(disk: &dyn Disk, mut record: Vec<u8>) -> io::Result<()> {
    record.extend_from_slice(&crc32c::crc32c(&record).to_le_bytes());
    disk.replace(FILE, &record)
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

    /// Reads the directory's identity, if it has one. Fails with [`Unfinished`] at a mark. Blocks on the disk.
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
        let identity = match codec::form(record) {
            Ok(MARK_FORM) => Err(codec::decode_as::<Unfinished>(record, MARK_FORM).map_err(FormatError::from)?),
            _ => Ok(format::decode(record)?),
        };
        if *checksum != crc32c::crc32c(record).to_le_bytes() {
            return Err(corrupt("its checksum is wrong").into());
        }
        identity.map_err(io::Error::other)
    }

    /// Stores the identity, and replaces an earlier one or a mark. Blocks on the disk.
    pub(crate) fn write(&self, disk: &dyn Disk) -> io::Result<()> {
        if self.member_id.is_some() {
            // The order matters: a directory that has a node id and no log has lost the log.
            LogStore::begin(disk)?;
        }
        store(disk, format::encode(self).to_vec())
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

    #[test]
    fn a_marked_directory_has_no_identity_for_any_build() {
        let disk = SimDisk::new(1);
        Unfinished::Restore.mark(&disk).expect("written");
        let error = Identity::open(&disk).expect_err("no identity is made");
        assert_eq!(Unfinished::of(&error), Some(&Unfinished::Restore));
        // Release 0.5.0 decodes the file like this.
        let content = disk.read(FILE).expect("reads").expect("is there");
        let released = format::decode::<Identity>(&content[..content.len() - CHECKSUM_BYTES]);
        assert_eq!(released, Err(codec::CodecError::Version { found: 10 }.into()));
    }
}
