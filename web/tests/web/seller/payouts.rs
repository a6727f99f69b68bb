//! A private sale, from its form to its payout or refund.

use holdfast_testkit::client::{Client, nobody};
use holdfast_testkit::refunds::capture;
use holdfast_testkit::shows::each;
use holdfast_testkit::world::World;
use serde_json::json;

use crate::browser::Browser;

/// Returns the seller, the buyer and the order's page.
async fn private_sale(delivery: &str, note: &str) -> (Browser, Browser, String) {
    let ((seller, _), (buyer, _)) = (Browser::signed_up().await, Browser::signed_up().await);
    let ticket = [("title", "Cup final"), ("price", "90"), ("currency", "USD"), ("delivery", delivery)];
    let made = seller.submit("/tickets/new", "/tickets/new", &ticket).await.is(303).location;
    let ticket = made.split('?').next().unwrap();
    buyer.get(ticket).await.has(note);
    let order = buyer.hold(ticket, "buy").await;
    buyer.get(&order).await.has(note);
    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);
    tokio::time::sleep(std::time::Duration::from_secs(5)).await;
    (seller, buyer, order)
}

#[tokio::test(start_paused = true)]
async fn a_seller_sends_a_ticket_and_is_paid_by_hand() {
    World::shared().await;
    let (operator, page) = (Browser::operator().await, "/operator/payouts");
    let policy = |fee| [("enabled", "yes"), ("feePercent", fee), ("delayDays", "0"), ("ownSellers", "")];
    operator.submit(page, "/operator/payouts/policy", &policy("110")).await.is(400).has("from 0 to 100");
    operator.submit(page, "/operator/payouts/policy", &policy("7,5 %")).await.is(303);
    let (seller, buyer, order) = private_sale("seller", "sends you this ticket").await;
    seller.get("/tickets/new").await.has("less a fee of 7.5 %");
    buyer.get(&order).await.has("If not, you get your money back").has_not("QR code");
    seller.get("/sell/payouts").await.has("<dt>Pending</dt><dd>$83.25</dd>");
    seller.submit("/sell/sales", "/sell/sales/sent", &[]).await.is(303);
    buyer.get(&order).await.has("marked it as sent");

    operator.get(page).await.has("<dt>Of that, due</dt><dd>$83.25</dd>");
    let pay = async |what, amount| {
        operator.submit(page, "/operator/payouts/pay", &[("do", what), ("price", amount), ("text", "<b>Bank")]).await
    };
    pay("record", "90").await.is(409).has("more than what is due");
    pay("record", "83,25").await.is(303);
    pay("debit", "5").await.is(303);
    seller.get("/sell/payouts").await.has("<dt>Due</dt><dd>−$5.00</dd>").has_not("<b>Bank");
    seller.get("/api/sales/statement?format=csv").await.has("\r\npayout,-83.25,USD,").has("\r\nfee,-6.75,USD,");
}

#[tokio::test(start_paused = true)]
async fn without_payouts_both_sides_are_warned_and_the_seller_can_refund() {
    let (seller, buyer, order) = private_sale("code", "admits only where the seller scans it").await;
    seller.get("/tickets/new").await.has("This shop does not pay out");
    buyer.get(&order).await.has("This code is from the seller");
    seller.submit("/sell/sales", "/sell/sales/refund", &[]).await.is(303);
    buyer.get(&order).await.has("no longer");
}

#[tokio::test(start_paused = true)]
async fn a_sent_ticket_is_listed_again_with_the_corrected_address() {
    let (seller, mut client) = Browser::with_client().await;
    let ticket = client.post("/api/tickets", json!({"title": "Cup", "price": 9, "delivery": "seller"})).await.id();
    let mut guest = nobody();
    guest.post("/api/users/guest", json!({})).await.is(201);
    let order = guest.order(&ticket).await;
    guest
        .post("/api/payments", json!({"orderId": order, "token": "tok_visa", "email": "gus@example.con"}))
        .await
        .is(201);
    tokio::time::sleep(std::time::Duration::from_secs(5)).await;
    seller.submit("/sell/sales", "/sell/sales/sent", &[]).await.is(303);
    guest.put(&format!("/api/orders/{order}/email"), json!({"email": "gus@example.com"})).await.is(200);
    seller.get("/sell/sales").await.has("gus@example.com").has("send it again").has_not("the buyer is refunded");
    seller.submit("/sell/sales", "/sell/sales/sent", &[]).await.is(303);
    seller.get("/sell/sales").await.has_not("gus@example.com");
}

#[tokio::test(start_paused = true)]
async fn a_rejected_payout_returns_to_its_search_by_a_part_of_an_address() {
    let mut api = Client::operator().await;
    api.put("/api/operator/payout-policy", json!({"enabled": true, "feePercent": "0", "delayDays": 0})).await.is(200);
    for _ in 0..2 {
        private_sale("code", "admits only").await;
    }
    let balances = api.get("/api/operator/balances").await.is(200).body;
    let [other, wanted] = [0, 1].map(|at| balances[at]["email"].as_str().unwrap());
    let query = format!("?q={}", wanted[1..wanted.len() - 1].to_uppercase().replace('+', "%2B").replace('@', "%40"));
    let (operator, page) = (Browser::operator().await, format!("/operator/payouts{query}"));
    operator.get(&page).await.is(200).has(wanted).has_not(other);
    let payout = [("do", "record"), ("price", "91.50"), ("text", "Bank 17")];
    let again = operator.submit(&page, &format!("/operator/payouts/pay{query}"), &payout).await.is(409);
    again.has("value=\"91.50\"").has("value=\"Bank 17\"").has_not(other);
}

#[tokio::test(start_paused = true)]
async fn a_row_of_the_statement_names_the_events_of_its_own_tickets() {
    let (mut operator, mut seller, mut buyer) = (Client::operator().await, Client::new().await, Client::new().await);
    let policy = json!({"enabled": true, "feePercent": "5", "delayDays": 0});
    operator.put("/api/operator/payout-policy", policy).await.is(200);
    let mut ids = Vec::new();
    for title in ["Friday", "Saturday"] {
        ids.push(seller.post("/api/tickets", json!({"title": title, "price": 20})).await.is(201).id());
    }
    let tickets = json!({"tickets": [{"ticketId": ids[0]}, {"ticketId": ids[1]}]});
    let order = buyer.post("/api/orders", tickets).await.is(201).id();
    capture(&mut buyer, &order).await;
    tokio::time::sleep(std::time::Duration::from_secs(5)).await;
    seller.post(&format!("/api/sales/orders/{order}/refund"), json!({"ticketIds": [ids[1]]})).await.is(202);
    let rows = seller.until("/api/sales/statement", |rows| rows.body[3].is_object()).await.body;
    assert_eq!(each(&rows, "kind"), ["fee", "refund", "fee", "sale"]);
    assert_eq!(each(&rows, "event"), ["Saturday", "Saturday", "Friday; Saturday", "Friday; Saturday"]);
}
