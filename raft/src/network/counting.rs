//! One member is one process: decides whose votes and acknowledgements count.
//!
//! A copy of a data directory has the member's identity, and nobody can tell a node that has moved from a copy whose
//! original runs behind a partition. Raft needs any two quorums to share a *process*, so the two must not both count.
//! A process is identified by its peer address, at which only one can be reached.
//!
//! A node holds a process *confirmed* if both its newest and its committed membership record that address. Votes and
//! acknowledgements are responses, so the node that counts them has dialled the address itself. It passes a response
//! on to openraft only
//!
//! 1. if the responder and the node itself are confirmed, or
//! 2. once every other voter has given the same vote or acknowledgement, and a leader has synced the entry itself.
//!
//! So a quorum is a majority of confirmed processes, or all voters. Let the entry `m` move a member from the process
//! `old` to `new`. A node counts `old` while it lacks `m`, neither while it has `m` uncommitted, and `new` afterwards.
//!
//! - A quorum of all voters shares a process with every other quorum, because a majority contains a member that was
//!   not copied. This lets a cluster continue after most of its nodes have moved.
//! - `m` is committed by a majority without the member, or by all voters. Every majority with `old` shares a process
//!   with that quorum. That process has `m`: it votes for no candidate that lacks `m`, and follows no earlier leader.
//! - `new` counts in a majority only after that. By then no node that counts `old` can get a quorum, and every leader
//!   has the entries that `old` helped to commit.
//!
//! The argument needs that fewer than half of the voters run twice, and that two processes never have one address.
//! An operator can confirm an address in the place of the log, and then vouches that the earlier process has stopped.

use std::sync::Arc;
use std::time::Duration;

use bytes::BytesMut;
use futures_util::future::try_join_all;
use holdfast_ledger::planted::{Bug, at_work};
use openraft::metrics::RaftServerMetrics;
use openraft::type_config::TypeConfigExt;
use openraft_rt::WatchReceiver as _;

use super::Links;
use super::message::{self, AppendReply, VoteReply, method};
use crate::format;
use crate::session::{Lane, Session};
use crate::types::{LogId, NodeId, NodeRecord, StoredMembership, TypeConfig, Vote};

/// Interval at which a voter is asked again for an entry that is still on its way there.
const RETRY_INTERVAL: Duration = Duration::from_millis(20);

/// What a response says.
#[derive(Clone, Copy)]
pub(super) enum Promise<'a> {
    /// The voter grants this request for a vote or a pre-vote.
    Grants { method: u8, request: &'a [u8] },
    /// The member follows this leader, and has stored its log up to `stored`.
    Follows { leader: Vote, stored: Option<LogId> },
}

/// Why a response does not count.
#[derive(Debug, thiserror::Error)]
pub(super) enum Uncounted {
    #[error("node {0} has moved away from the address that responded")]
    Left(NodeId),
    #[error("a node has moved, so all voters must agree, and node {0} does not")]
    NotUnanimous(NodeId),
}

impl Links {
    /// Returns whether the process at `addr` is confirmed as the member `id`. Only a voter's process has to be.
    pub fn is_confirmed(&self, id: NodeId, addr: &str) -> bool {
        let Some(raft) = self.raft.get().filter(|_| !at_work(Bug::CountAnyProcess)) else { return true };
        let metrics = raft.server_metrics();
        let metrics = metrics.borrow_watched();
        let (newest, committed) = (&*metrics.membership_config, &*metrics.committed_membership_config);
        let committed = if at_work(Bug::CountUncommittedMove) { newest } else { committed };
        is_confirmed_by_log(newest, committed, id, addr) || self.moved.is_vouched(id, addr, addr_in(committed, id))
    }

    /// Returns whether this process is confirmed as its member.
    pub fn is_self_confirmed(&self) -> bool {
        self.is_confirmed(self.member_id.node_id, &self.record.peer_addr)
    }

    /// Returns whether the member `id` is no longer looked for at `addr`.
    pub(super) fn has_left(&self, id: NodeId, addr: &str) -> bool {
        self.recorded_addr(id).is_some_and(|recorded| recorded != addr)
            && self.moved.addr_of(id).is_none_or(|moved| moved != addr)
            && !at_work(Bug::CountAnyProcess)
    }

    /// Waits until openraft's metrics are as new as `is_current` demands. They lag behind the requests that it sends,
    /// and [`count`](Links::count) must not judge a response by an older membership than its request had.
    pub(super) async fn metrics_reach(&self, is_current: impl Fn(&RaftServerMetrics<TypeConfig>) -> bool + Send) {
        let Some(raft) = self.raft.get() else { return };
        // If the Raft task has ended, nothing is counted any more.
        let _ = raft.server_metrics().wait_until(is_current).await;
    }

