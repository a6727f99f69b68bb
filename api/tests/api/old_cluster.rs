//! A cluster that was upgraded and is still at version 1: old functions work, and new ones are absent or rejected with
//! the reason.

use std::sync::Arc;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::entities::Roles;
use holdfast_raft::disk::SimDisk;
use holdfast_raft::node::Start;
use holdfast_testkit::client::{Client, PASSWORD};
use holdfast_testkit::old_cluster::{at_version, start};
use holdfast_testkit::shows::Show;
use serde_json::json;

#[tokio::test(start_paused = true)]
async fn tickets_are_listed_and_edited_without_zones() {
    let (node, url) = at_version(1).await;
    let mut seller = Client::signed_up(&url).await;
    let body =
        json!({"title": "Old", "price": 20, "externalId": "a1", "startsAt": "2020-01-01T20:00", "timeZone": "Berlin"});
    let made = seller.with("idempotency-key", "once").post("/api/tickets", body.clone()).await.is(201).body;
    assert_eq!((&made["startsAt"], made.get("timeZone")), (&json!("2020-01-01T19:00:00.000Z"), None));
    assert!(made.get("saleEnded").is_none(), "the sale ends with the event since version 2");
    let path = format!("/api/tickets/{}", made["id"].as_str().unwrap());
    let repeated = seller.with("idempotency-key", "once").post("/api/tickets", body.clone()).await.is(201);
    assert_eq!(repeated.header("idempotency-replayed"), "true");

    let known = seller.post("/api/tickets/bulk?update=true", json!([body])).await.is(200).body;
    assert_eq!((&known[0]["created"], known[0].get("changes")), (&json!(false), None), "a zone is no difference here");
    let edited = json!({"title": "New", "price": 20, "timeZone": "Berlin"});
    assert_eq!(seller.put(&path, edited).await.is(200).body["title"], "New");

    let mut buyer = Client::signed_up(&url).await;
    let order = buyer.order(path.rsplit('/').next().unwrap()).await;
    assert_eq!(seller.put(&path, json!({"title": "Newer", "price": 20})).await.is(400).code(), "ticket_not_editable");
    buyer.delete(&format!("/api/orders/{order}")).await.is(204);
    seller.delete(&path).await.is(200);
    assert_eq!(seller.post(&format!("{path}/relist"), json!({})).await.is(409).code(), "version_too_low");
    node.shutdown().await;
}

#[tokio::test(start_paused = true)]
async fn shows_and_guests_wait_for_version_6_and_sales_are_listed_without_records() {
    let (node, url) = at_version(5).await;
    let (mut seller, mut buyer) = (Client::signed_up(&url).await, Client::signed_up(&url).await);
    for response in [
        seller.get("/api/shows").await,
        seller.get(&format!("/api/shows/{}", holdfast_testkit::client::NO_SUCH_ID)).await,
        seller.post("/api/shows", crate::shows::details()).await,
        seller.post("/api/users/guest", json!({})).await,
    ] {
        assert_eq!(response.is(409).code(), "version_too_low");
    }
    let ticket = seller.ticket("20").await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    let sale = seller.get("/api/sales").await.is(200).body[0].clone();
    assert!(sale["price"] == 20 && sale["soldAt"].is_string(), "{sale}");
    assert_eq!(buyer.get("/api/users/me/tickets").await.is(200).body[0]["ticketId"], json!(ticket));
    node.shutdown().await;
}

