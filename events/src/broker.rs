//! The broker interface for the relay and the consumers: streams of sequenced messages, and durable pull consumers.
//!
//! There are two implementations: [`memory`](crate::memory) runs in this process and can simulate every failure of a
//! broker, and [`nats`](crate::nats) uses JetStream. Both pass the same conformance suite.
//!
//! The broker is a cache of the ledger's outbox and is not trusted. It may lose acknowledged messages, deliver twice,
//! late and out of order, and lose acknowledgements. The ledger relies only on the compare-and-set of
//! [`Connection::publish`]: a message is appended only if the stream's last sequence number is the expected one.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::BoxFuture;

/// The name prefix of the ledger's streams. The lineage follows as four hex digits.
const LEDGER_STREAM_PREFIX: &str = "LEDGER_V1_";
/// How long the ledger's streams keep an event.
pub const EVENT_AGE_MAX: Duration = Duration::from_secs(14 * 24 * 3_600);
/// The stream of events that could not be handled, and of their replays.
pub const DEAD_STREAM: &str = "LEDGER_DEAD";

/// A failed broker operation. Displays as a single log line.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BrokerError {
    /// The broker is unreachable or timed out. The request may or may not have been executed.
    #[error("the broker is unavailable: {0}")]
    Unavailable(String),
    /// The stream's last sequence number is not the expected one: another relay has published, or the broker has lost
    /// messages.
    #[error("unexpected last sequence number in the stream: {0}")]
    WrongLast(String),
    /// There is no such stream.
    #[error("no stream {0}")]
    NoStream(String),
    /// The stream or consumer exists but has the wrong settings. An operator must fix them.
    #[error("{0}")]
    Misconfigured(String),
    /// The broker rejected the request.
    #[error("the broker rejected the request: {0}")]
    Refused(String),
}

/// A message, without its sequence number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Message {
    pub subject: String,
    /// In the order of sending. Names are in lower case and occur once.
    pub headers: Vec<(Cow<'static, str>, String)>,
    pub body: Bytes,
}

impl Message {
    /// Returns the value of a header. The case of its name does not matter.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, value)| value.as_str())
    }
}

impl From<crate::wire::Published> for Message {
    fn from(published: crate::wire::Published) -> Message {
        let headers = published.headers.into_iter().map(|(name, value)| (name.into(), value)).collect();
        Message { subject: published.subject, headers, body: published.body }
    }
}

/// A stored message, with its sequence number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stored {
    pub seq: u64,
    pub message: Message,
}

/// The sequence number range of a stream. An empty stream has `first == last + 1`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StreamState {
    pub first: u64,
    pub last: u64,
}

/// The settings that a stream must have. It is stored on disk and bounded only by age, because a full stream would stop
/// sales.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StreamSettings {
    pub name: String,
    pub subjects: Vec<String>,
    pub max_age: Duration,
    /// The deduplication window: within it, a repeated message id is not appended again.
    pub duplicate_window: Duration,
    /// The number of the first message, if the stream has to be created.
    pub first_seq: u64,
    /// Messages cannot be deleted or purged.
    pub append_only: bool,
}

impl StreamSettings {
    /// Returns the stream of one lineage of the ledger, beginning with event `first_seq`.
    pub fn ledger(lineage: u16, first_seq: u64) -> StreamSettings {
        StreamSettings {
            name: ledger_stream(lineage),
            subjects: vec![crate::wire::SUBJECTS.into()],
            max_age: EVENT_AGE_MAX,
            duplicate_window: Duration::from_secs(120),
            first_seq,
            append_only: true,
        }
    }

    /// Returns the stream of dead letters and their replays.
    pub fn dead() -> StreamSettings {
        StreamSettings {
            name: DEAD_STREAM.into(),
            subjects: vec!["dead.v1.*".into(), "redo.v1.*".into()],
            max_age: Duration::from_secs(90 * 24 * 3_600),
            duplicate_window: Duration::from_secs(120),
            first_seq: 1,
            append_only: false,
        }
    }
}

/// Returns the name of the stream of one lineage.
pub fn ledger_stream(lineage: u16) -> String {
    format!("{LEDGER_STREAM_PREFIX}{lineage:04x}")
}

/// Returns the lineage in the name of a ledger's stream.
pub fn lineage_of(stream: &str) -> Option<u16> {
    let digits = stream.strip_prefix(LEDGER_STREAM_PREFIX)?;
    (digits.len() == 4).then(|| u16::from_str_radix(digits, 16).ok())?
}

