//! Every email to a buyer, with its attachments, in the pseudo-language.

use std::collections::BTreeSet;

use holdfast_ledger::entities::{
    JobKind, LeftReason, OfferEnd, RefundChannel, RefundReason, RefundStatus, ResaleStatus, TransferStatus,
};
use holdfast_ledger::event::News;
use holdfast_ledger::id::ShowId;
use holdfast_testkit::pseudo::{self, english_words, html_text, pdf_text};

use super::listings::left_line;
use super::notices::{announce, notice, payer};
use super::refunds::refund;
use super::transfers::{resale, sent, transfer};
use super::*;

/// The emails of the back office, which stay English.
const TO_SELLERS: [&str; 7] =
    ["sale", "sale-refunded", "refund-asked", "payout", "listing", "bank-sale-overdue", "bank-account-changed"];
/// The names and texts that sellers have typed in these tests.
const TYPED: &str = "Dodgers Giants Oracle Park Quartet Wigmore Hall Riverside Ltd Quay Basel Gala";

fn routes(of_order: Value, of_user: Value) -> Routes {
    let routes = Routes::with_buyer("Gala");
    let (order, user) = (format!("GET /api/services/orders/{}", order()), format!("/api/services/users/{}", buyer()));
    routes.change(order.clone(), json!({ "language": of_order, "refundRequest": { "answerReason": "Gala" } }));
    routes.change(format!("GET {user}/contact"), json!({ "language": of_user, "guestLink": "https://x/?t" }));
    let mut receipt = receipts::document("receipt", "A-000001", TIME_MS);
    receipt["language"] = pseudo::TAG.into();
    routes.set(format!("{order}/receipts"), 200, json!([receipt]));
    routes.set(format!("POST {user}/link"), 200, mails::link("reset"));
    let time = "2031-04-08T18:00:00.000Z";
    let show = json!({ "name": "Gala", "venue": "Park", "organiserId": seller(), "organiserName": "Riverside",
        "doorsAt": time, "endsAt": time, "moved": { "name": "Gala", "venue": "Hall", "startsAt": time } });
    routes.set(format!("GET /api/shows/{}", id(20)), 200, show);
    routes.change_ticket(json!({ "showId": id(20) }));
    routes.set(
        format!("GET /api/services/transfers/{}", id(40)),
        200,
        json!({ "email": "a@b.example", "link": "https://x/?t" }),
    );
    (30..34).for_each(|job| announce(&routes, job, 8, "Gala"));
    transfers::holds(&routes, buyer());
    routes
}

fn of_user(event_type: EventType, more: More) -> Event {
    Event { event_type, more, ..key_created() }
}

fn of_box_office(number: u32, status: RefundStatus) -> Event {
    Event {
        more: More::Refund { channel: RefundChannel::BoxOffice },
        ..refund(number, RefundReason::Operator, status, 1999)
    }
}

fn usual_events() -> Vec<Event> {
    let accepted = TransferStatus::Accepted { by: buyer() };
    let mut events = vec![
        locked(),
        confirmed(),
        expired(),
        refunded(),
        refund_failed(),
        charged_back(8),
        refund_refused(7),
        corrected(5),
        offered(),
        key_created(),
        order_event(EventType::OrderCancelled, 1, OrderStatus::Cancelled(CancelReason::Withdrawn)),
        order_event(EventType::OrderExchanged, 3, OrderStatus::Complete),
        order_refunded(3, OrderStatus::Complete, 500),
        price_changed("Gala", 4, 4),
        link_asked_for(EventType::UserResetRequested, 2, 50),
        resent::requested(5),
        of_user(EventType::UserTicketsMoved, More::MovedOrder { order: order() }),
        of_user(EventType::UserResaleOffered, More::AwaitedShow { show: ShowId(id(20)) }),
        refund(60, RefundReason::Cancellation, RefundStatus::Done, 1999),
        refund(61, RefundReason::Request, RefundStatus::Done, 1999),
        of_box_office(62, RefundStatus::Done),
        transfer(EventType::TransferOffered, 40, TransferStatus::Offered),
        transfer(EventType::TransferAccepted, 41, accepted),
        transfer(EventType::TransferVoided, 42, accepted),
        transfer(EventType::TransferCancelled, 43, TransferStatus::Cancelled(OfferEnd::Expired)),
        resale(EventType::ResaleListed, 44, ResaleStatus::Listed),
        resale(EventType::ResaleSold, 45, ResaleStatus::Sold { refund_minor: 1500 }),
        resale(EventType::ResaleEnded, 46, ResaleStatus::Ended(OfferEnd::Expired)),
    ];
    let kinds = [JobKind::Cancellation, JobKind::Move, JobKind::Message, JobKind::Reminder];
    events.extend((30..).zip(kinds).map(|(job, kind)| notice(job, kind, payer())));
    events
}

