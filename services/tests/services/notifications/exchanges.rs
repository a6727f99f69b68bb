//! The email after an exchange, and the silence of an import.

use holdfast_ledger::event::More;
use holdfast_ledger::id::ShowId;

use super::transfers::{holds, only, sent};
use super::*;

#[tokio::test(start_paused = true)]
async fn an_exchange_names_the_old_ticket_and_cancels_a_date_that_the_buyer_has_left() {
    let (routes, show, start) = (Routes::with_buyer("Floor"), ShowId(id(20)), "2099-02-03T19:30:00.000Z");
    let old =
        json!({ "title": "Hamlet", "showId": show, "row": "C", "seat": "5", "startsAt": start, "timeZone": "UTC" });
    routes.change(format!("GET /api/services/orders/{}", order()), json!({ "exchanged": [old] }));
    routes.set(format!("GET /api/shows/{show}"), 200, json!({ "name": "Hamlet", "startsAt": start }));
    holds(&routes, buyer());
    let exchanged = [order_event(EventType::OrderExchanged, 3, OrderStatus::Complete)];
    let parts = ["No longer valid: Hamlet, Tue 3 Feb 2099", "method=PUBLISH", "method=CANCEL"];
    only(&sent(&routes, &exchanged).await, "tickets-exchanged", &parts);

    let pass = json!({
        "ticketId": ticket(), "orderId": order(), "title": "Hamlet", "showId": show, "currency": "USD", "code": "NEWCODE",
        "startsAt": start, "calendar": { "id": "show", "sequence": 0 },
    });
    routes.set(format!("GET /api/services/users/{}/tickets", buyer()), 200, json!([pass]));
    assert!(!sent(&routes, &exchanged).await.texts("tickets-exchanged")[0].contains("method=CANCEL"));
}

#[tokio::test(start_paused = true)]
async fn an_exchange_for_another_day_cancels_only_the_day_that_the_buyer_has_left() {
    let (routes, show, start) = (Routes::with_buyer("Floor"), ShowId(id(20)), "2099-02-01T19:30:00.000Z");
    let day = |number: u32| json!({ "number": number, "date": format!("2099-02-0{number}"), "startsAt": format!("2099-02-0{number}T05:00:00.000Z") });
    let old =
        json!({ "title": "Folk", "showId": show, "startsAt": start, "days": [2, 3], "dayTimes": [day(2), day(3)] });
    routes.change(format!("GET /api/services/orders/{}", order()), json!({ "exchanged": [old] }));
    let facts = json!({ "name": "Folk", "startsAt": start, "dayTimes": [day(1), day(2), day(3)] });
    routes.set(format!("GET /api/shows/{show}"), 200, facts);
    let pass = json!({
        "ticketId": ticket(), "orderId": order(), "title": "Folk", "showId": show, "currency": "USD", "code": "NEWCODE",
        "startsAt": start, "days": [3], "dayTimes": [day(3)], "calendar": { "id": "show", "sequence": 0 },
    });
    routes.set(format!("GET /api/services/users/{}/tickets", buyer()), 200, json!([pass]));
    let post = sent(&routes, &[order_event(EventType::OrderExchanged, 3, OrderStatus::Complete)]).await;
    let files = tickets::calendar_lines(&post.0.lock().unwrap()[0], &["METHOD:", "DTSTART:"]);
    assert_eq!(files, ["METHOD:PUBLISH DTSTART:20990203T050000Z", "METHOD:CANCEL DTSTART:20990202T050000Z"]);
}

#[tokio::test(start_paused = true)]
async fn an_exchange_for_another_slot_sends_its_time_and_cancels_no_entry() {
    let (routes, show, start) = (Routes::with_buyer("Floor"), ShowId(id(20)), "2099-02-03T10:00:00.000Z");
    let old = json!({ "title": "Museum, 10:00", "showId": show, "startsAt": start, "timeZone": "UTC" });
    routes.change(format!("GET /api/services/orders/{}", order()), json!({ "exchanged": [old] }));
    routes.set(format!("GET /api/shows/{show}"), 200, json!({ "name": "Museum", "startsAt": start }));
    holds(&routes, buyer());
    let entry = json!({
        "after": 90, "minutes": 30, "from": "11:30", "until": "12:00", "admitsFrom": "2099-02-03T11:20:00.000Z",
        "startsAt": "2099-02-03T11:30:00.000Z", "endsAt": "2099-02-03T12:00:00.000Z",
    });
    let new = json!({
        "ticketId": ticket(), "orderId": order(), "title": "Museum, 11:30", "eventName": "Museum", "showId": show,
        "currency": "USD", "code": "NEWCODE", "startsAt": start, "timeZone": "UTC", "entry": entry,
        "calendar": { "id": "show", "sequence": 0 },
    });
    routes.set(format!("GET /api/services/users/{}/tickets", buyer()), 200, json!([new]));
    routes.change(format!("GET /api/tickets/{}", ticket()), new);
    let post = sent(&routes, &[order_event(EventType::OrderExchanged, 3, OrderStatus::Complete)]).await;
    only(&post, "tickets-exchanged", &["Tue 3 Feb 2099, 11:30", "Entry 11:30"]);
    let files = tickets::calendar_lines(&post.0.lock().unwrap()[0], &["METHOD:", "DTSTART:", "DTEND:"]);
    assert_eq!(files, ["METHOD:PUBLISH DTSTART:20990203T113000Z DTEND:20990203T120000Z"]);
}

#[tokio::test(start_paused = true)]
async fn a_silent_import_sends_nothing() {
    let routes = Routes::with_buyer("Floor");
    assert!(!sent(&routes, &[confirmed()]).await.names().is_empty());
    assert!(sent(&routes, &[Event { more: More::Silent(Box::default()), ..confirmed() }]).await.names().is_empty());
}
