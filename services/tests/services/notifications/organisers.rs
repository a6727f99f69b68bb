//! Emails on behalf of organisers, their address as `Reply-To`, and the operator's test email.

use super::transfers::{only, sent};
use super::*;

fn requested(event_type: EventType) -> Event {
    let body =
        EventBody::UserRequest { user: buyer(), request: RequestId(id(20)), expires_ms: TIME_MS + 7 * 86_400_000 };
    event(event_type, buyer().0, 1, body)
}

#[tokio::test(start_paused = true)]
async fn a_link_goes_to_the_entered_address_while_its_request_is_open() {
    let routes = Routes::with_buyer("Floor");
    assert_eq!(sent(&routes, &[requested(EventType::UserStaffInvited)]).await.names(), Vec::<String>::new());
    let path = format!("GET /api/services/organisers/{}/links/{}", buyer(), id(20));
    let link =
        json!({"email": "bob@example.org", "url": "https://tickets.example.org/link", "organiserName": "Old Vic"});
    routes.set(path.clone(), 200, link);
    let parts = ["To: bob@example.org", "Old Vic", "https://tickets.example.org/link"];
    only(&sent(&routes, &[requested(EventType::UserContactRequested)]).await, "confirm-contact", &parts);
    routes.change(path, json!({"role": "box_office"}));
    only(
        &sent(&routes, &[requested(EventType::UserStaffInvited)]).await,
        "staff-invited",
        &[parts[0], "at the box office"],
    );
}

#[tokio::test(start_paused = true)]
async fn replies_go_to_the_organiser_once_their_address_is_confirmed() {
    let (routes, show) = (Routes::with_buyer("Floor"), id(30));
    routes.change_ticket(json!({ "showId": show }));
    super::transfers::holds(&routes, buyer());
    let path = format!("GET /api/shows/{show}");
    routes.set(
        path.clone(),
        200,
        json!({"organiserId": seller(), "seller": {"name": "Old Vic"}, "refundRule": "No refunds."}),
    );
    let email = sent(&routes, &[confirmed()]).await.texts("confirmed.").remove(0);
    assert!(
        email.contains("Presented by Old Vic") && email.contains("No refunds.") && !email.contains("Reply-To"),
        "{email}"
    );
    routes.change(path, json!({"seller": {"name": "Old Vic", "contactEmail": "box@oldvic.example"}}));
    let email = sent(&routes, &[confirmed()]).await.texts("confirmed.").remove(0);
    assert!(
        email.contains("\r\nReply-To: box@oldvic.example\r\n") || email.starts_with("Reply-To: box@oldvic.example\r\n"),
        "{email}"
    );
}

/// A mail server that rejects the sender.
struct Rejecting;

impl EmailTransport for Rejecting {
    fn deliver<'a>(&'a self, _: &'a Email) -> BoxFuture<'a, Result<(), DeliveryError>> {
        std::future::ready(Err(DeliveryError::Refused("535 bad credentials".into()))).boxed()
    }
}

#[tokio::test(start_paused = true)]
async fn a_test_email_is_tried_once_and_reported() {
    let (routes, report) = (Routes::with_buyer("Floor"), format!("POST /api/services/test-emails/{}", id(20)));
    routes.set(report.clone(), 200, json!({}));
    let test = requested(EventType::UserTestEmailRequested);
    only(&sent(&routes, &[test.clone(), test.clone()]).await, "test", &["To: buyer@example.org"]);
    let mut running = Running::start(&routes, Arc::new(Rejecting), SentLog::memory(10), false).await;
    running.publish(&test).await;
    running.has_handled_all().await;
    assert_eq!(routes.asked().iter().filter(|call| **call == report).count(), 3);
}

#[tokio::test(start_paused = true)]
async fn a_ticket_for_several_days_admits_once_a_day() {
    let (routes, show) = (Routes::with_buyer("Floor"), id(30));
    routes.change_ticket(json!({ "showId": show }));
    super::transfers::holds(&routes, buyer());
    let festival =
        json!({"organiserId": seller(), "startsAt": "2031-07-04T12:00:00.000Z", "endsAt": "2031-07-06T22:00:00.000Z"});
    routes.set(format!("GET /api/shows/{show}"), 200, festival);
    super::transfers::only(&sent(&routes, &[confirmed()]).await, "confirmed", &["It admits once a day"]);
}
