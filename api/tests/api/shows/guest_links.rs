//! The link in a guest's email opens what the email is about. `matrix_credentials.rs` has the routes that it opens.

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::command::{Command, Service};
use holdfast_raft::disk::SimDisk;
use holdfast_raft::node::Start;
use holdfast_services::key::ServiceKey;
use holdfast_testkit::client::{Client, PASSWORD, new_email};
use holdfast_testkit::shows::{Show, all_pages};
use holdfast_testkit::world::World;
use holdfast_testkit::{clock, node, old_cluster};
use serde_json::{Value, json};

use super::guests::{found_link, guest, link_about, mailer, token_of};
use super::{each, rejected};

const OPEN: &str = "/api/users/guest/link";

async fn buy(buyer: &mut Client, email: &str) -> String {
    let show = Show::standing(&buyer.url, 20, 9).await;
    let order = show.order(buyer, json!({"quantity": 1})).await.is(201).id();
    buyer.post("/api/payments", json!({"orderId": order, "token": "tok_visa", "email": email})).await.is(201);
    order
}

/// Returns the orders that a visitor sees, the newest first, and checks that they get the tickets of the same.
async fn orders(visitor: &Client) -> Vec<String> {
    let tickets = all_pages(visitor, "/api/users/me/tickets?limit=1").await;
    let orders = all_pages(visitor, "/api/orders?limit=1").await;
    assert_eq!(each(&tickets, "orderId"), each(&orders, "id"));
    each(&orders, "id").iter().map(|id| id.as_str().expect("an id").into()).collect()
}

async fn opened(url: &str, link: &Value) -> Client {
    let mut visitor = Client::anonymous(url);
    visitor.post(OPEN, link.clone()).await.is(200);
    visitor
}

async fn cannot_claim(visitor: &mut Client) {
    let claim = visitor.post("/api/users/guest/claim", json!({ "password": PASSWORD })).await;
    rejected(&claim, 403, "email_not_proven", None);
}

#[tokio::test(start_paused = true)]
async fn links_add_their_orders_to_a_guests_session_and_replace_an_accounts() {
    let (world, email) = (World::shared().await, new_email());
    let (mut buyer, mut friend) =
        (guest(Client::anonymous(&world.url)).await, guest(Client::anonymous(&world.url)).await);
    let (first, second, third) =
        (buy(&mut buyer, &email).await, buy(&mut buyer, &email).await, buy(&mut buyer, &email).await);
    let (own, id) = (buy(&mut friend, &new_email()).await, buyer.user_id().await);
    for order in [&first, &third, &first] {
        friend.post(OPEN, link_about(world, &id, order).await).await.is(200);
    }
    assert_eq!(orders(&friend).await, [&*own, &third, &first]);
    assert_eq!(friend.get(&format!("/api/orders/{second}")).await.code(), "not_owner");
    cannot_claim(&mut friend).await;

    let (link, mut account) = (link_about(world, &id, &second).await, Client::new().await);
    let mut other_tab = account.clone();
    account.post(OPEN, link.clone()).await.is(200);
    assert_eq!((orders(&account).await, orders(&other_tab).await), (vec![second], vec![]));
    other_tab.get("/api/users/me").await.is(200);
    let for_script = friend.post(OPEN, json!({"token": link["token"], "withToken": true})).await.is(200).id();
    assert_ne!(for_script, friend.user_id().await, "the cookie's session is not given out");
    buyer.post(OPEN, link).await.is(200);
    assert_eq!(orders(&buyer).await.len(), 3, "the buyer's browser keeps all that it has bought");
}

#[tokio::test(start_paused = true)]
async fn a_link_of_a_gift_opens_nothing_else_of_its_recipient_in_the_givers_other_session() {
    let (world, recipient) = (World::shared().await, new_email());
    let mut giver = guest(Client::anonymous(&world.url)).await;
    buy(&mut giver, &new_email()).await;
    let gift = buy(&mut giver, &recipient).await;
    let holder = giver.get(&format!("/api/orders/{gift}")).await.body["userId"].as_str().unwrap().to_string();
    let mut phone = opened(&world.url, &found_link(world, &mut giver).await).await;
    phone.post(OPEN, link_about(world, &holder, &gift).await).await.is(200);
    let correction = phone.put(&format!("/api/orders/{gift}/email"), json!({ "email": new_email() })).await;
    rejected(&correction, 403, "email_not_proven", None);
}

