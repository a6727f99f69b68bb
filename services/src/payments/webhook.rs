//! Webhooks of the provider: hints that something has happened to a charge.
//!
//! A hint needs a good signature (`Stripe-Signature: t=…,v1=…`, HMAC-SHA256 over `t.body`, at most 300 s old). Even
//! then it only makes the saga check the payment, and the saga queries the ledger and the provider. So a hint that is
//! late, comes twice or in the wrong order changes nothing that it should not.
//!
//! It is acknowledged at once, as the provider requires, and processed afterwards. A hint that is lost with the process
//! is covered by the saga's sweeps and by the [account's events](super::account).

use std::collections::{BTreeSet, VecDeque};
use std::sync::{Arc, Mutex};

use aws_lc_rs::{constant_time, hmac};
use axum::Router;
use axum::body::Bytes;
use axum::extract::{DefaultBodyLimit, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use holdfast_ledger::id::PaymentId;
use serde::Deserialize;
use tracing::warn;

use super::account::{Account, is_about_money_back};
use super::saga::Saga;
use crate::WallClock;

/// How old a signature may be, and how far ahead of our clock, in seconds.
pub const TOLERANCE_S: u64 = 300;
/// The longest body that is read, in bytes.
const BODY_BYTES_MAX: usize = 256 << 10;
/// Handled ids that are remembered; the oldest go first.
const SEEN_MAX: usize = 10_000;
/// Types of events that report this service's own steps.
const NO_NEWS: [&str; 2] = ["payment_intent.created", "payment_intent.requires_action"];
/// The type of the event after which no money is held for a charge any more.
const CANCELED: &str = "payment_intent.canceled";
/// The longest id of an event that is remembered, in bytes.
const EVENT_ID_BYTES_MAX: usize = 255;

/// Why a webhook is not taken.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Unsigned {
    #[error("no Stripe-Signature header that can be read")]
    Malformed,
    #[error("the signature is too old")]
    Stale,
    #[error("the signature does not fit the body")]
    Forged,
}

/// Checks a `Stripe-Signature` header against `secret` and the clock (seconds since the Unix epoch). One good signature
/// is enough, because there is one by each secret while the provider's secret is being replaced. Signatures of other
/// schemes than `v1` are passed over.
pub fn check_signature(secret: &[u8], header: &str, body: &[u8], now_s: u64) -> Result<(), Unsigned> {
    let parts = || header.split(',').filter_map(|part| part.trim().split_once('='));
    let time = parts().find_map(|(name, value)| (name == "t").then_some(value)).ok_or(Unsigned::Malformed)?;
    let time_s: u64 = time.parse().map_err(|_| Unsigned::Malformed)?;
    let mut signatures = parts().filter_map(|(name, value)| (name == "v1").then_some(value)).peekable();
    signatures.peek().ok_or(Unsigned::Malformed)?;
    let expected = signature(secret, time, body);
    let is_good = |given: &str| constant_time::verify_slices_are_equal(given.as_bytes(), expected.as_bytes()).is_ok();
    if !signatures.any(is_good) {
        return Err(Unsigned::Forged);
    }
    if now_s.abs_diff(time_s) > TOLERANCE_S { Err(Unsigned::Stale) } else { Ok(()) }
}

/// Returns the `Stripe-Signature` header for a body, as the provider makes it.
pub fn sign(secret: &[u8], body: &[u8], time_s: u64) -> String {
    format!("t={time_s},v1={}", signature(secret, &time_s.to_string(), body))
}

/// Returns the signature of a body that was sent at `time`, in lower-case hex.
fn signature(secret: &[u8], time: &str, body: &[u8]) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA256, secret);
    let tag = hmac::sign(&key, &[time.as_bytes(), b".", body].concat());
    data_encoding::HEXLOWER.encode(tag.as_ref())
}

/// Ids that were handled.
#[derive(Default)]
struct Inbox {
    known: BTreeSet<String>,
    order: VecDeque<String>,
}

impl Inbox {
    fn remember(&mut self, id: String) {
        if self.known.insert(id.clone()) {
            self.order.push_back(id);
        }
        if self.order.len() > SEEN_MAX
            && let Some(oldest) = self.order.pop_front()
        {
            self.known.remove(&oldest);
        }
    }
}

/// The webhooks that have arrived, from which an operator can tell whether the signing secret is right.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Arrivals {
    /// The time of the last one with a valid signature, in milliseconds since the Unix epoch. `None`: none has come.
    pub last_valid_ms: Option<u64>,
    /// The number of later ones whose signature was wrong.
    pub rejected_since: u32,
}

