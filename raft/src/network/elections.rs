//! Elections on slow disks.
//!
//! Storing a vote takes three syncs. openraft waits half an election timeout for a vote, and a voter's own timer runs
//! out while it stores one. On slow disks every term would fail. Three rules prevent that. None applies while votes
//! are stored quickly and elections succeed.
//!
//! - **A candidate canvasses.** If its own vote is slow to store, or the last term has failed, it sends its request
//!   ahead of openraft, and holds openraft back until a quorum has stored the vote. openraft's own request then finds
//!   it stored, and is granted at once. Only that request is counted, so safety does not depend on the canvass.
//! - **A node that was slow to store a vote keeps quiet** for twice that time: it neither requests nor grants
//!   pre-votes, so that the winner can store its first entry.
//! - **A slow winner leads at once.** A leader falls silent unless a quorum responds within its lease. That is too
//!   short for the winner and then a voter to store the result, so the winner does not wait for its own disk.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};
use holdfast_ledger::planted::{Bug, at_work};
use openraft::OptionalSend;
use openraft::raft::VoteRequest;
use openraft::storage::{IOFlushed, LogState, RaftLogStorage};
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;
use openraft_rt::WatchReceiver as _;
use tokio::sync::Notify;

use super::Links;
use super::message::{VoteMessage, VoteReply, method};
use crate::format::{self, LogIdRecord};
use crate::log_store::LogStore;
use crate::session::Lane;
use crate::types::{Entry, LogId, NodeId, TypeConfig, Vote};
use crate::witness::{self, Step};

/// The longest canvass and the longest quiet, in election timeouts.
const WAIT_ELECTIONS_MAX: u32 = 8;
/// Number of failed terms in a row from which they are reported.
const FAILED_TERMS_REPORTED: u32 = 2;

/// What a node remembers of the recent elections.
#[derive(Default)]
pub struct Elections {
    state: Mutex<State>,
    /// The highest term in which a peer has campaigned or led.
    rival_term: AtomicU64,
    rival: Notify,
}

#[derive(Default)]
struct State {
    /// Number of votes that were stored since the last leader was known.
    votes_without_leader: u32,
    /// The time that storing the last of them took.
    stored_in: Duration,
    /// How each voter has responded in this node's last candidacy.
    responses: BTreeMap<NodeId, String>,
    /// The last vote, and the end of the quiet after it.
    quiet: Option<(Vote, InstantOf<TypeConfig>)>,
    /// This node does not campaign until then, or until it knows another leader.
    abstains_until: Option<InstantOf<TypeConfig>>,
    /// The term of the last leader that has transferred leadership.
    transferred_term: Option<u64>,
}

impl Elections {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no holder of the elections panics")
    }

    /// Records that a peer campaigns or leads in `term`. That ends a canvass of this term or an earlier one, because
    /// the peer waits for the Raft task.
    pub fn note_rival(&self, term: u64) {
        if self.rival_term.fetch_max(term, Ordering::Relaxed) < term {
            self.rival.notify_one();
        }
    }

    async fn rivalled(&self, term: u64) {
        while self.rival_term.load(Ordering::Relaxed) < term {
            self.rival.notified().await;
        }
    }

    /// Records that the leader of `term` transfers leadership.
    pub fn note_transfer(&self, term: u64) {
        self.state().transferred_term = Some(term);
    }

    /// Keeps this node from campaigning for `duration`, or until it knows another leader.
    pub fn abstain(&self, duration: Duration) {
        self.state().abstains_until = Some(TypeConfig::now() + duration);
    }

    pub(super) fn abstains(&self) -> bool {
        self.state().abstains_until.is_some_and(|until| TypeConfig::now() < until)
    }

    /// Records how a voter has responded to this node's request for its vote.
    pub(super) fn note_response(&self, voter: NodeId, response: String) {
        self.state().responses.insert(voter, response);
    }

    /// Describes the terms that have failed in a row, if there are several.
    pub fn failures(&self) -> Option<String> {
        let state = self.state();
        // The term of the last vote may still succeed.
        let failed = state.votes_without_leader.saturating_sub(1);
        let responses: String =
            state.responses.iter().map(|(id, response)| format!("; node {id} {response}")).collect();
        let stored_ms = state.stored_in.as_millis();
        (failed >= FAILED_TERMS_REPORTED).then(|| {
            format!(
                "{failed} terms in a row have elected no leader: storing a vote takes {stored_ms} ms here{responses}"
            )
        })
    }
}

impl Links {
    /// Returns the node that this one has voted for, while it keeps quiet after that vote.
    pub fn awaited_winner(&self) -> Option<NodeId> {
        let (vote, _) = self.elections.state().quiet.filter(|(_, until)| TypeConfig::now() < *until)?;
        let committed = self.raft.get()?.metrics().borrow_watched().local_committed.map(LogIdRecord::from);
        committed.is_none_or(|last| last.term < vote.leader_id.term).then_some(vote.leader_id.voted_for)
    }

