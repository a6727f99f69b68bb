//! Waits until a learner has caught up, and shows its progress.

use std::time::{Duration, Instant};

use holdfast_raft::membership_plan::{ChangeRefusal, Plan};
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::leader::planned;
use crate::failure::Failure;
use crate::operator_client::Operators;

const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// How long to wait for a change that the leader makes by itself, or for a node that has just started.
const BRIEF_WAIT: Duration = Duration::from_secs(5);

/// The progress of a joining node. It is drawn on a terminal only.
pub struct Bar {
    bar: ProgressBar,
    /// The joining node's largest lag so far, in entries.
    most: u64,
}

impl Bar {
    pub fn new(what: &str) -> Bar {
        let bar = ProgressBar::with_draw_target(Some(0), ProgressDrawTarget::stderr());
        let style = ProgressStyle::with_template("{msg} {wide_bar} {pos} of {len} entries");
        bar.set_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()));
        bar.set_message(what.to_string());
        Bar { bar, most: 0 }
    }

    pub fn behind(&mut self, lag_entries: u64) {
        self.most = self.most.max(lag_entries);
        self.bar.set_length(self.most);
        self.bar.set_position(self.most - lag_entries);
    }

    pub fn end(self) {
        self.bar.finish_and_clear();
    }
}

/// Replans the change until nothing blocks it, and returns the last plan.
///
/// It waits a moment for another change to end or a node to report, and at most `wait_s` seconds for a node that is
/// unavailable or behind.
pub async fn wait(operators: &Operators, plan: Plan, wait_s: u64) -> Result<Plan, Failure> {
    let (started, mut plan, mut bar) = (Instant::now(), plan, Bar::new("catching up"));
    let wait = Duration::from_secs(wait_s);
    loop {
        let time_limit = match &plan.refusal {
            Some(ChangeRefusal::Lags { lag_entries, .. }) => {
                bar.behind(*lag_entries);
                wait
            }
            Some(ChangeRefusal::NotLive { .. } | ChangeRefusal::Stalled { .. } | ChangeRefusal::NoLinks { .. }) => wait,
            Some(ChangeRefusal::InProgress | ChangeRefusal::NothingKnown { .. } | ChangeRefusal::NoTime { .. }) => {
                wait.max(BRIEF_WAIT)
            }
            _ => break,
        };
        if started.elapsed() > time_limit {
            break;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
        plan = planned(operators, plan.change.clone()).await?;
    }
    bar.end();
    Ok(plan)
}
