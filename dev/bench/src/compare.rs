//! `holdfast-bench compare`: the schedule of the comparison.
//!
//! In each round every system has one turn, and each round begins with another one. So a slow minute of the machine
//! hits all of them, and ratios within a round are fair. A turn waits until the machine is idle, because systems defer
//! work. The other systems stay idle meanwhile. Before the rounds, each system tries several numbers of clients, and
//! keeps its best. A system with a curve has a turn for each number in every round, and its best is chosen afterwards.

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
use crate::systems::{ALL, Lane, PAIR, Systems};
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
    /// Turns of each system with each kind of work
    #[arg(long, default_value_t = 7, value_name = "N", value_parser = value_parser!(u32).range(1..=100))]
    rounds: u32,
    /// Length of a turn with one lock a request, at any rate; other work takes half as long
    #[arg(long, default_value_t = 3_000, value_name = "MS", value_parser = value_parser!(u32).range(100..=60_000))]
    turn_ms: u32,
    /// Numbers of clients that each system tries
    #[arg(long, default_value = "1,16,64,256", value_name = "N", value_delimiter = ',', value_parser = value_parser!(u16).range(1..=256))]
    clients: Vec<u16>,
    /// Measure only this work, such as standing,adjacent. Locks are measured at both rates
    #[arg(long, value_name = "WORK", value_delimiter = ',', conflicts_with = "write")]
    only: Vec<Work>,
    /// Measure only three nodes of Holdfast and the replicated PostgreSQL without HTTP
    #[arg(long, conflicts_with = "write")]
    pair: bool,
    /// Measure only three nodes of Holdfast. This needs neither PostgreSQL nor etcd
    #[arg(long, conflicts_with_all = ["write", "pair"])]
    alone: bool,
    /// Also measure three nodes of these other builds, separated by commas
    #[arg(long, value_name = "FILE", value_delimiter = ',')]
    beside: Vec<PathBuf>,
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

impl CompareArgs {
    /// Returns the systems that are measured.
    fn lanes(&self) -> Vec<Lane> {
        let lanes: &[Lane] = match (self.alone, self.pair) {
            (true, _) => &[Lane::Holdfast(3)],
            (_, true) => &PAIR,
            _ => &ALL,
        };
        lanes.iter().copied().chain((1..=self.beside.len()).map(Lane::OtherBuild)).collect()
    }
}

