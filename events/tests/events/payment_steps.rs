//! Nodes and services of different releases work together, so the names and bodies of the steps must not change.

use holdfast_events::wire::name;
use holdfast_events::wire::payments::steps::StepReport::{self, *};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// Returns a step whose details are read from `body`, and that body.
fn read<T: DeserializeOwned>(step: fn(T) -> StepReport, body: Value) -> (StepReport, Value) {
    (step(serde_json::from_value(body.clone()).unwrap()), body)
}

#[test]
fn steps_have_their_released_names_and_bodies() {
    let (text, id) = (|| String::from("x"), "000000000000000100000000");
    let report = json!({"refunds": [], "disputes": null, "rejected": null});
    let result = json!({"refundId": id, "attempt": 1, "result": "failed", "failure": "x"});
    for (step, (report, body)) in [
        ("intent", (Intent { intent_id: text() }, json!({"intentId": "x"}))),
        ("action", (Action { url: text() }, json!({"url": "x"}))),
        ("authorized", (Authorized { fence: text(), intent_id: None }, json!({"fence": "x"}))),
        ("authorized", (Authorized { fence: text(), intent_id: Some(text()) }, json!({"fence": "x", "intentId": "x"}))),
        ("declined", (Declined { failure: text() }, json!({"failure": "x"}))),
        ("captured", (Captured {}, json!({}))),
        ("capture-failed", (CaptureFailed { failure: text() }, json!({"failure": "x"}))),
        ("retry-capture", (RetryCapture {}, json!({}))),
        ("authorization-cancelled", (AuthorizationCancelled {}, json!({}))),
        ("voided", (Voided {}, json!({}))),
        ("fault", (Fault { reason: text() }, json!({"reason": "x"}))),
        ("refund-result", read(RefundResult, result)),
        ("movements", read(Movements, json!({"version": 1, "report": report}))),
        ("retry-unfunded", (RetryUnfunded {}, json!({}))),
        ("refund-late-money", (RefundLateMoney {}, json!({}))),
    ] {
        assert_eq!((name(report.step()).as_str(), json!(report)), (step, body));
    }
}
