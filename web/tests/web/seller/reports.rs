//! The reports and counts after a show has changed.

use holdfast_testkit::client::Client;
use holdfast_testkit::gates::{festival, one_of_each, show_at, tonight};
use holdfast_testkit::refunds::capture;
use holdfast_testkit::shows::Show;
use serde_json::{Value, json};

use crate::browser::Browser;

async fn sell_online(show: &Show) -> (Client, String) {
    let mut buyer = Client::new().await;
    let order = show.order(&buyer, json!({"quantity": 1})).await.is(201).id();
    capture(&mut buyer, &order).await;
    (buyer, order)
}

#[tokio::test(start_paused = true)]
async fn the_files_have_a_corrected_title() {
    let (office, organiser) = Browser::with_client().await;
    let mut show = Show::draft(&organiser, json!({"name": "Hamelt"})).await;
    show.category(json!({"name": "Floor", "price": 20, "capacity": 5})).await;
    show.publish().await;
    sell_online(&show).await;
    show.send("PATCH", "", json!({"name": "Hamlet"})).await.is(200);
    for file in ["sales", "accounts"] {
        office.get(&format!("/sell/{file}.csv")).await.is(200).has("Hamlet, Floor").has_not("Hamelt");
    }
}

#[tokio::test(start_paused = true)]
async fn a_cancelled_date_is_in_no_count_and_its_tickets_cannot_be_sold_again() {
    let (office, organiser) = Browser::with_client().await;
    let mut show = show_at(&organiser, &tonight(), 20).await;
    let (mut buyer, order) = sell_online(&show).await;
    let cash = show.send("POST", "/issue", json!({"quantity": 1, "method": "cash"})).await.is(201).id();
    office.get("/sell").await.has("2 of 5,000 sold");
    show.send("POST", "/cancel", Value::Null).await.is(202);
    buyer.until(&format!("/api/orders/{order}"), |order| order.body["status"] == "refunded").await;
    office.get("/sell").await.is(200).has_not(" sold</span>").has(">Cancelled</span>");
    office.get(&format!("/sell/shows/{}/dates", show.id)).await.has("<dt>Sold</dt><dd>0</dd>");
    office.get("/sell/sales").await.has(">Refunded<").has("Refund in progress").has_not("Can be sold again");
    let listed = Browser::operator().await.get(&format!("/operator/orders?q={cash}")).await;
    listed.is(200).has(" to repay</span>").has_not("open=refund");
}

#[tokio::test(start_paused = true)]
async fn a_festival_has_a_count_for_each_day() {
    let (office, organiser) = Browser::with_client().await;
    let (show, [pass, _, second, workshop]) = festival(&organiser).await;
    one_of_each(&show, &Client::new().await, &[&pass, &second, &workshop]).await;
    let page = office.get(&format!("/sell/shows/{}", show.id)).await.is(200);
    let days = page.html.split("id=\"days\"").nth(1).unwrap().split("</dl>").next().unwrap();
    assert_eq!(Vec::from_iter(days.split("<dd>").skip(1).map(|count| &count[..1])), ["1", "2", "1"]);
}

#[tokio::test(start_paused = true)]
async fn a_move_names_the_buyer_who_gets_no_email() {
    let (office, organiser) = Browser::with_client().await;
    let mut show = show_at(&organiser, &tonight(), 20).await;
    let (_, online) = sell_online(&show).await;
    show.send("POST", "/issue", json!({"quantity": 1, "method": "cash", "name": "Ada Byron"})).await.is(201);
    show.send("POST", "/move", json!({"venue": "The Annex"})).await.is(202);
    let jobs = show.path("/jobs");
    show.organiser.until(&jobs, |jobs| jobs.body["jobs"][0]["status"] == "done").await;
    let page = office.get(&format!("/sell/shows/{}/changes", show.id)).await.is(200);
    page.has("Tell these buyers yourself").has("Ada Byron").has("No address").has_not(&online);
}
