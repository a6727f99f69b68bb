//! Money that arrives after its order has ended, or after a restore has lost its payment.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::entities::BALANCE_INSUFFICIENT;
use holdfast_ledger::id::PaymentId;
use holdfast_services::payments::PaymentProgress;
use holdfast_services::payments::provider::{ChargeStatus, PaymentProvider, ProviderError, ProviderRefund, Refund};
use holdfast_services::payments::reconcile::reconcile;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_testkit::read_until;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::provider::Scripted;
use super::restores::{captured, created, lost_charges, lost_id, restore_and_reconcile};
use super::world::{Person, World, usual};

/// Returns a buyer, their payment that is to be voided, and its charge, whose money is taken.
pub async fn late_payment(world: &World, bank: &Sandbox) -> (Person, String, String) {
    let (buyer, order, payment) = world.paid_with("tok_visa").await;
    let charge = captured(bank, order.parse().unwrap(), payment.parse().unwrap()).await;
    world.as_system(Command::ReleaseLock { order: order.parse().unwrap() }).await;
    let body = json!({ "fence": world.payment(&payment).await["fence"], "intentId": charge });
    let path = format!("/api/services/payments/{payment}/authorized");
    assert_eq!(world.signed(Service::Payments).post::<Value>(&path, &body).await.unwrap()["next"], "void");
    (buyer, payment, charge)
}

#[tokio::test(start_paused = true)]
async fn late_refunds_wait_for_the_balance_with_one_backoff() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Scripted::default());
    provider.refunds(Err(ProviderError::Fault(BALANCE_INSUFFICIENT.into())));
    let late = [late_payment(&world, &provider.bank).await, late_payment(&world, &provider.bank).await];
    world.start(provider.clone());
    sleep(Duration::from_secs(20)).await;
    let report = reconcile(&world.signed(Service::Payments), &*provider).await.unwrap();
    assert_eq!((report.money.refunds_held, report.differences), (2, Vec::new()));
    let keys = provider.refund_keys();
    assert_eq!(keys.len(), 6, "one for each, and retries after 0, 2, 6 and 14 s: {keys:?}");
    assert_eq!(BTreeSet::from_iter(&keys).len(), keys.len(), "a used key would repeat its rejection");

    provider.accepts_refunds();
    for (mut buyer, payment, charge) in late {
        assert_eq!(buyer.settled(&payment, "refunded").await["failure"], "arrived_late");
        assert_eq!(provider.bank.refunds_of(&charge).len(), 1);
    }
}

#[tokio::test(start_paused = true)]
async fn a_late_refund_that_the_provider_rejects_is_listed_with_its_reason() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Scripted::default());
    provider.refunds(Err(ProviderError::Fault("the key lacks a right".into())));
    let (mut buyer, payment, _) = late_payment(&world, &provider.bank).await;
    world.start(provider.clone());
    assert_eq!(buyer.settled(&payment, "voided").await["refund"], "failed");
    let lost = lost_charges(&world).await;
    assert_eq!([&lost[0]["status"], &lost[0]["refundFailure"]], ["open", "the key lacks a right"]);
    let report = reconcile(&world.signed(Service::Payments), &*provider).await.unwrap();
    assert_eq!(report.differences, [], "the ledger has the money as owed");
}

#[tokio::test(start_paused = true)]
async fn a_late_refund_that_was_sent_before_version_10_is_finished_once() {
    let world = World::new(usual()).await;
    let bank = Arc::new(Sandbox::default());
    let (mut buyer, payment, charge) = late_payment(&world, &bank).await;
    // Version 9 records nothing until the refund has its result.
    bank.refund("the key of version 9", &charge).await.unwrap();
    world.start(bank.clone());
    buyer.settled(&payment, "refunded").await;
    assert_eq!(bank.refunds_of(&charge).len(), 1);
    assert_eq!(reconcile(&world.signed(Service::Payments), &*bank).await.unwrap().differences, []);
}

#[tokio::test(start_paused = true)]
async fn a_sandbox_that_has_lost_its_memory_still_refunds_late_money() {
    let (world, bank) = (World::new(usual()).await, Arc::new(Sandbox::default()));
    let (mut buyer, payment, _) = late_payment(&world, &bank).await;
    assert_eq!(world.saga(bank).drive(payment.parse().unwrap()).await, PaymentProgress::Done);
    world.start(Arc::new(Sandbox::default()));
    buyer.settled(&payment, "refunded").await;
    assert_eq!(lost_charges(&world).await[0]["status"], "refunded");
}

