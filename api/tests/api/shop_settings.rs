//! The settings that buyers see: how flags fill them, and when a node is a problem. The story "flags fill the settings
//! of the shop" has the ledger's rules.

use std::sync::Arc;
use std::time::Duration;

use holdfast_api::{App, Settings};
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Provider;
use holdfast_ledger::entities::ShopSetting::{PublishableKey, TermsUrl};
use holdfast_ledger::version::Versions;
use holdfast_raft::node::{Node, ProblemKind};
use holdfast_testkit::client::Client;
use holdfast_testkit::people::Person;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::{self, World, settings, with_flags};
use holdfast_testkit::{network, node};
use serde_json::json;
use tokio::time::sleep;

const PATH: &str = "/api/operator/settings";
const TERMS: &str = "https://tickets.example/terms";

/// Starts a server that fills and follows the settings, as a node does.
fn start(node: &Node, settings: Settings) -> App {
    let app = world::app(node, settings);
    tokio::spawn(app.clone().follow_shop());
    tokio::spawn(app.clone().fill_shop());
    app
}

/// Waits for longer than a difference may last, and returns the message about it.
async fn problem(node: &Node) -> Option<String> {
    sleep(Duration::from_secs(15)).await;
    node.problems().into_iter().find(|it| it.kind == ProblemKind::SettingsDiffer).map(|it| it.message)
}

#[tokio::test(start_paused = true)]
async fn a_flag_fills_its_setting_and_a_later_difference_is_a_problem() {
    let node = node::start(node::options(Versions::SHIPPED.max)).await;
    let flagged = start(&node, with_flags([(TermsUrl, TERMS)]));
    let world = World { node, sandbox: Default::default(), url: network::serve(flagged.clone()) };
    let mut operator = Person::operator(&world).await.client;
    assert_eq!(problem(&world.node).await, None);
    assert_eq!(world::app(&world.node, settings()).shop().terms_url.as_deref(), Some(TERMS), "at an added node");

    operator.put(PATH, json!({"termsUrl": null})).await.is(200);
    assert!(problem(&world.node).await.unwrap().contains("--terms-url"));
    assert_eq!(flagged.shop().terms_url.as_deref(), Some(TERMS), "the flag still applies on its node");
    operator.put(PATH, json!({"termsUrl": TERMS})).await.is(200);
    assert_eq!(problem(&world.node).await, None);
}

#[tokio::test(start_paused = true)]
async fn a_live_shop_without_a_live_card_form_is_a_problem() {
    let world = World::fresh().await;
    let other = start(&world.node, settings());
    let mut operator = Person::operator(&world).await.client;
    world.as_system(Command::SetDeployment { provider: Some(Provider::StripeLive), relays_events: None }).await;
    assert!(problem(&world.node).await.unwrap().contains("shows test cards"));
    operator.put(PATH, json!({"stripePublishableKey": "pk_test_1"})).await.is(200);
    assert!(problem(&world.node).await.unwrap().contains("in test mode"));
    operator.put(PATH, json!({"stripePublishableKey": "pk_live_1"})).await.is(200);
    assert_eq!(problem(&world.node).await, None);
    assert_eq!(other.shop().card_form.as_ref().map(|form| form.key()), Some("pk_live_1"));
    let flagged = world::app(&world.node, with_flags([(PublishableKey, "pk_live_2")]));
    assert_eq!(flagged.shop().card_form.as_ref().map(|form| form.key()), Some("pk_live_2"));
}

#[tokio::test(start_paused = true)]
async fn a_node_without_payments_rejects_a_card_and_completes_a_free_order() {
    let url = World::fresh().await.with(Settings { takes_payments: false, ..settings() });
    let mut buyer = Client::signed_up(&url).await;
    let paid = Show::standing(&url, 20, 9).await.order(&buyer, json!({"quantity": 1})).await.is(201).id();
    assert_eq!(buyer.pay(&paid, "tok_visa").await.is(409).code(), "payments_off");
    assert_eq!(buyer.get(&format!("/api/orders/{paid}")).await.is(200).body["status"], "created");

    let party = json!({"quantity": 1, "confirm": false});
    let free = Show::standing(&url, 0, 9).await.order(&buyer, party).await.is(201).id();
    assert_eq!(buyer.post("/api/payments", json!({"orderId": free})).await.is(200).body["status"], "complete");
}

#[tokio::test(start_paused = true)]
async fn invalid_settings_are_named_together_and_change_nothing() {
    let world = World::fresh().await;
    let mut operator = Person::operator(&world).await.client;
    let body = json!({
        "publicUrl": "https://tickets.example/shop", "stripePublishableKey": "sk_live_7", "termsUrl": TERMS,
        "corsOrigins": "https://shop.example",
    });
    let errors = operator.put(PATH, body).await.is(400).body["errors"].clone();
    let fields: Vec<_> = errors.as_array().unwrap().iter().map(|error| error["field"].clone()).collect();
    assert_eq!(fields, ["publicUrl", "stripePublishableKey", "corsOrigins"]);
    assert!(!errors.to_string().contains("sk_live"));
    assert_eq!(operator.get(PATH).await.is(200).body, json!({"corsOrigins": [], "nodeFlags": []}));
}

#[tokio::test(start_paused = true)]
async fn the_branding_has_the_publishable_key_that_applies_on_its_node() {
    let world = World::fresh().await;
    let mut operator = Person::operator(&world).await.client;
    assert_eq!(operator.get("/api/branding").await.is(200).body.get("stripePublishableKey"), None);
    operator.put(PATH, json!({"stripePublishableKey": "pk_test_1"})).await.is(200);
    let flagged = world.with(with_flags([(PublishableKey, "pk_test_2")]));
    for (url, key) in [(&world.url, "pk_test_1"), (&flagged, "pk_test_2")] {
        let branding = Client::anonymous(url).get("/api/branding").await.is(200).body;
        assert_eq!(branding["stripePublishableKey"], key);
        operator.put("/api/operator/branding", branding).await.is(200);
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_keeps_its_copy_of_the_settings_until_they_change() {
    let world = World::fresh().await;
    let app = start(&world.node, settings());
    let (first, mut operator) = (app.shop(), Person::operator(&world).await.client);
    sleep(Duration::from_secs(3)).await;
    assert!(Arc::ptr_eq(&first, &app.shop()));
    operator.put(PATH, json!({"corsOrigins": ["capacitor://localhost", "https://a.example"]})).await.is(200);
    sleep(Duration::from_secs(3)).await;
    assert_eq!(app.shop().cors_origins, ["capacitor://localhost", "https://a.example"]);
}
