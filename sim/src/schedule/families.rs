//! The families of faults, from which seeds draw.

use holdfast_raft::failpoint::Point;
use rand::RngExt;
use rand::rngs::SmallRng;
use rand::seq::IndexedRandom;

use super::from_seed::WorldKind;
use super::{COPIES, Corruption, FaultKind, Part, Program, Target};
use crate::random::magnitude;

/// Faults of one sort. A seed has some families, and draws many faults from each.
pub struct Family {
    pub name: &'static str,
    pub kinds: &'static [&'static str],
    /// The percentages of the seeds that have this family: of `cluster`, of `money` and `feature`, and of `shop`.
    percent: [u32; 3],
    /// The shortest duration of a fault, in milliseconds. 0 if it happens at once.
    pub(super) least_ms: u64,
    pub(super) draw: fn(&mut Dice) -> FaultKind,
}

impl Family {
    pub(super) fn percent_in(&self, world: WorldKind) -> u32 {
        match world {
            WorldKind::Cluster => self.percent[0],
            WorldKind::Money | WorldKind::Feature => self.percent[1],
            WorldKind::Shop => self.percent[2],
        }
    }
}

const fn family(
    name: &'static str,
    kinds: &'static [&'static str],
    percent: [u32; 3],
    least_ms: u64,
    draw: fn(&mut Dice) -> FaultKind,
) -> Family {
    Family { name, kinds, percent, least_ms, draw }
}

/// All families.
pub const FAMILIES: &[Family] = &[
    family("crash", &["crash", "stop"], [30, 30, 50], 30, crash),
    family("crash_all", &["crash_all"], [45, 0, 12], 30, |it| FaultKind::CrashAll { power: it.coin() }),
    family("points", &["crash_at"], [15, 25, 25], 300, crash_at),
    family("pause", &["pause"], [65, 10, 25], 200, |it| FaultKind::Pause { node: it.target() }),
    family("partition", &["isolate", "split", "cut", "one_way"], [40, 10, 50], 300, partition),
    family("false_evidence", &["false_evidence"], [5, 0, 12], 200, false_evidence),
    family("messages", &["disconnects", "loss", "loss_above", "duplicates", "delays"], [12, 0, 40], 300, messages),
    family(
        "lines",
        &["damaged", "half_open", "slow_peer", "bandwidth", "swizzle", "wrong_peer"],
        [8, 0, 25],
        300,
        lines,
    ),
    family("large_frames", &["large_frames_lost"], [3, 0, 0], 500, large_frames),
    family("client_loss", &["client_loss"], [3, 20, 40], 300, |it| FaultKind::ClientLoss { permille: it.of(10..=400) }),
    family("overload", &["overload"], [1, 0, 5], 100, |it| FaultKind::Overload { callers: it.of(5..=40) }),
    family("clock_jump", &["clock_jump"], [15, 0, 25], 0, clock_jump),
    family("clock_drift", &["clock_drift"], [3, 0, 20], 500, clock_drift),
    family("slow_disk", &["slow_disk"], [20, 10, 25], 500, slow_disk),
    family("slow_apply", &["slow_apply"], [12, 0, 10], 500, slow_apply),
    family("hung_disk", &["hung_disk"], [8, 0, 10], 200, |it| FaultKind::HungDisk { node: it.target() }),
    family("broken_disk", &["failed_sync", "full_disk"], [5, 0, 15], 200, broken_disk),
    family("losses", &["damage", "bad_block", "wipe"], [10, 0, 20], 100, losses),
    family("transfer", &["transfer"], [65, 0, 30], 0, transfer),
    family("prefer", &["prefer"], [5, 0, 10], 1_000, |it| FaultKind::Prefer { node: Target::Node(it.machine()) }),
    family("members", &["leave", "demote"], [10, 0, 20], 300, members),
    family("copy", &["copy"], [10, 0, 5], 1_000, |it| FaultKind::Copy { node: it.member(), apart: it.coin() }),
    family("move", &["move"], [12, 0, 10], 30, |it| FaultKind::Move { node: it.member() }),
    family("upgrade", &["upgrade", "downgrade"], [3, 0, 20], 50, upgrade),
    family("restore", &["restore", "restore_again", "restore_archive"], [10, 35, 20], 100, restore),
    family("store", &["store_away", "store_faults", "store_loses_segment"], [8, 0, 15], 200, store),
    family(
        "broker",
        &["broker_away", "broker_wiped", "broker_restored", "broker_loses_beginning", "broker_loses_end"],
        [8, 15, 35],
        100,
        broker,
    ),
    family("broker_faults", &["broker_faults"], [8, 25, 35], 300, broker_faults),
    family("bank", &["bank_outage", "slow_bank"], [0, 45, 50], 100, bank),
    family("service", &["crash_service"], [0, 70, 40], 30, crash_service),
    family("service_faults", &["service_faults"], [0, 60, 20], 500, service_faults),
];

