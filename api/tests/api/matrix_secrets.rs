//! What the statuses of the matrix do not show: the contents of the responses to a key without the scope `sell`.

use std::collections::BTreeSet;
use std::time::Duration;

use holdfast_testkit::client::{Client, NO_SUCH_ID};
use holdfast_testkit::gates::tonight;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

const BUYER: &str = "secret-buyer@example.com";
/// The other texts about people: names in orders, on a ticket and on an invoice, answers, reasons and addresses.
const PEOPLE: [&str; 9] = [
    "Okafor",
    "Lindqvist",
    "Marchetti",
    "Hill School",
    "9 Private Lane",
    "Peanuts",
    "In hospital",
    "secret-counter@example.com",
    "secret-friend@example.com",
];
const PRICE_CODE: &str = "moth-lamp";
const DISCOUNT_CODE: &str = "owl-light";

/// A seller who has sold in every way, with the ids of their entities and the texts that only they may read.
struct Business {
    seller: Client,
    ids: Vec<String>,
    order: String,
    secrets: Vec<String>,
}

async fn business(world: &World) -> Business {
    let mut seller = Client::signed_up(&world.url).await;
    seller.put("/api/organisers/me", json!({"name": "Corn Exchange"})).await.is(200);
    let questions = json!([
        {"id": "holder", "kind": "name", "per": "ticket"},
        {"id": "billing", "kind": "text", "label": "Billing address", "onReceipt": true},
        {"id": "diet", "kind": "text", "label": "Allergies", "atDoor": true},
    ]);
    let mut show = Show::draft(&seller, json!({"startsAt": tonight(), "asksName": true, "questions": questions})).await;
    let prices = json!([{"name": "Crew", "price": 5, "code": PRICE_CODE}]);
    show.category(json!({"name": "Floor", "price": 20, "capacity": 9, "prices": prices})).await;
    show.publish().await;
    let loose = seller.post("/api/tickets", json!({"title": "Cup", "price": 9, "delivery": "seller"})).await.id();

    let mut ids = vec![show.id.clone(), loose.clone()];
    for is_loose in [false, true] {
        let mut guest = Client::anonymous(&world.url);
        guest.post("/api/users/guest", json!({})).await.is(201);
        let order = match is_loose {
            true => guest.order(&loose).await,
            false => {
                let party = json!({"quantity": 1, "priceName": "Crew", "code": PRICE_CODE});
                let order = show.order(&guest, party).await.is(201);
                guest.put(&format!("/api/orders/{}/name", order.id()), json!({"name": "Okafor"})).await.is(204);
                let ticket = order.body["ticket"]["id"].as_str().unwrap();
                let answers = json!([
                    {"questionId": "holder", "ticketId": ticket, "value": "Marchetti"},
                    {"questionId": "billing", "value": "9 Private Lane"},
                    {"questionId": "diet", "value": "Peanuts"},
                ]);
                guest.put(&format!("/api/orders/{}/answers", order.id()), answers).await.is(200);
                ids.push(ticket.into());
                order.id()
            }
        };
        let payment = json!({"orderId": order, "token": "tok_visa", "email": BUYER});
        let payment = guest.post("/api/payments", payment).await.is(201).id();
        guest.until(&format!("/api/payments/{payment}"), |seen| seen.body["status"] == "captured").await;
        guest.post(&format!("/api/orders/{order}/refund-request"), json!({"reason": "In hospital"})).await.is(201);
        ids.extend([order, payment]);
    }
    let discount = json!({"name": "Friends", "percent": 20, "codes": [DISCOUNT_CODE]});
    ids.push(seller.post("/api/organisers/me/discounts", discount).await.is(201).id());
    let issue = json!({
        "quantity": 1, "method": "cash", "name": "Lindqvist", "email": "secret-counter@example.com", "code": DISCOUNT_CODE,
    });
    let order = show.send("POST", "/issue", issue).await.is(201).id();
    let ticket = show.send("GET", &format!("/orders/{order}/tickets"), Value::Null).await.is(200).body[0].clone();
    let gate = show.send("POST", "/gates", json!({"name": "North"})).await.is(201).body;
    let invoice = json!({"quantity": 1, "method": "invoice", "name": "Hill School"});
    let hold = json!({"quantity": 1, "hold": true, "email": "secret-friend@example.com"});
    for issue in [invoice, hold] {
        ids.push(show.send("POST", "/issue", issue).await.is(201).id());
    }
    let prices = json!([{"category": "Floor", "name": "Crew", "total": 5, "code": PRICE_CODE}]);
    let season =
        seller.post("/api/seasons", json!({"name": "2027", "showIds": [show.id], "prices": prices})).await.is(201);
    let seats = json!([{"categoryId": season.body["prices"][0]["categoryId"], "priceName": "Crew"}]);
    let issue = json!({"seats": seats, "method": "cash", "name": "Lindqvist", "email": "secret-counter@example.com"});
    seller.post(&format!("/api/seasons/{}/issue", season.id()), issue).await.is(201);
    ids.push(season.id());
    let texts = [BUYER, PRICE_CODE, DISCOUNT_CODE].into_iter().chain(PEOPLE);
    let tokens = [&ticket["code"], &ticket["token"], &gate["token"]].map(|token| token.as_str().unwrap());
    ids.push(order.clone());
    Business { seller, ids, order, secrets: texts.chain(tokens).map(String::from).collect() }
}

