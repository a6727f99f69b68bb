//! Finds the problems of the shop, and adds them to the node's list.
//!
//! That list decides whether the shop is well: for `/operator`, `/healthz`, `cluster status`, the metric and the emails
//! to operators. Each node checks itself, and the leader also checks what all share. A condition that a restart causes
//! too must last for a while before it is a problem.

mod broker;
mod links;
mod members;
mod money;
mod nodes;
mod results;
mod services;
mod settings;

use std::time::Duration;

use futures_util::future::join3;
use holdfast_raft::node::{Problem, ProblemKind};
use tokio::time::{Instant, sleep};

use super::App;

const CHECK_INTERVAL: Duration = Duration::from_secs(3);

impl App {
    /// Checks the shop until it is dropped.
    pub async fn run_monitor(self) {
        if self.settings.backups.is_some() {
            self.node.note_backup_store();
        }
        join3(self.check_regularly(), broker::watch(&self), links::watch(&self)).await;
    }

    /// Checks only the links to the other voters, until it is dropped.
    pub async fn run_link_monitor(self) {
        links::watch(&self).await;
    }

    async fn check_regularly(&self) {
        let (mut outages, mut waiting) = (members::Outages::default(), results::Waiting::default());
        loop {
            nodes::check(self).await;
            members::check(self, &mut outages).await;
            results::check(self, &mut waiting);
            services::check(self).await;
            let problems = self.problems().await;
            self.monitor.lock().has_problems = !problems.is_empty();
            sleep(CHECK_INTERVAL).await;
        }
    }

    /// Returns the problems of all members that respond. A node that drains needs nobody, and is left out.
    pub async fn problems(&self) -> Vec<Problem> {
        // An operator who has just settled a payment sees the result at once.
        money::check(self);
        let mut problems = self.node.health().await.problems;
        problems.retain(|problem| problem.kind != ProblemKind::Draining);
        problems
    }

    /// Records whether a condition holds, with its `message`. It is a problem once it has held for `delay`.
    pub fn observe(&self, kind: ProblemKind, delay: Duration, message: Option<String>) {
        let mut observed = self.monitor.lock();
        let (since, was_problem) = observed.conditions.remove(&kind).unwrap_or((Instant::now(), false));
        let has_lasted = since.elapsed() >= delay;
        if message.is_some() {
            observed.conditions.insert(kind, (since, has_lasted));
        }
        let problem = message.filter(|_| has_lasted);
        match (&problem, was_problem) {
            (Some(message), false) => tracing::warn!(kind = kind.name(), "a problem has begun: {message}"),
            (None, true) => tracing::info!(kind = kind.name(), "a problem has ended"),
            _ => {}
        }
        self.node.report_problem(kind, problem);
    }
}
