//! The fate of messages between nodes while network faults are active.
//!
//! The transport asks for the fate of every frame. Each directed pair of nodes has its own random stream. Partitions
//! are made in madsim's network instead, which also stops new connections.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use holdfast_raft::transport::sim::{Fate, FrameFaults};
use parking_lot::Mutex;
use rand::RngExt;
use rand::rngs::SmallRng;
use xxhash_rust::xxh3::xxh3_64;

use super::members::ip;
use crate::random::stream;
use crate::schedule::FaultKind;
use crate::trace::Trace;

/// The longest time between a message and its duplicate.
const DUPLICATE_DELAY_US_MAX: u64 = 20_000;
/// Nothing listens at this port.
const CLOSED_PORT: u16 = 9;

/// The faults of the network between nodes. Shared by all transports of a run.
pub struct NetworkFaults {
    seed: u64,
    trace: Arc<Trace>,
    active: Mutex<Active>,
}

#[derive(Default)]
struct Active {
    /// By the fault's id, with the machine that it affects.
    faults: BTreeMap<u32, (FaultKind, Option<IpAddr>)>,
    streams: BTreeMap<(IpAddr, IpAddr), SmallRng>,
    /// The two ends of every connection that has carried a frame, the lower one first, and whether the connection is
    /// half open.
    connections: BTreeMap<(SocketAddr, SocketAddr), bool>,
    opened: u64,
    /// By the fault's id. Connections to the first address reach the second.
    detours: BTreeMap<u32, (IpAddr, IpAddr)>,
    /// By the fault's id and two machines: the fate of all frames between them.
    severed: BTreeMap<(u32, (IpAddr, IpAddr)), Fate>,
}

fn connection(one: SocketAddr, other: SocketAddr) -> (SocketAddr, SocketAddr) {
    (one.min(other), one.max(other))
}

impl NetworkFaults {
    pub fn new(seed: u64, trace: Arc<Trace>) -> NetworkFaults {
        NetworkFaults { seed, trace, active: Mutex::default() }
    }

    /// Begins fault `id` for frames, or only for those of `machine`.
    pub fn begin(&self, id: u32, what: FaultKind, machine: Option<IpAddr>) {
        let mut active = self.active.lock();
        if let (FaultKind::HalfOpen { .. }, Some(machine)) = (&what, machine) {
            let of_machine = |ends: &(SocketAddr, SocketAddr)| ends.0.ip() == machine || ends.1.ip() == machine;
            active.connections.iter_mut().filter(|(ends, _)| of_machine(ends)).for_each(|(_, dead)| *dead = true);
        }
        active.faults.insert(id, (what, machine));
    }

    /// Redirects connections for `at` to `reaches`.
    pub fn detour(&self, id: u32, at: IpAddr, reaches: IpAddr) {
        self.active.lock().detours.insert(id, (at, reaches));
    }

    /// Drops all frames between two machines. With `resets`, each ends its connection.
    pub fn sever(&self, id: u32, machines: (IpAddr, IpAddr), resets: bool) {
        let fate = if resets { Fate::Disconnect } else { Fate::Copies(Vec::new()) };
        self.active.lock().severed.insert((id, machines), fate);
    }

    /// Returns the pairs of these machines between which all frames are dropped.
    pub fn severed(&self, machines: Vec<u32>) -> Vec<(u32, u32)> {
        let number = |address| machines.iter().copied().find(|number| ip(*number) == address);
        self.active.lock().severed.keys().filter_map(|(_, (one, other))| number(*one).zip(number(*other))).collect()
    }

    /// Returns the number of connections that have been opened.
    pub fn connections(&self) -> u64 {
        self.active.lock().opened
    }

    pub fn end(&self, id: u32) {
        let mut active = self.active.lock();
        active.faults.remove(&id);
        active.detours.remove(&id);
        active.severed.retain(|(fault, _), _| *fault != id);
    }
}

