//! When a requested transfer is made, and when it is not.

use std::sync::Arc;
use std::time::Duration;

use holdfast_events::wire::payments::payouts::Work;
use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::id::PayoutId;
use holdfast_services::payments::payout_provider::{NewTransfer, PayoutProvider, TransferFilter};
use holdfast_services::payments::provider::{PaymentProvider, ProviderError, ProviderKind};
use holdfast_services::payments::reconcile::{Kind, reconcile, record};
use holdfast_services::payments::sandbox::Sandbox;
use serde_json::{Value, json};

use super::provider::Scripted;
use super::restores::lost_id;
use super::world::{Person, World, usual};

/// A shop in test mode, and a seller who has 20 dollars due. A service runs only when the test says so.
struct Shop {
    world: World,
    bank: Arc<Sandbox>,
    operator: Person,
}

impl Shop {
    /// Returns the shop, and the open request for the seller's money.
    async fn with_request() -> (Shop, NewTransfer) {
        let world = World::new(usual()).await;
        let (mut seller, mut buyer) = (world.person().await, world.person().await);
        let mut shop = Shop { operator: world.operator().await, world, bank: Arc::default() };
        shop.set_policy(json!({ "enabled": true, "feePercent": "0", "delayDays": 0 })).await;
        let selling = async {
            let ticket = json!({ "title": "Cup final", "price": 20, "delivery": "seller" });
            let ticket = seller.send("POST", "/api/tickets", Some(ticket)).await.is(201).id();
            let order = buyer.send("POST", "/api/orders", Some(json!({ "ticketId": ticket }))).await.is(201).id();
            let payment = buyer.pay(&order, "tok_visa").await;
            buyer.settled(&payment, "captured").await;
            seller.send("POST", &format!("/api/orders/{order}/sent"), Some(json!({}))).await.is(200);
            seller.send("POST", "/api/sales/payout-account", Some(json!({ "country": "DE" }))).await.is(200);
            assert_eq!(seller.get("/api/sales/payout-account").await["status"], "ready");
        };
        shop.serve_during(ProviderKind::StripeTest, selling).await;
        let request = json!({ "sellerId": shop.balance().await["sellerId"], "currency": "USD", "channel": "provider" });
        shop.operator.send("POST", "/api/operator/payouts", Some(request)).await.is(202);
        let work: Work = shop.world.signed(Service::Payments).get("/api/services/payouts").await.unwrap();
        (shop, NewTransfer::from(&work.transfers[0]))
    }

    async fn serve_during(&self, kind: ProviderKind, work: impl Future<Output = ()>) {
        self.world.saga(Arc::new(Scripted { bank: self.bank.clone(), kind, ..Scripted::default() })).run(work).await;
    }

    /// Runs a service for many rounds, and returns the provider's transfers.
    async fn serve(&self, kind: ProviderKind) -> Vec<NewTransfer> {
        self.serve_during(kind, tokio::time::sleep(Duration::from_secs(3))).await;
        let listed = self.payouts().transfers(TransferFilter::Since(0), None).await.unwrap();
        listed.transfers.iter().map(|transfer| transfer.request().unwrap()).collect()
    }

    /// Runs a service, while an earlier request for `late` takes nearly the longest time to arrive at the provider.
    async fn serve_while_arriving(&self, late: &NewTransfer) {
        let (kind, transfer_delay) = (ProviderKind::StripeTest, Duration::from_secs(10));
        let provider = Scripted { bank: self.bank.clone(), kind, transfer_delay, ..Scripted::default() };
        let arriving = async {
            tokio::time::sleep(Duration::from_secs(9)).await;
            self.payouts().transfer("late", &self.world.shop_name(), late).await.unwrap();
            tokio::time::sleep(transfer_delay * 2).await;
        };
        self.world.saga(Arc::new(provider)).run(arriving).await;
    }

    /// Sends the seller money in the provider's dashboard. Returns that transfer and its id.
    async fn send_outside(&self, request: &NewTransfer, amount_minor: u64) -> (NewTransfer, String) {
        let outside = NewTransfer { payout: PayoutId(lost_id()), amount_minor, ..request.clone() };
        let id = self.payouts().transfer("outside", "no ledger", &outside).await.unwrap();
        (outside, id)
    }

