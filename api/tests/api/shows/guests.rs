//! Guests buy without a password, and neither they nor free accounts multiply the limits of an address.

use holdfast_api::{Quota, RateLimits};
use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::entities::Quotas;
use holdfast_services::key::ServiceKey;
use holdfast_testkit::client::{Client, PASSWORD, new_email};
use holdfast_testkit::clock;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use super::{Show, each, rejected};
use crate::limits::behind_a_proxy;

pub async fn guest(mut visitor: Client) -> Client {
    visitor.send("POST", "/api/users/guest", None).await.is(201);
    visitor
}

/// Returns a client of the notifications service, which puts links into emails.
pub async fn mailer(world: &World) -> Client {
    let key = ServiceKey::from_seed(Service::Notifications, &[42; 32]);
    world.as_system(key.register()).await;
    Client::anonymous(&world.url).with("authorization", format!("Bearer {}", key.token("holdfast", clock::now_s())))
}

pub fn token_of(url: &Value) -> Value {
    json!({ "token": url.as_str().expect("a link").split_once("token=").expect("a token").1 })
}

/// Returns the body with the token of the link in an email to a guest.
pub async fn link_about(world: &World, guest: &str, about: &str) -> Value {
    let contact = mailer(world).await.get(&format!("/api/services/users/{guest}/contact?about={about}")).await;
    token_of(&contact.body["guestLink"])
}

/// Uses "Find my tickets" for the newest guest of an address, and returns the body with the token of its link.
pub async fn found_link(world: &World, guest: &mut Client) -> Value {
    let me = guest.get("/api/users/me").await.is(200);
    guest.post("/api/users/find-tickets", json!({"email": me.body["email"]})).await.is(202);
    link_about(world, &me.id(), "all").await
}

/// Returns the id of the emailed link that was requested last.
pub async fn last_request(world: &World) -> String {
    let mut service = mailer(world).await;
    let events = service.get("/api/events?limit=1").await.body["last"].as_str().unwrap().parse::<u64>().unwrap();
    let last = service.get(&format!("/api/events?after={}", events - 1)).await.body;
    last["events"][0]["data"]["requestId"].as_str().expect("a request").into()
}

/// Lets a new guest buy two tickets. Returns the guest, and the body with the token of the order's link.
pub(super) async fn purchase(world: &World, email: &str) -> (Client, Value) {
    let (show, mut buyer) = (Show::standing(&world.url, 20, 10).await, guest(Client::anonymous(&world.url)).await);
    let order = show.order(&buyer, json!({"quantity": 2})).await.is(201).id();
    rejected(&show.order(&buyer, json!({"quantity": 1})).await, 409, "guest_has_order", None);
    rejected(&buyer.pay(&order, "tok_visa").await, 400, "email_required", Some("email"));
    buyer.post("/api/payments", json!({"orderId": order, "token": "tok_visa", "email": email})).await.is(201);
    let link = link_about(world, &buyer.user_id().await, &order).await;
    (buyer, link)
}

pub(super) async fn verify(world: &World, user: &mut Client) {
    let id = user.user_id().await;
    user.post("/api/users/me/verification", json!({})).await.is(202);
    let request = json!({ "request": last_request(world).await });
    let link = mailer(world).await.post(&format!("/api/services/users/{id}/link"), request).await.is(200).body;
    user.post("/api/users/verify", token_of(&link["url"])).await.is(200);
}

#[tokio::test(start_paused = true)]
async fn a_guest_becomes_an_account_only_by_the_emailed_link() {
    let (world, email) = (World::shared().await, new_email());
    let mut buyer = purchase(world, &email).await.0;
    let link = found_link(world, &mut buyer).await;
    let current = buyer.get("/api/users/currentuser").await.body["currentUser"].clone();
    assert_eq!((&current["guest"], &current["email"]), (&json!(true), &json!(email)));
    let (password, credentials) = (json!({ "password": PASSWORD }), json!({"email": email, "password": PASSWORD}));
    rejected(&buyer.post("/api/users/guest/claim", password.clone()).await, 403, "email_not_proven", None);

    let mut reader = Client::anonymous(&world.url);
    reader.post("/api/users/signin", credentials.clone()).await.is(400);
    reader.post("/api/users/guest/link", link.clone()).await.is(200);
    let tickets = reader.get("/api/users/me/tickets").await.is(200).body;
    assert_eq!(each(&tickets, "code").len(), 2);
    reader.post("/api/users/guest/claim", password).await.is(200);
    buyer.get("/api/orders").await.is(401);
    rejected(&buyer.post("/api/users/guest/link", link).await, 400, "link_invalid", Some("token"));
    buyer.post("/api/users/signin", credentials).await.is(200);
    assert_eq!(buyer.get("/api/users/me/tickets").await.body, tickets);
}

