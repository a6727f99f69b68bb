//! The provider's own card form on the order's page, with a fake of its script.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use axum::Router;
use axum::extract::Query;
use axum::http::header;
use axum::response::Html;
use axum::routing::get;
use holdfast_api::server;
use serde_json::{Value, json};
use tokio::net::TcpListener;

use super::{Storefront, buy};
use crate::support::browser::{Browser, DARK, DESK, Driver};
use crate::support::shop::Shop;
use crate::support::stand_in::{StandIn, control};
use crate::support::{TestDir, WAIT};

/// The part of Stripe.js that the page uses: <https://docs.stripe.com/js/elements_object/create_without_intent>. `told` collects the messages of the page and the frame.
const SCRIPT: &str = r#"
const home = document.currentScript.src;
addEventListener("message", ({ data, origin }) => {
  if (data === "the frame is there") Object.assign(window.told, { frame: origin, frames: window.told.frames + 1 });
  else window.told.typed = data.typed;
});
window.Stripe = (key) => {
  window.told = { key, frames: 0 };
  return {
    elements(options) {
      // https://docs.stripe.com/changelog/endive/2026-09-30/remove-elements-deferred-intent-payment-method-types
      if (options.paymentMethodTypes) throw new Error("this release has no paymentMethodTypes");
      window.told.options = options;
      return {
        create: (kind) => ({
          on: (event, listener) => addEventListener(`stripe-${event}`, listener),
          mount(place) {
            window.told.kind = kind;
            place.append(Object.assign(document.createElement("iframe"), { title: "Card", src: new URL("/frame", home) }));
          },
        }),
        submit: async () => (window.refused ? { error: { message: "Your card number is incomplete." } } : {}),
      };
    },
    async createConfirmationToken({ elements }) {
      if (!elements) throw new Error("give the form");
      const { allowedPaymentMethodTypes: allowed, captureMethod: capture } = window.told.options;
      const form = new URLSearchParams({ type: "card", card: window.nextCard ?? "tok_visa", allowed, ...(capture && { capture }) });
      return { confirmationToken: await (await fetch(new URL(`/token?${form}`, home))).json() };
    },
  };
};
"#;
/// The provider's frame. It types what the test sends, and replies with its field's content.
const FRAME: &str = r#"<!doctype html><title>Card</title><input aria-label="Card number"><script>
const field = document.querySelector("input");
addEventListener("message", ({ data }) => {
  field.focus();
  if (!document.execCommand("insertText", false, data.type)) field.value += data.type;
  parent.postMessage({ typed: field.value }, "*");
});
parent.postMessage("the frame is there", "*");
</script>"#;

/// Starts the provider's site. Returns its origin. The double at `stripe_url` makes its confirmation tokens. Without
/// one, the token is the test card itself, which the sandbox takes.
pub(super) async fn provider(stripe_url: Option<&str>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let origin = format!("http://{}", listener.local_addr().expect("its address"));
    let script = get(|| async { ([(header::CONTENT_TYPE, "text/javascript")], SCRIPT) });
    let stripe_url = stripe_url.map(String::from);
    let token = get(move |Query(form): Query<BTreeMap<String, String>>| async move {
        let fields: Vec<_> = form.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        let token = match &stripe_url {
            Some(url) => control(url, "token", &fields).await,
            None => json!({ "id": form["card"] }),
        };
        ([(header::ACCESS_CONTROL_ALLOW_ORIGIN, "*")], token.to_string())
    });
    let routes =
        Router::new().route("/v3/", script).route("/token", token).route("/frame", get(|| async { Html(FRAME) }));
    tokio::spawn(server::serve(listener, routes, std::future::pending()));
    origin
}

