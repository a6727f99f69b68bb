//! `holdfast-bench compare`: the schedule of the comparison.
//!
//! In each round every system has one turn, and each round begins with another one. So a slow minute of the machine
//! hits all of them, and ratios within a round are fair. A turn waits until the machine is idle, because systems defer
//! work. The other systems stay idle meanwhile.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::{Args, value_parser};
use holdfast_measure::disk;
use holdfast_measure::page::Page;
use holdfast_measure::usage::Usage;
use tokio::time::timeout;

use crate::Outcome;
use crate::load::{Measured, Turn};
use crate::machine::{WorkDir, processors, whole_path};
use crate::report::{Results, Round, Series, median, table};
use crate::systems::{DIRECT_CLIENTS, Lane, Systems};
use crate::work::{Work, hall_pairs};

/// Pieces for each second of a system's first turn, which is not counted. It shows how many tickets the next one needs.
const WARM_UP_RATE: f64 = 1_000.0;
/// How long a turn may take with its preparation, beyond ten times its length. A system that hangs must not hang the
/// run.
const TURN_TIMEOUT: Duration = Duration::from_secs(60);
/// Tickets for each one that the system is likely to need.
const SPARE: f64 = 1.3;
/// How long the disk is measured in each round.
const DISK_DURATION: Duration = Duration::from_millis(200);
/// The interval between two samples of the systems' CPU time.
const IDLE_SAMPLE: Duration = Duration::from_millis(250);
/// How long a turn waits for an idle machine; a short turn waits less.
const IDLE_TIMEOUT: Duration = Duration::from_secs(5);
/// The share of one CPU that all systems together may use beyond what they use at rest.
const IDLE_SHARE: f64 = 0.1;

/// Compare Holdfast with PostgreSQL and etcd
#[derive(Debug, Args)]
pub struct CompareArgs {
    /// The program `holdfast`
    #[arg(long, value_name = "FILE")]
    holdfast: PathBuf,
    /// Turns of each system with one lock a request; other work has half as many
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = value_parser!(u32).range(1..=100))]
    rounds: u32,
    /// Length of a turn with one lock a request, at any rate; other work takes half as long
    #[arg(long, default_value_t = 3_000, value_name = "MS", value_parser = value_parser!(u32).range(100..=60_000))]
    turn_ms: u32,
    /// Length of the run: where it would take longer, some work has fewer rounds, but at least one
    #[arg(long, default_value_t = 13, value_name = "MIN", value_parser = value_parser!(u32).range(1..=600))]
    minutes: u32,
    /// Measure only this work, such as standing,adjacent
    #[arg(long, value_name = "WORK", value_delimiter = ',', conflicts_with = "write")]
    only: Vec<Work>,
    /// Directory for the data, on a disk; it is removed afterwards
    #[arg(long, default_value = "/var/tmp", value_name = "DIR")]
    dir: PathBuf,
    /// Put the tables between the markers of this page, and the plots into a directory next to it
    #[arg(long, value_name = "FILE")]
    write: Option<PathBuf>,
    /// Write all figures to this file, as JSON
    #[arg(long, value_name = "FILE")]
    json: Option<PathBuf>,
}

pub async fn run(mut args: CompareArgs) -> Outcome<()> {
    args.holdfast = whole_path("--holdfast", &args.holdfast)?;
    // Its rate is derived from that of the locks.
    if args.only.contains(&Work::HalfRate) {
        args.only.push(Work::Lock);
    }
    // A page without markers is noticed before the run, not after it.
    let page = args.write.as_deref().map(|path| Page::open(path, "make bench")).transpose()?;
    let directory = WorkDir::make(&args.dir)?;
    let results = directory.keep_logs_of(compare(&args, directory.path())).await?;
    println!("{}", table::all(&results));
    if let Some(json) = &args.json {
        fs::write(json, serde_json::to_vec_pretty(&results)?)?;
    }
    page.map_or(Ok(()), |page| crate::report::page::write(&page, &results))
}

async fn compare(args: &CompareArgs, dir: &Path) -> Outcome<Results> {
    let started = Instant::now();
    let systems = Systems::start(&args.holdfast, dir).await?;
    let mut comparison = Comparison {
        args,
        dir,
        started,
        systems,
        at_rest: 0.0,
        rates: BTreeMap::new(),
        rounds: BTreeMap::new(),
        fdatasyncs_us: Vec::new(),
    };
    comparison.at_rest = comparison.busy_share(8 * IDLE_SAMPLE).await?;
    for work in Work::ALL.into_iter().filter(|work| args.only.is_empty() || args.only.contains(work)) {
        if let Err(error) = comparison.measure(work).await {
            // The page keeps the figures of the last whole run. These took minutes as well.
            if !comparison.rounds.is_empty() {
                println!("{}", table::all(&comparison.results()));
            }
            return Err(error);
        }
    }
    Ok(comparison.results())
}

struct Comparison<'a> {
    args: &'a CompareArgs,
    dir: &'a Path,
    started: Instant,
    systems: Systems,
    /// The share of one CPU that all systems together use without requests.
    at_rest: f64,
    /// Pieces a second in the last turn.
    rates: BTreeMap<(Work, Lane), f64>,
    rounds: BTreeMap<(Work, Lane), Vec<Round>>,
    fdatasyncs_us: Vec<f64>,
}

