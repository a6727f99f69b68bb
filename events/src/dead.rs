//! Dead letters: events that a consumer could not read or handle, stored with the reason, and their replay.
//!
//! Dead letters are in a separate stream, under `dead.v1.<consumer>`. A replay sends the event to that consumer alone,
//! as `redo.v1.<consumer>` in the same stream, because the ledger's stream accepts only the ledger's next event. Then
//! the letter is removed. If the event fails again, it becomes a dead letter again.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::broker::{
    BrokerError, Connection, DEAD_STREAM, Delivery, Message, PullSettings, StartAt, Stored, StreamSettings,
};

/// The maximum length of a stored reason, in bytes. A longer one is truncated.
const REASON_BYTES_MAX: usize = 500;
/// The timeout for storing a dead letter.
const STORE_WAIT: Duration = Duration::from_secs(5);
/// How long to wait for letters that may not be there.
const LIST_WAIT: Duration = Duration::from_millis(500);

const REASON: &str = "holdfast-dead-reason";
const CONSUMER: &str = "holdfast-dead-consumer";
const STREAM: &str = "holdfast-dead-stream";
const SEQ: &str = "holdfast-dead-seq";
const SUBJECT: &str = "holdfast-dead-subject";
const DELIVERIES: &str = "holdfast-dead-deliveries";
const OURS: &str = "holdfast-dead-";

/// A dead letter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeadLetter {
    /// The number in the dead-letter stream.
    pub seq: u64,
    pub consumer: String,
    pub reason: String,
    /// The event's stream, and its number there.
    pub stream: String,
    pub stream_seq: u64,
    pub deliveries: u64,
    /// The original event.
    pub message: Message,
}

fn dead_subject(consumer: &str) -> String {
    format!("dead.v1.{consumer}")
}

/// Returns the subject of a consumer's replayed letters.
pub(crate) fn redo_subject(consumer: &str) -> String {
    format!("redo.v1.{consumer}")
}

/// Stores `delivery` as a dead letter. It is stored when this returns.
pub(crate) async fn bury(
    connection: &dyn Connection,
    consumer: &str,
    stream: &str,
    delivery: &Delivery,
    reason: &str,
) -> Result<(), BrokerError> {
    let original = &delivery.message;
    let mut headers = original.headers.clone();
    headers.retain(|(name, _)| is_of_event(name));
    headers.extend([
        (REASON.into(), shortened(reason)),
        (CONSUMER.into(), consumer.to_string()),
        (STREAM.into(), stream.to_string()),
        (SEQ.into(), delivery.seq.to_string()),
        (SUBJECT.into(), original.header(SUBJECT).unwrap_or(&original.subject).to_string()),
        (DELIVERIES.into(), delivery.deliveries.to_string()),
        // If a worker is killed before its acknowledgement, the letter is not stored a second time.
        ("Nats-Msg-Id".into(), format!("{consumer}:{stream}:{}", delivery.seq)),
    ]);
    let letter = Message { subject: dead_subject(consumer), headers, body: original.body.clone() };
    store(connection, letter).await.map(drop)
}

async fn store(connection: &dyn Connection, message: Message) -> Result<u64, BrokerError> {
    let stored = connection.publish(DEAD_STREAM, message, None).await?;
    match tokio::time::timeout(STORE_WAIT, stored).await {
        Ok(stored) => stored,
        Err(_) => Err(BrokerError::Unavailable("a dead letter is not acknowledged".into())),
    }
}

/// Returns at most `limit` letters with a number above `after`, oldest first.
pub async fn list(connection: &dyn Connection, after: u64, limit: usize) -> Result<Vec<DeadLetter>, BrokerError> {
    connection.ensure(&StreamSettings::dead()).await?;
    let settings = PullSettings {
        durable: None,
        filter: Some(dead_subject("*")),
        start: StartAt::Seq(after + 1),
        ack_wait: Duration::from_secs(30),
        ack_pending_max: limit,
    };
    let pull = connection.pull(DEAD_STREAM, settings).await?;
    let mut letters = Vec::new();
    while letters.len() < limit {
        let fetched = pull.fetch(limit - letters.len(), LIST_WAIT).await?;
        if fetched.is_empty() {
            break;
        }
        for delivery in fetched {
            let stored = Stored { seq: delivery.seq, message: delivery.message.clone() };
            letters.extend(read(stored));
            delivery.ack().await?;
        }
    }
    Ok(letters)
}

/// Returns the number of letters, by consumer.
pub async fn counts(connection: &dyn Connection) -> Result<BTreeMap<String, u64>, BrokerError> {
    let held = connection.held(DEAD_STREAM, &dead_subject("*")).await?;
    let prefix = dead_subject("");
    let consumer = |subject: String| subject.trim_prefix(&prefix).to_string();
    Ok(held.into_iter().map(|(subject, count)| (consumer(subject), count)).collect())
}

/// Returns one letter.
pub async fn show(connection: &dyn Connection, seq: u64) -> Result<Option<DeadLetter>, BrokerError> {
    connection.ensure(&StreamSettings::dead()).await?;
    Ok(connection.message(DEAD_STREAM, seq).await?.and_then(read))
}

/// Sends a letter to its consumer again, and removes it. Returns whether it existed.
pub async fn replay(connection: &dyn Connection, seq: u64) -> Result<bool, BrokerError> {
    let Some(letter) = show(connection, seq).await? else { return Ok(false) };
    redo(connection, &letter.consumer, letter.message).await?;
    connection.delete(DEAD_STREAM, seq).await?;
    Ok(true)
}

/// Sends an event to one consumer alone, and returns its number in the dead-letter stream, which must exist.
pub async fn redo(connection: &dyn Connection, consumer: &str, mut message: Message) -> Result<u64, BrokerError> {
    let original = (SUBJECT.into(), std::mem::replace(&mut message.subject, redo_subject(consumer)));
    message.headers.push(original);
    store(connection, message).await
}

/// Converts a message to its letter. Returns `None` for other messages, such as a pending replay.
fn read(stored: Stored) -> Option<DeadLetter> {
    let Stored { seq, mut message } = stored;
    let text = |name| message.header(name).map(str::to_string);
    let number = |name| message.header(name).and_then(|text| text.parse().ok());
    let (consumer, reason, stream, subject) = (text(CONSUMER)?, text(REASON)?, text(STREAM)?, text(SUBJECT)?);
    let (stream_seq, deliveries) = (number(SEQ)?, number(DELIVERIES)?);
    message.subject = subject;
    message.headers.retain(|(name, _)| is_of_event(name));
    Some(DeadLetter { seq, consumer, reason, stream, stream_seq, deliveries, message })
}

/// Returns whether a header belongs to the event, and not to the dead letter or the broker.
fn is_of_event(name: &str) -> bool {
    !name.starts_with(OURS) && !name.to_ascii_lowercase().starts_with("nats-")
}

/// Shortens a reason to one line of limited length, because it becomes a header.
fn shortened(reason: &str) -> String {
    let line: String = reason.chars().map(|char| if char.is_ascii_graphic() { char } else { ' ' }).collect();
    line[..line.len().min(REASON_BYTES_MAX)].trim().to_string()
}
