//! `holdfast-bench failover`: the time from a leader's failure to the next acknowledged write, for Holdfast and etcd.
//!
//! Both have three nodes with their default timeouts, and take turns. After the signal, a new write goes to a surviving
//! node every few milliseconds, without waiting for earlier ones. So no client timeout or backoff is in the result.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::{Args, value_parser};
use holdfast_measure::page::Page;
use holdfast_measure::process::Guarded;
use hyper::StatusCode;
use rustix::process::Signal;
use tokio::task::JoinSet;
use tokio::time::{interval, sleep, timeout};

use crate::Outcome;
use crate::http::Http;
use crate::machine::{WorkDir, output_of, processors, whole_path};
use crate::report::cells::grouped;
use crate::report::median;
use crate::systems::etcd::EtcdCluster;
use crate::systems::holdfast::HoldfastCluster;

const NODES: usize = 3;
const FAULTS: [(&str, Signal); 2] = [("killed (SIGKILL)", Signal::KILL), ("halted (SIGSTOP)", Signal::STOP)];
/// The interval between two writes, which is the resolution of the result.
const WRITE_INTERVAL: Duration = Duration::from_millis(10);
/// Writes in flight. Beyond this number, the oldest ones are abandoned.
const WRITES_MAX: u32 = 400;
/// A cluster is healthy for this long before a fault, plus a random time, so that faults hit all phases of its timers.
const STEADY: Duration = Duration::from_millis(1_500);
const STEADY_JITTER_MS: u64 = 300;
const ROUND_TIMEOUT: Duration = Duration::from_secs(180);

/// Compare the failover of Holdfast and etcd
#[derive(Debug, Args)]
pub struct FailoverArgs {
    /// The program `holdfast`
    #[arg(long, value_name = "FILE")]
    holdfast: PathBuf,
    /// Rounds for each system and fault
    #[arg(long, default_value_t = 20, value_name = "N", value_parser = value_parser!(u32).range(1..=1_000))]
    times: u32,
    /// Directory for the data, on a disk; it is removed afterwards
    #[arg(long, default_value = "/var/tmp", value_name = "DIR")]
    dir: PathBuf,
    /// Put the table between the markers of this page
    #[arg(long, value_name = "FILE")]
    write: Option<PathBuf>,
}

/// Three nodes of a replicated system.
trait Cluster {
    fn process(&self, node: usize) -> &Guarded;
    async fn leads(&self, node: usize) -> Outcome<bool>;
    /// Returns a write through a node, which resolves when it is acknowledged.
    fn write(&self, node: usize) -> impl Future<Output = Outcome<()>> + Send + 'static;
}

pub async fn run(mut args: FailoverArgs) -> Outcome<()> {
    args.holdfast = whole_path("--holdfast", &args.holdfast)?;
    let page = args.write.as_deref().map(|path| Page::open(path, "holdfast-bench failover")).transpose()?;
    let dir = WorkDir::make(&args.dir)?;
    let table = dir.keep_logs_of(measure(&args, dir.path())).await?;
    println!("{table}");
    page.map_or(Ok(()), |page| Ok(page.put(&table)?))
}

async fn measure(args: &FailoverArgs, dir: &Path) -> Outcome<String> {
    let (dir, mut rows, mut etcd_version) = (dir.join("round"), String::new(), String::new());
    for (fault, signal) in FAULTS {
        let (mut ours, mut theirs) = (Vec::new(), Vec::new());
        for number in 1..=args.times {
            eprintln!("{fault}: round {number} of {} …", args.times);
            // New nodes make the failures independent: a failure detector remembers the last one.
            fs::create_dir(&dir)?;
            let holdfast = HoldfastCluster::start(&args.holdfast, &dir.join("holdfast"), NODES).await?;
            ours.push(round(holdfast, signal).await.map_err(|error| format!("Holdfast, {fault}: {error}"))?);
            let etcd = EtcdCluster::start(&args.holdfast, &dir).await?;
            etcd_version.clone_from(&etcd.version);
            theirs.push(round(etcd, signal).await.map_err(|error| format!("etcd, {fault}: {error}"))?);
            fs::remove_dir_all(&dir)?;
        }
        rows += &(row(fault, "Holdfast", &ours) + &row(fault, "etcd", &theirs));
    }
    let ((cpus, model), version) = (processors(), output_of(&args.holdfast, &["--version"])?);
    Ok(format!(
        "Measured on {cpus} CPUs ({model}).\nVersions: {version}; {etcd_version}.\n\n\
         | the leader is | system | rounds | min | median | max |\n|---|---|---|---|---|---|\n{rows}"
    ))
}

