//! Planted bugs must not pass, such as disks that lie about their syncs when the power fails.

use holdfast_ledger::planted::{Bug, at_work, plant};
use holdfast_sim::finding::{Class, Finding};
use holdfast_sim::run::run;
use holdfast_sim::schedule::from_seed::{Size, WorldKind};
use holdfast_sim::schedule::planted::{TRAPS, with_bug};
use holdfast_sim::schedule::{FaultKind, Planted, Pressing, Schedule, ScheduledFault, Target};

const SEEDS: u64 = 5;
/// The seeds within which a bug must show. Every change of the code changes all runs, so this is several times what the
/// bugs need. A search ends at the first seed that shows its bug.
const SEARCH_SEEDS: u64 = 30;

/// Returns whether one of the schedules has a finding that `is_wanted`.
fn is_found(mut schedules: impl Iterator<Item = Schedule>, is_wanted: impl Fn(&Finding) -> bool) -> bool {
    schedules.any(|schedule| run(&schedule, false).findings.iter().any(&is_wanted))
}

/// Returns a schedule in which all machines lose their power. With `lies`, their disks have only claimed to sync.
fn power_loss(seed: u64, lies: bool) -> Schedule {
    let mut faults =
        vec![ScheduledFault { id: 1, at_ms: 4_000, for_ms: 500, what: FaultKind::CrashAll { power: true } }];
    if lies {
        let lying = |node| FaultKind::LyingDisk { node: Target::Node(node) };
        faults.extend((1..=3).map(|node| ScheduledFault {
            id: 1 + node,
            at_ms: 1_000,
            for_ms: 6_000,
            what: lying(node),
        }));
    }
    Schedule { faults, ..Schedule::plain(seed, 8_000) }
}

#[test]
fn disks_that_lie_about_syncs_are_noticed() {
    let caught = (0..SEEDS).filter(|seed| run(&power_loss(*seed, true), false).class > Class::Liveness);
    assert_eq!(caught.count() as u64, SEEDS, "a lying disk must show in every seed");
}

#[test]
fn the_same_power_loss_is_survived_by_honest_disks() {
    for seed in 0..SEEDS {
        let report = run(&power_loss(seed, false), false);
        assert_eq!(report.class, Class::Passed, "seed {seed}: {:#?}", report.findings);
    }
}

/// Bugs that a few seeds reveal, each with the lowest class that its finding may have. An order with an old
/// grant may fail an assertion of the ledger before a check.
const QUICK: [(Bug, Class); 15] = [
    (Bug::VoteBeforeSync, Class::Safety),
    (Bug::AcknowledgeBeforeSync, Class::Crash),
    (Bug::ExpireByLocalClock, Class::Safety),
    (Bug::ReclaimEarly, Class::Safety),
    (Bug::ReleaseOnStaleTick, Class::Safety),
    (Bug::IgnoreKeys, Class::Safety),
    (Bug::PriceNotFrozen, Class::Safety),
    (Bug::AcceptStaleFence, Class::Crash),
    (Bug::ForgetVoid, Class::Safety),
    (Bug::CaptureBeforeComplete, Class::Safety),
    (Bug::FreshProviderKeys, Class::Safety),
    (Bug::RelayWithoutFence, Class::Safety),
    (Bug::SkipOutboxOnLeaderChange, Class::Safety),
    (Bug::PublishBeforeCommit, Class::Safety),
    (Bug::AckBeforeHandled, Class::Safety),
];

#[test]
fn planted_bugs_are_noticed_within_a_few_seeds() {
    let size = Size { world: Some(WorldKind::Shop), ..Size::default() };
    let is_missed = |(bug, class): &(Bug, Class)| {
        let schedules = (0..SEARCH_SEEDS).map(|seed| with_bug(*bug, seed, size));
        !is_found(schedules, |finding| finding.class >= *class)
    };
    assert_eq!(QUICK.into_iter().filter(is_missed).collect::<Vec<_>>(), [], "missed by {SEARCH_SEEDS} seeds");
}

#[test]
fn scenarios_reveal_their_planted_bugs() {
    let missed = TRAPS.iter().filter(|trap| {
        let schedules = (0..SEARCH_SEEDS).map(|seed| with_bug(trap.bug, seed, Size::default()));
        !is_found(schedules, |finding| finding.source() == trap.noticed_by)
    });
    assert_eq!(missed.map(|trap| trap.bug).collect::<Vec<_>>(), [], "missed by {SEARCH_SEEDS} seeds");
}

/// Asserts that `check` notices the bug under one of the first seeds of a schedule.
fn assert_noticed(bug: Bug, check: &str, schedule: &Schedule) {
    let schedules = (0..SEARCH_SEEDS).map(|seed| Schedule { seed, planted: Some(Planted(bug)), ..schedule.clone() });
    assert!(is_found(schedules, |finding| finding.check == Some(check)), "{bug} was not noticed by {check}");
}

#[test]
fn work_that_never_ends_is_noticed_after_healing() {
    let says = |bug, schedule: &Schedule, words: &str| {
        assert_eq!(run(schedule, false).findings, [], "without {bug}");
        let findings = run(&Schedule { planted: Some(Planted(bug)), ..schedule.clone() }, false).findings;
        assert!(findings.iter().any(|finding| finding.text.contains(words)), "{bug}: {findings:#?}");
    };
    let mut schedule = Schedule::plain(1, 2_000);
    (schedule.workload.cancelled_percent, schedule.workload.abandoned_percent) = (0, 100);
    (schedule.cluster.archive_ms, schedule.cluster.services) = (200, Some(Vec::new()));
    let upgrades = (1..=3).map(|node| FaultKind::Upgrade { node: Target::Node(node) });
    let at = |(what, id)| ScheduledFault { id, at_ms: 300 * u64::from(id), for_ms: 50, what };
    schedule.faults = [FaultKind::Raise {}].into_iter().chain(upgrades).zip(1..).map(at).collect();
    says(Bug::NeverTick, &schedule, "live orders");
    says(Bug::ArchiveNothing, &schedule, "the archive ends at");
    says(Bug::RefuseRaise, &schedule, "the raise is not done");
}

