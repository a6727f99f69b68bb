//! On a phone, an error is brought into view, and Back loses no input.

use holdfast_cli::client::ApiRequest;
use serde_json::json;

use super::taps::choose;
use super::{Storefront, buy, pay};
use crate::support::browser::{Device, PHONE};

#[tokio::test(flavor = "multi_thread")]
async fn an_error_below_the_screen_is_brought_into_view() {
    let shop = Storefront::open(1).await;
    let (browser, _) = shop.buyer(Device { height: 560, ..PHONE }).await;
    browser.go("/account").await;
    browser.press("Erase my account").await;
    browser.css("#erase-password").await.send_keys("not the password\n").await.expect("typed");
    browser.css("#erase-password-error").await;
    browser.wait_for_script("return document.activeElement.id === 'erase-password'").await;
    assert!(browser.is_uncovered("#erase-password-error").await);
    assert!(browser.is_uncovered("label[for=erase-password]").await);

    buy(&browser, &shop.ticket("Stalls", "20.00").await).await;
    browser.tell("Network.enable", json!({})).await;
    browser.tell("Network.setBlockedURLs", json!({ "urls": ["*/orders/*"] })).await;
    pay(&browser, "tok_visa").await;
    browser.css("[data-unsent]").await;
    // The notice about the network moves the page.
    browser.css("#pause > *").await;
    assert!(browser.is_uncovered("[data-unsent]").await);
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_error_stays_when_its_page_is_renewed() {
    let shop = Storefront::open(1).await;
    let play = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    let (browser, _) = shop.buyer(PHONE).await;
    browser.go(&play).await;
    choose(&browser, 1).await;
    browser.wait_for("Time left to pay").await;
    let moved = json!({ "startsAt": "2031-02-21T19:30:00Z" });
    shop.ask(ApiRequest::post(format!("/api{play}/move"), moved).by(&shop.seller), 202).await;
    pay(&browser, "tok_visa").await;
    browser.wait_for("The event has changed").await;
    browser.run("document.addEventListener('shown', () => { window.isRenewed = true })").await;
    browser.run("document.dispatchEvent(new Event('visibilitychange'))").await;
    browser.wait_for_script("return window.isRenewed === true").await;
    assert!(browser.says("The event has changed").await && browser.says("Nothing was charged").await);
    pay(&browser, "tok_visa").await;
    browser.css("#paid").await;
    assert!(!browser.says("The event has changed").await);
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn back_from_the_second_step_leads_to_the_draft() {
    let shop = Storefront::open(1).await;
    let (browser, _) = shop.buyer(PHONE).await;
    browser.go("/sell/shows/new").await;
    for (label, text) in [("Name", "Hamlet"), ("Venue", "Old Vic"), ("City", "London")] {
        browser.fill(label, text).await;
    }
    browser.run("document.getElementById('startsAt').value = '2031-04-10T19:30'").await;
    browser.press("Continue").await;
    let stock = browser.wait_for_path(|path| path.ends_with("/stock"), "the second step").await;
    browser.fill("Quantity", "250").await;
    browser.run("history.back()").await;
    browser.wait_for("Change the draft").await;
    assert_eq!(browser.run("return document.getElementById('name').value").await, "Hamlet");
    browser.press("Continue").await;
    browser.wait_for_path(|path| path == stock, "the same draft").await;
    browser.wait_for_script("return document.getElementById('quantity0')?.value === '250'").await;
    browser.close().await;
}
