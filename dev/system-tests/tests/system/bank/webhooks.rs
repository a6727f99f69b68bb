//! The provider's webhooks at a running worker: hints that are verified and deduplicated, and whose content is never
//! trusted.

use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_services::payments::webhook::{TOLERANCE_S, sign};
use serde_json::{Value, json};

use super::{Money, Shop, WEBHOOK_SECRET};
use crate::support::people::Locked;
use crate::support::stripe::Stripe;
use crate::support::{TIMEOUT, TestDir, http};

fn now_s() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970").as_secs()
}

/// Posts a body to the worker's listener.
pub async fn post(url: &str, body: &str, signature: &str) -> (u16, String) {
    let request = http(TIMEOUT).post(format!("{url}/webhooks/stripe")).header("stripe-signature", signature);
    let response = request.body(body.to_string()).send().await.expect("the worker answers");
    let status = response.status().as_u16();
    let output: Value = response.json().await.expect("JSON");
    (status, output["result"].as_str().unwrap_or_default().to_string())
}

/// Posts a body that the provider has signed at `time_s`.
pub async fn post_signed(url: &str, body: &str, time_s: u64) -> (u16, String) {
    post(url, body, &sign(WEBHOOK_SECRET.as_bytes(), body.as_bytes(), time_s)).await
}

fn event(id: &str, event_type: &str, payment: &str) -> String {
    let object = json!({ "id": "pi_1", "metadata": { "payment": payment } });
    json!({ "id": id, "type": event_type, "data": { "object": object } }).to_string()
}

async fn payment_of(locked: &Locked) -> String {
    locked.shown().await["paymentId"].as_str().expect("a payment").to_string()
}

#[tokio::test(flavor = "multi_thread")]
async fn repeated_late_and_forged_webhooks_are_harmless() {
    let dir = TestDir::new();
    let bank = Stripe::bank(dir.path()).await;
    let shop = Shop::start(dir, bank).await;
    let url = shop.deployment.payments[0].url.clone();
    let (bought, waiting) = (shop.people.lock_one().await, shop.people.lock_one().await);
    assert_eq!(bought.pay("tok_visa").await.expect("paid").status, 201);
    bought.settled("captured").await;
    waiting.pay("tok_3dsNever");
    waiting.payment_until("sent to their bank", |payment| payment["nextAction"]["url"].is_string()).await;
    let (paid, asked) = (payment_of(&bought).await, payment_of(&waiting).await);
    // The worker polls the pending payment constantly, so only requests about the paid one are counted.
    let before = shop.charge(&bought.order).await;

    // The webhooks arrive late and in reverse order, and then a second time.
    let told = [
        ("evt_3", "payment_intent.succeeded"),
        ("evt_2", "payment_intent.amount_capturable_updated"),
        ("evt_1", "payment_intent.created"),
    ];
    for output in ["taken", "seen before"] {
        for (id, event_type) in told {
            let response = post_signed(&url, &event(id, event_type, &paid), now_s()).await;
            assert_eq!(response, (200, output.to_string()), "{id}");
        }
    }
    // This webhook claims more than has happened.
    let untrue = post_signed(&url, &event("evt_4", "payment_intent.succeeded", &asked), now_s()).await;
    assert_eq!(untrue, (200, "taken".to_string()));
    assert_eq!(waiting.shown().await["status"], "awaiting:payment");
    // No signature, one by another secret, an expired one, and a valid one for another body.
    let body = event("evt_5", "payment_intent.succeeded", &asked);
    let forged = sign(b"whsec_other", body.as_bytes(), now_s());
    let moved = sign(WEBHOOK_SECRET.as_bytes(), b"{}", now_s());
    for bad in ["", "t=1,v1=00", &forged, &moved] {
        assert_eq!(post(&url, &body, bad).await.0, 400, "{bad}");
    }
    assert_eq!(post_signed(&url, &body, now_s() - TOLERANCE_S - 5).await.0, 400);
    assert_eq!(waiting.shown().await["status"], "awaiting:payment");
    assert_eq!(shop.charge(&bought.order).await, before, "nothing was taken twice");

    // The order is over, so the authorisation comes too late.
    shop.people.release(&waiting.order).await;
    waiting.settled("voided").await;
    let late = post_signed(&url, &event("evt_6", "payment_intent.succeeded", &asked), now_s()).await;
    assert_eq!(late, (200, "taken".to_string()));
    shop.audit(&[(&bought, Money::Taken), (&waiting, Money::LetGo)]).await;
}
