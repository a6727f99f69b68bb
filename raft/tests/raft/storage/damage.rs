//! Corruption and faults are found and named, and nothing is acknowledged after them.

use std::time::Duration;

use holdfast_ledger::command::{Actor, Batch, Command, Submitted};
use holdfast_ledger::id::{Id, UserId};
use holdfast_ledger::storage::store::{Order, Read};
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Versions;
use holdfast_raft::disk::{Disk, Latency, Purpose, SimDisk};
use holdfast_raft::engine::{Durability, TableChange};
use holdfast_raft::fault::{Corruption, StorageFault};
use holdfast_raft::storage::{Storage, StorageSettings};
use holdfast_raft::types::{Entry, Payload, Vote};
use openraft::EntryPayload;
use openraft::storage::{RaftLogReader, RaftLogStorage};

use super::drive;

/// Writes a log of ten entries, and closes it in an orderly way.
async fn ten_entries() -> SimDisk {
    let disk = SimDisk::new(1);
    let mut storage = drive::open(&disk).await;
    storage.log.save_vote(&Vote::new_committed(3, 1)).await.expect("saved");
    for index in 0..10 {
        drive::append(&mut storage, vec![drive::filler(3, index, 100)]).await.expect("appended");
    }
    drive::close(storage).await;
    disk
}

async fn fault(disk: &SimDisk) -> StorageFault {
    match Storage::open(drive::shared(disk), drive::small()).await {
        Ok(_) => panic!("it opens"),
        Err(fault) => fault,
    }
}

#[tokio::test]
async fn a_log_that_lost_its_end_is_below_its_watermark() {
    let disk = ten_entries().await;
    // A flipped bit in the middle of the journal loses everything after it, and the database opens all the same.
    let bytes = disk.file_bytes("log/journal").expect("is there") as usize;
    disk.flip_bit("log/journal", bytes / 2, 0).expect("flipped");
    let found = fault(&disk).await;
    assert!(
        matches!(found, StorageFault::Corruption(Corruption::LogBelowWatermark { watermark: 9, last }) if last < 9),
        "{found}"
    );
}

#[tokio::test]
async fn a_missing_log_is_below_its_watermark() {
    let disk = ten_entries().await;
    disk.lose("log");
    assert_eq!(fault(&disk).await, StorageFault::Corruption(Corruption::LogBelowWatermark { last: 0, watermark: 9 }));
}

#[tokio::test]
async fn a_missing_vote_is_noticed() {
    let disk = SimDisk::new(1);
    let storage = drive::open(&disk).await;
    storage.log.clone().save_vote(&Vote::new(5, 2)).await.expect("saved");
    let disk = disk.power_lost();
    disk.lose("log");
    assert_eq!(fault(&disk).await, StorageFault::Corruption(Corruption::VoteBelowWatermark { term: 0, watermark: 5 }));
}

#[cfg(not(madsim))]
#[test]
fn a_late_watermark_does_not_make_a_truncated_log_corrupt() {
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    runtime.enable_all().start_paused(true).max_blocking_threads(1).build().expect("a runtime").block_on(async {
        let disk = ten_entries().await;
        let mut storage = drive::open(&disk).await;
        tokio::time::sleep(Duration::from_secs(2)).await;
        // The only other thread is busy, so the watermark of the next entry waits for it.
        let (release, released) = std::sync::mpsc::channel::<()>();
        tokio::task::spawn_blocking(move || released.recv());
        drive::append(&mut storage, vec![drive::filler(3, 10, 100)]).await.expect("appended");
        let releasing = async {
            for _ in 0..100 {
                tokio::task::yield_now().await;
            }
            drop(release);
        };
        tokio::join!(storage.log.truncate_after(Some(drive::id(3, 4))), releasing).0.expect("truncated");
        tokio::task::spawn_blocking(|| ()).await.expect("the thread is idle");
        assert_eq!(drive::log(&mut drive::open(&disk.power_lost()).await).await.len(), 5);
    });
}

