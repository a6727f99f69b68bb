//! Two clocks: the node's wall clock, for tokens, and an estimate of ledger time, for countdowns.
//!
//! Ledger time advances only when entries are applied, so on an idle ledger it stands still while a buyer's lock runs
//! down. A countdown therefore adds the time that this node's monotonic clock has measured since it first saw the
//! current ledger time. The wall clock is not used, so clock skew cannot make a lock look expired.

use std::sync::{Arc, Mutex};

use tokio::time::Instant;

/// Milliseconds since the Unix epoch. A closure, so that the simulator can give each node its own clock.
pub type WallClock = Arc<dyn Fn() -> u64 + Send + Sync>;

/// Returns the system's wall clock.
pub fn system() -> WallClock {
    Arc::new(|| {
        let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
        u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
    })
}

/// Ledger time, extrapolated with a monotonic clock.
pub struct LedgerClock(Mutex<Observed>);

#[derive(Clone, Copy)]
struct Observed {
    ledger_ms: u64,
    at: Instant,
}

impl Default for LedgerClock {
    fn default() -> LedgerClock {
        LedgerClock(Mutex::new(Observed { ledger_ms: 0, at: Instant::now() }))
    }
}

impl LedgerClock {
    /// Records a ledger time that was just read, and estimates the current one. The result is never less than any
    /// ledger time seen so far.
    pub fn observe(&self, ledger_ms: u64) -> u64 {
        let mut seen = self.0.lock().expect("no panic while the clock is held");
        if ledger_ms > seen.ledger_ms {
            *seen = Observed { ledger_ms, at: Instant::now() };
            return ledger_ms;
        }
        let passed_ms = u64::try_from(seen.at.elapsed().as_millis()).unwrap_or(u64::MAX);
        seen.ledger_ms.saturating_add(passed_ms)
    }
}
