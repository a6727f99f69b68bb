//! Notifications, from an event on a broker to the emails and webhooks that follow.

mod alerts;
mod bank_transfers;
mod exchanges;
mod languages;
mod listings;
mod mails;
mod notices;
mod organisers;
mod progress;
mod receipts;
mod refunds;
mod resent;
mod seasons;
mod situations;
mod smtp;
mod tickets;
mod transfers;
mod usual;
mod webhooks;
mod wording;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::broker::{Broker, StreamSettings, ledger_stream};
use holdfast_events::memory::Memory;
use holdfast_events::wire;
use holdfast_ledger::command::Service;
use holdfast_ledger::entities::{
    CancelReason, Dispute, Fence, Holding, OrderStatus, PaymentStatus, PlaceStatus, Refund, RefundAnswer, Timing,
};
use holdfast_ledger::event::{Event, EventBody, EventType, More};
use holdfast_ledger::id::{Id, OrderId, PaymentId, PlaceId, RequestId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use holdfast_services::client::{Api, Signed, Unreachable};
use holdfast_services::key::ServiceKey;
use holdfast_services::notifications::transport::{DeliveryError, EmailTransport};
use holdfast_services::notifications::{Email, Notifications, RetrySettings, SentLog, Settings};
use holdfast_testkit::until;
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::task::JoinHandle;

/// Longer than anything here takes.
const TIMEOUT: Duration = Duration::from_secs(60);
const TIME_MS: u64 = 1_700_000_000_000;
/// The operator's words about a refund that the buyer does not get.
const REFUSAL: &str = "The concert takes place.";

fn id(ordinal: u32) -> Id {
    Id::mint(0, 7, ordinal)
}

fn buyer() -> UserId {
    UserId(id(1))
}

fn seller() -> UserId {
    UserId(id(9))
}

fn ticket() -> TicketId {
    TicketId(id(2))
}

fn order() -> OrderId {
    OrderId(id(3))
}

/// The status of a route that never responds.
const SILENT: u16 = 0;

/// The cluster's routes, as far as a test needs them: path → status and body. It keeps all requests with their bodies.
#[derive(Clone, Default)]
struct Routes(Arc<Mutex<BTreeMap<String, (u16, Value)>>>, Arc<Mutex<Vec<(String, Bytes)>>>);

impl Routes {
    fn set(&self, call: impl Into<String>, status: u16, body: Value) {
        self.0.lock().unwrap().insert(call.into(), (status, body));
    }

    /// Returns the method and path of all requests so far.
    fn asked(&self) -> Vec<String> {
        self.1.lock().unwrap().iter().map(|(call, _)| call.clone()).collect()
    }

    /// Returns the path and the body of each `POST` so far whose path ends like this.
    fn posted(&self, end: &str) -> Vec<(String, Value)> {
        let post = |(call, body): &(String, Bytes)| {
            let path = call.strip_prefix("POST ").filter(|path| path.ends_with(end))?;
            Some((path.to_string(), serde_json::from_slice(body).unwrap_or_default()))
        };
        self.1.lock().unwrap().iter().filter_map(post).collect()
    }

    /// Returns routes for a buyer with an order of one ticket, whose seller has no address.
    fn with_buyer(title: &str) -> Routes {
        let routes = Routes::default();
        let (buyer, order, ticket, seller) = (buyer(), order(), ticket(), seller());
        let line = json!({ "id": ticket, "title": title, "price": 19.99, "version": 1 });
        let contact = json!({ "email": "buyer@example.org", "verified": true, "banned": false, "erased": false });
        routes.set(format!("GET /api/services/users/{buyer}/contact"), 200, contact);
        routes.set(
            format!("GET /api/services/orders/{order}"),
            200,
            json!({
                "id": order, "userId": buyer, "tickets": [line], "total": 19.99, "currency": "USD",
                "refundRequest": { "answer": "refused", "answerReason": REFUSAL },
            }),
        );
        routes.set(
            format!("GET /api/tickets/{ticket}"),
            200,
            json!({
                "id": ticket, "userId": seller, "title": title, "price": 19.99, "currency": "USD",
                "venue": "Oracle Park", "section": "12", "row": "4", "seat": "7",
                "startsAt": "2027-07-26T02:10:00.000Z", "timeZone": "America/Los_Angeles",
            }),
        );
        routes.set(format!("GET /api/services/tickets/{ticket}/watchers"), 200, json!([buyer]));
        routes.set("GET /api/services/webhooks", 200, json!([]));
        routes.set("GET /api/branding", 200, json!({ "name": "Holdfast" }));
        routes
    }
}

impl Api for Routes {
    fn call(&self, request: http::Request<Bytes>) -> BoxFuture<'_, Result<http::Response<Bytes>, Unreachable>> {
        let call = format!("{} {}", request.method(), request.uri().path());
        self.1.lock().unwrap().push((call.clone(), request.body().clone()));
        assert!(request.headers().contains_key("authorization"), "a service says who it is");
        let (status, mut body) = self.0.lock().unwrap().get(&call).cloned().unwrap_or((404, json!({ "errors": [] })));
        if status == SILENT {
            return std::future::pending().boxed();
        }
        usual::complete(&call, &mut body);
        // The outbox has pages of two events.
        if let Some(Value::Array(events)) = body.get_mut("events") {
            let after = request.uri().query().and_then(|query| query.split_once("after="));
            let number = |text: &str| text.parse::<u64>().expect("a number");
            events.retain(|event| event["seq"].as_str().map(number) > after.map(|(_, after)| number(after)));
            events.truncate(2);
        }
        // A node signs into a guest's link what the service has named (`contact` in the API's `directory.rs`).
        if let (Some(Value::String(link)), Some(query)) = (body.get_mut("guestLink"), request.uri().query()) {
            link.push_str(&query.replace('=', "-"));
        }
        // Only a restored cluster is asked about its events.
        let lineage = self.0.lock().unwrap().contains_key("GET /api/services/event-lineage");
        let response = http::Response::builder()
            .header("log-index", (u64::from(lineage) << 32) + 9)
            .status(status)
            .body(Bytes::from(body.to_string()))
            .unwrap();
        std::future::ready(Ok(response)).boxed()
    }
}

