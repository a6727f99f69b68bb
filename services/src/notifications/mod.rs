//! Sends emails and signed webhooks for the ledger's events.
//!
//! Any number of instances share the consumers, and one of them handles each event. Ordering does not matter here, so
//! no event waits for another. Each email and each webhook request has a name that is derived from its event: the
//! `Message-ID` or the `webhook-id`. If the outcome of a delivery is unknown, it is retried under the same name.
//! [`SentLog`] remembers names, so that a redelivered event is sent once.
//!
//! An instance holds no essential state. It reads addresses and tickets when it writes an email, and a node signs reset
//! and verification links at that moment. The broker keeps the events that are still to be sent, and the ledger
//! knows those that are done.

mod alerts;
#[cfg(not(madsim))]
mod attachments;
mod brand;
mod cards;
mod content;
mod daily_limit;
mod delivery;
mod emails;
mod failure_log;
mod format;
mod leftovers;
mod lookup;
mod mailer;
#[cfg(not(madsim))]
mod mime;
#[cfg(madsim)]
#[path = "mime_simulated.rs"]
mod mime;
mod orders;
mod origin;
mod passes;
mod progress;
mod receipts;
mod sent_log;
mod shows;
pub mod transport;
#[cfg(not(madsim))]
pub mod webhooks;

use std::sync::Arc;
use std::time::Duration;

use self::progress::{ProgressStore, Tracked};
use futures_util::future::BoxFuture;
use futures_util::stream::{FuturesUnordered, StreamExt as _};
use holdfast_events::broker::SharedBroker;
use holdfast_events::consumer::{self, Consumer, Handler, HandlerError, Inbox, InboxError, Key, Received};
use holdfast_events::wire;
use holdfast_ledger::entities::ConsumerId;
use holdfast_ledger::event::EventType;
use tokio::sync::watch;

use crate::client::Signed;
use daily_limit::DailyLimit;
use delivery::{Delivery, RETRY_MAX};
use emails::locks::Unpaid;
use leftovers::Leftovers;
use mailer::{Mailer, Site};
use transport::EmailTransport;
#[cfg(not(madsim))]
use webhooks::Webhooks;

pub use mime::{Email, Sender, SenderError};
pub use sent_log::{SentLog, SentLogError};

/// The time after which the buyer of an unpaid order gets an email, by default.
const LOCK_EMAIL_DELAY: Duration = Duration::from_secs(3 * 60);
/// The number of workers per instance, so that a slow email does not delay the others.
const WORKERS: usize = 2;
/// The timeout for one event. It exceeds a whole SMTP session with a slow server, so that no email is sent twice
/// meanwhile.
const HANDLE_TIMEOUT: Duration = Duration::from_secs(30 * 60);
/// How long emails and webhooks in flight may take to finish at shutdown. A mail server may be silent for minutes.
const DRAIN: Duration = Duration::from_secs(20);
/// How long the last report of the progress may take after that.
const LAST_REPORT: Duration = Duration::from_secs(3);
/// The initial backoff of an email.
const RETRY_MIN: Duration = Duration::from_millis(500);
/// The maximum number of events that await a retry. At this limit no new emails are written.
const PUT_OFF_MAX: usize = 5_000;
/// The fetch size of the consumer of all events. An email waits for several requests to the cluster, and only one event
/// in thirteen leads to a confirmation. With fewer events at a time, the emails fall behind a busy shop.
const BATCH_MAX: usize = 384;
/// The maximum number of events whose emails one consumer writes at a time. More would only wait for the mail server.
const HANDLERS_MAX: usize = 64;
/// The fetch size of a consumer of one type of events.
const FILTERED_BATCH_MAX: usize = 16;

/// Emails of one kind that an unconfirmed address gets in a day, by default.
pub const UNCONFIRMED_PER_DAY: u32 = 5;

/// The settings of the service.
#[derive(Debug, Clone)]
pub struct Settings {
    /// The base URL of links in emails, without a trailing slash.
    pub public_url: String,
    pub sender: Sender,
    /// Events may be posted to loopback and private addresses.
    pub allow_private: bool,
}

