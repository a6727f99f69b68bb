//! Mails to people and signed posts to webhooks, from the ledger's events.
//!
//! Any number of copies share the consumers, and one of them takes each event. The order of events does not matter
//! here, so no event waits for another. Each mail and each post has a name that follows from its event: a mail's
//! `Message-ID`, a post's `webhook-id`. If nobody knows whether it arrived, it is sent again under the same name.
//! [`SentLog`] remembers names, so that an event that the broker delivers twice is sent once.
//!
//! A copy keeps nothing that matters. It reads addresses and tickets when it writes a mail. A node signs the links of
//! resets and verifications at that moment. The broker keeps the events that are still to be sent.

mod content;
mod daily_limit;
mod delivery;
mod dispatch;
mod format;
#[cfg(not(madsim))]
mod mime;
#[cfg(madsim)]
#[path = "mime_simulated.rs"]
mod mime;
mod occasion;
mod orders;
mod sent_log;
pub mod transport;
#[cfg(not(madsim))]
pub mod webhooks;

use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::broker::SharedBroker;
use holdfast_events::consumer::{self, Consumer, Handler, HandlerError, Inbox, InboxError, Key, OnGap, Received};
use tokio::sync::watch;

use crate::client::{RequestError, Signed};
use daily_limit::DailyLimit;
use delivery::Delivery;
use dispatch::Mailer;
use transport::Post;
#[cfg(not(madsim))]
use webhooks::Webhooks;

pub use mime::{Mail, Sender, SenderError};
pub use sent_log::{SentLog, SentLogError};

/// The name of the consumer that the copies of this service share.
const DURABLE: &str = "notifications";
/// Workers of one copy, so that a slow mail does not delay the others.
const WORKERS: usize = 2;
/// The time for one event. It is longer than a whole conversation with a slow mail server, so that no mail is sent
/// twice meanwhile.
const HANDLE_TIMEOUT: Duration = Duration::from_secs(30 * 60);
/// How long mails and posts may take to finish when the service stops. A mail server may be silent for minutes.
const DRAIN: Duration = Duration::from_secs(20);
/// The first and the longest pause before a mail is tried again.
const RETRY_MIN: Duration = Duration::from_millis(500);
const RETRY_MAX: Duration = Duration::from_secs(300);
/// Events whose mails wait for their next try. Beyond that no new mails are written.
const PUT_OFF_MAX: usize = 5_000;

/// Emails of one kind that an unconfirmed address gets in a day, by default.
pub const UNCONFIRMED_PER_DAY: u32 = 5;

/// The settings of the service.
#[derive(Debug, Clone)]
pub struct Settings {
    /// The URL of the pages, without a slash at its end. Links in mails begin with it.
    pub public_url: String,
    pub sender: Sender,
    /// Events may be posted to loopback and private addresses.
    pub allow_private: bool,
}

/// The times after which mails come again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Patience {
    /// An event that a copy has not acknowledged within this time goes to another.
    pub ack_wait: Duration,
    /// Pauses before a mail is tried again grow from here …
    pub retry_min: Duration,
    /// … up to this.
    pub retry_max: Duration,
}

impl Default for Patience {
    fn default() -> Patience {
        Patience { ack_wait: Duration::from_secs(30), retry_min: RETRY_MIN, retry_max: RETRY_MAX }
    }
}

/// The service for mails and webhooks.
pub struct Notifications {
    api: Signed,
    broker: SharedBroker,
    post: Arc<dyn Post>,
    sent: SentLog,
    settings: Settings,
    patience: Patience,
    limit: DailyLimit,
}

impl Notifications {
    pub fn new(
        api: Signed,
        broker: SharedBroker,
        post: Arc<dyn Post>,
        sent: SentLog,
        settings: Settings,
    ) -> Notifications {
        Notifications {
            api,
            broker,
            post,
            sent,
            settings,
            patience: Patience::default(),
            limit: DailyLimit(UNCONFIRMED_PER_DAY),
        }
    }

    /// Sets the times after which mails come again.
    pub fn patience(self, patience: Patience) -> Notifications {
        Notifications { patience, ..self }
    }

