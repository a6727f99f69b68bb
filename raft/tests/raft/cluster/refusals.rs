use std::time::Duration;

use futures_util::FutureExt;
use holdfast_ledger::version::Versions;
use holdfast_measure::wait::until;
use holdfast_raft::fault::{Corruption, StorageFault};
use holdfast_raft::format::{LogIdRecord, VoteRecord};
use holdfast_raft::identity::{Identity, MemberId};
use holdfast_raft::message;
use holdfast_raft::node::{Start, Unavailable};
use holdfast_raft::session::{DurableExtent, Hello, Lane, OpenError, Session, SessionRefusal};
use holdfast_raft::types::{LogId, Vote};
use holdfast_raft::version::Build;

use super::harness::{Cluster, Environment, put, quick, sign_up};

const TIMEOUT: Duration = Duration::from_secs(20);

/// Returns the greeting of a member for node 0.
fn hello(cluster: &Cluster) -> Hello {
    let status = cluster.node(0).status();
    let (_, record, _) = status.members.iter().find(|(id, _, _)| *id == status.node_id).expect("it knows itself");
    Hello {
        cluster_id: status.cluster_id,
        node_id: 77,
        instance: 78,
        reach: DurableExtent::default(),
        expected_node_id: status.node_id,
        expected_instance: record.instance,
        lane: Lane::Control,
        build: Build::of(Versions::SHIPPED),
        version: 1,
        applied: 0,
    }
}

async fn refusal(cluster: &Cluster, hello: Hello) -> Option<SessionRefusal> {
    let transport = cluster.environment.transport();
    match Session::open(&*transport, cluster.node(0).peer_addr(), &hello, TIMEOUT).await {
        Ok(_) => None,
        Err(OpenError::Refused(rejected)) => Some(rejected),
        Err(error) => panic!("neither accepted nor refused: {error}"),
    }
}

async fn strangers_are_refused(environment: Environment) {
    let cluster = Cluster::alone(environment, quick()).await;
    until("the node is its cluster", async || cluster.node(0).status().ready).await;
    let known = hello(&cluster);
    assert_eq!(refusal(&cluster, known.clone()).await, None, "a member whom this node does not know yet");
    let strange = Hello { cluster_id: known.cluster_id + 1, ..known.clone() };
    assert_eq!(refusal(&cluster, strange).await, Some(SessionRefusal::OtherCluster { found: known.cluster_id }));
    let astray = Hello { expected_node_id: 5, ..known.clone() };
    assert_eq!(refusal(&cluster, astray).await, Some(SessionRefusal::OtherNode { found: known.expected_node_id }));
    let outdated = Hello { expected_instance: 5, ..known.clone() };
    let other_instance = SessionRefusal::OtherInstance { node_id: known.expected_node_id };
    assert_eq!(refusal(&cluster, outdated).await, Some(other_instance.clone()));
    let impostor = Hello { node_id: known.expected_node_id, instance: 5, ..known };
    assert_eq!(refusal(&cluster, impostor).await, Some(other_instance));
}

#[tokio::test(start_paused = true)]
async fn only_a_lone_founder_stops_serving_when_another_cluster_looks_for_a_member() {
    let mut cluster = Cluster::alone(Environment::simulated(), quick()).await;
    until("the node is its cluster", async || cluster.node(0).status().ready).await;
    let seeking = Hello { cluster_id: 3, expected_instance: 5, ..hello(&cluster) };
    assert!(refusal(&cluster, Hello { node_id: seeking.expected_node_id, ..seeking.clone() }).await.is_some());
    assert_eq!(cluster.node(0).problems(), [], "a restored node has only looked for itself");
    assert!(refusal(&cluster, seeking.clone()).await.is_some());
    assert!(!cluster.node(0).readiness().member);
    assert_eq!(cluster.node(0).propose(sign_up("anna")).await, Err(Unavailable::NoLeader));

    cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    assert!(refusal(&cluster, seeking).await.is_some());
    assert_eq!(cluster.node(0).problems(), []);
}

#[tokio::test(flavor = "multi_thread")]
async fn strangers_are_rejected_over_http() {
    strangers_are_refused(Environment::real()).await;
}

#[tokio::test(start_paused = true)]
async fn strangers_are_rejected_in_memory() {
    strangers_are_refused(Environment::simulated()).await;
}