impl Comparison<'_> {
    /// Measures all systems with one kind of work.
    async fn measure(&mut self, work: Work) -> Outcome<()> {
        let lanes = self.lanes(work);
        let (rounds, duration_ms) = match work {
            Work::Lock => (self.args.rounds, self.args.turn_ms),
            // One request in a thousand has to be told apart.
            Work::HalfRate => (self.args.rounds.div_ceil(2), self.args.turn_ms),
            _ => (self.args.rounds.div_ceil(2), self.args.turn_ms / 2),
        };
        let duration = Duration::from_millis(duration_ms.into());
        if work.takes_tickets() && !matches!(work, Work::HalfRate | Work::Adjacent) {
            for lane in &lanes {
                self.turn(*lane, work, duration).await?;
            }
        }
        let end = Duration::from_secs(60 * u64::from(self.args.minutes)).mul_f64(work.ends_at());
        let mut last_took = Duration::ZERO;
        for round in 0..rounds as usize {
            // A round of the usual length would end more than half of it too late.
            if round > 0 && self.started.elapsed() + last_took / 2 > end {
                eprintln!("{}: its time is over after {round} of {rounds} rounds", work.title());
                break;
            }
            eprintln!("{}: round {} of {rounds} …", work.title(), round + 1);
            let began = Instant::now();
            let fdatasync_us = disk::probe(self.dir, DISK_DURATION)?.median_us as f64;
            self.fdatasyncs_us.push(fdatasync_us);
            for at in 0..lanes.len() {
                let lane = lanes[(at + round) % lanes.len()];
                let measured = self.turn(lane, work, duration).await?;
                self.rounds.entry((work, lane)).or_default().push(Round::of(&measured, fdatasync_us));
            }
            last_took = began.elapsed();
        }
        Ok(())
    }

    /// Returns the systems that do this work, and of PostgreSQL's direct ones only the better at locks, unless the work
    /// has other contention.
    fn lanes(&self, work: Work) -> Vec<Lane> {
        let rate = |clients: usize| self.median_rate(Work::Lock, Lane::Direct(clients));
        let best = DIRECT_CLIENTS.into_iter().max_by(|one, other| rate(*one).total_cmp(&rate(*other)));
        let counts = |lane: &Lane| match lane {
            Lane::Direct(clients) => work == Work::Lock || work.is_best_available() || Some(*clients) == best,
            _ => true,
        };
        self.systems.lanes().into_iter().filter(|lane| lane.does(work) && counts(lane)).collect()
    }

    fn median_rate(&self, work: Work, lane: Lane) -> f64 {
        let rounds = self.rounds.get(&(work, lane)).map(Vec::as_slice).unwrap_or_default();
        median(rounds.iter().map(|round| round.per_second))
    }

    /// Gives one system a turn on an idle machine.
    async fn turn(&mut self, lane: Lane, work: Work, duration: Duration) -> Outcome<Measured> {
        let seconds = duration.as_secs_f64();
        let rate = (work == Work::HalfRate).then(|| self.median_rate(Work::Lock, lane) / 2.0);
        let pieces = match (rate, self.rates.get(&(work, lane))) {
            _ if !work.takes_tickets() => usize::MAX,
            _ if work == Work::Adjacent => hall_pairs(seconds),
            (Some(rate), _) => (rate * seconds).ceil() as usize,
            (None, Some(rate)) => (rate * seconds * SPARE).ceil() as usize,
            (None, None) => (WARM_UP_RATE * seconds).ceil() as usize,
        };
        self.wait_until_idle(IDLE_TIMEOUT.min(2 * duration)).await?;
        let turn = Turn { work, clients: lane.clients(), pieces: pieces.max(lane.clients()), duration, rate };
        let limit = TURN_TIMEOUT + 10 * duration;
        let measured = timeout(limit, self.systems.turn(lane, &turn)).await;
        let measured = measured.map_err(|_| format!("{}: {}: no end after {limit:?}", lane.name(), work.title()))?;
        let measured = measured.map_err(|error| format!("{}: {error}", lane.name()))?;
        let completed = measured.done + measured.refused;
        if completed == 0 {
            return Err(format!("{}: {}: nothing was done: {:?}", lane.name(), work.title(), measured.failed).into());
        }
        self.rates.insert((work, lane), completed as f64 / measured.took.as_secs_f64());
        Ok(measured)
    }

    /// Waits until no system runs deferred work, such as a compaction.
    async fn wait_until_idle(&self, patience: Duration) -> Outcome<()> {
        let started = Instant::now();
        loop {
            let share = self.busy_share(IDLE_SAMPLE).await?;
            if share <= self.at_rest + IDLE_SHARE {
                return Ok(());
            }
            if started.elapsed() > patience {
                eprintln!("the systems still use {:.0} % of a CPU", 100.0 * share);
                return Ok(());
            }
        }
    }

    /// Returns the share of one CPU that all systems together use in the next moment.
    async fn busy_share(&self, moment: Duration) -> Outcome<f64> {
        let processes = self.systems.processes();
        let (before, began) = (Usage::of(&processes)?, Instant::now());
        tokio::time::sleep(moment).await;
        let used_us = Usage::of(&processes)?.since(before).processor_us;
        Ok(used_us as f64 / began.elapsed().as_micros() as f64)
    }

    fn results(self) -> Results {
        let (processors, model) = processors();
        let series = self.rounds.into_iter();
        Results {
            processors,
            model,
            versions: self.systems.versions.clone(),
            fdatasync_us: median(self.fdatasyncs_us.iter().copied()),
            series: series.map(|((work, lane), rounds)| Series { work, lane, system: lane.name(), rounds }).collect(),
        }
    }
}