/// Types into the card's field, and returns all that it has then.
async fn type_card(browser: &Browser, text: &str) -> String {
    let frame = "document.querySelector('#card iframe').contentWindow";
    browser.run(&format!("window.told.typed = null; {frame}.postMessage({{ type: '{text}' }}, '*')")).await;
    let started = Instant::now();
    loop {
        if let Some(typed) = browser.run("return window.told.typed").await.as_str() {
            return typed.to_string();
        }
        assert!(started.elapsed() < WAIT, "the frame answers");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// Opens a shop whose payments go through the provider's card form.
async fn shop_with_provider() -> (Storefront, String) {
    let origin = provider(None).await;
    let script = format!("{origin}/v3/");
    let flags = ["--payments", "beside", "--stripe-publishable-key", "pk_test_stand_in", "--stripe-script", &script];
    let shop = Storefront::open_with(1, &flags).await;
    (shop, origin)
}

/// Waits until the provider's frame is in the page, and returns the values that the page has passed to the provider.
pub(super) async fn frame_is_there(browser: &Browser, origin: &str) -> Value {
    let started = Instant::now();
    loop {
        let told = browser.run("return window.told ?? {}").await;
        if told["frame"] == origin {
            return told;
        }
        assert!(started.elapsed() < WAIT, "the frame is there: {told}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

/// Passes the challenge of the double, once the page has led there.
pub(super) async fn pass_challenge(browser: &Browser) {
    let bank = browser.wait_for_path(|path| path.starts_with("/bank/"), "the bank").await;
    browser.run(&format!("location.assign('{bank}/yes')")).await;
}

/// Returns the Content-Security-Policy of the page at this path.
async fn policy(browser: &Browser, path: &str) -> String {
    let script = format!("return fetch('{path}').then(answer => answer.headers.get('content-security-policy'))");
    browser.run(&script).await.as_str().expect("a policy").to_string()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_card_is_given_to_the_provider_and_its_token_to_us() {
    let (shop, origin) = shop_with_provider().await;
    let ticket = shop.ticket("Row E, seat 9", "28.50").await;
    let (browser, _) = shop.buyer(DESK).await;
    buy(&browser, &ticket).await;
    let order = browser.path().await;
    let told = frame_is_there(&browser, &origin).await;
    assert_eq!((told["key"].as_str(), told["kind"].as_str()), (Some("pk_test_stand_in"), Some("payment")));
    let options = &told["options"];
    assert_eq!((options["amount"].as_u64(), options["currency"].as_str()), (Some(2_850), Some("usd")));
    assert_eq!((&options["allowedPaymentMethodTypes"], options.get("captureMethod")), (&json!(["card"]), None));
    assert_eq!(options["appearance"]["theme"], "stripe");
    browser.pretend(DARK).await;
    browser.reload().await;
    assert_eq!(frame_is_there(&browser, &origin).await["options"]["appearance"]["theme"], "night");
    assert!(!browser.has("main input[type=radio]").await, "no test cards beside it");
    assert_eq!(browser.violations().await, [""; 0]);
    // No other page may load anything of the provider's.
    assert!(policy(&browser, &order).await.contains(&format!("frame-src {origin}")));
    for other in ["/", "/orders", "/account"] {
        assert!(!policy(&browser, other).await.contains(&origin), "{other}");
    }

    browser.run("dispatchEvent(new Event('stripe-loaderror'))").await;
    browser.wait_for("does not load").await;
    browser.run("window.refused = true").await;
    browser.css("#pay").await.click().await.expect("a click");
    browser.wait_for("Your card number is incomplete.").await;
    browser.run("window.refused = false").await;
    browser.css("#pay").await.click().await.expect("a click");
    browser.wait_for("The ticket is yours").await;
    assert!(!policy(&browser, &order).await.contains(&origin), "nothing is left to pay");
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_typed_card_outlives_tabs_more_time_and_a_decline() {
    let (shop, origin) = shop_with_provider().await;
    let shop = shop.with_full_browser();
    let ticket = shop.ticket("Row E, seat 10", "28.50").await;
    let (browser, _) = shop.buyer(DESK).await;
    buy(&browser, &ticket).await;
    frame_is_there(&browser, &origin).await;
    assert_eq!(type_card(&browser, "4242").await, "4242");
    browser.second_tab(DESK).await;
    browser.go("/orders").await;
    browser.first_tab().await;
    assert_eq!(type_card(&browser, "4").await, "42424");
    browser.press("I need more time").await;
    browser.wait_for("You have more time").await;
    assert_eq!(type_card(&browser, "2").await, "424242");
    browser.run("window.nextCard = 'tok_chargeDeclined'").await;
    browser.css("#pay").await.click().await.expect("a click");
    browser.wait_for("The payment was declined").await;
    assert_eq!(type_card(&browser, "4").await, "4242424");
    assert_eq!(browser.run("return window.told.frames").await, 1, "the frame was loaded again");
    // The next card is asked for another token.
    browser.run("window.nextCard = 'tok_visa'").await;
    browser.css("#pay").await.click().await.expect("a click");
    browser.wait_for("The ticket is yours").await;
    browser.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_card_that_needs_3d_secure_pays_with_a_confirmation_token() {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let origin = provider(Some(&stripe.url)).await;
    let flags = ["--stripe-publishable-key", "pk_test_stand_in", "--stripe-script", &format!("{origin}/v3/")];
    let mut shop = Shop::with_nodes(dir, stripe, 1, &flags).await;
    let site = shop.deployment.cluster.urls()[0].clone();
    shop.add_payments(&["--public-url", &site]).await;
    let webhook = format!("{}/webhooks/stripe", shop.deployment.payments[0].url);
    shop.stripe.control("webhook", &[("url", &webhook)]).await;

    let driver = Driver::start(shop.dir.path()).await;
    let browser = driver.open(&site, DESK).await;
    buy(&browser, &shop.people.ticket("Row E, seat 11").await).await;
    frame_is_there(&browser, &origin).await;
    browser.fill("Email", "ada@example.com").await;
    browser.run("window.nextCard = 'pm_card_threeDSecure2Required'").await;
    browser.css("#pay").await.click().await.expect("a click");
    pass_challenge(&browser).await;
    browser.wait_for("The ticket is yours").await;
    browser.close().await;
}
