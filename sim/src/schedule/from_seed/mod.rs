//! Converts a seed to a schedule.
//!
//! A run with everything in it is always the same kind of run, and its parts hide each other's bugs. So a seed first has
//! a kind, then draws which features and faults it has at all, and then the distributions of their values (swarm
//! testing). Each part has its own random stream.
//!
//! Kinds and features follow each other in turn, so any few hundred consecutive seeds have all of them.

mod cluster;
mod faults;
mod features;
mod lasting;
mod leaders;
mod payments;
mod storage;
#[cfg(test)]
mod tests;
mod workload;

use rand::seq::IndexedRandom;

use super::{FaultKind, Program, Schedule, ScheduledFault, Target, VERSION};
use crate::random::{sometimes, stream};

/// What a seed runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub enum WorldKind {
    /// Nodes without services, under dense faults. Clients change, read and lock a few tickets.
    Cluster,
    /// One node and the payments service. A few orders are paid, refunded, resold and paid out.
    Money,
    /// All features and services, under fewer faults.
    Shop,
    /// One or two features in a short run, which starts near their conflict.
    Feature,
}

impl WorldKind {
    pub fn name(self) -> &'static str {
        ["cluster", "money", "shop", "feature"][self as usize]
    }
}

/// The kinds of seeds. The first seven are those of the world `cluster`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    Dense,
    /// Faults may combine so that the cluster never recovers.
    Reckless,
    /// Machines die at steps of [storage], which other faults bring about.
    Storage,
    /// The faults of a minority [last](lasting).
    Minority,
    /// One fault strikes a healthy cluster, whose response has to be prompt.
    Single,
    /// An operator hands leadership to a voter that has [troubles of its own](leaders).
    Successor,
    /// A copy of a node starts when that fails, and both may campaign.
    Twins,
    Money,
    Shop,
    Feature,
}

/// The kinds of consecutive seeds. Its length is a prime, so that each kind meets every remainder of other turns.
const TURNS: [Kind; 29] = {
    use Kind::*;
    [
        Reckless, Feature, Money, Storage, Feature, Dense, Feature, Single, Twins, Feature, Storage, Reckless, Feature,
        Money, Feature, Successor, Storage, Feature, Dense, Feature, Single, Reckless, Feature, Money, Feature,
        Storage, Minority, Feature, Shop,
    ]
};

impl Kind {
    fn world(self) -> WorldKind {
        match self {
            Kind::Money => WorldKind::Money,
            Kind::Shop => WorldKind::Shop,
            Kind::Feature => WorldKind::Feature,
            _ => WorldKind::Cluster,
        }
    }

    /// Returns the sizes of its clusters, each as often as it is drawn. Large ones cost more time.
    fn sizes(self) -> &'static [u32] {
        match self {
            Kind::Dense | Kind::Reckless => &[1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5],
            Kind::Storage | Kind::Minority => &[3, 3, 3, 3, 3, 3, 3, 3, 3, 5],
            Kind::Single | Kind::Successor | Kind::Twins => &[3],
            Kind::Money | Kind::Feature => &[1, 1, 1, 1, 1, 1, 1, 1, 1, 3],
            Kind::Shop => &[1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 6, 7],
        }
    }

    /// Returns the time in which its faults begin, in milliseconds.
    fn duration_ms(self) -> u64 {
        match self {
            Kind::Minority | Kind::Single | Kind::Successor | Kind::Twins => 3_000,
            Kind::Money | Kind::Feature => 6_000,
            Kind::Dense | Kind::Reckless => 7_000,
            Kind::Storage => 10_500,
            Kind::Shop => 10_000,
        }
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
        self.kind_of(seed).world()
    }

    fn kind_of(self, seed: u64) -> Kind {
        let from_own = TURNS.into_iter().cycle().skip((seed % TURNS.len() as u64) as usize);
        let mut kinds = from_own.filter(|kind| self.world.is_none_or(|world| kind.world() == world));
        kinds.next().expect("every world has a turn")
    }
}

