//! The simulated backup store, with every failure that the contract of [`ArchiveStore`] allows.
//!
//! It is outside the cluster, and every machine reaches it, whatever links between them are cut. So a deposed leader
//! uploads at the same time as its successor.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use holdfast_raft::archive::{ArchiveStore, Position, SegmentName};
use parking_lot::{Mutex, MutexGuard};
use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::time::sleep;

use super::backup::Backup;
use super::clocks::elapsed;
use crate::random::stream;
use crate::trace::Trace;

/// The time after which a caller gives a request up.
const TIMEOUT: Duration = Duration::from_millis(500);
/// The longest time of a request that succeeds, in milliseconds.
const LATENCY_MS_MAX: u64 = 30;
/// The longest delay of an upload that its sender has given up, in milliseconds.
const LATE_MS_MAX: u64 = 4_000;

pub struct SimStore {
    trace: Arc<Trace>,
    held: Mutex<StoreState>,
}

struct StoreState {
    rng: SmallRng,
    /// The newest backup of each cluster.
    backups: BTreeMap<u128, Arc<Backup>>,
    /// By cluster and name.
    segments: BTreeMap<(u128, SegmentName), Bytes>,
    /// Uploads that arrive after their timeout, each with the time of its arrival.
    late: Vec<(Duration, (u128, SegmentName), Bytes)>,
    /// The clusters of which a fault has removed or changed a segment.
    harmed: BTreeSet<u128>,
    /// What each machine reports against its archive.
    complaints: BTreeMap<u32, Option<String>>,
    is_away: bool,
    fault_permille: u32,
}

/// What happens to a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    Succeeds,
    Lost,
    ResponseLost,
    Late,
}

impl SimStore {
    pub fn new(seed: u64, trace: Arc<Trace>) -> SimStore {
        let held = StoreState {
            rng: stream(seed, "backup store"),
            backups: BTreeMap::new(),
            segments: BTreeMap::new(),
            late: Vec::new(),
            harmed: BTreeSet::new(),
            complaints: BTreeMap::new(),
            is_away: false,
            fault_permille: 0,
        };
        SimStore { trace, held: Mutex::new(held) }
    }

    fn held(&self) -> MutexGuard<'_, StoreState> {
        let mut held = self.held.lock();
        let StoreState { late, segments, .. } = &mut *held;
        segments.extend(late.extract_if(.., |(at, ..)| *at <= elapsed()).map(|(_, key, content)| (key, content)));
        held
    }

    pub fn set_away(&self, is_away: bool) {
        self.held().is_away = is_away;
    }

    /// Sets how many of 1,000 requests are lost, lose their response, or take effect late. 0 for none.
    pub fn misbehave(&self, permille: u32) {
        self.held().fault_permille = permille;
    }

    /// Removes the last segment but one of the newest cluster, or flips a bit in it.
    pub fn lose_segment(&self, corrupt: bool) {
        let mut held = self.held();
        let newest = held.backups.iter().max_by_key(|(_, backup)| backup.lineage).map(|(cluster, _)| *cluster);
        let Some(key) = held.segments.keys().rev().filter(|key| Some(key.0) == newest).nth(1).copied() else { return };
        let mut content = held.segments.remove(&key).expect("it was just found").to_vec();
        if corrupt {
            let at = held.rng.random_range(0..content.len());
            content[at] ^= 1;
            held.segments.insert(key, content.into());
        }
        held.harmed.insert(key.0);
        self.trace.note(format_args!("store loses entries {} to {}", key.1.first, key.1.last));
    }

    pub fn set_complaint(&self, number: u32, complaint: Option<String>) {
        self.held().complaints.insert(number, complaint);
    }

    pub fn complaint(&self, number: u32) -> Option<String> {
        self.held().complaints.get(&number).cloned().flatten()
    }

    pub fn is_harmed(&self, cluster: u128) -> bool {
        self.held().harmed.contains(&cluster)
    }

    /// Returns the newest backup of a lineage, with the id of its cluster.
    pub fn backup_of(&self, lineage: u16) -> Option<(u128, Arc<Backup>)> {
        let held = self.held();
        let found = held.backups.iter().find(|(_, backup)| backup.lineage == lineage);
        found.map(|(cluster, backup)| (*cluster, backup.clone()))
    }

    /// Returns the last entry that the segments of a lineage have, and that a replay from its backup reaches.
    pub fn archive_end(&self, lineage: u16) -> Option<u64> {
        let (cluster, backup) = self.backup_of(lineage)?;
        let held = self.held();
        let names = || held.segments.keys().filter(|key| key.0 == cluster).map(|key| key.1);
        let reach =
            names().fold(backup.index, |end, name| if name.first <= end + 1 { end.max(name.last) } else { end });
        Some(reach.min(names().next_back()?.last))
    }

    /// Carries a request out, unless it is lost.
    async fn request<T>(&self, effect: impl FnOnce(&mut StoreState, Fate) -> T) -> Result<T, &'static str> {
        let (latency_ms, fate) = {
            let StoreState { rng, is_away, fault_permille, .. } = &mut *self.held();
            let fate = match rng.random_range(0..1_000) < *fault_permille {
                _ if *is_away => Fate::Lost,
                true => [Fate::Lost, Fate::ResponseLost, Fate::Late][rng.random_range(0..3)],
                false => Fate::Succeeds,
            };
            (rng.random_range(1..LATENCY_MS_MAX), fate)
        };
        sleep(Duration::from_millis(latency_ms)).await;
        let response = (fate != Fate::Lost).then(|| effect(&mut self.held(), fate));
        if let Some(response) = response.filter(|_| fate == Fate::Succeeds) {
            return Ok(response);
        }
        sleep(TIMEOUT).await;
        Err("the store did not respond")
    }
}

/// One cluster's part of the store.
#[derive(Clone)]
pub struct ClusterStore {
    pub store: Arc<SimStore>,
    pub cluster: u128,
}

impl ClusterStore {
    pub async fn put_backup(&self, backup: Backup) -> Result<(), &'static str> {
        let put = |held: &mut StoreState, _| {
            if held.backups.get(&self.cluster).is_none_or(|newest| newest.index < backup.index) {
                held.backups.insert(self.cluster, Arc::new(backup));
            }
        };
        self.store.request(put).await
    }
}

impl ArchiveStore for ClusterStore {
    type Error = &'static str;

    async fn newest_backup(&self) -> Result<Option<Position>, Self::Error> {
        self.store.request(|held, _| held.backups.get(&self.cluster).map(|backup| backup.position())).await
    }

    async fn list(&self, from: u64) -> Result<Vec<SegmentName>, Self::Error> {
        let is_listed = |(cluster, name): &&(u128, SegmentName)| *cluster == self.cluster && name.last >= from;
        self.store.request(|held, _| held.segments.keys().filter(is_listed).map(|key| key.1).collect()).await
    }

    async fn get(&self, name: SegmentName) -> Result<Option<Bytes>, Self::Error> {
        self.store.request(|held, _| held.segments.get(&(self.cluster, name)).cloned()).await
    }

    async fn put(&self, name: SegmentName, content: Bytes) -> Result<(), Self::Error> {
        let put = |held: &mut StoreState, fate| {
            self.store.trace.note(format_args!("store gets entries {} to {}: {fate:?}", name.first, name.last));
            let delay_ms = if fate == Fate::Late { held.rng.random_range(0..LATE_MS_MAX) } else { 0 };
            held.late.push((elapsed() + Duration::from_millis(delay_ms), (self.cluster, name), content));
        };
        self.store.request(put).await
    }
}
