//! Tests of failed captures and refunds, and of other faults. The ledger records each, and the payment continues when
//! it can.

use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::entities;
use holdfast_ledger::version::{FIRST, Feature, Version};
use holdfast_services::client::{Api, InProcess, Signed, Unreachable};
use holdfast_services::payments::PaymentProgress;
use holdfast_services::payments::account::AccountWatch;
use holdfast_services::payments::captures::FailedCaptures;
use holdfast_services::payments::provider::{Dispute, PaymentProvider, ProviderError, Refund};
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_testkit::clock;
use serde_json::{Value, json};

use super::provider::Scripted;
use super::world::{World, key, usual};

/// The last version at which the refund of a whole order has no id.
const WHOLE_ORDERS: Version = Feature::RefundRecords.since() - 1;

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
async fn a_failed_refund_is_reported_and_repeated_under_a_new_key() {
    let world = World::at_version(usual(), WHOLE_ORDERS).await;
    let provider = Arc::new(Scripted::default());
    world.start(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    buyer.settled(&payment, "captured").await;
    let refund = Command::RequestRefund { order: order.parse().unwrap() };

    provider.refunds(Ok(Refund::Pending));
    world.as_system(refund.clone()).await;
    world.payment_until(&payment, |payment| payment["refund"] == "pending").await;
    assert_eq!(buyer.get(&format!("/api/payments/{payment}")).await["refund"], "pending");
    provider.refunds(Ok(Refund::Failed("expired_card".into())));
    let failed = world.payment_until(&payment, |payment| payment["refund"] == "failed").await;
    assert_eq!((&failed["refundFailure"], &failed["next"]), (&json!("expired_card"), &Value::Null));
    assert_eq!(buyer.order_status(&order).await, "complete");

    provider.refunds(Err(ProviderError::Refused("charge_disputed".into())));
    world.as_system(refund.clone()).await;
    world.payment_until(&payment, |payment| payment["refundFailure"] == "charge_disputed").await;
    provider.refunds(Ok(Refund::Arrived));
    world.as_system(refund).await;
    buyer.settled(&payment, "refunded").await;
    assert_eq!(buyer.order_status(&order).await, "refunded");
    let steps: Vec<String> =
        provider.refund_keys().iter().filter_map(|key| key.split(':').nth(2)).map(str::to_string).collect();
    let later: Vec<&String> = steps.iter().filter(|step| *step != "refund").collect();
    assert_eq!(later, ["refund-1", "refund-2"], "what is refused for good is asked for once: {steps:?}");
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

/// The provider does not refund the rest of a charge that was disputed in part.
#[tokio::test(start_paused = true)]
async fn a_part_stays_refunded_when_the_rest_is_refused() {
    let world = World::at_version(usual(), WHOLE_ORDERS).await;
    let provider = Arc::new(Scripted::default());
    world.start(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    buyer.settled(&payment, "captured").await;
    let id = payment.parse().unwrap();
    world.as_system(Command::RecordExternalRefund { payment: id, amount_refunded_minor: 500 }).await;
    provider.refunds(Err(ProviderError::Refused("charge_disputed".into())));
    world.as_system(Command::RequestRefund { order: order.parse().unwrap() }).await;
    let is_kept = |payment: &Value| payment["refundFailure"] == "charge_disputed" && payment["refundedMinor"] == 500;
    world.payment_until(&payment, is_kept).await;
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

/// The routes of a node in a cluster at version 1: it accepts no reports of refunds that fail.
struct First(InProcess<Router, Body>);

impl Api for First {
    fn call(&self, request: http::Request<Bytes>) -> BoxFuture<'_, Result<http::Response<Bytes>, Unreachable>> {
        let path = request.uri().path().to_string();
        for step in ["refund-pending", "refund-failed", "refunded-outside", "dispute", "fault", "retry-capture"] {
            assert!(!path.ends_with(step), "{path} is not known yet");
        }
        async move {
            let response = self.0.call(request).await?;
            let version = |version| format!("\"clusterVersion\":{version}");
            let older = |body: Bytes| {
                String::from_utf8(body.to_vec()).unwrap().replace(&version(WHOLE_ORDERS), &version(FIRST))
            };
            Ok(response.map(|body| Bytes::from(older(body))))
        }
        .boxed()
    }
}

#[tokio::test(start_paused = true)]
async fn in_a_cluster_at_version_1_a_failed_refund_stays_open() {
    let world = World::at_version(usual(), WHOLE_ORDERS).await;
    let provider = Arc::new(Scripted::default());
    let api = Signed::new(Arc::new(First(world.api())), key(Service::Payments), "holdfast", clock::wall());
    let saga = world.saga_by(api, provider.clone());
    let (_, order, payment) = world.paid_with("tok_visa").await;
    let id = payment.parse().unwrap();
    assert_eq!(saga.drive(id).await, PaymentProgress::Done);
    world.as_system(Command::RequestRefund { order: order.parse().unwrap() }).await;
    provider.refunds(Ok(Refund::Failed("expired_card".into())));
    assert_eq!(saga.drive(id).await, PaymentProgress::Fault("a refund failed: expired_card".into()));
    assert_eq!(provider.refund_keys().len(), 1, "it is asked for again after a pause, not in a loop");
    assert_eq!(world.payment(&payment).await["next"], "refund");
}
