//! Checks a peer's Raft requests before openraft sees them.
//!
//! openraft trusts its peers, and panics on a request that no correct leader or candidate sends. A copy of a node, or
//! one with corrupt memory, can send such a request. It is rejected here instead.

use openraft::raft::AppendEntriesRequest;
use openraft_rt::WatchReceiver as _;

use super::core::Core;
use crate::fault::Corruption;
use crate::format::{LogIdRecord, VoteRecord};
use crate::types::{LogId, NodeId, TypeConfig};

/// What a request is compared with.
pub struct Context {
    own: NodeId,
    /// The node that the session belongs to.
    sender: NodeId,
    term: u64,
    committed: Option<LogIdRecord>,
}

/// Why no correct peer sends a request.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidRequest {
    #[error("it carries a vote that is not its sender's")]
    Vote,
    #[error("entry {0} is out of order")]
    Order(u64),
    #[error("entry {0} contradicts the committed log")]
    Committed(u64),
}

impl Core {
    /// Returns the result of a check of a leader's request. If that contradicts the committed log, this node stops: its
    /// state is of another history, and it must not serve it.
    pub(super) fn stop_if_diverged(
        &self,
        leader: NodeId,
        checked: Result<(), InvalidRequest>,
    ) -> Result<(), InvalidRequest> {
        if let Err(InvalidRequest::Committed(index)) = checked {
            self.fatal.latch(Corruption::Diverged { leader, index }.into());
        }
        checked
    }

    pub(super) fn context(&self, sender: NodeId) -> Context {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let committed = metrics.local_committed.map(LogIdRecord::from);
        Context { own: self.node_id(), sender, term: metrics.current_term, committed }
    }
}

/// Checks the vote of a leader, which is committed, or that of a candidate, which is not.
pub fn vote(context: &Context, vote: VoteRecord, leads: bool) -> Result<(), InvalidRequest> {
    let is_senders = vote.node == context.sender && vote.node != context.own && vote.committed == leads;
    if is_senders { Ok(()) } else { Err(InvalidRequest::Vote) }
}

pub fn append(context: &Context, request: &AppendEntriesRequest<TypeConfig>) -> Result<(), InvalidRequest> {
    let leader = VoteRecord::from(request.vote);
    vote(context, leader, true)?;
    let mut before = request.prev_log_id.map(LogIdRecord::from);
    before.map_or(Ok(()), |id| position(context, leader, id))?;
    for id in request.entries.iter().map(|entry| LogIdRecord::from(entry.log_id)) {
        let follows = |before: LogIdRecord| before.index.checked_add(1) == Some(id.index) && before.term <= id.term;
        if !before.map_or(id.index == 0, follows) {
            return Err(InvalidRequest::Order(id.index));
        }
        position(context, leader, id)?;
        before = Some(id);
    }
    Ok(())
}

pub fn snapshot(context: &Context, leader: VoteRecord, last: Option<LogId>) -> Result<(), InvalidRequest> {
    vote(context, leader, true)?;
    last.map_or(Ok(()), |last| position(context, leader, last.into()))
}

/// Checks that `leader` can have an entry at `id`. A deposed leader may lack committed entries: it is passed on, and
/// learns of the newer term.
fn position(context: &Context, leader: VoteRecord, id: LogIdRecord) -> Result<(), InvalidRequest> {
    let contradicts = |last: LogIdRecord| {
        id.index <= last.index && id.term > last.term || id.index >= last.index && id.term < last.term
    };
    if id.term > leader.term {
        return Err(InvalidRequest::Order(id.index));
    }
    match leader.term >= context.term && context.committed.is_some_and(contradicts) {
        true => Err(InvalidRequest::Committed(id.index)),
        false => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use openraft::EntryPayload;

    use super::*;
    use crate::types::{Entry, Vote};

    /// Checks an append of node 2 at node 1, which is in term 4 and has committed entry 10 of term 3.
    fn checked(vote: Vote, prev: (u64, u64), entries: &[(u64, u64)]) -> Result<(), InvalidRequest> {
        let context = Context { own: 1, sender: 2, term: 4, committed: Some(LogIdRecord { term: 3, index: 10 }) };
        let id = |(term, index)| LogId::new_term_index(term, index);
        let entries = entries.iter().map(|at| Entry { log_id: id(*at), payload: EntryPayload::Blank }).collect();
        append(&context, &AppendEntriesRequest { vote, prev_log_id: Some(id(prev)), entries, leader_commit: None })
    }

    #[test]
    fn appends_that_no_leader_sends_are_rejected() {
        let leader = Vote::new_committed(4, 2);
        assert_eq!(checked(leader, (2, 8), &[(3, 9), (3, 10), (4, 11)]), Ok(()));
        assert_eq!(checked(Vote::new_committed(2, 2), (2, 12), &[]), Ok(()), "a deposed leader learns the term");
        for vote in [Vote::new(4, 2), Vote::new_committed(4, 1), Vote::new_committed(4, 3)] {
            assert_eq!(checked(vote, (3, 10), &[]), Err(InvalidRequest::Vote));
        }
        assert_eq!(checked(leader, (3, 10), &[(4, 12)]), Err(InvalidRequest::Order(12)));
        assert_eq!(checked(leader, (4, 11), &[(3, 12)]), Err(InvalidRequest::Order(12)));
        assert_eq!(checked(leader, (3, 10), &[(5, 11)]), Err(InvalidRequest::Order(11)));
        assert_eq!(checked(leader, (3, 8), &[(4, 9)]), Err(InvalidRequest::Committed(9)));
        assert_eq!(checked(leader, (2, 10), &[]), Err(InvalidRequest::Committed(10)));
    }
}
