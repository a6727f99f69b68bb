//! The log's one writer: everything that changes the log goes through its queue, in order.
//!
//! It takes all waiting operations, writes them as one batch with one sync, and only then completes the callbacks, in
//! order. This gives group commit, and nothing is acknowledged before it is durable. After a failed write or sync the
//! fault is latched, and all later operations fail. A sync is never retried. Truncating and purging need the
//! chain's value at a stored entry, so they are written separately, between batches.
//!
//! The watermark follows the log's end once a second. Another thread writes it, so that appends do not wait for its two
//! syncs. The writer itself writes the watermark with a vote, before entries are truncated, and at the end. It first
//! waits for that thread, so that an old watermark never replaces a newer one.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bytes::Bytes;
use holdfast_ledger::planted::{Bug, at_work};
use openraft::storage::IOFlushed;
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;
use openraft_rt::WatchSender as _;
use tokio::sync::oneshot::error::TryRecvError;
use tokio::sync::{mpsc, oneshot};

use super::Shared;
use super::chain::{self, CHAIN_START, COMMITTED, ENTRIES, PURGED, Purged, RECORDS, VOTE};
use super::open::{fault, index_of};
use super::watermark::{OpenWatermark, Watermark};
use crate::caches;
use crate::engine::{Batch, Durability, Order, Purpose, TableChange};
use crate::failpoint::{Point, reach};
use crate::fault::StorageFault;
use crate::format::{self, LogIdRecord, VoteRecord};
use crate::types::{Entry, LogId, TypeConfig, Vote};
use crate::witness::{self, Step};

/// Capacity of the writer's queue, in operations. Callers wait while it is full.
pub const QUEUE_OPS_MAX: usize = 1_024;

/// Maximum number of operations in one batch.
const BATCH_OPS_MAX: usize = 256;

/// Number of entries that a truncation removes at once.
const TRUNCATE_ROWS: usize = 1_024;

/// Minimum interval between updates of the watermark as the log grows.
const WATERMARK_INTERVAL: Duration = Duration::from_secs(1);

/// Reports the result of an operation to its caller.
pub type Done = oneshot::Sender<io::Result<()>>;

/// A request to the writer.
pub enum Op {
    Append { entries: Vec<Entry>, flushed: IOFlushed<TypeConfig> },
    Vote { vote: Vote, done: Done },
    Truncate { end: u64, done: Done },
    Purge { log_id: LogId },
    Close { done: Done },
}

/// An operation, after the committed position at the time it was queued. Nobody relies on that position, because a lost
/// one is determined again. So it has no write of its own, and does not wake the writer.
pub type Queued = (Option<LogId>, Op);

/// A notification for a durable batch.
enum Callback {
    Flushed(IOFlushed<TypeConfig>),
    Done(Done),
}

impl Callback {
    fn complete(self, result: Result<(), StorageFault>) {
        let result = result.map_err(io::Error::from);
        match self {
            Callback::Flushed(flushed) => flushed.io_completed(result),
            // The caller may have been dropped meanwhile; then nobody waits.
            Callback::Done(done) => drop(done.send(result)),
        }
    }
}

/// Operations that are written together.
#[derive(Default)]
struct Gathered {
    batch: Batch,
    callbacks: Vec<Callback>,
    synced: bool,
    vote: Option<Vote>,
    /// The first entry of the batch.
    first: Option<u64>,
    /// One past the last entry of the batch.
    end: Option<u64>,
}

fn put(key: &'static [u8], row: Bytes) -> TableChange {
    TableChange::Put { table: RECORDS, key: Bytes::from_static(key), row }
}

pub struct Writer {
    shared: Arc<Shared>,
    /// The chain's value at the last entry given to the database.
    chain: u32,
    /// The committed position of the last operation, and the one that was last given to the database.
    committed: Option<LogId>,
    committed_written: Option<LogId>,
    watermark: Arc<Mutex<OpenWatermark>>,
    watermark_written: InstantOf<TypeConfig>,
    /// Closes when another thread has written the watermark.
    raising: Option<oneshot::Receiver<()>>,
}

impl Writer {
    pub fn new(shared: Arc<Shared>, chain: u32, watermark: OpenWatermark) -> Writer {
        let watermark = Arc::new(Mutex::new(watermark));
        let committed = shared.held().committed;
        let watermark_written = TypeConfig::now();
        Writer { shared, chain, committed, committed_written: committed, watermark, watermark_written, raising: None }
    }

