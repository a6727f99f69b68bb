//! The check of the provider's records against the ledger's orders.
//!
//! A restore excuses no money. The provider remembers charges that the restored ledger has lost. Each must end as the
//! one payment of its order, or be returned, or, if the ledger has lost the order too, be reported to operators.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_events::wire::types::DisputeStatus;

use super::evidence::{Evidence, OrderEnd, Subject};
use super::lineages;
use crate::clients::history::Call;
use crate::clients::request::Request;
use crate::world::bank::{ChargeStatus, Line};

/// Checks that money was taken once for every complete order, at the locked price, and for nothing else. It was
/// refunded where an operator requested this. The provider knows each payment once.
pub fn charges(evidence: &Evidence) -> Vec<String> {
    let mut by_order: BTreeMap<&str, Vec<&Line>> = BTreeMap::new();
    let mut payments = BTreeSet::new();
    let mut wrong = Vec::new();
    for (intent, line) in &evidence.charges {
        // A restored ledger may have lost the id of a payment's charge, and announce another one.
        let restores_before = evidence.ended_lineages.iter().filter(|end| end.until_ns <= line.created_ns).count();
        if !payments.insert((line.payment, restores_before)) {
            wrong.push(format!("{intent} of order {}: the bank has another charge for the same payment", line.order));
        }
        if is_charged_back_without_order(evidence, line) || has_reported_mishap(evidence, intent, line) {
            continue;
        }
        wrong
            .extend(listing_problem(evidence, intent, line).map(|it| format!("{intent} of order {} {it}", line.order)));
        if is_late(evidence, intent, line) {
            wrong.extend(
                late_problem(evidence, intent, line).map(|it| format!("{intent} of order {} {it}", line.order)),
            );
            continue;
        }
        let problem = charge_problem(evidence, intent, line);
        wrong.extend(problem.map(|problem| format!("{intent} of order {} {problem}", line.order)));
        by_order.entry(&line.order).or_default().push(line);
    }
    // The check `payouts` judges the orders of the box office.
    for (id, order) in evidence.orders.iter().filter(|(id, _)| !evidence.venue.issued.contains_key(*id)) {
        let lines = by_order.remove(id.as_str()).unwrap_or_default();
        wrong.extend(order_problem(evidence, order, &lines).map(|problem| format!("order {id} {problem}")));
    }
    wrong
}

/// Without a mishap, operators decide only about money whose order is lost.
fn listing_problem(evidence: &Evidence, intent: &str, line: &Line) -> Option<&'static str> {
    if !line.is_redirected || !evidence.reported_charges.contains(intent) {
        return None;
    }
    match line.captures {
        0 => Some("is listed for operators, and has taken no money"),
        _ => (!evidence.is_lost(&line.order)).then_some("is listed for operators, although the ledger has its order"),
    }
}

/// Returns whether a method has taken money that pays for no order.
fn is_late(evidence: &Evidence, intent: &str, line: &Line) -> bool {
    let is_sold = evidence.orders.get(&line.order).is_some_and(|order| order.complete);
    // If another payment has completed the order, `order_problem` requires that one's money.
    let is_second = evidence.reported_charges.contains(intent) || evidence.returned_charges.contains(intent);
    line.takes_at_once && line.captures > 0 && (!is_sold || is_second)
}

/// Such money ends in one full refund, or on the operators' list.
fn late_problem(evidence: &Evidence, intent: &str, line: &Line) -> Option<&'static str> {
    let is_back = line.standing == ChargeStatus::Refunded || line.dispute == Some(DisputeStatus::Lost);
    let has_other_refunds = line.mishap_ns.is_some() || is_before_restore(evidence, line.created_ns);
    match is_back {
        false => (!evidence.reported_charges.contains(intent)).then_some("came too late, and its money was kept"),
        true => (line.refunds.len() != 1 && !has_other_refunds).then_some("came too late, and was refunded in parts"),
    }
}

/// Returns whether a restore has left a charge without a complete order, and a lost dispute has returned its money.
fn is_charged_back_without_order(evidence: &Evidence, line: &Line) -> bool {
    let is_sold = evidence.orders.get(&line.order).is_some_and(|order| order.complete);
    line.dispute == Some(DisputeStatus::Lost) && is_before_restore(evidence, line.created_ns) && !is_sold
}