/// Starts a cluster at the version after the shipped one. A node that does not know this version learns its number. A
/// node that knows it is accepted, also if it has not applied the raise yet.
async fn an_old_node_learns_the_clusters_version(environment: Environment) {
    let mut cluster = Cluster::none(environment, quick());
    let founder = cluster.add();
    cluster.versions[founder] = next();
    cluster.start(founder, Start::Bootstrap).await.unwrap();
    until("the cluster begins at what its founder knows", async || {
        let status = cluster.node(founder).status();
        status.ready && status.version == next().max
    })
    .await;
    let old = hello(&cluster);
    let rejected = SessionRefusal::Version { node_id: old.node_id, build: old.build.clone(), version: next().max };
    assert_eq!(refusal(&cluster, old.clone()).await, Some(rejected.clone()));
    assert!(rejected.to_string().contains("start it with a build that knows it"), "{rejected}");
    let not_there_yet = Hello { build: Build::of(next()), ..old };
    assert_eq!(refusal(&cluster, not_there_yet.clone()).await, None);
    assert_eq!(refusal(&cluster, Hello { version: next().max, ..not_there_yet }).await, None);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_old_node_learns_the_clusters_version_over_http() {
    an_old_node_learns_the_clusters_version(Environment::real()).await;
}

#[tokio::test(start_paused = true)]
async fn an_old_node_learns_the_clusters_version_in_memory() {
    an_old_node_learns_the_clusters_version(Environment::simulated()).await;
}

/// The reverse case: a raised node greets one that does not know the version. A stranger is only rejected. If a member
/// reports the version, the node can do nothing in its cluster any more, and stops.
#[tokio::test(start_paused = true)]
async fn an_old_node_stops_when_a_newer_member_greets_it() {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let raised = Hello { build: Build::of(next()), version: next().max, ..hello(&cluster) };
    let own = cluster.node(0).status();
    let rejected =
        SessionRefusal::Version { node_id: own.node_id, build: Build::of(Versions::SHIPPED), version: next().max };
    assert_eq!(refusal(&cluster, raised.clone()).await, Some(rejected.clone()));
    assert_eq!(cluster.node(0).fatal().now_or_never(), None, "a stranger stops nobody");
    let (node_id, record, _) = own.members.into_iter().find(|(id, _, _)| *id != own.node_id).expect("a peer");
    // It reports as much as it had acknowledged, because it would otherwise be rejected for that.
    let reach = DurableExtent {
        vote: Some(VoteRecord { term: u64::MAX, node: node_id, committed: false }),
        last_log_id: Some(LogIdRecord { term: u64::MAX, index: u64::MAX }),
    };
    let member = Hello { node_id, instance: record.instance, reach, ..raised };
    assert_eq!(refusal(&cluster, member).await, Some(rejected));
    let fault = tokio::time::timeout(TIMEOUT, cluster.node(0).fatal()).await;
    let known = Versions::SHIPPED;
    assert_eq!(fault, Ok(StorageFault::Version { what: "the cluster".into(), found: next().max, known }));
}

/// A node joins with the newer build and restarts with the previous one before it has learned who the members are. It
/// cannot tell that a member greets it. Without a rule for this, it would run for ever and reject the only node that
/// can inform it.
#[tokio::test(start_paused = true)]
async fn an_old_newcomer_without_members_stops_at_a_newer_greeting() {
    let mut cluster = Cluster::none(Environment::simulated(), quick());
    let newcomer = cluster.add();
    let joined = Start::Joined(MemberId { cluster_id: 5, node_id: 9 });
    let instance = Identity::open(&*cluster.options(newcomer, joined).disk).unwrap().instance;
    cluster.start(newcomer, joined).await.unwrap();
    let own = cluster.node(newcomer).status();
    assert_eq!(own.members, [], "nobody has told it anything");
    let stranger = Hello {
        cluster_id: 5,
        node_id: 1,
        instance: 78,
        reach: DurableExtent::default(),
        expected_node_id: 9,
        expected_instance: instance,
        lane: Lane::Control,
        build: Build::of(next()),
        version: next().max,
        applied: 0,
    };
    let mistaken = Hello { cluster_id: 6, ..stranger.clone() };
    assert_eq!(refusal(&cluster, mistaken).await, Some(SessionRefusal::OtherCluster { found: 5 }));
    assert_eq!(cluster.node(newcomer).fatal().now_or_never(), None, "another cluster stops nobody");
    let rejected = SessionRefusal::Version { node_id: 9, build: Build::of(Versions::SHIPPED), version: next().max };
    assert_eq!(refusal(&cluster, stranger).await, Some(rejected));
    let fault = tokio::time::timeout(TIMEOUT, cluster.node(newcomer).fatal()).await;
    let known = Versions::SHIPPED;
    assert_eq!(fault, Ok(StorageFault::Version { what: "the cluster".into(), found: next().max, known }));
}

#[tokio::test(start_paused = true)]
async fn a_node_stops_when_its_leader_contradicts_its_committed_log() {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let index = put(cluster.node(0), "anna").await.index;
    until("it has the entry", async || cluster.node(0).status().applied_index >= index).await;
    let own = cluster.node(0).status();
    let (leader, record, _) = own.members.iter().find(|(id, _, _)| *id != own.node_id).expect("a peer");
    // A leader of a later term, with an entry of its own where this node has an earlier one committed.
    let (vote, other) = (Vote::new_committed(own.term + 9, *leader), LogId::new_term_index(own.term + 9, 1));
    let reach = DurableExtent { vote: Some(vote.into()), last_log_id: Some(other.into()) };
    let hello = Hello { node_id: *leader, instance: record.instance, reach, ..hello(&cluster) };
    let transport = cluster.environment.transport();
    let session = Session::open(&*transport, cluster.node(0).peer_addr(), &hello, TIMEOUT).await.unwrap();
    let mut append = bytes::BytesMut::new();
    message::put_append(&mut append, &vote, Some(other), None, &[]);
    assert!(session.call(message::method::APPEND, &append).await.is_err());
    let diverged = Corruption::Diverged { leader: *leader, index: 1 };
    assert_eq!(cluster.node(0).fatal().now_or_never(), Some(diverged.into()));
}

/// Returns the versions of a build that is one version ahead.
fn next() -> Versions {
    Versions { max: Versions::SHIPPED.max + 1, ..Versions::SHIPPED }
}

/// A follower whose disk was replaced comes back under its old id. Neither its leader nor any other node talks to it.
#[tokio::test(start_paused = true)]
async fn another_directory_under_a_known_id_takes_no_part() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    put(cluster.node(0), "anna").await;
    let follower = cluster.follower().await;
    let status = cluster.node(follower).status();
    cluster.stop(follower).await;
    let Environment::Simulated(_, disks) = &mut cluster.environment else { unreachable!("as it was made") };
    disks[follower] = holdfast_raft::disk::SimDisk::new(99);
    let member_id = MemberId { cluster_id: status.cluster_id, node_id: status.node_id };
    cluster.start(follower, Start::Joined(member_id)).await.unwrap();
    let leader = cluster.leader_among_others(follower).await;
    for n in 0..10 {
        put(cluster.node(leader), &format!("later-{n}")).await;
    }
    let wiped = cluster.node(follower).status();
    assert_eq!((wiped.last_log_index, wiped.leader), (0, None), "it was sent nothing, and follows nobody");
}

