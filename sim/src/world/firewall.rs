//! A voter that accepts connections, but can open none. As the leader it would replicate nothing.
//!
//! Its first entry would also give it the longest log, so it would win every later election. The check of liveness
//! excuses that only if nothing could have prevented the first victory.

use std::time::Duration;

use super::World;
use super::clocks::elapsed;
use crate::schedule::FIREWALL_KNOWN_MS;

impl World {
    /// Judges the first victory of a machine behind a firewall. No leader has appended anything since the last one
    /// failed, so the logs are still those of that moment.
    pub(super) fn note_victory_behind_firewall(&self, number: u32) {
        let firewalls = self.firewalls.lock();
        let Some(since) = firewalls.get(&number).filter(|it| it.is_excused.is_none()).map(|it| it.since) else {
            return;
        };
        drop(firewalls);
        let mut others = self.env.members.all();
        others.retain(|other| *other != number && !self.is_cut_off(*other, number));
        let last = |number| self.process(number).and_then(|process| process.last);
        let has_longest_log = others.into_iter().all(|other| last(other) < last(number));
        let is_known = elapsed() >= since + Duration::from_millis(FIREWALL_KNOWN_MS);
        self.env
            .trace
            .note(format_args!("n{number} wins behind a firewall: longest log {has_longest_log}, known {is_known}"));
        if let Some(firewall) = self.firewalls.lock().get_mut(&number) {
            firewall.is_excused = Some(has_longest_log || !is_known);
        }
    }

    /// Returns whether a fault keeps a machine from campaigning for the vote of `voter`.
    fn is_cut_off(&self, number: u32, voter: u32) -> bool {
        let faults = self.active_faults.lock();
        faults.down.contains_key(&number)
            || faults.paused.contains_key(&number)
            || faults.cut.contains_key(&(number, voter))
    }
}