/// The redelivery timeout and the backoff of emails.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RetrySettings {
    /// An event that an instance has not acknowledged within this time is redelivered to another.
    pub ack_wait: Duration,
    /// The initial backoff before an email is retried.
    pub retry_min: Duration,
    /// The maximum backoff.
    pub retry_max: Duration,
}

impl Default for RetrySettings {
    fn default() -> RetrySettings {
        RetrySettings { ack_wait: Duration::from_secs(30), retry_min: RETRY_MIN, retry_max: RETRY_MAX }
    }
}

/// The service for emails and webhooks.
pub struct Notifications {
    api: Signed,
    broker: SharedBroker,
    post: Arc<dyn EmailTransport>,
    sent: SentLog,
    settings: Settings,
    site: Site,
    retry_settings: RetrySettings,
    limit: DailyLimit,
    lock_email_delay: Duration,
    #[cfg_attr(madsim, allow(dead_code, reason = "the simulator has no webhooks"))]
    trusts_organisers: bool,
}

impl Notifications {
    pub fn new(
        api: Signed,
        broker: SharedBroker,
        post: Arc<dyn EmailTransport>,
        sent: SentLog,
        settings: Settings,
    ) -> Notifications {
        Notifications {
            api,
            broker,
            post,
            sent,
            site: Site { url: settings.public_url.clone(), follows_shop: false },
            settings,
            retry_settings: RetrySettings::default(),
            limit: DailyLimit(UNCONFIRMED_PER_DAY),
            lock_email_delay: LOCK_EMAIL_DELAY,
            trusts_organisers: true,
        }
    }

    /// Sets the redelivery timeout and the backoff of emails.
    pub fn retry_settings(self, retry_settings: RetrySettings) -> Notifications {
        Notifications { retry_settings, ..self }
    }

    /// Sets how many emails of one kind an unconfirmed address gets in a day. 0: no limit.
    pub fn unconfirmed_per_day(self, emails: u32) -> Notifications {
        Notifications { limit: DailyLimit(emails), ..self }
    }

    /// Sets whether links begin with the shop's public URL. [`Settings::public_url`] then serves only while the node
    /// reports none.
    pub fn follows_shop_url(self, follows_shop: bool) -> Notifications {
        Notifications { site: Site { follows_shop, ..self.site }, ..self }
    }

    /// Sets the time after which the buyer of an unpaid order gets an email.
    pub fn lock_email_delay(self, lock_email_delay: Duration) -> Notifications {
        Notifications { lock_email_delay, ..self }
    }

    /// Sets whether [`Settings::allow_private`] also applies to organisers' webhooks, as it does by default.
    pub fn trusts_organisers(self, trusts_organisers: bool) -> Notifications {
        Notifications { trusts_organisers, ..self }
    }

