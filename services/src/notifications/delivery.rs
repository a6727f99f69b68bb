//! Delivers an email to its recipient: once, and within the daily limit of an unconfirmed address.

use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::BoxFuture;
use holdfast_events::consumer::HandlerError;
use holdfast_ledger::id::{OrderId, UserId};
use holdfast_model::services::ContactView;
use holdfast_model::times::ms;
use serde::de::IgnoredAny;

use super::brand::BrandCache;
use super::content::{EmailContent, Limit, Template, ToBuyer};
use super::daily_limit::{Allowance, DailyLimit};
use super::failure_log::FailureLog;
use super::lookup::{found, trouble};
use super::mime::{Email, Sender};
use super::progress::Tracker;
use super::receipts;
use super::sent_log::{SendState, Sending, SentLog};
use super::shows;
use super::transport::{DeliveryError, EmailTransport};
use crate::client::{RequestError, Signed};

/// The minimum backoff of an email that waits for an operator to fix the configuration.
const REFUSED_PAUSE_MIN: Duration = Duration::from_secs(10);
/// The maximum backoff of an email.
pub(super) const RETRY_MAX: Duration = Duration::from_secs(300);

/// Sends emails to their recipients.
#[derive(Clone)]
pub(super) struct Delivery {
    pub(super) api: Signed,
    pub(super) post: Arc<dyn EmailTransport>,
    pub(super) sent: SentLog,
    pub(super) tracker: Tracker,
    pub(super) sender: Sender,
    pub(super) limit: DailyLimit,
    pub(super) brand: Arc<BrandCache>,
    pub(super) failures: Arc<FailureLog>,
}

