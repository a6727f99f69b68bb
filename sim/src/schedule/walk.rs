//! The part of a workload in which clients draw their commands from the generator of the ledger's walk.

use serde::{Deserialize, Serialize};

use crate::generator::steps::{SALE, TOPICS};

/// The walkers. They change whatever they find, so no other client of the schedule works next to them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Walk {
    /// The names of the walk's topics. Every run has the topic `sale` too.
    pub topics: Vec<String>,
    /// The number of clients.
    pub walkers: u32,
    /// The mean pause between two commands of a client, in milliseconds.
    pub pause_ms: u64,
    /// Percentage of the payments and refunds that the provider rejects at first, or whose authorisation ends early.
    pub trouble_percent: u32,
    /// The mean time between two mishaps at the provider, in milliseconds. With 0 there are none.
    pub mishap_ms: u64,
}

impl Default for Walk {
    fn default() -> Walk {
        Walk { topics: Vec::new(), walkers: 3, pause_ms: 50, trouble_percent: 0, mishap_ms: 0 }
    }
}

impl Walk {
    pub(crate) fn topics(&self) -> Vec<&str> {
        self.topics.iter().map(String::as_str).chain([SALE.name]).collect()
    }

    /// Describes unknown topics, and the values that are out of their range.
    pub(super) fn problems(&self) -> Vec<String> {
        let ranges = [
            ("walkers", u64::from(self.walkers), 1..=100),
            ("pause_ms", self.pause_ms, 1..=3_600_000),
            ("trouble_percent", self.trouble_percent.into(), 0..=100),
            ("mishap_ms", self.mishap_ms, 0..=3_600_000),
        ];
        let mut problems = super::check::out_of_range("workload.walk", ranges);
        let known: Vec<&str> = TOPICS.iter().map(|topic| topic.name).collect();
        if let Some(name) = self.topics().into_iter().find(|name| !known.contains(name)) {
            problems.push(format!("workload.walk.topics: there is no `{name}`, only {}", known.join(", ")));
        }
        problems
    }
}