    /// Runs until the writer is closed or all handles to the log are dropped.
    pub async fn run(mut self, mut queue: mpsc::Receiver<Queued>) {
        let mut ops = Vec::with_capacity(BATCH_OPS_MAX);
        while queue.recv_many(&mut ops, BATCH_OPS_MAX).await > 0 {
            let mut gathered = Gathered::default();
            for (committed, op) in ops.drain(..) {
                self.committed = committed;
                match op {
                    Op::Truncate { end, done } => {
                        self.write(std::mem::take(&mut gathered)).await;
                        self.finish_raising().await;
                        let result = self.attempt(|writer| writer.truncate(end));
                        Callback::Done(done).complete(result);
                    }
                    Op::Purge { log_id } => {
                        self.write(std::mem::take(&mut gathered)).await;
                        // No caller waits for this. A fault is latched, and the next caller gets it.
                        let _ = self.attempt(|writer| writer.purge(log_id));
                    }
                    Op::Close { done } => {
                        gathered.batch.extend(self.committed_change());
                        self.write(std::mem::take(&mut gathered)).await;
                        self.finish_raising().await;
                        let result = self.attempt(Writer::advance_watermark);
                        // The queue and the database are closed before the call returns.
                        drop((queue, self));
                        return Callback::Done(done).complete(result);
                    }
                    op => self.gather(op, &mut gathered),
                }
            }
            self.write(gathered).await;
            if TypeConfig::now() - self.watermark_written >= WATERMARK_INTERVAL && !self.is_raising() {
                self.begin_raising();
                self.shared.engine.report_caches();
                caches::report("log_entries", self.shared.held().recent.bytes());
            }
        }
        self.finish_raising().await;
    }

    /// Runs `step` unless a fault is latched, and latches a fault that it returns.
    fn attempt(&mut self, step: impl FnOnce(&mut Writer) -> Result<(), StorageFault>) -> Result<(), StorageFault> {
        if let Some(fault) = self.shared.fatal.latched() {
            return Err(fault);
        }
        let _watched = self.shared.watchdog.watch(Purpose::Log, "writing the log");
        step(self).map_err(|fault| self.shared.fatal.latch(fault))
    }

    fn gather(&mut self, op: Op, gathered: &mut Gathered) {
        match op {
            Op::Append { entries, flushed } => {
                for entry in &entries {
                    let (row, chain) = chain::link(self.chain, entry);
                    self.chain = chain;
                    let index = entry.log_id.index();
                    self.shared.stages.taken(index);
                    gathered.first.get_or_insert(index);
                    gathered.batch.push(TableChange::Put { table: ENTRIES, key: chain::entry_key(index), row });
                    gathered.end = Some(index + 1);
                }
                gathered.synced = true;
                gathered.callbacks.push(Callback::Flushed(flushed));
            }
            Op::Vote { vote, done } => {
                if !at_work(Bug::ForgetVote) {
                    gathered.batch.push(put(VOTE, format::encode(&VoteRecord::from(vote))));
                }
                gathered.vote = Some(vote);
                gathered.synced = true;
                if at_work(Bug::VoteBeforeSync) {
                    return Callback::Done(done).complete(Ok(()));
                }
                gathered.callbacks.push(Callback::Done(done));
            }
            Op::Truncate { .. } | Op::Purge { .. } | Op::Close { .. } => unreachable!("written by themselves"),
        }
    }

    /// Returns the change of the committed position since the last call, if there is one.
    fn committed_change(&mut self) -> Option<TableChange> {
        let is_new = std::mem::replace(&mut self.committed_written, self.committed) != self.committed;
        is_new.then(|| match self.committed {
            Some(committed) => put(COMMITTED, format::encode(&LogIdRecord::from(committed))),
            None => TableChange::Delete { table: RECORDS, key: Bytes::from_static(COMMITTED) },
        })
    }

