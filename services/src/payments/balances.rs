//! The balance of every charge, for [`reconcile`](super::reconcile): what was captured equals what is kept, plus what
//! was returned, plus what is still owed.
//!
//! The provider must hold what is kept and what is owed, and what an operator has paid back in another way,
//! less what was overpaid. A charge with a journal is compared movement by movement.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_events::wire::journal::Journal;
use holdfast_events::wire::refunds::{MovementKind, RefundReason, RefundState, RepaymentState};
use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::id::OrderId;
use serde::Serialize;

use super::journal::{self, StandingAmounts};
use super::provider::{Intent, MoneyBack, PaymentProvider, ProviderError};
use super::reconcile::{Difference, Kind};
use super::row::{ChargeBalance, PaymentRow, RefundRow};

/// Money of one charge that its payer waits for, or has got too much.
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
#[serde(rename_all = "camelCase")]
pub struct Balances {
    /// Their sums, by currency.
    pub balances: BTreeMap<String, ChargeBalance>,
    pub owed: Vec<Owed>,
    pub overpaid: Vec<Owed>,
    /// The number of refunds that wait for the shop's balance at the provider.
    pub refunds_held: usize,
}

impl Balances {
    pub(super) fn add(&mut self, order: OrderId, intent_id: &str, currency: &str, balance: ChargeBalance) {
        let sum = self.balances.entry(currency.to_string()).or_default();
        sum.captured_minor = sum.captured_minor.saturating_add(balance.captured_minor);
        sum.kept_minor = sum.kept_minor.saturating_add(balance.kept_minor);
        sum.returned_minor = sum.returned_minor.saturating_add(balance.returned_minor);
        sum.owed_minor = sum.owed_minor.saturating_add(balance.owed_minor);
        sum.manual_minor = sum.manual_minor.saturating_add(balance.manual_minor);
        sum.overpaid_minor = sum.overpaid_minor.saturating_add(balance.overpaid_minor);
        for (list, amount_minor) in [(&mut self.owed, balance.owed_minor), (&mut self.overpaid, balance.overpaid_minor)]
        {
            if amount_minor > 0 {
                list.push(Owed { order, intent_id: intent_id.into(), amount_minor, currency: currency.into() });
            }
        }
    }
}

/// Compares the money of a settled charge. The caller has read `back` if the charge has a journal or a dispute.
pub(super) fn differences(
    balance: ChargeBalance,
    journal: Option<&Journal>,
    intent: &Intent,
    back: Option<&MoneyBack>,
) -> Vec<Difference> {
    let found = match journal.zip(back) {
        Some((journal, back)) => by_movements(journal, back),
        None => Vec::from_iter(by_sums(balance, intent, back)),
    };
    let difference = |(kind, ledger, provider)| Difference {
        kind,
        payment: None,
        intent_id: Some(intent.id.clone()),
        ledger,
        provider,
    };
    found.into_iter().map(difference).collect()
}

/// A difference, with what the ledger and the provider have.
type Finding = (Kind, String, String);

fn by_movements(journal: &Journal, back: &MoneyBack) -> Vec<Finding> {
    use MovementKind::{Chargeback, ChargebackReversed, Refund, RefundReturned};
    let (report, mut found) = (journal::report(&back.refunds, Some(&back.disputes)), Vec::new());
    let with = |state| report.refunds.iter().filter(move |refund| refund.state == state);
    let refunded = with(RepaymentState::Done).map(|it| (it.id.as_str(), it.amount_minor as i64)).collect();
    let lost = journal::disputed(&report, DisputeStatus::Lost);
    for (kind, name, ours, theirs) in [
        (Kind::RefundDiffers, "refund", journal::recorded(journal, Refund, RefundReturned), refunded),
        (Kind::Unbalanced, "chargeback", journal::recorded(journal, Chargeback, ChargebackReversed), lost),
    ] {
        let ids: BTreeSet<&str> = ours.keys().chain(StandingAmounts::keys(&theirs)).copied().collect();
        for id in ids.into_iter().filter(|id| ours.get(id) != theirs.get(id)) {
            let shown = |amounts: &StandingAmounts| match amounts.get(id) {
                Some(minor) => format!("{name} {id} of {minor} minor units"),
                None => format!("no such {name}"),
            };
            found.push((kind, shown(&ours), shown(&theirs)));
        }
    }
    for (kind, state, words) in [
        (Kind::FailedRefundUnknown, RepaymentState::Failed, "has failed"),
        (Kind::RefundDiffers, RepaymentState::Pending, "is pending"),
    ] {
        for it in with(state).filter(|it| journal.refunds.iter().all(|known| known.id != it.id)) {
            found.push((
                kind,
                "no such refund".into(),
                format!("refund {} of {} minor units {words}", it.id, it.amount_minor),
            ));
        }
    }
    found
}

fn by_sums(balance: ChargeBalance, intent: &Intent, back: Option<&MoneyBack>) -> Option<Finding> {
    let gone_minor: i128 = back.map_or(intent.refunded_minor.into(), |back| {
        let refunds = back.refunds.iter().filter(|it| it.is_live()).map(|it| it.amount_minor);
        let lost = back.disputes.iter().filter(|(_, it)| it.status == DisputeStatus::Lost);
        refunds.chain(lost.map(|(_, it)| it.amount_minor)).map(i128::from).sum()
    });
    let held_minor = i128::from(intent.amount_minor) - gone_minor;
    let ChargeBalance { captured_minor, kept_minor, returned_minor, owed_minor, manual_minor, overpaid_minor } =
        balance;
    let fits = captured_minor == kept_minor + returned_minor + owed_minor
        && held_minor == i128::from(kept_minor + owed_minor + manual_minor) - i128::from(overpaid_minor);
    (!fits).then(|| {
        let ledger =
            format!("{captured_minor} captured, {kept_minor} kept, {returned_minor} returned, {owed_minor} owed");
        (Kind::Unbalanced, ledger, format!("holds {held_minor} minor units"))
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
    if row.journal.is_some() || row.refunds.iter().any(may_be_it) {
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
