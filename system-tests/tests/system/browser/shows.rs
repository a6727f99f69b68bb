//! Organised shows: the jobs of buyers and organisers, with their taps counted from the front page.

use super::{Shop, pay};
use crate::support::browser::{Browser, DESK, NO_SCRIPTS, PHONE};

/// Taps each element, and waits for the words that follow.
async fn tap(browser: &Browser, taps: &[(&str, &str)]) {
    for (part, then) in taps {
        browser.css(part).await.click().await.expect(part);
        browser.wait_for(then).await;
        let wide =
            browser.run("return document.documentElement.scrollWidth - document.documentElement.clientWidth").await;
        assert_eq!(wide, 0, "the page is too wide after {part}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_guest_buys_the_best_two_seats_of_a_category_in_five_taps() {
    let shop = Shop::open(1).await;
    shop.theatre("The Winter’s Tale", "2031-02-14T19:30").await;
    let browser = shop.visitor(PHONE).await;
    browser.go("/").await;
    let choosing = [
        (".show-card > a", "Hold 2 seats for £116.00"),
        ("input[data-button$='£68.00']", "Hold 2 seats for £68.00"),
        ("#hold", "Balcony, row A"),
        ("#email", "Time left to pay"),
    ];
    tap(&browser, &choosing).await;
    browser.keys("guest@shop.example").await;
    tap(&browser, &[("#pay", "The tickets are yours")]).await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn two_seats_in_row_c_are_held_in_five_taps_without_scripts() {
    let shop = Shop::open(1).await;
    shop.theatre("The Winter’s Tale", "2031-02-14T19:30").await;
    let browser = shop.visitor(NO_SCRIPTS).await;
    browser.go("/").await;
    let taps = [
        (".show-card > a", "Which ones?"),
        ("a[href$='/seats']", "Taken"),
        ("[aria-label='Row C'] label:has([aria-label^='Seat 8,'])", "Taken"),
        ("[aria-label='Row C'] label:has([aria-label^='Seat 9,'])", "Taken"),
        ("#hold", "Stalls, row C, seat 9"),
    ];
    tap(&browser, &taps).await;
    browser.fill("Email", "map@shop.example").await;
    pay(&browser, "tok_visa").await;
    browser.wait_for("Ticket 2 of 2").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_organiser_puts_2000_standing_tickets_on_sale() {
    let shop = Shop::open(1).await;
    let (browser, _) = shop.buyer(DESK).await;
    browser.press("Create an event").await;
    browser.fill("Name", "Night Swim").await;
    browser.fill("Venue", "Roundhouse, London").await;
    browser.run("document.getElementById('startsAt').value = '2031-06-01T20:00'").await;
    browser.press("Create the draft").await;
    browser.press("Add a category").await;
    browser.wait_for("Number of tickets").await;
    for (label, text) in [("Name", "Standing"), ("Price", "32.50"), ("Number of tickets", "2000")] {
        browser.fill(label, text).await;
    }
    browser.press("Save").await;
    browser.press("Publish").await;
    browser.wait_for("The event is published").await;
    browser.wait_for("0 of 2,000 sold").await;
    browser.go("/").await;
    browser.wait_for("from $32.50").await;
    browser.close().await;
}