impl Arrivals {
    fn note(&mut self, checked: Result<(), Unsigned>, now_ms: u64) {
        match checked {
            Ok(()) => *self = Arrivals { last_valid_ms: Some(now_ms), rejected_since: 0 },
            Err(Unsigned::Forged) => self.rejected_since = self.rejected_since.saturating_add(1),
            // Such a request says nothing about the secret.
            Err(Unsigned::Malformed | Unsigned::Stale) => {}
        }
    }
}

/// The endpoint.
#[derive(Clone)]
pub struct Webhooks(Arc<Shared>);

struct Shared {
    saga: Saga,
    account: Option<Account>,
    secret: Vec<u8>,
    clock: WallClock,
    inbox: Mutex<Inbox>,
    arrivals: Mutex<Arrivals>,
}

#[derive(Deserialize)]
struct Event {
    id: String,
    #[serde(rename = "type", default)]
    kind: String,
    #[serde(default)]
    data: Option<EventData>,
    /// A thin event has only the id of its object (<https://docs.stripe.com/event-destinations#thin-events>).
    related_object: Option<EventObject>,
}

#[derive(Deserialize)]
struct EventData {
    object: Option<EventObject>,
}

#[derive(Deserialize, Default)]
struct EventObject {
    id: Option<String>,
    metadata: Option<EventMetadata>,
    /// The charge's intent, of refunds, disputes and charges.
    payment_intent: Option<String>,
}

#[derive(Deserialize, Default)]
struct EventMetadata {
    payment: Option<String>,
    /// Present in a transfer that a ledger has requested.
    payout: Option<String>,
}

impl Webhooks {
    /// Makes the endpoint. The provider signs with `secret`. Without an `account`, charges with refunds and disputes
    /// are not checked.
    pub fn new(saga: Saga, account: Option<Account>, secret: &[u8], clock: WallClock) -> Webhooks {
        let secret = secret.to_vec();
        Webhooks(Arc::new(Shared { saga, account, secret, clock, inbox: Mutex::default(), arrivals: Mutex::default() }))
    }

    pub fn arrivals(&self) -> Arrivals {
        *self.0.arrivals.lock().expect("no panic while arrivals are noted")
    }

    /// Returns the route `POST /webhooks/stripe`.
    pub fn routes(self) -> Router {
        for status in [StatusCode::OK, StatusCode::BAD_REQUEST, StatusCode::SERVICE_UNAVAILABLE] {
            responses(status).increment(0);
        }
        Router::new()
            .route("/webhooks/stripe", post(receive))
            .layer(DefaultBodyLimit::max(BODY_BYTES_MAX))
            .with_state(self)
    }
}

async fn receive(State(webhooks): State<Webhooks>, headers: HeaderMap, body: Bytes) -> Response {
    let (status, outcome) = handle(&webhooks.0, &headers, &body).await;
    responses(status).increment(1);
    (status, axum::Json(serde_json::json!({ "result": outcome }))).into_response()
}

/// Returns the counter of webhooks with this status. All of them begin at 0.
fn responses(status: StatusCode) -> metrics::Counter {
    metrics::counter!("holdfast_payments_webhooks_total", "status" => status.as_u16().to_string())
}

