//! The one way in which tests wait for a condition.
//!
//! Time is that of the async runtime. On a paused clock, a slow machine therefore causes no timeout.

use std::fmt::Debug;
use std::time::Duration;

use tokio::time::{Instant, sleep};

/// Timeout for every condition.
pub const WAIT: Duration = Duration::from_secs(120);
const BACKOFF_MIN: Duration = Duration::from_millis(2);
const BACKOFF_MAX: Duration = Duration::from_millis(100);

/// Reads a value until it is as wanted, and returns it. Panics after [`WAIT`], with the last value.
pub async fn read_until<T: Debug>(what: &str, mut read: impl AsyncFnMut() -> T, is_wanted: impl Fn(&T) -> bool) -> T {
    let began = Instant::now();
    loop {
        let value = read().await;
        if is_wanted(&value) {
            return value;
        }
        assert!(began.elapsed() < WAIT, "waited {WAIT:?} until {what}; last seen: {value:?}");
        sleep((began.elapsed() / 4).clamp(BACKOFF_MIN, BACKOFF_MAX)).await;
    }
}

/// Polls until the condition holds. Panics after [`WAIT`].
pub async fn until(what: &str, holds: impl AsyncFnMut() -> bool) {
    read_until(what, holds, |holds| *holds).await;
}

/// Lets a paused clock run no faster than real time. A test with a socket needs that, because the clock would
/// otherwise jump to the next timeout while bytes are in transit. Computing still takes no time.
pub fn pace_clock() {
    const STEP: Duration = Duration::from_millis(1);
    thread_local! {
        static PACER: tokio::task::JoinHandle<()> = tokio::spawn(async {
            loop {
                sleep(STEP).await;
                std::thread::sleep(STEP);
            }
        });
    }
    PACER.with(|pacer| assert!(!pacer.is_finished(), "each test has its own thread"));
}
