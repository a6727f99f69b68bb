//! Tables of allowed and rejected changes.

use super::*;

const LAG_MAX: u64 = 10;

/// Returns a view of the nodes 1 to `nodes`, of which 1 to `voters` vote. All are live and caught up, and 1 leads.
fn view(nodes: u64, voters: u64) -> View {
    let record = |id: u64| NodeRecord {
        peer_addr: format!("10.0.0.{id}:4000"),
        http_addr: format!("10.0.0.{id}:3000"),
        instance: id.into(),
        intent: Intent::Voter,
    };
    View {
        configs: vec![(1..=voters).collect()],
        nodes: (1..=nodes).map(|id| (id, record(id))).collect(),
        live: (1..=nodes).collect(),
        lag_entries: (2..=nodes).map(|id| (id, 0)).collect(),
        conditions: BTreeMap::new(),
        leader: 1,
        basis: 7,
        version: 1,
        builds: BTreeMap::new(),
    }
}

fn away(mut view: View, gone: &[NodeId]) -> View {
    view.live.retain(|id| !gone.contains(id));
    view
}

fn behind(mut view: View, id: NodeId) -> View {
    view.lag_entries.insert(id, LAG_MAX + 1);
    view
}

type Trouble = fn(&mut Condition);

const DRAINING: Trouble = |it| it.is_draining = true;
const STALLED: Trouble = |it| it.is_stalled = true;

fn weak(mut view: View, id: NodeId, trouble: Trouble) -> View {
    trouble(view.conditions.entry(id).or_default());
    view
}

#[test]
fn weak_members_are_no_spares_and_no_successors() {
    use Change::{Promote, Remove, Transfer};
    let behind: Trouble = |it| it.is_behind = true;
    for (weakness, spares, transfer, removal) in [
        (behind, 1, "lags", "1,2 of 1,2"),
        (DRAINING, 0, "draining", "quorum_lost"),
        (STALLED, 0, "stalled", "quorum_lost"),
    ] {
        let three = weak(view(3, 3), 2, weakness);
        assert_eq!(three.plan(None, LAG_MAX).before.faults_tolerated_now, spares);
        assert_eq!(line(&three, Transfer { to: 2 }), transfer);
        assert_eq!(line(&three, Remove { node_id: 3 }), removal);
        assert_eq!(line(&three, Remove { node_id: 2 }), "1,3 of 1,3");
        assert_eq!(three.successor(&three.voters()), Some(3));
    }
    assert_eq!(line(&weak(view(2, 2), 2, DRAINING), Remove { node_id: 2 }), "1 of 1", "it agrees to its removal");
    assert_eq!(line(&weak(view(4, 3), 4, STALLED), Promote { node_id: 4 }), "stalled");
}

#[test]
fn a_voter_that_cannot_serve_is_a_spare_and_the_last_successor() {
    use Change::{Remove, Transfer};
    let cases: [(Trouble, &str); 4] = [
        (|it| it.unapplied = Some(3), "lags"),
        (|it| it.is_silent = true, "nothing_known"),
        (|it| it.lacks_time = true, "no_time"),
        (|it| it.lacks_links = true, "no_links"),
    ];
    for (unfitness, refusal) in cases {
        let three = weak(view(3, 3), 2, unfitness);
        assert_eq!(three.plan(None, LAG_MAX).before.faults_tolerated_now, 1);
        assert_eq!(line(&three, Transfer { to: 2 }), refusal);
        assert_eq!(line(&three, Remove { node_id: 1 }), "2,3 of 2,3 after 3 leads");
        assert_eq!(weak(three.clone(), 3, DRAINING).successor(&three.voters()), Some(3));
        assert_eq!(weak(three.clone(), 3, STALLED).successor(&three.voters()), Some(2));
        let two = weak(view(2, 2), 2, unfitness);
        assert_eq!(line(&two, Remove { node_id: 1 }), refusal);
        let neither = weak(two, 1, unfitness);
        assert_eq!(line(&neither, Remove { node_id: 1 }), "2 of 2 after 2 leads", "the leader does not serve either");
        assert_eq!(line(&neither, Transfer { to: 1 }), "1,2 of 1,2");
    }
}

