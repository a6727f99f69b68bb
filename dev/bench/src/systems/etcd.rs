//! etcd with three nodes, by transactions over gRPC, which costs it less than its JSON gateway.
//!
//! A ticket is a key with its price. A lock is a second key with its deadline, and an order is a third. A lock with a
//! lease of etcd's own would cost a second transaction, so there is none.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use holdfast_measure::process::Guarded;
use hyper::StatusCode;
use tonic::transport::{Channel, Endpoint};

use super::etcd_wire::{Compare, Etcd, Put, Range, Txn};
use crate::Outcome;
use crate::http::{Http, wait_for};
use crate::load::{Client, Measured, Response, Turn, drive};
use crate::machine::{first_file, free_ports, output_of, path_directories};
use crate::work::{LOCK_S, PRICE, buyer};

const NODES: usize = 3;
/// Keys of one transaction; etcd takes 128.
const PAGE: usize = 100;
/// The space for its database. The default of 2 GB is not enough for a long run.
const QUOTA_BYTES: u64 = 8 << 30;
/// How long a request that prepares a turn is repeated. Nodes that got no CPU for a second elect a new leader.
const PREPARE_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// Settings that some versions do not know as flags. Version 3.4 starts on ARM only if a variable allows it.
const VARIABLES: [(&str, &str); 2] = [("ETCD_LOG_LEVEL", "error"), ("ETCD_UNSUPPORTED_ARCH", "arm64")];

pub struct EtcdCluster {
    /// One connection a node, which its clients share, as etcd's own client does.
    channels: Vec<Channel>,
    pub version: String,
    tickets: usize,
    nodes: Vec<Node>,
}

struct Node {
    client: SocketAddr,
    process: Guarded,
}

impl EtcdCluster {
    /// Starts three nodes on new directories below `dir`.
    pub async fn start(holdfast: &Path, dir: &Path) -> Outcome<EtcdCluster> {
        let program = find()?;
        let version = output_of(&program, &["--version"])?.lines().next().unwrap_or_default().to_string();
        let ports: [u16; 2 * NODES] = free_ports()?;
        let url = |port: u16| format!("http://127.0.0.1:{port}");
        let (clients, peers) = ports.split_at(NODES);
        let members: Vec<String> = peers.iter().enumerate().map(|(at, peer)| format!("n{at}={}", url(*peer))).collect();
        let mut nodes = Vec::with_capacity(NODES);
        for (at, (client, peer)) in clients.iter().zip(peers).enumerate() {
            let address = SocketAddr::from(([127, 0, 0, 1], *client));
            let (client, peer) = (url(*client), url(*peer));
            let flags = [
                ("name", format!("n{at}")),
                ("data-dir", dir.join(format!("etcd-{at}")).display().to_string()),
                ("listen-client-urls", client.clone()),
                ("advertise-client-urls", client),
                ("listen-peer-urls", peer.clone()),
                ("initial-advertise-peer-urls", peer),
                ("initial-cluster", members.join(",")),
                ("quota-backend-bytes", QUOTA_BYTES.to_string()),
            ];
            let mut command = vec![program.display().to_string()];
            command.extend(flags.into_iter().map(|(flag, value)| format!("--{flag}={value}")));
            let log = dir.join(format!("etcd-{at}.log"));
            let process = Guarded::start(holdfast, command[0].as_ref(), &command[1..], &VARIABLES, &log)?;
            nodes.push(Node { client: address, process });
        }
        let mut channels = Vec::with_capacity(NODES);
        for node in &mut nodes {
            channels.push(node.connect().await?);
        }
        Ok(EtcdCluster { channels, version, tickets: 0, nodes })
    }

    pub fn process(&self, node: usize) -> &Guarded {
        &self.nodes[node].process
    }

    /// Returns whether a node reports that it leads.
    pub async fn leads(&self, node: usize) -> Outcome<bool> {
        let reply = Http::open(self.nodes[node].client).await?.get("/metrics").await?;
        Ok(String::from_utf8_lossy(&reply.body).lines().any(|line| line == "etcd_server_is_leader 1"))
    }

    /// Returns one write through a node.
    pub fn write(&self, node: usize) -> impl Future<Output = Outcome<()>> + Send + use<> {
        let mut client = self.client(node);
        async move { client.txn(Txn::new(Vec::new(), [Put::new("probe".into(), "1".into())])).await.map(drop) }
    }

