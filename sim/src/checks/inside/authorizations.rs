//! The check that a payment buys its tickets. The checks of money alone would allow voiding every payment.

use holdfast_ledger::command::Command;
use holdfast_ledger::outcome::Reply;

use super::final_log;
use crate::checks::evidence::{Evidence, Row, Stage, Subject};
use crate::clients::request::Request;

/// Checks that the entry of an authorisation leaves no order locked, and reinstates an expired one whose tickets nobody
/// has touched. A seat or a show that may have moved excuses both. Walkers have no calls that show a move, so in their runs
/// the order's own record of it counts.
pub fn authorizations(evidence: &Evidence) -> Vec<String> {
    let moved: Vec<&str> =
        evidence.calls.iter().chain(&evidence.lost).filter_map(|call| call.request.moves()).collect();
    let has_moved = |ticket: &String| moved.iter().any(|moved| evidence.shows.is_part_of(ticket, moved));
    let mut wrong = Vec::new();
    for (order, index, is_changed) in authorized(evidence) {
        if is_changed && evidence.has_walkers() {
            continue;
        }
        let last = evidence
            .events
            .rows
            .iter()
            .rfind(|row| row.index <= index && row.entity == order && row.subject != Subject::Other);
        let Some(row @ Row { subject: Subject::Order { stage, tickets, .. }, .. }) = last else { continue };
        let is_untouched = |ticket: &String| is_untouched(evidence, ticket, row.index, index);
        let is_reinstatable =
            || row.detail == "expired" && !evidence.banned().contains(&*row.user) && tickets.iter().all(is_untouched);
        if (*stage == Stage::Locked || is_reinstatable()) && !tickets.iter().any(has_moved) {
            wrong.push(format!("order {order} was authorised at index {index}, and not sold"));
        }
    }
    wrong
}

/// Returns the order and the log index of each authorisation, and whether the order had changed.
fn authorized(evidence: &Evidence) -> impl Iterator<Item = (String, u64, bool)> {
    let decisions = final_log(evidence).flat_map(|entry| entry.decisions.iter().map(move |decision| (entry, decision)));
    decisions.filter_map(|(entry, (submitted, outcome))| match (&submitted.command, &outcome.settled) {
        (
            Command::RecordAuthorized { .. } | Command::RecordAuthorizedCharge { .. },
            Ok(Reply::Payment { order, .. }),
        ) => Some((order.to_string(), outcome.decided_at, entry.changed.contains(order))),
        _ => None,
    })
}

/// Returns whether this is a plain ticket without a line, whose only change between two entries is its release.
fn is_untouched(evidence: &Evidence, ticket: &str, from: u64, to: u64) -> bool {
    let is_plain = evidence.answered().any(|(call, response)| {
        matches!(call.request, Request::CreateTicket { .. }) && response.id.as_deref() == Some(ticket)
    });
    let has_line = evidence.calls.iter().any(|call| call.request == Request::JoinLine { ticket: ticket.into() });
    let changes: Vec<&Row> =
        evidence.events.rows.iter().filter(|row| row.entity == ticket && (from..=to).contains(&row.index)).collect();
    is_plain && !has_line && matches!(changes[..], [release] if release.detail != "price")
}
