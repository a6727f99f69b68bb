//! openraft's state machine over the ledger: apply, build a snapshot, install one.
//!
//! Entries come in order. Each is applied once, and its caller gets the result at once. An entry cannot be applied if
//! it cannot be decoded, breaks an invariant of the ledger or meets a failing disk. That is a fault of this node, and
//! stops it at that entry. The entry's changes are undone, so that the state remains consistent for reads.

use std::any::Any;
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use futures_util::{Stream, TryStreamExt};
use holdfast_ledger::command::Batch;
use holdfast_ledger::outcome::Applied;
use holdfast_ledger::planted::{Bug, at_work};
use holdfast_ledger::storage::codec::CodecError;
use holdfast_ledger::version::Versions;
use openraft::storage::{EntryResponder, RaftSnapshotBuilder, RaftStateMachine};
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::SnapshotOf;
use openraft::{EntryPayload, OptionalSend};
use openraft_rt::{WatchReceiver as _, WatchSender as _};
use tokio::sync::oneshot;

use super::database::storage;
use super::effort::{SHARED_BYTES_MAX, SHARED_ROWS_MAX};
use super::flush::{FlusherOp, QUEUE_OPS_MAX};
use super::{AppliedState, Shared, closed};
use crate::entry_timing::Stages;
use crate::failpoint::{Point, reach};
use crate::fault::StorageFault;
use crate::runtime::{self, WatchReceiver};
use crate::snapshot::SnapshotFiles;
use crate::types::{Entry, LogId, Payload, Response, SnapshotMeta, StoredMembership, TypeConfig};
use crate::witness::{self, Step};

type Snapshot = SnapshotOf<TypeConfig, SnapshotFiles>;

/// The work of an entry apart from its rows, as a number of rows.
const ENTRY_ROWS: usize = 16;

/// The state machine that openraft drives. Each state has one.
pub struct StateMachine {
    shared: Arc<Shared>,
    flushes: WatchReceiver<u64>,
    /// The times at which entries reach each stage, if they are recorded.
    stages: Option<Arc<Stages>>,
    checks_sequence: bool,
    /// Whether the last entry was long or read the disk. Then the next one probably does so too.
    was_heavy: bool,
    /// The rows of the entries since apply last gave way to other tasks.
    rows_in_turn: usize,
}

impl StateMachine {
    pub(super) fn new(shared: Arc<Shared>) -> StateMachine {
        let flushes = shared.flushes.subscribe();
        StateMachine { shared, flushes, stages: None, checks_sequence: false, was_heavy: false, rows_in_turn: 0 }
    }

    /// Returns the machine with a record of the times at which it applies entries.
    pub(crate) fn noting(self, stages: Arc<Stages>) -> StateMachine {
        StateMachine { stages: Some(stages), ..self }
    }

    /// Returns a machine that stops at an entry which does not follow the last applied one, and at a snapshot which is
    /// behind it. A node always checks; openraft's test suite applies entries with gaps.
    pub(crate) fn in_sequence(self) -> StateMachine {
        StateMachine { checks_sequence: true, ..self }
    }

    /// Returns the index of the entry that is to be applied next, if the sequence is checked.
    fn next_index(&self) -> Option<u64> {
        self.checks_sequence.then(|| self.shared.read(|held| held.last_applied.map_or(0, |id| id.index() + 1)))
    }

    /// Applies an entry, and records its time and duration.
    fn apply_timed(&mut self, entry: Entry) -> Result<Option<Applied>, StorageFault> {
        let index = entry.log_id.index();
        if let Some(next) = self.next_index().filter(|next| *next != index) {
            return Err(StorageFault::Replication(format!("entry {index} was to be applied in place of entry {next}")));
        }
        let begun = TypeConfig::now();
        if let Some(stages) = &self.stages {
            stages.applying(index);
        }
        let applied = self.apply_entry(entry)?;
        if let Some(stages) = &self.stages {
            stages.applied(index);
        }
        metrics::histogram!("holdfast_apply_seconds").record((TypeConfig::now() - begun).as_secs_f64());
        Ok(applied)
    }

