//! The stamp of one node: the agreed time, continued by the monotonic clock.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use holdfast_ledger::planted::{Bug, at_work};

use super::agreement::{Interval, agree};
use super::{Clock, HeldStep};
use crate::settings::Settings;
use crate::types::NodeId;

/// A sample that is older than this many exchanges is not counted any more.
const SAMPLE_INTERVALS_MAX: u64 = 10;
/// A lone voter follows a wall clock that has been ahead for this long, in milliseconds.
const LONE_STEP_AFTER_MS: u64 = 10_000;
/// Neither ledger time nor a stamp passes this.
const STAMP_MS_MAX: u64 = holdfast_ledger::limits::TIME_MS_MAX;

/// A reading of a peer's wall clock.
#[derive(Debug, Clone, Copy)]
struct Sample {
    /// The peer's wall clock minus our monotonic clock, and the possible error of that, in milliseconds.
    offset_ms: i64,
    margin_ms: i64,
    at_monotonic_ms: u64,
}

#[derive(Default)]
struct Guard {
    /// The stamp minus the monotonic clock, in milliseconds; `None` until the clocks have agreed.
    offset_ms: Option<i64>,
    last_stamp_ms: u64,
    /// Since when a lone voter's wall clock has been ahead of the stamp, by the monotonic clock.
    ahead_since_ms: Option<u64>,
    held: Option<HeldStep>,
    agreed: bool,
    samples: BTreeMap<NodeId, Sample>,
}

/// Keeps the samples of a node and makes its stamps.
pub struct ClockGuard {
    clock: Arc<dyn Clock>,
    tolerance_ms: i64,
    sample_age_ms_max: u64,
    lone_step_ms_max: i64,
    boot_id: Option<u128>,
    /// Ledger time when this process started, in milliseconds.
    started_ledger_ms: i64,
    guard: Mutex<Guard>,
}

impl ClockGuard {
    /// Makes the guard of a node whose ledger is at `ledger_ms`, and whose last process has `held` this step.
    pub fn new(clock: Arc<dyn Clock>, settings: &Settings, ledger_ms: u64, held: Option<HeldStep>) -> ClockGuard {
        ClockGuard {
            tolerance_ms: settings.clock_tolerance_ms as i64,
            sample_age_ms_max: settings.clock_interval_ms * SAMPLE_INTERVALS_MAX,
            lone_step_ms_max: settings.lone_step_ms_max.map_or(i64::MAX, |max_ms| max_ms as i64),
            boot_id: clock.boot_id(),
            started_ledger_ms: ledger_ms as i64,
            guard: Mutex::new(Guard { held, ..Guard::default() }),
            clock,
        }
    }

    pub fn wall_ms(&self) -> u64 {
        self.clock.wall_ms()
    }

    pub fn monotonic_ms(&self) -> u64 {
        self.clock.monotonic_ms()
    }

    /// Records `peer`'s wall clock from a response that arrived now, to a request sent at `asked_ms` (both by our
    /// monotonic clock).
    pub fn learn(&self, peer: NodeId, peer_wall_ms: u64, asked_ms: u64) {
        let now_ms = self.clock.monotonic_ms();
        let round_ms = now_ms.saturating_sub(asked_ms) as i64;
        let middle_ms = asked_ms as i64 + round_ms / 2;
        let sample =
            Sample { offset_ms: peer_wall_ms as i64 - middle_ms, margin_ms: round_ms / 2 + 1, at_monotonic_ms: now_ms };
        self.lock().samples.insert(peer, sample);
    }

    /// Finds the time on which the `voters` agree, and moves the stamp there. `me`, this node, may be among them.
    /// Returns whether they agree.
    pub fn settle(&self, me: NodeId, voters: &[NodeId]) -> bool {
        let now_ms = self.clock.monotonic_ms();
        let own_ms = self.clock.wall_ms() as i64 - now_ms as i64;
        let mut guard = self.lock();
        guard.samples.retain(|peer, sample| {
            voters.contains(peer) && now_ms.saturating_sub(sample.at_monotonic_ms) <= self.sample_age_ms_max
        });
        if voters == [me] {
            self.settle_alone(&mut guard, now_ms, own_ms);
            guard.agreed = true;
            return true;
        }
        guard.held = None;
        let mut sources: Vec<Interval> = guard
            .samples
            .values()
            .map(|sample| Interval::around(sample.offset_ms, sample.margin_ms + self.tolerance_ms))
            .collect();
        if voters.contains(&me) {
            sources.push(Interval::around(own_ms, self.tolerance_ms));
        }
        let agreed = agree(&sources, voters.len() / 2 + 1);
        if let Some(interval) = agreed {
            let start_ms = guard.offset_ms.unwrap_or(own_ms);
            guard.offset_ms = Some(start_ms.clamp(interval.from, interval.to));
        }
        guard.agreed = agreed.is_some();
        guard.agreed
    }

