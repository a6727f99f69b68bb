//! One relay session: verifies the stream's tail on a new connection, then publishes from there until an error occurs.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use futures_util::stream::{FuturesOrdered, StreamExt};
use holdfast_events::broker::{
    Acknowledged, BrokerError, Connection, Message, StreamSettings, StreamState, ledger_stream, newest_lineage,
};
use holdfast_events::wire;
use holdfast_ledger::event::Event;
use holdfast_ledger::planted::{Bug, at_work};
use holdfast_raft::node::Unavailable;
use tokio::time::{Instant, sleep_until};

use super::{Relay, RelayError};
use crate::check::{OutboxRows, compare, lost_before};
use crate::outbox::{Outbox, OutboxStats};

/// The number of outbox rows per read.
const PAGE_ROWS: usize = 100;

/// A stream whose tail has been verified.
pub(super) struct Opened {
    pub connection: Arc<dyn Connection>,
    pub stream: String,
    lineage: u16,
    cluster: String,
    /// The first event that both the stream and the outbox have.
    pub first: u64,
    pub last: u64,
    /// The ledger's count of stream losses when the session began.
    losses: u32,
}

/// The publishes in flight.
struct Window {
    acks: FuturesOrdered<Acknowledged>,
    /// The last event that was sent.
    sent: u64,
    /// The last event that the stream has acknowledged.
    confirmed: u64,
    /// The deadline for the oldest outstanding acknowledgement.
    ack_deadline: Instant,
    /// When the stream's last sequence number was last confirmed.
    confirmed_at: Instant,
}

/// The stream's progress as it is checkpointed in the ledger.
struct Checkpoint {
    /// The last sequence number that the ledger has recorded, or is about to record.
    recorded: u64,
    recorded_at: Instant,
    /// The last checkpoint failed, so the next one waits for the timer.
    failed: bool,
    in_flight: Option<BoxFuture<'static, Result<(), Unavailable>>>,
}

/// The reason why the publish loop woke up.
enum Step {
    Acknowledged(u64),
    Applied,
    Checkpointed(Result<(), Unavailable>),
    Tick,
}

impl<O: Outbox> Relay<O> {
    /// Runs a session until it fails, and returns the reason. `delay` is the last backoff; it is reset when an event is
    /// acknowledged, or when the session is idle without errors.
    pub(super) async fn session(&self, delay: &mut Option<Duration>) -> Result<Infallible, RelayError> {
        self.shared.set_opening();
        let opening = tokio::time::timeout(self.settings.ack_timeout * 2, self.open()).await;
        let timed_out = || BrokerError::Unavailable("timed out".into());
        let opened = opening.map_err(|_| RelayError::Broker(timed_out()))??;
        self.shared.set_relaying(&opened.stream, opened.last);
        let audit = async {
            self.audit(&opened).await;
            std::future::pending().await
        };
        tokio::select! {
            biased;
            ended = self.publish_loop(&opened, delay) => ended,
            never = audit => never,
        }
    }

    /// Connects, creates the stream if necessary, and checks that its tail matches the outbox.
    async fn open(&self) -> Result<Opened, RelayError> {
        // Update the backlog first, because it also grows while the broker is down.
        self.shared.record_backlog(&self.outbox.rows(0, 0).await?.stats);
        let connection = self.broker.connect().await?;
        // Any event in the stream beyond this range does not come from this ledger.
        let stats = self.outbox.stats().await?;
        self.shared.record_backlog(&stats);
        let OutboxStats { lineage, last: emitted, first: kept, .. } = stats;
        if let Some(newer) = newest_lineage(&*connection).await?.filter(|newest| *newest > lineage) {
            return Err(RelayError::Stopped(format!(
                "the broker holds events of lineage {newer} and this ledger is of lineage {lineage}: an older ledger must not publish to the same broker. \
                 Stop this cluster if the restored one replaces it. If that one was given up, run `nats stream rm {}`, \
                 or restore again with a --lineage above {newer}",
                ledger_stream(newer)
            )));
        }
        let first = self.first_of_lineage(&stats).await?;
        let (stream, cluster) = (ledger_stream(lineage), self.outbox.cluster());
        // Record a loss in the ledger before creating the stream, so that the ledger retains the rows that the stream
        // needs.
        let stream_last = connection.state(&stream).await?.map_or(0, |state| state.last).max(first - 1);
        if stream_last < stats.acked {
            self.outbox.acknowledge(stream_last, stats.losses + 1).await?;
            return Err(RelayError::Lost(stream_last));
        }
        let settings = StreamSettings::ledger(lineage, first);
        let mut state = connection.ensure(&settings).await?;
        if state.last + 1 < first && state.first > state.last {
            // The stream is empty, and was created while the outbox still had older rows. It is created again, so that
            // it starts at `first`.
            connection.remove(&stream).await?;
            state = connection.ensure(&settings).await?;
        }
        if state.last > emitted {
            let finding = format!("{stream} ends with event {} and the ledger has emitted {emitted}", state.last);
            return Err(foreign(&stream, finding));
        }
        if state.last + 1 < first {
            return Err(RelayError::Stopped(format!(
                "{stream} ends with event {} and events before {first} are no longer stored: run `nats stream rm {stream}`, and it is created again from {first}",
                state.last
            )));
        }
        let first = first.max(kept).max(state.first);
        let opened = Opened { connection, stream, lineage, cluster, first, last: state.last, losses: stats.losses };
        if at_work(Bug::SkipOutboxOnLeaderChange) {
            return Ok(Opened { last: emitted, ..opened });
        }
        self.check_end(&opened, stats.acked).await?;
        self.check_beginning(&opened, state).await?;
        Ok(opened)
    }

