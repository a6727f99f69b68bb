//! The balance of every charge, for [`reconcile`](super::reconcile): what was captured equals what is kept, plus what
//! was returned, plus what is still owed.
//!
//! The provider must hold what is kept and what is owed, and what an operator has paid back in another way.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_events::wire::refunds::{RefundReason, RefundState};
use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::id::OrderId;
use serde::Serialize;

use super::provider::{Intent, PaymentProvider, ProviderError};
use super::reconcile::{Difference, Kind};
use super::row::{Balance, PaymentRow, RefundRow};

/// Money of one charge that its payer waits for.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Owed {
    pub order: OrderId,
    pub intent_id: String,
    pub amount_minor: u64,
    pub currency: String,
}

/// The balances of all charges.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Balances {
    /// Their sums, by currency.
    pub balances: BTreeMap<String, Balance>,
    pub owed: Vec<Owed>,
}

impl Balances {
    pub(super) fn add(&mut self, order: OrderId, intent_id: &str, currency: &str, balance: Balance) {
        let sum = self.balances.entry(currency.to_string()).or_default();
        sum.captured_minor = sum.captured_minor.saturating_add(balance.captured_minor);
        sum.kept_minor = sum.kept_minor.saturating_add(balance.kept_minor);
        sum.returned_minor = sum.returned_minor.saturating_add(balance.returned_minor);
        sum.owed_minor = sum.owed_minor.saturating_add(balance.owed_minor);
        sum.manual_minor = sum.manual_minor.saturating_add(balance.manual_minor);
        if balance.owed_minor > 0 {
            let (intent_id, currency) = (intent_id.to_string(), currency.to_string());
            self.owed.push(Owed { order, intent_id, amount_minor: balance.owed_minor, currency });
        }
    }
}

impl Balance {
    /// Returns whether the balance adds up, and fits a provider that holds `held_minor` of the charge. After a lost
    /// `dispute` it holds nothing, because the bank ignores what was paid in another way.
    pub(super) fn fits(&self, dispute: Option<DisputeStatus>, held_minor: u64) -> bool {
        let unreturned_minor = self.kept_minor.saturating_add(self.owed_minor);
        let manual_minor = if dispute == Some(DisputeStatus::Lost) { 0 } else { self.manual_minor };
        self.captured_minor == unreturned_minor.saturating_add(self.returned_minor)
            && held_minor == unreturned_minor.saturating_add(manual_minor)
    }
}

/// Returns the money of a charge that the provider holds. `charged_back` has the charges that disputes have taken whole.
pub(super) fn held_minor(intent: &Intent, charged_back: &BTreeSet<String>) -> u64 {
    if charged_back.contains(&intent.id) { 0 } else { intent.amount_minor.saturating_sub(intent.refunded_minor) }
}

/// Compares the balance of a settled payment with the money that the provider holds.
pub(super) fn unbalanced(row: &PaymentRow, held_minor: u64) -> Option<Difference> {
    let balance = row.balance.filter(|balance| !balance.fits(row.dispute, held_minor))?;
    let Balance { captured_minor, kept_minor, returned_minor, owed_minor, .. } = balance;
    Some(Difference {
        kind: Kind::Unbalanced,
        payment: Some(row.id),
        intent_id: row.intent_id.clone(),
        ledger: format!("{captured_minor} captured, {kept_minor} kept, {returned_minor} returned, {owed_minor} owed"),
        provider: format!("holds {held_minor} minor units"),
    })
}

/// Finds a refund that has failed at the provider without the ledger hearing of it. It has changed no sum there.
pub(super) async fn unknown_failure(
    provider: &dyn PaymentProvider,
    row: &PaymentRow,
    intent: &Intent,
) -> Result<Option<Difference>, ProviderError> {
    // The ledger has such failures from before version 7 without their ids.
    let may_be_it = |it: &RefundRow| {
        it.reference.is_none() && (it.reason == RefundReason::Provider || it.status == RefundState::Failed)
    };
    if !row.has_refund_records() || row.refunds.iter().any(may_be_it) {
        return Ok(None);
    }
    let listed = provider.refunds(&intent.id, &row.currency).await?;
    let failed = listed.iter().find(|it| !it.is_live() && it.tag.is_none() && row.recorded(&it.id).is_none());
    Ok(failed.map(|refund| Difference {
        kind: Kind::FailedRefundUnknown,
        payment: Some(row.id),
        intent_id: Some(intent.id.clone()),
        ledger: "no such refund".into(),
        provider: format!("refund {} of {} minor units has failed", refund.id, refund.amount_minor),
    }))
}
