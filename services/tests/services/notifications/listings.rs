//! Emails about a ticket's note and face value, and about an operator's withdrawal.

use holdfast_ledger::entities::LeftReason;
use holdfast_ledger::event::News;

use super::transfers::sent;
use super::*;

/// Gives the ticket a listing with a withdrawn ticket, and one that is on sale.
pub(super) fn withdrawn(routes: &Routes, reason: Option<&str>) {
    let seat = |id: TicketId, seat: &str, status: &str, reason: Option<&str>| {
        let mut ticket = json!({
            "id": id, "userId": seller(), "title": "Dodgers @ Giants", "price": 19.99, "currency": "USD", "row": "4",
            "seat": seat, "note": "Restricted view", "faceValue": 25, "status": status, "withdrawalReason": reason,
        });
        usual::complete(&format!("GET /api/tickets/{id}"), &mut ticket);
        ticket
    };
    let tickets = [seat(ticket(), "7", "withdrawn", reason), seat(TicketId(id(12)), "8", "available", None)];
    let listing = json!({ "currency": "USD", "quantities": [1], "tickets": tickets });
    routes.set(format!("GET /api/tickets/{}/listing", ticket()), 200, listing);
    let contact = json!({ "email": "seller@example.org", "verified": true, "banned": false, "erased": false });
    routes.set(format!("GET /api/services/users/{}/contact", seller()), 200, contact);
}

pub(super) fn news(news: News) -> Event {
    let body = EventBody::User { user: seller(), banned: false, erased: false, verified: true, epoch: 0 };
    Event { more: More::News(news), ..event(EventType::UserNotified, seller().0, 4, body) }
}

#[tokio::test(start_paused = true)]
async fn a_confirmation_has_the_note_and_the_face_value_in_the_buyers_language() {
    let routes = Routes::with_buyer("Floor");
    let line = json!({ "id": ticket(), "title": "Floor", "price": 19.99, "note": "Restricted view", "faceValue": 25 });
    routes.change(format!("GET /api/services/orders/{}", order()), json!({ "tickets": [line], "language": "de" }));
    let emails = sent(&routes, &[confirmed()]).await.0.lock().unwrap().clone();
    let email = emails.iter().find(|email| email.name().starts_with("confirmed.")).expect("a confirmation");
    let text = tickets::text(email, "text/plain");
    assert!(text.contains("Restricted view · Originalpreis 25,00"), "{text}");
}

#[tokio::test(start_paused = true)]
async fn a_buyer_of_a_merged_ticket_reads_the_old_date_and_their_right() {
    for (sent_at, right) in [(None, "ask for your money back"), (Some("2023-11-14T22:00:00Z"), "the shop decides")] {
        let routes = Routes::with_buyer("Floor");
        let was = json!({ "title": "Cup", "eventName": "Cup", "startsAt": "2027-06-01T19:00:00Z", "timeZone": "UTC" });
        let line = json!({
            "id": ticket(), "title": "Cup", "price": 19.99, "changedAfterSale": true, "boughtAs": was, "sentAt": sent_at,
        });
        routes.change(format!("GET /api/services/orders/{}", order()), json!({ "tickets": [line] }));
        let texts = sent(&routes, &[corrected(5)]).await.texts("corrected");
        assert!(["You bought: Cup", "Tue 1 Jun 2027", right].iter().all(|it| texts[0].contains(it)), "{texts:?}");
    }
}

pub fn left_line(reason: LeftReason) -> Event {
    let status = PlaceStatus::Left(reason);
    let body = EventBody::Place { place: PlaceId(id(6)), ticket: ticket(), user: buyer(), status };
    event(EventType::LineLeft, id(6), 1, body)
}
