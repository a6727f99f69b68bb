//! Drains a member before its removal or its stop: it fails its readiness check and still serves, so that load balancers move their
//! traffic away first.

use std::sync::atomic::Ordering;
use std::time::Duration;

use super::{Core, Node};
use crate::format;
use crate::network::message::method;
use crate::session::Lane;
use crate::types::NodeId;

/// A node that is still a member this long after its drain time becomes ready again, in milliseconds. Its removal was
/// rejected or interrupted.
const REMOVAL_WAIT_MS: u64 = 30_000;

impl Node {
    /// Fails this node's readiness check from now on, while it still serves.
    pub fn drain_for_stop(&self) {
        self.core().draining_until_ms.store(u64::MAX, Ordering::Relaxed);
    }

    /// Makes a member drain, and returns the time to wait before its removal. That is zero for a member that does not
    /// respond, or whose build cannot drain.
    pub async fn drain_member(&self, id: NodeId) -> Duration {
        let core = self.core();
        if id == core.node_id() {
            return Duration::from_millis(core.drain());
        }
        let Some(record) = core.record_of(id) else { return Duration::ZERO };
        let timeout = core.settings.election_max();
        let response = core.links.call(id, &record, Lane::Control, method::DRAIN, &[], timeout).await;
        Duration::from_millis(response.ok().and_then(|response| format::decode(&response).ok()).unwrap_or(0))
    }
}

impl Core {
    /// Begins to drain, and returns the drain time in milliseconds.
    pub(super) fn drain(&self) -> u64 {
        let drain_ms = self.settings.drain_ms;
        if drain_ms > 0 {
            self.draining_until_ms.fetch_max(self.guard.monotonic_ms() + drain_ms + REMOVAL_WAIT_MS, Ordering::Relaxed);
            tracing::info!(drain_ms, "this node is to be removed: it is not ready, and drains");
        }
        drain_ms
    }

    pub(super) fn is_draining(&self) -> bool {
        self.guard.monotonic_ms() < self.draining_until_ms.load(Ordering::Relaxed)
    }
}
