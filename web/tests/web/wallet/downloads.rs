//! The calendars that buyers take with them.

use holdfast_testkit::client::Client;
use serde_json::json;

use crate::browser::Browser;
use crate::shop::events::page_of;

#[tokio::test(start_paused = true)]
async fn a_paid_order_has_a_calendar() {
    let body = json!({
        "title": "Saved <seat>", "price": 20, "eventName": "Saved Night", "venue": "Dodger Stadium, Los Angeles",
        "row": "4", "seat": "7", "startsAt": "2031-07-26T02:10:00Z",
    });
    let ticket = Client::new().await.post("/api/tickets", body).await.is(201).id();
    let here = format!("/tickets/{ticket}");
    let (buyer, _) = Browser::signed_up().await;
    let order = buyer.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    let calendar = format!("{order}/calendar.ics");
    buyer.get(&order).await.is(200).has_not("tickets.pdf").has_not(&calendar);
    buyer.get(&calendar).await.is(404);
    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);
    buyer.get(&order).await.is(200).has("/tickets.pdf\"").has(&format!("href=\"{calendar}\""));
    buyer.get(&format!("{order}/door.html")).await.is(404);

    let evening = buyer.get(&calendar).await.is(200).has("SUMMARY:Saved Night\r\n").has("DTSTART:20310726T021000Z\r\n");
    let evening = evening.has("LOCATION:Dodger Stadium\\, Los Angeles\r\n").has("DESCRIPTION:Row 4\\, seat 7\r\n");
    assert_eq!(evening.headers["content-type"], "text/calendar; charset=utf-8; method=PUBLISH");

    let (stranger, _) = Browser::signed_up().await;
    stranger.get(&calendar).await.is(403);
    assert!(Browser::new().get(&calendar).await.is(303).location.starts_with("/auth/signin?next="));
}

#[tokio::test(start_paused = true)]
async fn a_show_has_a_calendar_also_when_it_is_sold_out() {
    let body = json!({"title": "Seat", "price": 20, "eventName": "Dated Night", "startsAt": "2031-07-26T02:10:00Z"});
    let mut seller = Client::new().await;
    let ticket = seller.post("/api/tickets", body).await.is(201).id();
    let here = &page_of(&mut seller, &ticket).await;
    let browser = Browser::new();
    let calendar = format!("{here}/calendar.ics");
    browser.get(here).await.is(200).has(&format!("href=\"{calendar}\""));
    let evening = browser.get(&calendar).await.is(200).has("BEGIN:VCALENDAR\r\n").has("SUMMARY:Dated Night\r\n");
    evening.has("DTSTART:20310726T021000Z\r\n").has(here).has_not("LOCATION");
    Client::new().await.order(&ticket).await;
    browser.get(&calendar).await.is(200);
}

#[tokio::test(start_paused = true)]
async fn a_moved_event_replaces_its_calendar_entry() {
    let mut seller = Client::new().await;
    let ticket = |starts: &str| json!({"title": "Quartet", "price": 20, "startsAt": starts});
    let id = seller.post("/api/tickets", ticket("2031-04-01T17:00:00Z")).await.is(201).id();
    let (buyer, _) = Browser::signed_up().await;
    let here = format!("/tickets/{id}");
    let order = buyer.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);
    let entry = async |starts: &str| {
        let file = buyer.get(&format!("{order}/calendar.ics")).await.is(200).has(starts).html;
        let value = |name: &str| file.lines().find_map(|line| line.strip_prefix(name)).unwrap().to_string();
        (value("UID:"), value("SEQUENCE:").parse::<u64>().unwrap())
    };
    let before = entry("DTSTART:20310401T170000Z").await;
    seller.put(&format!("/api{here}"), ticket("2031-04-08T17:00:00Z")).await.is(200);
    let after = entry("DTSTART:20310408T170000Z").await;
    assert!(before.0 == after.0 && before.1 < after.1, "{before:?}, then {after:?}");
}
