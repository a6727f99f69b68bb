//! The background tasks of a node: it accepts peers, exchanges clocks, ticks, promotes learners, and announces its
//! address.

use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};
use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::planted::{Bug, at_work};
use openraft::type_config::TypeConfigExt as _;
use openraft_rt::WatchReceiver as _;
use tokio::sync::Semaphore;

use super::accept::PeerAcceptor;
use super::condition::HandOver;
use super::core::Core;
use super::preference::Preference;
use super::{addresses, commits, failover, health};
use crate::fault::StorageFault;
use crate::format;
use crate::network::message::method;
use crate::proposer::batch::Group;
use crate::session::{self, Lane};
use crate::transport::Listener;
use crate::types::{NodeId, NodeRecord, TypeConfig};

/// Maximum number of connections from peers.
const CONNECTIONS_MAX: usize = 256;
/// Interval between attempts to reach an agreement of clocks.
const RETRY_INTERVAL: Duration = Duration::from_millis(200);
/// Pause after an error of the listener. The machine causes such errors, for example by too many open files.
const LISTENER_BACKOFF: Duration = Duration::from_millis(100);

/// Starts all tasks. Each ends when the node stops.
pub(super) fn start(core: &Arc<Core>, listener: Box<dyn Listener>) {
    spawn(core, "peer listener", accept(core.clone(), listener));
    spawn(core, "clock", exchange_clocks(core.clone()));
    spawn(core, "tick", tick(core.clone()));
    spawn(core, "housekeeping", housekeeping(core.clone()));
    spawn(core, "announcement", addresses::announce(core.clone()));
    spawn(core, "address", addresses::exchange(core.clone()));
    spawn(core, "commit check", commits::watch(core.clone()));
    spawn(core, "failover", failover::watch(core.clone()));
    spawn(core, "health", health::watch(core.clone()));
    tokio::spawn(watch_raft(core.clone()));
}

/// Spawns a task whose panic stops the node. Without the task, the node would stay alive and do half of its work.
fn spawn(core: &Core, name: &'static str, task: impl Future<Output = ()> + Send + 'static) {
    let (fatal, task) = (core.fatal.clone(), tokio::spawn(task));
    tokio::spawn(async move {
        if task.await.is_err_and(|error| error.is_panic()) {
            fatal.latch(StorageFault::Replication(format!("the {name} task has panicked")));
        }
    });
}

/// Stops the node when openraft's task ends by itself. After a fault of the storage, that fault is already latched.
async fn watch_raft(core: Arc<Core>) {
    let mut metrics = core.raft.server_metrics();
    // The task holds the sender.
    let ended = async { while metrics.changed().await.is_ok() {} };
    tokio::select! {
        biased;
        () = core.stop.wait() => {}
        () = ended => {
            let reason = core.raft.with_raft_state(|_| ()).await.err().map(|error| error.to_string());
            let reason = reason.unwrap_or_default();
            core.fatal.latch(StorageFault::Replication(format!("the Raft task has ended: {reason}")));
        }
    }
}

async fn accept(core: Arc<Core>, mut listener: Box<dyn Listener>) {
    let acceptor = Arc::new(PeerAcceptor::new(core.clone()));
    let permits = Arc::new(Semaphore::new(CONNECTIONS_MAX));
    loop {
        let accepted = tokio::select! {
            biased;
            _ = core.stop.wait() => return,
            accepted = listener.accept() => accepted,
        };
        let connection = match accepted {
            Ok(connection) => connection,
            Err(error) => {
                tracing::warn!(%error, "the peer listener failed");
                if !core.sleep(LISTENER_BACKOFF).await {
                    return;
                }
                continue;
            }
        };
        let Ok(permit) = permits.clone().try_acquire_owned() else {
            tracing::warn!(peer = connection.peer, "more than {CONNECTIONS_MAX} connections of peers; refused");
            continue;
        };
        let (acceptor, stop) = (acceptor.clone(), core.stop.clone());
        tokio::spawn(async move {
            tokio::select! {
                biased;
                _ = stop.wait() => {}
                _ = session::serve(connection, &*acceptor) => {}
            }
            drop(permit);
        });
    }
}

/// Asks the other voters for their wall clocks, and moves the stamp to the time on which they agree.
async fn exchange_clocks(core: Arc<Core>) {
    let mut agreed_before = true;
    loop {
        let agreed = query_clocks(&core, &voters(&core)).await;
        if agreed_before && !agreed && core.leads() && core.guard.has_time() {
            tracing::warn!("the voters' clocks do not agree: time follows this node's monotonic clock");
        }
        agreed_before = agreed;
        core.store_held_step().await;
        let pause = if agreed { Duration::from_millis(core.settings.clock_interval_ms) } else { RETRY_INTERVAL };
        if !core.sleep(pause).await {
            return;
        }
    }
}

fn voters(core: &Core) -> Vec<(NodeId, NodeRecord)> {
    let metrics = core.raft.server_metrics();
    let metrics = metrics.borrow_watched();
    let membership = metrics.membership_config.membership();
    membership.voter_ids().filter_map(|id| Some((id, membership.get_node(&id)?.clone()))).collect()
}

