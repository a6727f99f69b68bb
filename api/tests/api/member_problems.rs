//! The list of problems of a shop with several nodes.

use std::io;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::future::BoxFuture;
use holdfast_api::app::backup_status::BackupStatus;
use holdfast_api::{App, Settings};
use holdfast_ledger::version::Versions;
use holdfast_raft::disk::SimDisk;
use holdfast_raft::identity::Identity;
use holdfast_raft::membership_plan::{Change, ChangeRefusal};
use holdfast_raft::node::{JoinRequest, Node, Options, Start};
use holdfast_raft::transport::memory::MemoryNetwork;
use holdfast_raft::transport::{Connection, Listener, Transport};
use holdfast_raft::types::Intent;
use holdfast_testkit::client::Client;
use holdfast_testkit::world::{app, settings};
use holdfast_testkit::{network, node, until};
use tokio::time::sleep;

use crate::problems::{broker, relaying};

/// The first node's network, in which it can open no connection to the addresses in a text.
#[derive(Clone, Default)]
struct Uplink {
    network: MemoryNetwork,
    unreachable: Arc<Mutex<String>>,
}

impl Transport for Uplink {
    fn connect<'a>(&'a self, addr: &'a str, timeout: Duration) -> BoxFuture<'a, io::Result<Connection>> {
        self.network.connect(if self.unreachable.lock().unwrap().contains(addr) { "nowhere" } else { addr }, timeout)
    }

    fn listen<'a>(&'a self, addr: &'a str) -> BoxFuture<'a, io::Result<Box<dyn Listener>>> {
        self.network.listen(addr)
    }
}

/// Three voters, of which the first leads.
struct Cluster {
    uplink: Uplink,
    disks: Vec<SimDisk>,
    nodes: Vec<Node>,
}

impl Cluster {
    async fn of_three() -> Cluster {
        let uplink = Uplink::default();
        let leader =
            node::start(Options { transport: Arc::new(uplink.clone()), ..node::options(Versions::SHIPPED.max) });
        let mut cluster = Cluster { nodes: vec![leader.await], uplink, disks: [1, 2, 3].map(SimDisk::new).into() };
        while cluster.nodes.len() < 3 {
            cluster.grow().await;
        }
        until("all vote", async || cluster.nodes[0].status().members.iter().all(|(_, _, votes)| *votes)).await;
        until("no change is in progress", async || cluster.nodes[0].plan(None).await.unwrap().refusal.is_none()).await;
        cluster
    }

    async fn grow(&mut self) {
        let at = self.nodes.len();
        let request = JoinRequest {
            instance: Identity::open(&self.disks[at]).unwrap().instance,
            peer_addr: format!("follower-{at}:4000"),
            http_addr: "127.0.0.1:0".into(),
            intent: Intent::Voter,
            versions: Default::default(),
        };
        let place = self.nodes[0].admit(request).await.unwrap();
        let node = self.start(at, Start::Joined(place)).await;
        self.nodes.push(node);
    }

    async fn start(&self, at: usize, start: Start) -> Node {
        let (disk, transport) = (Arc::new(self.disks[at].clone()), Arc::new(self.uplink.network.clone()));
        let peer_listen = format!("follower-{at}:4000");
        Node::start(Options { disk, transport, peer_listen, start, ..node::options(Versions::SHIPPED.max) })
            .await
            .unwrap()
    }

    async fn restart(&mut self, at: usize) {
        self.nodes[at] = self.start(at, Start::Continue).await;
    }

    fn monitor(&self, at: usize, settings: Settings) -> App {
        let app = app(&self.nodes[at], settings);
        tokio::spawn(app.clone().run_monitor());
        app
    }

    fn id(&self, at: usize) -> u64 {
        self.nodes[at].status().node_id
    }
}

