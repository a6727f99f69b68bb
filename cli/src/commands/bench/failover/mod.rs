//! `holdfast bench failover`: how long a cluster is without a leader, as its clients see it.
//!
//! Three nodes run on loopback, on a test network that can be cut. A steady stream of writes and reads goes to each
//! node that is not affected. Then the leader fails, as often as requested, in one of these ways:
//!
//! - `kill`: SIGKILL; healed by starting it again;
//! - `stop`: SIGSTOP; healed by SIGCONT;
//! - `partition`: no message passes between it and the others, and no connection is closed; healed by opening the
//!   links;
//! - `transfer`: leadership is transferred to another node, as `holdfast cluster transfer` does;
//! - `drain`: SIGTERM, after which it transfers leadership and exits; healed by starting it again.
//!
//! A write is a lock on a ticket that nobody holds, with its own key. It counts if it was first sent after the failure,
//! and another node acknowledges it. Between two failures all nodes vote and are ready again.
//!
//! A round has a time limit. If nothing was acknowledged by then, everything is healed, and the round counts with the
//! time until the first acknowledgement. The report shows how many rounds exceeded the limit. A round that fails is
//! counted with its reason, and the next one begins after everything was healed. The streams write as one buyer after
//! the other, because the ledger bounds the idempotency keys of one user. Only a few figures of each round are stored,
//! and the nodes purge their logs as usual. So hundreds of rounds need some hundreds of megabytes in the directory for
//! temporary files.
//!
//! It deliberately does not measure clients that insist on a dead node. Clients ask another one.

mod act;
mod report;
mod stream;

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::{Args, ValueEnum};
use holdfast_measure::page::Page;
use serde::Serialize;

use super::prepare::{TIMEOUT, in_temp_dir};
use crate::client::Client;
use crate::failure::Failure;
use crate::testbed::cluster::{Cluster, Plan};
use crate::testbed::faulty_network::Net;
use crate::testbed::policy::PolicyChange;
use report::Report;
use stream::{RequestKind, Stream};

const NODES: usize = 3;
/// Responses that each stream has had before the leader fails.
const STEADY_ANSWERS: usize = 20;
/// How long streams may take to start, and a healed cluster to acknowledge.
const HEALED_MAX: Duration = Duration::from_secs(60);
/// Failed rounds of one kind after which no more are tried.
const FAILED_MAX: usize = 10;
/// Nodes measure their round trips once a second.
const WARM_UP: Duration = Duration::from_secs(1);
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// The faults of a leader.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    /// SIGKILL
    Kill,
    /// SIGSTOP
    Stop,
    /// Cut off from the other nodes, which are not told
    Partition,
    /// Leadership is transferred
    Transfer,
    /// SIGTERM
    Drain,
}

/// Measure the time without a leader: three nodes on loopback, whose leader fails in several ways
#[derive(Debug, Args)]
pub struct FailoverArgs {
    /// Rounds for each fault
    #[arg(long, default_value_t = 10, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=10_000))]
    pub times: u32,
    /// Faults, separated by commas [default: all]
    #[arg(long, value_enum, value_delimiter = ',', value_name = "KIND")]
    pub kind: Vec<Kind>,
    /// Limit of a round, in seconds: after it the fault is healed, and the round counts as over the limit
    #[arg(long, default_value_t = 60, value_name = "S", value_parser = clap::value_parser!(u32).range(1..=600))]
    pub limit_s: u32,
    /// Time between two writes to a node, in milliseconds: slow nodes get a longer one, which is less precise
    #[arg(long, default_value_t = 20, value_name = "MS", value_parser = clap::value_parser!(u64).range(20..=1_000))]
    pub interval_ms: u64,
    /// Start new nodes for each round, so that no failure detector remembers an earlier failure
    #[arg(long)]
    pub new_nodes: bool,
    /// Print one JSON object
    #[arg(long)]
    pub json: bool,
    /// Put the table between the markers of this page
    #[arg(long, value_name = "FILE")]
    pub write: Option<PathBuf>,
}

