//! A cluster of real processes on loopback, for `demo`, the replay driver and the crash tests.
//!
//! Each node is this same binary, started as `serve` with a pipe on its standard input. When the parent ends, however
//! it ends, the pipe closes and the node stops. So children never outlive it.

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use holdfast_measure::member::Member;
use holdfast_measure::process::{Guarded, last_line};
use holdfast_services::payments::sandbox_server::ChargeView;
use serde_json::Value;

use crate::failure::Failure;
use crate::node::operator::StatusView;
use crate::testbed::faulty_network::Net;
use crate::tls::{self, OperatorClient};

/// Timeout for all nodes of a fresh cluster to become voters.
const FORM_TIMEOUT: Duration = Duration::from_secs(60);
/// Timeout for a status request, so that a dying node does not delay the others' status.
const STATUS_TIMEOUT: Duration = Duration::from_millis(500);
const BOOK_TIMEOUT: Duration = Duration::from_secs(10);
/// Interval between two checks of the nodes.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// The options of the nodes.
#[derive(Debug, Clone)]
pub struct Plan {
    /// The `holdfast` binary, or one that understands `serve` in the same way.
    pub program: PathBuf,
    /// Each node gets a directory and a log file below this one.
    pub dir: PathBuf,
    pub nodes: usize,
    /// Further flags for every node.
    pub flags: Vec<String>,
}

/// Nodes on loopback. Dropping it kills them.
pub struct Cluster {
    plan: Plan,
    pub members: Vec<Member>,
    operators: OperatorClient,
    /// Carries the traffic between the nodes, if there is one.
    net: Option<Net>,
}

impl Cluster {
    /// Starts the nodes and waits until all of them vote.
    pub async fn start(plan: Plan) -> Result<Cluster, Failure> {
        Cluster::start_as(plan, tls::client(None, STATUS_TIMEOUT)?).await
    }

    /// Starts a cluster like [`start`](Cluster::start), on a network that can be made to fail.
    pub async fn start_on(net: Net, plan: Plan) -> Result<Cluster, Failure> {
        Cluster::form(plan, tls::client(None, STATUS_TIMEOUT)?, Some(net)).await
    }

    /// Starts a cluster like [`start`](Cluster::start), and watches the nodes with `operators`, because the plan's
    /// flags may require certificates.
    pub async fn start_as(plan: Plan, operators: OperatorClient) -> Result<Cluster, Failure> {
        Cluster::form(plan, operators, None).await
    }

    async fn form(mut plan: Plan, operators: OperatorClient, net: Option<Net>) -> Result<Cluster, Failure> {
        // By default, the second node would wait for a third one.
        if plan.nodes == 2 {
            plan.flags.push("--voters-target=2".into());
        }
        let mut cluster = Cluster { members: Vec::new(), operators, net, plan };
        for number in 1..=cluster.plan.nodes {
            cluster.grow(Member::joining(&cluster.members))?;
            if number == 1 {
                // The others join through the first.
                cluster.wait_for("the first node leads", |all| all[0].as_ref().is_some_and(|s| s.ready)).await?;
            }
        }
        cluster.wait_for_voters().await?;
        Ok(cluster)
    }

    /// Starts one more node, which begins as these flags say. Without any, it waits for an operator's instruction.
    /// Returns its index.
    pub fn grow(&mut self, start: Vec<String>) -> Result<usize, Failure> {
        let index = self.members.len();
        let to_failure = |error: io::Error| Failure::cannot_start(format!("{}: {error}", self.plan.dir.display()));
        let mut member = Member::plan(&self.plan.dir, index + 1, start).map_err(to_failure)?;
        if let Some(net) = &mut self.net {
            let door = net.door(index, member.peer).map_err(to_failure)?;
            member.own_flags.extend(["--peer-advertise".into(), door.to_string()]);
        }
        self.members.push(member);
        self.restart(index)?;
        Ok(index)
    }

    /// Restarts a stopped node on its old directory.
    pub fn restart(&mut self, index: usize) -> Result<(), Failure> {
        let process = self.members[index].start(&self.plan.program, &self.plan.flags)?;
        if let Some(net) = &self.net {
            net.runs(index, process.pid());
        }
        Ok(())
    }

    /// Returns the network between the nodes.
    ///
    /// # Panics
    /// Panics if the cluster was not started on one.
    pub fn net(&mut self) -> &mut Net {
        self.net.as_mut().expect("the cluster was started on a network")
    }

    /// Ends a node at once, as `kill -9` does.
    pub fn kill(&mut self, index: usize) {
        self.members[index].process = None;
    }

    /// Asks a node to stop and returns its exit code; `None` if a signal ended it, which is ours if it takes too long.
    /// Blocks.
    pub fn stop(&mut self, index: usize) -> io::Result<Option<i32>> {
        self.members[index].process.take().map_or(Ok(None), |process| Ok(process.stop()?.code()))
    }

