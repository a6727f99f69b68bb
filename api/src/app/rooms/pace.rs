//! The pace of the waiting rooms: passes per second for the cluster, and the step of each room's frontier.
//!
//! The leader calls both once a second. The pace follows the cluster and the payment provider by additive increase and
//! multiplicative decrease. Buyers pay minutes after they enter, so that feedback comes late: a rate limit that is known
//! beforehand is the pace's ceiling. The step follows the pace, the remaining stock, and the share of called people who
//! come.

use std::collections::VecDeque;
use std::time::Duration;

use holdfast_ledger::entities::{RoomCounts, RoomPace};
use holdfast_ledger::limits::ROOM_BURST_MS;
use holdfast_ledger::planted::{Bug, at_work};

/// The passes per second with which an on-sale begins, unless the ceiling is lower.
pub const PACE_START: u32 = 10;
/// A slower commit means that the cluster is congested.
const COMMIT_MAX: Duration = Duration::from_millis(250);
/// Fewer waiting authorisations say nothing about the provider.
const AUTHORIZATIONS_MIN: usize = 5;
/// The median age of waiting authorisations may be 1.5 times its baseline and this much, up to the limit, in milliseconds.
const AGE_SLACK_MS: u64 = 150;
const AGE_MAX_MS: u64 = 3_000;
/// The baseline rises by this much each second, so that it follows a provider that has become slower.
const BASELINE_DRIFT_MS: u64 = 2;
/// The highest first baseline: a new leader may find a queue.
const BASELINE_START_MS: u64 = 500;
/// The seconds for which a burst of passes can keep authorisations waiting, although the provider serves the pace.
const BURST_S: u64 = ROOM_BURST_MS / 1_000;
/// So many authorisations can be in progress at Stripe, so their ages show its latency and no queue.
const IN_PROGRESS_MAX: usize = 50;
/// The seconds for which the pace stays after a decrease, until its effect shows.
const HOLD_S: u32 = 2;
/// The seconds that a called person needs to ask for their pass: a cached status, and the interval of their polls.
pub(super) const RESPONSE_S: usize = 5;
/// The seconds over which the share of called people who come is measured, and the lowest share that is allowed for.
const WINDOW_S: usize = 20;
const SHARE_MIN: f64 = 0.05;
/// Measurements of shares and party sizes begin as if this many people had come, and had each locked two tickets.
pub(super) const PRIOR: u64 = 10;

/// What the leader measured in the last second.
#[derive(Debug, Clone, Default)]
pub struct Load {
    /// The latency of its last proposal.
    pub commit: Duration,
    /// The ages of the authorisations that wait for the provider, in milliseconds, sorted either way.
    pub authorization_ages_ms: Vec<u64>,
    /// The payments per second that the provider's rate limit allows; 0 if that is not known.
    pub provider_per_s: u32,
    /// Whether the pace holds people back: they enter as fast as it allows, more wait, and there is stock for them.
    pub has_backlog: bool,
}

/// The passes per second of all rooms together.
#[derive(Debug)]
pub struct Pacer {
    per_s: u32,
    hold_s: u32,
    /// Whether this on-sale has met congestion. The pace then rises half as fast, so that it overshoots less.
    knows_limit: bool,
    /// The lowest recent median age of waiting authorisations: the provider's own latency, without a queue.
    baseline_ms: Option<u64>,
    /// The seconds for which authorisations have been queuing without a break.
    queued_s: u64,
}

impl Pacer {
    /// Continues at the pace that the previous leader left in the rooms, if people are waiting.
    pub fn new(inherited: Option<u32>) -> Pacer {
        let per_s = inherited.unwrap_or(PACE_START);
        Pacer {
            per_s: if at_work(Bug::PaceStuckAtZero) && per_s == 1 { 0 } else { per_s },
            hold_s: 0,
            knows_limit: false,
            baseline_ms: None,
            queued_s: 0,
        }
    }

    /// Returns the pace for the next second.
    pub fn next(&mut self, load: &Load, ceiling: u32) -> u32 {
        let is_congested = self.provider_is_congested(load) || load.commit > COMMIT_MAX;
        if at_work(Bug::PaceStuckAtZero) && (is_congested || self.per_s == 0) {
            self.per_s = 0;
        } else if self.hold_s > 0 {
            self.hold_s -= 1;
        } else if is_congested {
            (self.per_s, self.hold_s, self.knows_limit) = ((self.per_s * 7 / 10).max(1), HOLD_S, true);
        } else if load.has_backlog || self.per_s < PACE_START {
            self.per_s += (self.per_s / 16).max(2) / if self.knows_limit { 2 } else { 1 };
        } else {
            // An unused pace proves nothing, so the next on-sale does not begin with it.
            self.per_s = (self.per_s - self.per_s.div_ceil(32)).max(PACE_START);
            self.knows_limit &= self.per_s > PACE_START;
        }
        self.per_s = self.per_s.min(ceiling);
        self.per_s
    }