fn moved_to(mut view: View, id: NodeId, to: NodeId) -> View {
    let address = view.nodes[&to].peer_addr.clone();
    view.nodes.get_mut(&id).expect("a member").peer_addr = address;
    view
}

fn intending(mut view: View, id: NodeId, intent: Intent) -> View {
    view.nodes.get_mut(&id).expect("a member").intent = intent;
    view
}

/// Returns a view of a change that was left unfinished between two sets of voters.
fn half_way(nodes: u64, from: &[NodeId], to: &[NodeId]) -> View {
    View { configs: [from, to].map(|voters| voters.iter().copied().collect()).to_vec(), ..view(nodes, 1) }
}

fn refusal(view: &View, change: Change) -> Option<ChangeRefusal> {
    view.plan(Some(change), LAG_MAX).refusal
}

/// Formats the code of the refusal, or the voters and members after the change and the node that gets leadership first.
fn line(view: &View, change: Change) -> String {
    let plan = view.plan(Some(change), LAG_MAX);
    let ids = |ids: &BTreeSet<NodeId>| ids.iter().map(u64::to_string).collect::<Vec<_>>().join(",");
    match &plan.refusal {
        Some(refusal) => {
            assert_eq!(plan.after, plan.before, "what is refused changes nothing");
            refusal.code().to_string()
        }
        None => {
            let first = plan.hand_over_to.map_or(String::new(), |to| format!(" after {to} leads"));
            format!("{} of {}{first}", ids(&plan.after.voters), ids(&plan.after.members))
        }
    }
}