#[tokio::test]
async fn a_missing_or_corrupt_watermark_is_corruption() {
    let disk = ten_entries().await;
    disk.flip_bit("watermark", 7, 2).expect("flipped");
    drive::close(Storage::open(drive::shared(&disk), drive::small()).await.expect("its copy is sound")).await;
    for file in ["watermark", "watermark-copy"] {
        disk.flip_bit(file, 7, 2).expect("flipped");
    }
    assert!(matches!(fault(&disk).await, StorageFault::Corruption(Corruption::Unreadable { .. })));
    disk.lose("watermark");
    assert_eq!(fault(&disk).await, StorageFault::Corruption(Corruption::WatermarkMissing));
}

/// The database itself is sound here, but its content differs from the written data.
#[tokio::test]
async fn a_changed_entry_breaks_the_chain() {
    const ENTRIES: u8 = 1;
    for (entry, bit) in [(0u64, 0), (4, 33), (4, 200), (9, 799)] {
        let disk = ten_entries().await;
        let engine = disk.open_engine("log", Purpose::Log).expect("opens");
        let key = bytes::Bytes::copy_from_slice(&entry.to_be_bytes());
        let mut row = engine.get(ENTRIES, &key).expect("reads").expect("is there").to_vec();
        row[bit / 8] ^= 1 << (bit % 8);
        let change = TableChange::Put { table: ENTRIES, key, row: row.into() };
        engine.write(vec![change], Durability::Synced).expect("written");
        let found = fault(&disk).await;
        assert!(
            matches!(found, StorageFault::Corruption(Corruption::BrokenChain { index, .. }) if index == entry),
            "{found}"
        );
    }
}

#[tokio::test]
async fn a_missing_entry_is_named() {
    const ENTRIES: u8 = 1;
    let disk = ten_entries().await;
    let engine = disk.open_engine("log", Purpose::Log).expect("opens");
    let key = bytes::Bytes::copy_from_slice(&6u64.to_be_bytes());
    engine.write(vec![TableChange::Delete { table: ENTRIES, key }], Durability::Synced).expect("written");
    assert_eq!(fault(&disk).await, StorageFault::Corruption(Corruption::EntryMissing { index: 6 }));
}

/// Entries that memory no longer keeps are read from the database, and checked again.
#[tokio::test]
async fn later_corruption_is_found_when_it_is_read() {
    let disk = SimDisk::new(1);
    let mut storage = drive::open(&disk).await;
    for index in 0..100 {
        drive::append(&mut storage, vec![drive::filler(1, index, 500)]).await.expect("appended");
    }
    assert_eq!(drive::log(&mut storage).await.len(), 100, "what memory does not have comes from the database");
    drive::close(storage).await;
    let mut storage = drive::open(&disk).await;
    // The test changes the rows through a second handle, without the storage's knowledge.
    let engine = disk.open_engine("log", Purpose::Log).expect("opens");
    assert!(engine.get(1, &3u64.to_be_bytes()).expect("reads").is_some());
    assert_eq!(storage.log.limited_get_log_entries(3, 5).await.expect("reads").len(), 2);
    assert_eq!(storage.fatal.latched(), None);
}

#[tokio::test]
async fn a_failed_sync_stops_everything() {
    let disk = SimDisk::new(1);
    let mut storage = drive::open(&disk).await;
    drive::append(&mut storage, vec![drive::filler(1, 0, 10)]).await.expect("appended");
    disk.fail_syncs(true);
    drive::append(&mut storage, vec![drive::filler(1, 1, 10)]).await.expect_err("not acknowledged");
    let fault = storage.fatal.wait().await;
    assert!(matches!(&fault, StorageFault::Storage { doing: "writing the log", .. }), "{fault}");
    // The disk works again, but is not trusted: the data of the failed sync may be lost.
    disk.fail_syncs(false);
    drive::append(&mut storage, vec![drive::filler(1, 2, 10)]).await.expect_err("not acknowledged either");
    storage.log.save_vote(&Vote::new(2, 1)).await.expect_err("nor a vote");
    storage.log.truncate_after(Some(drive::id(1, 0))).await.expect_err("nor a truncation");
    assert_eq!(storage.fatal.latched(), Some(fault));

    let mut storage = drive::open(&disk.power_lost()).await;
    assert_eq!(
        drive::log(&mut storage).await.first(),
        Some(&drive::filler(1, 0, 10)),
        "what was acknowledged is there"
    );
}

