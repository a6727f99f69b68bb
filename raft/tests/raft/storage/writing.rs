//! The two writers: what they wait for, what waits for them, and the order of their responses.

use std::time::Duration;

use futures_util::FutureExt;
use holdfast_ledger::command::Batch;
use holdfast_ledger::version::Versions;
use holdfast_raft::disk::{Latency, SimDisk, Watchdog};
use holdfast_raft::fault::Fatal;
use holdfast_raft::log_store::LogStore;
use holdfast_raft::runtime::watch_channel;
use holdfast_raft::state::{self, StateSettings};
use holdfast_raft::storage::{Storage, StorageSettings};
use holdfast_raft::types::{Entry, TypeConfig};
use openraft::EntryPayload;
use openraft::storage::{IOFlushed, RaftLogReader, RaftLogStorage, RaftSnapshotBuilder, RaftStateMachine};
use openraft::type_config::TypeConfigExt;
use openraft_rt::WatchSender as _;

use super::drive;

/// Long enough for anything that does not wait to have happened.
const A_WHILE: Duration = Duration::from_millis(100);

#[tokio::test]
async fn waiting_appends_share_a_sync_and_are_answered_in_order() {
    let disk = SimDisk::new(1);
    let storage = drive::open(&disk).await;
    // The other appends queue up during the slow first sync.
    disk.set_latency(Latency { synced_us: 20_000..20_001, unsynced_us: 0..0 });
    let before = disk.changes();
    let mut responses = Vec::new();
    for index in 0..100 {
        let (done, flushed) = TypeConfig::oneshot();
        let entries = vec![drive::filler(1, index, 10)];
        storage.log.clone().append(entries, IOFlushed::signal(done)).await.expect("queued");
        responses.push(flushed);
    }
    assert_eq!(storage.log.clone().try_get_log_entries(..).await.expect("reads").len(), 100, "readable at once");
    // When one append is acknowledged, all earlier ones have been.
    for at in [50, 99] {
        let (earlier, this) = responses.split_at_mut(at);
        (&mut this[0]).await.expect("a response").expect("durable");
        if at == 50 {
            assert!(earlier.iter_mut().all(|response| response.now_or_never().is_some()));
        } else {
            assert!(earlier.iter_mut().skip(51).all(|response| response.now_or_never().is_some()));
        }
    }
    let changes = disk.changes() - before;
    assert!(changes < 20, "{changes} changes of the disk for 100 appends");
}

/// Truncates entries that are still in flight to the disk.
#[tokio::test]
async fn truncating_unwritten_entries() {
    let disk = SimDisk::new(1);
    let mut storage = drive::open(&disk).await;
    disk.set_latency(Latency { synced_us: 2_000..2_001, unsynced_us: 0..0 });
    for round in 1..20 {
        let entries: Vec<_> = (0..10).map(|index| drive::filler(round, index, 1_000)).collect();
        storage.log.append(entries, IOFlushed::noop()).await.expect("queued");
        storage.log.truncate_after(None).await.expect("truncated");
        assert_eq!(drive::log(&mut storage).await, []);
    }
    let last: Vec<Entry> = (0..30).map(|index| drive::filler(50, index, 1_000)).collect();
    storage.log.append(last.clone(), IOFlushed::noop()).await.expect("queued");
    assert_eq!(drive::log(&mut storage).await, last, "although memory has room for less");
    drive::close(storage).await;
    let mut storage = drive::open(&disk).await;
    assert_eq!(drive::log(&mut storage).await, last);
}

/// Purges a log below its first entry, which is not entry 0.
#[tokio::test]
async fn purging_before_the_first_entry_keeps_the_chain() {
    let disk = SimDisk::new(1);
    let unbounded = state::unbounded_durable_end();
    let known = Versions::SHIPPED;
    let open =
        || LogStore::open(drive::shared(&disk), Fatal::default(), Watchdog::default(), unbounded.clone(), 0, known);
    let mut log = open().await.expect("opens");
    let entries: Vec<Entry> = (5..9).map(|index| drive::filler(1, index, 10)).collect();
    for purged in [drive::id(1, 4), drive::id(1, 6)] {
        if purged.index() == 4 {
            log.append(entries.clone(), IOFlushed::noop()).await.expect("queued");
        }
        log.purge(purged).await.expect("queued");
        log.close().await.expect("closes");
        log = open().await.expect("opens");
        let from = usize::try_from(purged.index()).expect("small") - 4;
        assert_eq!(log.try_get_log_entries(..).await.expect("reads"), entries[from..]);
    }
}

