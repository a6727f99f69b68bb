//! Tests of a node that reaches the others, but cannot be reached. Its writes succeed, and its clients learn this.
//! It decides nothing by its outdated state.

use std::sync::Arc;
use std::time::Duration;

use holdfast_api::Settings;
use holdfast_ledger::version::Versions;
use holdfast_raft::disk::SimDisk;
use holdfast_raft::identity::Identity;
use holdfast_raft::node::{Consistency, JoinRequest, Node, Options, Start};
use holdfast_raft::transport::memory::MemoryNetwork;
use holdfast_raft::types::Intent;
use holdfast_testkit::client::{Client, TestResponse};
use holdfast_testkit::node;
use holdfast_testkit::people::Person;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::{app, settings};
use holdfast_testkit::{network, until};
use serde_json::{Value, json};

const TIMEOUT: Duration = Duration::from_secs(60);
const THIRD: &str = "node-3:4000";
/// How long the third node stays behind after it has got a request.
const LAG: Duration = Duration::from_millis(500);

fn options(network: &MemoryNetwork, disk: &SimDisk, number: usize, start: Start) -> Options {
    let (disk, transport) = (Arc::new(disk.clone()), Arc::new(network.clone()));
    Options {
        disk,
        transport,
        peer_listen: format!("node-{number}:4000"),
        start,
        ..node::options(Versions::SHIPPED.max)
    }
}

