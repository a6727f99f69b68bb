//! `holdfast-bench archive`: what the log archive costs, how fast it is replayed, and what a disaster still loses.
//!
//! Every cluster has three nodes and the archive's default interval. The store is a directory on the nodes' disk, so a
//! remote store adds the time of one upload to the loss.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::{Args, value_parser};
use holdfast_measure::page::Page;
use rustix::process::Signal;
use serde_json::Value;
use tokio::time::{sleep, timeout};

use crate::Outcome;
use crate::http::Http;
use crate::load::{Measured, Turn};
use crate::machine::{WorkDir, output_of, processors, whole_path};
use crate::report::cells::grouped;
use crate::report::median;
use crate::systems::CLIENTS;
use crate::systems::holdfast::{HoldfastCluster, Stock};
use crate::work::Work;

const NODES: usize = 3;
/// The archive's default interval.
const INTERVAL: Duration = Duration::from_secs(2);
/// The pieces of the turn that finds a cluster's rate.
const TRIAL_PIECES: usize = 1_000;
/// A turn has this many times the pieces that its expected rate needs.
const SPARE_FACTOR: f64 = 1.3;
/// The interval of the writes that tell the time of the log's entries, which is the resolution of the results.
const PROBE_INTERVAL: Duration = Duration::from_millis(20);
/// Time limit for the archive to have its first backup, or to catch up.
const ARCHIVE_TIMEOUT: Duration = Duration::from_secs(120);

/// Measure the cost of the log archive, its replay, and the loss when all nodes are destroyed
#[derive(Debug, Args)]
pub struct ArchiveArgs {
    /// The program `holdfast`
    #[arg(long, value_name = "FILE")]
    holdfast: PathBuf,
    /// Turns with and without the archive, and destroyed clusters
    #[arg(long, default_value_t = 3, value_name = "N", value_parser = value_parser!(u32).range(1..=100))]
    rounds: u32,
    /// Length of a turn; a sale that is replayed is twice as long
    #[arg(long, default_value_t = 4, value_name = "SECONDS", value_parser = value_parser!(u32).range(1..=60))]
    seconds: u32,
    /// Directory for the data, on a disk; it is removed afterwards
    #[arg(long, default_value = "/var/tmp", value_name = "DIR")]
    dir: PathBuf,
    /// Put the table between the markers of this page
    #[arg(long, value_name = "FILE")]
    write: Option<PathBuf>,
}

/// A cluster that archives its log.
struct Archiving<'a> {
    cluster: HoldfastCluster,
    program: &'a Path,
    dir: PathBuf,
    store: String,
}

/// An acknowledged write: when its response came, and its log index.
type Probe = (Instant, u64);

pub async fn run(mut args: ArchiveArgs) -> Outcome<()> {
    args.holdfast = whole_path("--holdfast", &args.holdfast)?;
    let page = args.write.as_deref().map(|path| Page::open(path, "holdfast-bench archive")).transpose()?;
    let dir = WorkDir::make(&args.dir)?;
    let table = dir.keep_logs_of(measure(&args, dir.path())).await?;
    println!("{table}");
    page.map_or(Ok(()), |page| Ok(page.put(&table)?))
}

async fn measure(args: &ArchiveArgs, dir: &Path) -> Outcome<String> {
    let duration = Duration::from_secs(args.seconds.into());
    let mut archiving = Archiving::start(&args.holdfast, dir.join("archiving")).await?;
    let (lock_rate, cost) = cost(args, dir, &mut archiving.cluster, duration).await?;
    let mut rows = vec![cost];
    let purchase_rate = trial(&mut archiving.cluster, Work::Purchase).await?;
    for (name, work, rate) in [("purchases", Work::Purchase, purchase_rate), ("locks", Work::Lock, lock_rate)] {
        eprintln!("replay of {name} …");
        rows.extend(archiving.replay(name, &turn(work, rate, duration * 2)).await?);
    }
    drop(archiving);
    let mut lost_s = Vec::new();
    for round in 0..args.rounds {
        eprintln!("disaster {} of {} …", round + 1, args.rounds);
        let archiving = Archiving::start(&args.holdfast, dir.join(format!("destroyed-{round}"))).await?;
        // The worst moment is just before an upload. The rounds are spread evenly over the time between two.
        let after_upload = INTERVAL.mul_f64(0.95 * f64::from(round + 1) / f64::from(args.rounds));
        lost_s.push(archiving.destroy(&turn(Work::Lock, lock_rate, INTERVAL * 3), after_upload).await?.as_secs_f64());
    }
    let (middle, most) = (median(lost_s.iter().copied()), lost_s.iter().copied().fold(0.0, f64::max));
    let what = format!("acknowledged writes that are lost with all nodes, in {} rounds", args.rounds);
    rows.push(format!("| {what} | at most {most:.2} s; median {middle:.2} s |\n"));
    let ((cpus, model), version) = (processors(), output_of(&args.holdfast, &["--version"])?);
    Ok(format!(
        "Measured with {NODES} nodes of {version} and {CLIENTS} clients on {cpus} CPUs ({model}).\n\n\
         | what | figure |\n|---|---|\n{}",
        rows.concat()
    ))
}

