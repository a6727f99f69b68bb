//! The totals, the search and the counts that have an index, before and after the raise that fills it.

use std::sync::Arc;

use holdfast_raft::disk::SimDisk;
use holdfast_raft::node::Start;
use holdfast_testkit::client::Client;
use holdfast_testkit::old_cluster::start;
use holdfast_testkit::shows::{Show, each, rejected, segment};
use serde_json::{Value, json};

use crate::browser::Browser;

/// Publishes a show with the seats A1 and A2, and sells the first for cash. Returns the show and the order.
async fn sell(organiser: &Client, details: Value, name: &str) -> (Show, String) {
    let mut show = Show::draft(organiser, details).await;
    let stalls = show.category(json!({"name": "Stalls", "price": 20})).await;
    let added = show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Stalls", "A", 2)]})).await;
    assert!(added.status < 300, "{added:?}");
    show.publish().await;
    let seat = show.send("GET", "/seats", Value::Null).await.body[0]["seats"][0]["ticketId"].clone();
    let sale = json!({"ticketIds": [seat], "method": "cash", "name": name});
    let order = show.send("POST", "/issue", sale).await.is(201).id();
    (show, order)
}

#[tokio::test(start_paused = true)]
async fn pages_cover_all_dates_before_and_after_the_raise() {
    let disk = Arc::new(SimDisk::new(1));
    let (old, url) = start(disk.clone(), 11, Start::Bootstrap).await;
    let (organiser, mut client) = Browser::with_client_at(&url).await;
    let meal = json!([{"id": "meal", "label": "Meal", "kind": "choice", "per": "ticket", "options": ["Fish", "Soup"]}]);
    let (coming, ada) = sell(&client, json!({"questions": meal}), "Ada King").await;
    let (_, bob) = sell(&client, json!({"startsAt": "2019-01-01T19:00:00Z"}), "Bob King").await;
    let (_, cy) = sell(&client, json!({"startsAt": "2099-12-01T19:00:00Z", "currency": "EUR"}), "Cy Young").await;
    let (_, others) = sell(&Client::signed_up(&url).await, json!({}), "Dora King").await;
    client.put(&format!("/api/orders/{ada}/answers"), json!([{"questionId": "meal", "value": "Soup"}])).await.is(200);
    rejected(&client.get("/api/organisers/me/orders").await, 409, "not_indexed", None);

    let check = async |organiser: &Browser| {
        let totals = organiser.get("/sell/box-office/totals?since=2020-01-01T06:00").await.is(200);
        totals.has("<strong>$40.00</strong>").has("<strong>€20.00</strong>");
        for page in ["/sell/orders".into(), format!("/sell/shows/{}/orders", coming.id)] {
            organiser.get(&format!("{page}?q=king")).await.is(200).has(&ada).has(&bob).has_not(&cy).has_not(&others);
            organiser.get(&format!("{page}?q=A1")).await.is(200).has(&ada).has(&bob).has(&cy).has_not(&others);
        }
        organiser.get(&format!("/sell/orders?q={others}")).await.is(200).has("No order found");
        let counts = organiser.get(&format!("/sell/shows/{}/answers", coming.id)).await.is(200);
        counts.has("<td>Fish</td><td>0</td>").has("<td>Soup</td><td>1</td>");
    };
    check(&organiser).await;
    old.shutdown().await;

    let (node, url) = start(disk, 12, Start::Continue).await;
    let mut client = client.at(&url);
    node.raise(Some(12), None).await.expect("the only node knows that version");
    client.until("/api/organisers/me/orders", |response| response.status == 200).await;
    check(&organiser.at_another(&url)).await;
    let at_seat = client.get("/api/organisers/me/orders?q=A1").await.is(200).body;
    assert_eq!(each(&at_seat, "id"), [&ada, &cy, &bob].map(String::as_str));
}

#[tokio::test(start_paused = true)]
async fn the_search_of_all_dates_has_pages() {
    let (organiser, client) = Browser::with_client().await;
    let mut show = Show::draft(&client, json!({})).await;
    show.category(json!({"name": "Floor", "price": 20, "capacity": 60})).await;
    show.publish().await;
    let mut orders = Vec::new();
    for _ in 0..51 {
        let sale = json!({"quantity": 1, "method": "cash", "name": "Ada Quill"});
        orders.push(show.send("POST", "/issue", sale).await.is(201).id());
    }
    let first = organiser.get("/sell/orders?q=quill").await.is(200).has(&orders[1]).has_not(&orders[0]);
    let next = first.after("rel=\"next\" href=\"");
    organiser.get(&next).await.is(200).has(&orders[0]).has_not(&orders[1]).has_not("More orders");
}
