//! The leader's task that uploads committed entries.
//!
//! It keeps nothing on disk. A new leader reads the newest segment, compares its last entry with its own log, and
//! continues after it.

use std::pin::pin;
use std::time::Duration;

use holdfast_ledger::command::{Batch, Command};
use holdfast_ledger::planted::{Bug, at_work};
use holdfast_ledger::query;
use openraft::EntryPayload;
use openraft::storage::RaftLogReader;
use openraft::type_config::TypeConfigExt;

use super::segment::{self, EndState, Header, Link, Segment};
use super::status::ArchiveStatus;
use super::{ArchiveStore, Position};
use crate::backup::StateSummary;
use crate::format::entry_bytes;
use crate::log_store::LogStore;
use crate::node::{Consistency, Core, Unavailable};
use crate::runtime;
use crate::types::{Entry, TypeConfig};

/// The interval at which a node checks whether it leads, and whether an upload is due.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// A segment takes no more entries once it has this many bytes. One read of the log may double that.
const SEGMENT_BYTES: usize = 4 << 20;
/// How many corrupt segments at the end of the archive a new leader replaces.
const CORRUPT_SEGMENTS_MAX: usize = 3;

/// Uploads the log of a node while it leads.
pub struct Archiver<S> {
    store: S,
    status: ArchiveStatus,
    /// `None` until the archive's end was found.
    tail: Option<Tail>,
    /// The last applied entry when nothing was left to upload.
    examined: u64,
}

/// The end of the archive.
#[derive(Clone, Copy)]
struct Tail {
    link: Link,
    time_ms: u64,
    /// The number of the last event, if it is known.
    event_seq: Option<u64>,
}

impl Tail {
    fn of(segment: &Segment) -> Tail {
        let Header { time_ms, state, .. } = segment.header;
        Tail { link: Link::to(segment.last()), time_ms, event_seq: state.map(|state| state.event_seq) }
    }

    fn position(&self) -> Position {
        Position { index: self.link.id.index, time_ms: self.time_ms }
    }
}

/// The error of an attempt is only shown to operators: the next attempt is the same whatever it was.
type Attempt<T> = Result<T, String>;

fn message(error: impl ToString) -> String {
    error.to_string()
}

impl<S: ArchiveStore> Archiver<S> {
    pub fn new(status: ArchiveStatus, store: S) -> Archiver<S> {
        Archiver { store, status, tail: None, examined: 0 }
    }

    /// Uploads new entries every `interval`, and a last time when the node stops leading or `stop` resolves.
    pub async fn run(mut self, interval: Duration, stop: impl Future<Output = ()> + Send) {
        let (mut stop, mut is_stopping, mut due_ms, mut has_failed) = (pin!(stop), false, 0, false);
        loop {
            let (leads, now_ms) = (self.core().leads(), self.status.now_ms());
            self.status.set_leading(leads);
            let is_due = match leads {
                true => is_stopping || now_ms >= due_ms || !has_failed && self.is_urgent(),
                false => self.tail.is_some(),
            };
            if is_due {
                due_ms = now_ms + interval.as_millis() as u64;
                let failure = self.upload_all().await.err();
                has_failed = failure.is_some();
                self.status.set_failure(failure);
            }
            if is_stopping {
                return;
            }
            if !leads {
                (self.tail, due_ms) = (None, 0);
            }
            let wait_ms = due_ms.checked_sub(self.status.now_ms()).filter(|_| leads);
            let wait = wait_ms.map_or(POLL_INTERVAL, Duration::from_millis);
            is_stopping = TypeConfig::timeout(wait.min(POLL_INTERVAL), &mut stop).await.is_ok();
        }
    }