fn turn(work: Work, rate: f64, duration: Duration) -> Turn {
    let pieces = (rate * duration.as_secs_f64() * SPARE_FACTOR) as usize;
    Turn { work, clients: CLIENTS, pieces: pieces.max(CLIENTS), duration, rate: None }
}

fn rate(measured: &Measured) -> f64 {
    measured.done as f64 / measured.took.as_secs_f64()
}

/// Returns a first estimate of a cluster's rate.
async fn trial(cluster: &mut HoldfastCluster, work: Work) -> Outcome<f64> {
    let turn = Turn { work, clients: CLIENTS, pieces: TRIAL_PIECES, duration: INTERVAL, rate: None };
    Ok(rate(&cluster.turn(&turn).await?))
}

/// Lets a cluster with an archive and one without take turns. Returns the rate of locks, and the table's row.
async fn cost(
    args: &ArchiveArgs,
    dir: &Path,
    with: &mut HoldfastCluster,
    duration: Duration,
) -> Outcome<(f64, String)> {
    let mut without = HoldfastCluster::start(&args.holdfast, &dir.join("plain"), NODES).await?;
    let mut expected = trial(with, Work::Lock).await?.max(trial(&mut without, Work::Lock).await?);
    let mut rates: Vec<[f64; 2]> = Vec::new();
    for round in 0..args.rounds as usize {
        eprintln!("throughput: round {} of {} …", round + 1, args.rounds);
        let (turn, clusters, mut pair) = (turn(Work::Lock, expected, duration), [&mut *with, &mut without], [0.0; 2]);
        for at in [round % 2, 1 - round % 2] {
            pair[at] = rate(&clusters[at].turn(&turn).await?);
        }
        expected = pair[0].max(pair[1]);
        rates.push(pair);
    }
    let costs = || rates.iter().map(|[with, without]| 100.0 * (1.0 - with / without));
    let (least, most) = (costs().fold(f64::INFINITY, f64::min), costs().fold(f64::NEG_INFINITY, f64::max));
    let [with, without] = [0, 1].map(|at| grouped(median(rates.iter().map(|pair| pair[at]))));
    let figure = format!("{:.1} % (rounds: {least:.1} to {most:.1} %)", median(costs()));
    let what = format!("cost in throughput: {with} locks a second with the archive, {without} without");
    Ok((expected, format!("| {what} | {figure} |\n")))
}

/// Writes at short intervals until it is dropped or fails.
async fn probe(cluster: &HoldfastCluster, probes: &mut Vec<Probe>) -> Outcome<()> {
    let mut http = Http::open(cluster.address(0)).await?;
    loop {
        let reply = http.post("/api/users/guest", None, "{}".into()).await?;
        let guest: Value = serde_json::from_slice(&reply.body).unwrap_or_default();
        // An id begins with four digits of the lineage, and twelve of the log index.
        let index = guest["id"].as_str().and_then(|id| u64::from_str_radix(id.get(4..16)?, 16).ok());
        probes.extend(index.map(|index| (Instant::now(), index)));
        sleep(PROBE_INTERVAL).await;
    }
}