/// Returns the highest lineage with a stream, to which events are published now.
pub async fn newest_lineage(connection: &dyn Connection) -> Result<Option<u16>, BrokerError> {
    Ok(connection.streams().await?.iter().filter_map(|name| lineage_of(name)).max())
}

/// The position at which a new consumer starts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StartAt {
    First,
    /// The next message.
    New,
    Seq(u64),
    /// The first message that the broker stored at most this long ago.
    Since(Duration),
}

/// The settings that a consumer must have.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PullSettings {
    /// The durable name. Workers with the same name share its messages and acknowledgements. `None`: a temporary
    /// reader.
    pub durable: Option<String>,
    /// A subject, with wildcards. `None` for the whole stream.
    pub filter: Option<String>,
    pub start: StartAt,
    /// Messages that are not acknowledged within this time are redelivered.
    pub ack_wait: Duration,
    /// The maximum number of delivered but unacknowledged messages.
    pub ack_pending_max: usize,
}

/// A snapshot of the broker's counters for a durable consumer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConsumerState {
    pub name: String,
    /// The number of messages that were not sent to it yet.
    pub pending: u64,
    /// The number of messages that were sent and not acknowledged.
    pub ack_pending: u64,
    /// The number of these that were sent more than once.
    pub redelivered: u64,
    /// The number of the last sent message. Below the stream's first if there was none.
    pub delivered: u64,
    /// All its messages up to this number are acknowledged.
    pub ack_floor: u64,
}

/// A delivered message.
pub struct Delivery {
    pub seq: u64,
    /// The delivery count, including this delivery.
    pub deliveries: u64,
    pub message: Message,
    pub(crate) acker: Box<dyn Acker>,
}

/// Acknowledges a delivery. Any acknowledgement may be lost, and unacknowledged messages are redelivered.
pub(crate) trait Acker: Send + Sync {
    fn settle(&self, verdict: Verdict) -> BoxFuture<'_, Result<(), BrokerError>>;
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Verdict {
    Done,
    /// The message is still being processed, which resets its redelivery timer.
    Working,
    Again(Duration),
}

impl Delivery {
    /// Acknowledges the message, so that it need not be redelivered. Success does not prove that the broker received
    /// it.
    pub async fn ack(&self) -> Result<(), BrokerError> {
        self.acker.settle(Verdict::Done).await
    }

    /// Reports that the message is still being processed, so that it is not redelivered to another worker yet.
    pub async fn keep(&self) -> Result<(), BrokerError> {
        self.acker.settle(Verdict::Working).await
    }

    /// Requests redelivery after `delay`.
    pub async fn nak(&self, delay: Duration) -> Result<(), BrokerError> {
        self.acker.settle(Verdict::Again(delay)).await
    }
}

impl std::fmt::Debug for Delivery {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Delivery")
            .field("seq", &self.seq)
            .field("deliveries", &self.deliveries)
            .field("message", &self.message)
            .finish()
    }
}

/// A broker that several users share.
pub type SharedBroker = Arc<dyn Broker>;

/// The address of a broker, with its credentials.
pub trait Broker: Send + Sync + 'static {
    /// Opens a connection. It ends when the last handle is dropped, or when the broker closes it. Then every call
    /// fails.
    fn connect(&self) -> BoxFuture<'_, Result<Arc<dyn Connection>, BrokerError>>;

    /// Returns whether the broker outlives this process.
    fn is_external(&self) -> bool {
        false
    }
}

/// The pending acknowledgement of a publish. Resolves to the message's sequence number.
pub type Acknowledged = BoxFuture<'static, Result<u64, BrokerError>>;

