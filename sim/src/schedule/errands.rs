//! The part of a workload in which clients follow the scripts in `sim/errands/`.

use serde::{Deserialize, Serialize};

/// Clients who run errands. The checks that need a model of every request leave such a run out.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Errands {
    /// The names of the scripts.
    pub scripts: Vec<String>,
    /// The number of clients. Each runs all errands of the scripts, in a random order.
    pub runners: u32,
    /// The mean pause between two errands, in milliseconds.
    pub pause_ms: u64,
    /// Percentage of the requests that are sent again at another node, under the same key.
    pub repeat_percent: u32,
    /// Percentage of the payments and refunds that the provider rejects at first, or whose authorisation ends early.
    pub trouble_percent: u32,
}

impl Default for Errands {
    fn default() -> Errands {
        let scripts = ["seats", "prices", "sellers"].map(str::to_string).into();
        Errands { scripts, runners: 1, pause_ms: 100, repeat_percent: 0, trouble_percent: 0 }
    }
}

impl Errands {
    /// The scripts that a schedule can name.
    pub(crate) const SCRIPTS: [(&str, &str); 7] = [
        ("seats", include_str!("../../errands/seats.txt")),
        ("prices", include_str!("../../errands/prices.txt")),
        ("sellers", include_str!("../../errands/sellers.txt")),
        ("seasons", include_str!("../../errands/seasons.txt")),
        ("slots", include_str!("../../errands/slots.txt")),
        ("failed-refunds", include_str!("../../errands/failed-refunds.txt")),
        ("lost-charges", include_str!("../../errands/lost-charges.txt")),
    ];

    /// Describes unknown scripts, and the values that are out of their range.
    pub(super) fn problems(&self) -> Vec<String> {
        let ranges = [
            ("runners", u64::from(self.runners), 0..=100),
            ("pause_ms", self.pause_ms, 1..=3_600_000),
            ("repeat_percent", self.repeat_percent.into(), 0..=100),
            ("trouble_percent", self.trouble_percent.into(), 0..=100),
        ];
        let mut problems = super::check::out_of_range("errands", ranges);
        let known = Errands::SCRIPTS.map(|(name, _)| name);
        if self.scripts.is_empty() || self.scripts.iter().any(|name| !known.contains(&name.as_str())) {
            problems.push(format!("workload.errands.scripts: one or more of {}", known.join(", ")));
        }
        problems
    }
}
