//! A guest's tickets can be found again by their address, and only by its owner.

use holdfast_testkit::client::{Client, PASSWORD, new_email};
use holdfast_testkit::shows::{Show, all_pages};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use super::guests::{found_link, mailer, purchase, verify};
use super::{each, rejected};

const TICKETS: &str = "/api/users/me/tickets";

async fn opened(world: &World, link: &Value) -> Client {
    let mut reader = Client::anonymous(&world.url);
    reader.post("/api/users/guest/link", link.clone()).await.is(200);
    reader
}

async fn codes(holder: &mut Client) -> Vec<Value> {
    each(&holder.get(TICKETS).await.is(200).body, "code").into_iter().cloned().collect()
}

/// Returns the number of emails with their tickets that were requested for a user.
async fn resent(world: &World, user: &str) -> usize {
    let (mut service, mut after, mut count) = (mailer(world).await, 0, 0);
    loop {
        let page = service.get(&format!("/api/events?after={after}")).await.is(200).body;
        let events = page["events"].as_array().expect("events");
        if events.is_empty() {
            return count;
        }
        count += events.iter().filter(|it| it["type"] == "user:tickets_requested" && it["data"]["id"] == user).count();
        after += events.len();
    }
}

#[tokio::test(start_paused = true)]
async fn a_correction_sends_new_codes_and_shuts_out_the_old_address() {
    let world = World::fresh().await;
    let (mut buyer, link) = purchase(&world, &new_email()).await;
    let (mut stranger, id) = (opened(&world, &link).await, buyer.user_id().await);
    let old = codes(&mut stranger).await;
    buyer.put("/api/users/me/email", json!({ "email": new_email() })).await.is(200);

    assert!(codes(&mut stranger).await.is_empty());
    rejected(&stranger.post("/api/users/guest/link", link).await, 400, "link_invalid", Some("token"));
    let new = codes(&mut buyer).await;
    for (code, is_valid) in [(&old[0], false), (&new[0], true)] {
        assert_eq!(buyer.post("/api/tickets/verify", json!({ "token": code })).await.body["valid"], is_valid);
    }
    assert_eq!(resent(&world, &id).await, 1);
    let emailed = mailer(&world).await.get(&format!("/api/services/users/{id}/tickets?upcoming=true")).await.body;
    assert_eq!(each(&emailed, "code"), Vec::from_iter(&new));
}

#[tokio::test(start_paused = true)]
async fn a_rejected_request_leaves_the_address_and_its_link() {
    let (world, email) = (World::shared().await, new_email());
    let (mut buyer, link) = purchase(world, &email).await;
    let paid = buyer.get("/api/orders").await.body[0]["id"].clone();
    for (order, status) in [(json!("0".repeat(24)), 404), (paid, 201)] {
        buyer
            .post("/api/payments", json!({"orderId": order, "token": "tok_visa", "email": new_email()}))
            .await
            .is(status);
    }
    let ticket = buyer.get(TICKETS).await.body[0]["ticketId"].clone();
    let own = buyer.post("/api/transfers", json!({ "ticketIds": [ticket] })).await.is(201).body;
    let accept = buyer.post("/api/transfers/accept", json!({"token": own["token"], "email": new_email()})).await;
    assert_eq!(accept.code(), "own_transfer");
    assert_eq!(buyer.get("/api/users/me").await.body["email"], email);
    opened(world, &link).await;
}

#[tokio::test(start_paused = true)]
async fn the_link_of_a_search_opens_all_orders_of_its_address() {
    let (world, email) = (World::shared().await, new_email());
    let (_, first) = purchase(world, &email.to_uppercase()).await;
    let mut typist = purchase(world, &email).await.0;
    let second = found_link(world, &mut typist).await;
    assert_eq!(codes(&mut typist).await.len(), 2, "typing an address opens nothing of it");
    let all = codes(&mut opened(world, &second).await).await;
    assert_eq!(all.len(), 4);
    typist.get(TICKETS).await.is(401);
    assert_eq!(codes(&mut opened(world, &first).await).await, all[2..], "an order's link follows its order");
}

