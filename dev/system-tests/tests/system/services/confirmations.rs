//! The confirmation email of a real node and service.

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::shows::{id_of, post};
use holdfast_cli::testbed::stream_audit;
use serde_json::json;

use super::{Shop, until};
use crate::support::TestDir;
use crate::support::stand_in::StandIn;

#[tokio::test(flavor = "multi_thread")]
async fn the_confirmation_has_the_codes_and_no_event_has_one() {
    let dir = TestDir::new();
    let (outbox, stripe) = (dir.path().join("outbox"), StandIn::start(dir.path(), "stripe", &[]).await);
    let mut shop = Shop::closed(dir, stripe).await;
    let (nats, flags) = (shop.deployment.broker.url(), ["--outbox".to_string(), outbox.display().to_string()]);
    shop.deployment.add_service("notifications", 1, &nats, &flags).await.expect("the service starts");
    let client = &shop.people.client;
    let account = async |email| client.account(email, "correct horse", 0).await.expect("an account");
    let (organiser, buyer) = (account("library@shop.example").await, account("reader@shop.example").await);
    let sell = async |path: &str, body| post(client, &organiser, path, body).await.expect("the show");
    let show = json!({ "name": "Reading", "venue": "Library", "timeZone": "UTC", "startsAt": "2031-03-01T20:00:00Z", "currency": "GBP" });
    let show = id_of(&sell("/api/shows", Some(show)).await);
    sell(&format!("/api/shows/{show}/categories"), Some(json!({ "name": "Entry", "price": 0, "capacity": 9 }))).await;
    sell(&format!("/api/shows/{show}/publish"), None).await;
    let order = post(client, &buyer, &format!("/api/shows/{show}/orders"), Some(json!({ "quantity": 2 }))).await;
    let order = order.expect("two tickets");
    post(client, &buyer, "/api/payments", Some(json!({ "orderId": order["id"] }))).await.expect("a confirmation");

    let confirmation = || {
        let files = std::fs::read_dir(&outbox).ok()?.flatten();
        let mut names = files.map(|file| file.file_name().to_string_lossy().into_owned());
        names.find(|name| name.starts_with("confirmed.") && name.ends_with(".eml"))
    };
    until("the confirmation is written", async || confirmation().is_some()).await;
    let email = std::fs::read_to_string(outbox.join(confirmation().expect("it is there"))).expect("an email");
    let parts = ["image/png", "application/pdf", "text/calendar"];
    assert_eq!(parts.map(|kind| email.matches(&format!("Content-Type: {kind}")).count()), [2, 1, 1], "{email}");

    let held = client.send(ApiRequest::get("/api/users/me/tickets").by(&buyer)).await.expect("a response").body;
    let events = format!("{:?}", stream_audit::read(&nats).await.expect("the stream"));
    for ticket in [&held[0], &held[1]] {
        let member = |name: &str| ticket[name].as_str().expect("text");
        assert!(events.contains(member("ticketId")), "the events are read as text");
        assert!(!events.contains(member("code")) && !events.contains(member("token")));
    }
}
