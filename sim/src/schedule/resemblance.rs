//! Orders seeds by how much they resemble a scenario, so that a search for its bug tries the likeliest ones first.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use super::Schedule;

/// Returns the names of a schedule's faults and features.
fn traits(schedule: &Schedule) -> BTreeSet<&'static str> {
    let work = &schedule.workload;
    let shows = work.shows.clone().unwrap_or_default();
    let features = [
        ("fans", shows.fans + shows.guests > 0),
        ("guests", shows.guests > 0),
        ("listings", shows.listings > 0),
        ("room", shows.room.is_some()),
        ("trading", work.trading.is_some()),
        ("box office", work.box_office.is_some()),
        ("mishaps", work.trading.as_ref().is_some_and(|trading| trading.mishap_ms > 0)),
        ("private sellers", work.pressing.as_ref().is_some_and(|pressing| pressing.private_sellers > 0)),
        ("older version", schedule.cluster.version.is_some()),
    ];
    let features = features.into_iter().filter(|(_, is_on)| *is_on).map(|(name, _)| name);
    features.chain(schedule.faults.iter().map(|fault| fault.what.name())).collect()
}

/// Sorts schedules by the traits that they share with the scenario, of which a rare one counts more.
pub fn sort_by_resemblance(schedules: &mut [Schedule], scenario: &Schedule) {
    let (all, wanted): (Vec<_>, _) = (schedules.iter().map(traits).collect(), traits(scenario));
    let rarity = |name: &&str| 100 * all.len() / all.iter().filter(|traits| traits.contains(*name)).count();
    schedules.sort_by_cached_key(|schedule| Reverse(traits(schedule).intersection(&wanted).map(rarity).sum::<usize>()));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schedule::{FaultKind, ScheduledFault};

    #[test]
    fn a_rare_shared_fault_counts_more_than_a_common_one() {
        let with = |seed, kinds: &[&FaultKind]| {
            let fault = |what: &&FaultKind| ScheduledFault { id: 1, at_ms: 1, for_ms: 1, what: (*what).clone() };
            Schedule { faults: kinds.iter().map(fault).collect(), ..Schedule::plain(seed, 1_000) }
        };
        let (common, rare) = (&FaultKind::Raise {}, &FaultKind::RestoreAgain {});
        let mut schedules = [with(0, &[]), with(1, &[common]), with(2, &[common]), with(3, &[rare])];
        sort_by_resemblance(&mut schedules, &with(9, &[common, rare]));
        assert_eq!(schedules.map(|schedule| schedule.seed), [3, 1, 2, 0]);
    }
}