/// Keeps all emails.
#[derive(Clone, Default)]
struct SentEmails(Arc<Mutex<Vec<Email>>>);

impl SentEmails {
    fn names(&self) -> Vec<String> {
        self.0.lock().unwrap().iter().map(|email| email.name().to_string()).collect()
    }
}

impl EmailTransport for SentEmails {
    fn deliver<'a>(&'a self, email: &'a Email) -> BoxFuture<'a, Result<(), DeliveryError>> {
        self.0.lock().unwrap().push(email.clone());
        std::future::ready(Ok(())).boxed()
    }
}

/// A mail server that can fail.
#[derive(Default)]
struct MailServer {
    error: Mutex<Option<DeliveryError>>,
    /// The error concerns the emails whose names begin like this.
    concerns: &'static str,
    sent: SentEmails,
}

impl EmailTransport for MailServer {
    fn deliver<'a>(&'a self, email: &'a Email) -> BoxFuture<'a, Result<(), DeliveryError>> {
        match self.error.lock().unwrap().clone().filter(|_| email.name().starts_with(self.concerns)) {
            Some(error) => std::future::ready(Err(error)).boxed(),
            None => self.sent.deliver(email),
        }
    }
}

/// A running service with a separate broker.
struct Running {
    broker: Memory,
    published: u64,
    stop: watch::Sender<bool>,
    task: JoinHandle<()>,
}

impl Running {
    async fn start(routes: &Routes, post: Arc<dyn EmailTransport>, sent: SentLog, allow_private: bool) -> Running {
        Running::beside(Running::new_broker().await, routes, post, sent, allow_private)
    }

    /// Returns a broker with an empty stream of a ledger.
    async fn new_broker() -> Memory {
        let broker = Memory::new(1, 10_000);
        let connection = broker.connect().await.expect("a broker in memory");
        connection.ensure(&StreamSettings::ledger(0, 1)).await.expect("a stream");
        broker
    }

