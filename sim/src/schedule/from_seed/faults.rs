//! Draws the faults of a run.
//!
//! Each family of faults has its own random stream and its own time line. So faults of different families can overlap,
//! and those of one family cannot. The first second is quiet. Faults may last until the run is healed.

use holdfast_raft::failpoint::Point;
use rand::RngExt;
use rand::rngs::SmallRng;
use rand::seq::IndexedRandom;

use crate::random::{magnitude, stream};
use crate::schedule::families::{FAMILIES, Family};
use crate::schedule::{FOUNDING_VERSION_MIN, FaultKind, LOSING_NODES_MIN, Schedule, ScheduledFault, Target};

const QUIET_MS: u64 = 1_000;
/// One of this many seeds has a lasting fault. Their kinds take turns, so that a small swarm has each of them.
const LASTING_EVERY: u64 = 4;

/// The course of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Plot {
    /// Any faults.
    Mixed,
    /// The same, while one machine begins alone and the others come later.
    Growth,
    /// The same, while the cluster is upgraded to the version with shows.
    Migration,
    /// One fault of the cluster lasts for most of the run. Faults that heal soon would also heal a cluster that is stuck.
    Lasting,
    /// All machines are lost and restored.
    Disaster,
}

pub(super) fn add(schedule: &mut Schedule) {
    let rng = &mut stream(schedule.seed, "plot");
    let has_spare = schedule.nodes >= LOSING_NODES_MIN;
    let plot = match rng.random_range(0..100) {
        _ if has_spare && schedule.seed % LASTING_EVERY == LASTING_EVERY - 1 => Plot::Lasting,
        0..13 if has_spare => Plot::Growth,
        13..35 if schedule.workload.shows.is_some() && schedule.workload.box_office.is_none() => Plot::Migration,
        35..56 => Plot::Disaster,
        _ => Plot::Mixed,
    };
    // A run has few families or many. The fewer it has, the more often they strike.
    let (share, haste) = *[(0.15, 3), (0.4, 2), (0.7, 1), (1.0, 1)].choose(rng).expect("there are some");
    for family in FAMILIES {
        add_family(schedule, family, share, haste);
    }
    // A node that is alone has no other clock to compare with when it restarts.
    let is_ever_alone = !has_spare || matches!(plot, Plot::Growth | Plot::Disaster);
    schedule.faults.retain(|fault| match fault.what {
        FaultKind::ClockJump { .. } if is_ever_alone => false,
        FaultKind::Upgrade { .. } | FaultKind::Raise {} if plot == Plot::Migration => false,
        ref what if what.loses_a_node() && (!has_spare || plot == Plot::Disaster) => false,
        ref what => plot != Plot::Lasting || !what.disturbs_the_cluster(),
    });
    match plot {
        Plot::Mixed => {}
        Plot::Growth => grow(rng, schedule),
        Plot::Migration => migrate(schedule),
        Plot::Lasting => add_lasting(rng, schedule),
        Plot::Disaster => add_disasters(rng, schedule),
    }
    if plot != Plot::Lasting && rng.random_bool(0.6) {
        aim(&mut stream(schedule.seed, "aimed"), schedule);
    }
}

/// Adds a fault, and returns whether it ends in time.
fn push(schedule: &mut Schedule, at_ms: u64, for_ms: u64, what: FaultKind) -> bool {
    let fits = at_ms + for_ms <= schedule.duration_ms;
    schedule.faults.extend(fits.then_some(ScheduledFault { id: 0, at_ms, for_ms, what }));
    fits
}

/// Adds a family's faults with `share` of its probability, and with its pauses divided by `haste`.
fn add_family(schedule: &mut Schedule, family: &Family, share: f64, haste: u64) {
    let rng = &mut stream(schedule.seed, family.name);
    if !rng.random_bool(share * f64::from(family.percent) / 100.0) {
        return;
    }
    let mut at_ms = QUIET_MS;
    loop {
        at_ms += rng.random_range(family.pause_ms.0..family.pause_ms.1) / haste;
        let for_ms = rng.random_range(family.lasts_ms.0..family.lasts_ms.1);
        if !push(schedule, at_ms, for_ms, (family.draw)(rng, schedule.nodes)) {
            return;
        }
        at_ms += for_ms;
    }
}

/// Lets one machine begin alone. If many come later, some leave again.
fn grow(rng: &mut SmallRng, schedule: &mut Schedule) {
    schedule.founders = 1;
    let half_ms = schedule.duration_ms / 2;
    for node in 2..=schedule.nodes {
        push(schedule, rng.random_range(QUIET_MS / 2..half_ms), 1, FaultKind::Arrive { node });
        if node > LOSING_NODES_MIN {
            push(schedule, rng.random_range(half_ms..2 * half_ms - 1), 1, FaultKind::Depart { node });
        }
    }
}

