//! One node with its routes, a buyer and a seller, and as many payment services as a test wants.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::Router;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use holdfast_api::Settings;
use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::entities::{Policy, Roles};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::version::{Version, Versions};
use holdfast_raft::node::{Node, Options};
use holdfast_services::client::{Api, InProcess, Signed, Unreachable};
use holdfast_services::key::ServiceKey;
use holdfast_services::payments::provider::PaymentProvider;
use holdfast_services::payments::{self, BackoffSettings, Saga};
use holdfast_testkit::client::{Client, TestResponse, a_ticket_and_a_buyer};
use holdfast_testkit::node::{self, SEED};
use holdfast_testkit::world::{app, settings};
use holdfast_testkit::{clock, network, read_until};
use serde_json::{Value, json};

/// The interval between two polls of a payment.
const REST: Duration = Duration::from_millis(50);

/// Returns the default rules of new clusters.
pub fn usual() -> Policy {
    Policy { payment_attempts_max: 3, ..Policy::default() }
}

/// A separate node with its routes. It ends with the test.
pub struct World {
    pub node: Node,
    pub router: Router,
    pub url: String,
}

impl World {
    pub async fn new(policy: Policy) -> World {
        World::at_version(policy, Versions::SHIPPED.max).await
    }

    /// Starts a node that knows no version above this one.
    pub async fn at_version(policy: Policy, version: Version) -> World {
        World::with_options(policy, node::options(version)).await
    }

    pub async fn with_options(policy: Policy, options: Options) -> World {
        let node = node::start(options).await;
        // The tests poll for payments rather than wait inside one request.
        let app = app(&node, Settings { payment_wait: REST, ..settings() });
        let world = World { node, router: holdfast_api::router(app.clone()), url: network::serve(app) };
        world.as_system(Command::SetPolicy(policy)).await;
        world
    }

    pub async fn as_system(&self, command: Command) -> Reply {
        node::as_system(&self.node, command).await.expect("the system may")
    }

    pub fn api(&self) -> InProcess<Router, axum::body::Body> {
        InProcess::new(self.router.clone())
    }

    /// Returns a client of the routes that signs as `service`.
    pub fn signed(&self, service: Service) -> Signed {
        Signed::new(Arc::new(self.api()), key(service), "holdfast", clock::wall())
    }

    /// Returns the name that the shop's new charges and transfers get.
    pub fn shop_name(&self) -> String {
        self.node.read_now(holdfast_ledger::query::shop_names).expect("the state").remove(0)
    }

    /// Returns a payment as the payments service sees it.
    pub async fn payment(&self, id: &str) -> Value {
        self.signed(Service::Payments).get(&format!("/api/services/payments/{id}")).await.expect("the payment")
    }

    /// Waits until the payments service sees a payment as wanted.
    pub async fn payment_until(&self, id: &str, wanted: impl Fn(&Value) -> bool) -> Value {
        read_until("the payment is as wanted", async || self.payment(id).await, wanted).await
    }

    /// Starts a payments service that sweeps continuously until the test ends.
    pub fn start(&self, provider: Arc<dyn PaymentProvider>) -> Saga {
        let saga = self.saga(provider);
        let running = saga.clone();
        tokio::spawn(async move { running.run(std::future::pending()).await });
        saga
    }

    /// Starts a payments service with these settings, on a link of its own.
    pub fn start_with(&self, provider: Arc<dyn PaymentProvider>, settings: payments::Settings) -> (Saga, Arc<Link>) {
        let (api, link) = self.linked();
        let saga = Saga::new(api, provider, settings);
        let running = saga.clone();
        tokio::spawn(async move { running.run(std::future::pending()).await });
        (saga, link)
    }

    /// Returns a client of the payments service, on a link of its own.
    pub fn linked(&self) -> (Signed, Arc<Link>) {
        let link = Arc::new(Link { api: self.api(), is_down: AtomicBool::new(false), requests: Mutex::default() });
        (Signed::new(link.clone(), key(Service::Payments), "holdfast", clock::wall()), link)
    }

    /// Returns a payments service that is not started.
    pub fn saga(&self, provider: Arc<dyn PaymentProvider>) -> Saga {
        self.saga_by(self.signed(Service::Payments), provider)
    }

