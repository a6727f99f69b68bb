//! Which payment the service works on next, and what its events cost.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::body::Body;
use axum::{Router, extract::Request};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use holdfast_ledger::command::{Command, RefundPart, Service};
use holdfast_ledger::id::PaymentId;
use holdfast_services::client::{Api, InProcess, Signed, Unreachable};
use holdfast_services::payments::row::{PaymentRow, Revision};
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::sandbox_server::conditions::Conditions;
use holdfast_services::payments::{PaymentProgress, Saga, Settings, sandbox_server};
use holdfast_testkit::clock;
use tower::ServiceExt;

use super::world::{World, key, usual};

/// The revision of a payment's first event.
const NEW: Revision = Revision { lineage: 0, version: 0 };

/// Records the payment of each request about one.
struct Recorder {
    api: InProcess<Router, Body>,
    payments: Mutex<Vec<PaymentId>>,
    queries: Mutex<Vec<String>>,
}

impl Api for Recorder {
    fn call(&self, request: http::Request<Bytes>) -> BoxFuture<'_, Result<http::Response<Bytes>, Unreachable>> {
        let path = request.uri().path().strip_prefix("/api/services/payments/");
        let payment = path.and_then(|path| path.split('/').next()?.parse::<PaymentId>().ok());
        self.payments.lock().unwrap().extend(payment);
        self.queries.lock().unwrap().extend(request.uri().query().map(String::from));
        self.api.call(request)
    }
}

fn recorded_saga(world: &World, settings: Settings) -> (Saga, Arc<Recorder>) {
    let recorder = Arc::new(Recorder { api: world.api(), payments: Mutex::default(), queries: Mutex::default() });
    let api = Signed::new(recorder.clone(), key(Service::Payments), "holdfast", clock::wall());
    (Saga::new(api, Arc::new(Sandbox::default()), settings), recorder)
}

async fn requested(world: &World, count: usize) -> Vec<PaymentId> {
    let mut payments = Vec::new();
    for _ in 0..count {
        payments.push(world.paid_with("tok_visa").await.2.parse().unwrap());
    }
    payments
}

async fn captured(world: &World, payment: PaymentId) -> Revision {
    let row = world.payment_until(&payment.to_string(), |row| row["status"] == "captured").await;
    serde_json::from_value::<PaymentRow>(row).unwrap().revision()
}

#[tokio::test(start_paused = true)]
async fn a_new_payment_does_not_overtake_those_that_wait_for_a_slot() {
    let world = World::new(usual()).await;
    let payments = requested(&world, 4).await;
    let (saga, recorder) = recorded_saga(&world, Settings { in_hand_max: 1, ..Settings::default() });
    saga.hint(payments[0], NEW);
    saga.hint(payments[1], NEW);
    // The slot is free again when the first payment can be taken up.
    while saga.drive(payments[0]).await != PaymentProgress::Done {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    saga.hint(payments[3], NEW);
    saga.run(async {
        captured(&world, payments[3]).await;
    })
    .await;
    let mut started = Vec::new();
    for payment in recorder.payments.lock().unwrap().iter() {
        if !started.contains(payment) {
            started.push(*payment);
        }
    }
    assert_eq!(started, payments);
}

#[tokio::test(start_paused = true)]
async fn the_events_of_its_own_steps_cost_the_service_no_request() {
    let world = World::new(usual()).await;
    let payments = requested(&world, 3).await;
    let (saga, recorder) = recorded_saga(&world, Settings::default());
    for payment in &payments {
        assert_eq!(saga.drive(*payment).await, PaymentProgress::Done);
    }
    let last = captured(&world, payments[0]).await;
    recorder.payments.lock().unwrap().clear();
    (0..=last.version).for_each(|version| saga.hint(payments[0], Revision { version, ..last }));
    saga.hint(payments[1], Revision { version: last.version + 1, ..last });
    saga.hint(payments[2], Revision { lineage: last.lineage + 1, version: 0 });
    saga.drain().await;
    let mut read = recorder.payments.lock().unwrap().clone();
    read.sort();
    // A first event reads one node's state. The payment does not wait for its intent there, so it is read again.
    assert_eq!(read, [payments[1], payments[2], payments[2]], "only a later change, and one after a restore");
}

#[tokio::test(start_paused = true)]
async fn a_rate_limited_sandbox_rejects_the_excess_of_each_second() {
    let routes = Conditions { rate: Some(2), ..Conditions::default() }.apply_to(sandbox_server::routes(Arc::default()));
    let status = async |path: &str| {
        let request = Request::get(path).header("authorization", "Bearer sk_test_1").body(Body::empty()).unwrap();
        routes.clone().oneshot(request).await.unwrap().status().as_u16()
    };
    for _ in 0..2 {
        for expected in [200, 200, 429] {
            assert_eq!(status("/v1/payment_intents").await, expected);
        }
        assert_eq!(status("/livez").await, 200);
        tokio::time::advance(Duration::from_secs(1)).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_sandbox_with_live_limits_rejects_the_excess_of_an_endpoint_and_of_the_requests_in_progress() {
    let conditions = Conditions { has_latency: true, ..Conditions::LIVE };
    let routes = conditions.apply_to(sandbox_server::routes(Arc::default()));
    let rejected = async |path: &str| {
        let send = |_| {
            routes.clone().oneshot(Request::post(format!("/v1/payment_intents{path}")).body(Body::empty()).unwrap())
        };
        let responses = futures_util::future::join_all((0..30).map(send)).await;
        responses.iter().flatten().filter(|response| response.status() == 429).count()
    };
    assert_eq!(tokio::join!(biased; rejected(""), rejected("/pi_1/confirm"), rejected("/pi_1/capture")), (5, 5, 30));
    assert_eq!(conditions.payments_per_s(), Some(50.0 / 2.6));
}

#[tokio::test(start_paused = true)]
async fn a_busy_service_without_events_lists_only_new_payments_and_still_refunds_an_old_one() {
    let world = World::new(usual()).await;
    let (saga, recorder) = recorded_saga(&world, Settings { sweep_interval: None, ..Settings::default() });
    let notify = async {
        loop {
            saga.notify();
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    let sale = async {
        let (_, order, old) = world.paid_with("tok_visa").await;
        captured(&world, old.parse().unwrap()).await;
        let mut slow = Vec::new();
        for _ in 0..8 {
            slow.push(world.paid_with("tok_slow").await.2);
        }
        let new = requested(&world, 1).await[0];
        captured(&world, new).await;
        let part = RefundPart::Amount("5".parse().unwrap());
        world.as_system(Command::RefundLines { order: order.parse().unwrap(), part }).await;
        world.payment_until(&old, |row| row["refundedMinor"] == 500).await;
        assert_eq!(world.payment(&slow[0]).await["status"], "requested", "the service is still busy");
    };
    tokio::select! {
        () = saga.run(notify) => unreachable!("nothing stops the service"),
        () = sale => {}
    }
    assert!(recorder.queries.lock().unwrap().iter().any(|query| query.contains("after=")));
}
