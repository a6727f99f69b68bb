//! Converts a seed to a schedule.
//!
//! A run with everything in it is always the same kind of run, and its parts hide each other's bugs. So a seed first
//! draws its world, then which features and faults it has at all, and then the distributions of their values (swarm
//! testing). Each part has its own random stream.

mod cluster;
mod faults;
#[cfg(test)]
mod tests;
mod workload;

use rand::RngExt;
use rand::seq::IndexedRandom;

use super::{LOSING_NODES_MIN, Program, Schedule, VERSION};
use crate::random::stream;

/// What a seed runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub enum WorldKind {
    /// Nodes without services, under dense faults. Clients change, read and lock a few tickets.
    Cluster,
    /// One node and the payments service. A few orders are paid, refunded, resold and paid out.
    Money,
    /// All features and services, under fewer faults.
    Shop,
}

impl WorldKind {
    pub fn name(self) -> &'static str {
        ["cluster", "money", "shop"][self as usize]
    }
}

/// The size of a run. The seed draws whatever is 0 or `None`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Size {
    pub world: Option<WorldKind>,
    pub nodes: u32,
    pub duration_ms: u64,
}

impl Size {
    pub fn world_of(self, seed: u64) -> WorldKind {
        self.world.unwrap_or(match stream(seed, "world").random_range(0..10) {
            0 => WorldKind::Shop,
            1..4 => WorldKind::Money,
            _ => WorldKind::Cluster,
        })
    }
}

/// The sizes of clusters in each world, each as often as it is drawn. Large ones cost more time.
const NODES: [&[u32]; 3] = [
    &[1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5],
    &[1, 1, 1, 1, 1, 1, 1, 1, 1, 3],
    &[1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 6, 7],
];
/// The duration of a run in each world, and of one with lasting faults, in milliseconds.
const DURATIONS_MS: [u64; 3] = [7_000, 6_000, 14_000];
const LASTING_MS: u64 = 14_000;

/// Returns the schedule of a seed.
pub fn from_seed(seed: u64, size: Size) -> Schedule {
    let (world, rng) = (size.world_of(seed), &mut stream(seed, "size"));
    let drawn_nodes = *NODES[world as usize].choose(rng).expect("there are some");
    let nodes = if size.nodes == 0 { drawn_nodes } else { size.nodes };
    let safety_only = world == WorldKind::Cluster && rng.random();
    let lasting = world != WorldKind::Money && !safety_only && nodes >= LOSING_NODES_MIN && rng.random_ratio(1, 6);
    let duration_ms = DURATIONS_MS[world as usize].max(if lasting { LASTING_MS } else { 0 });
    let mut schedule = Schedule {
        version: VERSION,
        story: String::new(),
        planted: None,
        seed,
        nodes,
        founders: 0,
        duration_ms: if size.duration_ms == 0 { duration_ms } else { size.duration_ms },
        safety_only,
        workload: workload::draw(seed, world),
        cluster: cluster::draw(seed, nodes, world),
        faults: Vec::new(),
    };
    schedule.cluster.services = match world {
        WorldKind::Cluster => Some(Vec::new()),
        WorldKind::Money if nodes == 1 => Some(vec![Program::Payments]),
        WorldKind::Money => Some(vec![Program::Payments, Program::Notifications]),
        WorldKind::Shop => None,
    };
    faults::add(&mut schedule, world, lasting);
    schedule.faults.sort_by_key(|fault| fault.at_ms);
    schedule.faults.iter_mut().zip(1..).for_each(|(fault, id)| fault.id = id);
    schedule.check().expect("a seed expands to a valid schedule");
    schedule
}
