//! Tickets that are sent again, and the daily limit of emails with tickets.

use holdfast_ledger::entities::{JobKind, Recipient};
use holdfast_ledger::event::News;

use super::notices::{announce, notice, payer};
use super::transfers::{holds, only, sent};
use super::*;

pub(super) fn requested(version: u64) -> Event {
    let body = EventBody::User { user: buyer(), banned: false, erased: false, verified: false, epoch: 0 };
    event(EventType::UserTicketsRequested, buyer().0, version, body)
}

fn routes_of_guest() -> Routes {
    let routes = Routes::with_buyer("Floor");
    let guest = json!({ "verified": false, "guestLink": "https://tickets.example.org/auth/guest?token=g" });
    routes.change(format!("GET /api/services/users/{}/contact", buyer()), guest);
    routes
}

#[tokio::test(start_paused = true)]
async fn a_guest_gets_their_codes_and_a_link_five_times_a_day() {
    let routes = routes_of_guest();
    only(&sent(&routes, &[requested(1)]).await, "tickets-resent", &["/auth/guest?token", "%2Forders"]);
    holds(&routes, buyer());
    let parts = ["/auth/guest?token", "about-all&", "%2Fmy%2Ftickets", "application/pdf"];
    only(&sent(&routes, &[requested(1)]).await, "tickets-resent", &parts);
    assert_eq!(sent(&routes, &Vec::from_iter((1..8).map(requested))).await.names().len(), 5);
}

#[tokio::test(start_paused = true)]
async fn the_text_has_the_name_on_each_ticket() {
    let routes = routes_of_guest();
    let pass = json!({
        "ticketId": ticket(), "orderId": order(), "title": "Floor", "currency": "USD", "code": "NEWCODE",
        "holderName": "Ada Lovelace", "calendar": { "id": "show", "sequence": 0 },
    });
    routes.set(format!("GET /api/services/users/{}/tickets", buyer()), 200, json!([pass]));
    only(&sent(&routes, &[requested(1)]).await, "tickets-resent", &["Ada Lovelace =C2=B7 "]);
}

#[tokio::test(start_paused = true)]
async fn staff_send_only_the_tickets_and_the_link_of_one_order() {
    let routes = routes_of_guest();
    holds(&routes, buyer());
    let other = OrderId(buyer().0);
    for (order, path) in [(order(), "%2Fmy%2Ftickets"), (other, "%2Forders")] {
        let more = More::News(News::OrderResent(order));
        let emails = sent(&routes, &[Event { more, ..requested(1) }]).await;
        only(&emails, "tickets-resent", &[&format!("about-{order}&"), path]);
    }
}

#[tokio::test(start_paused = true)]
async fn an_accounts_link_begins_with_the_shops_url_unless_the_service_has_its_own() {
    let routes = Routes::with_buyer("Floor");
    routes.set("GET /api/branding", 200, json!({"name": "Shop", "publicUrl": "https://shop.example"}));
    for (follows_shop, site) in [(true, "https://shop.example"), (false, "https://tickets.example.org")] {
        let (emails, broker) = (SentEmails::default(), Running::new_broker().await);
        let configure = |service: Notifications| service.follows_shop_url(follows_shop);
        let mut running =
            Running::configured(broker, &routes, Arc::new(emails.clone()), SentLog::memory(9), false, configure);
        running.publish(&confirmed()).await;
        running.has_handled_all().await;
        only(&emails, "confirmed", &[&format!("{site}/orders/{}", order())]);
    }
}

#[tokio::test(start_paused = true)]
async fn one_sellers_free_tickets_do_not_use_up_the_allowance_of_another() {
    let routes = routes_of_guest();
    let line = json!({ "id": ticket(), "title": "Floor", "price": 0 });
    routes.change(format!("GET /api/services/orders/{}", order()), json!({ "tickets": [line], "total": 0 }));
    let (emails, mut running) = started(&routes).await;
    let mut totals = Vec::new();
    for seller in 0..5 {
        routes.change_ticket(json!({ "userId": UserId(id(50 + seller)) }));
        for order in 0..6 {
            running.publish(&Event { version: u64::from(6 * seller + order), ..confirmed() }).await;
            running.has_handled_all().await;
        }
        totals.push(emails.texts("confirmed.").len());
    }
    assert_eq!(totals, [5, 10, 15, 20, 20]);
    let report = format!("POST /api/services/orders/{}/withhold-email", order());
    assert_eq!(routes.asked().iter().filter(|call| **call == report).count(), 10, "the other buyers are told");
}

#[tokio::test(start_paused = true)]
async fn only_a_seller_without_approval_has_a_limit_and_the_order_records_it() {
    for (approved, emailed) in [(true, 7), (false, 5)] {
        let routes = routes_of_guest();
        let contact = json!({ "banned": false, "erased": false, "approved": approved });
        routes.set(format!("GET /api/services/users/{}/contact", seller()), 200, contact);
        routes.change(format!("GET /api/services/orders/{}", order()), json!({ "method": "external" }));
        let (emails, mut running) = started(&routes).await;
        for date in 0..7 {
            announce(&routes, 30 + date, 8, "");
            running.publish(&Event { version: date.into(), ..confirmed() }).await;
            running.publish(&notice(30 + date, JobKind::Cancellation, Recipient { is_paid: false, ..payer() })).await;
            running.has_handled_all().await;
        }
        for (template, route) in [("confirmed.", "withhold-email"), ("show-cancelled.", "withhold-news")] {
            let report = format!("POST /api/services/orders/{}/{route}", order());
            let reported = routes.asked().iter().filter(|call| **call == report).count();
            assert_eq!((emails.texts(template).len(), reported), (emailed, 7 - emailed), "{template} {approved}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_address_that_has_lost_an_order_is_told() {
    let more = holdfast_ledger::event::More::MovedOrder { order: order() };
    let moved = Event { event_type: EventType::UserTicketsMoved, more, ..requested(1) };
    only(&sent(&routes_of_guest(), &[moved]).await, "tickets-moved", &["Order number", "another address"]);
}

#[tokio::test(start_paused = true)]
async fn a_waiting_party_is_told_of_a_resale() {
    let (routes, show) = (routes_of_guest(), holdfast_ledger::id::ShowId(order().0));
    routes.set(format!("GET /api/shows/{show}"), 200, json!({"name": "Hamlet", "status": "published"}));
    let more = holdfast_ledger::event::More::AwaitedShow { show };
    let offered = Event { event_type: EventType::UserResaleOffered, more, ..requested(1) };
    only(&sent(&routes, &[offered]).await, "resale-offered", &["Tickets for resale: Hamlet"]);
}
