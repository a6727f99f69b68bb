//! An organiser moves in with a half-sold run, and their staff use the buyers' map.

use holdfast_cli::client::ApiRequest;
use holdfast_events::wire::time::rfc3339;
use serde_json::{Value, json};

use super::Storefront;
use super::gates::{READY, enter};
use super::taps::{SCREENS, Taps};
use crate::support::TestDir;
use crate::support::browser::Browser;

const DAY_MS: u64 = 24 * 3_600_000;

/// Ticks the first seat that matches. On a map that is far away, the first tap only zooms in.
pub async fn tick(browser: &Browser, seat: &str) {
    if browser.has(".far").await {
        browser.click(".map-scroll").await;
    }
    browser
        .run(&format!(
            "document.querySelector({}).scrollIntoView({{ block: 'center', inline: 'center' }})",
            json!(seat)
        ))
        .await;
    browser.click(seat).await;
}

async fn assert_accessible(browser: &Browser) {
    assert_eq!(browser.violations().await, [""; 0], "{}", browser.path().await);
}

impl Storefront {
    async fn as_seller(&self, request: ApiRequest<'_>) -> Value {
        let reply = self.client.send(request.by(&self.seller)).await.expect("a response");
        assert!((200..300).contains(&reply.status), "{}", reply.body);
        reply.body
    }