    async fn write(&mut self, gathered: Gathered) {
        let Gathered { mut batch, callbacks, synced, vote, first, end } = gathered;
        if batch.is_empty() && callbacks.is_empty() {
            return;
        }
        batch.extend(self.committed_change());
        let synced = synced && !at_work(Bug::AcknowledgeBeforeSync);
        let durability = if synced { Durability::Synced } else { Durability::Unsynced };
        let _watched = self.shared.watchdog.watch(Purpose::Log, "writing the log");
        let delay = self.shared.engine.delay(durability);
        if !delay.is_zero() {
            TypeConfig::sleep(delay).await;
        }
        if vote.is_some() {
            self.finish_raising().await;
        }
        let result = self.attempt(|writer| {
            let begun = TypeConfig::now();
            reach(if vote.is_some() { Point::BeforeVoteSave } else { Point::BeforeLogWrite });
            writer.shared.engine.write(batch, durability).map_err(fault("writing the log"))?;
            reach(if vote.is_some() { Point::AfterVoteSave } else { Point::AfterSync });
            if synced {
                let took = TypeConfig::now() - begun;
                metrics::histogram!("holdfast_log_sync_seconds").record(took.as_secs_f64());
            }
            if let (Some(first), Some(end)) = (first, end) {
                writer.shared.stages.synced(first, end);
            }
            if let Some(end) = end {
                writer.shared.held().recent.written(end);
                writer.shared.raise_synced_end(end);
                witness::report(Step::Synced { end });
            }
            if let Some(vote) = vote {
                writer.shared.held().vote = Some(vote);
                writer.advance_watermark()?;
            }
            Ok(())
        });
        for callback in callbacks {
            callback.complete(result.clone());
        }
    }

    /// Removes the entries from `end` on.
    fn truncate(&mut self, end: u64) -> Result<(), StorageFault> {
        let watermark = self.watermark().get();
        self.watermark().set(Watermark { synced_end: end.min(watermark.synced_end), ..watermark })?;
        self.shared.lower_synced_end(end);
        let chain = match end.checked_sub(1) {
            Some(last) => self.chain_at(last)?,
            None => None,
        };
        self.chain = match chain {
            Some(chain) => chain,
            // There is no entry before `end`.
            None => self.base_chain(),
        };
        let mut batch = Batch::new();
        let mut from = chain::entry_key(end);
        loop {
            let rows = self.shared.engine.range(ENTRIES, &from, None, Order::Ascending, TRUNCATE_ROWS);
            let rows = rows.map_err(fault("reading the log"))?;
            let Some((last, _)) = rows.last() else { break };
            from = chain::entry_key(index_of(last)? + 1);
            batch.extend(rows.into_iter().map(|(key, _)| TableChange::Delete { table: ENTRIES, key }));
        }
        reach(Point::BeforeTruncate);
        self.shared.engine.write(batch, Durability::Synced).map_err(fault("truncating the log"))?;
        reach(Point::AfterTruncate);
        // Entries that were queued when the log was truncated have been written meanwhile, and are removed again.
        self.shared.held().recent.truncate(end);
        Ok(())
    }

    /// Returns the chain's value at a stored entry.
    fn chain_at(&self, index: u64) -> Result<Option<u32>, StorageFault> {
        let row = self.shared.engine.get(ENTRIES, &chain::entry_key(index)).map_err(fault("reading the log"))?;
        Ok(row.map(|row| chain::claimed(index, &row)).transpose()?)
    }

    /// Removes the entries up to `log_id`.
    fn purge(&mut self, log_id: LogId) -> Result<(), StorageFault> {
        let next = log_id.index() + 1;
        // If this write is lost, the entries are purged again.
        let mut durability = Durability::Unsynced;
        let purged = match self.chain_at(log_id.index())? {
            Some(chain) => Purged { log_id: log_id.into(), chain },
            // The log already begins after it.
            None if self.has_after(next)? => Purged { log_id: log_id.into(), chain: self.base_chain() },
            // A snapshot took the place of entries that were never here, so the log starts again after it. The
            // watermark moves there too, and must not be ahead of the kept log.
            None => {
                let purged = Purged::reset(log_id);
                self.chain = purged.chain;
                durability = Durability::Synced;
                purged
            }
        };
        let batch = vec![
            TableChange::DeleteRange { table: ENTRIES, from: chain::entry_key(0), to: chain::entry_key(next) },
            put(PURGED, format::encode(&purged)),
        ];
        reach(Point::BeforePurge);
        // Another thread may read the log's new first entry as soon as the one before it is gone, and then needs this.
        self.shared.held().purged = Some(purged);
        self.shared.engine.write(batch, durability).map_err(fault("purging the log"))?;
        reach(Point::AfterPurge);
        self.shared.raise_synced_end(next);
        Ok(())
    }

