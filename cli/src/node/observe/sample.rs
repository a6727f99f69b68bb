//! Samples a node's gauges for each scrape.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use holdfast_events::wire;
use holdfast_ledger::entities::PaymentStatus;
use holdfast_raft::node::{Consistency, Node, NodeStats, Status};
use holdfast_relay::overview::Overview;
use rustix::fs::statvfs;

use crate::node::open_files;

/// The timeout for querying the broker. After it, the consumers' gauges are not updated.
const BROKER_WAIT: Duration = Duration::from_secs(1);

/// The members and consumers that the process shows now, by metric.
static SHOWN: Mutex<BTreeMap<&str, BTreeSet<String>>> = Mutex::new(BTreeMap::new());

/// Sets all gauges of the node to their current values. `serves` is whether its public listener accepts requests, and
/// `data` is its data directory.
pub async fn sample(node: &Node, serves: bool, overview: Option<&Overview>, data: &Path) {
    let stats = node.stats();
    let status = node.status();
    metrics::gauge!("holdfast_ready").set(f64::from(u8::from(status.ready && serves)));
    replication(&status, &stats);
    if let Some((open, max)) = open_files::used() {
        metrics::gauge!("holdfast_open_files").set(open as f64);
        metrics::gauge!("holdfast_open_files_max").set(max as f64);
    }
    if let Ok(disk) = statvfs(data) {
        metrics::gauge!("holdfast_disk_free_bytes").set(disk.f_bavail as f64 * disk.f_frsize as f64);
        metrics::gauge!("holdfast_disk_bytes").set(disk.f_blocks as f64 * disk.f_frsize as f64);
    }
    if let Some(overview) = overview {
        followers(overview, stats.leads).await;
    }
    if let Ok(meta) = node.read(Consistency::Stale, |state| Ok(state.meta().clone())).await {
        metrics::gauge!("holdfast_tickets").set(meta.tickets as f64);
        metrics::gauge!("holdfast_tickets_sold").set(meta.tickets_sold as f64);
        metrics::gauge!("holdfast_locks_live").set(meta.locks_live as f64);
        metrics::gauge!("holdfast_line_places_live").set(meta.places_live as f64);
        metrics::gauge!("holdfast_orders").set(meta.orders as f64);
        metrics::gauge!("holdfast_orders_live").set(meta.orders_live as f64);
        metrics::gauge!("holdfast_orders_complete").set(meta.orders_complete as f64);
        for (status, count) in PaymentStatus::ALL.into_iter().zip(meta.payments) {
            let name = wire::name(wire::types::PaymentStatus::from(status));
            metrics::gauge!("holdfast_payments_by_status", "status" => name).set(count as f64);
        }
        metrics::gauge!("holdfast_payments_open").set(meta.payments_open as f64);
        let refunds = &meta.shows.refunds;
        let counts = [refunds.owed, refunds.requested, refunds.pending, refunds.done, refunds.failed];
        for (status, count) in ["owed", "requested", "pending", "done", "failed"].into_iter().zip(counts) {
            metrics::gauge!("holdfast_refunds_by_status", "status" => status).set(count as f64);
        }
        metrics::gauge!("holdfast_show_jobs_running").set(meta.shows.jobs_due as f64);
        metrics::gauge!("holdfast_users").set(meta.users as f64);
        metrics::gauge!("holdfast_idempotency_records").set(meta.idempotency_records as f64);
        metrics::gauge!("holdfast_events_emitted").set(meta.event_seq as f64);
        metrics::gauge!("holdfast_events_acknowledged").set(meta.outbox_acked as f64);
    }
}

/// Sets the consumer lag gauges. Only the leader queries the broker.
async fn followers(overview: &Overview, leads: bool) {
    let mut waiting = BTreeMap::new();
    if leads {
        let Ok(Ok(following)) = tokio::time::timeout(BROKER_WAIT, overview.snapshot()).await else { return };
        let consumers = following.consumers.into_iter();
        waiting.extend(consumers.map(|consumer| (consumer.name, (consumer.pending + consumer.ack_pending) as f64)));
    }
    each("consumers", waiting, |consumer, waiting| {
        metrics::gauge!("holdfast_consumer_waiting", "consumer" => consumer).set(waiting);
    });
}

/// Sets one gauge for each name. The gauge of a name that no longer exists becomes NaN, which alerts ignore.
fn each(metric: &'static str, values: BTreeMap<String, f64>, set: impl Fn(String, f64)) {
    let mut shown = SHOWN.lock().unwrap_or_else(PoisonError::into_inner);
    let names = values.keys().cloned().collect();
    let before = shown.insert(metric, names).unwrap_or_default();
    before.into_iter().filter(|name| !values.contains_key(name)).for_each(|gone| set(gone, f64::NAN));
    values.into_iter().for_each(|(name, value)| set(name, value));
}

fn replication(status: &Status, stats: &NodeStats) {
    let flag = |holds: bool| f64::from(u8::from(holds));
    let voters = status.members.iter().filter(|(_, _, votes)| *votes).count();
    metrics::gauge!("holdfast_has_leader").set(flag(status.leader.is_some()));
    metrics::gauge!("holdfast_is_leader").set(flag(stats.leads));
    metrics::gauge!("holdfast_term").set(status.term as f64);
    metrics::gauge!("holdfast_voters").set(voters as f64);
    metrics::gauge!("holdfast_members").set(status.members.len() as f64);
    metrics::gauge!("holdfast_last_log_index").set(status.last_log_index as f64);
    metrics::gauge!("holdfast_committed_index").set(status.committed_index as f64);
    metrics::gauge!("holdfast_applied_index").set(status.applied_index as f64);
    metrics::gauge!("holdfast_snapshot_index").set(stats.snapshot_index as f64);
    metrics::gauge!("holdfast_purged_index").set(stats.purged_index as f64);
    metrics::gauge!("holdfast_fault").set(flag(stats.fault.is_some()));
    metrics::gauge!("holdfast_clock_agreed").set(flag(stats.clock_agreed));
    metrics::gauge!("holdfast_lock_expiry_lag_seconds").set(stats.expiry_lag_ms as f64 / 1_000.0);
    let peers = || status.members.iter().map(|(id, _, _)| *id).filter(|id| *id != status.node_id);
    // Only the leader knows its peers' lag. Other nodes report NaN, so that a former leader shows no stale values.
    let lag = |id: u64| stats.lag_entries.get(&id).map_or(f64::NAN, |lag| *lag as f64);
    each("lag", peers().map(|id| (id.to_string(), lag(id))).collect(), |peer, entries| {
        metrics::gauge!("holdfast_peer_lag_entries", "peer" => peer).set(entries);
    });
    let offset = |id: u64| Some((id.to_string(), *stats.clock_offset_ms.get(&id)? as f64 / 1_000.0));
    each("offset", peers().filter_map(offset).collect(), |peer, seconds| {
        metrics::gauge!("holdfast_clock_offset_seconds", "peer" => peer).set(seconds);
    });
}
