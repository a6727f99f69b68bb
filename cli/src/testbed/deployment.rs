//! All parts that sell tickets, as processes on loopback: nodes, a broker, and the services.
//!
//! `demo` shows them, and the fault tests kill one after the other. Every part is the real binary.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use holdfast_measure::process::Guarded;
use rustix::process::Signal;

use crate::failure::Failure;
use crate::testbed::cluster::{Cluster, Plan};
use crate::testbed::nats_server::NatsServer;

/// Timeout for a service to become ready.
const READY_TIMEOUT: Duration = Duration::from_secs(60);

/// The programs to start.
#[derive(Debug, Clone)]
pub struct DeploymentPlan {
    pub nodes: Plan,
    /// The nats-server program.
    pub broker: PathBuf,
    /// The number of payments services, and their flags for the provider.
    pub payments: (usize, Vec<String>),
    /// The number of notifications services, and their flags for mail.
    pub notifications: (usize, Vec<String>),
}

/// One service's process, running or not. Dropping it kills it.
pub struct Worker {
    holdfast: PathBuf,
    args: Vec<String>,
    /// The file with its standard error.
    pub log: PathBuf,
    running: Option<Guarded>,
    /// The address of its health checks, metrics and webhooks. It differs after every start.
    pub url: String,
}

/// All processes. Dropping it kills them.
pub struct Deployment {
    // Fields are dropped in this order: services first, then the nodes, then the parts that both depend on.
    pub payments: Vec<Worker>,
    pub notifications: Vec<Worker>,
    pub cluster: Cluster,
    pub broker: NatsServer,
    program: PathBuf,
    dir: PathBuf,
}

impl Deployment {
    /// Starts all parts and waits until they are ready.
    pub async fn start(plan: DeploymentPlan) -> Result<Deployment, Failure> {
        let (program, dir) = (plan.nodes.program.clone(), plan.nodes.dir.clone());
        let broker = NatsServer::start(&program, &plan.broker, &dir).await?;
        let mut nodes = plan.nodes;
        nodes.flags.extend(["--nats".into(), broker.url()]);
        let cluster = Cluster::start(nodes).await?;
        let mut deployment =
            Deployment { payments: Vec::new(), notifications: Vec::new(), cluster, broker, program, dir };
        let nats = deployment.broker.url();
        for (service, (copies, flags)) in [("payments", plan.payments), ("notifications", plan.notifications)] {
            // A test may start its nodes later.
            if !deployment.cluster.members.is_empty() {
                deployment.add_service(service, copies, &nats, &flags).await?;
            }
        }
        Ok(deployment)
    }

    /// Starts `copies` more instances of `payments` or `notifications`, with the broker at `nats`, and waits until they
    /// are ready.
    pub async fn add_service(
        &mut self,
        service: &str,
        copies: usize,
        nats: &str,
        flags: &[String],
    ) -> Result<(), Failure> {
        let key = self.dir.join(format!("{service}.key"));
        self.admit(service, &key).await?;
        for _ in 0..copies {
            let mut args = vec![service.to_string(), "--nats".into(), nats.to_string()];
            args.extend(["--api".into(), self.cluster.urls().join(","), "--key".into(), key.display().to_string()]);
            args.extend(["--listen".into(), "127.0.0.1:0".into()]);
            args.extend(flags.iter().cloned());
            let workers = if service == "payments" { &mut self.payments } else { &mut self.notifications };
            let log = self.dir.join(format!("{service}-{}.log", workers.len() + 1));
            let mut worker = Worker { holdfast: self.program.clone(), args, log, running: None, url: String::new() };
            worker.restart().await?;
            workers.push(worker);
        }
        Ok(())
    }

    /// Makes a key for a service and registers it in the cluster.
    async fn admit(&self, service: &str, key: &Path) -> Result<(), Failure> {
        let operator = format!("http://{}", self.cluster.members[0].operator);
        let mut command = Command::new(&self.program);
        command.args(["keys", "service", service, "--operator", &operator]).arg("--key").arg(key).stdin(Stdio::null());
        // The nodes here have no certificates.
        for name in ["HOLDFAST_TLS_CERT", "HOLDFAST_TLS_KEY", "HOLDFAST_TLS_CA"] {
            command.env_remove(name);
        }
        let output = tokio::task::spawn_blocking(move || command.output()).await;
        match output {
            Ok(Ok(output)) if output.status.success() => Ok(()),
            Ok(Ok(output)) => {
                Err(Failure::cannot_start(format!("keys service: {}", String::from_utf8_lossy(&output.stderr))))
            }
            Ok(Err(error)) => Err(Failure::cannot_start(format!("keys service: {error}"))),
            Err(error) => Err(Failure::cannot_start(format!("keys service: {error}"))),
        }
    }

    /// Ends all parts gracefully. Blocks.
    pub fn stop(&mut self) {
        self.payments.iter_mut().chain(&mut self.notifications).for_each(Worker::stop);
        self.cluster.stop_all();
        self.broker.stop();
    }
}

impl Worker {
    /// Starts another instance with the same flags.
    pub async fn twin(&self) -> Result<Worker, Failure> {
        let (holdfast, args, log) = (self.holdfast.clone(), self.args.clone(), self.log.with_extension("twin.log"));
        let mut twin = Worker { holdfast, args, log, running: None, url: String::new() };
        twin.restart().await?;
        Ok(twin)
    }

    /// Starts a worker that is not running, and waits until it is ready.
    pub async fn restart(&mut self) -> Result<(), Failure> {
        assert!(self.running.is_none(), "only a stopped worker is started");
        let mut guarded = Guarded::start(&self.holdfast, &self.holdfast, &self.args, &[], &self.log)?;
        let line = guarded.wait_for_line("ready: ", READY_TIMEOUT).await?;
        self.url = line.split_whitespace().find(|word| word.starts_with("http")).unwrap_or_default().to_string();
        self.running = Some(guarded);
        Ok(())
    }

    /// Ends the worker at once, as `kill -9` does.
    pub fn kill(&mut self) {
        if let Some(running) = self.running.take() {
            running.kill();
        }
    }

    /// Asks the worker to stop, and waits for it. Blocks.
    pub fn stop(&mut self) {
        if let Some(running) = self.running.take() {
            // A worker that ends badly leaves its work for others to continue, as it is designed to.
            let _ = running.stop();
        }
    }

    pub fn pid(&self) -> Option<u32> {
        self.running.as_ref().map(Guarded::pid)
    }

    pub fn pause(&self) -> std::io::Result<()> {
        self.running.as_ref().map_or(Ok(()), |running| running.signal(Signal::STOP))
    }

    pub fn resume(&self) -> std::io::Result<()> {
        self.running.as_ref().map_or(Ok(()), |running| running.signal(Signal::CONT))
    }
}
