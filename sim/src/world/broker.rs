//! The simulated broker: the one in memory, with every failure that its contract allows.
//!
//! The broker is outside the cluster, and every machine reaches it, whatever links between them are cut. So two nodes
//! that both believe to lead relay at the same time. Failures of single messages come from their own random stream. The
//! schedule decides when the broker is down, wiped or restored from a copy.
//!
//! The broker itself takes no time, except in a [drill](super::broker_drill). A late publish is one of its faults.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use holdfast_events::broker::{BrokerError, DEAD_STREAM, Message, SharedBroker, Stored, StreamSettings, ledger_stream};
use holdfast_events::memory::{Faults, Image, Memory};
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::relay_state::Publishing;
use crate::random::number;
use crate::trace::Trace;

/// The highest number of messages in one stream, which no run reaches.
const MESSAGES_MAX: usize = 1_000_000;
/// The highest number of lineages in one run. A schedule restores a few backups at most.
const LINEAGES_MAX: u16 = 8;
/// The longest delay of a publish that its sender has given up.
const LATE_MAX: Duration = Duration::from_secs(4);

/// The broker, and the records of its faults.
pub struct SimBroker {
    broker: Memory,
    trace: Arc<Trace>,
    held: Mutex<BrokerState>,
    pub(super) publishing: Mutex<Publishing>,
    /// A `watch` channel would wake the machines in an order that depends on the earlier runs of the process.
    pub(super) publishing_changed: Notify,
}

#[derive(Default)]
struct BrokerState {
    /// The number of faults that keep the broker away.
    away: u32,
    /// Copies of the broker's content, by the fault that will restore them.
    images: BTreeMap<u32, Image>,
    /// The highest number that the ledger's stream ever had before a loss, by lineage.
    ended: BTreeMap<u16, u64>,
    /// How long a relay waits for the acknowledgement of a publish.
    response_time: Option<Duration>,
}

impl SimBroker {
    pub fn new(seed: u64, trace: Arc<Trace>) -> SimBroker {
        let broker = Memory::new(number(seed, "broker"), MESSAGES_MAX);
        let publishing = Mutex::new(Publishing::usual());
        SimBroker { broker, trace, held: Mutex::default(), publishing, publishing_changed: Notify::new() }
    }

    /// Returns the broker for publishers and consumers.
    pub fn broker(&self) -> SharedBroker {
        Arc::new(self.broker.clone())
    }

    /// Makes the broker unreachable, or reachable again when the last such fault ends.
    pub fn away(&self, begins: bool) {
        let mut held = self.held.lock();
        held.away = if begins { held.away + 1 } else { held.away - 1 };
        match (begins, held.away) {
            (true, 1) => self.broker.stop(),
            (false, 0) => self.broker.start(),
            _ => {}
        }
    }

    /// Deletes everything on the broker, with all consumers.
    pub fn wipe(&self) {
        self.note_ends();
        self.broker.wipe();
    }

    /// Takes a copy, which `fault` restores later.
    pub fn copy(&self, fault: u32) {
        self.held.lock().images.insert(fault, self.broker.image());
    }

    /// Restores the copy from the start of `fault`.
    pub fn set_back(&self, fault: u32) {
        let image = self.held.lock().images.remove(&fault);
        if let Some(image) = image {
            self.note_ends();
            self.broker.restore(image);
        }
    }

    /// Deletes the newest messages of every stream.
    pub fn lose_end(&self, messages: u64) {
        self.note_ends();
        self.broker.lose_newest(messages);
    }

    /// Empties the stream of a lineage, which keeps its last number.
    pub fn lose_beginning(&self, lineage: u16) {
        self.note_ends();
        self.broker.lose_beginning(&ledger_stream(lineage));
    }

    /// Removes a stream, as an operator does when the relay asks for it. The relay then fills a new one from the
    /// ledger's outbox.
    pub async fn remove(&self, stream: &str) -> Result<bool, BrokerError> {
        self.note_ends();
        self.broker().connect().await?.remove(stream).await
    }

