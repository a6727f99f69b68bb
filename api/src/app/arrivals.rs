//! Load shedding: an overloaded node immediately rejects a share of new requests, so that it can serve the rest.
//!
//! A node's throughput is limited, and excess requests queue. If everybody waits longer than people are willing to,
//! nobody buys anything. So a node measures the new requests in flight and its throughput. Their quotient is the
//! expected latency of the next one (Little's law).
//!
//! A node is overloaded once that latency has exceeded one second for a whole second. It then rejects a share of the
//! new requests. The share grows with the number in flight, so purchase throughput is sustained.
//!
//! A small number of requests in flight is no overload by itself, however slow the machine is. Neither is waiting for a
//! leader: no request completes then, so the node takes no throughput sample.
//!
//! Quick pages hide slow orders in that mean: while payments wait, orders [queue](super::priority) for a few slots. So
//! a node is also overloaded while a new order would wait there for more than three seconds.
//!
//! Requests that start no new work are not an [`Arrival`] and always pass. These are payments, releases, everything
//! about an existing order, checks at the door, and the routes of operators, services and the payment provider.
//! Services pass on every route.

use std::future::poll_fn;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::task::Poll;
use std::time::Duration;

use axum::body::Body;
use http::HeaderMap;
use http_body_util::BodyExt;
use tokio::time::Instant;

/// The latency target for a new request.
const WAIT_MAX: Duration = Duration::from_secs(1);
/// The target for the time that an order waits for its slot.
const ORDER_WAIT_MAX: Duration = Duration::from_secs(3);
/// The least capacity of a node, in new requests in flight.
const IN_FLIGHT_MIN: f64 = 400.0;
/// The latency must exceed the target for this long before any request is shed.
const SLOW_MIN: Duration = Duration::from_secs(1);
/// The cap on the accumulated time above the target.
const SLOW_MAX: Duration = Duration::from_secs(3);
/// Throughput is sampled over at least this time and this number of responses.
const SPAN_MIN: Duration = Duration::from_millis(250);
const RESPONSES_MIN: usize = 10;
/// A longer sample counts as this long, because it may contain an election.
const SPAN_COUNTED_MAX: Duration = Duration::from_millis(500);
/// The increase in load, as a fraction of capacity, over which shedding of one kind ramps from none to all.
const GROWTH: f64 = 0.5;
/// The mean `Retry-After` when few requests are shed, and the cap on that mean, in seconds.
const RETRY_AFTER_S: f64 = 4.0;
const RETRY_AFTER_S_MAX: f64 = 20.0;

/// The kind of new work that a request starts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Arrival {
    /// A live stream of tickets.
    Stream,
    /// A page of a show or a ticket, or a list of them.
    Look,
    /// An order, a place in a line, an account, or a ticket for sale.
    Begin,
}

impl Arrival {
    /// Returns the load, as a multiple of capacity, at which shedding of this kind starts. Streams are shed first,
    /// because pages work without them. Orders are shed last, because most buyers were already admitted to a page.
    fn shed_from(self) -> f64 {
        match self {
            Arrival::Stream => 0.5,
            Arrival::Look => 1.0,
            Arrival::Begin => 3.0,
        }
    }

    /// Returns the share of this kind that is shed at a load, from 0 to 1.
    fn shed_share(self, load: f64) -> f64 {
        ((load - self.shed_from()) / GROWTH).clamp(0.0, 1.0)
    }
}

/// A node's throughput of new requests, and for how long their latency has exceeded the target.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
struct Pace {
    responses_per_s: f64,
    slow_for: Duration,
}

impl Pace {
    /// Returns the estimate after another sample with this number of responses, at whose end `in_flight` requests were
    /// still waiting.
    fn after(self, span: Duration, responses: usize, in_flight: usize) -> Pace {
        let responses_per_s = (self.responses_per_s + responses as f64 / span.as_secs_f64()) / 2.0;
        let pace = Pace { responses_per_s, ..self };
        let slow_for = match in_flight as f64 > pace.capacity() {
            true => (self.slow_for + span.min(SPAN_COUNTED_MAX)).min(SLOW_MAX),
            false => self.slow_for.saturating_sub(span),
        };
        Pace { slow_for, ..pace }
    }

