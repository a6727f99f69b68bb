//! The log for openraft, on an engine: the vote, the entries, and the committed position.
//!
//! All changes go through one `writer`, which syncs once for all waiting operations. Reads come from the
//! `recent` entries in memory. Only older ones come from the database. They are then checked against the
//! `chain` that links every entry to the one before it. A `watermark` outside the database records
//! how far the log has come. So the loss of its end is noticed when the log is opened.
//!
//! openraft decides what to purge, up to a snapshot. The log only rejects a purge beyond the durable state.

use std::io;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};

use holdfast_ledger::version::Versions;
use openraft::storage::{IOFlushed, LogState, RaftLogStorage};
use openraft_rt::{OptionalSend, WatchSender as _};
use tokio::sync::{mpsc, oneshot};

use self::chain::Purged;
use self::open::OpenedLog;
use self::recent::Recent;
use self::watermark::{OpenWatermark, Watermark};
use self::writer::{Op, QUEUE_OPS_MAX, Queued, Writer};
use crate::disk::{Disk, SharedDisk, Watchdog};
use crate::engine::SharedEngine;
use crate::entry_timing::Stages;
use crate::fault::{Fatal, StorageFault};
use crate::runtime::{self, WatchReceiver, WatchSender, watch_channel};
use crate::types::{Entry, LogId, TypeConfig, Vote};
use crate::witness::{self, Step};

mod chain;
mod open;
mod reader;
mod recent;
mod watermark;
mod writer;

/// One past the last entry that is durable in the state. Shared with the state, which raises it.
pub type DurableEnd = Arc<AtomicU64>;

/// Returns the last entry and the vote that a node would find in its log after a power loss now.
pub fn durable_log(disk: &crate::disk::SimDisk) -> Result<(Option<LogId>, Option<Vote>), StorageFault> {
    let log = open::read(&(Arc::new(disk.synced_copy()) as SharedDisk), 0, crate::version::readable())?;
    Ok((log.last, log.vote))
}

/// The log's bounds and its recent entries.
#[derive(Debug)]
struct CachedLog {
    /// The last vote that is durable.
    vote: Option<Vote>,
    committed: Option<LogId>,
    purged: Option<Purged>,
    /// The last entry that openraft has purged. The database removes the entries later.
    purged_id: Option<LogId>,
    /// The first entry; `None` in an empty log.
    first: Option<u64>,
    last: Option<LogId>,
    recent: Recent,
}

impl CachedLog {
    fn has(&self, index: u64) -> bool {
        self.first.is_some_and(|first| index >= first) && self.last.is_some_and(|last| index <= last.index())
    }
}

struct Shared {
    engine: SharedEngine,
    fatal: Fatal,
    watchdog: Watchdog,
    durable_end: DurableEnd,
    /// All entries with a lower index are synced.
    synced_end: WatchSender<u64>,
    held: Mutex<CachedLog>,
    stages: Arc<Stages>,
}

impl Shared {
    fn held(&self) -> MutexGuard<'_, CachedLog> {
        self.held.lock().expect("nothing panics while it holds the log's bounds")
    }

    fn raise_synced_end(&self, end: u64) {
        self.synced_end.send_if_modified(|synced| std::mem::replace(synced, end.max(*synced)) < end);
    }

    fn lower_synced_end(&self, end: u64) {
        self.synced_end.send_if_modified(|synced| std::mem::replace(synced, end.min(*synced)) > end);
    }
}

/// A handle to the log. Clones share the same log, and serve as readers.
#[derive(Clone)]
pub struct LogStore {
    shared: Arc<Shared>,
    queue: mpsc::Sender<Queued>,
    synced_end: WatchReceiver<u64>,
}

impl LogStore {
    /// Opens the log in `disk`, checks it, and starts its writer. Keeps up to `recent_bytes_max` bytes of entries in
    /// memory.
    ///
    /// Fails at a fault of the disk, at [`Corruption`](crate::fault::Corruption), or at an entry of a version that is not
    /// `known`. After corruption this node must not vote.
    pub async fn open(
        disk: SharedDisk,
        fatal: Fatal,
        watchdog: Watchdog,
        durable_end: DurableEnd,
        recent_bytes_max: usize,
        known: Versions,
    ) -> Result<LogStore, StorageFault> {
        let (found, watermark) = runtime::blocking(move || open::find(&disk, recent_bytes_max, known)).await?;
        Ok(LogStore::begin_writing(found, watermark, fatal, watchdog, durable_end))
    }