/// The result of one round.
#[derive(Debug, Clone, Copy)]
pub struct Round {
    /// Nobody acknowledged anything before the limit, and all was healed.
    pub over_limit: bool,
    /// The time from the fault to the first acknowledged write at another node. For a transfer, the longest time between
    /// two acknowledgements.
    pub writes: Duration,
    /// The same for linearizable reads.
    pub reads: Duration,
    /// The slowest request to another node, from its first try to its response.
    pub slowest: Duration,
    /// How many terms it took.
    pub terms: u64,
}

pub async fn run(args: FailoverArgs) -> Result<(), Failure> {
    let page = args.write.as_deref().map(|path| Page::open(path, "holdfast bench failover")).transpose()?;
    let (reports, ended) = in_temp_dir(async |dir: &Path| measure(&args, dir).await).await?;
    match args.json {
        true => say!("{}", report::json(&reports)),
        false => report::print(&reports),
    }
    ended?;
    match reports.iter().flat_map(|report| &report.failed).next() {
        Some(first) => {
            let failed: usize = reports.iter().map(|report| report.failed.len()).sum();
            Err(Failure::failed(format!("rounds that failed: {failed}; the first: {first}")))
        }
        None => page.map_or(Ok(()), |page| Ok(page.put(&report::markdown(&reports))?)),
    }
}

/// Runs all rounds. Returns their reports, and the error that ended them early.
async fn measure(args: &FailoverArgs, dir: &Path) -> Result<(Vec<Report>, Result<(), Failure>), Failure> {
    let kinds = if args.kind.is_empty() { Kind::value_variants() } else { &args.kind };
    let limit = Duration::from_secs(u64::from(args.limit_s));
    let mut stage = Stage::open(&dir.join("nodes")).await?;
    let mut reports = Vec::new();
    let mut ended = Ok(());
    for kind in kinds {
        let mut report = Report { kind: *kind, limit, rounds: Vec::new(), failed: Vec::new() };
        ended = stage.rounds(args, &mut report).await;
        reports.push(report);
        if ended.is_err() {
            break;
        }
    }
    stage.cluster.stop_all();
    Ok((reports, ended))
}

/// The nodes, and a stream for each.
struct Stage {
    dir: PathBuf,
    cluster: Cluster,
    /// Reaches all nodes; it prepares.
    client: Client,
    streams: Vec<Stream>,
}

impl Stage {
    async fn open(dir: &Path) -> Result<Stage, Failure> {
        let program =
            std::env::current_exe().map_err(|error| Failure::cannot_start(format!("own program: {error}")))?;
        let flags = ["--password-memory-kib", "8", "--password-passes", "1"].map(str::to_string).to_vec();
        let plan = Plan { program, dir: dir.to_path_buf(), nodes: NODES, flags };
        let cluster = Cluster::start_on(Net::default(), plan).await?;
        let client = Client::new(&cluster.urls(), TIMEOUT)?;
        PolicyChange::raise_locks_here(&cluster, stream::TICKETS as u32).await?;
        let streams = streams(&client, &cluster).await?;
        Ok(Stage { dir: dir.to_path_buf(), cluster, client, streams })
    }

    /// Replaces the nodes by new ones, and lets them measure their round trips.
    async fn renew(&mut self) -> Result<(), Failure> {
        self.cluster.stop_all();
        let removed = std::fs::remove_dir_all(&self.dir);
        removed.map_err(|error| Failure::failed(format!("{}: {error}", self.dir.display())))?;
        *self = Stage::open(&self.dir).await?;
        tokio::time::sleep(WARM_UP).await;
        Ok(())
    }

    /// Runs the rounds of one fault. Ends early if the cluster cannot be healed after a round, or too many rounds
    /// failed.
    async fn rounds(&mut self, args: &FailoverArgs, report: &mut Report) -> Result<(), Failure> {
        for number in 1..=args.times {
            if args.new_nodes {
                self.renew().await?;
            }
            match self.round(report.kind, report.limit, Duration::from_millis(args.interval_ms)).await {
                Ok(round) => {
                    let late = if round.over_limit { ", over the limit" } else { "" };
                    say_aside!("{:?} {number}: {} ms without a write{late}", report.kind, round.writes.as_millis());
                    report.rounds.push(round);
                }
                Err(failure) => {
                    say_aside!("{:?} {number}: failed: {failure}", report.kind);
                    report.failed.push(failure.message.clone());
                    if report.failed.len() >= FAILED_MAX {
                        return Err(failure);
                    }
                    self.mend().await?;
                }
            }
        }
        Ok(())
    }

