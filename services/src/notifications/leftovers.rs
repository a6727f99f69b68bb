//! Finishes the events that still waited when the ledger was backed up.
//!
//! A restored ledger's stream begins with its first new event. The earlier ones are in its outbox, and its record of
//! the progress shows which of them are done. The others are sent to their consumer alone, like replayed dead letters.
//! So all instances share them, and they are retried like any event.
//!
//! An instance may acknowledge one without recording it: it crashes before its report, or has not yet heard of the
//! restore. So the broker's acknowledgement floor counts too, or the next start would send the event again.

use std::convert::Infallible;
use std::time::Duration;

use holdfast_events::broker::{BrokerError, Connection, DEAD_STREAM, Message, SharedBroker, StreamSettings};
use holdfast_events::dead;
use holdfast_events::wire::header::CE_ID;
use holdfast_events::wire::{Envelope, Structured};
use holdfast_ledger::entities::Progress;
use holdfast_ledger::planted::{Bug, at_work};
use serde::Deserialize;
use serde_json::value::RawValue;
use tokio::time::{Instant, sleep};

use super::progress::{Tracker, durable};
use crate::client::{RequestError, Signed};

/// The interval at which the cached progress is checked for a restore.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The interval between two attempts, and between two checks that the broker still has the events.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);

#[derive(Deserialize)]
struct Page {
    events: Vec<Structured<Box<RawValue>>>,
}

#[derive(Debug, thiserror::Error)]
enum Error {
    #[error(transparent)]
    Ledger(#[from] RequestError),
    #[error(transparent)]
    Broker(#[from] BrokerError),
}

/// How far the events from before one restore are sent.
#[derive(Default)]
struct Position {
    lineage: u16,
    /// The last event that was read.
    after: Option<u64>,
    is_complete: bool,
    sent: Option<Sent>,
}

/// The events that the broker has to keep until they are done.
struct Sent {
    /// Their numbers in the outbox.
    events: Vec<u64>,
    /// The last one's id, and its number at the broker.
    id: String,
    stored: u64,
}

/// The leftovers of one consumer.
pub(super) struct Leftovers<F> {
    pub(super) api: Signed,
    pub(super) broker: SharedBroker,
    pub(super) tracker: Tracker,
    /// Returns whether an event concerns the consumer.
    pub(super) concerns: F,
}

impl<F: Fn(&Envelope) -> bool> Leftovers<F> {
    /// Sends them after each restore, and again if the broker loses them.
    pub(super) async fn run(self) -> Infallible {
        let (mut position, mut due) = (Position::default(), Instant::now());
        loop {
            sleep(POLL_INTERVAL).await;
            let Some((lineage, done)) = self.tracker.after_restore().filter(|_| due <= Instant::now()) else {
                continue;
            };
            if position.lineage != lineage {
                position = Position { lineage, ..Position::default() };
            }
            position.sent.take_if(|sent| sent.events.iter().all(|seq| done.covers(*seq, *seq)));
            if position.is_complete && position.sent.is_none() {
                continue;
            }
            match self.advance(&mut position, &done).await {
                Ok(()) => {}
                // The outbox has dropped the next events.
                Err(Error::Ledger(RequestError::Refused { status: 410, .. })) => position.after = None,
                // The consumers log such failures.
                Err(error) => tracing::debug!("events from before the restore wait: {error}"),
            }
            due = Instant::now() + CHECK_INTERVAL;
        }
    }

    async fn advance(&self, position: &mut Position, done: &Progress) -> Result<(), Error> {
        let connection = self.broker.connect().await?;
        connection.ensure(&StreamSettings::dead()).await?;
        if let Some(Sent { events, id, stored }) = &position.sent {
            // The floor is read first, so that it is not that of a broker which has lost the events.
            let (name, consumers) = (durable(self.tracker.consumer), connection.consumers(DEAD_STREAM).await?);
            let kept = connection.message(DEAD_STREAM, *stored).await?;
            if kept.is_none_or(|kept| kept.message.header(CE_ID) != Some(id.as_str())) {
                *position = Position { lineage: position.lineage, ..Position::default() };
            } else if consumers.iter().any(|it| it.name == name && it.ack_floor >= *stored) {
                events.iter().for_each(|seq| self.tracker.skip(position.lineage, *seq));
            }
        }
        while !position.is_complete {
            self.send_page(&*connection, position, done).await?;
        }
        Ok(())
    }

    async fn send_page(
        &self,
        connection: &dyn Connection,
        position: &mut Position,
        done: &Progress,
    ) -> Result<(), Error> {
        let end_of_run = |seq| done.done.iter().find(|run| (run.0..=run.1).contains(&seq)).map_or(seq, |run| run.1);
        let after = position.after.map(|after| format!("&after={}", end_of_run(after))).unwrap_or_default();
        let Page { events } = self.api.get(&format!("/api/events?limit=100{after}")).await?;
        position.is_complete = events.is_empty();
        for event in events {
            let (lineage, seq) = event.position();
            let Some(seq) = seq.filter(|_| lineage < position.lineage) else {
                position.is_complete = true;
                break;
            };
            if !done.covers(seq, seq) && !at_work(Bug::ForgetWaitingEmails) {
                self.send(connection, position, event).await?;
            }
            position.after = Some(seq);
        }
        Ok(())
    }

    async fn send(
        &self,
        connection: &dyn Connection,
        position: &mut Position,
        event: Structured<Box<RawValue>>,
    ) -> Result<(), Error> {
        // An event of an unknown type is left to a newer build.
        let Some(mut message) = event.published().map(Message::from) else { return Ok(()) };
        let Ok(envelope) = Envelope::read(|name| message.header(name)) else { return Ok(()) };
        if !(self.concerns)(&envelope) {
            self.tracker.skip(position.lineage, envelope.seq);
            return Ok(());
        }
        let (consumer, Envelope { id, seq, .. }) = (durable(self.tracker.consumer), envelope);
        // The broker drops the copies of the other instances.
        message.headers.push(("Nats-Msg-Id".into(), format!("{consumer}:{id}")));
        let stored = dead::redo(connection, &consumer, message).await?;
        let mut events = position.sent.take().map(|sent| sent.events).unwrap_or_default();
        events.push(seq);
        position.sent = Some(Sent { events, id, stored });
        Ok(())
    }
}
