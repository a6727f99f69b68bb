//! One node with its routes, a buyer and a seller, and as many payment services as a test wants.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use axum::Router;
use bytes::Bytes;
use holdfast_api::{App, CardForm, PasswordCost, STRIPE_SCRIPT, Settings, SigningKey};
use holdfast_ledger::command::{Actor, Command, Service, Submitted};
use holdfast_ledger::entities::Policy;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::version::{Version, Versions};
use holdfast_raft::clock::SystemClock;
use holdfast_raft::disk::FsDisk;
use holdfast_raft::node::{Node, Options, Start};
use holdfast_raft::state::StateSettings;
use holdfast_raft::storage::StorageSettings;
use holdfast_raft::transport::grpc::Grpc;
use holdfast_services::client::{Api, InProcess, Signed};
use holdfast_services::key::ServiceKey;
use holdfast_services::payments::provider::PaymentProvider;
use holdfast_services::payments::{self, BackoffSettings, Saga};
use holdfast_services::system_clock;
use http::{Request, StatusCode};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

const SEED: [u8; 32] = [7; 32];
/// The interval between two polls of a payment.
const REST: Duration = Duration::from_millis(50);
/// How long a test waits for what must come.
const TIMEOUT: Duration = Duration::from_secs(60);

/// Returns the default rules of new clusters.
pub fn usual() -> Policy {
    Policy { payment_attempts_max: 3, ..Policy::default() }
}

/// A separate node with its routes. It ends with the test.
pub struct World {
    pub node: Node,
    pub router: Router,
    pub directory: tempfile::TempDir,
}

impl World {
    pub async fn new(policy: Policy) -> World {
        World::at_version(policy, Versions::SHIPPED.max).await
    }

    /// Starts a node that knows no version above this one.
    pub async fn at_version(policy: Policy, version: Version) -> World {
        let directory = tempfile::tempdir().unwrap();
        let versions = Versions { max: version, ..Versions::SHIPPED };
        let options = Options {
            disk: Arc::new(FsDisk::open(directory.path().join("data")).unwrap()),
            transport: Arc::new(Grpc::default()),
            clock: Arc::new(SystemClock),
            peer_listen: "127.0.0.1:0".into(),
            peer_addr: None,
            http_addr: "127.0.0.1:0".into(),
            settings: Default::default(),
            storage: StorageSettings { state: StateSettings { versions, ..Default::default() }, ..Default::default() },
            start: Start::Bootstrap,
        };
        let node = Node::start(options).await.expect("a new folder starts");
        let register = SigningKey::from_seed(&SEED).register();
        // The tests poll for payments rather than wait inside one request.
        let router = router(&node, Settings { payment_wait: Duration::from_millis(50), ..Settings::default() });
        let world = World { node, router, directory };
        // A new cluster raises its version by itself, and with it the rules that nobody has set.
        world.reaches(version).await;
        for command in [Command::SetPolicy(policy), register, key(Service::Payments).register()] {
            world.as_system(command).await;
        }
        world
    }

    /// Waits until the cluster works at this version.
    pub async fn reaches(&self, version: Version) {
        while self.node.status().version < version {
            sleep(Duration::from_millis(5)).await;
        }
    }

    pub async fn as_system(&self, command: Command) -> Reply {
        let submitted = Submitted { actor: Actor::System, idempotency: None, command };
        let response = self.node.propose(submitted).await.expect("a lone node leads");
        response.outcome.settled.expect("the system may")
    }

    pub fn api(&self) -> InProcess<Router, axum::body::Body> {
        InProcess::new(self.router.clone())
    }

    /// Returns a client of the routes that signs as `service`.
    pub fn signed(&self, service: Service) -> Signed {
        Signed::new(Arc::new(self.api()), key(service), "holdfast", system_clock())
    }

    /// Returns a payment as the payments service sees it.
    pub async fn payment(&self, id: &str) -> Value {
        self.signed(Service::Payments).get(&format!("/api/services/payments/{id}")).await.expect("the payment")
    }