async fn handle(shared: &Shared, headers: &HeaderMap, body: &[u8]) -> (StatusCode, String) {
    let header = headers.get("stripe-signature").and_then(|value| value.to_str().ok()).unwrap_or_default();
    let now_ms = (shared.clock)();
    let checked = check_signature(&shared.secret, header, body, now_ms / 1_000);
    shared.arrivals.lock().expect("no panic while arrivals are noted").note(checked, now_ms);
    if let Err(unsigned) = checked {
        warn!(%unsigned, "a webhook was rejected");
        return (StatusCode::BAD_REQUEST, unsigned.to_string());
    }
    let event: Event = match serde_json::from_slice(body) {
        Ok(event) => event,
        Err(error) => return (StatusCode::BAD_REQUEST, format!("not an event: {error}")),
    };
    if event.id.is_empty() || event.id.len() > EVENT_ID_BYTES_MAX {
        return (StatusCode::BAD_REQUEST, "not an event: its id".into());
    }
    if shared.inbox.lock().expect("no panic while ids are remembered").known.contains(&event.id) {
        return (StatusCode::OK, "seen before".into());
    }
    let (kind, is_thin) = (event.kind.trim_start_matches("v1."), event.related_object.is_some());
    let object = event.related_object.or(event.data.and_then(|data| data.object)).unwrap_or_default();
    let is_queued = shared.account.as_ref().is_none_or(|account| match kind {
        CANCELED => object.id.clone().is_none_or(|intent_id| account.enqueue(intent_id)),
        "transfer.created" if object.metadata.as_ref().is_some_and(|metadata| metadata.payout.is_some()) => true,
        "transfer.created" | "transfer.reversed" => object.id.clone().is_none_or(|id| account.enqueue_transfer(id)),
        _ if !is_about_money_back(kind) => true,
        _ if is_thin => account.enqueue_events(),
        _ => object.payment_intent.is_none_or(|intent_id| account.enqueue(intent_id)),
    });
    if !is_queued {
        return (StatusCode::SERVICE_UNAVAILABLE, "too many at once; send it again".into());
    }
    let payment: Option<PaymentId> = match is_thin {
        true => object.id.and_then(|intent_id| shared.saga.waiting_with(&intent_id)),
        false => object.metadata.and_then(|metadata| metadata.payment?.parse().ok()),
    };
    if let Some(payment) = payment.filter(|_| !NO_NEWS.contains(&kind)) {
        shared.saga.wake(payment);
    }
    let outcome = if payment.is_some() || is_thin { "taken" } else { "not about a payment of ours" };
    shared.inbox.lock().expect("no panic while ids are remembered").remember(event.id);
    (StatusCode::OK, outcome.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_signature_is_for_one_body_one_secret_and_five_minutes() {
        let header = sign(b"whsec_1", b"{}", 1_000);
        let check = |secret: &[u8], header: &str, body: &[u8], now_s| check_signature(secret, header, body, now_s);
        assert_eq!(check(b"whsec_1", &header, b"{}", 1_000 + TOLERANCE_S), Ok(()));
        assert_eq!(check(b"whsec_1", &header, b"{}", 1_001 + TOLERANCE_S), Err(Unsigned::Stale));
        assert_eq!(check(b"whsec_1", &header, b"{ }", 1_000), Err(Unsigned::Forged));
        assert_eq!(check(b"whsec_2", &header, b"{}", 1_000), Err(Unsigned::Forged));
        // A new time under an old signature.
        let moved = header.replace("t=1000", "t=2000");
        assert_eq!(check(b"whsec_1", &moved, b"{}", 2_000), Err(Unsigned::Forged));
        for bad in ["", "t=1000", "v1=00", "t=x,v1=00", "t=1000,v0=00"] {
            assert_eq!(check(b"whsec_1", bad, b"{}", 1_000), Err(Unsigned::Malformed), "{bad}");
        }
        for bad in ["t=1000,v1=", "t=1000,v1=zz", "t=1000,v1=00"] {
            assert_eq!(check(b"whsec_1", bad, b"{}", 1_000), Err(Unsigned::Forged), "{bad}");
        }
    }

    #[test]
    fn a_rolled_secret_and_its_successor_are_both_good_for_a_while() {
        let (old, new) = (sign(b"whsec_old", b"{}", 1_000), sign(b"whsec_new", b"{}", 1_000));
        let of_old = old.split_once(',').expect("a time and a signature").1;
        let both = format!("{new},{of_old}");
        for secret in [b"whsec_old", b"whsec_new"] {
            assert_eq!(check_signature(secret, &both, b"{}", 1_000), Ok(()));
        }
        assert_eq!(check_signature(b"whsec_old", &new, b"{}", 1_000), Err(Unsigned::Forged), "the time is over");
    }

    #[test]
    fn wrong_signatures_are_counted_since_the_last_valid_one() {
        let mut arrivals = Arrivals::default();
        let results = [Err(Unsigned::Forged), Ok(()), Err(Unsigned::Malformed), Err(Unsigned::Forged)];
        (1..).zip(results).for_each(|(now_ms, checked)| arrivals.note(checked, now_ms));
        assert_eq!(arrivals, Arrivals { last_valid_ms: Some(2), rejected_since: 1 });
    }

    #[test]
    fn remembered_ids_are_bounded() {
        let mut inbox = Inbox::default();
        (0..SEEN_MAX + 5).for_each(|n| inbox.remember(n.to_string()));
        assert_eq!((inbox.known.len(), inbox.order.len()), (SEEN_MAX, SEEN_MAX));
        assert!(!inbox.known.contains("4") && inbox.known.contains("5"));
    }
}