    /// Heals everything after a round, and returns new streams without pending requests.
    async fn mend(&mut self) -> Result<(), Failure> {
        act::mend(&mut self.cluster)?;
        self.cluster.wait_for_voters().await?;
        self.streams = streams(&self.client, &self.cluster).await?;
        Ok(())
    }

    /// Injects one fault, and waits until the cluster has recovered.
    async fn round(&mut self, kind: Kind, limit: Duration, interval: Duration) -> Result<Round, Failure> {
        self.cluster.wait_for_voters().await?;
        let leader = self.cluster.wait_for_leader().await?;
        let term = self.term().await;
        let others: Vec<usize> = (0..NODES).filter(|node| *node != leader).collect();
        // The streams do not wait for responses, so a rate above the machine's would measure an overload.
        let mut sustainable = Duration::ZERO;
        for node in &others {
            self.streams[*node].change_buyer(&self.client).await?;
            sustainable += self.streams[*node].time_of_a_turn().await?;
        }
        if sustainable > interval {
            say_aside!("the nodes are slow, so each gets a write only every {} ms", sustainable.as_millis());
        }
        let flowing: Vec<_> = others.iter().map(|node| self.streams[*node].flow(interval.max(sustainable))).collect();
        let answered = |since: Instant, wanted: usize| {
            flowing.iter().all(|flow| flow.seen.count(RequestKind::Write, since) >= wanted)
        };
        let begun = Instant::now();
        if !wait(HEALED_MAX, || answered(begun, STEADY_ANSWERS)).await {
            return Err(Failure::failed(format!("the streams did not start within {HEALED_MAX:?}")));
        }

        let at = Instant::now();
        act::act(&mut self.cluster, kind, leader, others[0]).await?;
        let over = Instant::now();
        let acknowledged = || match kind {
            Kind::Transfer | Kind::Drain => answered(over, STEADY_ANSWERS),
            _ => [RequestKind::Write, RequestKind::Read]
                .iter()
                .all(|what| flowing.iter().any(|flow| flow.seen.count(*what, at) > 0)),
        };
        let over_limit = !wait(limit, acknowledged).await;
        act::heal(&mut self.cluster, kind, leader)?;
        self.cluster.wait_for_voters().await?;
        if over_limit && !wait(HEALED_MAX, acknowledged).await {
            return Err(Failure::failed(format!("healed, and nothing is acknowledged within {HEALED_MAX:?}")));
        }
        let after = self.term().await;
        let mut seen = Vec::new();
        for flow in flowing {
            seen.extend(flow.end().await?);
        }
        let time = |what| match kind {
            Kind::Transfer | Kind::Drain => stream::longest_gap(&seen, what, at),
            _ => stream::first_after(&seen, what, at),
        };
        let slowest = seen.iter().filter(|one| one.sent >= at).map(|one| one.answered - one.sent).max();
        Ok(Round {
            over_limit,
            writes: time(RequestKind::Write),
            reads: time(RequestKind::Read),
            slowest: slowest.unwrap_or_default(),
            terms: after.saturating_sub(term),
        })
    }

    async fn term(&self) -> u64 {
        self.cluster.status().await.iter().flatten().map(|status| status.term).max().unwrap_or(0)
    }
}

/// Opens a stream to each node.
async fn streams(client: &Client, cluster: &Cluster) -> Result<Vec<Stream>, Failure> {
    let mut streams = Vec::new();
    for (node, url) in cluster.urls().into_iter().enumerate() {
        streams.push(Stream::prepare(client, url, node).await?);
    }
    Ok(streams)
}

/// Waits until `reached` is true, for at most `limit`. Returns whether it was.
async fn wait(limit: Duration, reached: impl Fn() -> bool) -> bool {
    let started = Instant::now();
    while !reached() {
        if started.elapsed() > limit {
            return false;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    true
}
