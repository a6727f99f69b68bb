//! The confirmation is the ticket, and the email about a lock waits for a buyer who has not paid.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use holdfast_printing::Code;

use super::*;

fn second_ticket() -> TicketId {
    TicketId(id(12))
}

fn seat(ticket: TicketId) -> Value {
    json!({
        "id": ticket, "ticketId": ticket, "orderId": order(), "userId": seller(), "showId": id(20),
        "title": "Hamlet, Stalls", "price": 1250, "currency": "EUR", "eventName": "Hamlet", "venue": "Riverside",
        "section": "Stalls", "row": "C", "seat": if ticket == second_ticket() { "12" } else { "11" },
        "startsAt": "2027-02-13T18:30:00.000Z", "timeZone": "Europe/Berlin",
        "code": format!("CODE{ticket}"), "calendar": { "id": "show", "sequence": 4 },
    })
}

/// Returns routes for an order of two seats, of which the buyer has valid codes for `held`.
fn two_seats(held: &[TicketId]) -> Routes {
    let (routes, both) = (Routes::with_buyer("Hamlet"), [ticket(), second_ticket()]);
    routes.change(order_path(), json!({ "tickets": both.map(seat), "total": 2500, "currency": "EUR" }));
    both.iter().for_each(|ticket| routes.set(format!("GET /api/tickets/{ticket}"), 200, seat(*ticket)));
    let passes = held.iter().copied().map(seat).collect();
    routes.set(format!("GET /api/services/users/{}/tickets", buyer()), 200, passes);
    routes.set("GET /api/branding", 200, json!({ "name": "Riverside Tickets", "accent": { "light": "#8a1c3c" } }));
    routes
}

fn order_path() -> String {
    format!("GET /api/services/orders/{}", order())
}

/// Returns the emails that follow from one event.
async fn sent_for(routes: &Routes, event: &Event) -> SentEmails {
    let (post, mut running) = started(routes).await;
    running.publish(event).await;
    running.has_handled_all().await;
    running.end().await;
    post
}

/// Returns the headers and the decoded body of each part of this type.
pub(super) fn parts(email: &Email, content_type: &str) -> Vec<(String, Vec<u8>)> {
    let text = String::from_utf8(email.bytes().to_vec()).expect("ASCII");
    // The line above the signature is no boundary.
    let text = text.replace("\r\n--\r\n", "\r\n");
    let parts = text.split("\r\n--").filter_map(|part| part.split_once("\r\n\r\n"));
    let wanted = parts.filter(|(headers, _)| headers.contains(&format!("Content-Type: {content_type}")));
    let decoded = |headers: &str, body: &str| match headers.contains("Encoding: base64") {
        true => STANDARD.decode(body.replace("\r\n", "")).expect("base64"),
        false if headers.contains("quoted-printable") => {
            let escaped = body.replace("=\r\n", "").replace('%', "%25").replace('=', "%");
            percent_encoding::percent_decode_str(&escaped).collect()
        }
        false => body.into(),
    };
    wanted.map(|(headers, body)| (headers.replace("\r\n ", " "), decoded(headers, body))).collect()
}

pub(super) fn text(email: &Email, content_type: &str) -> String {
    String::from_utf8(parts(email, content_type).remove(0).1).expect("UTF-8")
}

/// Returns the lines of each calendar file that begin with one of these names.
pub(super) fn calendar_lines(email: &Email, names: &[&str]) -> Vec<String> {
    let read = |(_, file): (String, Vec<u8>)| {
        let file = String::from_utf8(file).expect("UTF-8");
        Vec::from_iter(file.lines().filter(|line| names.iter().any(|name| line.starts_with(name)))).join(" ")
    };
    parts(email, "text/calendar").into_iter().map(read).collect()
}

fn picture(ticket: TicketId) -> Vec<u8> {
    Code::new(&format!("https://tickets.example.org/verify?token=CODE{ticket}")).expect("a code").png()
}

fn only(post: &SentEmails) -> Email {
    assert_eq!(post.names().len(), 1, "{:?}", post.names());
    post.0.lock().unwrap()[0].clone()
}

