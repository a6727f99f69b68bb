//! The relay: publishes the rows of the outbox to the stream, each exactly once and under its own number.
//!
//! The stream's sequence number *is* the event's number. Event n is published on the condition that the stream ends
//! with n - 1, so the broker's compare-and-set is the fence. It keeps gaps and second copies out, also if there are two
//! relays, or if a publish arrives after its sender gave up. The same holds if the broker has lost its last messages.
//! The relay runs on the leader to save traffic, and not for safety.
//!
//! A session starts on a new connection. It reads the stream's last number L, and checks the messages up to L against
//! their rows. Then it publishes from L + 1 with a bounded window in flight. After any error the window is dropped, and a new
//! session reads L again. So a broker that was wiped or restored gets its events from the outbox again, under the same
//! numbers. The ledger gets a report first, so that it keeps these rows until the stream has them. The relay never
//! guesses: if a stream is ahead of the ledger, or has other events, it stops until an operator has looked.
//!
//! The relay never stops sales. While the broker is down the outbox grows, and the ledger's policy bounds it.

mod ownership;
mod session;
mod status;

pub use ownership::{acknowledge_alone, claim_outbox};
pub use status::{Phase, Status};

use std::sync::Arc;
use std::time::Duration;

use holdfast_raft::node::Unavailable;
use tokio::time::sleep;

use crate::backoff::{Backoff, jittered};
use crate::broker::{BrokerError, SharedBroker};
use crate::outbox::Outbox;
use status::Board;

/// The limits and pauses of a relay.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Settings {
    /// The number of publishes that wait for their acknowledgement at the same time.
    pub window_max: usize,
    /// A publish that is not acknowledged within this time ends the session.
    pub ack_timeout: Duration,
    /// The relay reports its progress to the ledger after this many events …
    pub mirror_events: u64,
    /// … or after this time.
    pub mirror_interval: Duration,
    /// The first pause after an error. Pauses grow, are spread by half …
    pub backoff_min: Duration,
    /// … and have this maximum.
    pub backoff_max: Duration,
    /// The pause before it looks again at a stream that only an operator can repair.
    pub stopped_pause: Duration,
    /// The pause before a node checks again whether it leads.
    pub leader_look: Duration,
    /// The pause before it looks again at the stream's end while there is nothing to publish. So events that the stream
    /// loses then are replaced, too.
    pub stream_look: Duration,
    /// Interval between two attempts to give the stream more copies, while there is nothing to send.
    pub spread_interval: Duration,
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
            stopped_pause: Duration::from_secs(10),
            leader_look: Duration::from_millis(200),
            stream_look: Duration::from_secs(5),
            spread_interval: Duration::from_secs(60),
        }
    }
}

/// The reason why a session ended.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
enum RelayError {
    /// Another node leads now.
    #[error("this node is no longer the leader")]
    NotLeading,
    /// The stream has lost events that it had acknowledged, and the ledger now knows this.
    #[error("the stream has lost its events after {0}; republishing them")]
    Lost(u64),
    /// The outbox has changed: a lineage has begun, or rows were dropped.
    #[error("the outbox changed during the session")]
    MovedOn,
    #[error(transparent)]
    Broker(#[from] BrokerError),
    #[error("the ledger: {0}")]
    Ledger(#[from] Unavailable),
    /// An operator has to look.
    #[error("{0}")]
    Stopped(String),
}

/// The relay of one node. Clones show the same status.
pub struct Relay<O> {
    outbox: Arc<O>,
    broker: SharedBroker,
    settings: Settings,
    board: Board,
}

impl<O> Clone for Relay<O> {
    fn clone(&self) -> Relay<O> {
        Relay {
            outbox: self.outbox.clone(),
            broker: self.broker.clone(),
            settings: self.settings,
            board: self.board.clone(),
        }
    }
}

impl<O: Outbox> Relay<O> {
    pub fn new(outbox: O, broker: SharedBroker, settings: Settings) -> Relay<O> {
        Relay { outbox: Arc::new(outbox), broker, settings, board: Board::default() }
    }

    pub fn status(&self) -> Status {
        self.board.status()
    }

    /// Returns a handle to the status that does not depend on the type of the outbox.
    pub fn watch(&self) -> StatusWatch {
        StatusWatch(self.board.clone())
    }

    /// Relays while it is polled and this node leads.
    pub async fn run(&self) {
        let backoff = Backoff::new(self.settings.backoff_min, self.settings.backoff_max);
        let mut delay = None;
        status::show_phase(self.status().phase);
        loop {
            if !self.outbox.leads() {
                self.board.follows();
                sleep(self.settings.leader_look).await;
                continue;
            }
            let Err(ended) = self.session(&mut delay).await;
            let pause = match &ended {
                RelayError::NotLeading => continue,
                RelayError::Stopped(_) => self.settings.stopped_pause,
                // Another relay was faster, or a late publish has arrived. The next session shows which.
                RelayError::Broker(BrokerError::WrongLast(_)) | RelayError::Lost(_) | RelayError::MovedOn => {
                    self.settings.backoff_min
                }
                RelayError::Broker(_) | RelayError::Ledger(_) => {
                    let next = backoff.after(delay);
                    *delay.insert(next)
                }
            };
            self.board.ended(&ended);
            sleep(jittered(pause)).await;
        }
    }
}

/// The status of a relay, for views.
#[derive(Clone)]
pub struct StatusWatch(Board);

impl StatusWatch {
    pub fn status(&self) -> Status {
        self.0.status()
    }
}
