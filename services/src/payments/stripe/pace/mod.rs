//! Client-side rate limiting, below Stripe's limits.
//!
//! Stripe counts the requests to each endpoint, those to the account, and those in progress. Beyond its limits it
//! responds with 429 (<https://docs.stripe.com/rate-limits>). Requests wait here instead, until all three limits allow
//! them. After a 429, which another client of the account may have caused, all requests back off, and fewer may be in
//! progress for a while.
//!
//! Requests leave in the order in which they are due. No buyer waits for a capture, because the order is complete with
//! its authorisation. So a capture is due a moment later, and uses the places that buyers leave. Of the requests about
//! refunds and payouts, only the first of each endpoint is due.

mod durations;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Mutex as Lock, MutexGuard};
use std::time::Duration;

use holdfast_events::backoff::Backoff;
use tokio::sync::{Mutex, Notify};
use tokio::time::{Instant, timeout_at};

use self::durations::Durations;

/// Requests are counted over this time. It is a little more than a second, because they do not arrive as evenly as they
/// are sent.
const WINDOW: Duration = Duration::from_millis(1_100);
/// The shortest window of an instance whose part of a limit is rounded down.
const WINDOW_MIN: Duration = Duration::from_millis(1_050);
/// The longest time for which a capture lets buyers' requests go first.
const CAPTURE_YIELD_MAX: Duration = Duration::from_secs(3);
/// The number of instances that are assumed to share the limits until the cluster has told it.
const INSTANCES_ASSUMED: usize = 2;
/// The part of shared limits that is reported as usable, because payments do not arrive evenly.
const SHARED_PART_USABLE: f64 = 0.9;
/// The mean of a few hundred latencies errs by about 1 %, which must not cost a whole payment a second.
const LATENCY_TOLERANCE: f64 = 1.02;
/// The requests that a live account may have in progress: <https://docs.stripe.com/rate-limits#concurrency-limits>
const IN_PROGRESS_MAX: usize = 50;
/// After a 429, so many more places are left to other clients. One is taken back after each interval.
const PLACES_CEDED: u32 = 2;
const CEDED_INTERVAL: Duration = Duration::from_secs(5);
const PAUSE_MIN: Duration = Duration::from_millis(250);
const PAUSE_MAX: Duration = Duration::from_secs(16);

/// The endpoint of a request. Stripe limits each of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Endpoint {
    Create,
    Confirm,
    Capture,
    Cancel,
    Refund,
    /// The list of a charge's refunds.
    Refunds,
    Read,
    /// Sellers' accounts and transfers.
    Connect,
}

const ENDPOINTS: usize = 8;
/// A payment without a 3-D Secure challenge is created, confirmed and captured, each at its own endpoint.
const PAYMENT: [Endpoint; 3] = [Endpoint::Create, Endpoint::Confirm, Endpoint::Capture];

/// The times of the last requests to something that takes at most `max` in a window. 0 means no limit.
#[derive(Default)]
struct Window {
    max: usize,
    times: VecDeque<Instant>,
}

impl Window {
    fn new(max: usize) -> Window {
        Window { max, times: VecDeque::new() }
    }

    /// Returns the time until which the part of one of `instances` is used up.
    fn full_until(&self, instances: usize, now: Instant) -> Option<Instant> {
        let places = (self.max / instances).max(1);
        let oldest = self.times[self.times.len().checked_sub(places)?];
        // Three instances use 24 of 25 places. A shorter window makes up for the one that is left.
        let window = (WINDOW * (places * instances) as u32 / self.max as u32).clamp(WINDOW_MIN, WINDOW);
        Some(oldest + window).filter(|until| *until > now)
    }

    fn count(&mut self, now: Instant) {
        self.times.push_back(now);
        if self.times.len() > self.max {
            self.times.pop_front();
        }
    }
}

/// Paces the requests of one client.
#[derive(Default)]
pub struct Pace {
    state: Lock<State>,
    /// Only the first request of each endpoint watches the state.
    queues: [Mutex<()>; ENDPOINTS],
    changed: Notify,
}

#[derive(Default)]
struct State {
    endpoints: [Window; ENDPOINTS],
    all: Window,
    /// The number of instances that share the limits. `None`: they are this client's own.
    instances: Option<usize>,
    is_live: bool,
    in_progress: usize,
    /// The time at which the last ceded place is taken back.
    ceded_until: Option<Instant>,
    /// The end and the length of the backoff.
    pause: Option<(Instant, Duration)>,
    /// By the time at which they are due, and their number.
    waiting: BTreeMap<(Instant, u64), Endpoint>,
    requests: u64,
    durations: [Durations; ENDPOINTS],
}

impl State {
    /// Returns the time for which places are still ceded.
    fn ceded(&self, now: Instant) -> Duration {
        self.ceded_until.map_or(Duration::ZERO, |until| until - now)
    }

    /// Returns how many requests all instances may have in progress.
    fn places(&self, now: Instant) -> usize {
        IN_PROGRESS_MAX - self.ceded(now).div_duration_f64(CEDED_INTERVAL).ceil() as usize
    }

    /// Returns whether a capture has used half of the time for which it yields. Soon it will delay buyers.
    fn has_late_capture(&self, now: Instant) -> bool {
        let first = self.waiting.iter().find(|(_, endpoint)| **endpoint == Endpoint::Capture);
        first.is_some_and(|((due, _), _)| *due < now + CAPTURE_YIELD_MAX / 2)
    }

