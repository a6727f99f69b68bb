//! Webhooks to receivers that are down, slow or gone, reject some events, or change their secret.

use holdfast_cli::client::ApiRequest;
use serde_json::{Value, json};

use super::{Shop, metric, until};
use crate::support::TestDir;
use crate::support::stand_in::StandIn;

/// Starts a shop that posts its events to a receiver, and returns it with the webhook and its secret.
async fn shop(receiver: &str) -> (Shop, Value) {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
    let mut shop = Shop::closed(dir, stripe).await;
    let outbox = shop.dir.path().join("outbox").display().to_string();
    let (nats, flags) = (shop.deployment.broker.url(), ["--allow-private", "--outbox", &outbox].map(str::to_string));
    shop.deployment.add_service("notifications", 1, &nats, &flags).await.expect("the service starts");
    let webhook = json!({ "url": receiver, "eventTypes": [] });
    let webhook = shop.people.as_operator(ApiRequest::post("/api/operator/webhooks", webhook)).await;
    let webhook = webhook.expect(201, "a webhook").expect("registered");
    (shop, webhook)
}

async fn count(receiver: &mut StandIn, words: &str) -> usize {
    receiver.lines().await.iter().filter(|line| line.contains(words)).count()
}

#[tokio::test(flavor = "multi_thread")]
async fn rejected_events_do_not_delay_others() {
    let log = TestDir::new();
    let mut receiver = StandIn::start(log.path(), "receiver", &["--refuse", "ticket:created"]).await;
    let (shop, _) = shop(&receiver.url).await;
    for _ in 0..140 {
        shop.people.ticket("Seat").await;
    }
    until("all are refused", async || count(&mut receiver, " 500 ").await >= 140).await;
    let account = json!({ "email": "new@test.example", "password": "correct horse" });
    shop.people.client.send(ApiRequest::post("/api/users/signup", account)).await.expect("a response");
    until("the sign-up is posted", async || count(&mut receiver, "user:created").await > 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receiver_that_is_back_gets_all_waiting_events() {
    let log = TestDir::new();
    let mut receiver = StandIn::start(log.path(), "receiver", &["--say", "503", "--retry-after", "3600"]).await;
    let address = receiver.address().to_string();
    let (shop, _) = shop(&receiver.url).await;
    for _ in 0..60 {
        shop.people.ticket("Seat").await;
    }
    // Each of them is now due in an hour.
    let later = async || metric(&shop.deployment.notifications[0], "holdfast_webhooks_total", &["\"later\""]).await;
    until("all are rejected", async || count(&mut receiver, " 503 ").await >= 60 && later().await >= 60.0).await;
    receiver.stop();
    let mut receiver = StandIn::start(log.path(), "receiver", &["--listen", &address]).await;
    shop.people.ticket("Another seat").await;
    until("all come", async || count(&mut receiver, " 200 ").await >= 61).await;
}

/// Returns the webhook as operators see it.
async fn listed(shop: &Shop) -> Value {
    shop.people.as_operator(ApiRequest::get("/api/operator/webhooks")).await.body[0].clone()
}

/// The first of the responses is wrong, as during a deployment.
#[tokio::test(flavor = "multi_thread")]
async fn a_410_disables_the_webhook_until_an_operator_enables_it() {
    let log = TestDir::new();
    let mut receiver = StandIn::start(log.path(), "receiver", &["--say", "410,410,410,410,"]).await;
    let (shop, webhook) = shop(&receiver.url).await;
    shop.people.ticket("Seat").await;
    until("it is disabled", async || listed(&shop).await["disabledAt"].is_string()).await;
    let shown = listed(&shop).await;
    assert_eq!((&shown["id"], &shown["disabledReason"]), (&webhook["id"], &json!("The receiver answered 410 Gone")));
    until("the last answer is shown", async || listed(&shop).await["lastAnswer"]["status"] == 410).await;

    let path = format!("/api/operator/webhooks/{}/enable", webhook["id"].as_str().expect("an id"));
    until("the event is taken", async || {
        // Further wrong responses disable it again.
        shop.people.as_operator(ApiRequest::post(path.as_str(), json!({}))).await;
        count(&mut receiver, " 200 ").await > 0
    })
    .await;
}

/// Receivers have 15 seconds to respond.
#[tokio::test(flavor = "multi_thread")]
async fn a_slow_receiver_gets_each_event_once() {
    let log = TestDir::new();
    let mut receiver = StandIn::start(log.path(), "receiver", &["--after", "12"]).await;
    let (shop, _) = shop(&receiver.url).await;
    shop.people.ticket("Seat").await;
    until("it is posted", async || count(&mut receiver, "ticket:created").await > 0).await;
    let sent = async || metric(&shop.deployment.notifications[0], "holdfast_webhooks_total", &["\"sent\""]).await;
    until("the response counts", async || sent().await > 0.0).await;
    assert_eq!(count(&mut receiver, "ticket:created").await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replaced_secret_still_signs() {
    let log = TestDir::new();
    let first = StandIn::start(log.path(), "receiver", &[]).await;
    let address = first.address().to_string();
    let (shop, webhook) = shop(&first.url).await;
    first.stop();
    let secret = webhook["secret"].as_str().expect("a secret");
    let mut receiver = StandIn::start(log.path(), "receiver", &["--listen", &address, "--secret", secret]).await;
    shop.people.ticket("Seat").await;
    until("it is signed", async || count(&mut receiver, " 200 ").await > 0).await;
    let change = json!({ "url": receiver.url, "eventTypes": [], "newSecret": true });
    let path = format!("/api/operator/webhooks/{}", webhook["id"].as_str().expect("an id"));
    shop.people.as_operator(ApiRequest::put(path, change)).await.expect(200, "a new secret").expect("made");
    until("both secrets sign", async || {
        shop.people.ticket("Another seat").await;
        count(&mut receiver, "200 signatures=2").await > 0
    })
    .await;
    assert_eq!(count(&mut receiver, " 401 ").await, 0, "the receiver knows the old secret only");
}
