//! The same purchase without scripts, on a phone, and without a mouse.

use holdfast_cli::client::ApiRequest;
use serde_json::json;

use super::{PASSWORD, Storefront, buy, pay};
use crate::support::browser::{Browser, DESK, Device, NO_SCRIPTS, PHONE};

/// A phone whose visitor has doubled the size of everything.
const LARGE_TEXT: Device = Device { width: 180, height: 370, ..PHONE };
/// Parts of lists that are cut off at the right.
const CUT_OFF: &str = "return [...document.querySelectorAll('main .rows *')] \
    .filter(e => e.getBoundingClientRect().right > e.closest('.rows').getBoundingClientRect().right + 1) \
    .map(e => e.outerHTML.slice(0, 120))";
/// Lets the page look as in a browser without popovers, such as Safari on iOS 16.
const NO_POPOVERS: &str = "const menu = document.getElementById('menu'); \
    menu.removeAttribute('popover'); \
    menu.dataset.old = ''; \
    const link = document.querySelector('link[rel=stylesheet]'); \
    return fetch(link.href).then(answer => answer.text()).then(text => { \
      const sheet = new CSSStyleSheet(); \
      sheet.replaceSync(text.replaceAll(':popover-open', ':unknown').replaceAll('[popover]', '[data-old]')); \
      document.adoptedStyleSheets = [sheet]; \
      link.remove(); \
    })";
const TAB: &str = "\u{e004}";
const ENTER: &str = "\u{e007}";
const SPACE: &str = " ";

/// Returns whether the first ticket's code is wholly on the screen.
const CODE_IN_VIEW: &str = "const box = document.querySelector('.qr').getBoundingClientRect(); return box.top >= 0 && box.bottom <= innerHeight";
/// Returns whether the last character of the heading is left of its first one.
const RUNS_LEFTWARDS: &str = "const text = document.querySelector('h1').firstChild; \
    const left = (at) => { const range = new Range(); range.setStart(text, at); range.setEnd(text, at + 1); \
    return range.getBoundingClientRect().left; }; return left(text.length - 1) < left(0)";

