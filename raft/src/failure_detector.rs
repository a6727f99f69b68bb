//! What a follower knows about its leader's health: its last append, the recent delays, and whether it is suspected.
//!
//! This is only the bookkeeping. `node::failover` gathers the evidence and acts on it.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use holdfast_ledger::planted::{Bug, at_work};
use openraft::type_config::alias::InstantOf;
use tokio::sync::Notify;

use crate::types::{NodeId, TypeConfig, Vote};

type Instant = InstantOf<TypeConfig>;

/// A delay is remembered for one to two times this period.
const DELAY_PERIOD: Duration = Duration::from_secs(10);

/// A leader's last append.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Contact {
    pub vote: Vote,
    pub at: Instant,
}

impl Contact {
    pub fn leader(&self) -> NodeId {
        self.vote.leader_id.voted_for
    }
}

/// The failure detector of one node.
#[derive(Default)]
pub struct FailureDetector {
    state: Mutex<State>,
    disconnected: Notify,
}

#[derive(Default)]
struct State {
    contact: Option<Contact>,
    /// Since when the leader is suspected. Its next append clears this.
    suspected_at: Option<Instant>,
    /// The last leadership that this node has suspected. openraft never renews a lease that was dropped.
    lease_dropped: Option<Vote>,
    /// When this node last granted a pre-vote to a better candidate.
    yielded_at: Option<Instant>,
    /// The round trips to each peer, and under this node's own id the lateness of its timers.
    delays: BTreeMap<NodeId, RecentMax>,
}

impl FailureDetector {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no holder of the detector panics")
    }

    /// Records an append, unless a later leader is known. It refutes any suspicion.
    pub fn note_append(&self, contact: Contact) {
        let mut state = self.state();
        if state.contact.is_none_or(|last| last.vote.leader_id.term <= contact.vote.leader_id.term) {
            (state.contact, state.suspected_at) = (Some(contact), None);
        }
    }

    /// Records that a session which `peer` had opened has ended.
    pub fn note_disconnect(&self, peer: NodeId) {
        if self.trusted().is_some_and(|contact| contact.leader() == peer) {
            self.disconnected.notify_one();
        }
    }

    /// Resolves when a session of the leader has ended since the last call.
    pub async fn disconnected(&self) {
        self.disconnected.notified().await;
    }

    /// Records a round trip to the peer `id`, or how late a timer fired if `id` is this node.
    pub fn note_delay(&self, id: NodeId, delay: Duration, now: Instant) {
        let mut state = self.state();
        state.delays.retain(|_, recent| recent.get(now).is_some());
        state.delays.entry(id).or_insert_with(|| RecentMax::new(now)).add(delay, now);
    }

    /// Returns the longest recent delay of a node; `None` if none was measured.
    pub fn delay(&self, id: NodeId, now: Instant) -> Option<Duration> {
        self.state().delays.get(&id)?.get(now)
    }

    /// Returns the last append, unless its sender is suspected.
    pub fn trusted(&self) -> Option<Contact> {
        let state = self.state();
        state.contact.filter(|_| state.suspected_at.is_none())
    }

    /// Returns since when the leader is suspected.
    pub fn suspected_at(&self) -> Option<Instant> {
        self.state().suspected_at
    }

    /// Returns whether `id` is the leader that this node has suspected last.
    pub fn was_last_suspected(&self, id: NodeId) -> bool {
        self.state().lease_dropped.is_some_and(|vote| vote.leader_id.voted_for == id)
    }

    /// Suspects the leader, unless an append has arrived since `contact`. Returns whether it does.
    pub fn suspect(&self, contact: Contact, now: Instant) -> bool {
        let mut state = self.state();
        let is_silent = state.contact == Some(contact);
        if is_silent {
            (state.suspected_at, state.lease_dropped) = (Some(now), Some(contact.vote));
        }
        is_silent
    }

    /// Returns whether the leadership `vote` was suspected wrongly, and has sent an append within `lease`.
    pub fn has_renewed_lease(&self, vote: Vote, lease: Duration, now: Instant) -> bool {
        let was_dropped = self.state().lease_dropped == Some(vote) && !at_work(Bug::LeaseStaysDropped);
        was_dropped && self.trusted().is_some_and(|contact| contact.vote == vote && now < contact.at + lease)
    }

    /// Records that this node has granted a pre-vote to a better candidate.
    pub fn note_yield(&self, now: Instant) {
        self.state().yielded_at = Some(now);
    }

    /// Returns whether this node has granted a pre-vote to a better candidate within `period`.
    pub fn has_yielded(&self, period: Duration, now: Instant) -> bool {
        self.state().yielded_at.is_some_and(|at| now < at + period)
    }
}

/// The maximum of the samples of the current and the previous [`DELAY_PERIOD`].
struct RecentMax {
    since: Instant,
    current: Duration,
    previous: Duration,
}

impl RecentMax {
    fn new(now: Instant) -> RecentMax {
        RecentMax { since: now, current: Duration::ZERO, previous: Duration::ZERO }
    }

    fn add(&mut self, sample: Duration, now: Instant) {
        if now >= self.since + DELAY_PERIOD {
            *self = RecentMax { previous: self.current, ..RecentMax::new(now) };
        }
        self.current = self.current.max(sample);
    }

    fn get(&self, now: Instant) -> Option<Duration> {
        (now < self.since + DELAY_PERIOD * 2).then(|| self.current.max(self.previous))
    }
}

#[cfg(all(test, not(madsim)))]
mod tests {
    use openraft::type_config::TypeConfigExt;

    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    #[test]
    fn an_append_refutes_a_suspicion_and_renews_the_lease() {
        let (detector, start) = (FailureDetector::default(), TypeConfig::now());
        let vote = Vote::new_committed(3, 1);
        let contact = |seconds| Contact { vote, at: start + SECOND * seconds };
        let has_lease = |seconds| detector.has_renewed_lease(vote, SECOND * 2, start + SECOND * seconds);
        detector.note_append(contact(0));
        detector.note_append(contact(1));
        assert!(!detector.suspect(contact(0), start), "an append arrived during the probe");
        assert!(detector.suspect(contact(1), start) && !has_lease(1));

        detector.note_append(Contact { vote: Vote::new_committed(2, 7), at: start });
        assert_eq!(detector.suspected_at(), Some(start), "a deposed leader refutes nothing");
        detector.note_append(contact(2));
        assert_eq!((detector.suspected_at(), has_lease(3), has_lease(4)), (None, true, false));
    }

    #[test]
    fn a_long_delay_is_remembered_for_a_while() {
        let (detector, start) = (FailureDetector::default(), TypeConfig::now());
        assert_eq!(detector.delay(1, start), None);
        detector.note_delay(1, SECOND, start);
        for (periods, longest) in [(1, SECOND), (2, SECOND / 100)] {
            let now = start + DELAY_PERIOD * periods;
            detector.note_delay(1, SECOND / 100, now);
            assert_eq!(detector.delay(1, now), Some(longest));
        }
        assert_eq!(detector.delay(1, start + DELAY_PERIOD * 4), None, "old samples say nothing");
    }
}
