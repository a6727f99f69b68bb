//! Draws the network, the disks and the settings of a run.

use rand::RngExt;
use rand::rngs::SmallRng;

use super::WorldKind;
use crate::random::{magnitude, sometimes, stream};
use crate::schedule::{Cluster, DiskSpeed, HEARTBEAT_MS, Knobs, LinkDelay};

/// The bounds of the time of a message and of a sync, in microseconds.
const FASTEST_US: u64 = 10;
const SLOWEST_US: u64 = 100_000;
/// The bound of the time that all links or disks have in common. If all are slow, a run does little work.
const COMMON_US_MAX: u64 = 20_000;
/// The longest time of a message and of a sync on a fast cluster.
const FAST_US: u64 = 2_000;
/// What the knobs must let through the slowest link. With less, a follower cannot catch up with the clients.
const ENTRIES_PER_S_MIN: f64 = 30.0;

pub(super) fn draw(seed: u64, nodes: u32, world: WorldKind) -> Cluster {
    let rng = &mut stream(seed, "cluster");
    let knobs_probability = [0.0, 0.1, 0.3, 0.6][rng.random_range(0..4)];
    let (snapshot_entries, kept_max) = if world == WorldKind::Cluster { (4..=200, 30) } else { (8..=1_000, 100) };
    let mut cluster = Cluster {
        latency_us: times_us(rng, COMMON_US_MAX),
        sync_us: times_us(rng, COMMON_US_MAX),
        snapshot_entries: magnitude(rng, snapshot_entries),
        log_entries_kept: magnitude(rng, 0..=kept_max),
        // Leaders hand over even if their clocks differ by as much as agreeing clocks may.
        clock_offset_ms: magnitude(rng, 0..=900),
        // The short ones end during an outage of the broker, and before it gets an old copy back.
        outbox_retention_ms: sometimes(rng, 0.4, 200..=20_000),
        sweep_rows: sometimes(rng, 0.6, 1..=10),
        broker_drill: 0,
        archive_ms: 0,
        version: None,
        old_version: None,
        heartbeat_ms: None,
        election_timeout_ms: None,
        services: None,
        payments: Default::default(),
        knobs: Knobs::draw(&mut stream(seed, "knobs"), knobs_probability),
        links: links(&mut stream(seed, "links"), nodes),
        disks: disks(&mut stream(seed, "disks"), nodes),
    };
    if world == WorldKind::Cluster && rng.random() {
        // Slow syncs stretch the moments in which elections and commits can meet.
        let longest_us = rng.random_range(COMMON_US_MAX..=SLOWEST_US);
        cluster.sync_us = (longest_us / 2, longest_us);
    }
    if world == WorldKind::Feature {
        // A short run gets to its conflict only on a fast cluster.
        make_fast(&mut cluster);
    }
    // The manual demands a heartbeat above the round trip.
    let heartbeat_ms = (3 * cluster.message_max()).as_millis() as u64;
    cluster.heartbeat_ms = (heartbeat_ms > HEARTBEAT_MS).then_some(heartbeat_ms);
    let knob = |name: &str| cluster.knobs.0.get(name).copied();
    if let Some((entries, appends)) = knob("append_entries_max").zip(knob("appends_in_flight_max"))
        && ((entries * appends) as f64) < ENTRIES_PER_S_MIN * 2.0 * cluster.message_max().as_secs_f64()
    {
        cluster.knobs.0.remove("appends_in_flight_max");
    }
    cluster
}

/// Lets every message and every sync take at most two milliseconds.
pub(super) fn make_fast(cluster: &mut Cluster) {
    let fast = |(least, most): (u64, u64)| (least.min(FAST_US / 2), most.min(FAST_US));
    (cluster.latency_us, cluster.sync_us) = (fast(cluster.latency_us), fast(cluster.sync_us));
    cluster.heartbeat_ms = None;
    cluster.links.clear();
    cluster.disks.clear();
}

/// Draws the shortest and the longest time of something.
fn times_us(rng: &mut SmallRng, most_us: u64) -> (u64, u64) {
    let longest_us = magnitude(rng, 2 * FASTEST_US..=most_us);
    (FASTEST_US.max(longest_us / rng.random_range(2..20)), longest_us)
}

/// Gives each direction of each link its own delay, in some runs.
fn links(rng: &mut SmallRng, nodes: u32) -> Vec<LinkDelay> {
    let most_us: u64 = sometimes(rng, 0.5, 5_000..=SLOWEST_US);
    let pairs = (1..=nodes).flat_map(|from| (1..=nodes).map(move |to| (from, to)));
    let link = |(from, to)| LinkDelay { from, to, delay_us: magnitude(rng, most_us / 20..=most_us) };
    pairs.filter(|(from, to)| from != to && most_us > 0).map(link).collect()
}

/// Gives some machines a disk of their own speed, mostly a slower one.
fn disks(rng: &mut SmallRng, nodes: u32) -> Vec<DiskSpeed> {
    let probability = [0.0, 0.3, 0.6][rng.random_range(0..3)];
    let disk = |node| {
        let sync_us = times_us(rng, SLOWEST_US).max(times_us(rng, SLOWEST_US)).max(times_us(rng, SLOWEST_US));
        rng.random_bool(probability).then_some(DiskSpeed { node, sync_us })
    };
    (1..=nodes).filter_map(disk).collect()
}
