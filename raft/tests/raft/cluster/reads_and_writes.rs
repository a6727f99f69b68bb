use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::outcome::{Refusal, Reply};
use holdfast_measure::wait::until;
use holdfast_raft::node::{Consistency, Unavailable};
use holdfast_raft::session::Lane;
use holdfast_raft::settings::Settings;
use holdfast_raft::transport::memory::MemoryNetwork;

use super::filtered::{APPEND, Fate, FilteredNetwork};
use super::harness::{Cluster, Environment, has, hash, put, quick, sign_up};

async fn a_lone_node_writes_and_reads(environment: Environment) {
    let cluster = Cluster::alone(environment, quick()).await;
    let node = cluster.node(0);
    let first = put(node, "anna").await;
    let second = put(node, "ben").await;
    assert!(second.index > first.index);
    assert!(second.time_ms >= first.time_ms);
    assert!(first.time_ms > 1_700_000_000_000, "stamped by the wall clock: {}", first.time_ms);
    assert_eq!(has(node, Consistency::Linearizable, "ben").await, Ok(true));
    assert_eq!(has(node, Consistency::AtLeast(second.index), "ben").await, Ok(true));
    assert_eq!(has(node, Consistency::Linearizable, "carl").await, Ok(false));
    let again = node.propose(sign_up("anna")).await.unwrap();
    assert_eq!(again.outcome.settled, Err(Refusal::EmailInUse));
    let status = node.status();
    assert_eq!(status.leader, Some(status.node_id));
    assert!(status.ready);
    assert!(status.applied_index >= again.index);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lone_node_on_rocksdb() {
    a_lone_node_writes_and_reads(Environment::real()).await;
}

#[tokio::test(start_paused = true)]
async fn a_lone_node_on_a_simulated_disk() {
    a_lone_node_writes_and_reads(Environment::simulated()).await;
}

async fn three_nodes_agree(environment: Environment) {
    let cluster = Cluster::of_three(environment, quick()).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    put(cluster.node(leader), "anna").await;
    let forwarded = put(cluster.node(follower), "ben").await;
    for (at, node) in cluster.running() {
        for name in ["anna", "ben"] {
            assert_eq!(has(node, Consistency::Linearizable, name).await, Ok(true), "{name} at node {at}");
        }
        assert_eq!(has(node, Consistency::AtLeast(forwarded.index), "ben").await, Ok(true));
    }
    until("equal states", async || {
        let mut hashes = BTreeSet::new();
        for (_, node) in cluster.running() {
            hashes.insert(hash(node).await);
        }
        hashes.len() == 1
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn three_nodes_on_rocksdb_and_http() {
    three_nodes_agree(Environment::real()).await;
}

#[tokio::test(start_paused = true)]
async fn three_nodes_in_memory() {
    three_nodes_agree(Environment::simulated()).await;
}

#[tokio::test(start_paused = true)]
async fn a_read_at_a_follower_sees_every_acknowledged_write() {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let (leader, follower) = (cluster.leader().await, cluster.follower().await);
    for n in 0..100 {
        let name = format!("user-{n}");
        put(cluster.node(leader), &name).await;
        assert_eq!(has(cluster.node(follower), Consistency::Linearizable, &name).await, Ok(true), "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn proposals_at_all_nodes_share_entries_and_get_their_own_answers() {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let before = cluster.node(0).status().last_log_index;
    let proposing = (0..600).map(|n| {
        let node = cluster.node(n % 3).clone();
        tokio::spawn(async move { put(&node, &format!("user-{n}")).await.outcome.settled })
    });
    let proposing: Vec<_> = proposing.collect();
    let mut users = BTreeSet::new();
    let mut in_doubt = 0;
    for proposed in proposing {
        match proposed.await.unwrap() {
            Ok(Reply::SignedIn { user, .. }) => assert!(users.insert(user), "a caller got another's answer"),
            _ => in_doubt += 1,
        }
    }
    assert!(in_doubt < 300, "the leader hardly changes that often");
    let entries = cluster.node(0).status().last_log_index - before;
    assert!(entries < 300, "{entries} entries for 600 proposals");
}

#[tokio::test(start_paused = true)]
async fn a_commit_travels_with_the_next_entry_and_the_last_one_alone() {
    let (network, settings) = (FilteredNetwork::default(), Settings { entry_commands_max: 1, ..quick() });
    let cluster = Cluster::of_three(Environment::Filtered(network.clone(), Vec::new()), settings).await;
    let (leader, follower) = (cluster.node(cluster.leader().await), cluster.node(cluster.follower().await));
    let first = put(leader, "anna").await.index;
    follower.applied_beyond(first - 1).await;
    let (id, appends) = (follower.status().node_id, Arc::new(AtomicUsize::new(0)));
    let counted = appends.clone();
    network.filter(move |request| match request.lane {
        Lane::Control => Fate::Waits(Box::pin(std::future::pending())),
        lane => {
            counted.fetch_add(usize::from(request.to == id && lane == Lane::Log), Ordering::Relaxed);
            Fate::Waits(Box::pin(tokio::time::sleep(Duration::from_millis(1))))
        }
    });
    let names: Vec<String> = (0..20).map(|n| format!("user-{n}")).collect();
    futures_util::future::join_all(names.iter().map(|name| put(leader, name))).await;
    assert_eq!(follower.applied_beyond(first + 19).await, first + 20, "without a heartbeat");
    assert_eq!(appends.load(Ordering::Relaxed), 21);
}

#[tokio::test(start_paused = true)]
async fn commands_proposed_together_are_one_entry_in_their_order() {
    let cluster = Cluster::alone(Environment::simulated(), quick()).await;
    let together = vec![sign_up("anna"), sign_up("anna"), sign_up("ben")];
    let responses = cluster.node(0).propose_many(together).await.unwrap();
    assert!(responses.iter().all(|response| response.index == responses[0].index));
    assert!(responses[0].outcome.settled.is_ok());
    assert_eq!(responses[1].outcome.settled, Err(Refusal::EmailInUse));
    assert!(responses[2].outcome.settled.is_ok());
    assert_eq!(cluster.node(0).propose_many(Vec::new()).await, Ok(Vec::new()));
}

#[tokio::test(start_paused = true)]
async fn commands_too_large_for_an_entry_are_rejected() {
    let settings = Settings { entry_bytes_max: 10_000, ..quick() };
    let cluster = Cluster::alone(Environment::simulated(), settings).await;
    let many = vec![sign_up("anna"); 1_000];
    assert_eq!(cluster.node(0).propose_many(many).await, Err(Unavailable::TooLarge));
    assert_eq!(has(cluster.node(0), Consistency::Linearizable, "anna").await, Ok(false));
}

#[tokio::test(start_paused = true)]
async fn waiting_for_an_index_ends_when_it_is_applied() {
    let cluster = Cluster::alone(Environment::simulated(), quick()).await;
    let node = cluster.node(0);
    let index = put(node, "anna").await.index;
    assert!(node.applied_beyond(index - 1).await >= index);
    let waiting = node.applied_beyond(index);
    let (reached, response) = tokio::join!(waiting, put(node, "ben"));
    assert!(reached > index && reached <= response.index);
}

#[tokio::test(start_paused = true)]
async fn without_a_quorum_nothing_is_promised() {
    let settings = Settings { leader_wait_ms: 300, proposal_timeout_ms: 2_000, read_timeout_ms: 2_000, ..quick() };
    let mut cluster =
        Cluster::of_three(Environment::simulated(), Settings { leader_wait_ms: 10_000, ..settings }).await;
    let leader = cluster.leader().await;
    put(cluster.node(leader), "anna").await;
    for at in (0..3).filter(|at| *at != leader).collect::<Vec<_>>() {
        cluster.stop(at).await;
    }
    let node = cluster.node(leader);
    let proposed = node.propose(sign_up("ben")).await;
    assert!(matches!(proposed, Err(Unavailable::Unknown | Unavailable::NoLeader)), "{proposed:?}");
    let read = has(node, Consistency::Linearizable, "anna").await;
    assert_eq!(read, Err(Unavailable::NoLeader));
    assert_eq!(has(node, Consistency::Stale, "anna").await, Ok(true), "what it has it can still show");
}

/// To hear of a leader is not enough, because no write succeeds through this node.
#[tokio::test(start_paused = true)]
async fn a_node_that_cannot_ask_its_leader_is_not_ready() {
    let network = MemoryNetwork::default();
    let mut cluster = Cluster::of_three(Environment::Simulated(network.clone(), Vec::new()), quick()).await;
    let follower = cluster.follower().await;
    let others = cluster.running().filter(|(at, _)| *at != follower);
    let others: Vec<String> = others.map(|(_, node)| node.peer_addr().to_string()).collect();
    cluster.stop(follower).await;
    others.iter().for_each(|addr| network.cut(addr));
    cluster.restart(follower).await;
    let node = cluster.node(follower);
    until("it hears the leader", async || node.readiness().leader).await;
    // It checks several times a second.
    tokio::time::sleep(Duration::from_secs(2)).await;
    let has = node.readiness();
    assert!(!has.commits && !has.is_ready(), "{has:?}");
    others.iter().for_each(|addr| network.heal(addr));
    until("it is ready", async || node.readiness().is_ready()).await;
}

/// It hears the leader and gets read indexes, but not the one entry that its reads wait for.
#[tokio::test(start_paused = true)]
async fn a_node_whose_reads_do_not_complete_is_not_ready() {
    let network = FilteredNetwork::default();
    let cluster = Cluster::of_three(Environment::Filtered(network.clone(), Vec::new()), quick()).await;
    let (leader, node) = (cluster.node(cluster.leader().await), cluster.node(cluster.follower().await));
    until("it is ready", async || node.readiness().is_ready()).await;
    let id = node.status().node_id;
    network.filter(move |request| {
        match request.to == id && request.method == APPEND && request.lane != Lane::Control {
            true => Fate::Breaks,
            false => Fate::Arrives,
        }
    });
    put(leader, "anna").await;
    assert_eq!(has(node, Consistency::Linearizable, "anna").await, Err(Unavailable::NoLeader));
    let has = node.readiness();
    assert!(has.leader && has.commits && !has.caught_up && !node.status().ready, "{has:?}");
    network.heal();
    until("it is ready again", async || node.readiness().is_ready()).await;
}

/// One wrong clock moves no lease, not even if its node leads.
#[tokio::test(start_paused = true)]
async fn a_leader_an_hour_ahead_stamps_the_others_time() {
    const HOUR_MS: u64 = 3_600_000;
    let mut cluster = Cluster::alone(Environment::simulated(), quick()).await;
    let wrong = cluster.join_ahead(HOUR_MS).await;
    cluster.join().await;
    for at in 0..3 {
        cluster.wait_for_voters(at, 3).await;
    }
    let before = put(cluster.node(0), "anna").await;
    let to = cluster.node(wrong).status().node_id;
    until("the node with the wrong clock leads", async || {
        cluster.node(0).transfer_leader(to).await.is_ok() && cluster.node(wrong).status().leader == Some(to)
    })
    .await;
    let after = put(cluster.node(wrong), "ben").await;
    assert!(after.time_ms >= before.time_ms);
    assert!(after.time_ms < before.time_ms + HOUR_MS / 2, "{} ms ahead", after.time_ms - before.time_ms);
}

#[tokio::test(start_paused = true)]
async fn ledger_time_advances_without_requests() {
    let settings = Settings { cleanup_interval_ms: 100, tick_interval_ms: 20, ..quick() };
    let cluster = Cluster::alone(Environment::simulated(), settings).await;
    let node = cluster.node(0);
    let tick = Submitted { actor: Actor::System, idempotency: None, command: Command::Tick };
    let time_ms = node.propose(tick).await.unwrap().time_ms;
    until("a later ledger time", async || {
        let now_ms = node.read(Consistency::Stale, |state| Ok(state.meta().now_ms)).await.unwrap();
        now_ms >= time_ms + Duration::from_millis(200).as_millis() as u64
    })
    .await;
}
