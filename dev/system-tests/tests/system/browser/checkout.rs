//! Back, a reload and a second tab at every step of a purchase on a phone.

use holdfast_cli::client::ApiRequest;
use serde_json::json;

use super::taps::choose;
use super::{Storefront, pay};
use crate::support::browser::{Browser, Device, PHONE};

const LIGHT: Device = Device { width: 390, height: 844, ..PHONE };
const DARK: Device = Device { dark: true, ..LIGHT };

/// Checks that this step is shown again after a reload and in a second tab, and that it is accessible.
async fn stays(browser: &Browser, device: Device, words: &str) {
    browser.wait_for(words).await;
    let path = browser.path().await;
    browser.reload().await;
    browser.wait_for(words).await;
    // Anywhere else, the pinned button covers whichever field happens to be under it.
    browser.run("scrollTo(0, document.body.scrollHeight)").await;
    assert_eq!(browser.violations().await, [""; 0], "{words}");
    browser.second_tab(device).await;
    browser.go(&path).await;
    browser.wait_for(words).await;
    browser.first_tab().await;
}

async fn back(browser: &Browser, words: &str) {
    browser.run("history.back()").await;
    browser.wait_for(words).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn every_step_of_a_purchase_can_be_taken_back() {
    let shop = Storefront::open(1).await.with_full_browser();
    let play = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    let questions = json!([{"id": "name", "kind": "name"}, {"kind": "name", "per": "ticket"}]);
    shop.ask(ApiRequest::patch(format!("/api{play}"), json!({ "questions": questions })).by(&shop.seller), 200).await;
    for device in [LIGHT, DARK] {
        let browser = shop.visitor(device).await;
        browser.go(&play).await;
        stays(&browser, device, "0 tickets").await;
        choose(&browser, 2).await;
        stays(&browser, device, "Pay £116.00").await;
        back(&browser, "How many tickets").await;
        choose(&browser, 3).await;
        stays(&browser, device, "Pay £174.00").await;

        browser.fill("Your name", "Ada King").await;
        assert_eq!(browser.run("return document.querySelector('[data-follows-name]').value").await, "Ada King");
        browser.fill("Email", "ada@shop.example").await;
        pay(&browser, "tok_3ds").await;
        browser.wait_for("Sandbox bank").await;
        browser.run("history.back()").await;
        stays(&browser, device, "Pay another way").await;
        browser.press("Pay another way").await;
        stays(&browser, device, "Pay £174.00").await;
        assert_eq!(browser.run("return document.querySelector('[data-follows-name]').value").await, "Ada King");

        pay(&browser, "tok_bank").await;
        browser.wait_for("Sandbox bank").await;
        browser.click("button[value=yes]").await;
        stays(&browser, device, "The tickets are yours").await;
        back(&browser, "Sandbox bank").await;
        back(&browser, "The tickets are yours").await;
        browser.close().await;
    }
    let show = shop.ask(ApiRequest::get(format!("/api{play}")), 200).await;
    assert_eq!((&show["sold"], &show["locked"]), (&json!(6), &json!(0)));
}
