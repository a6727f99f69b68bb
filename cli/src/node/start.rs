//! Starts a node: it resumes from its data directory, bootstraps a cluster, or joins one. A new node may have to wait
//! for an operator's instruction first.

use std::sync::Arc;

use holdfast_raft::clock::SystemClock;
use holdfast_raft::disk;
use holdfast_raft::engine::rocks::EngineLimits;
use holdfast_raft::identity::Identity;
use holdfast_raft::node::{Node, Options, Start, StartError};
use holdfast_raft::transport::grpc::Grpc;
use holdfast_raft::transport::tls::Tls;
use tokio::net::TcpListener;

use crate::data_dir::DataDir;
use crate::data_dir::offline;
use crate::failure::Failure;
use crate::node::open_files::OpenFiles;
use crate::node::operator::{self, Join, Order, WaitingView};
use crate::node::public_listener::PublicListener;
use crate::node::replication_runtime;
use crate::node::service_manager;
use crate::node::settings::Resolved;
use crate::versions;

/// Completes the settings with an operator's instruction. If they do not tell whether a new node bootstraps or joins,
/// the node waits for `holdfast cluster init` or `add`. `listeners`: the public one and the operators'.
pub async fn told(
    mut settings: Resolved,
    dir: &DataDir,
    http_addr: &str,
    tls: Option<Tls>,
    listeners: (&PublicListener, &TcpListener),
) -> Result<Resolved, Failure> {
    let identity = identity(dir)?;
    if identity.member_id.is_some() || settings.bootstrap || !settings.join.is_empty() {
        return Ok(settings);
    }
    let view = WaitingView {
        instance: format!("{:032x}", identity.instance),
        peer_addr: settings.peer_advertise.clone().unwrap_or(settings.peer.to_string()),
        http_addr: http_addr.to_string(),
    };
    tracing::info!(operator = %settings.operator, "this node waits for `holdfast cluster init` or `add`");
    service_manager::ready("waits for `holdfast cluster init` or `add`");
    match operator::wait(listeners.0, listeners.1, tls, operator::Access::of(&settings), view).await? {
        Order::Init => settings.bootstrap = true,
        Order::Welcome { join, intent, token } => {
            (settings.join, settings.intent, settings.join_token) = (join, intent, token);
        }
    }
    Ok(settings)
}

fn identity(dir: &DataDir) -> Result<Identity, Failure> {
    let to_failure = |error: std::io::Error| offline::unreadable(dir.path(), &error);
    Identity::open(&disk::FsDisk::open(dir.path()).map_err(to_failure)?).map_err(to_failure)
}

/// Starts replication: continues, bootstraps, or joins first.
pub async fn start(
    settings: &Resolved,
    dir: &DataDir,
    http_addr: String,
    tls: Option<Tls>,
    files: OpenFiles,
) -> Result<Node, Failure> {
    let to_failure = |error: std::io::Error| Failure::cannot_start(format!("--data {}: {error}", dir.path().display()));
    let disk = disk::FsDisk::open(dir.path()).map_err(to_failure)?;
    let disk = disk.with_limits(EngineLimits { files_max: Some(files.storage), caches: settings.caches });
    let identity = identity(dir)?;
    let peer_addr = settings.peer_advertise.clone().unwrap_or(settings.peer.to_string());
    let start = match identity.member_id {
        Some(_) => Start::Continue,
        None if settings.bootstrap => {
            tls.as_ref().map_or(Start::Bootstrap, |tls| Start::BootstrapAs(tls.principal().cluster_id))
        }
        None if !settings.join.is_empty() => {
            let instance = format!("{:032x}", identity.instance);
            let (peer_addr, http_addr) = (peer_addr.clone(), http_addr.clone());
            let token = settings.join_token.clone();
            let join =
                Join { instance, peer_addr, http_addr, intent: settings.intent, token, versions: versions::known() };
            Start::Joined(operator::member_id(operator::request_join(&settings.join, &join, tls.as_ref()).await?)?)
        }
        None => return Err(start_failure(settings, StartError::NoCluster)),
    };
    let timed =
        holdfast_raft::settings::Settings::with_timing(settings.timing.heartbeat_ms, settings.timing.election_ms);
    let options = Options {
        disk: Arc::new(disk),
        transport: Arc::new(tls.map(Grpc::secured).unwrap_or_default()),
        clock: Arc::new(SystemClock),
        peer_listen: settings.peer.to_string(),
        // With port 0 the node announces the port that it got.
        peer_addr: (settings.peer.port() != 0 || settings.peer_advertise.is_some()).then_some(peer_addr),
        http_addr,
        settings: holdfast_raft::settings::Settings {
            voters_target: settings.voters_target as usize,
            drain_ms: settings.drain.as_millis() as u64,
            lone_step_ms_max: timed.lone_step_ms_max.filter(|_| !settings.follows_every_clock_step),
            ..timed
        },
        storage: versions::storage().with_caches(settings.caches),
        start,
    };
    replication_runtime::start(options).await.map_err(|error| start_failure(settings, error))
}

fn start_failure(settings: &Resolved, error: StartError) -> Failure {
    let data = settings.data.display();
    match error {
        StartError::NoCluster => {
            Failure::usage(format!("--bootstrap or --join: one is needed, {data} belongs to no cluster yet"))
        }
        StartError::Listen { addr, error } => Failure::cannot_start(format!("--peer {addr}: {error}")),
        StartError::Fault(fault) => offline::failure(&settings.data, &fault),
        StartError::Disk(error) => offline::unreadable(&settings.data, &error),
        error @ (StartError::Settings(_) | StartError::Replication(_)) => {
            Failure::cannot_start(format!("--data {data}: {error}"))
        }
    }
}
