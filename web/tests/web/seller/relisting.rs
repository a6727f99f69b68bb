//! The pages of tickets that are sold again, disputed, or corrected while a buyer has them.

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Dispute;
use holdfast_testkit::client::Client;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::browser::Browser;

/// The buyer has won a chargeback, so nobody reads that the order is paid.
#[tokio::test(start_paused = true)]
async fn a_lost_dispute_is_a_refund_of_the_order_and_of_the_sale() {
    let (mut seller, mut buyer, mut operator) = (Client::new().await, Client::new().await, Client::operator().await);
    let ticket = seller.ticket("20").await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    let path = format!("/api/orders/{order}");
    let paid = buyer.get(&path).await.is(200).body;
    assert_eq!((&paid["status"], paid.get("chargedBack")), (&json!("complete"), None));
    let payment = paid["paymentId"].as_str().expect("the order's payment");
    buyer.until(&format!("/api/payments/{payment}"), |response| response.body["status"] == "captured").await;
    let lost = Command::RecordDispute { payment: payment.parse().unwrap(), status: Dispute::Lost };
    World::shared().await.as_system(lost).await;

    let back = json!(["refunded", true, 20]);
    let told = |order: &Value| json!([order["status"], order["chargedBack"], order["refunded"]]);
    assert_eq!(told(&buyer.get(&path).await.is(200).body), back);
    assert_eq!(told(&buyer.get("/api/orders").await.is(200).body[0]), back);
    assert_eq!(told(&operator.get(&format!("/api/operator/orders/{order}")).await.is(200).body), back);
    let sale = seller.get("/api/sales").await.is(200).body[0].clone();
    assert_eq!(json!([sale["orderStatus"], sale["chargedBack"], sale["refunded"]]), back);
    // The response of a page may set a cookie, so each page has its own client.
    for (reader, page, words) in [
        (&buyer, format!("/orders/{order}"), "Your bank has given you the money back"),
        (&buyer, "/orders".into(), "Refunded by the bank"),
        (&seller, "/sell/sales".into(), "Refunded by the bank"),
        (&operator, format!("/operator/orders/{order}"), "Refunded by the bank"),
    ] {
        let shown = reader.clone().get(&page).await.is(200).text;
        assert!(shown.contains(words), "{page} does not say {words:?}: {shown}");
    }
    assert_eq!(seller.get(&format!("/api/tickets/{ticket}")).await.is(200).body["refunded"], true);
    seller.post(&format!("/api/tickets/{ticket}/relist"), json!({})).await.is(200);
}

#[tokio::test(start_paused = true)]
async fn a_refunded_seat_is_sold_again_from_its_page() {
    let (seller, _) = Browser::signed_up().await;
    let typed = [("title", "Refunded seat"), ("price", "20"), ("currency", "USD")];
    let made = seller.submit("/tickets/new", "/tickets/new", &typed).await.is(303).location;
    let here = made.split('?').next().unwrap();
    let id = here.trim_start_matches("/tickets/");
    let mut buyer = Client::new().await;
    let order = buyer.order(id).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    World::shared().await.refund(&order).await;
    let back = buyer.until(&format!("/api/tickets/{id}"), |response| response.body["status"] == "withdrawn").await;
    assert_eq!(back.body["refunded"], true);

    seller.get(here).await.is(200).has("Its buyer got the money back");
    seller.get("/sell").await.is(200).has("Refunded, off sale").has("Put it on sale again");
    let relist = format!("{here}/relist");
    let done = seller.submit(here, &relist, &[("price", "30")]).await.is(303).location;
    seller.get(&done).await.is(200).has("Your ticket is on sale.").has("$30.00");
    Client::new().await.order(id).await;
}

#[tokio::test(start_paused = true)]
async fn a_listing_goes_on_sale_again_with_one_press() {
    let (seller, _) = Browser::signed_up().await;
    let typed = [("title", "Back again"), ("price", "20"), ("currency", "USD")];
    let made = seller.submit("/tickets/new", "/tickets/new", &typed).await.is(303).location;
    let here = made.split('?').next().unwrap();
    seller.submit(here, &format!("{here}/withdraw"), &[]).await.is(303);
    let done = seller.submit("/sell", &format!("{here}/relist"), &[]).await.is(303).location;
    seller.get(&done).await.is(200).has("The ticket is on sale again.").has("Available");
}

#[tokio::test(start_paused = true)]
async fn the_form_of_a_held_ticket_corrects_everything_but_the_price() {
    let (seller, _) = Browser::signed_up().await;
    let typed = [("title", "Held"), ("price", "20"), ("currency", "USD")];
    let made = seller.submit("/tickets/new", "/tickets/new", &typed).await.is(303).location;
    let here = made.split('?').next().unwrap();
    Client::new().await.order(here.trim_start_matches("/tickets/")).await;
    seller.get(here).await.is(200).has("Correct date, place or title");
    let edit = format!("{here}/edit");
    seller.get(&edit).await.is(200).has("Stays as it is: a buyer has the ticket.").has("readonly");
    let corrected =
        [("title", "Held in row 4"), ("price", "20.00"), ("startsAt", "2031-05-08T19:30"), ("timeZone", "Berlin")];
    seller.submit_once(&edit, &edit, &corrected).await.is(303);
    seller.get(here).await.is(200).has("Held in row 4").has("Thu 8 May 2031, 19:30 Berlin time");
    let rejected = seller.submit(&edit, &edit, &[("title", "Held in row 5"), ("price", "30")]).await.is(400);
    rejected.has("A buyer has this ticket, so its price cannot change.");
}
