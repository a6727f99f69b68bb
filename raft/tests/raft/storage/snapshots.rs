//! Tests of snapshots: their content, their transfer, and their remains after a crash.

use std::io;
use std::sync::atomic::Ordering;
use std::time::Duration;

use holdfast_raft::disk::{Disk, SimDisk};
use holdfast_raft::fault::{Corruption, Fatal, StorageFault};
use holdfast_raft::log_store::DurableEnd;
use holdfast_raft::runtime::watch_channel;
use holdfast_raft::snapshot::{CHUNK_BYTES_MAX, FILES_MAX, FileRecord, Manifest, Position, SnapshotFiles};
use holdfast_raft::state;
use holdfast_raft::storage::Storage;
use holdfast_raft::types::{Entry, LogId, SnapshotMeta};
use openraft::EntryPayload;
use openraft::storage::{RaftLogStorage, RaftSnapshotBuilder, RaftStateMachine};
use openraft_rt::WatchSender as _;

use super::drive;
use super::script::{self, Script, Step};

/// Returns a storage that has run a script without crashes, snapshots or purges.
async fn lived(disk: &SimDisk, script: &Script) -> Storage {
    let mut storage = drive::open(disk).await;
    for step in &script.steps {
        match step {
            Step::Vote(vote) => storage.log.save_vote(vote).await,
            Step::Append(entries) => drive::append(&mut storage, entries.clone()).await,
            Step::Commit(upto) => drive::commit(&mut storage, *upto).await,
            Step::Truncate(last) => storage.log.truncate_after(*last).await,
            Step::Snapshot | Step::Purge { .. } => Ok(()),
        }
        .expect("a sound disk");
    }
    storage
}

fn meta(files: &SnapshotFiles) -> SnapshotMeta {
    files.meta().expect("a valid one")
}

async fn install(storage: &mut Storage, files: SnapshotFiles) -> io::Result<()> {
    let meta = meta(&files);
    storage.machine.install_snapshot(&meta, files).await
}

fn last(files: &SnapshotFiles) -> Option<LogId> {
    meta(files).last_log_id
}

async fn current(storage: &mut Storage) -> Option<LogId> {
    storage.machine.get_current_snapshot().await.expect("reads").and_then(|snapshot| snapshot.meta.last_log_id)
}

/// Installs a snapshot in a storage, and closes it in an orderly way.
async fn installed(disk: &SimDisk) -> (LogId, u128) {
    let mut leader = lived(&SimDisk::new(1), &script::write(3, 60)).await;
    let (at, files) = drive::snapshot(&mut leader).await.expect("made");
    let mut follower = drive::open(disk).await;
    let received = drive::send(&files, &follower.state, usize::MAX).await.expect("received");
    install(&mut follower, received).await.expect("installed");
    follower.log.purge(at).await.expect("purged");
    drive::close(follower).await;
    (at, drive::check(&leader))
}

#[tokio::test]
async fn a_corrupt_state_is_rebuilt_from_the_snapshot() {
    let disk = SimDisk::new(2);
    let (at, hash) = installed(&disk).await;
    let rows = disk.paths().into_iter().find(|path| path.starts_with("state-") && path.ends_with("/rows"));
    disk.flip_bit(&rows.expect("the installed state"), 100, 0).expect("flipped");
    let mut storage = drive::open(&disk).await;
    assert_eq!(storage.state.applied_log_id(), None, "the damaged state is given up");
    let snapshot = storage.machine.get_current_snapshot().await.expect("reads").expect("is there");
    storage
        .machine
        .install_snapshot(&snapshot.meta, snapshot.snapshot)
        .await
        .expect("as replication does at its start");
    assert_eq!((storage.state.applied_log_id(), drive::check(&storage)), (Some(at), hash));
}

#[tokio::test]
async fn a_state_that_neither_snapshot_nor_log_can_fill_is_corruption() {
    let disk = SimDisk::new(2);
    let (at, _) = installed(&disk).await;
    disk.lose("state-1");
    drive::close(drive::open(&disk).await).await;
    disk.paths().iter().filter(|path| path.starts_with("snapshots/")).for_each(|path| disk.lose(path));
    let opened = Storage::open(drive::shared(&disk), drive::small()).await;
    let fault = opened.err().expect("it does not open");
    assert_eq!(fault, StorageFault::Corruption(Corruption::StateBehindLog { held: 0, purged: at.index() }));
}

