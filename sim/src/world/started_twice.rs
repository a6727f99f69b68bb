//! A node that is started twice: a copy of its data directory runs on a spare machine, under another address.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use holdfast_raft::disk::SimDisk;
use holdfast_raft::node::{Node, Options};
use holdfast_raft::transport::sim::SimNetwork;
use madsim::runtime::Handle;
use tokio::time::timeout;

use super::World;
use super::clocks::elapsed;
use super::environment::options;
use super::members::{http_addr, peer_addr};
use crate::random;

/// The address of the first spare machine.
const SPARES_FROM: Ipv4Addr = Ipv4Addr::new(10, 2, 0, 101);

impl World {
    /// Runs a copy of a machine's node until it stops or `ends`. If no other fault interferes, the copy must be
    /// rejected, and the node must continue. Otherwise the copy may take its place, and the operator replaces both.
    pub(super) async fn start_twice(self: Arc<World>, number: u32, fault: u32, ends: Duration) {
        let quiet = self.begin_quiet();
        let node_id = self.node_id(number);
        let disk = SimDisk::new(random::number(self.env.seed, &format!("spare disk {fault}")));
        disk.restore(&self.env.machines[&number].disk().copy());
        self.records().stale.insert(number);
        let stop = self.run_on_spare(number, disk, ends).await;
        self.env.trace.note(format_args!("the copy of n{number} ends: {stop:?}"));
        if self.is_still_quiet(quiet) && !(stop.is_some() && node_id.is_some_and(|id| self.is_live(id))) {
            self.env.observed().violate(format!("a copy of n{number} was not rejected while n{number} was up"));
        }
        self.watch_old(number).await;
    }

    /// Runs a node on a new machine with this disk, until `ends` at most. Returns the reason if it stops by itself.
    async fn run_on_spare(&self, number: u32, disk: SimDisk, ends: Duration) -> Option<String> {
        let ip = IpAddr::V4(Ipv4Addr::from_bits(SPARES_FROM.to_bits() + self.records().spares.len() as u32));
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
        stop.ok()?.ok()
    }
}
