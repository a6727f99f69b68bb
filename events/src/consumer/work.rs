//! The loop of one worker: fetches events, handles them, and acknowledges them. It fetches while it handles.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::MutexGuard;
use std::time::Duration;

use futures_util::future::{Fuse, FusedFuture, FutureExt};
use futures_util::stream::{FuturesUnordered, StreamExt};
use holdfast_ledger::planted::{Bug, at_work};
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, sleep, timeout};

use super::inbox::{InboxError, Key, Position};
use super::outage::Outage;
use super::turns::{Turn, Turns};
use super::{Consumer, HandlerError, OnGap, Received, Settings};
use crate::backoff::{Backoff, jittered};
use crate::broker::{
    BrokerError, Connection, DEAD_STREAM, Delivery, Pull, PullSettings, StartAt, StreamSettings, ledger_stream,
    newest_lineage,
};
use crate::{dead, wire};

/// How long a fetch waits for a first message. Then the worker checks for a new lineage.
const FETCH_WAIT: Duration = Duration::from_secs(2);
/// The interval at which a worker checks whether it still stands by.
const STANDBY_POLL: Duration = Duration::from_millis(200);
/// The backoff before a worker retries after a missing stream or an unreachable broker.
const RECONNECT: Backoff = Backoff::new(Duration::from_millis(500), Duration::from_secs(2));
/// Maximum number of messages whose failures are counted. Beyond it, counting starts again for the oldest.
const FAILING_MAX: usize = 10_000;

/// The state of one worker while it is connected.
struct Work<'a> {
    consumer: &'a Consumer,
    connection: &'a dyn Connection,
    outage: &'a Outage,
    stop: &'a watch::Receiver<bool>,
    /// Set when one of the session's two loops ends. Then both do, because they share a connection.
    ended: &'a watch::Sender<bool>,
    /// One permit for each event that may be handled at a time.
    handlers: &'a Semaphore,
    stream: String,
    /// Failure counts by sequence number.
    failures: std::sync::Mutex<BTreeMap<u64, u32>>,
}

/// The reason why a delivery is not settled.
enum Unsettled {
    Unhandled(HandlerError),
    Later,
}

impl From<InboxError> for Unsettled {
    fn from(error: InboxError) -> Unsettled {
        Unsettled::Unhandled(HandlerError::Unavailable(error.to_string()))
    }
}

impl From<HandlerError> for Unsettled {
    fn from(trouble: HandlerError) -> Unsettled {
        Unsettled::Unhandled(trouble)
    }
}

pub(super) async fn run(consumer: &Consumer, stop: watch::Receiver<bool>) {
    let durable = &consumer.settings.durable;
    // Start the counter at 0, so that alerts see the first dead letter as an increase.
    dead_letters(durable).increment(0);
    let (outage, mut delay) = (Outage::default(), None);
    while !is_raised(&stop) {
        let began = Instant::now();
        let failure = session(consumer, &stop, &outage).await.err();
        if let Some(error) = failure.as_ref().filter(|error| outage.failed(error)) {
            tracing::warn!("consumer {durable}: {error}");
        }
        // The session worked for a while, so this is a new problem.
        let is_repeated = failure.is_some() && began.elapsed() <= FETCH_WAIT;
        let next = RECONNECT.after(delay.filter(|_| is_repeated));
        unless_stopped(&stop, sleep(jittered(next))).await;
        delay = Some(next);
    }
}

/// Returns the counter of a consumer's dead letters.
fn dead_letters(durable: &str) -> metrics::Counter {
    metrics::counter!("holdfast_dead_letters_total", "consumer" => durable.to_string())
}

fn is_raised(stop: &watch::Receiver<bool>) -> bool {
    // A dropped sender also means stop.
    *stop.borrow() || stop.has_changed().is_err()
}