#[tokio::test(start_paused = true)]
async fn a_friend_who_has_opened_an_orders_link_accepts_its_ticket_as_themselves() {
    let world = World::shared().await;
    let mut buyer = guest(Client::anonymous(&world.url)).await;
    let order = buy(&mut buyer, &new_email()).await;
    let mut friend = opened(&world.url, &link_about(world, &buyer.user_id().await, &order).await).await;
    let ticket = buyer.get("/api/users/me/tickets").await.body[0]["ticketId"].clone();
    let transfer = buyer.post("/api/transfers", json!({ "ticketIds": [ticket] })).await.is(201).body;
    friend.post("/api/transfers/accept", json!({"token": transfer["token"], "email": new_email()})).await.is(200);
    assert_eq!(each(&friend.get("/api/users/me/tickets").await.body, "received"), [true]);
}

#[tokio::test(start_paused = true)]
async fn only_a_request_gets_a_link_that_proves_the_address_and_only_for_an_hour() {
    let (world, email) = (World::fresh().await, new_email());
    let mut buyer = guest(Client::anonymous(&world.url)).await;
    let (first, id) = (buy(&mut buyer, &email).await, buyer.user_id().await);
    cannot_claim(&mut opened(&world.url, &link_about(&world, &id, "all").await).await).await;

    let mut sender = Client::signed_up(&world.url).await;
    let mut offers = Vec::new();
    for _ in 0..2 {
        let order = Show::standing(&world.url, 20, 9).await.order(&sender, json!({"quantity": 1})).await.is(201);
        sender.pay(&order.id(), "tok_visa").await.is(201);
        let offer = sender.post("/api/transfers", json!({"ticketIds": [order.body["ticket"]["id"]]})).await.is(201);
        offers.push((order.id(), json!({"token": offer.body["token"]})));
    }
    buyer.post("/api/transfers/accept", offers[0].1.clone()).await.is(200);
    let link = found_link(&world, &mut buyer).await;
    clock::advance(Duration::from_secs(3_600)).await;
    buyer.post("/api/transfers/accept", offers[1].1.clone()).await.is(200);
    buy(&mut buyer, &email).await;

    let mut late = opened(&world.url, &link).await;
    assert_eq!(each(&late.get("/api/users/me/tickets").await.body, "orderId"), [&*offers[0].0, &*first]);
    cannot_claim(&mut late).await;
}

