//! Network fault injection for local processes: a TCP proxy in front of each node.
//!
//! Each node advertises its proxy (a *door*) as its peer address, so all traffic from other nodes passes through it.
//! The proxy identifies the connecting process from the kernel's socket table. So it knows which node sends to which,
//! and can block, throttle or drop each direction separately. `bench failover` and the fault tests use it.
//!
//! It does not lose, duplicate or reorder packets. TCP repairs that, and processes would never see it. The simulator
//! loses and duplicates whole messages.

mod flow;
mod peer_process;

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::{JoinHandle, JoinSet};

pub use flow::Flow;

/// Maximum number of connections through one door at once. Further ones are closed at once.
const CONNECTIONS_MAX: usize = 1_024;
/// The delay after an accept error, such as too many open files.
const LISTENER_PAUSE: Duration = Duration::from_millis(100);

/// One end of a connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum End {
    /// A node, by its index.
    Node(usize),
    /// Any other process of this machine: clients and tests.
    Outside,
}

type Flows = BTreeMap<(End, End), Flow>;

struct Shared {
    /// The flow of each direction. Those that are not named are open.
    flows: watch::Sender<Flows>,
    /// The process of each node.
    processes: Mutex<BTreeMap<u32, usize>>,
}

/// The network. Dropping it closes every connection through it.
pub struct Net {
    shared: Arc<Shared>,
    doors: Vec<(usize, JoinHandle<()>)>,
}

impl Default for Net {
    fn default() -> Net {
        let shared = Shared { flows: watch::Sender::new(Flows::new()), processes: Mutex::default() };
        Net { shared: Arc::new(shared), doors: Vec::new() }
    }
}

impl Net {
    /// Returns a new address on loopback for the node of this index, which listens at `target`. Must be called inside
    /// the runtime.
    pub fn door(&mut self, node: usize, target: SocketAddr) -> io::Result<SocketAddr> {
        let listener = std::net::TcpListener::bind("127.0.0.1:0")?;
        listener.set_nonblocking(true)?;
        let address = listener.local_addr()?;
        let door = Proxy { address, node: End::Node(node), target, shared: self.shared.clone() };
        self.doors.push((node, tokio::spawn(door.serve(TcpListener::from_std(listener)?))));
        Ok(address)
    }

    /// Records that the node of this index is the process `pid` from now on.
    pub fn runs(&self, node: usize, pid: u32) {
        let mut processes = self.shared.processes();
        processes.retain(|_, other| *other != node);
        processes.insert(pid, node);
    }

    /// Sets the flow of traffic from `from` to `to` from now on, also on open connections.
    pub fn set(&self, from: End, to: End, flow: Flow) {
        self.shared.flows.send_modify(|flows| {
            flows.insert((from, to), flow);
        });
    }

    /// Partitions a node from all other nodes, in both directions. Clients still reach it.
    pub fn isolate(&self, node: usize) {
        let others: Vec<usize> = self.doors.iter().map(|(other, _)| *other).filter(|other| *other != node).collect();
        self.shared.flows.send_modify(|flows| {
            for other in others {
                flows.insert((End::Node(node), End::Node(other)), Flow::Held);
                flows.insert((End::Node(other), End::Node(node)), Flow::Held);
            }
        });
    }

    /// Opens all directions again.
    pub fn heal(&self) {
        self.shared.flows.send_modify(BTreeMap::clear);
    }
}

impl Drop for Net {
    fn drop(&mut self) {
        self.doors.iter().for_each(|(_, door)| door.abort());
    }
}

impl Shared {
    fn processes(&self) -> MutexGuard<'_, BTreeMap<u32, usize>> {
        self.processes.lock().expect("nothing panics while it holds the processes")
    }

    /// Finds the end that has connected from `from` to `to`.
    fn caller(&self, from: SocketAddr, to: SocketAddr) -> End {
        let processes = self.processes().clone();
        let pid = peer_process::process(from, to, processes.keys().copied());
        pid.and_then(|pid| processes.get(&pid).copied()).map_or(End::Outside, End::Node)
    }
}

/// The proxy in front of one node.
#[derive(Clone)]
struct Proxy {
    address: SocketAddr,
    node: End,
    target: SocketAddr,
    shared: Arc<Shared>,
}

