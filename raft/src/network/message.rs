//! The requests between peers, and their encoding.
//!
//! Appends and proposals are hot, and are encoded by hand around bytes that are already encoded. The others are
//! records. Numbers are little-endian. The frame around each message carries a checksum, so an unreadable message is
//! the peer's mistake, not the network's.

use std::collections::BTreeMap;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use holdfast_ledger::State;
use holdfast_ledger::planted::{Bug, at_work};
use holdfast_ledger::storage::store::Read;
use openraft::raft::{
    AppendEntriesRequest, AppendError, AppendResult, TransferLeaderRequest, VoteRequest, VoteResponse,
};
use serde::{Deserialize, Serialize};

use crate::format::{self, FormatError, LogIdRecord, VoteRecord};
use crate::membership_plan::Change;
use crate::response::{CommandResponse, JoinRequest, ManageError, Unavailable};
use crate::shown::{Shown, ShownRecord};
use crate::snapshot::Manifest;
use crate::types::{Entry, LogId, NodeId, TypeConfig, Vote};

/// The methods of a session. No number is used again: earlier releases had 7 and 9.
pub mod method {
    pub const APPEND: u8 = 1;
    pub const VOTE: u8 = 2;
    pub const PRE_VOTE: u8 = 3;
    pub const TRANSFER_LEADER: u8 = 4;
    pub const READ_INDEX: u8 = 5;
    pub const CLOCK: u8 = 6;
    pub const MANAGE: u8 = 8;
    pub const SNAPSHOT_CHUNK: u8 = 10;
    pub const SNAPSHOT_END: u8 = 11;
    pub const PROGRESS: u8 = 12;
    pub const PLAN: u8 = 13;
    pub const RAISE: u8 = 14;
    /// Proposes forwarded commands. The response contains the entity that each command left behind.
    pub const PROPOSE_SHOWN: u8 = 15;
    /// Exchanges the addresses of nodes that have moved.
    pub const ADDRESSES: u8 = 16;
    /// Begins a snapshot, or continues an interrupted transfer. The response is the position to send from.
    pub const SNAPSHOT_RESUME: u8 = 17;
    /// Returns the problems that the node knows of, and whether it could lead.
    pub const PROBLEMS: u8 = 18;
    /// Makes the node fail its readiness check before its removal. The response is its drain time in milliseconds.
    pub const DRAIN: u8 = 19;
    /// A piece of a long [`APPEND`]. The response to the last one is the append's, and the others are empty.
    pub const APPEND_PIECE: u8 = 20;
    /// Asks whether the cluster has moved the caller's member to another address.
    pub const LOCATE: u8 = 21;
    /// Passes the heartbeat of a process outside the cluster to the leader's roster.
    pub const ATTEND: u8 = 22;
    /// Asks how long ago each service has called the node.
    pub const SILENCES: u8 = 23;
    /// Like [`ATTEND`], for a process that can stand by.
    pub const ATTEND_STANDBY: u8 = 24;
    /// Asks whether a third member responds to the node.
    pub const REACHES: u8 = 25;
    /// Asks whether the node has a backup store.
    pub const HAS_BACKUP_STORE: u8 = 26;
    /// Asks which spares the node has tried.
    pub const TRIALS: u8 = 27;
}

/// Responses to forwarded groups, with the entity that each command left behind.
#[derive(Debug, Serialize, Deserialize)]
pub struct ResponsesWithRows {
    responses: Vec<Result<Vec<CommandResponse>, Unavailable>>,
    /// One for each command with a result, in their order. Empty from a node that no longer has a state.
    shown: Vec<Option<ShownRecord>>,
}

impl ResponsesWithRows {
    /// Adds to `responses` the entities that the commands left behind in `state`.
    pub fn new<S: Read>(
        responses: Vec<Result<Vec<CommandResponse>, Unavailable>>,
        state: Option<&State<S>>,
    ) -> ResponsesWithRows {
        let record = |state: &State<S>, response: &CommandResponse| {
            let reply = response.outcome.settled.as_ref().ok()?;
            // Without the rows, the other node waits for its own state.
            let shown = Shown::read(state, reply).ok()??;
            Some(ShownRecord::new(&shown, state.meta().version))
        };
        let decided = || responses.iter().flatten().flatten();
        let shown = state.map_or_else(Vec::new, |state| decided().map(|response| record(state, response)).collect());
        ResponsesWithRows { responses, shown }
    }

