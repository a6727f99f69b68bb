//! What an operator reads and decides about a seller who has been paid.

use std::time::Duration;

use holdfast_testkit::client::{Client, PASSWORD};
use holdfast_testkit::world::World;
use serde_json::json;

use crate::browser::Browser;

const PAGE: &str = "/operator/payouts";

/// Sells a ticket for 100 with a fee of 10 %, and pays its seller by hand. Returns the buyer and the order.
async fn paid_sale(seller: &mut Client, operator: &Browser) -> (Browser, String) {
    let policy = [("enabled", "yes"), ("feePercent", "10"), ("delayDays", "0"), ("ownSellers", "")];
    operator.submit(PAGE, "/operator/payouts/policy", &policy).await.is(303);
    let ticket = seller.post("/api/tickets", json!({"title": "=Cup, \"final\"", "price": 100})).await.is(201).id();
    let (buyer, mut client) = Browser::with_client().await;
    let order = client.order(&ticket).await;
    client.pay(&order, "tok_visa").await.is(201);
    tokio::time::sleep(Duration::from_secs(5)).await;
    let shown = json!({"amount": ["USD", 100]}).to_string();
    let mut payout = vec![("do", "record"), ("price", "90"), ("text", "Bank 17"), ("shown", shown.as_str())];
    let outdated = operator.submit(PAGE, "/operator/payouts/pay", &payout).await.is(409);
    outdated.has("now concerns $90.00").has("value=\"Bank 17\"");
    payout.pop();
    operator.submit(PAGE, "/operator/payouts/pay", &payout).await.is(303);
    (buyer, order)
}

#[tokio::test(start_paused = true)]
async fn a_refund_beyond_the_balance_is_on_its_way_until_an_operator_approves_it() {
    World::shared().await;
    let (operator, (seller, mut client)) = (Browser::operator().await, Browser::with_client().await);
    let (buyer, order) = paid_sale(&mut client, &operator).await;
    let refunded = seller.submit("/sell/sales", "/sell/sales/refund", &[]).await.is(303);
    seller.get(&refunded.location).await.has("your balance does not cover it");
    tokio::time::sleep(Duration::from_secs(60)).await;
    let order = format!("/orders/{order}");
    buyer.get(&order).await.has("Your refund is on its way").has("has not been paid yet");
    seller.get("/sell/payouts").await.has("wait for refunds of $100.00");
    operator.get(PAGE).await.has("wait for refunds of $100.00");

    operator.submit(PAGE, "/operator/payouts/approve", &[]).await.is(303);
    tokio::time::sleep(Duration::from_secs(5)).await;
    buyer.get(&order).await.has_not("on its way");
    operator.get(PAGE).await.has("debts</dt><dd>$90.00").has("Your fees</dt><dd>$0.00").has_not("wait for refunds");
}

#[tokio::test(start_paused = true)]
async fn an_operator_reads_their_fees_and_whom_they_have_paid_after_an_erasure() {
    World::shared().await;
    let (operator, mut seller) = (Browser::operator().await, Client::new().await);
    let account = seller.get("/api/users/currentuser").await.body["currentUser"].take();
    let (id, email) = (account["id"].as_str().unwrap(), account["email"].as_str().unwrap());
    paid_sale(&mut seller, &operator).await;
    let erased = seller.send("DELETE", "/api/users/me", Some(json!({ "password": PASSWORD }))).await;
    assert!(erased.status < 300, "{erased:?}");

    operator.get(PAGE).await.has("Your fees</dt><dd>$10.00").has(email);
    operator.get("/operator/statement?kind=payout").await.has("Bank 17").has(email).has_not("Cup");
    operator.get("/operator/statement?from=2026-12-07&to=2026-12-07").await.has("Cup");
    operator.get("/operator/statement?to=2026-12-06").await.has_not("Cup");
    let file = operator.get(&format!("/api/operator/statement?format=csv&sellerId={id}")).await;
    file.has(&format!(",,\"Bank 17\",{id},\"{email}\"\r\n")).has(",\"'=Cup, \"\"final\"\"\",,");
}
