//! The check of holds. The checks `capacity` and `prices` judge the stock that a late confirmation takes.

use std::collections::BTreeMap;

use super::{calls, has_succeeded};
use crate::checks::evidence::{Evidence, Row, Stage, Subject};
use crate::clients::office::Office;

/// Checks that each acknowledged hold, confirmation and release stays, that each has a call of its own, and that the
/// events of a hold are in a possible order.
pub fn holds(evidence: &Evidence) -> Vec<String> {
    [acknowledged(evidence), requested(evidence), in_order(evidence)].concat()
}

fn acknowledged(evidence: &Evidence) -> Vec<String> {
    let mut wrong = Vec::new();
    for (call, office) in calls(&evidence.calls).filter(|(call, _)| has_succeeded(call)) {
        let stays = match office {
            Office::Hold { .. } => {
                call.answer.iter().flat_map(|answer| &answer.id).any(|order| evidence.venue.holds.contains(order))
            }
            Office::ConfirmHold { order, .. } => evidence.orders.get(order).is_some_and(|end| end.complete),
            Office::ReleaseHold { order } => evidence.orders.get(order).is_some_and(|end| !end.complete && !end.live),
            _ => true,
        };
        wrong.extend((!stays).then(|| format!("{office:?} was acknowledged, and its order contradicts that")));
    }
    wrong
}

fn requested(evidence: &Evidence) -> Vec<String> {
    // A response may reflect a later entry than its command, so a restore can undo the one and keep the other.
    let possible = calls(&evidence.calls)
        .chain(calls(&evidence.lost))
        .filter(|(call, _)| call.attempts > 1 || call.answer.as_ref().is_none_or(|answer| answer.status < 300));
    let possible: Vec<&Office> = possible.map(|(_, office)| office).collect();
    let (holds, mut wrong) = (&evidence.venue.holds, Vec::new());
    let count = possible.iter().filter(|office| matches!(office, Office::Hold { .. })).count();
    wrong.extend((holds.len() > count).then(|| format!("{count} calls have placed {} holds", holds.len())));
    for hold in holds.iter().filter(|hold| evidence.venue.issued.contains_key(*hold)) {
        if !possible.iter().any(|office| matches!(office, Office::ConfirmHold { order, .. } if order == hold)) {
            wrong.push(format!("hold {hold} is confirmed, and every call for that was rejected"));
        }
    }
    wrong
}

fn in_order(evidence: &Evidence) -> Vec<String> {
    let mut last: BTreeMap<&str, (&Row, Stage)> = BTreeMap::new();
    let mut wrong = Vec::new();
    for row in evidence.events.rows.iter().filter(|row| evidence.venue.holds.contains(&row.entity)) {
        let Subject::Order { stage, .. } = row.subject else { continue };
        let Some((before, stage_before)) = last.insert(&row.entity, (row, stage)) else { continue };
        let is_possible = match (stage_before, row.kind.as_str(), stage) {
            (Stage::Locked, "order:completed", Stage::Sold) | (Stage::Locked, "order:cancelled", Stage::Released) => {
                true
            }
            (Stage::Released, "order:reinstated", Stage::Sold)
            | (Stage::Released, "order:updated", Stage::Released) => before.detail == "expired",
            (Stage::Sold | Stage::Refunded, _, Stage::Sold | Stage::Refunded) => true,
            _ => false,
        };
        if !is_possible {
            wrong.push(format!("hold {} has {} at index {}, after {}", row.entity, row.kind, row.index, before.kind));
        }
    }
    wrong
}