async fn start(network: &MemoryNetwork, disk: &SimDisk, number: usize, start: Start) -> Node {
    Node::start(options(network, disk, number, start)).await.expect("the node starts")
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

fn serve(node: &Node) -> String {
    let settings = Settings { payment_wait: Duration::from_millis(300), charges_cards: true, ..settings() };
    network::serve(app(node, settings))
}

struct Cluster {
    network: MemoryNetwork,
    disks: [SimDisk; 3],
    nodes: [Node; 3],
    leader_url: String,
}

impl Cluster {
    async fn start() -> Cluster {
        let (network, disks) = (MemoryNetwork::default(), [1, 2, 3].map(SimDisk::new));
        let leader = node::start(options(&network, &disks[0], 1, Start::Bootstrap)).await;
        let second = join(&network, &disks[1], 2, &leader).await;
        let third = join(&network, &disks[2], 3, &leader).await;
        let votes = async || leader.status().members.iter().filter(|(_, _, votes)| *votes).count() == 3;
        until("all vote", votes).await;
        Cluster { network, disks, leader_url: serve(&leader), nodes: [leader, second, third] }
    }

    /// Lets the third node apply all entries so far, and no later one. Returns its URL.
    async fn cut_off_third(&mut self) -> String {
        let [leader, _, third] = &mut self.nodes;
        let last = leader.read(Consistency::Linearizable, |state| Ok(state.meta().index)).await.unwrap();
        until("the third node has caught up", async || third.status().applied_index >= last).await;
        third.shutdown().await;
        self.network.cut(THIRD);
        *third = start(&self.network, &self.disks[2], 3, Start::Continue).await;
        serve(third)
    }

    /// Sends a request until it is decided. The third node catches up only after the first attempt has begun.
    async fn send_lagging(&self, mut client: Client, method: &str, path: &str, body: Option<Value>) -> TestResponse {
        let decided = async {
            loop {
                let response = client.send(method, path, body.clone()).await;
                if response.status != 503 {
                    return response;
                }
            }
        };
        let healed = async {
            tokio::time::sleep(LAG).await;
            self.network.heal(THIRD);
        };
        tokio::join!(tokio::time::timeout(TIMEOUT, decided), healed).0.expect("the node catches up")
    }

    async fn stop(self) {
        for node in self.nodes.iter().rev() {
            node.shutdown().await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn writes_are_acknowledged_by_a_node_that_cannot_catch_up() {
    let mut cluster = Cluster::start().await;
    // Users sign in while the third node still receives entries.
    let url = &cluster.leader_url;
    let (mut seller, mut buyer) = (Client::signed_up(url).await, Client::signed_up(url).await);
    let url = cluster.cut_off_third().await;
    let [_, second, third] = &cluster.nodes;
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
    cluster.stop().await;
}

#[tokio::test(start_paused = true)]
async fn a_lagging_node_corrects_a_ticket_that_has_just_been_locked() {
    let mut cluster = Cluster::start().await;
    let mut seller = Client::signed_up(&cluster.leader_url).await;
    let ticket = seller.ticket("20").await;
    let url = cluster.cut_off_third().await;
    Client::signed_up(&cluster.leader_url).await.order(&ticket).await;
    let (path, edit) = (format!("/api/tickets/{ticket}"), json!({"title": "Corrected", "price": "20"}));
    let edited = cluster.send_lagging(seller.at(&url), "PUT", &path, Some(edit)).await.is(200).body;
    assert_eq!([&edited["title"], &edited["status"]], ["Corrected", "locked"]);
    cluster.stop().await;
}

#[tokio::test(start_paused = true)]
async fn a_lagging_node_changes_a_time_zone_back() {
    let mut cluster = Cluster::start().await;
    let mut seller = Client::signed_up(&cluster.leader_url).await;
    let ticket = |zone| json!({"title": "Opera", "price": "20", "startsAt": "2099-01-01T20:00", "timeZone": zone});
    let path = format!("/api/tickets/{}", seller.post("/api/tickets", ticket("Europe/Berlin")).await.is(201).id());
    let url = cluster.cut_off_third().await;
    seller.put(&path, ticket("Europe/London")).await.is(200);
    let edited = cluster.send_lagging(seller.at(&url), "PUT", &path, Some(ticket("Europe/Berlin"))).await.is(200);
    assert_eq!(edited.body["timeZone"], "Europe/Berlin");
    cluster.stop().await;
}

#[tokio::test(start_paused = true)]
async fn a_lagging_node_checks_the_price_of_a_ticket_that_it_lacks() {
    let mut cluster = Cluster::start().await;
    let mut seller = Client::signed_up(&cluster.leader_url).await;
    let url = cluster.cut_off_third().await;
    let path = format!("/api/tickets/{}/next-price", seller.ticket("20").await);
    let rejected = cluster.send_lagging(seller.at(&url), "PUT", &path, Some(json!({"price": "0.49"}))).await.is(400);
    assert_eq!(rejected.body["errors"][0]["code"], "price_too_small");
    cluster.stop().await;
}

#[tokio::test(start_paused = true)]
async fn a_lagging_node_knows_the_role_of_new_staff() {
    let mut cluster = Cluster::start().await;
    let (mut organiser, mut clerk) = (Person::at(&cluster.leader_url).await, Person::at(&cluster.leader_url).await);
    let show = Show::draft(&organiser.client, json!({})).await;
    let url = cluster.cut_off_third().await;
    organiser.employ(&mut clerk, "box_office").await;
    let gates = show.path("/gates");
    let get = |path| cluster.send_lagging(clerk.client.at(&url), "GET", path, None);
    let (gates, profile) = tokio::join!(get(gates.as_str()), get("/api/organisers/me"));
    assert_eq!((gates.status, profile.id()), (403, organiser.id));
    cluster.stop().await;
}

#[tokio::test(start_paused = true)]
async fn a_lagging_node_reads_nothing_for_a_session_or_a_key_that_has_ended() {
    let mut cluster = Cluster::start().await;
    let mut user = Client::signed_up(&cluster.leader_url).await;
    let program = user.key(&["read"]).await;
    let key = user.get("/api/users/me/keys").await.is(200).body[0]["id"].as_str().unwrap().to_string();
    let url = cluster.cut_off_third().await;
    let session = user.at(&url);
    user.delete(&format!("/api/users/me/keys/{key}")).await.is(204);
    user.post("/api/users/signout", json!({})).await.is(200);
    let stale = session.clone().get("/api/users/currentuser?consistency=stale").await.is(200);
    assert!(stale.body["currentUser"].is_object(), "the node lacks the sign-out");
    let get = |client: &Client, path| cluster.send_lagging(client.at(&url), "GET", path, None);
    let (current, orders, by_key, public) = tokio::join!(
        get(&session, "/api/users/currentuser"),
        get(&session, "/api/orders"),
        get(&program, "/api/orders"),
        get(&session, "/api/tickets"),
    );
    assert_eq!([current.status, orders.status, by_key.status, public.status], [200, 401, 401, 200]);
    assert_eq!(current.body, json!({"currentUser": null}));
    cluster.stop().await;
}
