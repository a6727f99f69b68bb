//! Seeds in which machines die at steps of storage.
//!
//! Most steps never happen in a short run, so a fault that waits for one would wait in vain. Each episode of these seeds
//! causes some steps, and kills the machines that reach them.

use holdfast_raft::failpoint::Point;
use rand::RngExt;
use rand::rngs::SmallRng;
use rand::seq::{IndexedRandom, SliceRandom};

use super::faults::{QUIET_MS, aim};
use super::{cluster, push};
use crate::random::stream;
use crate::schedule::{Corruption, FaultKind, Part, Schedule, Target};

/// The time from the beginning of one episode to that of the next, in milliseconds.
const EPISODE_MS: u64 = 2_200;
/// The time for which a node is away, so that it falls behind or is deposed, in milliseconds.
const AWAY_MS: u64 = 1_300;

/// The steps that every run of these seeds has.
const REGULAR: &[Point] = &[
    Point::BeforeLogWrite,
    Point::BeforeSync,
    Point::AfterSync,
    Point::BeforeApply,
    Point::AfterApply,
    Point::BeforeFlush,
    Point::AfterFlush,
    Point::SnapshotWritten,
    Point::BeforeSnapshotRename,
    Point::AfterSnapshotRename,
    Point::BeforePurge,
    Point::AfterPurge,
];

/// The steps that need a leader who lasts for a second. A fault waits for them as long as it takes.
const SLOW: &[Point] = &[Point::BeforeOutboxAcknowledgement, Point::AfterOutboxAcknowledgement];

/// The other steps, each with the faults that cause it.
struct Episode {
    points: &'static [Point],
    cause: fn(&mut SmallRng, &mut Schedule, u64),
}

/// It can only be the first episode of a run, because it has to know the leader.
const DEPOSITION: Episode = Episode { points: &[Point::BeforeTruncate, Point::AfterTruncate], cause: depose_leader };

const EPISODES: &[Episode] = &[
    Episode {
        points: &[
            Point::BeforeVoteSave,
            Point::AfterVoteSave,
            Point::BeforeSnapshotInstall,
            Point::SnapshotCopied,
            Point::AfterSnapshotInstall,
        ],
        cause: leave_behind,
    },
    Episode { points: &[Point::BeforeMembershipApply, Point::AfterMembershipApply], cause: change_members },
    Episode { points: &[Point::SnapshotGivenUp, Point::StateGivenUp], cause: corrupt },
    Episode { points: &[], cause: restore },
];

pub(super) fn add(schedule: &mut Schedule) {
    let rng = &mut stream(schedule.seed, "storage");
    cluster::make_fast(&mut schedule.cluster);
    schedule.cluster.snapshot_entries = rng.random_range(6..=16);
    schedule.cluster.log_entries_kept = rng.random_range(0..=4);
    schedule.cluster.knobs.0.insert("purge_batch_entries".into(), rng.random_range(1..=4));
    // Whichever strikes first costs the other its leader.
    for (point, at_ms) in SLOW.sample(rng, 2).zip([QUIET_MS, EPISODE_MS]).collect::<Vec<_>>() {
        strike(rng, schedule, *point, at_ms);
    }
    let mut episodes: Vec<&Episode> = EPISODES.iter().collect();
    episodes.shuffle(rng);
    let first = rng.random_ratio(9, 10).then_some(&DEPOSITION);
    let times = (QUIET_MS..schedule.duration_ms - AWAY_MS).step_by(EPISODE_MS as usize);
    for (episode, at_ms) in first.into_iter().chain(episodes.into_iter().cycle()).zip(times) {
        let at_ms = at_ms + rng.random_range(0..QUIET_MS);
        (episode.cause)(rng, schedule, at_ms);
        for point in episode.points {
            strike(rng, schedule, *point, at_ms);
        }
        for point in REGULAR.sample(rng, 3).collect::<Vec<_>>() {
            strike(rng, schedule, *point, at_ms + AWAY_MS);
        }
    }
}

