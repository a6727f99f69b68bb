//! The services outside the cluster, each instance on its own machine: payments, notifications, a mirror of the
//! tickets, and a listener for all events.
//!
//! Payments and notifications are the real services. An instance loses its memory when it dies. The charges, the
//! sent emails, the mirror's copy and the heard events survive.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::broker::{Broker, BrokerError, PullSettings, StartAt, ledger_stream, lineage_of};
use holdfast_events::consumer::{self, Consumer, Handler, HandlerError, MemoryInbox, OnGap, Received};
use holdfast_events::wire::{self, Body};
use holdfast_ledger::command::{Command, Service as LedgerService};
use holdfast_services::client::Signed;
use holdfast_services::key::ServiceKey;
use holdfast_services::notifications::{Notifications, RetrySettings, SentLog, Settings};
use holdfast_services::payments::follow::DURABLE as PAYMENTS;
use parking_lot::Mutex;
use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::sync::watch;
use tokio::time::sleep;

use super::environment::{Environment, key_seed};
use super::service_client::ServiceClient;
use crate::checks::evidence::{CopiedTicket, HeardEvent};
use crate::clients::wire::minor;
use crate::random::stream;
use crate::schedule::{COPIES, Program};

/// The interval at which a service looks whether it may start.
const START_POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Messages without an acknowledgement within this time are delivered again, perhaps to another copy.
const ACK_WAIT: Duration = Duration::from_secs(3);
const RETRY_MIN: Duration = Duration::from_millis(100);
pub(super) const RETRY_MAX: Duration = Duration::from_secs(2);
/// The longest delay of the email about an unpaid lock. That of production would outlast a run.
const LOCK_EMAIL_DELAY: Duration = Duration::from_secs(3);
pub(super) const INBOX_ENTITIES_MAX: usize = 10_000;
/// The number of email ids that one instance stores.
const NAMES_MAX: u64 = 10_000;
/// The durable name of the consumer that receives all events.
pub const LISTENER: &str = "listener";
/// The pause between two attempts of the listener.
const RETRY_INTERVAL: Duration = Duration::from_millis(200);
const FETCH_WAIT: Duration = Duration::from_secs(2);
const BATCH_MAX: usize = 64;

/// The longest time for writing a row.
const WRITE_MS_MAX: u64 = 20;
/// The percentage of rows that cannot be written for now.
const FAILED_WRITES_PERCENT: u32 = 3;

/// Returns every copy of every program.
pub fn all() -> impl Iterator<Item = (Program, u32)> {
    Program::ALL.into_iter().flat_map(|program| (1..=COPIES).map(move |copy| (program, copy)))
}

/// Returns the durable consumers that must have handled everything before a run is at rest.
pub fn durables(env: &Environment) -> Vec<&'static str> {
    let of = |program: &Program| match program {
        Program::Payments => &[PAYMENTS][..],
        Program::Notifications => &["notifications", "notifications-locks", "notifications-notices"],
        Program::Mirror => &["mirror"],
    };
    env.services.iter().flat_map(of).copied().chain([LISTENER]).collect()
}

/// Returns a service's key after it has been replaced `generation` times.
fn key(seed: u64, service: LedgerService, generation: u32) -> ServiceKey {
    ServiceKey::from_seed(service, &key_seed(seed, &format!("{service:?}'s key {generation}")))
}

/// Returns the current key of the payments service.
pub fn payments_key(env: &Environment) -> ServiceKey {
    key(env.seed, LedgerService::Payments, env.payments_key.load(Ordering::Relaxed))
}

/// Returns the commands that make the services known to the ledger.
pub fn registrations(seed: u64) -> Vec<Command> {
    [LedgerService::Payments, LedgerService::Notifications].map(|service| key(seed, service, 0).register()).to_vec()
}

/// Runs one copy of a program until it is killed.
pub async fn run(env: Arc<Environment>, program: Program, copy: u32) {
    if !env.services.contains(&program) {
        return;
    }
    // A call before the cluster has formed would wait for its timeout, which is much of a short run.
    while !env.is_set_up.load(Ordering::Relaxed) {
        sleep(START_POLL_INTERVAL).await;
    }
    env.trace.note(format_args!("{} {copy} starts", program.name()));
    match program {
        Program::Payments => super::payments_service::run(env, copy).await,
        Program::Notifications => notify(env, copy).await,
        Program::Mirror => mirror(env, copy).await,
    }
}

pub(super) async fn signed(env: &Arc<Environment>, key: ServiceKey, copy: u32) -> Signed {
    let remote = ServiceClient::new(env, copy).await;
    let clock = remote.clock();
    let audience = holdfast_api::Settings::default().issuer;
    Signed::new(Arc::new(remote), key, audience, clock)
}

