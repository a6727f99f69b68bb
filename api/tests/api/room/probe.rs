//! The frontier in ranks whose counts a restore has lost. No time passes in this test.

use std::ops::Range;

use holdfast_api::app::rooms::probe::Probe;
use holdfast_ledger::entities::{Rank, RoomCounts, RoomPace};

fn number(rank: Rank) -> u128 {
    u128::from_be_bytes(rank.to_bytes())
}

/// Lets `people` with evenly spread ranks enter as soon as they are called. Returns the largest number that one
/// second has called, and the seconds until all were.
fn cross(ranks: Range<Rank>, people: u64, pace: RoomPace) -> (u64, usize) {
    let mut counts = RoomCounts::default();
    let (mut probe, mut frontier) = (Probe::new(ranks.clone(), &counts), ranks.start);
    let (start, width) = (number(ranks.start), number(ranks.end) - number(ranks.start));
    let (mut most, mut seconds) = (0, 0);
    while frontier < ranks.end {
        frontier = probe.limit(frontier, &counts, pace);
        let called = ((number(frontier) - start) * u128::from(people) / width) as u64;
        (most, counts.passes, seconds) = (most.max(called - counts.passes), called, seconds + 1);
    }
    (most, seconds)
}

#[test]
fn uncounted_people_are_called_at_about_the_pace() {
    for ranks in [Rank::at(0)..Rank::at(1), Rank::at(1_800_000_000_000)..Rank::at(1_800_003_600_000)] {
        for people in [0, 300, 50_000] {
            let (most, seconds) = cross(ranks.clone(), people, RoomPace { passes_per_s: 10, unused_max: 1_000 });
            assert!(most <= 11 && seconds as u64 <= 60 + people / 8, "{people}: {most} at once, {seconds} s");
        }
    }
}

/// With one free ticket, five passes may be unused.
#[test]
fn the_slowest_room_crosses_empty_ranks_within_three_minutes() {
    let (_, seconds) = cross(Rank::at(0)..Rank::at(1), 0, RoomPace { passes_per_s: 1, unused_max: 5 });
    assert!((60..=180).contains(&seconds), "{seconds} s");
}
