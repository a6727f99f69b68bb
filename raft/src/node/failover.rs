//! Fast failover: a follower starts an election on evidence that its leader is gone, before its election timeout.
//!
//! When a connection of the leader closes, or the leader falls silent, the follower probes it. The probe needs neither
//! the leader's disk nor its Raft task, and every build responds to it. If the connection is refused, or no response
//! comes, the follower suspects the leader: it drops the leader's lease, and requests pre-votes.
//!
//! A voter grants a pre-vote only once it has dropped the lease on its own evidence, or the lease has expired. So an
//! election needs a quorum that has lost the leader, and one bad link deposes nobody. Safety does not depend on any of
//! this, because reads use no lease. Whatever is missed here is left to openraft's election timeout.

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::planted::{Bug, at_work};
use openraft::raft::{TransferLeaderRequest, VoteResponse};
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;
use openraft_rt::WatchReceiver as _;

use super::core::Core;
use crate::failure_detector::Contact;
use crate::network::LinkError;
use crate::network::message::method;
use crate::session::{Lane, RequestError};
use crate::types::{LogId, NodeId, NodeRecord, TypeConfig, Vote};

/// A probe waits this many times the longest recent delay, in addition to its minimum. So the detector gets more patient
/// on a slow network or a busy machine, and a follower that was itself stalled has no evidence.
const DELAYS_TOLERATED: u32 = 4;

/// Why a follower suspects its leader.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Evidence {
    /// The leader's address refuses connections.
    Refused,
    /// The leader sends nothing, and does not respond to a probe.
    Silent,
}

impl Evidence {
    pub const ALL: [Evidence; 2] = [Evidence::Refused, Evidence::Silent];

    /// Returns the name in logs and metrics.
    pub fn name(self) -> &'static str {
        match self {
            Evidence::Refused => "refused",
            Evidence::Silent => "silent",
        }
    }
}

/// Watches the leader until the node stops.
pub(super) async fn watch(core: Arc<Core>) {
    let watching = async {
        loop {
            let (contact, record) = core.doubtful_leader().await;
            if let Some(evidence) = core.probe(contact, &record).await
                && !at_work(Bug::IgnoreEvidence)
                && core.detector.suspect(contact, TypeConfig::now())
            {
                let (leader, evidence) = (contact.leader(), evidence.name());
                tracing::info!(leader, evidence, "the leader is unreachable; requesting pre-votes");
                metrics::counter!("holdfast_leader_suspicions_total", "evidence" => evidence).increment(1);
                core.campaign(contact).await;
            }
        }
    };
    tokio::select! {
        biased;
        () = core.stop.wait() => {}
        () = watching => {}
    }
}

impl Core {
    /// Waits until the leader closes a connection or falls silent, and returns its last append and its record.
    async fn doubtful_leader(&self) -> (Contact, NodeRecord) {
        let silence = self.settings.leader_silence();
        let mut due = TypeConfig::now() + silence;
        loop {
            let is_disconnected = tokio::select! {
                biased;
                () = self.detector.disconnected() => true,
                () = self.sleep_measured(due) => false,
            };
            let now = TypeConfig::now();
            due = match self.followed() {
                Some((contact, record)) if is_disconnected || now >= contact.at + silence => return (contact, record),
                Some((contact, _)) => contact.at + silence,
                None => now + silence,
            };
        }
    }

    /// Returns the last append and the record of the leader, if this node is a voter that follows and trusts it.
    fn followed(&self) -> Option<(Contact, NodeRecord)> {
        let contact = self.detector.trusted().filter(|_| self.check_running().is_ok())?;
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        // The metrics may not show a new leader yet.
        let is_current = metrics.vote.leader_id.term <= contact.vote.leader_id.term;
        let is_voter = membership.voter_ids().any(|id| id == self.node_id());
        membership
            .get_node(&contact.leader())
            .filter(|_| is_current && is_voter)
            .map(|record| (contact, record.clone()))
    }

    /// Sleeps, and records how late this node wakes up.
    async fn sleep_measured(&self, until: InstantOf<TypeConfig>) {
        TypeConfig::sleep_until(until).await;
        let now = TypeConfig::now();
        self.detector.note_delay(self.node_id(), now - until, now);
    }

