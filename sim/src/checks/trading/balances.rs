//! The check of every charge's balance: what was captured equals what is kept, plus what was returned, plus what is
//! still owed.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_events::wire::types::DisputeStatus;
use holdfast_services::payments::provider::Refund as AtBank;

use crate::checks::evidence::{Evidence, Refund, Stage, Subject};
use crate::world::bank::Line;

/// The money of one order, as its events have described it so far.
#[derive(Default)]
struct Balance<'a> {
    price_minor: u64,
    /// The order's own sum of all that has gone back.
    refunded_minor: u64,
    is_paid: bool,
    refunds: BTreeMap<&'a str, &'a Refund>,
    /// Whether a refund has changed at version 7, where all money that goes back has one.
    is_complete: bool,
}

impl Balance<'_> {
    fn sum(&self, counts: impl Fn(&Refund) -> bool) -> u64 {
        self.refunds.values().filter(|refund| counts(refund)).map(|refund| refund.amount_minor()).sum()
    }

    fn problem(&self) -> Option<String> {
        let (returned_minor, owed_minor) = (self.sum(|it| it.is_done), self.sum(|it| !it.is_done));
        let agrees = if self.is_complete {
            returned_minor == self.refunded_minor
        } else {
            returned_minor <= self.refunded_minor
        };
        (self.is_paid && !(agrees && self.refunded_minor + owed_minor <= self.price_minor)).then(|| {
            let Balance { price_minor, refunded_minor, .. } = self;
            format!("of {price_minor} it counts {refunded_minor} as refunded; {returned_minor} are returned, {owed_minor} owed")
        })
    }

    /// Compares the balance with the provider's. Whatever has failed there must be owed, or have been paid since.
    fn problem_at(&self, line: &Line) -> Option<String> {
        let is_charged_back = line.dispute == Some(DisputeStatus::Lost);
        let arrived_minor = if is_charged_back { line.amount_minor } else { line.arrived_minor() };
        let failed = line.refunds.iter().filter(|refund| matches!(refund.state, AtBank::Failed(_)));
        let due_minor = failed.map(|refund| refund.amount_minor).max().unwrap_or(0);
        let (returned_minor, owed_minor) = (self.sum(|it| it.is_done), self.sum(|it| !it.is_done));
        (returned_minor != arrived_minor || returned_minor + owed_minor < due_minor).then(|| {
            format!("{returned_minor} are returned and {owed_minor} owed; the bank paid {arrived_minor}, and {due_minor} failed")
        })
    }
}

/// Checks the balance of every order after each log entry that changes it, and at the end against the provider.
pub fn balances(evidence: &Evidence) -> Vec<String> {
    let mut orders: BTreeMap<&str, Balance> = BTreeMap::new();
    let mut wrong = Vec::new();
    for entry in evidence.events.rows.chunk_by(|one, next| one.index == next.index) {
        let mut changed = BTreeSet::new();
        for row in entry {
            match &row.subject {
                Subject::Order { prices_minor, stage, refunded_minor, .. } => {
                    let balance = orders.entry(&row.entity).or_default();
                    (balance.price_minor, balance.refunded_minor) = (prices_minor.iter().sum(), *refunded_minor);
                    balance.is_paid = matches!(stage, Stage::Sold | Stage::Refunded);
                    changed.insert(row.entity.as_str());
                }
                Subject::Refund(refund) => {
                    let balance = orders.entry(&refund.order).or_default();
                    balance.refunds.insert(&row.entity, refund);
                    balance.is_complete |= refund.channel.is_some();
                    changed.insert(&refund.order);
                }
                _ => {}
            }
        }
        let problems = changed.into_iter().filter_map(|order| Some((order, orders[order].problem()?)));
        wrong.extend(problems.map(|(order, problem)| format!("order {order} at index {}: {problem}", entry[0].index)));
    }
    let with_mishaps = evidence.charges.iter().filter(|(_, line)| line.mishap_ns.is_some() && evidence.events.at_rest);
    for (intent, line) in with_mishaps.filter(|_| evidence.ended_lineages.is_empty()) {
        // The check `charges` judges money that came too late for its order.
        if evidence.returned_charges.contains(intent) || evidence.reported_charges.contains(intent) {
            continue;
        }
        let balance = orders.get(line.order.as_str()).filter(|balance| balance.is_paid || !line.takes_at_once);
        let problem = balance.and_then(|balance| balance.problem_at(line));
        wrong.extend(problem.map(|problem| format!("{intent} of order {}: {problem}", line.order)));
    }
    wrong
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::entities::RefundChannel;

    use super::*;
    use crate::checks::evidence::{Cause, Row};

    /// Returns the findings about an order of 500 that counts `refunded_minor`, and has these refunds.
    fn findings(refunded_minor: u64, refunds: &[(u64, bool)]) -> usize {
        let row = |entity: String, subject| {
            let [id, kind, user, detail] = Default::default();
            Row { seq: 1, index: 1, time_ms: 0, id, kind, entity, version: 0, user, detail, subject }
        };
        let order =
            Subject::Order { tickets: vec!["t1".into()], prices_minor: vec![500], stage: Stage::Sold, refunded_minor };
        let mut evidence = Evidence::default();
        evidence.events.rows.push(row("o1".into(), order));
        for (number, &(minor, is_done)) in refunds.iter().enumerate() {
            let (order, lines, channel) = ("o1".into(), vec![("t1".into(), minor)], Some(RefundChannel::Ledger));
            let refund = Refund { order, cause: Cause::Amount, lines, is_done, has_failed: !is_done, channel };
            evidence.events.rows.push(row(format!("f{number}"), Subject::Refund(refund)));
        }
        balances(&evidence).len()
    }

    #[test]
    fn money_without_a_refund_and_debts_beyond_the_charge_are_found() {
        assert_eq!(findings(100, &[(100, true), (400, false)]), 0);
        assert_eq!(findings(150, &[(100, true)]), 1);
        assert_eq!(findings(100, &[(100, true), (401, false)]), 1);
    }
}
