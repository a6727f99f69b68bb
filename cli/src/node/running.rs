//! A started node: its listeners for operators and clients, and its background tasks.

use std::future::Future;
use std::io;
use std::pin::Pin;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use axum::Router;
use holdfast_api::app::backup_status::BackupStatus;
use holdfast_api::{App, SigningKey, server};
use holdfast_events::broker::SharedBroker;
use holdfast_ledger::command::{Actor, Submitted};
use holdfast_ledger::entities::NodeKey;
use holdfast_ledger::query;
use holdfast_raft::fault::StorageFault;
use holdfast_raft::node::{Consistency, Node};
use holdfast_raft::transport::tls::Tls;
use holdfast_relay::overview::Overview;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::sandbox_server;
use metrics_exporter_prometheus::PrometheusHandle;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinHandle;

use super::Addresses;
use crate::data_dir::{DataDir, SEED_BYTES};
use crate::failure::Failure;
use crate::node::backups::Backups;
use crate::node::event_broker::{EventBroker, RelayTask};
use crate::node::keys::{PUBLISHED_WAIT, Rotation};
use crate::node::observe::Serving;
use crate::node::open_files::OpenFiles;
use crate::node::operator::{self, JoinTokens};
use crate::node::public_listener::PublicListener;
use crate::node::settings::{Payments, Resolved};
use crate::node::{bootstrap, keys, machine, notifications, observe, old_data, payments, service_manager};
use crate::stop::{self, raised};

/// Interval between two attempts to publish the node's key while there is no quorum.
const KEY_INTERVAL: Duration = Duration::from_millis(200);

/// Why a node stops.
pub enum End {
    Asked,
    Fault(StorageFault),
}

/// The secret keys in a node's directory.
pub struct Secrets {
    pub signing: SigningKey,
    /// Seeds of the services that may run in the node's process.
    payments: [u8; SEED_BYTES],
    notifications: [u8; SEED_BYTES],
}

impl Secrets {
    /// Reads the keys, and makes those that are missing.
    pub fn of(dir: &DataDir) -> Result<Secrets, Failure> {
        let signing = SigningKey::from_seed(&dir.signing_seed()?);
        Ok(Secrets { signing, payments: dir.payments_seed()?, notifications: dir.notifications_seed()? })
    }
}

/// A started node, and what its listeners and tasks share.
pub struct Running {
    pub node: Node,
    pub settings: Resolved,
    addresses: Addresses,
    files: OpenFiles,
    broker: Option<SharedBroker>,
    /// The rotation of the signing key.
    rotation: Arc<Rotation>,
    /// The sandbox provider, if it runs in the node's process.
    sandbox: Option<Arc<Sandbox>>,
    serving: Serving,
    /// The API, from the time when the cluster knows the node's key.
    api: Arc<OnceLock<App>>,
    /// Set when the listeners must stop.
    stop: watch::Sender<bool>,
}

impl Running {
    /// Puts the parts together. `signing`: the id of the key that signs.
    pub fn new(
        node: Node,
        dir: Arc<DataDir>,
        signing: &str,
        broker: Option<SharedBroker>,
        settings: Resolved,
        addresses: Addresses,
        files: OpenFiles,
    ) -> Running {
        let rotation = Arc::new(Rotation::new(node.clone(), dir, signing, PUBLISHED_WAIT));
        // A node that takes no new payments still finishes and refunds those of the sandbox.
        let sandbox = matches!(settings.payments, Payments::Beside | Payments::None)
            .then(|| Arc::new(Sandbox::at(&addresses.url)));
        let (serving, stop) = (Serving::default(), watch::Sender::new(false));
        Running { node, settings, addresses, files, broker, rotation, sandbox, serving, api: Arc::default(), stop }
    }

    /// Serves operators until the listeners are to end.
    pub fn serve_operators(
        &self,
        listener: TcpListener,
        tls: Option<Tls>,
        relay_task: &RelayTask,
        metrics: PrometheusHandle,
    ) -> JoinHandle<io::Result<()>> {
        let (node, tokens) = (self.node.clone(), JoinTokens::new(self.settings.require_join_token));
        let routes = operator::router(node.clone(), self.serving.clone(), self.sandbox.clone(), tokens)
            .merge(operator::relay_routes(relay_task.watch()))
            .merge(operator::setup_routes(node.clone(), self.api.clone(), self.settings.digest_file.clone()))
            .merge(operator::stall_routes(node.clone()))
            .merge(operator::backup_routes(node))
            .merge(keys::routes(self.rotation.clone()))
            .merge(self.observed(relay_task, metrics));
        let routes = operator::Access::of(&self.settings).guard(routes);
        let stopped = raised(self.stop.subscribe());
        tokio::spawn(server::serve_members(self.files.for_operators(), tls, listener, routes, stopped))
    }

