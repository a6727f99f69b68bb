//! When each service has last called any member. A running service polls every few seconds, at a node of its choice.

use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_ledger::command::Service;
use openraft::type_config::TypeConfigExt;

use super::{Core, Node};
use crate::format;
use crate::network::message::method;
use crate::session::Lane;
use crate::types::TypeConfig;

impl Core {
    /// Returns the time since each service's last known call, or since this node's start.
    pub(super) fn silences_ms(&self) -> [u64; 2] {
        let now_ms = self.guard.monotonic_ms();
        self.service_calls_ms.each_ref().map(|called_ms| now_ms.saturating_sub(called_ms.load(Relaxed)))
    }
}

impl Node {
    /// Records that a service calls this node.
    pub fn note_service_call(&self, service: Service) {
        self.core().service_calls_ms[service as usize].store(self.core().guard.monotonic_ms(), Relaxed);
    }

    /// Returns for how long a service has called neither this node nor, as far as it has learned, another one.
    pub fn silence_of(&self, service: Service) -> Duration {
        Duration::from_millis(self.core().silences_ms()[service as usize])
    }

    /// Learns of the calls at the other members.
    pub async fn learn_service_calls(&self) {
        let core = self.core();
        let (others, timeout, asked_ms) = (core.others(), core.settings.election_max(), core.guard.monotonic_ms());
        let calls = others.iter().map(|(id, record)| {
            TypeConfig::timeout(timeout, core.links.call(*id, record, Lane::Control, method::SILENCES, &[], timeout))
        });
        for response in join_all(calls).await.into_iter().flatten().flatten() {
            let silences_ms: Option<[u64; 2]> = format::decode(&response).ok();
            // Counting from the request keeps a call from becoming younger each time that it is passed on.
            for (called_ms, silence_ms) in core.service_calls_ms.iter().zip(silences_ms.into_iter().flatten()) {
                called_ms.fetch_max(asked_ms.saturating_sub(silence_ms), Relaxed);
            }
        }
    }
}