#[tokio::test(start_paused = true)]
async fn finding_tickets_reveals_nothing_and_sends_five_emails_a_day() {
    let (world, email) = (World::fresh().await, new_email());
    let id = purchase(&world, &email).await.0.user_id().await;
    let mut anybody = Client::anonymous(&world.url);
    let unknown = anybody.post("/api/users/find-tickets", json!({ "email": new_email() })).await.is(202).body;
    anybody.post("/api/users/reset", json!({ "email": email })).await.is(202);
    assert_eq!(resent(&world, &id).await, 1, "a guest has no password to reset");
    for _ in 0..6 {
        assert_eq!(anybody.post("/api/users/find-tickets", json!({ "email": email })).await.is(202).body, unknown);
    }
    assert_eq!(resent(&world, &id).await, 5);
}

#[tokio::test(start_paused = true)]
async fn an_account_receives_the_guest_orders_of_an_address_that_it_has_verified() {
    let (world, email) = (World::fresh().await, new_email());
    let (mut account, waiting) = (Client::anonymous(&world.url), "/api/users/me/guest-orders");
    let bought = codes(&mut purchase(&world, &email).await.0).await;
    account.post("/api/users/signup", json!({"email": email, "password": PASSWORD})).await.is(201);
    assert_eq!(account.get(waiting).await.is(200).body["found"], false);
    assert_eq!(account.post(waiting, json!({})).await.code(), "verified_account_required");
    verify(&world, &mut account).await;
    assert_eq!(codes(&mut account).await, bought);

    purchase(&world, &email).await;
    assert_eq!(account.get(waiting).await.body["found"], true);
    account.post(waiting, json!({})).await.is(204);
    assert_eq!(codes(&mut account).await.len(), 4);
}

#[tokio::test(start_paused = true)]
async fn a_guest_is_erased_from_their_link_or_by_an_operator() {
    let (world, mut operator) = (World::shared().await, Client::operator().await);
    let mut buyer = purchase(world, &new_email()).await.0;
    let link = found_link(world, &mut buyer).await;
    let (path, erase) = (format!("/api/operator/users/{}", buyer.user_id().await), Some(json!({})));
    rejected(&buyer.send("DELETE", "/api/users/me", erase.clone()).await, 403, "email_not_proven", None);
    opened(world, &link).await.send("DELETE", "/api/users/me", erase).await.is(204);
    assert_eq!(operator.get(&path).await.is(200).body["email"], Value::Null);

    let path = format!("/api/operator/users/{}", purchase(world, &new_email()).await.0.user_id().await);
    operator.post(&format!("{path}/resend-tickets"), json!({})).await.is(200);
    assert_eq!(operator.delete(&path).await.is(200).body["email"], Value::Null);
    let account = format!("/api/operator/users/{}", Client::new().await.user_id().await);
    rejected(&operator.delete(&account).await, 409, "not_a_guest", None);
}

#[tokio::test(start_paused = true)]
async fn a_browser_keeps_the_orders_of_all_its_addresses_and_a_link_opens_only_its_own() {
    let (world, own, other) = (World::fresh().await, new_email(), new_email());
    let (mut buyer, link) = purchase(&world, &own).await;
    let (first, show) = (codes(&mut buyer).await, Show::standing(&world.url, 20, 9).await);
    let gift = show.order(&buyer, json!({"quantity": 1})).await.is(201).id();
    let payment =
        buyer.post("/api/payments", json!({"orderId": gift, "token": "tok_visa", "email": other})).await.is(201).id();

    buyer.get(&format!("/api/payments/{payment}")).await.is(200);
    assert_eq!(buyer.get(&format!("/api/orders/{gift}/email")).await.is(200).body["email"], other);
    assert_eq!(codes(&mut buyer).await[1..], first);
    let orders = all_pages(&buyer, "/api/orders?limit=1").await;
    assert_eq!((each(&orders, "id").len(), &orders[0]["id"]), (2, &json!(gift)));
    let mut reader = opened(&world, &link).await;
    assert_eq!(codes(&mut reader).await, first);
    assert_eq!(reader.get(&format!("/api/orders/{gift}")).await.code(), "not_owner");
}
