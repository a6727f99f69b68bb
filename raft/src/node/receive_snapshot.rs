//! The receiving side of a snapshot. It writes the files in the order of their chunks, and then replaces the state.
//!
//! The partial snapshot belongs to the node, not to a session, so that another session can resume it.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::{Buf, Bytes};
use openraft::errors::RaftError;
use openraft::raft::AppendEntriesRequest;
use tokio::sync::Mutex;

use super::core::Core;
use super::validate;
use crate::format::{self, LogIdRecord};
use crate::network::message::{BeginMessage, VoteOnly};
use crate::network::snapshot::Snapshot;
use crate::session::{PeerFailure, PeerResponse};
use crate::snapshot::{SnapshotReceiver, megabytes};
use crate::types::{LogId, NodeId, TypeConfig, Vote};

/// The snapshot that a node is receiving. The lock is fair, so chunks are written in the order of their arrival.
#[derive(Clone, Default)]
pub struct PartialSnapshot(Arc<Mutex<Option<Transfer>>>);

struct Transfer {
    receiver: SnapshotReceiver,
    /// The session that last began or resumed it. Chunks of earlier sessions are rejected.
    owner: Arc<Incoming>,
    /// Time of the last chunk by the monotonic clock, in milliseconds.
    written_ms: u64,
}

impl PartialSnapshot {
    /// Gives up a transfer that nobody has continued since `before_ms`. Its files go when the shelf is next tidied.
    pub fn expire(&self, before_ms: u64) {
        if let Ok(mut slot) = self.0.try_lock() {
            slot.take_if(|transfer| transfer.written_ms < before_ms);
        }
    }
}

/// One session's part in receiving snapshots.
pub struct Incoming {
    peer: NodeId,
    /// Whether the session has begun a transfer that has neither ended nor failed.
    is_sending: AtomicBool,
}

fn malformed(error: impl std::fmt::Display) -> PeerFailure {
    PeerFailure::Malformed(error.to_string())
}

fn nothing_begun() -> PeerFailure {
    PeerFailure::Other("the snapshot cannot be received: nothing was begun, or it has failed".into())
}

impl Incoming {
    pub fn new(peer: NodeId) -> Arc<Incoming> {
        Arc::new(Incoming { peer, is_sending: AtomicBool::new(false) })
    }

    /// Logs a transfer that ends with its session.
    pub fn session_ended(&self) {
        if self.is_sending.load(Ordering::Relaxed) {
            tracing::warn!(from = self.peer, "the connection broke during a snapshot transfer");
        }
    }

    fn failed(&self, error: impl std::fmt::Display) -> PeerFailure {
        self.is_sending.store(false, Ordering::Relaxed);
        tracing::warn!(from = self.peer, "the snapshot cannot be received: {error}");
        PeerFailure::Other(format!("the snapshot cannot be received: {error}"))
    }

    /// Begins a transfer, or continues an interrupted one of the same snapshot. Responds with the position to send from.
    pub async fn begin(self: Arc<Self>, core: Arc<Core>, body: Bytes) -> PeerResponse {
        let BeginMessage { manifest } = format::decode(&body).map_err(malformed)?;
        let mut slot = core.partial_snapshot.0.lock().await;
        let kept = slot.take().map(|transfer| transfer.receiver);
        let kept = kept.filter(|receiver| *receiver.manifest() == manifest);
        let receiver = match kept {
            Some(receiver) => receiver,
            None => {
                let state = core.state().map_err(|error| self.failed(error))?;
                state.receive_snapshot(manifest).await.map_err(|error| self.failed(error))?
            }
        };
        let (position, size) = (receiver.position(), megabytes(receiver.manifest().bytes()));
        let transfer = slot.insert(Transfer { receiver, owner: self.clone(), written_ms: core.guard.monotonic_ms() });
        transfer.receiver.check_room().await.map_err(|error| self.failed(error))?;
        self.is_sending.store(true, Ordering::Relaxed);
        let received = megabytes(transfer.receiver.received_bytes());
        tracing::info!(from = self.peer, "receiving a snapshot of {size}, of which {received} are here");
        Ok(format::encode(&position))
    }

