//! The kill table: every planted bug runs on seed after seed until a check notices it.
//!
//! Each bug is tested in several series of unrelated seeds. The table shows the number of seeds until the first failing
//! run: the median over the series, with its interval. It also names the check that noticed.

use std::collections::BTreeMap;

use holdfast_ledger::planted::Bug;
use holdfast_sim::run::run;
use holdfast_sim::schedule::from_seed::{Size, from_seed};
use holdfast_sim::schedule::planted::{scenario_of, with_bug};
use holdfast_sim::schedule::resemblance::sort_by_resemblance;
use holdfast_sim::schedule::{Planted, Schedule};

use super::median::{Median, bounds};
use super::pool;
use super::swarm_log::{CODE, cpu_s};

/// Distance between the first seeds of two series.
const SERIES_APART: u64 = 1_000_000;

/// The bugs to look for, and the limits.
pub struct MutantSearch {
    pub bugs: Vec<Bug>,
    /// Whether a bug that has a scenario runs on plain seeds too.
    pub no_scenarios: bool,
    /// How many of the seeds a bug runs on, if not on all: those that resemble its scenario most, or else the first.
    pub likeliest: Option<usize>,
    pub series: u32,
    /// Seeds of one series before the bug counts as missed in it.
    pub seeds_max: u64,
    pub jobs: u32,
    pub size: Size,
}

/// One series of one bug.
struct Series {
    runs: u64,
    /// The seed of the last run and the check that noticed the bug, unless it was missed.
    caught: Option<(u64, &'static str)>,
}

/// Looks for all bugs, prints the table, and returns the bugs that were missed in every series.
pub fn hunt(hunt: &MutantSearch) -> Vec<Bug> {
    let work: Vec<(Bug, u32)> =
        hunt.bugs.iter().flat_map(|bug| (0..hunt.series).map(move |series| (*bug, series))).collect();
    let mut found: BTreeMap<Bug, Vec<Series>> = BTreeMap::new();
    let (mut runs, cpu_before_s) = (0, cpu_s());
    let look = |(bug, series): &(Bug, u32)| one_series(hunt, *bug, *series);
    pool::each(hunt.jobs, work, look, |(bug, number), series| {
        match series.caught {
            Some((seed, by)) => eprintln!("{bug}: {by}, at seed {seed}"),
            None => eprintln!("{bug}: missed by {} seeds from {}", series.runs, first_seed(number)),
        }
        runs += series.runs;
        found.entry(bug).or_default().push(series);
    });
    match hunt.likeliest {
        Some(_) => print_seeds(&found),
        None => print_medians(hunt, &found),
    }
    let a_minute = runs as f64 * 60.0 / (cpu_s() - cpu_before_s).max(1e-9);
    println!("{runs} runs, {a_minute:.0} a minute and core, of code {CODE}.");
    let missed = |(bug, found): (&Bug, &Vec<Series>)| found.iter().all(|it| it.caught.is_none()).then_some(*bug);
    found.iter().filter_map(missed).collect()
}

fn first_seed(series: u32) -> u64 {
    u64::from(series) * SERIES_APART
}

/// Returns the seeds of a series, in the order in which they are tried.
fn seeds_of(hunt: &MutantSearch, bug: Bug, series: u32) -> Vec<u64> {
    let seeds = (0..hunt.seeds_max).map(|at| first_seed(series) + at);
    let Some(count) = hunt.likeliest else { return seeds.collect() };
    let mut schedules: Vec<Schedule> = seeds.map(|seed| from_seed(seed, hunt.size)).collect();
    if let Some(scenario) = scenario_of(bug) {
        sort_by_resemblance(&mut schedules, &scenario);
    }
    schedules.iter().take(count).map(|schedule| schedule.seed).collect()
}

fn one_series(hunt: &MutantSearch, bug: Bug, series: u32) -> Series {
    let mut runs = 0;
    let caught = seeds_of(hunt, bug, series).into_iter().find_map(|seed| {
        let schedule = match hunt.no_scenarios {
            true => Schedule { planted: Some(Planted(bug)), ..from_seed(seed, hunt.size) },
            false => with_bug(bug, seed, hunt.size),
        };
        runs += 1;
        run(&schedule, false).findings.first().map(|finding| (seed, finding.source()))
    });
    Series { runs, caught }
}

fn print_seeds(found: &BTreeMap<Bug, Vec<Series>>) {
    println!("| planted bug | seeds tried | seed | noticed by |");
    println!("|---|---|---|---|");
    for (bug, Series { runs, caught }) in found.iter().map(|(bug, series)| (bug, &series[0])) {
        match caught {
            Some((seed, by)) => println!("| {bug} | {runs} | {seed} | {by} |"),
            None => println!("| {bug} | {runs} | **missed** | |"),
        }
    }
    println!();
}

fn print_medians(hunt: &MutantSearch, found: &BTreeMap<Bug, Vec<Series>>) {
    println!("| planted bug | caught | seeds: median (interval) | noticed by |");
    println!("|---|---|---|---|");
    for bug in &hunt.bugs {
        let series = found.get(bug).map(Vec::as_slice).unwrap_or_default();
        let seeds: Vec<Option<u64>> = series.iter().map(|it| it.caught.map(|_| it.runs)).collect();
        let caught = format!("{} of {}", seeds.iter().flatten().count(), series.len());
        let mut by: BTreeMap<&str, u32> = BTreeMap::new();
        series.iter().filter_map(|it| it.caught).for_each(|(_, name)| *by.entry(name).or_default() += 1);
        let by: Vec<String> = by.iter().map(|(name, times)| format!("{name} {times}")).collect();
        println!("| {bug} | {caught} | {} | {} |", Median::of(seeds).in_words(hunt.seeds_max), by.join(", "));
    }
    let (at, confidence) = bounds(hunt.series as usize);
    let (which, percent) = (at + 1, confidence * 100.0);
    println!(
        "\nInterval: number {which} from either end of {} series, {percent:.0} % sure to hold the median.",
        hunt.series
    );
}
