//! Seeds whose faults last. A fault that heals soon also heals a cluster that is stuck, and hides that.

use rand::RngExt;
use rand::rngs::SmallRng;

use super::faults::{self, QUIET_MS};
use super::{WorldKind, cluster, push};
use crate::random::stream;
use crate::schedule::families::{Dice, FAMILIES};
use crate::schedule::{FIREWALL_KNOWN_MS, FaultKind, Knobs, Schedule, ScheduledFault, Scope, Target};

/// The time for which faults last, in milliseconds. It exceeds the bounds of liveness, and the wait of a preferred leader.
const LASTING_MS: u64 = 13_000;
/// The clients of such a long run are slow, so that it stays cheap. This is their mean pause, in milliseconds.
const THINK_MS: u64 = 800;
/// The families whose faults leave the other nodes alone.
const LOCAL: [&str; 10] = [
    "crash",
    "pause",
    "partition",
    "false_evidence",
    "large_frames",
    "clock_jump",
    "slow_apply",
    "hung_disk",
    "broken_disk",
    "prefer",
];

/// Adds dense faults, and then heals only a majority. The others keep their faults, and get some more.
pub(super) fn add_to_minority(schedule: &mut Schedule) {
    let rng = &mut stream(schedule.seed, "minority");
    faults::add(schedule, WorldKind::Cluster);
    let mut dice = Dice { rng: stream(schedule.seed, "faults of the minority"), ..faults::dice(schedule) };
    let minority: Vec<u32> =
        (0..(schedule.nodes - 1) / 2).map(|at| (dice.focus - 1 + at) % schedule.nodes + 1).collect();
    let is_local = |what: &FaultKind| {
        let mut families = FAMILIES.iter().filter(|family| LOCAL.contains(&family.name));
        families.any(|family| family.kinds.contains(&what.name())) && strikes_only(what, &minority)
    };
    for _ in 0..rng.random_range(1..=3) * minority.len() {
        let family = LOCAL[rng.random_range(0..LOCAL.len())];
        let family = FAMILIES.iter().find(|it| it.name == family).expect("the list names families");
        let what = std::iter::repeat_with(|| (family.draw)(&mut dice)).find(is_local).expect("the draws never end");
        push(schedule, rng.random_range(QUIET_MS..schedule.duration_ms), 1, what);
    }
    if rng.random() {
        push(schedule, schedule.duration_ms, LASTING_MS, FaultKind::Prefer { node: Target::Node(dice.focus) });
    }
    prolong(schedule, LASTING_MS);
    let end_ms = schedule.duration_ms;
    let lasts = |fault: &&mut ScheduledFault| is_local(&fault.what);
    schedule.faults.iter_mut().filter(lasts).for_each(|fault| fault.for_ms = end_ms);
}

/// Returns whether a fault leaves the machines outside `minority` and the links between them alone.
fn strikes_only(what: &FaultKind, minority: &[u32]) -> bool {
    match (what, what.scope()) {
        (FaultKind::OneWay { from, to }, _) => minority.contains(from) || minority.contains(to),
        (_, Scope::Node(Target::Node(number))) => minority.contains(&number),
        (_, Scope::Machines(numbers)) => numbers.iter().all(|number| minority.contains(number)),
        _ => false,
    }
}

/// A fault whose check needs a cluster that nothing else disturbs, and the time that the check takes, in milliseconds.
type Single = (fn(&mut SmallRng) -> FaultKind, u64);

