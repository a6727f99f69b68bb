//! The network of the pods: a bridge with a network namespace for each pod. An address is never given again.
//!
//! Routing rules inside a namespace decide who reaches which port of the pod, and drop everything else. That needs no
//! packet filter, which some kernels lack.
//!
//! There is deliberately no DNS, as one file of hosts has all names, and no way out.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::support::text;

/// The address of the machine that the pods run on. It reaches every port, as it runs the probes.
pub const GATEWAY: Ipv4Addr = Ipv4Addr::new(10, 77, 0, 1);
/// Without its own MAC address, a bridge takes the lowest one of its ports. That changes as pods come and go, and the
/// other pods then reach no service for up to a minute, until their ARP entries expire.
const BRIDGE_MAC: &str = "02:00:0a:4d:00:01";
/// Higher ports are the local ends of outgoing connections.
const LISTENING_PORT_MAX: u16 = 32_767;

/// A port of a pod, and the address that may reach it; `None`: all addresses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Admitted {
    pub from: Option<Ipv4Addr>,
    pub port: u16,
}

pub struct Network {
    /// A directory with the file `hosts`, as pods see it.
    pub names: PathBuf,
    known: BTreeSet<(Ipv4Addr, String)>,
    admitted: BTreeMap<String, BTreeSet<Admitted>>,
    given: u8,
    pods: BTreeMap<String, Ipv4Addr>,
}

impl Network {
    /// Sets up the network of a new namespace. Its files are kept in `dir`.
    pub fn new(dir: &Path) -> Network {
        let names = dir.join("names");
        fs::create_dir(&names).expect("a directory");
        ip("link set lo up");
        ip(&format!("link add pods address {BRIDGE_MAC} type bridge"));
        ip(&format!("address add {GATEWAY}/16 dev pods"));
        ip("link set pods up");
        let (known, admitted, pods) = (BTreeSet::new(), BTreeMap::new(), BTreeMap::new());
        let network = Network { names, known, admitted, given: 0, pods };
        network.write_names();
        network
    }

    /// Makes a namespace for a pod, and returns its address.
    pub fn attach(&mut self, pod: &str) -> Ipv4Addr {
        let address = self.next();
        let link = link(address);
        ip(&format!("netns add {pod}"));
        ip(&format!("link add {link} type veth peer name eth0 netns {pod}"));
        ip(&format!("link set {link} master pods up"));
        ip(&format!("-n {pod} link set lo up"));
        ip(&format!("-n {pod} address add {address}/16 dev eth0"));
        ip(&format!("-n {pod} link set eth0 up"));
        self.pods.insert(pod.into(), address);
        address
    }

    /// Removes the namespace of a pod whose processes have ended.
    pub fn detach(&mut self, pod: &str) {
        self.forget_names(pod);
        let address = self.pods.remove(pod).expect("it was attached");
        ip(&format!("link delete {}", link(address)));
        ip(&format!("netns delete {pod}"));
        self.admitted.remove(pod);
    }

    pub fn forget_names(&mut self, pod: &str) {
        let address = self.pods[pod];
        self.known.retain(|(of, _)| *of != address);
        self.write_names();
    }

    /// Gives a pod one more address.
    pub fn add_address(&self, pod: &str, address: Ipv4Addr) {
        ip(&format!("-n {pod} address add {address}/16 dev eth0"));
    }

    /// Disconnects a pod from the network, or connects it again.
    pub fn set_connected(&self, pod: &str, connected: bool) {
        let state = if connected { "up" } else { "down" };
        ip(&format!("link set {} {state}", link(self.pods[pod])));
    }

    /// Adds an address of the machine itself, with a name.
    pub fn own(&mut self, name: &str) -> Ipv4Addr {
        let address = self.next();
        ip(&format!("address add {address}/16 dev pods"));
        self.name(name, address);
        address
    }

    pub fn name(&mut self, name: &str, address: Ipv4Addr) {
        self.known.insert((address, name.into()));
        self.write_names();
    }

    /// Allows these connections to a pod and drops all others. Later calls add to them, and none is withdrawn while the
    /// pod lives.
    pub fn admit(&mut self, pod: &str, admitted: BTreeSet<Admitted>) {
        let rule = |rule: &str| ip(&format!("-n {pod} rule add {rule}"));
        let before = self.admitted.entry(pod.into()).or_insert_with(|| {
            rule(&format!("pref 10 iif eth0 from {GATEWAY} lookup local"));
            rule("pref 100 lookup local");
            ip(&format!("-n {pod} rule delete pref 0"));
            rule(&format!("pref 20 iif eth0 ipproto tcp dport 1-{LISTENING_PORT_MAX} blackhole"));
            BTreeSet::new()
        });
        for Admitted { from, port } in admitted.difference(before) {
            let from = from.map_or("all".into(), |from| from.to_string());
            rule(&format!("pref 10 iif eth0 from {from} ipproto tcp dport {port} lookup local"));
        }
        before.extend(admitted);
    }

    fn next(&mut self) -> Ipv4Addr {
        self.given += 1;
        Ipv4Addr::new(10, 77, 1, self.given)
    }

    /// Replaces the file of hosts as a whole, so that pods never read half of it.
    fn write_names(&self) {
        let lines = self.known.iter().map(|(address, name)| format!("{address} {name}\n"));
        let fresh = self.names.join("hosts.new");
        fs::write(&fresh, format!("127.0.0.1 localhost\n{}", lines.collect::<String>())).expect("written");
        fs::rename(fresh, self.names.join("hosts")).expect("in its place");
    }
}

/// Returns the name of the machine's end of a pod's virtual cable.
fn link(address: Ipv4Addr) -> String {
    format!("to-{}", address.octets()[3])
}

fn ip(words: &str) {
    let output = Command::new("ip").args(words.split_whitespace()).output().expect("ip");
    assert!(output.status.success(), "ip {words}: {}", text(&output.stderr));
}