    /// Removes a stream that has lost its first events, because nothing can be inserted there. The next session fills a
    /// new one from the outbox, which has all that this one had.
    async fn check_beginning(&self, opened: &Opened, state: StreamState) -> Result<(), RelayError> {
        if at_work(Bug::TrustStreamBeginning) {
            return Ok(());
        }
        let Some(row) = lost_before(&OutboxRows(&*self.outbox), &*opened.connection, state).await? else {
            return Ok(());
        };
        opened.connection.remove(&opened.stream).await?;
        Err(RelayError::LostBeginning(row.seq))
    }

    /// Returns the number of the first stored event of the current lineage, or one past the last event if there is
    /// none.
    async fn first_of_lineage(&self, stats: &OutboxStats) -> Result<u64, RelayError> {
        let (mut low, mut high) = (stats.first, stats.last + 1);
        while low < high {
            let middle = low + (high - low) / 2;
            match self.row(middle).await? {
                Some(event) if event.lineage < stats.lineage => low = middle + 1,
                // A row that was dropped meanwhile was followed only by newer ones.
                None => low = middle + 1,
                Some(_) => high = middle,
            }
        }
        Ok(low)
    }

    pub(super) async fn row(&self, seq: u64) -> Result<Option<Event>, RelayError> {
        let rows = self.outbox.rows(seq - 1, 1).await?;
        Ok(rows.events.into_iter().next().filter(|event| event.seq == seq))
    }

    /// Checks that the stream's last messages are this ledger's events.
    ///
    /// Checking only the last message is not enough: a stray message can take one event's sequence number, and the
    /// later events of the same window are then accepted after it. So up to a window of messages is compared, back to
    /// the ledger's last checkpoint. A missing message is left to the [audit](Relay::audit).
    async fn check_end(&self, opened: &Opened, acked: u64) -> Result<(), RelayError> {
        let Opened { connection, stream, first, last, .. } = opened;
        let unchecked = last.saturating_sub(self.settings.window_max as u64).max(acked);
        let from = (unchecked + 1).min(*last).max(*first);
        let report = compare(&OutboxRows(&*self.outbox), &**connection, stream, from..=*last, Duration::ZERO).await?;
        report.foreign.map_or(Ok(()), |(seq, what)| {
            Err(foreign(stream, format!("message {seq} of {stream} is not event {seq} of this ledger ({what})")))
        })
    }

    /// Checks that the stream still has its events up to `confirmed`. Otherwise the session fails, and the next one investigates.
    async fn poll_end(&self, opened: &Opened, confirmed: u64) -> Result<(), RelayError> {
        let state = tokio::time::timeout(self.settings.ack_timeout, opened.connection.state(&opened.stream)).await;
        match state.map_err(|_| BrokerError::Unavailable("timed out".into()))?? {
            Some(state) if state.last == confirmed => self.check_beginning(opened, state).await,
            state => {
                let ends = state.map_or("is not there".into(), |state| format!("ends with {}", state.last));
                Err(BrokerError::WrongLast(format!("{} {ends}, it had event {confirmed}", opened.stream)).into())
            }
        }
    }

    async fn publish_loop(&self, opened: &Opened, delay: &mut Option<Duration>) -> Result<Infallible, RelayError> {
        let now = Instant::now();
        let mut window = Window {
            acks: FuturesOrdered::new(),
            sent: opened.last,
            confirmed: opened.last,
            ack_deadline: now,
            confirmed_at: now,
        };
        let mut checkpoint = Checkpoint { recorded: 0, recorded_at: Instant::now(), failed: false, in_flight: None };
        let mut queue = VecDeque::new();
        let (mut index, mut more, mut spread) = (0, true, now);
        loop {
            if more && queue.is_empty() {
                let rows = self.outbox.rows(window.sent, PAGE_ROWS).await?;
                self.shared.record_backlog(&rows.stats);
                if rows.stats.losses != opened.losses {
                    return Err(RelayError::OutboxChanged);
                }
                checkpoint.recorded = checkpoint.recorded.max(rows.stats.acked);
                (index, more) = (rows.index, rows.stats.last > window.sent + rows.events.len() as u64);
                queue.extend(rows.events);
            }
            self.send(opened, &mut window, &mut queue).await?;
            self.start_checkpoint(&mut checkpoint, window.confirmed, opened.losses);
            match self.next(&mut window, &mut checkpoint, queue.is_empty() && !more, index).await? {
                Step::Acknowledged(seq) => {
                    *delay = None;
                    window.confirmed = seq;
                    window.confirmed_at = Instant::now();
                    window.ack_deadline = window.confirmed_at + self.settings.ack_timeout;
                    self.shared.acknowledged(seq);
                    metrics::counter!("holdfast_events_published_total").increment(1);
                }
                Step::Applied => more = true,
                Step::Checkpointed(result) => {
                    checkpoint.in_flight = None;
                    checkpoint.failed = result.is_err();
                    if checkpoint.failed {
                        checkpoint.recorded = 0;
                    }
                }
                Step::Tick if !self.outbox.leads() => return Err(RelayError::NotLeader),
                Step::Tick => {
                    if window.acks.is_empty() && window.confirmed_at.elapsed() >= self.settings.stream_poll_interval {
                        self.poll_end(opened, window.confirmed).await?;
                        window.confirmed_at = Instant::now();
                    }
                    if window.acks.is_empty() && spread.elapsed() >= self.settings.spread_interval {
                        opened.connection.spread(&opened.stream).await?;
                        spread = Instant::now();
                    }
                    if window.acks.is_empty() {
                        *delay = None;
                    }
                }
            }
        }
    }

