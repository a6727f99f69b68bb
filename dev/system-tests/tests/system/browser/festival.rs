//! A festival: its forms, a day that sells out, an add-on, and a ticket on the wrong day, also without a network.

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::shows::{id_of, post};
use holdfast_events::wire::time::rfc3339;
use serde_json::{Value, json};

use super::Storefront;
use super::gates::{READY, enter};
use crate::support::browser::{Browser, DESK, Device, PHONE};

const HOUR_MS: u64 = 3_600_000;
const NARROW: Device = Device { width: 390, ..PHONE };

async fn assert_accessible(browser: &Browser) {
    assert_eq!(browser.violations().await, [""; 0], "{}", browser.path().await);
    assert_eq!(browser.run("return document.documentElement.scrollWidth <= innerWidth").await, true);
}

/// Adds a free category of nine standing tickets with its form. `choices` are the selectors of its days.
async fn add_category(office: &Browser, show: &str, name: &str, choices: &[&str]) {
    office.go(&format!("/sell/shows/{show}/categories/new")).await;
    office.click("[name=kind][value=standing]").await;
    for (label, text) in [("Name", name), ("Price", "0"), ("Number of tickets", "9")] {
        office.fill(label, text).await;
    }
    if !office.has("details[open] > #days").await {
        office.press("Day tickets and add-ons").await;
    }
    for choice in choices {
        office.click(choice).await;
    }
    assert_accessible(office).await;
    office.click("#save").await;
    office.wait_for("Tickets and prices").await;
}

/// Publishes a festival that begins in an hour, with room for three on each day. Returns its id.
async fn set_up(shop: &Storefront, device: Device) -> String {
    let now_ms = std::time::UNIX_EPOCH.elapsed().expect("a clock after 1970").as_millis() as u64;
    let details = json!({
        "name": "Field Days", "venue": "The Meadow", "timeZone": "UTC", "currency": "EUR",
        "startsAt": rfc3339(now_ms + HOUR_MS), "endsAt": rfc3339(now_ms + 73 * HOUR_MS),
    });
    let show = id_of(&post(&shop.client, &shop.seller, "/api/shows", Some(details)).await.expect("a show"));
    let office = shop.signed_in(device, "seller@shop.example").await;
    add_category(&office, &show, "Pass", &[]).await;
    add_category(&office, &show, "Third day", &["[name=admits][value=some]", "[name=days][value='3']"]).await;
    add_category(&office, &show, "Second day", &["[name=admits][value=some]", "[name=days][value='2']"]).await;
    add_category(&office, &show, "Workshop", &["[name=admits][value=add-on]"]).await;
    office.close().await;
    let path = format!("/api/shows/{show}");
    shop.ask(ApiRequest::patch(&path, json!({ "capacity": 3 })).by(&shop.seller), 200).await;
    post(&shop.client, &shop.seller, &format!("{path}/publish"), None).await.expect("it is published");
    show
}

async fn sell_and_scan(device: Device) {
    let mut shop = Storefront::open(1).await;
    let show = set_up(&shop, device).await;
    let (browser, email) = shop.buyer(device).await;
    browser.go(&format!("/shows/{show}")).await;
    for name in ["Pass", "Third day", "Third day", "Workshop"] {
        let offer = format!(
            "[...document.querySelectorAll('.offer')].find((it) => it.querySelector('strong').textContent === '{name}')"
        );
        browser.run(&format!("{offer}.querySelector('.stepper button:last-of-type').click()")).await;
    }
    assert_accessible(&browser).await;
    browser.click("#hold").await;
    browser.click("#pay").await;
    browser.css("#paid").await;

    // The last ticket that is given back takes the add-on with it, in the buyer's form and in the organiser's.
    let order = browser.path().await;
    let office = shop.signed_in(device, "seller@shop.example").await;
    office.go(&format!("/sell/shows/{show}{order}")).await;
    let tick = "const form = document.querySelector('[type=checkbox][data-add-on]').form; \
                form.querySelector('[name=ticket]:not([data-add-on], :checked)').click(); \
                return form.querySelector('[data-add-on]').checked";
    for page in [&browser, &office] {
        for is_last in [false, false, true] {
            assert_eq!(page.run(tick).await, is_last);
        }
    }
    office.close().await;
    browser.go(&format!("/shows/{show}")).await;
    let sold_out = "return [...document.querySelectorAll('.offer')].filter((it) => it.innerText.includes('Sold out')) \
                    .map((it) => it.querySelector('strong').textContent).sort()";
    assert_eq!(browser.run(sold_out).await, json!(["Pass", "Third day"]));

    let tickets = shop.ask(ApiRequest::get("/api/users/me/tickets").by(&shop.account(&email).await), 200).await;
    let code = |days: Value| {
        tickets.as_array().into_iter().flatten().find(|it| it["days"] == days).expect("one")["code"].clone()
    };
    browser.go(&shop.gate(&show, "North").await).await;
    browser.wait_for(READY).await;
    enter(&browser, &code(json!([3])), "For another day").await;
    enter(&browser, &code(json!([])), "For another gate").await;
    shop.cluster.kill(0);
    enter(&browser, &code(Value::Null), "Come in").await;
    browser.wait_for("not uploaded").await;
    enter(&browser, &code(json!([3])), "For another day").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn on_a_phone_a_day_sells_out_and_its_ticket_admits_on_no_other() {
    sell_and_scan(NARROW).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn at_a_desk_a_day_sells_out_and_its_ticket_admits_on_no_other() {
    sell_and_scan(DESK).await;
}
