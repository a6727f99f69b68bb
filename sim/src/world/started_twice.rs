//! A node that is started twice: a copy of its data directory runs on a spare machine, under another address.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use holdfast_raft::disk::SimDisk;
use holdfast_raft::node::{Node, Options};
use holdfast_raft::transport::sim::SimNetwork;
use madsim::runtime::Handle;
use tokio::time::{sleep, timeout};

use super::World;
use super::clocks::elapsed;
use super::environment::options;
use super::hard_states::HardState;
use super::members::{http_addr, ip, peer_addr};
use crate::random;

/// The address of the first spare machine.
const SPARES_FROM: Ipv4Addr = Ipv4Addr::new(10, 2, 0, 101);
/// The time within which a message is delivered and stored.
const SETTLING: Duration = Duration::from_millis(200);

impl World {
    /// Runs a copy of a machine's node until it stops or `ends`. If no other fault interferes, the copy must be
    /// rejected, and the node must continue. Otherwise the copy may take its place, and the operator replaces both.
    pub(super) async fn start_twice(self: Arc<World>, number: u32, fault: u32, ends: Duration) {
        let quiet = self.begin_quiet();
        let node_id = self.node_id(number);
        let stop = self.run_on_spare(number, fault, ends).await;
        if self.is_still_quiet(quiet) && !(stop.is_some() && node_id.is_some_and(|id| self.is_live(id))) {
            self.env.observed().violate(format!("a copy of n{number} was not rejected while n{number} was up"));
        }
        self.watch_old(number).await;
    }

    /// Lets a copy that only the leader reaches replace a follower that only the others reach, and then separates the two
    /// sides. If both twins counted, each side would have a quorum, and the observer would see their states differ.
    /// With `uncommitted`, the others never get the entry of the move.
    pub(super) async fn copy_behind_partition(
        self: Arc<World>,
        number: u32,
        fault: u32,
        ends: Duration,
        uncommitted: bool,
    ) {
        let Some(leader) = self.leader().filter(|leader| *leader != number && self.is_safe_to_lose()) else {
            return self.env.trace.note(format_args!("fault {fault} has no target"));
        };
        let (copy, others) = (self.next_spare(), self.env.members.all().into_iter().filter(|other| *other != leader));
        let sever = |one, other| self.env.network.sever(fault, (one, ip(other)), false);
        sever(ip(leader), number);
        others.for_each(|other| sever(copy, other));
        // The original stores what was on its way to it.
        sleep(SETTLING).await;
        let partition = async {
            if uncommitted {
                self.records().separations.insert(leader, fault);
                return;
            }
            let copy_addr = SocketAddr::new(copy, peer_addr(number).port()).to_string();
            let has_moved = |world: &World| {
                let statuses = world.statuses();
                let mut members = statuses.iter().flat_map(|(_, status)| &status.members);
                members.any(|(_, record, _)| record.peer_addr == copy_addr)
            };
            if self.wait_until(ends.saturating_sub(elapsed() + SETTLING * 10), has_moved).await.is_some() {
                sleep(SETTLING * 5).await;
                self.env.trace.note(format_args!("the copy has replaced n{number}, and the sides are separated"));
                self.separate(leader, fault);
            }
        };
        futures_util::future::join(self.run_on_spare(number, fault, ends), partition).await;
        self.records().separations.remove(&leader);
        self.env.network.end(fault);
        self.replace(number).await;
    }

    /// Begins a partition that waits for this machine to append a membership.
    pub(super) fn at_new_membership(&self, number: u32) {
        let Some(fault) = self.records().separations.remove(&number) else { return };
        self.env.trace.note(format_args!("n{number} appends the move, and the sides are separated"));
        self.env.hard_states().reached.insert(HardState::UncommittedCopy);
        self.separate(number, fault);
    }

    /// Cuts the leader's links to all members but the copy.
    fn separate(&self, leader: u32, fault: u32) {
        for other in self.env.members.all().into_iter().filter(|other| *other != leader) {
            self.env.network.sever(fault, (ip(leader), ip(other)), false);
        }
    }

    fn next_spare(&self) -> IpAddr {
        IpAddr::V4(Ipv4Addr::from_bits(SPARES_FROM.to_bits() + self.records().spares.len() as u32))
    }

    /// Runs a copy of a machine's node on a new machine, until `ends` at most. Returns the reason if it stops by itself.
    async fn run_on_spare(&self, number: u32, fault: u32, ends: Duration) -> Option<String> {
        let disk = SimDisk::new(random::number(self.env.seed, &format!("spare disk {fault}")));
        disk.restore(&self.env.machines[&number].disk().copy());
        self.records().stale.insert(number);
        let ip = self.next_spare();
        let spare = Handle::current().create_node().name(format!("copy of n{number}")).ip(ip).build();
        self.records().spares.push(spare.id());
        let options = Options {
            disk: Arc::new(disk),
            transport: Arc::new(SimNetwork::new(ip, self.env.network.clone())),
            peer_listen: SocketAddr::new(ip, peer_addr(number).port()).to_string(),
            http_addr: SocketAddr::new(ip, http_addr(number).port()).to_string(),
            ..options(&self.env, number)
        };
        self.env.trace.note(format_args!("a copy of n{number} starts"));
        let running = spare.spawn(async move {
            match Node::start(options).await {
                Ok(node) => node.fatal().await.to_string(),
                Err(error) => error.to_string(),
            }
        });
        let stop = timeout(ends.saturating_sub(elapsed()), running).await;
        Handle::current().kill(spare.id());
        let stop = stop.ok().and_then(Result::ok);
        self.env.trace.note(format_args!("the copy of n{number} ends: {stop:?}"));
        stop
    }
}