/// Corrupts the files of the state and of the snapshot, as one bad block does where they are hard links.
fn corrupt_both(disk: &SimDisk) {
    disk.replace("state-directory", b"state-1").expect("written");
    let snapshot = disk.paths().into_iter().find(|path| path.starts_with("snapshots/") && path.ends_with("/rows"));
    let snapshot = snapshot.expect("a snapshot");
    disk.flip_bit(&snapshot, 100, 0).expect("flipped");
    disk.replace("state-1/rows", &disk.read(&snapshot).expect("reads").expect("is there")).expect("written");
}

#[tokio::test]
async fn a_corrupt_state_and_snapshot_are_rebuilt_from_a_whole_log() {
    let disk = SimDisk::new(1);
    let mut storage = lived(&disk, &script::write(3, 60)).await;
    let (at, hash) = (drive::snapshot(&mut storage).await.expect("made").0, drive::check(&storage));
    drive::close(storage).await;
    corrupt_both(&disk);
    let mut storage = drive::open(&disk).await;
    assert_eq!((storage.state.applied_log_id(), current(&mut storage).await), (None, None));
    drive::commit(&mut storage, at).await.expect("as replication does at its start");
    assert_eq!(drive::check(&storage), hash);
}

#[tokio::test]
async fn a_corrupt_state_and_snapshot_stay_if_the_log_was_purged() {
    let disk = SimDisk::new(2);
    installed(&disk).await;
    corrupt_both(&disk);
    let before = disk.paths();
    for _ in 0..2 {
        let fault = Storage::open(drive::shared(&disk), drive::small()).await.err().expect("it does not open");
        assert!(matches!(fault, StorageFault::Corruption(Corruption::StateLost { .. })), "{fault}");
        assert_eq!(disk.paths(), before);
    }
}

#[tokio::test]
async fn a_snapshot_without_its_manifest_is_removed() {
    let disk = SimDisk::new(2);
    let (at, hash) = installed(&disk).await;
    let manifest = disk.paths().into_iter().find(|path| path.ends_with("holdfast-manifest")).expect("is there");
    disk.flip_bit(&manifest, 9, 0).expect("flipped");
    let mut storage = drive::open(&disk).await;
    assert_eq!((storage.state.applied_log_id(), drive::check(&storage)), (Some(at), hash));
    assert_eq!(current(&mut storage).await, None, "the next one is made of the state");
}

#[tokio::test]
async fn a_log_replaced_by_a_snapshot_survives_power_loss() {
    let disk = SimDisk::new(2);
    let (at, hash) = installed(&disk).await;
    let storage = drive::open(&disk.power_lost()).await;
    assert_eq!(storage.log.purged_log_id(), Some(at));
    assert_eq!((storage.state.applied_log_id(), drive::check(&storage)), (Some(at), hash));
}

