//! The saga from the token to the money, and everything that may come between.

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Policy;
use holdfast_services::payments::PaymentProgress;
use holdfast_services::payments::provider::{ChargeStatus, PaymentProvider};
use holdfast_services::payments::sandbox::{ChargeLine, Sandbox};
use holdfast_testkit::world::short_locks;
use tokio::sync::oneshot;

use super::provider::Forgetful;
use super::world::{World, usual};

/// Returns the only charge of an order.
fn charge(provider: &Sandbox, order: &str) -> ChargeLine {
    let mut charges = provider.charges();
    charges.retain(|charge| charge.order_id().as_deref() == Some(order));
    assert_eq!(charges.len(), 1, "{charges:?}");
    charges.remove(0)
}

#[tokio::test(start_paused = true)]
async fn a_paid_order_is_complete_and_charged_once() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Sandbox::default());
    world.start(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    buyer.settled(&payment, "captured").await;
    assert_eq!(buyer.order_status(&order).await, "complete");
    let charge = charge(&provider, &order);
    assert_eq!((charge.standing, charge.captures, charge.amount_minor), (ChargeStatus::Captured, 1, 2000));
}

#[tokio::test(start_paused = true)]
async fn the_last_decline_frees_the_ticket_and_holds_no_money() {
    let world = World::new(Policy { payment_attempts_max: 1, ..usual() }).await;
    let provider = Arc::new(Sandbox::default());
    world.start(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_chargeDeclinedLostCard").await;
    assert_eq!(buyer.settled(&payment, "declined").await["failure"], "generic_decline");
    assert_eq!(world.payment(&payment).await["failure"], "lost_card", "only the buyer is not told");
    assert_eq!(buyer.order_status(&order).await, "cancelled");
    assert_eq!(charge(&provider, &order).standing, ChargeStatus::Declined);
}

#[tokio::test(start_paused = true)]
async fn a_slow_response_at_the_bank_inside_the_grace_gets_the_ticket() {
    let world = World::new(short_locks(usual(), 20_000)).await;
    let provider = Arc::new(Sandbox::default());
    world.start(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_3ds_3000").await;
    buyer.settled(&payment, "captured").await;
    assert_eq!(buyer.order_status(&order).await, "complete");
    assert_eq!(charge(&provider, &order).captures, 1);
}

#[tokio::test(start_paused = true)]
async fn a_buyer_is_declined_after_failing_at_the_bank() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Sandbox::default());
    world.start(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_3dsFails_200").await;
    let declined = buyer.settled(&payment, "declined").await;
    assert_eq!(declined["failure"], "payment_intent_authentication_failure");
    assert_eq!(charge(&provider, &order).standing, ChargeStatus::Declined);
}

/// An employee cancels the charge in the provider's dashboard, or it expires.
#[tokio::test(start_paused = true)]
async fn a_charge_that_ends_at_the_bank_leaves_the_ticket_for_another_card() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Sandbox::default());
    world.start(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_3dsNever").await;
    while provider.charges().first().is_none_or(|charge| charge.standing != ChargeStatus::Waits) {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    provider.void("", &provider.charges()[0].intent_id).await.unwrap();
    assert_eq!(buyer.settled(&payment, "declined").await["failure"], "canceled");
    assert_eq!(buyer.order_status(&order).await, "created");
}

#[tokio::test(start_paused = true)]
async fn a_buyer_is_charged_nothing_without_a_response_at_the_bank() {
    let world = World::new(short_locks(usual(), 300)).await;
    let provider = Arc::new(Sandbox::default());
    world.start(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_3dsNever").await;
    buyer.settled(&payment, "voided").await;
    assert_eq!(buyer.order_status(&order).await, "cancelled");
    let charge = charge(&provider, &order);
    assert_eq!((charge.standing, charge.captures), (ChargeStatus::Voided, 0));
}

#[tokio::test(start_paused = true)]
async fn an_operators_refund_gives_the_money_back() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Sandbox::default());
    world.start(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    buyer.settled(&payment, "captured").await;
    world.as_system(Command::RequestRefund { order: order.parse().unwrap() }).await;
    buyer.settled(&payment, "refunded").await;
    assert_eq!(charge(&provider, &order).standing, ChargeStatus::Refunded);
    assert_eq!(buyer.order_status(&order).await, "refunded");
}

/// A restored ledger may remember less of a charge than the provider.
#[tokio::test(start_paused = true)]
async fn a_refund_unknown_to_the_ledger_ends_the_payment() {
    let world = World::new(short_locks(usual(), 300)).await;
    let provider = Arc::new(Sandbox::default());
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    let intent_id = format!("pi_sandbox_{order}_1");
    provider.capture("", &intent_id).await.unwrap();
    provider.give_back(&intent_id, None).unwrap();
    world.as_system(Command::RecordIntent { payment: payment.parse().unwrap(), intent_id }).await;
    world.start(provider.clone());
    buyer.settled(&payment, "refunded").await;
    assert_eq!(buyer.order_status(&order).await, "cancelled");
    assert_eq!((charge(&provider, &order).standing, charge(&provider, &order).captures), (ChargeStatus::Refunded, 1));
}

#[tokio::test(start_paused = true)]
async fn answers_that_are_lost_and_keys_that_are_forgotten_charge_once() {
    let world = World::new(short_locks(usual(), 300)).await;
    let provider = Arc::new(Sandbox::default());
    world.start(Arc::new(Forgetful::new(provider.clone())));
    let (mut paying, order, payment) = world.paid_with("tok_visa").await;
    paying.settled(&payment, "captured").await;
    world.as_system(Command::RequestRefund { order: order.parse().unwrap() }).await;
    paying.settled(&payment, "refunded").await;
    assert_eq!((charge(&provider, &order).standing, charge(&provider, &order).captures), (ChargeStatus::Refunded, 1));

    let (mut declined, order, payment) = world.paid_with("tok_chargeDeclined").await;
    declined.settled(&payment, "declined").await;
    assert_eq!(charge(&provider, &order).standing, ChargeStatus::Declined);

    let (mut late, order, payment) = world.paid_with("tok_3dsNever").await;
    late.settled(&payment, "voided").await;
    assert_eq!(charge(&provider, &order).standing, ChargeStatus::Voided);
}

#[tokio::test(start_paused = true)]
async fn two_services_at_once_charge_once() {
    let world = World::new(Policy { locks_per_user_max: 50, ..usual() }).await;
    let provider = Arc::new(Sandbox::default());
    world.start(provider.clone());
    world.start(provider.clone());
    for token in ["tok_visa", "tok_slow_100", "tok_3ds_150", "tok_mastercard"] {
        let (mut buyer, order, payment) = world.paid_with(token).await;
        buyer.settled(&payment, "captured").await;
        assert_eq!(charge(&provider, &order).captures, 1, "{token}");
    }
}

/// The second service polls the payment after its order has ended, while the first one still waits for the provider.
#[tokio::test(start_paused = true)]
async fn a_late_answer_after_a_void_holds_no_money() {
    let world = World::new(short_locks(usual(), 300)).await;
    let provider = Arc::new(Sandbox::default());
    let first = world.saga(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_slow_8000").await;
    let payment_id = payment.parse().unwrap();
    let asking = tokio::spawn(async move { first.drive(payment_id).await });
    while buyer.order_status(&order).await != "cancelled" {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    world.start(provider.clone());
    buyer.settled(&payment, "voided").await;
    assert_eq!(asking.await.unwrap(), PaymentProgress::Done);
    let charge = charge(&provider, &order);
    assert_eq!((charge.standing, charge.captures), (ChargeStatus::Voided, 0));
}

#[tokio::test(start_paused = true)]
async fn a_payment_that_is_pointed_at_twice_is_carried_through_once() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Sandbox::default());
    let saga = world.saga(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    let payment_id = payment.parse().unwrap();
    assert_eq!(saga.drive(payment_id).await, PaymentProgress::Done);
    assert_eq!(saga.drive(payment_id).await, PaymentProgress::Done);
    assert_eq!(saga.drive("0000000000000fff00000000".parse().unwrap()).await, PaymentProgress::Unknown);
    buyer.settled(&payment, "captured").await;
    assert_eq!(charge(&provider, &order).captures, 1);
}

#[tokio::test(start_paused = true)]
async fn a_stopped_service_finishes_its_step_and_begins_none() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Sandbox::default());
    let (mut slow, slow_order, slow_payment) = world.paid_with("tok_slow_1500").await;
    let saga = world.saga(provider.clone());
    let (stop, stopped) = oneshot::channel::<()>();
    let running = {
        let saga = saga.clone();
        tokio::spawn(async move { saga.run(async { drop(stopped.await) }).await })
    };
    // The intent, and then the authorisation.
    while provider.charges().first().is_none_or(|charge| charge.requests < 2) {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    drop(stop);
    running.await.unwrap();
    // The authorisation in flight was recorded, so the ledger has decided. The next service makes the capture.
    assert_eq!(slow.order_status(&slow_order).await, "complete");
    assert_eq!(charge(&provider, &slow_order).captures, 0);
    assert_eq!(saga.drive(slow_payment.parse().unwrap()).await, PaymentProgress::Busy);
    world.start(provider.clone());
    slow.settled(&slow_payment, "captured").await;
    assert_eq!(charge(&provider, &slow_order).captures, 1);
}
