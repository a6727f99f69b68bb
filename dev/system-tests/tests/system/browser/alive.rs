//! Tests of pages that stay open. They follow every change, never lose typed text, and continue after an outage.

use std::time::{Duration, Instant};

use holdfast_cli::client::ApiRequest;
use reqwest::Method;
use serde_json::json;

use super::proxy::Proxy;
use super::{PASSWORD, Storefront, buy, pay};
use crate::support::WAIT;
use crate::support::browser::{Browser, DESK, NO_SCRIPTS};

const LOOK_INTERVAL: Duration = Duration::from_millis(50);
/// A tab that nobody looks at has given up its stream by then.
const SETTLED: Duration = Duration::from_secs(20);
/// The browser's event for a page that it shows again as it was left.
const RESTORE: &str = "dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true }))";
/// An hour in which the computer slept, as a page sees it.
const SLEEP: &str = "const now = Date.now; Date.now = () => now() + 3_600_000";

/// Signs up at another address than that of the first node.
async fn buyer_at(shop: &Storefront, site: &str, email: &str) -> Browser {
    let mut browser = shop.visitor(DESK).await;
    browser.at(site);
    browser.go("/auth/signup").await;
    browser.fill("Email", email).await;
    browser.fill("Password", PASSWORD).await;
    browser.css("main form button").await.click().await.expect("a click");
    browser.wait_until_signed_in().await;
    browser
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rejected_stream_is_asked_for_again() {
    let shop = Storefront::open(1).await;
    let ticket = shop.ticket("Busy proxy", "20.00").await;
    let proxy = Proxy::start(&shop.cluster.urls()[0]).await;
    let browser = buyer_at(&shop, &proxy.site, "patient@shop.example").await;
    buy(&browser, &ticket).await;
    proxy.refuse_streams(3);
    browser.reload().await;
    browser.wait_for("Time left to pay").await;
    pay(&browser, "tok_slow").await;
    browser.wait_for("The ticket is yours").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn six_tabs_leave_connections_for_the_next_click() {
    let shop = Storefront::open(1).await.with_full_browser();
    let proxy = Proxy::start(&shop.cluster.urls()[0]).await;
    let browser = buyer_at(&shop, &proxy.site, "compares@shop.example").await;
    let first = shop.ticket("Seat 1", "20.00").await;
    browser.go(&format!("/tickets/{first}")).await;
    browser.css("#buy").await;
    for number in 2..=6 {
        let ticket = shop.ticket(&format!("Seat {number}"), "20.00").await;
        browser.second_tab(DESK).await;
        browser.go("/verify").await;
        // The ticket's page loads while nobody looks at its tab.
        browser.run(&format!("setTimeout(() => location.assign('/tickets/{ticket}'), 300)")).await;
        browser.first_tab().await;
    }
    tokio::time::sleep(Duration::from_secs(3)).await;
    let started = Instant::now();
    while proxy.streams() > 1 {
        assert!(started.elapsed() < SETTLED, "{} tabs hold a connection", proxy.streams());
        tokio::time::sleep(LOOK_INTERVAL).await;
    }
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for("Time left to pay").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_tab_in_the_background_is_up_to_date() {
    let shop = Storefront::open(1).await.with_full_browser();
    let ticket = shop.ticket("Row H, seat 1", "20.00").await;
    let (browser, _) = shop.buyer(DESK).await;
    browser.go(&format!("/tickets/{ticket}")).await;
    browser.wait_for("$20.00").await;
    browser.second_tab(DESK).await;
    browser.go("/verify").await;
    let raised = json!({ "title": "Row H, seat 1", "price": "25.00" });
    shop.ask(ApiRequest::put(format!("/api/tickets/{ticket}"), raised).by(&shop.seller), 200).await;
    browser.first_tab().await;
    browser.wait_for("$25.00").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn focus_choice_and_opened_details_outlive_a_change() {
    let shop = Storefront::open(1).await;
    let ticket = shop.ticket("Row J, seat 1", "20.00").await;
    let (browser, email) = shop.buyer(DESK).await;
    buy(&browser, &ticket).await;
    let order = browser.path().await.trim_start_matches("/orders/").to_string();
    browser.run("document.querySelector('details.history').open = true").await;
    browser.css("input[name=token][value=tok_3ds]").await.click().await.expect("a click");
    let left = "Number(document.querySelector('#countdown .count').dataset.left)";
    browser.run(&format!("window.before = {left}")).await;
    // The same order in another tab.
    let account = shop.account(&email).await;
    shop.ask(ApiRequest::post(format!("/api/orders/{order}/extend"), json!({})).by(&account), 200).await;
    browser.wait_for_script(&format!("return {left} > window.before")).await;
    for kept in [
        "document.activeElement.value === 'tok_3ds'",
        "document.querySelector('input[value=tok_3ds]').checked",
        "document.querySelector('details.history').open",
    ] {
        assert_eq!(browser.run(&format!("return {kept}")).await, true, "{kept}");
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_page_waits_through_an_outage_and_goes_on() {
    let mut shop = Storefront::open(1).await;
    let ticket = shop.ticket("Row K, seat 1", "20.00").await;
    let (browser, _) = shop.buyer(DESK).await;
    buy(&browser, &ticket).await;
    browser.run("window.isSamePage = true").await;
    shop.cluster.kill(0);
    browser.wait_for("This page continues by itself").await;
    // The card stays chosen although nobody takes the payment.
    pay(&browser, "tok_visa").await;
    browser.wait_for("What you typed is still here").await;
    shop.cluster.restart(0).expect("the node starts");
    shop.cluster.wait_for_leader().await.expect("a leader");
    browser.wait_until("the page goes on", |output| !output.contains("This page continues by itself")).await;
    assert_eq!(browser.run("return window.isSamePage").await, true, "the page was loaded again");
    browser.css("#pay").await.click().await.expect("a click");
    browser.wait_for("The ticket is yours").await;
    browser.close().await;
}

/// A screen reader begins again with each page that is loaded.
#[tokio::test(flavor = "multi_thread")]
async fn a_page_that_is_opened_in_an_outage_is_not_loaded_again() {
    const WAITS: &str = "This page opens by itself";
    let mut shop = Storefront::open(3).await.with_full_browser();
    let (browser, _) = shop.buyer(DESK).await;
    shop.cluster.kill(1);
    shop.cluster.kill(2);
    // The first node may still respond for a moment.
    let started = Instant::now();
    browser.go("/account").await;
    while !browser.says(WAITS).await {
        assert!(started.elapsed() < WAIT, "no outage:\n{}", browser.words().await);
        browser.go("/account").await;
    }
    browser.run("window.isSamePage = true").await;
    tokio::time::sleep(Duration::from_secs(10)).await;
    assert!(browser.says(WAITS).await);
    for index in [1, 2] {
        shop.cluster.restart(index).expect("the node starts");
    }
    shop.cluster.wait_for_leader().await.expect("a leader");
    // A visitor who comes back to the page does not wait for its next retry.
    browser.second_tab(DESK).await;
    browser.first_tab().await;
    browser.wait_until("the page comes", |output| !output.contains(WAITS)).await;
    assert_eq!(browser.run("return window.isSamePage").await, true, "the page was loaded again");
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_form_that_met_an_outage_is_sent_again_without_scripts() {
    let mut shop = Storefront::open(3).await;
    let (browser, _) = shop.buyer(NO_SCRIPTS).await;
    browser.go("/tickets/new").await;
    browser.fill("Title", "Typed once").await;
    browser.click("[name=delivery][value=code]").await;
    browser.fill("Price", "15").await;
    browser.press("Put it on sale").await;
    browser.wait_for("Is the price right?").await;
    shop.cluster.kill(1);
    shop.cluster.kill(2);
    browser.press("Put it on sale").await;
    browser.wait_for("Send it again").await;
    for index in [1, 2] {
        shop.cluster.restart(index).expect("the node starts");
    }
    shop.cluster.wait_for_leader().await.expect("a leader");
    browser.press("Send it again").await;
    browser.wait_for("Your ticket is on sale").await;
    browser.wait_for("Typed once").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_page_gets_the_files_of_its_own_build() {
    let shop = Storefront::open(1).await;
    let ticket = shop.ticket("Row L, seat 1", "20.00").await;
    let proxy = Proxy::start(&shop.cluster.urls()[0]).await;
    let mut browser = shop.visitor(DESK).await;
    browser.at(&proxy.site);
    proxy.miss_files(4);
    browser.go(&format!("/tickets/{ticket}")).await;
    browser
        .wait_for_script("return !getComputedStyle(document.documentElement).getPropertyValue('--other-build')")
        .await;
    // The script is there, too.
    let raised = json!({ "title": "Row L, seat 1", "price": "25.00" });
    shop.ask(ApiRequest::put(format!("/api/tickets/{ticket}"), raised).by(&shop.seller), 200).await;
    browser.wait_for("$25.00").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_is_up_to_date_after_back_and_after_sleep() {
    let shop = Storefront::open(1).await;
    let (browser, email) = shop.buyer(DESK).await;
    let account = shop.account(&email).await;
    for returns in [RESTORE, SLEEP] {
        let ticket = shop.ticket("Row S, seat 1", "20.00").await;
        let order = shop.lock(&ticket, &account).await;
        browser.go("/orders").await;
        browser.wait_for("Waiting for payment").await;
        shop.ask(ApiRequest::new(Method::DELETE, format!("/api/orders/{order}")).by(&account), 204).await;
        browser.run(returns).await;
        browser.wait_until("the order is over", |output| !output.contains("Waiting for payment")).await;
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_response_to_a_form_outlives_a_change() {
    let shop = Storefront::open(1).await;
    let (browser, email) = shop.buyer(DESK).await;
    let account = shop.account(&email).await;
    let ticket = shop.ticket("Row S, seat 2", "20.00").await;
    let order = shop.lock(&ticket, &account).await;
    browser.go("/sell/import").await;
    browser.css("[name=delivery][value=code]").await.click().await.expect("a click");
    browser.css("#csv").await.send_keys("title,price\nKept line,5\n").await.expect("typed");
    browser.press("Preview").await;
    browser.wait_for("1 of 1 lines can go on sale").await;
    browser.wait_for("You hold").await;
    shop.ask(ApiRequest::new(Method::DELETE, format!("/api/orders/{order}")).by(&account), 204).await;
    browser.run(RESTORE).await;
    browser.wait_until("the page is asked for again", |output| !output.contains("You hold")).await;
    assert!(browser.has("#import-confirm").await, "{}", browser.words().await);
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_changed_list_holds_the_seat_that_it_names() {
    let shop = Storefront::open(1).await;
    let event = shop.adjacent_seats().await;
    let (browser, _) = shop.buyer(DESK).await;
    browser.go(&format!("{event}?tickets=1")).await;
    browser.wait_for("seat 11").await;
    let seats = shop.ask(ApiRequest::get("/api/tickets?event=Closing%20night"), 200).await;
    let taken = seats.as_array().expect("a list").iter().find(|seat| seat["seat"] == "11").expect("the seat");
    shop.lock(taken["id"].as_str().expect("an id"), &shop.account("faster@shop.example").await).await;
    browser.run(RESTORE).await;
    browser.wait_until("the seat is gone", |output| !output.contains("seat 11")).await;
    browser.css("form[action$='/hold'] button").await.click().await.expect("a click");
    browser.wait_for("Time left to pay").await;
    browser.wait_for("seat 12").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stopped_form_can_be_sent_again() {
    const EMAIL: &str = "stops@shop.example";
    let shop = Storefront::open(1).await.with_full_browser();
    shop.account(EMAIL).await;
    let proxy = Proxy::start(&shop.cluster.urls()[0]).await;
    let mut browser = shop.visitor(DESK).await;
    browser.at(&proxy.site);
    browser.go("/auth/signin?next=%2Forders").await;
    browser.fill("Email", EMAIL).await;
    browser.fill("Password", "another password").await;
    browser.css("#sign .wide").await.click().await.expect("a click");
    browser.wait_for("Invalid credentials").await;
    browser.fill("Password", PASSWORD).await;
    proxy.lose_forms(true);
    // The driver waits while a page loads. So the page itself presses the button, and then stops.
    let press = "setTimeout(() => document.querySelector('#sign .wide').click())";
    let stop = "setTimeout(() => { stop(); window.isStopped = true; }, 2_000)";
    browser.run(&format!("{press}; {stop}")).await;
    tokio::time::sleep(Duration::from_secs(3)).await;
    browser.wait_for_script("return window.isStopped === true && !document.querySelector('#sign[aria-busy]')").await;
    proxy.lose_forms(false);
    browser.css("#sign .wide").await.click().await.expect("a click");
    browser.wait_for_path(|path| path == "/orders", "the next page").await;
    // The rejected form is not sent again on the way back.
    browser.run("history.back()").await;
    browser.wait_for_path(|path| path == "/", "the first page").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_payment_without_a_response_is_sent_again() {
    let shop = Storefront::open(1).await;
    let ticket = shop.ticket("Row S, seat 3", "20.00").await;
    let proxy = Proxy::start(&shop.cluster.urls()[0]).await;
    let browser = buyer_at(&shop, &proxy.site, "tunnel@shop.example").await;
    buy(&browser, &ticket).await;
    proxy.lose_forms(true);
    pay(&browser, "tok_visa").await;
    browser.wait_for_script("return document.querySelector('[data-unsent]') !== null").await;
    proxy.lose_forms(false);
    browser.css("#pay").await.click().await.expect("a click");
    browser.wait_for("The ticket is yours").await;
    browser.close().await;
}
