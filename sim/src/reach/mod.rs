//! The reach of runs: how often the ledger accepted each command, the services took each step, and a fault struck at each
//! step of storage. No check can notice a bug in code that no seed runs.

mod required;

use std::collections::BTreeMap;

pub use required::{EXCEPTIONS, is_required, names};

/// The number of times that seeds must reach each required step in two CPU minutes.
pub const TIMES_MIN: u64 = 10;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Area {
    /// A command that has changed the ledger.
    Command,
    /// A service's request to the payment provider or the mail server, or its accepted report to the ledger.
    Service,
    /// A failpoint at which a machine has died.
    Storage,
}

impl Area {
    pub const ALL: [Area; 3] = [Area::Command, Area::Service, Area::Storage];

    pub fn title(self) -> &'static str {
        match self {
            Area::Command => "accepted commands",
            Area::Service => "steps of the services",
            Area::Storage => "crashes at steps of storage",
        }
    }
}

/// The counts of one run, or of many.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Reach([BTreeMap<String, u64>; 3]);

impl Reach {
    pub fn count(&mut self, area: Area, name: &str, times: u64) {
        *self.0[area as usize].entry(name.into()).or_default() += times;
    }

    pub fn add(&mut self, other: &Reach) {
        for area in Area::ALL {
            other.0[area as usize].iter().for_each(|(name, times)| self.count(area, name, *times));
        }
    }

    /// Returns all steps of an area with their counts, the rarest first.
    pub fn of(&self, area: Area) -> Vec<(u64, String)> {
        let mut counts = self.0[area as usize].clone();
        for name in names(area) {
            counts.entry(name).or_default();
        }
        let mut counts: Vec<(u64, String)> = counts.into_iter().map(|(name, times)| (times, name)).collect();
        counts.sort();
        counts
    }

    /// Returns the required steps that were reached fewer than [`TIMES_MIN`] times.
    pub fn rare(&self) -> Vec<(u64, String)> {
        let all = Area::ALL.into_iter().flat_map(|area| self.of(area));
        all.filter(|(times, name)| *times < TIMES_MIN && is_required(name)).collect()
    }
}

/// Returns the name of a service's report: its path below `/api/services/`, without the id.
pub fn report_name(path: &str) -> String {
    let path = path.split('?').next().unwrap_or_default().trim_start_matches("/api/services/");
    let parts: Vec<&str> = path.split('/').enumerate().filter(|(at, _)| *at != 1).map(|(_, part)| part).collect();
    format!("/{}", parts.join("/"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_required_step_is_rare_until_all_runs_have_reached_it_ten_times() {
        let is_rare = |reach: &Reach, name: &str| reach.rare().iter().any(|(_, rare)| rare == name);
        let mut run = Reach::default();
        run.count(Area::Storage, "after_sync", TIMES_MIN / 2);
        let mut all = run.clone();
        assert!(is_rare(&all, "after_sync") && is_rare(&all, "CancelShow") && !is_rare(&all, "SignOut"));
        all.add(&run);
        assert!(!is_rare(&all, "after_sync"));
    }
}
