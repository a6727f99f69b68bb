//! One node in this process, and the servers in front of it. They live as long as the test binary.

use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use holdfast_api::{App, PasswordCost, Quota, RateLimits, Settings, SigningKey};
use holdfast_ledger::command::{Actor, Command, Service, Submitted};
use holdfast_ledger::entities::Policy;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::version::Versions;
use holdfast_raft::clock::SystemClock;
use holdfast_raft::disk::FsDisk;
use holdfast_raft::node::{Consistency, Node, Options, Start};
use holdfast_raft::transport::grpc::Grpc;
use holdfast_services::client::{InProcess, Signed};
use holdfast_services::key::ServiceKey;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::{self, Saga};
use tokio::runtime::Runtime;
use tokio::sync::oneshot;

/// Returns the runtime of all servers. The runtime of a test ends with the test.
fn runtime() -> &'static Runtime {
    static RUNTIME: OnceLock<Runtime> = OnceLock::new();
    RUNTIME.get_or_init(|| Runtime::new().unwrap())
}

pub const SEED: [u8; 32] = [7; 32];

/// Creates a directory for a node. Statics are never dropped, so this also removes the directories of test binaries
/// that have ended. Those directories are not new, and nobody holds their lock.
fn directory() -> tempfile::TempDir {
    const JUST_NOW: Duration = Duration::from_secs(5);
    static OWN: OnceLock<(PathBuf, File)> = OnceLock::new();
    let (own, _) = OWN.get_or_init(|| {
        let all = Path::new(env!("CARGO_TARGET_TMPDIR")).join("nodes");
        fs::create_dir_all(&all).unwrap();
        for other in fs::read_dir(&all).unwrap().flatten() {
            let lock = File::open(other.path().join("lock"));
            let is_new =
                |lock: &File| lock.metadata().unwrap().modified().unwrap().elapsed().is_ok_and(|age| age < JUST_NOW);
            if lock.is_ok_and(|lock| !is_new(&lock) && lock.try_lock().is_ok()) {
                // Another test may remove it at the same time.
                let _ = fs::remove_dir_all(other.path());
            }
        }
        let own = all.join(std::process::id().to_string());
        fs::create_dir_all(&own).unwrap();
        let lock = File::create(own.join("lock")).unwrap();
        lock.lock().unwrap();
        (own, lock)
    });
    tempfile::tempdir_in(own).unwrap()
}

/// A node with its own data directory, and its sandbox provider.
pub struct World {
    pub node: Node,
    pub sandbox: Arc<Sandbox>,
    /// A server with the default settings and cheap password hashes.
    pub url: String,
    _directory: tempfile::TempDir,
}