#[tokio::test(start_paused = true)]
async fn the_confirmation_has_each_code_the_pdf_and_the_calendar_file() {
    let routes = two_seats(&[ticket(), second_ticket()]);
    let email = only(&sent_for(&routes, &confirmed()).await);
    let (html, pictures) = (text(&email, "text/html"), parts(&email, "image/png"));
    assert_eq!(pictures.len(), 2);
    for ((headers, png), ticket) in pictures.iter().zip([ticket(), second_ticket()]) {
        assert_eq!(*png, picture(ticket));
        let id = headers.split_once("Content-ID: <").and_then(|(_, rest)| rest.split_once('>')).expect("an id").0;
        assert!(html.contains(&format!("src=\"cid:{id}\"")), "{id} in {html}");
    }
    let pdf = &parts(&email, "application/pdf")[0].1;
    assert!(pdf.starts_with(b"%PDF-") && String::from_utf8_lossy(pdf).contains("/Count 2"));
    let calendar = text(&email, "text/calendar");
    assert!(calendar.contains("SEQUENCE:4\r\n") && calendar.contains("DTSTART:20270213T183000Z"), "{calendar}");

    let number = holdfast_events::order_number::order_number(&order().to_string());
    for body in [&html.split_once("<body").expect("a body").1.replace("&#8364;", "€"), &text(&email, "text/plain")] {
        for words in ["Riverside Tickets", "Stalls, row C, seat 12", "€1,250.00", "€2,500.00", &number] {
            assert!(body.contains(words), "{words} in {body}");
        }
        assert_eq!(body.matches("Hamlet").count(), 1, "{body}");
    }
    assert!(html.contains("background:#8a1c3c"), "{html}");
    assert!(only(&sent_for(&routes, &confirmed()).await) == email, "an email that is sent again is the same");
}

#[tokio::test(start_paused = true)]
async fn the_confirmation_links_to_the_picture_of_its_show() {
    let (routes, path) = (two_seats(&[ticket(), second_ticket()]), format!("/api/shows/{}", id(20)));
    routes.set(format!("GET {path}"), 200, json!({ "status": "published", "picture": null }));
    let without = only(&sent_for(&routes, &confirmed()).await);
    assert!(!text(&without, "text/html").contains("src=\"http"));

    let small = format!("{path}/picture/small?v=3");
    routes.change(format!("GET {path}"), json!({ "picture": { "small": small } }));
    let email = only(&sent_for(&routes, &confirmed()).await);
    let html = text(&email, "text/html");
    assert!(html.contains(&format!("<img src=\"https://tickets.example.org{small}\"")), "{html}");
    assert_eq!(text(&email, "text/plain"), text(&without, "text/plain"));

    routes.set(format!("GET {path}"), 400, json!({ "errors": [] }));
    assert!(only(&sent_for(&routes, &confirmed()).await) == without, "the tickets do not wait for the picture");
}

#[tokio::test(start_paused = true)]
async fn a_code_that_is_void_by_then_is_not_sent() {
    let email = only(&sent_for(&two_seats(&[second_ticket()]), &confirmed()).await);
    let pictures: Vec<_> = parts(&email, "image/png").into_iter().map(|(_, png)| png).collect();
    assert_eq!(pictures, [picture(second_ticket())]);
    assert!(String::from_utf8_lossy(&parts(&email, "application/pdf")[0].1).contains("/Count 1"));
    assert_eq!(text(&email, "text/html").matches("No code").count(), 1);

    let routes = two_seats(&[]);
    let email = only(&sent_for(&routes, &confirmed()).await);
    assert!(["image/png", "application/pdf", "text/calendar"].iter().all(|kind| parts(&email, kind).is_empty()));
    routes.set(format!("GET /api/shows/{}", id(20)), 200, json!({ "status": "cancelled" }));
    assert_eq!(sent_for(&routes, &confirmed()).await.names(), [""; 0], "a cancelled show is not confirmed");
}