#[test]
fn changes_of_the_members_follow_this_table() {
    use Change::{Demote, Promote, Remove, Replace, Resume, Transfer, Undo};
    let table = [
        (view(4, 3), Promote { node_id: 4 }, "1,2,3,4 of 1,2,3,4"),
        (view(3, 3), Promote { node_id: 3 }, "votes_already"),
        (view(3, 3), Promote { node_id: 9 }, "not_a_member"),
        (away(view(4, 3), &[4]), Promote { node_id: 4 }, "not_live"),
        (behind(view(4, 3), 4), Promote { node_id: 4 }, "lags"),
        (moved_to(view(4, 3), 4, 2), Promote { node_id: 4 }, "address_in_use"),
        (away(view(4, 3), &[2]), Promote { node_id: 4 }, "1,2,3,4 of 1,2,3,4"),
        (view(3, 3), Demote { node_id: 3 }, "1,2 of 1,2,3"),
        (view(3, 3), Demote { node_id: 1 }, "2,3 of 1,2,3 after 2 leads"),
        (view(3, 2), Demote { node_id: 3 }, "not_a_voter"),
        (view(3, 1), Demote { node_id: 1 }, "last_voter"),
        (away(view(3, 3), &[3]), Demote { node_id: 2 }, "quorum_lost"),
        (away(view(3, 3), &[3]), Demote { node_id: 3 }, "1,2 of 1,2,3"),
        (view(3, 3), Remove { node_id: 2 }, "1,3 of 1,3"),
        (view(3, 3), Remove { node_id: 1 }, "2,3 of 2,3 after 2 leads"),
        (behind(view(3, 3), 2), Remove { node_id: 1 }, "2,3 of 2,3 after 3 leads"),
        (away(view(3, 3), &[3]), Remove { node_id: 3 }, "1,2 of 1,2"),
        (away(view(3, 3), &[3]), Remove { node_id: 2 }, "quorum_lost"),
        (away(view(5, 5), &[4, 5]), Remove { node_id: 5 }, "1,2,3,4 of 1,2,3,4"),
        (away(view(3, 3), &[2, 3]), Remove { node_id: 3 }, "quorum_lost"),
        (view(2, 1), Remove { node_id: 1 }, "last_voter"),
        (view(2, 1), Remove { node_id: 2 }, "1 of 1"),
        (view(2, 2), Remove { node_id: 9 }, "not_a_member"),
        (view(4, 3), Replace { node_id: 3, by: 4 }, "1,2,4 of 1,2,4"),
        (away(view(4, 3), &[3]), Replace { node_id: 3, by: 4 }, "1,2,4 of 1,2,4"),
        (moved_to(away(view(4, 3), &[3]), 4, 3), Replace { node_id: 3, by: 4 }, "1,2,4 of 1,2,4"),
        (view(4, 3), Replace { node_id: 1, by: 4 }, "2,3,4 of 2,3,4 after 2 leads"),
        (view(2, 1), Replace { node_id: 1, by: 2 }, "last_voter"),
        (behind(view(4, 3), 4), Replace { node_id: 3, by: 4 }, "lags"),
        (away(view(4, 3), &[4]), Replace { node_id: 3, by: 4 }, "not_live"),
        (view(4, 3), Replace { node_id: 3, by: 2 }, "votes_already"),
        (view(4, 3), Replace { node_id: 3, by: 9 }, "not_a_member"),
        (view(4, 3), Replace { node_id: 4, by: 4 }, "not_a_voter"),
        (view(3, 3), Transfer { to: 2 }, "1,2,3 of 1,2,3"),
        (view(3, 2), Transfer { to: 3 }, "not_a_voter"),
        (away(view(3, 3), &[2]), Transfer { to: 2 }, "not_live"),
        (half_way(4, &[1, 2, 3], &[1, 2, 4]), Promote { node_id: 3 }, "unfinished"),
        (half_way(4, &[1, 2, 3], &[1, 2, 4]), Resume, "1,2,4 of 1,2,3,4"),
        (half_way(4, &[1, 2, 3], &[1, 2, 4]), Undo, "1,2,3 of 1,2,3,4"),
        (away(half_way(4, &[1, 2], &[1, 2, 3, 4]), &[3, 4]), Resume, "quorum_lost"),
        (away(half_way(4, &[1, 2], &[1, 2, 3, 4]), &[3, 4]), Undo, "1,2 of 1,2,3,4"),
        (half_way(3, &[1, 2], &[2, 3]), Resume, "2,3 of 1,2,3 after 2 leads"),
        (view(3, 3), Resume, "nothing_unfinished"),
        (view(3, 3), Undo, "nothing_unfinished"),
    ];
    for (number, (view, change, expected)) in table.into_iter().enumerate() {
        assert_eq!(line(&view, change.clone()), expected, "row {number}: {change:?}");
    }
}

#[test]
fn a_plan_shows_how_many_may_fail_before_and_after() {
    let tolerated = |view: &View, change| {
        let plan = view.plan(change, LAG_MAX);
        [plan.before, plan.after].map(|side| (side.faults_tolerated, side.faults_tolerated_now))
    };
    assert_eq!(tolerated(&view(4, 3), None), [(1, 1), (1, 1)]);
    assert_eq!(tolerated(&view(4, 3), Some(Change::Promote { node_id: 4 })), [(1, 1), (1, 1)]);
    assert_eq!(tolerated(&view(5, 5), Some(Change::Remove { node_id: 5 })), [(2, 2), (1, 1)]);
    assert_eq!(tolerated(&away(view(3, 3), &[3]), Some(Change::Remove { node_id: 3 })), [(1, 0), (0, 0)]);
    assert_eq!(tolerated(&half_way(3, &[1], &[1, 2, 3]), None), [(0, 0), (0, 0)]);
}

