//! A ledger whose lineage has risen, and a provider with charges that the ledger does not have. The system tests restore
//! real backups.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::id::{Id, OrderId, PaymentId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::version::SERVED_MIN;
use holdfast_services::client::{Api, InProcess, Signed, Unreachable};
use holdfast_services::key::ServiceKey;
use holdfast_services::payments::account::AccountWatch;
use holdfast_services::payments::provider::{Authorization, Charge, ChargeStatus, PaymentProvider};
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::sandbox_server;
use holdfast_services::payments::stripe::Stripe;
use holdfast_services::payments::{PaymentProgress, Saga};
use holdfast_testkit::client::{Client, a_ticket_and_a_buyer};
use holdfast_testkit::clock;
use serde_json::{Value, json};
use tokio::sync::Semaphore;

use super::provider::Scripted;
use super::world::{World, key, usual};

pub fn charge(order: OrderId, payment: PaymentId) -> Charge {
    let (ledger, token) = (key(Service::Payments).key_id().to_string(), "tok_visa".to_string());
    Charge {
        payment,
        order,
        ledger,
        amount_minor: 2_000,
        currency: Currency::USD,
        token,
        methods: Vec::new(),
        guest_email: None,
    }
}

/// Creates a charge of 20 dollars for an order behind the ledger's back, and returns its id.
pub async fn created(sandbox: &Sandbox, order: OrderId, payment: PaymentId) -> String {
    sandbox.create_intent(&format!("{order}:lost"), &charge(order, payment)).await.expect("created")
}

/// The same, and captures it.
pub async fn captured(sandbox: &Sandbox, order: OrderId, payment: PaymentId) -> String {
    let id = created(sandbox, order, payment).await;
    sandbox.authorize("", &id, "tok_visa", None).await.expect("authorised");
    sandbox.capture("", &id).await.expect("captured");
    id
}

pub fn lost_id() -> Id {
    Id::mint(0, 1_000_000, 0)
}

#[tokio::test(start_paused = true)]
async fn a_payment_in_the_backup_continues_with_its_charge() {
    let world = World::new(usual()).await;
    let (sandbox, (mut buyer, order, payment)) = (Arc::new(Sandbox::default()), world.paid_with("tok_visa").await);
    let charge = captured(&sandbox, order.parse().unwrap(), payment.parse().unwrap()).await;
    world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    world.start(sandbox.clone());
    assert_eq!(buyer.settled(&payment, "captured").await["intentId"], charge);
    assert_eq!(sandbox.charges().iter().map(|line| line.captures).collect::<Vec<_>>(), [1]);
}

#[tokio::test(start_paused = true)]
async fn a_lost_charge_is_voided_before_a_late_authorisation_can_hold_money() {
    let world = World::new(usual()).await;
    let (sandbox, (mut buyer, order)) = (Arc::new(Sandbox::default()), world.order().await);
    let lost = created(&sandbox, OrderId(lost_id()), PaymentId(lost_id())).await;
    world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    let payment = buyer.pay(&order, "tok_visa").await;
    world.start(sandbox.clone());
    buyer.settled(&payment, "captured").await;
    assert_eq!(sandbox.known(&lost).unwrap().standing, ChargeStatus::Voided);
    assert_eq!(lost_charges(&world).await, [] as [Value; 0]);
}

pub async fn lost_charges(world: &World) -> Vec<Value> {
    world.signed(Service::Payments).get("/api/services/lost-charges?state=all").await.unwrap()
}

/// Raises the lineage, and runs a service until it has reconciled the ledger. Until then no payment begins.
pub async fn restore_and_reconcile(world: &World, provider: Arc<dyn PaymentProvider>) {
    world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    let (mut buyer, _, payment) = world.paid_with("tok_visa").await;
    world.start(provider);
    buyer.settled(&payment, "captured").await;
}

#[tokio::test(start_paused = true)]
async fn a_lost_charge_is_found_although_ledger_time_was_ahead() {
    for (ahead_s, backup_has_charge) in [(3_600, false), (30 * 86_400, true)] {
        let world = World::new(usual()).await;
        let created_s = Some(world.signed(Service::Payments).now_s() - ahead_s);
        let provider = Arc::new(Scripted { created_s, ..Scripted::default() });
        let (_, _, payment) = world.paid_with("tok_visa").await;
        if backup_has_charge {
            world.saga(provider.clone()).drive(payment.parse().unwrap()).await;
        }
        captured(&provider.bank, OrderId(lost_id()), PaymentId(lost_id())).await;
        restore_and_reconcile(&world, provider).await;
        assert_eq!(lost_charges(&world).await.len(), 1, "{ahead_s} s ahead");
    }
}

