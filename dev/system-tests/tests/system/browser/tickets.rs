//! The jobs of somebody who has a ticket or waits for one, with their taps counted from the front page.

use std::time::{Instant, SystemTime, UNIX_EPOCH};

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::shows::{id_of, post};
use holdfast_intake::moment::rfc3339;
use reqwest::Method;
use serde_json::json;

use super::gates::FAN;
use super::taps::{SCREENS, Taps};
use super::{PASSWORD, Storefront};
use crate::support::WAIT;

/// Returns whether the code of the ticket with this number is wholly on the screen.
fn code_in_view(number: u32) -> String {
    format!(
        "const box = document.querySelector('#ticket-{number} .qr svg').getBoundingClientRect(); \
         return box.width > 200 && box.top >= 0 && box.left >= 0 && box.bottom <= innerHeight && box.right <= innerWidth"
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn the_ticket_is_shown_at_the_door_in_one_tap_without_a_network() {
    let mut shop = Storefront::open(1).await;
    let now_ms = SystemTime::now().duration_since(UNIX_EPOCH).expect("a clock").as_millis() as u64;
    let tonight = shop.theatre("The Winter’s Tale", &rfc3339(now_ms + 2 * 3_600_000).expect("a time")).await;
    let (browser, email) = shop.buyer(SCREENS[0]).await;
    let (client, buyer) = (shop.client.clone(), shop.account(&email).await);
    let order = post(&client, &buyer, &format!("/api{tonight}/orders"), Some(json!({ "quantity": 2 }))).await;
    let order = id_of(&order.expect("two seats"));
    post(&client, &buyer, "/api/payments", Some(json!({ "orderId": order, "token": "tok_visa" }))).await.expect("paid");

    // The page that follows the payment saves the tickets, although the buyer has not opened them.
    browser.go(&format!("/orders/{order}")).await;
    browser.wait_for_script("return 'saved' in document.documentElement.dataset").await;
    for page in ["/my/tickets".into(), format!("/orders/{order}/receipt"), "/account/emails".into()] {
        browser.go(&page).await;
        assert_eq!(browser.violations().await, [""; 0], "{page}");
    }
    shop.cluster.kill(0);
    for screen in SCREENS {
        browser.pretend(screen).await;
        let mut taps = Taps::from_front_page(&browser).await;
        browser.wait_for("You are offline").await;
        taps.press("Show 2 tickets", "1 of 2").await;
        taps.assert_at_most(1);
        browser.wait_for_script(&code_in_view(1)).await;
        assert_eq!(browser.violations().await, [""; 0]);
        assert_eq!(browser.run(&code_in_view(2)).await, !screen.phone, "a phone shows one code at a time");
        browser.press("Next ticket").await;
        browser.wait_for_script(&code_in_view(2)).await;
    }

    shop.cluster.restart(0).expect("the node starts");
    shop.cluster.wait_for_leader().await.expect("a leader");
    shop.ask(ApiRequest::get("/api/users/me/tickets").by(&buyer), 200).await;
    browser.go("/account").await;
    browser.press("Sign out").await;
    browser.wait_for("Sign in").await;
    browser.wait_for_script("return caches.keys().then((names) => names.length === 0)").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn saved_tickets_end_with_their_session() {
    let mut shop = Storefront::open(1).await;
    let (show, _) = shop.show_tonight(1).await;
    let browser = shop.signed_in(SCREENS[0], FAN).await;
    let (ticket, has_copy) = (format!("/my/tickets/{show}"), "return caches.match('/my/tickets').then(Boolean)");
    browser.go(&ticket).await;
    browser.wait_for_script("return 'saved' in document.documentElement.dataset").await;
    browser.go("/account").await;
    assert_eq!(browser.run(has_copy).await, true, "the session goes on");

    let change = json!({ "password": PASSWORD, "newPassword": "another long password" });
    shop.ask(ApiRequest::put("/api/users/me/password", change).by(&shop.account(FAN).await), 200).await;
    browser.go("/").await;
    assert_eq!(browser.run(has_copy).await, false);
    shop.cluster.kill(0);
    browser.run(&format!("location.assign('{ticket}')")).await;
    browser.wait_for_script("return location.protocol === 'chrome-error:'").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_turn_on_a_waiting_list_appears_on_any_open_page() {
    let shop = Storefront::open(1).await;
    let holder = shop.account("holder@shop.example").await;
    let (browser, _) = shop.buyer(SCREENS[0]).await;
    // With a second show, the front page lists them.
    shop.theatre("Hamlet", "2031-06-01T19:30").await;
    for (screen, name, month) in [(SCREENS[0], "Night Swim", "03"), (SCREENS[1], "Day Swim", "02")] {
        let sell = async |path: &str, body| post(&shop.client, &shop.seller, path, body).await.expect("the show");
        let starts = format!("2031-{month}-01T20:00:00Z");
        let show = json!({
            "name": name, "venue": "Roundhouse", "timeZone": "Europe/London", "startsAt": starts, "currency": "GBP",
        });
        let show = format!("/api/shows/{}", id_of(&sell("/api/shows", Some(show)).await));
        sell(&format!("{show}/categories"), Some(json!({ "name": "Standing", "price": 20, "capacity": 2 }))).await;
        sell(&format!("{show}/publish"), None).await;
        let order = post(&shop.client, &holder, &format!("{show}/orders"), Some(json!({ "quantity": 2 }))).await;
        let order = id_of(&order.expect("both tickets"));

        browser.pretend(screen).await;
        // The front page is cached for a moment.
        let started = Instant::now();
        let mut taps = loop {
            let taps = Taps::from_front_page(&browser).await;
            if browser.says(name).await || started.elapsed() > WAIT {
                break taps;
            }
        };
        taps.tap(&format!("main a[href='{}']", &show["/api".len()..]), "Join the waiting list").await;
        taps.tap("#wait", "You are on the waiting list").await;
        taps.assert_at_most(2);

        browser.go("/verify").await;
        browser.wait_for(&format!("Waiting for tickets to {name}")).await;
        browser.run("window.isSamePage = true").await;
        shop.ask(ApiRequest::new(Method::DELETE, format!("/api/orders/{order}")).by(&holder), 204).await;
        browser.wait_for(&format!("Your turn: {name}")).await;
        assert_eq!(browser.run("return window.isSamePage").await, true, "the page was not reloaded");
        assert_eq!(browser.violations().await, [""; 0]);
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_time_of_an_admission_stays_within_the_ticket_on_a_phone() {
    let shop = Storefront::open(1).await;
    let now_ms = SystemTime::now().duration_since(UNIX_EPOCH).expect("a clock").as_millis() as u64;
    let tonight = shop.theatre("The Winter’s Tale", &rfc3339(now_ms + 3_600_000).expect("a time")).await;
    let (browser, email) = shop.buyer(SCREENS[0]).await;
    let (client, buyer) = (shop.client.clone(), shop.account(&email).await);
    let order = post(&client, &buyer, &format!("/api{tonight}/orders"), Some(json!({ "quantity": 1 }))).await;
    let order = id_of(&order.expect("a seat"));
    post(&client, &buyer, "/api/payments", Some(json!({ "orderId": order, "token": "tok_visa" }))).await.expect("paid");
    let held = shop.ask(ApiRequest::get("/api/users/me/tickets").by(&buyer), 200).await;
    let scan = json!({ "code": held[0]["code"], "scanId": "1" });
    let scanned = post(&client, &shop.seller, &format!("/api{tonight}/scans"), Some(scan)).await.expect("a scan");
    assert_eq!(scanned["admitted"], true, "{scanned}");

    browser.go(&tonight.replace("/shows", "/my/tickets")).await;
    browser.wait_for("Used on").await;
    let fits = "const [card, used] = ['.stub', '.stub .tag'].map((it) => document.querySelector(it).getBoundingClientRect()); \
                return used.width > 0 && used.left >= card.left && used.right <= card.right";
    assert_eq!(browser.run(fits).await, true);
    browser.close().await;
}
