//! Prices, addresses, passwords and names as people type them, through the API and through the pages.

use holdfast_api::Settings;
use holdfast_testkit::client::{Client, PASSWORD, new_email, nobody};
use holdfast_testkit::world::{World, settings};
use serde_json::json;

#[tokio::test(start_paused = true)]
async fn a_price_is_read_as_it_was_meant_or_not_at_all() {
    let mut seller = Client::new().await;
    let mut sell = async |price: &str, currency: &str| {
        let body = json!({"title": "typed", "price": price, "currency": currency});
        let response = seller.post("/api/tickets", body).await;
        if response.status == 201 { response.body["price"].to_string() } else { response.code().to_string() }
    };
    assert_eq!(sell("12,50", "EUR").await, "12.5");
    assert_eq!(sell("1.250,00 €", "EUR").await, "1250");
    assert_eq!(sell("20.00", "USD").await, "20");
    assert_eq!(sell("1,250", "EUR").await, "ambiguous");
    assert_eq!(sell("€12.50", "USD").await, "invalid");
}

#[tokio::test(start_paused = true)]
async fn the_price_that_a_buyer_saw_is_read_in_the_same_way() {
    let ticket = Client::new().await.ticket("1250.50").await;
    let mut buyer = Client::new().await;
    let order = |price: &str| json!({"ticketId": ticket, "price": price});
    assert_eq!(buyer.post("/api/orders", order("1.250,49")).await.is(409).code(), "price_changed");
    buyer.post("/api/orders", order("dear")).await.fails(400, "Must be an amount such as 20.00", Some("price"));
    buyer.post("/api/orders", order("1.250,50")).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn prices_that_cards_cannot_be_charged_are_rejected() {
    let url = World::shared().await.with(Settings { charges_cards: true, ..settings() });
    let mut seller = Client::signed_up(&url).await;
    let ticket = |price: &str, currency: &str| json!({"title": "x", "price": price, "currency": currency});
    for (price, currency, field, code) in [
        ("0.49", "USD", "price", "price_too_small"),
        ("14.99", "CZK", "price", "price_too_small"),
        ("49", "JPY", "price", "price_too_small"),
        ("20", "IRR", "currency", "currency_not_charged"),
    ] {
        let alone = seller.post("/api/tickets", ticket(price, currency)).await.is(400).body;
        let listed = seller.post("/api/tickets/bulk", json!([ticket(price, currency)])).await.is(200).body;
        for error in [&alone["errors"][0], &listed[0]["errors"][0]] {
            assert_eq!((&error["field"], &error["code"]), (&json!(field), &json!(code)), "{price} {currency}");
        }
    }
    // The same holds for another price of a ticket that is there.
    let path = format!("/api/tickets/{}", seller.ticket("0.50").await);
    let lower = json!({"price": "0.49"});
    let edited = seller.put(&path, ticket("0.49", "USD")).await.is(400);
    let planned = seller.put(&format!("{path}/next-price"), lower.clone()).await.is(400);
    seller.delete(&path).await.is(200);
    let relisted = seller.post(&format!("{path}/relist"), lower).await.is(400);
    assert_eq!([edited.code(), planned.code(), relisted.code()], ["price_too_small"; 3]);
}

#[tokio::test(start_paused = true)]
async fn a_password_is_the_same_on_every_keyboard() {
    let email = new_email();
    let sign = |password: &str| json!({"email": email, "password": password});
    nobody().post("/api/users/signup", sign("Z\u{fc}rich 2026")).await.is(201);
    nobody().post("/api/users/signin", sign("Zu\u{308}rich 2026")).await.is(200);
    nobody().post("/api/users/signin", sign("Zurich 2026")).await.is(400);
}

#[tokio::test(start_paused = true)]
async fn an_address_without_email_cannot_sign_up() {
    let name = new_email().split('@').next().unwrap().to_string();
    let sign = |email: &str| json!({"email": email, "password": PASSWORD});
    for (email, reason) in
        [(format!("{name}..x@example.com"), "two dots"), (format!("j\u{f6}rg{name}@example.com"), "letters a to z")]
    {
        let rejected = nobody().post("/api/users/signup", sign(&email)).await.is(400);
        let message = rejected.body["errors"][0]["message"].as_str().unwrap();
        assert!(message.starts_with("Email must be valid") && message.contains(reason), "{message}");
    }
    let made = nobody().post("/api/users/signup", sign(&format!("{name}@m\u{fc}ller.example\u{a0}"))).await.is(201);
    assert_eq!(made.body["email"], format!("{name}@xn--mller-kva.example"));
    nobody().post("/api/users/signin", sign(&format!(" {name}@m\u{fc}ller.example "))).await.is(200);
    nobody().post("/api/users/signin", sign(&format!("{name}@xn--mller-kva.example"))).await.is(200);
    let again = nobody().post("/api/users/signup", sign(&format!("{name}@mu\u{308}ller.example"))).await.is(400);
    assert_eq!(again.code(), "email_in_use");
    let mut operator = Client::operator().await;
    let found = operator.get(&format!("/api/operator/users?part={name}@m%C3%BCller")).await.is(200).body;
    assert_eq!(found[0]["id"], made.body["id"], "operators type the address like its owner");
    let ticket = Client::new().await.ticket("5").await;
    let mut buyer = nobody();
    buyer.post("/api/users/signin", sign(&format!("{name}@m\u{fc}ller.example"))).await.is(200);
    let order = buyer.order(&ticket).await;
    let path = format!("/api/operator/orders?q={name}@m%C3%BCller.example");
    assert_eq!(operator.get(&path).await.is(200).body[0]["id"], json!(order));
}

#[tokio::test(start_paused = true)]
async fn a_title_has_something_to_see() {
    let mut seller = Client::new().await;
    let mut sell = async |title: &str| seller.post("/api/tickets", json!({"title": title, "price": 5})).await;
    assert_eq!(sell("\u{202e}Row\0 4").await.is(201).body["title"], "Row 4");
    sell("\u{200b}").await.fails(400, "Title is required", Some("title"));
}

#[tokio::test(start_paused = true)]
async fn a_price_filter_counts_in_each_tickets_currency() {
    let mut seller = Client::new().await;
    for (price, currency) in [(20, "EUR"), (60, "EUR"), (20, "USD"), (5_000, "JPY")] {
        seller.post("/api/tickets", json!({"title": "okapi", "price": price, "currency": currency})).await.is(201);
    }
    let count = async |query: &str| {
        nobody().get(&format!("/api/tickets?q=okapi&{query}")).await.is(200).body.as_array().unwrap().len()
    };
    assert_eq!(count("maxPrice=50").await, 2);
    assert_eq!(count("maxPrice=50,00&currency=EUR").await, 1);
    assert_eq!(count("minPrice=5000").await, 1);
}

#[tokio::test(start_paused = true)]
async fn a_repeated_import_reports_each_line() {
    let mut seller = Client::new().await;
    let row = |price: &str| json!([{"title": "Row 1", "price": price, "externalId": "a1"}]);
    let first = seller.post("/api/tickets/bulk", row("500")).await.is(200).body;
    assert_eq!(first[0]["created"], true);
    let id = first[0]["id"].as_str().unwrap();
    let checked = seller.post("/api/tickets/bulk?check=true", row("50")).await.is(200).body;
    assert_eq!((&checked[0]["id"], &checked[0]["changes"]), (&json!(id), &json!(["price"])));
    let kept = seller.post("/api/tickets/bulk", row("50")).await.is(200).body;
    assert_eq!((&kept[0]["created"], &kept[0]["changes"]), (&json!(false), &json!(["price"])));
    let changed = seller.post("/api/tickets/bulk?update=true", row("50")).await.is(200).body;
    assert_eq!(changed[0]["updated"], true);
    assert_eq!(nobody().get(&format!("/api/tickets/{id}")).await.is(200).body["price"], 50);
    let alone = seller.post("/api/tickets", row("70")[0].clone()).await.is(201).body;
    assert_eq!((&alone["id"], &alone["price"]), (&json!(id), &json!(50)), "the ticket stays as it is");
    seller.delete(&format!("/api/tickets/{id}")).await.is(200);
    let gone = seller.post("/api/tickets/bulk?update=true", row("50")).await.is(200).body;
    assert_eq!((&gone[0]["changes"], &gone[0]["status"]), (&json!(null), &json!("withdrawn")));
    let bad = seller.post("/api/tickets/bulk", json!([{"title": "Row 1"}])).await.is(200).body;
    assert_eq!(bad[0]["errors"][0]["field"], "price");
}
