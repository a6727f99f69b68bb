//! Durable pull consumers.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use async_nats::datetime::parse_rfc3339;
use async_nats::jetstream::consumer::pull::{Batch, Config};
use async_nats::jetstream::consumer::{AckPolicy, Consumer, DeliverPolicy};
use async_nats::jetstream::message::AckKind;
use async_nats::jetstream::{self};
use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt};
use tokio::time::{Instant, timeout};

use super::{NatsConnection, REQUEST_TIMEOUT, broken, message, with_cause, within};
use crate::broker::{Acker, BrokerError, Delivery, Pull, PullSettings, StartAt, Verdict};
use crate::wire::time::rfc3339;

/// Extra time for the server's response, beyond the requested wait.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
/// The server keeps a pull request open while the consumer is at its limit of unacknowledged messages. So this much
/// time without a further message is taken to mean that no more are available.
const SILENCE_MAX: Duration = Duration::from_secs(1);
/// The server deletes an ephemeral consumer after this time without a request.
const INACTIVE: Duration = Duration::from_secs(60);

struct NatsPull {
    consumer: Consumer<Config>,
    connection: NatsConnection,
}

impl NatsConnection {
    pub(super) async fn open_pull(&self, stream: &str, settings: PullSettings) -> Result<Box<dyn Pull>, BrokerError> {
        self.check()?;
        let config = config(&settings);
        let known = match &settings.durable {
            Some(durable) => self.context.get_consumer_from_stream::<Config, _, _>(durable, stream).await.ok(),
            None => None,
        };
        let fits = |known: &Consumer<Config>| known.cached_info().config.filter_subject == config.filter_subject;
        let consumer = match known {
            // Its start position no longer matters. A different filter would mean that two applications share a name.
            Some(known) if fits(&known) => self.adjusted(known, stream, &config).await,
            Some(known) => {
                let (name, filter) = (&known.cached_info().name, &known.cached_info().config.filter_subject);
                return Err(BrokerError::Misconfigured(format!(
                    "consumer {name} of {stream} follows {filter:?}, not {:?}: give this one another name",
                    config.filter_subject
                )));
            }
            None => {
                let made = self.context.create_consumer_on_stream(config, stream).await;
                made.map_err(|error| BrokerError::Refused(format!("consumer of {stream}: {}", with_cause(&error))))?
            }
        };
        Ok(Box::new(NatsPull { consumer, connection: self.clone() }))
    }

    /// Updates an existing consumer to the current limits. If the server rejects them, the consumer keeps the old ones.
    async fn adjusted(&self, known: Consumer<Config>, stream: &str, wanted: &Config) -> Consumer<Config> {
        let found = &known.cached_info().config;
        if found.ack_wait == wanted.ack_wait && found.max_ack_pending == wanted.max_ack_pending {
            return known;
        }
        // A consumer's start cannot be changed.
        let config = Config { deliver_policy: found.deliver_policy, ..wanted.clone() };
        match self.context.create_consumer_on_stream(config, stream).await {
            Ok(adjusted) => adjusted,
            Err(error) => {
                tracing::warn!("a consumer of {stream} keeps its old limits: {}", with_cause(&error));
                known
            }
        }
    }
}

fn config(settings: &PullSettings) -> Config {
    let deliver_policy = match settings.start {
        StartAt::First => DeliverPolicy::All,
        StartAt::New => DeliverPolicy::New,
        StartAt::Seq(seq) => DeliverPolicy::ByStartSequence { start_sequence: seq.max(1) },
        StartAt::Since(age) => {
            let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
            let since = rfc3339(now.saturating_sub(age).as_millis() as u64);
            let start_time = parse_rfc3339(since.as_str()).expect("our own times are RFC 3339");
            DeliverPolicy::ByStartTime { start_time }
        }
    };
    Config {
        durable_name: settings.durable.clone(),
        deliver_policy,
        ack_policy: AckPolicy::Explicit,
        ack_wait: settings.ack_wait,
        // No delivery limit at the server: NAKs count as deliveries, and waiting for a gap to close is not the
        // message's fault. So the consumer counts bad messages itself.
        max_deliver: -1,
        filter_subject: settings.filter.clone().unwrap_or_default(),
        max_ack_pending: settings.ack_pending_max as i64,
        inactive_threshold: if settings.durable.is_none() { INACTIVE } else { Duration::ZERO },
        ..Config::default()
    }
}

