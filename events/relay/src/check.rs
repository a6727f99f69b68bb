//! Compares the stream with the outbox, row by row, and reports every difference.
//!
//! Both sides are read in pages and compared by number, id, and a hash of subject and body. Events that the stream does
//! not have yet are reported as waiting, not as differences. Events that either side has dropped by age are not
//! compared.
//!
//! `holdfast events check` compares everything, and the relay a part whenever it connects. The comparison only reads.

use std::future::Future;
use std::ops::RangeInclusive;
use std::time::Duration;

use futures_util::future::try_join_all;
use holdfast_events::broker::{BrokerError, Connection, EVENT_AGE_MAX, Message, Stored, StreamState, ledger_stream};
use holdfast_events::wire::{self, header};
use holdfast_ledger::event::Event;
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_128;

use crate::outbox::Outbox;

/// The maximum number of differences that are listed. Further ones are only counted.
pub const NAMED_MAX: usize = 100;
/// The number of rows, and of messages, that are read at once.
const PAGE_ROWS: u64 = 100;
/// How far the broker's clock may be ahead of ledger time.
const CLOCKS_APART_MAX: Duration = Duration::from_secs(3_600);

/// The compared parts of an event.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    pub seq: u64,
    /// The event's id, `{cluster}:{lineage}:{seq}`.
    pub id: String,
    pub lineage: u16,
    /// XXH3-128 of subject and body, in hex.
    pub hash: String,
    /// Ledger time, in milliseconds since the Unix epoch.
    #[serde(default)]
    pub time_ms: u64,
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
            time_ms: event.time_ms,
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
    /// Ledger time, in milliseconds since the Unix epoch.
    #[serde(default)]
    pub now_ms: u64,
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
        let rows = self.0.rows(after, PAGE_ROWS as usize).await.map_err(|error| error.to_string())?;
        let cluster = self.0.cluster();
        Ok(RowPage {
            lineage: rows.stats.lineage,
            first: rows.stats.first,
            last: rows.stats.last,
            rows: rows.events.iter().map(|event| Row::of_event(event, &cluster)).collect(),
            now_ms: rows.stats.now_ms,
        })
    }
}

/// The reason why the comparison could not be completed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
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
    /// The number of each of these.
    #[serde(skip)]
    pub numbers: Vec<u64>,
    /// The first message that is not the event of its number, and the difference.
    #[serde(skip)]
    pub foreign: Option<(u64, String)>,
}

impl Report {
    pub fn is_clean(&self) -> bool {
        self.missing == 0 && self.duplicates == 0 && self.different == 0
    }

    fn name(&mut self, seq: u64, difference: &str) {
        if self.differences.len() < NAMED_MAX {
            self.differences.push(format!("{seq}: {difference}"));
            self.numbers.push(seq);
        }
    }

    fn add(&mut self, found: &mut EventSet, stored: &Stored, row: Option<&Row>) {
        let id = stored.message.header(header::CE_ID).unwrap_or("no id");
        let event = stored.message.header(header::SEQ).and_then(|text| text.parse().ok());
        let is_duplicate = event.is_some_and(|event| !found.first_time(event));
        let difference = match row {
            _ if is_duplicate => format!("{id} is here a second time"),
            Some(row) if row.id == id && is_of(&stored.message, row) => {
                self.equal += 1;
                return;
            }
            Some(row) if row.id == id => format!("{id} has another subject or body"),
            Some(row) => format!("{id} instead of {}", row.id),
            None => format!("{id}, and the outbox has no such row"),
        };
        *(if is_duplicate { &mut self.duplicates } else { &mut self.different }) += 1;
        self.name(stored.seq, &difference);
        self.foreign.get_or_insert((stored.seq, difference));
    }
}

/// Compares the stream of the current lineage with the outbox, as far as both are stored.
pub async fn check(rows: &impl Rows, connection: &dyn Connection) -> Result<Report, CheckError> {
    let stats = rows.page(u64::MAX - 1).await.map_err(CheckError::Outbox)?;
    let stream = ledger_stream(stats.lineage);
    let state = connection.state(&stream).await?.ok_or_else(|| BrokerError::NoStream(stream.clone()))?;
    let from = state.first.max(stats.first.min(state.last + 1));
    let mut report = compare(rows, connection, &stream, from..=state.last, Duration::ZERO).await?;
    if let Some(row) = lost_before(rows, connection, state).await? {
        report.missing += 1;
        report.name(row.seq, &format!("{} is missing, with all events before it", row.id));
    }
    Ok(Report { waiting: stats.last.saturating_sub(state.last), ..report })
}

/// Returns the event just before a stream's first, if the outbox has it and the stream had no reason to drop it.
pub(crate) async fn lost_before(
    rows: &impl Rows,
    connection: &dyn Connection,
    state: StreamState,
) -> Result<Option<Row>, CheckError> {
    if state.first <= 1 || (state.last + 1).saturating_sub(state.first) >= connection.messages_max() {
        return Ok(None);
    }
    let RowPage { lineage, now_ms, rows, .. } = rows.page(state.first - 2).await.map_err(CheckError::Outbox)?;
    let age = |row: &Row| Duration::from_millis(now_ms.saturating_sub(row.time_ms));
    let before = rows.into_iter().next().filter(|row| (row.seq + 1, row.lineage) == (state.first, lineage));
    Ok(before.filter(|row| age(row) + CLOCKS_APART_MAX < EVENT_AGE_MAX))
}

/// Compares the messages with these `numbers`, and waits for `pause` after each page.
pub(crate) async fn compare(
    rows: &impl Rows,
    connection: &dyn Connection,
    stream: &str,
    numbers: RangeInclusive<u64>,
    pause: Duration,
) -> Result<Report, CheckError> {
    let (from, upto) = numbers.into_inner();
    let mut report = Report { stream: stream.into(), from, upto, ..Report::default() };
    let mut found = EventSet { from, events: Vec::new() };
    let mut next = from;
    while next <= upto {
        let page = rows.page(next - 1).await.map_err(CheckError::Outbox)?;
        let first = next.max(page.first);
        let last = page.rows.last().map_or(first + PAGE_ROWS - 1, |row| row.seq).min(upto);
        let messages = try_join_all((first..=last).map(|seq| connection.message(stream, seq))).await?;
        // A message that the stream has dropped meanwhile, at its beginning or at its end, leaves no gap.
        let state = if messages.contains(&None) { connection.state(stream).await? } else { None };
        for (seq, stored) in (first..).zip(messages) {
            match (stored, page.rows.iter().find(|row| row.seq == seq)) {
                (Some(stored), row) => report.add(&mut found, &stored, row),
                (None, Some(row)) if state.is_some_and(|state| (state.first..=state.last).contains(&seq)) => {
                    report.missing += 1;
                    report.name(seq, &format!("{} is missing", row.id));
                }
                (None, _) => {}
            }
        }
        next = first.max(last + 1);
        if !pause.is_zero() {
            tokio::time::sleep(pause).await;
        }
    }
    Ok(report)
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
