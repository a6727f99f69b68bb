//! The simulator's own tests, which are whole runs. They are one binary, because each binary links the whole cluster.

#![cfg(madsim)]

mod command;
mod long;
mod manual;
mod planted;
mod reliability;
mod scenarios;
mod smoke;
mod swarm;

use holdfast_sim::schedule::Schedule;
use holdfast_sim::schedule::from_seed::{Size, from_seed};

/// Returns the schedule of a seed, without shows.
fn plain(seed: u64, size: Size) -> Schedule {
    let mut schedule = from_seed(seed, size);
    (schedule.workload.shows, schedule.cluster.version) = (None, None);
    schedule
}
