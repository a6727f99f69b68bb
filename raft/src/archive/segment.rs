//! The format of a segment, and its name.
//!
//! A segment is one byte for its format and a [`Record`]. Its name has everything that is needed to plan a restore or a
//! prune from a listing alone.

use std::fmt;

use bytes::{Bytes, BytesMut};
use holdfast_ledger::limits::TIME_MS_MAX;
use holdfast_ledger::storage::codec;
use openraft::EntryPayload;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::Position;
use crate::format::{self, LogIdRecord};
use crate::proposer::batch;
use crate::types::Entry;

/// The format that this build writes and reads.
pub(super) const FORMAT: u8 = 1;

/// The first half of a SHA-256.
type Checksum = [u8; 16];

fn checksum(bytes: &[u8]) -> Checksum {
    Sha256::digest(bytes)[..size_of::<Checksum>()].try_into().expect("a SHA-256 is longer")
}

/// The name of a segment. Names are ordered by their last entry, also as strings.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SegmentName {
    pub last: u64,
    pub first: u64,
    /// Ledger time after the last entry, in milliseconds since the Unix epoch.
    pub time_ms: u64,
    checksum: Checksum,
}

impl SegmentName {
    /// Parses a name; `None` if it is not that of a segment.
    pub fn parse(text: &str) -> Option<SegmentName> {
        let [last, first, time_ms, checksum] = text.split('-').collect::<Vec<_>>()[..] else { return None };
        let name = SegmentName {
            last: u64::from_str_radix(last, 16).ok()?,
            first: u64::from_str_radix(first, 16).ok()?,
            time_ms: time_ms.parse().ok()?,
            checksum: u128::from_str_radix(checksum, 16).ok()?.to_be_bytes(),
        };
        (name.first <= name.last && name.last < u64::MAX && name.to_string() == text).then_some(name)
    }

    /// Returns a string that precedes exactly the names of the segments that end at `index` or later.
    pub fn lower_bound(index: u64) -> String {
        format!("{index:012x}")
    }

    pub fn end(&self) -> Position {
        Position { index: self.last, time_ms: self.time_ms }
    }
}

impl fmt::Display for SegmentName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let SegmentName { last, first, time_ms, checksum } = self;
        write!(f, "{last:012x}-{first:012x}-{time_ms}-{:032x}", u128::from_be_bytes(*checksum))
    }
}

/// Identifies an entry by its content, which includes the time at which its leader proposed it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Link {
    pub id: LogIdRecord,
    checksum: Checksum,
}

impl Link {
    pub fn to(entry: &Entry) -> Link {
        Link { id: entry.log_id.into(), checksum: checksum(&encoded(entry)) }
    }
}

/// The state after the last entry of a segment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct EndState {
    pub hash: u128,
    /// The number of the last event.
    pub event_seq: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Header {
    pub cluster_id: u128,
    pub lineage: u16,
    /// The entry before the first one. `None` where the archive begins, or begins again after a gap.
    pub previous: Option<Link>,
    /// Ledger time after the last entry, in milliseconds since the Unix epoch.
    pub time_ms: u64,
    /// `None` if the segment was cut for its size, because a node knows only the hash of its current state. The next
    /// hash covers these entries too.
    pub state: Option<EndState>,
}

#[derive(Serialize, Deserialize)]
struct Record {
    header: Header,
    entries: Vec<Bytes>,
}

/// Consecutive committed entries, at least one.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Segment {
    pub header: Header,
    pub entries: Vec<Entry>,
}

/// Why the content of a segment cannot be used.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Unreadable {
    Corrupt(String),
    /// It is intact, and has this format.
    Newer(u8),
}

impl Segment {
    pub fn last(&self) -> &Entry {
        self.entries.last().expect("a segment has an entry")
    }

    pub fn encode(&self) -> (SegmentName, Bytes) {
        let mut content = vec![FORMAT];
        let record = Record { header: self.header, entries: self.entries.iter().map(encoded).collect() };
        codec::encode_into(&mut content, &record);
        let (first, last) = (self.entries[0].log_id.index(), self.last().log_id.index());
        (SegmentName { last, first, time_ms: self.header.time_ms, checksum: checksum(&content) }, content.into())
    }