pub(super) fn settings(durable: &str, filter: Option<String>) -> consumer::Settings {
    let mut settings = consumer::Settings::new(durable, filter);
    settings.ack_wait = ACK_WAIT;
    (settings.retry_min, settings.retry_max) = (RETRY_MIN, RETRY_MAX);
    settings
}

async fn notify(env: Arc<Environment>, copy: u32) {
    let api = signed(&env, key(env.seed, LedgerService::Notifications, 0), copy).await;
    let settings = Settings {
        public_url: "https://tickets.example.org".into(),
        sender: "tickets@example.org".parse().expect("an address"),
        allow_private: false,
    };
    let retry_settings = RetrySettings { ack_wait: ACK_WAIT, retry_min: RETRY_MIN, retry_max: RETRY_MAX };
    let post = env.sent_mail.clone();
    let service = Notifications::new(api, env.broker.broker(), post, SentLog::memory(NAMES_MAX), settings);
    let (_never, stop) = watch::channel(false);
    // The check of emails expects every one, whatever the limit for unconfirmed addresses.
    service.unconfirmed_per_day(0).lock_email_delay(LOCK_EMAIL_DELAY).retry_settings(retry_settings).run(stop).await;
}

async fn mirror(env: Arc<Environment>, copy: u32) {
    let inbox = consumer::shared(MemoryInbox::new(INBOX_ENTITIES_MAX));
    let settings = settings("mirror", Some(wire::filter("ticket")));
    let mirroring = Mirroring::new(env.clone(), copy);
    let (_never, stop) = watch::channel(false);
    Consumer::new(env.broker.broker(), settings, inbox, mirroring).run(stop).await;
}

/// Follows tickets, as `events/examples/ticket-mirror` does.
struct Mirroring {
    env: Arc<Environment>,
    rng: Mutex<SmallRng>,
}

impl Mirroring {
    fn new(env: Arc<Environment>, copy: u32) -> Mirroring {
        let rng = Mutex::new(stream(env.seed, &format!("mirror {copy}")));
        Mirroring { env, rng }
    }
}

impl Handler for Mirroring {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        async move {
            let Body::Ticket(ticket) = &received.message.body else { return Ok(()) };
            let (delay_ms, draw) = {
                let mut rng = self.rng.lock();
                (rng.random_range(0..WRITE_MS_MAX), rng.random_range(0..100))
            };
            sleep(Duration::from_millis(delay_ms)).await;
            let words = serde_json::to_value(ticket).map_err(|error| HandlerError::Hopeless(error.to_string()))?;
            let copied = CopiedTicket {
                version: ticket.version,
                price_minor: minor(&words["price"]).unwrap_or_default(),
                status: words["status"].as_str().unwrap_or_default().to_string(),
            };
            let trace = &self.env.trace;
            if draw < FAILED_WRITES_PERCENT {
                trace.note(format_args!("mirror cannot take {} {} {}", ticket.id, ticket.version, copied.status));
                return Err(HandlerError::Unavailable("the disk is busy".into()));
            }
            trace.note(format_args!("mirror has {} {} {}", ticket.id, ticket.version, copied.status));
            self.env.ticket_copy.take_in(received.message.envelope.lineage, ticket.id.to_string(), copied);
            Ok(())
        }
        .boxed()
    }

    fn gap<'a>(&'a self, _: &'a Received, _: Option<u64>) -> BoxFuture<'a, Result<OnGap, HandlerError>> {
        std::future::ready(Ok(OnGap::Handle)).boxed()
    }
}

/// Receives every event that a consumer can receive, from the first message on, and records the new ones. Its machine
/// never fails.
pub async fn listen(env: Arc<Environment>) {
    loop {
        if let Err(error) = hear(&env).await {
            env.broker.note(format_args!("is not heard: {error}"));
        }
        sleep(RETRY_INTERVAL).await;
    }
}

/// Reads one stream after the other, because those of earlier lineages may have unread messages.
async fn hear(env: &Environment) -> Result<(), BrokerError> {
    let broker = env.broker.broker();
    let connection = Broker::connect(&*broker).await?;
    loop {
        let mut lineages: Vec<u16> =
            connection.streams().await?.iter().filter_map(|stream| lineage_of(stream)).collect();
        lineages.sort_unstable();
        if lineages.is_empty() {
            return Ok(());
        }
        for lineage in lineages {
            let settings = PullSettings {
                durable: Some(LISTENER.into()),
                filter: None,
                start: StartAt::First,
                ack_wait: ACK_WAIT,
                ack_pending_max: BATCH_MAX * 4,
            };
            let pull = connection.pull(&ledger_stream(lineage), settings).await?;
            loop {
                let fetched = pull.fetch(BATCH_MAX, FETCH_WAIT).await?;
                if fetched.is_empty() {
                    break;
                }
                for delivery in fetched {
                    env.heard_events.note(HeardEvent::of(&delivery.message));
                    delivery.ack().await?;
                }
            }
        }
    }
}
