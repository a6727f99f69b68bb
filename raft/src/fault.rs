//! Faults that stop a node: disk errors, corrupt data, and broken invariants.
//!
//! The code that meets a fault first latches it in [`Fatal`]. All later calls of the storage fail with it, so nothing
//! is acknowledged on top of it. The node's owner waits on the latch, and ends the process with one line. Only a
//! restart helps. A failed sync cannot be repeated, because the kernel may have dropped the pages.

use std::io;
use std::sync::Arc;

use holdfast_ledger::version::{Version, Versions};
use openraft_rt::{WatchReceiver as _, WatchSender as _};

use crate::runtime::{WatchReceiver, WatchSender, watch_channel};

/// Stored data that differs from the written data, found when it was opened or read. A node that finds this has lost
/// acknowledged data. It must neither vote nor serve, and joins again with an empty directory.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Corruption {
    #[error("the log ends at entry {last}, but entry {watermark} was acknowledged")]
    LogBelowWatermark { last: u64, watermark: u64 },
    #[error("the last vote is of term {term}, but a vote of term {watermark} was given")]
    VoteBelowWatermark { term: u64, watermark: u64 },
    #[error("the log has entries, but its watermark file is missing")]
    WatermarkMissing,
    #[error("the data directory belongs to a cluster, but its log is gone")]
    LogMissing,
    #[error("the state and its snapshot end at entry {held}, and the log begins after entry {purged}")]
    StateBehindLog { held: u64, purged: u64 },
    #[error("the state cannot be rebuilt, because the log does not have all of its entries: {causes}")]
    StateLost { causes: String },
    #[error("the data directory has a log, but no identity")]
    IdentityMissing,
    #[error("a peer has seen more of this data directory than it holds: its {what} went back")]
    WentBack { what: String },
    #[error(
        "its committed log contradicts that of the leader, node {leader}, at entry {index}: the cluster has had two \
         histories, and this data directory may hold acknowledged writes that the leader lacks; keep a copy of it"
    )]
    Diverged { leader: u64, index: u64 },
    #[error("entry {index} does not follow from the one before it: its checksum is {found:08x}, not {expected:08x}")]
    BrokenChain { index: u64, expected: u32, found: u32 },
    #[error("entry {index} is missing")]
    EntryMissing { index: u64 },
    #[error("{what} cannot be read: {reason}")]
    Unreadable { what: String, reason: String },
}

/// Why a node stops.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StorageFault {
    #[error("storage failed while {doing}: {reason}")]
    Storage { doing: &'static str, reason: String },
    #[error("stored data is corrupt: {0}")]
    Corruption(#[from] Corruption),
    #[error("entry {index} is in the log but cannot be decoded: {reason}")]
    Undecodable { index: u64, reason: String },
    /// The data was written by a newer build, or in a version that is no longer supported.
    #[error(
        "{what} is at version {found}, and this build knows {known}: start a build that knows it; nothing was changed"
    )]
    Version { what: String, found: Version, known: Versions },
    #[error("applying entry {index} broke an invariant: {invariant}")]
    Invariant { index: u64, invariant: String },
    /// A task that the node cannot do without has ended. The stored data is sound, so a restart helps.
    #[error("replication has failed: {0}")]
    Replication(String),
    #[error(
        "node {node_id} was started twice: the cluster has it at {other}, and this process at {own} runs on a copy of \
         its data directory; keep the one at {other}, or stop it and copy its directory again"
    )]
    StartedTwice { node_id: u64, other: String, own: String },
}

impl StorageFault {
    /// The step that fails when an entry meets a row that is missing or cannot be read.
    pub(crate) const APPLYING: &str = "applying an entry";

    /// Returns whether an entry could not be applied. A restart then leads to the same entry again.
    pub fn is_of_an_entry(&self) -> bool {
        use StorageFault::{Invariant, Storage, Undecodable};
        matches!(self, Invariant { .. } | Undecodable { .. } | Storage { doing: StorageFault::APPLYING, .. })
    }
}

impl From<StorageFault> for io::Error {
    fn from(fault: StorageFault) -> io::Error {
        io::Error::other(fault)
    }
}

impl From<Corruption> for io::Error {
    fn from(corruption: Corruption) -> io::Error {
        StorageFault::Corruption(corruption).into()
    }
}

/// A latch for the first fault. Clones share the latch.
#[derive(Clone)]
pub struct Fatal {
    sender: Arc<WatchSender<Option<StorageFault>>>,
    receiver: WatchReceiver<Option<StorageFault>>,
}

impl Default for Fatal {
    fn default() -> Fatal {
        let (sender, receiver) = watch_channel(None);
        Fatal { sender: Arc::new(sender), receiver }
    }
}

impl Fatal {
    /// Latches `fault` if it is the first, and returns the one that is latched.
    pub fn latch(&self, fault: StorageFault) -> StorageFault {
        self.sender.send_if_modified(|latched| {
            let first = latched.is_none();
            if first {
                tracing::error!(%fault, "this node stops");
                *latched = Some(fault);
            }
            first
        });
        self.latched().expect("latched above")
    }

    /// Returns the fault, once there is one.
    pub fn latched(&self) -> Option<StorageFault> {
        self.receiver.borrow_watched().clone()
    }

    /// Returns an error if a fault is latched. Every operation calls this first.
    pub fn check(&self) -> io::Result<()> {
        match self.latched() {
            Some(fault) => Err(fault.into()),
            None => Ok(()),
        }
    }

    /// Resolves when a fault is latched.
    pub async fn wait(&self) -> StorageFault {
        let mut receiver = self.receiver.clone();
        loop {
            if let Some(fault) = receiver.borrow_and_update().clone() {
                return fault;
            }
            receiver.changed().await.expect("the latch holds its own sender");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_fault_stays() {
        let fatal = Fatal::default();
        assert!(fatal.check().is_ok());
        let first = StorageFault::Corruption(Corruption::EntryMissing { index: 3 });
        assert_eq!(fatal.latch(first.clone()), first);
        assert_eq!(fatal.clone().latch(StorageFault::Corruption(Corruption::WatermarkMissing)), first);
        assert_eq!(fatal.latched(), Some(first));
        assert!(fatal.check().is_err());
    }
}
