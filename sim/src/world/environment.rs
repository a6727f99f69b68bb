//! Everything outside the processes of a run: disks and clocks, the network, the provider, the broker, and the
//! observer.
//!
//! It survives every crash.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU8, AtomicU16, AtomicU32, Ordering};
use std::time::Duration;

use holdfast_ledger::version::{Version, Versions};
use holdfast_raft::disk::SimDisk;
use holdfast_raft::node::{Node, Options, Start};
use holdfast_raft::settings::Settings;
use holdfast_raft::storage::StorageSettings;
use holdfast_raft::transport::sim::SimNetwork;
use holdfast_raft::types::NodeId;
use parking_lot::Mutex;

use super::archive::Archive;
use super::backup::Backup;
use super::backup_store::SimStore;
use super::bank::SimProvider;
use super::broker::SimBroker;
use super::clocks::SimClock;
use super::distance::DistantNetwork;
use super::hard_states::HardStates;
use super::late_reports::LateReports;
use super::listeners::{HeardEvents, RecordedEmail, TicketCopy};
use super::members::{Members, http_addr, ip};
use super::network::NetworkFaults;
use super::observer::{Observed, Stop};
use super::relay_state::RelayWitness;
use super::triggers::Triggers;
use crate::checks::lineages::EndedLineages;
use crate::random::number as stream_number;
use crate::reach::Reach;
use crate::schedule::{LinkDelay, Program};
use crate::trace::Trace;

/// The time after which a node reports a write that has not returned, in milliseconds.
pub const STALL_MS: u64 = 2_000;
/// The peer port of a machine whose node has never moved.
const PEER_PORT: u16 = 7000;

/// The parts of a machine that survive its crash.
pub struct Machine {
    disk: Mutex<SimDisk>,
    pub clock: SimClock,
    /// Whether the machine runs the newer of the two builds, from its next start on.
    pub is_upgraded: AtomicBool,
    /// The port of its peer address. A move raises it.
    pub peer_port: AtomicU16,
    /// The number of times that it has died.
    pub deaths: AtomicU32,
    /// The member whose place the machine asks for when it joins.
    pub in_place_of: Mutex<Option<NodeId>>,
    /// The highest version that the older build knows.
    older_version: AtomicU8,
    /// The backup from which the machine has to create a new cluster.
    backup: Mutex<Option<Arc<Backup>>>,
}

impl Machine {
    /// Creates a machine with an empty disk. `seed` is the run's.
    pub fn new(seed: u64, number: u32, older_version: Version) -> Machine {
        let disk = SimDisk::new(stream_number(seed, &format!("disk {number}")));
        let (clock, is_upgraded) = (SimClock::default(), AtomicBool::new(false));
        Machine {
            disk: Mutex::new(disk),
            clock,
            is_upgraded,
            peer_port: PEER_PORT.into(),
            deaths: AtomicU32::new(0),
            in_place_of: Mutex::default(),
            older_version: older_version.into(),
            backup: Mutex::default(),
        }
    }

    /// Makes the machine, from its next start on, the only node of a new cluster from this backup.
    pub fn is_to_restore(&self, kept: Arc<Backup>) {
        *self.backup.lock() = Some(kept);
    }

    pub fn to_restore(&self) -> Option<Arc<Backup>> {
        self.backup.lock().clone()
    }

    /// Records that the machine has restored its backup.
    pub fn restored(&self) {
        self.backup.lock().take();
    }

    /// Replaces the older build, from the machine's next start on.
    pub fn install(&self, older_version: Version) {
        self.older_version.store(older_version, Ordering::Relaxed);
    }

    /// Returns the versions that the machine's build knows.
    pub fn versions(&self) -> Versions {
        let max = self.older_version.load(Ordering::Relaxed) + Version::from(self.is_upgraded.load(Ordering::Relaxed));
        Versions { max, ..Versions::SHIPPED }
    }

    /// Returns the disk, for the machine's present life.
    pub fn disk(&self) -> SimDisk {
        self.disk.lock().clone()
    }

