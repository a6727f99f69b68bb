//! The jobs of sellers, organisers and operators, with their taps on both screens. Jobs share a node and a browser.

use holdfast_cli::client::{Account, ApiRequest};
use serde_json::{Value, json};

use super::Storefront;
use super::taps::{SCREENS, Taps};
use crate::support::TestDir;
use crate::support::browser::{Browser, Device};

/// Begins a job with the one tap to `/sell` or `/operator`. A phone has a button for it outside of its menu.
async fn to_work<'a>(browser: &'a Browser, device: Device, (link, then): (&str, &str)) -> Taps<'a> {
    let mut taps = Taps::from_front_page(browser).await;
    match device.phone {
        true => taps.tap("#work", then).await,
        false => taps.tap(&format!("#menu a[href='{link}']"), then).await,
    }
    taps
}

const SELL: (&str, &str) = ("/sell", "Tickets from a spreadsheet");
const OPERATE: (&str, &str) = ("/operator", "Waiting for you");

/// Checks the page with axe-core. That is slow, so the light desk is left out: it has the markup of the phone.
async fn assert_accessible(browser: &Browser, device: Device) {
    if device.phone || device.dark {
        assert_eq!(browser.violations().await, Vec::<String>::new(), "{}", browser.path().await);
    }
}

/// Checks that a step is accessible, and fits two screens of a phone.
async fn assert_short(browser: &Browser, device: Device) {
    let height = browser.run("return document.documentElement.scrollHeight").await.as_u64().expect("pixels");
    assert!(height <= 2 * 844, "{} is {height} pixels long", browser.path().await);
    assert_accessible(browser, device).await;
}

/// Fills in what every new show needs.
async fn describe(taps: &mut Taps<'_>, name: &str) {
    taps.press("Create an event", "Venue").await;
    taps.fill("Name", name).await;
    taps.fill("Venue", "Old Vic").await;
    taps.fill("City", "London").await;
    taps.pick("#startsAt", "2031-02-14T19:30").await;
}

/// Returns the published shows of this name.
async fn shows(shop: &Storefront, name: &str) -> Vec<Value> {
    shop.ask(ApiRequest::get(format!("/api/shows?name={name}")), 200).await.as_array().expect("a list").clone()
}