    /// Ledger time never goes back, so a lone voter follows only a step forward that is small and lasts. `own_ms` is the
    /// wall clock minus the monotonic one.
    fn settle_alone(&self, guard: &mut Guard, now_ms: u64, own_ms: i64) {
        let monotonic_ms = now_ms as i64;
        let held = guard.held.take();
        let offset_ms = *guard.offset_ms.get_or_insert_with(|| {
            let count = |held: HeldStep| {
                held.count_ms(self.boot_id, monotonic_ms, monotonic_ms + own_ms, self.started_ledger_ms)
            };
            let resumed_ms = held.and_then(count).map(|count_ms| count_ms - monotonic_ms);
            resumed_ms.filter(|resumed_ms| own_ms - resumed_ms > self.lone_step_ms_max).unwrap_or(own_ms)
        });
        let seen_ms = monotonic_ms + offset_ms;
        let ahead_ms = own_ms - offset_ms;
        // A machine without a hardware clock starts far in the past. A count from there is no better than any step.
        let has_count = self.started_ledger_ms - seen_ms <= self.lone_step_ms_max;
        if has_count && ahead_ms > self.lone_step_ms_max && !at_work(Bug::FollowAnyStep) {
            let is_same = |held: &HeldStep| {
                (held.boot_id, held.offset_ms) == (self.boot_id, offset_ms)
                    && (held.ahead_ms - ahead_ms).abs() <= self.tolerance_ms
            };
            guard.held = held.filter(is_same).or_else(|| {
                tracing::warn!(
                    ahead_s = ahead_ms / 1_000,
                    "ledger time does not follow a step of this machine's clock"
                );
                Some(HeldStep { boot_id: self.boot_id, offset_ms, seen_ms, ahead_ms })
            });
            guard.ahead_since_ms = None;
            return;
        }
        let is_ahead = ahead_ms > self.tolerance_ms;
        guard.ahead_since_ms = is_ahead.then(|| guard.ahead_since_ms.unwrap_or(now_ms));
        if guard.ahead_since_ms.take_if(|since_ms| now_ms - *since_ms >= LONE_STEP_AFTER_MS).is_some() {
            tracing::warn!("ledger time steps forward to this machine's clock");
            guard.offset_ms = Some(own_ms);
        }
    }

    /// Returns the step of the wall clock that this lone voter does not follow.
    pub fn held(&self) -> Option<HeldStep> {
        self.lock().held
    }

    /// Follows the held step, if the wall clock is still `ahead_ms` ahead. Returns whether it did.
    pub fn accept(&self, ahead_ms: u64) -> bool {
        let own_ms = self.clock.wall_ms() as i64 - self.clock.monotonic_ms() as i64;
        let mut guard = self.lock();
        let is_meant =
            |offset_ms: i64| own_ms.abs_diff(offset_ms.saturating_add_unsigned(ahead_ms)) <= self.tolerance_ms as u64;
        if guard.held.is_none() || !guard.offset_ms.is_some_and(is_meant) {
            return false;
        }
        tracing::warn!("ledger time steps forward to this machine's clock, which an operator has accepted");
        guard.offset_ms = Some(own_ms);
        guard.held = None;
        true
    }

    /// Returns whether the clocks agreed at the last [`settle`](Self::settle).
    pub fn agreed(&self) -> bool {
        self.lock().agreed
    }

    /// Returns whether the clocks have agreed since this process started.
    pub fn has_time(&self) -> bool {
        self.lock().offset_ms.is_some()
    }

    /// Returns how far each peer's wall clock was ahead of this node's when it was last asked, in milliseconds.
    pub fn offsets_ms(&self) -> BTreeMap<NodeId, i64> {
        let own_ms = self.clock.wall_ms() as i64 - self.clock.monotonic_ms() as i64;
        let guard = self.lock();
        guard.samples.iter().map(|(peer, sample)| (*peer, sample.offset_ms - own_ms)).collect()
    }

    /// Returns the time that a stamp would have now, without making one; 0 until the clocks have agreed.
    pub fn now_ms(&self) -> u64 {
        let now_ms = self.clock.monotonic_ms() as i64;
        self.lock().offset_ms.map_or(0, |offset_ms| now_ms.saturating_add(offset_ms).max(0) as u64)
    }

    /// Returns the time for an entry; `None` if the clocks have never agreed.
    pub fn stamp(&self) -> Option<u64> {
        let now_ms = self.clock.monotonic_ms() as i64;
        let mut guard = self.lock();
        let offset_ms = guard.offset_ms?;
        let time_ms = now_ms.saturating_add(offset_ms).max(0) as u64;
        let time_ms = if at_work(Bug::StampOwnClock) { self.clock.wall_ms() } else { time_ms };
        let time_ms = time_ms.max(guard.last_stamp_ms).min(STAMP_MS_MAX);
        guard.last_stamp_ms = time_ms;
        Some(time_ms)
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, Guard> {
        self.guard.lock().expect("no holder of the guard panics")
    }
}

#[cfg(test)]
mod tests;
