//! The cluster's time, for decisions that are made without a log entry, and what operators learn of wrong clocks.

use super::{Core, Node};
use crate::clock::ClockStep;

impl Node {
    /// Returns the time on which the voters' clocks agree, in milliseconds since the Unix epoch; 0 while this node has
    /// not learned it. Unlike ledger time, it also moves between entries.
    pub fn agreed_time_ms(&self) -> u64 {
        self.core().guard.now_ms()
    }

    /// Returns how far another node's agreed time may be from this one's, in milliseconds.
    pub fn agreed_time_error_ms(&self) -> u64 {
        2 * self.core().settings.clock_tolerance_ms
    }

    /// Returns the step of the wall clock that this node does not follow.
    pub fn held_clock_step(&self) -> Option<ClockStep> {
        let guard = &self.core().guard;
        let is_held = guard.has_time() && guard.held().is_some();
        is_held.then(|| ClockStep { ledger_ms: guard.now_ms(), wall_ms: guard.wall_ms() })
    }

    /// Moves ledger time to the wall clock, unless that has changed since `step` was read. Returns whether it did.
    pub async fn accept_clock_step(&self, step: ClockStep) -> bool {
        let is_accepted = self.core().guard.accept(step.wall_ms.saturating_sub(step.ledger_ms));
        self.core().store_held_step().await;
        is_accepted
    }
}

impl Core {
    /// Stores whether a step is held. After a failure, the next exchange of clocks tries again.
    pub(super) async fn store_held_step(&self) {
        if let Err(error) = self.held_step_file.store(|| self.guard.held()).await {
            tracing::warn!(%error, "the step of this machine's clock could not be recorded");
        }
    }

    /// Describes the clocks, if this leader has read those of a majority and still does not know the time.
    pub(super) fn disagreeing_clocks(&self) -> Option<String> {
        if self.guard.has_time() || !self.leads() {
            return None;
        }
        let describe = |(id, ahead_ms): (_, i64)| {
            let side = if ahead_ms < 0 { "behind" } else { "ahead" };
            format!("node {id} is {} s {side}", ahead_ms.abs() / 1_000)
        };
        let peers: Vec<String> = self.guard.offsets_ms().into_iter().map(describe).collect();
        (!peers.is_empty() && peers.len() >= self.raft.voter_ids().count() / 2).then(|| {
            format!(
                "Nobody can buy, because no majority of the voters' clocks has agreed since this leader started. Compared \
                 with its clock, {}. Synchronise the clocks with NTP, or start the missing voters.",
                peers.join(" and ")
            )
        })
    }
}
