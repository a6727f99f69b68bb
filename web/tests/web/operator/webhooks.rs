//! Operators enable webhooks, and send missed events again.

use std::borrow::Cow;
use std::sync::Arc;

use holdfast_api::Settings;
use holdfast_events::broker::{
    Connection, DEAD_STREAM, Message, PullSettings, SharedBroker, StartAt, StreamSettings, ledger_stream,
};
use holdfast_events::memory::Memory;
use holdfast_ledger::command::Command;
use holdfast_relay::outbox::NodeOutbox;
use holdfast_relay::overview::Overview;
use holdfast_relay::publisher::{self, Relay};
use holdfast_testkit::client::{Client, new_email};
use holdfast_testkit::world::{World, settings};
use serde_json::json;

use crate::browser::Browser;

/// Returns a broker with a receiver's last response, and with an event that the receiver did not accept.
async fn broker_with(webhook: &str) -> (SharedBroker, Arc<dyn Connection>) {
    let broker: SharedBroker = Arc::new(Memory::new(1, 1_000_000));
    let connection = broker.connect().await.expect("a broker in memory");
    let consumer = format!("webhook-{webhook}");
    let responses = StreamSettings {
        name: "WEBHOOK_ANSWERS".into(),
        subjects: vec!["webhooks.v1.answers".into()],
        ..StreamSettings::dead()
    };
    for settings in [StreamSettings::ledger(0, 1), StreamSettings::dead(), responses] {
        connection.ensure(&settings).await.expect("a stream");
    }
    let response = json!({ webhook: {"at": "2027-07-25T19:10:00.000Z", "status": 503} });
    let headers = ["reason", "consumer", "stream", "seq", "subject", "deliveries"].map(|name| {
        let value = match name {
            "consumer" => consumer.clone(),
            "seq" | "deliveries" => "1".to_string(),
            other => other.to_string(),
        };
        (Cow::Owned(format!("holdfast-dead-{name}")), value)
    });
    let message =
        |subject: &str, body: String| Message { subject: subject.into(), headers: Vec::new(), body: body.into() };
    let letter = Message { headers: headers.into(), ..message(&format!("dead.v1.{consumer}"), "{}".into()) };
    for (stream, message) in
        [("WEBHOOK_ANSWERS", message("webhooks.v1.answers", response.to_string())), (DEAD_STREAM, letter)]
    {
        let stored = connection.publish(stream, message, None).await.expect("sent");
        stored.await.expect("stored");
    }
    (broker, connection)
}

#[tokio::test(start_paused = true)]
async fn a_disabled_webhook_shows_its_reason_and_is_enabled_on_the_page() {
    let mut operator = Client::operator().await;
    let url = format!("https://example.com/{}", new_email());
    let made = operator.post("/api/operator/webhooks", json!({ "url": url })).await.is(201);
    let (id, path) = (made.id(), format!("/api/operator/webhooks/{}", made.id()));
    let webhook = id.parse().expect("an id");
    World::shared().await.as_system(Command::DisableWebhook { webhook, reason: "It answered 410".into() }).await;
    let browser = Browser::operator().await;
    browser.get("/operator/webhooks").await.is(200).has("Disabled").has("It answered 410");
    browser.submit("/operator/webhooks", &format!("/operator/webhooks/{id}/enable"), &[]).await.is(303);
    let listed = operator.get("/api/operator/webhooks").await.is(200).body;
    let listed = listed.as_array().expect("rows").iter().find(|row| row["id"] == json!(id)).expect("it stays").clone();
    assert!(listed.get("disabledAt").is_none(), "{listed}");

    let page = browser.submit("/operator/webhooks", &format!("/operator/webhooks/{id}/secret"), &[]).await.is(200);
    page.has("whsec_").has("events are signed with the former secret as well");
    operator.delete(&path).await.is(204);
    operator.post(&format!("{path}/enable"), json!({})).await.is(404);
}

#[tokio::test(start_paused = true)]
async fn the_last_answer_is_shown_and_missed_events_are_sent_again() {
    let mut operator = Client::operator().await;
    let url = format!("https://example.com/{}", new_email());
    let id = operator.post("/api/operator/webhooks", json!({ "url": url })).await.is(201).id();
    let again = format!("/api/operator/webhooks/{id}/resend");
    assert_eq!(operator.post(&again, json!({})).await.is(409).code(), "no_broker");
    operator.with("if-match", "\"1\"").post(&again, json!({})).await.is(412);

    let (broker, connection) = broker_with(&id).await;
    let follower = PullSettings {
        durable: Some(format!("webhook-{id}")),
        filter: None,
        start: StartAt::First,
        ack_wait: std::time::Duration::from_secs(600),
        ack_pending_max: 10,
    };
    connection.pull(&ledger_stream(0), follower).await.expect("a consumer");
    let relay =
        Relay::new(NodeOutbox::new(World::shared().await.node.clone()), broker.clone(), publisher::Settings::default());
    let events = Some(Arc::new(Overview::new(broker, relay.watch())));
    let url = World::shared().await.with(Settings { events, ..settings() });
    let mut there = operator.at(&url);
    let shown = async |client: &mut Client| {
        let listed = client.get("/api/operator/webhooks").await.is(200).body;
        listed.as_array().expect("rows").iter().find(|row| row["id"] == json!(id)).expect("listed").clone()
    };
    let before = shown(&mut there).await;
    assert_eq!((&before["lastAnswer"]["status"], &before["missed"]), (&json!(503), &json!(1)), "{before}");
    let page = Browser::operator().await.at_another(&url).get("/operator/webhooks").await.is(200);
    page.has("Rejected (503)").has("Send missed events again");
    assert_eq!(there.post(&again, json!({})).await.is(202).body["events"], json!(1));
    let redo = connection.held(DEAD_STREAM, "redo.v1.*").await.expect("it is there");
    assert_eq!(redo.get(&format!("redo.v1.webhook-{id}")), Some(&1), "{redo:?}");
    operator.delete(&format!("/api/operator/webhooks/{id}")).await.is(204);
}
