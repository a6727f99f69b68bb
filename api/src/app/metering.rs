//! Measures the time for which a request occupies a thread that serves requests.
//!
//! A short request can cause much work, such as a search that reads 50,000 index rows and finds nothing. Counting
//! requests does not bound that, so each address also has a budget of processing time, on every route alike.

use std::cell::Cell;
use std::future::poll_fn;
use std::pin::pin;
use std::time::Duration;

use tokio::time::Instant;

/// The number of bytes of a response that count as a millisecond, for compressing and sending them.
const RESPONSE_BYTES_PER_MS: u64 = 32 << 10;

thread_local! {
    /// Whether this thread is polling a metered request. The API calls of a page are part of the page's time.
    static IS_METERING: Cell<bool> = const { Cell::new(false) };
}

/// Ends the metering of one poll, also if the poll panics.
struct Metering;

impl Drop for Metering {
    fn drop(&mut self) {
        IS_METERING.set(false);
    }
}

/// Runs `work`, and returns the time spent in its polls. Waiting for the log, the payment provider or the client costs
/// nothing.
pub async fn metered<T>(work: impl Future<Output = T>) -> (T, Duration) {
    let (mut work, mut busy) = (pin!(work), Duration::ZERO);
    let output = poll_fn(|context| {
        if IS_METERING.replace(true) {
            return work.as_mut().poll(context);
        }
        let (_metering, started) = (Metering, Instant::now());
        let polled = work.as_mut().poll(context);
        busy += started.elapsed();
        polled
    });
    let output = output.await;
    (output, busy)
}

/// Returns the cost of a request in whole milliseconds. Most requests cost 0.
pub fn cost_ms(busy: Duration, response_bytes: u64) -> u32 {
    u32::try_from(busy.as_millis() + u128::from(response_bytes / RESPONSE_BYTES_PER_MS)).unwrap_or(u32::MAX)
}

#[cfg(all(test, not(madsim)))]
mod tests {
    use super::*;

    #[tokio::test]
    async fn nested_work_is_charged_once() {
        let work = Duration::from_millis(5);
        let (((), inner), outer) = metered(metered(async { std::thread::sleep(work) })).await;
        assert!(outer >= work && inner.is_zero(), "{outer:?} {inner:?}");
        assert_eq!(cost_ms(Duration::from_micros(900), 2_000), 0);
        assert_eq!(cost_ms(work, 320 << 10), 15);
    }
}