/// Returns the names of all emails to buyers that the source declares.
fn declared() -> BTreeSet<String> {
    let files = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/src/notifications/emails")).unwrap();
    let files = files
        .map(|file| file.unwrap().path())
        .filter(|it| !it.ends_with("organisers.rs") && !it.ends_with("summaries.rs"));
    let source: String = files.map(|path| std::fs::read_to_string(path).unwrap()).collect();
    let names = source.split(" Template::").skip(1).filter_map(|rest| rest.split('"').nth(1));
    names.filter(|name| !TO_SELLERS.contains(name)).map(String::from).collect()
}

fn all_text(email: &Email) -> String {
    let mut text = tickets::text(email, "text/plain") + &html_text(&tickets::text(email, "text/html"));
    text.extend(tickets::parts(email, "application/pdf").iter().map(|(_, pdf)| pdf_text(pdf)));
    for (_, calendar) in tickets::parts(email, "text/calendar") {
        let calendar = String::from_utf8(calendar).unwrap().replace("\r\n ", "").replace("\\n", " ");
        text.extend(calendar.lines().filter_map(|line| line.strip_prefix("DESCRIPTION")));
    }
    text
}

#[tokio::test(start_paused = true)]
async fn no_email_to_a_buyer_has_text_from_outside_the_catalogue() {
    if pseudo::rerun_in_own_process() {
        return;
    }
    pseudo::install();
    let routes = routes(pseudo::TAG.into(), pseudo::TAG.into());
    let usual = sent(&routes, &usual_events()).await;
    let time = "2031-04-08T18:00:00.000Z";
    let changes = json!({
        "fromWaitingList": true,
        "refunds": [
            { "id": id(63), "version": 0, "amountMinor": 1999, "status": "owed" },
            { "id": id(64), "version": 0, "amountMinor": 1999, "status": "done", "unpaid": true },
            { "id": id(65), "version": 0, "amountMinor": 1999, "status": "owed", "waitsFor": "cover" },
        ],
        "tickets": [{ "id": ticket(), "title": "Gala", "price": 19.99, "sendBy": time, "sentAt": time }],
    });
    routes.change(format!("GET /api/services/orders/{}", order()), changes);
    routes.set(format!("POST /api/services/users/{}/link", buyer()), 200, mails::link("verify"));
    routes.change_ticket(json!({ "status": "withdrawn" }));
    let others = [
        locked(),
        confirmed(),
        of_box_office(63, RefundStatus::Owed),
        of_box_office(64, RefundStatus::Done),
        Event { event_type: EventType::RefundRequested, ..refund(65, RefundReason::Request, RefundStatus::Owed, 1999) },
        link_asked_for(EventType::UserVerificationRequested, 3, 51),
        of_user(EventType::UserNotified, More::News(News::DeliverySent(order()))),
        left_line(LeftReason::Closed),
    ];
    let others = sent(&routes, &others).await;
    let [waiting, ended] = bank_transfers::each_kind(&routes).await;

    let mut missing = declared();
    for email in [usual, others, waiting, ended].iter().flat_map(|sent| sent.0.lock().unwrap().clone()) {
        let text = all_text(&email);
        assert_eq!(&english_words(&text) - &english_words(TYPED), BTreeSet::new(), "{}: {text}", email.name());
        missing.remove(email.name().split('.').next().unwrap());
    }
    assert_eq!(missing, BTreeSet::new(), "this test must cause every email");
}

#[tokio::test(start_paused = true)]
async fn an_email_has_the_language_of_its_order_or_else_the_shops() {
    for (of_order, expected) in
        [(json!("de"), "Diese Veranstaltung ist abgesagt"), (Value::Null, "Este evento se ha cancelado")]
    {
        let routes = routes(of_order, "en".into());
        routes.set("GET /api/branding", 200, json!({ "name": "Sala", "languages": ["es", "en"] }));
        let emails = sent(&routes, &[notice(30, JobKind::Cancellation, payer())]).await;
        let text = all_text(&emails.0.lock().unwrap()[0]);
        assert!(text.contains(expected), "{text}");
    }
}
