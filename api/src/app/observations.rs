//! What a node remembers between two checks of the [monitor](super::monitor).

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use holdfast_model::operator::go_live::ProviderWebhooksView;
use holdfast_raft::node::ProblemKind;
use serde::Deserialize;
use tokio::time::Instant;
use utoipa::ToSchema;

/// A restart of any part ends within this time.
pub(super) const RESTART_MAX: Duration = Duration::from_secs(30);
/// A service repeats the report of a failure every five seconds. One report counts for this long.
pub(super) const REPORT_TTL: Duration = Duration::from_secs(12);

/// Something that a service needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Dependency {
    Nats,
    Mail,
    Provider,
}

#[derive(Default)]
pub struct Monitor(Mutex<Observations>);

#[derive(Default)]
pub(super) struct Observations {
    /// Since when each condition has held, and whether it is a problem by now.
    pub conditions: BTreeMap<ProblemKind, (Instant, bool)>,
    /// When a service has last reported that a dependency fails.
    failures: BTreeMap<Dependency, Instant>,
    /// The last published event at the previous check, if others were waiting.
    pub waiting_after: Option<u64>,
    /// Whether any member had a problem at the last check.
    pub has_problems: bool,
    /// The last report of the payments service on the provider's webhooks.
    webhooks: Option<ProviderWebhooksView>,
}

impl Monitor {
    pub(super) fn lock(&self) -> MutexGuard<'_, Observations> {
        self.0.lock().expect("nothing panics while it holds the observations")
    }

    /// Returns the result of the last check. It costs no request to other members.
    pub fn has_problems(&self) -> bool {
        self.lock().has_problems
    }

    /// Records a service's report that a dependency fails.
    pub fn note_failure(&self, dependency: Dependency) {
        self.lock().failures.insert(dependency, Instant::now());
    }

    pub fn note_webhooks(&self, webhooks: ProviderWebhooksView) {
        self.lock().webhooks = Some(webhooks);
    }

    pub fn webhooks(&self) -> Option<ProviderWebhooksView> {
        self.lock().webhooks.clone()
    }

    pub(super) fn fails(&self, dependency: Dependency) -> bool {
        self.lock().failures.get(&dependency).is_some_and(|reported| reported.elapsed() < REPORT_TTL)
    }
}
