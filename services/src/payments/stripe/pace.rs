//! Client-side rate limiting, below Stripe's limits.
//!
//! Stripe counts requests to each endpoint and to the account, and responds with 429 beyond its limits
//! (<https://docs.stripe.com/rate-limits>). Requests wait here in their order instead. After a 429, which another
//! instance or another client on the same account may have caused, all of them back off, twice as long each time.
//! Instances that share the account's limits each keep to an equal part of them.
//!
//! Only one request about refunds or payouts at a time queues for the account's limit,
//! so a buyer waits behind at most one. So it
//! is with captures, for which no buyer waits either: the order is complete with its authorisation. But they yield only
//! for a moment, so that they cannot pile up under a lasting overload.

use std::collections::VecDeque;
use std::sync::Mutex as Lock;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use holdfast_events::backoff::Backoff;
use tokio::sync::{Mutex, Semaphore, SemaphorePermit};
use tokio::time::{Instant, sleep_until, timeout};

/// Requests are counted over this time. It is a little more than a second, because they do not arrive as evenly as they
/// are sent.
const WINDOW: Duration = Duration::from_millis(1_100);
/// The shortest window of an instance whose part of a limit is rounded down.
const WINDOW_MIN: Duration = Duration::from_millis(1_050);
/// The longest time for which a capture lets buyers' requests go first.
const CAPTURE_YIELD_MAX: Duration = Duration::from_secs(3);
/// The number of instances that are assumed to share the limits until the cluster has told it.
const INSTANCES_ASSUMED: usize = 2;
/// The part of shared limits that is reported as usable, because the payments are not quite evenly divided.
const SHARED_PART_USABLE: f64 = 0.9;
/// The requests that a live account may have in progress: <https://docs.stripe.com/rate-limits#concurrency-limits>
const IN_PROGRESS_MAX: usize = 50;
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
const REQUESTS_PER_PAYMENT: usize = 3;

/// The times of the last requests to something that takes at most `max` in a window.
struct Window {
    max: usize,
    times: Mutex<VecDeque<Instant>>,
}

impl Window {
    fn new(max: usize) -> Window {
        Window { max, times: Mutex::default() }
    }

    /// Waits for a free place in the part of one of `instances`. Others wait in their order meanwhile.
    async fn enter(&self, instances: impl Fn() -> usize) {
        let mut times = self.times.lock().await;
        // The number may have changed while this request waited.
        let instances = instances();
        let places = (self.max / instances).max(1);
        // Three instances use 24 of 25 places. A shorter window makes up for the one that is left.
        let window = (WINDOW * (places * instances) as u32 / self.max.max(1) as u32).clamp(WINDOW_MIN, WINDOW);
        while times.len() >= places {
            // The place is taken after the wait, because a caller may give up meanwhile.
            sleep_until(times[0] + window).await;
            times.pop_front();
        }
        times.push_back(Instant::now());
    }
}

/// Paces the requests of one client.
pub struct Pace {
    /// `None`: no limits.
    windows: Option<([Window; ENDPOINTS], Window)>,
    /// The number of instances that share the limits. `None`: they are this client's own.
    instances: Option<AtomicUsize>,
    /// A request takes one place for each instance that shares them. `None`: no limit.
    in_progress: Option<Semaphore>,
    pause: Lock<Pause>,
    refunds: Mutex<()>,
    captures: Mutex<()>,
}

#[derive(Default)]
struct Pause {
    until: Option<Instant>,
    length: Option<Duration>,
}

impl Pace {
    /// Allows at most `endpoint` requests a second to each endpoint, and `all` in total. 0 means no limit.
    pub fn new(endpoint: usize, all: usize) -> Pace {
        let windows = (endpoint > 0).then(|| (std::array::from_fn(|_| Window::new(endpoint)), Window::new(all)));
        Pace {
            windows,
            instances: None,
            in_progress: None,
            pause: Lock::default(),
            refunds: Mutex::default(),
            captures: Mutex::default(),
        }
    }

    /// Also limits the requests in progress, as Stripe does in live mode.
    pub fn live(self) -> Pace {
        Pace { in_progress: Some(Semaphore::new(IN_PROGRESS_MAX)), ..self }
    }

    /// Makes the limits those of all instances together.
    pub fn shared(self) -> Pace {
        Pace { instances: Some(AtomicUsize::new(INSTANCES_ASSUMED)), ..self }
    }

