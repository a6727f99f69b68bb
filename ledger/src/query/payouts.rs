//! Queries about sellers' balances, payouts and deliveries. Money is that of the cluster's current provider.

use super::pages::{Cursor, List, Page, page};
use crate::entities::{Balance, BalanceKey, BalanceTotals, Earnings, PayoutAccount, ProviderTransfer};
use crate::id::{OrderId, UserId};
use crate::money::Currency;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;
use crate::version::Feature;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SellerBalance {
    pub key: BalanceKey,
    pub balance: Balance,
    /// The time at which the next pending sale becomes due.
    pub next_due_ms: Option<u64>,
}

/// The balances that a list has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BalanceFilter {
    All,
    Seller(UserId),
    Due,
    /// Those with a transfer in progress.
    Requested,
    /// Those with a transfer that an operator has to look at.
    Failed,
    /// Those that refunds wait for.
    Uncovered,
}

/// Returns a page of balances. Each costs three reads, however many sales it has.
pub fn balances<S: Read>(
    state: &State<S>,
    filter: BalanceFilter,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<SellerBalance>, StoreError> {
    let provider = state.deployment()?.provider;
    let (table, prefix): (_, &[u8]) = match filter {
        BalanceFilter::All => (Table::Balances, &[provider as u8]),
        BalanceFilter::Seller(seller) => (Table::Balances, &keys::payee(provider, seller)),
        BalanceFilter::Due => (Table::BalancesDue, &[provider as u8]),
        BalanceFilter::Requested => (Table::PayoutsOpen, &[provider as u8]),
        BalanceFilter::Failed => (Table::PayoutsFailed, &[provider as u8]),
        BalanceFilter::Uncovered => (Table::BalancesUncovered, &[provider as u8]),
    };
    page(state, &List { table, prefix, order: Direction::Ascending }, after, limit, |bytes| {
        let key = BalanceKey::parse(bytes).ok_or_else(|| corrupt(table, bytes, "short key"))?;
        let balance = state.balance(key)?.of_seller(&state.row_required(Table::Users, key.seller.as_bytes())?);
        let next = state.keys(Table::EarningsByBalance, bytes, 1)?.pop();
        Ok(Some(SellerBalance { key, balance, next_due_ms: next.and_then(|next| keys::time_ms(&next[bytes.len()..])) }))
    })
}

pub fn balance_totals<S: Read>(state: &State<S>) -> Result<Vec<(Currency, BalanceTotals)>, StoreError> {
    let rows = state.keys(Table::BalanceTotals, &[state.deployment()?.provider as u8], usize::MAX)?;
    let rows = rows.iter().filter_map(|key| Some((keys::currency_at_end(key)?, key)));
    rows.map(|(currency, key)| Ok((currency, state.row_required(Table::BalanceTotals, key)?))).collect()
}

/// Returns the sum of the operator's fees, or `None` until the ledger has added up those from before version 9.
pub fn fee_total<S: Read>(state: &State<S>, currency: Currency) -> Result<Option<i64>, StoreError> {
    if !Feature::GuardedBalances.enabled(state.meta.version) || state.payout_control()?.tagged.migrated_upto.is_some() {
        return Ok(None);
    }
    let key = keys::at_provider(state.deployment()?.provider, currency.code());
    Ok(Some(state.row(Table::FeeTotals, &key)?.unwrap_or(0)))
}

/// Returns whether requested transfers may be sent now. Since version 9, they wait while balances follow a change.
pub fn may_transfer<S: Read>(state: &State<S>) -> Result<bool, StoreError> {
    let control = state.payout_control()?;
    let waits = Feature::GuardedBalances.enabled(state.meta.version)
        && (control.tagged.migrated_upto.is_some() || state.balances_lag()?);
    Ok(control.may_transfer() && !waits)
}

/// Returns whether a balance's request must not be sent any more: less is due by now, or its account was replaced.
pub fn is_request_stale<S: Read>(state: &State<S>, row: &SellerBalance) -> Result<bool, StoreError> {
    let is_guarded = Feature::GuardedBalances.enabled(state.meta.version);
    let Some(request) = row.balance.request.as_ref().filter(|_| is_guarded) else { return Ok(false) };
    let account = state.payout_account(row.key.provider, row.key.seller)?.connected;
    Ok(row.balance.due_minor < request.amount_minor as i64 || account.is_none_or(|it| it.id != request.account))
}

/// Returns whether the shop has used payouts or deliveries.
pub fn has_payouts<S: Read>(state: &State<S>) -> bool {
    state.fronts.has_payouts
}

pub fn earnings<S: Read>(state: &State<S>, order: OrderId) -> Result<Option<Earnings>, StoreError> {
    state.row(Table::Earnings, order.as_bytes())
}

/// Returns a page of the transfers to sellers whom a restore has lost.
pub fn unknown_transfers<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<ProviderTransfer>, StoreError> {
    let list = List {
        table: Table::UnknownTransfers,
        prefix: &[state.deployment()?.provider as u8],
        order: Direction::Ascending,
    };
    page(state, &list, after, limit, |key| state.row(list.table, key))
}

/// Returns the first accounts that have a task for the payments service.
pub fn payout_account_tasks<S: Read>(
    state: &State<S>,
    limit: usize,
) -> Result<Vec<(UserId, PayoutAccount)>, StoreError> {
    let provider = state.deployment()?.provider;
    let sellers = state.ids_under(Table::PayoutAccountTasks, &[provider as u8], limit)?.into_iter().map(UserId);
    sellers.map(|seller| Ok((seller, state.payout_account(provider, seller)?))).collect()
}

/// Returns whether the payments service has work on accounts or transfers.
pub fn has_payout_work<S: Read>(state: &State<S>) -> Result<bool, StoreError> {
    Ok(state.fronts.has_payouts
        && (state.payout_control()?.compare_since_ms().is_some()
            || !payout_account_tasks(state, 1)?.is_empty()
            || !balances(state, BalanceFilter::Requested, None, 1)?.rows.is_empty()))
}
