//! What the services do by default, in each stage of a shop.

use holdfast_cli::client::ApiRequest;
use serde_json::json;

use super::{Shop, until};
use crate::support::stand_in::StandIn;
use crate::support::{TestDir, holdfast_beside, text};

async fn shop() -> Shop {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    Shop::closed(dir, stripe).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_service_stops_its_default_sandbox_when_the_shop_gets_a_public_url() {
    let mut shop = shop().await;
    let nats = shop.deployment.broker.url();
    shop.deployment.add_service("payments", 1, &nats, &[]).await.expect("the service starts");
    shop.sold("pm_card_visa").await;
    let public = ApiRequest::put("/api/operator/settings", json!({ "publicUrl": "http://tickets.example" }));
    shop.people.as_operator(public).await.expect(200, "the change").expect("changed");
    until("the service stops", async || shop.log("--provider: needed") == 1).await;

    shop.deployment.add_service("payments", 1, &nats, &["--provider=sandbox".into()]).await.expect("it starts");
    shop.sold("pm_card_visa").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_service_with_a_public_url_or_a_key_needs_a_named_provider_or_mail_server() {
    let mut shop = shop().await;
    let (nats, api) = (shop.deployment.broker.url(), shop.deployment.cluster.urls().join(","));
    shop.deployment.add_service("payments", 0, &nats, &[]).await.expect("the key is registered");
    let [key, stripe_key] = ["payments.key", "stripe.key"].map(|name| shop.dir.path().join(name).display().to_string());
    for (service, flag, value, missing) in [
        ("payments", "--public-url", "https://tickets.example", "--provider: needed"),
        ("payments", "--stripe-key-file", stripe_key.as_str(), "--provider: needed"),
        ("notifications", "--public-url", "https://tickets.example", "--smtp: needed"),
    ] {
        let output = holdfast_beside(&[service, "--api", &api, "--nats", &nats, "--key", &key, flag, value]).await;
        assert_eq!(output.status.code(), Some(2), "{service} {flag}");
        assert!(text(&output.stderr).contains(missing), "{}", text(&output.stderr));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_live_key_of_the_service_requires_approved_sellers_before_the_first_charge() {
    let mut shop = shop().await;
    std::fs::write(shop.dir.path().join("stripe.key"), "sk_live_1").expect("written");
    shop.pay_with(&["--public-url", "https://tickets.example"]).await;
    let policy = || shop.people.as_operator(ApiRequest::get("/api/operator/show-policy"));
    until("sellers need an approval", async || policy().await.body["sellers"] == "approved").await;
    let ticket = json!({ "title": "Seat", "price": "20" });
    assert_eq!(shop.people.sell(ticket.clone()).await.status, 403);
    shop.people.rule(json!({ "sellers": "anybody" })).await;
    assert_eq!(shop.people.sell(ticket).await.status, 201);
}
