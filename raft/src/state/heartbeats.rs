//! Tests that apply never keeps the other tasks of its thread waiting, such as the one that sends heartbeats.
//!
//! The runtime has one thread. Each test halts apply, and lets it continue only once another task has run.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, mpsc};
use std::time::Duration;

use bytes::Bytes;
use futures_util::stream;
use holdfast_ledger::State;
use holdfast_ledger::command::{Actor, Batch, Command, Submitted};
use holdfast_ledger::limits::ENTRY_COMMANDS_MAX;
use holdfast_ledger::storage::codec;
use holdfast_ledger::storage::tables::Table;
use openraft::EntryPayload;
use openraft::storage::RaftStateMachine;
use tokio::runtime::{Builder, Handle, Runtime};
use tokio::task::JoinHandle;

use super::effort::SHARED_BYTES_MAX;
use super::{LogLink, StateHandle, StateMachine, StateSettings, StateStore};
use crate::disk::{Purpose, SimDisk};
use crate::engine::simulated::SimEngine;
use crate::engine::{self, Durability, Engine, EngineError, Order, TableChange, TableNumber};
use crate::fault::Fatal;
use crate::runtime::watch_channel;
use crate::types::{Entry, LogId, Payload};

/// Only a test that fails waits this long.
const TIMEOUT: Duration = Duration::from_secs(60);
/// Each sign-up looks its address up in this table.
const ADDRESSES: TableNumber = Table::UsersByEmail as TableNumber;
/// Sign-ups that fit into an entry of [`SHARED_BYTES_MAX`], and touch too many rows for the shared thread.
const MANY: usize = 900;

/// Blocks until a new task has run.
fn wait_for_heartbeat(runtime: &Handle) {
    let (beat, has_beaten) = mpsc::channel();
    runtime.spawn(async move { beat.send(()) });
    has_beaten.recv_timeout(TIMEOUT).expect("another task runs while apply is halted");
}

/// An engine that halts the last sign-up until a heartbeat.
#[derive(Debug)]
struct Halting {
    rows: SimEngine,
    has_addresses_in_memory: bool,
    lookups_left: AtomicUsize,
}

impl Engine for Halting {
    fn write(&self, batch: engine::Batch, durability: Durability) -> Result<(), EngineError> {
        self.rows.write(batch, durability)
    }

    fn get(&self, table: TableNumber, key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        if table == ADDRESSES && self.lookups_left.fetch_sub(1, Ordering::Relaxed) == 1 {
            wait_for_heartbeat(&Handle::current());
        }
        self.rows.get(table, key)
    }

