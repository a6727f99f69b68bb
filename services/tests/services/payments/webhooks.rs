//! Webhooks are hints: they are verified and deduplicated, and their content is never trusted.

use std::sync::Arc;

use axum::Router;
use holdfast_ledger::command::Service;
use holdfast_services::client::{Api, InProcess};
use holdfast_services::payments::account::AccountWatch;
use holdfast_services::payments::provider::{ChargeStatus, PaymentProvider};
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::webhook::{TOLERANCE_S, Webhooks, sign};
use holdfast_testkit::{clock, until};
use serde_json::{Value, json};

use super::world::{World, usual};

const SECRET: &[u8] = b"whsec_test";

struct Endpoint(InProcess<Router, axum::body::Body>);

impl Endpoint {
    async fn post(&self, body: &str, signature: &str) -> (u16, String) {
        let request = http::Request::post("/webhooks/stripe").header("stripe-signature", signature);
        let response = self.0.call(request.body(body.to_string().into()).unwrap()).await.unwrap();
        let said: Value = serde_json::from_slice(response.body()).unwrap();
        (response.status().as_u16(), said["result"].as_str().unwrap_or_default().to_string())
    }

    /// Posts an event with a valid, current signature.
    async fn tell(&self, id: &str, event_type: &str, payment: &str) -> (u16, String) {
        let body = event(id, event_type, payment);
        self.post(&body, &sign(SECRET, body.as_bytes(), now_s())).await
    }
}

fn now_s() -> u64 {
    clock::now_s()
}

fn event(id: &str, event_type: &str, payment: &str) -> String {
    json!({ "id": id, "type": event_type, "data": { "object": { "id": "pi_1", "metadata": { "payment": payment } } } })
        .to_string()
}

#[tokio::test(start_paused = true)]
async fn a_repeated_webhook_has_no_effect() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Sandbox::default());
    // Nobody sweeps: only webhooks point at the payment.
    let saga = world.saga(provider.clone());
    let endpoint = Endpoint(InProcess::new(Webhooks::new(saga, None, SECRET, clock::wall()).routes()));
    let (mut buyer, _, payment) = world.paid_with("tok_visa").await;
    // The webhooks are out of order: the end of the charge comes before its beginning.
    let told = endpoint.tell("evt_3", "payment_intent.succeeded", &payment).await;
    assert_eq!(told, (200, "taken".into()));
    buyer.settled(&payment, "captured").await;
    let steps = provider.charges()[0].requests;
    assert_eq!(endpoint.tell("evt_3", "payment_intent.succeeded", &payment).await, (200, "seen before".into()));
    for (id, late) in [("evt_1", "payment_intent.created"), ("evt_2", "payment_intent.amount_capturable_updated")] {
        assert_eq!(endpoint.tell(id, late, &payment).await, (200, "taken".into()));
    }
    assert_eq!(provider.charges()[0].requests, steps, "nothing more is asked of the bank");
    assert_eq!((provider.charges()[0].standing, provider.charges()[0].captures), (ChargeStatus::Captured, 1));
}

#[tokio::test(start_paused = true)]
async fn a_webhook_that_says_more_than_is_true_changes_nothing() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Sandbox::default());
    let saga = world.saga(provider.clone());
    let endpoint = Endpoint(InProcess::new(Webhooks::new(saga, None, SECRET, clock::wall()).routes()));
    let (mut buyer, order, payment) = world.paid_with("tok_3dsNever").await;
    assert_eq!(endpoint.tell("evt_1", "payment_intent.succeeded", &payment).await, (200, "taken".into()));
    // The webhook is acknowledged before the charge is fetched.
    let waits = async || provider.charges().first().is_some_and(|charge| charge.standing == ChargeStatus::Waits);
    until("the issuer asks the buyer", waits).await;
    assert_eq!(buyer.order_status(&order).await, "awaiting:payment");
    let (unknown, none) = ("0000000000000fff00000000", "");
    let told = endpoint.tell("evt_2", "payment_intent.succeeded", unknown).await;
    assert_eq!(told, (200, "taken".into()), "it is answered before anybody looks");
    assert_eq!(endpoint.tell("evt_3", "charge.updated", none).await, (200, "not about a payment of ours".into()));
}

/// Nobody retries the capture here, so only the webhook reveals that the provider has released the authorisation.
#[tokio::test(start_paused = true)]
async fn an_authorisation_that_ends_after_a_failed_capture_cancels_the_order() {
    let world = World::new(usual()).await;
    let bank = Arc::new(Sandbox::default());
    let saga = world.start(bank.clone());
    let watch = AccountWatch {
        api: world.signed(Service::Payments),
        provider: bank.clone(),
        saga: saga.clone(),
        has_webhooks: false,
    };
    let (account, watching) = watch.start();
    tokio::spawn(watching);
    let endpoint = Endpoint(InProcess::new(Webhooks::new(saga, Some(account), SECRET, clock::wall()).routes()));
    let (mut buyer, order, payment) = world.paid_with("tok_captureFails").await;
    buyer.settled(&payment, "capture_failed").await;
    let intent_id = bank.charges()[0].intent_id.clone();
    bank.void("", &intent_id).await.unwrap();
    let body = event("evt_1", "payment_intent.canceled", &payment).replace("pi_1", &intent_id);
    assert_eq!(endpoint.post(&body, &sign(SECRET, body.as_bytes(), now_s())).await, (200, "taken".into()));
    buyer.settled(&payment, "voided").await;
    assert_eq!(buyer.order_status(&order).await, "cancelled");
}

#[tokio::test(start_paused = true)]
async fn a_webhook_with_a_bad_or_old_signature_is_rejected() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Sandbox::default());
    let saga = world.saga(provider.clone());
    let endpoint = Endpoint(InProcess::new(Webhooks::new(saga, None, SECRET, clock::wall()).routes()));
    let (_, _, payment) = world.paid_with("tok_visa").await;
    let body = event("evt_1", "payment_intent.succeeded", &payment);
    let old = sign(SECRET, body.as_bytes(), now_s() - TOLERANCE_S - 5);
    for bad in ["", "t=1,v1=00", &sign(b"whsec_other", body.as_bytes(), now_s()), &old] {
        assert_eq!(endpoint.post(&body, bad).await.0, 400, "{bad}");
    }
    let nonsense = "{";
    assert_eq!(endpoint.post(nonsense, &sign(SECRET, nonsense.as_bytes(), now_s())).await.0, 400);
    assert!(provider.charges().is_empty(), "none of them is worth a look");
}
