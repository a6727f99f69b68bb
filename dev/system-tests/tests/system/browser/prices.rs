//! The price of each seat on the map, with and without JavaScript.

use holdfast_cli::client::ApiRequest;
use serde_json::json;

use super::Storefront;
use super::taps::{SCREENS, Taps};
use crate::support::browser::{DESK, NO_SCRIPTS};

#[tokio::test(flavor = "multi_thread")]
async fn each_seat_on_the_map_has_its_own_price() {
    let shop = Storefront::open(1).await;
    let play = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    let stalls = shop.ask(ApiRequest::get(format!("/api{play}")), 200).await["categories"][0]["id"].clone();
    let path = format!("/api{play}/categories/{}", stalls.as_str().expect("an id"));
    let priced = json!({ "name": "Stalls", "price": 58, "prices": [{ "name": "Reduced", "price": 40 }] });
    shop.ask(ApiRequest::put(path, priced).by(&shop.seller), 200).await;
    let browser = shop.visitor(DESK).await;
    for (device, row) in [SCREENS[0], SCREENS[1], NO_SCRIPTS].into_iter().zip(["A", "B", "C"]) {
        browser.forget_visitor().await;
        browser.pretend(device).await;
        let mut taps = Taps::from_page(&browser, &format!("{play}/seats?section=Stalls")).await;
        let seat = |number: u32| format!("[data-section=Stalls] [data-row={row}] [aria-label^='Seat {number},']");
        if device.phone {
            browser.press("Zoom in").await;
        }
        browser.click(&seat(8)).await;
        if device.scripts {
            taps.pick("#chosen select", "40.00=Reduced").await;
            // The line of the first seat keeps its price.
            taps.tap(&seat(9), "2 tickets · £98.00").await;
            assert!(browser.is_uncovered("#chosen li:last-child select").await && browser.is_uncovered("#hold").await);
        } else {
            browser.click(&seat(9)).await;
            taps.tap("#hold", "Choose a price for each seat").await;
            taps.pick("#chosen select", "40.00=Reduced").await;
        }
        taps.tap("#hold", "Pay £98.00").await;
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_seat_past_the_limit_of_the_current_price_shows_the_next_one() {
    let shop = Storefront::open(1).await;
    let play = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    let stalls = shop.ask(ApiRequest::get(format!("/api{play}")), 200).await["categories"][0]["id"].clone();
    let path = format!("/api{play}/categories/{}", stalls.as_str().expect("an id"));
    let prices = json!([{ "name": "Early", "price": 45, "limit": 1 }, { "name": "Reduced", "price": 40 }]);
    shop.ask(ApiRequest::put(path, json!({ "price": 58, "prices": prices })).by(&shop.seller), 200).await;
    let browser = shop.visitor(DESK).await;
    let mut taps = Taps::from_page(&browser, &format!("{play}/seats?section=Stalls")).await;
    let seat = |number: u32| format!("[data-section=Stalls] [data-row=A] [aria-label^='Seat {number},']");
    let shown = "return [...document.querySelectorAll('#chosen option:checked')].map((option) => option.text)";
    browser.click(&seat(8)).await;
    taps.tap(&seat(9), "2 tickets · £103.00").await;
    assert_eq!(browser.run(shown).await, json!(["Early, £45.00", "£58.00"]));
    taps.pick("#chosen select", "40.00=Reduced").await;
    assert_eq!(browser.run(shown).await, json!(["Reduced, £40.00", "Early, £45.00"]));
    taps.tap("#hold", "Pay £85.00").await;
    browser.close().await;
}