    /// Waits until the payments service sees a payment as wanted.
    pub async fn payment_until(&self, id: &str, wanted: impl Fn(&Value) -> bool) -> Value {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let payment = self.payment(id).await;
            if wanted(&payment) {
                return payment;
            }
            assert!(Instant::now() < deadline, "it never came to that: {payment}");
            sleep(Duration::from_millis(20)).await;
        }
    }

    /// Starts a payments service that sweeps continuously until the test ends.
    pub fn start(&self, provider: Arc<dyn PaymentProvider>) -> Saga {
        let saga = self.saga(provider);
        let running = saga.clone();
        tokio::spawn(async move { running.run(std::future::pending()).await });
        saga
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
            },
            recovery_interval: REST,
            ..payments::Settings::default()
        };
        Saga::new(api, provider, settings)
    }

    /// Creates a user.
    pub async fn person(&self) -> Person {
        static COUNT: AtomicU64 = AtomicU64::new(0);
        let email = format!("person{}@test.com", COUNT.fetch_add(1, Ordering::Relaxed));
        let mut person = Person { api: self.api(), cookie: String::new() };
        let body = json!({ "email": email, "password": "passw0rd" });
        person.send("POST", "/api/users/signup", Some(body)).await.is(201);
        person
    }

    /// Places an order for one new ticket at 20 dollars, and returns it with its buyer.
    pub async fn order(&self) -> (Person, String) {
        let (mut seller, mut buyer) = (self.person().await, self.person().await);
        let ticket = json!({ "title": "concert", "price": "20.00" });
        let ticket = seller.send("POST", "/api/tickets", Some(ticket)).await.is(201).id();
        let order = buyer.send("POST", "/api/orders", Some(json!({ "ticketId": ticket }))).await.is(201).id();
        (buyer, order)
    }

    /// Places an order and begins its payment with this token. Returns both with the buyer.
    pub async fn paid_with(&self, token: &str) -> (Person, String, String) {
        let (mut buyer, order) = self.order().await;
        let payment = buyer.pay(&order, token).await;
        (buyer, order, payment)
    }
}

/// Returns the routes in front of a node.
fn router(node: &Node, settings: Settings) -> Router {
    let settings = Settings { password_cost: PasswordCost::LOWEST, ..settings };
    holdfast_web::router(App::new(node.clone(), SigningKey::from_seed(&SEED), settings))
}

/// Returns the key of a service. Only that of the payments service is registered.
pub fn key(service: Service) -> ServiceKey {
    ServiceKey::from_seed(service, &SEED)
}

/// Locks of two seconds, and `grace_ms` for the provider.
pub fn hasty(grace_ms: u64) -> Policy {
    Policy { lock_ttl_ms: 2_000, lock_extension_ms: 1_000, payment_grace_ms: grace_ms, ..usual() }
}

/// A signed-in user.
pub struct Person {
    api: InProcess<Router, axum::body::Body>,
    cookie: String,
}

/// A page, as a browser without scripts gets it.
pub struct Page {
    pub status: u16,
    /// The address to which the page leads.
    pub location: String,
    pub html: String,
    /// The cookie that its forms need.
    form_cookie: String,
}

impl Page {
    #[track_caller]
    pub fn has(self, text: &str) -> Page {
        assert!(self.html.contains(text), "no {text:?} in\n{}", self.html);
        self
    }

    #[track_caller]
    pub fn has_not(self, text: &str) -> Page {
        assert!(!self.html.contains(text), "{text:?} in\n{}", self.html);
        self
    }

    /// Returns the value of a hidden field.
    fn hidden(&self, name: &str) -> String {
        let begin = format!("name=\"{name}\" value=\"");
        let rest = self.html.split(&begin).nth(1).unwrap_or_else(|| panic!("no {name} in\n{}", self.html));
        rest.split('"').next().unwrap_or_default().to_string()
    }
}

/// A fully read response.
#[derive(Debug)]
pub struct TestResponse {
    pub status: StatusCode,
    pub body: Value,
}

impl TestResponse {
    #[track_caller]
    pub fn is(self, status: u16) -> TestResponse {
        assert_eq!(self.status.as_u16(), status, "{self:?}");
        self
    }

