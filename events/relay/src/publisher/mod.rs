//! The relay: publishes the outbox to the stream, each event exactly once and under its own sequence number.
//!
//! The stream's sequence number *is* the event's number. Event n is published on the condition that the stream ends at
//! n - 1, so the broker's compare-and-set acts as the fence. It prevents gaps and duplicates even if two relays run, if
//! a publish arrives after its sender timed out, or if the broker has lost its last messages. Running only on the
//! leader saves traffic; safety does not depend on it.
//!
//! Each session opens a new connection, reads the stream's last sequence number L, and verifies the messages up to L
//! against the outbox. It then publishes from L + 1 with a bounded window in flight. Any error discards the window, and
//! a new session reads L again. So a broker that was wiped or restored is repopulated from the outbox, under the same
//! numbers. The relay first reports such a loss to the ledger, which then retains these rows until the stream has them.
//! A stream that has lost its first events before their age is replaced in the same way.
//! The relay never guesses: if the stream is ahead of the ledger or has different events, it stops until an operator
//! intervenes. A gap further back does not stop it: each session looks for those while it publishes, and reports them.
//!
//! The relay never blocks sales. While the broker is down the outbox grows, up to the limit in the ledger's policy.

mod audit;
mod ownership;
mod session;
mod status;

pub use ownership::{acknowledge_alone, claim_outbox};
pub use status::{Phase, Status};

use std::sync::Arc;
use std::time::Duration;

use holdfast_events::backoff::{Backoff, jittered};
use holdfast_events::broker::{BrokerError, SharedBroker};
use holdfast_raft::node::Unavailable;
use tokio::time::sleep;

use crate::check::CheckError;
use crate::outbox::Outbox;
use status::SharedStatus;

/// The limits, timeouts and intervals of a relay.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Settings {
    /// The maximum number of unacknowledged publishes in flight.
    pub window_max: usize,
    /// A publish that is not acknowledged within this time ends the session.
    pub ack_timeout: Duration,
    /// The relay checkpoints its progress in the ledger after this many events.
    pub mirror_events: u64,
    /// The interval after which it checkpoints any progress, however small.
    pub mirror_interval: Duration,
    /// The initial backoff after an error. It doubles with each failure, and has a jitter of up to half.
    pub backoff_min: Duration,
    /// The maximum backoff.
    pub backoff_max: Duration,
    /// The delay before it rechecks a stream that only an operator can repair.
    pub stopped_backoff: Duration,
    /// The interval at which a node checks whether it is the leader.
    pub leader_poll_interval: Duration,
    /// The interval at which an idle relay polls the stream's last sequence number, so that it also notices and
    /// republishes events that the stream loses meanwhile.
    pub stream_poll_interval: Duration,
    /// The interval at which an idle relay tries to raise the stream's replica count.
    pub spread_interval: Duration,
    /// The least and the greatest number of the stream's newest events in which a session looks for gaps.
    pub audited_min: u64,
    pub audited_max: u64,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            window_max: 512,
            ack_timeout: Duration::from_secs(5),
            mirror_events: 4_096,
            mirror_interval: Duration::from_secs(5),
            backoff_min: Duration::from_millis(50),
            backoff_max: Duration::from_secs(5),
            stopped_backoff: Duration::from_secs(10),
            leader_poll_interval: Duration::from_millis(200),
            stream_poll_interval: Duration::from_secs(5),
            spread_interval: Duration::from_secs(60),
            audited_min: 10_000,
            audited_max: 1_000_000,
        }
    }
}

/// The reason why a session ended.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
enum RelayError {
    /// Another node is the leader now.
    #[error("this node is no longer the leader")]
    NotLeader,
    /// The stream has lost events that it had acknowledged, and the ledger has recorded the loss.
    #[error("the stream has lost its events after {0}; republishing them")]
    Lost(u64),
    /// The stream had lost events at its beginning before their age, and was removed.
    #[error("the stream has lost its events up to {0}; republishing them")]
    LostBeginning(u64),
    /// The outbox has changed under the session: a new lineage has begun, rows were dropped, or a loss was recorded.
    #[error("the outbox changed during the session")]
    OutboxChanged,
    #[error(transparent)]
    Broker(#[from] BrokerError),
    #[error("the ledger: {0}")]
    Ledger(#[from] Unavailable),
    #[error(transparent)]
    Comparison(#[from] CheckError),
    /// The stream needs an operator's intervention.
    #[error("{0}")]
    Stopped(String),
}

/// The relay of one node. Clones share its status.
pub struct Relay<O> {
    outbox: Arc<O>,
    broker: SharedBroker,
    settings: Settings,
    shared: SharedStatus,
}

impl<O> Clone for Relay<O> {
    fn clone(&self) -> Relay<O> {
        Relay {
            outbox: self.outbox.clone(),
            broker: self.broker.clone(),
            settings: self.settings,
            shared: self.shared.clone(),
        }
    }
}

impl<O: Outbox> Relay<O> {
    pub fn new(outbox: O, broker: SharedBroker, settings: Settings) -> Relay<O> {
        Relay { outbox: Arc::new(outbox), broker, settings, shared: SharedStatus::default() }
    }

    pub fn status(&self) -> Status {
        self.shared.status()
    }

    /// Returns a handle to the status that does not depend on the type of the outbox.
    pub fn watch(&self) -> StatusWatch {
        StatusWatch(self.shared.clone())
    }

    /// Relays events whenever this node is the leader. Never returns.
    pub async fn run(&self) {
        let backoff = Backoff::new(self.settings.backoff_min, self.settings.backoff_max);
        let mut delay = None;
        status::show_phase(self.status().phase);
        loop {
            if !self.outbox.leads() {
                self.shared.set_following();
                sleep(self.settings.leader_poll_interval).await;
                continue;
            }
            let Err(ended) = self.session(&mut delay).await;
            let wait = match &ended {
                RelayError::NotLeader => continue,
                RelayError::Stopped(_) => self.settings.stopped_backoff,
                // Another relay was faster, or a late publish has arrived. The next session shows which.
                RelayError::Broker(BrokerError::WrongLast(_))
                | RelayError::Lost(_)
                | RelayError::LostBeginning(_)
                | RelayError::OutboxChanged => self.settings.backoff_min,
                RelayError::Broker(_) | RelayError::Ledger(_) | RelayError::Comparison(_) => {
                    let next = backoff.after(delay);
                    *delay.insert(next)
                }
            };
            self.shared.ended(&ended, self.broker.is_external());
            sleep(jittered(wait)).await;
        }
    }
}

/// A read-only handle to a relay's status.
#[derive(Clone)]
pub struct StatusWatch(SharedStatus);

impl StatusWatch {
    pub fn status(&self) -> Status {
        self.0.status()
    }
}