    /// Requests a flush when there are enough changes in memory, and waits while they exceed their limit.
    async fn wait_for_room(&mut self) -> io::Result<()> {
        let bytes_max = self.shared.settings.overlay_bytes_max;
        let flush_bytes = self.shared.settings.flush_bytes.min(bytes_max / 2);
        loop {
            self.shared.fatal.check()?;
            let bytes = self.shared.read(|held| held.state.store().active_bytes());
            // A request that waits already is a flush, or begins with one.
            if bytes >= flush_bytes && self.shared.flusher.capacity() == QUEUE_OPS_MAX {
                let _ = self.shared.flusher.try_send(FlusherOp::Flush);
            }
            if bytes < bytes_max {
                return Ok(());
            }
            let fatal = self.shared.fatal.clone();
            tokio::select! {
                biased;
                fault = fatal.wait() => return Err(fault.into()),
                changed = self.flushes.changed() => changed.map_err(|_| closed())?,
            }
        }
    }

    fn apply_entry(&mut self, entry: Entry) -> Result<Option<Applied>, StorageFault> {
        witness::report(Step::Applying { entry: &entry });
        let log_id = entry.log_id;
        let applied = match entry.payload {
            EntryPayload::Blank => {
                self.shared.write(|held| held.last_applied = Some(log_id));
                None
            }
            EntryPayload::Membership(membership) => {
                reach(Point::BeforeMembershipApply);
                self.shared.write(|held| {
                    held.last_applied = Some(log_id);
                    held.membership = StoredMembership::new(Some(log_id), membership);
                });
                reach(Point::AfterMembershipApply);
                None
            }
            EntryPayload::Normal(Payload(payload)) => {
                let batch = decode_batch(self.shared.settings.versions, log_id.index(), &payload)?;
                let batch = if at_work(Bug::ExpireByLocalClock) { stamped_here(batch) } else { batch };
                reach(Point::BeforeApply);
                let applied = self.apply_commands(log_id, &batch, payload.len())?;
                reach(Point::AfterApply);
                Some(applied)
            }
        };
        self.shared.publish_applied(Some(log_id));
        if applied.is_some() {
            self.shared.read(|held| held.state.store().wake_watchers());
        }
        Ok(applied)
    }

    /// Applies a batch of so many `bytes`. It begins on the shared thread if it looks light and the lock is free.
    fn apply_commands(&mut self, log_id: LogId, batch: &Batch, bytes: usize) -> Result<Applied, StorageFault> {
        let apply = |held: &mut AppliedState, shares_thread: bool| {
            held.state.store_mut().effort.begin(shares_thread);
            let applied = apply_batch(&self.shared, held, log_id, batch);
            (applied, held.state.store_mut().effort.end())
        };
        let looks_light = !self.was_heavy && bytes <= SHARED_BYTES_MAX;
        let (applied, rows) = match looks_light.then(|| self.shared.held.try_write().ok()).flatten() {
            Some(mut held) => apply(&mut held, true),
            None => self.shared.write(|held| apply(held, false)),
        };
        self.was_heavy = rows.is_none();
        self.rows_in_turn += rows.unwrap_or_default() + batch.commands.len() + ENTRY_ROWS;
        applied
    }
}

/// Decodes the commands of the entry at `index`.
pub(super) fn decode_batch(known: Versions, index: u64, payload: &[u8]) -> Result<Batch, StorageFault> {
    known.read(payload).map_err(|error| match error {
        CodecError::Version { found } => StorageFault::Version { what: format!("entry {index}"), found, known },
        error => StorageFault::Undecodable { index, reason: error.to_string() },
    })
}

/// Returns the batch with this machine's time, for [`Bug::ExpireByLocalClock`].
fn stamped_here(batch: Batch) -> Batch {
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    Batch { time_ms: now.as_millis() as u64, ..batch }
}

/// Applies a batch, or leaves the rows as they were.
fn apply_batch(
    shared: &Shared,
    held: &mut AppliedState,
    log_id: LogId,
    batch: &Batch,
) -> Result<Applied, StorageFault> {
    let index = log_id.index();
    held.state.store_mut().begin_entry();
    let fault = match catch_unwind(AssertUnwindSafe(|| held.state.apply(index, batch))) {
        Ok(Ok(applied)) => match shared.accept_version(held.state.meta().version) {
            Ok(()) => {
                held.last_applied = Some(log_id);
                witness::report(Step::Applied { log_id, batch, applied: &applied, state: &held.state });
                return Ok(applied);
            }
            Err(fault) => fault,
        },
        Ok(Err(error)) => {
            StorageFault::Storage { doing: StorageFault::APPLYING, reason: format!("entry {index}: {error}") }
        }
        Err(panic) => StorageFault::Invariant { index, invariant: panic_message(&*panic) },
    };
    held.state.store_mut().roll_back();
    // If the disk fails here as well, the rows are still right. Only apply uses the cached copies, and it has
    // stopped.
    if let Err(error) = held.state.reload() {
        tracing::warn!(%error, "the state could not be read again after entry {index} was undone");
    }
    Err(fault)
}