/// Buys two tickets of a show. Returns the order's id.
async fn buy_two(shop: &Storefront, page: &str, buyer: &Account) -> String {
    let order = shop.ask(ApiRequest::post(format!("/api{page}/orders"), json!({ "quantity": 2 })).by(buyer), 201).await;
    shop.ask(ApiRequest::post("/api/payments", json!({ "orderId": order["id"], "token": "tok_visa" })).by(buyer), 201)
        .await;
    order["id"].as_str().expect("an id").to_string()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_organiser_sells_a_theatre_and_standing_tickets_in_four_steps() {
    let shop = Storefront::open(1).await;
    let browser = shop.signed_in(SCREENS[0], "seller@shop.example").await;
    super::name_the_seller(&browser).await;
    shop.ticket("Programme", "5.00").await;
    for device in SCREENS {
        browser.pretend(device).await;
        let (play, gig) = (format!("Play{}", device.width), format!("Gig{}", device.width));
        let mut taps = to_work(&browser, device, SELL).await;
        describe(&mut taps, &play).await;
        taps.pick("#date0", "2031-02-15T19:30").await;
        assert_short(&browser, device).await;
        taps.press("Add more dates", "Date 3").await;
        taps.pick("#date1", "2031-02-16T15:00").await;
        taps.press("Continue", "Seated or standing").await;
        assert_short(&browser, device).await;
        for (line, block) in [["Stalls", "A–M", "1–25", "58"], ["Circle", "A–G", "1–25", "34"]].into_iter().enumerate()
        {
            for (field, text) in ["section", "rows", "seats", "seatPrice"].into_iter().zip(block) {
                taps.pick(&format!("#{field}{line}"), text).await;
            }
        }
        taps.press("Continue", "500 seats on each date").await;
        assert_accessible(&browser, device).await;
        taps.press("Save these seats", "Stalls, reduced").await;
        assert_short(&browser, device).await;
        taps.press("Continue", "see this draft").await;
        assert_short(&browser, device).await;
        taps.press("Publish all 3 dates", "The event is published").await;
        taps.assert_at_most(22);
        let free: Vec<Value> = shows(&shop, &play).await.iter().map(|night| night["free"].clone()).collect();
        assert_eq!(free, [500, 500, 500]);

        let mut taps = to_work(&browser, device, SELL).await;
        describe(&mut taps, &gig).await;
        taps.press("Continue", "Seated or standing").await;
        taps.fill("Quantity", "2,000").await;
        taps.pick("#kindPrice0", "32.50").await;
        taps.press("Continue", ", reduced").await;
        taps.press("Continue", "see this draft").await;
        taps.press("Publish", "The event is published").await;
        taps.assert_at_most(12);
        assert_eq!(shows(&shop, &gig).await[0]["free"], 2_000);
    }
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_organiser_sees_the_earnings_and_changes_all_prices() {
    let shop = Storefront::open(1).await;
    let page = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    let order = buy_two(&shop, &page, &shop.account("ada@shop.example").await).await;
    let total = shop
        .ask(ApiRequest::get(format!("/api/orders/{order}")).by(&shop.account("ada@shop.example").await), 200)
        .await;
    let earned = format!("£{:.2}", total["total"].as_f64().expect("an amount"));
    let browser = shop.signed_in(SCREENS[0], "seller@shop.example").await;
    for (device, (change, stalls)) in SCREENS.into_iter().zip([("+50 %", "£87.00"), ("-10 %", "£78.30")]) {
        browser.pretend(device).await;
        let mut taps = to_work(&browser, device, SELL).await;
        taps.press("Reports", &earned).await;
        taps.assert_at_most(2);

        let mut taps = to_work(&browser, device, SELL).await;
        taps.press("Hamlet", "Tickets sold each hour").await;
        browser.wait_for(&earned).await;
        assert_accessible(&browser, device).await;
        taps.fill("Change all prices", change).await;
        taps.press("Preview", "Check the new prices").await;
        assert_accessible(&browser, device).await;
        taps.press("Save these prices", "The new prices are saved").await;
        taps.assert_at_most(5);
        browser.wait_for(stalls).await;
    }
    browser.press("Seats kept back").await;
    browser.wait_for("No seat is kept back").await;
    assert_eq!(browser.violations().await, Vec::<String>::new());
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_seller_lists_two_seats_and_a_spreadsheet() {
    let (shop, directory) = (Storefront::open(1).await, TestDir::new());
    let page = shop.adjacent_seats().await;
    let (browser, _) = shop.buyer(SCREENS[0]).await;
    for (device, row) in SCREENS.into_iter().zip(["D", "E"]) {
        browser.pretend(device).await;
        let mut taps = Taps::from_front_page(&browser).await;
        taps.tap(&format!("a[href='{page}']"), "Sell a ticket for this event").await;
        taps.press("Sell a ticket for this event", "The cheapest on sale now").await;
        for (label, text) in [("Section", "Stalls"), ("Row", row), ("Seats", "5–6"), ("Price", "45")] {
            taps.fill(label, text).await;
        }
        taps.tap("[name=delivery][value=seller]", "forty-five dollars").await;
        assert_accessible(&browser, device).await;
        taps.press("Put it on sale", "Tickets put on sale: 2").await;
        taps.assert_at_most(8);

        let file = directory.path().join(format!("{row}.csv"));
        let line = |seat| format!("Cubs at Dodgers;25.07.2031 19:10;Loge;{row};{seat};46,19\n");
        let lines: String = (1..=40).map(line).collect();
        std::fs::write(&file, format!("Event;Date;Section;Row;Seat;Price\n{lines}")).expect("a file");
        let mut taps = to_work(&browser, device, SELL).await;
        taps.upload("#file", &file, "Where does it take place?").await;
        assert!(!browser.says("Wrong").await, "the question stands alone");
        assert_accessible(&browser, device).await;
        taps.fill("Time zone", "Los Angeles").await;
        taps.press("Read the times", "40 of 40 lines can go on sale").await;
        taps.press("Put 40 on sale", "Tickets put on sale: 40").await;
        taps.assert_at_most(5);
    }
    assert_eq!(shop.ask(ApiRequest::get(format!("/api{page}")), 200).await["free"], 6);
    assert_eq!(shows(&shop, "Cubs%20at%20Dodgers").await[0]["free"], 80);
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_operator_sees_that_all_is_well_and_refunds_an_order_by_part_of_an_address() {
    let shop = Storefront::open(1).await;
    let page = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    shop.make_operator(&shop.account("operator@shop.example").await).await;
    let operator = shop.account("operator@shop.example").await;
    let brand = json!({ "name": "Playhouse", "colour": "#ffd400" });
    shop.ask(ApiRequest::put("/api/operator/branding", brand).by(&operator), 200).await;
    let browser = shop.signed_in(SCREENS[0], "operator@shop.example").await;
    for (device, name) in SCREENS.into_iter().zip(["lovelace", "hopper"]) {
        let device = Device { dark: !device.phone, ..device };
        browser.pretend(device).await;
        let buyer = shop.account(&format!("a.{name}@shop.example")).await;
        let order = buy_two(&shop, &page, &buyer).await;
        let taps = to_work(&browser, device, OPERATE).await;
        browser.wait_for("All is well").await;
        taps.assert_at_most(1);
        assert!(browser.has("link[href^='/brand/']").await, "axe-core sees the shop's colour");
        assert_accessible(&browser, device).await;

        let mut taps = to_work(&browser, device, OPERATE).await;
        taps.fill("Name, email, order number", &name[1..]).await;
        taps.press("Search", &format!("a.{name}@shop.example")).await;
        assert_accessible(&browser, device).await;
        let script = "const list = document.querySelector('.scroll'); return list.scrollWidth - list.clientWidth";
        assert_eq!(browser.run(script).await, 0, "a row fits the screen");
        taps.press("Refund", "The buyer gets").await;
        taps.tap("#refund button", "The tickets are no longer valid").await;
        taps.assert_at_most(5);
        let refunded = shop.ask(ApiRequest::get(format!("/api/orders/{order}")).by(&buyer), 200).await;
        assert_eq!(refunded["refunds"][0]["tickets"].as_array().map(Vec::len), Some(2), "{refunded}");
    }
    browser.close().await;
}
