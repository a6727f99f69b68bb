//! Runs many seeds, several at a time, each on its own thread.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use crate::checks;
use crate::finding::{Class, Finding};
use crate::reach::{Area, Reach, TIMES_MIN};
use crate::report::Report;
use crate::schedule::Schedule;
use crate::schedule::from_seed::{Size, WorldKind, from_seed};
use crate::world::hard_states::{HARD_STATES, HardState};
use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag;

use super::swarm_log::{CODE, SwarmLog, memory_mib};
use super::sweep::{Setting, apply};
use super::{explain_divergence, pool, print_json, run, write};

/// Number of seeds that the summary names for each kind of finding.
const EXAMPLES_MAX: usize = 5;
/// The number of seeds of a world that must give each of its checks something to judge.
const JUDGING_SEEDS: u64 = 200;
/// The number of seeds of all worlds that must give every check something to judge.
const WHOLE_SEEDS: u64 = 600;
/// The width of the lists of steps, in characters.
const LINE_WIDTH: usize = 120;
/// The exit status that shells report for a process that Ctrl-C has ended.
const INTERRUPTED: i32 = 130;

/// The seeds to run, and how.
pub struct Plan {
    /// The schedule that runs under each seed, if the seeds do not expand to their own.
    pub schedule: Option<Schedule>,
    pub set: Vec<Setting>,
    pub json: bool,
    pub seeds: Range<u64>,
    /// The CPU time after which no further seed begins.
    pub cpu_max: Duration,
    pub jobs: u32,
    /// One of this many seeds is run twice.
    pub again_every: u64,
    pub size: Size,
    /// Directory for the schedules of failing runs.
    pub failures: Option<PathBuf>,
}

impl Plan {
    pub fn has_plain_seeds(&self) -> bool {
        self.schedule.is_none() && self.set.is_empty()
    }
}

/// The results of all runs so far.
#[derive(Default)]
struct Tally {
    runs: u64,
    again: u64,
    virtual_time: Duration,
    /// The number of seeds of each world, and their CPU time.
    worlds: BTreeMap<WorldKind, (u64, Duration)>,
    judged: BTreeSet<&'static str>,
    /// The number of purchases of each seed.
    purchases: Vec<usize>,
    /// The number of seeds that have reached each state.
    hard_states: BTreeMap<HardState, u64>,
    reach: Reach,
    recoveries: Vec<Duration>,
    /// Failing seeds, by class and the first words of the finding.
    failures: BTreeMap<(Class, String), Vec<u64>>,
}

/// Runs all seeds, prints the failures, and returns the worst class. The first Ctrl-C or SIGTERM stops it after the
/// current seeds, the second one at once.
pub fn swarm(plan: &Plan, mut log: Option<SwarmLog>) -> Result<Class, String> {
    let stop = stop_on_signals().map_err(|error| format!("signals: {error}"))?;
    if let Some(dir) = &plan.failures {
        fs::create_dir_all(dir).map_err(|error| format!("{}: {error}", dir.display()))?;
    }
    let (began, mut tally, mut trouble) = (Instant::now(), Tally::default(), None);
    let mut progress = match plan.cpu_max {
        Duration::MAX => pool::Progress::new(plan.seeds.end - plan.seeds.start),
        _ => pool::Progress::open_ended(),
    };
    let seeds = plan.seeds.clone().take_while(|_| !stop.load(Ordering::Relaxed));
    let mut record = |seed, ran: Ran| {
        progress.count(&format!("seed {seed}"), ran.report.findings.first());
        tally.count(seed, plan.size.world_of(seed), &ran);
        stop.fetch_or(tally.cpu_time() >= plan.cpu_max, Ordering::Relaxed);
        if plan.json {
            print_json(&ran.schedule, &ran.report);
        }
        if let Some(dir) = plan.failures.as_ref().filter(|_| ran.class() != Class::Passed) {
            keep(dir, &ran.schedule, &ran.report)?;
        }
        let noted = log.as_mut().map(|log| log.add(seed, ran.class(), ran.report.cpu_time));
        noted.transpose().map(drop).map_err(|error| format!("the log of swarms: {error}"))
    };
    let take = |seed, ran: Result<Ran, String>| {
        if let Err(error) = ran.and_then(|ran| record(seed, ran)) {
            stop.store(true, Ordering::Relaxed);
            trouble.get_or_insert(error);
        }
    };
    pool::each(plan.jobs, seeds, |seed| one(plan, *seed), take);
    drop(progress);
    log.as_mut().map(SwarmLog::write).transpose().map_err(|error| format!("the log of swarms: {error}"))?;
    trouble.map_or(Ok(()), Err)?;
    if tally.runs < plan.seeds.end - plan.seeds.start && tally.cpu_time() < plan.cpu_max {
        eprintln!("interrupted after {} seeds", tally.runs);
    }
    // A given size or schedule may leave checks without work on purpose.
    let is_open = plan.has_plain_seeds() && (plan.size.nodes, plan.size.duration_ms) == (0, 0);
    let idle = if is_open { tally.idle_checks() } else { Vec::new() };
    if !plan.json {
        summary(&tally, began, plan.schedule.is_none(), &idle);
        if let Some((seeds, failed)) = log.map(|log| log.sum()) {
            println!("all swarms of code {}: {seeds} seeds of this size, {failed} failed", *CODE);
        }
    }
    match tally.failures.keys().map(|(class, _)| *class).max() {
        None if !idle.is_empty() => Err(format!("these checks had nothing to judge: {}", idle.join(", "))),
        worst => Ok(worst.unwrap_or(Class::Passed)),
    }
}