    /// Returns the responses, each with the entity that its command left behind.
    pub fn read(self) -> Result<Vec<Result<Vec<CommandResponse>, Unavailable>>, FormatError> {
        let ResponsesWithRows { mut responses, shown } = self;
        for (response, shown) in responses.iter_mut().flatten().flatten().zip(shown) {
            response.shown = shown.map(ShownRecord::read).transpose()?.flatten().map(Box::new);
        }
        Ok(responses)
    }
}

/// Addresses of nodes by id.
pub type Addresses = BTreeMap<NodeId, String>;

/// What a node knows of itself when it asks where the cluster has it.
#[derive(Debug, Serialize, Deserialize)]
pub struct LocateMessage {
    pub peer_addr: String,
    /// The log index of its newest membership.
    pub membership_index: u64,
}

/// The response to a [`LocateMessage`], if a later membership with another address is committed.
#[derive(Debug, Serialize, Deserialize)]
pub struct Relocation {
    pub peer_addr: String,
    /// Whether another process runs there as this member.
    pub is_taken: bool,
}

/// Why the body of a message cannot be decoded.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MessageError {
    #[error("the message ends early")]
    Short,
    #[error("{0} bytes are left over")]
    Leftover(usize),
    #[error("unknown tag {0}")]
    Tag(u8),
    #[error(transparent)]
    Format(#[from] FormatError),
}

impl From<bytes::TryGetError> for MessageError {
    fn from(_: bytes::TryGetError) -> MessageError {
        MessageError::Short
    }
}

/// Begins a snapshot.
#[derive(Serialize, Deserialize)]
pub struct BeginMessage {
    pub manifest: Manifest,
}

/// The leader's vote in a request to install, and the follower's in its response.
#[derive(Serialize, Deserialize)]
pub struct VoteOnly {
    pub vote: VoteRecord,
}

fn put_vote(out: &mut BytesMut, vote: &Vote) {
    let record = VoteRecord::from(*vote);
    out.put_u64_le(record.term);
    out.put_u64_le(record.node);
    out.put_u8(record.committed.into());
}

fn get_vote(from: &mut Bytes) -> Result<Vote, MessageError> {
    let (term, node) = (from.try_get_u64_le()?, from.try_get_u64_le()?);
    let committed = get_flag(from)?;
    Ok(VoteRecord { term, node, committed }.into())
}

fn put_log_id(out: &mut BytesMut, id: Option<LogId>) {
    let record = id.map(LogIdRecord::from);
    out.put_u8(record.is_some().into());
    if let Some(record) = record {
        out.put_u64_le(record.term);
        out.put_u64_le(record.index);
    }
}

fn get_log_id(from: &mut Bytes) -> Result<Option<LogId>, MessageError> {
    if !get_flag(from)? {
        return Ok(None);
    }
    let (term, index) = (from.try_get_u64_le()?, from.try_get_u64_le()?);
    Ok(Some(LogIdRecord { term, index }.into()))
}

fn get_flag(from: &mut Bytes) -> Result<bool, MessageError> {
    match from.try_get_u8()? {
        0 => Ok(false),
        1 => Ok(true),
        tag => Err(MessageError::Tag(tag)),
    }
}

/// Takes the next `length` bytes without copying them.
fn get_bytes(from: &mut Bytes, length: usize) -> Result<Bytes, MessageError> {
    if from.len() < length {
        return Err(MessageError::Short);
    }
    Ok(from.split_to(length))
}

fn nothing_left(from: &Bytes) -> Result<(), MessageError> {
    if from.is_empty() { Ok(()) } else { Err(MessageError::Leftover(from.len())) }
}

/// Estimates the number of bytes that [`put_append`] appends.
pub fn append_bytes(entries: &[Entry]) -> usize {
    64 + entries.iter().map(|entry| 4 + format::entry_bytes(entry)).sum::<usize>()
}

/// Encodes an append: vote, the position before its entries, the leader's commit, the entries.
pub fn put_append(out: &mut BytesMut, vote: &Vote, prev: Option<LogId>, commit: Option<LogId>, entries: &[Entry]) {
    put_vote(out, vote);
    put_log_id(out, prev);
    put_log_id(out, commit);
    out.put_u32_le(entries.len() as u32);
    for entry in entries {
        let at = out.len();
        out.put_u32_le(0);
        format::encode_entry(entry, out);
        let length = (out.len() - at - 4) as u32;
        out[at..at + 4].copy_from_slice(&length.to_le_bytes());
    }
}

/// The candidate in a vote that only carries a term. No member has this id.
pub(super) const NOBODY: NodeId = 0;

