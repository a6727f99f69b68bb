//! `RecordPayoutReport`: records what the provider has said about an account or a transfer. By the payments service.
//!
//! A transfer is money that has moved. So it is recorded once under the provider's id, with or without a request.
//!
//! Stories: "a transfer is made once", "a restore pauses payouts".

use crate::command::{AccountReport, PayoutReport};
use crate::entities::{ACCOUNT_RESTRICTED, BalanceKey, PayoutAccount, Provider, ProviderTransfer};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::News;
use crate::id::PayoutId;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::validate::check_provider_text;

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
    if report.link.as_ref().is_some_and(|(Ok(text) | Err(text))| text.len() > LINK_BYTES_MAX) {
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
        entry.notify(report.seller, News::PayoutAccountCreated)?;
    }
    entry.put_payout_account(provider, report.seller, &PayoutAccount { link: report.link.clone(), ..account })?;
    Ok(Reply::Done)
}

fn record_transfer<S: Write>(entry: &mut Entry<S>, provider: Provider, transfer: &ProviderTransfer) -> Decided {
    check_provider_text(&transfer.id, Field::IntentId)?;
    let key = BalanceKey { provider, seller: transfer.seller, currency: transfer.currency };
    if entry.user(transfer.seller)?.is_none() {
        entry.state.put(Table::UnknownTransfers, &[&[provider as u8], transfer.id.as_bytes()].concat(), transfer)?;
        return Ok(Reply::Done);
    }
    if entry.state.has_payout(key, &transfer.id)? {
        return unchanged();
    }
    entry.record_payout(key, transfer.payout, transfer.amount_minor, &transfer.id)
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
    entry.change_balance(key, |balance| {
        (balance.request, balance.failure) = ((!is_final).then_some(request), failure)
    })?;
    Ok(Reply::Done)
}