#[test]
fn late_money_that_is_kept_is_noticed_in_money_seeds() {
    let size = Size { world: Some(WorldKind::Money), ..Size::default() };
    let all = (0..).map(|seed| with_bug(Bug::KeepLateMoney, seed, size));
    let schedules = all.filter(|it| it.workload.at_once_percent > 0).take(SEARCH_SEEDS as usize);
    assert!(is_found(schedules, |finding| finding.text.contains("came too late, and its money was kept")));
}

#[test]
fn planted_bugs_after_a_sale_are_noticed() {
    let mut schedule = Schedule::plain(0, 4_000);
    (schedule.workload.after_sale_ms, schedule.workload.refund_requests_percent) = (100, 80);
    assert_noticed(Bug::AdmitTwice, "admissions", &schedule);
    assert_noticed(Bug::AskAgain, "refund requests", &schedule);
}

#[test]
fn planted_bugs_inside_the_nodes_are_noticed() {
    let under = |what, for_ms| Schedule {
        faults: vec![ScheduledFault { id: 1, at_ms: 300, for_ms, what }],
        ..Schedule::plain(0, 2_500)
    };
    let slow_disk = under(FaultKind::SlowDisk { node: Target::Follower, max_ms: 300 }, 1_500);
    assert_noticed(Bug::JoinRunningRound, "read indexes", &Schedule::plain(0, 2_000));
    assert_noticed(Bug::FlushBeforeSync, "durability", &slow_disk);
    // The deposed leader has to get a snapshot while it still waits for an entry without a key that the others have.
    let mut deposed = Schedule { duration_ms: 2_000, ..under(FaultKind::Isolate { node: Target::Leader }, 900) };
    let (work, cluster) = (&mut deposed.workload, &mut deposed.cluster);
    (work.buyers, work.think_ms, work.price_change_ms, work.keyless_percent) = (12, 20, 20, Some(100));
    (cluster.sync_us, cluster.snapshot_entries, cluster.log_entries_kept) = ((10_000, 20_000), 10, 0);
    assert_noticed(Bug::DiscardedIsNotDone, "proposals", &deposed);
}

#[test]
fn a_waiting_party_that_is_passed_over_is_noticed() {
    let mut schedule = Schedule::plain(0, 4_000);
    schedule.workload.buyers = 1;
    schedule.workload.pressing = Some(Pressing { parties: 4, pause_ms: 50, ..Pressing::default() });
    assert_noticed(Bug::PassOverParty, "waiting lists", &schedule);
}

#[test]
fn rows_above_the_clusters_version_are_noticed() {
    let upgrade = FaultKind::Upgrade { node: Target::Node(2) };
    let faults = vec![ScheduledFault { id: 1, at_ms: 1_500, for_ms: 200, what: upgrade }];
    let quiet = Schedule { faults, ..Schedule::plain(3, 6_000) };
    let report = run(&quiet, false);
    assert_eq!(report.class, Class::Passed, "{:#?}", report.findings);
    let report = run(&Schedule { planted: Some(Planted(Bug::EncodeByBuild)), ..quiet }, false);
    assert!(report.findings.iter().any(|found| found.text.contains("have different states")), "{:#?}", report.findings);
}

/// Returns a schedule in which buyers have many requests in flight each time the leader dies. They cancel every order,
/// so that there is always a ticket to order.
fn dying_leaders(seed: u64) -> Schedule {
    // A follower dies too, so that no leader is elected before the third node's requests give up.
    let crash = |number: u32| {
        [(0, Target::Leader), (1, Target::Follower)].map(|(second, node)| {
            let what = FaultKind::Crash { node, power: false };
            ScheduledFault { id: 2 * number + second, at_ms: 4_500 * u64::from(number) - 3_000, for_ms: 1_500, what }
        })
    };
    let mut schedule = Schedule::plain(seed, 22_000);
    schedule.faults = (1..=5).flat_map(crash).collect();
    schedule.workload.buyers = 12;
    schedule.workload.tickets = 100;
    schedule.workload.think_ms = 20;
    schedule.workload.cancelled_percent = 100;
    schedule.workload.abandoned_percent = 0;
    schedule.cluster.latency_us = (10_000, 20_000);
    schedule
}

#[test]
fn a_write_reported_as_not_done_is_noticed() {
    let is_noticed = |planted, seeds| {
        let schedules = (0..seeds).map(|seed| Schedule { planted, ..dying_leaders(seed) });
        is_found(schedules, |finding| matches!(finding.check, Some("503 codes" | "at most once")))
    };
    assert!(is_noticed(Some(Planted(Bug::AskAfterWrite)), SEARCH_SEEDS), "no write was reported as not done");
    assert!(!is_noticed(None, SEEDS), "without the bug, every answer is true");
}

#[test]
fn a_planted_bug_affects_only_its_own_run() {
    plant(Some(Bug::ForgetVote));
    let at_work = || Bug::ALL.iter().copied().filter(|bug| at_work(*bug)).collect::<Vec<_>>();
    assert_eq!(at_work(), [Bug::ForgetVote]);
    let elsewhere = std::thread::spawn(at_work);
    assert_eq!(elsewhere.join().expect("no panic"), []);
    plant(None);
    assert_eq!(at_work(), []);
}