/// Kills the first machine that reaches the point. Sometimes all lose their power just after it.
fn strike(rng: &mut SmallRng, schedule: &mut Schedule, point: Point, at_ms: u64) {
    if rng.random_ratio(1, 8) {
        return aim(schedule, (at_ms, QUIET_MS), point.name(), FaultKind::CrashAll { power: true });
    }
    let what = FaultKind::CrashAt { node: Target::Any, point, nth: 1, power: rng.random_ratio(3, 4) };
    push(schedule, at_ms, schedule.duration_ms, what);
}

/// The leader stores entries that nobody else gets. The others elect a new one, and it has to truncate them.
fn depose_leader(rng: &mut SmallRng, schedule: &mut Schedule, at_ms: u64) {
    // With a shorter log, it would get a snapshot in place of the new entries.
    schedule.cluster.log_entries_kept = rng.random_range(20..=30);
    let for_ms = rng.random_range(AWAY_MS * 2 / 3..AWAY_MS);
    push(schedule, at_ms, for_ms, FaultKind::Split { nodes: vec![1] });
}

/// The others elect a new leader, which sends the former one a snapshot.
fn leave_behind(rng: &mut SmallRng, schedule: &mut Schedule, at_ms: u64) {
    match rng.random() {
        true => push(schedule, at_ms, AWAY_MS, FaultKind::Crash { node: Target::Leader, power: rng.random() }),
        false => push(schedule, at_ms, QUIET_MS, FaultKind::Wipe { node: Target::Leader, keeps_identity: false }),
    }
}

fn change_members(rng: &mut SmallRng, schedule: &mut Schedule, at_ms: u64) {
    let node = Target::Node(rng.random_range(1..=schedule.nodes));
    let changes = [FaultKind::Demote { node }, FaultKind::Move { node }, FaultKind::Leave { node, returns: false }];
    push(schedule, at_ms, AWAY_MS / 2, changes.choose(rng).expect("there are some").clone());
}

/// One node gets a corrupt state, the next one a corrupt snapshot, and a third one both, or any part.
fn corrupt(rng: &mut SmallRng, schedule: &mut Schedule, at_ms: u64) {
    let first = rng.random_range(0..schedule.nodes);
    let [one, other, third] = [0, 1, 2].map(|after| Target::Node((first + after) % schedule.nodes + 1));
    let part = if rng.random_ratio(1, 4) { Part::State } else { Part::Pointer };
    push(schedule, at_ms + AWAY_MS / 3, QUIET_MS, FaultKind::Damage { node: one, part, harm: Corruption::Flip });
    let harm = *Corruption::ALL.choose(rng).expect("there are some");
    push(schedule, at_ms + AWAY_MS * 2 / 3, QUIET_MS, FaultKind::Damage { node: other, part: Part::Manifest, harm });
    let any = FaultKind::Damage { node: third, part: *Part::ALL.choose(rng).expect("there are some"), harm };
    push(schedule, at_ms + AWAY_MS, QUIET_MS, if rng.random() { FaultKind::BadBlock { node: third } } else { any });
}

/// A backup is restored twice, or the archive after a fault of its own or of the leader that writes it.
fn restore(rng: &mut SmallRng, schedule: &mut Schedule, at_ms: u64) {
    let end_ms = at_ms + AWAY_MS;
    let before = match rng.random_range(0..3) {
        0 => {
            push(schedule, at_ms, QUIET_MS, FaultKind::Restore { new_key: false });
            return push(schedule, at_ms + EPISODE_MS, 1, FaultKind::RestoreAgain {});
        }
        1 => (end_ms - 1, 1, FaultKind::StoreLosesSegment { corrupt: rng.random() }),
        _ => (at_ms + AWAY_MS / 2, AWAY_MS / 2, FaultKind::LossAbove { bytes: 100, permille: 1_000 }),
    };
    schedule.cluster.archive_ms = rng.random_range(100..=200);
    push(schedule, before.0, before.1, before.2);
    push(schedule, end_ms - 1, 1, FaultKind::RestoreArchive {});
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_point_is_regular_or_has_an_episode() {
        let mut points: Vec<Point> =
            EPISODES.iter().chain([&DEPOSITION]).flat_map(|it| it.points).chain(REGULAR).chain(SLOW).copied().collect();
        points.sort();
        assert_eq!(points, Point::ALL);
    }
}
