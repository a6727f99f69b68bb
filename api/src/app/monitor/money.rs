//! Checks for money that needs a person. An open dispute or a pending refund ends by itself, and is no problem.

use std::time::Duration;

use holdfast_language::Locale;
use holdfast_ledger::entities::LostChargeStatus;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::display;
use holdfast_raft::node::ProblemKind;

use crate::app::{App, Ledger};

const FAILED: &str = "Some buyers were not charged or refunded correctly. Decide about each at /operator/payments.";
const LOST: &str = "Buyers have paid, and have neither tickets nor their money back. Refund or keep each charge at /operator/payments.";
const SUSPENDED: &str = "A show is not on sale, because a restore has undone its cancellation. \
    Cancel it again or resume its sale at /operator/payments.";

const UNCOVERED: &str = "Buyers wait for refunds that their seller's balance does not cover. \
    Collect the money, or approve them at /operator/payouts.";
const PAYOUTS_PAUSED: &str = "An operator has paused the payouts to sellers. End the pause at /operator/payouts.";
const PAYOUTS_RESTORED: &str = "A restore has paused the payouts to sellers. Follow the steps at /operator/payouts.";
const PAYOUTS_FAILED: &str = "A transfer to a seller has failed, or its result is not known. See /operator/payouts.";

type Check = fn(&Ledger) -> Result<Option<String>, StoreError>;

pub(super) fn check(app: &App) {
    let checks: [(ProblemKind, Check); 6] = [
        (ProblemKind::RefundsHeld, refunds_held),
        (ProblemKind::PaymentsFailed, |state| Ok(query::has_failed_payment(state)?.then(|| FAILED.into()))),
        (ProblemKind::LostCharges, lost_charges),
        (ProblemKind::PayoutsStopped, payouts_stopped),
        (ProblemKind::RefundsUncovered, |state| {
            Ok(query::balances(state, query::BalanceFilter::Uncovered, None, 1)?.rows.first().map(|_| UNCOVERED.into()))
        }),
        (ProblemKind::ShowsSuspended, |state| {
            Ok(query::shows_suspended(state, None, 1)?.rows.first().map(|_| SUSPENDED.into()))
        }),
    ];
    let leads = app.node.stats().leads;
    for (kind, check) in checks {
        // A state that cannot be read stops the node, which is a problem of its own.
        app.observe(kind, Duration::ZERO, if leads { app.node.read_now(check).ok().flatten() } else { None });
    }
}

fn payouts_stopped(state: &Ledger) -> Result<Option<String>, StoreError> {
    let control = state.payout_control()?;
    if control.lost_since_ms.is_some() {
        return Ok(Some(PAYOUTS_RESTORED.into()));
    }
    if control.policy.paused {
        return Ok(Some(PAYOUTS_PAUSED.into()));
    }
    Ok(query::balances(state, query::BalanceFilter::Failed, None, 1)?.rows.first().map(|_| PAYOUTS_FAILED.into()))
}

fn lost_charges(state: &Ledger) -> Result<Option<String>, StoreError> {
    let unsettled = query::watched_lost_charges(state)?;
    let is_open = unsettled.iter().any(|charge| charge.status == LostChargeStatus::Open && !charge.is_in_transit());
    Ok((is_open || unsettled.len() == query::WATCHED_CHARGES_MAX).then(|| LOST.into()))
}

fn refunds_held(state: &Ledger) -> Result<Option<String>, StoreError> {
    let held = query::refunds_held(state)?;
    let refunds = match held.iter().map(|(_, sum)| sum.refunds).sum::<u64>() {
        0 => return Ok(None),
        1 => "1 refund".into(),
        count => format!("{} refunds", Locale::english().numbers.format(&count.to_string())),
    };
    let sums = held.iter().map(|(currency, sum)| {
        Locale::english().with(|| display::money(&currency.display(sum.amount_minor).to_string(), currency.code()))
    });
    Ok(Some(format!(
        "Stripe holds {refunds} ({}) until you add money to your balance.",
        sums.collect::<Vec<_>>().join(", ")
    )))
}
