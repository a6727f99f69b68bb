//! The floor of each peer: how far its durable data reaches, as it has acknowledged to this node.
//!
//! A restarted node must still have everything that it has acknowledged. If not, its disk went back, because of a
//! restored image or a sync that lied. Such a node may vote twice, or make a leader believe in lost entries. So each
//! peer's floor is remembered here, and the handshake rejects a peer that has less. Only acknowledgements raise a
//! floor: the votes in the peer's responses, and acknowledged entries that are committed. Other entries may still be
//! truncated.
//!
//! Floors do not outlive this process. A restarted node learns them again.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};

use crate::format::{LogIdRecord, VoteRecord};
use crate::session::Floor;
use crate::types::{LogId, NodeId};

/// The floors of all peers.
#[derive(Debug, Default)]
pub struct Floors {
    floors: Mutex<BTreeMap<NodeId, Floor>>,
    /// The last entry that each peer has acknowledged, committed or not, and the term in which this node sent it.
    matched: Mutex<BTreeMap<NodeId, (u64, Option<LogId>)>>,
}

impl Floors {
    /// Records that `peer` has stored this vote, because its response contained it.
    pub fn voted(&self, peer: NodeId, vote: VoteRecord) {
        let mut floors = self.lock();
        let floor = floors.entry(peer).or_default();
        floor.term = floor.term.max(vote.term);
    }

    /// Records that `peer` acknowledged everything up to `acknowledged`, of which everything up to `committed` is
    /// permanent.
    pub fn acknowledged(&self, peer: NodeId, acknowledged: Option<LogId>, committed: Option<LogId>) {
        let sure = acknowledged.map(LogIdRecord::from).min(committed.map(LogIdRecord::from));
        let mut floors = self.lock();
        let floor = floors.entry(peer).or_default();
        floor.log_id = floor.log_id.max(sure);
    }

    /// Records that `peer` acknowledged everything up to `last` while this node led in `term`.
    pub fn note_matched(&self, peer: NodeId, term: u64, last: Option<LogId>) {
        let mut matched = self.matched.lock().expect("no holder of the floors panics");
        let known = matched.entry(peer).or_default();
        *known = (*known).max((term, last));
    }

    /// Returns the last entry that `peer` acknowledged in `term`. Within one term, no such entry is truncated.
    pub fn matched(&self, peer: NodeId, term: u64) -> Option<LogId> {
        let matched = self.matched.lock().expect("no holder of the floors panics");
        matched.get(&peer).filter(|(of, _)| *of == term).and_then(|(_, last)| *last)
    }

    /// Returns the minimum that `peer` must have from now on.
    pub fn of(&self, peer: NodeId) -> Floor {
        self.lock().get(&peer).copied().unwrap_or_default()
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<NodeId, Floor>> {
        self.floors.lock().expect("no holder of the floors panics")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::DurableExtent;

    fn reach(term: u64, index: u64) -> DurableExtent {
        DurableExtent {
            vote: Some(VoteRecord { term, node: 1, committed: true }),
            last_log_id: Some(LogIdRecord { term, index }),
        }
    }

    #[test]
    fn a_peer_may_come_forward_but_not_go_back() {
        let floors = Floors::default();
        assert_eq!(floors.of(2).missed_by(&DurableExtent::default()), None, "nothing is known of it");
        floors.voted(2, VoteRecord { term: 4, node: 1, committed: true });
        floors.acknowledged(2, Some(LogId::new_term_index(4, 9)), Some(LogId::new_term_index(4, 7)));
        assert_eq!(floors.of(2).missed_by(&reach(4, 7)), None, "what was not committed may be truncated");
        assert_eq!(floors.of(2).missed_by(&reach(5, 12)), None);
        assert_eq!(floors.of(2).missed_by(&reach(4, 6)), Some("log"));
        assert_eq!(floors.of(2).missed_by(&reach(3, 9)), Some("vote"));
        assert_eq!(floors.of(2).missed_by(&DurableExtent::default()), Some("vote"));
        assert_eq!(floors.of(3).missed_by(&DurableExtent::default()), None, "another one");
    }

    #[test]
    fn floors_do_not_sink() {
        let floors = Floors::default();
        floors.acknowledged(2, Some(LogId::new_term_index(4, 9)), Some(LogId::new_term_index(4, 9)));
        floors.acknowledged(2, Some(LogId::new_term_index(4, 5)), None);
        floors.voted(2, VoteRecord { term: 1, node: 1, committed: false });
        assert_eq!(floors.of(2).missed_by(&reach(4, 8)), Some("log"));
    }
}
