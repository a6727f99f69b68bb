//! Access to the routes for services, and the replacement of their keys.

use std::sync::Arc;

use bytes::Bytes;
use holdfast_ledger::command::{Command, RefundPart, Service};
use holdfast_services::client::{Api, RequestError, Signed};
use holdfast_services::key::ServiceKey;
use holdfast_services::payments::provider::ProviderError;
use holdfast_testkit::clock;
use serde_json::Value;

use super::provider::Scripted;
use super::world::{World, key, usual};

async fn open(api: &Signed) -> Result<Vec<Value>, RequestError> {
    api.get("/api/services/payments?state=open").await
}

fn status(result: &Result<Vec<Value>, RequestError>) -> (u16, &str) {
    match result {
        Ok(_) => (200, ""),
        Err(RequestError::Refused { status, code, .. }) => (*status, code),
        Err(other) => panic!("{other}"),
    }
}

#[tokio::test(start_paused = true)]
async fn only_a_registered_key_of_the_right_service_opens_the_routes() {
    let world = World::new(usual()).await;
    assert_eq!(status(&open(&world.signed(Service::Payments)).await), (200, ""));
    // A key that nobody has registered, and the registered key under another name.
    let other = ServiceKey::from_seed(Service::Payments, &[9; 32]);
    let clock = clock::wall();
    let unknown = Signed::new(Arc::new(world.api()), other, "holdfast", clock.clone());
    assert_eq!(status(&open(&unknown).await), (401, "not_signed_in"));
    assert_eq!(status(&open(&world.signed(Service::Notifications)).await), (401, "not_signed_in"));
    let elsewhere = Signed::new(Arc::new(world.api()), key(Service::Payments), "elsewhere", clock);
    assert_eq!(status(&open(&elsewhere).await), (401, "not_signed_in"));

    let notifications = ServiceKey::from_seed(Service::Notifications, &[8; 32]);
    world.as_system(notifications.register()).await;
    let clock = clock::wall();
    let notifications = Signed::new(Arc::new(world.api()), notifications, "holdfast", clock);
    assert_eq!(status(&open(&notifications).await), (403, "wrong_service"));

    world.as_system(Command::RevokeServiceKey { key_id: key(Service::Payments).key_id().into() }).await;
    assert_eq!(status(&open(&world.signed(Service::Payments)).await), (401, "not_signed_in"));
}

#[tokio::test(start_paused = true)]
async fn a_signed_in_person_is_no_service_and_a_service_no_person() {
    let world = World::new(usual()).await;
    let mut person = world.person().await;
    person.send("GET", "/api/services/payments", None).await.is(401);
    let token = key(Service::Payments).token("holdfast", clock::now_s());
    let request = http::Request::get("/api/orders").header("authorization", format!("Bearer {token}"));
    let response = world.api().call(request.body(Bytes::new()).unwrap()).await.unwrap();
    assert_eq!(response.status(), 401);
}

#[tokio::test(start_paused = true)]
async fn instances_with_different_keys_send_an_attempt_under_one_idempotency_key() {
    let (world, provider) = (World::new(usual()).await, Arc::new(Scripted::default()));
    let (_, order, payment) = world.paid_with("tok_visa").await;
    let new_key = ServiceKey::from_seed(Service::Payments, &[9; 32]);
    world.as_system(new_key.register()).await;
    let new_api = Signed::new(Arc::new(world.api()), new_key, "holdfast", clock::wall());
    let instances = [world.saga(provider.clone()), world.saga_by(new_api, provider.clone())];
    let both_try = async || {
        for instance in &instances {
            instance.drive(payment.parse().unwrap()).await;
        }
    };
    let no_response = ProviderError::Unreachable("timeout".into());
    provider.refuses(Some(no_response.clone()));
    both_try().await;
    let confirmations = provider.confirmation_keys();

    provider.refuses(None);
    both_try().await;
    let part = RefundPart::Amount("5".parse().unwrap());
    world.as_system(Command::RefundLines { order: order.parse().unwrap(), part }).await;
    provider.refunds(Err(no_response));
    both_try().await;
    for keys in [confirmations, provider.refund_keys()] {
        assert_eq!((keys.len(), &keys[0]), (2, &keys[1]));
    }
}

#[tokio::test(start_paused = true)]
async fn the_open_payments_can_be_listed_after_one_of_them() {
    let world = World::new(usual()).await;
    let ids = [world.paid_with("tok_visa").await.2, world.paid_with("tok_visa").await.2];
    for (at, id) in ids.iter().enumerate() {
        let path = format!("/api/services/payments?state=open&after={id}");
        let rows: Vec<Value> = world.signed(Service::Payments).get(&path).await.unwrap();
        assert_eq!(rows.iter().map(|row| row["id"].as_str().unwrap()).collect::<Vec<_>>(), ids[at + 1..]);
    }
}
