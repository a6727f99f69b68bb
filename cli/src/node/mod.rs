//! One node in this process: its data directory, its listeners, startup and shutdown.
//!
//! `serve` and `dev` differ only in their settings. The node locks the directory, binds its listeners and reads the
//! certificates before it stores anything, so that an invalid flag leaves no partial state. A node that stops on
//! request transfers leadership first, while it still serves, and then finishes the requests in flight. A node whose
//! storage failed stops at once, with one line and a separate exit code.

pub mod backups;
pub(crate) mod bootstrap;
pub(crate) mod event_broker;
pub(crate) mod keys;
mod leader;
pub(crate) mod machine;
pub(crate) mod notifications;
pub mod observe;
mod old_data;
pub(crate) mod open_files;
pub mod operator;
mod payments;
pub mod pprof;
mod public_listener;
pub(crate) mod replication_runtime;
mod resolved_settings;
mod running;
pub(crate) mod service_manager;
pub mod settings;
mod start;
mod timing;
pub(crate) mod traces;

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use holdfast_api::server::Certificate;
use holdfast_ledger::entities::ShopSetting;
use holdfast_raft::node::{Consistency, Node};
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

use crate::data_dir::leftovers::Leftovers;
use crate::data_dir::offline;
use crate::failure::Failure;
use crate::node::event_broker::RelayTask;
use crate::node::open_files::OpenFiles;
use crate::node::public_listener::PublicListener;
use crate::node::settings::Resolved;
use crate::stop;
use crate::tls;
use running::{End, Running, Secrets};

/// The timeout for the leadership transfer and the flush at shutdown. A node that exceeds it replays its log at the
/// next start.
const SHUTDOWN_WAIT: Duration = Duration::from_secs(3);

/// The addresses of a running node.
#[derive(Debug, Clone)]
pub struct Addresses {
    pub url: String,
    pub operator: SocketAddr,
}

/// Runs a node until a signal, the end of standard input if `stop_with_stdin`, or a fault of its storage. Calls
/// `announce` once it serves.
pub async fn run(
    settings: Resolved,
    stop_with_stdin: bool,
    announce: impl FnOnce(&Addresses, &Node),
) -> Result<(), Failure> {
    let files = OpenFiles::claim();
    crate::fonts::install(&settings.fonts)?;
    crate::languages::install(settings.languages.as_deref());
    let broker = settings.bus.broker()?;
    let (dir, leftovers) = Leftovers::take(&settings.data)?;
    // Loading the certificates already reports their expiry time.
    let recorder = observe::install();
    let Listeners { public, operator, metrics, http_addr, addresses } = Listeners::bind(&settings, files).await?;
    let tls = settings.tls.clone().map(tls::load).transpose()?;
    if let Some(tls) = &tls {
        tls::check(tls, dir.path())?;
    }
    // Until here, a node that cannot start leaves no new directory behind.
    leftovers.keep();
    let (secrets, dir) = (Secrets::of(&dir)?, Arc::new(dir));
    let mut stopped = std::pin::pin!(stop_requested(stop_with_stdin));
    let renewing = tls.clone().map(|tls| tokio::spawn(tls.watch()));
    let renewing_http = public.certificate.clone().map(|certificate| tokio::spawn(certificate.watch()));
    let starting = tokio::spawn(service_manager::starting());
    let settings = tokio::select! {
        biased;
        () = &mut stopped => return Ok(()),
        told = start::told(settings, &dir, &http_addr, tls.clone(), (&public, &operator)) => told?,
    };
    let node = tokio::select! {
        biased;
        () = &mut stopped => return Ok(()),
        started = start::start(&settings, &dir, http_addr, tls.clone(), files) => started?,
    };
    name_in_traces(&node).await;
    let watching = tokio::spawn(leader::watch(node.clone()));

    let relay_task = RelayTask::new(node.clone(), broker.clone());
    let running = Running::new(node, dir, secrets.signing.key_id(), broker, settings, addresses, files);
    let operators = running.serve_operators(operator, tls.clone(), &relay_task, recorder.clone());
    let collectors = metrics.map(|listener| running.serve_metrics(listener, &relay_task, recorder));
    let serves = |addresses: &Addresses| {
        announce(addresses, &running.node);
        starting.abort();
        service_manager::ready("serving");
    };
    let end = running.serve_clients(public, tls, secrets, relay_task, stopped.as_mut(), serves).await?;
    running.stop_listeners();
    if matches!(end, End::Asked) {
        let _ = operators.await;
    }
    [renewing, renewing_http, Some(watching)].into_iter().flatten().for_each(|task| task.abort());
    collectors.inspect(JoinHandle::abort);
    starting.abort();
    // This is needed after a fault too. The storage threads must stop before the process exits, or the exit would crash
    // them.
    let _ = tokio::time::timeout(SHUTDOWN_WAIT, running.node.shutdown()).await;
    match end {
        End::Fault(fault) => Err(offline::failure(&running.settings.data, &fault)),
        End::Asked => Ok(()),
    }
}

