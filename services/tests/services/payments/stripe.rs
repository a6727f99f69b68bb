//! The client of Stripe's API against the sandbox as a separate server, over real sockets, and the reconciliation of
//! ledger and provider.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use axum::Json;
use axum::body::{Body, to_bytes};
use axum::extract::Request;
use axum::http::StatusCode;
use axum::middleware::{Next, from_fn};
use axum::response::{IntoResponse, Response};
use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::entities::PaymentMethod;
use holdfast_ledger::id::Id;
use holdfast_ledger::money::Currency;
use holdfast_services::client::{OverHttp, Signed, Timeouts};
use holdfast_services::payments::account::AccountWatch;
use holdfast_services::payments::payout_provider::PayoutProvider;
use holdfast_services::payments::provider::{Charge, Dispute, PaymentProvider, ProviderError};
use holdfast_services::payments::reconcile::{Kind, ReconcileError, reconcile};
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::sandbox_server;
use holdfast_services::payments::stripe::Stripe;
use holdfast_testkit::world::{settings, short_locks};
use holdfast_testkit::{clock, network};
use reqwest::redirect::Policy;
use serde_json::json;

use super::world::{World, key, usual};

/// Serves routes on their own port until the test ends.
pub async fn serve(routes: axum::Router) -> String {
    let listener = network::listener().await;
    let url = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(holdfast_api::server::serve(listener, routes, std::future::pending()));
    url
}

#[tokio::test(start_paused = true)]
async fn payments_over_http_leave_two_equal_books() {
    let world = World::new(short_locks(usual(), 300)).await;
    let provider = Arc::new(Sandbox::default());
    let url = serve(sandbox_server::routes(provider.clone())).await;
    // The locks are short, so no request waits for its turn.
    let stripe = Arc::new(Stripe::new(&url, "sk_test_1").unwrap().at_most(0));
    world.start(stripe.clone());
    let mut refunded = None;
    for (token, end) in [
        ("tok_visa", "captured"),
        ("pm_card_visa", "captured"),
        ("tok_chargeDeclinedLostCard", "declined"),
        ("tok_nonsense", "declined"),
        ("tok_3ds_100", "captured"),
        ("tok_3dsFails_100", "declined"),
        ("tok_3dsNever", "voided"),
        ("tok_captureFails", "capture_failed"),
    ] {
        let (mut buyer, order, payment) = world.paid_with(token).await;
        let settled = buyer.settled(&payment, end).await;
        if token == "tok_chargeDeclinedLostCard" {
            assert_eq!(settled["failure"], "generic_decline");
        }
        if token == "tok_visa" {
            refunded = Some((buyer, order, payment));
        }
    }
    let (mut buyer, order, payment) = refunded.unwrap();
    world.as_system(Command::RequestRefund { order: order.parse().unwrap() }).await;
    buyer.settled(&payment, "refunded").await;

    let report = reconcile(&world.signed(Service::Payments), &*stripe).await.unwrap();
    assert_eq!(report.differences, []);
    assert_eq!((report.payments, report.charges, report.captured, report.under_way), (8, 7, 2, 0));
    assert_eq!(report.captured_minor["USD"], 4_000);

    // A charge that the ledger does not know is reported.
    let stray = Charge {
        payment: holdfast_ledger::id::PaymentId(Id::mint(7, 7, 7)),
        order: holdfast_ledger::id::OrderId(Id::mint(7, 7, 8)),
        ledger: String::new(),
        amount_minor: 100,
        currency: Currency::USD,
        token: "tok_visa".into(),
        methods: vec![PaymentMethod::Card],
        guest_email: None,
    };
    let id = provider.create_intent("stray:1:intent", &stray).await.unwrap();
    provider.authorize("stray:1:authorize", &id, "tok_visa", None).await.unwrap();
    let report = reconcile(&world.signed(Service::Payments), &*stripe).await.unwrap();
    let kinds: Vec<_> = report.differences.iter().map(|difference| difference.kind).collect();
    assert_eq!(kinds, [Kind::UnknownToLedger]);
}

/// The ledger was restored to a time at which the payment had no charge yet, and its order expired before the service
/// polled it.
#[tokio::test(start_paused = true)]
async fn money_of_a_payment_that_was_given_up_is_named() {
    let world = World::new(short_locks(usual(), 300)).await;
    let provider = Sandbox::default();
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    let charge = Charge {
        payment: payment.parse().unwrap(),
        order: order.parse().unwrap(),
        ledger: String::new(),
        amount_minor: 2_000,
        currency: Currency::USD,
        token: "tok_visa".into(),
        methods: vec![PaymentMethod::Card],
        guest_email: None,
    };
    let id = provider.create_intent("lost:1:intent", &charge).await.unwrap();
    provider.authorize("lost:1:authorize", &id, "tok_visa", None).await.unwrap();
    while buyer.order_status(&order).await != "cancelled" {
        tokio::time::sleep(std::time::Duration::from_millis(20)).await;
    }
    world.start(Arc::new(Sandbox::default()));
    buyer.settled(&payment, "voided").await;
    let found = reconcile(&world.signed(Service::Payments), &provider).await.unwrap().differences;
    let kinds: Vec<_> = found.iter().map(|difference| difference.kind).collect();
    assert_eq!(kinds, [Kind::StillHeld]);
}

