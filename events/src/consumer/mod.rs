//! Consumers of the ledger's events: durable, in order per entity, and each event takes effect once.
//!
//! A broker delivers at least once, late, twice and in the wrong order, and several workers share one durable consumer.
//! The entity's version, which rises by one with every change, corrects this. An event with a known version is
//! acknowledged and dropped, and one with the next version is handled. After a gap, the handler reads the entity from
//! the ledger, or the event comes again later. The [`Inbox`] stores the versions. Acknowledgements prove nothing, so a
//! handler's effects must be idempotent: commands with deterministic ids, or effects that the inbox covers.
//!
//! An event that cannot be read or handled does not block others. It goes to the dead-letter stream with its reason,
//! and an operator can replay it. The handler decides whether another party is merely away (`HandlerError::Away`) or
//! the message itself is bad; only the latter is counted. The count is ours, because the broker's would include waiting
//! for a gap to close.
//!
//! When a lineage rises, versions start again, because a restored ledger may have gone back. Entities are then read
//! again.

mod inbox;
mod outage;
mod work;

#[cfg(not(madsim))]
pub use inbox::FileInbox;
pub use inbox::{Inbox, InboxError, Key, MemoryInbox, Place, SharedInbox, shared};

use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use tokio::sync::watch;

use crate::backoff::Backoff;
use crate::broker::{SharedBroker, StartAt};
use crate::wire;

/// The consumer's name, filter and time limits.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    /// The consumer's name: workers of the same name share its messages. Letters, digits, `-` and `_`.
    pub durable: String,
    /// The subjects, as [`wire::filter`] names them. `None` for all of them.
    pub filter: Option<String>,
    /// The start of a consumer that the broker does not know yet.
    pub start: StartAt,
    /// The number of messages in one fetch. Those of one entity are handled one after the other, and different entities
    /// at the same time.
    pub batch_max: usize,
    /// The number of messages that may be postponed at the same time. At this number no new ones arrive.
    pub put_off_max: usize,
    /// The longest time for handling an event. Beyond it the attempt ends, and the event comes again.
    pub handle_timeout: Duration,
    /// Messages that are neither acknowledged nor reported as in work within this time come again, because their worker
    /// has failed.
    pub ack_wait: Duration,
    /// The first pause before a message comes again. Pauses grow …
    pub retry_min: Duration,
    /// … up to this.
    pub retry_max: Duration,
    /// A message becomes a dead letter after this many failures …
    pub failures_max: u32,
    /// … or after this many deliveries without a result, whatever the reason.
    pub deliveries_max: u64,
}

impl Settings {
    pub fn new(durable: impl Into<String>, filter: impl Into<Option<String>>) -> Settings {
        Settings {
            durable: durable.into(),
            filter: filter.into(),
            start: StartAt::First,
            batch_max: 32,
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

/// An event with the data of its delivery.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Received {
    pub message: wire::Message,
    /// The number of deliveries, with this one.
    pub deliveries: u64,
    /// The event was a dead letter, and an operator has replayed it. Later events of the entity may have been handled
    /// before.
    pub replayed: bool,
}

/// The reason why a message could not be handled now.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum HandlerError {
    /// Another party is away. The event comes again, and nothing is counted.
    #[error("{0}")]
    Away(String),
    /// The event comes again after this time, however often. The handler counts by itself.
    #[error("{1}")]
    Later(Duration, String),
    /// The attempt failed. The event comes again a few times, and then it is a dead letter.
    #[error("{0}")]
    Failed(String),
    /// The event can never be handled, and becomes a dead letter at once.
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
    /// Let the event come again later, because the missing ones are on their way.
    Later,
}

/// The handler of a consumer's events.
pub trait Handler: Send + Sync + 'static {
    /// Handles one event. It may come more than once, in rare cases after it succeeded.
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>>;

    /// Handles an event whose predecessors have not arrived. `seen` is the last handled version, if there is one.
    fn gap<'a>(&'a self, _received: &'a Received, _seen: Option<u64>) -> BoxFuture<'a, Result<OnGap, HandlerError>> {
        std::future::ready(Ok(OnGap::Later)).boxed()
    }

    /// Handles a restore or recovery of the ledger. Known entities may be newer than the truth, so read them again.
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

    /// Consumes until `stop` becomes true or its sender is dropped, and finishes the current events. After a failure of
    /// the broker it connects again.
    pub async fn run(&self, stop: watch::Receiver<bool>) {
        work::run(self, stop).await;
    }
}
