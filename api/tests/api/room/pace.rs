//! The pace, against models of a provider and of people. No time passes in these tests.

use std::collections::VecDeque;
use std::time::Duration;

use holdfast_api::app::rooms::pace::{Flow, Load, PACE_START, Pacer, unused_max};
use holdfast_api::app::rooms::shares::{UNLIMITED, paces};
use holdfast_ledger::entities::{RoomCounts, RoomPace};

fn backlog() -> Load {
    Load { has_backlog: true, ..Load::default() }
}

/// Sells for ten minutes through a provider that starts `rate` authorisations per second, each of which takes
/// `latency_ms`. Returns the purchases per second and the longest wait in its queue, both after the first five minutes.
fn sell_through(rate: u64, latency_ms: u64) -> (u64, u64) {
    let (mut pacer, mut in_flight) = (Pacer::new(None), VecDeque::<(u64, u64)>::new());
    let (mut free_ms, mut sold, mut longest_ms) = (0, 0, 0);
    for now_ms in (0..600_000).step_by(1_000) {
        in_flight.retain(|(_, done_ms)| *done_ms > now_ms);
        let authorization_ages_ms = in_flight.iter().map(|(requested_ms, _)| now_ms - requested_ms).collect();
        let pace = u64::from(pacer.next(&Load { authorization_ages_ms, ..backlog() }, 1_000));
        for requested_ms in (0..pace).map(|number| now_ms + 1_000 * number / pace) {
            let started_ms = requested_ms.max(free_ms);
            free_ms = started_ms + 1_000 / rate;
            in_flight.push_back((requested_ms, started_ms + latency_ms));
            if now_ms >= 300_000 {
                (sold, longest_ms) = (sold + 1, longest_ms.max(started_ms - requested_ms));
            }
        }
    }
    (sold / 300, longest_ms)
}

#[test]
fn the_pace_finds_the_rate_limit_of_a_fast_and_of_a_slow_provider() {
    for (rate, latency_ms, wait_ms_max) in [(25, 50, 1_500), (200, 50, 1_500), (25, 1_500, 2_500)] {
        let (sold, longest_ms) = sell_through(rate, latency_ms);
        assert!(sold * 4 >= rate * 3 && longest_ms <= wait_ms_max, "{rate}, {latency_ms}: {sold}, {longest_ms}");
    }
}

#[test]
fn within_the_providers_rate_only_a_lasting_queue_lowers_the_pace() {
    let paces = |provider_per_s, queued_s| {
        let mut pacer = Pacer::new(None);
        let load = |second| {
            let authorization_ages_ms = vec![if second < queued_s { 1_500 } else { 100 }; 60];
            Load { authorization_ages_ms, provider_per_s, ..backlog() }
        };
        [0, 1, 2, 3].map(|second| pacer.next(&load(second), 10))
    };
    assert_eq!(paces(10, 3), [10, 10, 10, 10], "a burst");
    assert_eq!(paces(10, 4), [10, 10, 10, 7], "the provider has become slower");
    assert_eq!(paces(9, 1)[0], 7, "an operator has raised the ceiling");
    assert_eq!(paces(0, 1)[0], 7, "the rate is not known");
}

#[test]
fn authorisations_in_progress_are_no_queue_and_the_pace_follows_the_providers_rate() {
    let (mut pacer, rates) = (Pacer::new(Some(19)), [19, 19, 19, 19, 19, 18, 19, 9]);
    let load = |provider_per_s| Load { authorization_ages_ms: vec![1_000; 35], provider_per_s, ..backlog() };
    assert_eq!(rates.map(|rate| pacer.next(&load(rate), rate)), rates);
}

#[test]
fn slow_commits_lower_the_pace_to_one_and_it_recovers_up_to_the_ceiling() {
    let mut pacer = Pacer::new(Some(100));
    let mut after = |seconds, load: Load| (0..seconds).fold(0, |_, _| pacer.next(&load, 150));
    let slow = Load { commit: Duration::from_secs(1), ..backlog() };
    assert_eq!(after(3, slow.clone()), 70);
    assert_eq!(after(60, slow), 1);
    assert_eq!(after(120, backlog()), 150);
    assert_eq!(after(120, Load::default()), PACE_START, "an unused pace is forgotten");
}

