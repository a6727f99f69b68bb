//! The list of problems and `/healthz`, while one part of a shop after the other fails.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures_util::future::BoxFuture;
use holdfast_api::Settings;
use holdfast_events::broker::SharedBroker;
use holdfast_events::memory::Memory;
use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::version::Versions;
use holdfast_raft::node::{Node, ProblemKind};
use holdfast_relay::outbox::NodeOutbox;
use holdfast_relay::overview::Overview;
use holdfast_relay::publisher::{Relay, claim_outbox};
use holdfast_services::client::{InProcess, Signed};
use holdfast_services::key::ServiceKey;
use holdfast_services::notifications::transport::{DeliveryError, EmailTransport};
use holdfast_services::notifications::{self, Email, Notifications, SentLog};
use holdfast_testkit::client::{Client, PASSWORD, a_ticket_and_a_buyer};
use holdfast_testkit::people::Person;
use holdfast_testkit::world::{self, World, service_key};
use holdfast_testkit::{clock, network, node};
use serde_json::{Value, json};
use tokio::time::sleep;

use crate::conventions::signed_by;

const PATH: &str = "/api/services/problems";

pub fn broker() -> SharedBroker {
    Arc::new(Memory::new(0, 10_000))
}

/// Relays a node's events to the broker while it leads. Returns the settings of its server.
pub fn relaying(node: &Node, broker: SharedBroker) -> Settings {
    let outbox = NodeOutbox::new(node.clone());
    let relay = Relay::new(outbox.clone(), broker.clone(), Default::default());
    let events = Some(Arc::new(Overview::new(broker, relay.watch())));
    tokio::spawn(claim_outbox(outbox, relay.watch(), Duration::from_secs(1)));
    tokio::spawn(async move { relay.run().await });
    Settings { events, ..world::settings() }
}

/// A mail server that rejects one domain, and everything once its quota is used up.
#[derive(Default)]
struct MailServer {
    is_over_quota: AtomicBool,
}

impl EmailTransport for MailServer {
    fn deliver<'a>(&'a self, email: &'a Email) -> BoxFuture<'a, Result<(), DeliveryError>> {
        let is_mistyped = String::from_utf8_lossy(email.bytes()).contains("To: ben@example.c0m");
        Box::pin(std::future::ready(match self.is_over_quota.load(Ordering::Relaxed) {
            true => Err(DeliveryError::Busy("454".into())),
            false if is_mistyped => Err(DeliveryError::Rejected("554".into())),
            false => Ok(()),
        }))
    }
}

/// A node that checks its shop. The test plays the payments service.
struct Shop {
    world: World,
    operator: Person,
}

impl Shop {
    async fn open() -> Shop {
        let node = node::start(node::options(Versions::SHIPPED.max)).await;
        Shop::around(node, world::settings()).await
    }

    /// Opens a shop with both services. The node publishes to one broker, and the notifications service reads one.
    async fn with_services(published: SharedBroker, read: SharedBroker, mail: Arc<MailServer>) -> Shop {
        let node = node::start(node::options(Versions::SHIPPED.max)).await;
        let shop = Shop::around(node.clone(), relaying(&node, published)).await;
        let (app, key) = (shop.world.app(), ServiceKey::from_seed(Service::Notifications, &[3; 32]));
        shop.world.as_system(key.register()).await;
        tokio::spawn(world::carry_payments(app.clone(), shop.world.sandbox.clone()));
        let api = Arc::new(InProcess::<_, axum::body::Body>::new(holdfast_api::router(app.clone())));
        let api = Signed::new(api, key, &app.settings.issuer, clock::wall());
        let sender = "tickets@example.org".parse().unwrap();
        let settings = notifications::Settings { public_url: shop.world.url.clone(), sender, allow_private: false };
        tokio::spawn(async move {
            let (_running, stop) = tokio::sync::watch::channel(false);
            Notifications::new(api, read, mail, SentLog::memory(100), settings).run(stop).await;
        });
        shop
    }

