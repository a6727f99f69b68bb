//! The cluster from outside: machines that can be killed, halted and cut off.
//!
//! Faults of different kinds may hold the same machine or link at the same time. It is released when the last of them
//! ends.
//!
//! The schedule decides which faults happen. `faults` carries them out.

pub mod archive;
mod archiving;
pub mod audit;
pub mod backup;
pub mod backup_store;
pub mod bank;
pub mod broker;
mod broker_drill;
pub mod clocks;
mod consensus;
mod copies;
mod damage;
mod demotion;
mod disaster;
mod disks;
mod distance;
pub mod environment;
mod event_rows;
mod failover;
mod faults;
mod firewall;
pub mod hard_states;
mod health;
mod late_reports;
pub mod listeners;
mod liveness;
mod machine;
pub mod members;
pub mod network;
pub mod observer;
mod old_data;
mod operator;
mod oversight;
mod payments_service;
mod plans;
mod points;
mod preference;
mod probe;
mod read_times;
mod records;
pub mod relay_state;
mod relays;
mod replay;
pub mod request_log;
mod restore;
pub mod rpc;
mod scripts;
pub mod service_client;
pub mod services;
mod steps;
mod successors;
pub mod triggers;
mod verdict;
mod watch;
pub mod witness;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use holdfast_raft::disk::Latency;
use holdfast_raft::failpoint::{self, Point};
use holdfast_raft::node::{Node, Status};
use holdfast_raft::types::NodeId;
use madsim::net::NetSim;
use madsim::runtime::{Handle, NodeHandle};
use parking_lot::Mutex;
use tokio::time::sleep;

use consensus::Consensus;
use environment::Environment;
use health::leader_of;
use members::{ip, outside};
use points::Armed;
pub use points::Reached;
use records::MachineRecords;
use successors::Successors;

use crate::clients::client::Clients;
use crate::schedule::{COPIES, Cluster, FaultKind, Program, Schedule, Scope, Target};

/// The interval between two polls of the machines.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Without services, the directories that one of this many faults leaves are inspected.
const FAULTS_PER_INSPECTION: u32 = 4;
/// The first number of the clients' simulated machines.
pub const CLIENTS_FROM: u32 = 100;
/// The first number of the services' machines.
const SERVICES_FROM: u32 = 10_000;

/// The operator's machine.
const OPERATOR: u32 = 9_999;
const OPERATOR_IP: std::net::Ipv4Addr = std::net::Ipv4Addr::new(10, 0, 9, 9);

/// The rule in front of one machine that keeps it from opening connections.
struct Firewall {
    since: Duration,
    /// Whether the machine's first victory is excused. `None` while it has won no election.
    is_excused: Option<bool>,
}

/// The cluster.
pub struct World {
    pub env: Arc<Environment>,
    pub clients: Arc<Clients>,
    handles: BTreeMap<u32, NodeHandle>,
    cluster: Cluster,
    active_faults: Mutex<ActiveFaults>,
    reached: Mutex<BTreeSet<Reached>>,
    /// The points that machines have passed, and whether they led. There are very many, so they are counted separately.
    passed: Mutex<BTreeSet<(Point, bool)>>,
    looked: Mutex<LastPoll>,
    armed: Mutex<Vec<Armed>>,
    safety_only: bool,
    /// Whether the broker works for the whole run.
    has_sound_broker: bool,
    consensus: Mutex<Consensus>,
    successors: Mutex<Successors>,
    /// The last firewall in front of each machine.
    firewalls: Mutex<BTreeMap<u32, Firewall>>,
    records: Mutex<MachineRecords>,
    /// Nodes that died at one of their own points, where they cannot be dropped.
    dead_nodes: Mutex<Vec<Node>>,
}

/// The result of the last poll of the machines. A node at a failpoint cannot be asked.
#[derive(Default, Clone, Copy)]
struct LastPoll {
    leader: Option<u32>,
    phase: &'static str,
}