    /// Ends all nodes gracefully, at the same time.
    pub fn stop_all(&mut self) {
        self.members.iter_mut().flat_map(|member| &mut member.process).for_each(Guarded::ask_to_stop);
        for index in 0..self.members.len() {
            let _ = self.stop(index);
        }
    }

    /// Returns the URLs of all nodes for clients.
    pub fn urls(&self) -> Vec<String> {
        self.members.iter().map(|member| format!("http://{}", member.http)).collect()
    }

    /// Returns each node's status; `None` for a node that does not respond.
    pub async fn status(&self) -> Vec<Option<StatusView>> {
        let mut all = Vec::with_capacity(self.members.len());
        for member in &self.members {
            all.push(if member.is_running() { self.status_of(member.operator).await } else { None });
        }
        all
    }

    /// Returns the charges of the running nodes' sandbox providers since their start. Those of a killed node are lost.
    pub async fn charges(&self) -> Result<Vec<ChargeView>, Failure> {
        let mut all = Vec::new();
        for member in self.members.iter().filter(|member| member.is_running()) {
            let url = format!("{}://{}/sandbox/charges", self.operators.scheme, member.operator);
            let to_failure = |error: reqwest::Error| Failure::unreachable(format!("{url}: {error}"));
            let response = self.operators.http.get(&url).timeout(BOOK_TIMEOUT).send().await.map_err(to_failure)?;
            all.extend(response.json::<Vec<ChargeView>>().await.map_err(to_failure)?);
        }
        Ok(all)
    }

    /// Returns the token that the first node printed for the first operator. It works once.
    pub async fn operator_token(&self) -> Result<String, Failure> {
        let log = &self.members[0].log;
        let started = Instant::now();
        loop {
            let output = std::fs::read_to_string(log).unwrap_or_default();
            let line = output.lines().rev().find(|line| line.contains("first operator: "));
            if let Some(token) = line.and_then(|line| line.split(" enter ").nth(1)?.split(' ').next()) {
                return Ok(token.to_string());
            }
            if started.elapsed() > FORM_TIMEOUT {
                return Err(Failure::cannot_start(format!("no operator's token in {}", log.display())));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Returns the index of the leader, if a live node knows it.
    pub async fn leader(&self) -> Option<usize> {
        let all = self.status().await;
        leader_of(&all)
    }

    /// Waits until a live node leads and reports that it is ready.
    pub async fn wait_for_leader(&self) -> Result<usize, Failure> {
        let all = self.wait_for("a leader", |all| leader_of(all).is_some()).await?;
        Ok(leader_of(&all).expect("that was waited for"))
    }

    /// Waits until every node is up, ready and a voter.
    pub async fn wait_for_voters(&self) -> Result<(), Failure> {
        let nodes = self.plan.nodes;
        let complete = |all: &[Option<StatusView>]| {
            all.iter().all(|status| {
                status.as_ref().is_some_and(|s| s.ready && s.members.iter().filter(|m| m.voter).count() == nodes)
            })
        };
        self.wait_for("all nodes vote", complete).await.map(|_| ())
    }

    /// Waits until the nodes' reports meet a condition.
    pub async fn wait_for(
        &self,
        what: &str,
        reached: impl Fn(&[Option<StatusView>]) -> bool,
    ) -> Result<Vec<Option<StatusView>>, Failure> {
        let started = Instant::now();
        loop {
            let all = self.status().await;
            if reached(&all) {
                return Ok(all);
            }
            if started.elapsed() > FORM_TIMEOUT {
                let logs = self.plan.dir.display();
                let last_lines: Vec<String> = self.members.iter().map(|member| last_line(&member.log)).collect();
                return Err(Failure::cannot_start(format!(
                    "waited {FORM_TIMEOUT:?} until {what}; see the logs in {logs}, which end with {last_lines:?}"
                )));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    async fn status_of(&self, operator: SocketAddr) -> Option<StatusView> {
        let url = format!("{}://{operator}/cluster/status", self.operators.scheme);
        let response = self.operators.http.get(url).send().await.ok()?;
        serde_json::from_value(response.json::<Value>().await.ok()?).ok()
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        (0..self.members.len()).for_each(|index| self.kill(index));
    }
}

/// Returns the index of the node that reports that it leads and is ready, and knows no higher term.
fn leader_of(all: &[Option<StatusView>]) -> Option<usize> {
    all.iter()
        .enumerate()
        .filter_map(|(index, status)| status.as_ref().map(|status| (index, status)))
        .filter(|(_, status)| status.ready && status.leader == Some(status.node_id))
        .max_by_key(|(_, status)| status.term)
        .map(|(index, _)| index)
}
