//! The defaults that end with a shop's trial. The ledger's stories have the rules for the choice of sellers.

use std::time::Duration;

use holdfast_api::{Settings, Stage};
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Provider;
use holdfast_ledger::entities::ShopSetting::PublishableKey;
use holdfast_raft::node::ProblemKind;
use holdfast_testkit::client::Client;
use holdfast_testkit::network;
use holdfast_testkit::people::Person;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::{self, World, settings, with_flags};
use serde_json::json;
use tokio::time::sleep;

const SETTINGS: &str = "/api/operator/settings";
const POLICY: &str = "/api/operator/show-policy";

/// Starts a server that follows the shop's stage, as a node does, and returns its URL.
fn start(world: &World, settings: Settings) -> String {
    let app = world::app(&world.node, settings);
    tokio::spawn(app.clone().follow_shop());
    network::serve(app)
}

/// Returns the status of a payment with a test card, once the servers have followed the last change.
async fn pay(url: &str) -> u16 {
    sleep(Duration::from_secs(15)).await;
    let mut buyer = Client::signed_up(url).await;
    let order = Show::standing(url, 20, 9).await.order(&buyer, json!({"quantity": 1})).await.is(201).id();
    buyer.pay(&order, "tok_visa").await.status
}

async fn sellers(operator: &mut Client) -> serde_json::Value {
    sleep(Duration::from_secs(3)).await;
    operator.get(POLICY).await.is(200).body["sellers"].clone()
}

#[tokio::test(start_paused = true)]
async fn the_default_sandbox_takes_payments_only_while_the_shop_is_local() {
    let world = World::fresh().await;
    let mut operator = Person::operator(&world).await.client;
    let url = start(&world, Settings { has_default_sandbox: true, ..settings() });
    let has_problem = || world.node.problems().iter().any(|it| it.kind == ProblemKind::SettingsDiffer);
    assert_eq!((pay(&url).await, has_problem()), (201, false));
    for (setting, value) in [("publicUrl", "http://tickets.example"), ("stripePublishableKey", "pk_test_1")] {
        operator.put(SETTINGS, json!({ setting: value })).await.is(200);
        assert_eq!((pay(&url).await, has_problem()), (409, true), "{setting}");
        assert_eq!(pay(&world.url).await, 201, "a sandbox that is named stays");
        operator.put(SETTINGS, json!({ setting: null })).await.is(200);
        assert_eq!((pay(&url).await, has_problem()), (201, false), "{setting}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_beyond_loopback_has_no_default_sandbox_but_leaves_payments_to_a_service() {
    let world = World::fresh().await;
    let app =
        world::app(&world.node, Settings { has_default_sandbox: true, listens_beyond_loopback: true, ..settings() });
    assert_eq!((app.stage(), app.takes_payments()), (Stage::Test, false));
    world.as_system(Command::SetDeployment { provider: Some(Provider::StripeLive), relays_events: None }).await;
    assert_eq!((app.stage(), app.takes_payments()), (Stage::Live, true));
}

#[tokio::test(start_paused = true)]
async fn a_new_shop_requires_approved_sellers_once_it_is_live() {
    let world = World::fresh().await;
    let mut operator = Person::operator(&world).await.client;
    start(&world, settings());
    operator
        .put(SETTINGS, json!({"publicUrl": "http://tickets.example", "stripePublishableKey": "pk_test_1"}))
        .await
        .is(200);
    assert_eq!(sellers(&mut operator).await, "anybody");
    operator.put(SETTINGS, json!({"stripePublishableKey": "pk_live_1"})).await.is(200);
    assert_eq!(sellers(&mut operator).await, "approved");
}

#[tokio::test(start_paused = true)]
async fn an_operator_can_let_anybody_sell_before_the_shop_is_live() {
    let world = World::fresh().await;
    let mut operator = Person::operator(&world).await.client;
    operator.put(POLICY, json!({"sellers": "anybody"})).await.is(200);
    start(&world, with_flags([(PublishableKey, "pk_live_1")]));
    assert_eq!(sellers(&mut operator).await, "anybody");
}
