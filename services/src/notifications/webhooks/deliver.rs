//! Posts one event to one webhook.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime};

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::broker::SharedBroker;
use holdfast_events::consumer::{Handler, HandlerError, Received};
use holdfast_events::wire::{Message, WebhookEvent};
use holdfast_model::times::ms;
use serde_json::{Value, json};

use super::gone::GoneReceivers;
use super::organisers::Sellers;
use super::responses::{GONE, LastResponses};
use super::retries::Retries;
use super::{Endpoint, LIST_PAUSE, TELL_FOR, now_ms, sign, target};
use crate::client::{Signed, innermost};
use crate::notifications::sent_log::{SendState, SentLog};

/// The recorded reason for disabling a webhook whose receiver returned 410.
const GONE_REASON: &str = "The receiver answered 410 Gone";
/// The redelivery delay for an event of a webhook that was just disabled. By then, all instances have read the list.
const DISABLED_PAUSE: Duration = Duration::from_secs(2 * LIST_PAUSE.as_secs());
/// Maximum number of dead letters that one instance creates for a webhook. Further events are dropped, so that a dead
/// receiver cannot fill the disk.
const CHARS_MAX: u64 = 10_000;

/// Posts events to one webhook.
pub(super) struct Deliverer {
    pub(super) api: Signed,
    pub(super) broker: SharedBroker,
    pub(super) sent: SentLog,
    pub(super) responses: LastResponses,
    pub(super) gone: GoneReceivers,
    pub(super) sellers: Sellers,
    pub(super) http: reqwest::Client,
    pub(super) allow_private: bool,
    pub(super) endpoint: Endpoint,
    pub(super) retries: Retries,
    /// Dead letters so far.
    pub(super) letters: AtomicU64,
}

/// A receiver's response.
struct ReceiverResponse {
    status: u16,
    retry_after: Option<Duration>,
}

impl Deliverer {
    async fn deliver(&self, message: &Message) -> Result<(), HandlerError> {
        let (endpoint, envelope) = (&self.endpoint, &message.envelope);
        if envelope.time_ms < ms(endpoint.created_at) {
            return Ok(());
        }
        let event_type = envelope.event_type.name();
        if !endpoint.event_types.is_empty() && !endpoint.event_types.iter().any(|wanted| wanted == event_type) {
            return Ok(());
        }
        let mut event = WebhookEvent::from(message);
        if let Some(organiser) = endpoint.organiser_id {
            let own = self.sellers.own(&self.api, organiser, event.goods()).await?;
            let Some(part) = event.part_for(organiser, &own) else { return Ok(()) };
            event = part;
        }
        if self.gone.holds(&endpoint.id) {
            return Err(is_disabled());
        }
        let seq = envelope.seq;
        if let Some(left) = self.retries.wait(seq) {
            return Err(HandlerError::Later(left, "it is backing off".into()));
        }
        let sending = match self.sent.begin(&format!("webhook-{}:{}", endpoint.id, envelope.id)) {
            SendState::Sent => return Ok(()),
            SendState::Busy => return Err(HandlerError::Unavailable("it is being sent".into())),
            SendState::New(sending) => sending,
        };
        let response = match target::refusal(&endpoint.url, self.allow_private) {
            Some(why) => Err(("refused", why.to_string())),
            None => self.post(&event).await.map_err(|error| ("later", innermost(&error))),
        };
        let at_ms = now_ms();
        // Other instances see the response as soon as it is recorded, so disable the webhook first.
        let has_disabled = matches!(response, Ok(ReceiverResponse { status: GONE, .. })) && self.disable(at_ms).await;
        let noted = response.as_ref().map(|response| response.status).map_err(|(_, why)| why.as_str());
        self.responses.note(&endpoint.id, at_ms, noted);
        if has_disabled {
            count("later");
            self.tell_other_copies();
            return Err(is_disabled());
        }
        match response {
            Ok(ReceiverResponse { status: 200..=299, .. }) => {
                count("sent");
                self.retries.taken(seq);
                sending.done().map_err(|error| HandlerError::Unavailable(error.to_string()))
            }
            Ok(ReceiverResponse { status, retry_after }) => {
                count("later");
                Err(self.later(message, retry_after, format!("status {status}")))
            }
            Err((outcome, why)) => {
                count(outcome);
                Err(self.later(message, None, why))
            }
        }
    }

