//! Draws the faults of a run.
//!
//! A seed has a few families, and draws each fault on its own: its family, its time or step, its duration and its
//! target. So any faults can overlap, and none follows a script.

use std::ops::RangeInclusive;

use holdfast_ledger::version::SERVED_MIN;
use holdfast_raft::failpoint::Point;
use rand::RngExt;
use rand::rngs::SmallRng;
use rand::seq::IndexedRandom;

use super::{WorldKind, push};
use crate::random::{magnitude, sometimes, stream};
use crate::schedule::families::{Dice, FAMILIES, Family};
use crate::schedule::{FaultKind, LOSING_NODES_MIN, Program, STEPS, Schedule, Target};

/// The time for the clients to sign up, in milliseconds.
pub(super) const QUIET_MS: u64 = 200;
/// The longest of the short faults, and the durations of the long ones, in milliseconds.
const SHORT_MS_MAX: u64 = 1_500;
const LONG_MS: RangeInclusive<u64> = 2_000..=4_000;
/// The duration of a copy that follows a failure, in milliseconds.
const COPY_MS: u64 = 5_000;
/// The interval at which the operator of a calm run tries to hand the leadership to a copy, in milliseconds.
const TRANSFER_MS: u64 = 400;
/// The number of restores in one run.
const RESTORES_MAX: usize = 2;
/// The number of steps that belong to the nodes. The others are those of the services and the provider.
const NODE_STEPS: usize = 8;
/// The faults that make a machine unreachable.
const FAILURES: [&str; 5] = ["crash", "crash_all", "pause", "isolate", "split"];

/// Adds the faults of a world, and the changes of its course.
pub(super) fn add(schedule: &mut Schedule, world: WorldKind) {
    let rng = &mut stream(schedule.seed, "faults");
    let (families, has_spare) = (families(rng, world), schedule.nodes >= LOSING_NODES_MIN);
    // People start a copy because its original seems lost. So a copy follows each failure with these odds.
    let has_copies =
        has_spare && rng.random_ratio(if schedule.safety_only { 85 } else { [30, 0, 10, 0][world as usize] }, 100);
    // A copy needs seconds to take its original's place, and further faults mostly end it before. So some runs have
    // only one or two long failures, at a time and not at a step, in a cluster that neither grows nor upgrades.
    let is_calm = has_copies && stream(schedule.seed, "calm").random_ratio(1, 4);
    let is_failure = |family: &&Family| family.kinds.iter().any(|kind| FAILURES.contains(kind));
    let families = if is_calm { FAMILIES.iter().filter(is_failure).collect() } else { families };
    let copy_percent = if has_copies { rng.random_range(50..=100) } else { 0 };
    let mut dice = Dice { has_copies: has_copies && !is_calm, ..dice(schedule) };
    let (aimed_percent, steps) = ([0, 30, 60][rng.random_range(0..3)], steps(rng, world, has_copies));
    let long_percent = [0, 50, 90][rng.random_range(0..3)];
    let pause_ms = magnitude(rng, [500..=1_400, 300..=1_500, 600..=2_500, 1_000..=6_000][world as usize].clone());
    let count = if is_calm { rng.random_range(1..=2) } else { schedule.duration_ms / pause_ms };
    let mut restores = 0;
    for _ in 0..count {
        // A fault that happens at once takes nothing from the cluster, so there can be more of them.
        let weight = |family: &&Family| if family.least_ms == 0 { 2 } else { 1 };
        let family = *families.choose_weighted(rng, weight).expect("a seed has a family");
        let is_long = rng.random_ratio(long_percent, 100) || is_calm;
        let (at_ms, for_ms) = times(rng, family, schedule.duration_ms, is_long);
        dice.is_aimed = !is_calm && rng.random_ratio(aimed_percent, 100);
        let what = (family.draw)(&mut dice);
        restores += usize::from(family.name == "restore");
        if family.name == "restore" && restores > RESTORES_MAX || what.loses_a_node() && !has_spare {
            continue;
        }
        if FAILURES.contains(&what.name()) && rng.random_ratio(copy_percent, 100) {
            let copy = FaultKind::Copy { node: Target::There, apart: rng.random_ratio(5, 6) };
            aim(schedule, (at_ms - 1, COPY_MS), "machine_fails", copy);
            for after_ms in (TRANSFER_MS..for_ms).step_by(TRANSFER_MS as usize).filter(|_| is_calm) {
                push(schedule, at_ms + after_ms, 1, FaultKind::Transfer { node: Target::Copy });
            }
        }
        match dice.is_aimed {
            true => aim(schedule, (at_ms, for_ms), steps.choose(rng).expect("a seed has a step"), what),
            false => push(schedule, at_ms, for_ms, what),
        }
    }
    if matches!(world, WorldKind::Cluster | WorldKind::Shop) && !is_calm {
        add_course(rng, schedule);
    }
    if world == WorldKind::Money {
        add_new_keys(schedule, sometimes(&mut stream(schedule.seed, "has new keys"), 0.4, 1..=3));
        if restores < RESTORES_MAX && stream(schedule.seed, "has old backup").random_ratio(1, 5) {
            add_old_backup(schedule);
        }
    }
    let has_archive = ["restore_archive", "store_away", "store_faults", "store_loses_segment"];
    let probability = if has_archive.iter().any(|kind| schedule.has_fault(kind)) { 1.0 } else { 0.15 };
    schedule.cluster.archive_ms = sometimes(rng, probability, 100..=600);
}

