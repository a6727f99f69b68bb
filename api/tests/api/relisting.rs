//! Tickets that are sold again, and tickets that are corrected while a buyer has them.

use holdfast_testkit::client::{Client, a_ticket_and_a_buyer, nobody};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::World;
use serde_json::json;

#[tokio::test(start_paused = true)]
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

#[tokio::test(start_paused = true)]
async fn a_refund_is_a_state_of_the_order_and_of_the_sale() {
    let (mut seller, mut buyer) = (Client::new().await, Client::new().await);
    let ticket = seller.ticket("20").await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    World::shared().await.refund(&order).await;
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

#[tokio::test(start_paused = true)]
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

#[tokio::test(start_paused = true)]
async fn a_line_names_the_event() {
    let (ticket, mut holder) = a_ticket_and_a_buyer(SHARED_URL).await;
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
