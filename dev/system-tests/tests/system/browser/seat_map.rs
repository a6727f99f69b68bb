//! The seat map on a phone, while a buyer ticks seats.

use serde_json::json;

use super::Storefront;
use super::moving_in::tick;
use super::taps::SCREENS;

/// Returns the selector of a seat in the left block of the stalls.
pub fn seat(row: char, number: u32) -> String {
    format!("[data-section=Stalls] [data-row={row}] .place-mark:nth-of-type({number}) [name=seat]")
}

#[tokio::test(flavor = "multi_thread")]
async fn the_map_stays_in_place_without_scroll_anchoring() {
    let shop = Storefront::open(1).await;
    let browser = shop.visitor(SCREENS[0]).await;
    browser.go(&shop.theatre("Hamlet", "2031-02-14T19:30").await).await;
    // Safari has no scroll anchoring.
    browser.run("for (const it of document.querySelectorAll('*')) it.style.overflowAnchor = 'none'").await;
    browser.click(".map-scroll").await;
    let first = seat('B', 5);
    let element = format!("document.querySelector({})", json!(first));
    browser.run(&format!("{element}.scrollIntoView({{ block: 'center', inline: 'center' }})")).await;
    let top = async || {
        browser.run(&format!("return {element}.getBoundingClientRect().top")).await.as_f64().expect("a position")
    };
    let before = top().await;
    for is_ticked in [true, false] {
        browser.click(&first).await;
        assert_eq!(browser.has("[name=seat]:checked").await, is_ticked);
        let after = top().await;
        assert!((after - before).abs() <= 1.0, "from {before} to {after}");
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_cannot_tick_more_seats_than_the_limit() {
    let shop = Storefront::open(1).await;
    let browser = shop.visitor(SCREENS[0]).await;
    browser.go(&shop.theatre("Hamlet", "2031-02-14T19:30").await).await;
    for number in 1..=9 {
        tick(&browser, &seat('B', number)).await;
    }
    browser.wait_for("at most 8 seats").await;
    assert!(browser.says("8 tickets").await && browser.is_uncovered("#seat-lost").await);
    tick(&browser, &seat('B', 1)).await;
    tick(&browser, &seat('B', 9)).await;
    assert!(browser.says("8 tickets").await && !browser.says("at most 8 seats").await);
    tick(&browser, &seat('B', 9)).await;
    browser.click("[aria-label=Standing] + [data-step]").await;
    tick(&browser, &seat('B', 9)).await;
    let together = "count together, and the limit for one buyer is 8";
    browser.wait_for(together).await;
    assert!(browser.says("8 tickets").await);
    tick(&browser, &seat('B', 8)).await;
    for is_too_many in [false, true] {
        browser.click("[aria-label=Standing] + [data-step]").await;
        assert!(browser.says("8 tickets").await);
        assert_eq!(browser.says(together).await, is_too_many);
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_choice_survives_a_reload_and_the_way_back_from_the_checkout() {
    let shop = Storefront::open(1).await;
    let browser = shop.visitor(SCREENS[1]).await;
    browser.go(&shop.theatre("Hamlet", "2031-02-14T19:30").await).await;
    browser.click("[aria-label=Standing] + [data-step]").await;
    tick(&browser, &seat('B', 1)).await;
    browser.wait_for("2 tickets · £70.00").await;
    browser.reload().await;
    browser.wait_for("2 tickets · £70.00").await;
    browser.click("#hold").await;
    browser.wait_for("Time left to pay").await;

    browser.run("history.back()").await;
    browser.wait_for_script("return document.querySelector('[data-own]') !== null").await;
    tick(&browser, &seat('B', 2)).await;
    browser.wait_for("3 tickets · £128.00").await;
    browser.click("#hold").await;
    browser.wait_for("row B, seats 1–2").await;
    browser.close().await;
}