    /// Returns the capacity: how many new requests may be in flight within the latency target.
    fn capacity(self) -> f64 {
        (self.responses_per_s * WAIT_MAX.as_secs_f64()).max(IN_FLIGHT_MIN)
    }

    /// Returns the share of the requests of this kind that is shed, from 0 to 1.
    fn shed_share(self, arrival: Arrival, in_flight: usize) -> f64 {
        if self.slow_for < SLOW_MIN {
            return 0.0;
        }
        arrival.shed_share(in_flight as f64 / self.capacity())
    }
}

/// Returns the `Retry-After` of a shed request, in seconds. It grows with the share that is shed. `chance`, from 0 to
/// 1, adds jitter, so that clients do not retry together.
fn retry_after_s(shed_share: f64, chance: f64) -> u64 {
    let mean_s = (RETRY_AFTER_S / (1.0 - shed_share)).min(RETRY_AFTER_S_MAX);
    (mean_s * (0.5 + chance)).ceil() as u64
}

/// The load shedder of one node.
#[derive(Default)]
pub struct Arrivals {
    in_flight: AtomicUsize,
    /// The number of in-flight requests whose body is still being received.
    sending: Arc<AtomicUsize>,
    measured: Mutex<Measured>,
}

#[derive(Default)]
struct Measured {
    pace: Pace,
    /// The start of the current sample, and the number of responses in it.
    since: Option<Instant>,
    responses: usize,
}

/// An admitted request, which is in flight until this is dropped.
pub struct InFlightRequest<'a>(&'a Arrivals);

/// A request whose body is being received, until this is dropped.
struct Sending(Arc<AtomicUsize>);

impl Drop for Sending {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Arrivals {
    /// Admits a new request, or returns the seconds after which the client may retry. `order_wait` is how long a
    /// new order would wait for its slot.
    pub fn admit(&self, arrival: Arrival, order_wait: Duration) -> Result<InFlightRequest<'_>, u64> {
        let pace = self.measured().pace;
        let for_orders = arrival.shed_share(order_wait.div_duration_f64(ORDER_WAIT_MAX));
        let shed_share = pace.shed_share(arrival, self.waiting()).max(for_orders);
        if shed_share > 0.0 && rand::random::<f64>() < shed_share {
            return Err(retry_after_s(shed_share, rand::random()));
        }
        self.in_flight.fetch_add(1, Ordering::Relaxed);
        Ok(InFlightRequest(self))
    }

    /// Excludes an admitted request from the count until its whole body has arrived. Otherwise a few hundred slow
    /// senders would lock everybody else out of an idle node.
    pub fn count_once_sent(&self, body: Body) -> Body {
        self.sending.fetch_add(1, Ordering::Relaxed);
        let mut sending = Some(Sending(self.sending.clone()));
        let sent = poll_fn(move |_| {
            drop(sending.take());
            Poll::Ready(None::<Result<HeaderMap, axum::Error>>)
        });
        Body::new(body.with_trailers(sent))
    }

    /// Returns how many new requests are waiting for this node.
    fn waiting(&self) -> usize {
        self.in_flight.load(Ordering::Relaxed).saturating_sub(self.sending.load(Ordering::Relaxed))
    }

    fn count_response(&self) {
        let mut measured = self.measured();
        measured.responses += 1;
        let span = measured.since.get_or_insert_with(Instant::now).elapsed();
        if span >= SPAN_MIN && measured.responses >= RESPONSES_MIN {
            let pace = measured.pace.after(span, measured.responses, self.waiting());
            *measured = Measured { pace, since: Some(Instant::now()), responses: 0 };
        }
    }

    fn measured(&self) -> MutexGuard<'_, Measured> {
        self.measured.lock().expect("nothing panics while it holds the pace")
    }
}

impl InFlightRequest<'_> {
    /// Records the response. Without this call, the request does not count towards the node's throughput.
    pub fn answered(self) {
        self.0.count_response();
    }
}