/// Resolves at a signal, or at the end of standard input if `with_stdin`.
async fn stop_requested(with_stdin: bool) {
    tokio::select! {
        biased;
        () = stop::requested() => {}
        () = stop::stdin_closed(), if with_stdin => {}
    }
}

/// Gives the spans of this process the node's name.
async fn name_in_traces(node: &Node) {
    if let Ok(lineage) = node.read(Consistency::Stale, |state| Ok(state.meta().lineage)).await {
        let status = node.status();
        traces::is_node(&format!("{:032x}", status.cluster_id), lineage, status.node_id);
    }
}

/// The listeners of a node, except the one for its peers, which belongs to replication.
struct Listeners {
    public: PublicListener,
    operator: TcpListener,
    metrics: Option<TcpListener>,
    /// Where clients reach the node.
    http_addr: String,
    addresses: Addresses,
}

impl Listeners {
    async fn bind(settings: &Resolved, files: OpenFiles) -> Result<Listeners, Failure> {
        let (http, http_bound) = bind("--http", settings.http).await?;
        let (operator, operator_bound) = bind("--operator", settings.operator).await?;
        let metrics = match settings.metrics {
            Some(address) => Some(bind("--metrics", address).await?.0),
            None => None,
        };
        let http_addr = settings.http_advertise.clone().unwrap_or(reachable(http_bound).to_string());
        let certificate = settings.http_tls.clone().map(Certificate::load).transpose();
        let certificate = certificate.map_err(|error| Failure::cannot_start(format!("--http-tls-cert {error}")))?;
        let scheme = if certificate.is_some() { "https" } else { "http" };
        let url = settings.shop.get(ShopSetting::PublicUrl).map_or(format!("{scheme}://{http_addr}"), String::from);
        let limits = files.for_visitors(settings.idle_timeout);
        let public = PublicListener { listener: http, certificate, limits, proxies: settings.trusted_proxies.clone() };
        let addresses = Addresses { url, operator: operator_bound };
        Ok(Listeners { public, operator, metrics, http_addr, addresses })
    }
}

/// Returns an address at which this machine reaches a listener that is bound to `bound`.
pub fn reachable(bound: SocketAddr) -> SocketAddr {
    match bound {
        SocketAddr::V4(address) if address.ip().is_unspecified() => (Ipv4Addr::LOCALHOST, address.port()).into(),
        SocketAddr::V6(address) if address.ip().is_unspecified() => (Ipv6Addr::LOCALHOST, address.port()).into(),
        _ => bound,
    }
}

/// Returns a listener and its actual address.
async fn bind(flag: &str, address: SocketAddr) -> Result<(TcpListener, SocketAddr), Failure> {
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("{flag} {address}: {error}"));
    let listener = TcpListener::bind(address).await.map_err(to_failure)?;
    let bound = listener.local_addr().map_err(to_failure)?;
    Ok((listener, bound))
}
