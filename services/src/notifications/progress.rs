//! Keeps the consumers' progress in the ledger, so that an instance needs no disk.
//!
//! A broker that has lost its data delivers the whole outbox again, and those events are skipped that the ledger has as
//! done. An instance reports the events that it has finished, and the broker's acknowledgement floors. The floors cover
//! what no instance reports: events that a filter leaves out, and the work of a crashed instance or an older build.
//!
//! The record continues through a restore, because the events that survive it keep their numbers.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::broker::{BrokerError, SharedBroker, ledger_stream};
use holdfast_events::consumer::{Handler, HandlerError, OnGap, Received};
use holdfast_events::wire::header::CE_ID;
use holdfast_ledger::entities::{ConsumerId, Progress};
use holdfast_ledger::limits::PROGRESS_ITEMS_MAX;
use holdfast_model::services::ProgressView;
use serde::de::IgnoredAny;
use serde_json::json;
use tokio::time::{Instant, sleep, timeout};
use xxhash_rust::xxh3::xxh3_64;

use super::lookup::found;
use super::origin::Origin;
use crate::client::{RequestError, Signed};

const PATH: &str = "/api/services/progress";
/// The interval between two reports. With the timeouts below, a report is never ten seconds behind.
const REPORT_INTERVAL: Duration = Duration::from_secs(7);
/// How long the ledger's record is cached.
const CACHED: Duration = Duration::from_secs(2);
/// The timeout for a read without which the work can go on.
const READ_TIMEOUT: Duration = Duration::from_secs(1);
const WEBHOOK_PREFIX: &str = "webhook-";

/// Returns a consumer's name at the broker.
pub(super) fn durable(consumer: ConsumerId) -> String {
    match consumer {
        ConsumerId::Emails => "notifications".into(),
        ConsumerId::LockEmails => "notifications-locks".into(),
        ConsumerId::Notices => "notifications-notices".into(),
        ConsumerId::Webhook(id) => format!("{WEBHOOK_PREFIX}{id}"),
    }
}

fn consumer_of(name: &str) -> Option<ConsumerId> {
    match name.strip_prefix(WEBHOOK_PREFIX) {
        Some(id) => id.parse().ok().map(ConsumerId::Webhook),
        None => [ConsumerId::Emails, ConsumerId::LockEmails, ConsumerId::Notices]
            .into_iter()
            .find(|it| durable(*it) == name),
    }
}

#[derive(Default)]
struct State {
    /// A node has responded, if only that it has no such route.
    is_read: bool,
    /// The ledger's lineage, and its cluster's part of its events' ids. Other events are not tracked.
    source: Option<(u16, String)>,
    /// The record covers the events from before the last restore.
    has_earlier: bool,
    /// The ledger's record, and all that this instance has added.
    known: BTreeMap<ConsumerId, Progress>,
    unreported: BTreeMap<ConsumerId, Progress>,
    /// The last report, until the ledger has confirmed it.
    unconfirmed: Vec<(ConsumerId, Progress)>,
}

impl State {
    /// Returns whether an event comes from this ledger, which has it under this lineage.
    fn is_own(&self, event_id: &str, lineage: u16) -> bool {
        self.source.as_ref().is_some_and(|(_, cluster)| event_id.starts_with(&format!("{cluster}:{lineage}:")))
    }

    /// Returns whether the ledger's record is about this event: one of its stream, or a [leftover](super::leftovers).
    fn tracks(&self, Received { message, replayed, .. }: &Received) -> bool {
        let event = &message.envelope;
        let is_tracked = |lineage| event.lineage == lineage || *replayed && event.lineage < lineage;
        self.lineage().is_some_and(is_tracked) && self.is_own(&event.id, event.lineage)
    }

    fn lineage(&self) -> Option<u16> {
        self.source.as_ref().map(|(lineage, _)| *lineage)
    }

    fn covers(&self, consumer: ConsumerId, first: u64, last: u64) -> bool {
        self.known.get(&consumer).is_some_and(|known| known.covers(first, last))
    }

