//! An organiser moves and cancels an event.

use holdfast_cli::client::ApiRequest;
use serde_json::json;

use super::Storefront;
use super::taps::{SCREENS, Taps};
use crate::support::browser::Browser;

/// Waits until the progress page has stopped reloading, and checks its accessibility.
async fn assert_finished(browser: &Browser, words: &str) {
    browser.wait_until(words, |page| page.contains(words) && !page.contains("This continues by itself")).await;
    assert_eq!(browser.violations().await, [""; 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_event_is_moved_and_cancelled_with_one_form_each() {
    let shop = Storefront::open(1).await;
    let buyers = [shop.account("bob@shop.example").await, shop.account("carol@shop.example").await];
    let browser = shop.signed_in(SCREENS[0], "seller@shop.example").await;
    for (screen, name) in SCREENS.into_iter().zip(["The Winter’s Tale", "The Tempest"]) {
        browser.pretend(screen).await;
        let page = shop.theatre(name, "2091-04-10T19:30").await;
        // Bob has two orders, and is told once.
        for buyer in [&buyers[0], &buyers[0], &buyers[1]] {
            let order =
                shop.ask(ApiRequest::post(format!("/api{page}/orders"), json!({ "quantity": 2 })).by(buyer), 201).await;
            shop.ask(
                ApiRequest::post("/api/payments", json!({ "orderId": order["id"], "token": "tok_visa" })).by(buyer),
                201,
            )
            .await;
        }

        let mut taps = Taps::from_page(&browser, &format!("/sell{page}")).await;
        taps.tap("main a[href$='/move']", "Move the event").await;
        taps.pick("#startsAt", "2091-04-17T19:30").await;
        taps.tap("#review-move", "Move it to Tue 17 Apr 2091").await;
        browser.wait_for("2 people").await;
        assert_eq!(browser.violations().await, [""; 0]);
        taps.tap("#move-show", "Changes and messages").await;
        taps.assert_at_most(4);
        assert_finished(&browser, "Concerns 2 people").await;

        browser.go(&format!("/sell{page}/message")).await;
        assert_eq!(browser.violations().await, [""; 0]);

        let mut taps = Taps::from_page(&browser, &format!("/sell{page}")).await;
        taps.tap("main a[href$='/cancel']", "Cancel the event and refund £348.00").await;
        assert_eq!(browser.violations().await, [""; 0]);
        taps.tap("#final", "Cancel the event").await;
        taps.tap("#cancel-show", "The event is cancelled").await;
        taps.assert_at_most(3);
        assert_finished(&browser, "£348.00").await;
        let progress = shop.ask(ApiRequest::get(format!("/api{page}/jobs")).by(&shop.seller), 200).await;
        assert_eq!(
            (&progress["jobs"][0]["notices"], &progress["refunds"][0]["done"]["amount"]),
            (&json!(2), &json!(348))
        );
    }
    browser.close().await;
}
