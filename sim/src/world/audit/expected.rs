//! What the reconciliation has to report about a shop at rest.

use std::collections::BTreeMap;

use holdfast_events::wire::payments::deployment::Deployment;
use holdfast_events::wire::payments::lost_charges::{LostChargeView, StatusName};
use holdfast_events::wire::payments::payouts::Work;
use holdfast_services::client::{RequestError, Signed};
use holdfast_services::payments::balances::Owed;
use holdfast_services::payments::provider::PaymentProvider;
use holdfast_services::payments::reconcile::{Kind, Report};
use holdfast_services::payments::row::{ChargeBalance, PaymentRow};

use crate::world::bank::{ChargeStatus, Line, OTHER_SHOP, SimProvider};

/// The kinds of differences, by the id of their charge or transfer.
pub(super) type Named = BTreeMap<String, Vec<Kind>>;

pub(super) fn named(report: &Report) -> Named {
    let mut named = Named::new();
    for difference in &report.differences {
        named.entry(difference.intent_id.clone().unwrap_or_default()).or_default().push(difference.kind);
    }
    named
}

/// The ledger's side of the money.
pub(super) struct Books {
    pub payments: Vec<PaymentRow>,
    pub lost: Vec<LostChargeView>,
    pub deployment: Deployment,
    pub payouts: Work,
}

/// Returns whether a lost charge needs no decision of an operator, or has one.
pub(super) fn is_explained(lost: &LostChargeView) -> bool {
    lost.arrived_late || matches!(lost.status, StatusName::Kept | StatusName::Refunded)
}

fn amounts(it: &ChargeBalance) -> [u64; 6] {
    [it.captured_minor, it.kept_minor, it.returned_minor, it.owed_minor, it.manual_minor, it.overpaid_minor]
}

fn differs<T: PartialEq + std::fmt::Debug>(what: &str, reported: T, expected: T) -> Option<String> {
    (reported != expected).then(|| format!("{what}: the report has {reported:?}, and not {expected:?}"))
}

impl Books {
    pub(super) async fn read(api: &Signed) -> Result<Books, RequestError> {
        Ok(Books {
            payments: api.pages("/api/services/payments", usize::MAX).await?,
            lost: api.pages("/api/services/lost-charges?state=all", usize::MAX).await?,
            deployment: api.get("/api/services/deployment").await?,
            payouts: api.get("/api/services/payouts").await?,
        })
    }

    pub(super) fn payment(&self, intent: &str) -> Option<&PaymentRow> {
        self.payments.iter().find(|row| row.intent_id.as_deref() == Some(intent))
    }

    pub(super) fn lost_charge(&self, intent: &str) -> Option<&LostChargeView> {
        self.lost.iter().find(|row| row.intent_id == intent)
    }

    /// Checks that a ledger which has charged knows its provider and that one's rate limit. A restore can undo both.
    pub(super) fn deployment_problem(&self, bank: &SimProvider) -> Option<String> {
        let Deployment { provider, payments_per_second, lineage, .. } = self.deployment;
        let is_wrong = (provider, payments_per_second) != (bank.kind(), bank.payments_per_s());
        (is_wrong && lineage == 0 && !bank.lines().is_empty())
            .then(|| format!("the ledger has {provider} with {payments_per_second} payments a second"))
    }

