//! A whole shop in memory: a node, its server, the payments service and a sandbox provider.

use std::sync::Arc;

use holdfast_api::{App, PasswordCost, Quota, RateLimits, Settings, SigningKey};
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Policy, ShopSetting};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Versions;
use holdfast_raft::node::Node;
use holdfast_services::client::{InProcess, Signed};
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::{self, Saga};
use tokio::sync::OnceCell;

pub use crate::node::{SEED, service_key};
use crate::{clock, network, node, read_until};

pub struct World {
    pub node: Node,
    pub sandbox: Arc<Sandbox>,
    /// A server with the default [`settings`].
    pub url: String,
}

impl World {
    /// Returns the shop that a test's clients share unless they name another. It has the default policy, but allows
    /// more locks.
    pub async fn shared() -> &'static World {
        thread_local! {
            static WORLD: &'static OnceCell<World> = Box::leak(Box::default());
        }
        let policy = Policy { locks_per_user_max: 50, ..Policy::default() };
        WORLD.with(|world| *world).get_or_init(|| Box::pin(World::start(policy, network::serve_shared))).await
    }

    /// Starts another shop, with the default policy.
    pub async fn fresh() -> World {
        World::new(Policy::default()).await
    }

    pub async fn new(policy: Policy) -> World {
        Box::pin(World::start(policy, network::serve)).await
    }

    async fn start(policy: Policy, serve: fn(App) -> String) -> World {
        let node = node::start(node::options(Versions::SHIPPED.max)).await;
        node::as_system(&node, Command::SetPolicy(policy)).await.expect("a valid policy");
        let (app, sandbox) = (app(&node, settings()), Arc::new(Sandbox::default()));
        tokio::spawn(carry_payments(app.clone(), sandbox.clone()));
        tokio::spawn(app.clone().run_rooms());
        World { node, sandbox, url: serve(app) }
    }

    /// Starts another server for the same node, with these settings.
    pub fn with(&self, settings: Settings) -> String {
        network::serve(app(&self.node, settings))
    }

    /// Starts another server for the same node, which signs with this key.
    pub fn with_key(&self, key: SigningKey, settings: Settings) -> String {
        network::serve(App::new(self.node.clone(), key, settings))
    }

    /// Returns an application on the same node, for a server or worker of the test.
    pub fn app(&self) -> App {
        app(&self.node, settings())
    }

    /// Returns the index of the last log entry.
    pub fn log_index(&self) -> u64 {
        self.node.read_now(|state| Ok(state.meta().index)).expect("the node runs")
    }

    /// Returns how many rows the node has read by key.
    pub fn rows_read(&self) -> u64 {
        Table::ALL.iter().map(|table| self.rows_read_from(*table)).sum()
    }

    /// Returns how many rows of a table the node has read by key.
    pub fn rows_read_from(&self, table: Table) -> u64 {
        let counts = self.node.read_now(|state| Ok(state.store().row_counts())).expect("the node runs");
        counts.into_iter().filter(|(other, _)| *other == table).map(|(_, [read, _])| read).sum()
    }

    /// Proposes a command as the cluster itself, such as a ban, roles or a policy.
    pub async fn as_system(&self, command: Command) -> Reply {
        node::as_system(&self.node, command).await.expect("the system may")
    }

    /// Requests a refund as soon as the money has been captured.
    pub async fn refund(&self, order: &str) {
        let order = order.parse().expect("an order's id");
        let request = async || node::as_system(&self.node, Command::RequestRefund { order }).await.err();
        read_until("the refund is accepted", request, Option::is_none).await;
    }
}

pub fn app(node: &Node, settings: Settings) -> App {
    App::new(node.clone(), SigningKey::from_seed(&SEED), settings)
}

/// Runs the payments service in this process.
pub async fn carry_payments(app: App, sandbox: Arc<Sandbox>) {
    let issuer = app.settings.issuer.clone();
    let api = Arc::new(InProcess::<_, axum::body::Body>::new(holdfast_api::router(app.clone())));
    let api = Signed::new(api, service_key(), issuer, clock::wall());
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

/// Returns `policy` with locks of two seconds and `grace_ms` for the provider, which the sandbox's slow cards outlast.
pub fn short_locks(policy: Policy, grace_ms: u64) -> Policy {
    Policy { lock_ttl_ms: 2_000, lock_extension_ms: 1_000, payment_grace_ms: grace_ms, ..policy }
}

/// Returns the default settings with the test's clock and the cheapest password hashes.
pub fn settings() -> Settings {
    Settings { password_cost: PasswordCost::LOWEST, wall_clock: clock::wall(), ..Settings::default() }
}

/// Returns the settings of a node with these flags.
pub fn with_flags<const N: usize>(flags: [(ShopSetting, &str); N]) -> Settings {
    Settings { flags: flags.into(), ..settings() }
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