/// Returns the schedule of a seed.
pub fn from_seed(seed: u64, size: Size) -> Schedule {
    let kind = size.kind_of(seed);
    let drawn_nodes = *kind.sizes().choose(&mut stream(seed, "size")).expect("there are some");
    let drawn_nodes = if kind == Kind::Feature { features::nodes(seed, drawn_nodes) } else { drawn_nodes };
    let nodes = if size.nodes == 0 { drawn_nodes } else { size.nodes };
    let mut schedule = Schedule {
        version: VERSION,
        story: String::new(),
        planted: None,
        seed,
        nodes,
        founders: 0,
        duration_ms: if size.duration_ms == 0 { kind.duration_ms() } else { size.duration_ms },
        safety_only: matches!(kind, Kind::Reckless | Kind::Twins),
        workload: workload::draw(seed, kind.world()),
        cluster: cluster::draw(seed, nodes, kind.world()),
        faults: Vec::new(),
    };
    schedule.cluster.services = match kind.world() {
        WorldKind::Cluster => Some(Vec::new()),
        WorldKind::Money if nodes > 1 => Some(vec![Program::Payments, Program::Notifications]),
        WorldKind::Money | WorldKind::Feature => Some(vec![Program::Payments]),
        WorldKind::Shop => None,
    };
    if kind.world() == WorldKind::Cluster && !schedule.safety_only {
        schedule.cluster.broker_drill = sometimes(&mut stream(seed, "has broker drill"), 0.3, 3..=5);
    }
    match kind {
        Kind::Dense | Kind::Reckless | Kind::Money | Kind::Shop => faults::add(&mut schedule, kind.world()),
        Kind::Storage => storage::add(&mut schedule),
        Kind::Minority => lasting::add_to_minority(&mut schedule),
        Kind::Single => lasting::add_single(&mut schedule),
        Kind::Successor => leaders::add_successor(&mut schedule),
        Kind::Twins => leaders::add_twins(&mut schedule),
        Kind::Feature => features::add(&mut schedule),
    }
    if kind.world() != WorldKind::Cluster && schedule.cluster.payments.is_default() {
        schedule.cluster.payments = payments::draw(&schedule);
    }
    if size.duration_ms > 0 {
        schedule.duration_ms = size.duration_ms;
        // These faults require an outcome by their end, so they cannot be shortened.
        let has_deadline = |what: &FaultKind| {
            matches!(
                what,
                FaultKind::SlowCatchUp { .. } | FaultKind::SlowFailover { .. } | FaultKind::StartTwice { .. }
            )
        };
        schedule.faults.retain(|it| !has_deadline(&it.what) || it.at_ms + it.for_ms <= size.duration_ms);
    }
    finish(schedule)
}

/// Numbers the faults. Those that do not fit the run are shortened or left out.
fn finish(mut schedule: Schedule) -> Schedule {
    let mut faults = std::mem::take(&mut schedule.faults);
    for fault in &mut faults {
        fault.for_ms = fault.for_ms.min(schedule.duration_ms.saturating_sub(fault.at_ms));
    }
    let has_peer =
        |what: &FaultKind| !matches!(what, FaultKind::Cut { peer: Target::Node(peer), .. } if *peer > schedule.nodes);
    faults.retain(|fault| {
        fault.for_ms > 0 && schedule.scope_problem(fault.what.action()).is_none() && has_peer(&fault.what)
    });
    faults.sort_by_key(|fault| fault.at_ms);
    faults.iter_mut().zip(1..).for_each(|(fault, id)| fault.id = id);
    schedule.faults = faults;
    schedule.check().expect("a seed expands to a valid schedule");
    schedule
}

fn push(schedule: &mut Schedule, at_ms: u64, for_ms: u64, what: FaultKind) {
    schedule.faults.push(ScheduledFault { id: 0, at_ms, for_ms, what });
}