/// openraft applies entries that it has submitted. The state's database must not contain entries that the log has not
/// synced.
#[tokio::test(start_paused = true)]
async fn nothing_is_flushed_ahead_of_the_log() {
    let (synced, synced_end) = watch_channel(0);
    let disk = SimDisk::new(1);
    let settings = drive::small().state;
    let opened = state::open(
        drive::shared(&disk),
        settings,
        Fatal::default(),
        state::LogLink::empty(synced_end, state::unbounded_durable_end()),
    );
    let (mut machine, handle) = opened.await.expect("opens");
    let blank = Entry { log_id: drive::id(1, 7), payload: EntryPayload::Blank };
    machine.apply(futures_util::stream::iter([Ok((blank, None))])).await.expect("applied");
    assert_eq!(handle.applied_index(), 7);

    let mut builder = machine.try_create_snapshot_builder(true).await.expect("one that is forced");
    let building = tokio::spawn(async move { builder.build_snapshot().await });
    for end in [3, 7] {
        tokio::time::sleep(A_WHILE).await;
        assert!(!building.is_finished(), "entry 7 is not synced, only what comes before {end}");
        synced.send_if_modified(|synced| std::mem::replace(synced, end) != end);
    }
    synced.send_if_modified(|synced| std::mem::replace(synced, 8) != 8);
    let snapshot = building.await.expect("no panic").expect("built");
    assert_eq!(snapshot.meta.last_log_id, Some(drive::id(1, 7)));
}

#[tokio::test(start_paused = true)]
async fn apply_waits_when_too_much_is_not_flushed() {
    let (synced, synced_end) = watch_channel(0);
    let disk = SimDisk::new(1);
    let settings = StateSettings { overlay_bytes_max: 10_000, ..drive::small().state };
    let opened = state::open(
        drive::shared(&disk),
        settings,
        Fatal::default(),
        state::LogLink::empty(synced_end, state::unbounded_durable_end()),
    );
    let (mut machine, handle) = opened.await.expect("opens");
    let sign_up = |number: u64| Batch {
        time_ms: 1_000,
        commands: vec![holdfast_ledger::command::Submitted {
            actor: holdfast_ledger::command::Actor::Anonymous,
            idempotency: None,
            command: holdfast_ledger::command::Command::SignUp {
                email: format!("{number}@example.com"),
                password_hash: "$argon2id$x".into(),
                agent: String::new(),
            },
        }],
    };
    let entries: Vec<_> = (1..=200).map(|index| Ok((drive::entry(1, index, &sign_up(index)), None))).collect();
    let applying = tokio::spawn(async move { machine.apply(futures_util::stream::iter(entries)).await });
    tokio::time::sleep(A_WHILE).await;
    let stuck_at = handle.applied_index();
    assert!((1..100).contains(&stuck_at), "apply waits, at {stuck_at}");
    tokio::time::sleep(A_WHILE).await;
    assert_eq!(handle.applied_index(), stuck_at);
    synced.send_if_modified(|synced| std::mem::replace(synced, 1_000) != 1_000);
    applying.await.expect("no panic").expect("applied");
    assert_eq!(handle.applied_index(), 200);
    assert_eq!(handle.with_state(|state| state.meta().users), 200);
}

#[tokio::test]
async fn long_entries_are_read_in_chunks_from_memory_and_from_the_disk() {
    let sizes = [5 << 20, 3 << 20, 100, 3 << 20];
    let entries: Vec<Entry> = (0..).zip(sizes).map(|(index, bytes)| drive::filler(1, index, bytes)).collect();
    for recent_bytes_max in [0, 64 << 20] {
        let settings = StorageSettings { recent_bytes_max, ..drive::small() };
        let mut storage = Storage::open(drive::shared(&SimDisk::new(1)), settings).await.expect("opens");
        drive::append(&mut storage, entries.clone()).await.expect("appended");
        for (from, count) in [(0, 1), (1, 2), (2, 2)] {
            let chunk = storage.log.limited_get_log_entries(from, u64::MAX).await.expect("reads");
            assert_eq!(chunk.len(), count, "from {from}, with {recent_bytes_max} bytes in memory");
        }
        assert!(drive::log(&mut storage).await == entries);
    }
}
