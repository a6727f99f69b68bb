//! The processes outside the cluster that have reported lately, so that they can divide work among themselves.
//!
//! The leader keeps the roster in memory, and no entry is written for it. It is only a hint: two leaders may have
//! different ones for a moment.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The size limit of the roster. Further processes get no position.
const PROCESSES_MAX: usize = 256;

/// A process's report that it is alive.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Heartbeat {
    /// The process has chosen it at random.
    pub id: u64,
    /// How long the process counts as alive, in milliseconds. It reports three times as often. 0: it leaves.
    pub ttl_ms: u32,
}

/// A process's position among all that are alive.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// From 0, and below `count`.
    pub rank: u32,
    pub count: u32,
}

/// The response to a heartbeat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attendance {
    pub position: Position,
    /// All processes can stand by, so the first one does all the work.
    pub has_standbys: bool,
}

#[derive(Debug, Default)]
pub(crate) struct Roster {
    /// The time at which each process's report expires, in milliseconds, and whether it can stand by.
    expiries: BTreeMap<u64, (u64, bool)>,
    /// The time since which the roster has not been empty.
    begun_ms: u64,
}

impl Roster {
    /// Returns `None` until all processes have had the time to report, as after an election.
    pub fn record(
        &mut self,
        Heartbeat { id, ttl_ms }: Heartbeat,
        can_stand_by: bool,
        now_ms: u64,
    ) -> Option<Attendance> {
        self.expiries.retain(|_, (expiry_ms, _)| now_ms < *expiry_ms);
        if self.expiries.is_empty() {
            self.begun_ms = now_ms;
        }
        self.expiries.remove(&id);
        if ttl_ms == 0 || self.expiries.len() >= PROCESSES_MAX {
            return None;
        }
        self.expiries.insert(id, (now_ms + u64::from(ttl_ms), can_stand_by));
        let has_standbys = self.expiries.values().all(|(_, can_stand_by)| *can_stand_by);
        let position = Position { rank: self.expiries.range(..id).count() as u32, count: self.expiries.len() as u32 };
        (now_ms.saturating_sub(self.begun_ms) >= u64::from(ttl_ms / 2)).then_some(Attendance { position, has_standbys })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn report(roster: &mut Roster, id: u64, now_ms: u64) -> Option<(u32, u32)> {
        roster.record(Heartbeat { id, ttl_ms: 3_000 }, false, now_ms).map(|it| (it.position.rank, it.position.count))
    }

    #[test]
    fn a_new_roster_gives_no_position_until_all_could_report() {
        let mut roster = Roster::default();
        assert_eq!([(9, 5_000), (4, 5_900), (9, 6_000)].map(|(id, ms)| report(&mut roster, id, ms)), [None; 3]);
        assert_eq!(report(&mut roster, 4, 6_900), Some((0, 2)));
        assert_eq!(report(&mut roster, 9, 7_000), Some((1, 2)));
        assert_eq!(report(&mut roster, 9, 60_000), None, "it leads again, and knows nothing of the others");
    }

    #[test]
    fn a_process_that_leaves_or_falls_silent_is_not_counted() {
        let mut roster = Roster::default();
        assert_eq!([1, 2, 3].map(|id| report(&mut roster, id, 0)), [None; 3]);
        assert_eq!(report(&mut roster, 3, 2_000), Some((2, 3)));
        assert_eq!(roster.record(Heartbeat { id: 1, ttl_ms: 0 }, false, 2_100), None);
        assert_eq!(report(&mut roster, 3, 2_999), Some((1, 2)));
        assert_eq!(report(&mut roster, 3, 3_000), Some((0, 1)));
    }

    #[test]
    fn processes_stand_by_only_while_all_of_them_can() {
        let mut roster = Roster::default();
        report(&mut roster, 1, 0);
        let reports = [(2, true), (1, true), (3, false), (2, true)];
        let told =
            reports.map(|(id, can)| roster.record(Heartbeat { id, ttl_ms: 3_000 }, can, 2_000).unwrap().has_standbys);
        assert_eq!(told, [false, true, false, false]);
    }
}