impl Delivery {
    /// Sends the email to its recipient, once. Banned and erased users get no email.
    ///
    /// The future is boxed, because it would be most of the handler's, which is made for every event.
    pub(super) fn send<'a>(
        &'a self,
        reader: UserId,
        content: &'a EmailContent,
    ) -> BoxFuture<'a, Result<(), HandlerError>> {
        self.send_to_user(reader, content).boxed()
    }

    async fn send_to_user(&self, reader: UserId, content: &EmailContent) -> Result<(), HandlerError> {
        let Some(sending) = self.begin(content)? else { return Ok(()) };
        let path = format!("/api/services/users/{reader}/contact{}", content.link_query());
        let contact = self.api.get::<ContactView>(&path).await;
        let Some(contact) = found(contact)?.filter(|contact| !contact.banned && !contact.erased) else {
            count(content, "no_reader");
            return Ok(());
        };
        if content.is_in_summary && contact.sales_summary_since.is_some_and(|since| ms(since) < content.time_ms) {
            return Ok(());
        }
        let content = match &contact.guest_link {
            Some(link) => content.locale.with(|| content.clone().for_guest(link, contact.guest_link_proves)),
            None => content.clone(),
        };
        let address = contact.email.unwrap_or_default();
        content.locale.scope(self.post(sending, content, (Some(reader), &address), contact.verified).boxed()).await
    }

    /// Sends the email to an address that may have no account, once and within the daily limit.
    pub(super) async fn send_to_address(&self, address: &str, content: &EmailContent) -> Result<(), HandlerError> {
        let Some(sending) = self.begin(content)? else { return Ok(()) };
        let mut content = content.clone();
        if !matches!(content.template.limit, Limit::Always(_)) {
            content.template.limit = Limit::Always(content.template.name);
        }
        content.locale.scope(self.post(sending, content, (None, address), false).boxed()).await
    }

    /// Returns whether only sellers whom an operator has approved owe this email to a buyer.
    async fn is_of_approved_sellers(&self, content: &EmailContent) -> Result<bool, HandlerError> {
        if content.template.to_buyer.is_none() || content.sellers.is_empty() {
            return Ok(false);
        }
        for seller in &content.sellers {
            let contact = self.api.get::<ContactView>(&format!("/api/services/users/{seller}/contact")).await;
            if !found(contact)?.is_some_and(|contact| contact.approved) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Records that an email about an order is not sent. A cluster whose version is too low rejects the request.
    async fn report_withheld(&self, order: OrderId, kind: ToBuyer) -> Result<(), HandlerError> {
        let (route, body) = match kind {
            ToBuyer::Tickets => ("withhold-email", serde_json::json!({})),
            _ => ("withhold-news", serde_json::json!({ "kind": kind })),
        };
        self.report(order, route, body).await
    }

    async fn report(&self, order: OrderId, route: &str, body: serde_json::Value) -> Result<(), HandlerError> {
        match self.api.post::<IgnoredAny>(&format!("/api/services/orders/{order}/{route}"), &body).await {
            Ok(_) | Err(RequestError::Refused { status: 404 | 409, .. }) => Ok(()),
            Err(error) => Err(trouble(error)),
        }
    }

    /// Tries once to send an email without tickets. The inner error is the reason why it was not accepted.
    pub(super) async fn attempt(
        &self,
        reader: UserId,
        content: &EmailContent,
    ) -> Result<Result<(), String>, HandlerError> {
        let Some(sending) = self.begin(content)? else { return Ok(Ok(())) };
        let contact = self.api.get::<ContactView>(&format!("/api/services/users/{reader}/contact")).await;
        let address = found(contact)?.and_then(|contact| contact.email).unwrap_or_default();
        let delivered =
            match Email::write(content, self.brand.get(&self.api).await?, &self.sender, &address).boxed().await {
                Ok(email) => self.post.deliver(&email).await.map_err(|error| error.to_string()),
                Err(error) => Err(error.to_string()),
            };
        count(content, if delivered.is_ok() { "sent" } else { "refused" });
        if delivered.is_ok() {
            sending.done().map_err(|error| HandlerError::Unavailable(error.to_string()))?;
        }
        Ok(delivered)
    }

    /// Claims the email for sending. Returns `None` if it has already been sent.
    fn begin(&self, content: &EmailContent) -> Result<Option<Sending>, HandlerError> {
        match self.sent.begin(&content.name) {
            SendState::Sent => Ok(None),
            _ if self.tracker.has_email(content.origin, &content.name) => Ok(None),
            SendState::Busy => Err(HandlerError::Unavailable("it is being sent".into())),
            SendState::New(sending) => Ok(Some(sending)),
        }
    }

    async fn post(
        &self,
        sending: Sending,
        content: EmailContent,
        (reader, address): (Option<UserId>, &str),
        is_confirmed: bool,
    ) -> Result<(), HandlerError> {
        // A guest's address is empty until they give one.
        if address.is_empty() {
            count(&content, "no_reader");
            return Ok(());
        }
        let is_exempt = is_confirmed || !self.limit.counts(&content) || self.is_of_approved_sellers(&content).await?;
        let slots = match self.limit.reserve(&self.sent, &content, address, is_exempt, self.api.now_s()) {
            Allowance::Unlimited => Vec::new(),
            Allowance::Slots(slots) => slots,
            Allowance::UsedUp => {
                if let Some((order, kind)) = content.order.zip(content.template.to_buyer) {
                    self.report_withheld(order, kind).await?;
                }
                count(&content, "limited");
                return Ok(());
            }
        };
        let content = &receipts::added(&self.api, shows::described(&self.api, content).await?).await?;
        let brand = self.brand.with_logo(&self.api, shows::logo(content)).await?;
        let Ok(email) = Email::write(content, brand, &self.sender, address).await else {
            count(content, "no_reader");
            return Ok(());
        };
        if content.origin.is_undone(&self.api).await? {
            tracing::info!("email {}: not sent, because a restore has undone its event", content.name);
            return Ok(());
        }
        match self.post.deliver(&email).await {
            Ok(()) => count(content, "sent"),
            // The failure is permanent, so a retry would not help.
            Err(DeliveryError::Never(why)) => {
                tracing::warn!("email {}: rejected: {why}", content.name);
                count(content, "refused");
                if let Some((order, reader)) = content.order.zip(reader) {
                    self.report(order, "rejected-email", serde_json::json!({ "userId": reader })).await?;
                }
            }
            Err(error @ (DeliveryError::Refused(_) | DeliveryError::Rejected(_))) => {
                count(content, "waits");
                let why = error.to_string();
                match error {
                    _ if !self.failures.is_due(&why, self.api.now_s()) => {}
                    DeliveryError::Refused(_) => {
                        tracing::error!("emails wait until an operator fixes the cause: {why}")
                    }
                    _ => tracing::warn!("an email was rejected, and will be retried: {why}"),
                }
                let waited_ms = (self.api.now_s() * 1_000).saturating_sub(content.time_ms);
                return Err(HandlerError::Later(refused_pause(waited_ms), why));
            }
            Err(DeliveryError::Later(why) | DeliveryError::Busy(why)) => {
                count(content, "later");
                if self.failures.is_due(&why, self.api.now_s()) {
                    tracing::warn!("emails will be retried: {why}");
                }
                return Err(HandlerError::Unavailable(why));
            }
        }
        self.tracker.add_email(content.origin, &content.name);
        sending
            .done()
            .and(slots.into_iter().try_for_each(Sending::done))
            .map_err(|error| HandlerError::Unavailable(error.to_string()))
    }
}

/// Returns the backoff of a rejected email, which grows with its age. The rejection may concern only this recipient,
/// and a server that sees too many retries starts to reject other emails too.
fn refused_pause(waited_ms: u64) -> Duration {
    Duration::from_millis(waited_ms / 10).clamp(REFUSED_PAUSE_MIN, RETRY_MAX)
}

/// Initialises the email counters to 0, so that alerts see the first rejection as an increase.
pub(super) fn begin_counters(templates: Vec<Template>) {
    for template in templates {
        for outcome in ["sent", "no_reader", "limited", "refused", "waits", "later"] {
            mails(template, outcome).increment(0);
        }
    }
}

fn count(content: &EmailContent, outcome: &'static str) {
    mails(content.template, outcome).increment(1);
}

fn mails(template: Template, outcome: &'static str) -> metrics::Counter {
    metrics::counter!("holdfast_mails_total", "template" => template.name, "outcome" => outcome)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejected_emails_are_tried_more_rarely_the_longer_they_wait() {
        let minutes = |minutes: u64| refused_pause(minutes * 60_000).as_secs();
        assert_eq!([0, 1, 10, 30, 10_000].map(minutes), [10, 10, 60, 180, 300]);
    }
}