    /// Decodes a segment, and checks it against its name.
    pub fn decode(name: SegmentName, content: &[u8]) -> Result<Segment, Unreadable> {
        let corrupt = |reason: &dyn fmt::Display| Unreadable::Corrupt(reason.to_string());
        let record = match content.split_first().filter(|_| checksum(content) == name.checksum) {
            None => return Err(corrupt(&"its checksum is wrong")),
            Some((&FORMAT, record)) => record,
            Some((&other, _)) => return Err(Unreadable::Newer(other)),
        };
        let Record { header, entries } = format::decode(record).map_err(|error| corrupt(&error))?;
        let entries: Result<Vec<Entry>, _> = entries.into_iter().map(format::decode_entry).collect();
        let entries = entries.map_err(|error| corrupt(&error))?;
        let has_range = entries.iter().map(|entry| entry.log_id.index()).eq(name.first..=name.last);
        match has_range && !entries.is_empty() && header.time_ms == name.time_ms {
            true => Ok(Segment { header, entries }),
            false => Err(corrupt(&"its entries are not those of its name")),
        }
    }
}

/// Returns the term and the index of a segment's last entry; `None` if the segment cannot be read.
pub fn last_entry(name: SegmentName, content: &[u8]) -> Option<LogIdRecord> {
    Some(Segment::decode(name, content).ok()?.last().log_id.into())
}

fn encoded(entry: &Entry) -> Bytes {
    let mut bytes = BytesMut::new();
    format::encode_entry(entry, &mut bytes);
    bytes.freeze()
}

/// Returns the ledger time after `entry`, if it was `before_ms` before.
pub(super) fn time_after(before_ms: u64, entry: &Entry) -> u64 {
    match &entry.payload {
        EntryPayload::Normal(payload) => before_ms.max(batch::stamp(payload).unwrap_or(0).min(TIME_MS_MAX)),
        EntryPayload::Blank | EntryPayload::Membership(_) => before_ms,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::LogId;

    fn segment() -> Segment {
        let entry = |index| Entry { log_id: LogId::new_term_index(2, index), payload: EntryPayload::Blank };
        let (previous, state) = (Some(Link::to(&entry(9))), Some(EndState { hash: 5, event_seq: 6 }));
        let header = Header { cluster_id: 7, lineage: 1, previous, time_ms: 1_000, state };
        Segment { header, entries: (10..=11).map(entry).collect() }
    }

    /// The name has the checksum of the content, so it changes with the format.
    #[test]
    fn golden_name_of_a_segment() {
        let (name, content) = segment().encode();
        assert_eq!(name.to_string(), "00000000000b-00000000000a-1000-b55468c48712c55dcfe68aa49452a39e");
        assert_eq!(SegmentName::parse(&name.to_string()), Some(name));
        assert_eq!(Segment::decode(name, &content), Ok(segment()));
        assert!(SegmentName::lower_bound(11) < name.to_string() && name.to_string() < SegmentName::lower_bound(12));
        for other in ["", "notes.txt", "b-a-1000-0", &format!("{name}#1")] {
            assert_eq!(SegmentName::parse(other), None, "{other}");
        }
    }

    #[test]
    fn every_change_of_the_content_or_the_name_is_corruption() {
        let (name, content) = segment().encode();
        let is_corrupt = |name, content: &[u8]| matches!(Segment::decode(name, content), Err(Unreadable::Corrupt(_)));
        for at in 0..content.len() {
            let mut flipped = content.to_vec();
            flipped[at] ^= 1;
            assert!(is_corrupt(name, &flipped) && is_corrupt(name, &content[..at]), "byte {at}");
        }
        let renamed =
            [SegmentName { first: 9, ..name }, SegmentName { last: 12, ..name }, SegmentName { time_ms: 1, ..name }];
        assert!(renamed.into_iter().all(|name| is_corrupt(name, &content)));
        let newer = [FORMAT + 1];
        let name = SegmentName { checksum: checksum(&newer), ..name };
        assert_eq!(Segment::decode(name, &newer), Err(Unreadable::Newer(FORMAT + 1)));
    }
}
