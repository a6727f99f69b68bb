//! Emails about refunds of single tickets or of an amount, and about requests for them.

use holdfast_ledger::entities::{RefundLine, RefundReason, RefundStatus};

use super::*;

pub(super) fn refund(number: u32, reason: RefundReason, status: RefundStatus, amount_minor: u64) -> Event {
    let body = EventBody::Refund {
        order: order(),
        payment: Some(PaymentId(id(4))),
        user: buyer(),
        reason,
        status,
        lines: vec![RefundLine { ticket: ticket(), show: None, amount_minor }],
        currency: Currency::USD,
        attempt: 0,
        failure: None,
    };
    event(EventType::RefundUpdated, id(number), 2, body)
}

/// Returns the routes of an order with these further members, whose seller has an address.
fn routes_with(members: Value) -> Routes {
    let routes = Routes::with_buyer("Gala");
    let contact = json!({ "email": "seller@example.org", "verified": true, "banned": false, "erased": false });
    routes.set(format!("GET /api/services/users/{}/contact", seller()), 200, contact);
    routes.change(format!("GET /api/services/orders/{}", order()), members);
    routes
}

#[tokio::test(start_paused = true)]
async fn a_refund_is_told_once_with_its_tickets_and_amount() {
    use RefundReason::{Amount, Cancellation, Request};
    let routes = routes_with(json!({ "refunds": [{ "version": 2, "amountMinor": 1_250, "orderVersion": 5 }] }));
    let (sent, mut running) = started(&routes).await;
    for event in [
        refund(20, Request, RefundStatus::Pending, 1_250),
        refund(21, Request, RefundStatus::Done, 1_250),
        order_event(EventType::OrderRefunded, 5, OrderStatus::Refunded),
        refund(22, Amount, RefundStatus::Done, 300),
        refund(23, Amount, RefundStatus::Done, 0),
        refund(24, Cancellation, RefundStatus::Done, 1_999),
        refund(25, Cancellation, RefundStatus::Failed, 1_999),
        Event { version: 0, ..refund(26, Amount, RefundStatus::Done, 0) },
    ] {
        running.publish(&event).await;
    }
    running.has_handled_all().await;
    let mut names = sent.names();
    names.sort();
    let expected = [("partly-refunded", 22), ("refund-failed", 25), ("refunded", 21), ("sale-refunded", 21)];
    assert_eq!(names, expected.map(|(template, number)| format!("{template}.{}.2", id(number))));
    let text = &sent.texts("refunded.")[0];
    assert!(text.contains("We have given back $12.50.") && text.contains("Oracle Park"), "{text}");
    running.end().await;
}

#[tokio::test(start_paused = true)]
async fn after_a_restore_only_an_event_that_has_survived_causes_emails() {
    for (lineage, emails) in [(json!(0), 2), (json!(1), 0), (Value::Null, 0)] {
        let routes = routes_with(json!({}));
        routes.set("GET /api/services/event-lineage", 200, json!({ "lineage": lineage }));
        let sent = super::transfers::sent(&routes, &[refund(20, RefundReason::Request, RefundStatus::Done, 500)]).await;
        assert_eq!(sent.names().len(), emails, "{lineage}");
    }
}

#[tokio::test(start_paused = true)]
async fn money_that_takes_another_way_is_told_once() {
    use holdfast_ledger::entities::RefundChannel::{Manual, Provider};
    let listed =
        json!({ "version": 2, "reason": "provider", "channel": "provider", "amountMinor": 500, "orderVersion": 5 });
    let (sent, mut running) = started(&routes_with(json!({ "refunds": [listed] }))).await;
    let done = |number, reason, channel| Event {
        more: More::Refund { channel },
        ..refund(number, reason, RefundStatus::Done, 500)
    };
    for event in [
        Event { event_type: EventType::RefundRecorded, ..done(20, RefundReason::Provider, Provider) },
        done(21, RefundReason::Provider, Provider),
        order_refunded(5, OrderStatus::Complete, 500),
        done(22, RefundReason::Resale, Manual),
    ] {
        running.publish(&event).await;
    }
    running.has_handled_all().await;
    let mut names = sent.names();
    names.sort();
    assert_eq!(names, [format!("partly-refunded.{}.5", order()), format!("refunded.{}.2", id(22))]);
    assert!(sent.texts("refunded.")[0].contains("we have paid you $5.00 in another way"));
    running.end().await;
}

#[tokio::test(start_paused = true)]
async fn emails_about_refunds_of_free_tickets_are_limited_and_those_about_money_are_not() {
    for (price, expected) in [(0, 5), (20, 7)] {
        let line = json!({ "id": ticket(), "title": "Floor", "price": price });
        let routes = routes_with(json!({ "tickets": [line], "total": price }));
        for user in [buyer(), seller()] {
            routes.change(format!("GET /api/services/users/{user}/contact"), json!({ "verified": false }));
        }
        let done =
            |number| Event { version: 0, ..refund(number, RefundReason::Request, RefundStatus::Done, price * 100) };
        let events: Vec<Event> = (20..27).map(done).chain((1..8).map(refund_refused)).collect();
        let emails = super::transfers::sent(&routes, &events).await;
        let counts = ["refunded.", "refund-refused.", "sale-refunded."].map(|template| emails.texts(template).len());
        assert_eq!(counts, [expected; 3], "at {price}: {:?}", emails.names());
    }
}

#[tokio::test(start_paused = true)]
async fn an_order_from_the_box_office_is_never_said_to_involve_a_card() {
    use RefundReason::{Cancellation, Operator};
    use holdfast_ledger::entities::RefundChannel::BoxOffice;
    let listed =
        |number, status| json!({ "id": id(number).to_string(), "version": 2, "status": status, "amountMinor": 500 });
    let routes = routes_with(json!({ "method": "cash", "refunds": [listed(20, "done"), listed(21, "owed")] }));
    let (sent, mut running) = started(&routes).await;
    let at_counter = |number, reason, status, version| Event {
        more: More::Refund { channel: BoxOffice },
        version,
        ..refund(number, reason, status, 500)
    };
    for event in [
        order_event(EventType::OrderCompleted, 1, OrderStatus::Complete),
        at_counter(20, Operator, RefundStatus::Owed, 0),
        at_counter(20, Operator, RefundStatus::Done, 1),
        at_counter(21, Cancellation, RefundStatus::Owed, 0),
    ] {
        running.publish(&event).await;
    }
    running.has_handled_all().await;
    let mut names = sent.names();
    names.sort();
    let expected =
        [format!("confirmed.{}.1", order()), format!("repaid.{}.1", id(20)), format!("repayment-due.{}.0", id(21))];
    assert_eq!(names, expected);
    for (template, sentence) in [
        ("confirmed.", "Thank you for your order."),
        ("repaid.", "it has repaid you $5.00."),
        ("repayment-due.", "You bought these tickets at the box office"),
    ] {
        let text = &sent.texts(template)[0];
        assert!(text.contains(sentence) && !text.contains("bank"), "{text}");
    }
    running.end().await;
}
