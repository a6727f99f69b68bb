//! Sends a snapshot to a follower: its manifest, its files in chunks, and the request to install it.
//!
//! A few chunks are in flight at once, and the receiver writes them in the order of sending. Their size follows the
//! link's throughput, so that they never keep a slow connection's keep-alive waiting. After a failure the next attempt
//! resumes where the receiver is. Attempts that bring no progress are separated by a growing backoff.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use bytes::{BufMut, Bytes};
use openraft::errors::{StreamingError, Unreachable};
use openraft::raft::SnapshotResponse;
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;

use super::counting::{Promise, Uncounted};
use super::message::{BeginMessage, VoteOnly, method, rejecting_vote};
use super::{LinkError, Peer, pace};
use crate::format::{self, FormatError, VoteRecord};
use crate::session::{Call, Lane, Session};
use crate::snapshot::{Position, SnapshotFiles};
use crate::types::{NodeId, TypeConfig, Vote};

/// openraft's snapshot, over our files.
pub type Snapshot = openraft::alias::SnapshotOf<TypeConfig, SnapshotFiles>;

/// Maximum number of chunks in flight.
const CHUNKS_IN_FLIGHT_MAX: usize = 4;
/// Timeout for sending, writing and acknowledging a chunk. A lost one delays the receiver by this time.
const CHUNK_TIMEOUT: Duration = Duration::from_secs(10);
/// The backoff after the first failure, which doubles up to [`BACKOFF_ELECTIONS_MAX`] election timeouts.
const BACKOFF_FIRST: Duration = Duration::from_millis(100);
const BACKOFF_ELECTIONS_MAX: u32 = 10;