#[tokio::test(flavor = "multi_thread")]
async fn a_whole_purchase_without_scripts() {
    let shop = Storefront::open(1).await;
    let ticket = shop.ticket("No scripts", "20.00").await;
    let browser = shop.visitor(NO_SCRIPTS).await;
    browser.go(&format!("/auth/signin?next=/tickets/{ticket}")).await;
    browser.wait_for("New here?").await;
    browser.fill("Email", "plain@shop.example").await;
    // The error message is next to its field, and the typed text stays.
    browser.fill("Password", "abc").await;
    browser.css("button[formaction='/auth/signup']").await.click().await.expect("a click");
    browser.wait_for("Use 8 to 128 characters").await;
    let typed = browser.field("Email").await.prop("value").await.expect("a property");
    assert_eq!(typed.as_deref(), Some("plain@shop.example"));
    browser.fill("Password", PASSWORD).await;
    browser.css("main form button").await.click().await.expect("a click");
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for("Time left to pay").await;
    pay(&browser, "tok_visa").await;
    browser.wait_for("The ticket is yours").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_whole_purchase_on_a_phone_without_scrolling_sideways() {
    let shop = Storefront::open(1).await;
    let title = "A rather long title of a ticket for an evening that nobody who was there will ever forget";
    let ticket = shop.ticket(title, "1234.50").await;
    let (browser, _) = shop.buyer(PHONE).await;
    browser.go("/").await;
    assert_fits(&browser).await;
    // The navigation is one row, and all of it is in its menu.
    let head = browser.run("return document.querySelector('header.top').getBoundingClientRect().height").await;
    assert!(head.as_f64().is_some_and(|height| height < 72.0), "{head}");
    assert!(!browser.says("Sign out").await);
    browser.press("Menu").await;
    browser.wait_for("Sign out").await;
    assert_fits(&browser).await;
    browser.go(&format!("/tickets/{ticket}")).await;
    assert_fits(&browser).await;
    browser.css("#buy").await.click().await.expect("a click");
    browser.wait_for("Time left to pay").await;
    assert_fits(&browser).await;
    pay(&browser, "tok_visa").await;
    browser.wait_for("The ticket is yours").await;
    assert_fits(&browser).await;
    for path in ["/orders", "/account", "/sell", "/tickets/new", "/sell/import", "/verify"] {
        browser.go(path).await;
        assert_fits(&browser).await;
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn links_stay_in_rows_where_no_menu_opens() {
    let shop = Storefront::open(1).await;
    let (browser, _) = shop.buyer(PHONE).await;
    browser.go("/account").await;
    browser.run(NO_POPOVERS).await;
    browser.wait_for("Sign out").await;
    assert!(!browser.says("Menu").await, "a button that does nothing");
    assert_fits(&browser).await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn long_words_and_large_text_are_not_cut_off() {
    let shop = Storefront::open(1).await;
    let body = json!({
        "title": "Parkett", "price": "1234.50", "eventName": "Donaudampfschifffahrtsgesellschaftskapitänsgala",
        "startsAt": "2031-02-14T19:30:00Z",
    });
    let ticket = shop.ask(ApiRequest::post("/api/tickets", body).by(&shop.seller), 201).await;
    let (browser, _) = shop.buyer(LARGE_TEXT).await;
    browser.go("/").await;
    browser.wait_for("Donaudampf").await;
    assert_eq!(browser.run(CUT_OFF).await, json!([]));
    buy(&browser, ticket["id"].as_str().expect("an id")).await;
    let width = browser.run("return document.querySelector('.receipt dt').getBoundingClientRect().width").await;
    assert!(width.as_f64().is_some_and(|width| width > 90.0), "{width} pixels for the name of a ticket");
    browser.go("/orders").await;
    browser.wait_for("Waiting for payment").await;
    assert_eq!(browser.run(CUT_OFF).await, json!([]));
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_newcomer_buys_two_adjacent_seats_on_a_phone_in_four_taps() {
    let shop = Storefront::open(1).await;
    let event = shop.adjacent_seats().await;
    let browser = shop.visitor(PHONE).await;
    browser.go("/").await;
    for (part, then) in [
        (".show-card > a", "seats 11–12"),
        ("#hold", "Time left to pay"),
        ("#email", "Time left to pay"),
        ("#pay", "The tickets are yours"),
    ] {
        assert_fits(&browser).await;
        browser.css(part).await.click().await.expect(part);
        if part == "#email" {
            browser.keys("taps@shop.example").await;
        }
        browser.wait_for(then).await;
    }
    assert_eq!(browser.run(CODE_IN_VIEW).await, true, "the first code is in view after paying");
    // The next held ticket follows the buyer to other pages, and fits there, too.
    let other = shop.ticket("Another evening", "20.00").await;
    buy(&browser, &other).await;
    browser.go(&event).await;
    browser.wait_for("You hold").await;
    assert_fits(&browser).await;
    browser.close().await;
}

/// Checks that nothing is wider than the screen, and that buttons and fields are large enough for a finger.
async fn assert_fits(browser: &Browser) {
    let path = browser.path().await;
    let wide = browser.run("return document.documentElement.scrollWidth - document.documentElement.clientWidth").await;
    assert_eq!(wide.as_i64(), Some(0), "{path} is {wide} pixels too wide");
    let small = browser
        .run(
            "return [...document.querySelectorAll('main .button, main input:not([type=hidden], [type=radio], [type=checkbox]), main .choice, main select')] \
             .filter(e => e.offsetParent && e.getBoundingClientRect().height < 24).map(e => e.outerHTML.slice(0, 120))",
        )
        .await;
    assert_eq!(small.as_array().map(Vec::len), Some(0), "{path}: too small for a finger: {small}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_whole_purchase_by_keyboard_alone() {
    let shop = Storefront::open(1).await;
    let ticket = shop.ticket("Keys alone", "20.00").await;
    let browser = shop.visitor(DESK).await;
    browser.go("/auth/signup").await;
    // The first field has the focus, and the first stop of every page leads past its head.
    browser.keys("keys@shop.example").await;
    browser.keys(TAB).await;
    browser.keys(PASSWORD).await;
    browser.keys(ENTER).await;
    browser.wait_for("Sign out").await;
    browser.go("/").await;
    browser.tab_to("Skip to the content").await;
    browser.keys(ENTER).await;
    browser.tab_to("Keys alone").await;
    browser.keys(ENTER).await;
    browser.wait_for_path(|path| path == format!("/tickets/{ticket}"), "the ticket").await;
    browser.tab_to("Buy this ticket").await;
    browser.keys(ENTER).await;
    browser.wait_for("Time left to pay").await;
    browser.tab_to("Visa").await;
    browser.keys(SPACE).await;
    browser.tab_to("Pay").await;
    browser.keys(ENTER).await;
    browser.wait_for("The ticket is yours").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_camera_reads_tickets_at_the_door() {
    let shop = Storefront::open(1).await;
    let ticket = shop.ticket("Scanned seat", "20.00").await;
    let (browser, email) = shop.buyer(PHONE).await;
    buy(&browser, &ticket).await;
    let order = browser.path().await;
    pay(&browser, "tok_visa").await;
    browser.wait_for("The ticket is yours").await;
    let account = shop.account(&email).await;
    let bought = shop.ask(ApiRequest::get(format!("/api{order}/tickets")).by(&account), 200).await;
    let token = bought[0]["token"].as_str().expect("a token");
    browser.go("/verify").await;
    // Desktop browsers have no barcode reader. This fake one detects the ticket immediately.
    let reader =
        format!("window.BarcodeDetector = class {{ async detect() {{ return [{{ rawValue: '{token}' }}]; }} }}");
    let camera = "navigator.mediaDevices.getUserMedia = async () => new MediaStream()";
    browser.run(&format!("{reader}; {camera}; document.dispatchEvent(new Event('shown'))")).await;
    browser.press("Use the camera").await;
    browser.wait_for("This ticket is valid").await;
    browser.wait_for("Scanned seat").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_title_runs_in_its_own_direction() {
    let shop = Storefront::open(1).await;
    let browser = shop.visitor(DESK).await;
    for (title, is_leftwards) in [("ערב טוב 2031!", true), ("Good evening 2031!", false)] {
        browser.go(&format!("/tickets/{}", shop.ticket(title, "20.00").await)).await;
        assert_eq!(browser.run(RUNS_LEFTWARDS).await, is_leftwards, "{title}");
    }
    browser.close().await;
}
