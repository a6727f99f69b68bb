//! What an operator relies on: true reports and plans, orderly stops, and directories and archives that can be used.
//!
//! The operator asks the nodes during the faults. A run without services also ends with drills, on whatever its faults
//! have left. They begin when the other checks have their evidence.

mod directories;
mod reports;
mod rest;
mod shrinking;
mod stops;

use std::sync::Arc;
use std::time::Duration;

use holdfast_raft::node::Node;
use madsim::runtime::Handle;
use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::time::{sleep, timeout};

use super::clocks::elapsed;
use super::operator::{OPERATORS_HOLD, RETRY_INTERVAL};
use super::verdict::{Verdict, ensure};
use super::{World, plans};
use crate::random::stream;
use crate::schedule::{FaultKind, ScheduledFault, Target};

/// The wait for a node. A stop without a quorum takes longest.
const RESPONSE_MAX: Duration = Duration::from_secs(10);
/// The time within which a healed cluster must meet an expectation. It exceeds the interval of a node's own probes.
const SETTLING_MAX: Duration = Duration::from_secs(20);
/// The duration of a fault in a drill, in milliseconds.
const DISTURBANCE_MS: u64 = 1_500;

impl World {
    /// Runs `question` on a machine's node, as a request to its operators' port does.
    pub(super) async fn ask<F>(&self, number: u32, question: impl FnOnce(Node) -> F) -> Result<F::Output, String>
    where
        F: Future<Output: Send> + Send + 'static,
    {
        let node = self.env.live.lock().get(&number).cloned().ok_or_else(|| format!("n{number} is down"))?;
        let asked = Handle::current().get_node(self.network_id(number)).expect("it runs").spawn(question(node));
        let response = timeout(RESPONSE_MAX, asked).await.ok().and_then(Result::ok);
        response.ok_or_else(|| format!("n{number} does not respond"))
    }

    pub(super) fn judge(&self, check: &'static str, verdict: Verdict) {
        self.env.observed.lock().judge(check, verdict.err().map(|text| format!("{check}: {text}")));
    }

    /// Runs the drills on a cluster that is at rest. No machine is of any use afterwards.
    pub async fn drill(self: &Arc<World>) {
        self.env.trace.note(format_args!("the drills begin"));
        let (rng, victories) = (&mut stream(self.env.seed, "drills"), self.env.observed.lock().victories);
        let (stops, is_stepped) = (rng.random_ratio(2, 3), rng.random());
        self.set_clocks();
        self.judge("rest", eventually(async || self.rests().await).await);
        self.disturb(rng).await;
        let are_true = async || {
            // A node that has restarted may need its clock set.
            self.set_clocks();
            self.reports_are_true().await
        };
        self.judge("reports", eventually(are_true).await);
        self.judge("archives", eventually(async || self.drill_archive(rng).await).await);
        if stops {
            self.judge("stops", self.stop_all(rng).await);
        } else {
            let shrunk = self.shrink(rng).await;
            self.judge("changes", if shrunk.is_ok() { self.step_lone_clock(is_stepped).await } else { shrunk });
        }
        // The last inspections finish.
        sleep(RETRY_INTERVAL).await;
        self.env.observed.lock().victories = victories;
    }

    /// Kills the leader of three nodes, or breaks one of its links. The cluster is healthy again, so the checks of
    /// [failover](crate::world::failover) apply as to a first fault.
    async fn disturb(self: &Arc<World>, rng: &mut SmallRng) {
        if self.env.members.count() != 3 {
            return;
        }
        let what = match rng.random() {
            true => FaultKind::Crash { node: Target::Leader, power: rng.random() },
            false => FaultKind::FalseEvidence { node: Target::Follower, refused: rng.random() },
        };
        {
            let mut faults = self.active_faults.lock();
            (faults.begun, faults.false_evidence, faults.false_evidence_ends) = (0, 0, None);
        }
        let fault = ScheduledFault { id: OPERATORS_HOLD, at_ms: 0, for_ms: DISTURBANCE_MS, what };
        self.clone().carry_out(fault, elapsed()).await;
        self.wait_until(SETTLING_MAX, World::has_expected_members).await;
    }
}

/// Repeats a check until it passes. A fault's last effects, such as a connection that is half open, may fail it at first.
async fn eventually(mut check: impl AsyncFnMut() -> Verdict) -> Verdict {
    let ends = elapsed() + SETTLING_MAX;
    loop {
        match check().await {
            Err(_) if elapsed() < ends => sleep(RETRY_INTERVAL).await,
            verdict => return verdict,
        }
    }
}