/// Returns the result of `work`, or `None` if it is time to stop first.
async fn unless_stopped<T>(stop: &watch::Receiver<bool>, work: impl Future<Output = T>) -> Option<T> {
    let mut stop = stop.clone();
    tokio::select! {
        biased;
        _ = stop.wait_for(|raised| *raised) => None,
        done = work => Some(done),
    }
}

/// Consumes the stream of the newest lineage on one connection, until there is a newer one.
async fn session(consumer: &Consumer, stop: &watch::Receiver<bool>, outage: &Outage) -> Result<(), BrokerError> {
    let connection = consumer.broker.connect().await?;
    let Some(lineage) = newest_lineage(&*connection).await? else { return Ok(()) };
    connection.ensure(&StreamSettings::dead()).await?;
    let stream = ledger_stream(lineage);
    let fresh = pull(&consumer.settings, consumer.settings.filter.clone(), consumer.settings.start);
    let replayed = pull(&consumer.settings, Some(dead::redo_subject(&consumer.settings.durable)), StartAt::First);
    let fresh = connection.pull(&stream, fresh).await?;
    let replayed = connection.pull(DEAD_STREAM, replayed).await?;
    let handlers = Semaphore::new(consumer.settings.handlers_max);
    let ended = watch::Sender::new(false);
    let work = |stream: String| Work {
        consumer,
        connection: &*connection,
        outage,
        stop,
        ended: &ended,
        handlers: &handlers,
        stream,
        failures: std::sync::Mutex::default(),
    };
    let (main, redo) = (work(stream), work(DEAD_STREAM.into()));
    // `join` would poll both loops for each one's event.
    let loops = FuturesUnordered::from_iter([main.follow(&*fresh, Some(lineage)), redo.follow(&*replayed, None)]);
    let results: Vec<Result<(), BrokerError>> = loops.collect().await;
    if is_raised(stop) {
        // Acknowledgements are only queued. Once a later request has its response, the process may exit.
        let _ = timeout(FETCH_WAIT, connection.streams()).await;
    }
    results.into_iter().collect()
}

fn pull(settings: &Settings, filter: Option<String>, start: StartAt) -> PullSettings {
    PullSettings {
        durable: Some(settings.durable.clone()),
        filter,
        start,
        ack_wait: settings.ack_wait,
        ack_pending_max: settings.put_off_max,
    }
}