    /// Probes the leader, and returns the evidence against it, if there is any.
    async fn probe(&self, contact: Contact, record: &NodeRecord) -> Option<Evidence> {
        let (leader, sent, timeout) = (contact.leader(), TypeConfig::now(), self.settings.election_max() * 2);
        let request = || self.links.call(leader, record, Lane::Control, method::CLOCK, &[], timeout);
        let response = async {
            match request().await {
                // The end of an old connection proves nothing. The second request opens a new one.
                Err(LinkError::Call(RequestError::NotSent | RequestError::Lost)) => request().await,
                response => response,
            }
        };
        let response = tokio::select! {
            biased;
            response = response => response,
            () = self.probe_timeout(leader, sent.max(contact.at + self.settings.leader_silence())) => {
                return Some(Evidence::Silent);
            }
        };
        if response.is_ok() {
            let now = TypeConfig::now();
            self.detector.note_delay(leader, now - sent, now);
        }
        response.is_err_and(|error| error.refuses_connections()).then_some(Evidence::Refused)
    }

    /// Resolves when a response of `leader` is overdue, counted from `start`. It never does without a measured round
    /// trip. It sleeps in short steps, so that a stall of this node extends the timeout.
    async fn probe_timeout(&self, leader: NodeId, start: InstantOf<TypeConfig>) {
        let minimum = self.settings.probe_timeout_min();
        loop {
            let now = TypeConfig::now();
            let lateness = self.detector.delay(self.node_id(), now).unwrap_or_default();
            let delay = self.detector.delay(leader, now).map(|round_trip| round_trip.max(lateness));
            if delay.is_some_and(|delay| now >= start + minimum + delay * DELAYS_TOLERATED) {
                return;
            }
            self.sleep_measured(now + minimum / 10).await;
        }
    }

    /// Drops the leader's lease, and requests pre-votes until the vote changes, the leader is heard again, or the election
    /// timeout has taken over.
    async fn campaign(&self, contact: Contact) {
        self.pace_campaigns();
        // A transfer to the leader itself ends its lease here, and starts nothing.
        let to = if at_work(Bug::ElectWithoutQuorum) { self.node_id() } else { contact.leader() };
        if self.raft.handle_transfer_leader(TransferLeaderRequest::new(contact.vote, to, None)).await.is_err() {
            return;
        }
        let interval = self.settings.pre_vote_interval();
        let (rank, round_trip) = self.rank_among_survivors(contact.leader());
        // The request of a voter with a lower id arrives before this one sends its own.
        let stagger = (interval / 2 + round_trip).min(self.settings.leader_silence());
        TypeConfig::sleep(stagger * rank).await;
        while self.is_campaigning() && self.still_has_vote(contact.vote).await {
            let has_yielded = self.detector.has_yielded(interval + stagger * 2, TypeConfig::now());
            if !has_yielded && !self.links.elections.abstains() && self.raft.trigger().elect(true).await.is_err() {
                return;
            }
            TypeConfig::sleep(interval).await;
        }
    }

    /// Returns how many voters other than `leader` have a lower id than this node, and the longest round trip to them.
    fn rank_among_survivors(&self, leader: NodeId) -> (u32, Duration) {
        let lower: Vec<NodeId> = self.raft.voter_ids().filter(|id| *id != leader && *id < self.node_id()).collect();
        let round_trip = lower.iter().filter_map(|id| self.detector.delay(*id, TypeConfig::now())).max();
        (lower.len() as u32, round_trip.unwrap_or_default())
    }

    fn is_campaigning(&self) -> bool {
        self.detector.suspected_at().is_some_and(|since| TypeConfig::now() < since + self.settings.election_max() * 2)
    }

    /// Queries the Raft task, because its metrics lag while it syncs a vote. A pre-vote would disturb that election.
    async fn still_has_vote(&self, vote: Vote) -> bool {
        self.raft.with_raft_state(move |state| *state.vote_ref() == vote).await.unwrap_or(false)
    }

    /// Returns whether a pre-vote that openraft would grant is granted. `last_log_id` is the candidate's.
    ///
    /// A leader that was suspected wrongly has its lease again, although openraft keeps it dropped for the whole term.
    /// Otherwise two bad links at different times would add up to a quorum. And of two campaigning voters with equal
    /// logs only the lower id gets the other's pre-vote, so that they do not split the vote. A voter that still lets
    /// the others go first does not insist on its lower id.
    pub(super) fn confirms_pre_vote(
        &self,
        candidate: NodeId,
        last_log_id: Option<LogId>,
        own: &VoteResponse<TypeConfig>,
    ) -> bool {
        let now = TypeConfig::now();
        if self.detector.has_renewed_lease(own.vote, self.settings.election_max(), now) {
            return false;
        }
        if self.links.awaited_winner().is_some_and(|winner| winner != candidate) {
            return false;
        }
        if own.vote.committed && self.is_campaigning() {
            if last_log_id == own.last_log_id && candidate > self.node_id() && !self.links.elections.abstains() {
                return false;
            }
            self.detector.note_yield(now);
        }
        true
    }
}