/// Upgrades the nodes in the first quarter of the run, and raises the version as soon as possible.
fn migrate(schedule: &mut Schedule) {
    schedule.cluster.version = Some(FOUNDING_VERSION_MIN);
    // The checks of the provider's mishaps need the records of refunds that only version 7 keeps.
    schedule.workload.trading.iter_mut().for_each(|trading| trading.mishap_ms = 0);
    let quarter_ms = schedule.duration_ms / 4;
    let step_ms = quarter_ms / u64::from(schedule.nodes);
    for node in 1..=schedule.nodes {
        push(schedule, u64::from(node) * step_ms, step_ms.div_ceil(4), FaultKind::Upgrade { node: Target::Node(node) });
    }
    push(schedule, quarter_ms, 2 * quarter_ms, FaultKind::Raise {});
}

/// Adds a fault that leaves a majority at work, for the rest of the run.
fn add_lasting(rng: &mut SmallRng, schedule: &mut Schedule) {
    let (nodes, at_ms) = (schedule.nodes, rng.random_range(QUIET_MS..2 * QUIET_MS));
    let for_ms = schedule.duration_ms - at_ms;
    let node = if rng.random_bool(0.7) { Target::Leader } else { Target::Follower };
    // The first machine leads at the start.
    let other = rng.random_range(2..=nodes);
    let what = match schedule.seed / LASTING_EVERY % 15 {
        0 => FaultKind::Crash { node: Target::Leader, power: rng.random() },
        1 if rng.random() => FaultKind::Pause { node },
        1 => FaultKind::Isolate { node },
        2 => FaultKind::OneWay { from: 1, to: other },
        3 => FaultKind::OneWay { from: other, to: 1 },
        4 => FaultKind::HungDisk { node },
        5 => FaultKind::SlowFailover { sync_ms: rng.random_range(300..=450) },
        6 => FaultKind::LargeFramesLost { node: Target::Leader, bytes_max: rng.random_range(1_000..=4_000) },
        7 => FaultKind::SlowCatchUp { node: Target::Follower, bytes_per_s: magnitude(rng, 100_000..=300_000) },
        8 => FaultKind::StartTwice { node },
        turn @ (9 | 12) => FaultKind::CopyBehindPartition { node: Target::Follower, uncommitted: turn == 12 },
        10 => {
            // The leader can only send, or only receive.
            let sends = rng.random();
            for other in 2..=nodes {
                let (from, to) = if sends { (other, 1) } else { (1, other) };
                push(schedule, at_ms, for_ms, FaultKind::OneWay { from, to });
            }
            return;
        }
        11 => {
            // One follower after the other loses the leader.
            let step_ms = for_ms / u64::from(2 * nodes);
            for (step, node) in (0..).zip((2..=nodes).chain(2..=nodes)) {
                let what = FaultKind::FalseEvidence { node: Target::Node(node), refused: rng.random() };
                push(schedule, at_ms + step * step_ms, step_ms * 2 / 3, what);
            }
            return;
        }
        13 => {
            // The node has a snapshot, and a complete log with which it can replace it.
            (schedule.cluster.snapshot_entries, schedule.cluster.log_entries_kept) = (20, 100_000);
            FaultKind::BadBlock { node }
        }
        _ => FaultKind::Split { nodes: (1..=nodes).filter(|node| (node + other) % nodes < (nodes - 1) / 2).collect() },
    };
    if matches!(what, FaultKind::SlowFailover { .. }) {
        // With one or two commands for each slow sync, the clients alone would overload the cluster.
        schedule.cluster.knobs.0.remove("entry_commands_max");
    }
    if matches!(what, FaultKind::SlowCatchUp { .. }) {
        // Its large entries would need thousands of round trips in tiny parts, also to the healthy followers.
        schedule.cluster.knobs.0.remove("append_bytes_max");
    }
    if matches!(what, FaultKind::SlowCatchUp { .. } | FaultKind::CopyBehindPartition { .. }) && rng.random_bool(0.75) {
        // The node that is behind gets entries, and no snapshot.
        (schedule.cluster.snapshot_entries, schedule.cluster.log_entries_kept) = (2_000, 500);
        schedule.cluster.knobs.0.remove("snapshot_bytes");
    }
    push(schedule, at_ms, for_ms, what);
}