/// The random numbers of a seed's faults, and what they may strike.
pub(super) struct Dice {
    pub rng: SmallRng,
    pub nodes: u32,
    /// The machine that most faults strike, so that they meet each other.
    pub focus: u32,
    pub services: Vec<Program>,
    pub has_copies: bool,
    /// Whether the next fault begins at a step.
    pub is_aimed: bool,
}

impl Dice {
    fn coin(&mut self) -> bool {
        self.rng.random()
    }

    fn of(&mut self, range: std::ops::RangeInclusive<u32>) -> u32 {
        self.rng.random_range(range)
    }

    fn any<T: Copy>(&mut self, all: &[T]) -> T {
        *all.choose(&mut self.rng).expect("there are some")
    }

    fn machine(&mut self) -> u32 {
        if self.coin() { self.focus } else { self.of(1..=self.nodes) }
    }

    /// Draws a machine, and another one if there are two.
    fn pair(&mut self) -> (u32, u32) {
        let one = self.machine();
        let other = (one + self.of(0..=self.nodes.saturating_sub(2))) % self.nodes + 1;
        if self.coin() { (one, other) } else { (other, one) }
    }

    /// Draws a target that is no copy.
    fn member(&mut self) -> Target {
        match self.of(0..=5) {
            0 | 1 if self.is_aimed => Target::There,
            0 | 2 => Target::Leader,
            3 => Target::Node(self.of(1..=self.nodes)),
            _ => Target::Node(self.focus),
        }
    }

    fn target(&mut self) -> Target {
        if self.has_copies && self.of(0..=7) == 0 { Target::Copy } else { self.member() }
    }
}

fn crash(dice: &mut Dice) -> FaultKind {
    let node = dice.target();
    if dice.of(0..=3) == 0 { FaultKind::Stop { node } } else { FaultKind::Crash { node, power: dice.coin() } }
}

fn crash_at(dice: &mut Dice) -> FaultKind {
    let (point, nth) = (dice.any(Point::ALL), magnitude(&mut dice.rng, 1..=15));
    FaultKind::CrashAt { node: dice.target(), point, nth, power: dice.coin() }
}

fn partition(dice: &mut Dice) -> FaultKind {
    let (from, to) = dice.pair();
    match dice.of(0..=7) {
        _ if from == to => FaultKind::Isolate { node: Target::Node(from) },
        0..3 => FaultKind::Isolate { node: dice.target() },
        // Clients still reach both sides, because only this reveals a leader that does not know that it was deposed.
        3 | 4 => FaultKind::Split { nodes: if dice.nodes > 3 { vec![from, to] } else { vec![dice.machine()] } },
        5 | 6 => FaultKind::Cut { node: dice.target(), peer: Target::Node(to) },
        _ => FaultKind::OneWay { from, to },
    }
}

fn false_evidence(dice: &mut Dice) -> FaultKind {
    FaultKind::FalseEvidence { node: Target::Node(dice.machine()), refused: dice.coin() }
}

fn messages(dice: &mut Dice) -> FaultKind {
    let (permille, rng) = (dice.of(1..=100), &mut dice.rng);
    match rng.random_range(0..5) {
        0 => FaultKind::Disconnects { permille: permille / 2 + 1 },
        1 => FaultKind::Loss { permille },
        2 => FaultKind::Duplicates { permille: permille * 3 },
        3 => FaultKind::Delays { permille: permille * 3, max_ms: rng.random_range(5..800) },
        _ => FaultKind::LossAbove { bytes: magnitude(rng, 100..=4_000), permille: magnitude(rng, 50..=1_000) },
    }
}

fn lines(dice: &mut Dice) -> FaultKind {
    let (node, (at, reaches)) = (dice.target(), dice.pair());
    match dice.of(0..=5) {
        0 => FaultKind::Damaged { permille: dice.of(1..=50) },
        1 => FaultKind::HalfOpen { node },
        2 => FaultKind::SlowPeer { node, max_ms: dice.of(1..=100).into() },
        3 => FaultKind::Bandwidth { bytes_per_s: dice.of(20_000..=2_000_000).into() },
        4 if at != reaches => FaultKind::WrongPeer { at, reaches },
        _ => FaultKind::Swizzle { every_ms: dice.of(20..=300).into() },
    }
}

