//! Measures the time for which a request occupies the node, and charges it to the request's address.
//!
//! A short request can cause much work, such as a search that reads 50,000 index rows and finds nothing. Counting
//! requests does not bound that, so each address also has a budget of processing time, on every route alike.
//!
//! Time is charged after each poll, and the budget is checked before further work. So concurrent requests overdraw it
//! by at most one poll for each thread, and a client that disconnects has paid for what was done.

use std::cell::RefCell;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use axum::body::{Body, BodyDataStream};
use bytes::Bytes;
use futures_util::{StreamExt, stream};
use tokio::time::{Instant, sleep};

use super::fair_share::{FairShares, Turn, WAIT_MAX, Work};
use super::limits::{Client, Limiter};
use crate::wire::error::ApiError;

/// The number of bytes of a response that count as a millisecond, for compressing and sending them.
const RESPONSE_BYTES_PER_MS: u64 = 32 << 10;
/// Time is charged once it has reached this, or at the end of the request.
const CHARGE_MIN: Duration = Duration::from_millis(1);

thread_local! {
    /// The meter of the request that this thread is polling. The API calls of a page are part of the page's time.
    static CURRENT: RefCell<Option<Meter>> = const { RefCell::new(None) };
}

/// The budgets to which one request is charged.
#[derive(Clone)]
pub struct Meter {
    pub limiter: Arc<Limiter>,
    pub shares: Arc<FairShares>,
    pub client: Client,
}

/// Ends the metering of one poll, also if the poll panics.
struct Metering;

impl Drop for Metering {
    fn drop(&mut self) {
        CURRENT.set(None);
    }
}

/// Time that is not charged yet. It is charged when this is dropped.
struct Uncharged<'a> {
    meter: &'a Meter,
    work: Work,
    time: Duration,
}

impl Drop for Uncharged<'_> {
    fn drop(&mut self) {
        if !self.time.is_zero() {
            self.meter.charge(self.work, self.time);
        }
    }
}

impl Meter {
    /// Returns the meter of the running request; `None` if its address is not limited.
    pub fn current() -> Option<Meter> {
        CURRENT.with_borrow(Option::clone)
    }

    /// Runs a request, and charges the time spent in its polls. Waiting for the log, the payment provider or the client
    /// costs nothing. A request that `is_read` ends with 429 as soon as the budget is used up. A write is never
    /// abandoned here, because its command may have been proposed; it calls [`Meter::check`] before heavy work.
    pub fn run<T>(&self, is_read: bool, request: impl Future<Output = T>) -> impl Future<Output = Result<T, ApiError>> {
        self.run_as(Work::Requests, is_read, request)
    }

    async fn run_as<T>(&self, work: Work, is_read: bool, request: impl Future<Output = T>) -> Result<T, ApiError> {
        let (mut request, mut uncharged) = (pin!(request), Uncharged { meter: self, work, time: Duration::ZERO });
        poll_fn(|context| {
            if CURRENT.with_borrow(Option::is_some) {
                return request.as_mut().poll(context).map(Ok);
            }
            if is_read && let Err(error) = self.check() {
                return Poll::Ready(Err(error));
            }
            CURRENT.set(Some(self.clone()));
            let (_metering, started) = (Metering, Instant::now());
            let polled = request.as_mut().poll(context);
            uncharged.time += started.elapsed();
            if uncharged.time >= CHARGE_MIN {
                self.charge(work, std::mem::take(&mut uncharged.time));
            }
            polled.map(Ok)
        })
        .await
    }

    /// Charges a file that is made while it is sent, after its request has returned. Each part waits for the address's
    /// budget and share, because a file that is cut short would only be requested again.
    pub fn download(self, file: Body) -> Body {
        let parts = stream::unfold((self, file.into_data_stream()), |(meter, mut parts)| async move {
            let part = meter.next_part(&mut parts).await?;
            Some((part, (meter, parts)))
        });
        Body::from_stream(parts.fuse())
    }

