//! The checks of membership changes: a plan agrees with its own list of members, and an acknowledged change is committed.

use std::collections::BTreeSet;

use holdfast_raft::membership_plan::{Change, ChangeRefusal, Plan};
use holdfast_raft::types::{Intent, NodeId, StoredMembership};
use rand::RngExt;
use rand::rngs::SmallRng;

use super::verdict::{Verdict, ensure};

type Ids = BTreeSet<NodeId>;

/// No node has this id.
const STRANGER: NodeId = 0;

/// Draws any change of these members, also one that makes no sense.
pub(super) fn any_change(rng: &mut SmallRng, members: &[NodeId]) -> Change {
    let mut any = || members.get(rng.random_range(0..=members.len() * 2) / 2).copied().unwrap_or(STRANGER);
    let (node_id, by) = (any(), any());
    match rng.random_range(0..12) {
        0 | 1 => Change::Promote { node_id },
        2..5 => Change::Demote { node_id },
        5..8 => Change::Replace { node_id, by },
        8 => Change::Remove { node_id },
        9 => Change::Transfer { to: node_id },
        10 => Change::Resume,
        _ => Change::Undo,
    }
}

/// Returns the members and the voters after a plan's change. `None` if even healthy members could not make it.
pub(super) fn goal(plan: &Plan) -> Option<(Ids, Ids)> {
    let (mut members, mut voters) = (plan.before.members.clone(), plan.before.voters.clone());
    let is_learner = |id| plan.before.members.contains(&id) && !plan.before.voters.contains(&id);
    let is_possible = match (plan.change.clone()?, plan.unfinished.clone()) {
        (Change::Transfer { to }, unfinished) => {
            return voters.contains(&to).then(|| (members, unfinished.map_or(voters, |(_, after)| after)));
        }
        (Change::Undo, Some((voters, _))) | (Change::Resume, Some((_, voters))) => return Some((members, voters)),
        (Change::Undo | Change::Resume, None) | (_, Some(_)) => false,
        (Change::Promote { node_id }, None) => is_learner(node_id) && voters.insert(node_id),
        (Change::Demote { node_id }, None) => voters.remove(&node_id),
        (Change::Remove { node_id }, None) => {
            voters.remove(&node_id);
            members.remove(&node_id)
        }
        (Change::Replace { node_id, by }, None) => {
            let heir = voters.remove(&node_id).then_some(by);
            voters.extend(heir);
            node_id != by && is_learner(by) && members.remove(&node_id)
        }
    };
    (is_possible && !voters.is_empty()).then_some((members, voters))
}

/// Checks that the reason of a refusal is true, and that an allowed change has its goal and the members that it needs.
pub(super) fn check_plan(plan: &Plan) -> Verdict {
    let Plan { change, before, after, members, unfinished, hand_over_to, .. } = plan;
    let member = |id: NodeId| members.iter().find(|it| it.node_id == id);
    let is_live = |id: NodeId| member(id).is_some_and(|it| it.live);
    let has_quorum = |voters: &Ids| 2 * voters.iter().filter(|id| is_live(**id)).count() > voters.len();
    let leaders: Vec<NodeId> = members.iter().filter(|it| it.leads).map(|it| it.node_id).collect();
    // A leader that has committed its own removal is no member.
    let (Some(change), &[leader]) = (change, &leaders[..]) else { return Ok(()) };
    let is_true = match plan.refusal {
        Some(ChangeRefusal::NotAMember { node_id }) => member(node_id).is_none(),
        Some(ChangeRefusal::NotAVoter { node_id }) => member(node_id).is_some() && !before.voters.contains(&node_id),
        Some(ChangeRefusal::VotesAlready { node_id }) => before.voters.contains(&node_id),
        Some(ChangeRefusal::NotLive { node_id }) => member(node_id).is_some() && !is_live(node_id),
        Some(ChangeRefusal::LastVoter { node_id }) => {
            let mut others = before.voters.iter().filter(|id| **id != node_id);
            unfinished.is_some() || before.voters.contains(&node_id) && !others.any(|id| is_live(*id))
        }
        Some(ChangeRefusal::AddressInUse { node_id, by }) => {
            node_id != by && member(node_id).map(|it| &it.peer_addr) == member(by).map(|it| &it.peer_addr)
        }
        Some(ChangeRefusal::Lags { lag_entries, lag_entries_max, .. }) => lag_entries > lag_entries_max,
        Some(ChangeRefusal::QuorumLost { live, quorum, .. }) => live < quorum,
        Some(ChangeRefusal::Unfinished) => unfinished.is_some(),
        Some(ChangeRefusal::NothingUnfinished) => unfinished.is_none(),
        Some(_) => true,
        None => {
            let can_agree = match *change {
                Change::Transfer { to } => is_live(to),
                Change::Resume | Change::Undo => has_quorum(&after.voters),
                Change::Promote { node_id: new } | Change::Replace { by: new, .. } if !is_live(new) => false,
                _ => has_quorum(&before.voters) && has_quorum(&after.voters),
            };
            let next = hand_over_to.unwrap_or(leader);
            let is_led = after.voters.contains(&next) && is_live(next);
            let hands_over = !after.voters.contains(&leader);
            can_agree
                && is_led
                && hand_over_to.is_some() == hands_over
                && goal(plan) == Some((after.members.clone(), after.voters.clone()))
        }
    };
    ensure!(is_true, "this plan contradicts itself: {plan:?}");
    let has_effect = before != after || hand_over_to.is_some();
    let is_rejected = plan.refusal.as_ref().is_some_and(|refusal| *refusal != ChangeRefusal::InProgress);
    ensure!(!(is_rejected && has_effect), "a rejected plan has an effect: {plan:?}");
    Ok(())
}

