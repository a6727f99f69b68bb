//! The check that a leader hands over only to a voter that could take writes: one that knows the cluster's time, and is
//! not far from having applied its log.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::time::Duration;

use holdfast_raft::types::NodeId;

use super::World;
use super::clocks::elapsed;

/// A successor has applied the entries of five seconds ago, by a leader's clock that may be slow by a fifth.
const LAG_MAX: Duration = Duration::from_millis(6_250);
/// The leader learns of those entries by requests that may take this many election timeouts.
const REQUEST_ELECTIONS_MAX: u32 = 2;

#[derive(Default)]
pub(super) struct Successors {
    /// The times at which each machine has applied its entries.
    applied: BTreeMap<u32, Vec<(Duration, u64)>>,
    /// The last decision that each machine has begun.
    decisions: BTreeMap<u32, Decision>,
}

struct Decision {
    required_index: u64,
    /// The deaths of each machine so far. One that dies during the decision may have been fit before.
    deaths: BTreeMap<u32, u32>,
}

impl World {
    pub(super) fn note_applied(&self, number: u32, index: u64) {
        self.successors.lock().applied.entry(number).or_default().push((elapsed(), index));
    }

    fn deaths(&self) -> BTreeMap<u32, u32> {
        self.env.machines.iter().map(|(number, machine)| (*number, machine.deaths.load(Ordering::Relaxed))).collect()
    }

    /// Notes that a leader begins to decide about a transfer.
    pub(super) fn note_transfer(&self, leader: u32) {
        let lag = LAG_MAX + Duration::from_millis(self.env.settings.election_max_ms) * REQUEST_ELECTIONS_MAX;
        let own_index = self.env.live.lock().get(&leader).map_or(0, |node| node.status().applied_index);
        let successors = &mut *self.successors.lock();
        let applied = successors.applied.get(&leader).into_iter().flatten();
        let earlier = applied.take_while(|(at, _)| *at + lag < elapsed()).last();
        let required_index = earlier.map_or(0, |(_, index)| own_index.min(*index));
        successors.decisions.insert(leader, Decision { required_index, deaths: self.deaths() });
    }

    /// Checks the voter that a leader has found fit. The leader may have asked either a node or its copy.
    pub(super) fn check_successor(&self, leader: u32, to: NodeId) {
        let Some(decision) = self.successors.lock().decisions.remove(&leader) else { return };
        let live = self.env.live.lock();
        let processes: Vec<_> = live.iter().filter(|(_, node)| node.status().node_id == to).collect();
        let [(number, node)] = processes[..] else { return };
        if *number == leader || decision.deaths != self.deaths() {
            return;
        }
        let (applied, required) = (node.status().applied_index, decision.required_index);
        let problem = match node.agreed_time_ms() {
            0 => Some("does not know the time".to_string()),
            _ => {
                (applied < required).then(|| format!("has applied only {applied} of the old entries up to {required}"))
            }
        };
        let violation = problem.map(|problem| format!("n{leader} hands over to n{number}, which {problem}"));
        self.env.observed.lock().judge("successors", violation);
    }
}
