//! Applies archived entries to the state of a backup, before it becomes a node.
//!
//! A segment is checked before its first entry is applied: its checksum, its cluster, and its link to the last applied
//! entry. If it fails, an overlapping one may take its place. The state's hash is compared after its last entry,
//! even if the target is before that. Membership entries are skipped, because a restored cluster has its own members.

use std::time::Duration;

use bytes::Bytes;
use futures_util::future::{join, try_join_all};
use holdfast_ledger::planted::{Bug, at_work};
use holdfast_ledger::version::Versions;

use super::coverage::{self, Break, Reach, Until};
use super::segment::{self, FORMAT, Link, Segment, SegmentName, Unreadable};
use super::{ArchiveStore, Position};
use crate::backup::StateSummary;
use crate::disk::SharedDisk;
use crate::fault::StorageFault;
use crate::new_cluster::STATE_DIRECTORY;
use crate::runtime;
use crate::state::OfflineState;
use crate::storage::all_released;

/// The number of segments that are downloaded at once, while as many are applied.
const WINDOW_SEGMENTS: usize = 8;
/// Time limit for closing the database.
const RELEASE_WAIT: Duration = Duration::from_secs(10);

/// The state of a backup, open for a replay.
pub struct Replay {
    state: OfflineState,
    cluster_id: u128,
    /// The last applied entry; `None` while the state is that of the backup.
    link: Option<Link>,
    /// The last position at which the state's hash was compared, or that of the backup.
    verified: Position,
    segments: u64,
    /// The segment with the first entry beyond the target.
    unfinished: Option<(SegmentName, Segment)>,
}

/// The result of a replay.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Replayed {
    pub state: StateSummary,
    /// The last entry after which the state had the hash that the leader had recorded.
    pub verified_index: u64,
    pub segments: u64,
}

/// Why a replay failed. The state must then be discarded.
#[derive(Debug, thiserror::Error)]
pub enum ReplayError<E> {
    #[error("{0}")]
    Store(E),
    #[error(transparent)]
    Fault(#[from] StorageFault),
    /// Another replay can get as far as `reached`.
    #[error("{cause}")]
    Incomplete { reached: Position, cause: Break },
}

/// Why a replay leaves its path of segments.
enum Stop {
    /// The next entry is beyond the target.
    Arrived,
    /// The segment cannot be used. None of its entries was applied.
    Rejected(SegmentName, String),
    /// The segment's entries have led to a wrong state after this position.
    Diverged(Position, SegmentName, String),
    Fault(StorageFault),
}

type Window = Vec<(SegmentName, Option<Bytes>)>;

impl Replay {
    /// Opens the files of a backup of this cluster, which are in [`STATE_DIRECTORY`].
    pub async fn open(disk: SharedDisk, cluster_id: u128, known: Versions) -> Result<Replay, StorageFault> {
        let state = runtime::blocking(move || OfflineState::open(&disk, STATE_DIRECTORY, known)).await?;
        let verified = position(&state);
        Ok(Replay { state, cluster_id, link: None, verified, segments: 0, unfinished: None })
    }

    pub fn state(&self) -> StateSummary {
        StateSummary::of(self.state.state(), self.state.last_applied())
    }

    /// Applies the archived entries up to `until`, and closes the state.
    pub async fn run<S: ArchiveStore>(self, store: &S, until: Until) -> Result<Replayed, ReplayError<S::Error>> {
        let (replay, result) = self.apply_all(store, until).await;
        let Replay { verified, segments, .. } = replay;
        let replayed = Replayed { state: replay.state(), verified_index: verified.index, segments };
        let is_kept = result.is_ok();
        let released = replay.state.state().store().released();
        let finished = runtime::blocking(move || if is_kept { replay.finish() } else { Ok(None) }).await;
        all_released([released], RELEASE_WAIT).await;
        result?;
        match finished? {
            Some(cause) => Err(ReplayError::Incomplete { reached: verified, cause }),
            None => Ok(replayed),
        }
    }

    /// Stores the state. Returns a break if the rest of the last segment shows that the state is wrong. Blocks.
    fn finish(mut self) -> Result<Option<Break>, StorageFault> {
        self.state.sync()?;
        let index = position(&self.state).index;
        let is_unverified = index > self.verified.index;
        let Some((name, mut segment)) = self.unfinished.filter(|_| is_unverified) else { return Ok(None) };
        let Some(recorded) = segment.header.state else { return Ok(None) };
        segment.entries.retain(|entry| entry.log_id.index() > index);
        // An entry that cannot be applied may be the reason for the target.
        let Ok(found) = self.state.hash_after(&segment.entries) else { return Ok(None) };
        Ok(check_hash(found, recorded.hash).err().map(|reason| Break::Corrupt { segment: name, reason }))
    }

