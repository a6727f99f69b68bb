//! Checks that this node serves, has the right time, and has a backup store if others do.

use std::time::Duration;

use holdfast_events::wire::time::rfc3339;
use holdfast_raft::node::{ClockStep, Node, ProblemKind};

use super::members;
use crate::app::App;
use crate::app::observations::RESTART_MAX;

/// The largest difference between ledger time and the wall clock that is no problem, in seconds.
const CLOCK_OFF_S_MAX: u64 = 5;
/// A lone node has followed a step forward by then.
const CLOCK_DELAY: Duration = Duration::from_secs(14);

pub(super) async fn check(app: &App) {
    let clock = app.node.held_clock_step().map(held_step).or_else(|| clock_off(app.node.ledger_ahead_ms() / 1_000));
    app.observe(ProblemKind::ClockOff, CLOCK_DELAY, clock);
    app.observe(ProblemKind::NotServing, RESTART_MAX, not_serving(&app.node));
    app.observe(ProblemKind::StoreMissing, RESTART_MAX, store_missing(app).await);
}

fn held_step(step: ClockStep) -> String {
    format!(
        "This machine's clock has jumped ahead, and says {}. The shop goes on selling by its own count of time, which \
         says {}. If the clock is wrong, synchronise it with NTP. If it is right, run `holdfast cluster accept-clock`.",
        rfc3339(step.wall_ms).as_str(),
        rfc3339(step.ledger_ms).as_str()
    )
}

fn clock_off(ahead_s: i64) -> Option<String> {
    let seconds = ahead_s.unsigned_abs();
    let (side, remedy) = match ahead_s > 0 {
        true => ("ahead of", "If it is right, restart the node. No lock expires until the clock has caught up."),
        false => ("behind", "If it is right, check those of the other nodes."),
    };
    (seconds > CLOCK_OFF_S_MAX).then(|| {
        format!(
            "Sales may open and end at the wrong time, because ledger time is {seconds} s {side} this machine's clock. \
         Synchronise the clock with NTP. {remedy}"
        )
    })
}

fn not_serving(node: &Node) -> Option<String> {
    let (readiness, fault) = (node.readiness(), node.stats().fault);
    // A disk that hangs, a rollback and a second cluster are problems of their own.
    let cause = match fault {
        Some(fault) => format!("it has stopped on a fault: {fault}. Delete nothing, and run `holdfast verify`"),
        None if !readiness.running => return None,
        None if readiness.leader && readiness.commits => match readiness.caught_up || !readiness.storage {
            true => return None,
            false => {
                "its reads wait for entries that it lacks. If it does not catch up, check its disk and its link to \
                the leader"
                    .into()
            }
        },
        None => {
            "it reaches no quorum. Start the nodes that `holdfast cluster status` names, or repair the network".into()
        }
    };
    Some(format!("Nobody can buy at this node, because {cause}."))
}

async fn store_missing(app: &App) -> Option<String> {
    if app.settings.backups.is_some() || !members::voters(&app.node).contains(&app.node.status().node_id) {
        return None;
    }
    let (other, _) = app.node.backup_stores().await.into_iter().find(|(_, has_store)| *has_store)?;
    Some(format!(
        "No sale is backed up whenever this node leads, because it has no --backup-to. Start it with the store of node \
         {other}."
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_held_step_names_both_times_and_its_command() {
        let message = held_step(ClockStep { ledger_ms: 0, wall_ms: 86_400_000 });
        for part in ["ahead, and says 1970-01-02T", "which says 1970-01-01T", "cluster accept-clock"] {
            assert!(message.contains(part), "{message}");
        }
    }

    #[test]
    fn a_clock_is_off_in_either_direction() {
        assert_eq!([-5, 0, 5].map(clock_off), [None, None, None]);
        assert!(clock_off(7_200).unwrap().contains("7200 s ahead of"));
        assert!(clock_off(-6).unwrap().contains("6 s behind"));
    }
}