#[tokio::test(start_paused = true)]
async fn a_lost_charge_is_decided_once_its_bank_has_decided() {
    let world = World::new(usual()).await;
    let bank = Arc::new(Sandbox::default());
    let processing = async || {
        let (buyer, order) = world.order().await;
        let charge = created(&bank, order.parse().unwrap(), PaymentId(lost_id())).await;
        bank.authorize("", &charge, "tok_bank_10000", None).await.unwrap();
        (buyer, order, charge)
    };
    let (mut waits, waiting_order, _) = processing().await;
    let (mut repeats, repeated_order, first_charge) = processing().await;
    restore_and_reconcile(&world, bank.clone()).await;
    assert_eq!(lost_charges(&world).await.iter().filter(|it| it["inTransit"] == true).count(), 2);
    let second = repeats.pay(&repeated_order, "tok_visa").await;
    repeats.settled(&second, "captured").await;

    let is_settled = |lost: &Vec<Value>| lost.len() == 1 && lost[0]["status"] == "refunded";
    read_until("one charge is refunded", async || lost_charges(&world).await, is_settled).await;
    assert_eq!(bank.known(&first_charge).unwrap().standing, ChargeStatus::Refunded);
    assert_eq!(waits.order_status(&waiting_order).await, "complete");
    assert_eq!(repeats.order_status(&repeated_order).await, "complete");
    let whole = repeats.get(&format!("/api/orders/{repeated_order}/whole")).await;
    assert_eq!([&whole["payment"]["id"], &whole["latePayments"][0]["status"]], [second.as_str(), "refunded"]);
    assert_eq!(reconcile(&world.signed(Service::Payments), &*bank).await.unwrap().differences, []);
}

#[tokio::test(start_paused = true)]
async fn money_whose_failed_refund_a_restore_has_lost_completes_no_order() {
    let world = World::new(usual()).await;
    let failed = ProviderRefund::new("re_lost".into(), None, 2_000, Refund::Failed("lost_or_stolen_card".into()));
    let provider = Arc::new(Scripted { earlier_refund: Some(failed), ..Scripted::default() });
    // The backup has the first payment, and lacks the second.
    let (mut first, first_order, payment) = world.paid_with("tok_visa").await;
    let intent_id = captured(&provider.bank, first_order.parse().unwrap(), payment.parse().unwrap()).await;
    world.as_system(Command::RecordIntent { payment: payment.parse().unwrap(), intent_id }).await;
    let (mut second, second_order) = world.order().await;
    captured(&provider.bank, second_order.parse().unwrap(), PaymentId(lost_id())).await;
    holdfast_testkit::clock::advance(holdfast_testkit::clock::LOCK * 2).await;

    restore_and_reconcile(&world, provider).await;
    read_until("both charges are listed", async || lost_charges(&world).await, |lost| lost.len() == 2).await;
    assert_eq!(first.order_status(&first_order).await, "cancelled");
    assert_eq!(second.order_status(&second_order).await, "cancelled");
}

#[tokio::test(start_paused = true)]
async fn money_that_is_held_after_its_void_was_rejected_is_released() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Scripted { repeats_void_error: true, ..Scripted::default() });
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    let charge = created(&provider.bank, order.parse().unwrap(), payment.parse().unwrap()).await;
    provider.bank.authorize("", &charge, "tok_visa", None).await.unwrap();
    world.as_system(Command::ReleaseLock { order: order.parse().unwrap() }).await;
    let body = json!({ "fence": world.payment(&payment).await["fence"], "intentId": charge });
    let path = format!("/api/services/payments/{payment}/authorized");
    world.signed(Service::Payments).post::<Value>(&path, &body).await.unwrap();
    world.start(provider.clone());
    buyer.settled(&payment, "voided").await;
    assert_eq!(provider.bank.known(&charge).unwrap().standing, ChargeStatus::Voided);
}

#[tokio::test(start_paused = true)]
async fn a_lost_charge_that_is_held_after_its_void_was_rejected_is_released() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Scripted { repeats_void_error: true, ..Scripted::default() });
    let (_, order) = world.order().await;
    let charge = created(&provider.bank, order.parse().unwrap(), PaymentId(lost_id())).await;
    provider.bank.authorize("", &charge, "tok_visa", None).await.unwrap();
    restore_and_reconcile(&world, provider.clone()).await;
    assert_eq!(provider.bank.known(&charge).unwrap().standing, ChargeStatus::Voided);
}
