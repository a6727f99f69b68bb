//! A museum with timed entry, on a phone.

use serde_json::json;

use super::taps::{SCREENS, Taps};
use super::{Storefront, name_the_seller};
use crate::support::browser::Browser;

async fn assert_accessible(browser: &Browser) {
    assert_eq!(browser.violations().await, [""; 0], "{}", browser.path().await);
}

/// Describes a day with 14 times, and publishes a week of them. Returns the page of the first.
async fn set_up(shop: &Storefront) -> String {
    let details = json!({
        "name": "Treasures", "venue": "City Museum", "timeZone": "Europe/Berlin", "currency": "EUR",
        "startsAt": "2031-03-25T10:00",
    });
    let show = shop.ask(holdfast_cli::client::ApiRequest::post("/api/shows", details).by(&shop.seller), 201).await;
    let page = format!("/shows/{}", show["id"].as_str().expect("an id"));
    let office = shop.signed_in(SCREENS[0], "seller@shop.example").await;
    name_the_seller(&office).await;
    let mut taps = Taps::from_page(&office, &format!("/sell{page}/stock")).await;
    taps.tap("#timed", "Describe one day").await;
    let day = [
        ("#lastEntry", "16:30"),
        ("#capacity", "20"),
        ("#price", "12"),
        ("#priceName0", "Family"),
        ("#price0", "30"),
        ("#priceSetOf0", "4"),
    ];
    for (field, value) in day {
        taps.pick(field, value).await;
    }
    assert_accessible(&office).await;
    taps.tap("#save", "Days of the week").await;
    taps.pick("#lastDay", "2031-03-31").await;
    taps.tap("#preview", "New dates: 6.").await;
    taps.tap("[name=day][value='2031-03-28']", "Untick holidays").await;
    assert_accessible(&office).await;
    taps.tap("#save", "Publish all 6 dates").await;
    taps.press("Publish all 6 dates", "The event is published").await;
    office.close().await;
    page
}

#[tokio::test(flavor = "multi_thread")]
async fn a_family_reaches_the_checkout_on_the_fourth_screen() {
    let shop = Storefront::open(1).await;
    let page = set_up(&shop).await;
    let browser = shop.visitor(SCREENS[0]).await;
    // The museum's page is the first screen.
    let mut screens = Taps::from_page(&browser, &page).await;
    screens.tap("#month tr:nth-child(5) td:last-child a", "Times on Sun 30 Mar").await;
    screens.tap("#times li:nth-child(4) a", "Entry 11:30").await;
    browser.click("[data-set] .stepper button:last-of-type").await;
    browser.wait_for("4 tickets · €30.00").await;
    assert_accessible(&browser).await;
    screens.tap("#hold", "Time left to pay").await;
    screens.assert_at_most(3);
    browser.wait_for("11:30").await;
    browser.close().await;
}
