//! A conference: six questions, an early bird and 30 speakers' codes, a speaker's order and a firm's.
//!
//! With `HOLDFAST_SCREENS` set, it writes a picture of each page that it checks to `screens/` in the target directory.

use holdfast_cli::client::ApiRequest;
use serde_json::json;

use super::taps::{SCREENS, Taps};
use super::{Storefront, name_the_seller, pay};
use crate::support::browser::{Browser, DESK, Device};

/// The words, the kind, the scope and the ticks of each question.
const QUESTIONS: [(&str, &str, &str, &[&str]); 6] = [
    ("", "name", "ticket", &["required"]),
    ("Meal", "choice", "ticket", &[]),
    ("Job title", "text", "ticket", &[]),
    ("Company, address and VAT number", "text", "order", &["onReceipt"]),
    ("What do you need to take part?", "text", "order", &[]),
    ("I accept the [code of conduct](https://example.org/conduct)", "tick", "order", &["required"]),
];
const FIRM: &str = "Acme BV, Kade 1, Utrecht, NL000000001B01";

async fn check(browser: &Browser, device: Device, name: &str) {
    if std::env::var_os("HOLDFAST_SCREENS").is_some() {
        super::screens::take(browser, &format!("conference-{name}"), &device.width.to_string()).await;
    }
    assert_eq!(browser.violations().await, Vec::<String>::new(), "{name}");
}

/// Checks a list, which must fit a desktop's screen with its button.
async fn check_list(browser: &Browser, device: Device, name: &str) {
    let fits = "return document.querySelector('#save').getBoundingClientRect().bottom + scrollY <= innerHeight";
    check(browser, device, name).await;
    assert!(device.phone || browser.run(fits).await == true, "{name}");
}

/// Returns the conference's page, and the links of its speakers.
async fn set_up(shop: &Storefront, office: &Browser, device: Device) -> (String, Vec<String>) {
    let show = json!({
        "name": "SysConf", "venue": "Beurs, Amsterdam", "timeZone": "Europe/Amsterdam", "startsAt": "2031-05-14T09:00",
        "currency": "EUR",
    });
    let show = shop.ask(ApiRequest::post("/api/shows", show).by(&shop.seller), 201).await;
    let page = format!("/shows/{}", show["id"].as_str().expect("an id"));
    let mut taps = Taps::from_page(office, &format!("/sell{page}/categories/new")).await;
    for (label, text) in [("Name", "Conference pass"), ("Price", "450"), ("Tax rate", "21"), ("Number of", "300")] {
        taps.fill(label, text).await;
    }
    for (name, amount) in [("Student", "90"), ("Early bird", "350")] {
        taps.tap(".spare:not([open]) > summary:not(:has(~ * input:not(:placeholder-shown)[placeholder]))", "Amount")
            .await;
        taps.fill("Name of the price", name).await;
        taps.fill("Amount", amount).await;
    }
    taps.press("Period, limit and code", "On sale until").await;
    taps.fill("Limit", "2").await;
    check(office, device, "price-open").await;
    taps.tap("#save", "Early bird: €350.00").await;
    taps.press("Conference pass", "Further prices").await;
    check_list(office, device, "prices").await;

    office.go(&format!("/sell{page}/questions")).await;
    for (row, (label, kind, per, ticks)) in QUESTIONS.into_iter().enumerate() {
        taps.pick(&format!("#label{row}"), label).await;
        taps.pick(&format!("#kind{row}"), kind).await;
        taps.pick(&format!("#per{row}"), per).await;
        if kind == "choice" {
            taps.fill("Options", "Fish\nVegan").await;
        }
        for tick in ticks {
            office.click(&format!("[name={tick}{row}]")).await;
        }
        office.press("Save and add another").await;
        office.css(&format!("#label{}", row + 1)).await;
    }
    office.go(&format!("/sell{page}/questions")).await;
    check_list(office, device, "questions").await;
    taps.tap("#question1 summary", "Options").await;
    taps.tap("#question3 summary", "on the receipt, such as").await;
    assert_eq!(office.run("return document.querySelectorAll('.folds > [open]').length").await, 1);
    check(office, device, "question-open").await;
    shop.ask(ApiRequest::post(format!("/api{page}/publish"), json!({})).by(&shop.seller), 200).await;

    office.go(&format!("/sell{page}")).await;
    taps.press("Discounts", "Off each ticket").await;
    for (label, text) in [("Name", "Speakers"), ("Off each", "100"), ("Or a number", "30"), ("Tickets for each", "1")] {
        taps.fill(label, text).await;
    }
    check(office, device, "discount-new").await;
    taps.tap("#add", "30 codes").await;
    check(office, device, "discounts").await;
    let links =
        office.run("return [...document.querySelectorAll('.codes a')].map((a) => a.getAttribute('href'))").await;
    (page, serde_json::from_value(links).expect("links"))
}

