//! A season ticket, bought on the map with a phone.

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::shows::id_of;
use serde_json::json;

use super::moving_in::tick;
use super::seat_map::seat;
use super::{Storefront, pay};
use crate::support::browser::PHONE;

#[tokio::test(flavor = "multi_thread")]
async fn a_guest_buys_the_seats_that_are_free_on_every_date() {
    let shop = Storefront::open(1).await;
    let dates = [shop.theatre("Hamlet", "2031-02-14T19:30").await, shop.theatre("Lear", "2031-03-14T19:30").await];
    let ids = dates.each_ref().map(|page| page.trim_start_matches("/shows/"));
    let price = |name: &str, total: u32| json!({"category": "Stalls", "name": name, "total": total});
    let season = json!({"name": "Spring", "showIds": ids, "prices": [price("Adult", 99), price("Child", 40)]});
    let season = id_of(&shop.ask(ApiRequest::post("/api/seasons", season).by(&shop.seller), 201).await);
    let rows = shop.ask(ApiRequest::get(format!("/api{}/seats", dates[1])), 200).await;
    let sale = json!({"ticketIds": [rows[0]["seats"][2]["ticketId"]], "method": "cash"});
    shop.ask(ApiRequest::post(format!("/api{}/issue", dates[1]), sale).by(&shop.seller), 201).await;

    let browser = shop.visitor(PHONE).await;
    browser.go(&format!("/seasons/{season}")).await;
    assert!(browser.has(&format!("{}:disabled", seat('A', 3))).await);
    for number in [1, 2] {
        tick(&browser, &seat('A', number)).await;
    }
    browser.wait_for("£198.00").await;
    browser.css("#chosen li:last-child select").await.select_by_index(1).await.expect("a second price");
    browser.wait_for("£139.00").await;
    assert_eq!(browser.violations().await, [""; 0]);

    browser.click("#hold").await;
    browser.wait_for("Pay £139.00").await;
    browser.fill("Email", "fan@shop.example").await;
    pay(&browser, "tok_visa").await;
    browser.wait_for_script("return document.querySelectorAll('.stub .qr').length === 2").await;
    assert!(browser.says("Hamlet").await && browser.says("Lear").await);
    assert_eq!(browser.violations().await, [""; 0]);
    browser.close().await;
}
