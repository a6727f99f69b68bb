//! How far the consumers of the notifications service are done. Since version 8 of the cluster.
//!
//! Progress only grows, and two records merge in any order, so instances report without coordination. Beyond its bounds
//! a record forgets something. That can repeat an email, and never skips one.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::id::WebhookId;
use crate::limits::PROGRESS_ITEMS_MAX;

/// A consumer of the notifications service.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ConsumerId {
    Emails,
    LockEmails,
    Notices,
    Webhook(WebhookId),
}

impl ConsumerId {
    pub(crate) fn key(&self) -> &[u8] {
        match self {
            ConsumerId::Emails => &[0],
            ConsumerId::LockEmails => &[1],
            ConsumerId::Notices => &[2],
            ConsumerId::Webhook(id) => id.as_bytes(),
        }
    }
}

/// The finished work of one consumer, by the numbers of events.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The first and the last number of each run of finished events, ascending.
    pub done: Vec<(u64, u64)>,
    /// The sent emails of unfinished events: the event's number, and a hash of the email's name.
    pub emails: BTreeSet<(u64, u32)>,
}

impl Progress {
    pub fn of_events(first: u64, last: u64) -> Progress {
        Progress { done: vec![(first, last)], ..Progress::default() }
    }

    /// Returns whether all events from `first` to `last` are finished.
    pub fn covers(&self, first: u64, last: u64) -> bool {
        self.done.get(self.done.partition_point(|run| run.1 < last)).is_some_and(|run| run.0 <= first)
    }

    pub fn items(&self) -> usize {
        self.done.len() + self.emails.len()
    }

    pub fn merge(&mut self, other: &Progress) {
        for &(first, last) in &other.done {
            let from = self.done.partition_point(|run| run.1.saturating_add(1) < first);
            let to = self.done.partition_point(|run| run.0 <= last.saturating_add(1));
            let joined =
                self.done[from..to].iter().fold((first, last), |all, run| (all.0.min(run.0), all.1.max(run.1)));
            self.done.splice(from..to, [joined]);
        }
        let mut emails = std::mem::take(&mut self.emails);
        emails.extend(&other.emails);
        emails.retain(|(seq, _)| !self.covers(*seq, *seq));
        self.emails = emails;
        // The first run is nearly all of history, and the outbox drops the events of the next ones soonest.
        while self.done.len() > PROGRESS_ITEMS_MAX {
            self.done.remove(1);
        }
        while self.emails.len() > PROGRESS_ITEMS_MAX {
            self.emails.pop_first();
        }
    }
}

/// A consumer's progress in the lineage in which it last reported.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProgressRow {
    pub consumer: ConsumerId,
    pub lineage: u16,
    pub progress: Progress,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn runs_join_and_leave_a_waiting_event_out() {
        let mut progress = Progress { emails: [(4, 1), (7, 1)].into(), ..Progress::default() };
        for (first, last) in [(9, 9), (1, 3), (5, 5), (6, 8), (2, 2)] {
            progress.merge(&Progress::of_events(first, last));
        }
        assert_eq!(progress, Progress { done: vec![(1, 3), (5, 9)], emails: [(4, 1)].into() });
        assert!(progress.covers(5, 9) && !progress.covers(4, 4) && !progress.covers(3, 5) && !progress.covers(10, 10));
    }

    #[test]
    fn a_full_record_forgets_and_invents_nothing() {
        let mut progress = Progress::default();
        (1..=2_000).for_each(|at| progress.merge(&Progress::of_events(2 * at, 2 * at)));
        assert_eq!(progress.done.len(), PROGRESS_ITEMS_MAX);
        assert!(progress.covers(2, 2) && progress.covers(4_000, 4_000));
        assert!(progress.done.iter().all(|(first, last)| first == last));
    }
}