async fn buy_as_speaker(browser: &Browser, device: Device, link: &str) {
    let mut taps = Taps::from_page(browser, link).await;
    browser.wait_for("It is for one ticket").await;
    // The dearer ticket of two gets the only use.
    taps.pick(".stepper input", "2").await;
    browser.wait_for("2 tickets · €350.00").await;
    check(browser, device, "code").await;
    taps.pick(".stepper input", "1").await;
    taps.tap("#hold", "Discount: Speakers").await;
    taps.fill("Name on the ticket", "Grace Speaker").await;
    browser.click(".consent input").await;
    taps.fill("Email", "grace@example.com").await;
    taps.tap("#pay", "The ticket is yours").await;
    browser.go(link).await;
    browser.wait_for("This code is used up").await;
}

async fn buy_as_firm(browser: &Browser, device: Device, page: &str) {
    let mut taps = Taps::from_page(browser, page).await;
    super::taps::choose(browser, 1).await;
    assert!(!browser.is_uncovered("#pay").await || browser.is_uncovered("#terms").await);
    taps.fill("Company", FIRM).await;
    taps.fill("Name on the ticket", "Ada Example").await;
    taps.pick("select[data-question]", "Vegan").await;
    browser.click(".consent input").await;
    taps.fill("Email", "ada@example.com").await;
    // The answers and the address outlive a reload, and an order with another ticket.
    browser.reload().await;
    browser.wait_for_script("return document.querySelector('.consent input').checked").await;
    browser.go(page).await;
    super::taps::choose(browser, 2).await;
    browser.wait_for_script("return document.querySelector('.consent input').checked").await;
    taps.pick("h3:last-of-type + .field input", "Ben Sample").await;
    browser.run("scrollTo(0, 0)").await;
    check(browser, device, "checkout").await;
    pay(browser, "tok_visa").await;
    browser.wait_for("Ben Sample · Conference pass").await;
    assert!(browser.says("Ada Example · Conference pass").await);
    assert_eq!(browser.run("return sessionStorage.length").await, 0);
    check(browser, device, "order").await;
    let receipts = format!("{}/receipts", browser.path().await.split('?').next().expect("a path"));
    for _ in 0..100 {
        browser.go(&receipts).await;
        if browser.says(FIRM).await {
            return check(browser, device, "receipt").await;
        }
    }
    panic!("no receipt names the firm:\n{}", browser.words().await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_conference_is_set_up_and_sells_to_a_speaker_and_a_firm() {
    for device in SCREENS {
        let shop = Storefront::open(1).await;
        let (office, buyer) = (shop.signed_in(device, "seller@shop.example").await, shop.visitor(device).await);
        name_the_seller(&office).await;
        let (page, links) = set_up(&shop, &office, device).await;
        assert_eq!(links.len(), 30);
        buy_as_speaker(&buyer, device, &links[0]).await;
        buyer.forget_visitor().await;
        buy_as_firm(&buyer, device, &page).await;

        let mut taps = Taps::from_page(&office, &format!("/sell{page}/guests")).await;
        taps.press("Count the answers", "Vegan 1").await;
        check(&office, device, "answers").await;
        office.go(&format!("/sell{page}/box-office")).await;
        taps.pick(".stepper input", "2").await;
        taps.press("Discount code", "Apply").await;
        taps.fill("Code", links[1].split('=').next_back().expect("a code")).await;
        taps.press("Apply", "2 tickets · €450.00").await;
        check(&office, device, "counter").await;
        taps.press("Cash", "Issued: 2 tickets · €450.00").await;
        office.go(&format!("/sell{page}")).await;
        check(&office, device, "overview").await;
        office.close().await;
        buyer.close().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_map_takes_a_discount_off_the_dearest_seats() {
    let shop = Storefront::open(1).await;
    let play = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    let discount = json!({ "name": "Friends", "percent": 50, "codes": ["owl"], "limit": 1 });
    shop.ask(ApiRequest::post("/api/organisers/me/discounts", discount).by(&shop.seller), 201).await;
    let browser = shop.visitor(DESK).await;
    let mut taps = Taps::from_page(&browser, &format!("{play}/seats?code=owl")).await;
    let seat = |section: &str| format!("[data-section={section}] [data-row=A] [aria-label^='Seat 7,']");
    taps.tap(&seat("Balcony"), "1 ticket · £17.00").await;
    taps.tap(&seat("Stalls"), "2 tickets · £63.00").await;
    assert!(browser.says("Friends: −£29.00").await && browser.has(".legend s").await);
    check(&browser, DESK, "map").await;
    taps.tap("#hold", "Pay £63.00").await;
    browser.close().await;
}