    /// Sends the request for a vote to the voters, and resolves once a quorum has granted it or all have responded.
    async fn canvass(&self, vote: Vote, last_log_id: Option<LogId>) {
        let Some(raft) = self.raft.get() else { return };
        let mut request = VoteMessage::from(&VoteRequest::new(vote, last_log_id));
        let transferred_term = self.elections.state().transferred_term;
        request.leadership_transfer = transferred_term.is_some_and(|term| term + 1 == vote.leader_id.term);
        let request = &format::encode(&request);
        let configs = raft.server_metrics().borrow_watched().membership_config.membership().get_joint_config().clone();
        // Opening a session needs the Raft task, which waits for this. The pre-votes have opened those that work.
        let sessions =
            self.other_voters().into_iter().filter_map(|(id, _)| Some((id, self.open_session(id, Lane::Control)?)));
        let mut responses: FuturesUnordered<_> = sessions
            .map(|(id, session)| async move {
                let reply: VoteReply = format::decode(&session.call(method::VOTE, request).await.ok()?).ok()?;
                (reply.granted && self.is_confirmed(id, session.addr()) && self.is_self_confirmed()).then_some(id)
            })
            .collect();
        let mut granted = BTreeSet::from([self.member_id.node_id]);
        while !configs.iter().all(|voters| voters.intersection(&granted).count() > voters.len() / 2)
            && let Some(response) = responses.next().await
        {
            granted.extend(response);
        }
    }
}

/// The log as openraft gets it. Storing a vote is the one step of an election that openraft waits for without a limit.
pub struct ElectingLog {
    log: LogStore,
    links: Arc<Links>,
}

impl ElectingLog {
    pub fn new(log: LogStore, links: Arc<Links>) -> ElectingLog {
        ElectingLog { log, links }
    }

    /// Stores this node's vote for itself, and canvasses meanwhile if that is needed. Returns the time that storing
    /// took, and whether there was a canvass.
    async fn stand(&mut self, vote: Vote, failed_terms: u32) -> io::Result<(Duration, bool)> {
        let (links, last_log_id, began) = (&self.links, self.log.last_log_id(), TypeConfig::now());
        let mut storing = std::pin::pin!(self.log.save_vote(&vote));
        if failed_terms == 0
            && let Ok(stored) = TypeConfig::timeout(links.settings.slow_vote(), &mut storing).await
        {
            return stored.map(|()| (TypeConfig::now() - began, false));
        }
        let mut canvass = std::pin::pin!(async {
            tokio::select! {
                biased;
                () = links.elections.rivalled(vote.leader_id.term) => {}
                () = links.canvass(vote, last_log_id) => {}
            }
        });
        let is_over = tokio::select! {
            biased;
            () = &mut canvass => true,
            stored = &mut storing => stored.map(|()| false)?,
        };
        if is_over {
            return storing.await.map(|()| (TypeConfig::now() - began, true));
        }
        let (stored_in, election) = (TypeConfig::now() - began, links.settings.election_max());
        // The voters' disks may be slower than this one, so the wait grows with every failed term.
        let wait = stored_in * 2 + election * (2 << failed_terms.min(2));
        let _ = TypeConfig::timeout(wait.min(election * WAIT_ELECTIONS_MAX), canvass).await;
        Ok((stored_in, true))
    }
}

impl RaftLogStorage<TypeConfig> for ElectingLog {
    type LogReader = LogStore;

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        let (links, began) = (self.links.clone(), TypeConfig::now());
        let (elections, settings) = (&links.elections, &links.settings);
        let is_own = vote.leader_id.voted_for == links.member_id.node_id;
        let stands = is_own && !vote.committed;
        let wins_slowly = is_own && vote.committed && elections.state().stored_in >= settings.slow_vote();
        let failed_terms = elections.state().votes_without_leader;
        elections.state().votes_without_leader = if vote.committed { 0 } else { failed_terms.saturating_add(1) };
        if let Some(failures) = elections.failures() {
            tracing::warn!("{failures}");
        }
        if stands || vote.committed {
            elections.state().responses.clear();
        }
        let is_patient = !at_work(Bug::DropLateVotes);
        let (stored_in, has_canvassed) = match stands && is_patient {
            true => self.stand(*vote, failed_terms).await?,
            false if wins_slowly => self.log.save_victory(*vote).await.map(|()| (Duration::ZERO, false))?,
            false => self.log.save_vote(vote).await.map(|()| (TypeConfig::now() - began, false))?,
        };
        witness::report(Step::Voted { vote: *vote });
        let is_slow = stored_in >= settings.slow_vote();
        if stored_in >= settings.election_max() / 4 && !vote.committed {
            tracing::warn!(
                took_ms = stored_in.as_millis(),
                "storing a vote is slow, and so are elections: check the disk"
            );
        }
        let mut state = elections.state();
        if vote.committed {
            state.abstains_until = None;
        } else {
            state.stored_in = stored_in;
        }
        // Storing the winner's vote takes fewer syncs, and its first entry is still to come.
        let quiet = match (is_slow, has_canvassed) {
            (true, _) => stored_in.max(state.stored_in) * 2,
            // The timer has run on during the canvass, and must not start the next term before the votes are counted.
            (false, true) => settings.pre_vote_interval(),
            (false, false) => return Ok(()),
        };
        let until = TypeConfig::now() + quiet.min(settings.election_max() * WAIT_ELECTIONS_MAX);
        state.quiet = is_patient.then_some((*vote, until));
        Ok(())
    }

    async fn get_log_state(&mut self) -> io::Result<LogState<TypeConfig>> {
        self.log.get_log_state().await
    }

    async fn get_log_reader(&mut self) -> LogStore {
        self.log.get_log_reader().await
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        self.log.save_committed(committed).await
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        self.log.read_committed().await
    }

    async fn append<I>(&mut self, entries: I, flushed: IOFlushed<TypeConfig>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        self.log.append(entries, flushed).await
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        self.log.truncate_after(last).await
    }

    async fn purge(&mut self, log_id: LogId) -> io::Result<()> {
        self.log.purge(log_id).await
    }
}
