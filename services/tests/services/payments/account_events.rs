//! How often the service reads the account's events, and the charges that they name.

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::command::Service;
use holdfast_services::payments::Settings;
use holdfast_services::payments::account::{Account, AccountWatch};
use holdfast_testkit::clock;

use super::provider::Scripted;
use super::world::{World, usual};

/// Starts a service that watches the account, and returns a payment that it has captured.
async fn watched(world: &World, has_webhooks: bool) -> (Arc<Scripted>, Account, String) {
    let provider = Arc::new(Scripted { has_events: true, ..Scripted::default() });
    let (saga, _) = world.start_with(provider.clone(), Settings::default());
    let watch = AccountWatch { api: world.signed(Service::Payments), provider: provider.clone(), saga, has_webhooks };
    let (account, watching) = watch.start();
    tokio::spawn(watching);
    let (mut buyer, _, payment) = world.paid_with("tok_visa").await;
    buyer.settled(&payment, "captured").await;
    provider.take_count("given_back");
    (provider, account, payment)
}

#[tokio::test(start_paused = true)]
async fn without_webhooks_a_refund_is_found_in_half_a_minute_and_its_charge_is_read_once() {
    let world = World::new(usual()).await;
    let (provider, _account, payment) = watched(&world, false).await;
    provider.bank.give_back(&provider.bank.charges()[0].intent_id, Some(500)).unwrap();
    clock::advance(Duration::from_secs(30)).await;
    assert_eq!(world.payment(&payment).await["refundedMinor"], 500);
    assert!(provider.take_count("inspect") <= 3, "the check, the report, and the proof that nothing has changed");
    clock::advance(Duration::from_secs(30)).await;
    assert_eq!([provider.take_count("given_back"), provider.take_count("inspect")], [2, 0]);
}

#[tokio::test(start_paused = true)]
async fn with_webhooks_the_events_are_read_every_quarter_hour_and_sooner_after_an_outage_or_a_hint() {
    let world = World::new(usual()).await;
    let (provider, account, _) = watched(&world, true).await;
    let reads_in = async |seconds| {
        clock::advance(Duration::from_secs(seconds)).await;
        provider.take_count("given_back")
    };
    provider.set_down(true);
    assert_eq!([reads_in(800).await, reads_in(100).await], [0, 1]);
    provider.set_down(false);
    assert_eq!([reads_in(30).await, reads_in(30).await], [1, 0]);
    assert!(account.enqueue_events() && account.enqueue_events());
    assert_eq!([reads_in(0).await, reads_in(3).await], [0, 1], "hints share one read");
}
