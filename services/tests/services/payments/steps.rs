//! The ledger or the charge changes between two requests of one step.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::id::{OrderId, PaymentId};
use holdfast_services::client::{Api, InProcess, Signed, Unreachable};
use holdfast_services::payments::provider::ChargeStatus;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::{PaymentProgress, Saga};
use holdfast_testkit::clock;
use holdfast_testkit::world::short_locks;
use serde_json::{Value, json};

use super::provider::Scripted;
use super::restores::{created, lost_charges, lost_id};
use super::world::{World, key, usual};

/// Routes that lead to a restored ledger if the path ends with `from` or concerns lost charges, and otherwise to the lost one.
struct RestoredMeanwhile {
    lost: InProcess<Router, Body>,
    restored: InProcess<Router, Body>,
    from: &'static str,
}

impl Api for RestoredMeanwhile {
    fn call(&self, request: http::Request<Bytes>) -> BoxFuture<'_, Result<http::Response<Bytes>, Unreachable>> {
        let path = request.uri().path();
        if path.ends_with(self.from) || path.contains("/lost-charges") {
            self.restored.call(request)
        } else {
            self.lost.call(request)
        }
    }
}

/// Returns a service that reads from `lost`, and meets a restored and reconciled ledger at the route `from`.
async fn saga_across_a_restore(lost: &World, from: &'static str, bank: Arc<Sandbox>) -> (World, Saga) {
    let restored = World::new(usual()).await;
    restored.as_system(Command::RaiseLineage { lineage: 1 }).await;
    let reconciled = json!({ "reconciled": 1 });
    restored.signed(Service::Payments).post::<Value>("/api/services/deployment", &reconciled).await.unwrap();
    let api = Arc::new(RestoredMeanwhile { lost: lost.api(), restored: restored.api(), from });
    (restored, lost.saga_by(Signed::new(api, key(Service::Payments), "holdfast", clock::wall()), bank))
}

#[tokio::test(start_paused = true)]
async fn a_payment_that_was_read_before_a_restore_gets_no_charge() {
    let (world, bank) = (World::new(usual()).await, Arc::new(Sandbox::default()));
    let (_, _, payment) = world.paid_with("tok_visa").await;
    let (_restored, saga) = saga_across_a_restore(&world, "/deployment", bank.clone()).await;
    assert_eq!(saga.drive(payment.parse().unwrap()).await, PaymentProgress::Waits);
    assert_eq!(bank.charges(), []);
}

#[tokio::test(start_paused = true)]
async fn money_that_is_held_for_a_payment_which_a_restore_has_lost_is_released() {
    let (world, bank) = (World::new(usual()).await, Arc::new(Sandbox::default()));
    let (_, _, payment) = world.paid_with("tok_visa").await;
    let (_restored, saga) = saga_across_a_restore(&world, "/authorized", bank.clone()).await;
    saga.drive(payment.parse().unwrap()).await;
    assert_eq!(bank.charges()[0].standing, ChargeStatus::Voided);
}

#[tokio::test(start_paused = true)]
async fn money_that_is_taken_for_a_payment_which_a_restore_has_lost_is_listed_with_its_refunds() {
    let (world, bank) = (World::new(usual()).await, Arc::new(Sandbox::default()));
    let (_, _, payment) = world.paid_with("tok_bank_500").await;
    let (restored, saga) = saga_across_a_restore(&world, "/authorized", bank.clone()).await;
    assert_eq!(saga.drive(payment.parse().unwrap()).await, PaymentProgress::Waits);
    tokio::time::sleep(Duration::from_secs(1)).await;
    bank.give_back(&bank.charges()[0].intent_id, Some(500)).unwrap();
    saga.drive(payment.parse().unwrap()).await;
    assert_eq!(lost_charges(&restored).await[0]["journal"]["movements"][1]["amountMinor"], 500);
}

#[tokio::test(start_paused = true)]
async fn no_money_is_held_for_an_order_that_has_ended_while_its_charge_was_created() {
    let world = World::new(short_locks(usual(), 300)).await;
    let provider = Arc::new(Scripted { creation: Duration::from_secs(10), ..Scripted::default() });
    let (mut buyer, _, payment) = world.paid_with("tok_visa").await;
    world.saga(provider.clone()).drive(payment.parse().unwrap()).await;
    buyer.settled(&payment, "voided").await;
    assert_eq!((provider.bank.charges().len(), provider.confirmations()), (1, 0));
}

#[tokio::test(start_paused = true)]
async fn a_capture_is_recorded_although_the_provider_repeats_its_error() {
    let world = World::new(usual()).await;
    let saga = world.saga(Arc::new(Scripted { repeats_capture_error: true, ..Scripted::default() }));
    let (_, _, payment) = world.paid_with("tok_visa").await;
    assert!(matches!(saga.drive(payment.parse().unwrap()).await, PaymentProgress::Unavailable(_)));
    assert_eq!(saga.drive(payment.parse().unwrap()).await, PaymentProgress::Done);
    assert_eq!(world.payment(&payment).await["status"], "captured");
}

#[tokio::test(start_paused = true)]
async fn the_charge_of_another_payment_is_not_touched() {
    let (world, bank) = (World::new(usual()).await, Arc::new(Sandbox::default()));
    let (_, _, payment) = world.paid_with("tok_visa").await;
    let other = created(&bank, OrderId(lost_id()), PaymentId(lost_id())).await;
    let path = format!("/api/services/payments/{payment}/intent");
    world.signed(Service::Payments).post::<Value>(&path, &json!({ "intentId": other })).await.unwrap();
    let progress = world.saga(bank.clone()).drive(payment.parse().unwrap()).await;
    assert!(format!("{progress:?}").contains("belongs to another payment"), "{progress:?}");
    assert_eq!(bank.known(&other).unwrap().standing, ChargeStatus::Created);
}