    fn add(&mut self, consumer: ConsumerId, progress: &Progress) {
        self.known.entry(consumer).or_default().merge(progress);
        self.unreported.entry(consumer).or_default().merge(progress);
    }

    fn adopt(&mut self, view: Option<ProgressView>) {
        if let Some(ProgressView { cluster, lineage, consumers, earlier }) = view {
            let source = Some((lineage, cluster));
            if source != self.source {
                *self = State { source, ..State::default() };
            }
            for (consumer, progress) in consumers {
                self.known.entry(consumer).or_default().merge(&progress);
            }
            self.has_earlier |= earlier.is_some();
            for (consumer, progress) in earlier.into_iter().flatten() {
                self.add(consumer, &progress);
            }
        }
        self.is_read = true;
    }

    /// Returns as much unreported or unconfirmed progress as one report may have.
    fn next_report(&mut self) -> Option<(u16, Vec<(ConsumerId, Progress)>)> {
        for (consumer, progress) in std::mem::take(&mut self.unconfirmed) {
            self.add(consumer, &progress);
        }
        let (lineage, mut report, mut items) = (self.lineage()?, Vec::new(), 0);
        while let Some(next) =
            self.unreported.first_entry().filter(|it| items + it.get().items() <= 2 * PROGRESS_ITEMS_MAX)
        {
            items += next.get().items();
            report.push(next.remove_entry());
        }
        self.unconfirmed.clone_from(&report);
        (!report.is_empty()).then_some((lineage, report))
    }
}

/// The progress of all consumers, as one instance knows it.
pub(super) struct ProgressStore {
    api: Signed,
    broker: SharedBroker,
    state: Mutex<State>,
    /// The time of the last read. It is locked during a read, so that concurrent events share that one.
    read_at: tokio::sync::Mutex<Option<Instant>>,
}

impl ProgressStore {
    pub(super) fn new(api: Signed, broker: SharedBroker) -> Arc<ProgressStore> {
        Arc::new(ProgressStore { api, broker, state: Mutex::default(), read_at: tokio::sync::Mutex::default() })
    }

    pub(super) fn tracker(self: &Arc<Self>, consumer: ConsumerId) -> Tracker {
        Tracker { store: self.clone(), consumer }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("nothing panics while it holds the progress")
    }

    /// Reads the ledger's record, unless it is cached. Only the first read has to succeed.
    async fn refresh(&self) -> Result<(), HandlerError> {
        let mut read_at = self.read_at.lock().await;
        if read_at.is_none_or(|at| at.elapsed() >= CACHED) {
            let (read, is_read) = (self.api.get::<ProgressView>(PATH), self.state().is_read);
            let response = if is_read { timeout(READ_TIMEOUT, read).await.ok() } else { Some(read.await) };
            if let Some(Ok(view)) = response.map(found) {
                self.state().adopt(view);
            }
            *read_at = Some(Instant::now());
        }
        self.state().is_read.ok_or_else(|| HandlerError::Later(CACHED, "the progress is not known yet".into()))
    }

    /// Reports at an interval. Never returns.
    pub(super) async fn keep_reporting(&self) {
        // A failure is retried below.
        let _ = self.refresh().await;
        loop {
            sleep(REPORT_INTERVAL).await;
            if self.refresh().await.is_ok() {
                // The consumers log a failure of the broker.
                let _ = timeout(READ_TIMEOUT, self.add_floors()).await;
                self.report().await;
            }
        }
    }

    async fn add_floors(&self) -> Result<(), BrokerError> {
        let Some(lineage) = self.state().lineage() else { return Ok(()) };
        let (connection, stream) = (self.broker.connect().await?, ledger_stream(lineage));
        let before = connection.state(&stream).await?;
        let states = connection.consumers(&stream).await?;
        let Some((before, after)) = before.zip(connection.state(&stream).await?) else { return Ok(()) };
        // A floor also passes the events that the stream has lost, and those from before a restore, which it never had.
        let first = if self.state().has_earlier { before.first.max(after.first) } else { 1 };
        let floors = states.iter().filter_map(|state| Some((consumer_of(&state.name)?, state.ack_floor)));
        let risen: Vec<_> = floors
            .filter(|(consumer, floor)| *floor >= first && !self.state().covers(*consumer, first, *floor))
            .collect();
        let Some(highest) = risen.iter().map(|(_, floor)| *floor).max() else { return Ok(()) };
        // The stream may be left from another cluster.
        let event = connection.message(&stream, highest).await?;
        let mut state = self.state();
        if event.is_some_and(|event| state.is_own(event.message.header(CE_ID).unwrap_or_default(), lineage)) {
            risen.into_iter().for_each(|(consumer, floor)| state.add(consumer, &Progress::of_events(first, floor)));
        }
        Ok(())
    }