/// The faults that hold machines and links, by the fault's id.
#[derive(Default)]
struct ActiveFaults {
    down: BTreeMap<u32, BTreeSet<u32>>,
    paused: BTreeMap<u32, BTreeSet<u32>>,
    cut: BTreeMap<(u32, u32), BTreeSet<u32>>,
    /// Machines with a failing disk, which are expected to stop.
    broken: BTreeMap<u32, BTreeSet<u32>>,
    /// The number of faults that have begun to disturb the cluster.
    begun: u32,
    /// Their kinds.
    kinds: BTreeSet<&'static str>,
    /// Those among them that have not ended, each with the machine that it strikes.
    running: BTreeMap<u32, (FaultKind, Option<u32>)>,
    /// The number of those that have begun and are false evidence.
    false_evidence: u32,
    /// The time at which the last of them ends.
    false_evidence_ends: Option<Duration>,
}

impl ActiveFaults {
    fn count_begin(&mut self, id: u32, what: &FaultKind, target: Option<u32>) {
        if what.disturbs_the_cluster() {
            self.begun += 1;
            self.kinds.insert(what.name());
            self.running.insert(id, (what.clone(), target));
        }
    }
}

/// Adds a fault to the holders of `what`, and returns whether it is the first.
fn take<K: Ord>(holds: &mut BTreeMap<K, BTreeSet<u32>>, what: K, fault: u32) -> bool {
    let holders = holds.entry(what).or_default();
    holders.insert(fault);
    holders.len() == 1
}

/// Removes a fault from the holders of `what`, and returns whether it was the last.
fn release<K: Ord>(holds: &mut BTreeMap<K, BTreeSet<u32>>, what: K, fault: u32) -> bool {
    let Some(holders) = holds.get_mut(&what) else { return false };
    let held = holders.remove(&fault);
    let free = held && holders.is_empty();
    if free {
        holds.remove(&what);
    }
    free
}

impl World {
    /// Powers the machines on.
    pub fn build(env: Arc<Environment>, clients: Arc<Clients>, schedule: &Schedule) -> World {
        let (mut handles, cluster) = (BTreeMap::new(), schedule.cluster.clone());
        for (number, machine) in &env.machines {
            machine.disk().set_latency(latency(cluster.sync_us_of(*number)));
            let (env, number) = (env.clone(), *number);
            let power_on = move || machine::run(env.clone(), number);
            let handle =
                Handle::current().create_node().name(format!("n{number}")).ip(ip(number)).init(power_on).build();
            handles.insert(number, handle);
        }
        let operator = Handle::current().create_node().name("operator").ip(OPERATOR_IP.into()).build();
        handles.insert(OPERATOR, operator);
        World {
            env,
            clients,
            handles,
            cluster,
            active_faults: Mutex::default(),
            reached: Mutex::default(),
            passed: Mutex::default(),
            looked: Mutex::default(),
            armed: Mutex::default(),
            safety_only: schedule.safety_only,
            has_sound_broker: schedule.faults.iter().all(|fault| fault.what.action().scope() != Scope::Broker),
            consensus: Mutex::default(),
            firewalls: Mutex::default(),
            successors: Mutex::default(),
            records: Mutex::default(),
            dead_nodes: Mutex::default(),
        }
    }

    fn resolve(&self, target: Target) -> Option<u32> {
        match target {
            Target::Node(number) => Some(number),
            Target::Leader => self.leader(),
            Target::There | Target::Any => None,
            Target::Copy => Some(self.spare()),
            Target::Follower => {
                let leader = self.leader();
                self.env.live.lock().keys().copied().find(|number| Some(*number) != leader)
            }
        }
    }

    fn kill(&self, number: u32, power: bool) {
        self.env.hard_states.lock().note_death(number, power, clocks::elapsed());
        self.env.live.lock().remove(&number);
        // A stop that the machine caused itself a moment ago belongs to the life that ends here.
        self.env.observed.lock().stops.retain(|stop| stop.number != number);
        Handle::current().kill(self.handles[&number].id());
        self.env.machines[&number].die(power);
    }

    /// Gives a machine's disk its usual speed again.
    fn reset_disk_speed(&self, number: u32) {
        self.env.machines[&number].disk().set_latency(latency(self.cluster.sync_us_of(number)));
    }

    fn start(&self, number: u32) {
        Handle::current().restart(self.handles[&number].id());
    }

    fn crash(&self, number: u32, fault: u32, power: bool) {
        if take(&mut self.active_faults.lock().down, number, fault) {
            self.kill(number, power);
            if self.env.services.is_empty() && fault.is_multiple_of(FAULTS_PER_INSPECTION) {
                self.inspect(number);
            }
        }
    }