    /// Starts a service with a broker that has a ledger's stream.
    fn beside(
        broker: Memory,
        routes: &Routes,
        post: Arc<dyn EmailTransport>,
        sent: SentLog,
        allow_private: bool,
    ) -> Running {
        Running::retrying(broker, routes, post, sent, allow_private, RetrySettings::default())
    }

    fn retrying(
        broker: Memory,
        routes: &Routes,
        post: Arc<dyn EmailTransport>,
        sent: SentLog,
        allow_private: bool,
        retries: RetrySettings,
    ) -> Running {
        Running::configured(broker, routes, post, sent, allow_private, |service| service.retry_settings(retries))
    }

    fn configured(
        broker: Memory,
        routes: &Routes,
        post: Arc<dyn EmailTransport>,
        sent: SentLog,
        allow_private: bool,
        configure: impl FnOnce(Notifications) -> Notifications,
    ) -> Running {
        let key = ServiceKey::from_seed(Service::Notifications, &[1; 32]);
        let api = Signed::new(Arc::new(routes.clone()), key, "holdfast", Arc::new(|| TIME_MS));
        let settings = Settings {
            public_url: "https://tickets.example.org".into(),
            sender: "Tickets <tickets@example.org>".parse().expect("an address"),
            allow_private,
        };
        let service = Notifications::new(api, Arc::new(broker.clone()), post, sent, settings);
        // The clock stands still, so only an event that is a minute old is due.
        let service = configure(service.lock_email_delay(Duration::from_secs(60)));
        let (stop, stopped) = watch::channel(false);
        let task = tokio::spawn(async move { service.run(stopped).await });
        Running { broker, published: 0, stop, task }
    }

    /// Publishes an event under the next number of the stream.
    async fn publish(&mut self, event: &Event) {
        let connection = self.broker.connect().await.expect("a broker in memory");
        let message = wire::publish(event, "c1").into();
        let sent = connection.publish(&ledger_stream(0), message, Some(self.published)).await.expect("sent");
        self.published = sent.await.expect("taken");
    }

    async fn end(self) {
        self.stop.send_replace(true);
        tokio::time::timeout(TIMEOUT, self.task).await.expect("it stops").expect("it did not panic");
    }
}

async fn started(routes: &Routes) -> (SentEmails, Running) {
    let post = SentEmails::default();
    (post.clone(), Running::start(routes, Arc::new(post), SentLog::memory(1_000), false).await)
}

impl Routes {
    /// Changes members of a response.
    fn change(&self, call: String, members: Value) {
        let mut routes = self.0.lock().unwrap();
        let body = routes.get_mut(&call).expect("a route").1.as_object_mut().expect("an object");
        body.extend(members.as_object().expect("members").clone());
    }

    fn change_ticket(&self, members: Value) {
        self.change(format!("GET /api/tickets/{}", ticket()), members);
    }
}

impl SentEmails {
    /// Returns the emails whose names begin with `prefix`, without soft line breaks.
    fn texts(&self, prefix: &str) -> Vec<String> {
        let emails = self.0.lock().unwrap();
        let named = emails.iter().filter(|email| email.name().starts_with(prefix));
        named.map(|email| String::from_utf8_lossy(email.bytes()).replace("=\r\n", "")).collect()
    }
}

impl Running {
    fn is_done(&self) -> bool {
        let is_done = |durable: &&str| self.broker.unacknowledged(&ledger_stream(0), durable) == 0;
        ["notifications", "notifications-locks", "notifications-notices"].iter().all(is_done)
    }

    async fn has_handled_all(&self) {
        until("all events are handled", async || self.is_done()).await;
    }
}

fn event(event_type: EventType, entity: Id, version: u64, body: EventBody) -> Event {
    Event {
        seq: 1,
        lineage: 0,
        index: 9,
        time_ms: TIME_MS,
        event_type,
        entity,
        version,
        body,
        more: Default::default(),
    }
}

fn order_event(event_type: EventType, version: u64, status: OrderStatus) -> Event {
    let reason = match status {
        OrderStatus::Cancelled(reason) => Some(reason),
        _ => None,
    };
    let body = EventBody::Order {
        user: buyer(),
        status,
        deadline_ms: TIME_MS + 900_000,
        currency: Currency::USD,
        tickets: vec![(ticket(), 1999)],
        reason,
    };
    event(event_type, order().0, version, body)
}