/// Returns the vote in a peer's rejection as the node `own` may adopt it.
///
/// A later vote for this node was given to a copy of it. With that vote committed, openraft would lead without an
/// election. With it uncommitted, openraft would keep the leadership or candidacy of its earlier term. So only the
/// term is passed on, which makes this node a follower.
pub(super) fn rejecting_vote(own: NodeId, vote: Vote) -> Vote {
    let is_own = vote.leader_id.voted_for == own && !at_work(Bug::AdoptCopysVote);
    if is_own { Vote::new(vote.leader_id.term, NOBODY) } else { vote }
}

/// Decodes the output of [`put_append`]. Payloads share the frame's bytes.
pub fn get_append(mut from: Bytes) -> Result<AppendEntriesRequest<TypeConfig>, MessageError> {
    let vote = get_vote(&mut from)?;
    let prev_log_id = get_log_id(&mut from)?;
    let leader_commit = get_log_id(&mut from)?;
    let count = from.try_get_u32_le()? as usize;
    // Each entry has at least its length and its header, so the count cannot make this node allocate more than was
    // sent.
    if count > from.len() / (4 + format::ENTRY_HEADER_BYTES) {
        return Err(MessageError::Short);
    }
    let mut entries = Vec::with_capacity(count);
    for _ in 0..count {
        let length = from.try_get_u32_le()? as usize;
        entries.push(format::decode_entry(get_bytes(&mut from, length)?)?);
    }
    nothing_left(&from)?;
    Ok(AppendEntriesRequest { vote, prev_log_id, entries, leader_commit })
}

/// The response to an append. A conflict has no hint, because release 0.7.0 could not read one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AppendReply {
    Success,
    PartialSuccess(Option<LogId>),
    Conflict,
    HigherVote(Vote),
}

impl From<AppendResult<TypeConfig>> for AppendReply {
    /// Converts the result of this node's Raft task, which takes an append whole or not at all.
    fn from(result: AppendResult<TypeConfig>) -> AppendReply {
        match result {
            Ok(_) => AppendReply::Success,
            Err(AppendError::Conflict { .. }) => AppendReply::Conflict,
            Err(AppendError::HigherVote(vote)) => AppendReply::HigherVote(vote),
        }
    }
}

const APPENDED: u8 = 0;
const APPENDED_PART: u8 = 1;
const CONFLICT: u8 = 2;
const HIGHER_VOTE: u8 = 3;

pub fn encode_appended(response: &AppendReply) -> Bytes {
    let mut out = BytesMut::with_capacity(18);
    match response {
        AppendReply::Success => out.put_u8(APPENDED),
        AppendReply::PartialSuccess(upto) => {
            out.put_u8(APPENDED_PART);
            put_log_id(&mut out, *upto);
        }
        AppendReply::Conflict => out.put_u8(CONFLICT),
        AppendReply::HigherVote(vote) => {
            out.put_u8(HIGHER_VOTE);
            put_vote(&mut out, vote);
        }
    }
    out.freeze()
}

pub fn decode_appended(mut from: Bytes) -> Result<AppendReply, MessageError> {
    let response = match from.try_get_u8()? {
        APPENDED => AppendReply::Success,
        APPENDED_PART => AppendReply::PartialSuccess(get_log_id(&mut from)?),
        CONFLICT => AppendReply::Conflict,
        HIGHER_VOTE => AppendReply::HigherVote(get_vote(&mut from)?),
        tag => return Err(MessageError::Tag(tag)),
    };
    nothing_left(&from)?;
    Ok(response)
}

/// Asks for a vote, or whether the peer would give one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct VoteMessage {
    pub vote: VoteRecord,
    last_log_id: Option<LogIdRecord>,
    /// The leader of the previous term has asked the candidate to campaign.
    pub leadership_transfer: bool,
}

impl From<&VoteRequest<TypeConfig>> for VoteMessage {
    fn from(request: &VoteRequest<TypeConfig>) -> VoteMessage {
        VoteMessage {
            vote: request.vote.into(),
            last_log_id: request.last_log_id.map(LogIdRecord::from),
            leadership_transfer: request.leadership_transfer_from.is_some(),
        }
    }
}

impl From<VoteMessage> for VoteRequest<TypeConfig> {
    fn from(message: VoteMessage) -> VoteRequest<TypeConfig> {
        VoteRequest::new(message.vote.into(), message.last_log_id.map(LogId::from))
    }
}

/// The response to a [`VoteMessage`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct VoteReply {
    pub vote: VoteRecord,
    pub granted: bool,
    pub last_log_id: Option<LogIdRecord>,
}

