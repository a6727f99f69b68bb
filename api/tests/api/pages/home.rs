//! The first page.

use serde_json::json;

use super::browser::Browser;
use crate::client::Client;
use crate::server::World;
use crate::shows::{Show, segment};

#[tokio::test]
async fn events_come_soonest_first_and_tickets_without_one_follow() {
    let world = World::fresh();
    let mut seller = Client::signed_up(&world.url).await;
    for (event, starts, price) in [
        ("Later Night", "2031-08-01T02:10:00Z", 50),
        ("Sooner Night", "2031-07-26T02:10:00Z", 1_250),
        ("Later Night", "2031-08-01T02:10:00Z", 45),
    ] {
        let venue = "Dodger Stadium, Los Angeles";
        let body = json!({"title": "Seat", "price": price, "eventName": event, "venue": venue, "startsAt": starts});
        seller.post("/api/tickets", body).await.is(201);
    }
    for number in 1..=20 {
        let body = json!({"title": format!("Voucher {number}."), "price": 5});
        seller.post("/api/tickets", body).await.is(201);
    }
    let browser = Browser::at(&world.url);
    let first = browser.get("/").await.is(200);
    let first = first.has("href=\"/shows/").has("class=\"poster p").has(">$1,250.00");
    let first = first.has("Fri 25 Jul 2031, 19:10 Los Angeles time").has("Dodger Stadium");
    let first = first.has("from $45.00").has("Voucher 1.").has_not("Voucher 20.");
    let places = ["Sooner Night<", "Later Night<", "Voucher 1."].map(|text| first.html.find(text).unwrap());
    assert!(places.is_sorted(), "{places:?}");

    let next = first.after("rel=\"next\" href=\"");
    let second = browser.get(&next).await.is(200).has("Voucher 20.").has_not("Sooner Night").has_not("Voucher 1.");
    second.has("Back to the first page").has_not("rel=\"next\"");
}

#[tokio::test]
async fn every_show_is_reached_however_many_tickets_come_before_it() {
    let world = World::fresh();
    let mut arena = Show::draft(&Client::signed_up(&world.url).await, json!({"name": "Arena"})).await;
    let stalls = arena.category(json!({"name": "Stalls", "price": 30})).await;
    let rows: Vec<_> = (0..51).map(|row| segment(&stalls, "Floor", &row.to_string(), 100)).collect();
    assert!(arena.send("POST", "/seats", json!({ "segments": rows })).await.status < 300);
    arena.publish().await;
    let (seller, _) = Browser::signed_up_at(&world.url).await;
    for day in 1..=28 {
        let (name, starts) = (format!("Night {}.", day.max(2)), format!("2031-02-{day:02}T20:00"));
        let event = [("eventName", name.as_str()), ("startsAt", &starts), ("timeZone", "UTC")];
        let typed = [&event[..], &[("price", "20"), ("said", "USD 20.00"), ("currency", "USD")]].concat();
        seller.submit("/tickets/new", "/tickets/new", &typed).await.is(303);
    }
    let browser = Browser::at(&world.url);
    let first = browser.get("/").await.is(200).has("Night 24.").has_not("Night 25.").has(">Sun 2 Feb, 20:00</a>");
    assert_eq!(first.html.matches("<h2>Night 2.</h2>").count(), 1, "two dates of one production are one card");
    let second = browser.get(&first.after("rel=\"next\" href=\"")).await.is(200).has("Night 28.").has("<h2>Arena</h2>");
    second.has("from $30.00").has_not("rel=\"next\"");
    let listings = seller.get("/sell").await.is(200);
    assert_eq!(listings.html.matches("href=\"/sell/shows/0").count(), 28);
    seller
        .get(&format!("/sell/shows/0{}", listings.after("href=\"/sell/shows/0")))
        .await
        .is(200)
        .has("Your ticket costs");
}

#[tokio::test]
async fn an_event_is_found_by_its_date_and_by_a_name_with_a_wrong_letter() {
    let world = World::fresh();
    let mut seller = Client::signed_up(&world.url).await;
    for (event, venue, starts) in [
        ("Cubs at Dodgers", "Dodger Stadium, Los Angeles", "2031-06-27T02:10:00Z"),
        ("Cubs at Padres", "Petco Park, San Diego", "2031-07-04T02:10:00Z"),
    ] {
        let body = json!({"title": "Seat", "price": 20, "eventName": event, "venue": venue, "startsAt": starts});
        seller.post("/api/tickets", body).await.is(201);
    }
    let browser = Browser::at(&world.url);
    for search in ["cubs+june+26", "cubs+vs+dodgers", "dodgres"] {
        let found = browser.get(&format!("/?q={search}")).await.is(200);
        found.has("<h1>1 event for").has("<h2>Cubs at Dodgers</h2>").has_not("Nothing found").has_not("Cubs at Padres");
    }
    browser.get("/?q=cubs+august").await.is(200).has("Nothing found");
}