impl World {
    /// Returns the node that most tests share. It has the default policy, but allows more locks.
    pub fn shared() -> &'static World {
        static WORLD: OnceLock<World> = OnceLock::new();
        WORLD.get_or_init(|| World::new(Policy { locks_per_user_max: 50, ..Policy::default() }))
    }

    /// Returns a node whose locks expire after two seconds.
    pub fn hasty() -> &'static World {
        static WORLD: OnceLock<World> = OnceLock::new();
        WORLD.get_or_init(|| {
            World::new(Policy {
                lock_ttl_ms: 2_000,
                lock_extension_ms: 1_000,
                payment_grace_ms: 200,
                locks_per_user_max: 3,
                cooldown_after_expiries: 2,
                ..Policy::default()
            })
        })
    }

    /// Starts a node for one test.
    pub fn fresh() -> World {
        World::new(Policy::default())
    }

    pub fn new(policy: Policy) -> World {
        let start = async move {
            let directory = directory();
            let options = Options {
                disk: Arc::new(FsDisk::open(directory.path().join("data")).unwrap()),
                transport: Arc::new(Grpc::default()),
                clock: Arc::new(SystemClock),
                peer_listen: "127.0.0.1:0".into(),
                peer_addr: None,
                http_addr: "127.0.0.1:0".into(),
                settings: Default::default(),
                storage: Default::default(),
                start: Start::Bootstrap,
            };
            let node = Node::start(options).await.expect("a new folder starts");
            raised(&node).await;
            ask_as_system(&node, Command::SetPolicy(policy)).await;
            ask_as_system(&node, SigningKey::from_seed(&SEED).register()).await;
            let sandbox = Arc::new(Sandbox::default());
            let app = app(&node, settings());
            ask_as_system(&node, service_key().register()).await;
            tokio::spawn(carry_payments(app.clone(), sandbox.clone()));
            tokio::spawn(app.clone().run_rooms());
            let url = serve(app).await;
            World { node, sandbox, url, _directory: directory }
        };
        on_runtime(start)
    }

    /// Starts another server for the same node, with these settings.
    pub fn with(&self, settings: Settings) -> String {
        let app = app(&self.node, settings);
        on_runtime(serve(app))
    }

    /// Starts another server for the same node. Returns its address, the sender that stops it, and its task.
    pub fn stoppable(&self, settings: Settings) -> (String, oneshot::Sender<()>, tokio::task::JoinHandle<()>) {
        let app = app(&self.node, settings);
        let (stop, stopped) = oneshot::channel();
        let (url, served) = on_runtime(async move {
            let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
            let url = format!("http://{}", listener.local_addr().unwrap());
            let stopped = async move { drop(stopped.await) };
            let serve = holdfast_api::server::serve(listener, crate::router(app), stopped);
            (url, tokio::spawn(async move { serve.await.unwrap() }))
        });
        (url, stop, served)
    }

    /// Starts another server for the same node, which signs with this key.
    pub fn with_key(&self, key: SigningKey, settings: Settings) -> String {
        self.serve(App::new(self.node.clone(), key, settings))
    }

    /// Starts a server for an application that the test has created.
    pub fn serve(&self, app: App) -> String {
        on_runtime(serve(app))
    }

    /// Returns an application on the same node, for a server or worker of the test.
    pub fn app(&self) -> App {
        app(&self.node, settings())
    }

    /// Proposes a command as the cluster itself, such as a ban, roles or a policy.
    pub async fn as_system(&self, command: Command) -> Reply {
        ask_as_system(&self.node, command).await
    }

    /// Requests a refund as soon as the money has been captured.
    pub async fn refund(&self, order: &str) {
        let command = Command::RequestRefund { order: order.parse().unwrap() };
        for _ in 0..500 {
            let submitted = Submitted { actor: Actor::System, idempotency: None, command: command.clone() };
            let response = self.node.propose(submitted).await.expect("a lone node leads");
            if response.outcome.settled.is_ok() {
                return;
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        panic!("the order is never refundable");
    }
}

/// Runs `work` on the servers' runtime, from inside or outside of another one.
fn on_runtime<T: Send + 'static>(work: impl Future<Output = T> + Send + 'static) -> T {
    let (sender, receiver) = std::sync::mpsc::channel();
    runtime().spawn(async move { sender.send(work.await) });
    receiver.recv_timeout(Duration::from_secs(60)).expect("a node starts within a minute")
}

/// Waits until a new cluster has raised its version, which changes the rules of sales and the policy.
async fn raised(node: &Node) {
    let newest = Versions::SHIPPED.max;
    while node.read(Consistency::Stale, |state| Ok(state.meta().version)).await.expect("the state is here") < newest {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

async fn ask_as_system(node: &Node, command: Command) -> Reply {
    let response = node.propose(Submitted { actor: Actor::System, idempotency: None, command }).await;
    response.expect("a lone node leads").outcome.settled.expect("the system may")
}

fn app(node: &Node, settings: Settings) -> App {
    App::new(node.clone(), SigningKey::from_seed(&SEED), settings)
}

/// Returns the key of the payments service in this process.
pub fn service_key() -> ServiceKey {
    ServiceKey::from_seed(Service::Payments, &SEED)
}

/// Runs the payments service in this process.
pub async fn carry_payments(app: App, sandbox: Arc<Sandbox>) {
    let issuer = app.settings.issuer.clone();
    let api = Arc::new(InProcess::<_, axum::body::Body>::new(holdfast_api::router(app.clone())));
    let api = Signed::new(api, service_key(), issuer, holdfast_services::system_clock());
    let saga = Saga::new(api, sandbox, payments::Settings { sweep_interval: None, ..payments::Settings::default() });
    let ring = async {
        let mut seen = 0;
        loop {
            seen = app.payments_due(seen).await;
            saga.notify();
        }
    };
    saga.run(ring).await;
}

async fn serve(app: App) -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let addr: SocketAddr = listener.local_addr().unwrap();
    tokio::spawn(holdfast_api::server::serve(listener, crate::router(app), std::future::pending()));
    format!("http://{addr}")
}

/// Returns the default settings with the cheapest password hashes.
pub fn settings() -> Settings {
    Settings { password_cost: PasswordCost::LOWEST, ..Settings::default() }
}

/// Returns settings that limit each address to `requests` requests and as many sign-ups.
pub fn limited(requests: u32) -> Settings {
    let quota = Quota { requests, window_s: 3_600 };
    let guesses = Quota { requests: 5, window_s: 3_600 };
    let per_service = Quota { requests: 10, window_s: 3_600 };
    let rate_limits = RateLimits {
        per_address: quota,
        per_account: quota,
        credentials: quota,
        guesses,
        per_service,
        limit_loopback: true,
        ..RateLimits::default()
    };
    Settings { rate_limits, ..settings() }
}