    pub fn id(&self) -> String {
        self.body["id"].as_str().unwrap_or_else(|| panic!("no id: {self:?}")).to_string()
    }
}

impl Person {
    pub async fn send(&mut self, method: &str, path: &str, body: Option<Value>) -> TestResponse {
        let mut request = Request::builder().method(method).uri(path).header("content-type", "application/json");
        if !self.cookie.is_empty() {
            request = request.header("cookie", &self.cookie);
        }
        let body = body.map(|body| body.to_string()).unwrap_or_default();
        let response = self.api.call(request.body(Bytes::from(body)).unwrap()).await.unwrap();
        if let Some(set) = response.headers().get("set-cookie") {
            self.cookie = set.to_str().unwrap().split(';').next().unwrap().to_string();
        }
        let body = serde_json::from_slice(response.body()).unwrap_or(Value::Null);
        TestResponse { status: response.status(), body }
    }

    /// Returns a client of the same user for a server with the usual waiting time for the provider.
    pub fn patient(&self, world: &World) -> Person {
        self.before(world, Settings::default())
    }

    /// Returns the same person at a server whose order pages have Stripe's card form.
    pub fn with_card_form(&self, world: &World) -> Person {
        let card_form = CardForm::new("pk_test_1", STRIPE_SCRIPT).expect("a publishable key");
        self.before(world, Settings { card_form: Some(card_form), ..Settings::default() })
    }

    fn before(&self, world: &World, settings: Settings) -> Person {
        Person { api: InProcess::new(router(&world.node, settings)), cookie: self.cookie.clone() }
    }

    /// Opens a page.
    pub async fn open(&self, path: &str) -> Page {
        self.browse(Request::get(path).header("cookie", &self.cookie), String::new()).await
    }

    /// Pays on the order's page.
    pub async fn pay_on_page(&self, order: &str, token: &str) -> Page {
        let page = self.open(&format!("/orders/{order}")).await;
        let body = format!("csrf={}&key={}&token={token}", page.hidden("csrf"), page.hidden("key"));
        let cookies = format!("{}; {}", self.cookie, page.form_cookie);
        let request = Request::post(format!("/orders/{order}/pay")).header("cookie", cookies);
        self.browse(request.header("content-type", "application/x-www-form-urlencoded"), body).await
    }

    async fn browse(&self, request: http::request::Builder, body: String) -> Page {
        let request = request.header("accept", "text/html").body(Bytes::from(body)).unwrap();
        let response = self.api.call(request).await.unwrap();
        let text = |value: &http::HeaderValue| value.to_str().unwrap().to_string();
        let mut cookies = response.headers().get_all("set-cookie").iter().map(text);
        let form_cookie = cookies.find(|cookie| cookie.starts_with("csrf=")).unwrap_or_default();
        Page {
            status: response.status().as_u16(),
            location: response.headers().get("location").map(text).unwrap_or_default(),
            html: String::from_utf8(response.body().to_vec()).unwrap(),
            form_cookie: form_cookie.split(';').next().unwrap_or_default().to_string(),
        }
    }

    pub async fn get(&mut self, path: &str) -> Value {
        self.send("GET", path, None).await.is(200).body
    }

    /// Begins a payment, and returns its id, whatever its result.
    pub async fn pay(&mut self, order: &str, token: &str) -> String {
        let response = self.send("POST", "/api/payments", Some(json!({ "token": token, "orderId": order }))).await;
        let id = response.body["id"].as_str().or(response.body["paymentId"].as_str());
        id.unwrap_or_else(|| panic!("no payment: {response:?}")).to_string()
    }

    /// Waits until the payment has this status.
    pub async fn settled(&mut self, payment: &str, status: &str) -> Value {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let body = self.get(&format!("/api/payments/{payment}")).await;
            if body["status"] == status {
                return body;
            }
            assert!(Instant::now() < deadline, "it never came to {status}: {body}");
            sleep(Duration::from_millis(20)).await;
        }
    }

    pub async fn order_status(&mut self, order: &str) -> String {
        self.get(&format!("/api/orders/{order}")).await["status"].as_str().unwrap().to_string()
    }
}