/// The first two make the leader fail.
const SINGLES: &[Single] = &[
    (|rng| FaultKind::Crash { node: Target::Leader, power: rng.random() }, 1_500),
    (
        |rng| {
            if rng.random() {
                FaultKind::Pause { node: Target::Leader }
            } else {
                FaultKind::Isolate { node: Target::Leader }
            }
        },
        1_500,
    ),
    (|rng| FaultKind::FalseEvidence { node: Target::Node(rng.random_range(2..=3)), refused: rng.random() }, 1_500),
    (|rng| FaultKind::HungDisk { node: Target::Node(rng.random_range(1..=2)) }, 6_500),
    (|rng| FaultKind::StartTwice { node: Target::Node(rng.random_range(1..=3)) }, 5_000),
    (|rng| FaultKind::SlowFailover { sync_ms: rng.random_range(300..=500) }, 15_000),
    (|rng| FaultKind::LargeFramesLost { node: Target::Leader, bytes_max: rng.random_range(1_000..=4_000) }, 14_000),
    (|rng| FaultKind::SlowCatchUp { node: Target::Follower, bytes_per_s: rng.random_range(20_000..=100_000) }, 14_000),
    (|rng| FaultKind::LargeFramesLost { node: Target::Follower, bytes_max: rng.random_range(1_000..=4_000) }, 11_000),
    (|rng| FaultKind::Stop { node: if rng.random_ratio(2, 3) { Target::Leader } else { Target::Follower } }, 500),
    (|rng| FaultKind::Undo { node: Target::Node(rng.random_range(1..=3)) }, 3_000),
    (|rng| FaultKind::Prefer { node: Target::Node(rng.random_range(2..=3)) }, 10_000),
];

/// Adds one kind of fault to a fast cluster. A short one is repeated, after the cluster has recovered from it.
pub(super) fn add_single(schedule: &mut Schedule) {
    const PAUSE_MS: u64 = 1_000;
    let rng = &mut stream(schedule.seed, "single");
    cluster::make_fast(&mut schedule.cluster);
    schedule.cluster.knobs = Knobs::default();
    schedule.cluster.snapshot_entries = 2_000;
    let Some((draw, for_ms)) = SINGLES.get((schedule.seed % (SINGLES.len() as u64 + 1)) as usize).copied() else {
        return add_firewall(schedule, rng);
    };
    let mut at_ms = PAUSE_MS;
    while at_ms == PAUSE_MS || at_ms + for_ms < LASTING_MS * 2 / 3 {
        push(schedule, at_ms, for_ms, draw(rng));
        at_ms += for_ms + PAUSE_MS;
    }
    prolong(schedule, (at_ms - PAUSE_MS).saturating_sub(schedule.duration_ms));
    if schedule.has_fault("stop") {
        // A stop has to meet writes in flight.
        (schedule.workload.buyers, schedule.workload.think_ms) = (4, 100);
    }
}

/// A follower can open no connections. Once it knows that, the leader fails, and the other follower must take over.
fn add_firewall(schedule: &mut Schedule, rng: &mut SmallRng) {
    const OUTAGE_MS: u64 = 8_000;
    let fails_ms = QUIET_MS + FIREWALL_KNOWN_MS + rng.random_range(1..1_000);
    // The follower with the lower id would campaign first.
    let node = if rng.random_ratio(3, 4) { Target::Follower } else { Target::Node(schedule.nodes) };
    push(schedule, QUIET_MS, fails_ms + OUTAGE_MS, FaultKind::Firewall { node });
    let (failure, _) = SINGLES[rng.random_range(0..2)];
    push(schedule, fails_ms, OUTAGE_MS, failure(rng));
    prolong(schedule, (fails_ms + OUTAGE_MS).saturating_sub(schedule.duration_ms));
}

/// Makes the run longer, and its clients slow.
pub(super) fn prolong(schedule: &mut Schedule, by_ms: u64) {
    let end_ms = schedule.duration_ms;
    // An aimed fault waits for its step only as long as the others begin.
    for fault in schedule.faults.iter_mut().filter(|fault| fault.what.name() == "aimed") {
        fault.for_ms = fault.for_ms.min(end_ms - fault.at_ms);
    }
    schedule.duration_ms += by_ms;
    let work = &mut schedule.workload;
    (work.buyers, work.think_ms, work.price_change_ms) = (2, THINK_MS, THINK_MS);
    (work.reading_ms, work.pressing) = (0, None);
}
