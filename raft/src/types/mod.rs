//! The types that replication works with, and their names.
//!
//! The type configuration of openraft. Its serde forms are not a stable format, so [`format`](crate::format) encodes
//! everything that is stored or sent.

pub(crate) mod membership_step;

use std::fmt;

use bytes::Bytes;
use holdfast_ledger::outcome::Applied;
use serde::{Deserialize, Serialize};

/// The id of a member. The cluster gives it once, and never reuses it.
pub type NodeId = u64;

/// The record of a node in the membership.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeRecord {
    /// The address where its peers reach it, `host:port`.
    pub peer_addr: String,
    /// The address where clients reach it, `host:port`.
    pub http_addr: String,
    /// The random id of its data directory. Another directory with the same node id is rejected.
    pub instance: u128,
    /// Its intended role, while it is a learner.
    pub intent: Intent,
}

/// The intended role of a learner.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Intent {
    /// A voter, once it has caught up, while there are fewer voters than `voters_target`.
    #[default]
    Voter,
    /// A permanent learner, which serves stale reads.
    Learner,
    /// A voter in the place of this member, once that member has left.
    InPlaceOf(NodeId),
}

/// A log entry's content: an encoded [`Batch`](holdfast_ledger::command::Batch). The leader encodes it once, and every
/// node stores, sends and applies the same bytes.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Payload(pub Bytes);

impl fmt::Debug for Payload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Payload({} bytes)", self.0.len())
    }
}

impl fmt::Display for Payload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

/// The result of applying an entry: `None` for blank and membership entries.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Response(pub Option<Applied>);

openraft::declare_raft_types!(
    /// openraft, as Holdfast uses it: one leader in each term, and entries of encoded bytes.
    pub TypeConfig:
        D = Payload,
        R = Response,
        NodeId = NodeId,
        Node = NodeRecord,
        LeaderId = openraft::impls::leader_id_std::LeaderId<Self::Term, Self::NodeId>,
        MembershipEdit = membership_step::MembershipStep,
        AsyncRuntime = crate::runtime::Runtime,
);

pub type Vote = openraft::alias::VoteOf<TypeConfig>;
pub type LogId = openraft::alias::LogIdOf<TypeConfig>;
pub type Entry = openraft::alias::EntryOf<TypeConfig>;
pub type SnapshotMeta = openraft::alias::SnapshotMetaOf<TypeConfig>;
pub type StoredMembership = openraft::alias::StoredMembershipOf<TypeConfig>;
