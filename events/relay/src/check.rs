//! Compares the stream with the outbox, row by row, and reports every difference.
//!
//! Both sides are read in pages and compared by number, id, and a hash of subject and body. Events that the stream does
//! not have yet are reported as waiting, not as differences. Events that either side has dropped by age are not
//! compared.
//!
//! The check is read-only. The relay repairs what it can, and an operator must repair the rest.

use std::future::Future;
use std::time::Duration;

use holdfast_events::broker::{BrokerError, Connection, Message, PullSettings, StartAt, Stored, ledger_stream};
use holdfast_events::wire::{self, header};
use holdfast_ledger::event::Event;
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_128;

use crate::outbox::Outbox;

/// The maximum number of differences that are listed. Further ones are only counted.
pub const NAMED_MAX: usize = 100;
/// The number of messages read at once.
const MESSAGES: usize = 256;
/// The timeout for the next message of a stream that is known to have it.
const MESSAGE_WAIT: Duration = Duration::from_secs(5);

/// The compared parts of an event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    pub seq: u64,
    /// The event's id, `{cluster}:{lineage}:{seq}`.
    pub id: String,
    pub lineage: u16,
    /// XXH3-128 of subject and body, in hex.
    pub hash: String,
}

impl Row {
    /// Returns the row of the message that `event` must have.
    pub fn of_event(event: &Event, cluster: &str) -> Row {
        let published = wire::publish(event, cluster);
        let id = published.headers.iter().find(|(name, _)| *name == header::CE_ID).map(|(_, id)| id.clone());
        Row {
            seq: event.seq,
            id: id.unwrap_or_default(),
            lineage: event.lineage,
            hash: hash(&published.subject, &published.body),
        }
    }
}

fn hash(subject: &str, body: &[u8]) -> String {
    format!("{:032x}", xxh3_128(&[subject.as_bytes(), &[0], body].concat()))
}

/// A page of outbox rows, and the outbox's bounds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowPage {
    pub lineage: u16,
    /// The number of the first stored row.
    pub first: u64,
    /// The number of the last event.
    pub last: u64,
    pub rows: Vec<Row>,
}

/// An outbox, possibly of another machine.
pub trait Rows {
    /// Returns some rows with a number above `after`. Empty only if there are none.
    fn page(&self, after: u64) -> impl Future<Output = Result<RowPage, String>> + Send;
}

/// The outbox of a node in this process.
pub struct OutboxRows<'a, O>(pub &'a O);

impl<O: Outbox> Rows for OutboxRows<'_, O> {
    async fn page(&self, after: u64) -> Result<RowPage, String> {
        let rows = self.0.rows(after, 100).await.map_err(|error| error.to_string())?;
        let cluster = self.0.cluster();
        Ok(RowPage {
            lineage: rows.stats.lineage,
            first: rows.stats.first,
            last: rows.stats.last,
            rows: rows.events.iter().map(|event| Row::of_event(event, &cluster)).collect(),
        })
    }
}

/// The reason why the comparison could not be completed.
#[derive(Debug, thiserror::Error)]
pub enum CheckError {
    #[error(transparent)]
    Broker(#[from] BrokerError),
    #[error("the outbox: {0}")]
    Outbox(String),
}

/// The result of a comparison.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Report {
    pub stream: String,
    /// The first and the last number that were compared.
    pub from: u64,
    pub upto: u64,
    /// The number of messages that equal the row of their number.
    pub equal: u64,
    /// The number of rows that the stream does not have, although it has later ones.
    pub missing: u64,
    /// The number of messages that repeat an event of the stream.
    pub duplicates: u64,
    /// The number of messages that contain another event than the row of their number, or another body.
    pub different: u64,
    /// The number of rows that the stream does not have yet.
    pub waiting: u64,
    /// The first differences, one line each.
    pub differences: Vec<String>,
}

impl Report {
    pub fn is_clean(&self) -> bool {
        self.missing == 0 && self.duplicates == 0 && self.different == 0
    }

    fn name(&mut self, difference: String) {
        if self.differences.len() < NAMED_MAX {
            self.differences.push(difference);
        }
    }
}

/// Compares the stream of the current lineage with the outbox, as far as both are stored.
pub async fn check(rows: &impl Rows, connection: &dyn Connection) -> Result<Report, CheckError> {
    let stats = rows.page(u64::MAX - 1).await.map_err(CheckError::Outbox)?;
    let stream = ledger_stream(stats.lineage);
    let state = connection.state(&stream).await?.ok_or_else(|| BrokerError::NoStream(stream.clone()))?;
    let mut outbox = RowReader { rows, page: Vec::new().into_iter(), after: state.first.max(stats.first) - 1 };
    let mut upcoming = outbox.next_of(stats.lineage).await?;
    let from = upcoming.as_ref().map_or(state.last + 1, |row| row.seq).max(state.first);
    let mut report = Report {
        stream: stream.clone(),
        from,
        upto: state.last,
        waiting: stats.last.saturating_sub(state.last),
        ..Report::default()
    };
    let mut messages = Messages::open(connection, &stream, from, state.last).await?;
    let mut found = EventSet { from, events: Vec::new() };
    while let Some(stored) = messages.next().await? {
        while let Some(row) = upcoming.take_if(|row| row.seq < stored.seq) {
            report.missing += 1;
            report.name(format!("{}: {} is missing", row.seq, row.id));
            upcoming = outbox.next_of(stats.lineage).await?;
        }
        let row = upcoming.take_if(|row| row.seq == stored.seq);
        compare(&mut report, &mut found, &stored, row.as_ref());
        if row.is_some() {
            upcoming = outbox.next_of(stats.lineage).await?;
        }
    }
    Ok(report)
}