    /// Publishes events until the window is full, each on the condition that the stream ends at its predecessor.
    async fn send(&self, opened: &Opened, window: &mut Window, queue: &mut VecDeque<Event>) -> Result<(), RelayError> {
        while window.acks.len() < self.settings.window_max {
            let Some(event) = queue.pop_front() else { break };
            if event.seq != window.sent + 1 || event.lineage != opened.lineage {
                return Err(RelayError::OutboxChanged);
            }
            if window.acks.is_empty() {
                window.ack_deadline = Instant::now() + self.settings.ack_timeout;
            }
            // No `Nats-Msg-Id`: the expected sequence number already prevents duplicates. Clusters of NATS 2.10 and
            // 2.11 record the id of a publish that they reject, and would drop its retry as a duplicate.
            let message: Message = wire::publish(&event, &opened.cluster).into();
            let unfenced = at_work(Bug::RelayWithoutFence) || at_work(Bug::SkipOutboxOnLeaderChange);
            let expected_last = (!unfenced).then_some(window.sent);
            window.acks.push_back(opened.connection.publish(&opened.stream, message, expected_last).await?);
            window.sent = event.seq;
        }
        Ok(())
    }

    /// Starts a checkpoint of the stream's progress in the ledger, if one is due.
    fn start_checkpoint(&self, checkpoint: &mut Checkpoint, confirmed: u64, losses: u32) {
        let unrecorded = confirmed.saturating_sub(checkpoint.recorded);
        let is_count_due = unrecorded >= self.settings.mirror_events && !checkpoint.failed;
        let is_timer_due = unrecorded > 0 && checkpoint.recorded_at.elapsed() >= self.settings.mirror_interval;
        if checkpoint.in_flight.is_some() || !(is_count_due || is_timer_due) {
            return;
        }
        let outbox = self.outbox.clone();
        checkpoint.in_flight = Some(async move { outbox.acknowledge(confirmed, losses).await }.boxed());
        (checkpoint.recorded, checkpoint.recorded_at) = (confirmed, Instant::now());
    }

    async fn next(
        &self,
        window: &mut Window,
        checkpoint: &mut Checkpoint,
        idle: bool,
        index: u64,
    ) -> Result<Step, RelayError> {
        let expected = window.confirmed + 1;
        let waiting = !window.acks.is_empty();
        let checkpointing = checkpoint.in_flight.is_some();
        let checkpointed = async {
            match &mut checkpoint.in_flight {
                Some(in_flight) => in_flight.await,
                None => std::future::pending().await,
            }
        };
        let next_tick = Instant::now() + self.settings.leader_poll_interval;
        let step = tokio::select! {
            biased;
            Some(acknowledged) = window.acks.next(), if waiting => {
                let seq = acknowledged?;
                if seq != expected && !at_work(Bug::SkipOutboxOnLeaderChange) && !at_work(Bug::RelayWithoutFence) {
                    let what = format!("event {expected} was stored as message {seq}");
                    return Err(RelayError::Broker(BrokerError::WrongLast(what)));
                }
                Step::Acknowledged(expected)
            }
            result = checkpointed, if checkpointing => Step::Checkpointed(result),
            () = sleep_until(window.ack_deadline), if waiting => {
                let error = BrokerError::Unavailable("timed out waiting for an acknowledgement".into());
                return Err(RelayError::Broker(error));
            }
            () = self.outbox.applied_beyond(index), if idle => Step::Applied,
            () = sleep_until(next_tick) => Step::Tick,
        };
        Ok(step)
    }
}

/// Returns the error for a stream that contains messages from elsewhere than this ledger.
fn foreign(stream: &str, finding: String) -> RelayError {
    RelayError::Stopped(format!(
        "{finding}. If another cluster uses this broker, give each its own broker or account. If the message is a stray \
         one, or its ledger was given up, run `nats stream rm {stream}`: the relay then fills a new stream from the outbox. \
         If a backup was restored twice, restore it again with a higher --lineage"
    ))
}