/// Rejects a return URL with a brace, as Stripe rejects an invalid one: <https://docs.stripe.com/error-codes#url-invalid>.
fn strict_about_urls(routes: axum::Router) -> axum::Router {
    routes.layer(from_fn(|request: Request, next: Next| async move {
        let (parts, body) = request.into_parts();
        let body = to_bytes(body, usize::MAX).await.unwrap();
        if body.starts_with(b"return_url=") && String::from_utf8_lossy(&body).contains("%7B") {
            let error = json!({"type": "invalid_request_error", "code": "url_invalid", "param": "return_url"});
            return (StatusCode::BAD_REQUEST, Json(json!({ "error": error }))).into_response();
        }
        next.run(Request::from_parts(parts, Body::from(body))).await
    }))
}

#[tokio::test(start_paused = true)]
async fn the_response_at_the_bank_ends_the_payment_and_leads_to_its_return_url() {
    let world = World::new(usual()).await;
    let url = serve(strict_about_urls(sandbox_server::routes(Arc::default()))).await;
    let stripe = Stripe::new(&url, "sk_test_1").unwrap().returning_to("https://tickets.example").unwrap();
    world.start(Arc::new(stripe));
    let http = reqwest::Client::builder().no_proxy().tls_certs_only([]).redirect(Policy::none()).build().unwrap();
    let [thanks, invalid] = ["thanks?a=1&b=2", "{order}"].map(|path| format!("{}/{path}", settings().own_url));
    for (response, end, return_url, back) in [
        ("yes", "captured", None, None),
        ("yes", "captured", Some(&thanks), Some(&thanks)),
        ("no", "declined", Some(&thanks), Some(&thanks)),
        ("yes", "captured", Some(&invalid), None),
    ] {
        let (mut buyer, order) = world.order().await;
        let body = json!({"orderId": order, "token": "tok_3dsNever", "returnUrl": return_url});
        let payment = buyer.send("POST", "/api/payments", Some(body)).await.is(202).id();
        let row = world.payment_until(&payment, |row| row["actionUrl"].is_string()).await;
        let asked_at = row["actionUrl"].as_str().unwrap();
        assert!(asked_at.starts_with(&url), "{asked_at}");
        let answered = http.post(asked_at).form(&[("answer", response)]).send().await.unwrap();
        let order_page = format!("https://tickets.example/orders/{order}");
        assert_eq!(answered.headers()["location"], back.unwrap_or(&order_page));
        let settled = buyer.settled(&payment, end).await;
        assert!(settled["nextAction"].is_null(), "{settled}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_sandbox_rejects_an_account_in_a_country_that_does_not_exist() {
    let url = serve(sandbox_server::routes(Arc::default())).await;
    let stripe = Stripe::new(&url, "sk_test_1").unwrap();
    let create = async |country| stripe.create_account(country, "ann@example.com", country).await;
    assert!(create("GB").await.is_ok());
    for country in ["ZZ", "UK"] {
        assert_eq!(create(country).await, Err(ProviderError::Fault("country_code_invalid".into())));
    }
}

/// Responds as Stripe does to an account of 2018, unless the request names a later version of the API.
fn of_an_old_account(routes: axum::Router) -> axum::Router {
    routes.layer(from_fn(|request: Request, next: Next| async move {
        let names_version = request.headers().contains_key("stripe-version");
        let (mut parts, body) = next.run(request).await.into_parts();
        let body = to_bytes(body, usize::MAX).await.unwrap();
        let text = String::from_utf8(body.to_vec()).unwrap();
        let text = if names_version { text } else { text.replace("next_action", "next_source_action") };
        parts.headers.remove("content-length");
        Response::from_parts(parts, Body::from(text))
    }))
}

#[tokio::test(start_paused = true)]
async fn buyers_of_an_old_account_are_sent_to_their_bank() {
    let world = World::new(usual()).await;
    let url = serve(of_an_old_account(sandbox_server::routes(Arc::new(Sandbox::default())))).await;
    let stripe = Stripe::new(&url, "sk_test_1").unwrap().returning_to("https://tickets.example").unwrap();
    world.start(Arc::new(stripe));
    let (_, _, payment) = world.paid_with("tok_3dsNever").await;
    world.payment_until(&payment, |payment| payment["actionUrl"].is_string()).await;
}

/// Rejects the requests below these paths, as Stripe does for a key without their permission:
/// <https://docs.stripe.com/keys/restricted-api-keys>.
fn denying(routes: axum::Router, paths: &'static [&'static str]) -> axum::Router {
    routes.layer(from_fn(move |request: Request, next: Next| async move {
        if paths.contains(&request.uri().path()) {
            let error = json!({ "error": { "type": "invalid_request_error" } });
            return (StatusCode::FORBIDDEN, Json(error)).into_response();
        }
        next.run(request).await
    }))
}

#[tokio::test(start_paused = true)]
async fn a_key_that_only_reads_is_named_without_a_charge_or_a_refund() {
    let missing = async |routes| {
        Stripe::new(&serve(routes).await, "rk_live_1").unwrap().at_most(0).describe_missing_permissions().await
    };
    let bank = Arc::new(Sandbox::default());
    let routes = || sandbox_server::routes(bank.clone());
    assert_eq!(missing(routes()).await, Ok(None));
    let only_reading = routes().layer(from_fn(|request: Request, next: Next| async move {
        let is_denied = request.method() == "POST" && request.uri().path() == "/v1/refunds";
        if is_denied { StatusCode::FORBIDDEN.into_response() } else { next.run(request).await }
    }));
    assert_eq!(missing(only_reading).await, Ok(Some("the key may not write Charges and Refunds".into())));
    let both = missing(denying(routes(), &["/v1/payment_intents", "/v1/events"])).await;
    assert_eq!(both, Ok(Some("the key may not read Events, nor write PaymentIntents".into())));
    assert!(bank.charges().is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_key_that_cannot_read_a_dispute_is_named_and_fails_the_reconciliation() {
    let (world, bank) = (World::new(usual()).await, Arc::new(Sandbox::default()));
    let url = serve(denying(sandbox_server::routes(bank.clone()), &["/v1/disputes", "/v1/events"])).await;
    let stripe = Arc::new(Stripe::new(&url, "rk_test_1").unwrap().at_most(0));
    assert_eq!(stripe.missing_permissions().await, Ok(vec!["Disputes", "Events"]));
    world.start(stripe.clone());
    let (mut buyer, _, payment) = world.paid_with("tok_visa").await;
    let charge = buyer.settled(&payment, "captured").await["intentId"].as_str().unwrap().to_string();
    let api = world.signed(Service::Payments);
    assert_eq!(reconcile(&api, &*stripe).await.unwrap().differences, []);
    bank.dispute(&charge, Dispute { status: DisputeStatus::Lost, amount_minor: 2_000 }).unwrap();
    assert_eq!(reconcile(&api, &*stripe).await, Err(ReconcileError::DisputesHidden(charge)));
}

/// Truncates the first response to each request, after the request took effect.
fn cutting(routes: axum::Router) -> axum::Router {
    let cut = Arc::new(Mutex::new(BTreeSet::new()));
    routes.layer(from_fn(move |request: Request, next: Next| {
        let (cut, asked) = (cut.clone(), format!("{} {}", request.method(), request.uri().path()));
        async move {
            let (mut parts, body) = next.run(request).await.into_parts();
            let body = to_bytes(body, usize::MAX).await.unwrap();
            let is_new = cut.lock().unwrap().insert(asked);
            let length = if is_new { body.len() / 2 } else { body.len() };
            parts.headers.remove("content-length");
            Response::from_parts(parts, Body::from(body.slice(..length)))
        }
    }))
}

/// Sells a ticket and refunds it, at a provider whose responses `disturbed` changes. Checks that money moved once each
/// way.
async fn pays_and_refunds_once(disturbed: fn(axum::Router) -> axum::Router) {
    let world = World::new(usual()).await;
    let provider = Arc::new(Sandbox::default());
    let url = serve(disturbed(sandbox_server::routes(provider.clone()))).await;
    world.start(Arc::new(Stripe::new(&url, "sk_test_1").unwrap().at_most(0)));
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    buyer.settled(&payment, "captured").await;
    world.as_system(Command::RequestRefund { order: order.parse().unwrap() }).await;
    buyer.settled(&payment, "refunded").await;
    let charges = provider.charges();
    assert_eq!((charges.len(), charges[0].captures, charges[0].refunded_minor), (1, 1, 2_000));
}

#[tokio::test(start_paused = true)]
async fn half_answers_move_no_money_twice() {
    pays_and_refunds_once(cutting).await;
}

/// Rejects all keys at first, as if they had come before with other parameters: from another release, for example.
fn knowing_all_keys(routes: axum::Router) -> axum::Router {
    routes.layer(from_fn(|request: Request, next: Next| async move {
        let key = request.headers().get("idempotency-key").and_then(|key| key.to_str().ok()).unwrap_or_default();
        // A key that was chosen again ends with the time, as a fifth part. That of a refund has its next attempt.
        if key.split(':').count() == 4 && !key.contains("-1:") {
            let error = json!({ "error": { "type": "idempotency_error" } });
            return (StatusCode::BAD_REQUEST, Json(error)).into_response();
        }
        next.run(request).await
    }))
}

#[tokio::test(start_paused = true)]
async fn keys_with_other_parameters_stop_no_payment() {
    pays_and_refunds_once(knowing_all_keys).await;
}

/// The service was down when the money went back, and its webhook was lost.
#[tokio::test(start_paused = true)]
async fn refunds_are_found_among_the_accounts_events() {
    let world = World::new(usual()).await;
    let bank = Arc::new(Sandbox::default());
    let url = serve(sandbox_server::routes(bank.clone())).await;
    let stripe = Arc::new(Stripe::new(&url, "sk_test_1").unwrap());
    let saga = world.start(stripe.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    buyer.settled(&payment, "captured").await;
    bank.give_back(&bank.charges()[0].intent_id, None).unwrap();
    let watch = AccountWatch { api: world.signed(Service::Payments), provider: stripe, saga, has_webhooks: false };
    let (_account, watching) = watch.start();
    tokio::spawn(watching);
    buyer.settled(&payment, "refunded").await;
    assert_eq!(buyer.order_status(&order).await, "refunded");
}

/// A buyer of several tickets disputes one of them.
#[tokio::test(start_paused = true)]
async fn a_lost_dispute_about_a_part_leaves_the_order_complete() {
    let world = World::new(usual()).await;
    let bank = Arc::new(Sandbox::default());
    let url = serve(sandbox_server::routes(bank.clone())).await;
    let stripe = Arc::new(Stripe::new(&url, "sk_test_1").unwrap().at_most(0));
    let saga = world.start(stripe.clone());
    let watch =
        AccountWatch { api: world.signed(Service::Payments), provider: stripe.clone(), saga, has_webhooks: false };
    let (account, watching) = watch.start();
    tokio::spawn(watching);
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    buyer.settled(&payment, "captured").await;
    let intent_id = bank.charges()[0].intent_id.clone();
    for (status, amount_minor, recorded, order_status) in [
        (DisputeStatus::Opened, 500, "opened", "complete"),
        (DisputeStatus::Lost, 500, "won", "complete"),
        (DisputeStatus::Lost, 1_950, "lost", "refunded"),
    ] {
        bank.dispute(&intent_id, Dispute { status, amount_minor }).unwrap();
        assert!(account.enqueue(intent_id.clone()));
        let shown = world.payment_until(&payment, |payment| payment["dispute"] == recorded).await;
        assert_eq!(buyer.order_status(&order).await, order_status);
        if recorded == "won" {
            assert_eq!(shown["refundedMinor"], 500, "the seller keeps the rest");
        }
        let report = reconcile(&world.signed(Service::Payments), &*stripe).await.unwrap();
        assert_eq!(report.differences, [], "{recorded}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_provider_that_is_away_declines_nobody() {
    let world = World::new(usual()).await;
    // Nothing listens there: the port was free a moment ago.
    let gone = network::listener().await.local_addr().unwrap();
    let away = world.saga(Arc::new(Stripe::new(&format!("http://{gone}"), "sk_test_1").unwrap()));
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    let taken = away.drive(payment.parse().unwrap()).await;
    assert!(matches!(taken, holdfast_services::payments::PaymentProgress::Unavailable(_)), "{taken:?}");
    // A response that does not come from Stripe is not a decision either.
    let stranger = serve(axum::Router::new()).await;
    let stranger = world.saga(Arc::new(Stripe::new(&stranger, "sk_test_1").unwrap()));
    let taken = stranger.drive(payment.parse().unwrap()).await;
    assert!(matches!(taken, holdfast_services::payments::PaymentProgress::Unavailable(_)), "{taken:?}");
    assert_eq!(buyer.order_status(&order).await, "awaiting:payment");
    let back = serve(sandbox_server::routes(Arc::new(Sandbox::default()))).await;
    world.start(Arc::new(Stripe::new(&back, "sk_test_1").unwrap()));
    buyer.settled(&payment, "captured").await;
}

#[tokio::test(start_paused = true)]
async fn a_node_that_is_gone_is_passed_over() {
    let world = World::new(usual()).await;
    let gone = network::listener().await.local_addr().unwrap();
    let urls = [format!("http://{gone}"), serve(world.router.clone()).await];
    let api = Arc::new(OverHttp::new(&urls, Timeouts::default()).unwrap());
    let api = Signed::new(api, key(Service::Payments), "holdfast", clock::wall());
    let open: Vec<serde_json::Value> = api.get("/api/services/payments?state=open").await.unwrap();
    assert!(open.is_empty());
}
