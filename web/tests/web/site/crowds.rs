//! The rows that public pages read do not grow with their visitors.

use futures_util::future::join_all;
use holdfast_testkit::client::Client;
use holdfast_testkit::shows::{START, Show, segment};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::browser::Browser;

/// Returns the number of rows that are read for visitors who open a page at the same moment.
async fn rows_for(world: &World, visitors: usize, path: &str) -> u64 {
    let browser = Browser::at(&world.url);
    let before = world.rows_read();
    join_all((0..visitors).map(|_| async { browser.get(path).await.is(200) })).await;
    world.rows_read() - before
}

fn seat_in(event: &str) -> Value {
    json!({"title": "Seat", "price": 20, "eventName": event, "startsAt": START})
}

#[tokio::test(start_paused = true)]
async fn a_hundred_shows_are_read_once_for_each_change() {
    let world = World::fresh().await;
    let mut seller = Client::signed_up(&world.url).await;
    let seats: Vec<Value> = (0..99).map(|number| seat_in(&format!("Play {number}"))).collect();
    seller.post("/api/tickets/bulk", json!(seats)).await.is(200);
    let alone = rows_for(&world, 1, "/").await;
    let again = rows_for(&world, 1, "/").await;
    assert!(again * 10 < alone, "{again} rows without a change, and {alone} at first");

    let opening = json!({"title": "Seat", "price": 20, "eventName": "Opening", "startsAt": "2098-01-01T20:00:00Z"});
    seller.post("/api/tickets", opening).await.is(201);
    Browser::at(&world.url).get("/").await.is(200).has("Opening");

    seller.post("/api/tickets", seat_in("Play 1")).await.is(201);
    let crowd = rows_for(&world, 20, "/").await;
    assert!(crowd < 2 * alone, "{crowd} rows for 20 visitors, and {alone} for one");
}

#[tokio::test(start_paused = true)]
async fn the_page_of_an_open_show_reads_each_seller_once_for_all_visitors() {
    const SELLERS: u64 = 40;
    let world = World::fresh().await;
    for _ in 0..SELLERS {
        Client::signed_up(&world.url).await.post("/api/tickets/bulk", json!(vec![seat_in("Derby"); 3])).await.is(200);
    }
    let shows = Client::anonymous(&world.url).get("/api/shows").await.is(200).body;
    let path = format!("/shows/{}", shows[0]["id"].as_str().unwrap());
    // The first visitor fills the cache of the stock.
    rows_for(&world, 1, &path).await;
    for visitors in [1, 20] {
        let rows = rows_for(&world, visitors, &path).await;
        assert!(rows < 2 * SELLERS, "{rows} rows for {visitors} visitors");
    }
}

#[tokio::test(start_paused = true)]
async fn visitors_share_the_reads_of_an_organised_show() {
    let world = World::fresh().await;
    let mut show = Show::draft(&Client::signed_up(&world.url).await, json!({})).await;
    let stalls = show.category(json!({"name": "Stalls", "price": 30})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Floor", "A", 10)]})).await.is(200);
    show.publish().await;
    let path = format!("/shows/{}", show.id);
    // The first visitor fills the cache of the plan.
    rows_for(&world, 1, &path).await;
    let alone = rows_for(&world, 1, &path).await;
    let crowd = rows_for(&world, 20, &path).await;
    assert!(crowd < 2 * alone, "{crowd} rows for 20 visitors, and {alone} for one");
}