#[derive(Debug, thiserror::Error)]
enum TransferError {
    #[error(transparent)]
    Link(#[from] LinkError),
    #[error(transparent)]
    Uncounted(#[from] Uncounted),
    #[error("the response cannot be read: {0}")]
    Response(#[from] FormatError),
    #[error("the sender's snapshot is corrupt, and another one is made: {0}")]
    Corrupt(io::Error),
}

/// The failed attempts at sending a snapshot to one member.
#[derive(Debug, Clone, Default)]
pub struct TransferFailure {
    /// The term in which this node sent it.
    pub term: u64,
    pub attempts: u32,
    /// Why the last one failed.
    pub reason: String,
    /// The farthest position at which an attempt has resumed, and the number of attempts since.
    farthest: Position,
    without_progress: u32,
}

/// The members that a snapshot has failed to reach, until it has.
#[derive(Default)]
pub struct TransferFailures(Mutex<BTreeMap<NodeId, TransferFailure>>);

impl TransferFailures {
    pub fn all(&self) -> BTreeMap<NodeId, TransferFailure> {
        self.lock().clone()
    }

    /// Records the failure of an attempt that began at `from`, and returns the backoff before the next one.
    fn record(&self, to: NodeId, term: u64, from: Position, reason: String) -> Duration {
        let mut failures = self.lock();
        let failure = failures.entry(to).or_default();
        if failure.term != term {
            *failure = TransferFailure { term, ..TransferFailure::default() };
        }
        if from > failure.farthest {
            (failure.farthest, failure.without_progress) = (from, 0);
        }
        let backoff = BACKOFF_FIRST * 2_u32.pow(failure.without_progress.min(16));
        failure.without_progress = failure.without_progress.saturating_add(1);
        (failure.attempts, failure.reason) = (failure.attempts.saturating_add(1), reason);
        backoff
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<NodeId, TransferFailure>> {
        self.0.lock().expect("no holder of the failures panics")
    }
}

/// Sends a snapshot and waits until it is installed. A failure is returned after its backoff.
pub(super) async fn send(
    peer: &Peer,
    vote: Vote,
    snapshot: Snapshot,
) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
    let (links, to, term) = (&peer.links, peer.target, vote.leader_id.term);
    // A follower that is down shows as such, and gets its snapshot as soon as it is back.
    let session = links.session(to, &peer.record, Lane::Snapshot).await.map_err(|error| Unreachable::new(&error))?;
    let (from, in_flight, chunk_bytes) = (Position::default(), VecDeque::new(), pace::BYTES_FIRST);
    let mut transfer = Transfer { peer, session, files: snapshot.snapshot, from, in_flight, chunk_bytes };
    let error = match transfer.run(vote).await {
        Ok(higher) if higher.term != term => {
            return Ok(SnapshotResponse::new(rejecting_vote(links.member_id.node_id, higher.into())));
        }
        Ok(installed) => {
            let last = snapshot.meta.last_log_id;
            links.floors.acknowledged(to, last, last);
            links.floors.note_matched(to, term, last);
            if let Some(failure) = links.snapshot_failures.lock().remove(&to) {
                tracing::info!(node_id = to, failed_attempts = failure.attempts, "the snapshot has arrived");
            }
            return Ok(SnapshotResponse::new(installed.into()));
        }
        Err(error) => error,
    };
    if let TransferError::Corrupt(error) = &error {
        tracing::error!(%error, path = transfer.files.path(), "a snapshot is corrupt; building another");
        transfer.files.mark_corrupt();
        links.make_snapshot().await;
    }
    let backoff = links.snapshot_failures.record(to, term, transfer.from, error.to_string());
    let backoff = backoff.min(links.settings.election_max() * BACKOFF_ELECTIONS_MAX);
    drop(transfer);
    tracing::warn!(node_id = to, ?backoff, "a snapshot transfer has failed: {error}");
    TypeConfig::sleep(backoff).await;
    Err(Unreachable::new(&error).into())
}

/// One attempt.
struct Transfer<'a> {
    peer: &'a Peer,
    session: Session,
    files: SnapshotFiles,
    /// What the receiver had before this attempt.
    from: Position,
    /// The chunks in flight, with their size and the time of their sending.
    in_flight: VecDeque<(Call, usize, InstantOf<TypeConfig>)>,
    chunk_bytes: usize,
}

impl Transfer<'_> {
    /// Returns the receiver's vote once it has installed the snapshot.
    async fn run(&mut self, vote: Vote) -> Result<VoteRecord, TransferError> {
        let begin = format::encode(&BeginMessage { manifest: self.files.manifest().clone() });
        self.from = format::decode(&self.call(method::SNAPSHOT_RESUME, &begin, CHUNK_TIMEOUT).await?)?;
        for file in self.from.file..self.files.manifest().files.len() {
            self.send_file(file, if file == self.from.file { self.from.bytes } else { 0 }).await?;
        }
        self.wait_until_in_flight(0).await?;
        let end = format::encode(&VoteOnly { vote: vote.into() });
        let timeout = Duration::from_millis(self.peer.links.settings.snapshot_timeout_ms);
        let Peer { links, target, .. } = self.peer;
        // An installation reports no progress, and may take long.
        let installing = async {
            loop {
                links.pace.note_progress(*target);
                TypeConfig::sleep(links.settings.election_max()).await;
            }
        };
        let response = tokio::select! {
            biased;
            response = self.call(method::SNAPSHOT_END, &end, timeout) => response?,
            never = installing => never,
        };
        let installed = format::decode::<VoteOnly>(&response)?.vote;
        if installed.term == vote.leader_id.term {
            // A snapshot has only committed entries, but its acknowledgement also confirms the leadership.
            let promise = Promise::Follows { leader: vote, stored: None };
            links.count(*target, &self.session, promise, links.settings.append_timeout()).await?;
        }
        Ok(installed)
    }

    async fn call(&self, method: u8, body: &[u8], timeout: Duration) -> Result<Bytes, LinkError> {
        self.peer.links.within(&self.session, timeout, self.session.call(method, body)).await
    }

    /// Sends a file but for its first `skipped` bytes, which are only read for the checksum.
    async fn send_file(&mut self, file: usize, skipped: u64) -> Result<(), TransferError> {
        let record = self.files.manifest().files[file].clone();
        let (mut offset, mut crc) = (0, 0);
        while offset < record.bytes {
            let to_skip = skipped.saturating_sub(offset).min(pace::BYTES_MAX as u64) as usize;
            let wanted = if to_skip > 0 { to_skip } else { self.chunk_bytes };
            let chunk = self.files.read(file, offset, wanted).await.map_err(TransferError::Corrupt)?;
            if chunk.is_empty() {
                return Err(TransferError::Corrupt(io::ErrorKind::UnexpectedEof.into()));
            }
            offset += chunk.len() as u64;
            crc = crc32c::crc32c_append(crc, &chunk);
            if offset >= record.bytes && crc != record.crc32c {
                return Err(TransferError::Corrupt(io::Error::other("a file's checksum is wrong")));
            }
            if to_skip == 0 {
                self.send_chunk(file, &chunk).await?;
            }
        }
        Ok(())
    }

    async fn send_chunk(&mut self, file: usize, chunk: &[u8]) -> Result<(), LinkError> {
        let start = self.session.start(method::SNAPSHOT_CHUNK, chunk.len() + 4, |frame| {
            frame.put_u32_le(file as u32);
            frame.put_slice(chunk);
        });
        let call = self.peer.links.within(&self.session, CHUNK_TIMEOUT, start).await?;
        self.in_flight.push_back((call, chunk.len(), TypeConfig::now()));
        self.wait_until_in_flight(CHUNKS_IN_FLIGHT_MAX - 1).await
    }

    /// Waits for acknowledgements until at most `chunks` are in flight.
    async fn wait_until_in_flight(&mut self, chunks: usize) -> Result<(), LinkError> {
        while self.in_flight.len() > chunks
            && let Some((call, bytes, sent)) = self.in_flight.pop_front()
        {
            self.peer.links.within(&self.session, CHUNK_TIMEOUT, call).await?;
            self.peer.links.pace.note_progress(self.peer.target);
            self.chunk_bytes = pace::next_frame_bytes(self.chunk_bytes, bytes, TypeConfig::now() - sent, CHUNK_TIMEOUT);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_backoff_grows_until_there_is_progress() {
        let failures = TransferFailures::default();
        let backoff_ms = |term, bytes| failures.record(2, term, Position { file: 0, bytes }, "why".into()).as_millis();
        assert_eq!([0, 0, 0, 7, 7, 0].map(|bytes| backoff_ms(1, bytes)), [100, 200, 400, 100, 200, 400]);
        assert_eq!(failures.all()[&2].attempts, 6);
        assert_eq!(backoff_ms(2, 0), 100, "another leadership starts anew");
    }
}