fn large_frames(dice: &mut Dice) -> FaultKind {
    FaultKind::LargeFramesLost { node: dice.member(), bytes_max: dice.of(1_000..=4_000).into() }
}

fn clock_jump(dice: &mut Dice) -> FaultKind {
    let by_ms = i64::from(magnitude::<u32>(&mut dice.rng, 100..=3_600_000)) * dice.any(&[-1, 1]);
    let node = if dice.of(0..=4) == 0 { dice.target() } else { Target::Node(dice.focus) };
    FaultKind::ClockJump { node, by_ms }
}

fn clock_drift(dice: &mut Dice) -> FaultKind {
    FaultKind::ClockDrift { node: dice.target(), ppm: dice.rng.random_range(-200_000..200_000) }
}

fn slow_disk(dice: &mut Dice) -> FaultKind {
    FaultKind::SlowDisk { node: dice.target(), max_ms: magnitude(&mut dice.rng, 10..=1_000) }
}

fn slow_apply(dice: &mut Dice) -> FaultKind {
    FaultKind::SlowApply { node: dice.target(), entry_ms: magnitude(&mut dice.rng, 30..=1_000) }
}

fn broken_disk(dice: &mut Dice) -> FaultKind {
    let node = dice.target();
    if dice.coin() { FaultKind::FailedSync { node } } else { FaultKind::FullDisk { node } }
}

fn losses(dice: &mut Dice) -> FaultKind {
    let node = dice.member();
    match dice.of(0..=4) {
        0 => FaultKind::Wipe { node, keeps_identity: dice.coin() },
        1 => FaultKind::BadBlock { node },
        _ => FaultKind::Damage { node, part: dice.any(&Part::ALL), harm: dice.any(&Corruption::ALL) },
    }
}

fn transfer(dice: &mut Dice) -> FaultKind {
    FaultKind::Transfer {
        node: if dice.has_copies && dice.coin() { Target::Copy } else { Target::Node(dice.machine()) },
    }
}

fn members(dice: &mut Dice) -> FaultKind {
    let node = dice.member();
    if dice.coin() { FaultKind::Leave { node, returns: dice.coin() } } else { FaultKind::Demote { node } }
}

fn upgrade(dice: &mut Dice) -> FaultKind {
    let node = Target::Node(dice.machine());
    if dice.of(0..=2) == 0 { FaultKind::Downgrade { node } } else { FaultKind::Upgrade { node } }
}

fn restore(dice: &mut Dice) -> FaultKind {
    match dice.of(0..=6) {
        0 => FaultKind::RestoreAgain {},
        1..4 => FaultKind::RestoreArchive {},
        _ => FaultKind::Restore { new_key: dice.coin() },
    }
}

fn store(dice: &mut Dice) -> FaultKind {
    match dice.of(0..=2) {
        0 => FaultKind::StoreAway {},
        1 => FaultKind::StoreFaults { permille: dice.of(20..=300) },
        _ => FaultKind::StoreLosesSegment { corrupt: dice.coin() },
    }
}

fn broker(dice: &mut Dice) -> FaultKind {
    match dice.of(0..=5) {
        0 | 1 => FaultKind::BrokerAway {},
        2 => FaultKind::BrokerWiped {},
        3 => FaultKind::BrokerRestored {},
        4 => FaultKind::BrokerLosesBeginning {},
        _ => FaultKind::BrokerLosesEnd { messages: dice.of(1..=100).into() },
    }
}

fn broker_faults(dice: &mut Dice) -> FaultKind {
    FaultKind::BrokerFaults { permille: dice.of(1..=150) }
}

fn bank(dice: &mut Dice) -> FaultKind {
    if dice.coin() { FaultKind::SlowBank { by_ms: dice.of(1_000..=8_000).into() } } else { FaultKind::BankOutage {} }
}

fn crash_service(dice: &mut Dice) -> FaultKind {
    FaultKind::CrashService { service: dice.any(&dice.services.clone()), copy: dice.of(1..=COPIES) }
}

fn service_faults(dice: &mut Dice) -> FaultKind {
    FaultKind::ServiceFaults { permille: dice.of(20..=400) }
}