impl From<VoteResponse<TypeConfig>> for VoteReply {
    fn from(response: VoteResponse<TypeConfig>) -> VoteReply {
        VoteReply {
            vote: response.vote.into(),
            granted: response.vote_granted,
            last_log_id: response.last_log_id.map(LogIdRecord::from),
        }
    }
}

impl From<VoteReply> for VoteResponse<TypeConfig> {
    fn from(response: VoteReply) -> VoteResponse<TypeConfig> {
        VoteResponse::new(Vote::from(response.vote), response.last_log_id.map(LogId::from), response.granted)
    }
}

/// Hands leadership over.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct TransferMessage {
    pub from_leader: VoteRecord,
    to_node_id: NodeId,
    last_log_id: Option<LogIdRecord>,
}

impl From<&TransferLeaderRequest<TypeConfig>> for TransferMessage {
    fn from(request: &TransferLeaderRequest<TypeConfig>) -> TransferMessage {
        TransferMessage {
            from_leader: (*request.from_leader()).into(),
            to_node_id: *request.to_node_id(),
            last_log_id: request.last_log_id().copied().map(LogIdRecord::from),
        }
    }
}

impl From<TransferMessage> for TransferLeaderRequest<TypeConfig> {
    fn from(message: TransferMessage) -> TransferLeaderRequest<TypeConfig> {
        let last_log_id = message.last_log_id.map(LogId::from);
        TransferLeaderRequest::new(message.from_leader.into(), message.to_node_id, last_log_id)
    }
}

/// Why a node did not take over leadership, in its response to a [`TransferMessage`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum TransferRefusal {
    VoteChanged { expected: VoteRecord, actual: VoteRecord },
    LogNotFlushed { expected: Option<LogIdRecord>, actual: Option<LogIdRecord> },
}

/// Changes of the cluster. Any member takes the request, and the leader makes the change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ManageMessage {
    Admit(JoinRequest),
    /// `basis` is the log index of a membership. If it is given, the change is made only on that membership.
    Change {
        change: Change,
        basis: Option<u64>,
    },
}

/// The response to a [`ManageMessage`]: the admitted node's id, else 0.
pub type ManageResponse = Result<NodeId, ManageError>;

#[cfg(test)]
mod tests {
    use openraft::EntryPayload;

    use super::*;
    use crate::types::Payload;

    fn entry(index: u64, payload: &'static [u8]) -> Entry {
        Entry {
            log_id: LogId::new_term_index(3, index),
            payload: EntryPayload::Normal(Payload(Bytes::from_static(payload))),
        }
    }

    fn append() -> Bytes {
        let mut out = BytesMut::new();
        let prev = Some(LogId::new_term_index(2, 8));
        put_append(&mut out, &Vote::new_committed(3, 1), prev, None, &[entry(9, b"nine"), entry(10, b"")]);
        out.freeze()
    }

    #[test]
    fn an_append_survives_encoding() {
        let request = get_append(append()).expect("readable");
        assert_eq!(request.vote, Vote::new_committed(3, 1));
        assert_eq!(request.prev_log_id, Some(LogId::new_term_index(2, 8)));
        assert_eq!(request.leader_commit, None);
        assert_eq!(request.entries, vec![entry(9, b"nine"), entry(10, b"")]);
    }

    #[test]
    fn golden_bytes_of_a_heartbeat() {
        let mut out = BytesMut::new();
        put_append(&mut out, &Vote::new_committed(3, 1), None, Some(LogId::new_term_index(2, 8)), &[]);
        let golden = b"\x03\0\0\0\0\0\0\0\x01\0\0\0\0\0\0\0\x01\x00\x01\x02\0\0\0\0\0\0\0\x08\0\0\0\0\0\0\0\0\0\0\0";
        assert_eq!(&out[..], &golden[..]);
    }

    #[test]
    fn a_truncated_append_is_an_error() {
        let whole = append();
        for length in 0..whole.len() {
            assert!(get_append(whole.slice(..length)).is_err(), "cut at {length}");
        }
        let mut longer = BytesMut::from(&whole[..]);
        longer.put_u8(0);
        assert_eq!(get_append(longer.freeze()).unwrap_err(), MessageError::Leftover(1));
    }

    #[test]
    fn answers_to_appends_survive_encoding() {
        for response in [
            AppendReply::Success,
            AppendReply::PartialSuccess(Some(LogId::new_term_index(1, 2))),
            AppendReply::Conflict,
            AppendReply::HigherVote(Vote::new(5, 2)),
        ] {
            assert_eq!(decode_appended(encode_appended(&response)), Ok(response));
        }
        assert_eq!(decode_appended(Bytes::from_static(b"\x09")), Err(MessageError::Tag(9)));
    }
}