/// Checks an acknowledged change. `committed` has the membership at the time of its request, and all later ones.
pub(super) fn check_change(change: &Change, committed: &[StoredMembership]) -> Verdict {
    let is_done = |pair: &[StoredMembership]| {
        let (before, after) = (pair[0].membership().get_joint_config(), pair[1].membership());
        let [voters] = &after.get_joint_config()[..] else { return false };
        let intent = |id| after.get_node(&id).map(|record| record.intent);
        match *change {
            Change::Promote { node_id } => voters.contains(&node_id) && intent(node_id) == Some(Intent::Voter),
            Change::Demote { node_id } => !voters.contains(&node_id) && intent(node_id) == Some(Intent::Learner),
            Change::Remove { node_id } => intent(node_id).is_none(),
            Change::Replace { node_id, by } => {
                intent(node_id).is_none() && intent(by).is_some() && voters.len() == before[0].len()
            }
            Change::Undo => before.len() == 2 && before[0] == *voters,
            Change::Resume => before.len() == 2 && before[1] == *voters,
            Change::Transfer { .. } => true,
        }
    };
    // The first membership of a restored cluster is in no entry.
    let is_judged = !committed.is_empty() && !matches!(change, Change::Transfer { .. });
    ensure!(!is_judged || committed.windows(2).any(is_done), "{change:?} is acknowledged, and not committed");
    Ok(())
}

#[cfg(test)]
mod tests {
    use holdfast_raft::membership_plan::View;
    use holdfast_raft::types::NodeRecord;

    use super::*;

    fn plan(change: Change) -> Plan {
        let nodes = (1..=3).map(|id| (id, NodeRecord::default())).collect();
        let view = View { configs: vec![[1, 2, 3].into()], nodes, live: [1, 2].into(), leader: 1, ..View::default() };
        view.plan(Some(change), 0)
    }

    #[test]
    fn a_plan_that_contradicts_its_members_is_rejected() {
        let (allowed, refused) = (plan(Change::Remove { node_id: 3 }), plan(Change::Transfer { to: 3 }));
        assert_eq!((check_plan(&allowed), check_plan(&refused)), (Ok(()), Ok(())));
        let untrue = Some(ChangeRefusal::NotLive { node_id: 2 });
        assert!(check_plan(&Plan { refusal: untrue, ..refused.clone() }).is_err());
        assert!(check_plan(&Plan { refusal: None, ..refused }).is_err());
        assert!(check_plan(&Plan { after: allowed.before.clone(), ..allowed }).is_err());
    }

    #[test]
    fn an_acknowledged_change_without_an_entry_is_rejected() {
        assert!(check_change(&Change::Undo, &[StoredMembership::default()]).is_err());
    }
}
