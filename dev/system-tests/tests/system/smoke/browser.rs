//! A purchase and a scan in a real browser.

use crate::browser::gates::{READY, enter};
use crate::browser::{Storefront, pay};
use crate::support::browser::{DESK, PHONE};

#[tokio::test(flavor = "multi_thread")]
async fn a_newcomer_buys_without_an_account() {
    let shop = Storefront::open(1).await;
    let ticket = shop.ticket("Row A, seat 7", "20.00").await;
    let browser = shop.visitor(DESK).await;
    browser.go("/").await;
    browser.press("Row A, seat 7").await;
    browser.wait_for_path(|path| path == format!("/tickets/{ticket}"), "the ticket").await;
    browser.wait_for("$20.00").await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for_path(|path| path.starts_with("/orders/"), "the order").await;
    browser.wait_for("Time left to pay").await;
    // The countdown counts.
    let shown = browser.css("#countdown .count").await.text().await.expect("text");
    browser.wait_until("the countdown counts", |output| !output.contains(&shown)).await;
    browser.fill("Email", "newcomer@shop.example").await;
    pay(&browser, "tok_visa").await;
    browser.wait_for("The ticket is yours").await;
    assert!(browser.css("img.qr").await.attr("src").await.expect("an attribute").is_some());
    // The signed ticket can be saved.
    browser.press("Show the ticket").await;
    browser.wait_for("All my tickets").await;
    let path = browser.run("return document.querySelector('details a[download]').getAttribute('href')").await;
    assert!(path.as_str().is_some_and(|path| path.ends_with(".jws")), "{path}");
    browser.go("/orders").await;
    browser.wait_for("Row A, seat 7").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_gate_admits_a_ticket_and_the_next_gate_turns_it_away() {
    let shop = Storefront::open(1).await;
    let (show, tickets) = shop.show_tonight(2).await;
    let staff = shop.visitor(PHONE).await;
    for (gate, result) in [("North", "Come in"), ("South", ", North")] {
        staff.go(&shop.gate(&show, gate).await).await;
        staff.wait_for(READY).await;
        enter(&staff, &tickets[0]["code"], result).await;
        staff.wait_until("the upload", |shown| shown.contains("1 of 2 in") && !shown.contains("not uploaded")).await;
    }
    staff.close().await;
}