/// Restores the cluster once or twice, from a backup or from its log archive.
fn add_disasters(rng: &mut SmallRng, schedule: &mut Schedule) {
    let third_ms = schedule.duration_ms / 3;
    let (at_ms, for_ms) = (rng.random_range(third_ms / 3..third_ms), rng.random_range(1..third_ms / 2));
    let (lost_ms, again_ms) = (at_ms + for_ms, rng.random_range(2 * third_ms..third_ms * 5 / 2));
    if rng.random() {
        push(schedule, at_ms, for_ms, FaultKind::Restore { new_key: rng.random_bool(0.4) });
        match rng.random_range(0..3) {
            0 => push(schedule, again_ms, 1, FaultKind::RestoreAgain {}),
            1 => push(schedule, again_ms, third_ms / 4, FaultKind::Restore { new_key: rng.random() }),
            _ => false,
        };
        return;
    }
    schedule.cluster.archive_ms = magnitude(rng, 100..=600);
    push(schedule, at_ms, for_ms, FaultKind::RestoreArchive {});
    if rng.random_bool(0.4) {
        push(schedule, again_ms, 1, FaultKind::RestoreArchive {});
    }
    let before_ms = rng.random_range(1..lost_ms / 2);
    match rng.random_range(0..5) {
        0 => push(schedule, lost_ms / 4, before_ms, FaultKind::StoreAway {}),
        1 => push(schedule, 0, again_ms, FaultKind::StoreFaults { permille: rng.random_range(20..300) }),
        2 | 3 => push(schedule, lost_ms - before_ms / 4, 1, FaultKind::StoreLosesSegment { corrupt: rng.random() }),
        _ => {
            // The leader has entries that it cannot commit.
            let what = FaultKind::Split { nodes: vec![1] };
            schedule.faults.retain(|fault| fault.what.name() != what.name());
            push(schedule, lost_ms - before_ms.min(400), 500, what)
        }
    };
}

/// Adds faults that wait for the consequences of other faults: an election, a change of members, or a snapshot.
fn aim(rng: &mut SmallRng, schedule: &mut Schedule) {
    let mut moments: Vec<(u64, &[Point])> = schedule.faults.iter().flat_map(consequences).collect();
    moments.sort_unstable();
    let mut free_ms = 0;
    for (at_ms, points) in moments {
        if at_ms < free_ms || rng.random() {
            continue;
        }
        let node = if rng.random_bool(0.7) { Target::There } else { Target::Leader };
        let what = match rng.random_range(0..8) {
            0..3 => FaultKind::Crash { node, power: rng.random() },
            3..5 => FaultKind::Isolate { node },
            5..7 => FaultKind::Pause { node },
            _ => FaultKind::CrashAll { power: true },
        };
        let (point, for_ms) = (*points.choose(rng).expect("a moment has points"), rng.random_range(500..3_000));
        push(schedule, at_ms, for_ms, FaultKind::Aimed { point, what: Box::new(what) });
        free_ms = at_ms + for_ms;
    }
}

/// Returns the times from which a fault is likely to lead a node to certain points.
fn consequences(fault: &ScheduledFault) -> Vec<(u64, &'static [Point])> {
    const ELECTION: &[Point] = &[Point::BeforeVoteSave, Point::AfterVoteSave];
    const MEMBERS: &[Point] = &[Point::BeforeMembershipApply, Point::AfterMembershipApply];
    const CATCHING_UP: &[Point] = &[
        Point::BeforeTruncate,
        Point::AfterTruncate,
        Point::BeforeSnapshotInstall,
        Point::SnapshotCopied,
        Point::AfterSnapshotInstall,
        Point::AfterSnapshotRename,
        Point::AfterPurge,
        Point::AfterFlush,
    ];
    let (begins_ms, ends_ms) = (fault.at_ms - fault.at_ms.min(1), fault.ends_ms());
    match fault.what {
        FaultKind::Crash { .. } | FaultKind::Pause { .. } | FaultKind::Isolate { .. } | FaultKind::Split { .. } => {
            vec![(begins_ms, ELECTION), (ends_ms, CATCHING_UP)]
        }
        FaultKind::Transfer { .. } => vec![(begins_ms, ELECTION)],
        FaultKind::CrashAll { .. } => vec![(ends_ms, ELECTION)],
        FaultKind::Leave { .. } | FaultKind::Depart { .. } => vec![(begins_ms, MEMBERS)],
        FaultKind::Arrive { .. } | FaultKind::Wipe { .. } => vec![(ends_ms, MEMBERS), (ends_ms, CATCHING_UP)],
        _ => Vec::new(),
    }
}