fn compare(report: &mut Report, found: &mut EventSet, stored: &Stored, row: Option<&Row>) {
    let id = stored.message.header(header::CE_ID).unwrap_or("no id");
    let event = stored.message.header(header::SEQ).and_then(|text| text.parse().ok());
    if event.is_some_and(|event| !found.first_time(event)) {
        report.duplicates += 1;
        report.name(format!("{}: {id} is here a second time", stored.seq));
        return;
    }
    match row {
        Some(row) if row.id == id && is_of(&stored.message, row) => report.equal += 1,
        Some(row) if row.id == id => {
            report.different += 1;
            report.name(format!("{}: {id} has another subject or body", stored.seq));
        }
        Some(row) => {
            report.different += 1;
            report.name(format!("{}: {id} instead of {}", stored.seq, row.id));
        }
        None => {
            report.different += 1;
            report.name(format!("{}: {id}, and the outbox has no such row", stored.seq));
        }
    }
}

/// Returns whether a message has the subject and the body of a row. Another build may have written a field that is
/// unknown here.
fn is_of(message: &Message, row: &Row) -> bool {
    let is_equal = |body: &[u8]| row.hash == hash(&message.subject, body);
    let known = || wire::rewritten(|name| message.header(name), &message.body);
    is_equal(&message.body) || known().is_some_and(|body| is_equal(&body))
}

/// A bitset of the events that were found.
struct EventSet {
    from: u64,
    events: Vec<u64>,
}

impl EventSet {
    /// Events far beyond the requested ones are not counted, so that a bogus sequence number cannot exhaust memory.
    const EVENTS_MAX: u64 = 1 << 32;

    fn first_time(&mut self, event: u64) -> bool {
        let Some(at) = event.checked_sub(self.from).filter(|at| *at < EventSet::EVENTS_MAX) else { return true };
        let (word, bit) = ((at / 64) as usize, 1 << (at % 64));
        if word >= self.events.len() {
            self.events.resize(word + 1, 0);
        }
        let first = self.events[word] & bit == 0;
        self.events[word] |= bit;
        first
    }
}

/// Reads the rows of an outbox in order.
struct RowReader<'a, R> {
    rows: &'a R,
    page: std::vec::IntoIter<Row>,
    after: u64,
}

impl<R: Rows> RowReader<'_, R> {
    /// Returns the next row of `lineage`. Rows of older lineages are in older streams.
    async fn next_of(&mut self, lineage: u16) -> Result<Option<Row>, CheckError> {
        loop {
            let row = match self.page.next() {
                Some(row) => row,
                None => {
                    self.page = self.rows.page(self.after).await.map_err(CheckError::Outbox)?.rows.into_iter();
                    match self.page.next() {
                        Some(row) => row,
                        None => return Ok(None),
                    }
                }
            };
            self.after = row.seq;
            if row.lineage == lineage {
                return Ok(Some(row));
            }
        }
    }
}

/// The messages of a stream, each once and in order.
struct Messages {
    pull: Box<dyn holdfast_events::broker::Pull>,
    page: std::vec::IntoIter<Stored>,
    next: u64,
    last: u64,
}

impl Messages {
    async fn open(connection: &dyn Connection, stream: &str, from: u64, last: u64) -> Result<Messages, BrokerError> {
        let settings = PullSettings {
            durable: None,
            filter: None,
            start: StartAt::Seq(from),
            ack_wait: Duration::from_secs(60),
            ack_pending_max: 2 * MESSAGES,
        };
        let pull = connection.pull(stream, settings).await?;
        Ok(Messages { pull, page: Vec::new().into_iter(), next: from, last })
    }

    async fn next(&mut self) -> Result<Option<Stored>, BrokerError> {
        while self.next <= self.last {
            if let Some(stored) = self.page.find(|stored| stored.seq >= self.next) {
                self.next = stored.seq + 1;
                return Ok((stored.seq <= self.last).then_some(stored));
            }
            let fetched = self.pull.fetch(MESSAGES, MESSAGE_WAIT).await?;
            if fetched.is_empty() {
                return Err(BrokerError::Unavailable(format!(
                    "message {} and those after it do not arrive",
                    self.next
                )));
            }
            let mut page = Vec::with_capacity(fetched.len());
            for delivery in fetched {
                delivery.ack().await?;
                page.push(Stored { seq: delivery.seq, message: delivery.message });
            }
            page.sort_by_key(|stored| stored.seq);
            self.page = page.into_iter();
        }
        Ok(None)
    }
}
