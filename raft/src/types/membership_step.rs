//! One step of a change of the members.
//!
//! openraft would add or remove a single voter in one step. Here the voters always change through a joint
//! configuration, as in older builds, so that an operator can undo a change whose leader has died. Safety needs it
//! too: with a copy of a voter, one step from three voters to two can elect two leaders (`network::counting`).

use std::convert::Infallible;
use std::fmt;

use openraft::errors::MembershipError;
use openraft::membership::{RaftMembership, RaftMembershipEdit};
use openraft::{ChangeMembers, Membership};

use crate::types::{NodeId, NodeRecord};

type Members = Membership<NodeId, NodeRecord>;

/// If the change concerns the voters, its first step leads to the joint configuration, and a second one to its goal.
#[derive(Debug, Clone)]
pub struct MembershipStep(pub ChangeMembers<NodeId, NodeRecord>);

impl fmt::Display for MembershipStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl RaftMembershipEdit<Members> for MembershipStep {
    type Error = Infallible;

    fn apply(self, current: &Members, retain: bool) -> Result<Members, MembershipError<NodeId, Infallible>> {
        let goal = self.0.apply(current, retain)?;
        let keeps_voters = goal.get_joint_config().iter().all(|voters| current.get_joint_config().contains(voters));
        Ok(if keeps_voters { goal } else { current.joint_with(&goal) })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn one_voter_leaves_in_two_steps_and_the_first_can_be_undone() {
        let (three, two) = (BTreeSet::from([1, 2, 3]), BTreeSet::from([1, 2]));
        let of =
            |configs: &[&BTreeSet<NodeId>]| Members::new_with_defaults(configs.iter().copied().cloned().collect(), []);
        let step = |from: Members, to: &BTreeSet<NodeId>| {
            MembershipStep(ChangeMembers::ReplaceAllVoters(to.clone())).apply(&from, false).unwrap()
        };
        assert_eq!(step(of(&[&three]), &two), of(&[&three, &two]));
        assert_eq!(step(of(&[&three, &two]), &two), of(&[&two]));
        assert_eq!(step(of(&[&three, &two]), &three), of(&[&three]));
    }
}