#[tokio::test(start_paused = true)]
async fn a_guests_purchases_join_the_verified_account_of_their_address() {
    let (world, email) = (World::fresh().await, new_email());
    let mut account = Client::anonymous(&world.url);
    account.post("/api/users/signup", json!({"email": email, "password": PASSWORD})).await.is(201);
    verify(&world, &mut account).await;
    let mut buyer = purchase(&world, &email).await.0;
    let link = found_link(&world, &mut buyer).await;
    assert_eq!(account.get("/api/users/me/tickets").await.body, json!([]), "a stranger may have typed the address");
    let payment = format!("/api/payments/{}", buyer.get("/api/orders").await.body[0]["paymentId"].as_str().unwrap());
    buyer.until(&payment, |payment| payment.body["status"] == "captured").await;
    let saved = buyer.get("/api/users/me/tickets").await.body;
    buyer.post("/api/users/guest/link", link).await.is(200);
    buyer.post("/api/users/guest/claim", json!({})).await.is(204);
    assert_eq!(each(&account.get("/api/users/me/tickets").await.body, "ticketId"), each(&saved, "ticketId"));
    for form in ["code", "token"] {
        let check = account.post("/api/tickets/verify", json!({"token": saved[0][form]})).await.body;
        assert_eq!(check["valid"], true, "the {form} that the guest saved still opens the door: {check}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_link_ends_when_the_guest_corrects_the_address() {
    let world = World::shared().await;
    let (mut buyer, link) = purchase(world, &new_email()).await;
    let orders = buyer.get("/api/orders").await.is(200).body;
    buyer
        .put(&format!("/api/orders/{}/email", orders[0]["id"].as_str().unwrap()), json!({"email": new_email()}))
        .await
        .is(200);
    rejected(&buyer.post("/api/users/guest/link", link).await, 400, "link_invalid", Some("token"));
}

#[tokio::test(start_paused = true)]
async fn a_show_can_require_a_verified_account() {
    let mut show = Show::draft(&Client::new().await, json!({"requiresVerifiedAccount": true})).await;
    show.category(json!({"name": "Standing", "price": 5, "capacity": 9})).await;
    show.publish().await;
    for buyer in [guest(Client::anonymous(SHARED_URL)).await, Client::new().await] {
        rejected(&show.order(&buyer, json!({"quantity": 1})).await, 403, "verified_account_required", None);
    }
}

#[tokio::test(start_paused = true)]
async fn free_accounts_and_guests_share_the_locks_of_their_address() {
    let world = World::fresh().await;
    world.as_system(Command::SetQuotas(Quotas { locks_per_address_max: Some(10), ..Quotas::NEW_CLUSTER })).await;
    let credentials = Quota { requests: 4, window_s: 3_600 };
    let at = behind_a_proxy(&world, RateLimits { credentials, ..RateLimits::default() });
    let (show, five) = (Show::standing(&world.url, 20, 100).await, json!({"quantity": 5}));
    let (first, second, mut account) =
        (guest(at("198.51.100.7")).await, guest(at("198.51.100.7")).await, at("198.51.100.7"));
    account.post("/api/users/signup", json!({"email": new_email(), "password": PASSWORD})).await.is(201);
    let retrying = first.with("idempotency-key", "k");
    let order = show.order(&retrying, five.clone()).await.is(201).id();
    show.order(&second, five.clone()).await.is(201);

    let one = json!({"quantity": 1});
    let over = show.order(&account, one.clone()).await;
    rejected(&over, 429, "too_many_locks_from_address", None);
    assert_eq!(over.body["max"], 10);
    assert_eq!(show.order(&retrying, five.clone()).await.is(201).id(), order);
    show.order(&guest(at("203.0.113.9")).await, five.clone()).await.is(201);

    first
        .clone()
        .post("/api/payments", json!({"orderId": order, "token": "tok_visa", "email": new_email()}))
        .await
        .is(201);
    show.order(&account, five).await.is(201);
    show.order(&account, one.clone()).await.is(429);
    verify(&world, &mut account).await;
    show.order(&account, one).await.is(201);

    guest(at("198.51.100.7")).await;
    assert_eq!(at("198.51.100.7").send("POST", "/api/users/guest", None).await.is(429).body["limit"], "credentials");
}
