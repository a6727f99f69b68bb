//! The systems that are compared, all running on this machine. One works at a time.

pub mod etcd;
mod etcd_wire;
mod hall;
pub mod holdfast;
mod holds;
mod instance;
pub mod postgres;
pub mod service;
pub mod shop;
pub mod show;
mod sql;

use std::path::Path;

use crate::Outcome;
use crate::load::{Measured, Turn};
use crate::machine::output_of;
use crate::work::Work;
use etcd::EtcdCluster;
use holdfast::HoldfastCluster;
use postgres::{PostgresServer, STANDBYS};
use shop::Shop;

/// Clients of the benchmarks that measure Holdfast alone.
pub const CLIENTS: usize = 64;
/// The sizes of Holdfast's clusters.
pub const NODES: [usize; 2] = [1, 3];
/// The two systems whose latencies are compared at the same rate.
pub const PAIR: [Lane; 2] = [Lane::Holdfast(3), Lane::Replicated];

/// One system, as it is used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lane {
    /// PostgreSQL without HTTP.
    Direct,
    /// PostgreSQL behind a thin service.
    Service,
    /// PostgreSQL with two standbys, without HTTP.
    Replicated,
    /// PostgreSQL with two standbys, behind a thin service.
    ReplicatedService,
    /// etcd with three nodes.
    Etcd,
    /// Holdfast, with so many nodes.
    Holdfast(usize),
}

impl Lane {
    pub fn name(self) -> String {
        let nodes = |count: usize| if count == 1 { "1 node".to_string() } else { format!("{count} nodes") };
        match self {
            Lane::Direct => "PostgreSQL without HTTP".into(),
            Lane::Service => "PostgreSQL behind a thin service".into(),
            Lane::Replicated => "PostgreSQL, replicated".into(),
            Lane::ReplicatedService => "PostgreSQL, replicated, thin service".into(),
            Lane::Etcd => "etcd, 3 nodes".into(),
            Lane::Holdfast(count) => format!("Holdfast, {}", nodes(count)),
        }
    }

    /// Returns whether the system does this work. etcd has no tickets to list and no payments. Standbys change nothing
    /// about reading, so PostgreSQL reads without them.
    pub fn does(self, work: Work) -> bool {
        match self {
            Lane::Direct => work != Work::Nothing,
            Lane::Replicated | Lane::ReplicatedService => work.locks(),
            Lane::Etcd => matches!(work, Work::Lock | Work::HalfRate | Work::Hot),
            _ => true,
        }
    }
}

pub struct Systems {
    // Fields are dropped in this order, so each service ends before its database.
    shop: Shop,
    postgres: PostgresServer,
    replicated_shop: Shop,
    replicated: PostgresServer,
    etcd: EtcdCluster,
    holdfast: Vec<(Lane, HoldfastCluster)>,
    /// The version of each program.
    pub versions: Vec<String>,
}

impl Systems {
    /// Starts all systems below `dir`.
    pub async fn start(holdfast: &Path, dir: &Path) -> Outcome<Systems> {
        eprintln!("starting PostgreSQL, etcd and Holdfast …");
        let postgres = PostgresServer::start(holdfast, &dir.join("postgres"), &[]).await?;
        let shop = Shop::start(holdfast, &dir.join("service.log"), &postgres).await?;
        let replicated = PostgresServer::start(holdfast, &dir.join("postgres-replicated"), &STANDBYS).await?;
        let replicated_shop = Shop::start(holdfast, &dir.join("service-replicated.log"), &replicated).await?;
        let etcd = EtcdCluster::start(holdfast, dir).await?;
        let versions = vec![postgres.version.clone(), etcd.version.clone(), output_of(holdfast, &["--version"])?];
        let mut clusters = Vec::new();
        for nodes in NODES {
            let cluster = HoldfastCluster::start(holdfast, &dir.join(format!("holdfast-{nodes}")), nodes).await?;
            clusters.push((Lane::Holdfast(nodes), cluster));
        }
        Ok(Systems { shop, postgres, replicated_shop, replicated, etcd, holdfast: clusters, versions })
    }

    /// Returns everything that is measured.
    pub fn lanes(&self) -> Vec<Lane> {
        let others = [Lane::Direct, Lane::Service, Lane::Replicated, Lane::ReplicatedService, Lane::Etcd];
        others.into_iter().chain(self.holdfast.iter().map(|(lane, _)| *lane)).collect()
    }

    /// Returns the processes of all systems.
    pub fn processes(&self) -> Vec<u32> {
        let mut all = self.postgres.processes();
        all.extend(self.shop.processes());
        all.extend(self.replicated.processes());
        all.extend(self.replicated_shop.processes());
        all.extend(self.etcd.processes());
        all.extend(self.holdfast.iter().flat_map(|(_, cluster)| cluster.processes()));
        all
    }

    /// Lets one system work. Fails if it has not recorded exactly as many orders as it has acknowledged.
    pub async fn turn(&mut self, lane: Lane, turn: &Turn) -> Outcome<Measured> {
        let before = self.orders(lane, 0).await?;
        let measured = match lane {
            Lane::Direct => self.postgres.turn(turn).await?,
            Lane::Service => self.shop.turn(&mut self.postgres, turn).await?,
            Lane::Replicated => self.replicated.turn(turn).await?,
            Lane::ReplicatedService => self.replicated_shop.turn(&mut self.replicated, turn).await?,
            Lane::Etcd => self.etcd.turn(turn).await?,
            Lane::Holdfast(_) => self.cluster(lane)?.turn(turn).await?,
        };
        let locks = if turn.work.locks() { measured.done } else { 0 };
        let recorded = self.orders(lane, before + locks).await?.saturating_sub(before);
        // After a failure nobody knows whether the order is recorded.
        if recorded != locks && measured.failed.is_empty() {
            let name = lane.name();
            return Err(format!("{name}: {locks} orders were acknowledged, and {recorded} are recorded").into());
        }
        let has_winner = locks == 1 || (locks == 0 && !measured.failed.is_empty());
        if turn.work == Work::Hot && !has_winner {
            return Err(format!("{}: {locks} buyers got the same ticket", lane.name()).into());
        }
        Ok(measured)
    }

    /// Counts the orders of a system, of which `expected` should be there.
    async fn orders(&mut self, lane: Lane, expected: u64) -> Outcome<u64> {
        match lane {
            Lane::Direct | Lane::Service => self.postgres.orders().await,
            Lane::Replicated | Lane::ReplicatedService => self.replicated.orders().await,
            Lane::Etcd => self.etcd.orders().await,
            Lane::Holdfast(_) => self.cluster(lane)?.orders(expected).await,
        }
    }

    fn cluster(&mut self, lane: Lane) -> Outcome<&mut HoldfastCluster> {
        let found = self.holdfast.iter_mut().find(|(known, _)| *known == lane);
        found.map(|(_, cluster)| cluster).ok_or_else(|| format!("{} does not run", lane.name()).into())
    }
}
