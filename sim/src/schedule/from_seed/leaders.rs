//! Seeds in which a doubtful process may become the leader: a voter with troubles of its own, or a copy.

use rand::RngExt;

use super::faults::QUIET_MS;
use super::{cluster, lasting, push};
use crate::random::{magnitude, stream};
use crate::schedule::{FaultKind, Schedule, Target};

/// The time for which an operator wants the successor, in milliseconds. It exceeds the wait of a preferred voter.
const WANTED_MS: u64 = 10_000;
/// How often the machines of twins fail in one run, and the time between two failures in milliseconds.
const FAILURES: u64 = 3;
const FAILURE_MS: u64 = 2_000;

/// A follower gets faults under which it still votes and stores entries. Then an operator wants it to lead.
pub(super) fn add_successor(schedule: &mut Schedule) {
    let rng = &mut stream(schedule.seed, "successor");
    cluster::make_fast(&mut schedule.cluster);
    // A snapshot would repair the follower, whatever its troubles.
    schedule.cluster.snapshot_entries *= 100;
    let wanted_ms = schedule.duration_ms;
    lasting::prolong(schedule, WANTED_MS);
    let end_ms = schedule.duration_ms;
    let (node, peer) =
        if rng.random() { (Target::Node(2), Target::Node(3)) } else { (Target::Node(3), Target::Node(2)) };
    let faults = [
        (end_ms, FaultKind::SlowApply { node, entry_ms: rng.random_range(200..=2_000) }),
        (end_ms, FaultKind::SlowDisk { node, max_ms: magnitude(rng, 10..=200) }),
        (1, FaultKind::ClockJump { node, by_ms: rng.random_range(-60_000..=60_000) }),
        (
            end_ms,
            if rng.random() { FaultKind::Cut { node, peer } } else { FaultKind::Crash { node: peer, power: false } },
        ),
    ];
    for (for_ms, what) in faults {
        if rng.random_ratio(3, 5) {
            push(schedule, rng.random_range(QUIET_MS..wanted_ms / 3), for_ms, what);
        }
    }
    if rng.random_ratio(2, 3) {
        push(schedule, wanted_ms / 2, QUIET_MS, FaultKind::Crash { node, power: rng.random() });
    }
    if rng.random() {
        push(schedule, wanted_ms, WANTED_MS, FaultKind::Prefer { node });
    } else {
        push(schedule, end_ms - magnitude(rng, QUIET_MS..=WANTED_MS), 1, FaultKind::Transfer { node });
    }
}

/// One machine or all of them fail, and somebody starts a copy at once. Slow disks and links stretch the election.
pub(super) fn add_twins(schedule: &mut Schedule) {
    let rng = &mut stream(schedule.seed, "twins");
    cluster::make_fast(&mut schedule.cluster);
    let (sync_us, latency_us) = (rng.random_range(60_000..=200_000), rng.random_range(1_000..=40_000));
    schedule.cluster.sync_us = (sync_us * 3 / 4, sync_us);
    schedule.cluster.latency_us = (latency_us / 2, latency_us);
    lasting::prolong(schedule, (FAILURES * FAILURE_MS).saturating_sub(schedule.duration_ms));
    let node = Target::Node(rng.random_range(1..=schedule.nodes));
    for at_ms in (0..FAILURES).map(|failure| QUIET_MS + failure * FAILURE_MS) {
        let power = rng.random();
        match rng.random_range(0..6) {
            0 => push(schedule, at_ms, FAILURE_MS, FaultKind::Crash { node, power }),
            1 => push(schedule, at_ms, rng.random_range(QUIET_MS..FAILURE_MS), FaultKind::Pause { node }),
            _ => push(schedule, at_ms, rng.random_range(1..QUIET_MS), FaultKind::CrashAll { power }),
        }
        push(schedule, at_ms + 1, schedule.duration_ms, FaultKind::Copy { node, apart: true });
    }
}
