use std::collections::BTreeSet;

use holdfast_ledger::version::Versions;
use holdfast_measure::wait::until;
use holdfast_raft::membership_plan::{Change, ChangeRefusal};
use holdfast_raft::node::{JoinRequest, ManageError, Unavailable};
use holdfast_raft::settings::Settings;
use holdfast_raft::types::Intent;

use super::filtered::{Fate, FilteredNetwork};
use super::harness::{Cluster, Environment, put, quick};

fn request(instance: u128) -> JoinRequest {
    let peer_addr = format!("away-{instance}:1");
    JoinRequest { instance, peer_addr, http_addr: "away:2".into(), intent: Intent::Voter, versions: Default::default() }
}

#[tokio::test(start_paused = true)]
async fn each_directory_gets_one_id_that_no_other_directory_gets() {
    let cluster = Cluster::alone(Environment::simulated(), quick()).await;
    let node = cluster.node(0);
    let first = node.admit(request(7)).await.unwrap();
    assert_eq!(node.admit(request(7)).await, Ok(first));
    let second = node.admit(request(8)).await.unwrap();
    assert_eq!(second.cluster_id, first.cluster_id);
    assert_ne!(second.node_id, first.node_id);
    node.remove(second.node_id).await.unwrap();
    let again = node.admit(request(8)).await.unwrap();
    assert!(again.node_id > second.node_id, "an id that was given up is never given again");
}