    /// Returns the end of the store's history if this ledger has written it and has lost it since, as after a return to
    /// a snapshot of the disk. It cannot tell once its own log is purged beyond that end.
    pub async fn lost_history(&self) -> Result<Option<Position>, String> {
        let backup = self.store.newest_backup().await.map_err(message)?;
        let tail = self.newest_segment().await?.as_ref().map(Tail::of);
        let Some(end) = tail.map(|tail| tail.position()).into_iter().chain(backup).max_by_key(|end| end.index) else {
            return Ok(None);
        };
        // After this read, the node has applied all that its cluster had committed when the store was read.
        let keys = self.status.node().read(Consistency::Linearizable, query::node_keys).await.map_err(message)?;
        // A ledger that was founded after that end only has the id of an earlier one.
        if keys.iter().all(|(_, key)| key.registered_ms > end.time_ms) {
            return Ok(None);
        }
        let mut is_lost = self.applied().await?.index < end.index;
        if let Some(Tail { link, .. }) = tail {
            is_lost |= self.link_to(link.id.index).await?.is_some_and(|own| own != link);
        }
        Ok(is_lost.then_some(end))
    }

    fn core(&self) -> &Core {
        self.status.node().core()
    }

    /// Returns the number of entries that may wait. With twice as many, a snapshot would purge the oldest ones.
    fn waiting_max(&self) -> u64 {
        (self.core().settings.log_entries_kept / 2).max(1)
    }

    /// Returns whether the next attempt should not wait for the end of the interval.
    fn is_urgent(&self) -> bool {
        let applied = self.core().state().map_or(0, |state| state.applied_index());
        self.tail.is_none_or(|tail| applied.saturating_sub(tail.link.id.index) >= self.waiting_max())
    }

    /// Uploads everything that is applied now.
    async fn upload_all(&mut self) -> Attempt<()> {
        let mut tail = match self.tail {
            Some(tail) => tail,
            None => self.find_tail().await?,
        };
        self.tail = Some(tail);
        let (began_ms, applied) = (self.status.now_ms(), self.applied().await?);
        let end = match at_work(Bug::ArchiveUncommitted) {
            true => self.core().metrics().last_log_index.unwrap_or(0),
            false => applied.index,
        };
        while tail.link.id.index < end && self.examined != end {
            let entries = self.entries(tail.link.id.index + 1, end).await?;
            if entries.is_empty() {
                // They are purged. Another leader may have uploaded them, so the store decides how to go on.
                self.tail = None;
                return Ok(());
            }
            if self.is_idle(&tail, &entries, &applied) {
                break;
            }
            tail = self.upload(Some(tail), entries, &applied).await?;
            self.tail = Some(tail);
        }
        self.examined = end;
        self.status.set_complete(applied.index, began_ms);
        Ok(())
    }

    /// Returns whether the waiting entries only advance the time, as an idle leader's ticks do. They go with the next
    /// write.
    fn is_idle(&self, tail: &Tail, entries: &[Entry], applied: &StateSummary) -> bool {
        let is_tick = |batch: Batch| batch.commands.iter().all(|submitted| submitted.command == Command::Tick);
        let only_ticks = |entry: &Entry| match &entry.payload {
            EntryPayload::Normal(payload) => self.core().versions.read(&payload.0).is_ok_and(is_tick),
            EntryPayload::Blank | EntryPayload::Membership(_) => true,
        };
        let waiting = entries.len() as u64;
        tail.event_seq == Some(applied.event_seq)
            && tail.link.id.index + waiting == applied.index
            && waiting < self.waiting_max()
            && entries.iter().all(only_ticks)
    }

    /// Uploads one segment, which follows `tail` or begins the archive, and returns the new tail.
    async fn upload(&self, tail: Option<Tail>, entries: Vec<Entry>, applied: &StateSummary) -> Attempt<Tail> {
        let is_applied = entries.last().is_some_and(|last| last.log_id.index() == applied.index);
        let header = Header {
            cluster_id: self.core().links.member_id.cluster_id,
            lineage: applied.lineage,
            previous: tail.map(|tail| tail.link),
            time_ms: tail.map_or(applied.now_ms, |tail| entries.iter().fold(tail.time_ms, segment::time_after)),
            state: is_applied.then_some(EndState { hash: applied.state_hash, event_seq: applied.event_seq }),
        };
        let segment = Segment { header, entries };
        let (tail, (name, content)) = runtime::blocking(move || (Tail::of(&segment), segment.encode())).await;
        let bytes = content.len() as u64;
        if !at_work(Bug::ArchiveNothing) {
            self.store.put(name, content).await.map_err(message)?;
        }
        metrics::counter!("holdfast_archive_segments_total").increment(1);
        metrics::counter!("holdfast_archive_bytes_total").increment(bytes);
        self.status.set_stored(tail.position());
        Ok(tail)
    }

