//! The one judgement of whether a voter should lead. Elections, transfers, the preference of operators, and a leader that
//! hands over or steps down all use it.
//!
//! Raft elects by the log alone, but a leader also needs new connections, the time, and an applied log. The judgement
//! changes no rule of Raft: in an election it only delays a campaign, so unfit voters still elect one of themselves.

use std::time::Duration;

use holdfast_ledger::planted::{Bug, at_work};

/// The delay of a voter that could not commit as the leader, in election timeouts. The others need up to two to notice
/// that the leader is gone, and may split their votes once.
pub(crate) const LONG_DELAY_TIMEOUTS: u32 = 4;

/// What a node knows of a member, which may be itself. A member of which nothing bad is known has the default.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Condition {
    /// It lacks entries that the leader has had for a while.
    pub is_behind: bool,
    /// It is stopping, or about to be removed.
    pub is_draining: bool,
    /// The number of committed entries that it has not applied. `None` if all of them are recent.
    pub unapplied: Option<u64>,
    /// It has not responded to the request for its report.
    pub is_silent: bool,
    /// Its clock has not agreed with a majority since it started.
    pub lacks_time: bool,
    /// It cannot make the new connections on which a new leader replicates.
    pub lacks_links: bool,
    /// Heartbeats pass between it and the others, but entries do not.
    pub is_stalled: bool,
}

/// Why a voter should not become the leader, the mildest reason first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Unfitness {
    Behind,
    Draining,
    Applying { entries: u64 },
    Silent,
    NoTime,
    NoLinks,
    Stalled,
}

impl Condition {
    /// Returns the worst reason against the member as the leader. `None` if it is fit.
    pub fn judge(self) -> Option<Unfitness> {
        let unapplied = self.unapplied.filter(|_| !at_work(Bug::LeadBeforeApplying));
        let reasons = [
            self.is_behind.then_some(Unfitness::Behind),
            self.is_draining.then_some(Unfitness::Draining),
            unapplied.map(|entries| Unfitness::Applying { entries }),
            self.is_silent.then_some(Unfitness::Silent),
            (self.lacks_time && !at_work(Bug::LeadWithoutTime)).then_some(Unfitness::NoTime),
            self.lacks_links.then_some(Unfitness::NoLinks),
            self.is_stalled.then_some(Unfitness::Stalled),
        ];
        reasons.into_iter().flatten().max()
    }

    /// Returns whether the member would take writes as the leader, although another one may be better.
    pub fn serves(self) -> bool {
        self.judge() <= Some(Unfitness::Draining)
    }

    /// Returns how long the voter lets the others campaign first.
    ///
    /// A winner that can replicate can also hand over, so a short delay is enough for it. One that cannot replicate has
    /// the longest log from its first entry on, and would win every later election.
    pub fn campaign_delay(self, election_timeout: Duration) -> Duration {
        match self.judge() {
            None => Duration::ZERO,
            Some(Unfitness::NoLinks) if at_work(Bug::CampaignWithoutLinks) => Duration::ZERO,
            Some(Unfitness::NoLinks | Unfitness::Stalled) => election_timeout * LONG_DELAY_TIMEOUTS,
            Some(_) => election_timeout / 2,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_worst_reason_decides_whether_a_voter_serves_and_when_it_campaigns() {
        use Unfitness::*;
        type Trouble = fn(&mut Condition);
        let cases: [(Trouble, Option<Unfitness>, bool, u128); 8] = [
            (|_| {}, None, true, 0),
            (|it| it.is_behind = true, Some(Behind), true, 500),
            (|it| it.is_draining = true, Some(Draining), true, 500),
            (|it| it.unapplied = Some(3), Some(Applying { entries: 3 }), false, 500),
            (|it| it.is_silent = true, Some(Silent), false, 500),
            (|it| it.lacks_time = true, Some(NoTime), false, 500),
            (|it| it.lacks_links = true, Some(NoLinks), false, 4_000),
            (|it| it.is_stalled = true, Some(Stalled), false, 4_000),
        ];
        let mut with_all_milder = Condition::default();
        for (trouble, unfitness, serves, delay_ms) in cases {
            let mut alone = Condition::default();
            trouble(&mut alone);
            trouble(&mut with_all_milder);
            for condition in [alone, with_all_milder] {
                let delay = condition.campaign_delay(Duration::from_secs(1));
                let found = (condition.judge(), condition.serves(), delay.as_millis());
                assert_eq!(found, (unfitness, serves, delay_ms), "{condition:?}");
            }
        }
    }
}
