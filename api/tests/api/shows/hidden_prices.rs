//! Who learns a hidden price, its code, and a buyer's address.

use holdfast_testkit::client::{Client, nobody};
use holdfast_testkit::shows::{Show, each, rejected};
use serde_json::{Value, json};

fn floor(code: &str) -> Value {
    json!({"name": "Floor", "price": 40, "capacity": 9, "prices": [{"name": "Sponsor", "price": 13, "code": code}]})
}

/// Returns a published show, and the order of a sponsor who has asked for their money.
async fn sponsored(organiser: &Client) -> (Show, Value) {
    let (mut show, mut sponsor) = (Show::draft(organiser, json!({})).await, Client::new().await);
    show.category(floor("moth-lamp")).await;
    show.publish().await;
    let order = show.order(&sponsor, json!({"quantity": 1, "priceName": "Sponsor", "code": "moth-lamp"})).await.is(201);
    sponsor.pay(&order.id(), "tok_visa").await.is(201);
    sponsor.post(&format!("/api/orders/{}/refund-request", order.id()), json!({})).await;
    (show, order.body)
}

#[tokio::test(start_paused = true)]
async fn in_public_a_coded_or_complimentary_ticket_has_the_standard_price() {
    let mut organiser = Client::new().await;
    let mut stream = nobody().follow("/api/tickets/events", None).await;
    let (mut show, order) = sponsored(&organiser).await;
    show.send("POST", "/issue", json!({"quantity": 1, "method": "complimentary"})).await.is(201);
    let (sold, ticket) = (show.path("/tickets?status=sold&limit=1000"), &order["tickets"][0]["id"]);
    assert_eq!(each(&organiser.get(&sold).await.is(200).body, "price"), [13, 0]);
    assert_eq!(each(&nobody().get(&sold).await.is(200).body, "price"), [40, 40]);
    let read = nobody().get(&format!("/api/tickets/{}", ticket.as_str().unwrap())).await.is(200).body;
    let streamed = stream.until(|event| event.data["id"] == *ticket && event.data["status"] == "sold").await.data;
    for view in [read, streamed] {
        assert!(view["price"] == 40 && !view.to_string().contains("Sponsor"), "{view}");
    }
}

#[tokio::test(start_paused = true)]
async fn codes_and_addresses_need_the_scope_sell() {
    let mut organiser = Client::new().await;
    let (show, _) = sponsored(&organiser).await;
    for scope in ["read", "sell"] {
        let mut key = organiser.key(&[scope]).await;
        let price = &key.get(&show.path("")).await.is(200).body["categories"][0]["prices"][0];
        let request = &key.get("/api/refund-requests").await.is(200).body[0];
        assert!(price["name"] == "Sponsor" && request["orderId"].is_string());
        assert_eq!([price["code"].is_string(), request["email"].is_string()], [scope == "sell"; 2]);
    }
}

#[tokio::test(start_paused = true)]
async fn an_invisible_code_is_rejected() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    for code in ["  ", "\u{200b}"] {
        rejected(&show.send("POST", "/categories", floor(code)).await, 400, "invalid", Some("prices[0].code"));
    }
}
