//! The log archive of whole nodes, in a store in memory.

use std::collections::BTreeMap;
use std::future::ready;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bytes::Bytes;
use holdfast_ledger::command::{Actor, Command, NewTicket, Seen, Submitted, Wanted};
use holdfast_ledger::entities::SignedIn;
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::version::Versions;
use holdfast_measure::wait::until;
use holdfast_raft::archive::{
    ArchiveStatus, ArchiveStore, Archiver, Break, FollowerCheck, Position, Replay, ReplayError, Replayed, SegmentName,
    Until,
};
use holdfast_raft::backup::Backup;
use holdfast_raft::disk::SimDisk;
use holdfast_raft::node::{Node, ProblemKind, Start};
use holdfast_raft::settings::Settings;
use tokio::task::JoinSet;

use super::harness::{Cluster, Environment, hash, put, quick, unpack};

const INTERVAL: Duration = Duration::from_millis(20);

#[derive(Clone, Default)]
struct Content {
    segments: BTreeMap<SegmentName, Bytes>,
    backup: Option<Position>,
    is_unavailable: bool,
}

#[derive(Clone, Default)]
struct Store(Arc<Mutex<Content>>);

impl Store {
    fn content(&self) -> MutexGuard<'_, Content> {
        self.0.lock().unwrap()
    }

    fn call<T>(&self, request: impl FnOnce(&mut Content) -> T) -> Result<T, &'static str> {
        let mut content = self.content();
        if content.is_unavailable { Err("the store is unavailable") } else { Ok(request(&mut content)) }
    }

    fn names(&self) -> Vec<SegmentName> {
        self.content().segments.keys().copied().collect()
    }

    fn copy_with(&self, change: impl FnOnce(&mut BTreeMap<SegmentName, Bytes>)) -> Store {
        let mut content = self.content().clone();
        change(&mut content.segments);
        Store(Arc::new(Mutex::new(content)))
    }
}

impl ArchiveStore for Store {
    type Error = &'static str;

    async fn newest_backup(&self) -> Result<Option<Position>, Self::Error> {
        self.call(|content| content.backup)
    }

    async fn list(&self, from: u64) -> Result<Vec<SegmentName>, Self::Error> {
        self.call(|content| content.segments.keys().copied().filter(|name| name.last >= from).collect())
    }

    async fn get(&self, name: SegmentName) -> Result<Option<Bytes>, Self::Error> {
        self.call(|content| content.segments.get(&name).cloned())
    }

    async fn put(&self, name: SegmentName, segment: Bytes) -> Result<(), Self::Error> {
        self.call(|content| drop(content.segments.insert(name, segment)))
    }
}

/// A node's archiver, which ends when this is dropped.
struct Archiving {
    node: Node,
    store: Store,
    status: ArchiveStatus,
    _task: JoinSet<()>,
}

impl Archiving {
    fn start(node: &Node, store: &Store) -> Archiving {
        let (status, mut task) = (ArchiveStatus::new(node.clone()), JoinSet::new());
        task.spawn(Archiver::new(status.clone(), store.clone()).run(INTERVAL, std::future::pending()));
        Archiving { node: node.clone(), store: store.clone(), status, _task: task }
    }

    /// Makes the backup that the archiver asks for.
    async fn back_up(&self) -> Backup {
        until("a backup is needed", || ready(self.status.needs_backup())).await;
        let backup = self.node.backup().await.unwrap();
        let position = Position { index: backup.holding.index, time_ms: backup.holding.now_ms };
        self.store.content().backup = Some(position);
        self.status.backed_up(position);
        assert!(!self.status.needs_backup());
        backup
    }

    /// Writes, and waits until that is archived. Returns the index and the hash of the state.
    async fn write(&self, name: &str) -> (u64, u128) {
        put(&self.node, name).await;
        let state = hash(&self.node).await;
        until("it is archived", || ready(self.store.names().iter().any(|name| name.last == state.0))).await;
        state
    }
}

/// Returns settings with which the log has only the test's own entries.
fn without_ticks() -> Settings {
    Settings { tick_interval_ms: 3_600_000, ..quick() }
}

