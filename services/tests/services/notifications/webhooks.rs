//! Webhooks: signatures, retries, disabled URLs, and SSRF protection.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use axum::Router;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Redirect, Response};
use holdfast_events::broker::Stored;
use holdfast_services::notifications::SentLog;
use holdfast_services::notifications::webhooks::sign;
use holdfast_services::system_clock;
use holdfast_testkit::network;
use metrics_exporter_prometheus::PrometheusBuilder;

use super::*;

const SECRET: &str = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

/// One request that a receiver got.
#[derive(Clone)]
struct Got {
    headers: HeaderMap,
    body: Bytes,
}

impl Got {
    fn header(&self, name: &str) -> String {
        self.headers[name].to_str().expect("ASCII").to_string()
    }

    fn id(&self) -> String {
        self.header("webhook-id")
    }

    fn signatures(&self) -> Vec<String> {
        self.header("webhook-signature").split(' ').map(str::to_string).collect()
    }
}

/// A receiver with scripted responses, and 204 after them.
#[derive(Clone)]
struct Receiver {
    script: Arc<Vec<u16>>,
    asked: Arc<AtomicUsize>,
    got: Arc<Mutex<Vec<Got>>>,
}

impl Receiver {
    async fn start(script: &[u16]) -> (Receiver, String) {
        let receiver = Receiver { script: Arc::new(script.to_vec()), asked: Arc::default(), got: Arc::default() };
        let router = Router::new().fallback(receive).with_state(receiver.clone());
        let listener = network::listener().await;
        let url = format!("http://{}/hook", listener.local_addr().expect("an address"));
        tokio::spawn(serve(listener, router));
        (receiver, url)
    }

    fn got(&self) -> Vec<Got> {
        self.got.lock().unwrap().clone()
    }
}

async fn receive(State(receiver): State<Receiver>, headers: HeaderMap, body: Bytes) -> Response {
    receiver.got.lock().unwrap().push(Got { headers, body });
    let number = receiver.asked.fetch_add(1, Ordering::Relaxed);
    match receiver.script.get(number) {
        Some(302) => Redirect::temporary("/elsewhere").into_response(),
        Some(status) => StatusCode::from_u16(*status).expect("a status").into_response(),
        None => StatusCode::NO_CONTENT.into_response(),
    }
}

async fn serve(listener: tokio::net::TcpListener, router: Router) {
    while let Ok((connection, _)) = listener.accept().await {
        let service = hyper_util::service::TowerToHyperService::new(router.clone());
        let connection = hyper_util::rt::TokioIo::new(connection);
        tokio::spawn(async move {
            // A client that disconnects ends its connection.
            let _ = hyper::server::conn::http1::Builder::new().serve_connection(connection, service).await;
        });
    }
}

/// Returns the list with one webhook, which has these further members.
fn listed(url: &str, event_types: &[&str], more: Value) -> Value {
    let mut webhook = json!({
        "id": id(8).to_string(), "url": url, "secrets": [SECRET], "eventTypes": event_types,
        "createdAt": "2023-11-14T00:00:00.000Z",
    });
    let members = webhook.as_object_mut().expect("an object");
    members.extend(more.as_object().cloned().unwrap_or_default());
    json!([webhook])
}

/// Starts a service with one webhook and no email recipients.
async fn started(url: &str, event_types: &[&str], allow_private: bool) -> (Routes, Running) {
    let routes = Routes::with_buyer("Floor");
    routes.set("GET /api/services/webhooks", 200, listed(url, event_types, json!({})));
    let post = Arc::new(SentEmails::default());
    let running = Running::start(&routes, post, SentLog::memory(100), allow_private).await;
    (routes, running)
}

/// Returns the event with the current time.
fn now(mut event: Event) -> Event {
    event.time_ms = system_clock()();
    event
}

/// Moves the clock, which otherwise runs in real time, to the service's next poll. No post may be in transit.
async fn skip_to_next_poll() {
    tokio::time::advance(Duration::from_secs(5)).await;
    tokio::time::sleep(Duration::from_millis(20)).await;
}

