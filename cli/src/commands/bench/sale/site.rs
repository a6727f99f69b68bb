//! The processes of an on-sale, with default settings: nodes, the broker, both services and a payment provider.
//!
//! Where no `nats-server` is installed, the nodes run alone. They then take payments themselves, and no emails are sent.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use holdfast_measure::usage;
use holdfast_services::payments::sandbox_server::conditions::Conditions;
use serde::Serialize;
use tokio::process::Command;
use tokio::sync::Semaphore;
use tokio::time::{Instant, sleep};

use super::args::SaleArgs;
use super::browser::Browser;
use super::mailbox::Mailbox;
use super::pool::Pool;
use super::provider::Provider;
use crate::client::Client;
use crate::commands::bench::http::Target;
use crate::commands::bench::prepare::TIMEOUT;
use crate::failure::Failure;
use crate::node::open_files::OpenFiles;
use crate::testbed::cluster::{Cluster, Plan};
use crate::testbed::deployment::{Deployment, DeploymentPlan};
use crate::testbed::tools;

/// Connections of all buyers. Each needs at most two, and none during a backoff.
const CONNECTIONS_MAX: u64 = 40_000;
const CONNECTIONS_MIN: u64 = 200;
/// One in so many connections is kept for buyers who retry.
const RESERVED_PART: usize = 8;
/// One in so many connections stays open while nobody uses it.
const IDLE_PART: usize = 4;
/// Open files of the benchmark other than its buyers' connections.
const OTHER_FILES: u64 = 500;
/// The processes are idle if they use no more CPU time than this in one sample.
const IDLE_SAMPLE: Duration = Duration::from_millis(250);
const IDLE_US_MAX: u64 = 30_000;
pub const IDLE_TIMEOUT_MAX: Duration = Duration::from_secs(30);

/// The role of a process.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// The node that led at the start.
    Leader,
    Followers,
    Broker,
    Payments,
    Notifications,
    Provider,
    /// The buyers. It is no part of any total.
    Benchmark,
}

/// CPU time by role, in microseconds.
#[derive(Debug, Clone, Default, Serialize)]
pub struct CpuUs(pub BTreeMap<Role, u64>);

impl CpuUs {
    /// Returns the time since `before`, divided among `buyers`.
    pub fn since(&self, before: &CpuUs, buyers: u64) -> CpuUs {
        let each = |role: &Role, us: u64| us.saturating_sub(before.0.get(role).copied().unwrap_or(0)) / buyers.max(1);
        CpuUs(self.0.iter().map(|(role, us)| (*role, each(role, *us))).collect())
    }

    pub fn total(&self) -> u64 {
        self.0.iter().filter(|(role, _)| **role != Role::Benchmark).map(|(_, us)| us).sum()
    }
}

/// The processes to start.
#[derive(Clone)]
pub struct SitePlan {
    pub program: PathBuf,
    pub nodes: usize,
    /// Whether the nodes take a visitor's address from `X-Forwarded-For`.
    pub trusts_proxy: bool,
    /// The nats-server program; `None` for nodes alone.
    pub broker: Option<PathBuf>,
    /// Those of the provider. With its latency, the mail server has one too.
    pub conditions: Conditions,
    pub payments: usize,
    /// The longest wait for the processes to become idle.
    pub idle_timeout: Duration,
}

impl SitePlan {
    pub fn of(args: &SaleArgs) -> Result<SitePlan, Failure> {
        let program =
            std::env::current_exe().map_err(|error| Failure::cannot_start(format!("this program: {error}")))?;
        let broker = match args.nats_server.clone().map_or_else(|| tools::find("nats-server", &program), Ok) {
            Ok(broker) => Some(broker),
            Err(failure) if args.provider_rate.is_some() => return Err(failure),
            Err(failure) => {
                say_aside!("{failure}; the nodes run without a broker, services and emails");
                None
            }
        };
        let idle_timeout = args.duration().min(IDLE_TIMEOUT_MAX);
        let program = args.holdfast.clone().unwrap_or(program);
        Ok(SitePlan {
            program,
            nodes: args.nodes as usize,
            trusts_proxy: args.crowd,
            broker,
            conditions: args.conditions(),
            payments: args.payments as usize,
            idle_timeout,
        })
    }