/// One connection to a broker.
pub trait Connection: Send + Sync + 'static {
    /// Returns the names of all streams.
    fn streams(&self) -> BoxFuture<'_, Result<Vec<String>, BrokerError>>;

    /// Returns the state of a stream, or `None` if it does not exist.
    fn state<'a>(&'a self, stream: &'a str) -> BoxFuture<'a, Result<Option<StreamState>, BrokerError>>;

    /// Creates the stream if it is missing. Fails if it exists with incompatible settings.
    fn ensure<'a>(&'a self, settings: &'a StreamSettings) -> BoxFuture<'a, Result<StreamState, BrokerError>>;

    /// Raises a stream's replica count as far as the cluster allows now, because it may have been created while servers
    /// were down. Does nothing on a single server.
    fn spread<'a>(&'a self, _stream: &'a str) -> BoxFuture<'a, Result<(), BrokerError>> {
        Box::pin(std::future::ready(Ok(())))
    }

    /// Returns the names of the servers that hold a replica of the stream, and are down. Empty on a single server.
    fn servers_down<'a>(&'a self, _stream: &'a str) -> BoxFuture<'a, Result<Vec<String>, BrokerError>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }

    /// Returns the number of servers that hold a replica of the stream.
    fn replicas<'a>(&'a self, _stream: &'a str) -> BoxFuture<'a, Result<usize, BrokerError>> {
        Box::pin(std::future::ready(Ok(1)))
    }

    /// Returns why this broker cannot begin a stream at a later event, as a restored shop needs, and what to do.
    fn flaw(&self) -> Option<&'static str> {
        None
    }

    /// Returns the number of messages above which a stream drops its oldest, whatever their age.
    fn messages_max(&self) -> u64 {
        u64::MAX
    }

    /// Deletes a stream with its consumers. Returns whether it existed.
    fn remove<'a>(&'a self, stream: &'a str) -> BoxFuture<'a, Result<bool, BrokerError>>;

    /// Returns the message with this number, if the stream still has it.
    fn message<'a>(&'a self, stream: &'a str, seq: u64) -> BoxFuture<'a, Result<Option<Stored>, BrokerError>>;

    /// Sends a message to `stream`. The outer future resolves once the message is sent, in call order; the returned
    /// [`Acknowledged`] once the stream has stored it. With `expected_last`, it is appended only if that is the
    /// stream's last sequence number.
    fn publish<'a>(
        &'a self,
        stream: &'a str,
        message: Message,
        expected_last: Option<u64>,
    ) -> BoxFuture<'a, Result<Acknowledged, BrokerError>>;

    /// Returns a consumer of `stream`, which is created if it is missing.
    fn pull<'a>(&'a self, stream: &'a str, settings: PullSettings)
    -> BoxFuture<'a, Result<Box<dyn Pull>, BrokerError>>;

    /// Deletes one message of a stream that is not append-only. Returns whether it existed.
    fn delete<'a>(&'a self, stream: &'a str, seq: u64) -> BoxFuture<'a, Result<bool, BrokerError>>;

    /// Deletes a durable consumer. Returns whether it existed.
    fn forget<'a>(&'a self, stream: &'a str, durable: &'a str) -> BoxFuture<'a, Result<bool, BrokerError>>;

    /// Returns the durable consumers of a stream, by name. Empty if the stream does not exist.
    fn consumers<'a>(&'a self, stream: &'a str) -> BoxFuture<'a, Result<Vec<ConsumerState>, BrokerError>>;

    /// Returns the number of a stream's messages under each subject that `filter` matches. Empty if the stream does not
    /// exist.
    fn held<'a>(
        &'a self,
        stream: &'a str,
        filter: &'a str,
    ) -> BoxFuture<'a, Result<BTreeMap<String, u64>, BrokerError>>;
}

/// One reader of a consumer.
pub trait Pull: Send + Sync {
    /// Returns at most `limit` messages. Waits up to `wait` for the first one, and returns nothing if none arrives.
    fn fetch(&self, limit: usize, wait: Duration) -> BoxFuture<'_, Result<Vec<Delivery>, BrokerError>>;
}

/// Returns whether a filter matches a subject: `*` matches one token, `>` all remaining tokens.
pub(crate) fn matches(filter: &str, subject: &str) -> bool {
    let (mut wanted, mut parts) = (filter.split('.'), subject.split('.'));
    loop {
        match (wanted.next(), parts.next()) {
            (Some(">"), Some(_)) | (None, None) => return true,
            (Some("*"), Some(_)) => {}
            (Some(want), Some(part)) if want == part => {}
            _ => return false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn streams_are_named_by_lineage() {
        assert_eq!(ledger_stream(10), "LEDGER_V1_000a");
        assert_eq!(lineage_of("LEDGER_V1_000a"), Some(10));
        assert!(["LEDGER_V1_a", "LEDGER_DEAD", "LEDGER_V1_00ag"].iter().all(|name| lineage_of(name).is_none()));
    }

    #[test]
    fn filters_mean_subjects() {
        assert!(matches("ledger.v1.>", "ledger.v1.ticket.07.created"));
        assert!(matches("ledger.v1.ticket.*.created", "ledger.v1.ticket.07.created"));
        assert!(!matches("ledger.v1.ticket.*", "ledger.v1.ticket.07.created"));
        assert!(!matches("ledger.v1.ticket.07.created.>", "ledger.v1.ticket.07.created"));
        assert!(!matches("ledger.v1.order.>", "ledger.v1.ticket.07.created"));
    }
}