/// Starts a cluster of one node with the id 7, and makes its first write.
async fn founded(settings: Settings, first_user: &str) -> Cluster {
    let mut cluster = Cluster::none(Environment::simulated(), settings);
    let at = cluster.add();
    cluster.start(at, Start::BootstrapAs(7)).await.unwrap();
    until("it has its version", || ready(cluster.node(0).cluster_version() > 1)).await;
    put(cluster.node(0), first_user).await;
    cluster
}

async fn run(node: &Node, actor: Actor, command: Command) -> Reply {
    node.propose(Submitted { actor, idempotency: None, command }).await.unwrap().outcome.settled.unwrap()
}

/// Makes a write that emits no event.
async fn register_key(node: &Node) {
    run(node, Actor::System, Command::RegisterNodeKey { key_id: "key".into(), public_key: vec![1; 32] }).await;
}

async fn replay(backup: &Backup, store: &Store, until: Until) -> Result<Replayed, (u64, Break)> {
    let disk = SimDisk::new(1);
    unpack(backup, &disk).await;
    let replay = Replay::open(Arc::new(disk), backup.cluster_id, Versions::SHIPPED).await.unwrap();
    replay.run(store, until).await.map_err(|error| match error {
        ReplayError::Incomplete { reached, cause } => (reached.index, cause),
        error => panic!("{error}"),
    })
}

async fn replayed(backup: &Backup, store: &Store, until: Until) -> (u64, u128) {
    let state = replay(backup, store, until).await.unwrap().state;
    (state.index, state.state_hash)
}