    /// Asks the program for its version, because `--holdfast` may name another release.
    pub async fn version(&self) -> Result<String, Failure> {
        let output = Command::new(&self.program).arg("--version").output().await;
        let output = output.map_err(|error| Failure::cannot_start(format!("{}: {error}", self.program.display())))?;
        Ok(String::from_utf8_lossy(&output.stdout).trim().trim_start_matches("holdfast ").into())
    }
}

enum Processes {
    All { deployment: Box<Deployment>, provider: Box<Provider> },
    NodesOnly(Box<Cluster>),
}

pub struct Site {
    processes: Processes,
    pids: Vec<(Role, u32)>,
    pub client: Client,
    /// `None` without a broker.
    pub mailbox: Option<Mailbox>,
    pools: Vec<Arc<Pool>>,
    connections: Arc<Semaphore>,
    connections_reserved: usize,
    idle_timeout: Duration,
}

impl Site {
    pub async fn start(plan: SitePlan, dir: &Path) -> Result<Site, Failure> {
        let files = OpenFiles::claim().limit.saturating_sub(OTHER_FILES);
        let connections_max = files.clamp(CONNECTIONS_MIN, CONNECTIONS_MAX) as usize;
        let mailbox = Mailbox::listen(plan.conditions.has_latency).await?;
        let processes = Processes::start(&plan, dir, &mailbox.url).await?;
        let urls = processes.cluster().urls();
        let connections = Arc::new(Semaphore::new(connections_max));
        let pool = |target| Arc::new(Pool::new(target, connections.clone(), connections_max / IDLE_PART / urls.len()));
        Ok(Site {
            pools: urls.iter().map(|url| Target::parse(url).map(pool)).collect::<Result<_, _>>()?,
            pids: processes.pids().await?,
            client: Client::new(&urls, TIMEOUT)?,
            mailbox: matches!(processes, Processes::All { .. }).then_some(mailbox),
            processes,
            connections,
            connections_reserved: connections_max / RESERVED_PART,
            idle_timeout: plan.idle_timeout,
        })
    }

    /// Returns a new browser. Buyers are spread over the nodes by their number, and stay with theirs.
    pub fn browser(&self, number: usize) -> Browser {
        Browser::new(self.pools[number % self.pools.len()].clone())
    }

    /// Returns a new pool for each node, which shares no connection with other buyers.
    pub fn new_pools(&self) -> Vec<Arc<Pool>> {
        self.pools.iter().map(|pool| Arc::new(pool.empty_copy())).collect()
    }

    /// Returns whether the benchmark has a connection for another buyer.
    pub fn has_connections(&self) -> bool {
        self.connections.available_permits() > self.connections_reserved
    }

    /// Waits for the confirmations of these orders, if there is a mail server.
    pub async fn wait_for_emails(&self, orders: impl Iterator<Item = &str>) -> Result<(), Failure> {
        let Some(mailbox) = &self.mailbox else { return Ok(()) };
        match mailbox.confirmations(&orders.collect::<Vec<_>>()).await.contains(&None) {
            true => Err(Failure::failed("a buyer has paid and got no email")),
            false => Ok(()),
        }
    }

    /// Returns the bytes of the pages that [its browsers](Site::browser) have received, and those of all emails.
    pub fn received_bytes(&self) -> [u64; 2] {
        let pages = self.pools.iter().map(|pool| pool.received_bytes.load(Ordering::Relaxed)).sum();
        [pages, self.mailbox.as_ref().map_or(0, Mailbox::bytes)]
    }

