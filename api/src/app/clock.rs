//! The time of reads, and the node's wall clock, which dates tokens.
//!
//! Ledger time advances only when entries are applied, so on an idle ledger it stands still while a lock runs down or a
//! sale opens. Reads therefore use the time on which the voters' clocks agree, or ledger time if that is later. The
//! leader stamps entries with its own agreed time, which may differ a little from this node's.

use std::sync::Arc;

use holdfast_ledger::planted::{Bug, at_work};

use super::{App, Ledger};

/// Milliseconds since the Unix epoch. A closure, so that the simulator can give each node its own clock.
pub type WallClock = Arc<dyn Fn() -> u64 + Send + Sync>;

/// Returns the system's wall clock.
pub fn system() -> WallClock {
    Arc::new(|| {
        let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
        u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
    })
}

/// The time of a read, in milliseconds since the Unix epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReadTime {
    pub now_ms: u64,
    /// The earliest time that the ledger could give an entry now.
    pub earliest_ms: u64,
}

impl ReadTime {
    /// `agreed_ms` is 0 while it is unknown, and the leader's may differ from it by `error_ms`.
    fn new(ledger_ms: u64, agreed_ms: u64, error_ms: u64) -> ReadTime {
        ReadTime { now_ms: ledger_ms.max(agreed_ms), earliest_ms: ledger_ms.max(agreed_ms.saturating_sub(error_ms)) }
    }

    /// Returns the seconds until a lock or an offer ends. They are 0 only once the ledger cannot honour it any more.
    pub fn seconds_until(self, deadline_ms: u64) -> u64 {
        deadline_ms.saturating_sub(self.now_ms).div_ceil(1_000).max(u64::from(self.earliest_ms < deadline_ms))
    }
}

impl App {
    /// Returns the time of a read of this state.
    pub fn time_of(&self, state: &Ledger) -> ReadTime {
        self.time_after(state.meta().now_ms)
    }

    pub(super) fn time_after(&self, ledger_ms: u64) -> ReadTime {
        let agreed_ms = if at_work(Bug::ReadAtLastEntry) { ledger_ms } else { self.node.agreed_time_ms() };
        ReadTime::new(ledger_ms, agreed_ms, self.node.agreed_time_error_ms())
    }

    /// Returns the time of a read now, and must not be called within one. Until this node has learned the agreed time,
    /// that is its wall clock, because its last entry may be hours old.
    pub fn now_ms(&self) -> u64 {
        let now_ms = self.node.read_now(|state| Ok(self.time_of(state).now_ms)).ok();
        now_ms.filter(|_| self.node.agreed_time_ms() > 0).unwrap_or_else(|| (self.settings.wall_clock)())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_countdown_follows_the_agreed_time_and_ends_only_when_no_leader_would_honour_the_lock() {
        for (ledger_ms, agreed_ms, seconds) in [
            (10_000, 0, 50),
            (10_000, 30_000, 30),
            (40_000, 30_000, 20),
            (10_000, 60_000, 1),
            (10_000, 61_999, 1),
            (10_000, 62_000, 0),
            (60_000, 59_000, 0),
        ] {
            let time = ReadTime::new(ledger_ms, agreed_ms, 2_000);
            assert_eq!(time.seconds_until(60_000), seconds, "{time:?}");
        }
    }
}
