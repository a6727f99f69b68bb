//! Sign-ups and new guests across a change of leader. They have no idempotency key, so the node retries them itself.
//! And the first sign-up of a new shop.

use holdfast_cli::testbed::cluster::Cluster;
use rustix::process::Signal;
use serde_json::{Value, json};

use crate::observe::counter;
use crate::signals::send;
use crate::support::{TestDir, WAIT, cluster, http, until};

fn account() -> Value {
    json!({ "email": "anna@test.example", "password": "a long sentence" })
}

/// Returns the status and the error code of the response. A request that certainly had no effect is sent again.
async fn post(cluster: &Cluster, node: usize, path: &str, body: Value) -> (u16, Value) {
    let (url, mut result) = (format!("http://{}/api/users/{path}", cluster.members[node].http), (0, Value::Null));
    until("a leader is found", async || {
        let response = http(WAIT).post(&url).json(&body).send().await.expect("a response");
        let status = response.status().as_u16();
        result = (status, response.json::<Value>().await.expect("JSON")["errors"][0]["code"].clone());
        result.1 != "no_leader"
    })
    .await;
    result
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sign_up_that_was_forwarded_to_a_halted_leader_succeeds() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 3).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    send(cluster.members[leader].pid().expect("it runs"), Signal::STOP);
    let follower = (leader + 1) % 3;
    let (account, guest) =
        tokio::join!(post(&cluster, follower, "signup", account()), post(&cluster, follower, "guest", json!({})));
    assert_eq!([account, guest], [(201, Value::Null), (201, Value::Null)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_retried_sign_up_does_not_collide_with_its_first_attempt() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 3).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let followers = [1, 2].map(|step| cluster.members[(leader + step) % 3].pid().expect("it runs"));
    followers.into_iter().for_each(|pid| send(pid, Signal::STOP));
    let resume = async {
        let url = format!("http://{}/metrics", cluster.members[leader].operator);
        until("the first attempt fails", async || {
            let metrics = http(WAIT).get(&url).send().await.expect("a response").text().await.expect("text");
            counter(&metrics, "holdfast_commands_total", &[("outcome", "unavailable")]) > Some(0)
        })
        .await;
        followers.into_iter().for_each(|pid| send(pid, Signal::CONT));
    };
    let ((status, code), ()) = tokio::join!(post(&cluster, leader, "signup", account()), resume);
    // The election may outlast the retry. But the address is never reported as somebody else's.
    assert!(status == 201 || code == "outcome_unknown", "{status} {code}");
    if status == 201 {
        assert_eq!(post(&cluster, leader, "signin", account()).await, (200, Value::Null));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sign_up_just_after_the_public_url_is_stored_gets_the_cookie_of_that_url() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 1).await;
    let (http, node) = (http(WAIT), &cluster.members[0]);
    let seeds = json!({ "public_url": "https://tickets.example.org", "publishable_key": "pk_live_1" });
    let stored = http.post(format!("http://{}/cluster/seeds", node.operator)).json(&seeds).send().await;
    assert_eq!(stored.expect("a response").status(), 200);
    let signed_up = http.post(format!("http://{}/api/users/signup", node.http)).json(&account()).send().await;
    let cookie = signed_up.expect("a response").headers()["set-cookie"].clone();
    assert!(cookie.to_str().is_ok_and(|cookie| cookie.starts_with("__Host-")), "{cookie:?}");
}
