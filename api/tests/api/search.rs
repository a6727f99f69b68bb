//! Searches as people type them, and the tickets that they mean.

use holdfast_testkit::client::Client;
use holdfast_testkit::network::SHARED_URL;
use serde_json::{Value, json};

#[tokio::test(start_paused = true)]
async fn every_word_on_a_ticket_finds_it() {
    let mut seller = Client::new().await;
    let long = "Two pangolins together, lower level, on the aisle, with a great view of the stage, sent to your phone";
    for body in [
        json!({"title": "Pangolín, row 4", "price": 50}),
        json!({"title": "PAN/GOLIN", "price": 50}),
        json!({"title": "東京センザンコウ公演", "price": 50}),
        json!({"title": long, "price": 50, "eventName": "Pangolinvision"}),
    ] {
        seller.post("/api/tickets", body).await.is(201);
    }
    let mut nobody = Client::anonymous(SHARED_URL);
    for (words, count) in
        [("pangolin", 3), ("PANGOLÍN", 3), ("pangolinvision", 1), ("センザンコウ", 1), ("pangolin row", 1)]
    {
        let query = words.replace(' ', "+");
        let found = nobody.get(&format!("/api/tickets?q={query}")).await.is(200).body;
        let titles: Vec<&Value> = found.as_array().unwrap().iter().map(|ticket| &ticket["title"]).collect();
        assert_eq!(titles.len(), count, "{words}: {titles:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn texts_are_counted_in_letters() {
    let mut seller = Client::new().await;
    let title = |letters: usize| json!({"title": "東".repeat(letters), "price": 5});
    seller.post("/api/tickets", title(300)).await.is(201);
    assert_eq!(seller.post("/api/tickets", title(301)).await.is(400).code(), "too_long");
    let venue = |letters: usize| json!({"title": "x", "price": 5, "venue": "é".repeat(letters)});
    seller.post("/api/tickets", venue(200)).await.is(201);
    assert_eq!(seller.post("/api/tickets", venue(201)).await.is(400).body["errors"][0]["field"], "venue");
    let id = |letters: usize| json!({"title": "x", "price": 5, "externalId": "Ж".repeat(letters)});
    seller.post("/api/tickets", id(100)).await.is(201);
    seller.post("/api/tickets", id(101)).await.fails(400, "Use at most 100 characters", Some("externalId"));
}
