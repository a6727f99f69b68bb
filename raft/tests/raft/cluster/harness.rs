//! Test clusters: nodes that can be started, killed, and asked.

use std::sync::Arc;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::outcome::{Refusal, Reply};
use holdfast_ledger::query;
use holdfast_ledger::version::Versions;
use holdfast_measure::ports::free_port;
use holdfast_measure::wait::until;
use holdfast_raft::backup::Backup;
use holdfast_raft::clock::{Clock, RuntimeClock, SystemClock};
use holdfast_raft::disk::{Disk, FsDisk, SharedDisk, SimDisk};
use holdfast_raft::identity::Identity;
use holdfast_raft::new_cluster::STATE_DIRECTORY;
use holdfast_raft::node::{
    CommandResponse, Consistency, JoinRequest, ManageError, Node, Options, Start, StartError, Unavailable,
};
use holdfast_raft::settings::Settings;
use holdfast_raft::snapshot::CHUNK_BYTES_MAX;
use holdfast_raft::state::StateSettings;
use holdfast_raft::storage::StorageSettings;
use holdfast_raft::transport::Transport;
use holdfast_raft::transport::grpc::Grpc;
use holdfast_raft::transport::memory::MemoryNetwork;
use holdfast_raft::types::Intent;
use tempfile::TempDir;
use tokio::runtime::Handle;

use super::filtered::FilteredNetwork;

/// The storage and transport of the test's nodes.
pub enum Environment {
    /// RocksDB in a directory that is removed at the end, and gRPC on loopback.
    Real(TempDir),
    Simulated(MemoryNetwork, Vec<SimDisk>),
    Filtered(FilteredNetwork, Vec<SimDisk>),
}

impl Environment {
    pub fn real() -> Environment {
        Environment::Real(tempfile::tempdir().unwrap())
    }

    pub fn simulated() -> Environment {
        Environment::Simulated(MemoryNetwork::default(), Vec::new())
    }

    pub fn transport(&self) -> Arc<dyn Transport> {
        match self {
            Environment::Real(_) => Arc::new(Grpc::default()),
            Environment::Simulated(network, _) => Arc::new(network.clone()),
            Environment::Filtered(network, _) => Arc::new(network.clone()),
        }
    }

    /// Returns the disk of the node number `at`, as a process finds it that starts now.
    fn disk(&mut self, at: usize) -> SharedDisk {
        match self {
            Environment::Real(root) => Arc::new(FsDisk::open(root.path().join(format!("node-{at}"))).unwrap()),
            Environment::Simulated(_, disks) | Environment::Filtered(_, disks) => {
                while disks.len() <= at {
                    disks.push(SimDisk::new(disks.len() as u64));
                }
                disks[at] = disks[at].process_killed();
                Arc::new(disks[at].clone())
            }
        }
    }

    /// Returns an address for the node number `at`: on loopback, a port that was free a moment ago.
    fn peer_addr(&self, at: usize) -> String {
        match self {
            Environment::Real(_) => free_port().unwrap().local_addr().unwrap().to_string(),
            _ => format!("node-{at}:4000"),
        }
    }
}

/// Returns settings with quick elections, so that tests need not wait long. They are not so quick that a busy machine
/// has elections all the time.
pub fn quick() -> Settings {
    Settings {
        heartbeat_ms: 100,
        election_min_ms: 600,
        election_max_ms: 1_200,
        housekeeping_interval_ms: 50,
        leader_wait_ms: 10_000,
        proposal_timeout_ms: 20_000,
        read_timeout_ms: 20_000,
        ..Settings::default()
    }
}

pub struct Cluster {
    pub environment: Environment,
    pub settings: Settings,
    nodes: Vec<Option<Node>>,
    addrs: Vec<String>,
    clock: RuntimeClock,
    /// How far each node's wall clock is ahead of the machine's.
    pub ahead_ms: Vec<u64>,
    /// The versions that each node's build knows.
    pub versions: Vec<Versions>,
}

/// A wall clock that is ahead of the machine's.
struct ShiftedClock {
    machine: RuntimeClock,
    ahead_ms: u64,
}

impl Clock for ShiftedClock {
    fn wall_ms(&self) -> u64 {
        self.machine.wall_ms() + self.ahead_ms
    }

    fn monotonic_ms(&self) -> u64 {
        self.machine.monotonic_ms()
    }
}

