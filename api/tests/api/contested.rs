//! Losers of a race cost no log entry. The ledger's tests compare their refusals with those of the commands.

use std::time::Duration;

use holdfast_events::wire::time::rfc3339;
use holdfast_testkit::client::Client;
use holdfast_testkit::clock;
use holdfast_testkit::shows::{Show, rejected};
use holdfast_testkit::world::{World, settings};
use serde_json::json;
use tokio::time::sleep;

#[tokio::test(start_paused = true)]
async fn a_key_loses_a_pair_of_tickets_without_a_log_entry() {
    let world = World::fresh().await;
    let mut seller = Client::signed_up(&world.url).await;
    let taken = seller.ticket("20").await;
    let free = seller.ticket("20").await;
    Client::signed_up(&world.url).await.order(&taken).await;
    let mut loser = Client::signed_up(&world.url).await.key(&["buy"]).await.with("idempotency-key", "first");
    let index = world.log_index();
    let pair = json!({"tickets": [{"ticketId": taken}, {"ticketId": free}]});
    rejected(&loser.post("/api/orders", pair).await, 400, "ticket_reserved", None);
    assert_eq!(world.log_index(), index);
}

#[tokio::test(start_paused = true)]
async fn a_hold_loses_without_a_log_entry_and_the_winner_still_gets_a_replay() {
    let world = World::fresh().await;
    let mut show = Show::standing(&world.url, 40, 2).await;
    let server = show.organiser.key(&["sell"]).await;
    let issue = show.path("/issue");
    let hold =
        async |key: &str| server.with("idempotency-key", key).post(&issue, json!({"quantity": 2, "hold": true})).await;
    let order = hold("winner").await.is(201).id();
    let index = world.log_index();
    rejected(&hold("loser").await, 409, "all_held", None);
    assert_eq!(world.log_index(), index);
    assert_eq!(hold("winner").await.is(201).id(), order);
}

#[tokio::test(start_paused = true)]
async fn a_price_begins_without_an_entry_and_only_the_log_decides_around_that_moment() {
    let world = World::fresh().await;
    let buyer = Client::signed_up(&world.url).await;
    let mut show = Show::draft(&Client::signed_up(&world.url).await, json!({})).await;
    let prices = json!([{"name": "Late", "price": 20, "from": rfc3339(clock::now_ms() + 20_000).as_str()}]);
    show.category(json!({"name": "Standing", "price": 30, "capacity": 5, "prices": prices})).await;
    show.publish().await;
    let order = json!({"quantity": 1, "priceName": "Late"});
    for (wait_s, entries) in [(17, 0), (2, 1)] {
        sleep(Duration::from_secs(wait_s)).await;
        let index = world.log_index();
        rejected(&show.order(&buyer, order.clone()).await, 409, "price_not_available", None);
        assert_eq!(world.log_index(), index + entries);
    }
    sleep(Duration::from_secs(2)).await;
    // This server has seen no request so far.
    let mut buyer = buyer.at(&world.with(settings()));
    assert_eq!(buyer.get(&show.path("")).await.is(200).body["categories"][0]["currentPrice"]["price"], 20);
    show.order(&buyer, order).await.is(201);
}
