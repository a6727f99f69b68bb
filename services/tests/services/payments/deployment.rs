//! Settings of one process do not decide for the cluster.

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::command::{Command, Service};
use holdfast_relay::outbox::{NodeOutbox, Outbox};
use holdfast_relay::publisher::acknowledge_alone;
use holdfast_services::payments::PaymentProgress;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::sandbox_server;
use holdfast_services::payments::stripe::Stripe;
use holdfast_testkit::until;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::stripe::serve;
use super::world::{World, usual};

#[tokio::test(start_paused = true)]
async fn the_sandbox_takes_no_payment_from_the_moment_the_cluster_has_stripe() {
    let (world, sandbox) = (World::new(usual()).await, Arc::new(Sandbox::default()));
    let saga = world.saga(sandbox.clone());
    let ((_, _, first), (_, _, second)) = (world.paid_with("tok_visa").await, world.paid_with("tok_visa").await);
    assert_eq!(saga.drive(first.parse().unwrap()).await, PaymentProgress::Done);
    let provider = Some(holdfast_ledger::entities::Provider::StripeTest);
    world.as_system(Command::SetDeployment { provider, relays_events: None }).await;
    assert_eq!(saga.drive(second.parse().unwrap()).await, PaymentProgress::Waits);
    assert!(saga.has_wrong_provider() && sandbox.charges().len() == 1);
}

#[tokio::test(start_paused = true)]
async fn the_last_instance_to_start_records_the_providers_rate_unless_it_is_excluded() {
    let (world, sandbox) = (World::new(usual()).await, Arc::new(Sandbox::default()));
    let url = serve(sandbox_server::routes(sandbox.clone())).await;
    let limited_to = |rate| world.saga(Arc::new(Stripe::new(&url, "sk_test_1").unwrap().at_most(rate)));
    let (first, second, excluded) = (limited_to(25), limited_to(50), world.saga(sandbox));
    for (saga, expected) in [(&first, 7), (&second, 15), (&first, 15), (&excluded, 15)] {
        let (_, _, payment) = world.paid_with("tok_visa").await;
        // Instances reuse a response for a second.
        sleep(Duration::from_millis(1_100)).await;
        saga.drive(payment.parse().unwrap()).await;
        let deployment: Value = world.signed(Service::Payments).get("/api/services/deployment").await.unwrap();
        assert_eq!(deployment["paymentsPerSecond"], expected);
    }
    assert!(excluded.has_wrong_provider());
}

#[tokio::test(start_paused = true)]
async fn a_leader_without_a_broker_keeps_the_events_of_a_cluster_with_one() {
    let world = World::new(usual()).await;
    let outbox = NodeOutbox::new(world.node.clone());
    outbox.record_broker().await.expect("recorded");
    tokio::spawn(acknowledge_alone(outbox.clone(), Duration::from_millis(1)));
    world.order().await;
    world.order().await;
    let stats = outbox.stats().await.expect("figures");
    assert!(stats.last > 0 && stats.acked == 0, "{stats:?}");

    let mut operator = world.operator().await;
    operator.send("PUT", "/api/operator/deployment", Some(json!({ "relaysEvents": false }))).await.is(200);
    until("it acknowledges without a broker", async || outbox.stats().await.expect("figures").acked >= stats.last)
        .await;
}