    fn recover(&self, number: u32, fault: u32) {
        if release(&mut self.active_faults.lock().down, number, fault) {
            self.start(number);
        }
    }

    fn pause(&self, number: u32, fault: u32) {
        if take(&mut self.active_faults.lock().paused, number, fault) {
            Handle::current().pause(self.handles[&number].id());
        }
    }

    fn wake(&self, number: u32, fault: u32) {
        if release(&mut self.active_faults.lock().paused, number, fault) {
            Handle::current().resume(self.handles[&number].id());
        }
    }

    fn cut(&self, fault: u32, links: &[(u32, u32)]) {
        self.note_partition();
        for (from, to) in links {
            if take(&mut self.active_faults.lock().cut, (*from, *to), fault) {
                NetSim::current().clog_link(self.network_id(*from), self.network_id(*to));
            }
        }
    }

    fn join(&self, fault: u32, links: &[(u32, u32)]) {
        for (from, to) in links {
            if release(&mut self.active_faults.lock().cut, (*from, *to), fault) {
                NetSim::current().unclog_link(self.network_id(*from), self.network_id(*to));
            }
        }
    }

    fn network_id(&self, number: u32) -> madsim::task::NodeId {
        self.handles[&number].id()
    }

    /// Creates a machine for a client.
    pub fn add_client(&mut self, client: u32) -> NodeHandle {
        let number = CLIENTS_FROM + client;
        let address = std::net::Ipv4Addr::from(0x0a00_0100 + client);
        let handle = Handle::current().create_node().name(format!("c{client}")).ip(address.into()).build();
        self.handles.insert(number, handle.clone());
        handle
    }

    /// Creates the machines of the services.
    pub fn add_services(&mut self) {
        for (program, copy) in services::all() {
            let number = service_number(program, copy);
            let address = std::net::Ipv4Addr::from(0x0a01_0000 + number);
            let env = self.env.clone();
            let power_on = move || services::run(env.clone(), program, copy);
            let supervisor = Handle::current();
            let machine = supervisor.create_node().name(format!("{}{copy}", program.name()));
            self.handles.insert(number, machine.ip(address.into()).init(power_on).build());
        }
    }

    /// Describes the situation of the cluster.
    fn phase(&self, statuses: &[(u32, Status)]) -> &'static str {
        let applied = || statuses.iter().map(|(_, status)| status.applied_index);
        let behind = applied().max().unwrap_or(0) - applied().min().unwrap_or(0);
        match leader_of(statuses) {
            None => "no leader",
            Some(_) if statuses.len() < self.env.members.count() => "a machine is down",
            Some(_) if behind > self.cluster.log_entries_kept => "a machine needs a snapshot",
            Some(_) => "steady",
        }
    }

    fn start_unless_down(&self, number: u32) {
        if !self.active_faults.lock().down.contains_key(&number) {
            self.start(number);
        }
    }

    /// Returns the node id of a machine, or its last one.
    pub fn node_id(&self, number: u32) -> Option<NodeId> {
        self.records.lock().ids.get(&number).copied()
    }

    /// Ends everything after the run, so that its memory is free. Waiting tasks would keep themselves alive.
    pub async fn end_all(&self) {
        self.handles.values().for_each(|handle| Handle::current().kill(handle.id()));
        self.env.live.lock().clear();
        self.dead_nodes.lock().clear();
        failpoint::watch(None);
        sleep(POLL_INTERVAL).await;
    }
}

fn role(leads: bool) -> &'static str {
    if leads { "leader" } else { "follower" }
}

/// Returns the number of the simulated machine of one copy.
fn service_number(program: Program, copy: u32) -> u32 {
    SERVICES_FROM + program as u32 * COPIES + copy
}

fn latency((least, most): (u64, u64)) -> Latency {
    Latency { synced_us: least..most, unsynced_us: 0..1 + least / 10 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_cut_by_two_faults_heals_after_the_second() {
        let mut holds = BTreeMap::new();
        assert!(take(&mut holds, 1, 10));
        assert!(!take(&mut holds, 1, 11));
        assert!(!release(&mut holds, 1, 10));
        assert!(!release(&mut holds, 1, 10), "letting go twice is letting go once");
        assert!(release(&mut holds, 1, 11));
        assert!(!release(&mut holds, 2, 11), "no fault held this");
    }
}