    async fn next_part(&self, parts: &mut BodyDataStream) -> Option<Result<Bytes, axum::Error>> {
        let _turn = loop {
            let budget = self.limiter.processing(self.client, 0);
            if budget.exceeded {
                sleep(Duration::from_secs(budget.reset_s.into())).await;
            } else if let Some(turn) = self.shares.turn(self.client, Work::Bulk).await {
                break turn;
            }
        };
        self.run_as(Work::Bulk, false, parts.next()).await.ok().flatten()
    }

    /// Returns 429 if the address has used up its budget.
    pub fn check(&self) -> Result<(), ApiError> {
        self.limiter.processing(self.client, 0).check()
    }

    /// Charges time. The budget counts whole milliseconds, so most requests cost it nothing.
    pub fn charge(&self, work: Work, cost: Duration) {
        self.limiter.processing(self.client, u32::try_from(cost.as_millis()).unwrap_or(u32::MAX));
        self.shares.charge(self.client, work, cost);
    }

    /// Charges the sending of a response.
    pub fn charge_response(&self, bytes: u64) {
        if bytes >= RESPONSE_BYTES_PER_MS {
            self.charge(Work::Requests, Duration::from_millis(bytes / RESPONSE_BYTES_PER_MS));
        }
    }

    /// Waits until the address may begin bulk work. Returns 503 if its share does not allow that in time.
    pub async fn bulk_turn(&self) -> Result<Turn<'_>, ApiError> {
        let message = "Many people want tickets right now, so uploads and large files have to wait; nothing was done";
        let turn = self.shares.turn(self.client, Work::Bulk).await;
        turn.ok_or_else(|| ApiError::undone("overloaded", message).retry_after(WAIT_MAX.as_secs()))
    }
}

#[cfg(all(test, not(madsim)))]
pub(super) mod tests {
    use std::sync::atomic::{AtomicU32, Ordering};

    use futures_util::FutureExt;
    use futures_util::future::join_all;

    use super::*;
    use crate::app::limits::Peer;
    use crate::app::limits::{Quota, RateLimits};

    /// Returns the meter of an address that has `left_ms` of its budget left.
    pub fn meter(address: &str, left_ms: u32) -> Meter {
        let per_address = Quota { requests: 6_000, window_s: 3_600 };
        let limiter = Arc::new(Limiter::new(RateLimits { per_address, ..RateLimits::default() }));
        let peer = Peer(address.parse().unwrap());
        limiter.processing(peer, 24_000 - left_ms);
        Meter { shares: Arc::new(FairShares::new(limiter.processing_quota(), 2)), limiter, client: peer.into() }
    }

    #[tokio::test]
    async fn concurrent_reads_end_when_the_budget_is_used_up_and_writes_finish() {
        for (is_read, steps) in [(true, 0..=4), (false, 8..=8)] {
            let (meter, done) = (meter("192.0.2.1", 20), AtomicU32::new(0));
            let request = async || {
                tokio::task::yield_now().await;
                std::thread::sleep(Duration::from_millis(5));
                done.fetch_add(1, Ordering::Relaxed);
            };
            let results = join_all((0..8).map(|_| meter.run(is_read, request()))).await;
            let done = done.into_inner();
            assert!(steps.contains(&done), "{done}");
            assert_eq!(results.iter().filter(|result| result.is_ok()).count(), done as usize);
            assert_eq!(meter.check().unwrap_err().first().code, "rate_limited");
        }
    }

    #[tokio::test]
    async fn the_parts_of_a_download_are_charged() {
        let parts = stream::repeat_with(|| {
            std::thread::sleep(Duration::from_millis(5));
            Ok::<_, std::io::Error>("row")
        });
        let meter = meter("192.0.2.1", 5);
        let mut file = meter.clone().download(Body::from_stream(parts)).into_data_stream();
        assert_eq!(file.next().await.unwrap().unwrap(), "row");
        assert!(meter.check().is_err() && file.next().now_or_never().is_none());
    }

    #[tokio::test]
    async fn nested_work_is_charged_once() {
        let (outer, inner) = (meter("192.0.2.1", 5), meter("192.0.2.1", 5));
        let work = async { std::thread::sleep(Duration::from_millis(5)) };
        outer.run(true, inner.run(true, work)).await.unwrap().unwrap();
        assert!(outer.check().is_err() && inner.check().is_ok());
    }
}
