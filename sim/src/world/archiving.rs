//! A machine's log archive: the archiver of production, and the backups that it asks for.

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::{State, query};
use holdfast_raft::archive::{ArchiveStatus, Archiver, FollowerCheck};
use holdfast_raft::clock::Clock;
use holdfast_raft::node::Node;
use holdfast_raft::state::StateStore;
use tokio::time::sleep;

use super::archive::peek;
use super::backup::back_up;
use super::backup_store::ClusterStore;
use super::environment::Environment;

/// The interval at which the leader checks whether the archive needs a backup.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The time that an upload to a healthy store may take.
const UPLOAD_MAX: Duration = Duration::from_millis(500);
/// The leader reviews the store at every so many checks.
const REVIEW_EVERY: u32 = 15;

/// Runs until the machine dies. There are no other backups, so that replays are long.
pub async fn run(env: Arc<Environment>, number: u32, node: Node, interval: Duration) {
    let store = ClusterStore { store: env.store.clone(), cluster: node.status().cluster_id };
    let status = ArchiveStatus::new(node.clone());
    tokio::spawn(Archiver::new(status.clone(), store.clone()).run(interval, std::future::pending()));
    node.note_backup_store();
    tokio::spawn(check_reports(env.clone(), number, node.clone(), (status.clone(), store.clone()), interval));
    for check in 1..=u32::MAX {
        sleep(POLL_INTERVAL).await;
        if check % REVIEW_EVERY == 0 {
            // The next review tries again.
            let _ = status.review(&store).await;
        }
        if status.needs_backup()
            && let Ok(backup) = back_up(&node).await
        {
            let (position, is_first) = (backup.position(), env.store.backup_of(backup.lineage).is_none());
            if store.put_backup(backup).await.is_ok() {
                status.backed_up(position);
                let purpose = if is_first { "begins the archive" } else { "closes a gap" };
                env.trace.note(format_args!("n{number} {purpose} with a backup up to {}", position.index));
            }
        }
    }
}

/// Checks that no node takes its store for another history, and that a leader's lag is no understatement. What a node
/// reports against its archive must have ended when the cluster is at rest.
async fn check_reports(
    env: Arc<Environment>,
    number: u32,
    node: Node,
    (status, store): (ArchiveStatus, ClusterStore),
    interval: Duration,
) {
    let lag_max = interval + UPLOAD_MAX;
    let (mut follower, comparing) =
        (FollowerCheck::new(node.clone(), lag_max), Archiver::new(status.clone(), store.clone()));
    let (mut is_compared, mut events) = (false, Vec::new());
    loop {
        sleep(POLL_INTERVAL).await;
        if !is_compared && let Ok(lost) = comparing.lost_history().await {
            is_compared = true;
            env.observed.lock().judge("archives", lost.map(|end| format!("n{number} has lost its history to {end:?}")));
        }
        let behind = follower.run(&store).await;
        let (lag, failure) = (status.lag(), status.failure());
        let is_well = behind == Ok(None) && lag <= lag_max && failure.is_none() && !status.needs_backup();
        let complaint = (!is_well).then(|| format!("the archive of n{number} has {behind:?}, {lag:?} and {failure:?}"));
        env.store.set_complaint(number, complaint);
        let newest = |state: &State<StateStore>| {
            let page = query::events(state, state.meta().event_seq.saturating_sub(1), 1)?;
            Ok((state.meta().lineage, page.events.first().map_or(0, |event| event.index)))
        };
        let Some((lineage, index)) = peek(&node, newest) else { continue };
        let now_ms = env.machines[&number].clock.monotonic_ms();
        events.push((now_ms, index));
        let old = events.iter().rfind(|(at_ms, _)| at_ms + (lag.as_millis() as u64) < now_ms);
        let is_judged = status.has_begun() && !status.needs_backup() && !env.store.is_harmed(store.cluster);
        if let Some((_, index)) = old.filter(|_| is_judged) {
            let end = env.store.archive_end(lineage).max(env.store.backup_of(lineage).map(|(_, it)| it.index));
            let wrong = || format!("n{number} reports a lag of {lag:?}, but its archive lacks the older entry {index}");
            env.observed.lock().judge("archives", (end < Some(*index)).then(wrong));
        }
    }
}
