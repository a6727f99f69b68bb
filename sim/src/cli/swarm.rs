//! Runs many seeds, several at a time, each on its own thread.

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, IsTerminal, Write};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use holdfast_sim::finding::{Class, Finding};
use holdfast_sim::report::Report;
use holdfast_sim::run::run;
use holdfast_sim::schedule::Schedule;
use holdfast_sim::schedule::from_seed::{Size, from_seed};
use holdfast_sim::world::hard_states::{HARD_STATES, HardState};
use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag;

use super::swarm_log::{CODE, SwarmLog, cpu_s, memory_mib};
use super::{explain_divergence, pool, write};

/// Number of seeds that the summary names for each kind of finding.
const EXAMPLES_MAX: usize = 5;
/// Interval of progress lines if the output is no terminal.
const REPORT_EVERY: Duration = Duration::from_secs(60);
/// The exit status that shells report for a process that Ctrl-C has ended.
const INTERRUPTED: i32 = 130;

/// The seeds to run, and how.
pub struct Plan {
    pub seeds: Range<u64>,
    pub jobs: u32,
    /// One of this many seeds is run twice.
    pub again_every: u64,
    pub size: Size,
    /// Directory for the schedules of failing runs.
    pub failures: Option<PathBuf>,
}

/// The results of all runs so far.
#[derive(Default)]
struct Tally {
    runs: u64,
    again: u64,
    virtual_time: Duration,
    /// The number of purchases of each seed.
    purchases: Vec<usize>,
    /// The number of seeds that have reached each state.
    hard_states: BTreeMap<HardState, u64>,
    recoveries: Vec<Duration>,
    /// Failing seeds, by class and the first words of the finding.
    failures: BTreeMap<(Class, String), Vec<u64>>,
}