    pub fn processes(&self) -> Vec<u32> {
        self.nodes.iter().map(|node| node.process.pid()).collect()
    }

    /// Returns the number of orders.
    pub async fn orders(&mut self) -> Outcome<u64> {
        let all = Range { key: b"order/".to_vec(), range_end: b"order0".to_vec(), count_only: true };
        let response = prepare(async || self.client(0).range(all.clone()).await).await?;
        Ok(u64::try_from(response.count)?)
    }

    /// Does one turn.
    pub async fn turn(&mut self, turn: &Turn) -> Outcome<Measured> {
        let tickets = turn.work.tickets(turn.pieces);
        let first = self.tickets;
        self.tickets += tickets;
        let all: Vec<usize> = (first..self.tickets).collect();
        for page in all.chunks(PAGE) {
            let puts = page.iter().map(|ticket| Put::new(format!("ticket/{ticket}"), PRICE.to_string()));
            let puts = Txn::new(Vec::new(), puts);
            prepare(async || self.client(0).txn(puts.clone()).await).await?;
        }
        let buyers = turn.work.buyers(turn.pieces, turn.clients);
        let buyer = |number| Buyer { etcd: self.client(number), first, tickets, buyers };
        let clients: Vec<Buyer> = (0..turn.clients).map(buyer).collect();
        drive(clients, turn, &self.processes()).await
    }

    fn client(&self, number: usize) -> Etcd {
        Etcd::new(self.channels[number % NODES].clone())
    }
}

impl Node {
    /// Waits until the node is healthy, and connects to it.
    async fn connect(&mut self) -> Outcome<Channel> {
        wait_for(&mut self.process, (self.client, "/health"), "etcd", |reply| reply.status == StatusCode::OK).await?;
        Ok(Endpoint::from_shared(format!("http://{}", self.client))?.connect().await?)
    }
}

/// One client. All that it does is to lock tickets.
struct Buyer {
    etcd: Etcd,
    /// The first of the turn's tickets.
    first: usize,
    tickets: usize,
    buyers: usize,
}

impl Client for Buyer {
    async fn work(&mut self, piece: usize) -> Outcome<Response> {
        let ticket = self.first + piece % self.tickets;
        let buyer = buyer(piece, self.buyers);
        let until = SystemTime::now().duration_since(UNIX_EPOCH)? + Duration::from_secs(LOCK_S as u64);
        let is_free_at_its_price = vec![
            Compare::has_value(format!("ticket/{ticket}"), PRICE.to_string()),
            Compare::is_missing(format!("lock/{ticket}")),
        ];
        let lock = [
            Put::new(format!("lock/{ticket}"), format!(r#"{{"buyer":{buyer},"until_s":{}}}"#, until.as_secs())),
            Put::new(
                format!("order/{ticket}"),
                format!(r#"{{"ticket":{ticket},"buyer":{buyer},"price":{PRICE},"until_s":{}}}"#, until.as_secs()),
            ),
        ];
        // Without a leader for a moment, etcd rejects the request; that is counted, and the benchmark continues.
        Ok(match self.etcd.txn(Txn::new(is_free_at_its_price, lock)).await {
            Ok(response) if response.succeeded => Response::Done,
            Ok(_) => Response::Rejected,
            Err(error) => Response::Failed(error.to_string()),
        })
    }
}

/// Retries an idempotent request until it succeeds.
async fn prepare<T>(request: impl AsyncFn() -> Outcome<T>) -> Outcome<T> {
    let started = Instant::now();
    loop {
        match request().await {
            Err(_) if started.elapsed() < PREPARE_TIMEOUT => tokio::time::sleep(POLL_INTERVAL).await,
            response => return response,
        }
    }
}

/// Finds the binary: with the other tools of the build, or in `PATH`.
fn find() -> Outcome<PathBuf> {
    let own = std::env::current_exe()?;
    let told = std::env::var_os("HOLDFAST_TOOLS").map(PathBuf::from);
    let tools = own.ancestors().skip(1).take(3).map(|directory| directory.join("tools"));
    let directories = told.into_iter().chain(tools).chain(path_directories());
    let program = first_file(directories.map(|directory| directory.join("etcd")));
    program.ok_or_else(|| "etcd is not installed: `make tools-bench` does it".into())
}