    async fn around(node: Node, settings: Settings) -> Shop {
        let app = world::app(&node, settings);
        tokio::spawn(app.clone().run_monitor());
        let world = World { node, sandbox: Default::default(), url: network::serve(app) };
        Shop { operator: Person::operator(&world).await, world }
    }

    /// Begins the payment of a new ticket, for a new buyer unless one is given.
    async fn sell(&self, buyer: Option<Client>) {
        let (ticket, new) = a_ticket_and_a_buyer(&self.world.url).await;
        let mut buyer = buyer.unwrap_or(new);
        let order = buyer.order(&ticket).await;
        assert!(buyer.pay(&order, "tok_visa").await.status < 300);
    }

    async fn advice(&mut self) -> String {
        self.operator.client.get("/api/operator/problems").await.is(200).body[0]["message"].to_string()
    }

    /// Lets time pass, in which the service reports these failures or is silent. Returns the kinds of the problems.
    async fn after(&mut self, seconds: u64, failing: Option<&[&str]>) -> Vec<Value> {
        for _ in 0..seconds / 5 {
            if let Some(failing) = failing {
                signed_by(&service_key(), &self.world.url).post(PATH, json!({ "failing": failing })).await.is(200);
            }
            sleep(Duration::from_secs(5)).await;
        }
        let health = Client::anonymous(&self.world.url).get("/healthz").await;
        let problems = self.operator.client.get("/api/operator/problems").await.is(200).body;
        let kinds: Vec<Value> = problems.as_array().unwrap().iter().map(|problem| problem["kind"].clone()).collect();
        let (code, status) = if kinds.is_empty() { (200, "ok") } else { (503, "not well") };
        assert_eq!(health.is(code).body, json!({ "status": status }));
        kinds
    }
}