    /// Counts a request if it may be sent now. Otherwise returns the time of the next attempt, unless the state changes.
    fn admit(&mut self, endpoint: Endpoint) -> Result<(), Instant> {
        let now = Instant::now();
        let instances = self.instances.unwrap_or(1);
        let full_until = self.endpoints.each_ref().map(|window| window.full_until(instances, now));
        let paused_until = self.pause.map(|(until, _)| until).filter(|until| *until > now);
        if let Some(until) = paused_until.max(self.all.full_until(instances, now)).max(full_until[endpoint as usize]) {
            return Err(until);
        }
        let next = self.waiting.values().find(|waiting| full_until[**waiting as usize].is_none());
        if next != Some(&endpoint) || self.is_live && self.in_progress >= (self.places(now) / instances).max(1) {
            return Err(now + CEDED_INTERVAL);
        }
        self.endpoints[endpoint as usize].count(now);
        self.all.count(now);
        self.in_progress += 1;
        Ok(())
    }

    /// Records whether a response was a 429.
    fn note(&mut self, is_rate_limited: bool, now: Instant) {
        // Responses to requests that were in flight when the backoff began neither lengthen nor end it.
        if self.pause.is_some_and(|(until, _)| until > now) {
            return;
        }
        let last = self.pause.take().map(|(_, length)| length);
        if is_rate_limited {
            let length = Backoff::new(PAUSE_MIN, PAUSE_MAX).after(last);
            self.pause = Some((now + length, length));
            let ceded = self.ceded(now) + CEDED_INTERVAL * PLACES_CEDED;
            self.ceded_until = Some(now + ceded.min(CEDED_INTERVAL * IN_PROGRESS_MAX as u32 * 3 / 4));
        }
    }
}

/// A request that waits. Its caller may give up.
struct Waiting<'a> {
    pace: &'a Pace,
    key: (Instant, u64),
}

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        self.pace.state().waiting.remove(&self.key);
        self.pace.changed.notify_waiters();
    }
}

/// A request that counts as in progress until it is dropped.
pub struct InProgress<'a> {
    pace: &'a Pace,
    endpoint: Endpoint,
    sent: Instant,
}

impl InProgress<'_> {
    /// Records the response.
    pub fn finish(self, is_rate_limited: bool) {
        let mut state = self.pace.state();
        state.note(is_rate_limited, Instant::now());
        if !is_rate_limited {
            state.durations[self.endpoint as usize].add(self.sent.elapsed());
        }
    }
}

impl Drop for InProgress<'_> {
    fn drop(&mut self) {
        self.pace.state().in_progress -= 1;
        self.pace.changed.notify_waiters();
    }
}

impl Pace {
    /// Allows at most `endpoint` requests a second to each endpoint, and `all` in total. 0 means no limit.
    pub fn new(endpoint: usize, all: usize) -> Pace {
        let state = State {
            endpoints: std::array::from_fn(|_| Window::new(endpoint)),
            all: Window::new(all),
            ..State::default()
        };
        Pace { state: Lock::new(state), ..Pace::default() }
    }

    /// Also limits the requests in progress, as Stripe does in live mode, unless there are no limits.
    pub fn live(self) -> Pace {
        let has_limits = self.state().all.max > 0;
        self.state().is_live = has_limits;
        self
    }

    /// Makes the limits those of all instances together.
    pub fn shared(self) -> Pace {
        self.state().instances = Some(INSTANCES_ASSUMED);
        self
    }

    pub fn is_shared(&self) -> bool {
        let state = self.state();
        state.instances.is_some() && state.all.max > 0
    }

    /// Sets the number of instances, if they share the limits.
    pub fn divide_by(&self, instances: usize) {
        if let Some(known) = &mut self.state().instances {
            *known = instances.max(1);
        }
        self.changed.notify_waiters();
    }

    /// Returns how many whole payments per second the limits allow at the recent latencies, but at least 1; 0 if there
    /// are no limits.
    pub fn payments_per_s(&self) -> u32 {
        let state = self.state();
        if state.all.max == 0 {
            return 0;
        }
        let per_window =
            (state.endpoints[Endpoint::Confirm as usize].max as f64).min(state.all.max as f64 / PAYMENT.len() as f64);
        let usable = if state.instances.is_some() { SHARED_PART_USABLE } else { 1.0 };
        let by_rate = usable * per_window / WINDOW.as_secs_f64();
        let payment: Option<Duration> = PAYMENT.iter().map(|step| state.durations[*step as usize].mean()).sum();
        let now = Instant::now();
        let places = state.places(now) as f64 * if state.has_late_capture(now) { 1.0 } else { LATENCY_TOLERANCE };
        let by_latency = payment.filter(|_| state.is_live).map(|took| places / took.as_secs_f64());
        (by_latency.map_or(by_rate, |rate| rate.min(by_rate)) as u32).max(1)
    }

    /// Waits until a request may be sent.
    pub async fn enter(&self, endpoint: Endpoint) -> InProgress<'_> {
        let is_bulk = matches!(endpoint, Endpoint::Refund | Endpoint::Refunds | Endpoint::Connect);
        let waiting = (!is_bulk).then(|| self.wait(endpoint));
        let _first = self.queues[endpoint as usize].lock().await;
        let _waiting = waiting.unwrap_or_else(|| self.wait(endpoint));
        loop {
            let changed = self.changed.notified();
            let admitted = self.state().admit(endpoint);
            match admitted {
                Ok(()) => return InProgress { pace: self, endpoint, sent: Instant::now() },
                Err(next_attempt) => timeout_at(next_attempt, changed).await.unwrap_or_default(),
            }
        }
    }

    fn wait(&self, endpoint: Endpoint) -> Waiting<'_> {
        let mut state = self.state();
        let delay = if endpoint == Endpoint::Capture { CAPTURE_YIELD_MAX } else { Duration::ZERO };
        state.requests += 1;
        let key = (Instant::now() + delay, state.requests);
        state.waiting.insert(key, endpoint);
        Waiting { pace: self, key }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic while the pace is locked")
    }
}
