//! Passes: which tokens get one, and which orders need one.

use holdfast_api::SigningKey;
use holdfast_api::app::token::{Purpose, Tokens};
use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::entities::SignedIn;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use holdfast_testkit::client::Client;
use holdfast_testkit::world::{SEED, World};
use serde_json::{Value, json};

use super::Sale;
use crate::shows::{Show, rejected, segment};

/// Signs up a user whose address is verified.
pub async fn verified(world: &World, email: &str) -> Client {
    let mut client = Client::anonymous(&world.url);
    let signed_up = client.post("/api/users/signup", json!({"email": email, "password": "passw0rd"})).await.is(201);
    let user = signed_up.id().parse().unwrap();
    let sessions = world.node.read(Consistency::Stale, |state| query::sessions_of_user(state, user)).await.unwrap();
    let actor = Actor::User(SignedIn { user, session: sessions[0].0, epoch: 0 });
    let asked = world.node.propose(Submitted { actor, idempotency: None, command: Command::RequestVerification }).await;
    let Ok(Reply::Request { request, .. }) = asked.unwrap().outcome.settled else { panic!("no request") };
    world.as_system(Command::VerifyEmail { user, request }).await;
    client
}

#[tokio::test(start_paused = true)]
async fn every_way_to_a_lock_needs_a_pass_and_a_pass_has_one_live_order() {
    let mut sale = Sale::scheduled("anonymous", 10).await;
    let stalls = sale.show.category(json!({"name": "Stalls", "price": 30})).await;
    sale.show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Stalls", "A", 2)]})).await;
    sale.open().await;
    let mut buyer = Client::signed_up(&sale.world.url).await;
    assert_eq!(buyer.get(&sale.show.path("")).await.is(200).body["waitingRoom"], true);
    let seat = buyer.get(&sale.show.path("/tickets")).await.is(200).body[0]["id"].clone();
    let mut keyed = buyer.with("idempotency-key", "first");
    let ways = [
        (sale.show.path("/orders"), json!({"quantity": 1})),
        ("/api/orders".into(), json!({ "ticketId": seat })),
        (sale.show.path("/waiting-list"), json!({"quantity": 3, "categoryId": stalls})),
    ];
    for (path, body) in &ways {
        let response = keyed.post(path, body.clone()).await;
        rejected(&response, 403, "pass_required", None);
        assert_eq!(response.body["room"], sale.show.path("/room"));
    }
    rejected(&buyer.get(&sale.show.path("/room/pass")).await, 404, "pass_not_found", None);

    let token = sale.token(&buyer).await;
    let pass = sale.enter(&mut buyer, &token).await.is(201).body;
    assert_eq!(buyer.get(&sale.show.path("/room/pass")).await.is(200).body, pass);
    let order = keyed.post(&ways[1].0, ways[1].1.clone()).await.is(201).id();
    let second = sale.show.order(&buyer, json!({"quantity": 1})).await;
    rejected(&second, 409, "pass_has_order", None);
    assert_eq!(second.body["orderId"], order);

    let other = Client::signed_up(&sale.world.url).await;
    rejected(&sale.show.order(&other, json!({"quantity": 1})).await, 403, "pass_required", None);
    sale.show.send("DELETE", "/room", Value::Null).await.is(204);
    sale.show.order(&other, json!({"quantity": 1})).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn forged_foreign_and_used_tokens_get_no_pass() {
    let mut sale = Sale::scheduled("anonymous", 10).await;
    let mut elsewhere = Show::standing(&sale.world.url, 20, 10).await;
    elsewhere.send("PUT", "/room", json!({"mode": "anonymous"})).await.is(200);
    let foreign = sale.visitor.clone().send("POST", &elsewhere.path("/room/tokens"), None).await.is(201);
    let token = sale.token(&sale.visitor).await;
    sale.open().await;
    let claims = json!({"show": sale.show.id, "sub": "00".repeat(16), "at": 1});
    let sign = |seed, purpose| Tokens::new(SigningKey::from_seed(seed), "holdfast").sign(purpose, &claims, 1, None);
    let (genuine, backdated) = (token.as_str().unwrap(), sign(&[9; 32], Purpose::Room));
    let part = |token: &str, at: usize| token.split('.').nth(at).unwrap().to_string();
    let altered = [part(genuine, 0), part(&backdated, 1), part(genuine, 2)].join(".");
    let other_purpose = sign(&SEED, Purpose::Transfer);
    for bad in [json!("x"), json!(backdated), json!(altered), json!(other_purpose), foreign.body["token"].clone()] {
        rejected(&sale.request_pass(&mut sale.visitor.clone(), &bad).await, 400, "invalid_token", Some("token"));
    }

    // The response with the guest's session is lost, and the retry has the same key.
    let keyed = sale.visitor.with("idempotency-key", "mine");
    let lost = sale.enter(&mut keyed.clone(), &token).await.is(201);
    let with_token = json!({"token": token, "withToken": true});
    let retry = keyed.clone().post(&sale.show.path("/room/passes"), with_token).await.is(201);
    assert_eq!((&retry.body["userId"], retry.header("set-cookie")), (&lost.body["userId"], ""));
    let thieves = [sale.visitor.clone(), sale.visitor.with("idempotency-key", "other"), elsewhere.organiser.clone()];
    for mut thief in thieves {
        rejected(&sale.request_pass(&mut thief, &token).await, 409, "rank_used", None);
    }
    let guest = sale.visitor.with("authorization", format!("Bearer {}", retry.body["sessionToken"].as_str().unwrap()));
    sale.show.order(&guest, json!({"quantity": 2})).await.is(201);
    rejected(&elsewhere.order(&guest, json!({"quantity": 1})).await, 403, "pass_required", None);
}

#[tokio::test(start_paused = true)]
async fn a_silence_of_the_cluster_ends_neither_a_pass_nor_a_turn() {
    let mut sale = Sale::scheduled("anonymous", 10).await;
    let mut buyer = Client::signed_up(&sale.world.url).await;
    let (used, unused) = (sale.token(&buyer).await, sale.token(&buyer).await);
    sale.open().await;
    let pass = sale.enter(&mut buyer, &used).await.is(201).body;
    sale.status_when(|room| room["frontier"].as_str().unwrap() > format!("{:016x}", 1).as_str()).await;
    // The clocks move in one step, so no entry lies within these minutes.
    tokio::time::advance(std::time::Duration::from_secs(11 * 60)).await;
    let later = buyer.get(&sale.show.path("/room/pass")).await.is(200).body;
    assert!(later["expiresAt"].as_str() > pass["expiresAt"].as_str(), "{pass} became {later}");
    sale.enter(&mut sale.visitor.clone(), &unused).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn in_account_mode_a_mailbox_has_one_lot() {
    let mut sale = Sale::scheduled("account", 10).await;
    rejected(&sale.join(&sale.visitor).await, 401, "not_signed_in", None);
    rejected(&sale.join(&Client::signed_up(&sale.world.url).await).await, 403, "verified_account_required", None);
    let mut bob = verified(&sale.world, "bob@example.org").await;
    let mut alias = verified(&sale.world, "Bob+two@example.org").await;
    let mut carl = verified(&sale.world, "carl@example.org").await;
    let (own, second) = (sale.join(&bob).await.is(201).body, sale.join(&alias).await.is(201).body);
    assert_eq!(own["subject"], second["subject"]);
    assert_ne!(own["subject"], sale.join(&carl).await.is(201).body["subject"]);
    sale.open().await;
    rejected(&sale.request_pass(&mut carl, &own["token"]).await, 403, "foreign_token", None);
    sale.enter(&mut bob, &own["token"]).await.is(201);
    rejected(&sale.request_pass(&mut alias, &second["token"]).await, 409, "rank_used", None);
    let cut_off = json!({"mode": "account", "accountsCreatedBefore": "2020-01-01T00:00:00Z"});
    sale.show.send("PUT", "/room", cut_off).await.is(200);
    rejected(&sale.join(&carl).await, 403, "account_too_new", None);
}
