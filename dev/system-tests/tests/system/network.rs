//! Tests of real nodes on a network that is slow, or partitioned in one or both directions. They check which node
//! leads, which ones respond, and that nothing acknowledged is lost.

use std::time::Duration;

use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::node::operator::StatusView;
use holdfast_cli::testbed::cluster::Cluster;
use holdfast_cli::testbed::faulty_network::{End, Flow, Net};
use holdfast_cli::testbed::sale::Seller;
use reqwest::header::COOKIE;
use serde_json::{Value, json};

use crate::support::people::People;
use crate::support::{Load, TestDir, WAIT, assert_verified, holdfast_beside, http, plan, read_until, stream_until};

const NODES: usize = 3;
/// Number of purchases that show that the others continue.
const SOME: u64 = 5;

async fn cluster(dir: &TestDir) -> Cluster {
    Cluster::start_on(Net::default(), plan(dir.path(), NODES)).await.expect("the cluster forms")
}

/// Waits until a node other than `old` leads.
async fn next_leader(cluster: &Cluster, old: usize) -> usize {
    let led_by = |all: &[Option<StatusView>]| {
        let leads = |node: usize| all[node].as_ref().is_some_and(|it| it.ready && it.leader == Some(it.node_id));
        (0..NODES).find(|node| *node != old && leads(*node))
    };
    let all = cluster.wait_for("another node leads", |all| led_by(all).is_some()).await.expect("another node leads");
    led_by(&all).expect("that was waited for")
}

async fn term(cluster: &Cluster, node: usize) -> u64 {
    cluster.status().await[node].as_ref().expect("it answers").term
}