#[tokio::test(start_paused = true)]
async fn a_reconciliation_leaves_known_and_new_charges_alone() {
    let (world, sandbox) = (World::new(usual()).await, Arc::new(Sandbox::default()));
    let (_, _, at_the_bank) = world.paid_with("tok_3ds").await;
    assert_eq!(world.saga(sandbox.clone()).drive(at_the_bank.parse().unwrap()).await, PaymentProgress::Waits);
    let known = sandbox.charges().remove(0).intent_id;
    // Another instance has reconciled already, and has not recorded its new charge yet.
    let new = created(&sandbox, OrderId(lost_id()), PaymentId(Id::mint(1, 1_000_000, 0))).await;
    restore_and_reconcile(&world, sandbox.clone()).await;
    let standings = [known, new].map(|id| sandbox.known(&id).unwrap().standing);
    assert_eq!(standings, [ChargeStatus::Waits, ChargeStatus::Created]);
}

#[tokio::test(start_paused = true)]
async fn a_reconciliation_leaves_the_charges_of_another_ledger_alone() {
    // An older shop may use the same key file.
    for name in ["another", key(Service::Payments).key_id()] {
        let world = World::new(usual()).await;
        let provider = Arc::new(Scripted { ledger: Some(name.into()), ..Scripted::default() });
        let foreign = created(&provider.bank, OrderId(lost_id()), PaymentId(lost_id())).await;
        restore_and_reconcile(&world, provider.clone()).await;
        assert_eq!(provider.bank.known(&foreign).unwrap().standing, ChargeStatus::Created);
    }
}

#[tokio::test(start_paused = true)]
async fn a_shop_keeps_its_name_through_new_keys_and_restores() {
    for version in [SERVED_MIN, SERVED_MIN + 1] {
        let world = World::at_version(usual(), version).await;
        let name = world.shop_name();
        assert_eq!(name == key(Service::Payments).key_id(), version == SERVED_MIN);
        let provider = Arc::new(Scripted { ledger: Some(name.clone()), ..Scripted::default() });
        let lost = created(&provider.bank, OrderId(lost_id()), PaymentId(lost_id())).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        world.as_system(ServiceKey::from_seed(Service::Payments, &[9; 32]).register()).await;
        restore_and_reconcile(&world, provider.clone()).await;
        assert_eq!((world.shop_name(), provider.bank.known(&lost).unwrap().standing), (name, ChargeStatus::Voided));
    }
}