pub(crate) fn panic_message(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<&str>().map(ToString::to_string);
    text.or_else(|| panic.downcast_ref::<String>().cloned()).unwrap_or_else(|| "a panic without a message".to_string())
}

impl RaftStateMachine<TypeConfig> for StateMachine {
    type SnapshotData = SnapshotFiles;
    type SnapshotBuilder = SnapshotBuilder;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        Ok(self.shared.read(|held| (held.last_applied, held.membership.clone())))
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + OptionalSend,
    {
        while let Some((entry, responder)) = entries.try_next().await? {
            self.wait_for_room().await?;
            #[cfg(madsim)]
            crate::apply_time::spend().await;
            let applied = self.apply_timed(entry).map_err(|fault| self.shared.fatal.latch(fault))?;
            if let Some(responder) = responder {
                responder.send(Response(applied));
            }
            // A node that catches up has many light entries ready.
            if self.rows_in_turn > SHARED_ROWS_MAX {
                self.rows_in_turn = 0;
                runtime::give_way().await;
            }
        }
        Ok(())
    }

    async fn try_create_snapshot_builder(&mut self, _force: bool) -> Option<SnapshotBuilder> {
        Some(self.get_snapshot_builder().await)
    }

    async fn get_snapshot_builder(&mut self) -> SnapshotBuilder {
        SnapshotBuilder { shared: self.shared.clone() }
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMeta, files: SnapshotFiles) -> io::Result<()> {
        self.shared.fatal.check()?;
        let end = meta.last_log_id.map_or(0, |id| id.index() + 1);
        if let Some(next) = self.next_index().filter(|next| end < *next) {
            let reason = format!("a snapshot of {end} entries was to replace a state of {next}");
            return Err(self.shared.fatal.latch(StorageFault::Replication(reason)).into());
        }
        let (snapshot_store, wanted) = (self.shared.snapshot_store.clone(), meta.last_log_id);
        let placed = runtime::blocking(move || {
            files.verify()?;
            let placed = snapshot_store.place(files)?;
            match placed.meta()?.last_log_id == wanted {
                true => Ok(placed),
                false => Err(io::Error::other("a newer snapshot than the one to install is here")),
            }
        });
        let files = placed.await.map_err(|error| self.shared.fatal.latch(storage("installing a snapshot")(error)))?;
        let (done, result) = oneshot::channel();
        self.shared.flusher.send(FlusherOp::Install { files, done }).await.map_err(|_| closed())?;
        result.await.map_err(|_| closed())?
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        self.shared.snapshot_store.current().map(as_snapshot).transpose()
    }
}

fn as_snapshot(files: SnapshotFiles) -> io::Result<Snapshot> {
    Ok(Snapshot { meta: files.meta()?, snapshot: files })
}

/// Builds one snapshot, while apply continues. It holds the position that is applied when the flusher handles the
/// request.
pub struct SnapshotBuilder {
    shared: Arc<Shared>,
}

impl RaftSnapshotBuilder<TypeConfig> for SnapshotBuilder {
    type SnapshotData = SnapshotFiles;

    /// Builds a snapshot and returns it. If a newer one was received meanwhile, that one stays the current one, but is
    /// not returned. This is because openraft purges the log up to the returned snapshot. A received one is not durable
    /// in the state before it is installed.
    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        let asked_at = at_work(Bug::OldSnapshotLabel).then(|| self.shared.read(AppliedState::mark));
        if asked_at.is_some() {
            TypeConfig::sleep(std::time::Duration::from_millis(20)).await;
        }
        let (done, result) = oneshot::channel();
        self.shared.flusher.send(FlusherOp::Checkpoint { done }).await.map_err(|_| closed())?;
        let (path, mark) = result.await.map_err(|_| closed())??;
        let snapshot_store = self.shared.snapshot_store.clone();
        let record = asked_at.as_ref().unwrap_or(&mark).record();
        let added = runtime::blocking(move || snapshot_store.add_checkpoint(&path, record)).await;
        let files = added.map_err(|error| self.shared.fatal.latch(storage("making a snapshot")(error)))?;
        self.shared.raise_durable_end(mark.last_applied);
        as_snapshot(files)
    }
}