    /// Compares a report with the books and the provider's charges. Each of the `transfers` has whether a restored ledger
    /// may have missed it.
    pub(super) fn problems(
        &self,
        report: &Report,
        lines: &BTreeMap<String, Line>,
        transfers: &BTreeMap<String, bool>,
    ) -> Vec<String> {
        let mut named = named(report);
        named.retain(|id, _| transfers.get(id) != Some(&true));
        let mut wrong = Vec::new();
        for (intent, line) in lines {
            let (lost, is_own) = (self.lost_charge(intent), line.ledger != OTHER_SHOP);
            let has_money = matches!(line.standing, ChargeStatus::Authorized | ChargeStatus::Captured);
            let is_open = is_own && lost.map_or(line.is_strange(), |lost| !is_explained(lost));
            let problem = match () {
                () if line.is_strange() && line.standing == ChargeStatus::Voided => {
                    "is another ledger's, and was voided"
                }
                () if !is_own && lost.is_some() => "is another shop's, and is listed",
                () if !line.is_strange() && !self.deployment.shop_names.contains(&line.ledger) => {
                    "lacks the shop's name"
                }
                () if is_open && named.remove(intent).is_none() && has_money => "pays for no order, and is not named",
                () => continue,
            };
            wrong.push(format!("{intent} {problem}"));
        }
        let unfounded =
            report.differences.iter().filter(|it| it.intent_id.as_ref().is_none_or(|id| named.contains_key(id)));
        wrong.extend(unfounded.map(|it| format!("at rest, it names {it:?}")));
        if !self.deployment.has_payouts && transfers.values().any(|may_be_missed| !may_be_missed) {
            wrong.push("the restored ledger has not found the shop's payouts".into());
        }

        let own = Vec::from_iter(lines.values().filter(|line| line.ledger != OTHER_SHOP));
        let captured = Vec::from_iter(own.iter().filter(|line| line.standing == ChargeStatus::Captured));
        let mut held: BTreeMap<String, u64> = BTreeMap::new();
        for line in &captured {
            *held.entry(line.currency.clone()).or_default() += line.amount_minor - line.refunded_minor();
        }
        wrong.extend(differs(
            "payments, charges, captured ones, others, and those in progress",
            [report.payments, report.charges, report.captured, report.others, report.under_way],
            [self.payments.len(), own.len(), captured.len(), lines.len() - own.len(), 0],
        ));
        wrong.extend(differs("transfers", report.transfers, self.deployment.has_payouts.then_some(transfers.len())));
        wrong.extend(differs("the provider's sums", &report.captured_minor, &held));
        wrong.extend(self.balance_problems(report));
        wrong
    }

    /// Compares the sums of the balances, and the lists of what is owed and overpaid.
    fn balance_problems(&self, report: &Report) -> Vec<String> {
        let paid = self.payments.iter().filter_map(|row| Some((row.intent_id.as_ref()?, row.balance?)));
        let lost = self.lost.iter().filter_map(|row| Some((&row.intent_id, row.balance?)));
        let balances = Vec::from_iter(paid.chain(lost));
        let add = |sums: [u64; 6], balance: &ChargeBalance| std::array::from_fn(|at| sums[at] + amounts(balance)[at]);
        let due = |amount: fn(&ChargeBalance) -> u64| -> BTreeMap<String, u64> {
            balances.iter().map(|(id, it)| (id.to_string(), amount(it))).filter(|(_, minor)| *minor > 0).collect()
        };
        let listed = |list: &[Owed]| -> BTreeMap<String, u64> {
            list.iter().map(|it| (it.intent_id.clone(), it.amount_minor)).collect()
        };
        let sums = balances.iter().map(|(_, balance)| balance).fold([0; 6], add);
        let problems = [
            differs("the balances", report.money.balances.values().fold([0; 6], add), sums),
            differs("owed", listed(&report.money.owed), due(|it| it.owed_minor)),
            differs("overpaid", listed(&report.money.overpaid), due(|it| it.overpaid_minor)),
        ];
        problems.into_iter().flatten().collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_report_that_overlooks_a_charge_without_a_payment_is_found() {
        let deployment = json!({"provider": "sandbox", "paymentsPerSecond": 0, "paymentsElsewhere": false, "lineage": 0,
            "clusterVersion": 12, "paymentKeys": ["shop"], "hasPayoutWork": false, "hasPayouts": false,
            "hasLostCharges": false, "paymentMethods": []});
        let deployment: Deployment = serde_json::from_value(deployment).unwrap();
        let payouts = Work {
            provider: deployment.provider,
            lineage: 0,
            paused: false,
            may_transfer: true,
            compare_since: None,
            return_url: String::new(),
            accounts: Vec::new(),
            transfers: Vec::new(),
            next: None,
        };
        let books = Books { payments: Vec::new(), lost: Vec::new(), deployment, payouts };
        let findings = |standing, charges| {
            let lines = BTreeMap::from([("pi_1".to_string(), Line::strange("shop", 0, standing))]);
            books.problems(&Report { charges, ..Report::default() }, &lines, &BTreeMap::new()).len()
        };
        assert_eq!(findings(ChargeStatus::Declined, 1), 0);
        assert_eq!([findings(ChargeStatus::Authorized, 1), findings(ChargeStatus::Declined, 0)], [1, 1]);
    }
}
