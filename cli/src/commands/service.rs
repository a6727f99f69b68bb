//! The common parts of the services' commands: their key, and the cluster that they are clients of.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use clap::Args;
use holdfast_api::server;
use holdfast_events::broker::SharedBroker;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Actor, Service, Submitted};
use holdfast_ledger::query;
use holdfast_model::operator::go_live::ProviderWebhooksView;
use holdfast_raft::node::{Consistency, Node};
use holdfast_services::client::{OverHttp, Signed, Timeouts};
use holdfast_services::health::Readiness;
use holdfast_services::key::{ServiceKey, service_name};
use holdfast_services::payments::webhook::Webhooks;
use holdfast_services::system_clock;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinHandle;

use crate::data_dir;
use crate::failure::Failure;
use crate::hex::hex;
use crate::node::operator::NewServiceKey;
use crate::operator_client::Operators;
use crate::stop;

/// The broker's name in a service's readiness.
pub const NATS: &str = "nats";
/// Interval between two checks whether the broker is reachable.
const NATS_INTERVAL: Duration = Duration::from_secs(2);
/// Interval between two reports of the dependencies that fail.
const REPORT_INTERVAL: Duration = Duration::from_secs(5);
/// Interval between two checks whether a failed mail server or provider works again.
pub const PROBE_INTERVAL: Duration = Duration::from_secs(10);
/// Interval between two attempts to publish a key while there is no quorum.
const KEY_INTERVAL: Duration = Duration::from_millis(200);

/// The cluster of a service, and the service's identity.
#[derive(Debug, Args)]
pub struct ApiArgs {
    /// URLs of nodes, separated by commas; an unreachable node is skipped
    #[arg(long, env = "HOLDFAST_API", value_delimiter = ',', value_name = "URL")]
    pub api: Vec<String>,
    /// File of the service's key, made by `holdfast keys service`
    #[arg(long, env = "HOLDFAST_SERVICE_KEY", value_name = "FILE")]
    pub key: Option<PathBuf>,
    /// Name under which the cluster issues tokens
    #[arg(long, env = "HOLDFAST_ISSUER", default_value = "holdfast", value_name = "NAME")]
    pub issuer: String,
}

impl ApiArgs {
    /// Returns a client of the nodes that signs its requests with the service's key.
    pub fn signed(&self, service: Service) -> Result<Signed, Failure> {
        if self.api.is_empty() {
            return Err(Failure::usage("--api: the URL of a node is needed"));
        }
        let api = OverHttp::new(&self.api, Timeouts::default());
        let api = api.map_err(|error| Failure::usage(format!("--api {error}")))?;
        let path =
            self.key.as_deref().ok_or_else(|| Failure::usage("--key: the file of the service's key is needed"))?;
        let seed = data_dir::existing_seed(path)?.ok_or_else(|| {
            let name = service_name(service);
            Failure::usage(format!(
                "--key {}: no such file; make it with: holdfast keys service {name} --key {}",
                path.display(),
                path.display()
            ))
        })?;
        let key = ServiceKey::from_seed(service, &seed);
        Ok(Signed::new(Arc::new(api), key, &self.issuer, system_clock()))
    }
}

/// Registers the key in the file through an operator listener, and creates the file if it does not exist. Returns the
/// key's id.
pub async fn register(service: &str, path: &Path, operators: &Operators) -> Result<String, Failure> {
    let named = crate::node::operator::service_named(service);
    let named = named.ok_or_else(|| Failure::usage(format!("{service}: payments or notifications")))?;
    let key = ServiceKey::from_seed(named, &data_dir::seed_in(path)?);
    let public_key = hex(key.public_key());
    let body = NewServiceKey { service: service.into(), key_id: key.key_id().into(), public_key };
    let registered = operators.request_first::<Value>("/cluster/service-keys", Some(&body)).await;
    registered?;
    Ok(key.key_id().to_string())
}

/// Serves routes until the stop flag is set, and prints the address.
pub async fn listen(
    address: SocketAddr,
    routes: Router,
    stopping: watch::Receiver<bool>,
) -> Result<JoinHandle<std::io::Result<()>>, Failure> {
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("--listen {address}: {error}"));
    let listener = TcpListener::bind(address).await.map_err(to_failure)?;
    let bound = listener.local_addr().map_err(to_failure)?;
    announce!("ready: http://{bound}");
    Ok(tokio::spawn(server::serve(listener, routes, stop::raised(stopping))))
}

/// Records whether the broker is reachable, over a separate connection. Never returns.
pub async fn watch_nats(broker: SharedBroker, readiness: Readiness) {
    let mut connection = None;
    loop {
        if connection.is_none() {
            connection = broker.connect().await.ok();
        }
        let is_reachable = match &connection {
            Some(connection) => connection.streams().await.is_ok(),
            None => false,
        };
        if !is_reachable {
            connection = None;
        }
        readiness.set(NATS, is_reachable);
        tokio::time::sleep(NATS_INTERVAL).await;
    }
}

/// Reports the dependencies that are `failing` to the cluster, for its list of problems. Without any, this instance
/// counts as a spare, once it `is_tried`. The report also has the arrivals at `webhooks`. Never returns.
pub async fn report_failures(
    api: Signed,
    failing: impl Fn() -> Vec<&'static str>,
    is_tried: impl Fn() -> bool,
    webhooks: Option<Webhooks>,
) {
    let instance: u32 = rand::random();
    loop {
        tokio::time::sleep(REPORT_INTERVAL).await;
        let mut failing = failing();
        let ready_instance = (failing.is_empty() && is_tried()).then_some(instance);
        failing.retain(|dependency| *dependency != "api");
        if ready_instance.is_some() || !failing.is_empty() {
            let webhooks = webhooks.as_ref().map(Webhooks::arrivals).map(|arrivals| ProviderWebhooksView {
                last_valid_at: arrivals.last_valid_ms.map(rfc3339),
                rejected_since: arrivals.rejected_since,
            });
            let report = json!({ "failing": failing, "readyInstance": ready_instance, "webhooks": webhooks });
            // A cluster that cannot be reached notices the silence.
            let _ = api.post::<Value>("/api/services/problems", &report).await;
        }
    }
}

/// Makes the cluster accept the service's tokens, and retries while there is no quorum.
pub async fn publish(node: &Node, key: &ServiceKey) {
    loop {
        let known = node.read(Consistency::Stale, |state| query::service_key(state, key.key_id())).await;
        if known.is_ok_and(|known| known.is_some()) {
            return;
        }
        let register = Submitted { actor: Actor::System, idempotency: None, command: key.register() };
        match node.propose(register).await {
            Ok(response) => {
                if let Err(refusal) = response.outcome.settled {
                    let name = service_name(key.service());
                    tracing::warn!(code = refusal.code(), "the {name} service in this node's process is not accepted");
                    std::future::pending::<()>().await;
                }
                return;
            }
            Err(error) => {
                tracing::debug!(%error, "the key of an in-process service is not published yet");
                tokio::time::sleep(KEY_INTERVAL).await;
            }
        }
    }
}
