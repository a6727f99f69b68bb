//! More buyers than a price's limit allows order at the same moment, through three nodes.

use std::collections::BTreeMap;

use futures_util::future::join_all;
use holdfast_cli::client::{Account, ApiRequest, Client};
use holdfast_cli::testbed::shows::{id_of, post};
use serde_json::{Value, json};

use crate::support::{TIMEOUT, TestDir, cluster};

const BUYERS: usize = 200;
const LIMIT: u64 = 50;

#[tokio::test(flavor = "multi_thread")]
async fn two_hundred_concurrent_buyers_get_exactly_fifty_early_bird_tickets() {
    let dir = TestDir::new();
    let mut cluster = cluster(dir.path(), 3).await;
    let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
    let organiser = client.account("club@early.example", "password", 0).await.expect("an account");
    let send = async |path: &str, body: Option<Value>| post(&client, &organiser, path, body).await.expect("it is done");
    let show = json!({
        "name": "Night", "venue": "Club", "timeZone": "UTC", "startsAt": "2099-06-01T22:00:00Z", "currency": "USD",
    });
    let show = format!("/api/shows/{}", id_of(&send("/api/shows", Some(show)).await));
    let early = json!({ "name": "Early bird", "price": 8, "limit": LIMIT });
    let category = json!({ "name": "Entry", "price": 15, "capacity": 500, "prices": [early] });
    send(&format!("{show}/categories"), Some(category)).await;
    send(&format!("{show}/publish"), None).await;
    let mut buyers: Vec<Account> = Vec::new();
    for number in 0..BUYERS {
        buyers.push(client.guest(&format!("buyer-{number}@early.example"), number).await.expect("a guest"));
    }

    let orders = buyers.iter().enumerate().map(|(number, buyer)| {
        let order = ApiRequest::post(format!("{show}/orders"), json!({ "quantity": 1, "priceName": "Early bird" }));
        client.send(order.key("early").by(buyer).at(number))
    });
    let mut outcomes: BTreeMap<(u16, String), u64> = BTreeMap::new();
    for reply in join_all(orders).await {
        let reply = reply.expect("a response");
        let outcome = if reply.status == 201 { reply.body["total"].to_string() } else { reply.code().to_string() };
        *outcomes.entry((reply.status, outcome)).or_default() += 1;
    }
    let rejected = ((409, "price_not_available".to_string()), BUYERS as u64 - LIMIT);
    assert_eq!(outcomes, BTreeMap::from([((201, "8".to_string()), LIMIT), rejected]));
    for node in 0..client.nodes() {
        let seen = client.send(ApiRequest::get(show.as_str()).at(node)).await.expect("a response").body;
        assert_eq!((&seen["locked"], &seen["categories"][0]["prices"][0]["left"]), (&json!(LIMIT), &json!(0)));
    }
    cluster.stop_all();
}
