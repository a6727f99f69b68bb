//! Limits that free accounts do not multiply: an address's share of a show, its places, and its emails.

use holdfast_api::RateLimits;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Quotas, VisitorQuotas};
use holdfast_testkit::client::{Client, PASSWORD, new_email};
use holdfast_testkit::gates::{Gate, buy, show_at, tonight};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::shows::{Show, each, rejected};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::limits::behind_a_proxy;

const CAMPUS: &str = "192.0.2.1";
const ELSEWHERE: &str = "198.51.100.1";
const TOO_MANY: &str = "too_many_locks_from_address";

async fn guest(mut visitor: Client) -> Client {
    visitor.send("POST", "/api/users/guest", None).await.is(201);
    visitor
}

async fn account(mut visitor: Client) -> Client {
    visitor.post("/api/users/signup", json!({"email": new_email(), "password": PASSWORD})).await.is(201);
    visitor
}

#[tokio::test(start_paused = true)]
async fn an_address_holds_half_of_the_unsold_tickets_unless_the_cluster_has_no_such_quota() {
    let world = World::fresh().await;
    let at = behind_a_proxy(&world, RateLimits::default());
    let (show, other) = (Show::standing(&world.url, 20, 32).await, Show::standing(&world.url, 20, 32).await);
    let (eight, one) = (json!({"quantity": 8}), json!({"quantity": 1}));
    let (mut first, late) = (account(at(CAMPUS)).await, guest(at(CAMPUS)).await);
    let order = show.order(&first, eight.clone()).await.is(201).id();
    show.order(&guest(at(CAMPUS)).await, eight.clone()).await.is(201);
    let over = show.order(&late, one.clone()).await;
    rejected(&over, 429, TOO_MANY, None);
    assert_eq!(over.body["max"], 16);
    show.order(&guest(at(ELSEWHERE)).await, one.clone()).await.is(201);
    other.order(&guest(at(CAMPUS)).await, eight).await.is(201);

    // The share is now half of 24, of which the address holds 8.
    first.pay(&order, "tok_visa").await.is(201);
    assert_eq!(show.order(&late, json!({"quantity": 5})).await.is(429).body["max"], 12);
    show.order(&late, json!({"quantity": 4})).await.is(201);
    let last = guest(at(CAMPUS)).await;
    show.order(&last, one.clone()).await.is(429);
    world.as_system(Command::SetVisitorQuotas(VisitorQuotas::default())).await;
    show.order(&last, one).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn places_on_waiting_lists_and_in_lines_count_towards_an_address() {
    let world = World::fresh().await;
    world.as_system(Command::SetQuotas(Quotas { locks_per_address_max: Some(8), ..Quotas::NEW_CLUSTER })).await;
    let at = behind_a_proxy(&world, RateLimits::default());
    let (show, other) = (Show::standing(&world.url, 20, 8).await, Show::standing(&world.url, 20, 100).await);
    let (mut holder, list) = (Client::signed_up(&world.url).await, show.path("/waiting-list"));
    let order = show.order(&holder, json!({"quantity": 8})).await.is(201).id();
    let ticket = Client::signed_up(&world.url).await.ticket("5").await;
    holder.order(&ticket).await;
    let (mut first, mut second, line) =
        (account(at(CAMPUS)).await, account(at(CAMPUS)).await, format!("/api/tickets/{ticket}/line"));
    for _ in 0..2 {
        first.post(&list, json!({"quantity": 3})).await.is(201);
        first.send("POST", &line, None).await.is(201);
    }
    rejected(&second.post(&list, json!({"quantity": 1})).await, 429, TOO_MANY, None);
    rejected(&second.send("POST", &line, None).await, 429, TOO_MANY, None);
    account(at(ELSEWHERE)).await.post(&list, json!({"quantity": 1})).await.is(201);

    // The party still counts once it is served, and the other half of the limit is left for orders.
    holder.delete(&format!("/api/orders/{order}")).await.is(204);
    first.until("/api/orders", |orders| orders.body[0]["status"] == "created").await;
    rejected(&other.order(&second, json!({"quantity": 5})).await, 429, TOO_MANY, None);
    other.order(&second, json!({"quantity": 4})).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn invitations_are_limited_by_sender_and_by_address() {
    let world = World::fresh().await;
    let quotas = VisitorQuotas {
        invitations_per_sender_max: Some(2),
        emails_per_address_max: Some(4),
        ..VisitorQuotas::NEW_CLUSTER
    };
    world.as_system(Command::SetVisitorQuotas(quotas)).await;
    let (at, show) = (behind_a_proxy(&world, RateLimits::default()), Show::standing(&world.url, 0, 10).await);
    let invite = async |sender: &mut Client, ticket: &Value| {
        let offer = sender.post("/api/transfers", json!({"ticketIds": [ticket], "email": new_email()})).await;
        if offer.status == 201 {
            assert!(
                offer.body["link"].is_string()
                    && offer.body["email"].is_string() != (offer.body["emailWithheld"] == true)
            );
            sender.delete(&format!("/api/transfers/{}", offer.id())).await.is(200);
        }
        (offer.status, offer.body["emailWithheld"] == true)
    };
    for expected in [&[(201, false), (201, false), (201, true)][..], &[(201, false), (429, false)]] {
        let mut sender = account(at(CAMPUS)).await;
        let ticket = buy(&show, &sender, 1).await[0]["ticketId"].clone();
        for result in expected {
            assert_eq!(invite(&mut sender, &ticket).await, *result);
        }
    }
    let verify =
        async |address: &str| account(at(address)).await.send("POST", "/api/users/me/verification", None).await;
    assert_eq!(verify(CAMPUS).await.is(429).body["limit"], "emails");
    verify(ELSEWHERE).await.is(202);
}

#[tokio::test(start_paused = true)]
async fn a_long_search_is_rejected_and_a_long_word_is_still_found() {
    let name = "Rindfleischetikettierungsüberwachungsaufgabenübertragungsgesetz";
    let mut show = Show::draft(&Client::new().await, json!({ "name": name })).await;
    show.category(json!({"name": "Standing", "price": 5, "capacity": 9})).await;
    show.publish().await;
    let mut nobody = Client::anonymous(SHARED_URL);
    assert_eq!(nobody.get(&format!("/api/shows?q={name}")).await.is(200).body[0]["name"], name);
    for (path, field) in [("shows", "q"), ("shows", "name"), ("tickets", "q"), ("tickets", "event")] {
        nobody.get(&format!("/api/{path}?{field}={}", "%C3%A4".repeat(300))).await.is(200);
        rejected(&nobody.get(&format!("/api/{path}?{field}={}", "a".repeat(301))).await, 400, "too_long", Some(field));
    }
    rejected(&nobody.get(&format!("/api/shows?from={}", "1".repeat(4_097))).await, 400, "too_long", Some("query"));
}

#[tokio::test(start_paused = true)]
async fn a_gate_finds_twenty_holders_and_no_further_page() {
    let mut show = show_at(&Client::new().await, &tonight(), 0).await;
    for _ in 0..21 {
        show.send("POST", "/issue", json!({"quantity": 2, "method": "complimentary", "name": "Guest"})).await.is(201);
    }
    let gate = Gate::of(&show.organiser, &show.id, "Door 1").await;
    for (search, rows) in [("guest", 40), ("g+u+e", 40), ("guest&limit=1000", 40), ("guest&limit=3", 3)] {
        let found = gate.get(&format!("guests?q={search}")).await.is(200);
        assert_eq!((each(&found.body, "email").len(), found.header("x-next-cursor")), (rows, ""), "{search}");
    }
    rejected(&gate.get("guests?q=%D9%8B%D9%8B%D9%8B").await, 400, "invalid", Some("q"));
    let page = show.send("GET", "/guests?limit=40", Value::Null).await.is(200);
    let next = format!("guests?q=guest&cursor={}", page.header("x-next-cursor"));
    rejected(&gate.get(&next).await, 400, "invalid", Some("cursor"));
    assert_eq!(each(&gate.get("door-list?limit=1000").await.is(200).body, "ticketId").len(), 42);
    rejected(&gate.get("door-list?limit=1001").await, 400, "invalid", Some("limit"));
}

#[tokio::test(start_paused = true)]
async fn the_door_of_another_seller_learns_nothing_about_an_admission() {
    let (show, mut own) =
        (show_at(&Client::new().await, &tonight(), 0).await, Show::draft(&Client::new().await, json!({})).await);
    let ticket = buy(&show, &Client::new().await, 1).await.remove(0);
    let gate = Gate::of(&show.organiser, &show.id, "Stage door").await;
    assert_eq!(gate.scan(&ticket, "1").await["ticket"]["gate"], "Stage door");
    let ids = json!({"scanId": "1", "ticketId": ticket["ticketId"], "orderId": ticket["orderId"]});
    let seen = own.send("POST", "/scans", ids).await.is(200);
    assert!(seen.body["reason"].as_str().is_some_and(|reason| reason.starts_with("other_")), "{seen:?}");
    assert!(
        seen.body["eventName"].is_string() && !seen.text.contains("admittedAt") && !seen.text.contains("Stage door")
    );
    rejected(&own.organiser.get(&show.path("/door")).await, 403, "not_owner", None);
}

#[tokio::test(start_paused = true)]
async fn a_key_that_sells_or_reads_may_read_the_door() {
    let mut show = show_at(&Client::new().await, &tonight(), 0).await;
    for (scope, status) in [("sell", 200), ("read", 200), ("buy", 403)] {
        let key = json!({"name": scope, "scopes": [scope], "password": PASSWORD});
        let key = show.organiser.post("/api/users/me/keys", key).await.is(201);
        let bearer = format!("Bearer {}", key.body["token"].as_str().unwrap());
        Client::anonymous(SHARED_URL).with("authorization", bearer).get(&show.path("/door")).await.is(status);
    }
}