#[tokio::test(start_paused = true)]
async fn a_silent_service_is_a_problem_within_a_minute_and_its_restart_is_none() {
    let mut shop = Shop::open().await;
    assert!(shop.after(120, None).await.is_empty(), "no separate service takes the payments");
    shop.world.as_system(Command::RecordPaymentsElsewhere).await;
    assert!(shop.after(120, Some(&[])).await.is_empty());
    assert!(shop.after(30, None).await.is_empty());
    assert_eq!(shop.after(25, None).await, ["payments_down"]);
    assert!(shop.after(5, Some(&[])).await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_failed_dependency_is_a_problem_only_while_it_lasts() {
    let mut shop = Shop::open().await;
    for (dependency, kind) in [("nats", "broker_fails"), ("mail", "mail_fails"), ("provider", "provider_fails")] {
        assert!(shop.after(30, Some(&[dependency])).await.is_empty());
        for _ in 0..3 {
            assert!(shop.after(5, None).await.is_empty());
        }
        assert_eq!(shop.after(50, Some(&[dependency])).await, [kind]);
        assert!(shop.after(15, None).await.is_empty());
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_that_takes_no_writes_still_lists_its_problem_and_who_is_told() {
    let mut shop = Shop::open().await;
    let (key, url) = (ServiceKey::from_seed(Service::Notifications, &[3; 32]), shop.world.url.clone());
    shop.world.as_system(key.register()).await;
    let mut seller = Client::signed_up(&url).await;
    shop.world.node.report_problem(ProblemKind::RolledBack, Some("Nobody can buy.".into()));
    assert_eq!(shop.after(60, None).await, ["rolled_back"]);
    seller.post("/api/tickets", json!({ "title": "Box", "price": 12 })).await.is(503);
    seller.get("/readyz").await.is(503);
    let list = signed_by(&key, &url).get(PATH).await.is(200).body;
    assert_eq!(list["problems"][0]["message"], "Nobody can buy.");
    assert_eq!(list["recipients"], json!([shop.operator.email]));
}

#[tokio::test(start_paused = true)]
async fn emails_that_wait_are_a_problem_until_they_get_through() {
    let (broker, mail) = (broker(), Arc::new(MailServer::default()));
    let mut shop = Shop::with_services(broker.clone(), broker, mail.clone()).await;
    shop.sell(None).await;
    assert!(shop.after(120, None).await.is_empty());
    mail.is_over_quota.store(true, Ordering::Relaxed);
    shop.sell(None).await;
    shop.sell(None).await;
    assert!(shop.after(50, None).await.is_empty());
    assert_eq!(shop.after(40, None).await, ["emails_wait"]);
    assert!(shop.advice().await.contains("such as a quota"));
    assert_eq!(shop.after(60, Some(&["mail"])).await, ["mail_fails"], "a known cause takes its place");
    mail.is_over_quota.store(false, Ordering::Relaxed);
    shop.sell(None).await;
    assert!(shop.after(20, None).await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_service_that_reads_another_broker_is_a_problem() {
    let mut shop = Shop::with_services(broker(), broker(), Arc::default()).await;
    shop.sell(None).await;
    assert_eq!(shop.after(80, None).await, ["emails_wait"]);
    assert!(shop.advice().await.contains("the same broker"));
}

#[tokio::test(start_paused = true)]
async fn emails_that_fail_for_one_recipient_are_no_problem() {
    let broker = broker();
    let mut shop = Shop::with_services(broker.clone(), broker, Arc::default()).await;
    let (mut ben, email) = (Client::anonymous(&shop.world.url), "ben@example.c0m");
    ben.post("/api/users/signup", json!({ "email": email, "password": PASSWORD })).await.is(201);
    shop.sell(Some(ben.clone())).await;
    for _ in 0..2 {
        assert!(ben.post("/api/users/reset", json!({ "email": email })).await.status < 300);
        assert!(shop.after(120, None).await.is_empty());
    }
    let progress = shop.world.node.read_now(holdfast_ledger::query::progress).unwrap();
    assert!(progress[0].1.done.len() > 1, "an email still waits: {progress:?}");
}

#[tokio::test(start_paused = true)]
async fn payments_that_wait_are_a_problem_until_they_finish() {
    let mut shop = Shop::open().await;
    shop.sell(None).await;
    assert!(shop.after(30, Some(&[])).await.is_empty());
    assert_eq!(shop.after(45, Some(&[])).await, ["payments_wait"]);
    tokio::spawn(world::carry_payments(shop.world.app(), shop.world.sandbox.clone()));
    assert!(shop.after(10, Some(&[])).await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_commits_not_even_its_ticks_is_a_problem() {
    let mut options = node::options(Versions::SHIPPED.max);
    options.settings.tick_interval_ms = 3_600_000;
    let mut shop = Shop::around(node::start(options).await, world::settings()).await;
    assert!(shop.after(80, None).await.is_empty());
    assert_eq!(shop.after(25, None).await, ["writes_fail"]);
    Client::signed_up(&shop.world.url).await;
    assert!(shop.after(5, None).await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_service_has_a_spare_only_while_two_instances_are_ready() {
    let mut shop = Shop::open().await;
    shop.world.as_system(Command::RecordPaymentsElsewhere).await;
    for (second, has_spare) in [(Some(2), true), (None, false)] {
        for instance in [Some(1), second].repeat(4) {
            signed_by(&service_key(), &shop.world.url).post(PATH, json!({ "readyInstance": instance })).await.is(200);
            sleep(Duration::from_secs(2)).await;
        }
        let spares = shop.operator.client.get("/api/operator/spares").await.is(200).body;
        assert_eq!((&spares[0]["part"], &spares[0]["hasSpare"]), (&json!("payments"), &json!(has_spare)));
    }
    assert!(shop.after(60, Some(&[])).await.is_empty(), "one instance is no problem");
}