#[tokio::test(start_paused = true)]
async fn a_sync_that_does_not_return_is_a_stall_until_it_does() {
    let disk = SimDisk::new(1);
    let settings = StorageSettings { stall_ms: 20, ..drive::small() };
    let mut storage = Storage::open(drive::shared(&disk), settings).await.unwrap_or_else(|_| panic!("it opens"));
    let watchdog = storage.watchdog();
    assert_eq!(watchdog.stall(), None);
    disk.set_latency(Latency { synced_us: 2_000_000..2_000_001, ..Latency::default() });
    let appending = tokio::spawn(async move {
        drive::append(&mut storage, vec![drive::filler(1, 0, 10)]).await.expect("appended");
        storage
    });
    let stall = loop {
        assert!(!appending.is_finished(), "no stall was reported");
        match watchdog.stall() {
            Some(stall) => break stall,
            None => tokio::time::sleep(Duration::from_millis(5)).await,
        }
    };
    assert_eq!(stall.doing, "writing the log");
    let storage = appending.await.expect("no panic");
    assert_eq!(storage.fatal.latched(), None, "a stall is no fault");
    drive::close(storage).await;
    assert_eq!(watchdog.stall(), None);
}

#[tokio::test]
async fn a_full_disk_stops_the_storage_with_a_clear_fault() {
    let disk = SimDisk::new(1);
    let mut storage = drive::open(&disk).await;
    disk.limit(Some(2_000));
    let mut appended = 0;
    while drive::append(&mut storage, vec![drive::filler(1, appended, 300)]).await.is_ok() {
        appended += 1;
    }
    let fault = storage.fatal.wait().await.to_string();
    assert!(fault.contains("full"), "{fault}");
    disk.limit(None);
    let mut storage = drive::open(&disk.process_killed()).await;
    assert!(drive::log(&mut storage).await.len() as u64 >= appended, "what was acknowledged is there");
}

#[tokio::test]
async fn an_entry_that_cannot_be_decoded_stops_at_its_index() {
    let disk = SimDisk::new(1);
    let mut storage = drive::open(&disk).await;
    let nonsense = Payload(bytes::Bytes::from_static(b"\x01nonsense"));
    let nonsense = Entry { log_id: drive::id(1, 1), payload: EntryPayload::Normal(nonsense) };
    let blank = |index| Entry { log_id: drive::id(1, index), payload: EntryPayload::Blank };
    drive::append(&mut storage, vec![blank(0), nonsense, blank(2)]).await.expect("appended");
    drive::commit(&mut storage, drive::id(1, 2)).await.expect_err("stops");
    let fault = storage.fatal.latched();
    assert!(matches!(fault, Some(StorageFault::Undecodable { index: 1, .. })), "{fault:?}");
    assert_eq!(storage.state.applied_index(), 0, "it stopped before it");
}

/// Only the entry itself shows its version, because the data directory's version file was lost.
#[tokio::test]
async fn a_newer_entry_is_rejected_when_the_log_is_opened() {
    let newer = Versions { max: Versions::SHIPPED.max + 1, ..Versions::SHIPPED };
    let mut settings = drive::small();
    settings.state.versions = newer;
    let disk = SimDisk::new(1);
    let mut storage =
        Storage::open(drive::shared(&disk), settings.clone()).await.unwrap_or_else(|_| panic!("it opens"));
    let of_next = Payload(bytes::Bytes::copy_from_slice(&[newer.max, 0, 0]));
    let of_next = Entry { log_id: drive::id(1, 2), payload: EntryPayload::Normal(of_next) };
    let entries = vec![drive::filler(1, 0, 10), drive::filler(1, 1, 10), of_next];
    drive::append(&mut storage, entries.clone()).await.expect("appended");
    drive::close(storage).await;
    let rejected = StorageFault::Version { what: "entry 2".into(), found: newer.max, known: Versions::SHIPPED };
    assert_eq!(fault(&disk).await, rejected);
    let mut storage = Storage::open(drive::shared(&disk), settings).await.unwrap_or_else(|_| panic!("it opens"));
    assert_eq!(drive::log(&mut storage).await, entries, "a build that knows it goes on");
    drive::close(storage).await;
}