    /// Returns whether an entry with this index or a higher one is stored.
    fn has_after(&self, index: u64) -> Result<bool, StorageFault> {
        let rows = self.shared.engine.range(ENTRIES, &chain::entry_key(index), None, Order::Ascending, 1);
        Ok(!rows.map_err(fault("reading the log"))?.is_empty())
    }

    /// Returns the chain's value before the log's first entry.
    fn base_chain(&self) -> u32 {
        self.shared.held().purged.map_or(CHAIN_START, |purged| purged.chain)
    }

    fn watermark(&self) -> MutexGuard<'_, OpenWatermark> {
        self.watermark.lock().expect("nothing panics while it holds the watermark")
    }

    /// Returns the watermark of everything that is synced now.
    fn synced(&self) -> Watermark {
        let vote_term = self.shared.held().vote.map_or(0, |vote| vote.leader_id.term);
        Watermark { synced_end: *self.shared.synced_end.borrow_watched(), vote_term }
    }

    /// Raises the watermark to the end of the synced entries. Durable when this returns.
    fn advance_watermark(&mut self) -> Result<(), StorageFault> {
        self.watermark_written = TypeConfig::now();
        let synced = self.synced();
        self.watermark().set(synced)
    }

    /// Begins to raise the watermark on another thread. The simulator has no threads, and writes it at once.
    fn begin_raising(&mut self) {
        self.watermark_written = TypeConfig::now();
        let synced = self.synced();
        if synced == self.watermark().get() || self.shared.fatal.latched().is_some() {
            return;
        }
        let (watermark, fatal) = (self.watermark.clone(), self.shared.fatal.clone());
        let (done, raising) = oneshot::channel();
        let watched = self.shared.watchdog.watch(Purpose::Log, "writing the watermark");
        let raise = move || {
            let written = watermark.lock().expect("nothing panics while it holds the watermark").set(synced);
            if let Err(fault) = written {
                fatal.latch(fault);
            }
            drop((watched, done));
        };
        self.raising = Some(raising);
        #[cfg(madsim)]
        raise();
        #[cfg(not(madsim))]
        tokio::task::spawn_blocking(raise);
    }

    /// Returns whether another thread still writes the watermark.
    fn is_raising(&mut self) -> bool {
        let raising = self.raising.as_mut().map(oneshot::Receiver::try_recv);
        let is_raising = raising == Some(Err(TryRecvError::Empty));
        if !is_raising {
            self.raising = None;
        }
        is_raising
    }

    /// Waits until no other thread writes the watermark.
    async fn finish_raising(&mut self) {
        if let Some(raising) = self.raising.take() {
            // Nothing is sent. A fault is latched, and the next operation gets it.
            let _ = raising.await;
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::version::Versions;
    use openraft::EntryPayload;
    use openraft::storage::RaftLogStorage;

    use super::*;
    use crate::disk::{SharedDisk, SimDisk, Watchdog};
    use crate::fault::Fatal;
    use crate::log_store::LogStore;

    #[tokio::test]
    async fn the_watermark_follows_the_end_of_the_log() {
        let disk: SharedDisk = Arc::new(SimDisk::new(1));
        let opened = LogStore::open(
            disk.clone(),
            Fatal::default(),
            Watchdog::default(),
            Arc::default(),
            1_000,
            Versions::SHIPPED,
        );
        let mut log = opened.await.expect("opens");
        let id = |index| LogId::new_term_index(1, index);
        for index in 0..2u32 {
            TypeConfig::sleep(WATERMARK_INTERVAL * index).await;
            let entry = Entry { log_id: id(index.into()), payload: EntryPayload::Blank };
            let (done, flushed) = TypeConfig::oneshot();
            log.append(vec![entry], IOFlushed::signal(done)).await.expect("queued");
            flushed.await.expect("a response").expect("durable");
        }
        let is_at = |end| Watermark::read(&disk) == Ok(Some(Watermark { synced_end: end, vote_term: 0 }));
        for _ in 0..500 {
            if is_at(2) {
                break;
            }
            TypeConfig::sleep(Duration::from_millis(10)).await;
        }
        assert!(is_at(2), "the second entry came after the interval");
        log.truncate_after(Some(id(0))).await.expect("truncated");
        assert!(is_at(1), "lowered before the entries are gone");
    }
}
