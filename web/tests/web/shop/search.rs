//! Price filters as people type them.

use holdfast_testkit::client::Client;
use serde_json::json;

use crate::browser::Browser;

#[tokio::test(start_paused = true)]
async fn a_price_filter_without_a_currency_finds_euros() {
    let mut seller = Client::new().await;
    seller.post("/api/tickets", json!({"title": "Quokka night", "price": 20, "currency": "EUR"})).await.is(201);
    Browser::new().get("/?q=quokka&maxPrice=50").await.is(200).has("Quokka night").has("€20.00");
    Browser::new().get("/?q=quokka&maxPrice=19,99").await.is(200).has("Nothing found");
}
