//! The payment provider is one decision for the whole cluster.

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::cluster::Cluster;
use serde_json::json;

use super::{Shop, metric, until};
use crate::support::TestDir;
use crate::support::people::People;
use crate::support::plan;
use crate::support::stand_in::StandIn;

async fn provider(shop: &Shop) -> serde_json::Value {
    shop.people.as_operator(ApiRequest::get("/api/operator/deployment")).await.body["provider"].clone()
}

/// The leader has the sandbox in its process, as a node without `--nats` has. So has a second service.
#[tokio::test(flavor = "multi_thread")]
async fn the_sandbox_completes_no_order_of_a_cluster_with_stripe() {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let mut shop = Shop::with_node_flags(dir, stripe, &["--payments", "beside"]).await;
    shop.pay_with(&["--public-url", "https://tickets.example"]).await;
    until("Stripe is recorded", async || provider(&shop).await == "stripe_test").await;
    shop.deployment.payments[0].stop();
    let nats = shop.deployment.broker.url();
    shop.deployment
        .add_service("payments", 1, &nats, &["--provider=sandbox".into()])
        .await
        .expect("the service starts");
    let wrong = async || metric(&shop.deployment.payments[1], "holdfast_payments_wrong_provider", &[]).await;
    until("the service reports it", async || wrong().await == 1.0).await;

    let locked = shop.lock("20", "USD").await;
    locked.pay("pm_card_visa");
    let log = || std::fs::read_to_string(&shop.deployment.cluster.members[0].log).unwrap_or_default();
    until("the node reports it", async || log().contains("so it takes no payments")).await;
    locked.until("awaiting:payment").await;
    shop.deployment.payments[0].restart().await.expect("it starts");
    locked.settled("captured").await;
    assert_eq!(shop.charges(&locked.order).await, [("succeeded".to_string(), "20.00 USD".to_string())]);

    // The relay is recorded a moment after the start, which a fast machine may not have reached.
    let read = || shop.people.as_operator(ApiRequest::get("/api/operator/deployment"));
    until("the relay is recorded", async || read().await.body["relaysEvents"] == true).await;
    shop.deployment.payments[0].stop();
    let back = ApiRequest::put("/api/operator/deployment", json!({ "provider": "sandbox" }));
    let deployment = shop.people.as_operator(back).await.expect(200, "the change").expect("changed");
    assert_eq!((&deployment["provider"], &deployment["relaysEvents"]), (&json!("sandbox"), &json!(true)));
    let play = shop.sold("pm_card_visa").await;
    assert_eq!(shop.charges(&play.order).await, []);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_test_key_completes_no_order_of_a_live_cluster() {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let mut shop = Shop::closed(dir, stripe).await;
    for key in ["sk_live_1", "sk_test_1"] {
        shop.use_key(key).await;
        shop.pay_with(&["--public-url", "https://tickets.example"]).await;
    }
    shop.deployment.payments[1].stop();
    shop.sold("aRealCard").await;
    assert_eq!(provider(&shop).await, "stripe_live");
    shop.deployment.payments[1].restart().await.expect("it starts");
    let wrong = async || metric(&shop.deployment.payments[1], "holdfast_payments_wrong_provider", &[]).await;
    until("the service reports it", async || wrong().await == 1.0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_token_that_stripe_does_not_know_is_declined() {
    let shop = Shop::open().await;
    for token in ["pm_missing", "tok_missing"] {
        let (locked, reply) = shop.buy(token).await;
        assert_eq!((reply.status, &reply.body["attemptsLeft"]), (402, &json!(2)), "{reply:?}");
        assert_eq!(locked.pay("pm_card_visa").await.expect("a response").status, 201);
    }
    assert_eq!(shop.troubled().await, [""; 0]);
    assert_eq!(metric(&shop.deployment.payments[0], "holdfast_payments_unknown_tokens_total", &[]).await, 2.0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_with_the_sandbox_completes_no_order_once_payments_are_elsewhere() {
    let dir = TestDir::new();
    let mut cluster = Cluster::start(plan(dir.path(), 1)).await.expect("the cluster forms");
    let people = People::sign_up(&cluster).await;
    let join = ["--join", &cluster.members[0].operator.to_string(), "--learner", "--payments", "elsewhere"];
    let other = cluster.grow(join.map(str::to_string).to_vec()).expect("it starts");
    let deployment = async || people.as_operator(ApiRequest::get("/api/operator/deployment")).await.body;
    until("its statement is recorded", async || deployment().await["paymentsElsewhere"] == true).await;
    cluster.kill(other);
    // The leader's service has not read the deployment before this start.
    cluster.kill(0);
    cluster.restart(0).expect("it starts");

    let locked = people.lock_one().await;
    locked.pay("tok_visa");
    locked.until("awaiting:payment").await;
    let log = || std::fs::read_to_string(&cluster.members[0].log).unwrap_or_default();
    until("the leader reports it", async || log().contains("payments are taken elsewhere")).await;
    assert_eq!(cluster.charges().await.expect("the sandbox's charges").len(), 0);
    assert_eq!(locked.shown().await["status"], "awaiting:payment");

    let back = ApiRequest::put("/api/operator/deployment", json!({ "provider": "sandbox" }));
    assert_eq!(people.as_operator(back).await.body["paymentsElsewhere"], false);
    locked.until("complete").await;
}
