//! Checks of the charges' journals against the provider.

use std::collections::BTreeMap;

use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Journal, LostChargeStatus, MovementKind};
use holdfast_services::payments::provider::Refund;

use super::evidence::{ChargeEnd, Evidence};
use crate::world::bank::Line;

/// The movements that have not come back, by kind and id.
type Standing = BTreeMap<(&'static str, String), i64>;

fn at_provider(intent: &str, line: &Line) -> Standing {
    let refunds = line.listed_refunds().into_iter().filter(|it| it.state == Refund::Arrived);
    let mut standing: Standing = refunds.map(|it| (("refund", it.id), -(it.amount_minor as i64))).collect();
    standing.insert(("capture", intent.into()), line.amount_minor as i64);
    if line.dispute == Some(DisputeStatus::Lost) {
        standing.insert(("chargeback", Line::DISPUTE_ID.into()), -(line.amount_minor as i64));
    }
    standing
}

fn in_journal(journal: &Journal) -> Standing {
    let mut standing = Standing::new();
    for movement in &journal.movements {
        let (kind, sign) = match movement.kind {
            MovementKind::Capture => ("capture", 1),
            MovementKind::Refund => ("refund", -1),
            MovementKind::RefundReturned => ("refund", 1),
            MovementKind::Chargeback => ("chargeback", -1),
            MovementKind::ChargebackReversed => ("chargeback", 1),
            MovementKind::BankTransfer => continue,
        };
        *standing.entry((kind, movement.reference.clone().unwrap_or_default())).or_default() +=
            sign * movement.amount_minor as i64;
    }
    standing.into_iter().filter(|(_, minor)| *minor != 0).collect()
}

/// Returns each charge with the provider's movements, once the run is at rest.
fn settled(evidence: &Evidence) -> impl Iterator<Item = (&String, &ChargeEnd, Standing)> {
    let books = evidence.books.iter().filter(|_| evidence.events.at_rest);
    books.map(|(intent, end)| (intent, end, at_provider(intent, &evidence.charges[intent])))
}

/// Checks that the ledger's movements equal the provider's. A charge without a journal has only their sum.
pub fn movements(evidence: &Evidence) -> Vec<String> {
    let differs = |(_, ChargeEnd { journal, account, .. }, theirs): &(_, &ChargeEnd, Standing)| match journal {
        Some(journal) => in_journal(journal) != *theirs,
        None => {
            (account.captured_minor + account.manual_minor - account.returned_minor) as i64
                != theirs.values().sum::<i64>()
        }
    };
    settled(evidence)
        .filter(differs)
        .map(|(intent, end, theirs)| format!("{intent} has {theirs:?} at the bank, and {end:?}"))
        .collect()
}

/// Checks that no request changes its amount, and that no movement changes at all.
pub fn journals(evidence: &Evidence) -> Vec<String> {
    let mut wrong = Vec::new();
    for ((payment, _), states) in &evidence.journals {
        let mut requests = BTreeMap::new();
        for request in states.iter().filter_map(|journal| journal.request.as_ref()) {
            let earlier =
                requests.insert((request.claim, request.attempt), request).filter(|earlier| *earlier != request);
            wrong.extend(earlier.map(|earlier| format!("payment {payment} changed {earlier:?} to {request:?}")));
        }
        for pair in states.windows(2).filter(|pair| !pair[1].movements.starts_with(&pair[0].movements)) {
            wrong.push(format!("payment {payment} changed {:?} to {:?}", pair[0].movements, pair[1].movements));
        }
    }
    wrong
}

/// Checks that operators are shown the difference between the claims and the money that the payer has really got. An
/// overpayment leaves their list when they settle it.
pub fn debts(evidence: &Evidence) -> Vec<String> {
    let decisions = evidence.inside.log.iter().flat_map(|entry| &entry.decisions);
    let written_off: Vec<String> = decisions
        .filter_map(|(submitted, outcome)| match submitted.command {
            _ if outcome.settled.is_err() => None,
            Command::SettleOverpayment { order, .. } => Some(order.to_string()),
            Command::SettleLostCharge { ref intent_id, status: LostChargeStatus::Kept } => Some(intent_id.clone()),
            _ => None,
        })
        .collect();
    let wrong = |(intent, end, theirs): (&String, &ChargeEnd, Standing)| {
        let claimed_minor = (end.account.captured_minor - end.account.kept_minor) as i64;
        let got_minor = (end.account.captured_minor + end.account.manual_minor) as i64 - theirs.values().sum::<i64>();
        let due = [claimed_minor - got_minor, got_minor - claimed_minor].map(|minor| minor.max(0) as u64);
        let listed = [end.listed_owed_minor, end.listed_overpaid_minor];
        let is_settled = written_off.contains(&evidence.charges[intent].order) || written_off.contains(intent);
        let is_written_off = is_settled && listed[1] < due[1];
        (listed[0] != due[0] || listed[1] != due[1] && !is_written_off)
            .then(|| format!("{intent} is listed with {listed:?} as owed and overpaid, and has {due:?}"))
    };
    settled(evidence).filter_map(wrong).collect()
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::entities::Movement;

    use super::*;

    /// Planted bugs cover the other findings.
    #[test]
    fn a_movement_that_changes_or_disappears_is_found() {
        let journal = |amounts: &[u64]| {
            let refund = |minor: &u64| Movement { kind: MovementKind::Refund, reference: None, amount_minor: *minor };
            Journal { movements: amounts.iter().map(refund).collect(), ..Journal::default() }
        };
        for (later, findings) in [(&[5, 3][..], 0), (&[4], 1), (&[], 1)] {
            let states = [(("p1".into(), 0), vec![journal(&[5]), journal(later)])];
            assert_eq!(journals(&Evidence { journals: states.into(), ..Evidence::default() }).len(), findings);
        }
    }
}