    async fn apply_all<S: ArchiveStore>(
        mut self,
        store: &S,
        until: Until,
    ) -> (Replay, Result<(), ReplayError<S::Error>>) {
        let listed = join(coverage::list_after(store, self.verified), store.newest_backup()).await;
        let (mut names, newest_backup) = match listed {
            (Ok(names), Ok(newest_backup)) => (names, newest_backup),
            (Err(error), _) | (_, Err(error)) => return (self, Err(ReplayError::Store(error))),
        };
        let mut rejected = None;
        let result = loop {
            let reached = position(&self.state);
            let mut path = coverage::path(&names, reached.index);
            if path.is_empty() && at_work(Bug::SkipSegment) {
                path.extend(names.iter().filter(|name| name.last > reached.index).min());
            }
            if path.is_empty() {
                let corrupt = rejected.filter(|(name, _): &(SegmentName, _)| name.last > reached.index);
                let cause = match corrupt {
                    Some((segment, reason)) if !until.is_reached(reached) => Some(Break::Corrupt { segment, reason }),
                    _ => Reach::of(&names, reached).break_before(until, newest_backup),
                };
                break cause.map_or(Ok(()), |cause| Err(ReplayError::Incomplete { reached, cause }));
            }
            let stop;
            (self, stop) = self.apply_path(store, &path, until).await;
            match stop {
                Ok(None) => {}
                Ok(Some(Stop::Arrived)) => break Ok(()),
                Ok(Some(Stop::Rejected(name, reason))) => {
                    names.retain(|other| *other != name);
                    // The one that would have led farthest is the one to repair.
                    rejected = rejected.max(Some((name, reason)));
                }
                Ok(Some(Stop::Diverged(reached, segment, reason))) => {
                    break Err(ReplayError::Incomplete { reached, cause: Break::Corrupt { segment, reason } });
                }
                Ok(Some(Stop::Fault(fault))) => break Err(fault.into()),
                Err(error) => break Err(ReplayError::Store(error)),
            }
        };
        (self, result)
    }

    /// Applies consecutive segments. Returns `None` if it has applied all of them.
    async fn apply_path<S: ArchiveStore>(
        mut self,
        store: &S,
        path: &[SegmentName],
        until: Until,
    ) -> (Replay, Result<Option<Stop>, S::Error>) {
        let mut downloaded = Window::new();
        for next in path.chunks(WINDOW_SEGMENTS).chain([&[][..]]) {
            let applying = runtime::blocking(move || {
                let stop = downloaded.into_iter().find_map(|(name, content)| self.apply(name, content, until).err());
                (self, stop)
            });
            let ((replay, stop), window) = join(applying, download(store, next)).await;
            self = replay;
            match (stop, window) {
                (Some(stop), _) => return (self, Ok(Some(stop))),
                (None, Err(error)) => return (self, Err(error)),
                (None, Ok(window)) => downloaded = window,
            }
        }
        (self, Ok(None))
    }

    /// Applies the entries of a segment that the state lacks. Blocks.
    fn apply(&mut self, name: SegmentName, content: Option<Bytes>, until: Until) -> Result<(), Stop> {
        let content = content.ok_or_else(|| Stop::Rejected(name, "it was removed during the replay".into()))?;
        let segment = Segment::decode(name, &content).map_err(|unreadable| match unreadable {
            Unreadable::Corrupt(reason) => Stop::Rejected(name, reason),
            Unreadable::Newer(found) => {
                let (what, known) = (format!("the format of segment {name}"), Versions { min: FORMAT, max: FORMAT });
                Stop::Fault(StorageFault::Version { what, found, known })
            }
        })?;
        let is_checked = !at_work(Bug::SkipSegment);
        if is_checked {
            self.check_link(&segment).map_err(|reason| Stop::Rejected(name, reason))?;
        }
        let start = position(&self.state).index;
        for entry in segment.entries.iter().filter(|entry| entry.log_id.index() > start) {
            let (before, index) = (position(&self.state), entry.log_id.index());
            if !until.includes(Position { index, time_ms: segment::time_after(before.time_ms, entry) }) {
                self.unfinished = Some((name, segment));
                return Err(Stop::Arrived);
            }
            self.segments += u64::from(before.index == start);
            self.state.apply(entry).map_err(|fault| match fault {
                StorageFault::Undecodable { .. } | StorageFault::Invariant { .. } => {
                    Stop::Diverged(before, name, fault.to_string())
                }
                fault => Stop::Fault(fault),
            })?;
        }
        self.link = Some(Link::to(segment.last()));
        let Some(recorded) = segment.header.state.filter(|_| is_checked) else { return Ok(()) };
        let found = self.state.state().state_hash();
        check_hash(found, recorded.hash).map_err(|reason| Stop::Diverged(self.verified, name, reason))?;
        self.verified = position(&self.state);
        Ok(())
    }

    /// Checks that a segment continues the last applied entry.
    fn check_link(&self, segment: &Segment) -> Result<(), String> {
        let (header, last) = (segment.header, self.state.last_applied());
        if (header.cluster_id, header.lineage) != (self.cluster_id, self.state.state().meta().lineage) {
            return Err(format!("it belongs to cluster {:032x}, lineage {}", header.cluster_id, header.lineage));
        }
        let overlapping = segment.entries.iter().find(|entry| entry.log_id.index() == last.index());
        let link = overlapping.map(Link::to).or(header.previous);
        // A backup knows only the term and the index of its last entry.
        match link.is_some_and(|link| link.id == last.into() && self.link.is_none_or(|own| own == link)) {
            true => Ok(()),
            false => Err(format!("it does not follow from log entry {}", last.index())),
        }
    }
}

fn check_hash(found: u128, recorded: u128) -> Result<(), String> {
    if found != recorded {
        return Err(format!("the state after it has the hash {found:032x}, and should have {recorded:032x}"));
    }
    Ok(())
}

fn position(state: &OfflineState) -> Position {
    Position { index: state.last_applied().index(), time_ms: state.state().meta().now_ms }
}

async fn download<S: ArchiveStore>(store: &S, names: &[SegmentName]) -> Result<Window, S::Error> {
    let contents = try_join_all(names.iter().map(|name| store.get(*name))).await?;
    Ok(names.iter().copied().zip(contents).collect())
}