/// Returns whether operators are told of a lost charge whose refund a mishap may have prevented.
fn has_reported_mishap(evidence: &Evidence, intent: &str, line: &Line) -> bool {
    line.mishap_ns.is_some() && evidence.reported_charges.contains(intent)
}

/// Returns the statuses with which requests for a refund of the order ended. `None` for one without a response.
fn refunds<'a>(calls: &'a [Call], order: &'a str) -> impl Iterator<Item = Option<u16>> + 'a {
    let is_refund = move |call: &&Call| matches!(&call.request, Request::Refund { order: named } if named == order);
    calls.iter().filter(is_refund).map(|call| call.answer.as_ref().map(|answer| answer.status))
}

/// Returns whether a refund of the whole order was requested, or it has refunds with ids, whose causes the checks
/// `refunds`, `resales` and `cancellations` judge.
fn may_be_refunded(evidence: &Evidence, order: &str) -> bool {
    let mut subjects = evidence.events.rows.iter().map(|row| &row.subject);
    refunds(&evidence.calls, order).chain(refunds(&evidence.lost, order)).any(|status| status != Some(409))
        || subjects.any(|subject| matches!(subject, Subject::Refund(refund) if refund.order == order))
}

fn is_before_restore(evidence: &Evidence, at_ns: u64) -> bool {
    lineages::is_before(&evidence.ended_lineages, at_ns)
}

fn charge_problem(evidence: &Evidence, intent: &str, line: &Line) -> Option<&'static str> {
    let has_money = matches!(line.standing, ChargeStatus::Authorized | ChargeStatus::Captured);
    if has_money && evidence.is_lost(&line.order) {
        return (!evidence.reported_charges.contains(intent)).then_some("was lost by a restore, and nobody is told");
    }
    match line.standing {
        ChargeStatus::Waiting | ChargeStatus::Authorized | ChargeStatus::Processing => {
            Some("was neither captured nor voided")
        }
        ChargeStatus::Captured if !evidence.orders.contains_key(&line.order) => {
            Some("was charged, and there is no order")
        }
        // The check `balances` judges these.
        ChargeStatus::Captured | ChargeStatus::Refunded if line.mishap_ns.is_some() => None,
        ChargeStatus::Captured if line.refunded_minor() > 0 && !may_be_refunded(evidence, &line.order) => {
            (!is_before_restore(evidence, line.created_ns)).then_some("was refunded in part without a request")
        }
        ChargeStatus::Captured => {
            let is_owed = refunds(&evidence.calls, &line.order).any(|status| status == Some(202));
            is_owed.then_some("was to be refunded and was not")
        }
        ChargeStatus::Refunded => {
            let has_reason = may_be_refunded(evidence, &line.order) || is_before_restore(evidence, line.created_ns);
            (!has_reason).then_some("was refunded without a request")
        }
        ChargeStatus::Created | ChargeStatus::Declined | ChargeStatus::Voided => None,
    }
}

/// Compares an order with all its charges.
fn order_problem(evidence: &Evidence, order: &OrderEnd, lines: &[&Line]) -> Option<String> {
    // Money from before a restore that has been returned is no second charge.
    let is_charged = |line: &&&Line| {
        line.standing == ChargeStatus::Captured
            || line.standing == ChargeStatus::Refunded && !is_before_restore(evidence, line.created_ns)
    };
    // It has paid for the order if an operator or a lost lineage returned it, but not if the reconciliation did.
    let has_paid = |line: &&Line| {
        line.standing == ChargeStatus::Refunded
            && (may_be_refunded(evidence, &line.order) || is_before_restore(evidence, line.asked_ns))
    };
    let captures: u32 = lines.iter().filter(is_charged).map(|line| line.captures).sum();
    let charged_minor: u64 = lines.iter().filter(is_charged).map(|line| line.amount_minor).sum();
    match (order.complete, captures) {
        (false, 0) => None,
        (false, _) => Some("is not complete, and its money was kept".into()),
        (true, 0) if order.total_minor == 0 => None,
        (true, 0) => (!lines.iter().any(has_paid)).then(|| "is complete and was never charged".into()),
        (true, 1) if charged_minor == order.total_minor => None,
        (true, 1) => Some(format!("was locked at {} and charged {charged_minor}", order.total_minor)),
        (true, _) => Some(format!("was charged {captures} times")),
    }
}
