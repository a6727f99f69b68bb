//! A purchase, from the first look to the ticket, and the other ways in which it can end.

use holdfast_cli::client::ApiRequest;
use reqwest::Method;
use serde_json::json;

use super::{Storefront, buy, pay};
use crate::support::browser::{DESK, NO_SCRIPTS};

#[tokio::test(flavor = "multi_thread")]
async fn a_held_ticket_is_given_back_after_a_second_press() {
    let shop = Storefront::open(1).await;
    let ticket = shop.ticket("Row B, seat 2", "35.50").await;
    let (browser, _) = shop.buyer(DESK).await;
    buy(&browser, &ticket).await;
    browser.press("Release this ticket").await;
    browser.wait_for("It goes to the next in line, or back on sale.").await;
    let held = shop.ask(ApiRequest::get(format!("/api/tickets/{ticket}")), 200).await;
    assert_eq!(held["status"], "locked", "{held}");
    browser.css("#cancel").await.click().await.expect("a click");
    browser.wait_for("Cancelled by you").await;
    let free = shop.ask(ApiRequest::get(format!("/api/tickets/{ticket}")), 200).await;
    assert_eq!(free["status"], "available", "{free}");
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_price_that_changes_on_the_open_page_is_confirmed() {
    let shop = Storefront::open(1).await;
    let ticket = shop.ticket("Row C, seat 3", "20.00").await;
    let (browser, email) = shop.buyer(DESK).await;
    browser.go(&format!("/tickets/{ticket}")).await;
    browser.wait_for("$20.00").await;
    let raised = json!({ "title": "Row C, seat 3", "price": "25.00" });
    shop.ask(ApiRequest::put(format!("/api/tickets/{ticket}"), raised).by(&shop.seller), 200).await;
    browser.wait_for("Buy this ticket for $25.00").await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.css("dialog[open]").await;
    browser.wait_for("The price has changed").await;
    for words in ["$20.00", "$25.00", "Nothing is held"] {
        browser.wait_for(words).await;
    }
    let account = shop.account(&email).await;
    let orders = shop.ask(ApiRequest::get("/api/orders").by(&account), 200).await;
    assert_eq!(orders, json!([]));
    // A buyer who does not confirm is asked again.
    browser.press("No, thanks").await;
    browser.wait_until("the dialog closes", |output| !output.contains("The price has changed")).await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.css("#buy-anyway").await.click().await.expect("a click");
    browser.wait_for("Time left to pay").await;
    browser.wait_for("Pay $25.00").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_price_changed_during_another_lock_is_confirmed() {
    let shop = Storefront::open(1).await;
    let ticket = shop.ticket("Row C, seat 4", "20.00").await;
    let other = shop.account("other@shop.example").await;
    let order = shop.lock(&ticket, &other).await;
    let (browser, _) = shop.buyer(DESK).await;
    browser.go(&format!("/tickets/{ticket}")).await;
    browser.wait_for("Held by another buyer").await;
    let raised = json!({ "price": "30.00" });
    shop.ask(ApiRequest::put(format!("/api/tickets/{ticket}/next-price"), raised).by(&shop.seller), 200).await;
    shop.ask(ApiRequest::new(Method::DELETE, format!("/api/orders/{order}")).by(&other), 204).await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for("The price has changed").await;
    for words in ["$20.00", "$30.00", "Nothing is held"] {
        browser.wait_for(words).await;
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_expired_lock_says_so_and_shows_no_card_field() {
    let shop = Storefront::open(1).await;
    shop.rule(json!({ "lock_ttl_ms": 4_000 })).await;
    let ticket = shop.ticket("Row D, seat 4", "20.00").await;
    let (browser, _) = shop.buyer(DESK).await;
    browser.go(&format!("/tickets/{ticket}")).await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for("Time left to pay").await;
    assert!(browser.has("#pay").await);
    browser.run("document.getElementById('pay').focus({ focusVisible: true })").await;
    browser.wait_for("Order expired").await;
    let ring =
        "return [document.activeElement.closest('main')?.id, getComputedStyle(document.activeElement).outlineStyle]";
    assert_eq!(browser.run(ring).await, json!(["main", "none"]), "the part that has got the focus has no ring");
    assert!(!browser.has("#pay").await && !browser.has("input[name=token]").await);
    browser.wait_for("Nothing was charged").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn more_time_is_given_once_the_countdown_follows_and_then_it_is_over() {
    let shop = Storefront::open(1).await;
    shop.rule(json!({ "lock_ttl_ms": 24_000, "lock_extension_ms": 16_000 })).await;
    let ticket = shop.ticket("Row E, seat 5", "20.00").await;
    let (browser, email) = shop.buyer(DESK).await;
    browser.go(&format!("/tickets/{ticket}")).await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for("Time left to pay").await;
    let left = async || {
        let left = browser.run("return Number(document.querySelector('#countdown .count').dataset.left)").await;
        left.as_u64().expect("seconds")
    };
    let before = left().await;
    browser.press("I need more time").await;
    browser.wait_for("You have more time").await;
    let after = left().await;
    assert!(before <= 24 && after > before, "{before} s, then {after} s");
    let account = shop.account(&email).await;
    let order =
        shop.ask(ApiRequest::get("/api/orders").by(&account), 200).await[0]["id"].as_str().expect("an id").to_string();
    let rejected = shop.ask(ApiRequest::post(format!("/api/orders/{order}/extend"), json!({})).by(&account), 409).await;
    assert_eq!(rejected["errors"][0]["code"], "extensions_used_up", "{rejected}");
    // The page shows the end of the lock without a reload.
    tokio::time::sleep(std::time::Duration::from_secs(after)).await;
    browser.wait_for("Order expired").await;
    assert!(!browser.has("#pay").await);
    browser.close().await;
}

/// The page is requested again while a form is sent, and that response arrives after the form's.
const LATE_REFRESH: &str = "
    const [send, requested, shown] = [fetch, Promise.withResolvers(), Promise.withResolvers()];
    window.renderings = [];
    document.addEventListener('shown', () => shown.resolve(renderings.push(document.querySelector('#main').innerText)));
    window.fetch = async (url, options) => {
        const isForm = options.method === 'POST';
        if (!isForm) requested.resolve();
        const response = await send(url, options);
        await (isForm ? requested : shown).promise;
        return response;
    };";

#[tokio::test(flavor = "multi_thread")]
async fn a_late_refresh_keeps_the_report_of_a_form() {
    let shop = Storefront::open(1).await;
    shop.rule(json!({ "lock_ttl_ms": 100_000, "lock_extension_ms": 100_000 })).await;
    let ticket = shop.ticket("Row E, seat 6", "20.00").await;
    let (browser, _) = shop.buyer(DESK).await;
    browser.go(&format!("/tickets/{ticket}")).await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for("Time left to pay").await;
    browser.run(LATE_REFRESH).await;
    browser.press("I need more time").await;
    browser.wait_for_script("return renderings.length >= 2").await;
    let reports = browser.run("return renderings.slice(0, 2).map((it) => it.includes('You have more time'))").await;
    assert_eq!(reports, json!([true, true]));
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_is_led_to_their_bank_and_comes_back() {
    let shop = Storefront::open(1).await;
    let tickets = [shop.ticket("Row G, seat 7", "20.00").await, shop.ticket("Row G, seat 8", "30.00").await];
    let (browser, _) = shop.buyer(DESK).await;
    for (ticket, response) in tickets.iter().zip(["Yes, it is me", "No, it is not"]) {
        browser.go(&format!("/tickets/{ticket}")).await;
        browser.css("#buy").await.click().await.expect("a click");
        browser.wait_for("Time left to pay").await;
        let order = browser.path().await;
        pay(&browser, "tok_3ds").await;
        browser.wait_for("Sandbox bank").await;
        browser.press(response).await;
        browser.wait_for_path(|path| path.split('?').next() == Some(order.as_str()), "the order again").await;
        match response {
            "Yes, it is me" => browser.wait_for("The ticket is yours").await,
            _ => {
                browser.wait_for("The payment was declined").await;
                browser.wait_for("You were not confirmed as the owner of the card").await;
            }
        }
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bank_that_takes_its_time_is_waited_for_on_the_page() {
    let shop = Storefront::open(1).await;
    let ticket = shop.ticket("Row F, seat 6", "20.00").await;
    let (browser, _) = shop.buyer(DESK).await;
    browser.go(&format!("/tickets/{ticket}")).await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for("Time left to pay").await;
    pay(&browser, "tok_slow").await;
    browser.wait_for("The ticket is yours").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn back_and_reload_after_a_declined_card_send_nothing_again() {
    let shop = Storefront::open(1).await.with_full_browser();
    let tickets = [shop.ticket("Row M, seat 1", "20.00").await, shop.ticket("Row M, seat 2", "20.00").await];
    for (ticket, device) in tickets.iter().zip([DESK, NO_SCRIPTS]) {
        let (browser, email) = shop.buyer(device).await;
        buy(&browser, ticket).await;
        let order = browser.path().await;
        pay(&browser, "tok_chargeDeclined").await;
        browser.wait_for("The payment was declined").await;
        // The buyer presses Enter in the address bar, which may have the form's address.
        browser.go(&browser.path().await).await;
        browser.wait_for("Time left to pay").await;
        assert_eq!(browser.path().await, order);
        // Another tab, and back.
        browser.second_tab(device).await;
        browser.go("/orders").await;
        browser.first_tab().await;
        browser.wait_for("The payment was declined").await;
        browser.reload().await;
        browser.wait_for("The payment was declined").await;
        let account = shop.account(&email).await;
        let shown = shop.ask(ApiRequest::get(format!("/api{order}")).by(&account), 200).await;
        let payment = shown["paymentId"].as_str().expect("a payment");
        let payment = shop.ask(ApiRequest::get(format!("/api/payments/{payment}")).by(&account), 200).await;
        assert_eq!(payment["attempt"], 1, "{payment}");
        pay(&browser, "tok_visa").await;
        browser.wait_for("The ticket is yours").await;
        browser.close().await;
    }
}
