//! Waiting: tokens, the status document, and what they cost the log.

use aws_lc_rs::digest::{SHA256, digest};
use data_encoding::HEXLOWER;
use futures_util::{StreamExt, stream};
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Roles;
use holdfast_raft::node::Consistency;
use holdfast_testkit::client::{Client, PASSWORD, new_email};
use holdfast_testkit::network;
use holdfast_testkit::world::{World, settings};
use serde_json::{Value, json};

use super::Sale;
use crate::shows::{Show, all_pages, each, rejected};

fn bytes(hex: &Value) -> Vec<u8> {
    HEXLOWER.decode(hex.as_str().unwrap().as_bytes()).unwrap()
}

fn sha256(bytes: &[u8]) -> String {
    HEXLOWER.encode(digest(&SHA256, bytes).as_ref())
}

/// The server of this test runs no `run_rooms`, so its counts stay in memory. The node itself adds a few entries.
#[tokio::test(start_paused = true)]
async fn two_thousand_people_wait_without_a_log_entry() {
    const PEOPLE: usize = 2_000;
    let mut sale = Sale::scheduled("anonymous", 10).await;
    let app = sale.world.app();
    sale.visitor = Client::anonymous(&network::serve(app.clone()));
    let buyer = Client::signed_up(&sale.visitor.url).await;
    let id = sale.show.id.parse().unwrap();
    let size = async || {
        let read = sale.world.node.read(Consistency::Stale, |state| {
            Ok((state.meta().index, (state.meta().users, holdfast_ledger::query::room(state, id)?)))
        });
        read.await.unwrap()
    };
    let before = size().await;
    let wait = async |number: usize| {
        let mut visitor = sale.visitor.clone();
        if number.is_multiple_of(50) {
            let token = sale.token(&visitor).await;
            visitor.get(&sale.show.path("/room")).await.is(200);
            rejected(&sale.request_pass(&mut visitor, &token).await, 409, "not_your_turn", None);
            rejected(&sale.request_pass(&mut buyer.clone(), &token).await, 409, "not_your_turn", None);
        } else {
            assert_eq!(visitor.status_of("POST", &sale.show.path("/room/tokens"), None).await, 201);
        }
    };
    stream::iter(0..PEOPLE).for_each_concurrent(8, wait).await;
    let after = size().await;
    assert!(after.0 - before.0 < 50, "from entry {} to {}", before.0, after.0);
    assert_eq!(after.1, before.1);

    // All that the node remembers of them is one number.
    let report: Vec<_> = app.rooms.take_report().into_values().flatten().map(|span| span.tokens as usize).collect();
    assert_eq!(report, [PEOPLE]);
}

#[tokio::test(start_paused = true)]
async fn the_status_is_the_same_for_all_and_reveals_the_secret_at_the_opening() {
    let mut sale = Sale::scheduled("anonymous", 10).await;
    let path = sale.show.path("/room");
    let (own, public) = (sale.show.organiser.get(&path).await.is(200), sale.visitor.get(&path).await.is(200));
    assert_eq!((own.header("cache-control"), own.header("set-cookie")), ("public, max-age=2", ""));
    assert_eq!(own.text, public.text);
    assert_eq!((&own.body["status"], &own.body["secret"]), (&json!("scheduled"), &Value::Null));
    assert_eq!(sale.visitor.get(&format!("{path}/record")).await.is(200).body["secret"], Value::Null);
    let early = sale.join(&sale.visitor).await.is(201).body;
    assert_eq!(early["rank"], Value::Null);
    sale.status_when(|room| room["waiting"] == 1).await;
    let again = sale.show.send("PUT", "/room", json!({"mode": "anonymous"})).await.is(200);
    assert_eq!(again.body["commitment"], own.body["commitment"]);

    sale.open().await;
    let secret = bytes(&sale.status_when(|_| true).await["secret"]);
    assert_eq!(sha256(&secret), own.body["commitment"]);
    let late = sale.join(&sale.visitor).await.is(201).body;
    let mut ranks = Vec::new();
    for (token, time_ms) in [(&early, 0), (&late, late["issuedAtMs"].as_u64().unwrap())] {
        let lot = sha256(&[&secret[..], &bytes(&token["subject"])].concat());
        ranks.push(json!(format!("{time_ms:016x}{}", &lot[..16])));
        let pass = sale.enter(&mut sale.visitor.clone(), &token["token"]).await.is(201);
        assert_eq!(Some(&pass.body["rank"]), ranks.last());
    }
    assert_eq!(late["rank"], ranks[1]);
    let recorded = all_pages(&sale.visitor, &format!("{path}/record/passes?limit=1")).await;
    assert_eq!(each(&recorded, "rank"), [&ranks[0], &ranks[1]]);
}

