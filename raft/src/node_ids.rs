//! The ids of nodes, and their records in the membership.
//!
//! A node id is the log index of an entry that was written for this purpose. So no other node ever gets it, not even
//! after a restore, and it is exact in every JSON reader. A retry from the same data directory gets the same id. Members
//! join as learners, and the leader makes them voters when they have caught up, as the [`plan`](crate::membership_plan)
//! allows.

use crate::response::JoinRequest;
use crate::types::{NodeId, NodeRecord};

/// Number of bits of a node id that hold the log index. Earlier releases put the lineage above them.
const INDEX_BITS: u32 = 48;

/// Returns whether a node's id was given by an entry before the one at `index`.
pub fn was_given_before(id: NodeId, index: u64) -> bool {
    id & ((1 << INDEX_BITS) - 1) < index
}

/// Makes the record of a joining node.
pub fn record(request: &JoinRequest) -> NodeRecord {
    NodeRecord {
        peer_addr: request.peer_addr.clone(),
        http_addr: request.http_addr.clone(),
        instance: request.instance,
        intent: request.intent,
    }
}
