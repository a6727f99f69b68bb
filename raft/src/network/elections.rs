//! Elections on slow disks.
//!
//! Storing a vote takes three syncs. That may outlast the timeout of a request, and a voter's own timer runs out while
//! it stores one. On slow disks every term would fail. Three rules prevent that.
//!
//! - **A request for a vote has a long timeout.** openraft counts a late vote until its next election.
//! - **A node that was slow to store a vote keeps quiet** for twice that time: it neither requests nor grants
//!   pre-votes, so that the winner can store its first entry.
//! - **A slow winner leads at once.** A leader falls silent unless a quorum responds within its lease. That is too
//!   short for the winner and then a voter to store the result, so the winner does not wait for its own disk.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use holdfast_ledger::planted::{Bug, at_work};
use openraft::OptionalSend;
use openraft::storage::{IOFlushed, LogState, RaftLogStorage};
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;
use openraft_rt::WatchReceiver as _;

use super::Links;
use crate::format::LogIdRecord;
use crate::log_store::LogStore;
use crate::types::{Entry, LogId, NodeId, TypeConfig, Vote};
use crate::witness::{self, Step};

/// The longest wait for a vote, in election timeouts.
const WAIT_ELECTIONS_MAX: u32 = 8;
/// Number of failed terms in a row from which they are reported.
const FAILED_TERMS_REPORTED: u32 = 2;

/// What a node remembers of the recent elections.
#[derive(Default)]
pub struct Elections {
    state: Mutex<State>,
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
    /// How long this node lets the others campaign first, by its [fitness](crate::fitness).
    delay: Duration,
    /// When it first wanted to campaign. `None`: not since it last knew a leader.
    wanted_at: Option<InstantOf<TypeConfig>>,
}

impl Elections {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no holder of the elections panics")
    }

    pub fn set_delay(&self, delay: Duration) {
        self.state().delay = delay;
    }

    /// Records that there is a leader, so that the next campaign has its whole delay.
    pub fn note_leader(&self) {
        self.state().wanted_at = None;
    }

    /// Returns whether this node, which wants to campaign, still lets the others go first.
    pub fn abstains(&self) -> bool {
        let (mut state, now) = (self.state(), TypeConfig::now());
        let delay = state.delay;
        now < *state.wanted_at.get_or_insert(now) + delay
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

    /// Returns the timeout of a request for a vote, which is also the longest quiet after one.
    pub(super) fn vote_timeout(&self) -> Duration {
        self.settings.election_max() * WAIT_ELECTIONS_MAX
    }
}

/// The log as openraft gets it. It measures how long a vote takes to store.
pub struct ElectingLog {
    log: LogStore,
    links: Arc<Links>,
}

impl ElectingLog {
    pub fn new(log: LogStore, links: Arc<Links>) -> ElectingLog {
        ElectingLog { log, links }
    }
}

impl RaftLogStorage<TypeConfig> for ElectingLog {
    type LogReader = LogStore;

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        let (links, began) = (self.links.clone(), TypeConfig::now());
        let (elections, settings) = (&links.elections, &links.settings);
        let is_own = vote.leader_id.voted_for == links.member_id.node_id;
        let wins_slowly = is_own && vote.committed && elections.state().stored_in >= settings.slow_vote();
        let failed_terms = elections.state().votes_without_leader;
        elections.state().votes_without_leader = if vote.committed { 0 } else { failed_terms.saturating_add(1) };
        if let Some(failures) = elections.failures() {
            tracing::warn!("{failures}");
        }
        if is_own || vote.committed {
            elections.state().responses.clear();
        }
        let stored_in = match wins_slowly {
            true => self.log.save_victory(*vote).await.map(|()| Duration::ZERO)?,
            false => self.log.save_vote(vote).await.map(|()| TypeConfig::now() - began)?,
        };
        witness::report(Step::Voted { vote: *vote });
        if stored_in >= settings.election_max() / 4 && !vote.committed {
            tracing::warn!(
                took_ms = stored_in.as_millis(),
                "storing a vote is slow, and so are elections: check the disk"
            );
        }
        let mut state = elections.state();
        if vote.committed {
            state.wanted_at = None;
        } else {
            state.stored_in = stored_in;
        }
        if stored_in >= settings.slow_vote() && !at_work(Bug::DropLateVotes) {
            // Storing the winner's vote takes fewer syncs, and its first entry is still to come.
            let quiet = stored_in.max(state.stored_in) * 2;
            state.quiet = Some((*vote, TypeConfig::now() + quiet.min(links.vote_timeout())));
        }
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
