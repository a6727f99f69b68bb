//! The watchdog for writes and syncs that do not return.
//!
//! A blocked system call cannot be cancelled, and it reports no error. So the log's writer and the state's flusher
//! register every call here, and the node asks whether one is overdue. A stall is not a fault: it ends when the call
//! returns.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use holdfast_ledger::planted::{Bug, at_work};
use openraft::type_config::TypeConfigExt as _;
use openraft::type_config::alias::InstantOf;

use super::Purpose;
use crate::types::TypeConfig;

/// The default time after which a call to the log's disk is a stall, in milliseconds.
pub const STALL_MS: u64 = 5_000;
/// A sync of the state writes a whole table file, so it may take this many times as long as one of the log.
const STATE_FACTOR: u32 = 4;
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Interval at which a stall that continues is logged again.
const REMINDER_INTERVAL: Duration = Duration::from_secs(60);

/// A call to the disk that is overdue.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Stall {
    pub doing: &'static str,
    pub elapsed: Duration,
}

impl fmt::Display for Stall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} has not returned for {} s", self.doing, self.elapsed.as_secs())
    }
}

struct Call {
    doing: &'static str,
    began: InstantOf<TypeConfig>,
    limit: Duration,
}

#[derive(Default)]
struct Calls {
    next_id: u64,
    in_flight: BTreeMap<u64, Call>,
}

/// The disk calls in flight of one node. Clones share them.
#[derive(Clone)]
pub struct Watchdog {
    calls: Arc<Mutex<Calls>>,
    log_limit: Duration,
}

impl Default for Watchdog {
    fn default() -> Watchdog {
        Watchdog::new(Duration::from_millis(STALL_MS))
    }
}

impl Watchdog {
    pub(crate) fn new(log_limit: Duration) -> Watchdog {
        Watchdog { calls: Arc::default(), log_limit }
    }

    fn calls(&self) -> MutexGuard<'_, Calls> {
        self.calls.lock().expect("nothing panics while it holds the calls")
    }

    /// Registers a call, until the result is dropped.
    pub(crate) fn watch(&self, purpose: Purpose, doing: &'static str) -> WatchedCall {
        let limit = match purpose {
            Purpose::Log => self.log_limit,
            Purpose::State => self.log_limit * STATE_FACTOR,
        };
        let mut calls = self.calls();
        calls.next_id += 1;
        let id = calls.next_id;
        calls.in_flight.insert(id, Call { doing, began: TypeConfig::now(), limit });
        WatchedCall { watchdog: self.clone(), id }
    }

    /// Returns the oldest call that is overdue. Does not touch the disk.
    pub fn stall(&self) -> Option<Stall> {
        if at_work(Bug::IgnoreHungDisk) {
            return None;
        }
        self.calls().in_flight.values().find_map(|call| {
            let elapsed = TypeConfig::now() - call.began;
            (elapsed >= call.limit).then_some(Stall { doing: call.doing, elapsed })
        })
    }

    /// Logs every stall and its end, until all other handles are dropped.
    pub(crate) async fn report(self) {
        let mut logged: Option<InstantOf<TypeConfig>> = None;
        while Arc::strong_count(&self.calls) > 1 {
            TypeConfig::sleep(POLL_INTERVAL).await;
            match self.stall() {
                Some(stall) if logged.is_none_or(|at| TypeConfig::now() - at >= REMINDER_INTERVAL) => {
                    tracing::error!("the disk hangs: {stall}");
                    logged = Some(TypeConfig::now());
                }
                None if logged.is_some() => {
                    tracing::info!("the disk responds again");
                    logged = None;
                }
                _ => {}
            }
        }
    }
}

/// A call in flight. Dropping it tells the watchdog that the call has returned.
#[must_use = "the call is watched only while this is held"]
pub(crate) struct WatchedCall {
    watchdog: Watchdog,
    id: u64,
}

impl Drop for WatchedCall {
    fn drop(&mut self) {
        self.watchdog.calls().in_flight.remove(&self.id);
    }
}
