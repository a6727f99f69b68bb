//! Moves a frontier through ranks whose tokens may not have been counted, because a restore has lost the counts.
//!
//! The counts would let one advance call all of them, and the fastest would get the passes in place of the best ranks.
//! So the leader estimates their density from the people who have come out of the part that it has called. It begins
//! with a tiny part, and the steps grow for as long as few come. Empty ranks are crossed in one to three minutes.

use std::collections::VecDeque;
use std::ops::Range;

use holdfast_ledger::entities::{Rank, RoomCounts, RoomPace};

use super::pace::{PRIOR, RESPONSE_S};

/// The first estimate is that this share of the ranks holds [`PRIOR`] people.
const FIRST_SHARE: f64 = 1e-4;

/// The leader's way through one range of ranks.
#[derive(Debug)]
pub struct Probe {
    ranks: Range<Rank>,
    /// The room's passes that did not come from these ranks.
    passes_before: u64,
    /// The share of the ranks that had been called in each recent second, the newest first.
    called: VecDeque<f64>,
}

fn number(rank: Rank) -> u128 {
    u128::from_be_bytes(rank.to_bytes())
}

impl Probe {
    pub fn new(ranks: Range<Rank>, counts: &RoomCounts) -> Probe {
        let passes_before = if ranks.start == Rank::default() { 0 } else { counts.passes };
        Probe { ranks, passes_before, called: VecDeque::new() }
    }

    /// Returns the first rank after the range.
    pub fn end(&self) -> Rank {
        self.ranks.end
    }

    /// Returns how far the frontier may move in this second.
    pub fn limit(&mut self, frontier: Rank, counts: &RoomCounts, pace: RoomPace) -> Rank {
        let (start, from) = (number(self.ranks.start), number(frontier.max(self.ranks.start)));
        let width = (number(self.ranks.end) - start) as f64;
        let called = (from - start) as f64 / width;
        self.called.push_front(called);
        self.called.truncate(RESPONSE_S + 1);
        let responded = self.called.back().copied().unwrap_or(called);
        let density = (counts.passes.saturating_sub(self.passes_before) + PRIOR) as f64 / responded.max(FIRST_SHARE);
        let vacancies = f64::from(pace.unused_max.saturating_sub(counts.unused)) - (called - responded) * density;
        let step = vacancies.clamp(0.0, f64::from(pace.passes_per_s)) / density * width;
        Rank::from_bytes(from.saturating_add(step as u128).to_be_bytes()).min(self.ranks.end)
    }
}
