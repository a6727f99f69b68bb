//! Latencies and limits for the sandbox's API, so that a benchmark meets what a shop meets at Stripe.
//!
//! The limits are those of <https://docs.stripe.com/rate-limits>. The latencies are assumptions.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use axum::extract::{Request, State};
use axum::http::{Method, StatusCode};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Json, Router};
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;
use tokio::time::{Instant, sleep};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::{ErrorResponse, key_of};

/// The requests of a payment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ChargeRequest {
    Create,
    Confirm,
    Capture,
}

impl ChargeRequest {
    pub const ALL: [ChargeRequest; 3] = [ChargeRequest::Create, ChargeRequest::Confirm, ChargeRequest::Capture];

    fn of(request: &Request) -> Option<ChargeRequest> {
        match request.uri().path().rsplit('/').next().filter(|_| request.method() == Method::POST)? {
            "payment_intents" => Some(ChargeRequest::Create),
            "confirm" => Some(ChargeRequest::Confirm),
            "capture" => Some(ChargeRequest::Capture),
            _ => None,
        }
    }

    pub fn mean_latency(self) -> Duration {
        Duration::from_millis(match self {
            ChargeRequest::Create => 300,
            ChargeRequest::Confirm => 1_500,
            ChargeRequest::Capture => 800,
        })
    }

    /// Returns between a half and one and a half times the mean. It follows from the order, so a benchmark knows it.
    pub fn latency(self, order: &str) -> Duration {
        self.mean_latency() * (500 + xxh3_64_with_seed(order.as_bytes(), self as u64) % 1_001) as u32 / 1_000
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Conditions {
    /// Requests in any second, to all endpoints together and to each.
    pub rate: Option<usize>,
    pub endpoint_rate: Option<usize>,
    pub in_progress: Option<usize>,
    pub has_latency: bool,
}

/// The response of `GET /sandbox/requests`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestCounts {
    pub requests: u64,
    pub rejected: u64,
    pub captures: u64,
}

impl Conditions {
    pub const LIVE: Conditions =
        Conditions { rate: Some(100), endpoint_rate: Some(25), in_progress: Some(50), has_latency: false };

    /// Returns the payments per second that the conditions allow, if they limit them.
    pub fn payments_per_s(&self) -> Option<f64> {
        let payment: Duration = ChargeRequest::ALL.map(ChargeRequest::mean_latency).iter().sum();
        let limits = [
            self.rate.map(|rate| rate as f64 / ChargeRequest::ALL.len() as f64),
            self.endpoint_rate.map(|rate| rate as f64),
            self.in_progress.filter(|_| self.has_latency).map(|places| places as f64 / payment.as_secs_f64()),
        ];
        limits.into_iter().flatten().reduce(f64::min)
    }

    /// Delays the requests to the API, and rejects those beyond the limits with 429.
    pub fn apply_to(self, routes: Router) -> Router {
        let places = Semaphore::new(self.in_progress.unwrap_or(Semaphore::MAX_PERMITS));
        let limiter = Arc::new(Limiter { conditions: self, places, history: Mutex::default() });
        let counts = get(async |State(limiter): State<Arc<Limiter>>| Json(limiter.history().counts));
        routes.route("/sandbox/requests", counts.with_state(limiter.clone())).layer(from_fn_with_state(limiter, limit))
    }
}

struct Limiter {
    conditions: Conditions,
    places: Semaphore,
    history: Mutex<History>,
}

#[derive(Default)]
struct History {
    /// The accepted requests of the last second. All endpoints but those of a payment count as one.
    accepted: BTreeMap<Option<ChargeRequest>, VecDeque<Instant>>,
    counts: RequestCounts,
}

impl Limiter {
    fn history(&self) -> MutexGuard<'_, History> {
        self.history.lock().expect("no panic while requests are counted")
    }

    fn admit(&self, endpoint: Option<ChargeRequest>, has_place: bool) -> bool {
        let History { accepted, counts } = &mut *self.history();
        for times in accepted.values_mut() {
            times.drain(..times.partition_point(|at| at.elapsed() >= Duration::from_secs(1)));
        }
        let all: usize = accepted.values().map(VecDeque::len).sum();
        let times = accepted.entry(endpoint).or_default();
        let is_admitted = has_place
            && self.conditions.rate.is_none_or(|max| all < max)
            && self.conditions.endpoint_rate.is_none_or(|max| times.len() < max);
        times.extend(is_admitted.then(Instant::now));
        counts.requests += 1;
        counts.rejected += u64::from(!is_admitted);
        counts.captures += u64::from(is_admitted && endpoint == Some(ChargeRequest::Capture));
        is_admitted
    }
}

async fn limit(State(limiter): State<Arc<Limiter>>, request: Request, next: Next) -> Response {
    if !request.uri().path().starts_with("/v1/") {
        return next.run(request).await;
    }
    let (endpoint, place) = (ChargeRequest::of(&request), limiter.places.try_acquire());
    if !limiter.admit(endpoint, place.is_ok()) {
        return ErrorResponse(StatusCode::TOO_MANY_REQUESTS, "invalid_request_error", "rate_limit".into())
            .into_response();
    }
    if let Some(endpoint) = endpoint.filter(|_| limiter.conditions.has_latency) {
        // Keys begin with the order.
        let latency = endpoint.latency(key_of(request.headers()).split(':').next().unwrap_or_default());
        sleep(latency).await;
    }
    next.run(request).await
}