/// The clock of the service stands still, and tokio's jumps whenever all tasks wait.
#[tokio::test(start_paused = true)]
async fn the_email_about_a_lock_waits_and_is_left_out_after_a_payment() {
    for (status, expected) in [("created", 1), ("complete", 0)] {
        let routes = Routes::with_buyer("Floor");
        let (post, mut running) = started(&routes).await;
        running.publish(&Event { time_ms: TIME_MS, ..locked() }).await;
        running.publish(&refunded()).await;
        tokio::time::sleep(Duration::from_secs(50)).await;
        assert_eq!(post.names(), [format!("refunded.{}.5", id(4))], "other emails do not wait");
        routes.change(order_path(), json!({ "status": status }));
        running.has_handled_all().await;
        let texts = post.texts("locked.");
        assert_eq!(texts.len(), expected, "{status}");
        assert!(texts.iter().all(|text| text.contains("another 14 minutes")), "{texts:?}");
        running.end().await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_service_that_stops_leaves_waiting_emails_to_the_next() {
    let routes = Routes::with_buyer("Floor");
    let (post, mut running) = started(&routes).await;
    running.publish(&Event { time_ms: TIME_MS, ..locked() }).await;
    tokio::time::sleep(Duration::from_secs(5)).await;
    let (broker, stopped) = (running.broker.clone(), tokio::time::Instant::now());
    running.end().await;
    assert!(post.names().is_empty() && stopped.elapsed() < Duration::from_secs(10));
    let next = Running::beside(broker, &routes, Arc::new(post.clone()), SentLog::memory(10), false);
    tokio::time::sleep(Duration::from_secs(50)).await;
    next.has_handled_all().await;
    assert_eq!(post.names(), [format!("locked.{}.0", order())]);
}

#[tokio::test(start_paused = true)]
async fn a_party_from_a_waiting_list_is_told_once_that_it_is_their_turn() {
    let routes = Routes::with_buyer("Floor");
    routes.change(order_path(), json!({ "fromWaitingList": true }));
    assert_eq!(sent_for(&routes, &locked()).await.names(), [format!("turn.{}.0", order())]);
    // An event that names the origin decides without the order.
    for from_waiting_list in [true, false] {
        let event = Event { more: More::Lock { from_waiting_list }, ..locked() };
        assert_eq!(sent_for(&routes, &event).await.names().len(), usize::from(from_waiting_list));
    }
}

#[tokio::test(start_paused = true)]
async fn a_seller_with_a_daily_summary_gets_no_email_for_a_later_sale() {
    let routes = Routes::with_buyer("Floor");
    let user = format!("GET /api/services/users/{}", seller());
    let chosen_at = |ms: u64| {
        let since = wire::time::rfc3339(ms);
        let contact = json!({ "email": "s@example.org", "banned": false, "erased": false, "salesSummarySince": since });
        routes.set(format!("{user}/contact"), 200, contact);
    };
    for (chosen_ms, emails) in [(TIME_MS + 1, 1), (TIME_MS - 1, 0)] {
        chosen_at(chosen_ms);
        assert_eq!(sent_for(&routes, &confirmed()).await.texts("sale.").len(), emails);
    }

    let lines = json!([
        { "name": "Hamlet", "startsAt": "2027-02-13T18:30:00.000Z", "timeZone": "Europe/Berlin", "tickets": 40, "amount": 2320, "currency": "EUR" },
        { "name": "Parking", "tickets": 1, "amount": 5, "currency": "USD" },
        { "tickets": 2, "amount": 30, "currency": "EUR" },
    ]);
    routes.set(format!("{user}/sales-summary"), 200, json!({ "from": "2023-11-13T22:13:20.000Z", "lines": lines }));
    let body = EventBody::User { user: seller(), banned: false, erased: false, verified: true, epoch: 0 };
    let event = event(EventType::UserSalesSummarised, seller().0, 1, body);
    let plain = text(&only(&sent_for(&routes, &event).await), "text/plain");
    for words in [
        "Your sales: 43 tickets for €2,350.00 and $5.00",
        "Hamlet, Sat 13 Feb 2027 · 40 tickets: €2,320.00",
        "Other events · 2 tickets: €30.00",
    ] {
        assert!(plain.contains(words), "{words} in {plain}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_logo_is_in_the_confirmation_and_its_pdf() {
    let routes = two_seats(&[ticket()]);
    routes.change(
        "GET /api/branding".into(),
        json!({ "logo": { "url": "/api/branding/logo?v=3", "width": 192, "height": 96 } }),
    );
    routes.set("GET /api/branding/logo", 200, json!("the logo's bytes"));
    let email = only(&sent_for(&routes, &confirmed()).await);
    assert!(text(&email, "text/html").contains("src=\"https://tickets.example.org/api/branding/logo?v=3\""));
    assert!(String::from_utf8_lossy(&parts(&email, "application/pdf")[0].1).contains("the logo's bytes"));
}

#[tokio::test(start_paused = true)]
async fn an_organisers_logo_replaces_the_shops() {
    let (routes, show) = (Routes::with_buyer("Floor"), holdfast_ledger::id::ShowId(id(20)));
    super::transfers::holds(&routes, buyer());
    routes.change_ticket(json!({ "showId": show }));
    let logo = json!({ "url": "/api/organisers/1/logo?v=2", "width": 192, "height": 96 });
    routes.set(format!("GET /api/shows/{show}"), 200, json!({ "seller": { "name": "Forum", "logo": logo } }));
    routes.set("GET /api/organisers/1/logo", 200, json!("the organiser's bytes"));
    let email = only(&sent_for(&routes, &confirmed()).await);
    assert!(
        text(&email, "text/html").contains("/api/organisers/1/logo?v=2\" width=\"96\" height=\"48\" alt=\"Forum\"")
    );
    assert!(String::from_utf8_lossy(&parts(&email, "application/pdf")[0].1).contains("the organiser's bytes"));
}