impl Cluster {
    /// Makes a cluster without nodes.
    pub fn none(environment: Environment, settings: Settings) -> Cluster {
        let (nodes, addrs) = (Vec::new(), Vec::new());
        let clock = RuntimeClock::starting_at(SystemClock.wall_ms());
        Cluster { environment, settings, nodes, addrs, clock, ahead_ms: Vec::new(), versions: Vec::new() }
    }

    /// Starts one node that is a separate cluster.
    pub async fn alone(environment: Environment, settings: Settings) -> Cluster {
        let mut cluster = Cluster::none(environment, settings);
        cluster.add();
        cluster.start(0, Start::Bootstrap).await.unwrap();
        cluster
    }

    /// Starts three nodes that all vote.
    pub async fn of_three(environment: Environment, settings: Settings) -> Cluster {
        let mut cluster = Cluster::alone(environment, settings).await;
        cluster.join().await;
        cluster.join().await;
        for at in 0..3 {
            cluster.wait_for_voters(at, 3).await;
        }
        // The leader may still wait until its last change is committed.
        until("no change of the members is under way", async || {
            cluster.node(0).plan(None).await.is_ok_and(|plan| plan.refusal.is_none())
        })
        .await;
        cluster
    }

    /// Makes room in this cluster for a node that does not run yet.
    pub fn add(&mut self) -> usize {
        let at = self.nodes.len();
        self.nodes.push(None);
        self.addrs.push(self.environment.peer_addr(at));
        self.ahead_ms.push(0);
        self.versions.push(Versions::SHIPPED);
        at
    }

    pub fn options(&mut self, at: usize, start: Start) -> Options {
        let state = StateSettings { versions: self.versions[at], ..StateSettings::default() };
        Options {
            disk: self.environment.disk(at),
            transport: self.environment.transport(),
            clock: Arc::new(ShiftedClock { machine: self.clock, ahead_ms: self.ahead_ms[at] }),
            peer_listen: self.addrs[at].clone(),
            peer_addr: None,
            http_addr: format!("127.0.0.1:{}", 3000 + at),
            settings: self.settings.clone(),
            storage: StorageSettings { state, ..StorageSettings::default() },
            start,
        }
    }

    pub async fn start(&mut self, at: usize, start: Start) -> Result<(), StartError> {
        let options = self.options(at, start);
        self.start_with(at, options).await
    }

    pub async fn start_with(&mut self, at: usize, options: Options) -> Result<(), StartError> {
        self.nodes[at] = Some(Node::start(options).await?);
        Ok(())
    }

    /// Asks the last node for a place, and starts another node with it. Returns its number.
    pub async fn join(&mut self) -> usize {
        self.join_ahead(0).await
    }

    /// Does the same for a node whose wall clock is ahead of all others.
    pub async fn join_ahead(&mut self, ahead_ms: u64) -> usize {
        let at = self.add();
        self.ahead_ms[at] = ahead_ms;
        let disk = self.environment.disk(at);
        let instance = Identity::open(&*disk).unwrap().instance;
        drop(disk);
        let request = JoinRequest {
            instance,
            peer_addr: self.addrs[at].clone(),
            http_addr: "not yet known".into(),
            intent: Intent::Voter,
            versions: Default::default(),
        };
        let asked = self.nodes.iter().rev().flatten().next().expect("some node runs").clone();
        let member_id = loop {
            match asked.admit(request.clone()).await {
                // The leader changed meanwhile. A directory that retries gets the same id.
                Err(ManageError::Unavailable(Unavailable::Unknown)) => {}
                admitted => break admitted.unwrap(),
            }
        };
        self.start(at, Start::Joined(member_id)).await.unwrap();
        at
    }

    /// Returns the simulated disk of a node that has been started.
    pub fn disk(&self, at: usize) -> &SimDisk {
        match &self.environment {
            Environment::Simulated(_, disks) | Environment::Filtered(_, disks) => &disks[at],
            Environment::Real(_) => panic!("its disks are real"),
        }
    }

    pub fn node(&self, at: usize) -> &Node {
        self.nodes[at].as_ref().expect("the node runs")
    }

    pub fn running(&self) -> impl Iterator<Item = (usize, &Node)> {
        self.nodes.iter().enumerate().filter_map(|(at, node)| Some((at, node.as_ref()?)))
    }

    /// Gives another address to a node that does not run.
    pub fn move_away(&mut self, at: usize) {
        let moved = |addr: &str| format!("moved-{addr}");
        self.addrs[at] = match self.environment {
            Environment::Real(_) => self.environment.peer_addr(at),
            _ => moved(&self.addrs[at]),
        };
    }