    async fn adjust(&mut self, request: &NewTransfer, amount: i64) {
        let body = json!({ "sellerId": request.seller, "currency": "USD", "amount": amount, "reason": "Agreed" });
        self.operator.send("POST", "/api/operator/adjustments", Some(body)).await.is(201);
    }

    fn payouts(&self) -> &dyn PayoutProvider {
        self.bank.payouts().unwrap()
    }

    async fn set_policy(&mut self, change: Value) {
        self.operator.send("PUT", "/api/operator/payout-policy", Some(change)).await.is(200);
    }

    async fn balance(&mut self) -> Value {
        self.operator.get("/api/operator/balances").await[0].take()
    }
}

#[tokio::test(start_paused = true)]
async fn a_request_waits_for_a_key_of_its_mode_and_for_the_end_of_a_pause() {
    let (mut shop, request) = Shop::with_request().await;
    assert_eq!(shop.serve(ProviderKind::StripeLive).await, []);
    shop.set_policy(json!({ "paused": true })).await;
    assert_eq!(shop.serve(ProviderKind::StripeTest).await, []);
    shop.set_policy(json!({ "paused": false })).await;
    assert_eq!(shop.serve(ProviderKind::StripeTest).await, [request]);
}

#[tokio::test(start_paused = true)]
async fn a_pause_that_begins_during_the_comparison_stops_the_transfer() {
    let (mut shop, _) = Shop::with_request().await;
    let (kind, listing) = (ProviderKind::StripeTest, Duration::from_secs(4));
    let saga = shop.world.saga(Arc::new(Scripted { bank: shop.bank.clone(), kind, listing, ..Scripted::default() }));
    let pausing = async {
        tokio::time::sleep(listing / 2).await;
        shop.set_policy(json!({ "paused": true })).await;
        tokio::time::sleep(listing).await;
    };
    saga.run(pausing).await;
    assert_eq!(shop.serve(kind).await, []);
}

#[tokio::test(start_paused = true)]
async fn a_restored_request_is_not_sent_although_it_is_due() {
    let (mut shop, _) = Shop::with_request().await;
    shop.world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    shop.set_policy(json!({ "paused": false })).await;
    assert_eq!(shop.serve(ProviderKind::StripeTest).await, []);
}

#[tokio::test(start_paused = true)]
async fn the_transfer_of_another_ledger_with_the_same_id_settles_no_request() {
    let (shop, request) = Shop::with_request().await;
    let foreign = NewTransfer { account: "acct_other".into(), ..request.clone() };
    shop.payouts().transfer("other", "another", &foreign).await.unwrap();
    assert!(shop.serve(ProviderKind::StripeTest).await.contains(&request));
}

#[tokio::test(start_paused = true)]
async fn a_restored_request_is_closed_unsent_and_a_lost_transfer_is_recorded() {
    let (mut shop, request) = Shop::with_request().await;
    let lost = NewTransfer { payout: PayoutId(lost_id()), amount_minor: 500, ..request };
    shop.payouts().transfer("lost", &shop.world.shop_name(), &lost).await.unwrap();
    shop.world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    assert_eq!(shop.serve(ProviderKind::StripeTest).await, [lost]);
    let balance = shop.balance().await;
    assert_eq!((&balance["paidOut"], &balance["requested"]), (&json!(5), &Value::Null), "{balance}");
}

#[tokio::test(start_paused = true)]
async fn a_lost_transfer_is_recorded_although_no_request_is_open() {
    let (mut shop, request) = Shop::with_request().await;
    shop.serve(ProviderKind::StripeTest).await;
    let lost = NewTransfer { payout: PayoutId(lost_id()), amount_minor: 500, ..request };
    shop.payouts().transfer("lost", &shop.world.shop_name(), &lost).await.unwrap();
    shop.world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    shop.serve(ProviderKind::StripeTest).await;
    assert_eq!(shop.balance().await["paidOut"], 25);
}

