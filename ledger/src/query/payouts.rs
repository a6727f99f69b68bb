//! Queries about sellers' balances, payouts and deliveries. Money is that of the cluster's current provider.

use super::pages::{Cursor, List, Page, id_at_end, page};
use crate::entities::{
    Balance, BalanceKey, BalanceTotals, Earnings, Order, PayoutAccount, ProviderTransfer, StatementRow,
};
use crate::id::{OrderId, UserId};
use crate::money::Currency;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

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

/// Returns a page of a seller's statement, the newest row first.
pub fn statement<S: Read>(
    state: &State<S>,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<StatementRow>, StoreError> {
    let prefix = &keys::payee(state.deployment()?.provider, seller);
    let list = List { table: Table::Statements, prefix, order: Direction::Descending };
    page(state, &list, after, limit, |key| state.row(list.table, key))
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

/// Returns a page of the orders that wait for a seller's tickets, the oldest first.
pub fn awaited_deliveries<S: Read>(
    state: &State<S>,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let list = List { table: Table::DeliveriesBySeller, prefix: seller.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        Ok(Some((id, state.row_required(Table::Orders, id.as_bytes())?)))
    })
}