impl<'a> Archiving<'a> {
    async fn start(program: &'a Path, dir: PathBuf) -> Outcome<Archiving<'a>> {
        let store = dir.join("store").display().to_string();
        let cluster = HoldfastCluster::start_with(program, &dir, NODES, &["--backup-to", &store]).await?;
        let archiving = Archiving { cluster, program, dir, store };
        archiving.wait_until_archived(1).await?;
        Ok(archiving)
    }

    fn backup(&self, args: &[&str]) -> Outcome<Value> {
        Ok(serde_json::from_str(&output_of(self.program, &[&["backup"], args, &["--json"]].concat())?)?)
    }

    /// Restores from `store` in a drill, which a running cluster allows, and returns the command's output.
    fn restore(&self, store: &str, args: &[&str]) -> Outcome<Value> {
        let scratch = self.dir.display().to_string();
        self.backup(&[&["drill", "--no-record", "--from", store, "--scratch", &scratch], args].concat())
    }

    async fn wait_until_archived(&self, index: u64) -> Outcome<()> {
        let reached = || self.backup(&["list", "--from", &self.store]).ok()?["reaches"]["index"].as_u64();
        let waiting = async {
            while reached() < Some(index) {
                sleep(INTERVAL / 10).await;
            }
        };
        Ok(timeout(ARCHIVE_TIMEOUT, waiting).await.map_err(|_| format!("the archive does not get entry {index}"))?)
    }

    async fn stock(&mut self, turn: &Turn) -> Outcome<Stock> {
        let tickets = self.cluster.put_on_sale(turn.pieces).await?;
        self.cluster.stock(tickets, turn).await
    }

    /// Sells after a backup, and replays a quarter, half and all of the sale. Returns the table's rows.
    async fn replay(&mut self, name: &str, turn: &Turn) -> Outcome<Vec<String>> {
        let stock = self.stock(turn).await?;
        let operator = self.cluster.operator(0).to_string();
        let backup = self.backup(&["create", "--to", &self.store, "--operator", &operator])?;
        let backup = backup["backup"].as_str().ok_or("a backup without a name")?;
        let (began, mut probes) = (Instant::now(), Vec::new());
        let sold = tokio::select! {
            biased;
            sold = self.cluster.work(stock, turn) => sold?,
            Err(error) = probe(&self.cluster, &mut probes) => return Err(error),
        };
        self.wait_until_archived(probes.last().ok_or("no write was acknowledged during the sale")?.1).await?;
        let mut rows = Vec::new();
        for (part, divisor) in [("a quarter of ", 4), ("half of ", 2), ("", 1)] {
            let last = probes.iter().rfind(|(at, _)| *at <= began + sold.took / divisor);
            let (at, index) = last.unwrap_or(&probes[0]);
            let restored = self.restore(&self.store, &["--backup", backup, "--until", &index.to_string()])?;
            let (replay_s, sale_s) =
                (restored["replay_seconds"].as_f64().ok_or("no time")?, (*at - began).as_secs_f64());
            let what = format!("replay of {part}{} {name}, made in {sale_s:.1} s", grouped(sold.done as f64));
            rows.push(format!("| {what} | {replay_s:.2} s: {:.1} % |\n", 100.0 * replay_s / sale_s));
        }
        Ok(rows)
    }

    /// Resolves when the leader has uploaded a segment.
    async fn next_upload(&self) -> Outcome<()> {
        let count = || -> Outcome<usize> {
            let cluster =
                fs::read_dir(Path::new(&self.store).join("archive"))?.next().ok_or("there is no archive")??;
            Ok(fs::read_dir(cluster.path())?.count())
        };
        let before = count()?;
        while count()? == before {
            sleep(PROBE_INTERVAL).await;
        }
        Ok(())
    }

    /// Kills all nodes under load, some time after an upload, and restores. Returns the age of the first lost write.
    async fn destroy(mut self, turn: &Turn, after_upload: Duration) -> Outcome<Duration> {
        let (stock, mut probes) = (self.stock(turn).await?, Vec::new());
        let moment = async {
            // This upload has the first entries of the load, and so has every later one.
            sleep(INTERVAL / 4).await;
            self.next_upload().await?;
            sleep(after_upload).await;
            Outcome::Ok(())
        };
        tokio::select! {
            biased;
            reached = moment => reached?,
            Err(error) = probe(&self.cluster, &mut probes) => return Err(error),
            // If the tickets run out sooner, the load was there until this moment too.
            sold = self.cluster.work(stock, turn) => drop(sold?),
        }
        // An upload in flight would end with its machine, so it must not arrive.
        let (left, destroyed) = (format!("{}-left", self.store), Instant::now());
        fs::rename(&self.store, &left)?;
        (0..NODES).try_for_each(|node| self.cluster.process(node).signal(Signal::KILL))?;
        let index = self.restore(&left, &[])?["index"].as_u64().ok_or("a restore without an index")?;
        Ok(probes.iter().find(|(_, written)| *written > index).map_or(Duration::ZERO, |(at, _)| destroyed - *at))
    }
}