impl Drop for InFlightRequest<'_> {
    fn drop(&mut self) {
        self.0.in_flight.fetch_sub(1, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    const SPAN: Duration = SPAN_MIN;

    /// Returns the estimate after this number of samples. Each has 250 responses, which is 1,000 per second.
    fn after(spans: usize, in_flight: usize) -> Pace {
        (0..spans).fold(Pace::default(), |pace, _| pace.after(SPAN, 250, in_flight))
    }

    #[test]
    fn the_shed_share_grows_with_the_requests_in_flight() {
        let pace = after(20, 1_400);
        assert!((999.0..=1_000.0).contains(&pace.capacity()), "{pace:?}");
        let part = |in_flight| pace.shed_share(Arrival::Look, in_flight);
        assert_eq!((part(400), part(900)), (0.0, 0.0));
        assert!((0.19..0.21).contains(&part(1_100)) && (0.79..0.81).contains(&part(1_400)));
        assert_eq!((part(1_600), part(100_000)), (1.0, 1.0));
    }

    #[test]
    fn streams_are_shed_first_and_orders_last() {
        let pace = after(20, 1_400);
        let parts = |in_flight| {
            [Arrival::Stream, Arrival::Look, Arrival::Begin].map(|arrival| pace.shed_share(arrival, in_flight))
        };
        assert_eq!(parts(400), [0.0, 0.0, 0.0]);
        assert_eq!(parts(1_600), [1.0, 1.0, 0.0]);
        assert_eq!(parts(4_000), [1.0, 1.0, 1.0]);
    }

    #[test]
    fn a_queue_of_orders_sheds_pages_before_orders() {
        let arrivals = Arrivals::default();
        let admitted = |wait_s| {
            let wait = Duration::from_secs(wait_s);
            [Arrival::Stream, Arrival::Look, Arrival::Begin].map(|arrival| arrivals.admit(arrival, wait).is_ok())
        };
        assert_eq!([1, 3, 5, 11].map(admitted), [[true; 3], [false, true, true], [false, false, true], [false; 3]]);
    }

    #[test]
    fn a_moment_is_no_overload() {
        assert_eq!(after(3, 5_000).shed_share(Arrival::Look, 5_000), 0.0);
        assert_eq!(after(4, 5_000).shed_share(Arrival::Look, 5_000), 1.0);
        let calm = (0..12).fold(after(20, 5_000), |pace, _| pace.after(SPAN, 250, 10));
        assert_eq!(calm.shed_share(Arrival::Look, 5_000), 0.0, "it is over");
    }

    #[test]
    fn few_requests_are_no_overload_on_the_slowest_machine() {
        let pace = (0..100).fold(Pace::default(), |pace, _| pace.after(Duration::from_secs(10), 10, 400));
        assert_eq!(pace.shed_share(Arrival::Look, 5_000), 0.0);
    }

    #[test]
    fn the_wait_for_a_leader_is_no_overload() {
        // No request completes for three seconds, then all do.
        let pace = after(20, 100).after(Duration::from_secs(3), 50, 3_000).after(SPAN, 1_500, 1_500);
        assert_eq!(pace.shed_share(Arrival::Look, 3_000), 0.0);
        assert_eq!(pace.slow_for, SPAN_COUNTED_MAX - SPAN);
    }

    #[test]
    fn slow_senders_do_not_wait_for_the_node() {
        let arrivals = Arrivals::default();
        let in_flight =
            [Arrival::Begin; 2].map(|arrival| arrivals.admit(arrival, Duration::ZERO).expect("the node is calm"));
        let [read, unread] = ["{}", "{}"].map(|body| arrivals.count_once_sent(Body::from(body)));
        assert_eq!(arrivals.waiting(), 0);
        assert_eq!(read.collect().now_or_never().unwrap().unwrap().to_bytes(), "{}");
        assert_eq!(arrivals.waiting(), 1);
        drop(unread);
        assert_eq!(arrivals.waiting(), 2);
        drop(in_flight);
        assert_eq!(arrivals.waiting(), 0);
    }

    #[test]
    fn shed_requests_are_retried_with_jitter() {
        assert_eq!((retry_after_s(0.0, 0.0), retry_after_s(0.0, 0.99)), (2, 6));
        assert_eq!((retry_after_s(0.5, 0.0), retry_after_s(0.5, 0.99)), (4, 12));
        assert_eq!((retry_after_s(1.0, 0.0), retry_after_s(1.0, 0.99)), (10, 30));
    }
}
