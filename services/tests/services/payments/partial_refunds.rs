//! Refunds of a part of a charge: each is paid once, whatever else happens to the charge.

use std::sync::Arc;
use std::time::Duration;

use holdfast_events::wire::refunds::RefundReason;
use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::command::{Command, RefundPart, ReportedRefund, ReportedState, Service};
use holdfast_ledger::entities;
use holdfast_ledger::id::{Id, RefundId};
use holdfast_ledger::money::Currency;
use holdfast_services::client::RequestError;
use holdfast_services::payments::PaymentProgress;
use holdfast_services::payments::account::AccountWatch;
use holdfast_services::payments::provider::{Dispute, NewRefund, PaymentProvider, ProviderError, Refund, RefundTag};
use holdfast_services::payments::reconcile::{Kind, reconcile};
use holdfast_services::payments::sandbox::Sandbox;
use serde_json::{Value, json};

use super::provider::{Forgetful, Scripted};
use super::world::{Person, World, usual};

/// An order of 20 dollars whose payment is captured. No service runs.
struct Paid {
    world: World,
    bank: Arc<Sandbox>,
    buyer: Person,
    order: String,
    payment: String,
    intent: String,
}

impl Paid {
    async fn new() -> Paid {
        let (world, bank) = (World::new(usual()).await, Arc::new(Sandbox::default()));
        let (buyer, order, payment) = world.paid_with("tok_visa").await;
        assert_eq!(world.saga(bank.clone()).drive(payment.parse().unwrap()).await, PaymentProgress::Done);
        let intent = bank.charges()[0].intent_id.clone();
        Paid { world, bank, buyer, order, payment, intent }
    }

    async fn refund(&self, amount: &str) {
        let part = RefundPart::Amount(amount.parse().unwrap());
        self.world.as_system(Command::RefundLines { order: self.order.parse().unwrap(), part }).await;
    }

    async fn work(&self, provider: Arc<dyn PaymentProvider>) -> PaymentProgress {
        self.world.saga(provider).drive(self.payment.parse().unwrap()).await
    }

    /// Returns the amounts of the provider's refunds, oldest first.
    fn paid_back(&self) -> Vec<u64> {
        self.bank.refunds_of(&self.intent).iter().rev().map(|refund| refund.amount_minor).collect()
    }

    /// Returns the ledger's refunds, and all that it counts as refunded.
    async fn recorded(&self) -> Value {
        let row = self.world.payment(&self.payment).await;
        let refunds: Vec<_> =
            row["refunds"].as_array().unwrap().iter().map(|it| [&it["status"], &it["amountMinor"]]).collect();
        json!([refunds, row["refundedMinor"]])
    }

    /// Makes a refund at the provider, as another instance or a lost history would.
    async fn pay_back(&self, id: RefundId, attempt: u32, amount_minor: u64) {
        let tag =
            RefundTag { id, attempt, reason: RefundReason::Amount, amounts: vec![Some(amount_minor)], show: None };
        let refund = NewRefund { tag, amount_minor, currency: Currency::USD };
        self.bank.refund_part(&format!("{id}-{attempt}"), &self.intent, &refund).await.unwrap();
    }

    /// Has the charge read, as after a webhook, and returns whether the service has written to the ledger.
    async fn writes_after_webhook(&self) -> bool {
        let ((api, link), saga) = (self.world.linked(), self.world.saga(self.bank.clone()));
        let (account, watching) = AccountWatch { api, provider: self.bank.clone(), saga, has_webhooks: true }.start();
        assert!(account.enqueue(self.intent.clone()));
        tokio::time::timeout(Duration::from_millis(500), watching).await.expect_err("it watches until it is dropped");
        link.take_count(&format!("{}/", self.payment)) > 0
    }