#[tokio::test(start_paused = true)]
async fn endpoints_get_their_events_signed() {
    let (receiver, url) = Receiver::start(&[]).await;
    let (_, mut running) = started(&url, &["order:created"], true).await;
    running.publish(&now(expired())).await;
    running.publish(&now(locked())).await;
    until("the event", async || !receiver.got().is_empty()).await;
    running.end().await;
    let got = receiver.got();
    assert_eq!(got.len(), 1, "order:cancelled was not asked for");
    let header = |name: &str| got[0].header(name);
    let timestamp: u64 = header("webhook-timestamp").parse().expect("seconds");
    assert_eq!(header("webhook-signature"), sign(SECRET, &header("webhook-id"), timestamp, &got[0].body).0);
    assert!(timestamp.abs_diff(system_clock()() / 1_000) < 300, "receivers refuse what is older");
    assert_eq!(header("content-type"), "application/json");
    let body: Value = serde_json::from_slice(&got[0].body).expect("JSON");
    assert_eq!((&body["type"], &body["version"]), (&json!("order:created"), &json!(0)));
    assert_eq!(body["id"], json!(header("webhook-id")));
    assert_eq!(body["data"]["id"], json!(order().to_string()));
}

#[tokio::test(start_paused = true)]
async fn rejected_events_come_again_under_their_id_and_delay_no_others() {
    let (receiver, url) = Receiver::start(&[500]).await;
    let (_, mut running) = started(&url, &[], true).await;
    running.publish(&now(locked())).await;
    until("the first try", async || !receiver.got().is_empty()).await;
    let mut other = now(refunded());
    other.seq = 2;
    running.publish(&other).await;
    until("both are taken", async || receiver.got().len() >= 3).await;
    running.end().await;
    let ids: Vec<String> = receiver.got().iter().map(Got::id).collect();
    assert_eq!(ids, ["c1:0:1", "c1:0:2", "c1:0:1"]);
}

/// One wrong response, as during a deployment, loses neither the webhook nor an event.
#[tokio::test(start_paused = true)]
async fn a_410_disables_the_webhook_and_its_events_wait() {
    const LIST: &str = "GET /api/services/webhooks";
    let (receiver, url) = Receiver::start(&[410]).await;
    let (routes, mut running) = started(&url, &[], true).await;
    let disable = format!("POST /api/services/webhooks/{}/disable", id(8));
    routes.set(disable.clone(), 200, json!({}));
    running.publish(&now(locked())).await;
    until("it is disabled", async || routes.asked().contains(&disable)).await;
    routes.set(LIST, 200, listed(&url, &[], json!({ "disabled": true })));
    running.publish(&Event { seq: 2, ..now(refunded()) }).await;
    let lists = || routes.asked().iter().filter(|asked| *asked == LIST).count();
    let before = lists();
    for _ in 0..3 {
        skip_to_next_poll().await;
    }
    until("the list is read", async || lists() > before + 1).await;
    tokio::time::sleep(Duration::from_millis(500)).await;
    assert_eq!(receiver.got().len(), 1, "nothing is posted after a 410, before the list is read and later");

    routes.set(LIST, 200, listed(&url, &[], json!({ "disabled": false })));
    skip_to_next_poll().await;
    until("both events are taken", async || receiver.got().len() >= 3).await;
    running.end().await;
    let mut ids: Vec<String> = receiver.got().iter().skip(1).map(Got::id).collect();
    ids.sort();
    assert_eq!(ids, ["c1:0:1", "c1:0:2"]);
}