    /// Runs until `stop` becomes true. Then it gives the emails and webhooks in flight a short time to finish.
    pub async fn run(&self, stop: watch::Receiver<bool>) {
        delivery::begin_counters(emails::templates());
        let progress = ProgressStore::new(self.api.clone(), self.broker.clone());
        let (brand, failures) = (Arc::default(), Arc::default());
        let [emails, locks, notices] =
            [ConsumerId::Emails, ConsumerId::LockEmails, ConsumerId::Notices].map(|consumer| {
                let delivery = Delivery {
                    api: self.api.clone(),
                    post: self.post.clone(),
                    sent: self.sent.clone(),
                    tracker: progress.tracker(consumer),
                    sender: self.settings.sender.clone(),
                    limit: self.limit,
                    brand: Arc::clone(&brand),
                    failures: Arc::clone(&failures),
                };
                Arc::new(Mailer { api: self.api.clone(), site: self.site.clone(), delivery })
            });
        let mut workers: Vec<Consumer> =
            (0..WORKERS).map(|_| self.consumer(&emails, None, EmailHandler(emails.clone()))).collect();
        let unpaid = Unpaid { mailer: locks.clone(), delay: self.lock_email_delay, stop: stop.clone() };
        workers.push(self.consumer(&locks, Some(EventType::OrderCreated), unpaid));
        workers.push(self.consumer(
            &notices,
            Some(EventType::NoticeCreated),
            emails::notices::Notices::new(notices.clone()),
        ));
        // `join_all` would poll all workers for each one's event.
        let mails = FuturesUnordered::from_iter(workers.iter().map(|worker| worker.run(stop.clone()))).count();
        let leftovers =
            [(&emails, None), (&locks, Some(EventType::OrderCreated)), (&notices, Some(EventType::NoticeCreated))].map(
                |(mailer, only)| {
                    let (api, broker, tracker) =
                        (self.api.clone(), self.broker.clone(), mailer.delivery.tracker.clone());
                    let concerns = move |event: &wire::Envelope| only.is_none_or(|only| event.event_type == only);
                    Leftovers { api, broker, tracker, concerns }.run()
                },
            );
        let work = futures_util::future::join(mails, self.post_to_webhooks(progress.clone(), stop.clone()));
        tokio::select! {
            biased;
            _ = work => {}
            () = progress.keep_reporting() => {}
            _ = futures_util::future::join_all(leftovers) => {}
            () = is_overdue(stop) => {
                tracing::warn!("stopped with emails or webhooks in flight: their events will be redelivered");
            }
        }
        let _ = tokio::time::timeout(LAST_REPORT, progress.report()).await;
    }

    fn consumer(&self, mailer: &Mailer, only: Option<EventType>, handler: impl Handler) -> Consumer {
        let tracker = mailer.delivery.tracker.clone();
        let mut settings = consumer::Settings::new(progress::durable(tracker.consumer), only.map(wire::filter_of));
        settings.handle_timeout = HANDLE_TIMEOUT;
        // An email waits for its mail server as long as the stream keeps its event.
        settings.deliveries_max = u64::MAX;
        settings.put_off_max = PUT_OFF_MAX;
        settings.ack_wait = self.retry_settings.ack_wait;
        (settings.retry_min, settings.retry_max) = (self.retry_settings.retry_min, self.retry_settings.retry_max);
        settings.batch_max = if only.is_some() { FILTERED_BATCH_MAX } else { BATCH_MAX };
        settings.handlers_max = HANDLERS_MAX;
        Consumer::new(self.broker.clone(), settings, consumer::shared(Unordered), Tracked(tracker, handler))
    }

    #[cfg(not(madsim))]
    async fn post_to_webhooks(&self, progress: Arc<ProgressStore>, stop: watch::Receiver<bool>) {
        let operators = self.settings.allow_private;
        let private = webhooks::PrivateTargets { operators, organisers: operators && self.trusts_organisers };
        Webhooks::new(self.api.clone(), self.broker.clone(), self.sent.clone(), progress, private).run(stop).await;
    }

    /// Does nothing, because the simulator has no webhooks.
    #[cfg(madsim)]
    async fn post_to_webhooks(&self, _: Arc<ProgressStore>, _stop: watch::Receiver<bool>) {}
}

/// Resolves when the shutdown grace period is over.
async fn is_overdue(mut stop: watch::Receiver<bool>) {
    // A dropped sender also means stop.
    let _ = stop.wait_for(|raised| *raised).await;
    tokio::time::sleep(DRAIN).await;
}

/// The handler of the consumer for emails.
struct EmailHandler(Arc<Mailer>);

impl Handler for EmailHandler {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        // The future has 15 kB. If the box exists first, the compiler need not copy it there.
        let boxed = Box::write(Box::new_uninit(), emails::handle(&self.0, received));
        Box::into_pin(boxed)
    }
}

/// An inbox that remembers no versions, because the order of events does not matter here. It ends no lineage either,
/// because the events that have survived a restore are still to be handled.
struct Unordered;

impl Inbox for Unordered {
    fn lineage(&self) -> u16 {
        0
    }

    fn raise(&mut self, _: u16) -> Result<(), InboxError> {
        Ok(())
    }

    fn seen(&self, _: Key) -> Option<u64> {
        None
    }

    fn record(&mut self, _: Key, _: u64) -> Result<(), InboxError> {
        Ok(())
    }
}