    /// Sets how many emails of one kind an unconfirmed address gets in a day. 0: no limit.
    pub fn unconfirmed_per_day(self, emails: u32) -> Notifications {
        Notifications { limit: DailyLimit(emails), ..self }
    }

    /// Runs until `stop` becomes true. Then it finishes the mails and posts that are on their way, as far as they get
    /// an answer soon.
    pub async fn run(&self, stop: watch::Receiver<bool>) {
        delivery::begin_counters();
        let delivery = Delivery {
            api: self.api.clone(),
            post: self.post.clone(),
            sent: self.sent.clone(),
            sender: self.settings.sender.clone(),
            limit: self.limit,
        };
        let mailer = Arc::new(Mailer { api: self.api.clone(), public_url: self.settings.public_url.clone(), delivery });
        let workers = (0..WORKERS).map(|_| {
            let mut settings = consumer::Settings::new(DURABLE, None);
            settings.handle_timeout = HANDLE_TIMEOUT;
            settings.put_off_max = PUT_OFF_MAX;
            settings.ack_wait = self.patience.ack_wait;
            (settings.retry_min, settings.retry_max) = (self.patience.retry_min, self.patience.retry_max);
            let inbox = consumer::shared(Unordered::default());
            Consumer::new(self.broker.clone(), settings, inbox, Mails(mailer.clone()))
        });
        let workers: Vec<Consumer> = workers.collect();
        let mails = futures_util::future::join_all(workers.iter().map(|worker| worker.run(stop.clone())));
        let work = futures_util::future::join(mails, self.post_to_webhooks(stop.clone()));
        tokio::select! {
            biased;
            _ = work => {}
            () = is_overdue(stop) => {
                tracing::warn!("stopped before all mails and posts had an answer: their events come again");
            }
        }
    }

    #[cfg(not(madsim))]
    async fn post_to_webhooks(&self, stop: watch::Receiver<bool>) {
        let webhooks =
            Webhooks::new(self.api.clone(), self.broker.clone(), self.sent.clone(), self.settings.allow_private);
        webhooks.run(stop).await;
    }

    /// Does nothing, because the simulator has no webhooks.
    #[cfg(madsim)]
    async fn post_to_webhooks(&self, _stop: watch::Receiver<bool>) {}
}

/// Resolves when the time to finish is over.
async fn is_overdue(mut stop: watch::Receiver<bool>) {
    // A dropped sender also means stop.
    let _ = stop.wait_for(|raised| *raised).await;
    tokio::time::sleep(DRAIN).await;
}

/// The handler of the consumer for mails.
struct Mails(Arc<Mailer>);

impl Handler for Mails {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        self.0.handle(received).boxed()
    }

    fn gap<'a>(&'a self, _: &'a Received, _: Option<u64>) -> BoxFuture<'a, Result<OnGap, HandlerError>> {
        std::future::ready(Ok(OnGap::Handle)).boxed()
    }
}

/// An inbox that remembers no versions, because the order of events does not matter here. Only the lineage counts.
#[derive(Debug, Default)]
struct Unordered {
    lineage: u16,
}

impl Inbox for Unordered {
    fn lineage(&self) -> u16 {
        self.lineage
    }

    fn raise(&mut self, lineage: u16) -> Result<(), InboxError> {
        self.lineage = self.lineage.max(lineage);
        Ok(())
    }

    fn seen(&self, _: Key) -> Option<u64> {
        None
    }

    fn record(&mut self, _: Key, _: u64) -> Result<(), InboxError> {
        Ok(())
    }
}

/// Converts a failed request to its meaning for the event that needed it. A missing answer, or a key that is not
/// registered yet, can pass.
fn trouble(error: RequestError) -> HandlerError {
    match error {
        RequestError::Unreachable(_) | RequestError::Refused { status: 401 | 403, .. } => {
            HandlerError::Away(error.to_string())
        }
        RequestError::Refused { .. } | RequestError::Malformed(_) => HandlerError::Failed(error.to_string()),
    }
}

/// Returns `None` if the answer is 404.
fn found<T>(answer: Result<T, RequestError>) -> Result<Option<T>, HandlerError> {
    match answer {
        Ok(found) => Ok(Some(found)),
        Err(RequestError::Refused { status: 404, .. }) => Ok(None),
        Err(error) => Err(trouble(error)),
    }
}