fn row(fault: &str, system: &str, times: &[Duration]) -> String {
    let ms = || times.iter().map(|time| time.as_secs_f64() * 1_000.0);
    let cells = [ms().fold(f64::INFINITY, f64::min), median(ms()), ms().fold(0.0, f64::max)];
    format!("| {fault} | {system} | {} | {} ms |\n", times.len(), cells.map(grouped).join(" ms | "))
}

/// Sends `signal` to the leader, and stops the cluster afterwards. Returns the time until another node acknowledged a write.
async fn round(cluster: impl Cluster, signal: Signal) -> Outcome<Duration> {
    let round = async {
        let leader = steady_leader(&cluster).await;
        let survivors: Vec<usize> = (0..NODES).filter(|node| *node != leader).collect();
        cluster.process(leader).signal(signal)?;
        let failed = Instant::now();
        first_write(&cluster, &survivors).await;
        let took = failed.elapsed();
        if signal == Signal::STOP {
            cluster.process(leader).signal(Signal::CONT)?;
        }
        Ok(took)
    };
    timeout(ROUND_TIMEOUT, round).await.map_err(|_| format!("a round has not ended after {ROUND_TIMEOUT:?}"))?
}

/// Waits until every node acknowledges writes and exactly one leads. Returns that one.
async fn steady_leader(cluster: &impl Cluster) -> usize {
    loop {
        for node in 0..NODES {
            first_write(cluster, &[node]).await;
        }
        sleep(STEADY + Duration::from_millis(rand::random_range(0..STEADY_JITTER_MS))).await;
        let mut leaders = Vec::new();
        for node in 0..NODES {
            leaders.extend(cluster.leads(node).await.is_ok_and(|leads| leads).then_some(node));
        }
        if let [leader] = leaders[..] {
            return leader;
        }
    }
}

/// Sends writes to the nodes in turn, until one is acknowledged.
async fn first_write(cluster: &impl Cluster, nodes: &[usize]) {
    let (mut writes, mut ticks, mut nodes) = (JoinSet::new(), interval(WRITE_INTERVAL), nodes.iter().cycle());
    loop {
        tokio::select! {
            biased;
            Some(written) = writes.join_next() => if matches!(written, Ok(Ok(Ok(())))) {
                return;
            },
            _ = ticks.tick() => {
                let node = *nodes.next().expect("there is a node");
                writes.spawn(timeout(WRITE_INTERVAL * WRITES_MAX, cluster.write(node)));
            }
        }
    }
}

impl Cluster for HoldfastCluster {
    fn process(&self, node: usize) -> &Guarded {
        HoldfastCluster::process(self, node)
    }

    async fn leads(&self, node: usize) -> Outcome<bool> {
        HoldfastCluster::leads(self, node).await
    }

    /// Begins a guest's session: one log entry that needs nothing else.
    fn write(&self, node: usize) -> impl Future<Output = Outcome<()>> + Send + 'static {
        let address = self.address(node);
        async move {
            let reply = Http::open(address).await?.post("/api/users/guest", None, "{}".into()).await?;
            if reply.status == StatusCode::CREATED { Ok(()) } else { Err(reply.summary().into()) }
        }
    }
}

impl Cluster for EtcdCluster {
    fn process(&self, node: usize) -> &Guarded {
        EtcdCluster::process(self, node)
    }

    async fn leads(&self, node: usize) -> Outcome<bool> {
        EtcdCluster::leads(self, node).await
    }

    fn write(&self, node: usize) -> impl Future<Output = Outcome<()>> + Send + 'static {
        EtcdCluster::write(self, node)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_has_the_extremes_and_the_median() {
        let times = [1_900, 120, 300].map(Duration::from_millis);
        assert_eq!(row("killed", "etcd", &times), "| killed | etcd | 3 | 120 ms | 300 ms | 1,900 ms |\n");
    }
}