    /// Posts the event, signed with the current time and each valid secret. The response body is not read.
    async fn post(&self, event: &WebhookEvent) -> Result<ReceiverResponse, reqwest::Error> {
        let body = serde_json::to_vec(event).expect("our own types are JSON");
        let now_s = now_ms() / 1_000;
        let signatures = self.endpoint.secrets.iter().map(|secret| sign(secret, &event.id, now_s, &body).0);
        let signatures: Vec<String> = signatures.collect();
        let request = self
            .http
            .post(&self.endpoint.url)
            .header("content-type", "application/json")
            .header("webhook-id", &event.id)
            .header("webhook-timestamp", now_s.to_string())
            .header("webhook-signature", signatures.join(" "))
            .body(body);
        let response = request.send().await?;
        let asked = response.headers().get("retry-after").and_then(|value| value.to_str().ok());
        Ok(ReceiverResponse { status: response.status().as_u16(), retry_after: asked.and_then(retry_after) })
    }

    /// Disables the webhook, whose receiver returned 410 at `at_ms`, until an operator enables it again. Returns
    /// whether that was possible. Otherwise the event is retried like any other rejected one.
    async fn disable(&self, at_ms: u64) -> bool {
        let Endpoint { id, url, .. } = &self.endpoint;
        if !self.gone.begin(id) {
            // Another event got the same response, and is disabling the webhook.
            return true;
        }
        let path = format!("/api/services/webhooks/{id}/disable");
        let disabled = self.api.post::<Value>(&path, &json!({ "reason": GONE_REASON })).await;
        self.gone.end(id, at_ms, disabled.is_ok());
        match disabled {
            Ok(_) => tracing::warn!(webhook = id, url, "a webhook is disabled: its receiver responded with 410"),
            Err(error) => {
                tracing::debug!(webhook = id, url, "a webhook cannot be disabled: {error}");
                return false;
            }
        }
        true
    }

    /// Stores the receiver's response in a separate task now, rather than at the next poll of the list.
    fn tell_other_copies(&self) {
        let (responses, broker) = (self.responses.clone(), self.broker.clone());
        tokio::spawn(async move {
            if let Err(error) = responses.store(&broker).await {
                tracing::debug!("other instances do not know yet that a receiver is gone: {error}");
            }
        });
    }

    /// Returns when an event that was not accepted is redelivered. One that is too old is dead-lettered, and operators
    /// can replay it.
    fn later(&self, message: &Message, asked: Option<Duration>, why: String) -> HandlerError {
        let (seq, time_ms) = (message.envelope.seq, message.envelope.time_ms);
        let pause = self.retries.refused(seq, asked);
        let is_old = now_ms().saturating_sub(time_ms) > TELL_FOR.as_millis() as u64;
        if !is_old || !self.retries.has_waited_long(seq) {
            return HandlerError::Later(pause, why);
        }
        count("let_go");
        self.retries.forget(seq);
        HandlerError::Hopeless(format!("not accepted within three days: {why}"))
    }
}

impl Handler for Deliverer {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        async move {
            match self.deliver(&received.message).await {
                Err(HandlerError::Hopeless(_)) if self.letters.fetch_add(1, Ordering::Relaxed) >= CHARS_MAX => Ok(()),
                delivered => delivered,
            }
        }
        .boxed()
    }
}

/// Returns the reason why an event of a disabled webhook stays in the stream.
fn is_disabled() -> HandlerError {
    HandlerError::Later(DISABLED_PAUSE, "the webhook is disabled".into())
}

/// Reads `Retry-After`: seconds, or a date (RFC 9110, section 10.2.3).
fn retry_after(text: &str) -> Option<Duration> {
    if let Ok(seconds) = text.trim().parse() {
        return Some(Duration::from_secs(seconds));
    }
    httpdate::parse_http_date(text).ok()?.duration_since(SystemTime::now()).ok()
}

