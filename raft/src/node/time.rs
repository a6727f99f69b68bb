//! The cluster's time, for decisions that are made without a log entry.

use super::Node;

impl Node {
    /// Returns the time on which the voters' clocks agree, in milliseconds since the Unix epoch; 0 while this node has
    /// not learned it. Unlike ledger time, it also moves between entries.
    pub fn agreed_time_ms(&self) -> u64 {
        self.core().guard.now_ms()
    }
}