    /// Returns a payments service that reaches the ledger through this client.
    pub fn saga_by(&self, api: Signed, provider: Arc<dyn PaymentProvider>) -> Saga {
        let settings = payments::Settings {
            sweep_interval: Some(Duration::from_millis(50)),
            pauses: BackoffSettings {
                first: REST,
                longest: REST,
                waiting: REST,
                pending_refund: REST,
                each_waiting: Duration::ZERO,
                ..BackoffSettings::default()
            },
            recovery_interval: REST,
            ..payments::Settings::default()
        };
        Saga::new(api, provider, settings)
    }

    /// Creates a user.
    pub async fn person(&self) -> Person {
        Person(Client::signed_up(&self.url).await)
    }

    /// Creates an operator.
    pub async fn operator(&self) -> Person {
        let mut operator = self.person().await;
        let account = operator.get("/api/users/currentuser").await["currentUser"].clone();
        let user = account["id"].as_str().unwrap().parse().unwrap();
        self.as_system(Command::SetRoles { user, roles: Roles { operator_admin: true, ..Roles::default() } }).await;
        let login = json!({ "email": account["email"], "password": holdfast_testkit::client::PASSWORD });
        operator.send("POST", "/api/users/signin", Some(login)).await.is(200);
        operator
    }

    /// Places an order for one new ticket at 20 dollars, and returns it with its buyer.
    pub async fn order(&self) -> (Person, String) {
        let (ticket, mut buyer) = a_ticket_and_a_buyer(&self.url).await;
        let order = buyer.order(&ticket).await;
        (Person(buyer), order)
    }

    /// Places an order and begins its payment with this token. Returns both with the buyer.
    pub async fn paid_with(&self, token: &str) -> (Person, String, String) {
        let (mut buyer, order) = self.order().await;
        let payment = buyer.pay(&order, token).await;
        (buyer, order, payment)
    }
}

/// A service's connection to the routes, which counts its requests and can fail.
pub struct Link {
    api: InProcess<Router, axum::body::Body>,
    is_down: AtomicBool,
    requests: Mutex<Vec<String>>,
}

impl Link {
    pub fn set_down(&self, is_down: bool) {
        self.is_down.store(is_down, Ordering::Relaxed);
    }

    /// Returns the number of requests with this in their URI, and forgets those.
    pub fn take_count(&self, part: &str) -> usize {
        self.requests.lock().unwrap().extract_if(.., |uri| uri.contains(part)).count()
    }
}

impl Api for Link {
    fn call(&self, request: http::Request<Bytes>) -> BoxFuture<'_, Result<http::Response<Bytes>, Unreachable>> {
        self.requests.lock().unwrap().push(request.uri().to_string());
        match self.is_down.load(Ordering::Relaxed) {
            true => Box::pin(async { Err(Unreachable("the connection is refused".into())) }),
            false => self.api.call(request),
        }
    }
}

/// Returns the key of a service. Only that of the payments service is registered.
pub fn key(service: Service) -> ServiceKey {
    ServiceKey::from_seed(service, &SEED)
}

/// A signed-in user.
pub struct Person(Client);

impl Person {
    pub async fn send(&mut self, method: &str, path: &str, body: Option<Value>) -> TestResponse {
        self.0.send(method, path, body).await
    }

    pub async fn get(&mut self, path: &str) -> Value {
        self.send("GET", path, None).await.is(200).body
    }

    /// Begins a payment, and returns its id, whatever its result.
    pub async fn pay(&mut self, order: &str, token: &str) -> String {
        let response = self.0.pay(order, token).await;
        let id = response.body["id"].as_str().or(response.body["paymentId"].as_str());
        id.unwrap_or_else(|| panic!("no payment: {response:?}")).to_string()
    }

    /// Waits until the payment has this status.
    pub async fn settled(&mut self, payment: &str, status: &str) -> Value {
        self.0.until(&format!("/api/payments/{payment}"), |response| response.body["status"] == status).await.body
    }

    pub async fn order_status(&mut self, order: &str) -> String {
        self.get(&format!("/api/orders/{order}")).await["status"].as_str().unwrap().to_string()
    }
}