/// Returns a flag that the first Ctrl-C or SIGTERM sets. The second one ends the process.
fn stop_on_signals() -> io::Result<Arc<AtomicBool>> {
    let stop = Arc::new(AtomicBool::new(false));
    for signal in [SIGINT, SIGTERM] {
        flag::register_conditional_shutdown(signal, INTERRUPTED, stop.clone())?;
        flag::register(signal, stop.clone())?;
    }
    Ok(stop)
}

/// The run of one seed.
struct Ran {
    schedule: Schedule,
    report: Report,
    /// Whether a second run was the same; `None` if there was none.
    repeats: Option<bool>,
}

impl Ran {
    fn class(&self) -> Class {
        if self.repeats == Some(false) { Class::Divergence } else { self.report.class }
    }
}

fn one(plan: &Plan, seed: u64) -> Result<Ran, String> {
    let schedule = plan.schedule.clone().map_or_else(|| from_seed(seed, plan.size), |own| Schedule { seed, ..own });
    let schedule = apply(&plan.set, schedule)?;
    let report = run(&schedule, false);
    let repeats = seed.is_multiple_of(plan.again_every).then(|| run(&schedule, false).trace.hash == report.trace.hash);
    Ok(Ran { schedule, report, repeats })
}

/// Writes the schedule of a failing run, with its first finding as the story.
fn keep(dir: &Path, schedule: &Schedule, report: &Report) -> Result<(), String> {
    let story = report.findings.first().map_or("two runs differ".into(), kind);
    let name = format!("seed-{}-{}-nodes-{}-s.toml", schedule.seed, schedule.nodes, schedule.duration_ms / 1_000);
    write(&dir.join(name), &Schedule { story, ..schedule.clone() }.to_text())
}

impl Tally {
    fn count(&mut self, seed: u64, world: WorldKind, ran: &Ran) {
        let report = &ran.report;
        let (seeds, cpu_time) = self.worlds.entry(world).or_default();
        (*seeds, *cpu_time) = (*seeds + 1, *cpu_time + report.cpu_time);
        self.judged.extend(&report.judged);
        self.runs += 1;
        self.again += u64::from(ran.repeats.is_some());
        self.virtual_time += report.virtual_time;
        self.purchases.push(report.purchases);
        report.hard_states.iter().for_each(|state| *self.hard_states.entry(*state).or_default() += 1);
        self.reach.add(&report.reach);
        self.recoveries.extend(report.recovery);
        if ran.repeats == Some(false) {
            eprintln!("\nseed {seed}: two runs differ");
            explain_divergence(&ran.schedule);
            self.failures.entry((Class::Divergence, "two runs differ".into())).or_default().push(seed);
        }
        if let Some(finding) = report.findings.first() {
            self.failures.entry((report.class, kind(finding))).or_default().push(seed);
        }
    }

    fn cpu_time(&self) -> Duration {
        self.worlds.values().map(|(_, cpu_time)| *cpu_time).sum()
    }