/// Lets time pass, checks the kinds of the problems, and returns their messages.
async fn after(app: &App, seconds: u64, kinds: &[&str]) -> String {
    sleep(Duration::from_secs(seconds)).await;
    let mut problems = app.problems().await;
    problems.sort_by_key(|problem| problem.kind);
    assert_eq!(problems.iter().map(|problem| problem.kind.name()).collect::<Vec<_>>(), kinds, "{problems:?}");
    problems.into_iter().map(|problem| problem.message + "\n").collect()
}

#[tokio::test(start_paused = true)]
async fn the_advice_for_a_voter_depends_on_its_link_and_on_the_quorum() {
    let mut cluster = Cluster::of_three().await;
    let (app, [first, second, third]) =
        (cluster.monitor(0, relaying(&cluster.nodes[0], broker())), [0, 1, 2].map(|at| cluster.id(at)));
    cluster.nodes[2].shutdown().await;
    let advice = after(&app, 40, &["member_down"]).await;
    assert!(advice.starts_with("A further failure") && advice.contains(&format!("Start or replace node {third}.")));

    *cluster.uplink.unreachable.lock().unwrap() = "follower-2:4000".into();
    cluster.restart(2).await;
    let advice = after(&app, 10, &["member_down"]).await;
    let link = format!("Repair its link to node {first}, or run `holdfast cluster transfer {second}`.");
    assert!(advice.contains(&link) && !advice.contains("Start"), "{advice}");

    cluster.nodes[2].shutdown().await;
    cluster.nodes[1].shutdown().await;
    let advice = after(&app, 300, &["member_down", "not_serving"]).await;
    assert!(advice.starts_with("Nobody can buy") && !advice.contains("replace"), "{advice}");
}

#[tokio::test(start_paused = true)]
async fn a_voter_with_several_short_outages_is_a_problem_for_a_while() {
    let mut cluster = Cluster::of_three().await;
    let app = cluster.monitor(0, settings());
    for kinds in [&[][..], &[], &["member_flaps"]] {
        cluster.nodes[2].shutdown().await;
        sleep(Duration::from_secs(20)).await;
        cluster.restart(2).await;
        after(&app, 20, kinds).await;
    }
    after(&app, 600, &[]).await;
}

#[tokio::test(start_paused = true)]
async fn two_voters_of_three_are_a_problem_and_one_is_none() {
    let cluster = Cluster::of_three().await;
    let app = cluster.monitor(0, settings());
    cluster.nodes[0].remove(cluster.id(2)).await.unwrap();
    after(&app, 50, &[]).await;
    after(&app, 20, &["voters_missing"]).await;
    cluster.nodes[0].remove(cluster.id(1)).await.unwrap();
    after(&app, 300, &[]).await;
}

#[tokio::test(start_paused = true)]
async fn a_follower_without_the_leaders_store_or_broker_is_a_problem_before_it_leads() {
    let (cluster, shared) = (Cluster::of_three().await, broker());
    let complete = |at: usize| {
        let backups = Some(Arc::new(BackupStatus::new(Duration::from_secs(3_600))));
        cluster.monitor(at, Settings { backups, ..relaying(&cluster.nodes[at], shared.clone()) })
    };
    let [app, _] = [0, 1].map(complete);
    Client::signed_up(&network::serve(app.clone())).await.ticket("5").await;
    after(&app, 120, &[]).await;
    cluster.monitor(2, relaying(&cluster.nodes[2], broker()));
    let advice = after(&app, 80, &["store_missing", "broker_differs"]).await;
    assert!(advice.contains("no --backup-to") && advice.contains("another broker"), "{advice}");
    assert!(app.problems().await.iter().all(|problem| problem.node_id == cluster.id(2)));
}

