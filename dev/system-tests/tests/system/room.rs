//! A waiting room on three real nodes: it survives its leader, and its record can be verified.

use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use axum::extract::Path;
use axum::routing::get;
use axum::{Json, Router};
use futures_util::future::join_all;
use holdfast_cli::client::{Account, ApiRequest, Client};
use holdfast_cli::testbed::shows::{STANDING, post};
use holdfast_events::wire::time::rfc3339;
use reqwest::Method;
use serde_json::{Value, json};

use crate::support::{TIMEOUT, TestDir, WAIT, assert_verified, cluster, holdfast_beside, http, text, until};

const BUYERS: usize = 9;

/// Sets the start of a show's sale to so many days from now.
pub async fn set_sale_start(url: &str, organiser: &Account, show: &str, days: i64) {
    let now_ms = SystemTime::now().duration_since(UNIX_EPOCH).expect("a time").as_millis() as u64;
    let body = json!({ "saleStartsAt": rfc3339(now_ms.saturating_add_signed(days * 86_400_000)) });
    let patch = async || {
        let request = http(WAIT).patch(format!("{url}{show}")).header("cookie", organiser.cookie());
        let status = request.json(&body).send().await.expect("a response").status();
        assert!(status == 200 || status == 503, "{status}");
        (status == 200).then_some(())
    };
    until("the sale's start changes", async || patch().await.is_some()).await;
}

/// Gets a token from one node. The client sends no session, so its cookie does not matter.
async fn join(client: &Client, show: &str, node: usize) -> Value {
    let request = ApiRequest::new(Method::POST, format!("{show}/room/tokens")).at(node);
    client.send(request).await.expect("a response").expect(201, "a token").expect("a token")["token"].clone()
}

async fn enter_and_order(client: &Client, show: &str, buyer: &Account, token: &Value) {
    let request_pass = async || {
        let request = ApiRequest::post(format!("{show}/room/passes"), json!({ "token": token })).by(buyer);
        let reply = client.send(request).await.expect("a response");
        assert!(reply.status == 201 || ["not_your_turn", "room_full"].contains(&reply.code()), "{}", reply.body);
        (reply.status == 201).then_some(())
    };
    until("a pass", async || request_pass().await.is_some()).await;
    post(client, buyer, &format!("{show}/orders"), Some(json!({ "quantity": 2 }))).await.expect("an order");
}

/// Runs `holdfast room verify`, and returns its exit code and all that it prints.
async fn verify(page: &str, flags: &[&str]) -> (Option<i32>, String) {
    let output = holdfast_beside(&[&["room", "verify", page], flags].concat()).await;
    (output.status.code(), text(&output.stdout) + &text(&output.stderr))
}

/// Serves altered copies of a genuine record, each of which the command must reject.
async fn assert_tampering_is_found(client: &Client, show: &str) {
    let path = format!("{show}/room/record");
    let list = async |name: &str| client.list(&format!("{path}/{name}"), None, usize::MAX).await.expect("a list");
    let head = client.send(ApiRequest::get(path.as_str())).await.expect("a response").body;
    let genuine = json!({ "record": head, "passes": list("passes").await, "advances": list("advances").await });
    let served = Arc::new(Mutex::new(Value::Null));
    let shared = served.clone();
    let respond = move |Path(path): Path<String>| {
        std::future::ready(Json(shared.lock().expect("no panic")[path.rsplit('/').next().unwrap_or_default()].clone()))
    };
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let page = format!("http://{}/shows/copy", listener.local_addr().expect("an address"));
    let routes = Router::new().route("/{*path}", get(respond));
    let server = tokio::spawn(holdfast_api::server::serve(listener, routes, std::future::pending()));
    for (pointer, value, finding) in [
        ("/record/secret", json!("00".repeat(32)), "the secret is not the committed one"),
        ("/record/passes", json!(BUYERS + 2), "the record lacks some"),
        ("/passes/0/subject", json!("00".repeat(16)), "does not follow from the secret"),
        ("/passes/0/atMs", head["opensAtMs"].as_u64().map(|ms| ms - 1).into(), "got a pass before it was called"),
        ("/passes/1", genuine["passes"][0].clone(), "is used twice"),
        ("/advances/0/frontier", json!("f".repeat(32)), "too early"),
    ] {
        let mut altered = genuine.clone();
        *altered.pointer_mut(pointer).expect("a part of the record") = value;
        *served.lock().expect("no panic") = altered;
        let (code, output) = verify(&page, &[]).await;
        assert!(code == Some(1) && output.contains(finding), "{pointer}: {output}");
    }
    server.abort();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lottery_survives_its_leader_and_anybody_can_verify_it() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 3).await;
    let (client, urls) = (Client::new(&cluster.urls(), TIMEOUT).expect("a client"), cluster.urls());
    let organiser = client.account("organiser@test.example", "password", 0).await.expect("an organiser");
    let id = STANDING.publish(&client, &organiser).await.expect("a show");
    let show = format!("/api/shows/{id}");
    set_sale_start(&urls[0], &organiser, &show, 1).await;
    let put = ApiRequest::put(format!("{show}/room"), json!({ "mode": "anonymous" })).by(&organiser);
    let room = client.send(put).await.expect("a response").expect(200, "a room").expect("a room");
    let commitment = room["commitment"].as_str().expect("a commitment");
    let (code, output) = verify(&format!("{}/shows/{id}", urls[0]), &[]).await;
    assert!(code == Some(1) && output.contains(commitment), "before the opening: {output}");
    let mut buyers = Vec::new();
    for number in 0..BUYERS {
        buyers.push((client.guest("", number).await.expect("a guest"), join(&client, &show, number).await));
    }

    // The leader that drew the secret, and signed a third of the tokens, exits in the middle of the sale.
    set_sale_start(&urls[0], &organiser, &show, -1).await;
    enter_and_order(&client, &show, &buyers[0].0, &buyers[0].1).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    cluster.kill(leader);
    let (second, third) = ((leader + 1) % 3, (leader + 2) % 3);
    buyers.push((client.guest("", second).await.expect("a guest"), join(&client, &show, second).await));
    let jump = ApiRequest::post(format!("{show}/orders"), json!({ "quantity": 1 })).by(&buyers[1].0);
    assert_eq!(client.send(jump).await.expect("a response").code(), "pass_required");
    join_all(buyers[1..].iter().map(|(buyer, token)| enter_and_order(&client, &show, buyer, token))).await;

    let page = format!("{}/shows/{id}", urls[second]);
    for (buyer, by) in [(0, "by lot"), (BUYERS, "by time, after 9 passes")] {
        let token = buyers[buyer].1.as_str().expect("a token");
        let (code, output) = verify(&page, &["--commitment", commitment, "--token", token]).await;
        let is_complete = ["and 10 passes", by, "got its pass"].iter().all(|words| output.contains(words));
        assert!(code == Some(0) && is_complete, "{output}");
    }
    let (code, output) = verify(&page, &["--commitment", &"00".repeat(32)]).await;
    assert!(code == Some(1) && output.contains("another commitment"), "{output}");
    assert_tampering_is_found(&client, &show).await;

    // A node without a leader stops issuing tokens, and keeps serving the status.
    cluster.kill(third);
    let (alone, url) = (http(WAIT), format!("{}{show}/room", urls[second]));
    let is_rejected = async || {
        let response = alone.post(format!("{url}/tokens")).send().await.expect("a response");
        (response.status() == 503).then_some(())
    };
    until("no more tokens", async || is_rejected().await.is_some()).await;
    assert_eq!(alone.get(&url).send().await.expect("a response").status(), 200);
    cluster.stop_all();
    assert_verified(&cluster.members[second].data);
}