    /// Stops a node as an operator does.
    pub async fn stop(&mut self, at: usize) {
        self.nodes[at].take().expect("the node runs").shutdown().await;
    }

    pub async fn restart(&mut self, at: usize) {
        self.start(at, Start::Continue).await.unwrap();
    }

    /// Returns the number of the node that all others follow.
    pub async fn leader(&self) -> usize {
        self.leader_among_others(usize::MAX).await
    }

    /// Returns the number of the node that all but `outsider` follow.
    pub async fn leader_among_others(&self, outsider: usize) -> usize {
        let mut leader = 0;
        until("a leader among the others", || {
            let others: Vec<_> = self.running().filter(|(at, _)| *at != outsider).collect();
            let named = others[0].1.status().leader;
            let agreed = others.iter().all(|(_, node)| node.status().leader == named);
            let found = others.iter().find(|(_, node)| agreed && Some(node.status().node_id) == named);
            leader = found.map_or(leader, |(at, _)| *at);
            std::future::ready(found.is_some())
        })
        .await;
        leader
    }

    pub async fn follower(&self) -> usize {
        let leader = self.leader().await;
        self.running().map(|(at, _)| at).find(|at| *at != leader).expect("there is more than one node")
    }

    pub async fn wait_for_voters(&self, at: usize, voters: usize) {
        until(&format!("node {at} knows {voters} voters"), || {
            let status = self.node(at).status();
            std::future::ready(status.members.iter().filter(|(_, _, votes)| *votes).count() == voters)
        })
        .await;
    }
}

impl Drop for Cluster {
    /// Closes the open nodes before the process ends, because RocksDB does not survive the end of its own library.
    fn drop(&mut self) {
        if !matches!(self.environment, Environment::Real(_)) {
            return;
        }
        let running: Vec<_> = self.nodes.drain(..).flatten().collect();
        tokio::task::block_in_place(|| {
            Handle::current().block_on(async {
                // The followers stop first, so that no node needs to take leadership over.
                let leads = |node: &Node| Some(node.status().node_id) == node.status().leader;
                let (leaders, followers): (Vec<_>, Vec<_>) = running.iter().partition(|node| leads(node));
                for node in followers.into_iter().chain(leaders) {
                    node.shutdown().await;
                }
            })
        });
    }
}

/// Makes a command that signs up `name`.
pub fn sign_up(name: &str) -> Submitted {
    let email = format!("{name}@example.org");
    let command = Command::SignUp { email, password_hash: "hash".into(), agent: String::new() };
    Submitted { actor: Actor::Anonymous, idempotency: None, command }
}

/// Returns whether the response belongs to a completed sign-up, which was made now or by an earlier attempt whose
/// response was lost.
pub fn signed_up(response: &CommandResponse) -> bool {
    matches!(response.outcome.settled, Ok(Reply::SignedIn { .. }) | Err(Refusal::EmailInUse))
}

/// Signs `name` up. If the outcome is unknown because the leader changed, retries. Then the sign-up may already
/// exist.
pub async fn put(node: &Node, name: &str) -> CommandResponse {
    let mut in_doubt = false;
    loop {
        match node.propose(sign_up(name)).await {
            Ok(response) => {
                let new = matches!(response.outcome.settled, Ok(Reply::SignedIn { .. }));
                assert!(new || in_doubt && signed_up(&response), "{name}: {response:?}");
                return response;
            }
            Err(Unavailable::Unknown) => in_doubt = true,
            Err(error) => panic!("{name}: {error}"),
        }
    }
}

pub async fn has(node: &Node, consistency: Consistency, name: &str) -> Result<bool, Unavailable> {
    let email = format!("{name}@example.org");
    node.read(consistency, |state| Ok(query::user_by_email(state, &email)?.is_some())).await
}

/// Returns the index of the last entry that this node has applied, and the hash of its state.
pub async fn hash(node: &Node) -> (u64, u128) {
    node.read(Consistency::Stale, |state| Ok((state.meta().index, state.state_hash()))).await.unwrap()
}

/// Writes the files of a small backup to an empty disk, as a restore does.
pub async fn unpack(backup: &Backup, disk: &dyn Disk) {
    for (number, file) in backup.files().iter().enumerate() {
        let content = backup.read(number, 0, CHUNK_BYTES_MAX).await.unwrap();
        disk.append(&format!("{STATE_DIRECTORY}/{}", file.name), &content).unwrap();
    }
}
