//! Webhooks: posts signed events to the URLs that operators and organisers have registered.
//!
//! Each URL has its own durable consumer at the broker, so a slow receiver delays no other. Events that it has not
//! accepted stay in the stream. A rejected event is retried with backoff for [`TELL_FOR`]. Then it is
//! dead-lettered, and an operator can replay it.
//!
//! A 410 response disables the webhook. Its URL, secret and stream position are kept, and an operator can enable it
//! again. All instances of the service learn of it immediately.
//!
//! After a secret is rotated, requests carry both signatures for a while, as in Standard Webhooks.
//!
//! Deliveries are not ordered. Each body carries the version of its entity.

mod deliver;
mod gone;
mod organisers;
mod responses;
mod retries;
mod sign;
mod target;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use holdfast_events::broker::{BrokerError, SharedBroker, StartAt, ledger_stream, newest_lineage};
use holdfast_events::consumer::{self, Consumer};
use holdfast_events::wire::Envelope;
use holdfast_ledger::entities::ConsumerId;
use holdfast_model::services::ServiceWebhook as Endpoint;
use holdfast_model::times::ms;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::Instant;

use super::Unordered;
use super::leftovers::Leftovers;
use super::lookup::trouble;
use super::progress::{ProgressStore, Tracked, durable};
use super::sent_log::SentLog;
use crate::client::Signed;
use deliver::Deliverer;
use gone::GoneReceivers;
use organisers::Sellers;
use responses::LastResponses;
use retries::Retries;

pub use sign::{Signature, sign};
pub use target::is_public;

/// How long an event is retried if its receiver does not accept it.
pub const TELL_FOR: Duration = Duration::from_secs(3 * 24 * 3_600);
/// The maximum number of events that await a retry for one receiver. At this limit no new ones are posted.
const PUT_OFF_MAX: usize = 50_000;
/// The interval between two polls of the list of webhooks.
const LIST_PAUSE: Duration = Duration::from_secs(5);
/// The timeout for one event. It exceeds the request timeout.
const HANDLE_TIMEOUT: Duration = Duration::from_secs(25);
/// How far the ledger's clock may be ahead of this machine's without a receiver missing its first events.
const CLOCKS_APART_MAX: Duration = Duration::from_secs(600);
/// The maximum number of fetched events for one receiver. Most are of other types or sellers, and are skipped.
const BATCH_MAX: usize = 128;

/// Returns how far back a webhook's consumer begins to read. A receiver gets the events since its webhook was
/// registered, by the ledger's clock. The broker knows only its own, so earlier events are read, too, and skipped.
fn reads_back(created_ms: u64, now_ms: u64) -> Duration {
    Duration::from_millis(now_ms.saturating_sub(created_ms)) + CLOCKS_APART_MAX
}

/// Whose webhooks may have loopback and private addresses.
pub(super) struct PrivateTargets {
    pub(super) operators: bool,
    pub(super) organisers: bool,
}

/// All webhooks.
pub(super) struct Webhooks {
    api: Signed,
    broker: SharedBroker,
    sent: SentLog,
    progress: Arc<ProgressStore>,
    responses: LastResponses,
    gone: GoneReceivers,
    sellers: Sellers,
    /// The client for public addresses, and the one for any address.
    clients: [reqwest::Client; 2],
    private: PrivateTargets,
}

/// A webhook that this service follows, and its consumer.
struct Running {
    endpoint: Endpoint,
    /// `None` while the webhook is disabled. The broker keeps its position in the stream.
    consumer: Option<(watch::Sender<bool>, JoinHandle<()>)>,
}

impl Webhooks {
    pub(super) fn new(
        api: Signed,
        broker: SharedBroker,
        sent: SentLog,
        progress: Arc<ProgressStore>,
        private: PrivateTargets,
    ) -> Webhooks {
        let (responses, gone) = (LastResponses::default(), GoneReceivers::default());
        let clients = [false, true].map(target::client);
        Webhooks { api, broker, sent, progress, responses, gone, sellers: Sellers::default(), clients, private }
    }

    /// Posts events until `stop` becomes true, then stops the consumers of the webhooks.
    pub(super) async fn run(&self, stop: watch::Receiver<bool>) {
        deliver::begin_counters();
        let mut running: BTreeMap<String, Running> = BTreeMap::new();
        tokio::select! {
            biased;
            () = self.follow_list(&mut running, stop) => {}
            () = self.gone.follow(&self.broker) => {}
        }
        for running in running.into_values() {
            running.end().await;
        }
    }