impl NatsPull {
    /// Waits for a first message, and returns it with those that are available then. That is one request with both
    /// `no_wait` and `expires`.
    async fn take(&self, limit: usize, wait: Duration) -> Result<Vec<Delivery>, BrokerError> {
        let failed = |error: jetstream::consumer::pull::BatchError| BrokerError::Unavailable(with_cause(&error));
        let (request, ends) = (self.consumer.fetch().max_messages(limit), Instant::now() + wait);
        let request = if wait.is_zero() { request } else { request.expires(wait) };
        let taken = collect(request.messages().await.map_err(failed)?, wait).await?;
        let left = ends.saturating_duration_since(Instant::now());
        if !taken.is_empty() || left <= wait / 2 {
            return Ok(taken);
        }
        // The server rejects `no_wait` at once while the requests of other workers would take all pending messages.
        collect(self.consumer.batch().max_messages(1).expires(left).messages().await.map_err(failed)?, left).await
    }
}

impl Pull for NatsPull {
    fn fetch(&self, limit: usize, wait: Duration) -> BoxFuture<'_, Result<Vec<Delivery>, BrokerError>> {
        let mut is_lost = self.connection.is_lost.clone();
        async move {
            let taken = tokio::select! {
                biased;
                _ = is_lost.wait_for(|lost| *lost) => Err(broken()),
                taken = timeout(wait + RESPONSE_TIMEOUT, self.take(limit, wait)) => {
                    taken.unwrap_or_else(|_| Err(BrokerError::Unavailable("the pull request timed out".into())))
                }
            }?;
            // A server that is cut off from its cluster looks like one without new messages.
            if taken.is_empty() {
                self.connection.check_quorum(&self.consumer.cached_info().stream_name).await?;
            }
            Ok(taken)
        }
        .boxed()
    }
}

/// Returns the messages of a request that waits for `wait`, until it ends or the server is silent.
async fn collect(mut batch: Batch, wait: Duration) -> Result<Vec<Delivery>, BrokerError> {
    let (mut deliveries, mut silence_max) = (Vec::new(), wait + SILENCE_MAX);
    while let Ok(Some(fetched)) = timeout(silence_max, batch.next()).await {
        silence_max = SILENCE_MAX;
        match fetched {
            Ok(fetched) => deliveries.push(delivery(fetched)?),
            // The messages so far are handled, and the next fetch reports the error.
            Err(_) if !deliveries.is_empty() => break,
            Err(error) => return Err(BrokerError::Unavailable(error.to_string())),
        }
    }
    Ok(deliveries)
}

fn delivery(fetched: jetstream::Message) -> Result<Delivery, BrokerError> {
    let info =
        fetched.info().map_err(|error| BrokerError::Refused(format!("a delivery has no valid metadata: {error}")))?;
    let (seq, deliveries) = (info.stream_sequence, info.delivered.max(1) as u64);
    let (fetched, acker) = fetched.split();
    let message = message(&fetched.subject, fetched.headers.as_ref(), fetched.payload);
    Ok(Delivery { seq, deliveries, message, acker: Box::new(NatsAcker(acker)) })
}

struct NatsAcker(jetstream::message::Acker);

impl Acker for NatsAcker {
    fn settle(&self, verdict: Verdict) -> BoxFuture<'_, Result<(), BrokerError>> {
        let kind = match verdict {
            Verdict::Done => AckKind::Ack,
            Verdict::Working => AckKind::Progress,
            Verdict::Again(delay) => AckKind::Nak(Some(delay)),
        };
        let sent =
            async move { self.0.ack_with(kind).await.map_err(|error| BrokerError::Unavailable(error.to_string())) };
        within(REQUEST_TIMEOUT, sent).boxed()
    }
}