#[tokio::test(start_paused = true)]
async fn a_link_without_new_connections_is_a_problem_and_changes_nothing_else() {
    let cluster = Cluster::of_three().await;
    let has_spare = async || cluster.nodes[1].spares().await[0].has_spare;
    assert!(!has_spare().await, "nothing was tried");
    let [app, ..] = [0, 1, 2].map(|at| cluster.monitor(at, settings()));
    after(&app, 15, &[]).await;
    assert!(has_spare().await);
    let term = app.node.status().term;

    *cluster.uplink.unreachable.lock().unwrap() = "follower-2:4000".into();
    after(&app, 25, &[]).await;
    assert!(!has_spare().await);
    let advice = after(&app, 20, &["link_fails"]).await;
    let link = format!("From node {} to node {}, the connection to follower-2:4000", cluster.id(0), cluster.id(2));
    assert!(advice.contains(&link), "{advice}");
    assert!(cluster.nodes.iter().all(|node| node.readiness().is_ready() && node.status().term == term));

    cluster.uplink.unreachable.lock().unwrap().clear();
    after(&app, 5, &[]).await;
    assert!(has_spare().await);
    cluster.nodes[2].shutdown().await;
    after(&app, 60, &["member_down"]).await;
}

#[tokio::test(start_paused = true)]
async fn names_that_stop_resolving_are_a_problem_and_a_failover_still_works() {
    let cluster = Cluster::of_three().await;
    let resolve = |works: bool| {
        for name in ["follower-1:4000", "follower-2:4000"] {
            cluster.uplink.network.set_name(name, works.then_some(name), Duration::ZERO);
        }
    };
    resolve(true);
    let [app, _] = [1, 2].map(|at| cluster.monitor(at, settings()));
    after(&app, 15, &[]).await;
    resolve(false);
    let advice = after(&app, 45, &["link_fails"; 2]).await;
    assert!(advice.contains("the lookup of follower-2:4000 fails"), "{advice}");
    cluster.nodes[0].shutdown().await;
    sleep(Duration::from_secs(5)).await;
    Client::signed_up(&network::serve(app)).await.ticket("5").await;
}

#[tokio::test(start_paused = true)]
async fn a_voter_gets_no_transfer_while_its_new_connections_reach_no_quorum() {
    let cluster = Cluster::of_three().await;
    let transfer = async |at| cluster.nodes[1].change(Change::Transfer { to: cluster.id(at) }, None).await.map(drop);
    transfer(1).await.unwrap();
    let app = cluster.monitor(0, settings());
    after(&app, 15, &[]).await;
    *cluster.uplink.unreachable.lock().unwrap() = "follower-1:4000 follower-2:4000".into();
    after(&app, 45, &["link_fails"]).await;
    assert_eq!(transfer(0).await, Err(ChangeRefusal::NoLinks { node_id: cluster.id(0) }.into()));
    *cluster.uplink.unreachable.lock().unwrap() = "follower-2:4000".into();
    after(&app, 5, &["link_fails"]).await;
    transfer(0).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_voter_that_only_hears_its_leader_lacks_links() {
    let mut cluster = Cluster::of_three().await;
    cluster.nodes[0].change(Change::Transfer { to: cluster.id(1) }, None).await.unwrap();
    cluster.monitor(0, settings());
    *cluster.uplink.unreachable.lock().unwrap() = "follower-1:4000 follower-2:4000".into();
    sleep(Duration::from_secs(45)).await;
    // The restarts close the voter's last connections, so it can ask nobody whether the others are down.
    for at in [2, 1] {
        cluster.nodes[at].shutdown().await;
        cluster.restart(at).await;
        sleep(Duration::from_secs(30)).await;
    }
    let kinds: Vec<_> = cluster.nodes[0].problems().iter().map(|problem| problem.kind.name()).collect();
    assert!(kinds.contains(&"link_fails"), "{kinds:?}");
    let transfer = cluster.nodes[1].change(Change::Transfer { to: cluster.id(0) }, None).await.map(drop);
    assert_eq!(transfer, Err(ChangeRefusal::NoLinks { node_id: cluster.id(0) }.into()));
}
