//! The size of the frames that carry entries and snapshots, and when each member last made progress.
//!
//! Frames grow while they are acknowledged quickly, and shrink on a slow link. So the frames in flight occupy a link
//! for a few seconds at most, and acknowledgements keep coming while it delivers anything.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;

use crate::types::{NodeId, TypeConfig};

/// Size of the first frame, and the bounds of the later ones, in bytes.
pub(super) const BYTES_FIRST: usize = 8 << 10;
const BYTES_MIN: usize = 4 << 10;
pub(super) const BYTES_MAX: usize = 1 << 20;
/// Frames grow while they are acknowledged faster than the first time, and shrink while it takes longer than the second.
const FAST: Duration = Duration::from_secs(1);
const SLOW: Duration = Duration::from_secs(3);

/// Returns the frame size after a frame of `acknowledged` bytes was in flight for `took`. A frame of twice the size
/// must stay well within `timeout`, because a long entry begins again after a timeout, and would never arrive.
pub(super) fn next_frame_bytes(current: usize, acknowledged: usize, took: Duration, timeout: Duration) -> usize {
    let next = match took {
        _ if took < FAST.min(timeout / 3) => current.max(acknowledged * 2),
        _ if took > SLOW => current / 2,
        _ => current,
    };
    next.clamp(BYTES_MIN, BYTES_MAX)
}

/// How far a leader's log has reached a member.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Delivered {
    /// The leader's term.
    pub term: u64,
    /// Number of whole entries, and of bytes of the next one.
    pub entries: u64,
    pub bytes: usize,
}

struct Link {
    append_bytes: usize,
    farthest: Delivered,
    progressed_at: Option<InstantOf<TypeConfig>>,
}

/// The pace of replication to each member.
#[derive(Default)]
pub struct Pace(Mutex<BTreeMap<NodeId, Link>>);

impl Pace {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<NodeId, Link>> {
        self.0.lock().expect("no holder of the pace panics")
    }

    fn with<T>(&self, to: NodeId, change: impl FnOnce(&mut Link) -> T) -> T {
        let new = Link { append_bytes: BYTES_FIRST, farthest: Delivered::default(), progressed_at: None };
        change(self.lock().entry(to).or_insert(new))
    }

    /// Returns the size limit of the next append to a member, in bytes.
    pub(super) fn append_bytes(&self, to: NodeId) -> usize {
        self.with(to, |link| link.append_bytes)
    }

    /// Records that an append of `bytes` was acknowledged after `took`. Bytes that are sent again are no progress.
    pub(super) fn note_append(
        &self,
        to: NodeId,
        delivered: Delivered,
        bytes: usize,
        took: Duration,
        timeout: Duration,
    ) {
        self.with(to, |link| {
            link.append_bytes = next_frame_bytes(link.append_bytes, bytes, took, timeout);
            if delivered > link.farthest {
                (link.farthest, link.progressed_at) = (delivered, Some(TypeConfig::now()));
            }
        });
    }

    /// Records that an append has timed out. The link may have become much slower.
    pub(super) fn note_timeout(&self, to: NodeId) {
        self.with(to, |link| link.append_bytes = (link.append_bytes / 2).clamp(BYTES_MIN, BYTES_FIRST));
    }

    /// Records progress of a snapshot.
    pub(super) fn note_progress(&self, to: NodeId) {
        self.with(to, |link| link.progressed_at = Some(TypeConfig::now()));
    }

    /// Returns whether a member has received anything new within `period`.
    pub fn has_progressed(&self, to: NodeId, period: Duration) -> bool {
        self.lock().get(&to).and_then(|link| link.progressed_at).is_some_and(|at| TypeConfig::now() < at + period)
    }

    pub(super) fn keep_only(&self, members: &BTreeSet<NodeId>) {
        self.lock().retain(|id, _| members.contains(id));
    }
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use super::*;

    #[test]
    fn a_single_frame_in_flight_never_outgrows_its_timeout() {
        let timeout = Duration::from_secs(1);
        for bytes_per_s in (20_000..1_000_000).step_by(10_000) {
            let took = |bytes: usize| Duration::from_secs_f64(bytes as f64 / f64::from(bytes_per_s));
            let size = (0..20).fold(BYTES_FIRST, |size, _| next_frame_bytes(size, size, took(size), timeout));
            assert!(size > BYTES_FIRST || took(size) > timeout / 3, "{size} at {bytes_per_s} B/s");
            assert!(took(size) < timeout, "{size} at {bytes_per_s} B/s");
        }
    }

    #[test]
    fn frames_in_flight_occupy_a_link_for_a_few_seconds_at_most() {
        for bytes_per_s in [20_000, 100_000, 1_000_000, 100_000_000] {
            let (mut in_flight, mut size) = (VecDeque::new(), BYTES_FIRST);
            for _ in 0..200 {
                let queued: usize = in_flight.iter().map(|(bytes, _)| bytes).sum();
                let took = Duration::from_secs_f64((queued + size) as f64 / f64::from(bytes_per_s));
                assert!(took < Duration::from_secs(5), "{took:?} at {bytes_per_s} B/s");
                in_flight.push_back((size, took));
                if in_flight.len() == 4 {
                    let (bytes, took) = in_flight.pop_front().expect("it is full");
                    size = next_frame_bytes(size, bytes, took, 10 * FAST);
                }
            }
            assert_eq!(size == BYTES_MAX, bytes_per_s == 100_000_000, "{size} at {bytes_per_s} B/s");
        }
    }
}
