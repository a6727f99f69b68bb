//! Tests of the rate of requests to Stripe, and of the time to acknowledge its webhooks.

use std::time::{Duration, Instant};

use futures_util::{StreamExt, stream};
use holdfast_cli::client::{ApiRequest, Client};
use holdfast_cli::testbed::shows::STANDING;
use reqwest::Method;
use serde_json::{Value, json};

use super::{Shop, agree, intent_of, until};
use crate::support::TIMEOUT;
use crate::support::TestDir;
use crate::support::stand_in::StandIn;
use crate::support::stripe::Stripe;

/// Number of buyers at the same time.
const AT_ONCE: usize = 60;

#[tokio::test(flavor = "multi_thread")]
async fn webhooks_are_answered_at_once() {
    let shop = Shop::open().await;
    for _ in 0..5 {
        shop.sold("pm_card_visa").await;
    }
    let answers = async || shop.stripe.control("events", &[]).await;
    let is_answered = |event: &Value| event["answers"].as_array().is_some_and(|answers| !answers.is_empty());
    until("every event is answered", async || answers().await.as_array().expect("rows").iter().all(is_answered)).await;
    for event in answers().await.as_array().expect("rows") {
        assert_eq!(event["answers"], serde_json::json!([200]), "{event}");
    }
}

/// Buyers with 3-D Secure, who pay through two workers.
struct Drill {
    buyers: usize,
    secret_key: &'static str,
    card: &'static str,
    /// Requests per second of each worker. Stripe's webhooks go to the second one.
    rates: [&'static str; 2],
}

impl Drill {
    /// Lets all of them pay, and reconciles ledger and provider. Stripe must not reject a request because of its
    /// limits.
    async fn run(self) {
        let dir = TestDir::new();
        let stripe = StandIn::start(dir.path(), "stripe", &[]).await;
        let mut shop = Shop::closed(dir, stripe).await;
        shop.use_key(self.secret_key).await;
        for rate in self.rates {
            shop.pay_with(&["--public-url", "https://tickets.example", "--provider-rate", rate]).await;
        }
        stream::iter(0..self.buyers).for_each_concurrent(AT_ONCE, |_| self.pay(&shop)).await;
        let is_taken = |row: &Value| row["status"] == "succeeded";
        until("all money is taken", async || {
            let statement = shop.stripe.control("statement", &[]).await;
            statement.as_array().expect("rows").iter().filter(|row| is_taken(row)).count() == self.buyers
        })
        .await;
        let mut report = Value::Null;
        until("the ledger knows of it", async || {
            // A comparison lists all charges, which counts against the limits too.
            tokio::time::sleep(Duration::from_secs(1)).await;
            report = shop.reconcile().await.1;
            report["underWay"] == 0
        })
        .await;
        assert_eq!((&report["differences"], &report["captured"]), (&json!([]), &json!(self.buyers)), "{report}");
        assert_eq!(shop.requests(|row| row["status"] == 429).await.len(), 0, "Stripe's limits");
    }