    /// Sends what is not reported yet. After a failure, it is kept for the next time.
    pub(super) async fn report(&self) {
        loop {
            let Some((lineage, consumers)) = self.state().next_report() else { return };
            let is_last = self.state().unreported.is_empty();
            match self.api.post::<IgnoredAny>(PATH, &json!({ "lineage": lineage, "consumers": consumers })).await {
                // 400: these are not the ledger's events, as after a restore.
                Ok(_) | Err(RequestError::Refused { status: 400, .. }) => self.state().unconfirmed.clear(),
                Err(error) => return tracing::debug!("the progress is not recorded: {error}"),
            }
            if is_last {
                return;
            }
        }
    }
}

/// The progress of one consumer.
#[derive(Clone)]
pub(super) struct Tracker {
    store: Arc<ProgressStore>,
    pub(super) consumer: ConsumerId,
}

fn email_key(origin: Origin, name: &str) -> (u64, u32) {
    (origin.seq, xxh3_64(name.as_bytes()) as u32)
}

impl Tracker {
    /// Returns the ledger's lineage and the finished events, if they include those from before a restore.
    pub(super) fn after_restore(&self) -> Option<(u16, Progress)> {
        let state = self.store.state();
        let lineage = state.lineage().filter(|lineage| *lineage > 0 && state.has_earlier)?;
        Some((lineage, state.known.get(&self.consumer).cloned().unwrap_or_default()))
    }

    /// Records that an event of the ledger at `lineage` needs no more work.
    pub(super) fn skip(&self, lineage: u16, seq: u64) {
        let mut state = self.store.state();
        if state.lineage() == Some(lineage) {
            state.add(self.consumer, &Progress::of_events(seq, seq));
        }
    }

    /// Returns whether an email was sent while another one of its event had to wait.
    pub(super) fn has_email(&self, origin: Origin, name: &str) -> bool {
        let state = self.store.state();
        let known = state.known.get(&self.consumer).filter(|_| state.lineage() >= Some(origin.lineage));
        known.is_some_and(|known| known.emails.contains(&email_key(origin, name)))
    }

    pub(super) fn add_email(&self, origin: Origin, name: &str) {
        let mut state = self.store.state();
        if state.lineage() >= Some(origin.lineage) {
            state.add(self.consumer, &Progress { emails: [email_key(origin, name)].into(), ..Progress::default() });
        }
    }
}

/// A handler that gets events in any order, and only those that are not done.
pub(super) struct Tracked<H>(pub(super) Tracker, pub(super) H);

impl<H: Handler> Handler for Tracked<H> {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        let (Tracked(Tracker { store, consumer }, handler), event) = (self, &received.message.envelope);
        async move {
            store.refresh().await?;
            let is_done = |state: &State| {
                // A dead letter counts as done, and an operator may replay it all the same.
                let is_letter = received.replayed && state.lineage() == Some(event.lineage);
                !is_letter && state.tracks(received) && state.covers(*consumer, event.seq, event.seq)
            };
            if is_done(&store.state()) {
                return Ok(());
            }
            handler.handle(received).await?;
            let mut state = store.state();
            if state.tracks(received) {
                state.add(*consumer, &Progress::of_events(event.seq, event.seq));
            }
            Ok(())
        }
        .boxed()
    }

    fn gap<'a>(&'a self, _: &'a Received, _: Option<u64>) -> BoxFuture<'a, Result<OnGap, HandlerError>> {
        std::future::ready(Ok(OnGap::Handle)).boxed()
    }
}