#[tokio::test(start_paused = true)]
async fn after_the_raise_old_tickets_are_in_shows_and_operators_see_seats_listed_twice() {
    let disk = Arc::new(SimDisk::new(1));
    let (old, url) = start(disk.clone(), 5, Start::Bootstrap).await;
    let (mut operator, credentials) =
        (Client::anonymous(&url), json!({"email": "olga@test.com", "password": PASSWORD}));
    let user = operator.post("/api/users/signup", credentials.clone()).await.is(201).id().parse().unwrap();
    let seat = |title: &str| json!({"title": title, "price": 20, "eventName": "Lear", "startsAt": "2099-01-01T19:00:00Z", "row": "A", "seat": "1"});
    let mut twice = Vec::new();
    for title in ["Lear", "King Lear"] {
        twice.push(operator.post("/api/tickets", seat(title)).await.is(201).id());
    }
    let command = Command::SetRoles { user, roles: Roles { operator_read: true, ..Roles::default() } };
    old.propose(Submitted { actor: Actor::System, idempotency: None, command }).await.expect("a lone node leads");
    old.shutdown().await;

    let (node, url) = start(disk, 6, Start::Continue).await;
    node.raise(Some(6), None).await.expect("the only node knows version 6");
    let mut operator = Client::anonymous(&url);
    operator.post("/api/users/signin", credentials).await.is(200);
    let shows = operator.until("/api/shows", |response| response.status == 200).await.body;
    assert_eq!((&shows[0]["name"], &shows[0]["free"]), (&json!("Lear"), &json!(2)));
    let seats = operator.get("/api/operator/duplicate-seats").await.is(200).body;
    assert_eq!(seats[0]["showId"], shows[0]["id"]);
    assert_eq!(crate::shows::each(&seats[0]["tickets"], "id"), twice.iter().map(String::as_str).collect::<Vec<_>>());
    operator.delete(&format!("/api/tickets/{}", twice[1])).await.is(200);
    assert_eq!(operator.get("/api/operator/duplicate-seats").await.body, json!([]));
    node.shutdown().await;
}

#[tokio::test(start_paused = true)]
async fn at_version_8_a_guest_adds_no_webhook_and_a_payment_takes_no_return_url() {
    let (node, url) = at_version(8).await;
    let (mut seller, mut guest) = (Client::signed_up(&url).await, Client::anonymous(&url));
    guest.post("/api/users/guest", json!({})).await.is(201);
    for (client, status) in [(&mut guest, 403), (&mut seller, 201)] {
        client.post("/api/organisers/me/webhooks", json!({"url": "https://a.example/"})).await.is(status);
    }
    let order = seller.order(&Client::signed_up(&url).await.ticket("20").await).await;
    let body = json!({"orderId": order, "token": "tok_visa", "returnUrl": holdfast_testkit::world::settings().own_url});
    assert_eq!(seller.post("/api/payments", body).await.code(), "version_too_low");
    node.shutdown().await;
}

#[tokio::test(start_paused = true)]
async fn at_version_9_staff_cannot_name_the_order_of_an_erased_buyer() {
    let (node, url) = at_version(9).await;
    let mut show = Show::standing(&url, 0, 5).await;
    let mut buyer = Client::signed_up(&url).await;
    // A free order is complete at once.
    let order = show.order(&buyer, json!({"quantity": 1})).await.is(201).id();
    let path = format!("/api/orders/{order}/name");
    show.organiser.put(&path, json!({"name": "Ann Lee"})).await.is(204);

    assert!(buyer.send("DELETE", "/api/users/me", Some(json!({ "password": PASSWORD }))).await.status < 300);
    assert_eq!(show.organiser.put(&path, json!({"name": "Ann Lee"})).await.is(404).code(), "user_not_found");
    Client::signed_up(&url).await.put(&path, json!({"name": "Ann Lee"})).await.is(403);
    node.shutdown().await;
}

#[tokio::test(start_paused = true)]
async fn a_key_from_before_version_11_still_covers_its_body_as_it_was_sent() {
    let disk = Arc::new(SimDisk::new(1));
    let (node, url) = start(disk.clone(), 10, Start::Bootstrap).await;
    let organiser = Client::signed_up(&url).await.with("idempotency-key", "crew");
    let send = async |url: &str| {
        let body = br#"{"percent": 5, "name": "Crew", "generate": 1}"#.to_vec();
        organiser.at(url).send_raw("POST", "/api/organisers/me/discounts", Some(("application/json", body))).await
    };
    let first = send(&url).await.is(201);
    node.shutdown().await;
    let (node, url) = start(disk, 11, Start::Continue).await;
    node.raise(Some(11), None).await.expect("the only node knows version 11");
    assert_eq!(send(&url).await.is(201).id(), first.id());
    node.shutdown().await;
}