    pub async fn chunk(self: Arc<Self>, core: Arc<Core>, mut body: Bytes) -> PeerResponse {
        let mut slot = core.partial_snapshot.0.clone().lock_owned().await;
        let file = body.try_get_u32_le().map_err(malformed)?;
        let now_ms = core.guard.monotonic_ms();
        // The write is a task of its own, so that the end of the session cannot leave it half done.
        let written = tokio::spawn(async move {
            let mut transfer = slot.take_if(|it| Arc::ptr_eq(&it.owner, &self)).ok_or_else(nothing_begun)?;
            transfer.receiver.write(file as usize, body).await.map_err(|error| self.failed(error))?;
            *slot = Some(Transfer { written_ms: now_ms, ..transfer });
            Ok(Bytes::new())
        });
        written.await.unwrap_or_else(|_| Err(nothing_begun()))
    }

    pub async fn end(self: Arc<Self>, core: Arc<Core>, body: Bytes) -> PeerResponse {
        let transfer = core.partial_snapshot.0.lock().await.take_if(|it| Arc::ptr_eq(&it.owner, &self));
        let receiver = transfer.ok_or_else(nothing_begun)?.receiver;
        let end: VoteOnly = format::decode(&body).map_err(malformed)?;
        let files = receiver.finish().await.map_err(|error| self.failed(error))?;
        let meta = files.meta().map_err(|error| self.failed(error))?;
        let last = meta.last_log_id;
        let checked = validate::snapshot(&core.context(self.peer), end.vote, last);
        core.stop_if_diverged(self.peer, checked).map_err(|error| self.failed(error))?;
        if let Some(last) = last {
            truncate_conflict(&core, end.vote.into(), last).await.map_err(|error| self.failed(error))?;
        }
        let installed = core.raft.install_full_snapshot(end.vote.into(), Snapshot { meta, snapshot: files }).await;
        let installed = installed.map_err(|error| self.failed(error))?;
        // The leader takes the response as an acknowledgement of everything in the snapshot. But if the same entries
        // have arrived meanwhile, openraft responds at once, synced or not.
        if let Some(last) = last
            && installed.vote.leader_id.term == end.vote.term
        {
            core.synced(last.index()).await.map_err(|error| self.failed(error))?;
        }
        self.is_sending.store(false, Ordering::Relaxed);
        Ok(format::encode(&VoteOnly { vote: installed.vote.into() }))
    }
}

/// Truncates the log where it certainly conflicts with a snapshot that ends at `last`, by empty appends of its sender.
///
/// With another entry at that index, openraft would drop all entries that it does not know as committed. A power loss
/// would then lose acknowledged ones, such as a move. With entries of a later term before that index, it would drop none,
/// and take the log for newer than the snapshot.
async fn truncate_conflict(core: &Core, vote: Vote, last: LogId) -> Result<(), RaftError<TypeConfig>> {
    let empty = |prev| AppendEntriesRequest { vote, prev_log_id: Some(prev), entries: Vec::new(), leader_commit: None };
    // This also stores the sender's vote, so no earlier leader can replace the entries that are found below.
    core.raft.append_entries(empty(last)).await.map(drop)?;
    let LogIdRecord { term, index } = last.into();
    let first_later = core.raft.with_raft_state(move |state| {
        let uncommitted = state.local_committed().map_or(0, |committed| committed.index() + 1)..index;
        uncommitted.map_while(|index| state.log_ids.get(index)).find(|own| *own > last)
    });
    let Some(own) = first_later.await? else { return Ok(()) };
    core.raft.append_entries(empty(LogId::new_term_index(term, own.index()))).await.map(drop)
}
