//! Opens a log: reads all of it, checks every link of its chain, and compares its end with the watermark.
//!
//! The log holds little more than the entries since the last snapshot. So reading it whole costs little, and finds
//! corruption before this node votes, not when a follower asks for the entry. The checks run on a read-only handle
//! first: opening for writing deletes everything after a corrupt record, which may be the only copy.
//!
//! Entries of a version that this build does not
//! know are not corruption. Nothing is changed then, and a build that knows the version continues with them.

use bytes::Bytes;
use holdfast_ledger::storage::codec;
use holdfast_ledger::version::Versions;
use openraft::EntryPayload;

use super::chain::{self, CHAIN_START, COMMITTED, ENTRIES, PURGED, Purged, RECORDS, VOTE};
use super::recent::Recent;
use super::watermark::{OpenWatermark, Watermark};
use crate::disk::{Purpose, SharedDisk};
use crate::engine::{Engine, EngineError, Order, SharedEngine};
use crate::fault::{Corruption, StorageFault};
use crate::format::{self, LogIdRecord, VoteRecord};
use crate::types::{Entry, LogId, Payload, Vote};
use crate::version;

pub const DIRECTORY: &str = "log";

/// Entries read at once while the log is checked.
const CHECK_ROWS: usize = 512;

/// An opened log.
pub struct OpenedLog {
    pub engine: SharedEngine,
    pub vote: Option<Vote>,
    pub committed: Option<LogId>,
    pub purged: Option<Purged>,
    /// The first entry; `None` in an empty log.
    pub first: Option<u64>,
    pub last: Option<LogId>,
    /// The chain's value at the last entry.
    pub chain: u32,
    pub recent: Recent,
}

impl OpenedLog {
    /// Returns one past the index of the last entry.
    pub fn end(&self) -> u64 {
        self.last.map_or(0, |last| last.index() + 1)
    }
}

/// Converts an engine's error into a fault of the node.
pub fn fault(doing: &'static str) -> impl Fn(EngineError) -> StorageFault {
    move |error| match error {
        EngineError::Io { doing: step, reason } => StorageFault::Storage { doing, reason: format!("{step}: {reason}") },
        EngineError::Corrupt(reason) => Corruption::Unreadable { what: doing.to_string(), reason }.into(),
    }
}

fn record<T: serde::de::DeserializeOwned>(engine: &dyn Engine, key: &[u8]) -> Result<Option<T>, StorageFault> {
    let row = engine.get(RECORDS, key).map_err(fault("reading the log's records"))?;
    let decoded = row.map(|row| format::decode(&row)).transpose();
    let what = || format!("the log's record {:?}", String::from_utf8_lossy(key));
    Ok(decoded.map_err(|error| Corruption::Unreadable { what: what(), reason: error.to_string() })?)
}

/// Opens and checks the log in `disk`, and brings its watermark up to its content. Fails if an entry has a version that
/// is not `known`. Changes nothing if a check fails. Blocks.
pub fn find(
    disk: &SharedDisk,
    recent_bytes_max: usize,
    known: Versions,
) -> Result<(OpenedLog, OpenWatermark), StorageFault> {
    drop(read(disk, 0, known)?);
    let engine = disk.open_engine(DIRECTORY, Purpose::Log).map_err(fault("opening the log"))?;
    let found = check(engine, Watermark::read(disk)?, recent_bytes_max, known)?;
    // Data that a killed process left in the system's cache counts as synced from here on.
    found.engine.sync().map_err(fault("syncing the log"))?;
    let watermark = Watermark { synced_end: found.end(), vote_term: found.vote.map_or(0, |vote| vote.leader_id.term) };
    Ok((found, OpenWatermark::open(&**disk, watermark)?))
}

