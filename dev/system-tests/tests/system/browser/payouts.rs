//! A seller connects an account for payouts at the double of Stripe.

use serde_json::json;

use crate::support::TestDir;
use crate::support::browser::{Browser, DESK, Driver};
use crate::support::people::PASSWORD;
use crate::support::shop::Shop;
use crate::support::stand_in::StandIn;

async fn connect(browser: &Browser, country: &str, then: &str) {
    browser.fill("Your country", country).await;
    browser.click("#connect").await;
    browser.wait_for(then).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_seller_reads_why_an_account_is_rejected_and_corrects_it() {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let mut shop = Shop::with_nodes(dir, stripe, 1, &[]).await;
    let site = shop.deployment.cluster.urls()[0].clone();
    shop.add_payments(&["--public-url", &site]).await;
    // An account belongs to a provider, which the ledger knows at the latest after a sale.
    let sale = shop.people.lock_one().await;
    sale.pay("pm_card_visa").await.expect("a response");
    sale.until("complete").await;
    shop.people.payout_policy(json!({ "enabled": true })).await;

    let driver = Driver::start(shop.dir.path()).await;
    let browser = driver.open(&site, DESK).await;
    browser.go("/sell/payouts").await;
    browser.fill("Email", &shop.people.seller.email).await;
    browser.fill("Password", &format!("{PASSWORD}\n")).await;
    for (country, error) in [("zz", "Use the two letters of a country"), ("BR", "pay you by hand")] {
        connect(&browser, country, error).await;
        assert!(browser.has(&format!("#country[aria-invalid][value={country}]")).await, "{country}");
    }
    assert_eq!(browser.violations().await, [""; 0]);
    shop.stripe.control("fault", &[("endpoint", "create_account"), ("status", "400"), ("code", "email_invalid")]).await;
    connect(&browser, "DE", "gave no link: email_invalid").await;

    connect(&browser, "DE", "Continue there").await;
    let link = browser.run("return document.getElementById('onboarding').href").await;
    shop.stripe.control("onboard", &[("url", link.as_str().expect("a link"))]).await;
    browser.go("/sell/payouts?returned=true").await;
    browser.wait_for("What is due is transferred").await;
    connect(&browser, "BR", "pay you by hand").await;
    assert!(browser.says("What is due is transferred").await, "a rejected account replaces none");

    shop.stripe.control("restrict", &[]).await;
    browser.go("/sell/payouts?returned=true").await;
    browser.wait_for("needs more details").await;
    browser.close().await;
}