    /// Returns the token that makes a user the first operator.
    pub async fn operator_token(&self) -> Result<String, Failure> {
        self.processes.cluster().operator_token().await
    }

    pub fn provider(&self) -> Option<&Provider> {
        match &self.processes {
            Processes::All { provider, .. } => Some(provider),
            Processes::NodesOnly(_) => None,
        }
    }

    pub fn pids(&self) -> &[(Role, u32)] {
        &self.pids
    }

    /// Returns the operator address of the first node.
    pub fn operator(&self) -> String {
        self.processes.cluster().members[0].operator.to_string()
    }

    /// Returns the operator addresses of all nodes.
    pub fn operators(&self) -> Vec<String> {
        self.processes.cluster().members.iter().map(|node| node.operator.to_string()).collect()
    }

    /// Returns the CPU time so far; none on a system that does not report it.
    pub fn cpu_us(&self) -> CpuUs {
        let mut cpu = CpuUs::default();
        for (role, us) in self.pids.iter().filter_map(|(role, pid)| Some((role, usage::cpu_us(*pid)?))) {
            *cpu.0.entry(*role).or_default() += us;
        }
        cpu
    }

    /// Returns the highest memory use of a node since its start.
    pub fn node_memory_bytes(&self) -> Option<u64> {
        self.processes.cluster().members.iter().filter_map(|node| Some(usage::memory_bytes(node.pid()?).ok()?[1])).max()
    }

    /// Waits until the processes have done their deferred work, such as publishing events, or for a limited time.
    pub async fn wait_until_idle(&self) {
        let deadline = Instant::now() + self.idle_timeout;
        while Instant::now() < deadline {
            let before = self.cpu_us();
            sleep(IDLE_SAMPLE).await;
            if self.cpu_us().since(&before, 1).total() <= IDLE_US_MAX {
                return;
            }
        }
    }
}

impl Processes {
    async fn start(plan: &SitePlan, dir: &Path, smtp: &str) -> Result<Processes, Failure> {
        let flags = Vec::from_iter(plan.trusts_proxy.then(|| "--trusted-proxies=127.0.0.1".to_string()));
        let nodes = Plan { program: plan.program.clone(), dir: dir.into(), nodes: plan.nodes, flags };
        let Some(broker) = plan.broker.clone() else {
            return Ok(Processes::NodesOnly(Box::new(Cluster::start(nodes).await?)));
        };
        let provider = Box::new(Provider::start(plan.conditions, dir).await?);
        let payments = (plan.payments, provider.flags.clone());
        let notifications = (1, vec!["--smtp".into(), smtp.into()]);
        let deployment = Deployment::start(DeploymentPlan { nodes, broker, payments, notifications }).await?;
        crate::testbed::policy::let_anybody_sell(&deployment.cluster).await?;
        Ok(Processes::All { deployment: Box::new(deployment), provider })
    }

    fn cluster(&self) -> &Cluster {
        match self {
            Processes::All { deployment, .. } => &deployment.cluster,
            Processes::NodesOnly(cluster) => cluster,
        }
    }

    async fn pids(&self) -> Result<Vec<(Role, u32)>, Failure> {
        let leader = self.cluster().wait_for_leader().await?;
        let role = |index| if index == leader { Role::Leader } else { Role::Followers };
        let nodes = self.cluster().members.iter().enumerate();
        let mut pids: Vec<_> = nodes.map(|(index, node)| (role(index), node.pid())).collect();
        pids.push((Role::Benchmark, Some(std::process::id())));
        if let Processes::All { deployment, provider } = self {
            pids.extend([(Role::Broker, deployment.broker.pid()), (Role::Provider, Some(provider.process.pid()))]);
            pids.extend(deployment.payments.iter().map(|worker| (Role::Payments, worker.pid())));
            pids.extend(deployment.notifications.iter().map(|worker| (Role::Notifications, worker.pid())));
        }
        Ok(pids.into_iter().filter_map(|(role, pid)| Some((role, pid?))).collect())
    }
}
