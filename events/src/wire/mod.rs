//! The wire format: each ledger event as a language-neutral message.
//!
//! The outbox stores events in the ledger's encoding. The message is a pure function of that row, so every node would
//! publish the same bytes. An event is a CloudEvent in binary mode: its context is in the headers, and its body is
//! JSON. The first six types also have the fields of the original application (`api/tests/COMPATIBILITY.md`). The structs of
//! [`types`] are the definition, from which the JSON Schemas, the AsyncAPI document and the TypeScript types in
//! `events/schemas/` are generated.
//!
//! Bodies identify people by id only.

mod asyncapi;
pub mod bank_transfers;
pub mod convert;
pub mod definitions;
pub mod journal;
mod message;
mod mirror;
pub mod news;
mod notices;
pub mod payments;
pub mod refunds;
pub mod schema_files;
pub mod shapes;
mod shows;
pub mod time;
pub mod trace;
mod transfers;
pub mod types;
mod typescript;
mod values;
mod webhook;

use std::borrow::Cow;

use bytes::Bytes;
use holdfast_ledger::event::{Event, EventType};
use holdfast_ledger::id::Id;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use xxhash_rust::xxh3::xxh3_64;

use time::rfc3339;

pub use message::rewritten;
pub use message::{Body, Envelope, Malformed, Message};
pub use values::{Price, Time, name, named};
pub use webhook::WebhookEvent;

/// The prefix of every subject.
pub const SUBJECT_PREFIX: &str = "ledger.v1";

/// All subjects of the stream.
pub const SUBJECTS: &str = "ledger.v1.>";

/// The number of partitions of an aggregate's entities. A subject contains the partition as two digits from 00.
pub const PARTITIONS: u64 = 16;

/// The names of the headers.
pub mod header {
    pub const CE_SPECVERSION: &str = "ce-specversion";
    pub const CE_ID: &str = "ce-id";
    pub const CE_SOURCE: &str = "ce-source";
    pub const CE_TYPE: &str = "ce-type";
    pub const CE_SUBJECT: &str = "ce-subject";
    pub const CE_TIME: &str = "ce-time";
    pub const CE_DATASCHEMA: &str = "ce-dataschema";
    pub const CE_DATACONTENTTYPE: &str = "ce-datacontenttype";
    pub const CONTENT_TYPE: &str = "content-type";
    pub const SEQ: &str = "holdfast-seq";
    pub const VERSION: &str = "holdfast-version";
    pub const LINEAGE: &str = "holdfast-lineage";
    pub const LOG_INDEX: &str = "holdfast-log-index";
    pub const TRACEPARENT: &str = "traceparent";
}

/// The version of CloudEvents.
pub(crate) const SPECVERSION: &str = "1.0";
pub(crate) const CONTENT_TYPE_JSON: &str = "application/json";

/// Every type of event.
pub const ALL: &[EventType] = EventType::ALL;

/// One event, ready for the broker.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Published {
    /// The number of the event, and of the message in the stream.
    pub seq: u64,
    pub subject: String,
    pub headers: Vec<(&'static str, String)>,
    pub body: Bytes,
}

/// One event as a single JSON object: CloudEvents' names, the event's position in the ledger, and its body under
/// `data`.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Structured<Data = Body> {
    specversion: Cow<'static, str>,
    id: String,
    source: String,
    #[serde(rename = "type")]
    event_type: Cow<'static, str>,
    subject: Id,
    time: time::Rfc3339,
    datacontenttype: Cow<'static, str>,
    /// A 64-bit number, and therefore a string.
    seq: String,
    version: u64,
    lineage: u16,
    log_index: String,
    data: Data,
}

impl Structured<Box<RawValue>> {
    /// Returns the event as a message for the broker. `None` if this build cannot read it.
    pub fn published(self) -> Option<Published> {
        let (seq, subject) = (self.seq.parse().ok()?, subject(by_name(&self.event_type)?, self.subject));
        let headers = vec![
            (header::CE_SPECVERSION, self.specversion.into()),
            (header::CE_ID, self.id),
            (header::CE_SOURCE, self.source),
            (header::CE_TYPE, self.event_type.into()),
            (header::CE_SUBJECT, self.subject.to_string()),
            (header::CE_TIME, self.time.as_str().to_string()),
            (header::CE_DATACONTENTTYPE, self.datacontenttype.into()),
            (header::SEQ, self.seq),
            (header::VERSION, self.version.to_string()),
            (header::LINEAGE, self.lineage.to_string()),
            (header::LOG_INDEX, self.log_index),
        ];
        Some(Published { seq, subject, headers, body: Bytes::copy_from_slice(self.data.get().as_bytes()) })
    }

