//! The status of the relay, for operators and metrics. Each change is logged once.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::Instant;

use super::RelayError;
use crate::outbox::OutboxStats;

/// Lost events are reported for this time. Nothing shows when an operator has dealt with them.
const LOST_REPORTED_FOR: Duration = Duration::from_secs(3_600);

/// The phases of the relay.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Phase {
    /// Another node is the leader, and runs the relay.
    #[default]
    Following,
    /// The relay is connecting and verifying the stream's tail.
    Opening,
    Relaying,
    /// A session has failed, and the relay retries automatically.
    Retrying,
    /// The stream is inconsistent with the ledger, and needs an operator's intervention.
    Stopped,
}

/// A snapshot of the relay's status.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    pub phase: Phase,
    /// The stream to which the relay publishes.
    pub stream: Option<String>,
    /// The number of the last event that the stream is known to have.
    pub published: u64,
    /// The number of the last event.
    pub emitted: u64,
    /// The number of events that are not published yet.
    pub waiting: u64,
    /// The backlog exceeds the policy's soft limit.
    pub waiting_too_many: bool,
    /// The error that keeps it from relaying, on one line.
    pub trouble: Option<String>,
    /// The number of sessions that ended with an error since this node started.
    pub errors: u64,
    /// The names of the events that were last found lost or changed, and when they were first found.
    #[serde(skip)]
    lost: Option<(String, Instant)>,
}

impl Phase {
    /// Returns the name of the phase, as in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Phase::Following => "following",
            Phase::Opening => "opening",
            Phase::Relaying => "relaying",
            Phase::Retrying => "retrying",
            Phase::Stopped => "stopped",
        }
    }
}

impl Status {
    /// Names the events that this node has found lost or changed within the last hour, with their types and entities.
    pub fn lost_lately(&self) -> Option<String> {
        self.lost.clone().filter(|(_, found)| found.elapsed() < LOST_REPORTED_FOR).map(|(names, _)| names)
    }

    fn advance(&mut self, published: u64) {
        self.published = published;
        self.waiting = self.emitted.saturating_sub(published);
    }

    fn mark_relaying(&mut self) {
        if self.phase != Phase::Relaying {
            let again = if self.trouble.take().is_some() { " again" } else { "" };
            tracing::info!(stream = self.stream.as_deref(), published = self.published, "events are relayed{again}");
            self.phase = Phase::Relaying;
        }
    }
}

/// The relay's shared, mutable status.
#[derive(Clone, Default)]
pub(super) struct SharedStatus(Arc<Mutex<Status>>);

impl SharedStatus {
    pub fn status(&self) -> Status {
        self.0.lock().expect("no holder of the status panics").clone()
    }

    fn change(&self, change: impl FnOnce(&mut Status)) {
        let mut status = self.0.lock().expect("no holder of the status panics");
        let before = status.phase;
        change(&mut status);
        if status.phase != before {
            show_phase(status.phase);
        }
    }

    pub fn set_following(&self) {
        self.change(|status| {
            if status.phase != Phase::Following {
                metrics::gauge!("holdfast_events_waiting").set(0);
            }
            status.phase = Phase::Following;
            status.trouble = None;
        });
    }

    pub fn set_opening(&self) {
        self.change(|status| {
            // The error stays visible until the problem is resolved.
            if status.trouble.is_none() {
                status.phase = Phase::Opening;
            }
        });
    }

    /// Records that a session has begun. A failure stays visible while events wait: a full broker accepts connections.
    pub fn set_relaying(&self, stream: &str, published: u64) {
        self.change(|status| {
            status.stream = Some(stream.into());
            status.advance(published);
            if status.trouble.is_none() || status.waiting == 0 {
                status.mark_relaying();
            }
        });
    }

    /// Records that the stream has stored an event.
    pub fn acknowledged(&self, published: u64) {
        self.change(|status| {
            status.advance(published);
            status.mark_relaying();
        });
    }

    /// Records the result of an audit. Every session finds the same events again, which does not renew their report.
    pub fn record_lost(&self, names: String) {
        self.change(|status| {
            if status.lost.as_ref().is_none_or(|(known, _)| *known != names) {
                tracing::error!("the broker has lost or changed {names}");
                status.lost = Some((names, Instant::now()));
            }
        });
    }

    pub fn record_backlog(&self, stats: &OutboxStats) {
        self.change(|status| {
            status.emitted = stats.last;
            status.waiting = stats.last.saturating_sub(status.published.max(stats.acked));
            let too_many = status.waiting > stats.waiting_soft_max;
            if too_many && !status.waiting_too_many {
                tracing::error!(waiting = status.waiting, "the backlog of unpublished events exceeds its soft limit");
            }
            status.waiting_too_many = too_many;
            metrics::gauge!("holdfast_events_waiting").set(status.waiting as f64);
        });
    }

    pub fn ended(&self, ended: &RelayError, is_external: bool) {
        metrics::counter!("holdfast_relay_errors_total").increment(1);
        self.change(|status| {
            status.phase = if matches!(ended, RelayError::Stopped(_)) { Phase::Stopped } else { Phase::Retrying };
            status.errors += 1;
            let trouble = one_line(ended);
            if status.trouble.as_ref() == Some(&trouble) {
                return;
            }
            match status.phase {
                Phase::Stopped => tracing::error!("events are not relayed until an operator intervenes: {trouble}"),
                // A broker within the process is empty after every restart.
                _ if !is_external && matches!(ended, RelayError::Lost(_)) => tracing::debug!("{trouble}"),
                _ => tracing::warn!("events are not relayed at the moment: {trouble}"),
            }
            status.trouble = Some(trouble);
        });
    }
}

/// Sets the gauges of the phases in which no events are relayed.
pub(super) fn show_phase(current: Phase) {
    for phase in [Phase::Retrying, Phase::Stopped] {
        metrics::gauge!("holdfast_relay_failing", "phase" => phase.name()).set(u8::from(current == phase));
    }
}

/// Collapses a multi-line error message into a single log line.
fn one_line(error: &dyn std::fmt::Display) -> String {
    error.to_string().split_whitespace().collect::<Vec<_>>().join(" ")
}
