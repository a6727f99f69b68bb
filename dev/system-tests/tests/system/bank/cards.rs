//! Card numbers are rejected in every field. No node, broker or service stores one, no email contains one, and no
//! process logs one, even at the level `trace`.

use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use holdfast_cli::client::Account;
use holdfast_cli::testbed::deployment::{Deployment, DeploymentPlan};
use holdfast_cli::testbed::tools;
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};

use super::WEBHOOK_SECRET;
use super::webhooks::{post, post_signed};
use crate::support::people::People;
use crate::support::{TIMEOUT, TestDir, http, plan, program};

const CARD: &str = "4000056655665556";
const CARD_IN_GROUPS: &str = "4000 0566 5566 5556";
/// A text that is stored, to show that the search works.
const MARK: &str = "Row Q, seat 7311";

/// Writes a script that runs `program` with `before` in front of its arguments, and logs everything.
fn talkative(dir: &Path, name: &str, program: &Path, before: &str) -> PathBuf {
    let script = dir.join(name);
    let text = format!("#!/bin/sh\nHOLDFAST_LOG=trace exec '{}' {before} \"$@\"\n", program.display());
    std::fs::write(&script, text).expect("written");
    std::fs::set_permissions(&script, std::fs::Permissions::from_mode(0o755)).expect("made a program");
    script
}

/// Files below `dir` whose names end with `end` and that contain `text`.
fn files_with(dir: &Path, end: &str, text: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(dir).expect("a directory") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            found.extend(files_with(&path, end, text));
        } else if path.to_string_lossy().ends_with(end)
            && String::from_utf8_lossy(&std::fs::read(&path).unwrap_or_default()).contains(text)
        {
            found.push(path);
        }
    }
    found
}

/// Returns requests with card numbers in places where a careless client may write them.
fn attempts(node: &str, order: &str, buyer: &Account) -> Vec<RequestBuilder> {
    let http = http(TIMEOUT);
    let ask =
        |method: Method, path: &str| http.request(method, format!("{node}{path}")).header("cookie", buyer.cookie());
    let pay = |body: Value| ask(Method::POST, "/api/payments").json(&body);
    vec![
        pay(json!({ "token": CARD, "orderId": order })),
        pay(json!({ "token": CARD_IN_GROUPS, "orderId": order })),
        pay(json!({ "token": format!("tok_{CARD}"), "orderId": order })),
        pay(json!({ "token": "tok_visa", "orderId": CARD })),
        pay(json!({ "token": CARD, "orderId": order, "card": { "number": CARD }, CARD: CARD })),
        pay(json!(CARD)),
        pay(json!({ "token": CARD })).header("x-request-id", CARD).header("user-agent", CARD).header("accept", CARD),
        ask(Method::POST, "/api/payments")
            .header("content-type", "application/json")
            .body(format!("{{\"token\":\"{CARD}")),
        ask(Method::POST, "/api/payments").header("content-type", "text/plain").body(CARD),
        ask(Method::POST, &format!("/orders/{order}/pay")).form(&[("token", CARD)]),
        ask(Method::POST, &format!("/orders/{CARD}/pay")).form(&[("token", CARD)]),
        ask(Method::GET, &format!("/api/payments/{CARD}?number={CARD}")),
    ]
}

/// Sends card numbers to the worker's listener.
async fn at_the_worker(url: &str) {
    let now_s = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).expect("after 1970").as_secs();
    let object = json!({ "id": CARD, "metadata": { "payment": CARD, "card": CARD } });
    let event = json!({ "id": CARD, "type": CARD, "data": { "object": object } }).to_string();
    assert_eq!(post_signed(url, &event, now_s).await.0, 200, "no payment of ours");
    for body in [format!("{{\"id\":{CARD}}}"), CARD.to_string(), format!("{{\"{CARD}")] {
        assert_eq!(post_signed(url, &body, now_s).await.0, 400, "{body}");
    }
    for signature in [CARD.to_string(), format!("t={CARD},v1=00")] {
        assert_eq!(post(url, &event, &signature).await.0, 400, "{signature}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn card_numbers_are_rejected_and_stored_nowhere() {
    let dir = TestDir::new();
    let server = tools::find("nats-server", &program()).expect("the test tools");
    let (secret, emails) = (dir.path().join("webhook.secret"), dir.path().join("mails"));
    std::fs::write(&secret, WEBHOOK_SECRET).expect("written");
    let told = |flag: &str, path: &Path| vec![flag.to_string(), path.display().to_string()];
    let mut nodes = plan(dir.path(), 3);
    nodes.program = talkative(dir.path(), "holdfast", &program(), "");
    let plan = DeploymentPlan {
        nodes,
        broker: talkative(dir.path(), "nats", &server, "-DVV"),
        payments: (1, told("--webhook-secret-file", &secret)),
        notifications: (1, told("--outbox", &emails)),
    };
    let mut deployment = Deployment::start(plan).await.expect("everything starts");
    let people = People::sign_up(&deployment.cluster).await;
    let ticket = people.ticket(MARK).await;
    let bought = people.lock(&ticket).await;
    for node in deployment.cluster.urls() {
        for attempt in attempts(&node, &bought.order, &bought.buyer) {
            let asked = format!("{attempt:?}");
            let response = attempt.send().await.expect("a response");
            assert!(response.status().is_client_error(), "{}: {asked}", response.status());
        }
    }
    at_the_worker(&deployment.payments[0].url).await;
    // The buyer still gets their ticket, whose title is in every store.
    assert_eq!(bought.shown().await["status"], "created");
    assert_eq!(bought.pay("tok_visa").await.expect("paid").status, 201);
    bought.settled("captured").await;
    let started = std::time::Instant::now();
    while files_with(&emails, ".eml", MARK).is_empty() {
        assert!(started.elapsed() < TIMEOUT, "no mail");
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
    }
    deployment.stop();

    let below = |directory: &str| dir.path().join(directory);
    for store in ["node-1", "node-2", "node-3", "broker"] {
        assert!(!files_with(&below(store), "", MARK).is_empty(), "the search finds what {store} has stored");
    }
    let logs = files_with(dir.path(), ".log", "TRACE");
    assert!(logs.len() >= 5, "nodes and services log everything: {logs:?}");
    assert!(!files_with(dir.path(), "broker.log", "ticket:created").is_empty(), "so does the broker");
    for card in [CARD, CARD_IN_GROUPS] {
        assert_eq!(files_with(dir.path(), "", card), Vec::<PathBuf>::new(), "{card}");
    }
}