pub(super) fn dice(schedule: &Schedule) -> Dice {
    let rng = &mut stream(schedule.seed, "focus");
    Dice {
        rng: stream(schedule.seed, "kinds of faults"),
        nodes: schedule.nodes,
        // The first machine leads at the start.
        focus: if rng.random() { 1 } else { rng.random_range(1..=schedule.nodes) },
        services: schedule.cluster.services.clone().unwrap_or(Program::ALL.into()),
        has_copies: false,
        is_aimed: false,
    }
}

/// Draws the beginning and the duration of a fault. Most heal while others can still begin.
fn times(rng: &mut SmallRng, family: &Family, duration_ms: u64, is_long: bool) -> (u64, u64) {
    let for_ms = match family.name {
        _ if family.least_ms == 0 => 1,
        // A cluster that stands still meets no further fault, and clients must meet a restored one.
        name if is_long && name != "crash_all" && name != "restore" => rng.random_range(LONG_MS),
        _ => magnitude(rng, family.least_ms..=SHORT_MS_MAX),
    };
    let latest_ms = if family.name == "restore" { 0 } else { duration_ms.saturating_sub(for_ms) };
    let at_ms = rng.random_range(QUIET_MS..latest_ms.max(duration_ms / 3));
    (at_ms, for_ms.min(duration_ms - at_ms))
}

fn families(rng: &mut SmallRng, world: WorldKind) -> Vec<&'static Family> {
    loop {
        let is_drawn = |family: &&Family| rng.random_ratio(family.percent_in(world), 100);
        let families: Vec<&Family> = FAMILIES.iter().filter(is_drawn).collect();
        if !families.is_empty() {
            return families;
        }
    }
}

/// Draws the few failpoints and steps at which the aimed faults of a run begin.
fn steps(rng: &mut SmallRng, world: WorldKind, has_copies: bool) -> Vec<&'static str> {
    let (of_nodes, of_money) = STEPS.split_at(NODE_STEPS);
    let draw = |_| match rng.random_range(0..6) {
        0..4 if matches!(world, WorldKind::Money | WorldKind::Feature) => of_money[rng.random_range(0..of_money.len())],
        0 if world == WorldKind::Shop => of_money[rng.random_range(0..of_money.len())],
        1 if has_copies => "copy_starts",
        2 if has_copies => Point::AfterMembershipApply.name(),
        3 => [Point::BeforeSnapshotInstall, Point::SnapshotCopied, Point::AfterVoteSave][rng.random_range(0..3)].name(),
        1 | 2 => of_nodes[rng.random_range(0..of_nodes.len())],
        _ => Point::ALL[rng.random_range(0..Point::ALL.len())].name(),
    };
    (0..4).map(draw).collect()
}

/// Restores a backup that is old enough to lack whole payments.
fn add_old_backup(schedule: &mut Schedule) {
    let rng = &mut stream(schedule.seed, "old backup");
    let at_ms = rng.random_range(QUIET_MS..schedule.duration_ms / 3);
    push(schedule, at_ms, rng.random_range(LONG_MS), FaultKind::Restore { new_key: rng.random() });
}

/// Lets the operator replace the key of the payments service.
pub(super) fn add_new_keys(schedule: &mut Schedule, count: u32) {
    let rng = &mut stream(schedule.seed, "new keys");
    for _ in 0..count {
        let at_ms = rng.random_range(QUIET_MS..schedule.duration_ms);
        let for_ms = rng.random_range(1..=schedule.duration_ms - at_ms);
        push(schedule, at_ms, for_ms, FaultKind::NewPaymentsKey {});
    }
}

/// Lets some clusters grow from one machine, and upgrades others.
fn add_course(rng: &mut SmallRng, schedule: &mut Schedule) {
    let (half_ms, work) = (schedule.duration_ms / 2, &schedule.workload);
    let course = rng.random_range(0..100);
    let is_last_release = course >= 70 && work.shows.is_some() && work.box_office.is_none();
    if is_last_release {
        schedule.cluster.version = Some(SERVED_MIN);
    }
    if is_last_release || course >= 90 {
        add_upgrade(rng, schedule);
    } else if course < 8 && schedule.nodes >= LOSING_NODES_MIN {
        schedule.founders = 1;
        for node in 2..=schedule.nodes {
            push(schedule, rng.random_range(QUIET_MS..half_ms), 1, FaultKind::Arrive { node });
            if node > LOSING_NODES_MIN {
                push(schedule, rng.random_range(half_ms..2 * half_ms - 1), 1, FaultKind::Depart { node });
            }
        }
    }
}

/// Upgrades all machines, and raises the version.
pub(super) fn add_upgrade(rng: &mut SmallRng, schedule: &mut Schedule) {
    let half_ms = schedule.duration_ms / 2;
    for node in (1..=schedule.nodes).map(Target::Node) {
        push(schedule, rng.random_range(QUIET_MS..half_ms / 2), 50, FaultKind::Upgrade { node });
    }
    push(schedule, QUIET_MS, half_ms + half_ms / 2, FaultKind::Raise {});
}

/// Adds a fault that begins at the first such step after `at_ms`.
pub(super) fn aim(schedule: &mut Schedule, (at_ms, lasts_ms): (u64, u64), step: &str, what: FaultKind) {
    let aimed = FaultKind::Aimed { point: step.into(), what: Box::new(what), lasts_ms: Some(lasts_ms) };
    push(schedule, at_ms, schedule.duration_ms, aimed);
}