/// A follower comes back with an older state of its own disk: the same directory, but less than it had acknowledged.
#[tokio::test(start_paused = true)]
async fn a_directory_that_went_back_stops_when_a_peer_remembers_more() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let follower = cluster.follower().await;
    put(cluster.node(follower), "anna").await;
    let Environment::Simulated(_, disks) = &cluster.environment else { unreachable!("as it was made") };
    let (disk, copy) = (disks[follower].clone(), disks[follower].copy());
    for n in 0..10 {
        put(cluster.node(follower), &format!("later-{n}")).await;
    }
    cluster.stop(follower).await;
    disk.restore(&copy);
    cluster.restart(follower).await;
    let fault = tokio::time::timeout(TIMEOUT, cluster.node(follower).fatal()).await;
    assert_eq!(fault, Ok(StorageFault::Corruption(Corruption::WentBack { what: "log".into() })));
}

/// A follower comes back with nothing but its identity. It could vote a second time.
#[tokio::test(start_paused = true)]
async fn a_directory_with_nothing_but_its_identity_does_not_start() {
    let mut cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let follower = cluster.follower().await;
    put(cluster.node(follower), "anna").await;
    cluster.stop(follower).await;
    // Only the identity is left of the directory.
    let Environment::Simulated(_, disks) = &mut cluster.environment else { unreachable!("as it was made") };
    for path in disks[follower].paths() {
        if path != "identity" {
            disks[follower].lose(&path);
        }
    }
    let rejected = cluster.start(follower, Start::Continue).await.unwrap_err().to_string();
    assert!(rejected.contains("its log is gone"), "{rejected}");
}
