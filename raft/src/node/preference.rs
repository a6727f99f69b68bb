//! Hands leadership over to a voter that the operator prefers, once that has been fit to lead for a while.
//!
//! Each short term of a preferred voter triples its next wait, so a node that keeps restarting soon gets leadership no
//! more. Every node counts those terms, because any of them may lead next. The transfer itself is Raft's (dissertation,
//! section 3.10), and the same as an operator's.

use std::collections::BTreeMap;

use super::Core;
use crate::membership_plan::Change;
use crate::network::message::ManageMessage;
use crate::types::NodeId;

/// The first wait, in election timeouts.
const WAIT_TIMEOUTS: u64 = 10;
/// After this many short terms, the wait grows no further. It is two hours then, with the default timeout.
const SHORT_TERMS_MAX: u32 = 6;
/// A leader that has lasted this long has the first wait again, in milliseconds.
const LONG_TERM_MS: u64 = 3_600_000;

/// What one node has seen of the preferred voters. Times are milliseconds by its monotonic clock.
#[derive(Default)]
pub(super) struct Preference {
    nodes: Vec<NodeId>,
    /// The last known leader, and since when it has led.
    leader: Option<(NodeId, u64)>,
    short_terms: BTreeMap<NodeId, u32>,
    /// Since when each has been fit to lead without a break, while this node leads.
    fit_since: BTreeMap<NodeId, u64>,
}

impl Preference {
    /// Records the operator's choice and the current leader. A new choice forgets the past.
    fn observe(&mut self, nodes: Vec<NodeId>, leader: Option<NodeId>, now_ms: u64) {
        if nodes != self.nodes {
            *self = Preference { nodes, ..Preference::default() };
        }
        let Some(leader) = leader.filter(|id| self.leader.is_none_or(|(known, _)| known != *id)) else { return };
        self.fit_since.clear();
        match self.leader.replace((leader, now_ms)) {
            Some((former, since_ms)) if now_ms.saturating_sub(since_ms) >= LONG_TERM_MS => {
                self.short_terms.remove(&former);
            }
            Some((former, _)) if self.nodes.contains(&former) => self.count_short_term(former),
            _ => {}
        }
    }

    fn count_short_term(&mut self, id: NodeId) {
        let count = self.short_terms.entry(id).or_default();
        *count = SHORT_TERMS_MAX.min(*count + 1);
        self.fit_since.remove(&id);
    }

    /// Returns the first preferred voter whose wait is over. `wait_ms` is the wait of one without short terms.
    fn successor(&mut self, is_fit: impl Fn(NodeId) -> bool, wait_ms: u64, now_ms: u64) -> Option<NodeId> {
        let fit = self.nodes.iter().filter(|id| is_fit(**id));
        self.fit_since = fit.map(|id| (*id, self.fit_since.get(id).copied().unwrap_or(now_ms))).collect();
        self.nodes.iter().copied().find(|id| {
            let wait_ms = wait_ms.saturating_mul(3u64.pow(self.short_terms.get(id).copied().unwrap_or(0)));
            self.fit_since.get(id).is_some_and(|since_ms| now_ms.saturating_sub(*since_ms) >= wait_ms)
        })
    }
}

impl Core {
    /// Follows the leaders, and hands over if this node leads in place of a preferred one. Called regularly.
    pub(super) async fn follow_preference(&self, preference: &mut Preference) {
        let Ok(Ok(nodes)) = self.state().map(|state| state.with_state(|state| state.preferred_leaders())) else {
            return;
        };
        let is_content = nodes.is_empty() || nodes.contains(&self.node_id());
        preference.observe(nodes, self.metrics().current_leader, self.guard.monotonic_ms());
        if is_content || !self.leads() {
            preference.fit_since.clear();
            return;
        }
        let Ok(view) = self.judged_view().await else { return };
        let wait_ms = WAIT_TIMEOUTS * self.settings.election_max_ms;
        let is_fit = |id| view.can_lead(id).is_ok();
        let Some(to) = preference.successor(is_fit, wait_ms, self.guard.monotonic_ms()) else { return };
        match self.manage_here(ManageMessage::Change { change: Change::Transfer { to }, basis: None }).await {
            Ok(_) => tracing::info!(to, "leadership has gone to a preferred voter"),
            Err(error) => {
                tracing::warn!(to, %error, "a preferred voter has not taken over leadership");
                preference.count_short_term(to);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WAIT_MS: u64 = 10_000;

    /// Returns the seconds at which node 1 gets leadership from node 2, which takes over whenever node 1 is down.
    fn transfers(seconds: u64, is_up: impl Fn(u64) -> bool) -> Vec<u64> {
        let (mut preference, mut leader, mut transfers) = (Preference::default(), 2, Vec::new());
        for second in 0..seconds {
            leader = if is_up(second) { leader } else { 2 };
            preference.observe(vec![1], Some(leader), second * 1_000);
            if leader == 2 && preference.successor(|_| is_up(second), WAIT_MS, second * 1_000).is_some() {
                leader = 1;
                transfers.push(second);
            }
        }
        transfers
    }

    #[test]
    fn a_voter_must_be_fit_without_a_break() {
        assert_eq!(transfers(60, |second| second != 8), [19]);
    }

    #[test]
    fn a_node_that_keeps_restarting_causes_no_series_of_transfers() {
        let day_s = 86_400;
        assert_eq!(transfers(day_s, |second| second % 20 != 0), [11]);
        assert_eq!(transfers(day_s, |second| second % 600 != 0), [11, 631, 1_291, 2_071]);
    }

    #[test]
    fn a_long_term_restores_the_first_wait() {
        assert_eq!(transfers(6_000, |second| ![100, 5_000].contains(&second)), [10, 131, 5_011]);
    }

    #[test]
    fn the_first_choice_that_is_fit_takes_over_and_a_new_choice_forgets_short_terms() {
        let mut preference = Preference::default();
        preference.observe(vec![3, 1, 4], Some(1), 0);
        preference.observe(vec![3, 1, 4], Some(2), 0);
        assert_eq!(preference.successor(|id| id != 3, WAIT_MS, 0), None);
        assert_eq!(preference.successor(|id| id != 3, WAIT_MS, WAIT_MS), Some(4));
        preference.observe(vec![1, 4], Some(2), WAIT_MS);
        assert_eq!(preference.successor(|_| true, WAIT_MS, WAIT_MS), None);
        assert_eq!(preference.successor(|_| true, WAIT_MS, 2 * WAIT_MS), Some(1));
    }
}