    /// Returns the event's lineage, and its number if that is readable.
    pub fn position(&self) -> (u16, Option<u64>) {
        (self.lineage, self.seq.parse().ok())
    }
}

/// Returns the type with this name.
pub fn by_name(name: &str) -> Option<EventType> {
    ALL.iter().copied().find(|event_type| event_type.name() == name)
}

/// Returns the message of `event` in the cluster of that name.
pub fn publish(event: &Event, cluster: &str) -> Published {
    let name = event.event_type.name();
    let headers = vec![
        (header::CE_SPECVERSION, SPECVERSION.to_string()),
        (header::CE_ID, ce_id(event, cluster)),
        (header::CE_SOURCE, source(cluster)),
        (header::CE_TYPE, name.to_string()),
        (header::CE_SUBJECT, event.entity.to_string()),
        (header::CE_TIME, rfc3339(event.time_ms).as_str().to_string()),
        (header::CE_DATASCHEMA, definitions::schema_id(event.event_type)),
        (header::CE_DATACONTENTTYPE, CONTENT_TYPE_JSON.to_string()),
        (header::CONTENT_TYPE, CONTENT_TYPE_JSON.to_string()),
        (header::SEQ, event.seq.to_string()),
        (header::VERSION, event.version.to_string()),
        (header::LINEAGE, event.lineage.to_string()),
        (header::LOG_INDEX, event.index.to_string()),
        (header::TRACEPARENT, trace::Context::of_entry(cluster, event.lineage, event.index).traceparent()),
    ];
    let body = serde_json::to_vec(&Body::of(event)).expect("our own types are JSON");
    Published { seq: event.seq, subject: subject(event.event_type, event.entity), headers, body: body.into() }
}

/// Returns an event as one JSON object, for readers without headers.
pub fn structured(event: &Event, cluster: &str) -> Structured {
    Structured {
        specversion: SPECVERSION.into(),
        id: ce_id(event, cluster),
        source: source(cluster),
        event_type: event.event_type.name().into(),
        subject: event.entity,
        time: rfc3339(event.time_ms),
        datacontenttype: CONTENT_TYPE_JSON.into(),
        seq: event.seq.to_string(),
        version: event.version,
        lineage: event.lineage,
        log_index: event.index.to_string(),
        data: Body::of(event),
    }
}

/// Returns an event as an operator's webhook gets it.
pub fn for_webhook(event: &Event, cluster: &str) -> WebhookEvent {
    WebhookEvent {
        event_type: event.event_type,
        timestamp: Time { ms: event.time_ms },
        id: ce_id(event, cluster),
        subject: event.entity,
        version: event.version,
        seq: event.seq.to_string(),
        lineage: event.lineage,
        data: Body::of(event),
    }
}

/// Returns the subject of an event: `ledger.v1.ticket.07.created`. All events of one entity and type have one subject.
pub fn subject(event_type: EventType, entity: Id) -> String {
    let (aggregate, happened) = parts(event_type);
    let partition = xxh3_64(entity.as_bytes()) % PARTITIONS;
    format!("{SUBJECT_PREFIX}.{aggregate}.{partition:02}.{happened}")
}

/// Returns the subjects of an aggregate, such as `ticket`.
pub fn filter(aggregate: &str) -> String {
    format!("{SUBJECT_PREFIX}.{aggregate}.>")
}

/// Returns the subjects of one type of event.
pub fn filter_of(event_type: EventType) -> String {
    let (aggregate, happened) = parts(event_type);
    format!("{SUBJECT_PREFIX}.{aggregate}.*.{happened}")
}

/// Returns the aggregate and the change: `ticket` and `created`.
pub(crate) fn parts(event_type: EventType) -> (&'static str, &'static str) {
    event_type.name().split_once(':').expect("a type's name is aggregate:event")
}

fn ce_id(event: &Event, cluster: &str) -> String {
    format!("{cluster}:{}:{}", event.lineage, event.seq)
}

fn source(cluster: &str) -> String {
    format!("urn:holdfast:{cluster}")
}
