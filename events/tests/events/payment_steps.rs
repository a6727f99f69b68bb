//! Nodes and services of different releases work together, so the names and bodies of the steps must not change.

use holdfast_events::wire::name;
use holdfast_events::wire::payments::steps::StepReport::{self, *};
use holdfast_events::wire::types::DisputeStatus;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// Returns a step whose details are read from `body`, and that body.
fn read<T: DeserializeOwned>(step: fn(T) -> StepReport, body: Value) -> (StepReport, Value) {
    (step(serde_json::from_value(body.clone()).unwrap()), body)
}

#[test]
fn steps_have_their_released_names_and_bodies() {
    let (text, id) = (|| String::from("x"), "000000000000000100000000");
    let refunds = json!([{"id": "re_1", "amountMinor": 5, "result": "done", "failure": null}]);
    let report = json!({"refunds": [], "disputes": null, "rejected": null});
    let result = json!({"refundId": id, "attempt": 1, "result": "key_used", "failure": null});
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
        ("refund-pending", (RefundPending {}, json!({}))),
        ("refund-failed", (RefundFailed { failure: text() }, json!({"failure": "x"}))),
        ("refunded", (Refunded {}, json!({}))),
        ("refunded-outside", (RefundedOutside { refunded_minor: 5 }, json!({"refundedMinor": 5}))),
        ("dispute", (Dispute { status: DisputeStatus::Won }, json!({"status": "won"}))),
        ("fault", (Fault { reason: text() }, json!({"reason": "x"}))),
        ("refund-result", read(RefundResult, result)),
        ("lost-refund", read(LostRefund, json!({"refundId": id, "reason": "amount", "amounts": [5, null]}))),
        ("outside-refunds", read(OutsideRefunds, json!({"version": 1, "outsideMinor": 5, "failure": "x"}))),
        ("provider-refunds", read(ProviderRefunds, json!({"version": 1, "refunds": refunds, "disputedMinor": 5}))),
        ("movements", read(Movements, json!({"version": 1, "report": report}))),
    ] {
        assert_eq!((name(report.step()).as_str(), json!(report)), (step, body));
    }
}