/// Opens the log read-only, and makes the same checks. Blocks.
pub fn read(disk: &SharedDisk, recent_bytes_max: usize, known: Versions) -> Result<OpenedLog, StorageFault> {
    let watermark = Watermark::read(disk)?;
    let engine = disk.open_engine_read_only(DIRECTORY, Purpose::Log).map_err(fault("opening the log"))?;
    check(engine, watermark, recent_bytes_max, known)
}

fn check(
    engine: SharedEngine,
    watermark: Option<Watermark>,
    recent_bytes_max: usize,
    known: Versions,
) -> Result<OpenedLog, StorageFault> {
    let vote: Option<VoteRecord> = record(&*engine, VOTE)?;
    let committed: Option<LogIdRecord> = record(&*engine, COMMITTED)?;
    let purged: Option<Purged> = record(&*engine, PURGED)?;
    let mut found = OpenedLog {
        engine,
        vote: vote.map(Vote::from),
        committed: committed.map(LogId::from),
        purged,
        first: None,
        last: purged.map(|purged| purged.log_id.into()),
        chain: purged.map_or(CHAIN_START, |purged| purged.chain),
        recent: Recent::new(recent_bytes_max, 0),
    };
    check_entries(&mut found, known)?;
    if watermark.is_none() && (found.last.is_some() || found.vote.is_some()) {
        return Err(Corruption::WatermarkMissing.into());
    }
    check_watermark(&found, watermark.unwrap_or_default())?;
    Ok(found)
}

fn check_entries(found: &mut OpenedLog, known: Versions) -> Result<(), StorageFault> {
    let mut next = found.last.map(|last| last.index() + 1);
    loop {
        let from = chain::entry_key(next.unwrap_or(0));
        let rows = found.engine.range(ENTRIES, &from, None, Order::Ascending, CHECK_ROWS);
        let rows = rows.map_err(fault("reading the log"))?;
        if rows.is_empty() {
            return Ok(());
        }
        for (key, row) in rows {
            let index = index_of(&key)?;
            // The first entry of a log that was never purged may have any index. After it there is no gap.
            let expected = next.unwrap_or(index);
            if index != expected {
                return Err(Corruption::EntryMissing { index: expected }.into());
            }
            let (entry, chain) = chain::verify(found.chain, index, row)?;
            check_version(&entry, known)?;
            found.chain = chain;
            found.first = found.first.or(Some(index));
            found.last = Some(entry.log_id);
            found.recent.push(entry);
            found.recent.written(index + 1);
            next = Some(index + 1);
        }
    }
}

/// Rejects entries of an unknown version when the log is opened. The directory's version file normally does this first.
/// This check covers a missing or outdated file. Without it, a node that already serves and votes would fail when it
/// applies the entry.
fn check_version(entry: &Entry, known: Versions) -> Result<(), StorageFault> {
    let EntryPayload::Normal(Payload(batch)) = &entry.payload else { return Ok(()) };
    match codec::form(batch) {
        Ok(form) => version::check(&format!("entry {}", entry.log_id.index()), form, known),
        // This payload has no readable version, and cannot be applied either. Applying it reports that.
        Err(_) => Ok(()),
    }
}

fn check_watermark(found: &OpenedLog, recorded: Watermark) -> Result<(), Corruption> {
    let end = found.end();
    if end < recorded.synced_end {
        let (last, watermark) = (end.saturating_sub(1), recorded.synced_end - 1);
        return Err(Corruption::LogBelowWatermark { last, watermark });
    }
    let term = found.vote.map_or(0, |vote| vote.leader_id.term);
    if term < recorded.vote_term {
        return Err(Corruption::VoteBelowWatermark { term, watermark: recorded.vote_term });
    }
    Ok(())
}

/// Decodes the index from a key of the entries' table.
pub fn index_of(key: &Bytes) -> Result<u64, Corruption> {
    let key: [u8; 8] = key[..].try_into().map_err(|_| Corruption::Unreadable {
        what: "a key of the log".to_string(),
        reason: format!("it has {} bytes", key.len()),
    })?;
    Ok(u64::from_be_bytes(key))
}
