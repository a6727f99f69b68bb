//! Losers of a race cost no log entry. The ledger's tests compare their refusals with those of the commands.

use holdfast_testkit::client::Client;
use holdfast_testkit::shows::{Show, rejected};
use holdfast_testkit::world::World;
use serde_json::json;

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
