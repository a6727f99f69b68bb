//! Starts and stops a node.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::version::{FIRST, Version, Versions};
use openraft::ServerState;
use openraft::type_config::TypeConfigExt;

use super::grants::Grants;
use super::{Core, Options, Start, StartError, Unavailable, tasks};
use crate::clock::{ClockGuard, HeldStep, HeldStepFile};
use crate::disk::SharedDisk;
use crate::fault::{Corruption, StorageFault};
use crate::identity::{Identity, MemberId};
use crate::log_store::LogStore;
use crate::network::{ElectingLog, Links, Network};
use crate::proposer::Proposer;
use crate::proposer::batch::Group;
use crate::reads::Reads;
use crate::runtime;
use crate::state::Raft;
use crate::stop::Stop;
use crate::storage::Storage;
use crate::types::{Intent, NodeRecord, TypeConfig};
use crate::version;

/// The id of the node that begins a cluster. Later ids are the indexes of later log entries, so none equals this one.
pub(super) const FIRST_NODE_ID: u64 = 1;
/// Interval between a founder's attempts to set the version of its cluster.
const FOUNDING_RETRY_INTERVAL: Duration = Duration::from_millis(100);
/// Time limit for a stopping node to finish the requests in flight, and to transfer leadership.
const DRAIN: Duration = Duration::from_secs(2);

pub(super) async fn start(options: Options) -> Result<Arc<Core>, StartError> {
    let Options {
        disk,
        transport,
        clock,
        peer_listen,
        peer_addr,
        http_addr,
        settings,
        storage: storage_settings,
        start,
    } = options;
    let config = settings.raft_config().map_err(|error| StartError::Settings(error.to_string()))?;
    let versions = storage_settings.state.versions;
    let (identity, member_id) = open_identity(disk.clone(), versions, start).await?;
    let directory = disk.clone();
    let held_step = runtime::blocking(move || HeldStep::read(&*directory)).await.map_err(StartError::Disk)?;
    if matches!(start, Start::Joined(_)) {
        settle(disk.clone(), identity, member_id).await?;
    }
    let listener =
        transport.listen(&peer_listen).await.map_err(|error| StartError::Listen { addr: peer_listen, error })?;
    let listens = listener.local_addr();
    let record = NodeRecord {
        peer_addr: peer_addr.unwrap_or_else(|| listens.clone()),
        http_addr,
        instance: identity.instance,
        intent: Intent::Voter,
    };

    let storage = Storage::open(disk.clone(), storage_settings).await?;
    let (closing, watchdog) = (storage.closing(), storage.watchdog());
    let Storage { log, machine, state, fatal, stages } = storage;
    let links = Arc::new(Links::new(
        transport,
        (member_id, record.clone()),
        settings.clone(),
        fatal.clone(),
        (versions, state.version()),
        log.synced_end(),
    ));
    let grants = Grants::new(log.vote().map_or(0, |vote| vote.leader_id.term));
    let (log, machine) = (ElectingLog::new(log, links.clone()), machine.in_sequence());
    let raft = Raft::new(member_id.node_id, Arc::new(config), Network::new(links.clone()), log, machine)
        .await
        .map_err(|error| match fatal.latched() {
            // The committed entries that the state lacks are applied before replication starts.
            Some(fault) if fault.is_of_an_entry() => StartError::Fault(fault),
            _ => StartError::Replication(error.to_string()),
        })?;
    links.attach(raft.clone());
    let founds = identity.member_id.is_none() && matches!(start, Start::Bootstrap | Start::BootstrapAs(_));
    // A second process of a running node starts with its fault latched, so its owner closes the storage as after any.
    match running_elsewhere(&raft, &links, &record).await {
        Some(addr) => links.started_twice(&addr),
        None => begin(&raft, start, &identity, &record).await?,
    }
    settle(disk.clone(), identity, member_id).await?;

    let ledger_ms = state.with_state(|state| state.meta().now_ms);
    let core = Arc::new(Core {
        links,
        raft,
        state: Mutex::new(Some(state)),
        service_calls_ms: [clock.monotonic_ms(); 2].map(AtomicU64::new),
        guard: ClockGuard::new(clock, &settings, ledger_ms, held_step),
        held_step_file: HeldStepFile::new(disk, held_step),
        fatal,
        watchdog,
        stages,
        settings,
        versions,
        stop: Stop::default(),
        instance: identity.instance,
        record,
        listens,
        heard_ms: AtomicU64::new(0),
        detector: Default::default(),
        grants,
        stalls: Default::default(),
        writing: Default::default(),
        responding: Default::default(),
        transfer_ms: AtomicU64::new(0),
        committing_ms: AtomicU64::new(0),
        read_indexes: Mutex::default(),
        has_backup_store: Default::default(),
        is_founding: (founds && versions.max > FIRST).into(),
        logged_bytes: AtomicU64::new(0),
        members: tokio::sync::Mutex::new(()),
        partial_snapshot: Default::default(),
        misdirected: Mutex::default(),
        former_members: Mutex::default(),
        roster: Mutex::default(),
        trials: Mutex::default(),
        reported: Mutex::default(),
        draining_until_ms: AtomicU64::new(0),
        closing: Mutex::new(Some(closing)),
        proposer: OnceLock::new(),
        reads: OnceLock::new(),
    });
    let _ = core.proposer.set(Proposer::start(core.clone(), &core.settings, core.stop.clone()));
    let _ = core.reads.set(Reads::start(core.clone(), &core.settings, core.stop.clone()));
    tasks::start(&core, listener);
    if founds && versions.max > FIRST {
        tokio::spawn(found_at(core.clone(), versions.max));
    }
    Ok(core)
}

