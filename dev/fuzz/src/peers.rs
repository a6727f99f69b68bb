//! What nodes send to each other and store: frames with their messages, and log entries with their commands.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;

use bytes::{BufMut, Bytes, BytesMut};
use holdfast_ledger::command::{Actor, Batch, Command, IdempotencyKey, Submitted};
use holdfast_ledger::storage::codec;
use holdfast_ledger::version::Versions;
use holdfast_raft::batch::{self, Group};
use holdfast_raft::format::{self, ENTRY_HEADER_BYTES, ENTRY_VERSION, LogIdRecord, MembershipRecord, VoteRecord};
use holdfast_raft::membership_plan::Change;
use holdfast_raft::message::{
    self, Addresses, BeginMessage, ManageMessage, ResponsesWithRows, TransferMessage, VoteMessage, method,
};
use holdfast_raft::session::wire::{self, Frame};
use holdfast_raft::session::{Hello, PeerFailure, SessionRefusal, Welcome};
use holdfast_raft::types::NodeRecord;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{BINARY, Outcome, Target, manifests, reason};

pub const PEER_FRAME: Target = Target { name: "peer-frame", seeds: frames, tokens: BINARY, run: read_frame };
pub const LOG_ENTRY: Target = Target { name: "log-entry", seeds: entries, tokens: BINARY, run: read_entry };

const CHECKSUM_BYTES: usize = 4;
/// The kinds in an entry's header.
const NORMAL: u8 = 1;
const MEMBERSHIP: u8 = 2;

/// Returns the value whose encoding is `start` and then only zeros, if there is one.
fn zeroed<T: DeserializeOwned>(start: &[u8]) -> Option<T> {
    let bytes = [start, &[0; 300]].concat();
    (start.len()..bytes.len()).find_map(|length| codec::decode(&bytes[..length]).ok())
}

/// Returns a command of every variant that can be all zeros, so that new ones are fuzzed too, and one with strings.
fn commands() -> Vec<Submitted> {
    let variants = (0..150_u32).filter_map(|variant| zeroed(&codec::encode(&variant)));
    let sign_up =
        Command::SignUp { email: "ann@example.com".into(), password_hash: "$argon2id$".into(), agent: "é".into() };
    let idempotency = Some(IdempotencyKey { key: "key".into(), request_hash: 7 });
    let others = variants.map(|command| Submitted { actor: Actor::System, idempotency: None, command });
    [Submitted { actor: Actor::Anonymous, idempotency, command: sign_up }].into_iter().chain(others).collect()
}

pub fn membership() -> MembershipRecord {
    let node = |id: u64| (id, NodeRecord { peer_addr: format!("node{id}:4000"), ..NodeRecord::default() });
    MembershipRecord {
        voters: vec![BTreeSet::from([1, 2]), BTreeSet::from([1, 3])],
        nodes: (1..=3).map(node).collect(),
    }
}

fn entries() -> Vec<Vec<u8>> {
    let entry = |kind: u8, payload: &[u8]| {
        [&[ENTRY_VERSION, kind][..], &3_u64.to_le_bytes(), &9_u64.to_le_bytes(), payload].concat()
    };
    let commands = commands();
    let batches = commands.chunks(3).map(|commands| {
        let payload = batch::payload(Versions::SHIPPED.max, 1_900_000_000_000, [Group::encode(commands)].iter());
        entry(NORMAL, &payload.0)
    });
    [entry(0, &[]), entry(MEMBERSHIP, &format::encode(&membership()))].into_iter().chain(batches).collect()
}

fn read_entry(input: &[u8]) -> Outcome {
    let entry = format::decode_entry(Bytes::copy_from_slice(input)).map_err(reason)?;
    let mut encoded = BytesMut::new();
    format::encode_entry(&entry, &mut encoded);
    assert!(
        format::decode_entry(encoded.freeze()).is_ok_and(|again| again == entry),
        "an entry is stored as it was read"
    );
    if input[1] != NORMAL {
        return Ok(());
    }
    let batch: Batch = Versions::SHIPPED.read(&input[ENTRY_HEADER_BYTES..]).map_err(reason)?;
    assert_eq!(codec::decode(&codec::encode(&batch)).as_ref(), Ok(&batch));
    let _ = batch.commands.first().map(|first| first.needs());
    Ok(())
}

