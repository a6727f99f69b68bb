//! `holdfast bench lock`: how many locks a second, and how long one takes. The other benchmarks are in the files that
//! are named after them.
//!
//! One request is one `POST /api/orders` for a ticket that nobody holds, by a signed-in user. Each connection has one
//! request in flight and its own user. Users may hold few locks at a time (policy), so there are two ways to run:
//!
//! - With `--operator`, the limit is raised for the run and restored afterwards. Each connection has as many users as
//!   its tickets need, so every request is a lock.
//! - Without it, each lock is cancelled before the next one, on the same connection. The cancellation counts neither
//!   for the latencies nor for the rate, but the cluster has to do it.
//!
//! There is deliberately no fixed arrival rate. The latencies are those of closed loops; `holdfast bench sale` has
//! buyers who arrive whether or not others are served.

mod accounts;
mod connection;
mod cost;
mod failover;
mod http;
mod prepare;
mod relay;
mod sale;
mod shows;
mod waiting;

use std::path::PathBuf;
use std::time::{Duration, Instant};

use clap::{Args, Subcommand};
use comfy_table::{CellAlignment, Table, presets};
use holdfast_ledger::limits::LOCKS_PER_USER_MAX;
use holdfast_measure::disk;
use holdfast_measure::page::PageError;
use tokio::task::JoinSet;

use crate::client::Client;
use crate::failure::Failure;
use crate::testbed::policy::PolicyChange;
use connection::{Connection, Measured};
use http::Target;
use prepare::{TIMEOUT, create_tickets, sign_up_users};

/// The default rate of locks, a second, for which tickets are prepared.
const TICKETS_PER_SECOND: u64 = 30_000;
/// Tickets for each connection when they are freed again.
const TICKETS_RECYCLED: u64 = 64;
/// The disk is measured for this long.
const DISK_DURATION: Duration = Duration::from_secs(3);

/// Measure a cluster
#[derive(Debug, Subcommand)]
pub enum BenchCommand {
    Lock(LockArgs),
    Sale(sale::SaleArgs),
    Cost(cost::CostArgs),
    Shows(shows::ShowsArgs),
    Accounts(accounts::AccountsArgs),
    Waiting(waiting::WaitingArgs),
    Relay(relay::RelayArgs),
    Failover(failover::FailoverArgs),
}

/// Measure the rate and the latency of locks over HTTP
#[derive(Debug, Args)]
pub struct LockArgs {
    /// URLs of the nodes, comma-separated; connections are spread over them. Plain http only
    #[arg(long, env = "HOLDFAST_URL", value_delimiter = ',', required = true, value_name = "URL")]
    pub url: Vec<String>,
    /// Connections, each with one request in flight and its own users
    #[arg(long, default_value_t = 64, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=4_096))]
    pub connections: u32,
    /// Length of the measurement
    #[arg(long, default_value_t = 10, value_name = "S", value_parser = clap::value_parser!(u32).range(1..=600))]
    pub seconds: u32,
    /// Operator address of a node: raises the limit of locks a user for the run, so that nothing needs to be cancelled
    #[arg(long, value_name = "ADDR")]
    pub operator: Option<String>,
    /// Tickets to prepare; each is locked once, and the run ends when none is left [default: enough for 30,000 a
    /// second]
    #[arg(long, requires = "operator", value_name = "N", value_parser = clap::value_parser!(u64).range(1..=20_000_000))]
    pub tickets: Option<u64>,
    /// Send an Idempotency-Key with every lock
    #[arg(long)]
    pub idempotency_keys: bool,
    /// Also measure writes of 8 kB with fdatasync in this directory, just before the run
    #[arg(long, value_name = "DIR")]
    pub fsync_dir: Option<PathBuf>,
}

pub async fn run(command: BenchCommand) -> Result<(), Failure> {
    match command {
        BenchCommand::Lock(args) => lock(args).await,
        BenchCommand::Sale(args) => sale::run(args).await,
        BenchCommand::Cost(args) => cost::run(args).await,
        BenchCommand::Shows(args) => shows::run(args).await,
        BenchCommand::Accounts(args) => accounts::run(args).await,
        BenchCommand::Waiting(args) => waiting::run(args).await,
        BenchCommand::Relay(args) => relay::run(args).await,
        BenchCommand::Failover(args) => failover::run(args).await,
    }
}