    /// Polls the list of webhooks until `stop` becomes true.
    async fn follow_list(&self, running: &mut BTreeMap<String, Running>, mut stop: watch::Receiver<bool>) {
        loop {
            let asked_at = Instant::now();
            match self.api.get::<Vec<Endpoint>>("/api/services/webhooks?organisers=true").await {
                Ok(listed) => {
                    self.follow(running, listed).await;
                    self.gone.release(asked_at);
                }
                Err(error) => tracing::debug!("the list of webhooks: {}", trouble(error)),
            }
            if let Err(error) = self.responses.store(&self.broker).await {
                tracing::debug!("cannot store the receivers' last responses: {error}");
            }
            tokio::select! {
                biased;
                _ = stop.wait_for(|raised| *raised) => return,
                () = tokio::time::sleep(LIST_PAUSE) => {}
            }
        }
    }

    /// Starts the consumers of new webhooks, and stops those of webhooks that were removed, disabled or changed.
    async fn follow(&self, running: &mut BTreeMap<String, Running>, listed: Vec<Endpoint>) {
        // The time of the last change alone restarts no consumer.
        let listed: BTreeMap<String, Endpoint> =
            listed.into_iter().map(|it| (it.id.clone(), Endpoint { updated_at: it.created_at, ..it })).collect();
        let over: Vec<String> = running
            .iter()
            .filter(|(id, running)| listed.get(*id) != Some(&running.endpoint))
            .map(|(id, _)| id.clone())
            .collect();
        for id in over {
            let Some(ended) = running.remove(&id) else { continue };
            ended.end().await;
            if !listed.contains_key(&id)
                && let Err(error) = self.forget(&id).await
            {
                tracing::warn!("webhook {id}: cannot delete its consumer from the broker: {error}");
            }
        }
        self.responses.keep(|id| listed.contains_key(id));
        self.gone.keep(|id| listed.contains_key(id));
        for (id, endpoint) in listed {
            running.entry(id).or_insert_with(|| self.start(endpoint));
        }
    }

    fn start(&self, endpoint: Endpoint) -> Running {
        let Some(id) = consumer_id(&endpoint.id).filter(|_| !endpoint.disabled) else {
            return Running { endpoint, consumer: None };
        };
        let created_ms = ms(endpoint.created_at);
        let mut settings = consumer::Settings::new(durable(id), None);
        settings.start = StartAt::Since(reads_back(created_ms, now_ms()));
        settings.batch_max = BATCH_MAX;
        settings.handlers_max = target::IN_FLIGHT_MAX;
        settings.handle_timeout = HANDLE_TIMEOUT;
        settings.put_off_max = PUT_OFF_MAX;
        // The age of an event decides when it is given up.
        settings.deliveries_max = u64::MAX;
        let allow_private =
            if endpoint.organiser_id.is_some() { self.private.organisers } else { self.private.operators };
        let deliverer = Deliverer {
            api: self.api.clone(),
            broker: self.broker.clone(),
            sent: self.sent.clone(),
            responses: self.responses.clone(),
            gone: self.gone.clone(),
            sellers: self.sellers.clone(),
            http: self.clients[usize::from(allow_private)].clone(),
            allow_private,
            endpoint: endpoint.clone(),
            retries: Retries::default(),
            letters: AtomicU64::new(0),
        };
        let inbox = consumer::shared(Unordered);
        let consumer = Arc::new(Consumer::new(
            self.broker.clone(),
            settings,
            inbox,
            Tracked(self.progress.tracker(id), deliverer),
        ));
        let (stop, stopped) = watch::channel(false);
        let leftovers = Leftovers {
            api: self.api.clone(),
            broker: self.broker.clone(),
            tracker: self.progress.tracker(id),
            concerns: move |event: &Envelope| event.time_ms >= created_ms,
        };
        let task = tokio::spawn(async move {
            tokio::select! {
                biased;
                () = consumer.run(stopped) => {}
                never = leftovers.run() => match never {},
            }
        });
        Running { endpoint, consumer: Some((stop, task)) }
    }

    /// Deletes the consumer of a webhook that was removed.
    async fn forget(&self, id: &str) -> Result<(), BrokerError> {
        let connection = self.broker.connect().await?;
        if let Some((lineage, id)) = newest_lineage(&*connection).await?.zip(consumer_id(id)) {
            connection.forget(&ledger_stream(lineage), &durable(id)).await?;
        }
        Ok(())
    }
}

impl Running {
    async fn end(self) {
        let Some((stop, task)) = self.consumer else { return };
        stop.send_replace(true);
        // A consumer that panicked has ended as well.
        let _ = task.await;
    }
}

fn consumer_id(webhook: &str) -> Option<ConsumerId> {
    webhook.parse().ok().map(ConsumerId::Webhook)
}

/// Milliseconds since the Unix epoch.
fn now_ms() -> u64 {
    crate::system_clock()()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ledger_clock_that_is_ahead_hides_no_event() {
        let created_ms = 1_798_027_205_000;
        assert!(
            reads_back(created_ms, created_ms - 5_000) > Duration::from_secs(5),
            "this machine is five seconds behind"
        );
        assert_eq!(reads_back(created_ms, created_ms + 60_000), CLOCKS_APART_MAX + Duration::from_secs(60));
    }
}
