//! Tests that every page is accessible to visitors with low vision, with a screen reader, or without a mouse. Neither
//! in light nor in dark does axe-core find anything.

use holdfast_cli::client::ApiRequest;
use serde_json::json;

use super::{OPERATOR, Storefront, pay, sign_in};
use crate::support::browser::{Browser, DARK, DESK, Device, PHONE};

async fn check(browser: &Browser, found: &mut Vec<String>) {
    let path = browser.path().await;
    found.extend(browser.violations().await.into_iter().map(|violation| format!("{path}: {violation}")));
}

async fn every_page(device: Device) {
    let shop = Storefront::open(1).await;
    let [free, held, bought] = ["Free seat", "Held seat", "Bought seat"].map(|title| shop.ticket(title, "20.00"));
    let (free, held, bought) = (free.await, held.await, bought.await);
    let other = shop.account("other@shop.example").await;
    shop.lock(&held, &other).await;
    let mut found = Vec::new();
    let stranger = shop.visitor(device).await;
    for path in ["/", "/?q=nothing", "/auth/signin", "/auth/signup", "/auth/forgot", "/verify", "/no-such-page"] {
        stranger.go(path).await;
        check(&stranger, &mut found).await;
    }
    // One template writes all operations, so the first of each group stands for the others.
    stranger.go("/api/docs").await;
    stranger.run("document.querySelectorAll('section > details ~ details').forEach(it => it.remove())").await;
    check(&stranger, &mut found).await;
    let event = shop.adjacent_seats().await;
    let play = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    shop.theatre("Hamlet", "2031-02-15T19:30").await;
    let (pairs, map) = (format!("{event}?tickets=2"), format!("{play}/seats"));
    for path in [format!("/tickets/{free}"), pairs, play.clone(), map, "/auth/guest?token=x".into()] {
        stranger.go(&path).await;
        check(&stranger, &mut found).await;
    }
    let seats = shop.ask(ApiRequest::get("/api/tickets?event=Closing%20night"), 200).await;
    for seat in seats.as_array().expect("a list") {
        shop.lock(seat["id"].as_str().expect("an id"), &other).await;
    }
    stranger.go(&event).await;
    stranger.wait_for("Sold out for now").await;
    check(&stranger, &mut found).await;
    stranger.close().await;

    let (browser, email) = shop.buyer(device).await;
    let own = json!({ "title": "Own seat", "price": "20.00", "eventName": "Own", "startsAt": "2031-02-14T19:30:00Z" });
    shop.ask(ApiRequest::post("/api/tickets", own).by(&shop.account(&email).await), 201).await;
    for path in [
        "/",
        "/orders",
        "/account",
        "/sell",
        "/sell/sales",
        "/sell/payouts",
        "/sell/orders",
        "/sell/import",
        "/tickets/new",
    ] {
        browser.go(path).await;
        check(&browser, &mut found).await;
    }
    let draft = json!({
        "name": "Draft", "venue": "Hall", "timeZone": "UTC", "startsAt": "2031-02-14T19:30:00Z", "currency": "USD",
    });
    let draft = shop.ask(ApiRequest::post("/api/shows", draft).by(&shop.account(&email).await), 201).await;
    for page in ["", "/edit", "/categories/new"] {
        browser.go(&format!("/sell/shows/{}{page}", draft["id"].as_str().expect("an id"))).await;
        check(&browser, &mut found).await;
    }
    browser.go("/sell/events/Own/2031-02-14T19:30Z").await;
    browser.press("Take off sale").await;
    browser.wait_for("1 ticket will go off sale").await;
    check(&browser, &mut found).await;
    for ticket in [&free, &held] {
        browser.go(&format!("/tickets/{ticket}")).await;
        check(&browser, &mut found).await;
    }
    browser.go(&format!("/tickets/{bought}")).await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for("Time left to pay").await;
    // The pinned button covers whatever is at the screen's edge, except at the end of the page.
    browser.run("scrollTo({ top: document.body.scrollHeight, behavior: 'instant' })").await;
    check(&browser, &mut found).await;
    pay(&browser, "tok_visa").await;
    browser.wait_for("The ticket is yours").await;
    check(&browser, &mut found).await;
    browser.press("Show the ticket").await;
    browser.wait_for("All my tickets").await;
    check(&browser, &mut found).await;
    // A public check, and a red page.
    let token = browser.run("return document.getElementById('token').textContent").await;
    for shown in [token.as_str().expect("a token"), "no-ticket"] {
        browser.go(&format!("/verify?token={shown}")).await;
        browser.css("#valid, #invalid").await;
        check(&browser, &mut found).await;
    }
    browser.close().await;

    let (browser, email) = shop.buyer(device).await;
    shop.make_operator(&shop.account(&email).await).await;
    sign_in(&browser, &email).await;
    for path in OPERATOR {
        browser.go(path).await;
        check(&browser, &mut found).await;
    }
    browser.close().await;
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[tokio::test(flavor = "multi_thread")]
async fn no_page_has_a_violation_in_light() {
    every_page(DESK).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn no_page_has_a_violation_in_dark() {
    every_page(DARK).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn no_page_has_a_violation_on_a_phone() {
    every_page(PHONE).await;
}