fn locked() -> Event {
    Event { time_ms: TIME_MS - 60_000, ..order_event(EventType::OrderCreated, 0, OrderStatus::Created) }
}

fn confirmed() -> Event {
    order_event(EventType::OrderCompleted, 2, OrderStatus::Complete)
}

fn expired() -> Event {
    order_event(EventType::OrderCancelled, 1, OrderStatus::Cancelled(CancelReason::Expired))
}

fn refunded() -> Event {
    let body = EventBody::Payment {
        payment: PaymentId(id(4)),
        order: order(),
        user: buyer(),
        attempt: 1,
        status: PaymentStatus::Refunded,
        next: None,
        amount_minor: 1999,
        currency: Currency::USD,
        fence: Fence { index: 7, ordinal: 3 },
        intent_id: Some("pi_1".into()),
        failure: None,
    };
    event(EventType::PaymentUpdated, id(4), 5, body)
}

/// Returns the event of a full or partial refund of an order.
fn order_refunded(version: u64, status: OrderStatus, refunded_minor: u64) -> Event {
    let event = order_event(EventType::OrderRefunded, version, status);
    Event { more: More::Order { refunded_minor }, ..event }
}

fn refund_failed() -> Event {
    let mut event = refunded();
    if let EventBody::Payment { status, .. } = &mut event.body {
        *status = PaymentStatus::Captured;
    }
    let refund = Some(Refund::Failed { reason: "expired_or_canceled_card".into() });
    Event { version: 6, more: More::Payment { refunded_minor: 0, refund, dispute: None, fault: None }, ..event }
}

/// Returns the event of a captured payment whose dispute was lost.
fn charged_back(version: u64) -> Event {
    let more = More::Payment { refunded_minor: 0, refund: None, dispute: Some(Dispute::Lost), fault: None };
    Event { version, more, ..refund_failed() }
}

/// Returns the event of a buyer's request for a refund, or of the decision on it.
fn refund_asked(version: u64, answer: Option<RefundAnswer>) -> Event {
    let event = order_event(EventType::OrderUpdated, version, OrderStatus::Complete);
    Event { more: More::RefundRequest { refunded_minor: 0, asked_ms: TIME_MS, answer }, ..event }
}

fn refund_refused(version: u64) -> Event {
    refund_asked(version, Some(RefundAnswer::Refused { reason: REFUSAL.into(), answered_ms: TIME_MS }))
}

/// Returns the event of a correction of the sold ticket.
fn corrected(version: u64) -> Event {
    let mut event = price_changed("Dodgers @ Giants", version, 0);
    if let EventBody::Ticket { holding, .. } = &mut event.body {
        *holding = Holding::Sold { order: order() };
    }
    let timing = Timing { zone: Some("America/Los_Angeles".into()), sells_after_start: false };
    Event { more: More::Ticket { starts_ms: None, timing, details_version: version, refunded: false }, ..event }
}

fn price_changed(title: &str, version: u64, price_version: u64) -> Event {
    let body = EventBody::Ticket {
        title: title.into(),
        price_minor: 2500,
        price_version,
        currency: Currency::USD,
        user: seller(),
        holding: Holding::Free,
        withdrawn: false,
    };
    event(EventType::TicketUpdated, ticket().0, version, body)
}

fn offered() -> Event {
    let status = PlaceStatus::Offered { deadline_ms: TIME_MS + 300_000 };
    let body = EventBody::Place { place: PlaceId(id(6)), ticket: ticket(), user: buyer(), status };
    event(EventType::LineOffered, id(6), 1, body)
}

fn link_asked_for(event_type: EventType, version: u64, request: u32) -> Event {
    let body =
        EventBody::UserRequest { user: buyer(), request: RequestId(id(request)), expires_ms: TIME_MS + 3_600_000 };
    event(event_type, buyer().0, version, body)
}

fn key_created() -> Event {
    let body = EventBody::User { user: buyer(), banned: false, erased: false, verified: true, epoch: 0 };
    event(EventType::UserApiKeyCreated, buyer().0, 4, body)
}