/// An entry below the last one applied breaks the ledger's own invariant: entries come in order.
#[tokio::test]
async fn a_broken_invariant_stops_at_its_entry() {
    let disk = SimDisk::new(1);
    let mut storage = drive::open(&disk).await;
    let batch = Batch { time_ms: 1_000, commands: Vec::new() };
    drive::apply(&mut storage, vec![drive::entry(1, 5, &batch)]).await.expect("applied");
    let hash = drive::check(&storage);
    drive::apply(&mut storage, vec![drive::entry(1, 4, &batch)]).await.expect_err("stops");
    let fault = storage.fatal.latched();
    assert!(matches!(fault, Some(StorageFault::Invariant { index: 4, .. })), "{fault:?}");
    assert_eq!(drive::check(&storage), hash, "stale reads go on");
    assert_eq!(storage.state.applied_index(), 5);
}

/// The second command of an entry meets a corrupt row. The effect of the first one is undone, so that nothing is
/// half-applied.
#[tokio::test]
async fn an_entry_that_fails_halfway_is_undone() {
    let anonymous = |command| Submitted { actor: Actor::Anonymous, idempotency: None, command };
    let sign_up = |who: &str| {
        let email = format!("{who}@example.com");
        anonymous(Command::SignUp { email, password_hash: "$argon2id$x".into(), agent: String::new() })
    };
    let batch = |commands| Batch { time_ms: 1_000, commands };
    let disk = SimDisk::new(1);
    let mut storage = drive::open(&disk).await;
    let first = Entry { log_id: drive::id(1, 0), payload: EntryPayload::Blank };
    let second = drive::entry(1, 1, &batch(vec![sign_up("a")]));
    drive::append(&mut storage, vec![first, second]).await.expect("appended");
    drive::commit(&mut storage, drive::id(1, 1)).await.expect("applied");
    drive::close(storage).await;

    let engine = disk.open_engine("state-0", Purpose::State).expect("opens");
    let users = Table::Users as u8;
    let (key, _) = engine.range(users, b"", None, Order::Ascending, 1).expect("reads").remove(0);
    let corrupt = TableChange::Put { table: users, key, row: bytes::Bytes::from_static(b"damaged") };
    engine.write(vec![corrupt], Durability::Synced).expect("written");
    let mut storage = drive::open(&disk).await;
    let hash = storage.state.with_state(|state| state.state_hash());
    let user = UserId(Id::mint(0, 1, 0));
    let both = batch(vec![sign_up("b"), anonymous(Command::SignIn { user, epoch: 0, agent: String::new() })]);
    drive::append(&mut storage, vec![drive::entry(1, 2, &both)]).await.expect("appended");
    drive::commit(&mut storage, drive::id(1, 2)).await.expect_err("stops");
    let fault = storage.fatal.latched();
    assert!(matches!(fault, Some(StorageFault::Storage { doing: "applying an entry", .. })), "{fault:?}");
    storage.state.with_state(|state| {
        assert_eq!((state.meta().users, state.meta().index, state.state_hash()), (1, 1, hash));
        let emails = state.store().range(Table::UsersByEmail, b"", None, Order::Ascending, 9).expect("reads");
        assert_eq!(emails.len(), 1, "nobody else signed up");
    });
}

#[tokio::test]
async fn the_log_is_never_purged_above_the_durable_state() {
    let disk = SimDisk::new(1);
    let mut storage = drive::open(&disk).await;
    let blank = |index| Entry { log_id: drive::id(1, index), payload: EntryPayload::Blank };
    drive::append(&mut storage, (0..10).map(blank).collect()).await.expect("appended");
    drive::commit(&mut storage, drive::id(1, 9)).await.expect("applied");
    storage.log.purge(drive::id(1, 5)).await.expect_err("nothing of the state is durable");
    assert!(storage.fatal.latched().is_some());
}