/// Decides the fate of a frame. Every fault draws a number, so that none changes the numbers of the next.
fn decide(faults: &BTreeMap<u32, (FaultKind, Option<IpAddr>)>, rng: &mut SmallRng, to: IpAddr, frame: &Bytes) -> Fate {
    let mut fate = Fate::Deliver;
    for (what, machine) in faults.values() {
        let draw = rng.random_range(0..1_000);
        let amount: u64 = rng.random();
        let at_once = Duration::ZERO;
        let decided = match what {
            FaultKind::Disconnects { permille } if draw < *permille => Fate::Disconnect,
            FaultKind::Loss { permille } if draw < *permille => Fate::Copies(Vec::new()),
            FaultKind::LossAbove { bytes, permille } if draw < *permille && frame.len() as u64 > *bytes => {
                Fate::Copies(Vec::new())
            }
            FaultKind::Duplicates { permille } if draw < *permille => {
                let later = Duration::from_micros(amount % DUPLICATE_DELAY_US_MAX);
                Fate::Copies(vec![(at_once, frame.clone()), (later, frame.clone())])
            }
            FaultKind::Damaged { permille } if draw < *permille && !frame.is_empty() => {
                Fate::Copies(vec![(at_once, flipped(frame, amount))])
            }
            FaultKind::SlowPeer { max_ms, .. } if *machine == Some(to) => {
                Fate::Held(Duration::from_micros(amount % (max_ms * 1_000)))
            }
            FaultKind::Bandwidth { bytes_per_s } => {
                Fate::Held(Duration::from_nanos(frame.len() as u64 * 1_000_000_000 / bytes_per_s))
            }
            FaultKind::SlowCatchUp { bytes_per_s, .. } if *machine == Some(to) => {
                Fate::Sending(Duration::from_nanos(frame.len() as u64 * 1_000_000_000 / bytes_per_s))
            }
            FaultKind::Delays { permille, max_ms } if draw < *permille => {
                Fate::Copies(vec![(Duration::from_micros(amount % (max_ms * 1_000).max(1)), frame.clone())])
            }
            _ => continue,
        };
        if fate == Fate::Deliver {
            fate = decided;
        }
    }
    fate
}

/// Returns the frame with one flipped bit.
fn flipped(frame: &Bytes, amount: u64) -> Bytes {
    let mut bytes = frame.to_vec();
    let bit = amount % (8 * bytes.len() as u64);
    bytes[bit as usize / 8] ^= 1 << (bit % 8);
    bytes.into()
}

impl FrameFaults for NetworkFaults {
    fn fate(&self, from: SocketAddr, to: SocketAddr, frame: &Bytes) -> Fate {
        let mut active = self.active.lock();
        let Active { faults, streams, connections, severed, .. } = &mut *active;
        let is_too_long = faults.values().any(|(what, machine)| {
            matches!(what, FaultKind::LargeFramesLost { bytes_max, .. } if frame.len() as u64 > *bytes_max)
                && [Some(from.ip()), Some(to.ip())].contains(machine)
        });
        let is_dead = connections.entry(connection(from, to)).or_default();
        *is_dead |= is_too_long;
        let is_dead = *is_dead;
        let link = [(from.ip(), to.ip()), (to.ip(), from.ip())];
        let fate = if is_dead {
            Fate::Copies(Vec::new())
        } else if let Some((_, fate)) = severed.iter().find(|((_, machines), _)| link.contains(machines)) {
            fate.clone()
        } else if faults.is_empty() {
            Fate::Deliver
        } else {
            let name = || stream(self.seed, &format!("frames {} {}", from.ip(), to.ip()));
            decide(faults, streams.entry((from.ip(), to.ip())).or_insert_with(name), to.ip(), frame)
        };
        let verb = match &fate {
            Fate::Deliver => "sent",
            Fate::Disconnect => "cut",
            Fate::Held(_) | Fate::Sending(_) => "held",
            Fate::Copies(copies) => match &copies[..] {
                [] => "lost",
                [(_, copy)] if copy != frame => "damaged",
                [_] => "late",
                _ => "twice",
            },
        };
        self.trace.note(format_args!("frame {from} {to} {} {:016x} {verb}", frame.len(), xxh3_64(frame)));
        fate
    }

    fn connected(&self, from: SocketAddr, to: SocketAddr) {
        let mut active = self.active.lock();
        active.connections.insert(connection(from, to), false);
        active.opened += 1;
    }

    fn route(&self, from: IpAddr, to: SocketAddr) -> SocketAddr {
        let active = self.active.lock();
        if active
            .faults
            .values()
            .any(|it| matches!(it, (FaultKind::Firewall { .. }, Some(machine)) if *machine == from))
        {
            return SocketAddr::new(to.ip(), CLOSED_PORT);
        }
        let detour = active.detours.values().find(|(at, reaches)| *at == to.ip() && *reaches != from);
        detour.map_or(to, |(_, reaches)| SocketAddr::new(*reaches, to.port()))
    }
}