    /// Starts the writer of an opened log.
    fn begin_writing(
        found: OpenedLog,
        watermark: OpenWatermark,
        fatal: Fatal,
        watchdog: Watchdog,
        durable_end: DurableEnd,
    ) -> LogStore {
        let chain = found.chain;
        let (log, ops) = LogStore::over(found, fatal, watchdog, durable_end);
        runtime::dedicated(log.shared.engine.blocks(), Writer::new(log.shared.clone(), chain, watermark).run(ops));
        log
    }

    /// Opens and checks the log in `disk` without changing a file. It has no writer, so every change fails.
    pub(crate) async fn open_read_only(
        disk: SharedDisk,
        recent_bytes_max: usize,
        known: Versions,
    ) -> Result<LogStore, StorageFault> {
        let found = runtime::blocking(move || open::read(&disk, recent_bytes_max, known)).await?;
        Ok(LogStore::over(found, Fatal::default(), Watchdog::default(), DurableEnd::default()).0)
    }

    /// Returns the handle to an opened log, and the queue for its writer.
    fn over(
        found: OpenedLog,
        fatal: Fatal,
        watchdog: Watchdog,
        durable_end: DurableEnd,
    ) -> (LogStore, mpsc::Receiver<Queued>) {
        let (synced_end, synced_end_seen) = watch_channel(found.end());
        let held = CachedLog {
            vote: found.vote,
            committed: found.committed,
            purged: found.purged,
            purged_id: found.purged.map(|purged| purged.log_id.into()),
            first: found.first,
            last: found.last,
            recent: found.recent,
        };
        let shared = Arc::new(Shared {
            engine: found.engine,
            fatal,
            watchdog,
            durable_end,
            synced_end,
            held: Mutex::new(held),
            stages: Arc::default(),
        });
        let (queue, ops) = mpsc::channel(QUEUE_OPS_MAX);
        (LogStore { shared, queue, synced_end: synced_end_seen }, ops)
    }

    /// Returns whether a log was ever begun in `disk`. The log's watermark is written before anything else of it.
    /// Blocks.
    pub fn was_opened(disk: &dyn Disk) -> io::Result<bool> {
        Ok(disk.read(watermark::FILE)?.is_some())
    }

    /// Begins a log in a directory that has none. Blocks.
    pub fn begin(disk: &dyn Disk) -> io::Result<()> {
        if !LogStore::was_opened(disk)? {
            Watermark::begin(disk)?;
        }
        Ok(())
    }

    /// Copies a log that is not open into the subdirectory `to`, which can then be inspected like a data directory. A
    /// complete earlier copy stays. Durable when this returns. Blocks.
    pub(crate) fn save_copy(disk: &dyn Disk, to: &str) -> io::Result<()> {
        // The watermark is written last.
        if disk.read(&format!("{to}/{}", watermark::FILE))?.is_some() {
            return Ok(());
        }
        let copy = format!("{to}/{}", open::DIRECTORY);
        disk.remove_dir(&copy)?;
        disk.copy_dir(open::DIRECTORY, &copy)?;
        disk.sync_dir(&copy)?;
        disk.sync_dir(to)?;
        Watermark::begin_in(disk, to)
    }

    /// Returns the last entry that was purged.
    pub fn purged_log_id(&self) -> Option<LogId> {
        self.shared.held().purged_id
    }

    /// Returns the last entry, which may have been purged.
    pub(crate) fn last_log_id(&self) -> Option<LogId> {
        self.shared.held().last
    }

    /// Records that this node has won with its stored vote, without waiting for the disk. If the record is lost, the node
    /// still votes for nobody else in that term, and it has no entries of the term, because those are written after it.
    ///
    /// openraft expects a saved vote to be on disk. This is safe only while an election is the one way to lead a term:
    /// a restarted node never resumes its term (`enable_leader_restore` is off), and no response gives openraft a
    /// committed vote for this node (`rejecting_vote`).
    pub(crate) async fn save_victory(&mut self, vote: Vote) -> io::Result<()> {
        let is_stored = |stored: Vote| stored.leader_id == vote.leader_id;
        if !self.vote().is_some_and(is_stored) {
            return self.save_vote(&vote).await;
        }
        self.shared.held().vote = Some(vote);
        // A fault is latched, and the first entry gets it.
        self.send(Op::Vote { vote, done: oneshot::channel().0 }).await
    }

