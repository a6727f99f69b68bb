//! The storefront in `api/examples/`, which sells from another origin, with the double of Stripe.

use std::path::Path;
use std::process::Command;

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::shows::{id_of, post};
use holdfast_cli::testbed::tools;
use holdfast_measure::process::Guarded;
use serde_json::json;

use super::card::{frame_is_there, pass_challenge, provider};
use crate::room::set_sale_start;
use crate::support::browser::{Browser, Device, Driver, PHONE};
use crate::support::shop::Shop;
use crate::support::stand_in::StandIn;
use crate::support::{TestDir, WAIT, program};

/// A name that would be an element if the example took it for HTML.
const NAME: &str = "Romeo <b>&</b> Juliet";

/// Serves a copy of the example with the libraries from the test tools. Returns its process and its origin.
async fn serve_example(dir: &Path, api: &str, stripe_script: &str) -> (Guarded, String) {
    let example = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../api/examples/storefront");
    let files = ["package.json", "start.js", "public", "src"].map(|name| example.join(name));
    let copy = dir.join("storefront");
    std::fs::create_dir(&copy).expect("a directory");
    assert!(Command::new("cp").arg("-R").args(files).arg(&copy).status().expect("cp runs").success());
    let libraries = tools::find("storefront/node_modules", &program()).expect("the test tools");
    std::os::unix::fs::symlink(libraries, copy.join("node_modules")).expect("a link");
    let node = tools::find("node", &program()).expect("the test tools");
    let variables = [("HOLDFAST_URL", api), ("PORT", "0"), ("STRIPE_SCRIPT", stripe_script)];
    let log = dir.join("storefront.log");
    let mut process = Guarded::start(&program(), &node, [copy.join("start.js")], &variables, &log).expect("it starts");
    let line = process.wait_for_line("The storefront is at ", WAIT).await.expect("it listens");
    (process, line.rsplit(' ').next().expect("an origin").to_string())
}

async fn assert_accessible(browser: &Browser) {
    assert_eq!(browser.violations().await, [""; 0], "{}", browser.path().await);
    assert_eq!(browser.run("return document.documentElement.scrollWidth <= 390").await, true);
}

async fn pay_with(browser: &Browser, card: &str) {
    browser.run(&format!("window.nextCard = '{card}'")).await;
    browser.click("form:not([inert]) button:enabled").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_example_sells_through_a_waiting_room_a_decline_and_3d_secure() {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let mut shop = Shop::with_nodes(dir, stripe, 1, &["--stripe-publishable-key", "pk_test_stand_in"]).await;
    let api = shop.deployment.cluster.urls()[0].clone();
    shop.add_payments(&["--public-url", &api]).await;
    let webhook = format!("{}/webhooks/stripe", shop.deployment.payments[0].url);
    shop.stripe.control("webhook", &[("url", &webhook)]).await;
    let card_form = provider(Some(&shop.stripe.url)).await;
    let (_example, origin) = serve_example(shop.dir.path(), &api, &format!("{card_form}/v3/")).await;
    let allow = ApiRequest::put("/api/operator/settings", json!({ "corsOrigins": [origin] }));
    shop.people.as_operator(allow).await.expect(200, "the origin").expect("it is allowed");

    let (client, seller) = (&shop.people.client, &shop.people.seller);
    let details = json!({
        "name": NAME, "venue": "Old Vic", "timeZone": "UTC", "startsAt": "2098-04-10T19:30", "currency": "USD",
        "questions": [
            { "label": "Company", "kind": "text", "required": true },
            { "label": "I accept the rules", "kind": "tick", "required": true },
            { "label": "Meal", "kind": "choice", "per": "ticket", "options": ["Fish", "Vegan"] },
        ],
    });
    let show =
        format!("/api/shows/{}", id_of(&post(client, seller, "/api/shows", Some(details)).await.expect("a show")));
    let early = json!({ "name": "Early bird", "price": 10, "limit": 1 });
    let category = json!({ "name": "Standing", "price": 18, "capacity": 20, "prices": [early] });
    post(client, seller, &format!("{show}/categories"), Some(category)).await.expect("a category");
    post(client, seller, &format!("{show}/publish"), None).await.expect("it is published");
    let discount = json!({ "name": "Friends", "percent": 50, "codes": ["FRIENDS"] });
    post(client, seller, "/api/organisers/me/discounts", Some(discount)).await.expect("a discount");
    set_sale_start(&api, seller, &show, 1).await;
    let room = ApiRequest::put(format!("{show}/room"), json!({ "mode": "anonymous" })).by(seller);
    client.send(room).await.expect("a response").expect(200, "a room").expect("it is set");

    let driver = Driver::start(shop.dir.path()).await;
    let browser = driver.open(&origin, Device { width: 390, ..PHONE }).await;
    browser.go("/").await;
    browser.press(NAME).await;
    browser.wait_for("You are in the waiting room").await;
    set_sale_start(&api, seller, &show, -1).await;
    browser.wait_for("$10.00 Early bird (1 left), then $18.00").await;
    for (code, result) in [("FOES", "This is not the code of a discount"), ("friends", "$5.00 instead of $10.00")] {
        browser.fill("Discount code", code).await;
        browser.press("Apply the code").await;
        browser.wait_for(result).await;
    }
    assert_accessible(&browser).await;
    browser.press("Lock tickets").await;
    browser.wait_for("Pay $14.00").await;
    let order = browser.path().await;
    let told = frame_is_there(&browser, &card_form).await;
    assert_eq!((&told["key"], &told["options"]["amount"]), (&json!("pk_test_stand_in"), &json!(1_400)));

    browser.fill("Email", "ada@example.com").await;
    browser.fill("Company", "Engines Ltd").await;
    browser.click("input[type=checkbox]").await;
    pay_with(&browser, "pm_card_chargeDeclined").await;
    browser.wait_for("declined").await;
    pay_with(&browser, "pm_card_authenticationRequired").await;
    pass_challenge(&browser).await;
    browser.wait_for("Your tickets").await;
    assert_eq!(browser.run("return location.origin").await, origin);
    assert!(browser.path().await.starts_with(&order) && browser.says(NAME).await);
    assert_accessible(&browser).await;

    let codes = browser.run("return [...document.querySelectorAll('img + code')].map(it => it.textContent)").await;
    assert_eq!(codes.as_array().map(Vec::len), Some(2), "{codes}");
    for code in codes.as_array().into_iter().flatten() {
        let verdict = client.send(ApiRequest::post("/api/tickets/verify", json!({ "token": code }))).await;
        assert_eq!(verdict.expect("a response").body["valid"], true);
    }
    browser.close().await;
}
