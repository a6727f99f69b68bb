//! The work of a seller.

use std::time::Duration;

use holdfast_cli::client::ApiRequest;
use serde_json::json;

use super::Storefront;
use super::taps::Taps;
use crate::support::browser::DESK;

#[tokio::test(flavor = "multi_thread")]
async fn a_seller_creates_edits_and_withdraws() {
    let shop = Storefront::open(1).await;
    let (browser, _) = shop.buyer(DESK).await;
    browser.press("Sell tickets").await;
    browser.fill("Title", "<b>Bold</b> & \"quoted\"").await;
    browser.fill("Price", "0").await;
    browser.click("[name=delivery][value=code]").await;
    browser.press("Put it on sale").await;
    browser.wait_for("Price must be greater than 0").await;
    browser.fill("Price", "15").await;
    browser.wait_for("fifteen pounds").await;
    browser.press("Put it on sale").await;
    // Markup in a title stays text.
    browser.wait_for("<b>Bold</b> & \"quoted\"").await;
    browser.wait_for("£15.00").await;
    let path = browser.wait_for_path(|path| path.starts_with("/tickets/") && !path.contains("new"), "the ticket").await;
    let ticket = path.trim_start_matches("/tickets/").split('?').next().unwrap_or_default().to_string();
    browser.press("Edit").await;
    browser.fill("Price", "17.50").await;
    browser.wait_for("seventeen pounds").await;
    browser.press("Save").await;
    browser.wait_for("£17.50").await;
    browser.go("/sell").await;
    browser.wait_for("£17.50").await;
    browser.go(&format!("/tickets/{ticket}")).await;
    browser.press("Take it off sale").await;
    browser.press("Take off sale").await;
    browser.wait_for("The ticket is off sale").await;
    let gone = shop.ask(ApiRequest::get(format!("/api/tickets/{ticket}")), 200).await;
    assert_eq!(gone["status"], "withdrawn", "{gone}");
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_is_checked_before_its_lines_go_on_sale() {
    let shop = Storefront::open(1).await;
    let (browser, _) = shop.buyer(DESK).await;
    browser.go("/sell/import").await;
    browser.css("[name=delivery][value=code]").await.click().await.expect("a click");
    let lines = "title,price\nGood seat,20.00\n,30.00\nFree seat,0\nOther seat,25.00\n";
    browser.css("#csv").await.send_keys(lines).await.expect("typed");
    browser.press("Preview").await;
    browser.wait_for("2 of 4 lines can go on sale").await;
    for words in ["Title is required", "Price must be greater than 0"] {
        browser.wait_for(words).await;
    }
    browser.css("#import-confirm").await.click().await.expect("a click");
    browser.wait_for_path(|path| path.starts_with("/sell"), "the listings").await;
    browser.go("/sell").await;
    for words in ["Good seat", "Other seat"] {
        browser.wait_for(words).await;
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_page_of_a_large_plan_continues_by_itself() {
    let shop = Storefront::open(1).await;
    let (browser, email) = shop.buyer(DESK).await;
    let organiser = shop.account(&email).await;
    let draft = json!({
        "name": "Final", "venue": "Arena", "timeZone": "America/Chicago", "startsAt": "2031-09-27T23:05:00Z", "currency": "USD",
    });
    let draft = shop.ask(ApiRequest::post("/api/shows", draft).by(&organiser), 201).await;
    let show = draft["id"].as_str().expect("an id");
    browser.go(&format!("/sell/shows/{show}/plan")).await;
    browser.fill("Or paste rows", "rows,seats,category,price\n1-101,1-100,Upper,30").await;
    browser.press("Preview").await;
    browser.wait_for("Seats to add: 10,100").await;
    assert_eq!(browser.violations().await, Vec::<String>::new());
    browser.press("Add to the show").await;
    browser.wait_for_path(|path| path == format!("/sell/shows/{show}"), "the show").await;
    assert_eq!(shop.ask(ApiRequest::get(format!("/api/shows/{show}")).by(&organiser), 200).await["free"], 10_100);
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_locked_ticket_takes_its_next_price_at_release() {
    let shop = Storefront::open(1).await;
    let (browser, email) = shop.buyer(DESK).await;
    let owner = shop.account(&email).await;
    let body = json!({ "title": "Next price", "price": "20.00" });
    let ticket = shop.ask(ApiRequest::post("/api/tickets", body).by(&owner), 201).await;
    let ticket = ticket["id"].as_str().expect("an id");
    let buyer = shop.account("other@shop.example").await;
    let order = shop.lock(ticket, &buyer).await;
    browser.go(&format!("/tickets/{ticket}")).await;
    browser.press("Set its next price").await;
    browser.fill("Next price", "30.00").await;
    browser.wait_for("thirty dollars").await;
    browser.press("Set").await;
    browser.wait_for("$30.00").await;
    // The change itself lets the page load again, which must not take the report away.
    tokio::time::sleep(Duration::from_secs(1)).await;
    browser.wait_for("The new price is set").await;
    shop.ask(ApiRequest::new(reqwest::Method::DELETE, format!("/api/orders/{order}")).by(&buyer), 204).await;
    let now = shop.ask(ApiRequest::get(format!("/api/tickets/{ticket}")), 200).await;
    assert_eq!(now["price"].as_f64(), Some(30.0), "{now}");
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_seller_changes_all_prices_of_an_event_in_five_taps() {
    let shop = Storefront::open(1).await;
    let (browser, email) = shop.buyer(DESK).await;
    let owner = shop.account(&email).await;
    for seat in ["1", "2"] {
        let body = json!({
            "title": "Stalls", "price": "20.00", "eventName": "Priced", "seat": seat, "startsAt": "2031-02-14T19:30:00Z",
        });
        shop.ask(ApiRequest::post("/api/tickets", body).by(&owner), 201).await;
    }
    let mut taps = Taps::from_front_page(&browser).await;
    taps.press("Back office", "0 of 2 sold").await;
    taps.tap("main a[href^='/sell'][href$='/tickets']", "These 2 tickets cost").await;
    taps.fill("New price", "+25 %").await;
    taps.press("Change the price", "2 tickets will cost $25.00").await;
    taps.tap("#confirm", "All 2 tickets are changed").await;
    taps.assert_at_most(5);
    browser.go("/sell").await;
    browser.wait_for("from $25.00").await;
    browser.close().await;
}
