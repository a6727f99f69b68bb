//! The venue's local time on the pages of a purchase.

use holdfast_testkit::client::Client;
use serde_json::json;

use crate::browser::{Browser, filled};

const SHOWN: &str = "Fri 25 Jul 2031, 19:10 Los Angeles time";

#[tokio::test(start_paused = true)]
async fn a_purchase_has_the_venues_hour_on_every_page() {
    let mut seller = Client::new().await;
    let ticket = |price: &str| json!({"title": "Timed seat", "price": price, "startsAt": "2031-07-26T02:10:00Z", "timeZone": "America/Los_Angeles"});
    let id = seller.post("/api/tickets", ticket("20")).await.is(201).id();
    let (here, buy) = (format!("/tickets/{id}"), format!("/tickets/{id}/buy"));
    let ((buyer, _), (waiting, _)) = (Browser::signed_up().await, Browser::signed_up().await);
    let form = buyer.get(&here).await.is(200).has(SHOWN).form(&buy);
    seller.put(&format!("/api/tickets/{id}"), ticket("25")).await.is(200);
    buyer.post(&buy, &filled(&form, &[])).await.is(409).has("The price has changed").has(SHOWN);
    let order = buyer.submit(&here, &buy, &[]).await.is(303).location;
    buyer.get(&order).await.is(200).has("Time left to pay").has(SHOWN);
    buyer.get("/orders").await.is(200).has(SHOWN);
    let operator = Browser::operator().await;
    for page in [format!("/operator{order}"), format!("/operator/orders?q={id}")] {
        operator.get(&page).await.is(200).has(SHOWN);
    }
    waiting.submit(&here, &format!("{here}/join"), &[]).await.is(303);
    waiting.get("/orders").await.is(200).has("Waiting lists").has(SHOWN);
}

#[tokio::test(start_paused = true)]
async fn the_repeated_hour_is_chosen_once_and_then_stays() {
    let (seller, _) = Browser::signed_up().await;
    let night = [("title", "Club"), ("currency", "EUR"), ("startsAt", "2031-10-26T02:30"), ("timeZone", "Berlin")];
    let with = |more: &[(&'static str, &'static str)]| [night.as_slice(), more].concat();
    let asked = seller.submit("/tickets/new", "/tickets/new", &with(&[("price", "10")])).await.is(400);
    asked.has("This time occurs twice").has("name=\"startsAtHour\" value=\"second\"");
    for (hour, starts) in [("first", "2031-10-26T00:30:00.000Z"), ("second", "2031-10-26T01:30:00.000Z")] {
        let chosen = with(&[("price", "10"), ("startsAtHour", hour)]);
        let made = seller.submit("/tickets/new", "/tickets/new", &chosen).await.is(303).location;
        let here = made.split('?').next().unwrap();
        let edit = format!("{here}/edit");
        seller.submit(&edit, &edit, &with(&[("price", "12")])).await.is(303);
        let saved = Client::new().await.get(&format!("/api{here}")).await.is(200).body;
        assert_eq!((&saved["startsAt"], &saved["price"]), (&json!(starts), &json!(12)));
    }
}
