//! What one account or address can do to a room, and what a postponement or an outage does.

use holdfast_api::{Quota, RateLimits};
use holdfast_ledger::command::Command;
use holdfast_ledger::limits::ROOM_HEARTBEAT_MS;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use holdfast_testkit::client::Client;
use holdfast_testkit::{network, until};
use serde_json::{Value, json};

use super::Sale;
use super::passes::verified;
use crate::limits::behind_a_proxy;
use crate::shows::{Show, all_pages, each, rejected};

const CAMPUS: &str = "192.0.2.1";

async fn turn(sale: &Sale, token: &Value) -> Value {
    let receipt = format!("{}-{}", token["subject"].as_str().unwrap(), token["issuedAtMs"]);
    sale.visitor.clone().get(&sale.show.path(&format!("/room/turn?receipt={receipt}"))).await.is(200).body
}

/// Returns the number of tokens that a server which runs no `run_rooms` has counted.
fn counted(app: &holdfast_api::App) -> u32 {
    app.rooms.take_report().into_values().flatten().map(|span| span.tokens).sum()
}

#[tokio::test(start_paused = true)]
async fn repeats_of_one_account_count_once() {
    let mut sale = Sale::scheduled("account", 10).await;
    let app = sale.world.app();
    let url = network::serve(app.clone());
    let bob = verified(&sale.world, "bob@example.org").await.at(&url);
    let carl = verified(&sale.world, "carl@example.org").await.at(&url);
    for client in [&bob; 20].into_iter().chain([&carl]) {
        sale.token(client).await;
    }
    assert_eq!(counted(&app), 2);
    sale.open().await;
    for _ in 0..20 {
        sale.token(&bob).await;
    }
    let later = counted(&app);
    assert!((1..=2).contains(&later), "{later}: the requests span at most two periods of ten minutes");
}

#[tokio::test(start_paused = true)]
async fn a_retry_with_its_key_has_the_same_lot() {
    let mut sale = Sale::scheduled("anonymous", 10).await;
    let app = sale.world.app();
    let keyed = Client::anonymous(&network::serve(app.clone())).with("idempotency-key", "mine");
    let subject = async |client: &Client| sale.join(client).await.is(201).body["subject"].clone();
    let first = subject(&keyed).await;
    assert_eq!((subject(&keyed).await, counted(&app)), (first.clone(), 1));
    assert_eq!(subject(&keyed.at(&sale.world.url)).await, first, "at another server");
    let at = behind_a_proxy(&sale.world, RateLimits::default());
    let user = Client::signed_up(&sale.world.url).await;
    for other in [at(CAMPUS), user].map(|sender| sender.with("idempotency-key", "mine")) {
        assert_ne!(subject(&other).await, first);
    }
    assert_ne!(subject(&sale.visitor.with("idempotency-key", "other")).await, first);

    // A late retry does not undo the change that followed its first attempt.
    let (path, mut organiser) = (sale.show.path("/room"), sale.show.organiser.with("idempotency-key", "put"));
    organiser.put(&path, json!({"mode": "account"})).await.is(200);
    sale.show.send("DELETE", "/room", Value::Null).await.is(204);
    assert_eq!(organiser.put(&path, json!({"mode": "account"})).await.is(200).body["status"], "closed");
}

#[tokio::test(start_paused = true)]
async fn tokens_have_a_budget_of_their_own() {
    let sale = Sale::scheduled("anonymous", 10).await;
    let hourly = |requests| Quota { requests, window_s: 3_600 };
    let limits = RateLimits { credentials: hourly(1), room_tokens: hourly(3), ..RateLimits::default() };
    let at = behind_a_proxy(&sale.world, limits);
    for _ in 0..3 {
        sale.token(&at(CAMPUS)).await;
    }
    assert_eq!(sale.join(&at(CAMPUS)).await.is(429).body["limit"], "room_tokens");
    at(CAMPUS).send("POST", "/api/users/guest", None).await.is(201);
    sale.token(&at("198.51.100.1")).await;
}

