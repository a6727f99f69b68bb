//! What the crowd has done, and whether that was its work.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use serde::Serialize;

use crate::commands::bench::sale::buyer::Exit;

/// The nodes may reject one in so many visits for good. With more, the crowd was smaller than the report says.
const REJECTED_ONE_IN: u64 = 20;

/// The results of one kind of visit.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Outcomes {
    pub served: u64,
    /// Rejected until the visitor gave up, or without a response in time.
    pub rejected: u64,
    /// Responses that are wrong, by reason.
    pub failed: BTreeMap<String, u64>,
}

impl Outcomes {
    pub fn add(&mut self, result: Result<(), Exit>) {
        match result {
            Ok(()) => self.served += 1,
            Err(Exit::GaveUp(_)) => self.rejected += 1,
            Err(Exit::SoldOut) => *self.failed.entry("a show that is sold out".into()).or_default() += 1,
            Err(Exit::Failed(why)) => *self.failed.entry(why).or_default() += 1,
        }
    }

    pub fn all(&self) -> u64 {
        self.served + self.rejected + self.failed.values().sum::<u64>()
    }

    /// Returns what went wrong with these visits, which are called `name`.
    pub fn faults(&self, name: &str) -> Vec<String> {
        let mut faults: Vec<_> = self.failed.iter().map(|(why, count)| format!("{count} {name} got {why}")).collect();
        if self.served == 0 || self.rejected * REJECTED_ONE_IN > self.all() {
            faults.push(format!("only {} of {} {name} were served", self.served, self.all()));
        }
        faults
    }
}

#[derive(Debug, Clone, Default, Serialize)]
pub struct Counts {
    /// The pages that viewers have requested.
    pub pages: Outcomes,
    pub polls: Outcomes,
    pub losers: Outcomes,
    pub searches: Outcomes,
    /// The viewers' streams that were opened, and those that were rejected.
    pub streams: u64,
    pub streams_rejected: u64,
    /// Viewers of the front page who learnt of the loose ticket's change.
    pub changes_seen: u64,
    /// Viewers who got neither that change, nor a rejection of their stream, nor a valid poll.
    pub viewers_unserved: u64,
    /// How late the benchmark let a loser arrive, at most.
    pub late_ms: u64,
}

impl Counts {
    /// Returns the work that the crowd has not done.
    pub fn faults(&self) -> Vec<String> {
        let kinds =
            [("pages", &self.pages), ("polls", &self.polls), ("losers", &self.losers), ("searches", &self.searches)];
        let mut faults: Vec<_> = kinds.into_iter().flat_map(|(name, outcomes)| outcomes.faults(name)).collect();
        if self.viewers_unserved > 0 {
            faults.push(format!("the pages of {} viewers were not kept up to date", self.viewers_unserved));
        }
        if self.changes_seen == 0 {
            faults.push("no viewer learnt of the loose ticket's change".into());
        }
        faults
    }
}

/// The counts of all tasks. Clones share them.
#[derive(Clone, Default)]
pub struct Counter(Arc<Mutex<Counts>>);

impl Counter {
    pub fn lock(&self) -> MutexGuard<'_, Counts> {
        self.0.lock().expect("nothing panics while it holds the counts")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::commands::bench::sale::browser::Step;

    #[test]
    fn a_crowd_that_was_not_served_has_faults() {
        assert_eq!(Counts::default().faults().len(), 5, "nobody came");
        let served = Outcomes { served: 19, rejected: 1, ..Outcomes::default() };
        let mut counts = Counts {
            pages: served.clone(),
            polls: served.clone(),
            losers: served.clone(),
            searches: served,
            changes_seen: 1,
            ..Counts::default()
        };
        assert!(counts.faults().is_empty());
        counts.polls.add(Err(Exit::GaveUp(Step::Page)));
        counts.losers.add(Err(Exit::Failed("303 at Order".into())));
        counts.viewers_unserved = 2;
        let expected = [
            "only 19 of 21 polls were served",
            "1 losers got 303 at Order",
            "the pages of 2 viewers were not kept up to date",
        ];
        assert_eq!(counts.faults(), expected);
    }
}