/// The log is purged up to the snapshot that was built. A snapshot that was received and is not installed yet holds
/// more than the state.
#[tokio::test(start_paused = true)]
async fn a_snapshot_built_while_another_is_received_has_its_own_position() {
    let mut leader = lived(&SimDisk::new(1), &script::write(3, 60)).await;
    let (at, files) = drive::snapshot(&mut leader).await.expect("made");
    // The log of the follower syncs nothing, so its flusher waits.
    let (synced, synced_end) = watch_channel(0);
    let durable_end = DurableEnd::default();
    let disk = SimDisk::new(2);
    let opened = state::open(
        drive::shared(&disk),
        drive::small().state,
        Fatal::default(),
        state::LogLink::empty(synced_end, durable_end.clone()),
    )
    .await;
    let (mut machine, state) = opened.expect("opens");
    let own = drive::id(1, 1);
    let blank = Entry { log_id: own, payload: EntryPayload::Blank };
    machine.apply(futures_util::stream::iter([Ok((blank, None))])).await.expect("applied");
    let mut builder = machine.get_snapshot_builder().await;
    let building = tokio::spawn(async move { builder.build_snapshot().await });
    // The builder's request reaches the flusher first.
    tokio::time::sleep(Duration::from_millis(50)).await;
    let received = drive::send(&files, &state, usize::MAX).await.expect("received");
    let installing = tokio::spawn(async move {
        let meta = meta(&received);
        machine.install_snapshot(&meta, received).await.map(|()| machine)
    });
    while !disk.paths().iter().any(|path| path.starts_with("snapshots/")) {
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
    assert_eq!(durable_end.load(Ordering::Acquire), 0);
    synced.send_if_modified(|synced| std::mem::replace(synced, 2) != 2);
    let built = building.await.expect("no panic").expect("built");
    assert_eq!(built.meta.last_log_id, Some(own));
    assert_eq!(last(&built.snapshot), Some(own));
    let mut machine = installing.await.expect("no panic").expect("installed");
    let newest = machine.get_current_snapshot().await.expect("reads").expect("is there");
    assert_eq!((newest.meta.last_log_id, state.applied_log_id()), (Some(at), Some(at)));
    assert_eq!(durable_end.load(Ordering::Acquire), at.index() + 1);
}

#[tokio::test]
async fn a_snapshot_travels_and_is_installed() {
    let script = script::write(3, 60);
    let mut leader = lived(&SimDisk::new(1), &script).await;
    let (at, files) = drive::snapshot(&mut leader).await.expect("made");
    assert_eq!(Some(at), leader.state.applied_log_id());
    let follower_disk = SimDisk::new(2);
    for chunk_bytes in [usize::MAX, 1_000] {
        let mut follower = drive::open(&follower_disk).await;
        let received = drive::send(&files, &follower.state, chunk_bytes).await.expect("received");
        install(&mut follower, received).await.expect("installed");
        assert_eq!(follower.state.applied_log_id(), Some(at));
        assert_eq!(drive::check(&follower), drive::check(&leader));
        assert_eq!(current(&mut follower).await, Some(at));
        follower.log.purge(at).await.expect("the snapshot is durable");
        drive::append(&mut follower, vec![drive::filler(9, at.index() + 1, 10)])
            .await
            .expect("the log goes on after it");
        drive::close(follower).await;
        let mut follower = drive::open(&follower_disk).await;
        assert_eq!(drive::log(&mut follower).await.len(), 1, "the log begins after the snapshot");
        assert_eq!(drive::check(&follower), drive::check(&leader));
        drive::close(follower).await;
        for dir in ["log", "watermark"] {
            follower_disk.lose(dir);
        }
    }
}

#[tokio::test]
async fn a_snapshot_corrupt_in_transit_is_rejected() {
    let script = script::write(4, 20);
    let mut leader = lived(&SimDisk::new(1), &script).await;
    let (_, files) = drive::snapshot(&mut leader).await.expect("made");
    let follower = drive::open(&SimDisk::new(2)).await;

    let chunk = files.read(0, 0, usize::MAX).await.expect("reads");
    let mut flipped = chunk.to_vec();
    flipped[chunk.len() / 2] ^= 1;
    let mut receiver = follower.state.receive_snapshot(files.manifest().clone()).await.expect("begins");
    receiver.write(0, flipped.into()).await.expect("taken");
    receiver.finish().await.expect_err("refused");

    let mut receiver = follower.state.receive_snapshot(files.manifest().clone()).await.expect("begins");
    receiver.write(0, chunk.slice(1..)).await.expect("taken");
    receiver.finish().await.expect_err("too short");

    let mut receiver = follower.state.receive_snapshot(files.manifest().clone()).await.expect("begins");
    receiver.write(0, chunk.clone()).await.expect("taken");
    receiver.write(0, chunk.clone()).await.expect_err("too long");
    receiver.write(7, chunk).await.expect_err("no such file");
    assert_eq!(follower.fatal.latched(), None, "a peer's fault is not this node's");
}

#[tokio::test]
async fn a_manifest_cannot_name_files_elsewhere() {
    let script = script::write(4, 5);
    let mut leader = lived(&SimDisk::new(1), &script).await;
    let (_, files) = drive::snapshot(&mut leader).await.expect("made");
    let mut hostile = files.manifest().clone();
    hostile.files[0].name = "../log/journal".to_string();
    leader.state.receive_snapshot(hostile).await.expect_err("refused");
}

#[tokio::test]
async fn abandoned_and_replaced_snapshots_are_removed() {
    let script = script::write(5, 30);
    let disk = SimDisk::new(1);
    let mut storage = lived(&disk, &script).await;
    let (first, held) = drive::snapshot(&mut storage).await.expect("made");
    for more in 1..=5 {
        let next = drive::filler(50, first.index() + more, 0);
        let blank = holdfast_raft::types::Entry { payload: openraft::EntryPayload::Blank, ..next };
        drive::append(&mut storage, vec![blank.clone()]).await.expect("appended");
        drive::commit(&mut storage, blank.log_id).await.expect("applied");
        drive::snapshot(&mut storage).await.expect("made");
        storage.state.receive_snapshot(held.manifest().clone()).await.expect("begins, and is abandoned");
    }
    assert_eq!(disk.list("snapshots").expect("lists").len(), 2, "the current one, and one that is held");
    assert!(!held.read(0, 0, 10).await.expect("still there").is_empty());
    drop(held);
    let (_, files) = drive::snapshot(&mut storage).await.expect("made");
    storage.state.receive_snapshot(files.manifest().clone()).await.expect("begins");
    drop(files);
    assert_eq!(disk.list("snapshots").expect("lists").len(), 1);
    drive::close(storage).await;
    drop(drive::open(&disk).await);
    assert_eq!(disk.list("tmp").expect("lists"), Vec::<String>::new(), "what was begun is gone at the next start");
}

/// A snapshot that is completed after an install does not replace the newer one.
#[tokio::test]
async fn a_late_build_does_not_replace_an_installed_snapshot() {
    let long = script::write(6, 40);
    let mut leader = lived(&SimDisk::new(1), &long).await;
    let (newer, files) = drive::snapshot(&mut leader).await.expect("made");

    let disk = SimDisk::new(2);
    let mut follower = drive::open(&disk).await;
    let blank = holdfast_raft::types::Entry { log_id: drive::id(1, 0), payload: openraft::EntryPayload::Blank };
    drive::append(&mut follower, vec![blank.clone()]).await.expect("appended");
    drive::commit(&mut follower, blank.log_id).await.expect("applied");
    let (older, old_files) = drive::snapshot(&mut follower).await.expect("made");
    assert!(older < newer);
    let received = drive::send(&files, &follower.state, 100_000).await.expect("received");
    install(&mut follower, received).await.expect("installed");
    assert_eq!(current(&mut follower).await, Some(newer));
    install(&mut follower, old_files).await.expect_err("an older one does not go over it");
    assert_eq!(current(&mut follower).await, Some(newer));
    assert_eq!(last(&drive::snapshot(&mut leader).await.expect("made again").1), Some(newer));
}

/// Power fails at every change while a snapshot is received and installed. The state is the previous or the installed
/// one.
#[tokio::test]
async fn power_fails_at_every_step_of_an_install() {
    let script = script::write(8, 30);
    let mut leader = lived(&SimDisk::new(1), &script).await;
    let (at, files) = drive::snapshot(&mut leader).await.expect("made");
    let (mut installed, mut before) = (0, 0);
    for change in 0.. {
        let disk = SimDisk::new(change);
        let mut follower = drive::open(&disk).await;
        drive::append(&mut follower, vec![drive::filler(1, 0, 10)]).await.expect("appended");
        let empty = drive::check(&follower);
        disk.fail_power_at(change);
        let result = async {
            let received = drive::send(&files, &follower.state, 2_000).await?;
            install(&mut follower, received).await
        };
        let finished = result.await.is_ok();
        let mut follower = drive::open(&disk.power_lost()).await;
        match follower.state.applied_log_id() {
            Some(applied) => {
                assert_eq!((applied, current(&mut follower).await), (at, Some(at)));
                assert_eq!(drive::check(&follower), drive::check(&leader));
                installed += 1;
            }
            None => {
                assert_eq!(drive::check(&follower), empty);
                assert!(!finished, "an install that was acknowledged is there");
                before += 1;
            }
        }
        if finished {
            break;
        }
    }
    assert!(installed > 1 && before > 5, "{installed} after, {before} before");
}

/// Returns the manifest of a real snapshot, with these files in place of its own.
async fn manifest_of(files: &[(&str, &[u8])]) -> Manifest {
    let mut leader = lived(&SimDisk::new(1), &script::write(4, 5)).await;
    let meta = drive::snapshot(&mut leader).await.expect("made").1.manifest().meta.clone();
    let record = |(name, content): &(&str, &[u8])| FileRecord {
        name: name.to_string(),
        bytes: content.len() as u64,
        crc32c: crc32c::crc32c(content),
    };
    Manifest { meta, files: files.iter().map(record).collect() }
}

#[tokio::test]
async fn a_transfer_takes_whole_files_in_their_order_and_knows_its_position() {
    let long = vec![7; CHUNK_BYTES_MAX + 1];
    let manifest = manifest_of(&[("a-1.sst", b"one"), ("b_2", b""), ("c", b"three"), ("d", &long)]).await;
    let disk = SimDisk::new(2);
    let follower = drive::open(&disk).await;
    let begin = async || follower.state.receive_snapshot(manifest.clone()).await.expect("begins");
    begin().await.write(2, "three".into()).await.expect_err("the first file is missing");

    let mut receiver = begin().await;
    receiver.write(0, "one".into()).await.expect("taken");
    receiver.write(2, "th".into()).await.expect("taken");
    assert_eq!((receiver.position(), receiver.received_bytes()), (Position { file: 2, bytes: 2 }, 5));
    receiver.write(0, "e".into()).await.expect_err("that file is complete");
    receiver.write(2, "".into()).await.expect_err("an empty chunk");
    receiver.write(2, "ree".into()).await.expect("taken");
    receiver.write(3, long.clone().into()).await.expect_err("too large a chunk");
    for chunk in long.chunks(CHUNK_BYTES_MAX) {
        receiver.write(3, chunk.to_vec().into()).await.expect("taken");
    }
    let files = receiver.finish().await.expect("complete");
    manifest.verify(&disk.power_lost(), files.path()).expect("all files are durable, also the empty one");
}

#[tokio::test]
async fn only_a_few_snapshots_are_received_at_once() {
    let (manifest, follower) = (manifest_of(&[("a", b"one")]).await, drive::open(&SimDisk::new(2)).await);
    let mut begun = Vec::new();
    for _ in 0..4 {
        begun.push(follower.state.receive_snapshot(manifest.clone()).await.expect("begins"));
    }
    let fifth = follower.state.receive_snapshot(manifest.clone()).await.expect_err("one too many");
    assert_eq!(fifth.kind(), io::ErrorKind::QuotaExceeded);
    begun.pop();
    follower.state.receive_snapshot(manifest).await.expect("an abandoned one has made room");
}

#[tokio::test]
async fn a_manifest_has_a_limited_number_of_plain_names_in_their_order() {
    let manifest = manifest_of(&[]).await;
    let is_taken = |names: &[&str]| {
        let files = names.iter().map(|name| FileRecord { name: name.to_string(), bytes: 0, crc32c: 0 }).collect();
        Manifest { files, ..manifest.clone() }.check().is_ok()
    };
    let (long, many) = ("x".repeat(256), Vec::from_iter((0..=FILES_MAX).map(|number| format!("{number:06}"))));
    let many = Vec::from_iter(many.iter().map(String::as_str));
    assert!(is_taken(&["A-1.sst", "b_2", &long[1..]]) && is_taken(&many[1..]));
    let rejected: [&[&str]; 8] =
        [&[""], &[&long], &[".."], &["a/b"], &["holdfast-manifest"], &["a", "a"], &["b", "a"], &many];
    for names in rejected {
        assert!(!is_taken(names), "{:?}", names.first());
    }
}