/// Returns the events with which a stream begins.
async fn streamed(client: &Client, path: &str) -> String {
    let mut text = String::new();
    if client.with("accept", "text/event-stream").status_of("GET", path, None).await == 200 {
        let mut events = client.follow(path, None).await;
        while let Ok(Some(event)) = tokio::time::timeout(Duration::from_millis(100), events.next()).await {
            text += &event.data.to_string();
        }
    }
    text
}

/// Reads every `GET` route of the OpenAPI document with every id, and returns each secret that was found, with its route.
async fn found(client: &mut Client, business: &Business) -> BTreeSet<(String, String)> {
    let document = client.get("/api/openapi.json").await.is(200).body;
    let mut found = BTreeSet::new();
    for (route, item) in document["paths"].as_object().unwrap() {
        let Some(operation) = item.get("get") else { continue };
        let is_stream = operation["responses"]["200"]["content"]["text/event-stream"].is_object();
        let ids = if route.contains("{id}") { &business.ids[..] } else { &business.ids[..1] };
        for (id, query) in ids.iter().flat_map(|id| ["", "?seller=me"].map(|query| (id, query))) {
            let path = route.replace("{id}", id).replace("{orderId}", &business.order);
            let parts = path.split('/').map(|part| if part.starts_with('{') { NO_SUCH_ID } else { part });
            let path = parts.collect::<Vec<_>>().join("/") + query;
            let text = if is_stream { streamed(client, &path).await } else { client.get(&path).await.text };
            let secrets = business.secrets.iter().filter(|secret| text.contains(*secret));
            found.extend(secrets.map(|secret| (secret.clone(), route.clone())));
        }
    }
    found
}

#[tokio::test(start_paused = true)]
async fn a_key_without_sell_gets_no_secret() {
    let world = World::fresh().await;
    let mut business = business(&world).await;
    let mut without = business.seller.key(&["read", "buy"]).await;
    assert_eq!(found(&mut without, &business).await, BTreeSet::new());

    let mut with = business.seller.key(&["sell"]).await;
    let found = found(&mut with, &business).await;
    for secret in &business.secrets {
        assert!(found.iter().any(|(it, _)| it == secret), "the search does not find {secret}");
    }
    for route in ["/api/sales/deliveries", "/api/refund-requests"] {
        assert!(found.contains(&(BUYER.into(), route.into())), "{route}");
    }
    for customer in ["9 Private Lane", "Hill School"] {
        assert!(found.contains(&(customer.into(), "/api/orders/{id}/receipts".into())), "{customer}");
    }
}
