//! The emails about transfers and resales.

use holdfast_ledger::entities::{OfferEnd, ResaleStatus, TransferStatus};

use super::*;

const LINK: &str = "https://tickets.example.org/transfers/accept?token";

fn friend() -> UserId {
    UserId(id(20))
}

pub(super) fn transfer(event_type: EventType, number: u32, status: TransferStatus) -> Event {
    let (tickets, ends_ms) = (vec![(ticket(), 1)], TIME_MS + 7 * 86_400_000);
    let body = EventBody::Transfer { sender: buyer(), tickets, status, ends_ms, by_email: true };
    event(event_type, id(number), u64::from(status != TransferStatus::Offered), body)
}

pub(super) fn resale(event_type: EventType, number: u32, status: ResaleStatus) -> Event {
    let (reseller, order, ticket, listing) = (buyer(), order(), ticket(), TicketId(id(21)));
    let (price_minor, currency, ends_ms) = (1500, Currency::USD, TIME_MS + 86_400_000);
    let body = EventBody::Resale { reseller, order, ticket, listing, price_minor, currency, status, ends_ms };
    event(event_type, id(number), u64::from(status != ResaleStatus::Listed), body)
}

/// Lets `user` hold the ticket with a valid code.
pub(super) fn holds(routes: &Routes, user: UserId) {
    let pass = json!({
        "ticketId": ticket(), "orderId": order(), "title": "Dodgers @ Giants", "currency": "USD", "code": "NEWCODE",
        "startsAt": "2027-07-26T02:10:00.000Z", "calendar": { "id": "show", "sequence": 0 },
    });
    routes.set(format!("GET /api/services/users/{user}/tickets"), 200, json!([pass]));
}

pub(super) async fn sent(routes: &Routes, events: &[Event]) -> SentEmails {
    let (emails, mut running) = started(routes).await;
    for event in events {
        running.publish(event).await;
    }
    running.has_handled_all().await;
    running.end().await;
    emails
}

#[track_caller]
pub(super) fn only(emails: &SentEmails, template: &str, parts: &[&str]) {
    let texts = emails.texts(template);
    assert_eq!(texts.len(), 1, "{template} among {:?}", emails.names());
    let text = texts[0].replace("=\r\n", "");
    parts.iter().for_each(|part| assert!(text.contains(part), "no {part:?} in {text}"));
}

#[tokio::test(start_paused = true)]
async fn the_link_goes_to_the_named_address_while_the_transfer_is_open() {
    let routes = Routes::with_buyer("Dodgers @ Giants");
    let invitation =
        json!({ "email": "friend@example.org", "link": format!("{LINK}=a.b.c"), "senderEmail": "buyer@example.org" });
    routes.set(format!("GET /api/services/transfers/{}", id(30)), 200, invitation);
    let offered = |number| transfer(EventType::TransferOffered, number, TransferStatus::Offered);
    let emails = sent(&routes, &[offered(30), offered(31)]).await;
    only(&emails, "transfer-", &["friend@example.org", "buyer@example.org offers you a ticket", LINK]);
    let unverified = json!({ "senderEmail": null, "unverifiedSenderEmail": "guest@example.org" });
    routes.change(format!("GET /api/services/transfers/{}", id(30)), unverified);
    let parts = ["guest@example.org (address not confirmed) offers you", "friend%40example%2Eorg"];
    only(&sent(&routes, &[offered(30)]).await, "transfer-", &parts);
}

#[tokio::test(start_paused = true)]
async fn a_guest_who_accepts_gets_the_ticket_and_a_link_back_and_hears_if_it_is_voided() {
    let routes = Routes::with_buyer("Dodgers @ Giants");
    let link = "https://tickets.example.org/auth/guest?token=g";
    let guest = json!({ "email": "friend@example.org", "banned": false, "erased": false, "guestLink": link });
    routes.set(format!("GET /api/services/users/{}/contact", friend()), 200, guest);
    holds(&routes, friend());
    let accepted = |event_type| transfer(event_type, 30, TransferStatus::Accepted { by: friend() });
    let voided = Event { version: 2, ..accepted(EventType::TransferVoided) };
    let emails = sent(&routes, &[accepted(EventType::TransferAccepted), voided]).await;
    only(
        &emails,
        "transfer-received",
        &[
            "friend@example.org",
            "/auth/guest?token",
            &format!("about-{}&", ticket()),
            "%2Fmy%2Ftickets%2F",
            "application/pdf",
        ],
    );
    only(&emails, "transfer-accepted", &["buyer@example.org", "Yours no longer works"]);
    only(&emails, "transfer-voided", &["friend@example.org", "Its code no longer works"]);
    assert!(!emails.texts("transfer-accepted")[0].contains("application/pdf"), "the sender gets no code");
}

#[tokio::test(start_paused = true)]
async fn an_offer_that_ends_by_itself_is_reported_only_while_the_code_is_valid() {
    let cancelled = |number, reason| transfer(EventType::TransferCancelled, number, TransferStatus::Cancelled(reason));
    let ended = |number, reason| resale(EventType::ResaleEnded, number, ResaleStatus::Ended(reason));
    let events = [
        cancelled(30, OfferEnd::Expired),
        cancelled(31, OfferEnd::Withdrawn),
        ended(32, OfferEnd::NotCaptured),
        ended(33, OfferEnd::Withdrawn),
    ];
    let routes = Routes::with_buyer("Dodgers @ Giants");
    assert_eq!(sent(&routes, &events).await.names(), [""; 0]);
    holds(&routes, buyer());
    let emails = sent(&routes, &events).await;
    only(&emails, "transfer-", &["your code is unchanged"]);
    only(&emails, "resale-", &["payment failed", "your code works again"]);
}

#[tokio::test(start_paused = true)]
async fn a_reseller_is_told_the_refund_that_they_are_owed() {
    let sold = |number, refund_minor| resale(EventType::ResaleSold, number, ResaleStatus::Sold { refund_minor });
    let events = [resale(EventType::ResaleListed, 30, ResaleStatus::Listed), sold(30, 1200), sold(31, 0)];
    let emails = sent(&Routes::with_buyer("Dodgers @ Giants"), &events).await;
    only(&emails, "resale-listed", &["$15.00 is refunded", "does not work while the ticket is listed"]);
    only(&emails, "resale-sold", &["We are refunding $12.00"]);
}
