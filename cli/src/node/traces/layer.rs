//! Collects the data of spans from `tracing` events.

use std::collections::BTreeMap;
use std::fmt;
use std::time::SystemTime;

use tokio::sync::mpsc;
use tracing::field::{Field, Visit};
use tracing::{Event, Subscriber};
use tracing_subscriber::layer::{Context, Layer};

/// The target of events that become spans. Such an event reports work that has just ended. `span` names it, fields that
/// end in `_us` contain its durations, and `index` is its log entry or `traceparent` its trace.
pub const TARGET: &str = "holdfast::spans";

/// Work that has just ended.
#[derive(Debug, Clone)]
pub struct FinishedWork {
    pub at: SystemTime,
    pub numbers: BTreeMap<&'static str, u64>,
    pub texts: BTreeMap<&'static str, String>,
}

impl FinishedWork {
    pub fn number(&self, name: &str) -> u64 {
        self.numbers.get(name).copied().unwrap_or_default()
    }

    pub fn text(&self, name: &str) -> &str {
        self.texts.get(name).map(String::as_str).unwrap_or_default()
    }
}

/// Passes events to the exporter.
pub struct SpanLayer {
    queue: mpsc::Sender<FinishedWork>,
}

impl SpanLayer {
    pub(super) fn new(queue: mpsc::Sender<FinishedWork>) -> SpanLayer {
        SpanLayer { queue }
    }
}

impl<S: Subscriber> Layer<S> for SpanLayer {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        let mut happened = FinishedWork { at: SystemTime::now(), numbers: BTreeMap::new(), texts: BTreeMap::new() };
        event.record(&mut happened);
        if self.queue.try_send(happened).is_err() {
            super::dropped(1);
        }
    }
}

impl Visit for FinishedWork {
    fn record_u64(&mut self, field: &Field, value: u64) {
        self.numbers.insert(field.name(), value);
    }

    fn record_i64(&mut self, field: &Field, value: i64) {
        self.numbers.insert(field.name(), value.max(0) as u64);
    }

    fn record_str(&mut self, field: &Field, value: &str) {
        self.texts.insert(field.name(), value.to_string());
    }

    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        self.texts.insert(field.name(), format!("{value:?}"));
    }
}