#[tokio::test(start_paused = true)]
async fn a_replay_stops_at_any_entry_or_time() {
    let (cluster, store) = (founded(without_ticks(), "first").await, Store::default());
    let archiving = Archiving::start(cluster.node(0), &store);
    let backup = archiving.back_up().await;
    // These share one segment.
    store.content().is_unavailable = true;
    let mut states = Vec::new();
    for number in 0..3 {
        let time_ms = put(cluster.node(0), &format!("user-{number}")).await.time_ms;
        states.push((time_ms, hash(cluster.node(0)).await));
        // A replay until a time includes every entry of that millisecond, so the next write needs a later one.
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    until("it is behind", || ready(archiving.status.failure().is_some() && !archiving.status.lag().is_zero())).await;
    store.content().is_unavailable = false;
    let last = archiving.write("last").await;
    until("it has caught up", || ready(archiving.status.lag().is_zero())).await;

    for (time_ms, state) in states {
        assert_eq!(replayed(&backup, &store, Until::Index(state.0)).await, state);
        assert_eq!(replayed(&backup, &store, Until::Time(time_ms)).await, state);
    }
    let whole = replay(&backup, &store, Until::End).await.unwrap();
    assert_eq!((whole.verified_index, whole.state.state_hash), last);
    assert_eq!(replay(&backup, &store, Until::Index(last.0 + 1)).await, Err((last.0, Break::Ends)));
}

#[tokio::test(start_paused = true)]
async fn a_follower_reports_a_store_that_the_leader_does_not_write_to() {
    const LAG_MAX: Duration = Duration::from_secs(20);
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    let (leader, follower) = (cluster.node(cluster.leader().await), cluster.node(cluster.follower().await));
    let (store, mut check) = (Store::default(), FollowerCheck::new(follower.clone(), LAG_MAX));
    let mut after = async |seconds: u64| {
        for _ in 0..seconds {
            check.run(&store).await.unwrap();
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        check.run(&store).await.unwrap().map(|behind| (behind.leader, behind.leader_has_store))
    };
    let Ok(Reply::SignedIn { user, session, epoch }) = put(leader, "anna").await.outcome.settled else { panic!() };
    let (title, price, details) = ("Concert".into(), "20".parse().unwrap(), Default::default());
    let offer = Command::CreateTicket(NewTicket { title, price, currency: Currency::USD, external_id: None, details });
    run(leader, Actor::User(SignedIn { user, session, epoch }), offer).await;
    assert_eq!(after(15).await, None);
    assert_eq!(after(15).await, Some((leader.status().node_id, Some(false))));
    leader.note_backup_store();
    let elsewhere = Archiving::start(leader, &Store::default());
    assert_eq!(after(30).await, Some((leader.status().node_id, Some(true))));
    drop(elsewhere);
    let _archiving = Archiving::start(leader, &store);
    assert_eq!(after(1).await, None);
    assert_eq!(after(300).await, None, "the ticks of an idle cluster are not uploaded");
}

#[tokio::test(start_paused = true)]
async fn ticks_of_an_idle_cluster_wait_for_the_next_write() {
    let (cluster, store) = (founded(Settings { cleanup_interval_ms: 1, ..quick() }, "first").await, Store::default());
    let archiving = Archiving::start(cluster.node(0), &store);
    let backup = archiving.back_up().await;
    cluster.node(0).applied_beyond(backup.holding.index + 5).await;
    until("nothing counts as behind", || ready(archiving.status.lag().is_zero())).await;
    assert_eq!(store.names().len(), 1, "only the beginning of the archive");
    register_key(cluster.node(0)).await;
    until("it is archived", || ready(store.names().len() == 2)).await;
    assert_eq!(replayed(&backup, &store, Until::End).await.1, hash(cluster.node(0)).await.1);
}

#[tokio::test(start_paused = true)]
async fn a_tick_that_ends_a_lock_is_archived() {
    let (cluster, store) = (founded(quick(), "first").await, Store::default());
    let (node, archiving) = (cluster.node(0), Archiving::start(cluster.node(0), &store));
    let backup = archiving.back_up().await;
    let signed_up = async |name| match put(node, name).await.outcome.settled {
        Ok(Reply::SignedIn { user, session, epoch }) => Actor::User(SignedIn { user, session, epoch }),
        other => panic!("{other:?}"),
    };
    let (title, price, details) = ("Concert".into(), "20".parse().unwrap(), Default::default());
    let offer = Command::CreateTicket(NewTicket { title, price, currency: Currency::USD, external_id: None, details });
    let Reply::Ticket { ticket, .. } = run(node, signed_up("seller").await, offer).await else { panic!("no ticket") };
    let tickets = vec![Wanted { ticket, seen: Seen::Nothing }];
    run(node, signed_up("buyer").await, Command::PlaceOrder { tickets }).await;
    let locked = archiving.write("last").await;
    tokio::time::sleep(Duration::from_secs(16 * 60)).await;
    let archived = replay(&backup, &store, Until::End).await.unwrap().state;
    assert!(archived.index > locked.0);
    assert_eq!(archived.event_seq, node.backup().await.unwrap().holding.event_seq);
}

#[tokio::test(start_paused = true)]
async fn a_long_backlog_is_cut_into_segments() {
    let (cluster, store) = (founded(without_ticks(), "first").await, Store::default());
    let archiving = Archiving::start(cluster.node(0), &store);
    let backup = archiving.back_up().await;
    store.content().is_unavailable = true;
    for _ in 0..10 {
        let command = Command::SignUp { email: "x".repeat(1 << 20), password_hash: "".into(), agent: String::new() };
        cluster.node(0).propose(Submitted { actor: Actor::Anonymous, idempotency: None, command }).await.unwrap();
    }
    store.content().is_unavailable = false;
    let last = archiving.write("last").await;
    assert!(store.content().segments.values().all(|segment| segment.len() < 9 << 20));
    let whole = replay(&backup, &store, Until::End).await.unwrap();
    assert_eq!((whole.verified_index, whole.state.state_hash), last);
}

#[tokio::test(start_paused = true)]
async fn nothing_is_replayed_across_a_missing_or_corrupt_segment() {
    let (cluster, store) = (founded(without_ticks(), "first").await, Store::default());
    let archiving = Archiving::start(cluster.node(0), &store);
    let backup = archiving.back_up().await;
    let (before, lost, last) = (archiving.write("a").await, archiving.write("b").await, archiving.write("c").await);
    let name = *store.names().iter().find(|name| name.last == lost.0).unwrap();

    let missing = store.copy_with(|segments| drop(segments.remove(&name)));
    let gap = Break::Missing { first: before.0 + 1, last: lost.0 };
    assert_eq!(replay(&backup, &missing, Until::End).await, Err((before.0, gap)));
    let corrupt = store.copy_with(|segments| drop(segments.insert(name, "other".into())));
    let cause = Break::Corrupt { segment: name, reason: "its checksum is wrong".into() };
    assert_eq!(replay(&backup, &corrupt, Until::End).await, Err((before.0, cause)));
    for store in [&missing, &corrupt] {
        assert_eq!(replayed(&backup, store, Until::Index(before.0)).await, before);
    }

    archiving.status.review(&store).await.unwrap();
    assert!(!archiving.status.needs_backup());
    archiving.status.review(&missing).await.unwrap();
    assert!(archiving.status.needs_backup(), "the leader notices what is gone");

    // A new leader uploads the entries of a corrupt last segment again.
    let newest = *store.names().last().unwrap();
    let repaired = store.copy_with(|segments| drop(segments.insert(newest, "other".into())));
    put(cluster.node(0), "d").await;
    let state = Archiving::start(cluster.node(0), &repaired).write("e").await;
    assert!(state.0 > last.0);
    assert_eq!(replayed(&backup, &repaired, Until::End).await, state);
}

#[tokio::test(start_paused = true)]
async fn a_new_leader_continues_and_a_late_upload_changes_nothing() {
    let (cluster, store) = (Cluster::of_three(Environment::simulated(), without_ticks()).await, Store::default());
    let (old, new) = (cluster.leader().await, cluster.follower().await);
    let (of_old, of_new) = (Archiving::start(cluster.node(old), &store), Archiving::start(cluster.node(new), &store));
    let backup = of_old.back_up().await;
    of_old.write("a").await;
    // The upload of this write arrives only after the new leader's.
    drop(of_old);
    let delayed = store.copy_with(|_| {});
    Archiving::start(cluster.node(old), &delayed).write("b").await;
    put(cluster.node(old), "c").await;
    cluster.node(old).transfer_leader(cluster.node(new).status().node_id).await.unwrap();
    let last = of_new.write("d").await;
    assert!(!of_new.status.needs_backup());

    let before = store.content().segments.clone();
    for name in delayed.names() {
        store.put(name, delayed.get(name).await.unwrap().unwrap()).await.unwrap();
    }
    let after = store.content().segments.clone();
    assert!(after.len() > before.len() && before.iter().all(|(name, segment)| after[name] == *segment));
    assert_eq!(replayed(&backup, &store, Until::End).await, last);
}

#[tokio::test(start_paused = true)]
async fn a_backup_closes_the_gap_of_a_purged_log() {
    let settings = Settings { snapshot_entries: 20, log_entries_kept: 5, purge_batch_entries: 1, ..without_ticks() };
    let (cluster, store) = (founded(settings, "first").await, Store::default());
    let archiving = Archiving::start(cluster.node(0), &store);
    let first = archiving.back_up().await;
    let before = archiving.write("before").await;
    store.content().is_unavailable = true;
    for number in 0..60 {
        put(cluster.node(0), &format!("user-{number}")).await;
    }
    cluster.node(0).backup().await.unwrap();
    store.content().is_unavailable = false;
    let second = archiving.back_up().await;
    let last = archiving.write("after").await;
    assert_eq!(replayed(&second, &store, Until::End).await, last);
    let across = replay(&first, &store, Until::End).await;
    assert!(matches!(across, Err((reached, Break::Missing { .. })) if reached == before.0), "{across:?}");
}

/// Returns how far a replay has come, and why it has rejected a segment.
fn reason(result: Result<Replayed, (u64, Break)>) -> (u64, String) {
    match result {
        Err((reached, Break::Corrupt { reason, .. })) => (reached, reason),
        result => panic!("{result:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn segments_of_another_cluster_or_another_term_are_not_applied_to_a_backup() {
    let (mut other, store) =
        (founded(Settings { voters_target: 2, ..without_ticks() }, "first").await, Store::default());
    other.join().await;
    other.wait_for_voters(1, 2).await;
    other.node(0).transfer_leader(other.node(1).status().node_id).await.unwrap();
    put(other.node(1), "second").await;
    let archiving = Archiving::start(other.node(1), &store);
    let index = archiving.back_up().await.holding.index;
    archiving.write("foreign").await;

    let stranger = Cluster::alone(Environment::simulated(), without_ticks()).await;
    for (own, expected) in [(founded(without_ticks(), "first").await, "does not follow"), (stranger, "belongs to")] {
        while own.node(0).status().applied_index < index {
            put(own.node(0), &format!("user-{}", own.node(0).status().applied_index)).await;
        }
        let (reached, why) = reason(replay(&own.node(0).backup().await.unwrap(), &store, Until::End).await);
        assert!(reached == index && why.contains(expected), "{reached} of {index}: {why}");
    }
}

#[tokio::test(start_paused = true)]
async fn segments_of_another_history_with_the_same_id_are_not_continued_or_replayed() {
    let (one, other) = (founded(without_ticks(), "one").await, founded(without_ticks(), "other").await);
    let stores = [Store::default(), Store::default()];
    let (of_one, of_other) = (Archiving::start(one.node(0), &stores[0]), Archiving::start(other.node(0), &stores[1]));
    let backup = of_one.back_up().await;
    assert_eq!(of_other.back_up().await.holding.index, backup.holding.index);
    let own = of_one.write("a").await;
    of_other.write("b").await;
    let foreign = of_other.write("c").await;

    // Right after the backup, only the state's hash differs. Later the chain does.
    let (reached, why) = reason(replay(&backup, &stores[1], Until::End).await);
    assert!(reached == backup.holding.index && why.contains("has the hash"), "{why}");
    let newest = stores[1].content().segments.clone().pop_last();
    let mixed = stores[0].copy_with(|segments| segments.extend(newest));
    assert_eq!(mixed.names().last().unwrap().last, foreign.0);
    let (reached, why) = reason(replay(&backup, &mixed, Until::End).await);
    assert!(reached == own.0 && why.contains("does not follow"), "{why}");

    put(one.node(0), "d").await;
    let again = Archiving::start(one.node(0), &stores[1]);
    let backup = again.back_up().await;
    let last = again.write("e").await;
    assert_eq!(replayed(&backup, &stores[1], Until::End).await, last);
}

#[tokio::test(start_paused = true)]
async fn a_ledger_has_lost_the_history_of_a_store_that_is_ahead_or_contradicts_it() {
    let (earlier, store) = (founded(without_ticks(), "anna").await, Store::default());
    register_key(earlier.node(0)).await;
    let later = founded(without_ticks(), "anna").await;
    register_key(later.node(0)).await;
    let lost = async |node: &Node| {
        let archiver = Archiver::new(ArchiveStatus::new(node.clone()), store.clone());
        archiver.lost_history().await.map(|end| end.map(|end| end.index))
    };
    assert_eq!(lost(earlier.node(0)).await, Ok(None), "the store is empty");
    let archiving = Archiving::start(later.node(0), &store);
    archiving.back_up().await;
    tokio::time::sleep(Duration::from_secs(60)).await;
    let (end, _) = archiving.write("sale").await;
    assert_eq!([lost(later.node(0)).await, lost(earlier.node(0)).await], [Ok(None), Ok(Some(end))]);
    for name in ["another", "history"] {
        put(earlier.node(0), name).await;
    }
    assert!(hash(earlier.node(0)).await.0 > end);
    assert_eq!(lost(earlier.node(0)).await, Ok(Some(end)));
    store.content().is_unavailable = true;
    assert!(lost(earlier.node(0)).await.is_err());
}

#[tokio::test(start_paused = true)]
async fn a_replay_that_stops_within_a_segment_of_another_history_fails() {
    let (one, other) = (founded(without_ticks(), "one").await, founded(without_ticks(), "other").await);
    let store = Store::default();
    let archiving = Archiving::start(other.node(0), &store);
    let backup = one.node(0).backup().await.unwrap();
    assert_eq!(archiving.back_up().await.holding.index, backup.holding.index);
    // These share one segment.
    store.content().is_unavailable = true;
    let target = put(other.node(0), "a").await.index;
    put(other.node(0), "b").await;
    store.content().is_unavailable = false;
    archiving.write("c").await;

    let (reached, why) = reason(replay(&backup, &store, Until::Index(target)).await);
    assert!(reached == backup.holding.index && why.contains("has the hash"), "{why}");
    assert_eq!(replayed(&backup, &store, Until::Index(reached)).await, (reached, backup.holding.state_hash));
}

#[tokio::test(start_paused = true)]
async fn a_node_that_is_rolled_back_gives_no_backup() {
    let cluster = founded(without_ticks(), "first").await;
    cluster.node(0).report_problem(ProblemKind::RolledBack, Some("Nobody can buy.".into()));
    let error = cluster.node(0).backup().await.map(|backup| backup.holding).unwrap_err();
    assert!(error.to_string().contains("older than its backups"), "{error}");
}
