//! Consumers of the ledger's events: durable, in order per entity, and each event takes effect once.
//!
//! A broker delivers at least once, so messages may be late, duplicated or reordered, and several workers share one
//! durable consumer. The entity's version, which increases by one with every change, corrects for this. An event with a
//! known version is acknowledged and dropped, and one with the next version is handled. After a gap, either the handler
//! reads the entity from the ledger or the event is redelivered later. The [`Inbox`] stores the versions.
//! Acknowledgements can be lost, so a handler's effects must be idempotent: commands with deterministic ids, or effects
//! that the inbox covers.
//!
//! An event that cannot be decoded or handled does not block others. It goes to the dead-letter stream with its reason,
//! and an operator can replay it. The handler decides whether a dependency is merely unavailable
//! (`HandlerError::Unavailable`) or the message itself is bad; only the latter counts as a failure. We count failures
//! ourselves, because the broker's delivery count includes waiting for a gap to close.
//!
//! When the lineage increases, the known versions are discarded, because a restore may have rolled the ledger back.
//! Entities are then read again.

mod inbox;
mod outage;
mod turns;
mod work;

#[cfg(not(madsim))]
pub use inbox::FileInbox;
pub use inbox::{Inbox, InboxError, Key, MemoryInbox, Position, SharedInbox, shared};

use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use tokio::sync::watch;

use crate::backoff::Backoff;
use crate::broker::{SharedBroker, StartAt};
use crate::wire;

/// The consumer's name, filter and timeouts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    /// The consumer's name: workers of the same name share its messages. Letters, digits, `-` and `_`.
    pub durable: String,
    /// The subjects, as [`wire::filter`] names them. `None` for all of them.
    pub filter: Option<String>,
    /// The start position, if the broker does not have this consumer yet.
    pub start: StartAt,
    /// The maximum number of messages that a worker has fetched and not settled. It fetches more once a quarter of that
    /// is free, so a slow event delays only the later ones of its entity.
    pub batch_max: usize,
    /// The maximum number of events that a worker handles at a time, each of another entity.
    pub handlers_max: usize,
    /// The maximum number of messages awaiting redelivery. At this limit the broker delivers no new ones.
    pub put_off_max: usize,
    /// The timeout for handling an event. After it the attempt is cancelled, and the event is redelivered.
    pub handle_timeout: Duration,
    /// A message that is neither acknowledged nor reported as in progress within this time is redelivered, because its
    /// worker is presumed dead.
    pub ack_wait: Duration,
    /// The initial backoff before a redelivery.
    pub retry_min: Duration,
    /// The maximum backoff before a redelivery.
    pub retry_max: Duration,
    /// A message is dead-lettered after this many failures.
    pub failures_max: u32,
    /// A message is also dead-lettered after this many deliveries without a result, whatever the reason.
    pub deliveries_max: u64,
}

impl Settings {
    pub fn new(durable: impl Into<String>, filter: impl Into<Option<String>>) -> Settings {
        Settings {
            durable: durable.into(),
            filter: filter.into(),
            start: StartAt::First,
            batch_max: 32,
            handlers_max: 32,
            put_off_max: 512,
            handle_timeout: Duration::from_secs(20),
            ack_wait: Duration::from_secs(30),
            retry_min: Duration::from_millis(100),
            retry_max: Duration::from_secs(10),
            failures_max: 5,
            deliveries_max: 1_000,
        }
    }

    fn retry_after(&self, deliveries: u64) -> Duration {
        Backoff::new(self.retry_min, self.retry_max).delay(deliveries.saturating_sub(1))
    }
}

/// An event with its delivery metadata.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Received {
    pub message: wire::Message,
    /// The delivery count, including this delivery.
    pub deliveries: u64,
    /// The event was [sent to this consumer alone](crate::dead::redo), as when an operator replays a dead letter. Later
    /// events of the entity may have been handled before.
    pub replayed: bool,
}

/// The reason why a message could not be handled now.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum HandlerError {
    /// A dependency is unavailable. The event is redelivered, and no failure is counted.
    #[error("{0}")]
    Unavailable(String),
    /// The event is redelivered after this delay, without a limit. The handler counts attempts itself.
    #[error("{1}")]
    Later(Duration, String),
    /// The attempt failed. The event is retried a few times, and then dead-lettered.
    #[error("{0}")]
    Failed(String),
    /// The event can never be handled, and is dead-lettered immediately.
    #[error("{0}")]
    Hopeless(String),
}

/// The reaction to an event that does not follow the last version of its entity.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OnGap {
    /// Handle the event, because the order does not matter to this consumer.
    Handle,
    /// The entity was read from the ledger at this version. This covers the event, unless the event is newer.
    CaughtUp { version: u64 },
    /// Redeliver the event later, because the missing ones are expected to arrive.
    Later,
}

/// The handler of a consumer's events.
pub trait Handler: Send + Sync + 'static {
    /// Handles one event. It may be delivered more than once, in rare cases after it succeeded.
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>>;

    /// Returns whether the other workers are to get all events for now.
    fn stands_by(&self) -> bool {
        false
    }

    /// Handles an event whose predecessors have not arrived. `seen` is the last handled version, if there is one.
    fn gap<'a>(&'a self, _received: &'a Received, _seen: Option<u64>) -> BoxFuture<'a, Result<OnGap, HandlerError>> {
        std::future::ready(Ok(OnGap::Later)).boxed()
    }

    /// Handles a restore or recovery of the ledger. Known entities may be ahead of the restored state, so read them
    /// again.
    fn lineage_rose(&self, _lineage: u16) -> BoxFuture<'_, Result<(), HandlerError>> {
        std::future::ready(Ok(())).boxed()
    }
}

/// One worker of a consumer. Any number may run, in any number of processes.
pub struct Consumer {
    broker: SharedBroker,
    settings: Settings,
    inbox: SharedInbox,
    handler: Arc<dyn Handler>,
}

impl Consumer {
    /// Creates a worker. All workers of one process share one inbox.
    pub fn new(broker: SharedBroker, settings: Settings, inbox: SharedInbox, handler: impl Handler) -> Consumer {
        Consumer { broker, settings, inbox, handler: Arc::new(handler) }
    }

    /// Consumes until `stop` becomes true or its sender is dropped, and finishes the events that it has begun.
    /// Reconnects after a broker failure.
    pub async fn run(&self, stop: watch::Receiver<bool>) {
        work::run(self, stop).await;
    }
}
