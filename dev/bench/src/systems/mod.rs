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

use std::path::{Path, PathBuf};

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
/// The systems of a whole comparison.
pub const ALL: [Lane; 7] = [
    Lane::Direct,
    Lane::Service,
    Lane::Replicated,
    Lane::ReplicatedService,
    Lane::Etcd,
    Lane::Holdfast(1),
    Lane::Holdfast(3),
];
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
    /// Three nodes of another build of Holdfast. The first has the number 1.
    OtherBuild(usize),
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
            Lane::OtherBuild(number) => format!("Other build {number}, 3 nodes"),
        }
    }

    /// Returns whether the system does this work with every number of clients in every round.
    pub fn has_curve(self, work: Work) -> bool {
        Work::CURVES.contains(&work) && (PAIR.contains(&self) || matches!(self, Lane::OtherBuild(_)))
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

/// A PostgreSQL, with the thin service in front of it if that is measured.
struct Database {
    // Fields are dropped in this order, so the service ends before its database.
    shop: Option<Shop>,
    server: PostgresServer,
}

#[derive(Default)]
pub struct Systems {
    single: Option<Database>,
    replicated: Option<Database>,
    etcd: Option<EtcdCluster>,
    holdfast: Vec<(Lane, HoldfastCluster)>,
    /// The version of each program.
    pub versions: Vec<String>,
}

impl Systems {
    /// Starts the systems of `lanes` below `dir`. `others`: the builds of [`Lane::OtherBuild`].
    pub async fn start(lanes: &[Lane], holdfast: &Path, others: &[PathBuf], dir: &Path) -> Outcome<Systems> {
        eprintln!("starting the systems …");
        let mut systems = Systems::default();
        for (name, standbys, direct, service, database) in [
            ("postgres", &[][..], Lane::Direct, Lane::Service, &mut systems.single),
            ("postgres-replicated", &STANDBYS[..], Lane::Replicated, Lane::ReplicatedService, &mut systems.replicated),
        ] {
            if lanes.contains(&direct) {
                let server = PostgresServer::start(holdfast, &dir.join(name), standbys).await?;
                let log = dir.join(format!("{name}-service.log"));
                let shop = match lanes.contains(&service) {
                    true => Some(Shop::start(holdfast, &log, &server).await?),
                    false => None,
                };
                systems.versions = vec![server.version.clone()];
                *database = Some(Database { shop, server });
            }
        }
        if lanes.contains(&Lane::Etcd) {
            systems.versions.push(systems.etcd.insert(EtcdCluster::start(holdfast, dir).await?).version.clone());
        }
        systems.versions.push(output_of(holdfast, &["--version"])?);
        for lane in lanes {
            let (program, name, nodes) = match *lane {
                Lane::Holdfast(nodes) => (holdfast, format!("holdfast-{nodes}"), nodes),
                Lane::OtherBuild(number) => {
                    let program = others[number - 1].as_path();
                    let file = program.file_name().unwrap_or_default().display();
                    let version = output_of(program, &["--version"])?;
                    systems.versions.push(format!("other build {number}: {version} (`{file}`)"));
                    (program, format!("other-{number}"), 3)
                }
                _ => continue,
            };
            systems.holdfast.push((*lane, HoldfastCluster::start(program, &dir.join(name), nodes).await?));
        }
        Ok(systems)
    }

    /// Returns the processes of all systems.
    pub fn processes(&self) -> Vec<u32> {
        let mut all = Vec::new();
        for Database { shop, server } in self.single.iter().chain(&self.replicated) {
            all.extend(server.processes());
            all.extend(shop.iter().flat_map(Shop::processes));
        }
        all.extend(self.etcd.iter().flat_map(EtcdCluster::processes));
        all.extend(self.holdfast.iter().flat_map(|(_, cluster)| cluster.processes()));
        all
    }

    /// Lets one system work. Fails if it has not recorded exactly as many orders as it has acknowledged.
    pub async fn turn(&mut self, lane: Lane, turn: &Turn) -> Outcome<Measured> {
        let before = self.orders(lane, 0).await?;
        let measured = match lane {
            Lane::Direct | Lane::Replicated => self.database(lane)?.server.turn(turn).await?,
            Lane::Service | Lane::ReplicatedService => {
                let Database { shop, server } = self.database(lane)?;
                running(lane, shop.as_mut())?.turn(server, turn).await?
            }
            Lane::Etcd => running(lane, self.etcd.as_mut())?.turn(turn).await?,
            Lane::Holdfast(_) | Lane::OtherBuild(_) => self.cluster(lane)?.turn(turn).await?,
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
            Lane::Etcd => running(lane, self.etcd.as_mut())?.orders().await,
            Lane::Holdfast(_) | Lane::OtherBuild(_) => self.cluster(lane)?.orders(expected).await,
            _ => self.database(lane)?.server.orders().await,
        }
    }

    fn database(&mut self, lane: Lane) -> Outcome<&mut Database> {
        let is_single = matches!(lane, Lane::Direct | Lane::Service);
        running(lane, if is_single { self.single.as_mut() } else { self.replicated.as_mut() })
    }

    fn cluster(&mut self, lane: Lane) -> Outcome<&mut HoldfastCluster> {
        running(lane, self.holdfast.iter_mut().find(|(known, _)| *known == lane).map(|(_, cluster)| cluster))
    }
}

fn running<T>(lane: Lane, system: Option<T>) -> Outcome<T> {
    system.ok_or_else(|| format!("{} does not run", lane.name()).into())
}