#[tokio::test(start_paused = true)]
async fn a_transfer_that_arrives_after_the_pause_of_a_restore_is_recorded() {
    let (mut shop, request) = Shop::with_request().await;
    shop.serve(ProviderKind::StripeTest).await;
    shop.world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    shop.serve(ProviderKind::StripeTest).await;
    shop.set_policy(json!({ "paused": false })).await;
    shop.serve_while_arriving(&NewTransfer { payout: PayoutId(lost_id()), amount_minor: 500, ..request }).await;
    assert_eq!(shop.balance().await["paidOut"], 25);
}

#[tokio::test(start_paused = true)]
async fn a_transfer_that_arrives_after_its_request_became_void_is_recorded() {
    let (mut shop, request) = Shop::with_request().await;
    shop.adjust(&request, -5).await;
    shop.serve_while_arriving(&request).await;
    assert_eq!(shop.balance().await["paidOut"], 20);
}

#[tokio::test(start_paused = true)]
async fn the_request_of_a_banned_seller_is_closed_unsent() {
    let (mut shop, request) = Shop::with_request().await;
    shop.world.as_system(Command::BanUser { user: request.seller }).await;
    assert_eq!(shop.serve(ProviderKind::StripeTest).await, []);
    assert_eq!(shop.balance().await["requested"], Value::Null);
}

#[tokio::test(start_paused = true)]
async fn a_transfer_in_the_dashboard_is_not_paid_again_and_reconcile_finds_its_reversal() {
    let (mut shop, request) = Shop::with_request().await;
    let (outside, id) = shop.send_outside(&request, 2_000).await;
    assert_eq!(shop.serve(ProviderKind::StripeTest).await, [outside]);
    assert_eq!(shop.balance().await["paidOut"], 20);

    shop.bank.payouts.reverse(&id, 500);
    let api = shop.world.signed(Service::Payments);
    let provider = Scripted { bank: shop.bank.clone(), kind: ProviderKind::StripeTest, ..Scripted::default() };
    let report = reconcile(&api, &provider).await.unwrap();
    assert_eq!(report.differences.iter().map(|it| it.kind).collect::<Vec<_>>(), [Kind::TransferUnrecorded]);
    assert_eq!(shop.balance().await["paidOut"], 20);
    record(&api, &provider, &report).await.unwrap();
    assert_eq!(reconcile(&api, &provider).await.unwrap().differences, []);
    assert_eq!(shop.balance().await["paidOut"], 15);
}

#[tokio::test(start_paused = true)]
async fn a_request_that_its_comparison_makes_due_again_still_waits_for_the_end_of_a_pause() {
    let (mut shop, first) = Shop::with_request().await;
    shop.serve(ProviderKind::StripeTest).await;
    shop.adjust(&first, 5).await;
    let request = json!({ "sellerId": first.seller, "currency": "USD", "channel": "provider" });
    shop.operator.send("POST", "/api/operator/payouts", Some(request)).await.is(202);
    shop.adjust(&first, -5).await;
    shop.set_policy(json!({ "paused": true })).await;
    shop.bank.payouts.reverse(&format!("tr_sandbox_{}", first.payout), 500);
    assert_eq!(shop.serve(ProviderKind::StripeTest).await, [first]);
    assert_eq!(shop.balance().await["requested"], 5);
}

#[tokio::test(start_paused = true)]
async fn a_restore_to_before_the_first_payout_finds_the_transfers_and_pauses() {
    let world = World::new(usual()).await;
    let seller = world.person().await.get("/api/users/currentuser").await["currentUser"]["id"].take();
    let mut shop = Shop { operator: world.operator().await, world, bank: Arc::default() };
    let (seller, currency) = (seller.as_str().unwrap().parse().unwrap(), "USD".parse().unwrap());
    let lost =
        NewTransfer { payout: PayoutId(lost_id()), seller, currency, amount_minor: 500, account: "acct_1".into() };
    shop.payouts().transfer("lost", &shop.world.shop_name(), &lost).await.unwrap();
    shop.world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    shop.serve(ProviderKind::StripeTest).await;
    assert_eq!(shop.balance().await["paidOut"], 5);
    assert_eq!(shop.operator.get("/api/operator/payout-policy").await["paused"], true);
}