#[test]
fn busy_rooms_share_the_whole_pace() {
    let shares = |pace, busy| paces(pace, &vec![("ann", UNLIMITED); busy]);
    assert_eq!(shares(3, 2), [2, 1]);
    assert_eq!(shares(9, 3), [3, 3, 3]);
    assert_eq!(shares(2, 3), [1, 1, 1], "no room stands still");
    assert_eq!(paces(9, &[("ann", 0)]), [9], "the first arrival finds the whole pace");
}

#[test]
fn the_pace_goes_to_the_rooms_that_use_it_and_more_rooms_get_an_organiser_no_more() {
    let beside_eight = |claim| paces(9, &[vec![("ann", UNLIMITED)], vec![("eve", claim); 8]].concat())[0];
    assert_eq!([0, 1, UNLIMITED].map(beside_eight), [9, 4, 5], "half of the pace, rounded either way");
    assert_eq!(paces(100, &[("ann", UNLIMITED), ("bob", 10), ("eve", 0)]), [90, 50, 33], "each may try for a part");
}

#[test]
fn a_room_whose_people_do_not_come_soon_claims_nothing() {
    let demands = |entering_per_s: u64| {
        let (mut flow, pace) = (Flow::default(), RoomPace { passes_per_s: 20, unused_max: u32::MAX });
        let first = flow.demand(500);
        for second in 0..10 {
            flow.step(RoomCounts { passes: entering_per_s * second, ..RoomCounts::default() }, pace);
        }
        (first, flow.demand(500))
    };
    assert_eq!([0, 3].map(demands), [(100, 0), (100, 3)]);
}

/// Runs a room for two minutes, in which `percent` of the called people come after three seconds. Returns the steps and
/// the counters.
fn run_room(percent: u64, unused_max: u32) -> (Vec<u64>, RoomCounts) {
    let (mut flow, mut counts, mut steps) = (Flow::default(), RoomCounts::default(), Vec::new());
    for second in 0..120usize {
        counts.passes = steps[..second.saturating_sub(2)].iter().sum::<u64>() * percent / 100;
        counts.unused = counts.passes as u32;
        steps.push(flow.step(counts, RoomPace { passes_per_s: 20, unused_max }));
        counts.called += steps[second];
    }
    (steps, counts)
}

#[test]
fn the_step_allows_for_people_who_do_not_come_and_at_most_doubles() {
    for percent in [100, 50, 10] {
        let (steps, _) = run_room(percent, u32::MAX);
        let per_s = steps[119] * percent / 100;
        assert!((17..=22).contains(&per_s), "{percent} %: {steps:?}");
        assert!(steps.windows(2).all(|pair| pair[1] <= 2 * pair[0]), "{percent} %: {steps:?}");
    }
}

#[test]
fn the_frontier_calls_no_more_people_than_the_stock_can_serve() {
    let max = unused_max(100, &RoomCounts::default());
    assert_eq!((max, unused_max(0, &RoomCounts::default())), (80, 0));
    assert_eq!(unused_max(100, &RoomCounts { used: 990, tickets: 3_980, ..RoomCounts::default() }), 42);
    let (steps, counts) = run_room(100, max);
    assert_eq!((counts.called, steps[119]), (80, 0));
}

#[test]
fn the_pace_is_only_used_while_people_enter() {
    let uses_pace = |entering_per_s: u64| {
        let (mut flow, pace) = (Flow::default(), RoomPace { passes_per_s: 20, unused_max: u32::MAX });
        assert!(!flow.uses_pace(20), "nothing is known yet");
        for second in 0..10 {
            flow.step(
                RoomCounts { called: 20 * second, passes: entering_per_s * second, ..RoomCounts::default() },
                pace,
            );
        }
        flow.uses_pace(20)
    };
    assert_eq!([0, 9, 10, 20].map(uses_pace), [false, false, true, true]);
}
