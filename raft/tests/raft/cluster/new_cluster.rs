//! A new cluster from the remains of another uses no log index and no node id again. Wherever its making is
//! interrupted, it does not serve before it is finished.

use std::error::Error;
use std::sync::Arc;

use bytes::Bytes;
use holdfast_ledger::command::Batch;
use holdfast_ledger::lineage::log_start;
use holdfast_raft::backup::Backup;
use holdfast_raft::clock::RuntimeClock;
use holdfast_raft::disk::{Disk, DiskCopy, SimDisk};
use holdfast_raft::fault::StorageFault;
use holdfast_raft::identity::{Identity, Unfinished};
use holdfast_raft::inspect::Inspection;
use holdfast_raft::new_cluster::{
    NewCluster, STATE_DIRECTORY, abandon_restore, begin_restore, from_state, raise_lineage,
};
use holdfast_raft::node::{Consistency, Node, Options, Start, StartError};
use holdfast_raft::recovery::{Remains, from_member, saved_log};
use holdfast_raft::snapshot::CHUNK_BYTES_MAX;
use holdfast_raft::transport::memory::MemoryNetwork;
use holdfast_raft::types::{Entry, Payload};
use openraft::EntryPayload;
use openraft::storage::RaftLogStorage;

use super::harness::{Cluster, Environment, has, put, quick, sign_up};
use crate::storage::drive;

type Made = Result<NewCluster, Box<dyn Error>>;

fn options(disk: &SimDisk, start: Start) -> Options {
    Options {
        disk: Arc::new(disk.clone()),
        transport: Arc::new(MemoryNetwork::default()),
        clock: Arc::new(RuntimeClock::starting_at(1_000)),
        peer_listen: "alone:4000".into(),
        peer_addr: None,
        http_addr: "alone:3000".into(),
        settings: quick(),
        storage: Default::default(),
        start,
    }
}

fn disk_with(files: &DiskCopy, seed: u64) -> SimDisk {
    let disk = SimDisk::new(seed);
    disk.restore(files);
    disk
}

/// Returns the disk of one of three members that was killed, and its backup. Both have Anna. Berta is in its log alone.
async fn killed_member() -> (SimDisk, Backup, Cluster) {
    let cluster = Cluster::of_three(Environment::simulated(), quick()).await;
    put(cluster.node(0), "anna").await;
    let backup = cluster.node(0).backup().await.unwrap();
    put(cluster.node(0), "berta").await;
    (disk_with(&cluster.disk(0).copy(), 0), backup, cluster)
}

/// Commits an entry that cannot be applied, and after it one that signs Clara up. Returns the index of the first.
async fn commit_failing_entry(disk: &SimDisk) -> u64 {
    let mut storage = drive::open(disk).await;
    let last = storage.log.get_log_state().await.unwrap().last_log_id.unwrap();
    let (term, index) = (**last.committed_leader_id(), last.index() + 1);
    let payload = EntryPayload::Normal(Payload(Bytes::from_static(b"\x01nonsense")));
    let later = drive::entry(term, index + 1, &Batch { time_ms: 1_000, commands: vec![sign_up("clara")] });
    drive::append(&mut storage, vec![Entry { log_id: drive::id(term, index), payload }, later]).await.unwrap();
    storage.log.save_committed(Some(drive::id(term, index + 1))).await.unwrap();
    drive::close(storage).await;
    index
}

async fn remains(disk: &SimDisk) -> Result<Remains, StorageFault> {
    let earlier = match Unfinished::read(disk) {
        Some(Unfinished::Recovery(earlier)) => Some(earlier),
        _ => None,
    };
    Ok(Remains::of(Inspection::open(drive::shared(disk)).await?, earlier).await)
}

async fn recover(disk: &SimDisk, end_before: Option<u64>) -> Made {
    let remains = remains(disk).await?;
    let founded = from_member(drive::shared(disk), &remains, remains.lineage + 1, end_before).await?;
    raise_lineage(options(disk, Start::Continue), &founded).await?;
    Ok(founded)
}

async fn restore(disk: &SimDisk, backup: &Backup) -> Made {
    begin_restore(disk)?;
    for (number, file) in backup.files().iter().enumerate() {
        disk.append(&format!("{STATE_DIRECTORY}/{}", file.name), &backup.read(number, 0, CHUNK_BYTES_MAX).await?)?;
    }
    disk.sync_dir(STATE_DIRECTORY)?;
    let founded = from_state(drive::shared(disk), 1, "alone:4000".into(), "alone:3000".into()).await?;
    raise_lineage(options(disk, Start::Continue), &founded).await?;
    Ok(founded)
}

/// Checks that a node serves under a new lineage, at that lineage's indexes, and has exactly these users.
async fn assert_continues(disk: &SimDisk, users: &[&str]) {
    let node = Node::start(options(disk, Start::Continue)).await.unwrap();
    let lineage = node.read(Consistency::Stale, |state| Ok(state.meta().lineage)).await.unwrap();
    let index = put(&node, "dora").await.index;
    assert!(lineage > 0 && (log_start(lineage, 0)..log_start(lineage + 1, 0)).contains(&index), "{lineage}, {index}");
    for name in ["anna", "berta", "clara"] {
        assert_eq!(has(&node, Consistency::Linearizable, name).await, Ok(users.contains(&name)), "{name}");
    }
    node.shutdown().await;
}

