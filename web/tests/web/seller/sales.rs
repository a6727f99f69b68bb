//! A seller's earnings: the totals, and the file.

use holdfast_testkit::client::Client;
use holdfast_testkit::world::World;

use crate::browser::Browser;

#[tokio::test(start_paused = true)]
async fn totals_and_file_omit_refunds() {
    let (seller, _) = Browser::signed_up().await;
    let mut buyer = Client::new().await;
    let mut bought = Vec::new();
    for price in ["20", "30"] {
        let ticket = [
            ("title", "Seat, left"),
            ("price", price),
            ("currency", "USD"),
            ("eventName", "Sold Night"),
            ("startsAt", "2031-05-01T20:00"),
            ("timeZone", "Berlin"),
        ];
        let made = seller.submit("/tickets/new", "/tickets/new", &ticket).await.is(303).location;
        let ticket = made.trim_start_matches("/tickets/").split('?').next().unwrap().to_string();
        let order = buyer.order(&ticket).await;
        buyer.pay(&order, "tok_visa").await.is(201);
        bought.push((ticket, order));
    }
    let (ticket, order) = &bought[1];
    World::shared().await.refund(order).await;
    buyer.until(&format!("/api/tickets/{ticket}"), |response| response.body["status"] == "withdrawn").await;

    let sales = seller.get("/sell/sales").await.is(200).has("<dt>Earned</dt><dd>$20.00</dd>");
    let sales = sales.has("<dt>Refunded or unpaid, not counted</dt><dd>$30.00</dd>").has("1 sold, $30.00 refunded");
    sales.has("Sold Night").has("Thu 1 May 2031, 20:00 Berlin time");
    let file = seller.get("/sell/sales.csv").await.is(200);
    assert_eq!(file.headers["content-type"], "text/csv; charset=utf-8");
    let file = file.has("Sold Night,2031-05-01 20:00,,,,,\"Seat, left\",20.00,20.00,0.00,USD,sold,");
    file.has("\"Seat, left\",30.00,0.00,30.00,USD,refunded,");
    assert_eq!(Browser::new().get("/sell/sales.csv").await.is(303).location, "/auth/signin?next=%2Fsell%2Fsales.csv");
}

/// Earlier releases added up only the first 5,000 sales.
#[tokio::test(start_paused = true)]
async fn totals_and_file_have_all_of_5_100_sales() {
    use holdfast_ledger::entities::Policy;
    use serde_json::{Value, json};

    let policy = Policy { tickets_per_order_max: 100, locks_per_user_max: 100, ..Policy::default() };
    let world = World::new(policy).await;
    let (page, mut seller) = Browser::with_client_at(&world.url).await;
    let mut buyer = Client::signed_up(&world.url).await;
    for _ in 0..51 {
        let made = seller.post("/api/tickets/bulk", json!(vec![json!({ "title": "x", "price": 2 }); 100])).await;
        let wanted: Vec<Value> =
            made.body.as_array().unwrap().iter().map(|it| json!({ "ticketId": it["id"] })).collect();
        let order = buyer.post("/api/orders", json!({ "tickets": wanted })).await.is(201).id();
        buyer.pay(&order, "tok_visa").await.is(201);
    }
    page.get("/sell/sales").await.is(200).has("<dt>Earned</dt><dd>$10,200.00</dd>").has("<dd>5,100</dd>");
    assert_eq!(page.get("/sell/sales.csv").await.is(200).html.matches(",2.00,2.00,0.00,USD,sold,").count(), 5_100);
}