/// Ends the load, stops everything, and checks every directory.
async fn end(mut cluster: Cluster, load: Load) {
    cluster.wait_for_voters().await.expect("all vote again");
    load.wait_for(SOME).await;
    load.end(&cluster).await;
    cluster.stop_all();
    cluster.members.iter().for_each(|member| assert_verified(&member.data));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_minority_leader_acknowledges_nothing_and_the_majority_continues() {
    let dir = TestDir::new();
    let mut cluster = cluster(&dir).await;
    let load = Load::start(&cluster, 6, 5_000).await;
    load.wait_for(SOME).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    cluster.net().isolate(leader);
    next_leader(&cluster, leader).await;
    load.wait_for(SOME).await;
    // The isolated node serves its own state, and reports that it cannot know a newer one.
    let url = |query: &str| format!("http://{}/api/tickets?limit=1{query}", cluster.members[leader].http);
    assert_eq!(http(WAIT).get(url("")).send().await.expect("a response").status(), 503);
    assert_eq!(http(WAIT).get(url("&consistency=stale")).send().await.expect("a response").status(), 200);
    // Its connections stay half open when it dies, too.
    cluster.kill(leader);
    cluster.restart(leader).expect("starts again");
    load.wait_for(SOME).await;
    cluster.net().heal();
    end(cluster, load).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_that_was_cut_off_comes_back_without_an_election() {
    let dir = TestDir::new();
    let mut cluster = cluster(&dir).await;
    let load = Load::start(&cluster, 6, 5_000).await;
    load.wait_for(SOME).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let follower = (leader + 1) % NODES;
    let before = term(&cluster, leader).await;
    cluster.net().isolate(follower);
    let alone = |all: &[Option<StatusView>]| all[follower].as_ref().is_some_and(|it| !it.ready && it.leader.is_none());
    cluster.wait_for("it hears no leader", alone).await.expect("it hears no leader");
    load.wait_for(SOME).await;
    cluster.net().heal();
    cluster.wait_for_voters().await.expect("all vote again");
    assert_eq!(
        term(&cluster, leader).await,
        before,
        "it asked whether anybody would vote for it before it raised the term"
    );
    end(cluster, load).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_cut_off_in_one_direction_is_replaced() {
    let dir = TestDir::new();
    let mut cluster = cluster(&dir).await;
    let load = Load::start(&cluster, 6, 5_000).await;
    for hears in [true, false] {
        load.wait_for(SOME).await;
        let leader = cluster.wait_for_leader().await.expect("a leader");
        for other in (0..NODES).filter(|other| *other != leader) {
            let (from, to) = if hears { (leader, other) } else { (other, leader) };
            cluster.net().set(End::Node(from), End::Node(to), Flow::Held);
        }
        next_leader(&cluster, leader).await;
        load.wait_for(SOME).await;
        cluster.net().heal();
        cluster.wait_for_voters().await.expect("all vote again");
    }
    end(cluster, load).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_slow_line_to_a_follower_delays_nobody() {
    let dir = TestDir::new();
    let mut cluster = cluster(&dir).await;
    let load = Load::start(&cluster, 6, 5_000).await;
    load.wait_for(SOME).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let before = term(&cluster, leader).await;
    let slow = Flow::Slow { bytes_per_s: 20_000 };
    cluster.net().set(End::Node(leader), End::Node((leader + 1) % NODES), slow);
    load.wait_for(4 * SOME).await;
    assert_eq!(term(&cluster, leader).await, before, "nobody stood for election");
    cluster.net().heal();
    end(cluster, load).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_works_with_a_round_trip_of_150_ms_and_the_doctor_measures_it() {
    let dir = TestDir::new();
    let mut cluster = cluster(&dir).await;
    for (from, to) in (0..NODES).flat_map(|from| (0..NODES).map(move |to| (from, to))) {
        cluster.net().set(End::Node(from), End::Node(to), Flow::Delayed(Duration::from_millis(75)));
    }
    // A linearizable read needs a heartbeat's response. These requests are not retried.
    for member in cluster.members.iter().cycle().take(4 * NODES) {
        let read = http(WAIT).get(format!("http://{}/api/tickets", member.http)).send().await;
        assert_eq!(read.expect("a response").status(), 200);
    }
    let load = Load::start(&cluster, 3, 100).await;
    load.wait_for(SOME).await;
    load.end(&cluster).await;

    let (data, operator) = (&cluster.members[0].data, cluster.members[0].operator.to_string());
    let (data, any) = (data.to_str().expect("a path of text"), "127.0.0.1:0");
    let doctor = ["doctor", "--json", "--data", data, "--http", any, "--peer", any, "--operator", &operator];
    let output = holdfast_beside(&[&doctor[..], &["--heartbeat-ms", "100"]].concat()).await;
    let found: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let checks = found["checks"].as_array().expect("checks");
    let round_trip = checks.iter().find(|check| check["check"] == "round trip").expect("it is measured");
    let ms: Option<u64> = round_trip["found"].as_str().and_then(|found| found.split(' ').next()?.parse().ok());
    assert!(ms >= Some(150) && round_trip["state"] == "bad", "too far for that heartbeat: {round_trip}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_response_lost_after_the_commit_is_repeated_for_its_key() {
    let dir = TestDir::new();
    let mut cluster = cluster(&dir).await;
    let client = Client::new(&cluster.urls(), WAIT).expect("a client");
    let seller = Seller::sign_up(&client, "seller@lost.example", "password").await.expect("a seller");
    let tickets = seller.create(&[json!({ "title": "A", "price": 5 }), json!({ "title": "B", "price": 5 })]).await;
    let tickets = tickets.expect("tickets");
    let buyer = client.account("buyer@lost.example", "password", 0).await.expect("a buyer");
    let public = cluster.members[0].http;
    let door = cluster.net().door(0, public).expect("a door");
    cluster.net().set(End::Node(0), End::Outside, Flow::Lost);
    let key = "\"lost-1\"";
    let lock = |at: String, ticket: &str| {
        let request = http(WAIT).post(format!("http://{at}/api/orders")).header(COOKIE, buyer.cookie());
        request.header("idempotency-key", key).json(&json!({ "ticketId": ticket })).send()
    };
    let lost = lock(door.to_string(), &tickets[0]).await;
    assert!(lost.is_err(), "the answer came through");
    let orders = async || client.list("/api/orders", Some(&buyer), 10).await.expect("orders");
    // The request was decided all the same, before it is retried.
    let started = std::time::Instant::now();
    while orders().await.is_empty() {
        assert!(started.elapsed() < WAIT, "the request was never carried out");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    let again = lock(cluster.members[1].http.to_string(), &tickets[0]).await.expect("a response");
    assert_eq!(again.status(), 201);
    let again: Value = again.json().await.expect("JSON");
    let all = orders().await;
    assert_eq!((all.len(), &all[0]["id"]), (1, &again["id"]), "{again}");
    let other = lock(cluster.members[2].http.to_string(), &tickets[1]).await.expect("a response");
    let status = other.status().as_u16();
    let body: Value = other.json().await.expect("JSON");
    assert!((400..500).contains(&status), "{status}: {body}");
    assert_eq!(body["errors"][0]["code"], "idempotency_key_reused", "{body}");
    assert_eq!(orders().await.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_is_cut_off_ends_its_streams_and_forwards_no_abandoned_order() {
    let dir = TestDir::new();
    let mut cluster = cluster(&dir).await;
    let people = People::sign_up(&cluster).await;
    let ticket = people.ticket("A seat").await;
    let buyer = people.client.account("buyer@test.example", "password", 0).await.expect("a buyer");
    let watch = async |cluster: &Cluster, node: usize| {
        let url = format!("{}/api/tickets/{ticket}/events", cluster.urls()[node]);
        stream_until(http(WAIT).get(url), "event: ticket").await
    };

    // The buyer gives up at a leader that is cut off, which then hears of the next one.
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let mut healthy = watch(&cluster, (leader + 1) % NODES).await;
    cluster.net().isolate(leader);
    let order = http(Duration::from_secs(1)).post(format!("{}/api/orders", cluster.urls()[leader]));
    let order = order.header(COOKIE, buyer.cookie()).header("idempotency-key", "first");
    let response = order.json(&json!({ "ticketId": ticket })).send().await;
    assert!(response.is_err() || response.is_ok_and(|response| response.status() == 503));
    let next = next_leader(&cluster, leader).await;
    cluster.net().heal();
    cluster.wait_for_voters().await.expect("all vote again");
    tokio::time::sleep(Duration::from_secs(1)).await;
    let shown = people.client.send(ApiRequest::get(format!("/api/tickets/{ticket}"))).await.expect("a response");
    assert_eq!(shown.body["status"], "available");
    // An election ends no stream.
    people.lock(&ticket).await;
    read_until(&mut healthy, r#""version":1"#).await;

    let follower = (next + 1) % NODES;
    let mut stream = watch(&cluster, follower).await;
    cluster.net().isolate(follower);
    read_until(&mut stream, "event: end\ndata: {\"reason\":\"no_leader\"}").await;
}