pub async fn run(mut args: CompareArgs) -> Outcome<()> {
    args.holdfast = whole_path("--holdfast", &args.holdfast)?;
    for build in &mut args.beside {
        *build = whole_path("--beside", build)?;
    }
    // The rate of one is derived from that of the other.
    if args.only.iter().any(|work| matches!(work, Work::Lock | Work::HalfRate)) {
        args.only.extend([Work::Lock, Work::HalfRate]);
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
    let systems = Systems::start(&args.lanes(), &args.holdfast, &args.beside, dir).await?;
    let mut comparison = Comparison {
        args,
        dir,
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
    systems: Systems,
    /// The share of one CPU that all systems together use without requests.
    at_rest: f64,
    /// The most pieces a second of any turn so far, by the number of clients.
    rates: BTreeMap<(Work, Lane), BTreeMap<usize, f64>>,
    /// The turns that count, by the number of clients.
    rounds: BTreeMap<(Work, Lane), BTreeMap<usize, Vec<Round>>>,
    fdatasyncs_us: Vec<f64>,
}

impl Comparison<'_> {
    /// Measures all systems with one kind of work.
    async fn measure(&mut self, work: Work) -> Outcome<()> {
        let mut lanes = self.args.lanes();
        lanes.retain(|lane| lane.does(work));
        // At half of the rate, one request in a thousand has to be told apart.
        let is_long = matches!(work, Work::Lock | Work::HalfRate);
        let duration = Duration::from_millis(self.args.turn_ms.into()) / if is_long { 1 } else { 2 };
        eprintln!("{}: the number of clients …", work.title());
        // The turns with one number of clients follow each other, so that their ratio is fair.
        let mut turns: BTreeMap<usize, Vec<Lane>> = BTreeMap::new();
        for lane in lanes {
            for clients in self.numbers_of_clients(lane, work, duration).await? {
                turns.entry(clients).or_default().push(lane);
            }
        }
        let rounds = self.args.rounds as usize;
        for round in 0..rounds {
            eprintln!("{}: round {} of {rounds} …", work.title(), round + 1);
            let fdatasync_us = disk::probe(self.dir, DISK_DURATION)?.median_us as f64;
            self.fdatasyncs_us.push(fdatasync_us);
            for (&clients, lanes) in &turns {
                for &lane in lanes.iter().cycle().skip(round).take(lanes.len()) {
                    let measured = self.turn(lane, work, clients, duration).await?;
                    let rounds = self.rounds.entry((work, lane)).or_default().entry(clients).or_default();
                    rounds.push(Round::of(&measured, fdatasync_us));
                }
            }
        }
        Ok(())
    }

    /// Warms a system up, and returns the numbers of clients of its curve, or else the one with which it is fastest.
    async fn numbers_of_clients(&mut self, lane: Lane, work: Work, duration: Duration) -> Outcome<Vec<usize>> {
        if work == Work::HalfRate {
            return Ok(self.best(Work::Lock, lane).map(|(clients, _)| clients).into_iter().collect());
        }
        let choices: Vec<usize> = self.args.clients.iter().map(|clients| usize::from(*clients)).collect();
        if work.takes_tickets() && work != Work::Adjacent {
            self.turn(lane, work, choices[choices.len() / 2], duration).await?;
        }
        if lane.has_curve(work) || choices.len() == 1 {
            return Ok(choices);
        }
        let mut rates = Vec::new();
        for clients in choices.into_iter().filter(|clients| *clients > 1) {
            rates.push((clients, self.turn(lane, work, clients, duration).await?.per_second()));
        }
        Ok(rates.into_iter().max_by(|one, other| one.1.total_cmp(&other.1)).map_or(vec![1], |(best, _)| vec![best]))
    }

    /// Returns the number of clients with the highest median rate, and that rate.
    fn best(&self, work: Work, lane: Lane) -> Option<(usize, f64)> {
        let rate = |rounds: &[Round]| median(rounds.iter().map(|round| round.per_second));
        let rates = self.rounds.get(&(work, lane))?.iter().map(|(clients, rounds)| (*clients, rate(rounds)));
        rates.max_by(|one, other| one.1.total_cmp(&other.1))
    }

    /// Returns half of the highest rate of the slower system of the [`PAIR`], or of this system if it is slower still.
    fn half_rate(&self, lane: Lane) -> f64 {
        let rates = PAIR.into_iter().chain([lane]).filter_map(|lane| Some(self.best(Work::Lock, lane)?.1));
        rates.fold(f64::INFINITY, f64::min) / 2.0
    }

    /// Gives one system a turn on an idle machine.
    async fn turn(&mut self, lane: Lane, work: Work, clients: usize, duration: Duration) -> Outcome<Measured> {
        let seconds = duration.as_secs_f64();
        let rate = (work == Work::HalfRate).then(|| self.half_rate(lane));
        let known = self.rates.get(&(work, lane));
        let likely = known.and_then(|rates| rates.get(&clients).or(rates.values().max_by(|a, b| a.total_cmp(b))));
        let pieces = match (rate, likely) {
            _ if !work.takes_tickets() => usize::MAX,
            _ if work == Work::Adjacent => hall_pairs(seconds),
            (Some(rate), _) => (rate * seconds).ceil() as usize,
            (None, Some(rate)) => (rate * seconds * SPARE).ceil() as usize,
            (None, None) => (WARM_UP_RATE * seconds).ceil() as usize,
        };
        self.wait_until_idle(IDLE_TIMEOUT.min(2 * duration)).await?;
        let turn = Turn { work, clients, pieces: pieces.max(clients), duration, rate };
        let limit = TURN_TIMEOUT + 10 * duration;
        let measured = timeout(limit, self.systems.turn(lane, &turn)).await;
        let measured = measured.map_err(|_| format!("{}: {}: no end after {limit:?}", lane.name(), work.title()))?;
        let measured = measured.map_err(|error| format!("{}: {error}", lane.name()))?;
        if measured.done + measured.refused == 0 {
            return Err(format!("{}: {}: nothing was done: {:?}", lane.name(), work.title(), measured.failed).into());
        }
        let highest = self.rates.entry((work, lane)).or_default().entry(clients).or_default();
        *highest = highest.max(measured.per_second());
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
        let (mut series, mut curves) = (Vec::new(), Vec::new());
        for (&(work, lane), by_clients) in &self.rounds {
            for (&clients, rounds) in by_clients {
                let one = Series { work, lane, system: lane.name(), clients, rounds: rounds.clone() };
                if self.best(work, lane).is_some_and(|(best, _)| best == clients) {
                    series.push(one.clone());
                }
                if lane.has_curve(work) {
                    curves.push(one);
                }
            }
        }
        Results {
            processors,
            model,
            versions: self.systems.versions.clone(),
            fdatasync_us: median(self.fdatasyncs_us.iter().copied()),
            series,
            curves,
        }
    }
}