#[tokio::test(start_paused = true)]
async fn a_join_from_a_new_address_updates_the_record() {
    let cluster = Cluster::alone(Environment::simulated(), quick()).await;
    let node = cluster.node(0);
    let member_id = node.admit(request(7)).await.unwrap();
    let moved = JoinRequest { peer_addr: "elsewhere:1".into(), ..request(7) };
    assert_eq!(node.admit(moved).await, Ok(member_id));
    until("the new address is known", async || {
        let members = node.status().members;
        members.iter().any(|(id, record, _)| *id == member_id.node_id && record.peer_addr == "elsewhere:1")
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_follower_passes_a_join_on_and_the_fourth_stays_a_learner() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let follower = cluster.follower().await;
    let member_id = cluster.node(follower).admit(request(7)).await.unwrap();
    assert_eq!(cluster.node(follower).admit(request(7)).await, Ok(member_id));
    cluster.node(follower).remove(member_id.node_id).await.unwrap();
    let fourth = cluster.join().await;
    put(cluster.node(fourth), "anna").await;
    cluster.wait_for_voters(fourth, 3).await;
    assert_eq!(cluster.node(fourth).status().members.len(), 4);
}

#[tokio::test(start_paused = true)]
async fn a_newcomer_that_does_not_know_the_clusters_version_gets_no_place() {
    let cluster = Cluster::alone(Environment::simulated(), quick()).await;
    let versions = Versions { min: Versions::SHIPPED.max + 1, max: Versions::SHIPPED.max + 1 };
    let admitted = cluster.node(0).admit(JoinRequest { versions, ..request(7) }).await;
    assert!(matches!(admitted, Err(ManageError::Refused(ChangeRefusal::NewcomerTooOld { .. }))), "{admitted:?}");
    assert_eq!(cluster.node(0).plan(None).await.unwrap().members.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_replacement_takes_the_role_of_the_member_that_leaves() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let (leader, voter) = (cluster.leader().await, cluster.follower().await);
    let (learner, newcomer) = (cluster.join().await, cluster.join().await);
    let (node, id) = (cluster.node(leader), |at: usize| cluster.node(at).status().node_id);
    for (node_id, by, members, votes) in [(id(learner), id(newcomer), 4, false), (id(voter), id(newcomer), 3, true)] {
        let change = Change::Replace { node_id, by };
        until("it is allowed", async || node.plan(Some(change.clone())).await.is_ok_and(|it| it.refusal.is_none()))
            .await;
        let plan = node.plan(Some(change.clone())).await.unwrap();
        node.change(change.clone(), Some(plan.basis)).await.unwrap();
        let now = node.plan(None).await.unwrap().before;
        assert_eq!((&now.members, &now.voters), (&plan.after.members, &plan.after.voters));
        assert_eq!((now.members.len(), now.voters.len(), now.voters.contains(&by)), (members, 3, votes));
        assert_eq!(node.change(change.clone(), Some(plan.basis)).await, Err(ChangeRefusal::Outdated.into()));
        assert_eq!(node.change(change, None).await, Err(ChangeRefusal::NotAMember { node_id }.into()));
    }
}

#[tokio::test(start_paused = true)]
async fn any_member_reports_the_progress_of_the_others() {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    let leads = cluster.node(leader).status().node_id;
    for asked in [leader, follower] {
        until("all are live and caught up", async || {
            let Ok(progress) = cluster.node(asked).progress().await else { return false };
            progress.leader == leads
                && progress.live.len() == 3
                && progress.lag_entries.len() == 3
                && progress.lag_entries.values().all(|lag| *lag == 0)
        })
        .await;
    }
}

#[tokio::test(start_paused = true)]
async fn leadership_is_handed_over_on_request() {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    let to = cluster.node(follower).status().node_id;
    cluster.node(follower).transfer_leader(to).await.unwrap();
    assert_eq!(cluster.leader().await, follower);
    let back = cluster.node(leader).status().node_id;
    cluster.node(leader).transfer_leader(back).await.unwrap();
    assert_eq!(cluster.leader().await, leader);
    assert_eq!(cluster.node(leader).transfer_leader(99).await, Err(ChangeRefusal::NotAMember { node_id: 99 }.into()));
}

#[tokio::test(start_paused = true)]
async fn a_member_is_removed_unless_the_quorum_needs_it() {
    let mut cluster = Cluster::of_three(Environment::simulated(), Settings { voters_target: 3, ..quick() }).await;
    let leader = cluster.leader().await;
    let others: Vec<_> = (0..3).filter(|at| *at != leader).collect();
    let id = |at: usize| cluster.node(at).status().node_id;
    let (own, gone, left) = (id(leader), id(others[0]), id(others[1]));
    cluster.stop(others[0]).await;
    let node = cluster.node(leader);
    until("it is noticed that a voter is away", async || {
        node.remove(left).await == Err(ChangeRefusal::QuorumLost { voters: 2, live: 1, quorum: 2 }.into())
    })
    .await;
    node.remove(gone).await.unwrap();
    cluster.wait_for_voters(leader, 2).await;
    let members: BTreeSet<_> = cluster.node(leader).status().members.into_iter().map(|(id, _, _)| id).collect();
    assert_eq!(members, BTreeSet::from([own, left]));
    put(cluster.node(leader), "anna").await;
}

#[tokio::test(start_paused = true)]
async fn a_removed_member_is_named_while_it_runs_again() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    let (id, address) = (cluster.node(follower).status().node_id, cluster.node(follower).advertised_addr().to_string());
    cluster.stop(follower).await;
    cluster.node(leader).remove(id).await.unwrap();
    cluster.restart(follower).await;
    tokio::time::sleep(std::time::Duration::from_secs(60)).await;
    assert_eq!(cluster.node(leader).running_former_members(), [(id, address)].into());
    cluster.stop(follower).await;
    until("it is no longer named", async || cluster.node(leader).running_former_members().is_empty()).await;
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_is_removed_hands_leadership_over_first() {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let leader = cluster.leader().await;
    let other = cluster.node((leader + 1) % 3);
    let own = cluster.node(leader).status().node_id;
    let plan = other.plan(Some(Change::Remove { node_id: own })).await.unwrap();
    assert_eq!((plan.refusal, plan.before.voters.len(), plan.after.voters.len()), (None, 3, 2));
    assert!(plan.hand_over_to.is_some());
    other.remove(own).await.unwrap();
    let plan = other.plan(None).await.unwrap();
    assert!(!plan.before.members.contains(&own));
    put(other, "anna").await;
}

#[tokio::test(start_paused = true)]
async fn a_demoted_voter_stays_a_learner_until_it_is_promoted() {
    let cluster = Cluster::of_three(Environment::simulated(), Settings { voters_target: 3, ..quick() }).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    let (node, id) = (cluster.node(leader), cluster.node(follower).status().node_id);
    node.change(Change::Demote { node_id: id }, None).await.unwrap();
    cluster.wait_for_voters(leader, 2).await;
    put(node, "anna").await;
    // Longer than the leader's interval between checks for learners to promote.
    tokio::time::sleep(std::time::Duration::from_millis(3 * quick().housekeeping_interval_ms)).await;
    assert_eq!(node.plan(None).await.unwrap().before.voters.len(), 2);
    node.change(Change::Promote { node_id: id }, None).await.unwrap();
    cluster.wait_for_voters(leader, 3).await;
}

#[tokio::test(start_paused = true)]
async fn changes_made_at_once_wait_for_each_other() {
    let cluster = Cluster::alone(Environment::simulated(), quick()).await;
    let node = cluster.node(0);
    let (first, second) = (node.admit(request(7)).await.unwrap(), node.admit(request(8)).await.unwrap());
    let removed = tokio::join!(node.remove(first.node_id), node.remove(second.node_id));
    assert_eq!(removed, (Ok(()), Ok(())));
    assert_eq!(node.plan(None).await.unwrap().before.members.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_change_planned_on_an_outdated_membership_is_rejected() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let leader = cluster.leader().await;
    let basis = cluster.node(leader).plan(None).await.unwrap().basis;
    let fourth = cluster.join().await;
    let id = cluster.node(fourth).status().node_id;
    let change = Change::Remove { node_id: id };
    let node = cluster.node(leader);
    assert_eq!(node.change(change.clone(), Some(basis)).await, Err(ChangeRefusal::Outdated.into()));
    let basis = node.plan(Some(change.clone())).await.unwrap().basis;
    assert_eq!(node.change(change, Some(basis)).await, Ok(()));
}

#[tokio::test(start_paused = true)]
async fn a_learner_takes_a_members_place_in_one_step() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let fourth = cluster.join().await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    let (old, new) = (cluster.node(follower).status().node_id, cluster.node(fourth).status().node_id);
    cluster.stop(follower).await;
    let node = cluster.node(leader);
    let change = Change::Replace { node_id: old, by: new };
    until("the newcomer has caught up", async || node.change(change.clone(), None).await.is_ok()).await;
    let after = node.plan(None).await.unwrap().before;
    assert!(after.voters.contains(&new) && !after.members.contains(&old), "{after:?}");
    put(node, "anna").await;
}

#[tokio::test(start_paused = true)]
async fn a_member_learns_when_a_service_has_last_called_another_one() {
    use holdfast_ledger::command::Service::{Notifications, Payments};
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    tokio::time::sleep(std::time::Duration::from_secs(10)).await;
    cluster.node(2).note_service_call(Payments);
    let is_silent = |service| cluster.node(0).silence_of(service).as_secs() >= 10;
    assert_eq!([Payments, Notifications].map(is_silent), [true, true]);
    cluster.node(0).learn_service_calls().await;
    assert_eq!([Payments, Notifications].map(is_silent), [false, true]);
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_is_cut_off_does_not_report_that_nothing_is_to_do() {
    let network = FilteredNetwork::default();
    let cluster = Cluster::of_three(Environment::Filtered(network.clone(), Vec::new()), quick()).await;
    let node_id = cluster.node(cluster.follower().await).status().node_id;
    let leader = cluster.node(cluster.leader().await);
    let promote = async || leader.change(Change::Promote { node_id }, None).await;
    assert_eq!(promote().await, Err(ManageError::Refused(ChangeRefusal::VotesAlready { node_id })));
    network.filter(|_| Fate::Breaks);
    assert_eq!(promote().await, Err(ManageError::Unavailable(Unavailable::NoLeader)));
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_is_cut_off_does_not_accept_a_transfer_to_itself() {
    let network = FilteredNetwork::default();
    let cluster = Cluster::of_three(Environment::Filtered(network.clone(), Vec::new()), quick()).await;
    let leader = cluster.node(cluster.leader().await);
    let transfer = async || leader.transfer_leader(leader.status().node_id).await;
    assert_eq!(transfer().await, Ok(()));
    network.filter(|_| Fate::Breaks);
    assert_eq!(transfer().await, Err(ManageError::Unavailable(Unavailable::NoLeader)));
}