#[tokio::test(start_paused = true)]
async fn a_guests_address_returns_with_a_charge_that_is_refunded_or_in_transit() {
    for token in ["tok_visa", "tok_bank_100000"] {
        let (world, sandbox) = (World::new(usual()).await, Arc::new(Sandbox::default()));
        let ((ticket, _), mut guest) = (a_ticket_and_a_buyer(&world.url).await, Client::anonymous(&world.url));
        guest.post("/api/users/guest", json!({})).await.is(201);
        let charge = charge(guest.order(&ticket).await.parse().unwrap(), PaymentId(lost_id()));
        let charge = Charge { guest_email: Some("lost@example.org".into()), token: token.into(), ..charge };
        let id = sandbox.create_intent("lost:1", &charge).await.unwrap();
        if sandbox.authorize("", &id, token, None).await == Ok(Authorization::Held) {
            sandbox.capture("", &id).await.unwrap();
            sandbox.give_back(&id, None).unwrap();
        }
        restore_and_reconcile(&world, sandbox).await;
        assert_eq!(lost_charges(&world).await[0]["inTransit"] == true, token != "tok_visa");
        assert_eq!(guest.get("/api/users/me").await.body["email"], "lost@example.org", "{token}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_lost_charge_is_listed_with_its_refunds() {
    let (world, sandbox) = (World::new(usual()).await, Arc::new(Sandbox::default()));
    for (number, minor) in [(0, 500), (1, 2_000)] {
        let id = Id::mint(0, 1_000_000, number);
        sandbox.give_back(&captured(&sandbox, OrderId(id), PaymentId(id)).await, Some(minor)).unwrap();
    }
    restore_and_reconcile(&world, sandbox).await;
    let lost = lost_charges(&world).await;
    let mut refunded: Vec<_> = lost.iter().map(|it| it["journal"]["movements"][1]["amountMinor"].as_u64()).collect();
    refunded.sort();
    assert_eq!(refunded, [Some(500), Some(2_000)], "{lost:?}");
}

/// The routes of a node that reads one order at a time, and rejects the other reads meanwhile.
struct Busy(InProcess<Router, Body>, Semaphore);

impl Api for Busy {
    fn call(&self, request: http::Request<Bytes>) -> BoxFuture<'_, Result<http::Response<Bytes>, Unreachable>> {
        if !request.uri().path().starts_with("/api/services/orders/") {
            return self.0.call(request);
        }
        async move {
            let _reading = self.1.try_acquire().map_err(|_| Unreachable("the node is overloaded".into()))?;
            tokio::task::yield_now().await;
            self.0.call(request).await
        }
        .boxed()
    }
}

#[tokio::test(start_paused = true)]
async fn a_reconciliation_ends_although_a_busy_node_rejects_some_reads_every_time() {
    let world = World::new(usual()).await;
    let (sandbox, (mut buyer, order)) = (Arc::new(Sandbox::default()), world.order().await);
    for id in (0..3).map(|number| Id::mint(0, 1_000_000, number)) {
        captured(&sandbox, OrderId(id), PaymentId(id)).await;
    }
    world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    let payment = buyer.pay(&order, "tok_visa").await;
    let api = Arc::new(Busy(world.api(), Semaphore::new(1)));
    let saga = world.saga_by(Signed::new(api, key(Service::Payments), "holdfast", clock::wall()), sandbox);
    tokio::spawn(async move { saga.run(std::future::pending()).await });
    buyer.settled(&payment, "captured").await;
    let lost: Vec<Value> = world.signed(Service::Payments).get("/api/services/lost-charges").await.unwrap();
    assert_eq!(lost.len(), 3);
}

#[tokio::test(start_paused = true)]
async fn an_authorisation_records_the_charge_that_the_ledger_has_lost() {
    let world = World::new(usual()).await;
    let (_, _, payment) = world.paid_with("tok_visa").await;
    let (api, path) = (world.signed(Service::Payments), format!("/api/services/payments/{payment}/authorized"));
    let fence = world.payment(&payment).await["fence"].clone();
    let row: Value = api.post(&path, &json!({ "fence": fence, "intentId": "pi_lost" })).await.unwrap();
    assert_eq!([&row["intentId"], &row["next"]], ["pi_lost", "capture"]);
    let other = api.post::<Value>(&path, &json!({ "fence": fence, "intentId": "pi_other" })).await;
    assert_eq!(other.unwrap_err().code(), Some("payment_conflict"));
}

#[tokio::test(start_paused = true)]
async fn a_guests_address_goes_to_stripe_with_the_charge_and_returns_after_a_restore() {
    let (world, sandbox) = (World::new(usual()).await, Arc::new(Sandbox::default()));
    let guest_with_order = async || {
        let ((ticket, _), mut guest) = (a_ticket_and_a_buyer(&world.url).await, Client::anonymous(&world.url));
        guest.post("/api/users/guest", json!({})).await.is(201);
        (guest.order(&ticket).await, guest)
    };
    let ((order, mut lost), (later_order, mut later)) = (guest_with_order().await, guest_with_order().await);
    let charge =
        Charge { guest_email: Some("lost@example.org".into()), ..charge(order.parse().unwrap(), PaymentId(lost_id())) };
    sandbox.capture("", &sandbox.create_intent("lost:1", &charge).await.unwrap()).await.unwrap();
    world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    let payment = json!({ "orderId": later_order, "token": "tok_visa", "email": "later@example.org" });
    let payment = later.post("/api/payments", payment).await.is(202).body;

    let url = super::stripe::serve(sandbox_server::routes(sandbox.clone())).await;
    world.start(Arc::new(Stripe::new(&url, "sk_test_1").unwrap()));
    let path = format!("/api/payments/{}", payment["id"].as_str().unwrap());
    let payment = later.until(&path, |response| response.body["status"] == "captured").await.body;
    assert_eq!(sandbox.known(payment["intentId"].as_str().unwrap()).unwrap().guest_email.unwrap(), "later@example.org");
    assert_eq!(lost.get(&format!("/api/orders/{order}")).await.body["status"], "complete");
    assert_eq!(lost.get("/api/users/me").await.body["email"], "lost@example.org");
}

/// The routes of a node whose responses to reports about the deployment are lost.
struct LosesDeployment(InProcess<Router, Body>);

impl Api for LosesDeployment {
    fn call(&self, request: http::Request<Bytes>) -> BoxFuture<'_, Result<http::Response<Bytes>, Unreachable>> {
        let is_lost = request.method() == "POST" && request.uri().path() == "/api/services/deployment";
        self.0.call(request).map(move |got| if is_lost { Err(Unreachable("lost".into())) } else { got }).boxed()
    }
}

#[tokio::test(start_paused = true)]
async fn refunds_since_the_backup_are_read_although_the_end_of_the_reconciliation_got_no_response() {
    let (world, provider) = (World::new(usual()).await, Arc::new(Scripted { has_events: true, ..Scripted::default() }));
    let api = Signed::new(Arc::new(LosesDeployment(world.api())), key(Service::Payments), "holdfast", clock::wall());
    let saga = Saga::new(api.clone(), provider.clone(), Default::default());
    let watch = AccountWatch { api, provider: provider.clone(), saga: saga.clone(), has_webhooks: true };
    let (_account, watching) = watch.start();
    tokio::spawn(watching);
    tokio::spawn(async move { saga.run(std::future::pending()).await });
    let (mut buyer, _, payment) = world.paid_with("tok_visa").await;
    buyer.settled(&payment, "captured").await;
    provider.bank.give_back(&provider.bank.charges()[0].intent_id, Some(500)).unwrap();
    world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    tokio::time::sleep(Duration::from_secs(10)).await;
    assert_eq!(world.payment(&payment).await["refundedMinor"], 500);
}