    /// Ends the machine's life. With `power`, its unsynced data is lost too.
    pub fn die(&self, power: bool) {
        self.deaths.fetch_add(1, Ordering::Relaxed);
        let mut disk = self.disk.lock();
        *disk = if power { disk.power_lost() } else { disk.process_killed() };
    }
}

/// Everything that the machines of a run share.
pub struct Environment {
    pub seed: u64,
    pub settings: Settings,
    pub storage: StorageSettings,
    pub links: Vec<LinkDelay>,
    pub trace: Arc<Trace>,
    pub network: Arc<NetworkFaults>,
    pub bank: Arc<SimProvider>,
    /// Whether the provider has mishaps in this run, and sends webhooks about them.
    pub has_mishaps: bool,
    /// Whether the machines probe their links. Only a run with a firewall lasts long enough for that to matter.
    pub probes_links: bool,
    pub services: Vec<Program>,
    /// The number of the services' calls that have a fault, of 1,000.
    pub service_fault_permille: AtomicU32,
    pub triggers: Arc<Triggers>,
    pub broker: Arc<SimBroker>,
    pub store: Arc<SimStore>,
    /// The interval of the log archive; `None`: the machines have none.
    pub archive_interval: Option<Duration>,
    pub sent_mail: Arc<RecordedEmail>,
    pub hard_states: Mutex<HardStates>,
    /// The services' reports, and the crashes at steps of storage.
    pub reach: Mutex<Reach>,
    /// The reports that wait for a newer one to overtake them.
    pub late_reports: Mutex<LateReports>,
    pub ticket_copy: TicketCopy,
    pub heard_events: HeardEvents,
    /// All events, with those that the ledger has dropped.
    pub archive: Archive,
    pub witness: super::witness::Witness,
    /// Lineages that restores have ended.
    pub ended_lineages: EndedLineages,
    /// By number, from 1. The last one is the spare machine, which runs only copies.
    pub machines: BTreeMap<u32, Machine>,
    /// Whether the run has used up its CPU time.
    pub given_up: AtomicBool,
    /// Whether a cluster exists. An empty machine then joins it.
    pub founded: AtomicBool,
    /// Whether the workloads are set up. The services start then.
    pub is_set_up: AtomicBool,
    /// How often the payments service has got a new key.
    pub payments_key: AtomicU32,
    /// The machines that exist now.
    pub members: Members,
    pub live: Mutex<BTreeMap<u32, Node>>,
    /// Each machine's relay, from its last life.
    pub relays: Mutex<BTreeMap<u32, Arc<RelayWitness>>>,
    pub observed: Mutex<Observed>,
}

impl Environment {
    /// Returns the address of a machine for its peers.
    pub fn peer_addr(&self, number: u32) -> String {
        SocketAddr::new(ip(number), self.machines[&number].peer_port.load(Ordering::Relaxed)).to_string()
    }

    pub(super) fn stopped(&self, number: u32, reason: String) {
        self.trace.note(format_args!("n{number} stops: {reason}"));
        self.live.lock().remove(&number);
        self.observed.lock().stops.push(Stop { number, reason });
    }
}

/// Returns the options of a node that continues on this machine.
pub fn options(env: &Environment, number: u32) -> Options {
    let machine = &env.machines[&number];
    let network = SimNetwork::new(ip(number), env.network.clone());
    let mut storage = env.storage.clone();
    storage.state.versions = machine.versions();
    Options {
        disk: Arc::new(machine.disk()),
        transport: Arc::new(DistantNetwork { network, number, links: env.links.clone() }),
        clock: Arc::new(machine.clock.clone()),
        peer_listen: env.peer_addr(number),
        peer_addr: None,
        http_addr: http_addr(number).to_string(),
        settings: env.settings.clone(),
        storage,
        start: Start::Continue,
    }
}

/// Returns the seed of one of the run's secret keys.
pub fn key_seed(seed: u64, name: &str) -> [u8; 32] {
    let part = stream_number(seed, name).to_be_bytes();
    let mut bytes = [0; 32];
    bytes.chunks_exact_mut(part.len()).for_each(|chunk| chunk.copy_from_slice(&part));
    bytes
}
