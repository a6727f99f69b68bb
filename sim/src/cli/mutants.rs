//! The measure of power: every planted bug runs on seed after seed until a check notices it.
//!
//! Each bug is tested in several series of unrelated seeds. A seed that fails without the bug too does not count.
//!
//! A run that never reaches a bug's code is the same with and without it. So it runs once, and its CPU time counts for every
//! such bug.

use std::collections::BTreeMap;
use std::time::Duration;

use clap::{Args, value_parser};
use holdfast_ledger::planted::Bug;
use parking_lot::Mutex;

use super::{SizeArgs, named, pool, run};
use crate::finding::Class;
use crate::schedule::from_seed::from_seed;
use crate::schedule::planted::with_bug;
use crate::schedule::{Planted, Schedule};

/// Distance between the first seeds of two series.
const SERIES_APART: u64 = 1_000_000;
/// The number of seeds in a series, unless a flag limits it.
const SEEDS_MAX: u64 = 50;

/// The bugs to look for, and the limits.
#[derive(Args)]
pub struct Search {
    /// Only these bugs, by name; default: all.
    #[arg(long = "only", alias = "bug", value_name = "BUG")]
    bugs: Vec<String>,
    /// Print the names of the bugs, and run nothing.
    #[arg(long)]
    list: bool,
    /// Use plain seeds for every bug, also for one that has a scenario.
    #[arg(long)]
    no_scenarios: bool,
    /// Try only the first N seeds of one series.
    #[arg(long, value_name = "N", requires = "no_scenarios", conflicts_with = "series")]
    likeliest: Option<u64>,
    /// The first seed of the first series.
    #[arg(long, default_value_t = 0, value_parser = value_parser!(u64).range(..u64::MAX / 2))]
    from: u64,
    /// Number of independent series of seeds for each bug.
    #[arg(long, default_value_t = 3, value_parser = value_parser!(u32).range(1..=1_000))]
    series: u32,
    /// Number of seeds after which a series counts the bug as missed; default: 50, unless --cpu-max is given.
    #[arg(long, value_parser = value_parser!(u64).range(1..=SERIES_APART))]
    seeds_max: Option<u64>,
    /// CPU time after which a series counts the bug as missed.
    #[arg(long, value_name = "SECONDS")]
    cpu_max: Option<u64>,
    #[arg(long, default_value_t = 2, value_parser = value_parser!(u32).range(1..=256))]
    jobs: u32,
    #[command(flatten)]
    size: SizeArgs,
}

/// One series of one bug.
#[derive(Default)]
struct Series {
    runs: u64,
    /// The number of those that have reached the bug's code.
    reaching: u64,
    cpu_time: Duration,
    /// The seed of the last run and the check that noticed the bug, unless it was missed.
    caught: Option<(u64, &'static str)>,
}

/// The run of a plain seed that no planted bug has changed.
struct Unchanged {
    cpu_time: Duration,
    bugs_reached: Vec<Bug>,
}

impl Search {
    /// Looks for the bugs, and prints the table. Fails if a bug is missed in every series.
    pub fn run(&self) -> Result<Class, String> {
        if self.list {
            Bug::ALL.iter().for_each(|bug| println!("{bug}"));
            return Ok(Class::Passed);
        }
        let (bugs, series) = (named(&self.bugs)?, if self.likeliest.is_some() { 1 } else { self.series });
        let work =
            bugs.iter().flat_map(|bug| (0..series).map(move |at| (*bug, self.from + u64::from(at) * SERIES_APART)));
        let mut found: BTreeMap<(Bug, u64), Series> = BTreeMap::new();
        let unchanged = Mutex::default();
        let look = |(bug, from): &(Bug, u64)| self.series(*bug, *from, &unchanged);
        pool::each(self.jobs, work, look, |(bug, from), series| {
            match series.caught {
                Some((seed, by)) => eprintln!("{bug}: {by}, after {:.0?} at seed {seed}", series.cpu_time),
                None => eprintln!("{bug}: missed by {} seeds from {from}; {} reach it", series.runs, series.reaching),
            }
            found.insert((bug, from), series);
        });
        println!("| planted bug | CPU seconds | seeds | last seed | noticed by |\n|---|---|---|---|---|");
        for ((bug, from), Series { runs, cpu_time, caught, .. }) in &found {
            let by = caught.map_or("**missed**", |(_, by)| by);
            println!("| {bug} | {:.1} | {runs} | {} | {by} |", cpu_time.as_secs_f64(), from + runs.saturating_sub(1));
        }
        let is_missed = |bug: &&Bug| found.iter().all(|((own, _), series)| own != *bug || series.caught.is_none());
        let missed: Vec<&str> = bugs.iter().filter(is_missed).map(|bug| bug.name()).collect();
        if missed.is_empty() { Ok(Class::Passed) } else { Err(format!("not caught: {}", missed.join(", "))) }
    }

    fn series(&self, bug: Bug, from: u64, unchanged: &Mutex<BTreeMap<u64, Unchanged>>) -> Series {
        let seeds_max = self.seeds_max.unwrap_or(if self.cpu_max.is_some() { SERIES_APART } else { SEEDS_MAX });
        let seeds_max = seeds_max.min(self.likeliest.unwrap_or(u64::MAX));
        let (cpu_max, mut series) = (self.cpu_max.map_or(Duration::MAX, Duration::from_secs), Series::default());
        while series.caught.is_none() && series.runs < seeds_max && series.cpu_time < cpu_max {
            let seed = from + series.runs;
            series.runs += 1;
            if let Some(known) = unchanged.lock().get(&seed).filter(|known| !known.bugs_reached.contains(&bug)) {
                series.cpu_time += known.cpu_time;
                continue;
            }
            let schedule = match self.no_scenarios {
                true => Schedule { planted: Some(Planted(bug)), ..from_seed(seed, self.size.size()) },
                false => with_bug(bug, seed, self.size.size()),
            };
            let report = run(&schedule, false);
            series.cpu_time += report.cpu_time;
            if report.bugs_reached.contains(&bug) {
                series.reaching += 1;
            } else if self.no_scenarios {
                let bugs_reached = report.bugs_reached.clone();
                unchanged.lock().insert(seed, Unchanged { cpu_time: report.cpu_time, bugs_reached });
            }
            let Some(finding) = report.findings.first() else { continue };
            match run(&Schedule { planted: None, ..schedule }, false).findings.first() {
                None => series.caught = Some((seed, finding.source())),
                Some(own) => eprintln!("seed {seed} fails without a planted bug: {own}"),
            }
        }
        series
    }
}
