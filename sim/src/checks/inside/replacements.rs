//! The check of orders that replace their buyer's unpaid ones, which use the ledger's only rollback.

use std::collections::BTreeSet;

use holdfast_ledger::command::{Command, Submitted};

use super::final_log;
use crate::checks::evidence::{Evidence, Row, Stage, Subject};

/// Returns the index of each entry in which a user has sent such an order, the user, and whether it was placed.
fn attempts(evidence: &Evidence) -> impl Iterator<Item = (u64, String, bool)> {
    final_log(evidence).flat_map(|entry| {
        let decided = entry.decisions.iter().filter(|(submitted, outcome)| replaces(submitted) && !outcome.replayed);
        decided.filter_map(|(it, outcome)| Some((entry.index, it.actor.user()?.to_string(), outcome.settled.is_ok())))
    })
}

fn replaces(submitted: &Submitted) -> bool {
    matches!(submitted.command, Command::ReplaceOrder { .. })
}

/// Returns the events of orders that their buyer has ended.
fn ended_by_buyer(evidence: &Evidence) -> impl Iterator<Item = &Row> {
    let is_released = |row: &&Row| matches!(row.subject, Subject::Order { stage: Stage::Released, .. });
    evidence.events.rows.iter().filter(is_released).filter(|row| row.detail == "buyer")
}

/// Returns the orders that a newer one has replaced.
pub fn replaced_orders(evidence: &Evidence) -> impl Iterator<Item = &str> {
    let placed: BTreeSet<(u64, String)> = attempts(evidence).filter(|it| it.2).map(|it| (it.0, it.1)).collect();
    let is_replaced = move |row: &&Row| placed.contains(&(row.index, row.user.clone()));
    ended_by_buyer(evidence).filter(is_replaced).map(|row| row.entity.as_str())
}

/// Checks that a rejected order replaces nothing: an order ends in its buyer's name only if they cancel it, or get a new
/// one in the same entry.
pub fn replacements(evidence: &Evidence) -> Vec<String> {
    let rejected: BTreeSet<(u64, String)> = attempts(evidence).filter(|it| !it.2).map(|it| (it.0, it.1)).collect();
    let mut excused: BTreeSet<String> = replaced_orders(evidence).map(str::to_string).collect();
    for (submitted, _) in final_log(evidence).flat_map(|entry| &entry.decisions) {
        if let Command::CancelOrder { order, .. } = submitted.command {
            excused.insert(order.to_string());
        }
    }
    let lost = ended_by_buyer(evidence).filter(|row| rejected.contains(&(row.index, row.user.clone())));
    let lost = lost.filter(|row| !excused.contains(&row.entity));
    lost.map(|row| format!("order {} was replaced at index {} by one that was rejected", row.entity, row.index))
        .collect()
}

/// Returns whether such an order was rejected.
pub fn has_rejected_replacement(evidence: &Evidence) -> bool {
    attempts(evidence).any(|(.., is_placed)| !is_placed)
}
