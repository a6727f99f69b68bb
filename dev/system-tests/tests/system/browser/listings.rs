//! The pages of listings and of the operator's catalogue, for the check of accessibility and for pictures.

use holdfast_cli::client::{Account, ApiRequest};
use serde_json::{Value, json};

use super::{Storefront, pay, sign_in};
use crate::support::browser::{Browser, DARK, DESK, PHONE};

/// Lists seats that sell only together. Returns the page of the first, and that of their event.
async fn listed(shop: &Storefront, by: &Account, event: &str, seats: &[&str]) -> (String, String) {
    let seat = |seat: &&str| {
        json!({
            "title": event, "price": "62.00", "eventName": event, "venue": "City Hall", "section": "Stalls", "row": "C",
            "seat": seat, "startsAt": "2031-02-14T19:30:00Z", "note": "Restricted view of the stage", "faceValue": "55.00",
        })
    };
    let listing = ApiRequest::post("/api/tickets/bulk?split=whole", seats.iter().map(seat).collect::<Value>());
    let lines = shop.ask(listing.by(by), 200).await;
    let page = format!("/tickets/{}", lines[0]["id"].as_str().expect("an id"));
    let ticket = shop.ask(ApiRequest::get(format!("/api{page}")), 200).await;
    (page, format!("/shows/{}", ticket["showId"].as_str().expect("a show")))
}

/// Leads one visitor through the pages as a buyer, a seller and the operator. `take` gets each page, with its name.
pub(super) async fn tour(shop: &Storefront, browser: &Browser, email: &str, take: impl AsyncFn(&Browser, &str)) {
    let account = shop.account(email).await;
    let (own, duplicate) = listed(shop, &account, "Metalica Live", &["1", "2"]).await;
    let (bought, _) = listed(shop, &shop.seller, "Metalica Live", &["5", "6"]).await;
    let (rival, event) = listed(shop, &shop.seller, "Metallica Live", &["2", "3"]).await;
    let visit = async |name: &str, path: &str| {
        browser.go(path).await;
        take(browser, name).await;
    };
    visit("listing-offers", &duplicate).await;
    visit("listing-ticket", &bought).await;
    browser.press("Buy 2 tickets for $124.00").await;
    browser.wait_for("The seller’s note").await;
    // The pinned button covers whatever is at the screen's edge, except at the end of the page.
    browser.run("scrollTo({ top: document.body.scrollHeight, behavior: 'instant' })").await;
    take(browser, "listing-checkout").await;
    pay(browser, "tok_visa").await;
    browser.wait_for("The tickets are yours").await;
    let order = browser.path().await;

    browser.go(&format!("{own}/listing")).await;
    browser.run("document.querySelectorAll('main details').forEach(it => it.open = true)").await;
    take(browser, "listing").await;

    shop.make_operator(&account).await;
    sign_in(browser, email).await;
    visit("operator-listing", &format!("/operator{rival}")).await;
    visit("operator-show", &format!("/operator{duplicate}")).await;
    visit("operator-merge", &format!("/operator{duplicate}/merge?into={}", event.trim_start_matches("/shows/"))).await;
    browser.press("Merge the events").await;
    browser.wait_for("It is merged").await;
    take(browser, "operator-merged").await;
    visit("listing-left-behind", &format!("{own}/listing")).await;
    visit("order-merged", &order).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn no_page_of_listings_has_a_violation_or_is_too_wide() {
    for device in [PHONE, DARK, DESK] {
        let shop = Storefront::open(1).await;
        let (browser, email) = shop.buyer(device).await;
        let check = async |browser: &Browser, name: &str| {
            assert_eq!(browser.violations().await, Vec::<String>::new(), "{name}");
            let fits = "return document.documentElement.scrollWidth <= document.documentElement.clientWidth";
            assert_eq!(browser.run(fits).await, true, "{name} is too wide");
        };
        tour(&shop, &browser, &email, check).await;
        browser.close().await;
    }
}
