//! API keys: programs act for a user, within the scopes of their keys.

use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::entities::{Scopes, SignedIn};
use holdfast_testkit::client::{Client, PASSWORD, TestResponse, a_ticket_and_a_buyer};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

const KEYS: &str = "/api/users/me/keys";

/// Creates a key of this user.
async fn key(user: &mut Client, scopes: &[&str]) -> TestResponse {
    user.post(KEYS, json!({"name": "Box office", "scopes": scopes})).await.is(201)
}

/// Returns a client that sends this key's token.
fn program(key: &TestResponse) -> Client {
    let token = key.body["token"].as_str().expect("a token");
    Client::anonymous(SHARED_URL).with("authorization", format!("Bearer {token}"))
}

#[tokio::test(start_paused = true)]
async fn a_key_acts_for_its_user_until_it_is_revoked() {
    let mut seller = Client::new().await;
    let made = key(&mut seller, &["read", "sell"]).await;
    let token = made.body["token"].as_str().expect("a token");
    assert!(token.starts_with("hfk_"), "{token}");
    let listed = seller.get(KEYS).await.is(200);
    assert!(!listed.text.contains(token), "a token is shown once: {}", listed.text);
    let shown = &listed.body[0];
    assert_eq!((&shown["name"], &shown["scopes"]), (&json!("Box office"), &json!(["read", "sell"])));
    assert!(shown["createdAt"].is_string() && shown["createdAt"] == made.body["createdAt"], "{shown}");

    let mut office = program(&made);
    let ticket = office.ticket("20").await;
    let own = seller.get("/api/tickets?seller=me").await.is(200).body;
    assert_eq!(own[0]["id"], json!(ticket), "the ticket is the user's");
    assert_eq!(office.get("/api/tickets?seller=me").await.is(200).body, own);
    let current = office.get("/api/users/currentuser").await.is(200).body;
    assert_eq!(current["currentUser"]["id"], json!(seller.user_id().await));

    let path = format!("{KEYS}/{}", made.id());
    Client::new().await.delete(&path).await.is(404);
    seller.delete(&path).await.is(204);
    assert_eq!(office.get("/api/sales").await.is(401).code(), "not_signed_in");
    assert_eq!(office.get("/api/users/currentuser").await.is(200).body["currentUser"], Value::Null);
    assert_eq!(seller.get(KEYS).await.is(200).body, json!([]));
}

#[tokio::test(start_paused = true)]
async fn the_scopes_of_a_key_limit_it() {
    let ticket = Client::new().await.ticket("20").await;
    let mut user = Client::new().await;
    let mut reads = program(&key(&mut user, &["read"]).await);
    reads.get("/api/orders").await.is(200);
    let order = json!({ "ticketId": ticket });
    assert_eq!(reads.post("/api/orders", order.clone()).await.is(403).code(), "scope_missing");
    assert_eq!(reads.post("/api/tickets", json!({"title": "a", "price": 1})).await.is(403).code(), "scope_missing");
    let mut buys = program(&key(&mut user, &["buy"]).await);
    assert_eq!(buys.get("/api/orders").await.is(403).code(), "scope_missing");
    let order = buys.post("/api/orders", order).await.is(201).id();
    buys.delete(&format!("/api/orders/{order}")).await.is(204);
}

#[tokio::test(start_paused = true)]
async fn no_key_changes_accounts_or_acts_as_an_operator() {
    let mut operator = Client::operator().await;
    let made = key(&mut operator, &["read", "sell", "buy"]).await;
    let mut program = program(&made);
    let password = json!({"password": PASSWORD, "newPassword": "another one"});
    for (method, path, body) in [
        ("GET", "/api/users/me", None),
        ("PUT", "/api/users/me/password", Some(password)),
        ("DELETE", "/api/users/me", Some(json!({ "password": PASSWORD }))),
        ("GET", KEYS, None),
        ("POST", KEYS, Some(json!({"name": "another", "scopes": ["buy"]}))),
        ("DELETE", "/api/users/me/sessions", None),
        ("GET", "/api/operator/users", None),
        ("POST", "/api/operator/invariants", Some(json!({}))),
        ("GET", "/api/events", None),
    ] {
        let response = program.send(method, path, body).await;
        assert_eq!((response.status, response.code()), (403, "key_not_allowed"), "{method} {path}");
    }
    program.post("/api/users/refresh", json!({})).await.is(401);
}

#[tokio::test(start_paused = true)]
async fn a_ban_ends_all_keys() {
    let mut user = Client::new().await;
    let mut program = program(&key(&mut user, &["read"]).await);
    program.get("/api/orders").await.is(200);
    let id = user.user_id().await.parse().expect("an id");
    World::shared().await.as_system(Command::BanUser { user: id }).await;
    program.get("/api/orders").await.is(401);
}

#[tokio::test(start_paused = true)]
async fn a_key_needs_a_name_and_scopes() {
    let mut user = Client::new().await;
    key(&mut user, &["read"]).await;
    for (body, field) in [
        (json!({"scopes": ["read"]}), "name"),
        (json!({"name": "\u{200b}\0", "scopes": ["read"]}), "name"),
        (json!({"name": "a"}), "scopes"),
        (json!({"name": "a", "scopes": ["everything"]}), "scopes"),
        (json!({"name": "a", "scopes": ["read"], "admin": true}), "admin"),
    ] {
        let response = user.post(KEYS, body).await.is(400);
        assert_eq!(response.body["errors"][0]["field"], field, "{response:?}");
    }
    for token in ["hfk_", "hfk_000000000000000100000000", "hfk_000000000000000100000000AAAA"] {
        let mut other = Client::anonymous(SHARED_URL).with("authorization", format!("Bearer {token}"));
        other.get("/api/orders").await.is(401);
    }
}

#[tokio::test(start_paused = true)]
async fn door_codes_need_the_scope_buy_unless_the_key_is_older() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    let paths = [format!("/api/orders/{order}/tickets"), format!("/api/orders/{order}/tickets/{ticket}.jws")];
    let mut reads = program(&key(&mut buyer, &["read"]).await);
    let mut buys = program(&key(&mut buyer, &["read", "buy"]).await);

    // Released builds made secrets of 32 bytes, which are 43 characters.
    let user = buyer.user_id().await;
    let token = format!("hfk_{user}{}", "A".repeat(43));
    let token_hash =
        aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, token.as_bytes()).as_ref().try_into().unwrap();
    let session = buyer.get("/api/users/me/sessions").await.is(200).body[0]["id"].as_str().unwrap().parse().unwrap();
    let actor = Actor::User(SignedIn { user: user.parse().unwrap(), session, epoch: 0 });
    let command = Command::CreateApiKey {
        name: "Old".into(),
        scopes: Scopes { read: true, ..Scopes::default() },
        token_hash: holdfast_ledger::secret::Secret(token_hash),
    };
    assert!(World::shared().await.app().propose(actor, None, command).await.unwrap().is_ok());
    let mut older = Client::anonymous(SHARED_URL).with("authorization", format!("Bearer {token}"));

    for path in paths {
        assert_eq!(reads.get(&path).await.is(403).code(), "scope_missing");
        buys.get(&path).await.is(200);
        older.get(&path).await.is(200);
    }
}

#[tokio::test(start_paused = true)]
async fn a_password_that_is_sent_with_a_new_key_is_checked() {
    let mut user = Client::new().await;
    let body = |password: &str| json!({"name": "phone", "scopes": ["read"], "password": password});
    assert_eq!(user.post(KEYS, body("wrong")).await.is(400).code(), "wrong_password");
    user.post(KEYS, body(PASSWORD)).await.is(201);
}
