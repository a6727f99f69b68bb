//! The part of a workload in which clients press: they work without pauses, break the rules, wait for stock, and sell privately.

use rand::RngExt;
use rand::rngs::SmallRng;
use serde::{Deserialize, Serialize};

/// The clients that press.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Pressing {
    /// The number of buyers who write and read back to back, each time at another node.
    pub racers: u32,
    /// The number of clients who ask for more than the rules allow, and reuse idempotency keys for other requests.
    pub rule_breakers: u32,
    /// The number of clients who compete for a tiny show and its waiting list.
    #[serde(alias = "roamers")]
    pub parties: u32,
    /// The number of clients who sell tickets that they send, and are paid out.
    pub private_sellers: u32,
    /// The mean pause between two bursts of a racer, and between two rounds of the others, in milliseconds.
    pub pause_ms: u64,
    /// Percentage of a rule breaker's requests that are sent again at another node, under the same key.
    pub repeat_percent: u32,
    /// Percentage of a rule breaker's requests that another of its requests follows, out of order.
    pub stray_percent: u32,
}

impl Default for Pressing {
    fn default() -> Pressing {
        Pressing {
            racers: 0,
            rule_breakers: 0,
            parties: 0,
            private_sellers: 0,
            pause_ms: 500,
            repeat_percent: 0,
            stray_percent: 0,
        }
    }
}

impl Pressing {
    pub(super) fn draw(rng: &mut SmallRng) -> Pressing {
        Pressing {
            racers: rng.random_range(0..=2),
            rule_breakers: rng.random_range(0..=1),
            parties: if rng.random_ratio(1, 6) { 4 } else { 0 },
            private_sellers: if rng.random_ratio(1, 3) { 2 } else { 0 },
            pause_ms: rng.random_range(400..2_000),
            repeat_percent: rng.random_range(0..30),
            stray_percent: if rng.random() { rng.random_range(0..30) } else { 0 },
        }
    }

    /// Describes the values that are out of their range.
    pub(super) fn problems(&self) -> Vec<String> {
        let ranges = [
            ("racers", u64::from(self.racers), 0..=100),
            ("rule_breakers", self.rule_breakers.into(), 0..=100),
            ("parties", self.parties.into(), 0..=100),
            ("private_sellers", self.private_sellers.into(), 0..=100),
            ("pause_ms", self.pause_ms, 1..=3_600_000),
            ("repeat_percent", self.repeat_percent.into(), 0..=100),
            ("stray_percent", self.stray_percent.into(), 0..=100),
        ];
        super::check::out_of_range("workload.pressing", ranges)
    }
}