    pub(crate) fn watchdog(&self) -> Watchdog {
        self.shared.watchdog.clone()
    }

    /// Returns a channel with the end of the synced entries: all with a lower index are synced. It goes back when
    /// entries are truncated.
    pub fn synced_end(&self) -> WatchReceiver<u64> {
        self.synced_end.clone()
    }

    /// Returns the stages that the newest entries have reached.
    pub(crate) fn stages(&self) -> Arc<Stages> {
        self.shared.stages.clone()
    }

    /// Writes the waiting operations and the watermark, and ends the writer. Every later change fails.
    pub async fn close(&self) -> io::Result<()> {
        self.submit(|done| Op::Close { done }).await
    }

    /// Returns a channel that closes when the log's database can be opened again; see
    /// [`Engine::released`](crate::engine::Engine::released).
    pub fn released(&self) -> Option<WatchReceiver<()>> {
        self.shared.engine.released()
    }

    /// Sends an operation to the writer; waits while its queue is full.
    async fn send(&self, op: Op) -> io::Result<()> {
        self.shared.fatal.check()?;
        let committed = self.shared.held().committed;
        self.queue.send((committed, op)).await.map_err(|_| closed())
    }

    /// Sends an operation and waits until it is done.
    async fn submit(&self, op: impl FnOnce(writer::Done) -> Op) -> io::Result<()> {
        let (done, result) = oneshot::channel();
        self.send(op(done)).await?;
        result.await.map_err(|_| closed())?
    }
}

fn closed() -> io::Error {
    io::Error::new(io::ErrorKind::BrokenPipe, "the log is closed")
}

impl RaftLogStorage<TypeConfig> for LogStore {
    type LogReader = LogStore;

    async fn get_log_state(&mut self) -> io::Result<LogState<TypeConfig>> {
        let held = self.shared.held();
        Ok(LogState { last_purged_log_id: held.purged_id, last_log_id: held.last })
    }

    async fn get_log_reader(&mut self) -> LogStore {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        let vote = *vote;
        self.submit(|done| Op::Vote { vote, done }).await
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        self.shared.held().committed = committed;
        self.shared.fatal.check()?;
        Ok(())
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        Ok(self.shared.held().committed)
    }

    async fn append<I>(&mut self, entries: I, flushed: IOFlushed<TypeConfig>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let entries: Vec<Entry> = entries.into_iter().collect();
        witness::report(Step::Appended { entries: &entries });
        {
            let mut held = self.shared.held();
            for entry in &entries {
                held.first = held.first.or(Some(entry.log_id.index()));
                held.last = Some(entry.log_id);
                held.recent.push(entry.clone());
            }
        }
        self.send(Op::Append { entries, flushed }).await
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        let end = last.map_or(0, |last| last.index() + 1);
        {
            let mut held = self.shared.held();
            if held.last <= last {
                return Ok(());
            }
            held.recent.truncate(end);
            held.first = held.first.filter(|first| *first < end);
            held.last = last.or(held.purged_id);
        }
        self.submit(|done| Op::Truncate { end, done }).await
    }

    async fn purge(&mut self, log_id: LogId) -> io::Result<()> {
        let durable_end = self.shared.durable_end.load(Ordering::Acquire);
        if log_id.index() >= durable_end {
            let reason =
                format!("entry {} is to be purged, but only entries before {durable_end} are durable", log_id.index());
            return Err(self.shared.fatal.latch(StorageFault::Storage { doing: "purging the log", reason }).into());
        }
        {
            let mut held = self.shared.held();
            held.recent.purge(log_id.index());
            held.purged_id = Some(log_id);
            held.last = held.last.max(Some(log_id));
            let next = log_id.index() + 1;
            held.first = held.first.map(|first| first.max(next));
            if !held.has(next) {
                held.first = None;
            }
        }
        self.send(Op::Purge { log_id }).await
    }
}