    /// Serves metrics to everybody until the listeners are to end.
    pub fn serve_metrics(
        &self,
        listener: TcpListener,
        relay_task: &RelayTask,
        metrics: PrometheusHandle,
    ) -> JoinHandle<io::Result<()>> {
        let (routes, stopped) = (self.observed(relay_task, metrics), raised(self.stop.subscribe()));
        tokio::spawn(server::serve_within(self.files.for_operators(), listener, routes, stopped))
    }

    fn observed(&self, relay_task: &RelayTask, metrics: PrometheusHandle) -> Router {
        let data = self.settings.data.clone();
        observe::routes(self.node.clone(), self.serving.clone(), metrics, relay_task.overview(), data)
    }

    /// Serves clients from the time when the ledger has a version that is served and knows the node's key, until the
    /// node ends. Returns why it ends, and calls `announce` once it serves.
    pub async fn serve_clients(
        &self,
        public: PublicListener,
        tls: Option<Tls>,
        secrets: Secrets,
        relay_task: RelayTask,
        mut stopped: Pin<&mut impl Future<Output = ()>>,
        announce: impl FnOnce(&Addresses),
    ) -> Result<End, Failure> {
        let Resolved { backups, data, digest_file, .. } = &self.settings;
        let status = backups.as_ref().map(|schedule| Arc::new(BackupStatus::new(schedule.interval)));
        let start_backups = || {
            let (schedule, status) = backups.clone().zip(status.clone())?;
            Some(Backups::start(self.node.clone(), schedule, data.clone(), digest_file.is_some(), status))
        };
        if backups.is_some() {
            self.node.note_backup_store();
        }
        // Only old data starts the backups this early. A new cluster has nothing to back up before it has a key.
        let started = OnceLock::new();
        let prepare = async {
            let backups = || started.get_or_init(start_backups).as_ref();
            old_data::raise(&self.node, &public, self.addresses.operator, backups).await?;
            publish(&self.node, &secrets.signing).await;
            Ok::<_, Failure>(())
        };
        tokio::select! {
            biased;
            end = self.ended(stopped.as_mut()) => return Ok(end),
            prepared = prepare => prepared?,
        }
        let Secrets { signing, payments, notifications } = secrets;
        let app = self.api.get_or_init(|| self.app(signing, relay_task.overview(), status.clone())).clone();
        let routes = holdfast_web::router(app.clone());
        // The built-in sandbox provider serves its own 3-D Secure page.
        let pages = self.sandbox.clone().map_or_else(Router::new, sandbox_server::bank).merge(routes.clone());
        let backups = started.into_inner().unwrap_or_else(start_backups);
        if let Some(backups) = &backups {
            tokio::select! {
                biased;
                end = self.ended(stopped.as_mut()) => return Ok(end),
                () = backups.await_comparison() => {}
            }
        }
        let mut tasks = self.start_tasks(&app, &routes, payments, notifications, relay_task)?;
        let of_proxy = self.settings.proxy_cert.clone();
        let certificates = machine::Certificates { for_peers: tls, public: public.certificate.clone(), of_proxy };
        tasks.push(tokio::spawn(machine::watch(app.clone(), self.node.clone(), data.clone(), certificates)));
        let public = tokio::spawn(public.serve(pages, raised(self.stop.subscribe())));
        self.serving.set(true);
        announce(&self.addresses);
        // Scripts take the URL from the first line, so the token comes after it.
        let offer = offer_operator(self.settings.bootstrap, self.node.clone(), self.addresses.url.clone());
        tasks.push(tokio::spawn(offer));
        let end = self.ended(stopped).await;
        self.serving.set(false);
        service_manager::stopping();
        if matches!(end, End::Asked) {
            self.drain().await;
            tracing::info!("stopping");
            self.stop_listeners();
            let _ = public.await;
        }
        tasks.iter().for_each(JoinHandle::abort);
        if let Some(backups) = backups.filter(|_| matches!(end, End::Asked)) {
            backups.stop().await;
        }
        Ok(end)
    }

