//! The emails about season tickets.

use holdfast_ledger::entities::JobKind;
use holdfast_ledger::event::News;

use super::notices::{announce, notice, payer};
use super::resent::requested;
use super::transfers::{only, sent};
use super::*;

/// Returns the routes of a buyer who has one seat on two dates.
fn routes_of_holder() -> Routes {
    let (routes, tickets) = (Routes::with_buyer("Quartet"), [ticket(), TicketId(id(40))]);
    let card = json!({ "seasonId": id(41), "seasonName": "Winter", "seat": 1, "number": "C0FFEE".repeat(5) + "00" });
    let passes = [0, 1].map(|at: usize| {
        json!({
            "ticketId": tickets[at], "id": tickets[at], "orderId": order(), "userId": seller(), "title": "Quartet",
            "price": 10, "currency": "USD", "showId": id(20 + at as u32), "row": "4", "seat": "7", "timeZone": "UTC",
            "startsAt": format!("2031-04-0{}T19:00:00.000Z", 8 + at), "code": "CODE", "card": card,
            "calendar": { "id": format!("date{at}"), "sequence": 0 },
        })
    });
    for (id, pass) in tickets.iter().zip(&passes) {
        routes.set(format!("GET /api/tickets/{id}"), 200, pass.clone());
    }
    routes.set(format!("GET /api/services/users/{}/tickets", buyer()), 200, json!(passes));
    let seat = json!({
        "number": 1, "category": "Main", "priceName": "Adult", "place": "Row 4, seat 7", "price": 20,
        "ticketIds": tickets, "givenUp": false, "coming": tickets, "refundable": 20,
    });
    let season = json!({ "id": id(41), "name": "Winter", "dates": 2, "seats": [seat] });
    let order_now = json!({ "tickets": passes, "total": 20, "season": season });
    routes.change(format!("GET /api/services/orders/{}", order()), order_now);
    routes
}

#[tokio::test(start_paused = true)]
async fn a_card_takes_the_place_of_the_codes_of_its_dates() {
    let again = Event { more: More::News(News::OrderResent(order())), ..requested(1) };
    for (event, template) in [(confirmed(), "confirmed"), (again, "tickets-resent"), (requested(1), "tickets-resent")] {
        let emails = sent(&routes_of_holder(), &[event]).await;
        only(&emails, template, &["Winter", "2 dates, from Tue 8 Apr 2031", "code-1.png"]);
        assert!(!emails.texts(template)[0].contains("code-2.png"), "{template}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_move_offers_a_holder_no_refund() {
    let routes = routes_of_holder();
    announce(&routes, 30, 9, "");
    let emails = sent(&routes, &[notice(30, JobKind::Move, payer())]).await;
    only(&emails, "show-moved", &["Your season ticket stays valid"]);
    assert!(!emails.texts("show-moved")[0].contains("1 Mar 2031"), "the deadline of other buyers");
}

#[tokio::test(start_paused = true)]
async fn the_invitation_to_renew_leads_to_the_earlier_order() {
    let routes = routes_of_holder();
    announce(&routes, 30, 9, "Stay with us.");
    let season = json!({ "id": id(42), "name": "Summer", "renewUntil": "2031-03-20T12:00:00.000Z" });
    routes.change(format!("GET /api/services/shows/{}/jobs/{}", id(20), id(30)), json!({ "season": season }));
    let recipient = holdfast_ledger::entities::Recipient { held: 0, tickets: Vec::new(), ..payer() };
    let emails = sent(&routes, &[notice(30, JobKind::Message, recipient)]).await;
    let link = format!("Renew: https://tickets.example.org/orders/{}", order());
    only(&emails, "show-message", &["Subject: Renew your seats: Summer", "20 Mar 2031", "Stay with us.", &link]);
}
