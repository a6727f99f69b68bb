//! Tickets that are sold again, and tickets that are corrected while a buyer has them.

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Dispute;
use serde_json::{Value, json};

use crate::client::{Client, a_ticket_and_a_buyer};
use crate::pages::Browser;
use crate::server::World;

fn nobody() -> Client {
    Client::anonymous(&World::shared().url)
}

#[tokio::test]
async fn a_withdrawn_ticket_is_put_on_sale_again() {
    let mut seller = Client::new().await;
    let path = format!("/api/tickets/{}", seller.ticket("20").await);
    let relist = format!("{path}/relist");
    assert_eq!(seller.post(&relist, json!({})).await.is(409).code(), "ticket_not_withdrawn");
    seller.delete(&path).await.is(200);
    Client::new().await.post(&relist, json!({})).await.is(401);
    assert_eq!(seller.post(&relist, json!({"cost": 5})).await.is(400).code(), "unknown_field");
    seller.with("if-match", "\"0\"").post(&relist, json!({})).await.is(412);
    let again = seller.with("if-match", "\"1\"").post(&relist, json!({"price": "25,50"})).await.is(200).body;
    assert_eq!((&again["status"], &again["price"]), (&json!("available"), &json!(25.5)));
    Client::new().await.order(path.rsplit('/').next().unwrap()).await;
}

#[tokio::test]
async fn a_refund_is_a_state_of_the_order_and_of_the_sale() {
    let (mut seller, mut buyer) = (Client::new().await, Client::new().await);
    let ticket = seller.ticket("20").await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    World::shared().refund(&order).await;
    let path = format!("/api/orders/{order}");
    let back = buyer.until(&path, |response| response.body["status"] == "refunded").await.body;
    assert_eq!(back["refunded"], json!(20));
    let sale = seller.get("/api/sales").await.is(200).body[0].clone();
    assert_eq!((&sale["orderStatus"], &sale["refunded"]), (&json!("refunded"), &json!(20)), "{sale}");
    let search = format!("/api/operator/orders?q={order}&status=refunded");
    assert_eq!(Client::operator().await.get(&search).await.is(200).body[0]["id"], json!(order));
    seller.post(&format!("/api/tickets/{ticket}/relist"), json!({})).await.is(200);
    Client::new().await.order(&ticket).await;
}

/// The buyer has won a chargeback, so nobody reads that the order is paid.
#[tokio::test]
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
    World::shared().as_system(lost).await;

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

#[tokio::test]
async fn a_refunded_seat_is_sold_again_from_its_page() {
    let (seller, _) = Browser::signed_up().await;
    let typed = [("title", "Refunded seat"), ("price", "20"), ("currency", "USD")];
    let made = seller.submit("/tickets/new", "/tickets/new", &typed).await.is(303).location;
    let here = made.split('?').next().unwrap();
    let id = here.trim_start_matches("/tickets/");
    let mut buyer = Client::new().await;
    let order = buyer.order(id).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    World::shared().refund(&order).await;
    let back = buyer.until(&format!("/api/tickets/{id}"), |response| response.body["status"] == "withdrawn").await;
    assert_eq!(back.body["refunded"], true);

    seller.get(here).await.is(200).has("Its buyer got the money back");
    seller.get("/sell").await.is(200).has("Refunded, off sale").has("Put it on sale again");
    let relist = format!("{here}/relist");
    let done = seller.submit(here, &relist, &[("price", "30")]).await.is(303).location;
    seller.get(&done).await.is(200).has("Your ticket is on sale.").has("$30.00");
    Client::new().await.order(id).await;
}

#[tokio::test]
async fn a_listing_goes_on_sale_again_with_one_press() {
    let (seller, _) = Browser::signed_up().await;
    let typed = [("title", "Back again"), ("price", "20"), ("currency", "USD")];
    let made = seller.submit("/tickets/new", "/tickets/new", &typed).await.is(303).location;
    let here = made.split('?').next().unwrap();
    seller.submit(here, &format!("{here}/withdraw"), &[]).await.is(303);
    let done = seller.submit("/sell", &format!("{here}/relist"), &[]).await.is(303).location;
    seller.get(&done).await.is(200).has("The ticket is on sale again.").has("Available");
}

#[tokio::test]
async fn a_moved_concert_is_corrected_and_its_price_is_not() {
    let mut seller = Client::new().await;
    let concert = |day: &str, price: u32| json!({"title": "Moved", "price": price, "startsAt": format!("2031-05-{day}T18:00:00Z"), "venue": "Town Hall"});
    let id = seller.post("/api/tickets", concert("01", 20)).await.is(201).id();
    let path = format!("/api/tickets/{id}");
    let mut buyer = Client::new().await;
    let order = buyer.order(&id).await;
    for is_sold in [false, true] {
        if is_sold {
            assert_eq!(buyer.pay(&order, "tok_visa").await.is(409).code(), "ticket_changed", "the day has moved");
            buyer.pay(&order, "tok_visa").await.is(201);
        }
        let response = seller.put(&path, concert("08", 25)).await.is(400);
        assert_eq!(response.code(), "ticket_not_editable");
        let day = if is_sold { "15" } else { "08" };
        let moved = seller.put(&path, concert(day, 20)).await.is(200).body;
        assert_eq!(moved["startsAt"], format!("2031-05-{day}T18:00:00.000Z"));
    }
    let signed = buyer.get(&format!("/api/orders/{order}/tickets")).await.is(200).body;
    assert_eq!(signed[0]["startsAt"], "2031-05-15T18:00:00.000Z");
    let stranger = Client::new().await.put(&path, concert("22", 20)).await;
    stranger.fails(400, "Cannot edit a reserved ticket", None);
}

#[tokio::test]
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

#[tokio::test]
async fn a_line_names_the_event() {
    let (ticket, mut holder) = a_ticket_and_a_buyer(&World::shared().url).await;
    holder.order(&ticket).await;
    let mut waiting = Client::new().await;
    let place = waiting.post(&format!("/api/tickets/{ticket}/line"), json!({})).await.is(201).body;
    assert!(place.get("startsAt").is_none() && place["title"] == "concert", "{place}");
    let mut seller = Client::new().await;
    let body = json!({"title": "x", "price": 5, "startsAt": "2031-05-01T20:00:00+02:00", "seat": "7"});
    let dated = seller.post("/api/tickets", body).await.is(201).id();
    holder.order(&dated).await;
    let place = waiting.post(&format!("/api/tickets/{dated}/line"), json!({})).await.is(201).body;
    assert_eq!((&place["seat"], &place["timeZone"]), (&json!("7"), &json!("Etc/GMT-2")));
    assert_eq!(nobody().get(&format!("/api/tickets/{dated}")).await.is(200).body["lineLength"], 1);
}
