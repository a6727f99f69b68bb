//! A seller's own shows: their search, and their list by production.

use holdfast_ledger::storage::tables::Table;
use holdfast_testkit::client::Client;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use super::{Show, all_pages, each};

/// Creates a draft with nine tickets, which starts `number` hours after the first.
async fn date(organiser: &Client, name: &str, number: u32, production: &Value) -> Show {
    let starts = format!("2099-06-{:02}T{:02}:00:00Z", 1 + number / 24, number % 24);
    let mut show = Show::draft(organiser, json!({"name": name, "startsAt": starts, "productionId": production})).await;
    show.category(json!({"name": "Floor", "price": 5, "capacity": 9})).await;
    show
}

#[tokio::test(start_paused = true)]
async fn a_production_is_one_row_with_the_figures_of_its_first_hundred_dates() {
    let world = World::fresh().await;
    let organiser = Client::signed_up(&world.url).await;
    let mut first = date(&organiser, "Hamlet", 0, &Value::Null).await;
    first.publish().await;
    first.send("POST", "/issue", json!({"quantity": 2, "method": "cash"})).await.is(201);
    let production = first.send("GET", "", Value::Null).await.body["productionId"].clone();
    date(&organiser, "Recital", 1, &Value::Null).await;
    for number in 2..=101 {
        date(&organiser, "Hamlet", number, &production).await;
    }
    let rows = all_pages(&organiser, "/api/organisers/me/productions?limit=1").await;
    assert_eq!(each(&rows, "dates"), [100, 1]);
    assert_eq!(each(&rows, "drafts"), [99, 1]);
    assert_eq!(each(&rows, "hasMoreDates"), [true, false]);
    assert_eq!(rows[0]["tickets"], json!({"free": 898, "locked": 0, "sold": 2, "withdrawn": 0}));
    assert_eq!(rows[0]["earned"], json!([{"currency": "USD", "amount": 10, "amountMinor": 1_000}]));
}

#[tokio::test(start_paused = true)]
async fn a_seller_finds_a_draft_without_reading_their_other_shows() {
    let world = World::fresh().await;
    let (mut organiser, rival) = (Client::signed_up(&world.url).await, Client::signed_up(&world.url).await);
    for (number, name) in (0..).zip(["Recital", "Hamlet", "Recital", "Recital"]) {
        date(&organiser, name, number, &Value::Null).await;
    }
    date(&rival, "Hamlet", 9, &Value::Null).await;
    organiser.put("/api/organisers/me", json!({"name": "Quokka Club"})).await.is(200);
    for (words, found) in [("hamle", 1), ("hamelt", 1), ("hamlet+2099", 1), ("floor", 4), ("quokka", 4), ("zebra", 0)] {
        let before = world.rows_read_from(Table::Shows);
        let shows = organiser.get(&format!("/api/shows?seller=me&q={words}")).await.is(200).body;
        assert_eq!(each(&shows, "id").len(), found, "{words}");
        assert_eq!(world.rows_read_from(Table::Shows) - before, found as u64, "{words}");
    }
}
