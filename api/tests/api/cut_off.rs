//! Tests of a node that reaches the others, but cannot be reached. Its writes succeed, and its clients learn this.

use std::sync::Arc;
use std::time::Duration;

use holdfast_api::{App, Settings, SigningKey};
use holdfast_ledger::command::{Actor, Submitted};
use holdfast_raft::clock::SystemClock;
use holdfast_raft::disk::SimDisk;
use holdfast_raft::identity::Identity;
use holdfast_raft::node::{Consistency, JoinRequest, Node, Options, Start};
use holdfast_raft::transport::memory::MemoryNetwork;
use holdfast_raft::types::Intent;
use serde_json::json;
use tokio::net::TcpListener;

use crate::client::Client;
use crate::server::{SEED, settings};

const TIMEOUT: Duration = Duration::from_secs(60);

async fn start(network: &MemoryNetwork, disk: &SimDisk, number: usize, start: Start) -> Node {
    let options = Options {
        disk: Arc::new(disk.clone()),
        transport: Arc::new(network.clone()),
        clock: Arc::new(SystemClock),
        peer_listen: format!("node-{number}:4000"),
        peer_addr: None,
        http_addr: "127.0.0.1:0".into(),
        settings: Default::default(),
        storage: Default::default(),
        start,
    };
    Node::start(options).await.expect("the node starts")
}

async fn join(network: &MemoryNetwork, disk: &SimDisk, number: usize, through: &Node) -> Node {
    let request = JoinRequest {
        instance: Identity::open(disk).expect("a new disk").instance,
        peer_addr: format!("node-{number}:4000"),
        http_addr: "127.0.0.1:0".into(),
        intent: Intent::Voter,
        versions: Default::default(),
    };
    let place = through.admit(request).await.expect("the cluster takes it in");
    start(network, disk, number, Start::Joined(place)).await
}

async fn serve(node: &Node) -> Client {
    let settings = Settings { payment_wait: Duration::from_millis(300), ..settings() };
    let app = App::new(node.clone(), SigningKey::from_seed(&SEED), settings);
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(holdfast_api::server::serve(listener, holdfast_api::router(app), std::future::pending()));
    Client::anonymous(&url)
}

async fn eventually(what: &str, holds: impl Fn() -> bool) {
    let waiting = async {
        while !holds() {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    assert!(tokio::time::timeout(TIMEOUT, waiting).await.is_ok(), "waited in vain: {what}");
}

#[tokio::test(flavor = "multi_thread")]
async fn writes_are_acknowledged_by_a_node_that_cannot_catch_up() {
    let (network, disks) = (MemoryNetwork::default(), [1, 2, 3].map(SimDisk::new));
    let leader = start(&network, &disks[0], 1, Start::Bootstrap).await;
    let register = SigningKey::from_seed(&SEED).register();
    let register = Submitted { actor: Actor::System, idempotency: None, command: register };
    leader.propose(register).await.expect("a lone node leads");
    let second = join(&network, &disks[1], 2, &leader).await;
    let third = join(&network, &disks[2], 3, &leader).await;
    let votes = || leader.status().members.iter().filter(|(_, _, votes)| *votes).count() == 3;
    eventually("all vote", votes).await;

    // Users sign in while the third node still receives entries.
    let url = serve(&leader).await.url;
    let (mut seller, mut buyer) = (Client::signed_up(&url).await, Client::signed_up(&url).await);
    let signed_in = leader.status().applied_index;
    eventually("the third node knows them", || third.status().applied_index >= signed_in).await;
    third.shutdown().await;
    network.cut("node-3:4000");
    let third = start(&network, &disks[2], 3, Start::Continue).await;
    let url = serve(&third).await.url;
    (seller, buyer) = (seller.at(&url), buyer.at(&url));

    let mut last = third.status().applied_index;
    let mut shows_a_newer_state = |header: &str| {
        let index: u64 = header.parse().expect("a log index");
        assert!(index > std::mem::replace(&mut last, index), "log-index names the state that the body shows");
    };
    let ticket = seller.post("/api/tickets", json!({"title": "concert", "price": "20"})).await.is(201);
    shows_a_newer_state(ticket.header("log-index"));
    assert_eq!(ticket.body["status"], "available");
    let order = buyer.post("/api/orders", json!({"ticketId": ticket.id()})).await.is(201);
    shows_a_newer_state(order.header("log-index"));
    assert_eq!(order.body["ticket"]["id"], ticket.body["id"]);
    let payment = buyer.pay(&order.id(), "tok_visa").await.is(202);
    shows_a_newer_state(payment.header("log-index"));
    assert_eq!(payment.body["orderId"], order.body["id"]);
    assert!(third.status().applied_index < last, "it has caught up with nothing of it");
    // Another node has the same state.
    let has = second.read(Consistency::Linearizable, |state| Ok(state.meta().index)).await;
    assert!(has.is_ok_and(|index| index >= last));
    for node in [third, second, leader] {
        node.shutdown().await;
    }
}