/// Returns frames without their checksum.
fn frames() -> Vec<Vec<u8>> {
    let start = [codec::FORMAT_VERSION];
    let request = |method: u8, body: &[u8]| wire::request(7, method, body.len(), |frame| frame.put_slice(body));
    let entries = entries().into_iter().take(3).map(|entry| format::decode_entry(entry.into()).expect("an entry"));
    let (vote, previous) = (VoteRecord { term: 3, node: 1, committed: true }, LogIdRecord { term: 3, index: 8 });
    let mut append = BytesMut::new();
    message::put_append(&mut append, &vote.into(), Some(previous.into()), None, &entries.collect::<Vec<_>>());
    let groups: Vec<Group> = commands().chunks(2).take(3).map(Group::encode).collect();
    let hello = Hello { version: Versions::SHIPPED.max, ..zeroed(&start).expect("a greeting") };
    let change = ManageMessage::Change { change: Change::Replace { node_id: 2, by: 4 }, basis: Some(9) };
    let frames = [
        wire::hello(&hello),
        wire::welcome(&zeroed::<Welcome>(&start).expect("a welcome")),
        wire::refused(&SessionRefusal::Protocol("old".into())),
        wire::failure(7, &PeerFailure::Stopped("disk".into())),
        wire::response(7, &[1, 0]),
        wire::response(7, &format::encode(&zeroed::<ResponsesWithRows>(&start).expect("answers"))),
        request(method::APPEND, &append),
        request(method::VOTE, &format::encode(&zeroed::<VoteMessage>(&start).expect("a vote"))),
        request(method::TRANSFER_LEADER, &format::encode(&zeroed::<TransferMessage>(&start).expect("a transfer"))),
        request(method::PROPOSE_SHOWN, &batch::encode_groups(groups.iter())),
        request(method::MANAGE, &format::encode(&change)),
        request(method::ADDRESSES, &format::encode(&BTreeMap::from([(1_u64, "node1:4000")]))),
        request(method::SNAPSHOT_RESUME, &format::encode(&BeginMessage { manifest: manifests::snapshot() })),
    ];
    frames.iter().map(|frame| frame[CHECKSUM_BYTES..].to_vec()).collect()
}

/// Adds a valid checksum first: a checksum detects corruption, but not a faulty peer.
fn read_frame(input: &[u8]) -> Outcome {
    let frame = [&crc32c::crc32c(input).to_le_bytes(), input].concat();
    match wire::open(frame.into()).map_err(reason)? {
        Frame::Request { method, body, .. } => read_request(method, body),
        Frame::Response { body, .. } if message::decode_appended(body.clone()).is_ok() => Ok(()),
        Frame::Response { body, .. } => {
            format::decode::<ResponsesWithRows>(&body).and_then(ResponsesWithRows::read).map(drop).map_err(reason)
        }
        _ => Ok(()),
    }
}

fn read_request(method: u8, body: Bytes) -> Outcome {
    match method {
        method::APPEND => {
            let append = message::get_append(body).map_err(reason)?;
            let mut again = BytesMut::new();
            message::put_append(&mut again, &append.vote, append.prev_log_id, append.leader_commit, &append.entries);
            assert!(message::get_append(again.freeze()).is_ok_and(|again| again.entries == append.entries));
            Ok(())
        }
        method::PROPOSE_SHOWN => {
            let groups = batch::decode_groups(body, Versions::SHIPPED).map_err(reason)?;
            let payload = batch::payload(Versions::SHIPPED.max, 0, groups.iter());
            Versions::SHIPPED.read::<Batch>(&payload.0).expect("every node can decode what the leader has accepted");
            Ok(())
        }
        method::VOTE | method::PRE_VOTE => record::<VoteMessage>(&body),
        method::TRANSFER_LEADER => record::<TransferMessage>(&body),
        method::MANAGE => record::<ManageMessage>(&body),
        method::PLAN => record::<Option<Change>>(&body),
        method::ADDRESSES => record::<Addresses>(&body),
        method::SNAPSHOT_RESUME => {
            manifests::check_snapshot(&format::decode::<BeginMessage>(&body).map_err(reason)?.manifest)
        }
        _ => Err("another method".into()),
    }
}

fn record<T: Serialize + DeserializeOwned + PartialEq + Debug>(body: &[u8]) -> Outcome {
    let record: T = format::decode(body).map_err(reason)?;
    assert_eq!(format::decode(&format::encode(&record)).as_ref(), Ok(&record));
    Ok(())
}