    /// Deletes one message, and keeps the later ones.
    pub(super) fn lose(&self, lineage: u16, seq: u64) {
        self.broker.lose(&ledger_stream(lineage), seq);
    }

    /// Restarts the broker with these messages in a lineage's stream, which begins at `first`.
    pub(super) async fn replace(&self, lineage: u16, first: u64, messages: Vec<Stored>) {
        self.remove(&ledger_stream(lineage)).await.expect("the broker is up");
        let connection = self.broker().connect().await.expect("the broker is up");
        connection.ensure(&StreamSettings::ledger(lineage, first)).await.expect("the broker is up");
        for stored in messages {
            self.append(lineage, stored.message).await;
        }
        self.lose_end(0);
    }

    /// Publishes a message without a condition.
    pub(super) async fn append(&self, lineage: u16, message: Message) {
        let connection = self.broker().connect().await.expect("the broker is up");
        let sent = connection.publish(&ledger_stream(lineage), message, None).await;
        sent.expect("the stream exists").await.expect("it has no faults");
    }

    /// Restarts the broker with its content, so that no late publish arrives any more.
    pub(super) fn forget_late_publishes(&self) {
        self.broker.restore(self.broker.image());
    }

    pub(super) fn response_time(&self) -> Option<Duration> {
        self.held.lock().response_time
    }

    pub(super) fn set_response_time(&self, time: Option<Duration>) {
        self.held.lock().response_time = time;
    }

    fn note_ends(&self) {
        let mut held = self.held.lock();
        for lineage in 0..LINEAGES_MAX {
            let ended = held.ended.entry(lineage).or_default();
            *ended = self.broker.last(&ledger_stream(lineage)).max(*ended);
        }
    }

    /// Returns the number up to which events of this lineage may have been lost by the stream.
    pub fn ended(&self, lineage: u16) -> u64 {
        self.held.lock().ended.get(&lineage).copied().unwrap_or_default()
    }

    /// Sets how many of 1,000 publishes, deliveries and acknowledgements have each kind of fault. 0 for none.
    pub fn misbehave(&self, permille: u32) {
        self.broker.set_faults(Faults {
            publish_lost_permille: permille,
            publish_ack_lost_permille: permille,
            publish_late_permille: permille,
            late_max: LATE_MAX,
            delivery_twice_permille: permille,
            delivery_reordered_permille: permille,
            ack_lost_permille: permille,
        });
    }

    /// Returns the messages of the stream of a ledger's lineage.
    pub fn messages(&self, lineage: u16) -> Vec<Stored> {
        self.broker.messages(&ledger_stream(lineage))
    }

    /// Returns the number of the last message in a lineage's stream.
    pub fn published(&self, lineage: u16) -> u64 {
        self.broker.last(&ledger_stream(lineage))
    }

    /// Returns the number of the last message that the stream of a lineage lacks at its beginning.
    pub fn before_first(&self, lineage: u16) -> u64 {
        self.messages(lineage).first().map_or(self.published(lineage), |first| first.seq - 1)
    }

    /// Describes each event that a consumer has given up.
    pub fn dead_letters(&self) -> Vec<String> {
        let describe = |Stored { message, .. }: Stored| {
            let [subject, reason] = ["holdfast-dead-subject", "holdfast-dead-reason"].map(|name| message.header(name));
            Some(format!("{} has given up {}: {}", message.subject.strip_prefix("dead.v1.")?, subject?, reason?))
        };
        self.broker.messages(DEAD_STREAM).into_iter().filter_map(describe).collect()
    }

    /// Returns how many messages of that stream these consumers have not acknowledged.
    pub fn unacknowledged(&self, lineage: u16, durables: &[&str]) -> u64 {
        let stream = ledger_stream(lineage);
        durables.iter().map(|durable| self.broker.unacknowledged(&stream, durable)).sum()
    }

    pub fn note(&self, what: std::fmt::Arguments<'_>) {
        self.trace.note(format_args!("broker {what}"));
    }
}
