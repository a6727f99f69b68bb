//! The confirmation of an intent with a confirmation token, against scripted responses of Stripe.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

use axum::extract::Request;
use axum::http::StatusCode;
use axum::{Json, Router};
use holdfast_services::payments::stripe::Stripe;
use holdfast_services::payments::{PaymentProgress, Saga};
use serde_json::{Value, json};

use super::stripe::serve;
use super::world::{World, usual};

/// The end of a request's path, and the response to it.
type Exchange = (&'static str, Value);

/// A payment whose intent is created, and a service that is not started.
struct Attempt {
    world: World,
    saga: Saga,
    payment: String,
    expected: Arc<Mutex<VecDeque<Exchange>>>,
    bodies: Arc<Mutex<Vec<String>>>,
}

fn intent(status: &str, next_action: Value) -> Value {
    json!({ "id": "pi_1", "amount": 2_000, "currency": "usd", "status": status, "next_action": next_action })
}

fn created() -> Value {
    intent("requires_payment_method", Value::Null)
}

fn challenged() -> Value {
    intent(
        "requires_action",
        json!({ "type": "redirect_to_url", "redirect_to_url": { "url": "https://bank.example" } }),
    )
}

/// <https://docs.stripe.com/api/idempotent_requests>
fn other_parameters() -> Value {
    json!({ "error": { "type": "idempotency_error" } })
}

impl Attempt {
    async fn new(return_url: Option<String>) -> Attempt {
        let world = World::new(usual()).await;
        let expected = Arc::new(Mutex::new(VecDeque::from([("/payment_intents", created())])));
        let bodies = Arc::new(Mutex::new(Vec::new()));
        let (script, log) = (expected.clone(), bodies.clone());
        let url = serve(Router::new().fallback(move |request: Request| async move {
            let path = request.uri().path().to_string();
            let body = axum::body::to_bytes(request.into_body(), usize::MAX).await.unwrap();
            log.lock().unwrap().push(String::from_utf8_lossy(&body).into_owned());
            let (end, response) = script.lock().unwrap().pop_front().expect("no further request");
            assert!(path.ends_with(end), "{path}");
            (if response["error"].is_null() { StatusCode::OK } else { StatusCode::BAD_REQUEST }, Json(response))
        }))
        .await;
        let stripe = Stripe::new(&url, "sk_test_1").unwrap().returning_to("https://tickets.example").unwrap();
        let (mut buyer, order) = world.order().await;
        let body = json!({ "orderId": order, "token": "ctoken_1", "returnUrl": return_url });
        let payment = buyer.send("POST", "/api/payments", Some(body)).await.is(202).id();
        Attempt { saga: world.saga(Arc::new(stripe.at_most(0))), world, payment, expected, bodies }
    }

    /// Lets the service work, which must make exactly these requests. Returns its result, and the payment.
    async fn work(&self, exchanges: impl IntoIterator<Item = Exchange>) -> (PaymentProgress, Value) {
        self.expected.lock().unwrap().extend(exchanges);
        let progress = self.saga.drive(self.payment.parse().unwrap()).await;
        assert!(self.expected.lock().unwrap().is_empty(), "requests are missing: {progress:?}");
        (progress, self.world.payment(&self.payment).await)
    }
}

#[tokio::test(start_paused = true)]
async fn every_confirmation_with_a_token_requests_a_url_for_its_challenge() {
    for return_url in [None, Some(format!("{}/thanks", holdfast_testkit::world::settings().own_url))] {
        let attempt = Attempt::new(return_url).await;
        let (_, payment) = attempt.work([("/confirm", challenged())]).await;
        assert_eq!(payment["actionUrl"], "https://bank.example");
        let sent = attempt.bodies.lock().unwrap().pop().unwrap();
        assert!(sent.contains("confirmation_token=ctoken_1") && sent.contains("use_stripe_sdk=false"), "{sent}");
    }
}

#[tokio::test(start_paused = true)]
async fn only_a_challenge_for_stripes_script_is_a_fault_of_the_shop() {
    for (kind, is_fault) in [("use_stripe_sdk", true), ("await_authorization", false)] {
        let waits = intent("requires_action", json!({ "type": kind }));
        let (_, payment) = Attempt::new(None).await.work([("/confirm", waits.clone()), ("/pi_1", waits)]).await;
        assert_eq!((&payment["status"], payment["fault"].is_string()), (&json!("requested"), is_fault), "{payment}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_key_that_another_build_has_used_leads_to_a_read_and_no_second_confirmation() {
    let attempt = Attempt::new(None).await;
    let (progress, payment) = attempt.work([("/confirm", other_parameters()), ("/pi_1", challenged())]).await;
    assert_eq!((progress, &payment["actionUrl"]), (PaymentProgress::Waits, &json!("https://bank.example")));
}

#[tokio::test(start_paused = true)]
async fn a_token_that_another_build_is_confirming_is_not_declined() {
    let attempt = Attempt::new(None).await;
    let used = json!({ "error": { "type": "invalid_request_error", "param": "confirmation_token" } });
    let (progress, payment) =
        attempt.work([("/confirm", other_parameters()), ("/pi_1", created()), ("/confirm", used)]).await;
    assert!(matches!(progress, PaymentProgress::Unavailable(_)), "{progress:?}");
    assert_eq!((&payment["status"], &payment["fault"]), (&json!("requested"), &Value::Null));
    let [held, captured] = ["requires_capture", "succeeded"].map(|status| intent(status, Value::Null));
    assert_eq!(attempt.work([("/pi_1", held), ("/capture", captured)]).await.1["status"], "captured");
}