/// Runs all seeds, prints the failures, and returns the worst class. The first Ctrl-C or SIGTERM stops it after the
/// current seeds, the second one at once.
pub fn swarm(plan: &Plan, mut log: SwarmLog) -> Result<Class, String> {
    let stop = stop_on_signals().map_err(|error| format!("signals: {error}"))?;
    if let Some(dir) = &plan.failures {
        fs::create_dir_all(dir).map_err(|error| format!("{}: {error}", dir.display()))?;
    }
    let (began, cpu_before_s) = (Instant::now(), cpu_s());
    let mut tally = Tally::default();
    let mut progress = Progress { began, reported: began, is_shown: io::stderr().is_terminal() };
    let mut troubles = Vec::new();
    let seeds = plan.seeds.clone().take_while(|_| !stop.load(Ordering::Relaxed));
    pool::each(
        plan.jobs,
        seeds,
        |seed| one(plan, *seed),
        |seed, ran| {
            let class = ran.class();
            tally.count(seed, &ran);
            let noted = log.add(seed, class).map_err(|error| format!("the log of swarms: {error}"));
            let kept = match &plan.failures {
                Some(dir) if class != Class::Passed => keep(dir, &ran.schedule, &ran.report),
                _ => Ok(()),
            };
            troubles.extend(noted.and(kept).err());
            progress.show(plan, &tally);
        },
    );
    log.write().map_err(|error| format!("the log of swarms: {error}"))?;
    if let Some(trouble) = troubles.first() {
        return Err(format!("{trouble} (and {} more like it)", troubles.len() - 1));
    }
    summary(&tally, began, cpu_s() - cpu_before_s);
    let (seeds, failed) = log.sum();
    println!("all swarms of code {CODE}: {seeds} seeds of this size, {failed} failed");
    Ok(tally.failures.keys().map(|(class, _)| *class).max().unwrap_or(Class::Passed))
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

fn one(plan: &Plan, seed: u64) -> Ran {
    let schedule = from_seed(seed, plan.size);
    let report = run(&schedule, false);
    let repeats = seed.is_multiple_of(plan.again_every).then(|| run(&schedule, false).trace.hash == report.trace.hash);
    Ran { schedule, report, repeats }
}

/// Writes the schedule of a failing run, with its first finding as the story.
fn keep(dir: &Path, schedule: &Schedule, report: &Report) -> Result<(), String> {
    let story = report.findings.first().map_or("two runs differ".into(), kind);
    let name = format!("seed-{}-{}-nodes-{}-s.toml", schedule.seed, schedule.nodes, schedule.duration_ms / 1_000);
    write(&dir.join(name), &Schedule { story, ..schedule.clone() }.to_text())
}

impl Tally {
    fn count(&mut self, seed: u64, ran: &Ran) {
        let report = &ran.report;
        self.runs += 1;
        self.again += u64::from(ran.repeats.is_some());
        self.virtual_time += report.virtual_time;
        self.purchases.push(report.purchases);
        report.hard_states.iter().for_each(|state| *self.hard_states.entry(*state).or_default() += 1);
        self.recoveries.extend(report.recovery);
        if ran.repeats == Some(false) {
            eprintln!("\nseed {seed}: two runs differ");
            explain_divergence(&ran.schedule);
            self.failures.entry((Class::Divergence, "two runs differ".into())).or_default().push(seed);
        }
        if let Some(finding) = report.findings.first() {
            eprintln!("\nseed {seed}: {finding}");
            self.failures.entry((report.class, kind(finding))).or_default().push(seed);
        }
    }

    fn failed(&self) -> usize {
        self.failures.values().map(Vec::len).sum()
    }
}

/// Returns a finding without its numbers, so that similar ones are grouped.
fn kind(finding: &Finding) -> String {
    let finding = finding.to_string();
    let mut words: Vec<&str> =
        finding.split_whitespace().filter(|word| !word.contains(|c: char| c.is_ascii_digit())).collect();
    words.truncate(16);
    words.join(" ")
}

/// Shows progress: a bar on a terminal, otherwise a line a minute.
struct Progress {
    began: Instant,
    reported: Instant,
    is_shown: bool,
}

impl Progress {
    fn show(&mut self, plan: &Plan, tally: &Tally) {
        let total = plan.seeds.end - plan.seeds.start;
        let rate = tally.runs as f64 * 60.0 / self.began.elapsed().as_secs_f64();
        let so_far = format!("{}/{total} seeds, {} failed, {rate:.0} a minute", tally.runs, tally.failed());
        if self.is_shown {
            let done = (tally.runs * 30 / total.max(1)) as usize;
            let end = if tally.runs == total { "\n" } else { "" };
            let _ = write!(io::stderr(), "\r[{}{}] {so_far} {end}", "#".repeat(done), " ".repeat(30 - done.min(30)));
        } else if self.reported.elapsed() >= REPORT_EVERY {
            self.reported = Instant::now();
            eprintln!("{so_far}");
        }
    }
}

fn summary(tally: &Tally, began: Instant, cpu_s: f64) {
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
    let mut purchases = tally.purchases.clone();
    purchases.sort_unstable();
    println!("purchases of the median seed: {}", purchases.get(purchases.len() / 2).unwrap_or(&0));
    for (state, description) in HARD_STATES {
        println!("seeds with {description}: {}", tally.hard_states.get(&state).unwrap_or(&0));
    }
    let mut recoveries = tally.recoveries.clone();
    recoveries.sort_unstable();
    if let Some(most) = recoveries.last() {
        let at = |percent: usize| recoveries[(recoveries.len() - 1) * percent / 100].as_secs_f64();
        println!("recovery: median {:.3} s, p99 {:.3} s, most {:.3} s", at(50), at(99), most.as_secs_f64());
    }
    if tally.failures.is_empty() {
        println!("verdict: passed");
    }
    for ((class, kind), seeds) in tally.failures.iter().rev() {
        let mut seeds = seeds.clone();
        seeds.sort_unstable();
        let examples: Vec<String> = seeds.iter().take(EXAMPLES_MAX).map(u64::to_string).collect();
        println!("{}: {} of {}: {kind}\n    seeds {}", class.name(), seeds.len(), tally.runs, examples.join(", "));
    }
}
