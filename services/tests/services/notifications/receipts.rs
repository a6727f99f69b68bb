//! Emails carry the receipts and credit notes that were issued with their event.

use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{RefundReason, RefundStatus};

use super::refunds::refund;
use super::*;

pub(super) fn document(kind: &str, label: &str, issued_ms: u64) -> Value {
    json!({
        "kind": kind, "label": label, "orderId": order(), "issuedAt": rfc3339(issued_ms), "method": "card",
        "series": "A", "number": 1, "sellerId": seller(),
        "seller": { "name": "Riverside", "legalName": "Riverside Ltd", "address": "1 Quay\nBasel", "taxNumber": "CHE-1" },
        "currency": "USD", "net": 18.56, "tax": 1.43, "gross": 19.99,
        "rates": [{ "taxRate": "7.7", "net": 18.56, "tax": 1.43, "gross": 19.99 }],
        "lines": [{
            "ticketId": ticket(), "title": "Gala", "resale": false, "taxRate": "7.7", "net": 18.56, "tax": 1.43, "gross": 19.99,
        }],
    })
}

#[tokio::test(start_paused = true)]
async fn each_email_about_money_carries_its_own_document() {
    let routes = Routes::with_buyer("Gala");
    let documents = json!([
        document("receipt", "A-000001", TIME_MS),
        document("credit_note", "A-000002", TIME_MS + 1),
        document("credit_note", "A-000003", TIME_MS + 2),
    ]);
    routes.set(format!("GET /api/services/orders/{}/receipts", order()), 200, documents);
    let (sent, mut running) = started(&routes).await;
    let done = |number, reason, later_ms| Event {
        time_ms: TIME_MS + later_ms,
        ..refund(number, reason, RefundStatus::Done, 1_999)
    };
    running.publish(&confirmed()).await;
    running.publish(&done(20, RefundReason::Request, 1)).await;
    running.publish(&done(21, RefundReason::Cancellation, 2)).await;
    running.publish(&done(22, RefundReason::Cancellation, 3)).await;
    running.has_handled_all().await;
    for (template, file) in [
        ("confirmed.", "Receipt-A-000001"),
        ("refunded.", "Credit-note-A-000002"),
        ("credit-note.", "Credit-note-A-000003"),
    ] {
        let texts = sent.texts(template);
        assert_eq!(texts.len(), 1, "{template}: {:?}", sent.names());
        for part in [
            format!("filename=\"{file}.pdf\"").as_str(),
            "Riverside Ltd, 1 Quay, Basel",
            "Net at 7.7 %: $18.56",
            "Tax at 7.7 %: $1.43",
        ] {
            assert!(texts[0].contains(part), "{part} is not in {}", texts[0]);
        }
        assert_eq!(texts[0].matches("Tax number: CHE-1").count(), 1, "{}", texts[0]);
    }
    running.end().await;
}