    /// Within the provider's rate, a queue drains by itself. It means congestion only if it outlasts a burst.
    fn provider_is_congested(&mut self, load: &Load) -> bool {
        let (ages_ms, is_within_rate) = (&load.authorization_ages_ms, self.per_s <= load.provider_per_s);
        let has_queue = self.has_queue(ages_ms) && (load.provider_per_s == 0 || ages_ms.len() > IN_PROGRESS_MAX);
        self.queued_s = if has_queue { self.queued_s + 1 } else { 0 };
        self.queued_s > if is_within_rate { BURST_S } else { 0 }
    }

    fn has_queue(&mut self, ages_ms: &[u64]) -> bool {
        if ages_ms.len() < AUTHORIZATIONS_MIN {
            return false;
        }
        let median_ms = ages_ms[ages_ms.len() / 2];
        let baseline_ms =
            median_ms.min(self.baseline_ms.map_or(BASELINE_START_MS, |was_ms| was_ms + BASELINE_DRIFT_MS));
        self.baseline_ms = Some(baseline_ms);
        median_ms > (baseline_ms * 3 / 2 + AGE_SLACK_MS).min(AGE_MAX_MS)
    }
}

/// Returns how many unused passes a room may have: together they ask for about one and a half times the free stock.
pub fn unused_max(free: u32, counts: &RoomCounts) -> u32 {
    let parties = u64::from(free) * (counts.used + PRIOR) / (counts.tickets + 2 * PRIOR);
    if free == 0 { 0 } else { u32::try_from(parties * 3 / 2 + 5).unwrap_or(u32::MAX) }
}

/// The recent history of one room.
#[derive(Debug, Default)]
pub struct Flow {
    /// The room's counters in each second, the newest first.
    history: VecDeque<RoomCounts>,
    last_step: u64,
}

impl Flow {
    /// Returns whether people have lately entered at no less than half of this pace. If they have not, nothing shows
    /// that the cluster and the provider could serve a higher one.
    pub fn uses_pace(&self, passes_per_s: u32) -> bool {
        self.entered().is_some_and(|(passes, seconds)| 2 * passes >= u64::from(passes_per_s) * seconds)
    }

    /// Returns the passes of the last few seconds, and the number of those seconds.
    fn entered(&self) -> Option<(u64, u64)> {
        let seconds = RESPONSE_S.min(self.history.len().saturating_sub(1));
        let (now, before) = self.history.front().zip(self.history.get(seconds)).filter(|_| seconds > 0)?;
        Some((now.passes.saturating_sub(before.passes), seconds as u64))
    }

    /// Returns the passes per second that the room needs: as many as it has lately issued. Until its first people have
    /// had time to come, it is trusted to need what serves the `admissible` ones in that time.
    pub fn demand(&self, admissible: u64) -> u32 {
        let measured = self.entered().map_or(0, |(passes, seconds)| (passes + seconds / 2) / seconds);
        let expected = if self.history.len() < 2 * RESPONSE_S { admissible / RESPONSE_S as u64 } else { 0 };
        u32::try_from(measured.max(expected)).unwrap_or(u32::MAX)
    }

    /// Returns how many tokens to call in this second.
    pub fn step(&mut self, counts: RoomCounts, pace: RoomPace) -> u64 {
        self.history.push_front(counts);
        self.history.truncate(WINDOW_S + RESPONSE_S + 1);
        let before = |seconds: usize| self.history[seconds.min(self.history.len() - 1)];
        let called = before(RESPONSE_S).called.saturating_sub(before(WINDOW_S + RESPONSE_S).called);
        let entered = counts.passes.saturating_sub(before(WINDOW_S).passes);
        let share = ((entered + PRIOR) as f64 / (called + PRIOR) as f64).clamp(SHARE_MIN, 1.0);
        let expected = counts.called.saturating_sub(before(RESPONSE_S).called) as f64 * share;
        let vacancies = f64::from(pace.unused_max.saturating_sub(counts.unused)) - expected;
        let people = vacancies.clamp(0.0, f64::from(pace.passes_per_s));
        let step = ((people / share).ceil() as u64).min((2 * self.last_step).max(pace.passes_per_s.into()));
        self.last_step = step;
        step
    }
}