#[tokio::test(start_paused = true)]
async fn a_token_whose_count_was_lost_is_called_all_the_same() {
    let mut sale = Sale::scheduled("anonymous", 10).await;
    // This server never reports its tokens, like a node that crashes.
    let token = sale.token(&Client::anonymous(&sale.world.with(settings()))).await;
    sale.open().await;
    let frontier = |room: &Value| room["frontier"].as_str().unwrap().to_string();
    let room = sale.status_when(|room| frontier(room) > format!("{:016x}", 1)).await;
    assert_eq!(room["tokens"], 0);
    sale.enter(&mut sale.visitor.clone(), &token).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn the_room_pauses_while_all_is_held_and_then_says_sold_out() {
    let mut sale = Sale::scheduled("anonymous", 2).await;
    sale.open().await;
    let (mut buyer, mut second) = (Client::signed_up(&sale.world.url).await, sale.visitor.clone());
    let token = sale.token(&buyer).await;
    sale.enter(&mut buyer, &token).await.is(201);
    let order = sale.show.order(&buyer, json!({"quantity": 2})).await.is(201).id();
    sale.status_when(|room| room["status"] == "paused").await;
    let token = sale.token(&second).await;
    let waiting = sale.request_pass(&mut second, &token).await.is(409);
    assert_eq!(waiting.header("retry-after"), "2");
    buyer.pay(&order, "tok_visa").await.is(201);
    rejected(&sale.enter(&mut second, &token).await, 409, "sold_out", None);
    rejected(&sale.join(&second).await, 409, "sold_out", None);
    sale.status_when(|room| room["status"] == "sold_out").await;

    sale.show.send("POST", "/cancel", Value::Null).await;
    let record = sale.show.path("/room/record");
    second.until(&record, |record| record.body["closures"] == 1).await;
}

#[tokio::test(start_paused = true)]
async fn organisers_and_operators_manage_rooms() {
    let world = World::fresh().await;
    let mut show = Show::draft(&Client::signed_up(&world.url).await, json!({})).await;
    let (mut other, path, email) = (Client::anonymous(&world.url), show.path("/room"), new_email());
    let credentials = json!({"email": email, "password": PASSWORD});
    let user = other.post("/api/users/signup", credentials.clone()).await.is(201).id().parse().unwrap();
    rejected(&show.send("PUT", "/room", json!({"mode": "lottery"})).await, 400, "invalid", Some("mode"));
    let cut_off = json!({"mode": "anonymous", "accountsCreatedBefore": "2030-01-01T00:00:00Z"});
    rejected(&show.send("PUT", "/room", cut_off).await, 400, "ambiguous", Some("accountsCreatedBefore"));
    rejected(&other.put(&path, json!({"mode": "account"})).await, 404, "show_not_found", None);
    show.send("PUT", "/room", json!({"mode": "account"})).await.is(200);
    assert_eq!(show.send("GET", "/room", Value::Null).await.is(200).header("cache-control"), "no-store");
    for hidden in ["", "/record", "/record/passes"] {
        rejected(&other.get(&format!("{path}{hidden}")).await, 404, "room_not_found", None);
    }
    show.publish().await;
    rejected(&other.put(&path, json!({"mode": "account"})).await, 403, "not_owner", None);

    let roles = Roles { seller: true, operator_read: true, operator_admin: true };
    world.as_system(Command::SetRoles { user, roles }).await;
    other.post("/api/users/signin", credentials).await.is(200);
    assert_eq!(each(&other.get("/api/operator/rooms").await.is(200).body, "showId"), [&json!(show.id)]);
    let ceiling = "/api/operator/room-ceiling";
    rejected(&other.put(ceiling, json!({"passesPerSecond": 0})).await, 400, "invalid", Some("passesPerSecond"));
    other.put(ceiling, json!({"passesPerSecond": 1})).await.is(200);
    assert_eq!(other.get(ceiling).await.is(200).body, json!({"passesPerSecond": 1, "source": "operator"}));
    assert_eq!(other.delete(ceiling).await.is(200).body, json!({"passesPerSecond": 1_000, "source": "default"}));
    other.delete(&path).await.is(204);
    assert_eq!(other.get(&path).await.is(200).body["status"], "closed");
    assert_eq!(other.get("/api/operator/rooms").await.is(200).body, json!([]));
}