#[test]
fn a_refusal_names_the_alternative() {
    let wiped = moved_to(view(4, 3), 4, 2);
    let message = refusal(&wiped, Change::Promote { node_id: 4 }).expect("refused").to_string();
    assert!(message.contains("holdfast cluster replace 2 --by 4"), "{message}");
    let lost = refusal(&away(view(3, 3), &[3]), Change::Remove { node_id: 2 });
    assert_eq!(lost, Some(ChangeRefusal::QuorumLost { voters: 2, live: 1, quorum: 2 }));
}

#[test]
fn learners_become_voters_up_to_the_target_one_after_the_other() {
    assert_eq!(view(5, 1).due(3, LAG_MAX), Some(Change::Promote { node_id: 2 }));
    assert_eq!(view(5, 2).due(3, LAG_MAX), Some(Change::Promote { node_id: 3 }));
    assert_eq!(view(5, 3).due(3, LAG_MAX), None);
}

#[test]
fn a_learner_that_would_make_the_voters_even_waits_for_a_second_one() {
    assert_eq!([view(2, 1).due(3, LAG_MAX), view(4, 3).due(5, LAG_MAX)], [None, None]);
    assert_eq!(behind(view(3, 1), 3).due(3, LAG_MAX), None);
    assert_eq!(view(2, 1).due(2, LAG_MAX), Some(Change::Promote { node_id: 2 }));
}

#[test]
fn an_unready_or_permanent_learner_is_not_promoted() {
    assert_eq!(behind(away(view(3, 1), &[3]), 2).due(2, LAG_MAX), None);
    assert_eq!(intending(view(2, 1), 2, Intent::Learner).due(2, LAG_MAX), None);
    let mut unknown = view(2, 1);
    unknown.lag_entries.clear();
    assert_eq!(unknown.due(2, LAG_MAX), None, "nothing is known of its log");
}

#[test]
fn no_learner_is_promoted_while_a_voter_is_away() {
    assert_eq!(away(view(4, 2), &[2]).due(3, LAG_MAX), None);
}

#[test]
fn a_wiped_directory_behind_a_known_address_stays_a_learner() {
    assert_eq!(moved_to(view(3, 2), 3, 2).due(3, LAG_MAX), None);
}

#[test]
fn a_replacement_takes_a_dead_members_place() {
    let came = intending(moved_to(view(4, 3), 4, 3), 4, Intent::InPlaceOf(3));
    assert_eq!(came.due(3, LAG_MAX), None, "the member is at work");
    assert_eq!(away(came.clone(), &[3]).due(3, LAG_MAX), Some(Change::Replace { node_id: 3, by: 4 }));
    assert_eq!(away(behind(came.clone(), 4), &[3]).due(3, LAG_MAX), None);
    assert_eq!(away(came, &[2, 3]).due(3, LAG_MAX), None, "the live voters are no quorum");
}

#[test]
fn a_directory_is_known_by_its_instance() {
    assert_eq!(view(3, 3).member_of(2).map(|(id, _)| id), Some(2));
    assert_eq!(view(3, 3).member_of(7), None);
}

#[test]
fn only_an_unfinished_promotion_towards_the_target_is_resumed_at_once() {
    let due = |from: &[NodeId], to: &[NodeId], gone: &[NodeId]| {
        let configs = [from, to].map(|voters| voters.iter().copied().collect()).into();
        away(View { configs, ..view(4, 1) }, gone).due(3, LAG_MAX)
    };
    assert_eq!(due(&[1], &[1, 2], &[]), Some(Change::Resume));
    assert_eq!(due(&[1, 2], &[1, 2, 3], &[3]), Some(Change::Resume));
    assert_eq!(due(&[1], &[1, 2], &[2]), None, "the new voters have no quorum");
    assert_eq!(due(&[1, 2, 3], &[1, 2, 3, 4], &[]), None, "only an operator promotes beyond the target");
    assert_eq!(due(&[1, 2], &[1], &[]), None, "a demotion or a removal");
    assert_eq!(due(&[1, 2], &[1, 3], &[]), None, "a replacement");
}
