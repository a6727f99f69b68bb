//! A node that is removed from its cluster gets no more entries, so it ends whatever waits for one.

use holdfast_cli::client::{ApiRequest, Client};
use serde_json::{Value, json};

use crate::members::{done, id};
use crate::support::{TestDir, WAIT, cluster, http};

#[tokio::test(flavor = "multi_thread")]
async fn streams_and_waiting_payments_end_when_their_node_is_removed() {
    let dir = TestDir::new();
    let cluster = cluster(dir.path(), 3).await;
    let leader = cluster.wait_for_leader().await.expect("a leader");
    let leaving = (leader + 1) % 3;
    let (url, client) = (cluster.urls().remove(leaving), Client::new(&cluster.urls(), WAIT).expect("a client"));
    let seller = client.account("seller@test.example", "password", leader).await.expect("an account");
    let buyer = client.account("buyer@test.example", "password", leader).await.expect("an account");
    let create = async |ask: ApiRequest<'_>| {
        client.send(ask).await.expect("a response").expect(201, "creation").expect("created")
    };
    let ticket = create(ApiRequest::post("/api/tickets", json!({"title": "Seat", "price": 20})).by(&seller)).await;
    let order = create(ApiRequest::post("/api/orders", json!({ "ticketId": ticket["id"] })).by(&buyer)).await;

    let http = http(WAIT);
    let stream = http.get(format!("{url}/api/tickets/events")).send().await.expect("a stream");
    let payment = json!({"orderId": order["id"], "token": "tok_slow_60000"});
    let paying =
        tokio::spawn(http.post(format!("{url}/api/payments")).header("cookie", buyer.cookie()).json(&payment).send());
    let order = format!("{url}/api/orders/{}", order["id"].as_str().expect("an id"));
    let status = async || {
        let response = http.get(&order).header("cookie", buyer.cookie()).send().await.expect("a response");
        response.json::<Value>().await.expect("an order")["status"].clone()
    };
    while status().await != "awaiting:payment" {
        assert!(!paying.is_finished(), "the payment has not begun");
    }

    done(&cluster, leader, &["remove", &id(&cluster, leaving).await.to_string()]);
    let events = stream.text().await.expect("the stream ends");
    assert!(events.contains("event: end") && events.contains(r#""reason":"removed""#), "{events}");
    let paid = paying.await.expect("no panic").expect("a response");
    assert_eq!((paid.status().as_u16(), paid.headers().contains_key("location")), (202, true));
}
