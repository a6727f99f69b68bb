//! Five seeds of the whole cluster under faults, each run twice. All promises hold, and both runs are the same.

use std::collections::BTreeSet;

use holdfast_sim::finding::Class;
use holdfast_sim::report::Report;
use holdfast_sim::run::run;
use holdfast_sim::schedule::{FaultKind, Schedule, ScheduledFault, Target};

const SEEDS: u64 = 5;

/// Returns an ordinary run with one partition, and one crash with a power loss.
fn partition_and_crash(seed: u64) -> Schedule {
    let faults = vec![
        ScheduledFault { id: 1, at_ms: 2_000, for_ms: 2_500, what: FaultKind::Isolate { node: Target::Leader } },
        ScheduledFault {
            id: 2,
            at_ms: 6_000,
            for_ms: 1_500,
            what: FaultKind::Crash { node: Target::Leader, power: true },
        },
    ];
    Schedule { faults, ..Schedule::plain(seed, 12_000) }
}

fn passed(schedule: &Schedule) -> Report {
    let report = run(schedule, false);
    assert_eq!(report.class, Class::Passed, "seed {}: {:#?}", schedule.seed, report.findings);
    report
}

/// Runs a seed twice, and returns the hash of its trace.
fn repeated(seed: u64) -> impl Ord {
    let schedule = partition_and_crash(seed);
    let (one, other) = (passed(&schedule), passed(&schedule));
    assert_eq!(one.trace.hash, other.trace.hash, "seed {seed}: the same schedule gave two different runs");
    assert_eq!(one.calls, other.calls);
    assert!(one.purchases > 0, "seed {seed}: nobody bought anything");
    assert!(one.leaders > 1, "seed {seed}: the faults never moved leadership");
    one.trace.hash
}

#[test]
fn one_run_repeats() {
    repeated(0);
}

#[test]
fn runs_with_a_partition_and_a_power_loss_repeat() {
    let hashes: BTreeSet<_> = (0..SEEDS).map(repeated).collect();
    assert_eq!(hashes.len() as u64, SEEDS, "two seeds gave the same run");
}