#[tokio::test(start_paused = true)]
async fn a_link_stays_ended_when_its_address_is_set_again() {
    for others in [0, 1] {
        let (world, email) = (World::fresh().await, new_email());
        let mut buyer = guest(Client::anonymous(&world.url)).await;
        for _ in 0..others {
            buy(&mut buyer, &email).await;
        }
        let order = buy(&mut buyer, &email).await;
        let (link, path) = (link_about(&world, &buyer.user_id().await, &order).await, format!("/api/orders/{order}"));
        clock::advance(Duration::from_secs(5)).await;
        for address in [new_email(), email] {
            buyer.put(&format!("{path}/email"), json!({ "email": address })).await.is(200);
        }
        rejected(&Client::anonymous(&world.url).post(OPEN, link).await, 400, "link_invalid", Some("token"));
        let holder = buyer.get(&path).await.is(200).body["userId"].as_str().unwrap().to_string();
        assert_eq!(orders(&opened(&world.url, &link_about(&world, &holder, &order).await).await).await, [order]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_guest_who_is_paying_is_found_too_and_delays_the_erasure_of_their_address() {
    let (world, email) = (World::fresh().await, new_email());
    let (mut paying, mut other) =
        (guest(Client::anonymous(&world.url)).await, guest(Client::anonymous(&world.url)).await);
    let (first, second) = (buy(&mut paying, &email).await, buy(&mut other, &email).await);
    let id = paying.user_id().await;
    let lock = Show::standing(&world.url, 20, 9).await.order(&paying, json!({"quantity": 1})).await.is(201).id();
    let mut reader = opened(&world.url, &found_link(&world, &mut other).await).await;
    assert_eq!(orders(&reader).await, [second, first]);

    assert_eq!(reader.send("DELETE", "/api/users/me", Some(json!({}))).await.code(), "guest_has_order");
    paying.delete(&format!("/api/orders/{lock}")).await.is(204);
    reader.send("DELETE", "/api/users/me", Some(json!({}))).await.is(204);
    assert_eq!(mailer(&world).await.get(&format!("/api/services/users/{id}/contact")).await.body["erased"], true);
}

#[tokio::test(start_paused = true)]
async fn a_service_names_at_most_100_ids() {
    let world = World::shared().await;
    let (mut buyer, mut service) = (guest(Client::anonymous(&world.url)).await, mailer(world).await);
    let (order, id) = (buy(&mut buyer, &new_email()).await, buyer.user_id().await);
    let contact = |ids| format!("/api/services/users/{id}/contact?about={}", vec![order.as_str(); ids].join(","));
    service.get(&contact(100)).await.is(200);
    rejected(&service.get(&contact(101)).await, 400, "invalid", Some("about"));
}

#[tokio::test(start_paused = true)]
async fn a_service_that_names_no_order_gets_a_link_to_one_at_most() {
    let (world, email) = (World::shared().await, new_email());
    let (mut buyer, mut service) = (guest(Client::anonymous(&world.url)).await, mailer(world).await);
    let first = buy(&mut buyer, &email).await;
    let contact = format!("/api/services/users/{}/contact", buyer.user_id().await);
    let only = token_of(&service.get(&contact).await.body["guestLink"]);
    let second = buy(&mut buyer, &email).await;
    assert_eq!(orders(&opened(&world.url, &only).await).await, [first]);

    let unknown = token_of(&service.get(&contact).await.body["guestLink"]);
    rejected(&Client::anonymous(&world.url).post(OPEN, unknown).await, 400, "link_invalid", Some("token"));
    let confirmation = service.get(&format!("/api/services/orders/{second}/confirmation")).await.is(200).body;
    let link = token_of(&confirmation[&contact]["guestLink"]);
    assert_eq!(orders(&opened(&world.url, &link).await).await, [second]);
}

#[tokio::test(start_paused = true)]
async fn a_confirmation_has_the_bodies_of_the_routes_that_it_replaces() {
    let (world, mut organiser, mut buyer) = (World::shared().await, Client::new().await, Client::new().await);
    organiser.put("/api/organisers/me", json!({"name": "Museum"})).await.is(200);
    let mut show = Show::draft(&organiser, json!({})).await;
    show.category(json!({"name": "Floor", "price": 10, "capacity": 9})).await;
    show.publish().await;
    let mut service = mailer(world).await;
    for held in [2, 4] {
        let order = show.order(&buyer, json!({"quantity": 2})).await.is(201).id();
        buyer.pay(&order, "tok_visa").await.is(201);
        buyer.until(&format!("/api/orders/{order}/receipts"), |read| read.body[0].is_object()).await;
        let all = service.get(&format!("/api/services/orders/{order}/confirmation")).await.is(200).body;
        let all = all.as_object().expect("bodies by their paths");
        assert_eq!(all.len(), 10, "{:?}", all.keys().collect::<Vec<_>>());
        for (path, body) in all {
            let mut alone = service.get(path).await.is(200).body;
            // The clock has moved on.
            if let Some(time) = alone.get_mut("serverTime") {
                time.clone_from(&body["serverTime"]);
            }
            assert_eq!(&alone, body, "{path}");
            assert!(!path.ends_with("others=true") || each(body, "code").len() == held, "{body}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_link_from_before_the_raise_opens_the_orders_of_that_time_and_its_session_ends() {
    let (disk, email) = (Arc::new(SimDisk::new(1)), new_email());
    let (old, url) = old_cluster::start(disk.clone(), 11, Start::Bootstrap).await;
    let key = ServiceKey::from_seed(Service::Notifications, &[42; 32]);
    node::as_system(&old, key.register()).await.expect("a key");
    let earlier = buy(&mut guest(Client::anonymous(&url)).await, &email).await;
    clock::advance(Duration::from_secs(1)).await;
    let mut buyer = guest(Client::anonymous(&url)).await;
    let order = buy(&mut buyer, &email).await;
    let token = format!("Bearer {}", key.token("holdfast", clock::now_s()));
    let contact = format!("/api/services/users/{}/contact?about={order}", buyer.user_id().await);
    let link = token_of(&Client::anonymous(&url).with("authorization", token).get(&contact).await.body["guestLink"]);
    clock::advance(Duration::from_secs(1)).await;
    buy(&mut buyer, &email).await;
    let friend = opened(&url, &link).await;
    assert_eq!(orders(&friend).await.len(), 3, "until the raise, it works as at older nodes");
    old.shutdown().await;

    let (new, url) = old_cluster::start(disk, 12, Start::Continue).await;
    node::as_system(&new, Command::RaiseVersion { to: 12, certificate: None }).await.expect("a raise");
    friend.at(&url).get("/api/orders").await.is(401);
    buy(&mut guest(Client::anonymous(&url)).await, &email).await;
    let mut friend = opened(&url, &link).await;
    assert_eq!(orders(&friend).await, [order, earlier]);
    cannot_claim(&mut friend).await;
    new.shutdown().await;
}
