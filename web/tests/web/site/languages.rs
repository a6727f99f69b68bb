//! How a page's language is chosen, and who remembers it.

use holdfast_testkit::client::Client;
use holdfast_testkit::network::{self, SHARED_URL};
use holdfast_testkit::shows::{Show, rejected};
use serde_json::{Value, json};

use crate::browser::{Browser, Page};

pub async fn turn_on(languages: Value) {
    Client::operator().await.put("/api/operator/branding", json!({ "languages": languages })).await.is(200);
    holdfast_testkit::clock::advance(std::time::Duration::from_secs(2)).await;
}

async fn accepting(browser: &Browser, languages: &str) -> Page {
    browser.send(network::HTTP.get(format!("{SHARED_URL}/?q=x")).header("accept-language", languages)).await.is(200)
}

#[tokio::test(start_paused = true)]
async fn the_link_overrides_the_browser_which_overrides_the_default() {
    let (browser, _) = Browser::signed_up().await;
    accepting(&browser, "de").await.has("<html lang=\"en-GB\"").has_not("lang=de");
    turn_on(json!(["DE", "en"])).await;
    let cases = [
        ("es", "de"),
        ("", "de"),
        ("es, en;q=0.5", "en-GB"),
        ("en;q=0.1, de-AT", "de"),
        ("en-US", "en-US"),
        ("en;q=0", "de"),
    ];
    for (accepted, lang) in cases {
        assert_eq!(accepting(&browser, accepted).await.after("<html lang=\""), lang, "{accepted}");
    }
    let english = accepting(&browser, "en").await.has("href=\"/?q=x&#38;lang=de\"");
    assert_eq!(browser.get("/?q=x&lang=de").await.is(303).location, "/?q=x");
    assert_eq!(browser.get("/?lang=de&q=x").await.is(303).location, "/?q=x");
    assert_eq!(browser.get("//elsewhere.example/?lang=de").await.location.matches("//").count(), 0);
    let german = accepting(&browser, "en").await.has("Nichts gefunden");
    assert!(german.headers.get_all("vary").iter().any(|it| it == "accept-language, cookie"));
    for (page, text) in [(english, "Copied"), (german, "Kopiert")] {
        Browser::new().get(&page.after("<script type=\"module\" src=\"")).await.is(200).has(text);
    }
    browser.get("/sell").await.is(200).has("<html lang=\"en-GB\"").has("My tickets");
    let unknown = Client::operator().await.put("/api/operator/branding", json!({ "languages": ["fr"] })).await;
    rejected(&unknown, 400, "invalid", Some("languages"));
}

#[tokio::test(start_paused = true)]
async fn an_order_keeps_its_buyers_language_and_a_receipt_its_organisers() {
    turn_on(json!(["de", "es", "en"])).await;
    let (mut show, buyer) = (Show::standing(SHARED_URL, 20, 9).await, Browser::new());
    show.organiser.put("/api/organisers/me", json!({ "name": "Bühne" })).await.is(200);
    let page = format!("/shows/{}", show.id);
    let buy = async |language: &str| {
        let order = buyer.hold(&page, "best").await;
        buyer.get(&format!("{order}?lang={language}")).await.is(303);
        buyer
            .submit(&order, &format!("{order}/pay"), &[("token", "tok_visa"), ("email", "ana@example.org")])
            .await
            .is(303);
        order
    };
    let first = buy("es").await;
    show.organiser.put("/api/organisers/me", json!({ "language": "es" })).await.is(200);
    let second = buy("en").await;
    turn_on(json!(["en"])).await;
    for (order, language, receipt) in [(first, "es", "Beleg A-000001"), (second, "en", "Recibo A-000002")] {
        buyer.get(&format!("/api{order}")).await.has(&format!("\"language\":\"{language}\""));
        buyer.get(&format!("{order}/receipts")).await.has(receipt).has("40,00\u{a0}$").has("Save as PDF");
    }
    let german = Client::new().await.with("content-language", "de");
    assert!(show.order(&german, json!({ "quantity": 1 })).await.is(201).body["language"].is_null(), "it is turned off");
}
