//! The sensitivity of the checks: every planted bug that a seed catches is tested again with one family of faults left
//! out.
//!
//! A seed without the family gives the same run, and is not run again.

use std::collections::BTreeMap;

use crate::finding::Class;
use crate::schedule::Schedule;
use crate::schedule::families::FAMILIES;
use crate::schedule::from_seed::Size;
use crate::schedule::planted::with_bug;
use holdfast_ledger::planted::Bug;

use super::{pool, run};

/// The bugs and seeds to compare.
pub struct Comparison {
    pub bugs: Vec<Bug>,
    /// Seeds of each bug.
    pub seeds: u64,
    pub jobs: u32,
    pub size: Size,
}

/// The result of one bug with one seed.
struct Compared {
    caught: bool,
    /// The families without which the bug was not caught.
    needed: Vec<&'static str>,
    runs: u64,
}

/// The number of seeds that caught a bug, and of those that missed it without a family.
#[derive(Default)]
struct Count {
    caught: u64,
    lost: BTreeMap<&'static str, u64>,
}

/// Runs the comparison, and prints for each bug how many seeds caught it, with all faults and without each family that
/// matters.
pub fn compare(comparison: &Comparison) {
    let seeds = || 0..comparison.seeds;
    let work: Vec<(Bug, u64)> = comparison.bugs.iter().flat_map(|bug| seeds().map(move |seed| (*bug, seed))).collect();
    let mut counts: BTreeMap<Bug, Count> = BTreeMap::new();
    let mut runs = 0;
    let look = |(bug, seed): &(Bug, u64)| one(comparison.size, *bug, *seed);
    pool::each(comparison.jobs, work, look, |(bug, seed), compared| {
        eprintln!("{bug}, seed {seed}: caught {}, not without {:?}", compared.caught, compared.needed);
        let count = counts.entry(bug).or_default();
        count.caught += u64::from(compared.caught);
        compared.needed.iter().for_each(|family| *count.lost.entry(family).or_default() += 1);
        runs += compared.runs;
    });
    println!("| planted bug | caught, of {} seeds | of these without one family of faults |", comparison.seeds);
    println!("|---|---|---|");
    for bug in &comparison.bugs {
        let Count { caught, lost } = &counts[bug];
        let mut fewer: Vec<(u64, &str)> = lost.iter().map(|(family, lost)| (caught - lost, *family)).collect();
        fewer.sort_unstable();
        let fewer: Vec<String> = fewer.iter().map(|(left, family)| format!("{family} {left}")).collect();
        let fewer = if fewer.is_empty() && *caught > 0 { "as many".into() } else { fewer.join(", ") };
        println!("| {bug} | {caught} | {fewer} |");
    }
    println!("\n{runs} runs.");
}

fn one(size: Size, bug: Bug, seed: u64) -> Compared {
    let schedule = with_bug(bug, seed, size);
    let caught = |schedule: &Schedule| run(schedule, false).class != Class::Passed;
    let mut compared = Compared { caught: caught(&schedule), needed: Vec::new(), runs: 1 };
    if compared.caught {
        for family in FAMILIES {
            let mut without = schedule.clone();
            without.faults.retain(|fault| !family.kinds.contains(&fault.what.action().name()));
            if without != schedule {
                compared.runs += 1;
                compared.needed.extend((!caught(&without)).then_some(family.name));
            }
        }
    }
    compared
}