    fn range(
        &self,
        table: TableNumber,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Vec<(Bytes, Bytes)>, EngineError> {
        self.rows.range(table, from, to, order, limit)
    }

    fn get_in_memory(&self, table: TableNumber, key: &[u8]) -> Option<Option<Bytes>> {
        (table != ADDRESSES || self.has_addresses_in_memory).then(|| self.get(table, key).expect("read"))
    }

    fn range_in_memory(
        &self,
        table: TableNumber,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Option<Vec<(Bytes, Bytes)>> {
        self.range(table, from, to, order, limit).ok()
    }

    fn sync(&self) -> Result<(), EngineError> {
        self.rows.sync()
    }

    fn checkpoint(&self, path: &str) -> Result<(), EngineError> {
        self.rows.checkpoint(path)
    }
}

/// Opens a state that is never flushed, on a runtime with one thread. Its engine halts the last of so many `sign_ups`.
fn open(sign_ups: usize, has_addresses_in_memory: bool) -> (Runtime, StateMachine, StateHandle, Arc<Halting>) {
    let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build().expect("a runtime");
    let settings = StateSettings {
        overlay_bytes_max: usize::MAX,
        flush_bytes: usize::MAX,
        flush_interval_ms: 3_600_000,
        ..StateSettings::default()
    };
    let link = LogLink::empty(watch_channel(u64::MAX).1, super::unbounded_durable_end());
    let opened = runtime.block_on(super::open(Arc::new(SimDisk::new(1)), settings, Fatal::default(), link));
    let (machine, handle) = opened.expect("opens");
    let rows = SimEngine::open(SimDisk::new(2), "state", Purpose::State).expect("opens");
    // The store looks only for keys before the table's last one.
    let last = TableChange::Put { table: ADDRESSES, key: Bytes::from_static(&[0xff; 64]), row: Bytes::new() };
    rows.write(vec![last], Durability::Unsynced).expect("written");
    let engine = Arc::new(Halting { rows, has_addresses_in_memory, lookups_left: sign_ups.into() });
    let state = State::open(StateStore::new(engine.clone(), 1 << 20)).expect("opens");
    handle.shared.write(|held| held.state = state);
    (runtime, machine, handle, engine)
}

/// Returns the payload of the entry at `index`.
fn sign_ups(index: usize, count: usize) -> Bytes {
    let sign_up = |number| {
        let email = format!("{index}.{number}@buyers.example.com");
        let command = Command::SignUp { email, password_hash: "$argon2id$x".into(), agent: String::new() };
        Submitted { actor: Actor::Anonymous, idempotency: None, command }
    };
    codec::encode(&Batch { time_ms: 1_000, commands: (0..count).map(sign_up).collect() })
}

fn spawn_apply(runtime: &Runtime, mut machine: StateMachine, payloads: Vec<Bytes>) -> JoinHandle<()> {
    let entries = payloads.into_iter().zip(1..).map(|(payload, index)| {
        Ok((Entry { log_id: LogId::new_term_index(1, index), payload: EntryPayload::Normal(Payload(payload)) }, None))
    });
    runtime.spawn(async move { machine.apply(stream::iter(entries)).await.expect("applied") })
}

/// Applies one entry, whose last sign-up waits for a heartbeat.
fn assert_heartbeat_during(count: usize, has_addresses_in_memory: bool) {
    let (runtime, machine, _handle, engine) = open(count, has_addresses_in_memory);
    runtime.block_on(spawn_apply(&runtime, machine, vec![sign_ups(1, count)])).expect("it ends");
    assert_eq!(engine.lookups_left.load(Ordering::Relaxed), 0, "the last sign-up was halted");
}

#[test]
fn a_hung_disk_delays_no_heartbeat() {
    assert_heartbeat_during(1, false);
}

#[test]
fn the_longest_entry_delays_no_heartbeat() {
    assert_heartbeat_during(ENTRY_COMMANDS_MAX, true);
}

#[test]
fn a_small_entry_with_many_rows_delays_no_heartbeat() {
    assert!(sign_ups(1, MANY).len() <= SHARED_BYTES_MAX);
    assert_heartbeat_during(MANY, true);
}

#[test]
fn a_slow_reader_delays_no_heartbeat() {
    let (runtime, machine, handle, _engine) = open(0, true);
    let applying = handle.with_state(|_| {
        let applying = spawn_apply(&runtime, machine, vec![sign_ups(1, 1)]);
        wait_for_heartbeat(runtime.handle());
        assert_eq!(handle.applied_index(), 0);
        applying
    });
    runtime.block_on(applying).expect("it ends");
    assert_eq!(handle.applied_index(), 1);
}

/// The heartbeat is due when the first entry has been applied.
#[test]
fn light_entries_keep_their_thread_but_give_way_to_a_heartbeat() {
    use openraft_rt::WatchReceiver as _;
    let (runtime, machine, handle, _engine) = open(0, true);
    let (ready, is_ready) = mpsc::channel();
    let heartbeat = runtime.spawn(async move {
        let mut applied = handle.applied();
        ready.send(()).expect("the test waits");
        applied.changed().await.expect("the state is open");
        handle.applied_index()
    });
    is_ready.recv().expect("it has begun");
    let applying = spawn_apply(&runtime, machine, (1..=MANY).map(|index| sign_ups(index, 1)).collect());
    let applied = runtime.block_on(heartbeat).expect("it ends");
    assert!((2..MANY as u64).contains(&applied), "it ran after {applied} entries");
    runtime.block_on(applying).expect("it ends");
}
