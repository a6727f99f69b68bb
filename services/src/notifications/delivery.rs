//! Delivers a letter to its reader: once, and within the daily limit of an unconfirmed address.

use std::sync::Arc;
use std::time::Duration;

use holdfast_events::consumer::HandlerError;
use holdfast_ledger::id::UserId;
use serde::Deserialize;

use super::content::{Letter, Template};
use super::daily_limit::{Allowance, DailyLimit};
use super::mime::{Mail, Sender};
use super::sent_log::{SendState, Sending, SentLog};
use super::transport::{DeliveryError, Post};
use super::{RETRY_MAX, found};
use crate::client::Signed;

/// The shortest time between two tries of a mail that waits for an operator.
const REFUSED_PAUSE_MIN: Duration = Duration::from_secs(10);

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ContactView {
    /// The URL that signs a guest in.
    guest_link: Option<String>,
    email: Option<String>,
    #[serde(default)]
    verified: bool,
    banned: bool,
    erased: bool,
}

/// Sends letters as emails.
pub(super) struct Delivery {
    pub(super) api: Signed,
    pub(super) post: Arc<dyn Post>,
    pub(super) sent: SentLog,
    pub(super) sender: Sender,
    pub(super) limit: DailyLimit,
}

impl Delivery {
    /// Posts the letter to its reader, once. Banned and erased users get no mail.
    pub(super) async fn send(&self, reader: UserId, letter: &Letter) -> Result<(), HandlerError> {
        let sending = match self.sent.begin(&letter.name) {
            SendState::Sent => return Ok(()),
            SendState::Busy => return Err(HandlerError::Away("it is being sent".into())),
            SendState::New(sending) => sending,
        };
        let contact = self.api.get::<ContactView>(&format!("/api/services/users/{reader}/contact")).await;
        let contact = found(contact)?.filter(|contact| !contact.banned && !contact.erased);
        let address = contact.as_ref().and_then(|contact| contact.email.as_deref()).unwrap_or_default();
        let for_guest =
            contact.as_ref().and_then(|contact| contact.guest_link.as_ref()).map(|link| letter.for_guest(link));
        let letter = for_guest.as_ref().unwrap_or(letter);
        // A guest's address is empty until they give one.
        let Some(Ok(mail)) = (!address.is_empty()).then(|| Mail::write(letter, &self.sender, address)) else {
            count(letter, "no_reader");
            return Ok(());
        };
        let is_confirmed = contact.as_ref().is_some_and(|contact| contact.verified);
        let slot = match self.limit.reserve(&self.sent, letter, address, is_confirmed, self.api.now_s()) {
            Allowance::Unlimited => None,
            Allowance::Slot(slot) => Some(slot),
            Allowance::UsedUp => {
                count(letter, "limited");
                return Ok(());
            }
        };
        match self.post.deliver(&mail).await {
            Ok(()) => count(letter, "sent"),
            // Another try would get the same answer.
            Err(DeliveryError::Never(why)) => {
                tracing::warn!("mail {}: refused: {why}", letter.name);
                count(letter, "refused");
            }
            Err(DeliveryError::Refused(why)) => {
                count(letter, "waits");
                let waited_ms = (self.api.now_s() * 1_000).saturating_sub(letter.time_ms);
                return Err(HandlerError::Later(refused_pause(waited_ms), why));
            }
            Err(DeliveryError::Later(why)) => {
                count(letter, "later");
                return Err(HandlerError::Away(why));
            }
        }
        sending.done().and(slot.map_or(Ok(()), Sending::done)).map_err(|error| HandlerError::Away(error.to_string()))
    }
}

/// Returns the time until a refused mail is tried again, which grows while it waits. The refusal may be about this
/// reader alone, and a server that is asked too often refuses other mails as well.
fn refused_pause(waited_ms: u64) -> Duration {
    Duration::from_millis(waited_ms / 10).clamp(REFUSED_PAUSE_MIN, RETRY_MAX)
}

/// Lets the counters of mails begin at 0, so that the first refused one is an increase.
pub(super) fn begin_counters() {
    for template in Template::ALL {
        for outcome in ["sent", "no_reader", "limited", "refused", "waits", "later"] {
            mails(template, outcome).increment(0);
        }
    }
}

fn count(letter: &Letter, outcome: &'static str) {
    mails(letter.template, outcome).increment(1);
}

fn mails(template: Template, outcome: &'static str) -> metrics::Counter {
    metrics::counter!("holdfast_mails_total", "template" => template.name(), "outcome" => outcome)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refused_mails_are_tried_more_rarely_the_longer_they_wait() {
        let minutes = |minutes: u64| refused_pause(minutes * 60_000).as_secs();
        assert_eq!([0, 1, 10, 30, 10_000].map(minutes), [10, 10, 60, 180, 300]);
    }
}