/// Initialises the webhook counters to 0, so that alerts see the first rejection as an increase.
pub(super) fn begin_counters() {
    for outcome in ["sent", "later", "refused", "let_go"] {
        metrics::counter!("holdfast_webhooks_total", "outcome" => outcome).increment(0);
    }
}

fn count(outcome: &'static str) {
    metrics::counter!("holdfast_webhooks_total", "outcome" => outcome).increment(1);
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bytes::Bytes;
    use holdfast_events::memory::Memory;
    use holdfast_events::wire;
    use holdfast_ledger::command::Service;
    use holdfast_ledger::event::{Event, EventBody, EventType};
    use holdfast_ledger::id::{Id, OrderId};

    use super::*;
    use crate::client::{Api, Unreachable};
    use crate::key::{SEED_BYTES, ServiceKey};

    struct Nobody;

    impl Api for Nobody {
        fn call(&self, _: http::Request<Bytes>) -> BoxFuture<'_, Result<http::Response<Bytes>, Unreachable>> {
            std::future::ready(Err(Unreachable("nobody is there".into()))).boxed()
        }
    }

    /// Returns a deliverer that never connects to its address.
    fn deliverer() -> Deliverer {
        let key = ServiceKey::from_seed(Service::Notifications, &[1; SEED_BYTES]);
        let endpoint = json!({
            "id": "w1", "url": "http://127.0.0.1/", "secrets": ["whsec_c2VjcmV0"], "eventTypes": [],
            "createdAt": "2023-11-14T00:00:00.000Z", "updatedAt": "2023-11-14T00:00:00.000Z",
            "secret": "whsec_c2VjcmV0", "disabled": false,
        });
        Deliverer {
            api: Signed::new(Arc::new(Nobody), key, "holdfast", crate::system_clock()),
            broker: Arc::new(Memory::new(1, 10)),
            sent: SentLog::memory(10),
            responses: LastResponses::default(),
            gone: GoneReceivers::default(),
            sellers: Sellers::default(),
            http: target::client(false),
            allow_private: false,
            endpoint: serde_json::from_value(endpoint).expect("an endpoint"),
            retries: Retries::default(),
            letters: AtomicU64::new(0),
        }
    }

    fn message(time_ms: u64) -> Message {
        let order = Id::mint(0, 7, 3);
        let event = Event {
            seq: 1,
            lineage: 0,
            index: 9,
            time_ms,
            event_type: EventType::ExpirationComplete,
            entity: order,
            version: 1,
            body: EventBody::Expiration { order: OrderId(order) },
            more: Default::default(),
        };
        let published = wire::publish(&event, "c1");
        let headers = published.headers.iter();
        let of = |name: &str| headers.clone().find(|(known, _)| *known == name).map(|(_, value)| value.as_str());
        Message::read(of, &published.body).expect("our own message")
    }

    /// Delivers the event repeatedly, for at most `hours`. Returns the reason if it is given up.
    async fn tried(message: &Message, hours: u64) -> Option<HandlerError> {
        let (deliverer, began) = (deliverer(), tokio::time::Instant::now());
        while began.elapsed() < Duration::from_secs(hours * 3_600) {
            match deliverer.deliver(message).await {
                Err(HandlerError::Later(pause, _)) => tokio::time::advance(pause).await,
                other => return other.err(),
            }
        }
        None
    }

    #[tokio::test(start_paused = true)]
    async fn old_events_become_dead_letters_after_many_tries() {
        let given_up = tried(&message(1_700_000_000_000), 12).await;
        assert!(matches!(&given_up, Some(HandlerError::Hopeless(why)) if why.contains("three days")), "{given_up:?}");
        assert_eq!(tried(&message(now_ms()), 12).await, None, "an event of today is posted again");
    }

    #[test]
    fn receivers_ask_for_pauses_in_seconds_or_by_date() {
        assert_eq!(retry_after("120"), Some(Duration::from_secs(120)));
        let date = httpdate::fmt_http_date(SystemTime::now() + Duration::from_secs(600));
        assert!(retry_after(&date).is_some_and(|pause| (595..=600).contains(&pause.as_secs())), "{date}");
        assert_eq!([retry_after("soon"), retry_after("Sun, 06 Nov 1994 08:49:37 GMT")], [None; 2]);
    }
}
