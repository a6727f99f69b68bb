//! The rare states in which bugs of consensus, storage and money hide. A swarm counts the seeds that reach each.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use holdfast_raft::failpoint::Point;

/// A machine dies right after a step if it does within this time.
const RIGHT_AFTER: Duration = Duration::from_millis(50);

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum HardState {
    UncommittedCopy,
    PowerLossAtVote,
    CrashAtMembershipChange,
    CrashAtSnapshotInstall,
    PurchaseAfterRestore,
    OvertakenReport,
    OutageBeyondRetention,
}

/// All hard states, each with its description.
pub const HARD_STATES: [(HardState, &str); 7] = [
    (HardState::UncommittedCopy, "a partition while the move to a copied node is uncommitted"),
    (HardState::PowerLossAtVote, "a power loss right after a vote"),
    (HardState::CrashAtMembershipChange, "a crash while a membership change is applied"),
    (HardState::CrashAtSnapshotInstall, "a crash while a snapshot is installed"),
    (HardState::PurchaseAfterRestore, "a purchase after a restore"),
    (HardState::OvertakenReport, "a service's report that arrives after a newer one"),
    (HardState::OutageBeyondRetention, "an outage of the broker that outlasts the retention of events"),
];

/// The hard states of one run.
#[derive(Default)]
pub struct HardStates {
    pub reached: BTreeSet<HardState>,
    /// The time until which the death of a machine reaches a state.
    exposed_until: BTreeMap<(u32, HardState), Duration>,
}

impl HardStates {
    pub(super) fn note_point(&mut self, machine: u32, point: Point, now: Duration) {
        let state = match point {
            Point::AfterVoteSave => HardState::PowerLossAtVote,
            Point::BeforeMembershipApply => HardState::CrashAtMembershipChange,
            Point::BeforeSnapshotInstall | Point::SnapshotCopied => HardState::CrashAtSnapshotInstall,
            _ => return,
        };
        self.exposed_until.insert((machine, state), now + RIGHT_AFTER);
    }

    pub(super) fn note_death(&mut self, machine: u32, power: bool, now: Duration) {
        let exposed = self.exposed_until.iter().filter(|((number, _), until)| *number == machine && now <= **until);
        let states = exposed.map(|((_, state), _)| *state);
        self.reached.extend(states.filter(|state| power || *state != HardState::PowerLossAtVote));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_voters_own_prompt_power_loss_counts() {
        let reaches = |(machine, power, after_ms)| {
            let mut states = HardStates::default();
            states.note_point(1, Point::AfterVoteSave, Duration::ZERO);
            states.note_death(machine, power, Duration::from_millis(after_ms));
            states.reached.contains(&HardState::PowerLossAtVote)
        };
        assert_eq!(
            [(1, true, 50), (1, true, 51), (1, false, 0), (2, true, 0)].map(reaches),
            [true, false, false, false]
        );
    }
}