    /// Resolves once a response of the member `from` on `session` counts. Waits at most `timeout` for other voters.
    pub(super) async fn count(
        self: &Arc<Self>,
        from: NodeId,
        session: &Session,
        promise: Promise<'_>,
        timeout: Duration,
    ) -> Result<(), Uncounted> {
        if self.is_confirmed(from, session.addr()) && self.is_self_confirmed() {
            return Ok(());
        }
        if self.has_left(from, session.addr()) {
            session.close();
            return Err(Uncounted::Left(from));
        }
        let others = self.other_voters().into_iter().filter(|(id, _)| *id != from);
        let agreements = others.map(|(id, record)| async move {
            let agrees = TypeConfig::timeout(timeout, self.agrees(id, &record, promise, timeout)).await;
            if matches!(agrees, Ok(Some(true))) { Ok(()) } else { Err(Uncounted::NotUnanimous(id)) }
        });
        try_join_all(agreements).await?;
        match promise {
            Promise::Follows { stored: Some(entry), .. } if !at_work(Bug::CountWithoutOwnDisk) => {
                self.await_own_sync(entry, timeout).await
            }
            _ => Ok(()),
        }
    }

    /// Waits until this leader has synced an entry. It sends entries while it writes them, and may restart without them.
    async fn await_own_sync(&self, entry: LogId, timeout: Duration) -> Result<(), Uncounted> {
        match TypeConfig::timeout(timeout, self.synced(entry.index())).await {
            Ok(Some(())) => Ok(()),
            _ => Err(Uncounted::NotUnanimous(self.member_id.node_id)),
        }
    }

    /// Returns whether a voter makes the same promise; `None` without a readable response.
    async fn agrees(
        self: &Arc<Self>,
        id: NodeId,
        record: &NodeRecord,
        promise: Promise<'_>,
        timeout: Duration,
    ) -> Option<bool> {
        let (leader, stored) = match promise {
            Promise::Grants { method, request } => {
                let response = self.call(id, record, Lane::Control, method, request, timeout).await.ok()?;
                return Some(format::decode::<VoteReply>(&response).ok()?.granted);
            }
            Promise::Follows { leader, stored } => (leader, stored),
        };
        let lane = if stored.is_some() { Lane::Log } else { Lane::Control };
        let mut request = BytesMut::new();
        message::put_append(&mut request, &leader, stored, None, &[]);
        loop {
            let response = self.call(id, record, lane, method::APPEND, &request, timeout).await.ok()?;
            match message::decode_appended(response).ok()? {
                AppendReply::Conflict => TypeConfig::sleep(RETRY_INTERVAL).await,
                response => return Some(matches!(response, AppendReply::Success)),
            }
        }
    }
}

fn is_confirmed_by_log(newest: &StoredMembership, committed: &StoredMembership, id: NodeId, addr: &str) -> bool {
    let votes = |stored: &StoredMembership| stored.membership().voter_ids().any(|voter| voter == id);
    let is_recorded = [newest, committed].iter().all(|stored| addr_in(stored, id).is_none_or(|it| it == addr));
    is_recorded || !votes(newest) && !votes(committed)
}

fn addr_in(stored: &StoredMembership, id: NodeId) -> Option<&str> {
    stored.membership().get_node(&id).map(|record| record.peer_addr.as_str())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use openraft::Membership;

    use super::*;

    /// Returns a membership of the nodes 1 and 2, which are at the address `old`.
    fn with_voters(sets: &[&[NodeId]]) -> StoredMembership {
        let nodes = [1, 2].map(|id| (id, NodeRecord { peer_addr: "old".into(), ..NodeRecord::default() }));
        let sets = sets.iter().map(|voters| voters.iter().copied().collect()).collect();
        StoredMembership::new(None, Membership::new(sets, BTreeMap::from(nodes)).expect("valid"))
    }

    #[test]
    fn a_process_must_be_confirmed_from_the_start_of_its_promotion_to_the_end_of_its_demotion() {
        let (learner, joint) = (with_voters(&[&[1]]), with_voters(&[&[1], &[1, 2]]));
        assert!(is_confirmed_by_log(&learner, &learner, 2, "new"));
        for (newest, committed) in [(&joint, &learner), (&learner, &joint)] {
            assert!(is_confirmed_by_log(newest, committed, 2, "old"));
            assert!(!is_confirmed_by_log(newest, committed, 2, "new"));
        }
    }
}