#[cfg(test)]
mod tests {
    use futures_util::stream;
    use holdfast_ledger::command::{Actor, Command, Submitted};
    use holdfast_ledger::storage::codec;

    use super::*;
    use crate::disk::SimDisk;
    use crate::fault::Fatal;
    use crate::runtime::watch_channel;
    use crate::state::{self, LogLink, StateSettings};

    /// Returns a machine that has applied the entries 0 and 1.
    async fn in_sequence(synced_end: WatchReceiver<u64>) -> (StateMachine, state::StateHandle) {
        let link = LogLink::empty(synced_end, state::unbounded_durable_end());
        let opened = state::open(Arc::new(SimDisk::new(1)), StateSettings::default(), Fatal::default(), link);
        let (machine, handle) = opened.await.expect("opens");
        let mut machine = machine.in_sequence();
        machine.apply(stream::iter([0, 1].map(blank))).await.expect("applied");
        (machine, handle)
    }

    fn blank(index: u64) -> io::Result<EntryResponder<TypeConfig>> {
        Ok((Entry { log_id: LogId::new_term_index(1, index), payload: EntryPayload::Blank }, None))
    }

    #[tokio::test]
    async fn a_gap_or_a_repeated_entry_stops_the_node() {
        let (_synced, synced_end) = watch_channel(u64::MAX);
        for index in [1, 3] {
            let (mut machine, handle) = in_sequence(synced_end.clone()).await;
            assert!(machine.apply(stream::iter([blank(index)])).await.is_err());
            let reason = format!("entry {index} was to be applied in place of entry 2");
            assert_eq!(machine.shared.fatal.latched(), Some(StorageFault::Replication(reason)));
            assert_eq!(handle.applied_index(), 1);
        }
    }

    #[tokio::test]
    async fn a_snapshot_behind_the_state_stops_the_node() {
        let (_synced, synced_end) = watch_channel(u64::MAX);
        let (mut machine, handle) = in_sequence(synced_end).await;
        let late = machine.get_snapshot_builder().await.build_snapshot().await.expect("built");
        machine.apply(stream::iter([blank(2)])).await.expect("applied");
        assert!(machine.install_snapshot(&late.meta, late.snapshot).await.is_err());
        let reason = "a snapshot of 2 entries was to replace a state of 3".to_string();
        assert_eq!(machine.shared.fatal.latched(), Some(StorageFault::Replication(reason)));
        assert_eq!(handle.applied_index(), 2);
    }

    #[tokio::test]
    async fn many_changes_are_flushed_before_the_interval_is_over() {
        let (_synced, synced_end) = watch_channel(u64::MAX);
        let settings = StateSettings { flush_bytes: 2_000, flush_interval_ms: 3_600_000, ..StateSettings::default() };
        let disk = Arc::new(SimDisk::new(1));
        let opened =
            state::open(disk, settings, Fatal::default(), LogLink::empty(synced_end, state::unbounded_durable_end()));
        let (mut machine, _handle) = opened.await.expect("opens");
        let mut flushes = machine.shared.flushes.subscribe();
        let sign_up = |index: u64| {
            let email = format!("{index}@example.com");
            let command = Command::SignUp { email, password_hash: "$argon2id$x".into(), agent: String::new() };
            let commands = vec![Submitted { actor: Actor::Anonymous, idempotency: None, command }];
            let payload = Payload(codec::encode(&Batch { time_ms: 1_000, commands }));
            Ok((Entry { log_id: LogId::new_term_index(1, index), payload: EntryPayload::Normal(payload) }, None))
        };
        machine.apply(stream::iter((1..=20).map(sign_up))).await.expect("applied");
        flushes.changed().await.expect("the state is open");
        assert!(machine.shared.read(|held| held.flushed).is_some());
    }
}
