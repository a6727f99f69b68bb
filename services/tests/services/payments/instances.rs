//! How instances of the service share the payments and the provider's rate limit, and one within a node.

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::command::{Command, Service};
use holdfast_services::payments::Settings;
use holdfast_services::payments::sandbox::Sandbox;
use serde_json::Value;
use tokio::time::sleep;

use super::provider::Scripted;
use super::world::{World, usual};

async fn pass(seconds: u64) {
    sleep(Duration::from_secs(seconds)).await;
}

/// Starts two instances that have learnt their positions, each with its own client of one provider.
async fn two_instances(world: &World, has_standbys: bool) -> [Arc<Scripted>; 2] {
    let bank = Arc::new(Sandbox::default());
    let providers = [(); 2].map(|()| Arc::new(Scripted { bank: bank.clone(), has_standbys, ..Scripted::default() }));
    for provider in &providers {
        world.start_with(provider.clone(), Settings::default());
    }
    pass(3).await;
    providers
}

#[tokio::test(start_paused = true)]
async fn an_instance_takes_up_the_payments_that_another_has_neglected_for_ten_seconds() {
    let world = World::new(usual()).await;
    let [working, cut_off] = two_instances(&world, false).await;
    cut_off.set_down(true);
    for _ in 0..8 {
        world.paid_with("tok_visa").await;
    }
    pass(2).await;
    let own = working.take_count("create_intent");
    pass(5).await;
    assert_eq!(working.take_count("create_intent"), 0);
    pass(5).await;
    assert_eq!(own + working.take_count("create_intent"), 8);
}

#[tokio::test(start_paused = true)]
async fn a_standby_takes_up_no_payment() {
    let world = World::new(usual()).await;
    let providers = two_instances(&world, true).await;
    providers.iter().for_each(|provider| provider.set_down(true));
    world.paid_with("tok_visa").await;
    pass(13).await;
    assert_eq!(providers.iter().filter(|provider| provider.take_count("create_intent") > 0).count(), 1);
}

#[tokio::test(start_paused = true)]
async fn the_clusters_rate_follows_the_provider_while_payments_are_in_flight() {
    // Only an instance with all limits to itself corrects a rate that another one has recorded.
    for (has_standbys, after_another) in [(false, 30), (true, 20)] {
        let (world, provider) = (World::new(usual()).await, Arc::new(Scripted { has_standbys, ..Scripted::default() }));
        provider.set_rate(20);
        world.start_with(provider.clone(), Settings::default());
        let recorded_at = async |rate| {
            provider.set_rate(rate);
            pass(5).await;
            let deployment: Value = world.signed(Service::Payments).get("/api/services/deployment").await.unwrap();
            deployment["paymentsPerSecond"].as_u64().unwrap()
        };
        assert_eq!([recorded_at(20).await, recorded_at(10).await], [20, 20]);
        world.paid_with("tok_slow_60000").await;
        assert_eq!([recorded_at(10).await, recorded_at(20).await], [10, 20]);
        pass(3).await;
        world.as_system(Command::RecordProviderRate { payments_per_s: 30 }).await;
        assert_eq!(recorded_at(20).await, after_another);
    }
}

#[tokio::test(start_paused = true)]
async fn an_instance_within_a_node_is_silent_until_it_is_notified_and_yields_to_a_service() {
    let (world, sandbox) = (World::new(usual()).await, Arc::new(Sandbox::default()));
    let settings = Settings { sweep_interval: None, is_within_node: true, ..Settings::default() };
    let (saga, link) = world.start_with(sandbox.clone(), settings);
    pass(1).await;
    assert!(link.take_count("/deployment") + link.take_count("state=open") > 0);
    let (mut buyer, _, payment) = world.paid_with("tok_visa").await;
    pass(5).await;
    assert_eq!(link.take_count("/"), 0);
    saga.notify();
    buyer.settled(&payment, "captured").await;

    world.as_system(Command::RecordPaymentsElsewhere).await;
    let (mut buyer, _, payment) = world.paid_with("tok_visa").await;
    pass(2).await;
    saga.notify();
    pass(1).await;
    assert!(saga.has_wrong_provider() && sandbox.charges().len() == 1);
    world.start(sandbox);
    buyer.settled(&payment, "captured").await;
}

#[tokio::test(start_paused = true)]
async fn an_instance_with_the_wrong_provider_takes_no_share_of_the_payments() {
    let world = World::new(usual()).await;
    let provider = Some(holdfast_ledger::entities::Provider::StripeTest);
    world.as_system(Command::SetDeployment { provider, relays_events: None }).await;
    let (_, link) = world.start_with(Arc::new(Sandbox::default()), Settings::default());
    pass(3).await;
    assert!(link.take_count("/instances") <= 1, "it reports only until it knows the cluster's provider");
}
