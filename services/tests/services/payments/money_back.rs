//! Tests of failed captures and refunds, and of other faults. The ledger records each, and the payment continues when
//! it can.

use std::sync::Arc;

use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::entities;
use holdfast_services::payments::account::AccountWatch;
use holdfast_services::payments::captures::FailedCaptures;
use holdfast_services::payments::provider::{Dispute, PaymentProvider, ProviderError};
use holdfast_services::payments::sandbox::Sandbox;
use serde_json::{Value, json};

use super::provider::Scripted;
use super::world::{World, usual};

#[tokio::test(start_paused = true)]
async fn a_failed_capture_is_tried_again_under_a_new_key() {
    let world = World::new(usual()).await;
    let bank = Arc::new(Sandbox::default());
    let saga = world.start(bank.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_captureFails").await;
    assert_eq!(buyer.settled(&payment, "capture_failed").await["failure"], "capture_failed");
    assert_eq!(buyer.order_status(&order).await, "complete", "the buyer has the ticket");
    let api = world.signed(Service::Payments);
    let troubled: Vec<Value> = api.get("/api/services/payments?state=troubled").await.unwrap();
    assert_eq!(troubled.iter().map(|row| &row["id"]).collect::<Vec<_>>(), [&json!(payment)]);
    // The provider treats the same key as the same request, and rejects it again.
    tokio::spawn(FailedCaptures { api, provider: bank.clone(), saga }.run());
    buyer.settled(&payment, "captured").await;
    assert_eq!((world.payment(&payment).await["tries"].as_u64(), bank.charges()[0].captures), (Some(1), 1));
}

#[tokio::test(start_paused = true)]
async fn an_authorisation_that_ended_before_the_capture_cancels_the_order() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Sandbox::default());
    world.start(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_captureFails").await;
    buyer.settled(&payment, "capture_failed").await;
    provider.void("", &provider.charges()[0].intent_id).await.unwrap();
    world.as_system(Command::RetryCapture { payment: payment.parse().unwrap() }).await;
    buyer.settled(&payment, "voided").await;
    assert_eq!(buyer.order_status(&order).await, "cancelled");
}

#[tokio::test(start_paused = true)]
async fn our_own_faults_are_recorded_once_and_payments_resume() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Scripted::default());
    provider.refuses(Some(ProviderError::Fault("url_invalid (return_url)".into())));
    world.start(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    let seen = world.payment_until(&payment, |payment| payment["fault"].is_string()).await;
    assert_eq!(seen["fault"], "url_invalid (return_url)");
    let asked = provider.confirmations();
    while provider.confirmations() < asked + 3 {
        tokio::time::sleep(std::time::Duration::from_millis(20)).await;
    }
    assert_eq!(world.payment(&payment).await["version"], seen["version"], "it is recorded once");
    assert_eq!(buyer.order_status(&order).await, "awaiting:payment", "the buyer keeps the ticket");
    provider.refuses(None);
    buyer.settled(&payment, "captured").await;
    assert_eq!(world.payment(&payment).await["fault"], Value::Null);
}

#[tokio::test(start_paused = true)]
async fn money_given_back_at_the_bank_reaches_the_order() {
    let world = World::new(usual()).await;
    let bank = Arc::new(Sandbox::default());
    let saga = world.start(bank.clone());
    let watch =
        AccountWatch { api: world.signed(Service::Payments), provider: bank.clone(), saga, has_webhooks: false };
    let (account, watching) = watch.start();
    tokio::spawn(watching);
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    buyer.settled(&payment, "captured").await;
    let intent = bank.charges()[0].intent_id.clone();
    for (part_minor, status) in [(Some(500), "complete"), (None, "refunded")] {
        bank.give_back(&intent, part_minor).unwrap();
        assert!(account.enqueue(intent.clone()));
        let given_back = part_minor.unwrap_or(2_000);
        world.payment_until(&payment, |payment| payment["refundedMinor"] == given_back).await;
        assert_eq!(buyer.order_status(&order).await, status);
    }
    assert_eq!(buyer.send("GET", &format!("/api/orders/{order}/tickets"), None).await.status, 409);
}

/// No webhook comes, and this provider has no events: the service was down for more than a day.
#[tokio::test(start_paused = true)]
async fn open_disputes_are_looked_at_when_the_service_starts() {
    let world = World::new(usual()).await;
    let bank = Arc::new(Sandbox::default());
    let saga = world.start(bank.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    buyer.settled(&payment, "captured").await;
    let opened = entities::Dispute::Opened;
    world.as_system(Command::RecordDispute { payment: payment.parse().unwrap(), status: opened }).await;
    let lost = Dispute { status: DisputeStatus::Lost, amount_minor: 2_000 };
    bank.dispute(&bank.charges()[0].intent_id, lost).unwrap();
    let watch = AccountWatch { api: world.signed(Service::Payments), provider: bank, saga, has_webhooks: false };
    let (_account, watching) = watch.start();
    tokio::spawn(watching);
    world.payment_until(&payment, |payment| payment["dispute"] == "lost").await;
    assert_eq!(buyer.order_status(&order).await, "refunded");
}
