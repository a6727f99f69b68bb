//! An organiser's server catches up on its events by a cursor.

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Policy;
use holdfast_ledger::limits::PAGE_SCAN_MAX;
use holdfast_testkit::client::Client;
use holdfast_testkit::people::Person;
use holdfast_testkit::shows::{Show, each, rejected, segment};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

const FEED: &str = "/api/organisers/me/events";

fn after(page: &Value) -> String {
    format!("{FEED}?cursor={}", page["cursor"].as_str().unwrap())
}

#[tokio::test(start_paused = true)]
async fn each_seller_reads_their_own_part_of_a_shared_order() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let stalls = show.category(json!({"name": "Stalls", "price": 40})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Front", "A", 1)]})).await.is(200);
    show.publish().await;
    let seat = show.send("GET", "/tickets", Value::Null).await.body[0]["id"].clone();
    let (mut other, mut buyer) = (Client::new().await, Client::new().await);
    let loose = other.ticket("20").await;
    let mut server = show.organiser.key(&["sell"]).await;
    let now = server.get(&format!("{FEED}?cursor=now")).await.is(200).body;
    buyer.post("/api/orders", json!({"tickets": [{"ticketId": loose}, {"ticketId": seat}]})).await.is(201);

    let first = server.get(&format!("{}&limit=1", after(&now))).await.is(200).body;
    assert_eq!(first["events"][0]["data"]["tickets"], json!([{"id": seat, "price": 40, "showId": show.id}]));
    let rest = server.get(&after(&first)).await.is(200).body;
    assert_eq!(
        json!([first["hasMore"], each(&rest["events"], "subject"), rest["hasMore"]]),
        json!([true, [seat], false])
    );
    let orders = other.get(&format!("{FEED}?eventTypes=order:created,category:created")).await.is(200).body;
    assert_eq!(each(&orders["events"], "type"), ["order:created"]);
    assert_eq!(orders["events"][0]["data"]["tickets"], json!([{"id": loose, "price": 20}]));
    assert_eq!(buyer.get(FEED).await.is(200).body["events"], json!([]));
}

#[tokio::test(start_paused = true)]
async fn an_order_keeps_its_events_and_its_total_when_its_category_is_deleted() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let floor = show.category(json!({"name": "Floor", "price": 5, "capacity": 3})).await;
    show.publish().await;
    let order = show.send("POST", "/issue", json!({"quantity": 1, "method": "external"})).await.is(201).id();
    show.send("POST", &format!("/orders/{order}/refund"), json!({})).await;
    show.send("DELETE", &format!("/categories/{floor}"), Value::Null).await.is(204);

    let page = show.organiser.get(&format!("{FEED}?eventTypes=order:refunded")).await.is(200).body;
    assert_eq!(page["events"][0]["subject"], order);
    assert_eq!(show.send("GET", &format!("/orders/{order}"), Value::Null).await.is(200).body["total"], 5);
}

#[tokio::test(start_paused = true)]
async fn an_empty_page_advances_past_the_events_of_others() {
    let (mut seller, mut other) = (Client::new().await, Client::new().await);
    for _ in 0..PAGE_SCAN_MAX / 500 {
        other.post("/api/tickets/bulk", json!(vec![json!({"title": "x", "price": 5}); 500])).await.is(200);
    }
    let ticket = seller.ticket("20").await;
    let empty = seller.get(FEED).await.is(200).body;
    assert_eq!(json!([empty["events"], empty["hasMore"]]), json!([[], true]));
    assert_eq!(seller.get(&after(&empty)).await.is(200).body["events"][0]["subject"], ticket);
}

#[tokio::test(start_paused = true)]
async fn a_cursor_expires_with_its_next_event_and_at_a_restore() {
    let world = World::fresh().await;
    let mut server = Client::signed_up(&world.url).await.key(&["sell"]).await;
    let old = server.get(FEED).await.is(200).body;
    server.ticket("20").await;
    let new = server.get(&after(&old)).await.is(200).body;
    let upto = new["events"][0]["seq"].as_str().unwrap().parse().unwrap();
    world.as_system(Command::AckOutbox { upto, losses: 0 }).await;
    world.as_system(Command::SetPolicy(Policy { outbox_retention_ms: 0, ..Policy::default() })).await;
    rejected(&server.get(&after(&old)).await, 410, "cursor_expired", None);
    server.get(&after(&new)).await.is(200);

    world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    rejected(&server.get(&after(&new)).await, 410, "cursor_expired", None);
    let reloaded = server.get(&format!("{FEED}?cursor=now")).await.is(200).body;
    let ticket = server.ticket("20").await;
    assert_eq!(server.get(&after(&reloaded)).await.is(200).body["events"][0]["subject"], ticket);
    let lineages = [new, server.get(&after(&reloaded)).await.body].map(|page| page["events"][0]["lineage"].clone());
    assert_eq!(lineages, [0, 1]);
}

#[tokio::test(start_paused = true)]
async fn a_cursor_names_its_shop_and_an_older_one_still_works() {
    let mut seller = Client::new().await;
    let page = seller.get(FEED).await.is(200).body;
    let (position, _) = page["cursor"].as_str().unwrap().rsplit_once('-').unwrap();
    seller.get(&format!("{FEED}?cursor={position}")).await.is(200);
    rejected(&seller.get(&format!("{FEED}?cursor={position}-{:032x}", 0xbad)).await, 410, "cursor_expired", None);
}

#[tokio::test(start_paused = true)]
async fn only_event_types_may_be_repeated() {
    let world = World::fresh().await;
    let mut seller = Show::standing(&world.url, 5, 1).await.organiser;
    let repeated =
        seller.get(&format!("{FEED}?eventTypes=show:created&eventTypes=category:created,order:created")).await;
    assert_eq!(each(&repeated.is(200).body["events"], "type"), ["show:created", "category:created"]);
    rejected(&seller.get(&format!("{FEED}?cursor=now&cursor=now")).await, 400, "malformed_query", Some("query"));
}

#[tokio::test(start_paused = true)]
async fn the_feed_rejects_the_box_office_role_and_bad_queries() {
    let url = &World::shared().await.url;
    let (mut owner, mut clerk) = (Person::at(url).await, Person::at(url).await);
    owner.employ(&mut clerk, "box_office").await;
    clerk.client.get(FEED).await.is(403);
    for (field, value) in [("cursor", "7"), ("cursor", "0--1"), ("eventTypes", "user:created"), ("limit", "101")] {
        rejected(&owner.client.get(&format!("{FEED}?{field}={value}")).await, 400, "invalid", Some(field));
    }
    owner.client.get(&format!("{FEED}?cursor=0-{}", u64::MAX)).await.is(410);
}
