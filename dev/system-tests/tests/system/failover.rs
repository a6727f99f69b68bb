//! Failover on real processes: the followers elect on evidence, and requests with an idempotency key continue.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use holdfast_cli::client::Client;
use holdfast_cli::testbed::cluster::Cluster;
use holdfast_cli::testbed::faulty_network::{End, Flow, Net};
use reqwest::header::COOKIE;
use serde_json::{Value, json};

use crate::support::{TestDir, WAIT, http, metric, plan};

const NODES: usize = 3;
/// The writes in flight at each follower.
const WRITES: usize = 4;

/// Creates a ticket with one attempt, and returns its id.
async fn create(url: String, cookie: String, key: String) -> String {
    let request = http(WAIT).post(format!("{url}/api/tickets")).header(COOKIE, cookie);
    let request = request.header("idempotency-key", &key).json(&json!({ "title": key, "price": 5 }));
    let response = request.send().await.expect("a response");
    let status = response.status();
    let body: Value = response.json().await.expect("JSON");
    assert_eq!(status, 201, "{key}: {body}");
    body["id"].as_str().expect("an id").to_string()
}

#[tokio::test(flavor = "multi_thread")]
async fn writes_in_flight_survive_a_killed_leader_and_are_applied_once() {
    let dir = TestDir::new();
    let mut plan = plan(dir.path(), NODES);
    // The election timeout alone would need six seconds, and a busy machine causes no election.
    plan.flags.extend(["--election-timeout-ms", "4000", "--heartbeat-ms", "250"].map(String::from));
    let mut cluster = Cluster::start_on(Net::default(), plan).await.expect("the cluster forms");
    let (urls, leader) = (cluster.urls(), cluster.wait_for_leader().await.expect("a leader"));
    let followers = [(leader + 1) % NODES, (leader + 2) % NODES];
    let client = Client::new(&followers.map(|node| urls[node].clone()), WAIT).expect("a client");
    let seller = client.account("seller@failover.example", "password", 0).await.expect("a seller");
    let mut ids = BTreeSet::new();
    for node in followers {
        ids.insert(create(urls[node].clone(), seller.cookie(), format!("before-{node}")).await);
    }

    // The first follower's writes are committed with the second one's help, but their responses never arrive.
    let [unanswered, other] = followers;
    cluster.net().set(End::Node(leader), End::Node(unanswered), Flow::Held);
    let write =
        |node: usize, number| tokio::spawn(create(urls[node].clone(), seller.cookie(), format!("{node}-{number}")));
    let mut writes: Vec<_> = (0..WRITES).map(|number| write(unanswered, number)).collect();
    let (at_other, started) = (Client::new(&urls[other..=other], WAIT).expect("a client"), Instant::now());
    while at_other.list("/api/tickets", None, 100).await.expect("tickets").len() == ids.len() {
        assert!(started.elapsed() < WAIT, "no write was committed");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    writes.extend((0..WRITES).map(|number| write(other, number)));
    cluster.kill(leader);
    cluster.net().set(End::Node(leader), End::Node(unanswered), Flow::Lost);

    for write in writes {
        ids.insert(write.await.expect("the write succeeds"));
    }
    let listed = client.list("/api/tickets", None, 100).await.expect("tickets");
    let listed: BTreeSet<String> = listed.iter().filter_map(|ticket| Some(ticket["id"].as_str()?.into())).collect();
    assert_eq!((ids.len(), &listed), (2 + 2 * WRITES, &ids), "each write has made one ticket");
    assert!(metric(&cluster, &[unanswered], "holdfast_proposal_retries_total").await > 0.0);
    assert!(metric(&cluster, &followers, "holdfast_leader_suspicions_total{evidence=\"refused\"}").await > 0.0);
}