#[cfg(test)]
mod tests {
    use madsim::runtime::Runtime;

    use super::*;
    use crate::schedule::Target;

    const HERE: IpAddr = IpAddr::V4(std::net::Ipv4Addr::LOCALHOST);

    fn fates(what: FaultKind) -> Vec<Fate> {
        let mut rng = stream(1, "test");
        let faults = BTreeMap::from([(1, (what, Some(HERE)))]);
        (0..1_000).map(|_| decide(&faults, &mut rng, HERE, &Bytes::from_static(b"frame"))).collect()
    }

    #[test]
    fn faults_occur_at_their_rates() {
        let struck = |what| fates(what).into_iter().filter(|fate| *fate != Fate::Deliver).count();
        assert_eq!(struck(FaultKind::Loss { permille: 1_000 }), 1_000);
        assert!((50..150).contains(&struck(FaultKind::Disconnects { permille: 100 })));
        assert_eq!([4, 5].map(|bytes| struck(FaultKind::LossAbove { bytes, permille: 1_000 })), [1_000, 0]);
        assert_eq!(struck(FaultKind::BankOutage {}), 0);
    }

    #[test]
    fn corrupt_frames_differ_in_one_bit_and_slow_ones_wait() {
        let Fate::Copies(copies) = &fates(FaultKind::Damaged { permille: 1_000 })[0] else { panic!("a copy") };
        let bits = copies[0].1.iter().zip(b"frame").map(|(one, other)| (one ^ other).count_ones());
        assert_eq!(bits.sum::<u32>(), 1);
        let second = Duration::from_secs(1);
        assert_eq!(fates(FaultKind::Bandwidth { bytes_per_s: 5 })[0], Fate::Held(second));
        let slow = fates(FaultKind::SlowPeer { node: Target::Leader, max_ms: 1_000 });
        assert!(slow.iter().all(|fate| matches!(fate, Fate::Held(delay) if *delay < second)));
    }

    #[test]
    fn half_open_connections_carry_nothing_and_new_ones_do() {
        let frames = NetworkFaults::new(1, Arc::new(Trace::new(false)));
        let end = |port| SocketAddr::new(HERE, port);
        let frame = Bytes::from_static(b"frame");
        // The trace records the time of each frame, by the simulation's clock.
        Runtime::with_seed_and_config(1, madsim::Config::default()).block_on(async move {
            assert_eq!(frames.fate(end(1), end(7), &frame), Fate::Deliver);
            frames.begin(1, FaultKind::HalfOpen { node: Target::Leader }, Some(HERE));
            assert_eq!(frames.fate(end(7), end(1), &frame), Fate::Copies(Vec::new()), "the other way too");
            assert_eq!(frames.fate(end(2), end(7), &frame), Fate::Deliver);
            frames.end(1);
            assert_eq!(frames.fate(end(1), end(7), &frame), Fate::Copies(Vec::new()), "for good");
            frames.connected(end(1), end(7));
            assert_eq!(frames.fate(end(1), end(7), &frame), Fate::Deliver, "another one on the same port");
        });
    }

    #[test]
    fn connections_are_redirected_during_a_detour() {
        let frames = NetworkFaults::new(1, Arc::new(Trace::new(false)));
        let address = |number: u8| IpAddr::from([10, 0, 0, number]);
        let route = |from, to| frames.route(address(from), SocketAddr::new(address(to), 7)).ip();
        frames.detour(1, address(2), address(3));
        assert_eq!((route(1, 2), route(1, 3)), (address(3), address(3)));
        assert_eq!(route(3, 2), address(2), "not to itself");
        frames.end(1);
        assert_eq!(route(1, 2), address(2));
    }

    #[test]
    fn duplicates_arrive_twice_and_late_frames_once() {
        let copies = |what| match &fates(what)[0] {
            Fate::Copies(copies) => copies.len(),
            other => panic!("{other:?}"),
        };
        assert_eq!(copies(FaultKind::Duplicates { permille: 1_000 }), 2);
        assert_eq!(copies(FaultKind::Delays { permille: 1_000, max_ms: 10 }), 1);
        assert_eq!(copies(FaultKind::Loss { permille: 1_000 }), 0);
    }
}
