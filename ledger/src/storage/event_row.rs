//! A row of the outbox: events of one entry. `outbox.rs` writes, reads and drops the rows.

use serde::{Deserialize, Serialize};

use crate::event::{Event, EventBody, EventType, More};
use crate::id::Id;
use crate::storage::codec::{self, CodecError};
use crate::storage::forms::Versioned;
use crate::version::{Feature, Version};

/// The maximum number of events in a row. A reader decodes whole rows, even for one event.
pub(crate) const ROW_EVENTS_MAX: usize = 32;

/// The event of a change, without its number and time. Part of the stored format.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Emitted {
    pub event_type: EventType,
    pub entity: Id,
    pub version: u64,
    pub body: EventBody,
    pub more: More,
}

/// A row: events of one entry, which follow each other.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct EventRow {
    pub first_seq: u64,
    pub lineage: u16,
    pub index: u64,
    pub time_ms: u64,
    /// Never empty.
    pub events: Vec<Emitted>,
}

impl EventRow {
    pub fn last_seq(&self) -> u64 {
        self.first_seq + self.events.len() as u64 - 1
    }

    /// Returns the events with their numbers.
    pub fn into_events(self) -> impl Iterator<Item = Event> {
        let EventRow { first_seq, lineage, index, time_ms, events } = self;
        (first_seq..).zip(events).map(move |(seq, Emitted { event_type, entity, version, body, more })| Event {
            seq,
            lineage,
            index,
            time_ms,
            event_type,
            entity,
            version,
            body,
            more,
        })
    }
}

impl From<Event> for EventRow {
    fn from(event: Event) -> EventRow {
        let Event { seq, lineage, index, time_ms, event_type, entity, version, body, more } = event;
        let events = vec![Emitted { event_type, entity, version, body, more }];
        EventRow { first_seq: seq, lineage, index, time_ms, events }
    }
}

impl Versioned for EventRow {
    fn write(&self, _version: Version, bytes: &mut Vec<u8>) {
        codec::encode_as(bytes, Feature::BatchedOutboxRows.since(), self);
    }

    fn read(bytes: &[u8]) -> Result<EventRow, CodecError> {
        if codec::form(bytes)? < Feature::BatchedOutboxRows.since() {
            return Event::read(bytes).map(EventRow::from);
        }
        let row: EventRow = codec::decode_as(bytes, Feature::BatchedOutboxRows.since())?;
        if row.events.is_empty() {
            return Err(CodecError::Malformed("no events".into()));
        }
        Ok(row)
    }
}

/// The first stored row.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Front {
    pub last_seq: u64,
    pub time_ms: u64,
}

impl From<&EventRow> for Front {
    fn from(row: &EventRow) -> Front {
        Front { last_seq: row.last_seq(), time_ms: row.time_ms }
    }
}