    /// Creates six drafts from tonight on, each with two rows of four seats. Returns their ids, and the list of another
    /// system that has sold row A.
    async fn half_sold_run(&self) -> (Vec<String>, String) {
        let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).expect("a clock after 1970");
        let (mut ids, mut production) = (Vec::new(), Value::Null);
        let mut list = "Sales report\r\n\r\nOrder;Event date;Name;Row;Seat;Barcode;Price\r\n".to_string();
        for day in 0..6 {
            let start = json!(rfc3339((now.as_secs() / 60 + 60) * 60_000 + day * DAY_MS));
            let start = start.as_str().expect("a time");
            let show = json!({
                "name": "Undine", "venue": "Forum", "timeZone": "UTC", "startsAt": start, "currency": "GBP",
                "productionId": production,
            });
            let show = self.as_seller(ApiRequest::post("/api/shows", show)).await;
            let (id, plan) =
                (show["id"].as_str().expect("an id"), "section,rows,seats,category,price\nStalls,A-B,1-4,Stalls,30");
            let plan = json!({ "text": plan, "createCategories": true });
            self.as_seller(ApiRequest::post(format!("/api/shows/{id}/plan"), plan)).await;
            for seat in 1..=4 {
                list += &format!("W{day}{seat};{start};Guest {day}{seat};A;{seat};000{day}00{seat};28,50\r\n");
            }
            ids.push(id.to_string());
            production = show["productionId"].clone();
        }
        (ids, list)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_half_sold_run_moves_in_sells_out_and_admits_old_and_new_codes() {
    let (mut shop, dir) = (Storefront::open(1).await, TestDir::new());
    let profile = json!({ "name": "Forum", "legalName": "Forum Ltd", "address": "1 Ring Road\nLeeds" });
    let organiser = shop.as_seller(ApiRequest::put("/api/organisers/me", profile)).await;
    let ((ids, list), file) = (shop.half_sold_run().await, dir.path().join("sales.csv"));
    std::fs::write(&file, list).expect("a file");
    let (browser, manage) =
        (shop.signed_in(SCREENS[0], "seller@shop.example").await, format!("/sell/shows/{}", ids[0]));

    let mut taps = Taps::from_page(&browser, &manage).await;
    taps.press("Import sold tickets", "Or paste lines").await;
    assert_accessible(&browser).await;
    taps.upload("#file", &file, "Or paste lines").await;
    taps.tap("#import-check", "0000001").await;
    taps.pick("#expectedTickets", "24").await;
    taps.pick("#sampleBarcode", "0003002").await;
    taps.tap("#import-answer", "as in your former system").await;
    assert_accessible(&browser).await;
    taps.tap("#import-confirm", "that are here now: 24").await;
    assert_accessible(&browser).await;
    for id in &ids {
        shop.as_seller(ApiRequest::post(format!("/api/shows/{id}/publish"), json!({}))).await;
    }
    for page in [format!("/organisers/{}", organiser["id"].as_str().expect("an id")), "/sell/profile".into()] {
        browser.go(&page).await;
        assert_accessible(&browser).await;
    }

    // One imported ticket moves to the next evening, and another is refunded.
    let order = async |number: &str| {
        let found = shop.as_seller(ApiRequest::get(format!("/api/shows/{}/orders?q={number}", ids[0]))).await;
        format!("{manage}/orders/{}", found[0]["id"].as_str().expect("an order"))
    };
    let mut taps = Taps::from_page(&browser, &format!("{}/exchange?to={}", order("W01").await, ids[1])).await;
    taps.press("Choose seats", "A hollow seat").await;
    assert!(!browser.has("[data-row=A] [name=seat]:enabled").await, "no sold seat is offered");
    tick(&browser, "[data-row=B] [name=seat]").await;
    assert_accessible(&browser).await;
    taps.press("Exchange the ticked tickets", "The tickets are exchanged").await;
    let mut taps = Taps::from_page(&browser, &order("W02").await).await;
    browser.run("for (const part of document.querySelectorAll('details')) part.open = true").await;
    taps.tap("form[action$='/refund'] button", "no longer valid").await;

    let mut taps = Taps::from_page(&browser, &format!("{manage}/box-office")).await;
    taps.press("Choose seats", "A hollow seat").await;
    for _ in 0..6 {
        tick(&browser, "[name=seat]:enabled:not(:checked)").await;
    }
    assert!(!browser.has("[name=seat]:enabled:not(:checked)").await);
    browser.wait_for("6 tickets · £180.00").await;
    assert_accessible(&browser).await;
    taps.press("Cash", "Issued: 6 tickets").await;
    let counts = shop.as_seller(ApiRequest::get(format!("/api/shows/{}", ids[0]))).await;
    assert_eq!((&counts["free"], &counts["sold"]), (&json!(0), &json!(8)));
    assert_eq!(shop.as_seller(ApiRequest::get("/api/sales/totals")).await[0]["earned"], 180);

    let sale = browser.run("return document.querySelector('[name=order]').value").await;
    let sale = sale.as_str().expect("an order");
    let ours = shop.as_seller(ApiRequest::get(format!("/api/shows/{}/orders/{sale}/tickets", ids[0]))).await;
    browser.go(&shop.gate(&ids[0], "North").await).await;
    browser.wait_for(READY).await;
    enter(&browser, &json!("0000003"), "1 of 8 in").await;
    enter(&browser, &json!("0000002"), "Refunded").await;
    enter(&browser, &ours[0]["code"], "2 of 8 in").await;
    shop.cluster.kill(0);
    enter(&browser, &json!("0000004"), "3 of 8 in").await;
    enter(&browser, &json!("0000003"), "Already in").await;
    enter(&browser, &json!("0000001"), "Not a ticket").await;
    enter(&browser, &ours[1]["code"], "4 of 8 in").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_in_an_unknown_language_is_imported_undone_and_repeated_on_the_right_date() {
    let (shop, dir) = (Storefront::open(1).await, TestDir::new());
    let ((ids, _), file) = (shop.half_sold_run().await, dir.path().join("sales.csv"));
    let list = "Nimi,Rivi,Paikka,Koodi,Tila,Hinta\nAda,A,1,AB1001,maksettu,28.50\nBo,A,2,AB1002,maksettu,19.50\n\
        Cy,A,3,AB1003,peruttu,28.50\n";
    std::fs::write(&file, list).expect("a file");
    let browser = shop.signed_in(SCREENS[0], "seller@shop.example").await;
    let sold = async |id: &str| shop.as_seller(ApiRequest::get(format!("/api/shows/{id}"))).await["sold"].clone();
    let import = async |id: &str| {
        let mut taps = Taps::from_page(&browser, &format!("/sell/shows/{id}/import")).await;
        taps.upload("#file", &file, "Or paste lines").await;
        taps.tap("#import-check", "Nothing was imported").await;
        for (column, field) in ["name", "row", "seat"].into_iter().enumerate() {
            taps.pick(&format!("[name=column{column}]"), field).await;
        }
        taps.pick("#expectedTickets", "2").await;
        taps.pick("#sampleBarcode", "AB1002").await;
        taps.tap("#import-answer", "Lines with “peruttu” under “Tila” give no ticket").await;
        assert_accessible(&browser).await;
        taps.tap("#proposals button", "as in your former system").await;
        assert!(!browser.has("#import-confirm").await, "the prices are questioned");
        taps.tap("#answers-price button", "Does the real ticket say the same?").await;
        let ticket = browser.run("return document.querySelector('#compared tbody').textContent").await.to_string();
        assert!(["Bo", "Stalls, row A, seat 2", "£19.50"].iter().all(|part| ticket.contains(part)), "{ticket}");
        assert_accessible(&browser).await;
        taps.tap("#import-confirm", "that are here now: 2").await;
    };

    import(&ids[0]).await;
    let mut taps = Taps::from_page(&browser, &format!("/sell/shows/{}", ids[0])).await;
    assert_accessible(&browser).await;
    taps.tap("[name=importId] ~ button", "2 to be voided").await;
    assert_accessible(&browser).await;
    taps.tap("#import-confirm", "The import is undone").await;
    import(&ids[1]).await;
    assert_eq!([sold(&ids[0]).await, sold(&ids[1]).await], [0, 2]);
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drag_ticks_no_seat_and_the_names_of_rows_stay_in_view() {
    let shop = Storefront::open(1).await;
    let play = shop.theatre("Hamlet", "2031-02-14T19:30").await;
    let browser = shop.visitor(crate::support::browser::Device { phone: false, ..SCREENS[0] }).await;
    browser.go(&format!("{play}/seats?section=Stalls")).await;
    browser.click(".map-scroll").await;
    let seat = "const seat = document.querySelectorAll('[data-row=B] [name=seat]')[8]; \
                seat.scrollIntoView({ block: 'center', inline: 'center' }); \
                const { x, y } = seat.getBoundingClientRect(); return [x + 18, y + 18]";
    let at = browser.run(seat).await;
    let x = at[0].as_f64().expect("a position");
    for (kind, left, buttons) in
        [("mouseMoved", 0.0, 0), ("mousePressed", 0.0, 1), ("mouseMoved", 30.0, 1), ("mouseReleased", 30.0, 0)]
    {
        let button = if (kind, buttons) == ("mouseMoved", 0) { "none" } else { "left" };
        let event =
            json!({ "type": kind, "x": x - left, "y": at[1], "button": button, "buttons": buttons, "clickCount": 1 });
        browser.tell("Input.dispatchMouseEvent", event).await;
    }
    assert!(!browser.has("[name=seat]:checked").await);
    let has_name = "const map = document.querySelector('.map-scroll').getBoundingClientRect(); \
                    const name = [...document.querySelectorAll('.row-margin text')].find((it) => it.textContent === 'B'); \
                    const { left, right, y } = name?.getBoundingClientRect() ?? {}; \
                    const isOnMargin = (x) => document.elementFromPoint(x, y + 5).matches('.row-margin rect'); \
                    return left >= map.left && isOnMargin(left) && isOnMargin(right)";
    browser.wait_for_script(has_name).await;
    browser.close().await;
}