impl Proxy {
    async fn serve(self, listener: TcpListener) {
        let mut open = JoinSet::new();
        loop {
            let Ok((near, from)) = listener.accept().await else {
                tokio::time::sleep(LISTENER_PAUSE).await;
                continue;
            };
            while open.try_join_next().is_some() {}
            if open.len() < CONNECTIONS_MAX {
                open.spawn(self.clone().carry(near, from));
            }
        }
    }

    /// Forwards traffic in both directions until either side closes.
    async fn carry(self, near: TcpStream, from: SocketAddr) -> io::Result<()> {
        let mut flows = self.shared.flows.subscribe();
        // Finding the caller reads the kernel's whole table of sockets, which is slow on a busy machine. It must neither
        // delay the refusals of a dead node, whose peers reconnect many times per second, nor block other connections.
        let is_faultless = flows.borrow().is_empty();
        let far = if is_faultless { Some(TcpStream::connect(self.target).await?) } else { None };
        let (shared, address) = (self.shared.clone(), self.address);
        let caller = tokio::task::spawn_blocking(move || shared.caller(from, address)).await?;
        // A partitioned node accepts no new connections either.
        flow::passable(&mut flows, (caller, self.node)).await;
        let far = match far {
            Some(far) => far,
            None => TcpStream::connect(self.target).await?,
        };
        near.set_nodelay(true)?;
        far.set_nodelay(true)?;
        let ((near_in, near_out), (far_in, far_out)) = (near.into_split(), far.into_split());
        tokio::try_join!(
            flow::pump(near_in, far_out, (caller, self.node), flows.clone()),
            flow::pump(far_in, near_out, (self.node, caller), flows),
        )?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;

    /// Starts an echo server, the proxy in front of it, and the network.
    async fn echo() -> (Net, SocketAddr) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let target = listener.local_addr().unwrap();
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                tokio::spawn(async move {
                    let (mut from, mut to) = stream.split();
                    let _ = tokio::io::copy(&mut from, &mut to).await;
                });
            }
        });
        let mut net = Net::default();
        let door = net.door(0, target).unwrap();
        (net, door)
    }

    async fn hears(stream: &mut TcpStream, wanted: &[u8]) -> io::Result<()> {
        let mut heard = vec![0; wanted.len()];
        stream.read_exact(&mut heard).await?;
        assert_eq!(heard, wanted);
        Ok(())
    }

    #[tokio::test]
    async fn held_traffic_arrives_when_the_network_is_healed() {
        let (net, door) = echo().await;
        let mut stream = TcpStream::connect(door).await.unwrap();
        stream.write_all(b"one").await.unwrap();
        hears(&mut stream, b"one").await.unwrap();
        net.set(End::Node(0), End::Outside, Flow::Held);
        stream.write_all(b"two").await.unwrap();
        let silence = tokio::time::timeout(Duration::from_millis(100), hears(&mut stream, b"two")).await;
        assert!(silence.is_err(), "an answer came over a line that is held");
        net.heal();
        hears(&mut stream, b"two").await.unwrap();
    }

    #[tokio::test]
    async fn a_lost_response_ends_the_connection() {
        let (net, door) = echo().await;
        let mut stream = TcpStream::connect(door).await.unwrap();
        net.set(End::Node(0), End::Outside, Flow::Lost);
        stream.write_all(b"one").await.unwrap();
        assert!(hears(&mut stream, b"one").await.is_err());
        net.heal();
        let mut stream = TcpStream::connect(door).await.unwrap();
        stream.write_all(b"two").await.unwrap();
        hears(&mut stream, b"two").await.unwrap();
    }

    #[tokio::test]
    async fn a_process_is_known_by_its_connection() {
        let (net, door) = echo().await;
        // This process acts as the node of index 1.
        net.runs(1, std::process::id());
        net.set(End::Node(1), End::Node(0), Flow::Held);
        let mut stream = TcpStream::connect(door).await.unwrap();
        stream.write_all(b"one").await.unwrap();
        let silence = tokio::time::timeout(Duration::from_millis(100), hears(&mut stream, b"one")).await;
        assert!(silence.is_err(), "the caller was not known");
        net.set(End::Node(1), End::Node(0), Flow::Slow { bytes_per_s: 1_000 });
        hears(&mut stream, b"one").await.unwrap();
    }
}