async fn lock(args: LockArgs) -> Result<(), Failure> {
    let targets = args.url.iter().map(|url| Target::parse(url)).collect::<Result<Vec<_>, _>>()?;
    let client = Client::new(&args.url, TIMEOUT)?;
    let connections = u64::from(args.connections);
    let recycle = args.operator.is_none();
    let tickets = args.tickets.unwrap_or(match recycle {
        true => connections * TICKETS_RECYCLED,
        false => u64::from(args.seconds) * TICKETS_PER_SECOND,
    });
    let share = tickets.div_ceil(connections);
    let users_each = if recycle { 1 } else { share.div_ceil(u64::from(LOCKS_PER_USER_MAX)) };
    let users = connections * users_each;
    say_aside!("preparing {users} users and {tickets} tickets …");
    let run = format!("{:08x}", rand::random::<u32>());
    // Users come last, because millions of tickets take minutes and a session ends after a quarter of an hour.
    let tickets = create_tickets(&client, tickets, &run).await?;
    let users = sign_up_users(&client, users, &run).await?;
    let limit = match &args.operator {
        Some(operator) => Some(PolicyChange::raise_locks(operator, LOCKS_PER_USER_MAX).await?),
        None => None,
    };
    let disk = match args.fsync_dir.clone() {
        Some(dir) => Some(fdatasync_rate(dir).await?),
        None => None,
    };

    say_aside!("measuring for {} s …", args.seconds);
    let until = Instant::now() + Duration::from_secs(u64::from(args.seconds));
    let started = Instant::now();
    let mut running = JoinSet::new();
    let shares = users.chunks(users_each as usize).zip(tickets.chunks(share as usize));
    for (number, (users, tickets)) in shares.enumerate() {
        let target = targets[number % targets.len()].clone();
        let connection = Connection::new(target, users, tickets, recycle, args.idempotency_keys)?;
        running.spawn(connection.run(until));
    }
    let mut measured = Measured::new();
    let mut used_up = false;
    while let Some(joined) = running.join_next().await {
        let (part, ran_out) = joined.map_err(|error| Failure::failed(format!("a connection's task: {error}")))?;
        measured.add(part);
        used_up |= ran_out;
    }
    let took = started.elapsed();
    if let Some(limit) = limit {
        limit.undo().await?;
    }
    print(&args, &measured, took, disk, recycle, used_up);
    if measured.latencies_us.is_empty() { Err(Failure::failed("not a single lock was granted")) } else { Ok(()) }
}

fn print(args: &LockArgs, measured: &Measured, took: Duration, disk: Option<f64>, recycle: bool, used_up: bool) {
    let latencies = &measured.latencies_us;
    let milliseconds = |quantile: f64| format!("{:.2} ms", latencies.value_at_quantile(quantile) as f64 / 1_000.0);
    let mut rows = vec![
        ("connections".to_string(), args.connections.to_string()),
        ("nodes".to_string(), args.url.len().to_string()),
        ("locks".to_string(), latencies.len().to_string()),
        ("seconds".to_string(), format!("{:.1}", took.as_secs_f64())),
        ("locks a second".to_string(), format!("{:.0}", latencies.len() as f64 / took.as_secs_f64())),
        ("p50".to_string(), milliseconds(0.5)),
        ("p99".to_string(), milliseconds(0.99)),
        ("p99.9".to_string(), milliseconds(0.999)),
        ("slowest".to_string(), milliseconds(1.0)),
        ("errors".to_string(), measured.errors.values().sum::<u64>().to_string()),
    ];
    rows.extend(measured.errors.iter().map(|(code, count)| (format!("  {code}"), count.to_string())));
    if let Some(rate) = disk {
        rows.push(("8 kB writes with fdatasync a second".to_string(), format!("{rate:.0}")));
    }
    let mut table = Table::new();
    table.load_style(presets::UTF8_FULL_CONDENSED);
    for (name, value) in rows {
        table.add_row([name, value]);
    }
    if let Some(values) = table.column_mut(1) {
        values.set_cell_alignment(CellAlignment::Right);
    }
    say!("{table}");
    if recycle {
        say!("Each lock was cancelled before the connection's next one: the cluster did as many cancellations.");
    }
    if used_up {
        say!("A connection ran out of tickets before the time was over: --tickets says how many to prepare.");
    }
}

impl From<PageError> for Failure {
    fn from(error: PageError) -> Failure {
        match error {
            PageError::Unusable { .. } => Failure::usage(error),
            PageError::NotWritten { .. } => Failure::failed(error),
        }
    }
}

/// Returns the number of synced writes per second that the disk of `dir` takes.
async fn fdatasync_rate(dir: PathBuf) -> Result<f64, Failure> {
    let name = dir.display().to_string();
    let probe = tokio::task::spawn_blocking(move || disk::probe(&dir, DISK_DURATION));
    let syncs = probe.await.map_err(|error| Failure::failed(format!("--fsync-dir: {error}")))?;
    Ok(syncs.map_err(|error| Failure::cannot_start(format!("--fsync-dir {name}: {error}")))?.per_second)
}