impl Work<'_> {
    /// Handles events until it is time to stop, the other loop has ended, or a newer lineage than `lineage` exists.
    async fn follow(&self, pull: &dyn Pull, lineage: Option<u16>) -> Result<(), BrokerError> {
        let batch_max = self.consumer.settings.batch_max;
        let mut turns = Turns::default();
        let mut unsettled = FuturesUnordered::new();
        // A fetch outlives the events that end meanwhile, because a dropped one would lose its messages.
        let mut fetch = pin!(Fuse::terminated());
        let mut result = loop {
            let room = batch_max.saturating_sub(unsettled.len());
            if fetch.is_terminated() && room >= batch_max.div_ceil(4) {
                fetch.set(self.unless_ended(self.fetch(pull, room, lineage)).fuse());
            }
            let fetched = tokio::select! {
                biased;
                Some(settled) = unsettled.next() => match settled {
                    Ok(()) => continue,
                    Err(error) => break Err(error),
                },
                fetched = &mut fetch => fetched,
            };
            let deliveries = match fetched {
                Some(Ok(Some(deliveries))) => deliveries,
                Some(Ok(None)) | None => break Ok(()),
                Some(Err(error)) => break Err(error),
            };
            for (delivery, turn) in turns.assign(deliveries) {
                unsettled.push(self.take_in_turn(delivery, turn, lineage.is_none()));
            }
        };
        fetch.set(Fuse::terminated());
        if result.is_err() {
            self.ended.send_replace(true);
        }
        // A handler that is cut short would repeat its effect at the redelivery.
        while let Some(settled) = unsettled.next().await {
            result = result.and(settled);
        }
        self.ended.send_replace(true);
        result
    }

    /// Returns up to `limit` deliveries, or `None` at the end of a stream that a newer lineage has superseded.
    async fn fetch(
        &self,
        pull: &dyn Pull,
        limit: usize,
        lineage: Option<u16>,
    ) -> Result<Option<Vec<Delivery>>, BrokerError> {
        while self.consumer.handler.stands_by() {
            sleep(STANDBY_POLL).await;
        }
        let fetched = pull.fetch(limit, FETCH_WAIT).await?;
        if lineage.is_some() && self.outage.ended() {
            tracing::info!("consumer {}: the broker is available again", self.consumer.settings.durable);
        }
        // Entities of postponed events are read again with the new lineage.
        let is_superseded =
            fetched.is_empty() && newest_lineage(self.connection).await? != lineage && lineage.is_some();
        Ok((!is_superseded).then_some(fetched))
    }

    /// Returns the result of `work`, or `None` if the worker stops or its session ends first.
    async fn unless_ended<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        unless_stopped(self.stop, unless_stopped(&self.ended.subscribe(), work)).await.flatten()
    }

    /// Handles a delivery once it is its turn and a handler is free. A worker that ends before that hands it back.
    async fn take_in_turn(&self, delivery: Delivery, mut turn: Turn, replayed: bool) -> Result<(), BrokerError> {
        let wait = async {
            turn.wait().await;
            self.handlers.acquire().await
        };
        let Some(_handler) = self.keeping(&delivery, self.unless_ended(wait)).await else {
            return delivery.nak(Duration::ZERO).await;
        };
        self.take_in(&delivery, replayed).await
    }

    /// Handles one delivery. Returns only errors of the broker.
    async fn take_in(&self, delivery: &Delivery, replayed: bool) -> Result<(), BrokerError> {
        let message = match wire::Message::read(|name| delivery.message.header(name), &delivery.message.body) {
            Ok(message) => message,
            Err(malformed) => return self.bury(delivery, None, &malformed.to_string()).await,
        };
        let received = Received { message, deliveries: delivery.deliveries, replayed };
        if at_work(Bug::AckBeforeHandled) {
            delivery.ack().await?;
        }
        match self.keeping(delivery, self.settle(&received)).await {
            Ok(()) => {
                self.failing().remove(&delivery.seq);
                delivery.ack().await
            }
            Err(Unsettled::Later) => self.postpone(delivery, &received, "an earlier event has not arrived").await,
            Err(Unsettled::Unhandled(HandlerError::Unavailable(reason))) => {
                self.postpone(delivery, &received, &reason).await
            }
            Err(Unsettled::Unhandled(HandlerError::Later(delay, _))) => delivery.nak(delay).await,
            Err(Unsettled::Unhandled(HandlerError::Hopeless(reason))) => {
                self.bury(delivery, Some(&received), &reason).await
            }
            Err(Unsettled::Unhandled(HandlerError::Failed(reason))) => {
                if self.count_failure(delivery.seq) >= self.consumer.settings.failures_max {
                    return self.bury(delivery, Some(&received), &reason).await;
                }
                self.postpone(delivery, &received, &reason).await
            }
        }
    }

    /// Runs `work`, and meanwhile sends in-progress acknowledgements so that no other worker gets the delivery.
    async fn keeping<T>(&self, delivery: &Delivery, work: impl Future<Output = T>) -> T {
        let keep = async {
            loop {
                tokio::time::sleep(self.consumer.settings.ack_wait / 3).await;
                if let Err(error) = delivery.keep().await {
                    tracing::debug!(%error, "cannot send the in-progress acknowledgement of an event");
                }
            }
        };
        tokio::select! {
            biased;
            done = work => done,
            () = keep => unreachable!("it continues until the work is done"),
        }
    }

    /// Handles the event if it is next in its entity's order.
    async fn settle(&self, received: &Received) -> Result<(), Unsettled> {
        let envelope = &received.message.envelope;
        self.follow_lineage(envelope.lineage).await?;
        let inbox = &self.consumer.inbox;
        // A message that was not acknowledged in time can reach another worker while the first still handles it.
        let Some(_claim) = inbox.claim(Key::of(envelope)) else { return Err(Unsettled::Later) };
        match inbox.place(envelope) {
            Position::Over => return Ok(()),
            // An operator has replayed it, so it is handled even after later events.
            _ if received.replayed => {}
            Position::Seen => return Ok(()),
            Position::Next => {}
            Position::Gap(seen) => match self.consumer.handler.gap(received, seen).await? {
                OnGap::Handle => {}
                OnGap::Later => return Err(Unsettled::Later),
                OnGap::CaughtUp { version } => {
                    inbox.record(envelope, version)?;
                    // The state that was read may be older than the event. The missing changes then arrive soon.
                    return if version >= envelope.version { Ok(()) } else { Err(Unsettled::Later) };
                }
            },
        }
        let begun = Instant::now();
        match timeout(self.consumer.settings.handle_timeout, self.consumer.handler.handle(received)).await {
            Ok(handled) => handled?,
            Err(_) => return Err(HandlerError::Unavailable("the handler timed out".into()).into()),
        }
        tracing::trace!(
            target: "holdfast::spans",
            span = "consume",
            consumer = self.consumer.settings.durable.as_str(),
            event = envelope.event_type.name(),
            order = received.message.body.order().map(tracing::field::display),
            traceparent = envelope.traceparent.as_str(),
            duration_us = begun.elapsed().as_micros() as u64
        );
        inbox.record(envelope, envelope.version)?;
        Ok(())
    }

    async fn follow_lineage(&self, lineage: u16) -> Result<(), Unsettled> {
        if lineage <= self.consumer.inbox.lineage() {
            return Ok(());
        }
        self.consumer.handler.lineage_rose(lineage).await?;
        Ok(self.consumer.inbox.raise(lineage)?)
    }

    async fn postpone(&self, delivery: &Delivery, received: &Received, reason: &str) -> Result<(), BrokerError> {
        if delivery.deliveries >= self.consumer.settings.deliveries_max {
            let reason = format!("delivered {} times; last: {reason}", delivery.deliveries);
            return self.bury(delivery, Some(received), &reason).await;
        }
        let (durable, id) = (&self.consumer.settings.durable, &received.message.envelope.id);
        tracing::debug!(durable, id, deliveries = delivery.deliveries, "an event will be redelivered later: {reason}");
        delivery.nak(self.consumer.settings.retry_after(delivery.deliveries)).await
    }

    /// Dead-letters the message, with the reason. Later events of the same entity are handled as if it had been
    /// handled.
    async fn bury(&self, delivery: &Delivery, received: Option<&Received>, reason: &str) -> Result<(), BrokerError> {
        let durable = &self.consumer.settings.durable;
        tracing::error!(durable, stream = self.stream, seq = delivery.seq, "an event is dead-lettered: {reason}");
        dead_letters(durable).increment(1);
        dead::bury(self.connection, durable, &self.stream, delivery, reason).await?;
        self.failing().remove(&delivery.seq);
        if let Some(envelope) = received.map(|received| &received.message.envelope) {
            // Without the record, the next event waits for this one, and becomes a dead letter after it.
            if let Err(error) = self.consumer.inbox.record(envelope, envelope.version) {
                tracing::warn!(durable, "{error}");
            }
        }
        delivery.ack().await
    }

    fn count_failure(&self, seq: u64) -> u32 {
        let mut failing = self.failing();
        let count = failing.entry(seq).or_insert(0);
        *count += 1;
        let count = *count;
        if failing.len() > FAILING_MAX {
            failing.pop_first();
        }
        count
    }

    fn failing(&self) -> MutexGuard<'_, BTreeMap<u64, u32>> {
        self.failures.lock().expect("no holder of the counts panics")
    }
}