    /// Sets the number of instances, if they share the limits.
    pub fn divide_by(&self, instances: usize) {
        if let Some(known) = &self.instances {
            known.store(instances.max(1), Ordering::Relaxed);
        }
    }

    /// Returns how many whole payments per second the limits allow, but at least 1; 0 if there are no limits.
    pub fn payments_per_s(&self) -> u32 {
        let Some((endpoints, all)) = &self.windows else { return 0 };
        let per_window =
            (endpoints[Endpoint::Confirm as usize].max as f64).min(all.max as f64 / REQUESTS_PER_PAYMENT as f64);
        let usable = if self.instances.is_some() { SHARED_PART_USABLE } else { 1.0 };
        ((usable * per_window / WINDOW.as_secs_f64()) as u32).max(1)
    }

    /// Waits until a request may be sent. It counts as in progress until the result is dropped.
    pub async fn enter(&self, endpoint: Endpoint) -> Option<SemaphorePermit<'_>> {
        let mut place = None;
        if let Some((endpoints, all)) = &self.windows {
            let instances = || self.instances.as_ref().map_or(1, |known| known.load(Ordering::Relaxed));
            endpoints[endpoint as usize].enter(instances).await;
            let _turn = match endpoint {
                Endpoint::Refund | Endpoint::Refunds | Endpoint::Connect => Some(self.refunds.lock().await),
                Endpoint::Capture => timeout(CAPTURE_YIELD_MAX, self.captures.lock()).await.ok(),
                _ => None,
            };
            if let Some(places) = &self.in_progress {
                place = places.acquire_many(instances().min(IN_PROGRESS_MAX) as u32).await.ok();
            }
            all.enter(instances).await;
        }
        let until = self.pause().until;
        if let Some(until) = until {
            sleep_until(until).await;
        }
        place
    }

    /// Records whether the last response was a 429.
    pub fn note(&self, is_rate_limited: bool) {
        let mut pause = self.pause();
        // Responses to requests that were in flight when the backoff began neither lengthen nor end it.
        if pause.until.is_some_and(|until| until > Instant::now()) {
            return;
        }
        if is_rate_limited {
            let length = Backoff::new(PAUSE_MIN, PAUSE_MAX).after(pause.length);
            *pause = Pause { until: Some(Instant::now() + length), length: Some(length) };
        } else {
            *pause = Pause::default();
        }
    }

    fn pause(&self) -> std::sync::MutexGuard<'_, Pause> {
        self.pause.lock().expect("no panic while the backoff is locked")
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::timeout_at;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_second_never_has_more_requests_than_allowed() {
        let (pace, started) = (Pace::new(5, 8), Instant::now());
        for _ in 0..20 {
            pace.enter(Endpoint::Read).await;
        }
        assert_eq!(started.elapsed().as_millis(), 3 * WINDOW.as_millis());
        pace.enter(Endpoint::Create).await;
        assert_eq!(started.elapsed().as_millis(), 3 * WINDOW.as_millis(), "another endpoint has its own places");
    }

    #[tokio::test(start_paused = true)]
    async fn payments_at_the_reported_rate_build_no_queue() {
        for (endpoint, all, expected) in [(10, 40, 9), (10, 10, 3), (25, 25, 7)] {
            assert_eq!(Pace::new(endpoint, all).payments_per_s(), expected);
            let takes_over_a_minute = async |per_s: u32| {
                let (pace, started) = (Pace::new(endpoint, all), Instant::now());
                for request in [Endpoint::Create, Endpoint::Confirm, Endpoint::Capture].repeat(60 * per_s as usize) {
                    pace.enter(request).await;
                }
                started.elapsed().as_secs() >= 60
            };
            assert!(
                !takes_over_a_minute(expected).await && takes_over_a_minute(expected + 1).await,
                "{endpoint}, {all}"
            );
        }
        assert_eq!([Pace::new(0, 0), Pace::new(1, 1)].map(|pace| pace.payments_per_s()), [0, 1]);
    }

    #[tokio::test(start_paused = true)]
    async fn instances_together_have_at_most_50_live_requests_in_progress() {
        for (instances, part) in [(1, 50), (3, 16), (60, 1)] {
            let (pace, mut open) = (Pace::new(25, 100).live().shared(), Vec::new());
            pace.divide_by(instances);
            for _ in 0..60 {
                open.extend(timeout(2 * WINDOW, pace.enter(Endpoint::Confirm)).await);
            }
            assert_eq!(open.len(), part);
            open.pop();
            assert!(timeout(2 * WINDOW, pace.enter(Endpoint::Confirm)).await.is_ok());
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_backlog_gets_the_whole_rate_once_the_instance_knows_that_it_is_alone() {
        let (pace, started) = (Pace::new(25, 100).shared(), Instant::now());
        let backlog = futures_util::future::join_all((0..200).map(|_| pace.enter(Endpoint::Create)));
        let told = async {
            tokio::time::sleep(WINDOW / 2).await;
            pace.divide_by(1);
        };
        tokio::join!(backlog, told);
        assert!(started.elapsed() <= 8 * WINDOW, "{:?}", started.elapsed());
    }

    #[tokio::test(start_paused = true)]
    async fn shared_limits_follow_the_number_of_instances() {
        let (shared, own) = (Pace::new(25, 100).shared(), Pace::new(25, 100));
        let in_one_window = async |pace: &Pace, instances: usize| {
            tokio::time::sleep(WINDOW).await;
            pace.divide_by(instances);
            let mut sent = 0;
            while timeout(WINDOW / 2, pace.enter(Endpoint::Confirm)).await.is_ok() {
                sent += 1;
            }
            sent
        };
        for (instances, part) in [(1, 25), (3, 8), (2, 12), (40, 1), (1, 25)] {
            assert_eq!(in_one_window(&shared, instances).await, part, "{instances}");
        }
        assert_eq!(in_one_window(&own, 3).await, 25);
        assert_eq!([shared, Pace::new(25, 25).shared()].map(|pace| pace.payments_per_s()), [20, 6]);
    }

    #[tokio::test(start_paused = true)]
    async fn instances_together_use_the_rate_of_one_and_no_more() {
        for (instances, expected) in [(1, 2_500), (2, 2_520), (3, 2_520), (5, 2_500), (7, 2_205)] {
            let (pace, started, mut sent) = (Pace::new(25, 100).shared(), Instant::now(), Vec::new());
            pace.divide_by(instances);
            while timeout_at(started + WINDOW * 100 - Duration::from_millis(10), pace.enter(Endpoint::Confirm))
                .await
                .is_ok()
            {
                sent.push(Instant::now());
            }
            assert_eq!(sent.len() * instances, expected, "{instances}");
            let too_many = sent.windows(25 / instances + 1);
            assert!(too_many.into_iter().all(|times| times[times.len() - 1] - times[0] >= WINDOW_MIN), "{instances}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_buyer_does_not_wait_behind_twenty_refunds() {
        let (pace, started) = (Pace::new(20, 2), Instant::now());
        let refunds = futures_util::future::join_all((0..20).map(|_| pace.enter(Endpoint::Refund)));
        let buyer = async {
            pace.enter(Endpoint::Confirm).await;
            started.elapsed()
        };
        assert_eq!(tokio::join!(biased; refunds, buyer).1, WINDOW);
    }

    #[tokio::test(start_paused = true)]
    async fn captures_yield_to_buyers_for_a_moment() {
        let (pace, started) = (Pace::new(20, 2), Instant::now());
        let captures = futures_util::future::join_all((0..20).map(|_| pace.enter(Endpoint::Capture)));
        let buyer = async |arrives: Duration| {
            sleep_until(started + arrives).await;
            pace.enter(Endpoint::Confirm).await;
            started.elapsed()
        };
        let (_, early, late) =
            tokio::join!(biased; captures, buyer(Duration::ZERO), buyer(CAPTURE_YIELD_MAX + PAUSE_MIN));
        assert_eq!((early, late), (WINDOW, WINDOW * 10), "only the early one overtakes them");
    }

    #[tokio::test(start_paused = true)]
    async fn the_backoff_grows_while_requests_are_rejected() {
        let (pace, started) = (Pace::new(0, 0), Instant::now());
        for _ in 0..3 {
            pace.note(true);
            pace.note(true);
            pace.enter(Endpoint::Read).await;
        }
        assert_eq!(started.elapsed(), PAUSE_MIN * 7);
        pace.note(false);
        pace.enter(Endpoint::Read).await;
        assert_eq!(started.elapsed(), PAUSE_MIN * 7);
        pace.note(true);
        pace.note(false);
        pace.enter(Endpoint::Read).await;
        assert_eq!(started.elapsed(), PAUSE_MIN * 8, "the second response is to an earlier request");
    }
}
