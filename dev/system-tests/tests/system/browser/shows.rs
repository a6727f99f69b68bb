//! Organised shows: the jobs of buyers, with their taps counted from the front page.

use futures_util::future::join_all;
use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::showcase::{CONCERT, GAME, Production};
use serde_json::json;

use super::taps::{SCREENS, Taps, choose};
use super::{Storefront, pay};
use crate::support::browser::{Browser, DARK, DESK, Device, NO_SCRIPTS};

/// A window of 1,280 × 900 pixels at 200 % zoom.
const ZOOMED: Device = Device { width: 640, height: 450, ..DESK };

const ENTER: &str = "\u{e007}";
const RIGHT: &str = "\u{e014}";
const DOWN: &str = "\u{e015}";

/// Returns the selector of a seat in the stalls of [`Storefront::theatre`].
fn seat(row: &str, number: u32) -> String {
    format!("[data-section=Stalls] [data-row={row}] [aria-label^='Seat {number},']")
}

/// Makes the browser that of a new visitor with this device.
async fn become_new(browser: &Browser, device: Device) {
    browser.forget_visitor().await;
    browser.pretend(device).await;
}

/// Returns whether the whole element is on the screen without scrolling.
async fn is_in_view(browser: &Browser, selector: &str) -> bool {
    let script = format!(
        "const box = document.querySelector({}).getBoundingClientRect(); \
         return box.height > 0 && box.top >= 0 && box.bottom <= innerHeight",
        json!(selector)
    );
    browser.run(&script).await == true
}

impl Storefront {
    /// Publishes a sample production. Returns the page of its first day.
    pub(super) async fn sample(&self, production: &Production) -> String {
        format!("/shows/{}", production.publish(&self.client, &self.seller).await.expect("it is published")[0])
    }

