//! The observer compares the states of all machines during the run.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use holdfast_raft::types::NodeId;

use crate::finding::{Class, Finding};

/// A node that stopped by itself.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stop {
    pub number: u32,
    pub reason: String,
}

/// Observations of all states so far.
#[derive(Default)]
pub struct Observed {
    /// By lineage, and by log index in it.
    states: BTreeMap<(u16, u64), Observation>,
    /// The data directory of each node id.
    directories: BTreeMap<NodeId, u128>,
    /// The checks during the run that have had something to judge.
    pub judged: BTreeSet<&'static str>,
    /// The number of elections that were won.
    pub victories: usize,
    /// The duration of each time without a working leader, while the clients worked.
    pub outages: Vec<Duration>,
    pub violations: BTreeSet<Finding>,
    pub stops: Vec<Stop>,
    /// Whether a majority of clocks may have agreed on a wrong time.
    pub clocks_misled: bool,
    /// Whether half of the voters' clocks have ever been off by more than their error at the start.
    pub clocks_off: bool,
    /// Whether the clocks were set to ledger time. From then on they agree with it, right or wrong.
    pub clocks_set: bool,
}

/// The error of a clock, in milliseconds, above which it is wrong.
const WRONG_MS: i64 = 1_500;
/// A lone node does not follow a step of its clock that is this large, while it runs.
pub const FAR_AHEAD_MS: i64 = 2 * 3_600_000;
/// The difference of two clocks, in milliseconds, up to which they agree.
const AGREEING_MS: i64 = 3_000;

#[derive(Clone, Copy)]
struct Observation {
    hash: u128,
    time_ms: u64,
    number: u32,
}

impl Observed {
    /// Records a violation of safety.
    pub fn violate(&mut self, text: String) {
        self.violations.insert(Finding::new(Class::Safety, text));
    }

    /// Records that a check had something to judge, and the violation if it found one.
    pub fn judge(&mut self, check: &'static str, violation: Option<String>) {
        self.judged.insert(check);
        violation.into_iter().for_each(|text| self.violate(text));
    }

    /// Records the state of machine `number` at a place in the log, which is a lineage and an index. All machines must
    /// have the same one there, and time must not go back.
    pub fn state(&mut self, number: u32, place: (u16, u64), hash: u128, time_ms: u64) {
        let (lineage, index) = place;
        let seen = *self.states.entry(place).or_insert(Observation { hash, time_ms, number });
        if seen.hash != hash {
            let other = seen.number;
            self.violate(format!("at index {index}, n{number} and n{other} have different states"));
        }
        let before = self.states.range((lineage, 0)..place).next_back().map_or(0, |(_, seen)| seen.time_ms);
        let after = self.states.range((lineage, index + 1)..=(lineage, u64::MAX)).next();
        if time_ms < before || time_ms > after.map_or(u64::MAX, |(_, seen)| seen.time_ms) {
            self.violate(format!("ledger time goes back around index {index}"));
        }
    }

    /// Records that node `node_id` is the data directory `instance`. No other directory may ever have this id.
    pub fn member(&mut self, node_id: NodeId, instance: u128) {
        let dir = *self.directories.entry(node_id).or_insert(instance);
        if dir != instance {
            self.violate(format!("node id {node_id} was given to two data directories"));
        }
    }

    /// Records how far the clocks are ahead of true time, in milliseconds, in a cluster with this number of voters.
    pub fn clocks(&mut self, ahead_ms: &[i64], voters: usize) {
        if self.clocks_set {
            return;
        }
        let mut wrong: Vec<i64> = ahead_ms.iter().copied().filter(|ahead_ms| *ahead_ms > WRONG_MS).collect();
        wrong.sort_unstable();
        let agree = wrong.windows(2).any(|pair| pair[1] - pair[0] <= AGREEING_MS);
        self.clocks_misled |= agree || voters < 3 && !wrong.is_empty();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn different_states_at_one_index_are_seen() {
        let mut observed = Observed::default();
        observed.state(1, (0, 5), 7, 100);
        observed.state(2, (0, 5), 7, 100);
        observed.state(2, (1, 5), 8, 90);
        assert!(observed.violations.is_empty());
        observed.state(3, (0, 5), 8, 100);
        assert_eq!(observed.violations.len(), 1);
    }

    #[test]
    fn time_that_goes_back_is_noticed_in_any_order() {
        for order in [[4, 5], [5, 4]] {
            let mut observed = Observed::default();
            order.into_iter().for_each(|index| observed.state(1, (0, index), 0, 100 - index));
            assert_eq!(observed.violations.len(), 1);
        }
    }

    #[test]
    fn a_node_id_that_is_given_twice_is_seen() {
        let mut observed = Observed::default();
        observed.member(7, 1);
        observed.member(8, 2);
        observed.member(7, 1);
        assert!(observed.violations.is_empty());
        observed.member(7, 2);
        assert_eq!(observed.violations.len(), 1);
    }

    #[test]
    fn a_majority_of_equally_wrong_clocks_misleads() {
        let misled = |ahead_ms: &[i64], voters| {
            let mut observed = Observed::default();
            observed.clocks(ahead_ms, voters);
            observed.clocks_misled
        };
        assert!(!misled(&[0, 1_000, 900_000], 3) && !misled(&[0, 100_000, 900_000], 3) && !misled(&[0, -9_000, 0], 1));
        assert!(misled(&[0, 900_000, 902_000], 3) && misled(&[900_000], 1));
        let mut observed = Observed { clocks_set: true, ..Observed::default() };
        observed.clocks(&[900_000, 900_000, 900_000], 3);
        assert!(!observed.clocks_misled, "they follow a ledger time that may be wrong itself");
    }
}