/// The node is down for longer than a silence may last. The pass is postponed by that time, like the other turn.
#[tokio::test(flavor = "multi_thread")]
async fn an_outage_costs_no_time_and_a_postponed_sale_has_a_draw_that_anybody_can_verify() {
    const OUTAGE_MS: u64 = holdfast_ledger::limits::ROOM_OUTAGE_MS + 1_000;
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 1).await;
    let (client, url) = (Client::new(&cluster.urls(), TIMEOUT).expect("a client"), cluster.urls().remove(0));
    let organiser = client.account("organiser@test.example", "password", 0).await.expect("an organiser");
    let id = STANDING.publish(&client, &organiser).await.expect("a show");
    let show = format!("/api/shows/{id}");
    let put = ApiRequest::put(format!("{show}/room"), json!({ "mode": "anonymous" })).by(&organiser);
    let room = client.send(put).await.expect("a response").expect(200, "a room").expect("a room");
    let request = ApiRequest::new(Method::POST, format!("{show}/room/tokens"));
    let called = client.send(request).await.expect("a response").body;
    let (buyer, token) = (client.guest("", 0).await.expect("a guest"), join(&client, &show, 0).await);
    enter_and_order(&client, &show, &buyer, &token).await;
    let turn =
        format!("{show}/room/turn?receipt={}-{}", called["subject"].as_str().expect("hex"), called["issuedAtMs"]);
    let ends_ms = async || {
        let turn = client.send(ApiRequest::get(turn.as_str())).await.expect("a response").body;
        let pass = client.send(ApiRequest::get(format!("{show}/room/pass")).by(&buyer)).await.expect("a response").body;
        [&turn["endsAt"], &pass["expiresAt"]].map(|time| {
            let time = time.as_str().unwrap_or_else(|| panic!("{turn} {pass}"));
            holdfast_intake::moment::read(time, Default::default()).expect("a time")
        })
    };
    let before = ends_ms().await;
    cluster.kill(0);
    tokio::time::sleep(Duration::from_millis(OUTAGE_MS)).await;
    cluster.restart(0).expect("it starts");
    cluster.wait_for_leader().await.expect("a leader");
    let are_postponed = async || {
        ends_ms().await.iter().zip(before).all(|(after_ms, before_ms)| *after_ms >= before_ms + OUTAGE_MS).then_some(())
    };
    until("the turn and the pass end later", async || are_postponed().await.is_some()).await;

    set_sale_start(&url, &organiser, &show, 1).await;
    set_sale_start(&url, &organiser, &show, -1).await;
    enter_and_order(&client, &show, &client.guest("", 0).await.expect("a guest"), &called["token"]).await;
    let flags = [
        "--commitment",
        room["commitment"].as_str().expect("hex"),
        "--token",
        called["token"].as_str().expect("a token"),
    ];
    let (code, output) = verify(&format!("{url}/shows/{id}"), &flags).await;
    let is_complete =
        ["draw 1 of 2", "has no pass", "draw 2 of 2", "by lot"].iter().all(|words| output.contains(words));
    assert!(code == Some(0) && is_complete, "{output}");
    cluster.stop_all();
    assert_verified(&cluster.members[0].data);
}