    /// Returns the checks that had nothing to judge, of the worlds that had enough seeds. A long swarm of all worlds
    /// requires every check.
    fn idle_checks(&self) -> Vec<&'static str> {
        let is_whole = self.worlds.len() > 1 && self.runs >= WHOLE_SEEDS;
        let worlds = self.worlds.iter().filter(|(_, (seeds, _))| is_whole || *seeds >= JUDGING_SEEDS);
        worlds.flat_map(|(world, _)| checks::required_in(*world)).filter(|name| !self.judged.contains(name)).collect()
    }
}

/// Returns a finding without its numbers, so that similar ones are grouped.
fn kind(finding: &Finding) -> String {
    let finding = finding.to_string();
    let is_plain = |word: &&str| !word.contains(|c: char| c.is_ascii_digit());
    let plain = |word: &str| match word.starts_with('/') {
        true => Some(word.split('/').filter(is_plain).collect::<Vec<_>>().join("/")),
        false => is_plain(&word).then(|| word.to_string()),
    };
    let mut words: Vec<String> = finding.split_whitespace().filter_map(plain).collect();
    words.truncate(16);
    words.join(" ")
}

fn summary(tally: &Tally, began: Instant, has_worlds: bool, idle: &[&str]) {
    let cpu_s = tally.cpu_time().as_secs_f64();
    let seconds = began.elapsed().as_secs_f64();
    let a_minute = |seconds: f64| tally.runs as f64 * 60.0 / seconds.max(1e-9);
    println!(
        "{} seeds in {seconds:.0} s ({:.0} a minute, {:.0} a minute and core) and {} MiB, {} run twice, {:.0} virtual seconds, {} purchases",
        tally.runs,
        a_minute(seconds),
        a_minute(cpu_s),
        memory_mib(),
        tally.again,
        tally.virtual_time.as_secs_f64(),
        tally.purchases.iter().sum::<usize>()
    );
    for (world, (seeds, cpu_time)) in tally.worlds.iter().filter(|_| has_worlds) {
        println!("{}: {seeds} seeds in {:.0} CPU seconds", world.name(), cpu_time.as_secs_f64());
    }
    let mut purchases = tally.purchases.clone();
    purchases.sort_unstable();
    println!("purchases of the median seed: {}", purchases.get(purchases.len() / 2).unwrap_or(&0));
    for (state, description) in HARD_STATES {
        println!("seeds with {description}: {}", tally.hard_states.get(&state).unwrap_or(&0));
    }
    for area in Area::ALL {
        print_steps(area.title(), &tally.reach.of(area));
    }
    if has_worlds {
        print_steps(&format!("required steps that were reached fewer than {TIMES_MIN} times"), &tally.reach.rare());
    }
    let mut recoveries = tally.recoveries.clone();
    recoveries.sort_unstable();
    if let Some(most) = recoveries.last() {
        let at = |percent: usize| recoveries[(recoveries.len() - 1) * percent / 100].as_secs_f64();
        println!("recovery: median {:.3} s, p99 {:.3} s, most {:.3} s", at(50), at(99), most.as_secs_f64());
    }
    if tally.failures.is_empty() && idle.is_empty() {
        println!("verdict: passed");
    }
    for ((class, kind), seeds) in tally.failures.iter().rev() {
        let mut seeds = seeds.clone();
        seeds.sort_unstable();
        let examples: Vec<String> = seeds.iter().take(EXAMPLES_MAX).map(u64::to_string).collect();
        println!("{}: {} of {}: {kind}\n    seeds {}", class.name(), seeds.len(), tally.runs, examples.join(", "));
    }
}

/// Prints steps with their counts, in indented lines.
fn print_steps(title: &str, steps: &[(u64, String)]) {
    print!("{title}:{}", if steps.is_empty() { " none" } else { "" });
    let mut width = LINE_WIDTH;
    for (times, name) in steps {
        let step = format!("  {name}={times}");
        if width + step.len() > LINE_WIDTH {
            println!();
            width = 0;
        }
        print!("{step}");
        width += step.len();
    }
    println!();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_check_is_idle_only_after_enough_seeds_of_its_world() {
        let judged = checks::required_in(WorldKind::Money).filter(|name| *name != "debts").collect();
        let mut tally = Tally { judged, ..Tally::default() };
        tally.worlds.insert(WorldKind::Cluster, (JUDGING_SEEDS - 1, Duration::ZERO));
        assert!(tally.idle_checks().is_empty());
        tally.worlds.insert(WorldKind::Money, (JUDGING_SEEDS, Duration::ZERO));
        assert_eq!(tally.idle_checks(), ["debts"]);
    }
}