/// Reads the voters' clocks, and returns whether they agree.
async fn query_clocks(core: &Core, voters: &[(NodeId, NodeRecord)]) -> bool {
    let ids: Vec<NodeId> = voters.iter().map(|(id, _)| *id).collect();
    let timeout = Duration::from_millis(core.settings.clock_interval_ms);
    let others = voters.iter().filter(|(id, _)| *id != core.node_id());
    let mut asked: FuturesUnordered<_> = others
        .map(|(id, record)| async move {
            // The session may have to be opened first. That time must not count as part of the round trip.
            core.links.session_within(*id, record, Lane::Control, timeout).await.ok()?;
            let asked_ms = core.guard.monotonic_ms();
            let response = core.links.call(*id, record, Lane::Control, method::CLOCK, &[], timeout).await.ok()?;
            let took_ms = core.guard.monotonic_ms().saturating_sub(asked_ms);
            core.detector.note_delay(*id, Duration::from_millis(took_ms), TypeConfig::now());
            metrics::histogram!("holdfast_peer_round_trip_seconds", "peer" => id.to_string())
                .record(took_ms as f64 / 1_000.0);
            core.guard.learn(*id, format::decode(&response).ok()?, asked_ms);
            Some(())
        })
        .collect();
    while asked.next().await.is_some() {
        // Writes wait for the first agreement, so that does not wait for a silent voter.
        if !core.guard.has_time() {
            core.guard.settle(core.node_id(), &ids);
        }
    }
    !ids.is_empty() && core.guard.settle(core.node_id(), &ids)
}

/// Moves ledger time on while this node leads: when something is due, and now and then to clean up old data.
async fn tick(core: Arc<Core>) {
    let interval = Duration::from_millis(core.settings.tick_interval_ms);
    let mut ticked_ms = core.guard.monotonic_ms();
    loop {
        if !core.sleep(interval).await {
            return;
        }
        let old = core.guard.monotonic_ms().saturating_sub(ticked_ms) >= core.settings.cleanup_interval_ms;
        if !core.leads() || core.is_rolled_back() || !(old || is_due(&core)) || at_work(Bug::NeverTick) {
            continue;
        }
        let tick = Submitted { actor: Actor::System, idempotency: None, command: Command::Tick };
        let mut more = true;
        while more {
            let begun = TypeConfig::now();
            more = core.proposer().propose(Group::encode(std::slice::from_ref(&tick)), false).await.is_ok()
                && core.leads()
                && core.state().is_ok_and(|state| state.with_state(|state| state.has_due()));
            // When many locks end together, the other commands get as much time as the releases.
            if more && !core.sleep(TypeConfig::now() - begun).await {
                return;
            }
        }
        ticked_ms = core.guard.monotonic_ms();
    }
}

/// Returns whether a tick now would have an effect.
fn is_due(core: &Core) -> bool {
    let Ok(state) = core.state() else { return false };
    let (has_due, deadline_ms) = state.with_state(|state| (state.has_due(), state.next_tick_ms()));
    has_due || deadline_ms.is_some_and(|deadline_ms| core.guard.stamp() >= Some(deadline_ms))
}

/// Promotes learners that have caught up and hands over to a fitter or a preferred voter, while this node leads. On
/// every node, makes a snapshot after a certain number of logged bytes, however few entries they are. Also closes the
/// links to nodes that have left.
async fn housekeeping(core: Arc<Core>) {
    let (mut led_by, mut left) = (None, None);
    let mut preference = Preference::default();
    let mut hand_over = HandOver::default();
    while core.sleep(Duration::from_millis(core.settings.housekeeping_interval_ms)).await {
        let leader = core.metrics().current_leader;
        if leader.is_some() && leader != led_by {
            metrics::counter!("holdfast_leader_changes_total").increment(1);
            led_by = leader;
        }
        core.hand_over_if_unfit(&mut hand_over).await;
        match core.leads() {
            true => {
                core.settle_members().await;
                left = core.resume_unfinished_change(left).await;
            }
            false => left = None,
        }
        core.follow_preference(&mut preference).await;
        if core.logged_bytes.load(Ordering::Relaxed) >= core.settings.snapshot_bytes {
            core.logged_bytes.store(0, Ordering::Relaxed);
            let _ = core.raft.trigger().snapshot().await;
        }
        let members = {
            let metrics = core.raft.server_metrics();
            let metrics = metrics.borrow_watched();
            metrics.membership_config.membership().nodes().map(|(id, _)| *id).collect()
        };
        core.links.keep_only(&members);
        core.partial_snapshot.expire(core.guard.monotonic_ms().saturating_sub(core.settings.snapshot_timeout_ms));
        if core.has_removed(core.node_id()) {
            core.links.note_removed();
        }
    }
}

#[cfg(all(test, not(madsim)))]
mod tests {
    use super::*;
    use crate::clock::SystemClock;
    use crate::disk::SimDisk;
    use crate::node::{Node, Options, Start};
    use crate::transport::memory::MemoryNetwork;

    async fn node() -> Node {
        let options = Options {
            disk: Arc::new(SimDisk::new(1)),
            transport: Arc::new(MemoryNetwork::default()),
            clock: Arc::new(SystemClock),
            peer_listen: "node:1".into(),
            peer_addr: None,
            http_addr: "node:2".into(),
            settings: Default::default(),
            storage: Default::default(),
            start: Start::Bootstrap,
        };
        Node::start(options).await.expect("it starts")
    }

    async fn assert_stops(node: Node, reason: &str) {
        let fault = tokio::time::timeout(Duration::from_secs(60), node.fatal()).await;
        assert_eq!(fault, Ok(StorageFault::Replication(reason.into())));
        assert!(!node.readiness().is_ready());
        node.shutdown().await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_panic_of_the_raft_task_stops_the_node() {
        let node = node().await;
        node.core().raft.external_request(|_| panic!("on purpose")).await.expect("it is queued");
        assert_stops(node, "the Raft task has ended: panicked").await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_panic_of_a_background_task_stops_the_node() {
        let node = node().await;
        spawn(node.core(), "tick", async { panic!("on purpose") });
        assert_stops(node, "the tick task has panicked").await;
    }
}