/// The broker spreads the events over both instances of the service, and only one of them gets the 410.
#[tokio::test(start_paused = true)]
async fn a_410_to_one_copy_stops_the_posts_of_all_copies() {
    let (receiver, url) = Receiver::start(&[410]).await;
    let (routes, mut running) = started(&url, &[], true).await;
    let disable = format!("POST /api/services/webhooks/{}/disable", id(8));
    routes.set(disable.clone(), 200, json!({}));
    let (post, sent) = (Arc::new(SentEmails::default()), SentLog::memory(100));
    let other = Running::beside(running.broker.clone(), &routes, post, sent, true);
    // Both instances have read the list and wait for events.
    until("both have begun", async || routes.asked().iter().filter(|asked| asked.ends_with("/webhooks")).count() >= 2)
        .await;
    tokio::time::sleep(Duration::from_millis(500)).await;
    running.publish(&now(locked())).await;
    until("it is disabled", async || routes.asked().contains(&disable)).await;
    routes.set("GET /api/services/webhooks", 200, listed(&url, &[], json!({ "disabled": true })));
    tokio::time::sleep(Duration::from_millis(200)).await;
    for seq in 2..=20 {
        running.publish(&Event { seq, ..now(refunded()) }).await;
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    tokio::time::sleep(Duration::from_secs(1)).await;
    assert_eq!(receiver.got().len(), 1, "the copies have not read the list again yet");
    running.end().await;
    other.end().await;
}

/// The list never shows the webhook disabled, because an operator was faster.
#[tokio::test(start_paused = true)]
async fn a_webhook_that_is_enabled_again_at_once_gets_its_event() {
    let (receiver, url) = Receiver::start(&[410]).await;
    let (routes, mut running) = started(&url, &[], true).await;
    let disable = format!("POST /api/services/webhooks/{}/disable", id(8));
    routes.set(disable.clone(), 200, json!({}));
    running.publish(&now(locked())).await;
    until("it is disabled", async || routes.asked().contains(&disable)).await;
    skip_to_next_poll().await;
    skip_to_next_poll().await;
    until("the event is taken", async || receiver.got().len() >= 2).await;
    running.end().await;
    assert_eq!(receiver.got().iter().map(Got::id).collect::<Vec<_>>(), ["c1:0:1"; 2]);
}

#[tokio::test(start_paused = true)]
async fn posts_have_a_signature_by_each_secret_that_counts() {
    const NEW: &str = "whsec_c2VjcmV0";
    let (receiver, url) = Receiver::start(&[]).await;
    let (routes, mut running) = started(&url, &[], true).await;
    running.publish(&now(locked())).await;
    until("the first post", async || receiver.got().len() == 1).await;
    routes.set("GET /api/services/webhooks", 200, listed(&url, &[], json!({ "secrets": [NEW, SECRET] })));
    skip_to_next_poll().await;
    let mut seq = 1;
    while receiver.got().last().is_some_and(|got| got.signatures().len() < 2) {
        seq += 1;
        running.publish(&Event { seq, ..now(refunded()) }).await;
        until("the next post", async || receiver.got().len() as u64 >= seq).await;
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    running.end().await;
    let got = receiver.got().pop().expect("a post");
    let timestamp: u64 = got.header("webhook-timestamp").parse().expect("seconds");
    assert_eq!(got.signatures(), [NEW, SECRET].map(|secret| sign(secret, &got.id(), timestamp, &got.body).0));
}

#[tokio::test(start_paused = true)]
async fn redirects_are_not_followed() {
    let (receiver, url) = Receiver::start(&[302]).await;
    let (_, mut running) = started(&url, &[], true).await;
    running.publish(&now(locked())).await;
    until("the second try", async || receiver.got().len() >= 2).await;
    running.end().await;
    assert_eq!(receiver.got().len(), 2, "the second is the same request again, not one to elsewhere");
}

#[tokio::test(start_paused = true)]
async fn an_address_of_our_own_network_is_never_connected_to() {
    let counters = PrometheusBuilder::new().build_recorder();
    let _recording = metrics::set_default_local_recorder(&counters);
    for (host, outcome) in [("127.0.0.1", "refused"), ("localhost", "later"), ("[::1]", "refused")] {
        let (receiver, url) = Receiver::start(&[]).await;
        let url = url.replace("127.0.0.1", host);
        let (_, mut running) = started(&url, &[], false).await;
        let count = || {
            let counter = format!("holdfast_webhooks_total{{outcome=\"{outcome}\"}} ");
            let text = counters.handle().render();
            text.lines().find_map(|line| line.strip_prefix(&counter)?.parse::<u64>().ok()).unwrap_or(0)
        };
        let before = count();
        running.publish(&now(locked())).await;
        until("it is put off", async || count() > before).await;
        running.end().await;
        assert!(receiver.got().is_empty(), "{host}");
    }
}

/// Operators read it in the list of webhooks.
#[tokio::test(start_paused = true)]
async fn the_reason_for_a_rejected_address_is_its_last_answer() {
    const ANSWERS: &str = "WEBHOOK_ANSWERS";
    let (receiver, url) = Receiver::start(&[]).await;
    let (_, mut running) = started(&url, &[], false).await;
    running.publish(&now(locked())).await;
    let is_stored = async || {
        skip_to_next_poll().await;
        !running.broker.messages(ANSWERS).is_empty()
    };
    until("the answer is stored", is_stored).await;
    let stored = running.broker.messages(ANSWERS);
    let responses: Value = serde_json::from_slice(&stored[0].message.body).expect("JSON");
    let response = &responses[id(8).to_string()];
    assert_eq!(response["error"], "not a public address", "{responses}");
    assert!(response["at"].is_string() && receiver.got().is_empty(), "{responses}");
    running.end().await;
}

/// A webhook that was disabled for a week gets the events of that week.
#[tokio::test(start_paused = true)]
async fn old_events_are_posted_as_well() {
    let (receiver, url) = Receiver::start(&[503]).await;
    let (_, mut running) = started(&url, &[], true).await;
    running.publish(&locked()).await;
    until("it is taken", async || receiver.got().len() >= 2).await;
    running.end().await;
    assert_eq!(receiver.got().iter().map(Got::id).collect::<Vec<_>>(), ["c1:0:1"; 2]);
}

/// Starts a service with a webhook of the seller, who has sold one of the order's two tickets.
async fn started_for_organiser(url: &str, allow_private: bool, is_trusted: bool) -> Running {
    let routes = Routes::with_buyer("Floor");
    routes.set("GET /api/services/webhooks", 200, listed(url, &[], json!({ "organiserId": seller() })));
    let sellers = BTreeMap::from([(ticket().to_string(), seller()), (id(30).to_string(), UserId(id(31)))]);
    routes.set("GET /api/services/sellers", 200, json!(sellers));
    let (broker, post) = (Running::new_broker().await, Arc::new(SentEmails::default()));
    let configure = |service: Notifications| service.trusts_organisers(is_trusted);
    Running::configured(broker, &routes, post, SentLog::memory(100), allow_private, configure)
}

#[tokio::test(start_paused = true)]
async fn an_organiser_gets_nothing_about_other_sellers() {
    use holdfast_ledger::entities::{RefundLine, RefundReason, RefundStatus};

    let (receiver, url) = Receiver::start(&[]).await;
    let mut running = started_for_organiser(&url, true, true).await;
    let (own, others) = ((ticket(), 1_999), (TicketId(id(30)), 7_777));
    let with = |mut event: Event, sold: &[(TicketId, u64)]| {
        match &mut event.body {
            EventBody::Order { tickets, .. } => *tickets = sold.to_vec(),
            EventBody::Refund { lines, .. } => {
                *lines = sold
                    .iter()
                    .map(|&(ticket, amount_minor)| RefundLine { ticket, show: None, amount_minor })
                    .collect();
            }
            EventBody::Ticket { user, .. } => *user = UserId(id(31)),
            _ => {}
        }
        event
    };
    let refund = super::refunds::refund(20, RefundReason::Operator, RefundStatus::Done, 0);
    let events = [
        with(confirmed(), &[others]),
        with(confirmed(), &[own, others]),
        with(order_refunded(3, OrderStatus::Complete, 7_777), &[own, others]),
        with(refund.clone(), &[others]),
        with(refund, &[own, others]),
        with(order_refunded(4, OrderStatus::Refunded, 9_776), &[own, others]),
        with(price_changed("Another seller's", 1, 1), &[]),
        price_changed("Floor", 2, 2),
        refunded(),
        key_created(),
    ];
    for (event, seq) in events.into_iter().zip(1..) {
        running.publish(&now(Event { seq, ..event })).await;
    }
    let durable = format!("webhook-{}", id(8));
    let is_done = async || receiver.got().len() >= 4 && running.broker.unacknowledged(&ledger_stream(0), &durable) == 0;
    until("all are handled", is_done).await;
    running.end().await;
    let bodies: Vec<String> = receiver.got().iter().map(|got| String::from_utf8_lossy(&got.body).into()).collect();
    let seq = |body: &String| serde_json::from_str::<Value>(body).unwrap()["seq"].as_str().unwrap().to_string();
    let mut seqs: Vec<String> = bodies.iter().map(seq).collect();
    seqs.sort();
    assert_eq!(seqs, ["2", "5", "6", "8"], "{bodies:#?}");
    for foreign in [id(30).to_string().as_str(), "77.77", "97.76"] {
        assert!(!bodies.concat().contains(foreign), "{foreign} is in {bodies:#?}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_organisers_private_address_is_never_connected_to() {
    let (receiver, url) = Receiver::start(&[]).await;
    for (allow_private, is_trusted) in [(false, true), (true, false)] {
        let mut running = started_for_organiser(&url, allow_private, is_trusted).await;
        running.publish(&now(confirmed())).await;
        let is_recorded =
            |stored: &Stored| String::from_utf8_lossy(&stored.message.body).contains("not a public address");
        let is_stored = async || {
            skip_to_next_poll().await;
            running.broker.messages("WEBHOOK_ANSWERS").iter().any(is_recorded)
        };
        until("the attempt is recorded", is_stored).await;
        running.end().await;
    }
    assert!(receiver.got().is_empty());
}