#[tokio::test(start_paused = true)]
async fn reconcile_leaves_the_transfers_of_a_seller_with_an_open_request_to_its_attempt() {
    let (shop, request) = Shop::with_request().await;
    shop.send_outside(&request, 500).await;
    let provider = Scripted { bank: shop.bank.clone(), kind: ProviderKind::StripeTest, ..Scripted::default() };
    let report = reconcile(&shop.world.signed(Service::Payments), &provider).await.unwrap();
    assert_eq!((report.under_way, report.differences), (1, Vec::new()));
}

#[tokio::test(start_paused = true)]
async fn a_transfer_that_fails_shows_its_reason_and_only_an_uncertain_one_is_retried() {
    let refused = |code: &str| ProviderError::Refused(code.into());
    for (error, lacks_currency, failure, attempts) in [
        (refused("balance_insufficient"), false, "balance_insufficient", 1),
        (refused("balance_insufficient"), true, "currency_not_settled", 1),
        (refused("account_invalid"), true, "account_invalid", 1),
        (ProviderError::Fault("the key lacks a right".into()), false, "the key lacks a right", 3),
    ] {
        let (mut shop, _) = Shop::with_request().await;
        let kind = ProviderKind::StripeTest;
        let provider = Arc::new(Scripted { kind, transfer_error: Some(error), lacks_currency, ..Scripted::default() });
        // The backoffs are 2, 4 and 8 s.
        shop.world.saga(provider.clone()).run(tokio::time::sleep(Duration::from_secs(3 * attempts as u64))).await;
        assert_eq!(
            (shop.balance().await["failure"].as_str(), provider.take_count("transfer")),
            (Some(failure), attempts)
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_seller_gets_a_new_account_only_for_another_country_or_a_deleted_one() {
    let world = World::new(usual()).await;
    let (mut seller, policy) = (world.person().await, json!({ "enabled": true }));
    world.operator().await.send("PUT", "/api/operator/payout-policy", Some(policy)).await.is(200);
    let provider = Arc::new(Scripted::default());
    world.start(provider.clone());
    // The country for which the seller wants a link, the provider's account, and what results.
    for (country, is_ready, created, status) in [
        (Some("DE"), Some(false), 1, "incomplete"),
        (Some("DE"), Some(false), 0, "incomplete"),
        (None, None, 0, "incomplete"),
        (Some("DE"), None, 1, "incomplete"),
        (Some("FR"), Some(false), 1, "incomplete"),
        (None, Some(true), 0, "ready"),
    ] {
        provider.set_readiness(is_ready);
        if let Some(country) = country {
            seller.send("POST", "/api/sales/payout-account", Some(json!({ "country": country }))).await.is(200);
        }
        assert_eq!(seller.get("/api/sales/payout-account").await["status"], status);
        assert_eq!(provider.take_count("create_account"), created, "{country:?} {is_ready:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn only_a_key_of_the_shops_mode_creates_accounts() {
    // A live key does not make the shop live before its first payment.
    for (kind, code) in
        [(ProviderKind::StripeLive, "payout_account_refused"), (ProviderKind::Sandbox, "payout_account_pending")]
    {
        let world = World::new(usual()).await;
        let provider = Some(holdfast_ledger::entities::Provider::StripeTest);
        world.as_system(Command::SetDeployment { provider, relays_events: None }).await;
        let (mut seller, policy) = (world.person().await, json!({ "enabled": true }));
        world.operator().await.send("PUT", "/api/operator/payout-policy", Some(policy)).await.is(200);
        let provider = Arc::new(Scripted { kind, ..Scripted::default() });
        world.start(provider.clone());
        let response = seller.send("POST", "/api/sales/payout-account", Some(json!({ "country": "DE" }))).await;
        assert_eq!((response.code(), provider.take_count("create_account")), (code, 0));
    }
}