    /// Lets one buyer pay, up to and including the 3-D Secure challenge.
    async fn pay(&self, shop: &Shop) {
        let locked = shop.lock("20", "USD").await;
        let reply = locked.pay(self.card).await.expect("a response");
        let is_asked = |payment: &Value| payment["nextAction"]["url"].is_string();
        let asked = match is_asked(&reply.body) {
            true => reply.body,
            false => locked.payment_until("sent to their bank", is_asked).await,
        };
        let intent = asked["intentId"].as_str().expect("an id");
        shop.stripe.control("agree", &[("payment_intent", intent)]).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn buyers_with_3d_secure_stay_below_the_limits_of_test_keys() {
    let card = "pm_card_authenticationRequired";
    Drill { buyers: 24, secret_key: "sk_test_1", card, rates: ["6", "8"] }.run().await;
}

/// About a minute. Stripe accepts 25 confirmations per second, and with a live key four times as many requests in all.
/// The workers leave room below that, because a busy machine delays some requests and then delivers them together.
#[tokio::test(flavor = "multi_thread")]
async fn five_hundred_buyers_with_3d_secure_stay_below_stripes_limits() {
    // Live keys know no test cards, but the fake goes by the card's name all the same.
    let card = "authenticationRequired";
    Drill { buyers: 500, secret_key: "sk_live_1", card, rates: ["6", "10"] }.run().await;
}

/// Stripe limits the updates of one charge. With this few of them, a worker may confirm and capture it, and not much
/// more.
#[tokio::test(flavor = "multi_thread")]
async fn buyers_are_seen_after_a_long_time_at_their_bank() {
    let dir = TestDir::new();
    let stripe = StandIn::start(dir.path(), "stripe", &["--updates-an-hour", "4"]).await;
    let mut shop = Shop::closed(dir, stripe).await;
    for _ in 0..2 {
        shop.pay_with(&["--public-url", "https://tickets.example"]).await;
    }
    let locked = shop.lock("20", "USD").await;
    locked.pay("pm_card_authenticationRequired");
    locked.payment_until("sent to their bank", |payment| payment["nextAction"]["url"].is_string()).await;
    // More polls than the charge may have updates.
    until("it is polled", async || shop.requests(|row| row["endpoint"] == "read").await.len() > 4).await;
    agree(&shop, &intent_of(&locked).await).await;
    locked.settled("captured").await;
    assert_eq!(shop.requests(|row| row["status"] == 429).await.len(), 0, "Stripe's limits");
}

#[tokio::test(flavor = "multi_thread")]
async fn payments_at_the_bank_are_rarely_checked() {
    let shop = Shop::open().await;
    let mut waiting = Vec::new();
    for _ in 0..13 {
        let locked = shop.lock("20", "USD").await;
        locked.pay("pm_card_authenticationRequired");
        waiting.push(locked);
    }
    for locked in &waiting {
        locked.payment_until("sent to their bank", |payment| payment["nextAction"]["url"].is_string()).await;
    }
    let before = shop.requests(|_| true).await.len();
    let started = Instant::now();
    tokio::time::sleep(Duration::from_secs(10)).await;
    let asked = shop.requests(|_| true).await.len() - before;
    assert!(asked as f64 <= 4.0 * started.elapsed().as_secs_f64(), "{asked} requests in {:?}", started.elapsed());
    assert_eq!(shop.requests(|row| row["endpoint"] == "confirm").await.len(), 13, "nobody is confirmed twice");
}

/// With a test key, Stripe's 25 requests per second charge six buyers. A room's own pace begins at 10.
#[tokio::test(flavor = "multi_thread")]
async fn a_waiting_room_lets_in_no_more_people_than_the_provider_can_charge() {
    let shop = Shop::open().await;
    let ceiling = async || shop.people.as_operator(ApiRequest::get("/api/operator/room-ceiling")).await.body;
    until("the rate is recorded", async || ceiling().await == json!({ "passesPerSecond": 6, "source": "provider" }))
        .await;
    let client = Client::new(&shop.deployment.cluster.urls(), TIMEOUT).expect("a client");
    let organiser = client.account("organiser@test.example", "password", 0).await.expect("an organiser");
    let room = format!("/api/shows/{}/room", STANDING.publish(&client, &organiser).await.expect("a show"));
    let put = ApiRequest::put(room.as_str(), json!({ "mode": "anonymous" })).by(&organiser);
    client.send(put).await.expect("a response").expect(200, "a room").expect("a room");
    let join_and_see = async |pace: u32| {
        let join = ApiRequest::new(Method::POST, format!("{room}/tokens"));
        client.send(join).await.expect("a response").expect(201, "a token").expect("a token");
        client.send(ApiRequest::get(room.as_str())).await.expect("a response").body["pace"] == pace
    };
    until("the pace is the provider's", async || join_and_see(6).await).await;
    let raise = ApiRequest::put("/api/operator/room-ceiling", json!({ "passesPerSecond": 8 }));
    shop.people.as_operator(raise).await.expect(200, "a ceiling").expect("set");
    until("the pace is the operator's", async || join_and_see(8).await).await;
}

/// Fifty requests in progress, of five seconds each, charge at most ten buyers a second.
#[tokio::test(flavor = "multi_thread")]
async fn the_ceiling_of_waiting_rooms_follows_a_slow_provider() {
    let dir = TestDir::new();
    let bank = Stripe::bank(dir.path()).await;
    let mut shop = Shop::with_nodes(dir, bank, 1, &[]).await;
    shop.use_key("sk_live_1").await;
    shop.add_payments(&[]).await;
    let ceiling = async || {
        shop.people.as_operator(ApiRequest::get("/api/operator/room-ceiling")).await.body["passesPerSecond"]
            .as_u64()
            .expect("a rate")
    };
    until("the rate is recorded", async || ceiling().await == 20).await;
    for _ in 0..70 {
        let ticket = shop.people.sell(json!({ "title": "Seat", "price": 20 })).await.body;
        shop.people.lock(ticket["id"].as_str().expect("an id")).await.pay("tok_slow_5000");
    }
    until("the rate is the measured one", async || ceiling().await <= 10).await;
}