    /// Returns the end of the archive if this log continues it, and otherwise begins the archive again.
    async fn find_tail(&mut self) -> Attempt<Tail> {
        self.examined = 0;
        if let Some(tail) = self.newest_segment().await?.as_ref().map(Tail::of)
            && self.link_to(tail.link.id.index).await? == Some(tail.link)
        {
            self.status.set_stored(tail.position());
            self.status.review(&self.store).await.map_err(message)?;
            return Ok(tail);
        }
        let applied = self.applied().await?;
        let entries = self.entries(applied.index, applied.index).await?;
        if entries.is_empty() {
            return Err("the log is being purged".into());
        }
        let tail = self.upload(None, entries, &applied).await?;
        tracing::info!(index = applied.index, "the log archive begins here, and needs a backup");
        self.status.set_gap(tail.position());
        Ok(tail)
    }

    /// Returns the newest intact segment that this log may continue.
    async fn newest_segment(&self) -> Attempt<Option<Segment>> {
        let oldest = self.log()?.purged_log_id().map_or(0, |purged| purged.index() + 1);
        // A store may hold days of segments. The newest one is usually after the newest backup.
        let backup = self.store.newest_backup().await.map_err(message)?.map_or(0, |backup| backup.index);
        let mut names = self.store.list(backup.max(oldest)).await.map_err(message)?;
        if names.is_empty() && backup > oldest {
            names = self.store.list(oldest).await.map_err(message)?;
        }
        names.sort_unstable();
        for name in names.into_iter().rev().take(1 + CORRUPT_SEGMENTS_MAX) {
            let content = self.store.get(name).await.map_err(message)?.unwrap_or_default();
            match runtime::blocking(move || Segment::decode(name, &content)).await {
                Ok(segment) => return Ok(Some(segment)),
                Err(reason) => tracing::warn!(segment = %name, ?reason, "a segment of the log archive cannot be read"),
            }
        }
        Ok(None)
    }

    /// Returns a link to the log's entry at `index`. A leader's log has every committed entry that is not purged.
    async fn link_to(&self, index: u64) -> Attempt<Option<Link>> {
        Ok(self.entries(index, index).await?.first().map(Link::to))
    }

    /// Returns the applied state. Its last entry is in the log, so all earlier ones there are committed. That does not
    /// hold while a snapshot replaces the log of a deposed leader.
    async fn applied(&self) -> Attempt<StateSummary> {
        let state = self.core().state().map_err(message)?;
        let applied = state.with_applied(|state, last| last.map(|last| (last, StateSummary::of(state, last))));
        let (last, summary) = applied.ok_or("nothing is applied yet")?;
        match self.entries(last.index(), last.index()).await?.first() {
            Some(entry) if entry.log_id == last => Ok(summary),
            _ => Err("the log does not have the last applied entry".into()),
        }
    }

    /// Returns the entries from `first` to `last`, or as many as fit into a segment. Returns none if `first` is purged.
    async fn entries(&self, first: u64, last: u64) -> Attempt<Vec<Entry>> {
        let (mut log, mut entries, mut bytes) = (self.log()?, Vec::new(), 0);
        loop {
            let next = first + entries.len() as u64;
            if next > last || bytes >= SEGMENT_BYTES {
                return Ok(entries);
            }
            let read = log.limited_get_log_entries(next, last + 1).await.map_err(message)?;
            if read.first().is_none_or(|entry| entry.log_id.index() != next) {
                return Ok(entries);
            }
            bytes += read.iter().map(entry_bytes).sum::<usize>();
            entries.extend(read);
        }
    }

    /// Returns the log. It must not be held while the store is called, because it keeps the database open.
    fn log(&self) -> Attempt<LogStore> {
        let closing = self.core().closing.lock().expect("no holder of this panics");
        closing.as_ref().map(|closing| closing.log()).ok_or_else(|| message(Unavailable::Stopping))
    }
}
