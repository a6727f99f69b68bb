//! Collects what this node knows of itself for the [judgement](crate::fitness), and acts on it: an unfit voter delays
//! its campaign, and a leader that cannot serve hands over.
//!
//! A leader and its successor are judged alike, so leadership never moves between two voters that report a lack.

use serde::{Deserialize, Serialize};

use super::core::Core;
use crate::fitness::{Condition, LONG_DELAY_TIMEOUTS};
use crate::membership_plan::Change;
use crate::network::message::ManageMessage;

/// A leader hands over once it has been unable to serve for this many election timeouts.
const UNFIT_TIMEOUTS: u64 = 2;
/// The backoff after an attempt to hand over, in election timeouts.
const BACKOFF_TIMEOUTS: u64 = 10;

/// A node's report of how far it could serve. It is sent between nodes.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(super) struct Fitness {
    applied_index: u64,
    has_time: bool,
    lacks_links: bool,
}

/// The entries that a voter is compared with.
#[derive(Clone, Copy)]
pub(super) struct Reference {
    /// A voter must have applied this entry, which was committed a few seconds ago.
    pub required_index: u64,
    /// The last entry that is known to be committed.
    pub committed_index: u64,
}

impl Fitness {
    /// Adds the report to what else is known of its node.
    pub fn added_to(self, known: Condition, reference: Reference) -> Condition {
        let entries = reference.committed_index.saturating_sub(self.applied_index);
        let unapplied = (self.applied_index < reference.required_index).then_some(entries);
        Condition { unapplied, lacks_time: !self.has_time, lacks_links: self.lacks_links, ..known }
    }
}

/// A node's attempts to hand over, since it could last serve.
#[derive(Default)]
pub(super) struct HandOver {
    /// The time of the next attempt by the monotonic clock, in milliseconds; `None` unless this node is an unfit leader.
    due_ms: Option<u64>,
}

impl Core {
    pub(super) fn fitness(&self) -> Fitness {
        let applied_index = self.state().map_or(0, |state| state.applied_index());
        // A leader has its connections already.
        Fitness { applied_index, has_time: self.guard.has_time(), lacks_links: self.lacks_links() && !self.leads() }
    }

    pub(super) fn own_condition(&self) -> Condition {
        let stalled_for = self.settings.election_max() * LONG_DELAY_TIMEOUTS;
        let is_stalled = self.stalls.stepped_down().is_some_and(|(ago, _)| ago < stalled_for);
        let known = Condition { is_draining: self.is_draining(), is_stalled, ..Condition::default() };
        let reference = self.reference();
        self.fitness().added_to(known, reference)
    }

    /// Sets the delay of this node's campaigns by its condition. Called regularly, and before a fast failover.
    pub(super) fn pace_campaigns(&self) {
        self.links.elections.set_delay(self.own_condition().campaign_delay(self.settings.election_max()));
    }

    /// Hands leadership to a voter that can serve, if this node leads and cannot. Called regularly.
    pub(super) async fn hand_over_if_unfit(&self, hand_over: &mut HandOver) {
        if self.commits() && self.own_condition().serves() {
            *hand_over = HandOver::default();
            return;
        }
        // Without a quorum no read completes either, but another leader would not help.
        if !self.leads() || !self.commits() {
            hand_over.due_ms = None;
            return;
        }
        let (now_ms, timeout_ms) = (self.guard.monotonic_ms(), self.settings.election_max_ms);
        if now_ms < *hand_over.due_ms.get_or_insert(now_ms + UNFIT_TIMEOUTS * timeout_ms) {
            return;
        }
        let Ok(view) = self.judged_view().await else { return };
        let mut fit = view.voters();
        fit.retain(|id| view.can_lead(*id).is_ok());
        let Some(to) = view.successor(&fit) else { return };
        hand_over.due_ms = Some(now_ms + BACKOFF_TIMEOUTS * timeout_ms);
        if let Err(error) =
            self.manage_here(ManageMessage::Change { change: Change::Transfer { to }, basis: None }).await
        {
            tracing::warn!(to, %error, "this leader cannot serve, and another voter has not taken over");
            return;
        }
        tracing::info!(to, "this leader could not serve, and has handed over");
    }
}