    /// Has the charge read, as after a webhook, until the ledger has this refunded amount.
    async fn watch_until(&self, refunded_minor: u64) {
        let (api, saga) = (self.world.signed(Service::Payments), self.world.saga(self.bank.clone()));
        let (account, watching) = AccountWatch { api, provider: self.bank.clone(), saga, has_webhooks: true }.start();
        assert!(account.enqueue(self.intent.clone()));
        tokio::select! {
            () = watching => unreachable!("it watches until it is dropped"),
            _ = self.world.payment_until(&self.payment, |row| row["refundedMinor"] == refunded_minor) => {}
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_lost_response_and_a_forgotten_key_pay_once() {
    let mut paid = Paid::new().await;
    paid.refund("5").await;
    paid.refund("5").await;
    let forgetful = Arc::new(Forgetful::new(paid.bank.clone()));
    for _ in 0..2 {
        assert!(matches!(paid.work(forgetful.clone()).await, PaymentProgress::Unavailable(_)));
    }
    assert_eq!(paid.work(forgetful).await, PaymentProgress::Done);
    assert_eq!(paid.paid_back(), [500, 500]);
    assert_eq!(paid.recorded().await, json!([[["done", 500], ["done", 500]], 1_000]));
    assert_eq!(paid.buyer.order_status(&paid.order).await, "complete");
}

/// Release f9c267a refunds all that is left of a charge whenever `next` is `refund`.
#[tokio::test(start_paused = true)]
async fn an_old_service_is_not_shown_a_partial_refund_and_its_steps_are_rejected() {
    let paid = Paid::new().await;
    paid.refund("5").await;
    let before = paid.world.payment(&paid.payment).await;
    assert_eq!(before["next"], Value::Null);
    let api = paid.world.signed(Service::Payments);
    let done = json!({ "refundId": before["refunds"][0]["id"], "attempt": 0, "result": "done" });
    for step in ["refunded", "refund-result"] {
        let sent = api.post::<Value>(&format!("/api/services/payments/{}/{step}", paid.payment), &done).await;
        assert!(matches!(sent, Err(RequestError::Refused { status: 400, .. })), "{sent:?}");
    }
    assert_eq!(paid.recorded().await, json!([[["requested", 500]], 0]));
}

#[tokio::test(start_paused = true)]
async fn a_refund_fails_unsent_if_the_provider_does_not_list_the_earlier_ones() {
    let paid = Paid::new().await;
    paid.refund("5").await;
    let hiding = Arc::new(Scripted { bank: paid.bank.clone(), hides_refunds: true, ..Scripted::default() });
    assert_eq!(paid.work(hiding).await, PaymentProgress::Done);
    assert_eq!((paid.recorded().await, paid.paid_back()), (json!([[["failed", 500]], 0]), Vec::new()));

    let with_journal = Paid::new().await;
    let hiding = Arc::new(Scripted { bank: with_journal.bank.clone(), hides_refunds: true, ..Scripted::default() });
    for provider in [with_journal.bank.clone() as Arc<dyn PaymentProvider>, hiding] {
        with_journal.refund("5").await;
        assert_eq!(with_journal.work(provider).await, PaymentProgress::Done);
    }
    assert_eq!(with_journal.recorded().await, json!([[["done", 500], ["failed", 500]], 500]));
}

#[tokio::test(start_paused = true)]
async fn a_refund_that_a_restore_lost_is_not_paid_again() {
    let paid = Paid::new().await;
    paid.pay_back(RefundId(Id::mint(0, 1_000_000, 0)), 0, 500).await;
    paid.world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    paid.refund("5").await;
    assert_eq!(paid.work(paid.bank.clone()).await, PaymentProgress::Done);
    assert_eq!(paid.paid_back(), [500]);
    assert_eq!(paid.recorded().await, json!([[["done", 500], ["done", 0]], 500]));
}

#[tokio::test(start_paused = true)]
async fn a_pending_refund_is_not_paid_again_after_its_key_has_expired() {
    let paid = Paid::new().await;
    paid.refund("5").await;
    let slow = Arc::new(Scripted { bank: paid.bank.clone(), has_pending_refunds: true, ..Scripted::default() });
    paid.work(Arc::new(Forgetful::new(paid.bank.clone()))).await;
    for _ in 0..2 {
        assert_eq!(paid.work(slow.clone()).await, PaymentProgress::Waits);
    }
    assert_eq!(paid.paid_back(), [500]);
}

#[tokio::test(start_paused = true)]
async fn a_refund_is_recorded_from_its_response_although_the_providers_list_lags() {
    let failed = Refund::Failed("expired_or_canceled_card".into());
    for (response, status, refunded_minor) in [(Refund::Arrived, "done", 500), (failed, "failed", 0)] {
        let paid = Paid::new().await;
        paid.refund("5").await;
        let lagging = Arc::new(Scripted { bank: paid.bank.clone(), ..Scripted::default() });
        Scripted::refunds(&lagging, Ok(response));
        assert_eq!(paid.work(lagging.clone()).await, PaymentProgress::Done);
        assert_eq!((paid.recorded().await, lagging.refund_keys().len()), (json!([[[status, 500]], refunded_minor]), 1));
    }
}

#[tokio::test(start_paused = true)]
async fn a_pending_refund_is_neither_repeated_nor_failed_while_the_provider_does_not_list_it() {
    let paid = Paid::new().await;
    paid.refund("5").await;
    for (hides_refunds, requests) in [(false, 1), (false, 0), (true, 0)] {
        let lagging = Arc::new(Scripted { bank: paid.bank.clone(), hides_refunds, ..Scripted::default() });
        Scripted::refunds(&lagging, Ok(Refund::Pending));
        assert_ne!(paid.work(lagging.clone()).await, PaymentProgress::Done);
        assert_eq!((&paid.recorded().await[0], lagging.refund_keys().len()), (&json!([["pending", 500]]), requests));
    }
}

#[tokio::test(start_paused = true)]
async fn a_key_that_repeats_an_earlier_refund_is_replaced() {
    let paid = Paid::new().await;
    paid.refund("5").await;
    let silent = Arc::new(Scripted { bank: paid.bank.clone(), ..Scripted::default() });
    Scripted::refunds(&silent, Err(ProviderError::Unreachable("timed out".into())));
    paid.work(silent.clone()).await;
    let (id, amounts) = (RefundId(Id::mint(0, 1_000_000, 0)), vec![Some(500)]);
    let tag = RefundTag { id, attempt: 0, reason: RefundReason::Amount, amounts, show: None };
    let other = NewRefund { tag, amount_minor: 500, currency: Currency::USD };
    paid.bank.refund_part(&silent.refund_keys()[0], &paid.intent, &other).await.unwrap();
    assert_eq!(paid.work(paid.bank.clone()).await, PaymentProgress::Done);
    assert_eq!(paid.paid_back(), [500, 500]);
}

#[tokio::test(start_paused = true)]
async fn a_refund_in_the_dashboard_is_counted_apart_and_shrinks_ours() {
    let mut paid = Paid::new().await;
    paid.refund("5").await;
    paid.work(paid.bank.clone()).await;
    paid.bank.give_back(&paid.intent, Some(300)).unwrap();
    paid.watch_until(800).await;
    paid.refund("10").await;
    paid.bank.give_back(&paid.intent, Some(800)).unwrap();
    assert_eq!(paid.work(paid.bank.clone()).await, PaymentProgress::Done);
    assert_eq!(paid.paid_back(), [500, 300, 800, 400]);
    assert_eq!(paid.recorded().await, json!([[["done", 500], ["done", 400]], 2_000]));
    assert_eq!(paid.buyer.order_status(&paid.order).await, "refunded");
}

#[tokio::test(start_paused = true)]
async fn a_refund_that_was_pending_during_a_lost_dispute_counts_once_that_is_won() {
    let paid = Paid::new().await;
    let payment = paid.payment.parse().unwrap();
    paid.bank.give_back(&paid.intent, Some(300)).unwrap();
    let id = paid.bank.refunds_of(&paid.intent).remove(0).id;
    let refunds = vec![ReportedRefund { id, amount_minor: 300, state: ReportedState::Pending }];
    paid.world.as_system(Command::RecordProviderRefunds { payment, version: 0, refunds, disputed_minor: None }).await;
    paid.world.as_system(Command::RecordDispute { payment, status: entities::Dispute::Lost }).await;
    paid.bank.dispute(&paid.intent, Dispute { status: DisputeStatus::Won, amount_minor: 2_000 }).unwrap();
    paid.watch_until(300).await;
    assert_eq!(paid.recorded().await, json!([[["failed", 1_700]], 300]));
}

#[tokio::test(start_paused = true)]
async fn each_change_of_a_charge_is_written_once_however_many_webhooks_come() {
    use DisputeStatus::{Lost, Opened, Won};
    for statuses in [&[Won][..], &[Opened, Won], &[Opened, Lost], &[Lost, Won]] {
        let paid = Paid::new().await;
        let writes = async || [paid.writes_after_webhook().await, paid.writes_after_webhook().await];
        assert!(!paid.writes_after_webhook().await);
        paid.bank.give_back(&paid.intent, Some(300)).unwrap();
        assert_eq!(writes().await, [true, false]);
        for &status in statuses {
            paid.bank.dispute(&paid.intent, Dispute { status, amount_minor: 1_700 }).unwrap();
            assert_eq!(writes().await, [true, false], "{status:?} of {statuses:?}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_provider_names_the_refunds_that_an_old_service_has_reported_as_a_sum() {
    let paid = Paid::new().await;
    let payment = paid.payment.parse().unwrap();
    [500, 300].into_iter().for_each(|minor| _ = paid.bank.give_back(&paid.intent, Some(minor)).unwrap());
    paid.world.as_system(Command::RecordExternalRefund { payment, amount_refunded_minor: 800 }).await;
    paid.bank.give_back(&paid.intent, Some(100)).unwrap();
    paid.watch_until(900).await;
    let row = paid.world.payment(&paid.payment).await;
    let named = row["otherRefunds"].as_array().unwrap().iter().filter(|it| it["reference"].is_string());
    assert_eq!(named.map(|it| &it["amountMinor"]).collect::<Vec<_>>(), [300, 500, 100]);
    assert_eq!(row["refunds"], Value::Null, "an old service finds only those that it may pay");
}

#[tokio::test(start_paused = true)]
async fn a_rejected_refund_fails_and_blocks_no_other() {
    let paid = Paid::new().await;
    paid.refund("5").await;
    paid.refund("3").await;
    let rejecting = Arc::new(Scripted::default());
    Scripted::refunds(&rejecting, Err(ProviderError::Refused("charge_not_refundable".into())));
    assert_eq!(paid.work(rejecting).await, PaymentProgress::Done);
    assert_eq!(paid.recorded().await, json!([[["failed", 500], ["failed", 300]], 0]));
    let refund = paid.world.payment(&paid.payment).await["refunds"][1]["id"].as_str().unwrap().parse().unwrap();
    paid.world.as_system(Command::RetryRefund { order: paid.order.parse().unwrap(), refund }).await;
    paid.work(paid.bank.clone()).await;
    assert_eq!(paid.recorded().await, json!([[["failed", 500], ["done", 300]], 300]));
}

#[tokio::test(start_paused = true)]
async fn reconcile_knows_partial_refunds_and_finds_one_that_was_paid_twice() {
    let paid = Paid::new().await;
    let api = paid.world.signed(Service::Payments);
    paid.refund("5").await;
    assert_eq!(reconcile(&api, &*paid.bank).await.unwrap().under_way, 1);
    paid.work(paid.bank.clone()).await;
    let report = reconcile(&api, &*paid.bank).await.unwrap();
    assert_eq!((report.differences, report.captured_minor["USD"]), (Vec::new(), 1_500));
    paid.pay_back(paid.bank.refunds_of(&paid.intent)[0].tag.as_ref().unwrap().id, 1, 500).await;
    let kinds =
        async || reconcile(&api, &*paid.bank).await.unwrap().differences.iter().map(|it| it.kind).collect::<Vec<_>>();
    assert_eq!(kinds().await, [Kind::RefundDiffers]);
    paid.watch_until(1_000).await;
    assert_eq!(kinds().await, [Kind::RefundedTwice]);
}

#[tokio::test(start_paused = true)]
async fn a_refund_that_was_paid_twice_is_listed_until_an_operator_settles_it() {
    let paid = Paid::new().await;
    let mut operator = paid.world.operator().await;
    let mut listed = async || {
        let rows = operator.get("/api/operator/payments?state=troubled").await;
        let amounts: Vec<_> = rows.as_array().unwrap().iter().map(|row| row["repeatedAmount"].clone()).collect();
        let problems = operator.get("/api/operator/problems").await;
        assert_eq!(problems[0]["kind"] == "payments_failed", !amounts.is_empty(), "{problems}");
        json!(amounts)
    };
    paid.refund("5").await;
    paid.work(paid.bank.clone()).await;
    paid.bank.give_back(&paid.intent, Some(500)).unwrap();
    paid.watch_until(1_000).await;
    assert_eq!(listed().await, json!([]), "a refund in the dashboard repeats nothing");

    paid.pay_back(paid.bank.refunds_of(&paid.intent)[1].tag.as_ref().unwrap().id, 0, 500).await;
    paid.watch_until(1_500).await;
    assert_eq!(listed().await, json!([5]));

    let order = paid.order.parse().unwrap();
    paid.world.as_system(Command::SettleOverpayment { order, tagged: Default::default() }).await;
    paid.bank.give_back(&paid.intent, Some(100)).unwrap();
    paid.watch_until(1_600).await;
    assert_eq!(listed().await, json!([]));
}

#[tokio::test(start_paused = true)]
async fn reconcile_finds_what_an_old_service_has_missed_and_records_it() {
    use holdfast_services::payments::reconcile::record;
    let paid = Paid::new().await;
    paid.bank.give_back(&paid.intent, Some(500)).unwrap();
    paid.bank.dispute(&paid.intent, Dispute { status: DisputeStatus::Lost, amount_minor: 2_000 }).unwrap();
    let (api, payment) = (paid.world.signed(Service::Payments), paid.payment.parse().unwrap());
    paid.world.as_system(Command::RecordExternalRefund { payment, amount_refunded_minor: 500 }).await;
    paid.world.as_system(Command::RecordDispute { payment, status: entities::Dispute::Lost }).await;

    let report = reconcile(&api, &*paid.bank).await.unwrap();
    assert_eq!(report.differences.iter().map(|it| it.kind).collect::<Vec<_>>(), [Kind::Unbalanced]);
    record(&api, &*paid.bank, &report).await.unwrap();
    let report = reconcile(&api, &*paid.bank).await.unwrap();
    assert_eq!((report.differences, report.money.overpaid[0].amount_minor), (Vec::new(), 500));
}

#[tokio::test(start_paused = true)]
async fn a_sandbox_that_has_lost_its_memory_still_refunds() {
    let paid = Paid::new().await;
    for _restart in 0..2 {
        paid.refund("5").await;
        assert_eq!(paid.work(Arc::new(Sandbox::default())).await, PaymentProgress::Done);
    }
    assert_eq!(paid.recorded().await, json!([[["done", 500], ["done", 500]], 1_000]));
}