/// Returns the address at which another process runs as this node, if there is one.
async fn running_elsewhere(raft: &Raft, links: &Links, own: &NodeRecord) -> Option<String> {
    let id = links.member_id.node_id;
    let known = raft.with_raft_state(move |state| state.membership_state.effective().get_node(&id).cloned());
    let known = known.await.ok()??;
    links.runs_elsewhere(id, &known, &own.peer_addr).await.then_some(known.peer_addr)
}

/// Raises a new cluster to the highest version that its founder knows. If the founder dies before that,
/// [`become_servable`](super::Node::become_servable) does it.
async fn found_at(core: Arc<Core>, version: Version) {
    let command = Command::RaiseVersion { to: version, certificate: None };
    let group = Group::encode(&[Submitted { actor: Actor::System, idempotency: None, command }]);
    while core.proposer().propose(group.clone(), false).await == Err(Unavailable::NoLeader) {
        if !core.sleep(FOUNDING_RETRY_INTERVAL).await {
            return;
        }
    }
    core.is_founding.store(false, std::sync::atomic::Ordering::Relaxed);
}

/// Reads the data directory's identity, and returns the cluster and node id that it has or requests.
async fn open_identity(disk: SharedDisk, versions: Versions, start: Start) -> Result<(Identity, MemberId), StartError> {
    let opened = runtime::blocking(move || {
        version::check_directory(&*disk, versions)?;
        let identity = match start {
            Start::Unfinished { instance, member_id } => Identity { instance, member_id: Some(member_id) },
            _ => Identity::open(&*disk)?,
        };
        // The log is created before the node id is written. So a directory that has a node id and no log has lost the
        // log, with its votes.
        match identity.member_id {
            Some(_) if !LogStore::was_opened(&*disk)? => Err(Corruption::LogMissing.into()),
            _ => Ok(identity),
        }
    });
    let identity = opened.await.map_err(disk_error)?;
    let member_id = match (identity.member_id, start) {
        (Some(member_id), _) => member_id,
        (None, Start::Joined(member_id) | Start::Unfinished { member_id, .. }) => member_id,
        (None, Start::Bootstrap) => MemberId { cluster_id: rand::random(), node_id: FIRST_NODE_ID },
        (None, Start::BootstrapAs(cluster_id)) => MemberId { cluster_id, node_id: FIRST_NODE_ID },
        (None, Start::Continue) => return Err(StartError::NoCluster),
    };
    Ok((identity, member_id))
}

/// Returns the fault that the error contains, if it is about a version, and otherwise an error of the disk.
fn disk_error(error: std::io::Error) -> StartError {
    match error.get_ref().and_then(|inner| inner.downcast_ref::<StorageFault>()) {
        Some(fault @ StorageFault::Version { .. }) => StartError::Fault(fault.clone()),
        _ => StartError::Disk(error),
    }
}

/// Persists the node's place. A joining node does so before it stores cluster data, and a node that begins a cluster
/// does so afterwards. So a directory that has begun a cluster and has no log has lost it, and must not begin another.
async fn settle(disk: SharedDisk, identity: Identity, member_id: MemberId) -> Result<(), StartError> {
    let settled = runtime::blocking(move || identity.settle(&*disk, member_id)).await;
    settled.map(|_| ()).map_err(StartError::Disk)
}

/// Makes a new cluster's first node its only voter, unless that was done. A lone voter leads at once, because there are
/// no other nodes whose heartbeat it could wait for.
async fn begin(raft: &Raft, start: Start, identity: &Identity, record: &NodeRecord) -> Result<(), StartError> {
    let refused = |error: &dyn std::fmt::Display| StartError::Replication(error.to_string());
    let initialized = raft.is_initialized().await.map_err(|error| refused(&error))?;
    if !initialized && identity.member_id.is_none() && matches!(start, Start::Bootstrap | Start::BootstrapAs(_)) {
        let members = BTreeMap::from([(FIRST_NODE_ID, record.clone())]);
        return raft.initialize(members).await.map_err(|error| refused(&error));
    }
    if initialized && raft.voter_ids().eq([*raft.node_id()]) {
        raft.trigger().elect(false).await.map_err(|error| refused(&error))?;
    }
    Ok(())
}

/// Transfers leadership if a voter can take it, waits for the requests in flight, and stops everything.
pub(super) async fn stop(core: &Arc<Core>) {
    if core.stop.is_raised() {
        return;
    }
    if core.fatal.latched().is_none() {
        yield_leadership(core).await;
        let drained = async {
            core.proposer().drained().await;
            drop(core.responding.write().await);
        };
        let _ = TypeConfig::timeout(DRAIN, drained).await;
    }
    core.stop.raise();
    if let Err(error) = core.raft.shutdown().await {
        tracing::warn!(%error, "replication did not end properly");
    }
    core.release_state();
    let closing = core.closing.lock().expect("no holder of this panics").take();
    if let Some(closing) = closing
        && let Err(error) = closing.close().await
    {
        tracing::warn!(%error, "the storage was not closed properly");
    }
}

pub(super) async fn yield_leadership(core: &Core) {
    if core.metrics().state != ServerState::Leader {
        return;
    }
    let Ok(view) = core.judged_view().await else { return };
    // This node goes in any case, so a successor that no plan would allow is better than none.
    if let Some(to) = view.successor(&view.voters()) {
        let transfer = async {
            let _one_at_a_time = core.members.lock().await;
            core.transfer_here(to).await
        };
        match TypeConfig::timeout(DRAIN, transfer).await {
            Ok(Ok(_)) => tracing::info!(to, "leadership is handed over"),
            _ => tracing::info!(to, "leadership was not taken over in time; the others will elect"),
        }
    }
}