    /// Fails the readiness check, transfers leadership, and serves on for the drain time or until a second signal.
    /// Requests that arrive meanwhile are forwarded to the next leader.
    async fn drain(&self) {
        self.node.drain_for_stop();
        let wait = tokio::time::timeout(self.settings.drain, stop::requested());
        let _ = tokio::join!(biased; wait, self.node.yield_leadership());
        // This node may have been elected again meanwhile.
        self.node.yield_leadership().await;
    }

    /// Ends all listeners once they have finished the requests in flight.
    pub fn stop_listeners(&self) {
        self.stop.send_replace(true);
    }

    /// Starts the background tasks.
    fn start_tasks(
        &self,
        app: &App,
        routes: &Router,
        payments: [u8; SEED_BYTES],
        notifications: [u8; SEED_BYTES],
        relay_task: RelayTask,
    ) -> Result<Vec<JoinHandle<()>>, Failure> {
        let Running { node, settings, .. } = self;
        let mut tasks = vec![tokio::spawn(relay_task.run())];
        tasks.push(tokio::spawn(app.clone().run_rooms()));
        tasks.push(tokio::spawn(app.clone().run_monitor()));
        tasks.push(tokio::spawn(app.clone().follow_shop()));
        // The address of `holdfast dev` changes from one start to the next, so it is not stored.
        if settings.bus != EventBroker::Inside {
            tasks.push(tokio::spawn(app.clone().fill_shop()));
        }
        if let Some(sandbox) = self.sandbox.clone() {
            let service = payments::run(app.clone(), routes.clone(), payments, sandbox);
            tasks.push(tokio::spawn(service));
        } else {
            tasks.push(tokio::spawn(payments::state_elsewhere(node.clone())));
        }
        // A broker within this process has no other notifications service.
        if let Some(broker) = self.broker.clone().filter(|_| settings.bus == EventBroker::Inside) {
            let is_local = settings.http.ip().is_loopback();
            let inside = notifications::Inside { app: app.clone(), router: routes.clone(), broker, is_local };
            tasks.push(tokio::spawn(inside.start(&settings.data, notifications, self.stop.subscribe())?));
        }
        let signing = app.clone();
        tasks.push(tokio::spawn(self.rotation.clone().run(move |key| signing.use_key(key))));
        Ok(tasks)
    }

    fn app(&self, key: SigningKey, events: Option<Arc<Overview>>, backups: Option<Arc<BackupStatus>>) -> App {
        let settings = &self.settings;
        let settings = holdfast_api::Settings {
            own_url: self.addresses.url.clone(),
            flags: settings.shop.clone(),
            password_cost: settings.password_cost,
            backups,
            trusted_proxies: settings.trusted_proxies.clone(),
            rate_limits: settings.rate_limits.clone(),
            events,
            card_script: settings.card_script.clone(),
            charges_cards: settings.payments == Payments::Stripe,
            takes_payments: settings.payments != Payments::None,
            has_default_sandbox: settings.has_default_sandbox,
            listens_beyond_loopback: !settings.http.ip().is_loopback(),
            ..holdfast_api::Settings::default()
        };
        App::new(self.node.clone(), key, settings)
    }

    /// Resolves when the node must stop. A violated invariant does not stop it: such a node applies no more entries,
    /// but still serves its state. A restart would only bring it to the same entry again.
    async fn ended(&self, stopped: Pin<&mut impl Future<Output = ()>>) -> End {
        let fatal = async {
            match self.node.fatal().await {
                StorageFault::Invariant { .. } => std::future::pending().await,
                fault => fault,
            }
        };
        tokio::select! {
            biased;
            () = stopped => End::Asked,
            fault = fatal => End::Fault(fault),
        }
    }
}

/// Makes the cluster accept this node's tokens, and retries while there is no quorum. A key that is already registered
/// stays registered.
async fn publish(node: &Node, key: &SigningKey) {
    let known = |keys: Vec<(String, NodeKey)>| keys.iter().any(|(key_id, _)| key_id == key.key_id());
    loop {
        if node.read(Consistency::Stale, query::node_keys).await.is_ok_and(known) {
            return;
        }
        let register = Submitted { actor: Actor::System, idempotency: None, command: key.register() };
        if let Err(error) = node.propose(register).await {
            tracing::debug!(%error, "the signing key is not published yet");
            tokio::time::sleep(KEY_INTERVAL).await;
        }
    }
}

/// Prints the token for the first operator, if this node bootstraps a cluster that has none yet.
async fn offer_operator(begins: bool, node: Node, url: String) {
    if begins && let Some(token) = bootstrap::token(&node).await {
        announce!("first operator: sign in and enter {token} at {url}/operator/claim (it works once)");
    }
}
