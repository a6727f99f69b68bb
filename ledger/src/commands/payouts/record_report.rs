//! `RecordPayoutReport`: records what the provider has said about an account or a transfer. By the payments service.
//!
//! A transfer is money that has moved. So it is recorded once under the provider's id, with or without a request.
//! Since version 9 of the cluster, so are the transfers that others have made to a seller's account, and all reversals.
//!
//! Stories: "a transfer is made once", "a restore pauses payouts", "every transfer and reversal is booked".

use crate::command::{AccountReport, PayoutReport, ReportedTransfer};
use crate::entities::{
    ACCOUNT_RESTRICTED, BalanceKey, CURRENCY_NOT_SETTLED, PayoutAccount, Provider, ProviderTransfer,
};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::News;
use crate::id::PayoutId;
use crate::limits::{PAYOUT_MINOR_MAX, REPORTED_REVERSALS_MAX, REPORTED_TRANSFERS_MAX};
use crate::outcome::{Field, Refusal, Reply};
use crate::query;
use crate::secret::Secret;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::validate::check_provider_text;
use crate::version::Feature;

const LINK_BYTES_MAX: usize = 2_048;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    provider: Provider,
    report: &PayoutReport,
) -> Decided {
    caller.payments()?;
    match report {
        PayoutReport::Account(report) => record_account(entry, provider, report),
        PayoutReport::Transfer(transfer) => record_transfer(entry, provider, transfer),
        PayoutReport::Listed(listed) => record_listed(entry, provider, listed),
        PayoutReport::NoTransfer { seller, currency, payout, failure, is_final } => record_failure(
            entry,
            BalanceKey { provider, seller: *seller, currency: *currency },
            *payout,
            failure.clone(),
            *is_final,
        ),
        PayoutReport::Compared { lineage, paused } => {
            let control = entry.state.payout_control()?;
            let current = (entry.state.deployment()?.provider, entry.state.meta.lineage, control.policy.paused);
            if control.compare_since_ms().is_none() || current != (provider, *lineage, *paused) {
                return unchanged();
            }
            entry.change_payout_control(|it| {
                (it.is_compared, it.lost_since_ms) = (true, it.lost_since_ms.filter(|_| *paused))
            })?;
            Ok(Reply::Done)
        }
    }
}

fn record_account<S: Write>(entry: &mut Entry<S>, provider: Provider, report: &AccountReport) -> Decided {
    for text in report.account.iter().flat_map(|account| [&account.id, &account.country]) {
        check_provider_text(text, Field::IntentId)?;
    }
    if report.link.as_ref().is_some_and(|(Ok(Secret(text)) | Err(text))| text.len() > LINK_BYTES_MAX) {
        return Err(Refusal::Invalid { field: Field::Url }.into());
    }
    let mut account = entry.state.payout_account(provider, report.seller)?;
    if account.task.take_if(|task| task.id == report.task).is_none() {
        return unchanged();
    }
    if let Some(reported) = &report.account
        && account.connected.replace(reported.clone()).is_none_or(|was| was.id != reported.id)
    {
        account.created += 1;
        entry.note_account_owner(provider, &reported.id, report.seller)?;
        entry.notify(report.seller, News::PayoutAccountCreated)?;
    }
    entry.put_payout_account(provider, report.seller, &PayoutAccount { link: report.link.clone(), ..account })?;
    Ok(Reply::Done)
}

fn record_transfer<S: Write>(entry: &mut Entry<S>, provider: Provider, transfer: &ProviderTransfer) -> Decided {
    check_provider_text(&transfer.id, Field::IntentId)?;
    let key = BalanceKey { provider, seller: transfer.seller, currency: transfer.currency };
    if entry.user(transfer.seller)?.is_none() {
        entry.state.put(Table::UnknownTransfers, &keys::at_provider(provider, &transfer.id), transfer)?;
        return Ok(Reply::Done);
    }
    if entry.state.has_payout(key, &transfer.id)? {
        return unchanged();
    }
    entry.record_payout(key, transfer.payout, transfer.amount_minor, &transfer.id)
}

fn record_listed<S: Write>(entry: &mut Entry<S>, provider: Provider, listed: &[ReportedTransfer]) -> Decided {
    let is_valid = |it: &ReportedTransfer| {
        (1..=PAYOUT_MINOR_MAX).contains(&it.amount_minor)
            && it.reversed_minor <= it.amount_minor
            && it.reversals.len() <= REPORTED_REVERSALS_MAX
    };
    if listed.len() > REPORTED_TRANSFERS_MAX || !listed.iter().all(is_valid) {
        return Err(Refusal::Invalid { field: Field::Amount }.into());
    }
    for text in listed.iter().flat_map(|it| [&it.id, &it.account]) {
        check_provider_text(text, Field::IntentId)?;
    }
    let mut reply = Reply::Unchanged;
    for reported in listed {
        let Some(unbooked) = entry.state.unbooked(provider, reported)? else { continue };
        let (seller, currency) = (unbooked.seller, reported.currency);
        if !entry.state.fronts.has_payouts {
            pause_forgotten_payouts(entry)?;
        }
        if unbooked.transfer_minor > 0 {
            let payout = reported.request.map_or_else(|| PayoutId(entry.mint()), |(_, payout)| payout);
            let (id, amount_minor) = (reported.id.clone(), reported.amount_minor);
            record_transfer(entry, provider, &ProviderTransfer { id, seller, payout, currency, amount_minor })?;
        }
        if entry.user(seller)?.is_some() {
            entry.note_account_owner(provider, &reported.account, seller)?;
            entry.record_reversal(BalanceKey { provider, seller, currency }, &reported.id, unbooked.reversed_minor)?;
        }
        reply = Reply::Done;
    }
    Ok(reply)
}

/// Pauses like any other restore, if a transfer shows that this one has lost the beginning of payouts.
fn pause_forgotten_payouts<S: Write>(entry: &mut Entry<S>) -> Result<(), StoreError> {
    // The backup is at least as new as its last payment.
    let last = query::last_payments_upto(entry.state, entry.state.meta.lineage.saturating_sub(1), 1)?.pop();
    let restored_ms = last.map_or(0, |(_, payment)| payment.created_ms);
    entry.change_payout_control(|control| (control.policy.paused, control.lost_since_ms) = (true, Some(restored_ms)))
}

fn record_failure<S: Write>(
    entry: &mut Entry<S>,
    key: BalanceKey,
    payout: PayoutId,
    failure: Option<String>,
    is_final: bool,
) -> Decided {
    failure.iter().try_for_each(|failure| check_provider_text(failure, Field::Failure))?;
    let Some(request) = entry.state.balance(key)?.request.filter(|it| it.id == payout) else { return unchanged() };
    let mut account = entry.state.payout_account(key.provider, key.seller)?;
    if failure.as_deref() == Some(ACCOUNT_RESTRICTED)
        && let Some(connected) = account.connected.as_mut().filter(|it| it.id == request.account)
    {
        connected.is_ready = false;
        entry.put_payout_account(key.provider, key.seller, &account)?;
        entry.notify(key.seller, News::PayoutAccountRestricted)?;
    }
    if failure.as_deref() == Some(CURRENCY_NOT_SETTLED) && entry.has(Feature::GuardedBalances) {
        let (amount_minor, currency) = (request.amount_minor, key.currency);
        entry.notify(key.seller, News::PayoutByHand { payout, amount_minor, currency })?;
    }
    entry.change_balance(key, |balance| {
        (balance.request, balance.failure) = ((!is_final).then_some(request), failure)
    })?;
    Ok(Reply::Done)
}