    /// Locks the seat that a page shows, for another buyer.
    async fn take_seat(&self, browser: &Browser, selector: &str) {
        let value = browser.css(selector).await.attr("value").await.expect("a seat").expect("a value");
        self.lock(value.split('=').next().expect("a ticket"), &self.account("faster@shop.example").await).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_buyer_gets_two_adjacent_seats_under_60_dollars_in_eight_taps() {
    let shop = Storefront::open(1).await;
    shop.sample(&GAME).await;
    shop.sample(&CONCERT).await;
    let browser = shop.visitor(DESK).await;
    for (device, seats) in SCREENS.into_iter().zip(["row A, seats 7–8", "row A, seats 5–6"]) {
        become_new(&browser, device).await;
        let mut taps = Taps::from_front_page(&browser).await;
        assert!(browser.run("return document.querySelector('.show-card').offsetTop < innerHeight / 2").await == true);
        taps.fill("Search events", &format!("owls{ENTER}")).await;
        browser.wait_for("1 event for “owls”").await;
        taps.tap(".show-card > a", "0 tickets").await;
        assert!(is_in_view(&browser, ".dates .price").await && is_in_view(&browser, "#hold").await);
        for total in ["1 ticket · $54.00", "2 tickets · $108.00"] {
            taps.tap("[data-minor='5400'] [data-step='1']", total).await;
        }
        taps.tap("#hold", "Time left to pay").await;
        browser.wait_for(seats).await;
        assert!(is_in_view(&browser, "#refund-rule").await && is_in_view(&browser, "#pay").await);
        taps.fill("Email", "guest@shop.example").await;
        taps.tap("input[value=tok_visa]", "Pay $108.00").await;
        taps.tap("#pay", "The tickets are yours").await;
        taps.assert_at_most(8);
        assert!(is_in_view(&browser, "#paid").await);
        let status = "return [...document.querySelectorAll('[role=status]')].map((it) => it.textContent).join()";
        let spoken = browser.run(status).await;
        assert!(spoken.as_str().is_some_and(|words| words.matches("The tickets are yours").count() == 1), "{spoken}");
        assert!(browser.has("details#money-back:not([open])").await);
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn two_seats_in_the_middle_of_row_c_are_held_in_five_taps() {
    let shop = Storefront::open(1).await;
    for (name, day) in [("Hamlet", 14), ("Macbeth", 15), ("Othello", 16)] {
        shop.theatre(name, &format!("2031-02-{day}T19:30")).await;
    }
    let browser = shop.visitor(DESK).await;
    for (number, device) in [SCREENS[0], SCREENS[1], NO_SCRIPTS].into_iter().enumerate() {
        become_new(&browser, device).await;
        let mut taps = Taps::from_front_page(&browser).await;
        taps.tap(&format!(".show-card:nth-child({}) > a", number + 1), "Choose your seats").await;
        if device.phone {
            taps.tap(".map-scroll", "Taken").await;
            let (.., width, height) = browser.css(&seat("C", 9)).await.rectangle().await.expect("a size");
            assert!(width.min(height) >= 32.0, "a seat is {width} × {height} pixels");
        }
        taps.tap(&seat("C", 8), "Taken").await;
        taps.tap(&seat("C", 9), if device.scripts { "2 tickets · £116.00" } else { "Continue" }).await;
        taps.tap("#hold", "Stalls, row C, seats 8–9").await;
        taps.assert_at_most(5);
    }
    browser.fill("Email", "map@shop.example").await;
    pay(&browser, "tok_visa").await;
    browser.wait_for("The tickets are yours").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn ten_buyers_hold_standing_tickets_at_the_first_attempt() {
    let shop = Storefront::open(1).await;
    let concert = shop.sample(&CONCERT).await;
    let browser = shop.visitor(DESK).await;
    for device in SCREENS {
        become_new(&browser, device).await;
        let mut taps = Taps::from_front_page(&browser).await;
        taps.pick(".stepper input", "2").await;
        browser.wait_for("2 tickets · £65.00").await;
        let others = (0..9).map(|_| async {
            let guest = shop.client.guest("other@shop.example", 0).await.expect("a guest");
            shop.ask(ApiRequest::post(format!("/api{concert}/orders"), json!({ "quantity": 2 })).by(&guest), 201).await
        });
        tokio::join!(join_all(others), taps.tap("#hold", "Pay £65.00"));
        taps.assert_at_most(2);
    }
    assert_eq!(shop.ask(ApiRequest::get(format!("/api{concert}")), 200).await["locked"], 40);
    Taps::from_page(&browser, &concert).await.pick("input[name$='-0']", "3").await;
    // The page begins with the two tickets that the buyer holds.
    browser.wait_for("5 tickets · £125.00").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_loser_of_a_race_gets_the_next_best_seats_in_one_tap() {
    let shop = Storefront::open(1).await;
    let play = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    let browser = shop.visitor(DESK).await;
    // Without scripts the map is not live, so the buyer learns of the race from the response.
    for (device, row) in SCREENS.into_iter().zip(["C", "F"]) {
        become_new(&browser, Device { scripts: false, ..device }).await;
        browser.go(&format!("{play}/seats?section=Stalls")).await;
        browser.click(&seat(row, 4)).await;
        browser.click(&seat(row, 5)).await;
        shop.take_seat(&browser, &seat(row, 4)).await;
        browser.click("#hold").await;
        browser.wait_for("Another buyer was faster").await;
        browser.click("#hold").await;
        browser.wait_for("Time left to pay").await;
        browser.wait_for(&format!("Stalls, row {row}, seats 5–6")).await;
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_loser_with_scripts_stays_on_the_page_and_gets_the_next_seats() {
    let shop = Storefront::open(1).await;
    let play = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    let browser = shop.visitor(DESK).await;
    for (page, row) in [(play.clone(), "C"), (format!("{play}/seats"), "F")] {
        become_new(&browser, DESK).await;
        browser.go(&page).await;
        // A poll would report the loss before the form is sent.
        browser.run("document.querySelector('[data-free]').dataset.free = '/nowhere'").await;
        browser.click(&seat(row, 4)).await;
        browser.click(&seat(row, 5)).await;
        shop.take_seat(&browser, &seat(row, 4)).await;
        browser.click("#hold").await;
        browser.wait_for("Another buyer was faster").await;
        assert!(browser.is_uncovered("#seat-lost").await);
        browser.click("#hold").await;
        browser.wait_for("Time left to pay").await;
        browser.wait_for(&format!("Stalls, row {row}, seats 5–6")).await;
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_seat_map_is_live_and_works_by_keyboard() {
    let shop = Storefront::open(1).await;
    let play = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    let browser = shop.visitor(DESK).await;
    browser.go(&format!("{play}/seats")).await;
    browser.tab_to("Seat 1,").await;
    for key in [" ", DOWN, RIGHT, " ", RIGHT, " "] {
        browser.keys(key).await;
    }
    browser.wait_for("3 tickets · £174.00").await;
    shop.take_seat(&browser, &seat("A", 1)).await;
    browser.wait_for("Another buyer has just taken Stalls, row A, seat 1.").await;
    assert!(browser.has(&format!("{}:disabled", seat("A", 1))).await);
    browser.wait_for("2 tickets · £116.00").await;
    browser.tab_to("Continue").await;
    browser.keys(ENTER).await;
    browser.wait_for("Stalls, row B, seats 2–3").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_shop_is_accessible_in_dark_mode_and_at_200_percent_zoom() {
    let shop = Storefront::open(1).await;
    let (game, concert) = (shop.sample(&GAME).await, shop.sample(&CONCERT).await);
    let browser = shop.visitor(DESK).await;
    browser.go(&game).await;
    choose(&browser, 2).await;
    let order = browser.wait_for_path(|path| path.starts_with("/orders/"), "the checkout").await;
    let mut found = Vec::new();
    for device in [DARK, ZOOMED] {
        browser.pretend(device).await;
        for path in ["/?city=Manchester", &game, &format!("{game}/seats?section=201"), &concert, &order] {
            browser.go(path).await;
            found.extend(browser.violations().await.into_iter().map(|violation| format!("{path}: {violation}")));
            let overflow = "return document.documentElement.scrollWidth - document.documentElement.clientWidth";
            assert_eq!(browser.run(overflow).await, 0, "{path} is wider than {} pixels", device.width);
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_map_opens_whole_and_zooms_by_tap_pinch_wheel_and_keyboard() {
    let shop = Storefront::open(1).await;
    let play = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    let browser = shop.visitor(SCREENS[0]).await;
    let map = "const map = document.querySelector('.map-scroll');";
    let is_zoomed = format!("{map} return map.scrollWidth > map.clientWidth");
    for gesture in ["tap", "pinch", "wheel", "keyboard"] {
        browser.go(&format!("{play}/seats?section=Stalls")).await;
        assert!(browser.run(&is_zoomed).await == false && is_in_view(&browser, "svg.plan").await);
        let y = browser.run(&format!("{map} return map.getBoundingClientRect().y + 60")).await;
        let fingers =
            |apart: u32| json!([{ "x": 195 - apart, "y": y, "id": 0 }, { "x": 195 + apart, "y": y, "id": 1 }]);
        match gesture {
            "tap" => browser.click(".map-scroll").await,
            "pinch" => {
                for (kind, points) in [("touchStart", fingers(20)), ("touchMove", fingers(80)), ("touchEnd", json!([]))]
                {
                    browser.tell("Input.dispatchTouchEvent", json!({ "type": kind, "touchPoints": points })).await;
                }
            }
            "wheel" => {
                let wheel = |ctrl: u8| json!({ "type": "mouseWheel", "x": 195, "y": y, "deltaX": 0, "deltaY": -300, "modifiers": 2 * ctrl });
                browser.run("addEventListener('wheel', () => { window.wheeled = true; })").await;
                browser.tell("Input.dispatchMouseEvent", wheel(0)).await;
                browser.wait_for_script("return window.wheeled === true").await;
                assert_eq!(browser.run(&is_zoomed).await, false, "without Ctrl, the wheel scrolls the page");
                browser.tell("Input.dispatchMouseEvent", wheel(1)).await;
            }
            _ => browser.tab_to("Seat map").await,
        }
        browser.wait_for_script(&is_zoomed).await;
        assert!(!browser.has("[name=seat]:checked").await, "{gesture}");
    }
    browser.keys("-----").await;
    assert_eq!(browser.run(&is_zoomed).await, false);
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn no_control_is_covered_while_it_has_the_focus() {
    let shop = Storefront::open(1).await;
    let play = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    let browser = shop.visitor(DESK).await;
    let (counter, mut covered) = (format!("/sell{play}/box-office"), Vec::new());
    browser.go(&play).await;
    choose(&browser, 2).await;
    for path in [&browser.path().await, &play, "/sell/shows/new", &counter] {
        if path.starts_with("/sell") {
            super::sign_in(&browser, &shop.seller.email).await;
        }
        for device in SCREENS {
            browser.pretend(device).await;
            browser.go(path).await;
            while !browser.has("footer a:focus").await {
                // The driver would take a key in a file field for a path.
                let tab = json!({ "type": "rawKeyDown", "key": "Tab", "windowsVirtualKeyCode": 9 });
                browser.tell("Input.dispatchKeyEvent", tab).await;
                if browser.has("[name=seat]:focus").await {
                    browser.keys(&format!(" {DOWN} {DOWN} ")).await;
                }
                if !browser.is_uncovered(":focus, input:focus-within").await {
                    covered
                        .push((device.width, browser.run("return document.activeElement.cloneNode().outerHTML").await));
                }
            }
        }
    }
    assert_eq!(covered, []);
    browser.close().await;
}