/// Twenty tickets allow twenty unused passes, and a quarter of those is five.
#[tokio::test(start_paused = true)]
async fn one_address_holds_a_quarter_of_the_unused_passes() {
    let mut sale = Sale::scheduled("anonymous", 20).await;
    let at = behind_a_proxy(&sale.world, RateLimits::default());
    let mut tokens = Vec::new();
    for _ in 0..7 {
        tokens.push(sale.token(&sale.visitor).await);
    }
    sale.open().await;
    let mut first = at(CAMPUS);
    sale.enter(&mut first, &tokens[0]).await.is(201);
    for token in &tokens[1..5] {
        sale.enter(&mut at(CAMPUS), token).await.is(201);
    }
    sale.enter(&mut at("198.51.100.1"), &tokens[6]).await.is(201);
    sale.status_when(|room| room["frontier"].as_str().unwrap() >= format!("{:016x}{:016x}", 1, 0).as_str()).await;
    let mut sixth = sale.request_pass(&mut at(CAMPUS), &tokens[5]).await;
    while sixth.code() == "room_full" && sixth.body["max"].is_null() {
        sixth = sale.request_pass(&mut at(CAMPUS), &tokens[5]).await;
    }
    rejected(&sixth, 409, "room_full", None);
    assert_eq!((&sixth.body["max"], sixth.header("retry-after")), (&json!(5), "2"));

    // A holder gets their pass again, and their order frees a place. Another ticket keeps the stock at twenty.
    sale.request_pass(&mut first, &tokens[0]).await.is(201);
    sale.show.order(&first, json!({"quantity": 1})).await.is(201);
    sale.show.category(json!({"name": "Gallery", "price": 10, "capacity": 1})).await;
    sale.enter(&mut at(CAMPUS), &tokens[5]).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn full_rooms_take_nothing_from_the_pace() {
    let mut sale = Sale::scheduled("anonymous", 100).await;
    sale.world.as_system(Command::SetRoomCeiling { passes_per_s: 9 }).await;
    for _ in 0..2 {
        let mut other = Show::standing(&sale.world.url, 20, 1).await;
        other.send("PUT", "/room", json!({"mode": "anonymous"})).await.is(200);
        let real = std::mem::replace(&mut sale.show, other);
        for _ in 0..5 {
            sale.enter(&mut sale.visitor.clone(), &sale.token(&sale.visitor).await).await.is(201);
        }
        sale.token(&sale.visitor).await;
        sale.status_when(|room| room["passesUnused"] == 5 && room["waiting"] == 1).await;
        sale.show = real;
    }
    for _ in 0..100 {
        sale.token(&sale.visitor).await;
    }
    sale.open().await;
    sale.status_when(|room| room["pace"] == 9).await;
}

#[tokio::test(start_paused = true)]
async fn a_postponed_sale_gets_a_new_draw_and_the_record_keeps_both() {
    let mut sale = Sale::scheduled("anonymous", 10).await;
    sale.open().await;
    let mut buyer = Client::signed_up(&sale.world.url).await;
    let early = sale.join(&buyer).await.is(201).body;
    let first_pass = sale.enter(&mut buyer, &early["token"]).await.is(201).body;
    assert_eq!(turn(&sale, &early).await, json!({"status": "entered", "endsAt": first_pass["expiresAt"]}));
    let first = sale.status_when(|_| true).await;

    sale.show.send("PATCH", "", json!({"saleStartsAt": "2098-01-01T10:00:00Z"})).await.is(200);
    let second = sale.status_when(|room| room["status"] == "scheduled").await;
    assert_eq!((&second["draw"], &second["secret"]), (&json!(2), &Value::Null));
    assert_ne!(second["commitment"], first["commitment"]);
    rejected(&buyer.get(&sale.show.path("/room/pass")).await, 404, "pass_not_found", None);
    assert_eq!(turn(&sale, &early).await, json!({"status": "waiting"}));
    let late = sale.join(&sale.visitor).await.is(201).body;
    sale.open().await;
    for (mut client, token) in [(buyer, &early), (sale.visitor.clone(), &late)] {
        let pass = sale.enter(&mut client, &token["token"]).await.is(201).body;
        assert!(pass["rank"].as_str().unwrap().starts_with(&"0".repeat(16)), "{pass}");
    }

    let (record, mut visitor) = (sale.show.path("/room/record"), sale.visitor.clone());
    for (query, commitment, passes) in [("?draw=1", &first["commitment"], 1), ("", &second["commitment"], 2)] {
        let head = visitor.get(&format!("{record}{query}")).await.is(200).body;
        assert_eq!((&head["commitment"], &head["passes"], &head["draws"]), (commitment, &json!(passes), &json!(2)));
    }
    let passes = all_pages(&visitor, &format!("{record}/passes?draw=1&limit=1")).await;
    assert_eq!(each(&passes, "rank"), [&first_pass["rank"]]);
    assert_eq!(each(&all_pages(&visitor, &format!("{record}/passes?limit=1")).await, "rank").len(), 2);
    for missing in ["?draw=0", "/advances?draw=3"] {
        rejected(&visitor.get(&format!("{record}{missing}")).await, 404, "room_not_found", None);
    }
    rejected(&visitor.get(&sale.show.path("/room/turn?receipt=ab-1")).await, 400, "invalid", Some("receipt"));
}

/// Without these advances, every quiet minute would look like an outage, and no pass would ever expire.
#[tokio::test(start_paused = true)]
async fn the_leader_keeps_a_quiet_room_changing_while_a_pass_runs() {
    let mut sale = Sale::scheduled("anonymous", 10).await;
    sale.open().await;
    let mut buyer = Client::signed_up(&sale.world.url).await;
    let token = sale.token(&buyer).await;
    sale.enter(&mut buyer, &token).await.is(201);
    let (id, node) = (sale.show.id.parse().unwrap(), &sale.world.node);
    let room = async || node.read(Consistency::Stale, |state| query::room(state, id)).await.unwrap().unwrap();
    let later_ms = node.agreed_time_ms() + 2 * ROOM_HEARTBEAT_MS - 2_000;
    assert!(room().await.needs_heartbeat(later_ms));
    until("the room changes", async || !room().await.needs_heartbeat(later_ms)).await;
}