/// Interrupts `command` at each of its writes, by a kill and by a power loss. The directory must then be unchanged,
/// marked or finished. Runs the command again unless it is finished, and then calls `check`.
async fn interrupt_each_write(
    before: &SimDisk,
    command: impl AsyncFn(&SimDisk) -> Made,
    check: impl AsyncFn(&SimDisk),
) {
    let (files, identity) = (before.copy(), Identity::read(before).unwrap());
    for write in 0.. {
        // The seed decides whether the interrupted write has happened.
        for seed in write * 4..(write + 1) * 4 {
            let disk = disk_with(&files, seed);
            disk.fail_power_at(write);
            let is_done = command(&disk).await.is_ok();
            let disk = if seed % 2 == 0 { disk.process_killed() } else { disk.power_lost() };
            let is_finished = match Identity::read(&disk) {
                Ok(found) if found == identity => {
                    assert_eq!(write, 0, "the first write marks the directory");
                    false
                }
                Ok(_) => true,
                Err(_) => {
                    let started = Node::start(options(&disk, Start::Bootstrap)).await.err();
                    assert!(matches!(&started, Some(StartError::Disk(error)) if Unfinished::of(error).is_some()));
                    false
                }
            };
            assert!(is_finished || !is_done, "write {write}");
            if !is_finished {
                command(&disk).await.unwrap_or_else(|error| panic!("after write {write}: {error}"));
            }
            check(&disk).await;
            if is_done {
                return assert!(write > 20, "only {write} writes");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_restored_node_has_an_id_that_no_lost_node_had() {
    let (_, backup, _cluster) = killed_member().await;
    let restored = restore(&SimDisk::new(0), &backup).await.unwrap();
    assert!(restored.member_id.node_id >= log_start(1, 0), "an id is a log index");
}

#[tokio::test(start_paused = true)]
async fn an_interrupted_restore_does_not_serve_and_can_be_repeated() {
    let (_, backup, _cluster) = killed_member().await;
    let check = async |disk: &SimDisk| assert_continues(disk, &["anna"]).await;
    interrupt_each_write(&SimDisk::new(0), async |disk| restore(disk, &backup).await, check).await;
}

#[tokio::test(start_paused = true)]
async fn an_abandoned_restore_keeps_its_mark_until_all_its_files_are_gone() {
    let (_, backup, _cluster) = killed_member().await;
    let unfinished = SimDisk::new(0);
    restore(&unfinished, &backup).await.unwrap();
    Unfinished::Restore.mark(&unfinished).unwrap();
    for write in 0.. {
        let disk = disk_with(&unfinished.copy(), write);
        disk.fail_power_at(write);
        let is_done = abandon_restore(&disk).is_ok();
        let disk = disk.power_lost();
        assert!(disk.paths().is_empty() || !is_done && Unfinished::read(&disk).is_some(), "{:?}", disk.paths());
        if is_done {
            break;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_interrupted_recovery_does_not_serve_and_can_be_repeated() {
    let (member, ..) = killed_member().await;
    let end = remains(&member).await.unwrap().end;
    let command = async |disk: &SimDisk| {
        assert_eq!(remains(disk).await?.end, end, "other directories are compared with the former member");
        recover(disk, None).await
    };
    interrupt_each_write(&member, command, async |disk| assert_continues(disk, &["anna", "berta"]).await).await;
}

#[tokio::test(start_paused = true)]
async fn a_recovery_begins_at_a_snapshot_that_is_ahead_of_the_state() {
    let (member, ..) = killed_member().await;
    let mut storage = drive::open(&member).await;
    let (purged, _) = drive::snapshot(&mut storage).await.unwrap();
    storage.log.purge(purged).await.unwrap();
    drive::close(storage).await;
    member.lose(STATE_DIRECTORY);
    let check = async |disk: &SimDisk| assert_continues(disk, &["anna", "berta"]).await;
    interrupt_each_write(&member, async |disk| recover(disk, None).await, check).await;
}

#[tokio::test(start_paused = true)]
async fn a_failing_entry_is_named_and_nothing_changes_without_its_index() {
    let (member, ..) = killed_member().await;
    let index = commit_failing_entry(&member).await;
    let changes = member.changes();
    assert_eq!(remains(&member).await.unwrap().cut().map(|entry| entry.index), Some(index));
    for end_before in [None, Some(index - 1), Some(index + 1)] {
        let error = recover(&member, end_before).await.unwrap_err().to_string();
        assert!(error.contains(&format!("entry {index} ")), "{error}");
    }
    assert_eq!(member.changes(), changes);
    let started = Node::start(options(&member, Start::Continue)).await.err();
    assert!(matches!(&started, Some(StartError::Fault(fault)) if fault.is_of_an_entry()), "{started:?}");
}

#[tokio::test(start_paused = true)]
async fn an_interrupted_cut_saves_the_log_and_can_be_repeated() {
    let (member, ..) = killed_member().await;
    let index = commit_failing_entry(&member).await;
    let command = async |disk: &SimDisk| {
        let remains = remains(disk).await?;
        let cut = remains.cut().unwrap();
        assert!(cut.index == index && !remains.applies(cut), "{remains:?}");
        recover(disk, Some(index)).await
    };
    let check = async |disk: &SimDisk| {
        let (saved, prefix) = (SimDisk::new(0), format!("{}/", saved_log(index)));
        for path in disk.paths() {
            if let Some(name) = path.strip_prefix(&prefix) {
                saved.replace(name, &disk.read(&path).unwrap().unwrap()).unwrap();
            }
        }
        assert_eq!(Inspection::open(Arc::new(saved)).await.unwrap().bounds().last, Some(index + 1));
        assert_continues(disk, &["anna", "berta"]).await;
    };
    interrupt_each_write(&member, command, check).await;
}
