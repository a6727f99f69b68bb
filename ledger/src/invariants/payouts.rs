//! Checks that each balance equals its statement, and that both follow from the sales.

use std::collections::BTreeMap;

use super::Scan;
use crate::entities::{
    Balance, BalanceKey, BalanceTotals, Earnings, Maturity, Order, PayoutAccount, Provider, StatementRow,
    StatementSource,
};
use crate::entry::payouts::{IndexRows, accounts, balances, deliveries, earnings};
use crate::id::{OrderId, UserId};
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

/// What a scan has found for each balance: the sum of its statement, and the amounts that it should have.
pub(super) type BalanceSums = BTreeMap<BalanceKey, (i64, Balance)>;

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_payouts(&mut self) -> Result<(), StoreError> {
        self.each(Table::Earnings, Scan::check_earnings)?;
        self.each(Table::Statements, Scan::check_statement_row)?;
        self.each(Table::PayoutAccounts, Scan::check_payout_account)?;
        let mut totals = BTreeMap::<_, BalanceTotals>::new();
        for (key, (sum_minor, derived)) in std::mem::take(&mut self.balances) {
            let balance = self.state.balance(key)?;
            self.holds(balance.pending_minor + balance.due_minor == sum_minor, || {
                format!("{key:?} is {balance:?}, and its statement {sum_minor}")
            });
            let (request, failure) = (balance.request.clone(), balance.failure.clone());
            self.index(Table::Balances, &key.bytes(), &Balance { request, failure, ..derived })?;
            self.index_all(balances::index_rows(key, &balance))?;
            totals.entry(key.of_totals()).or_default().count(&balance, 1);
        }
        totals.iter().try_for_each(|(key, totals)| self.index(Table::BalanceTotals, key, totals))
    }

    pub(super) fn check_deliveries(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        self.index_all(deliveries::index_rows(id, order))
    }

    fn index_all(&mut self, rows: IndexRows) -> Result<(), StoreError> {
        rows.iter().try_for_each(|(table, key)| self.index(*table, key, &()))
    }

    fn payee(&self, table: Table, key: &[u8]) -> Result<(Provider, UserId), StoreError> {
        let provider = keys::provider_at_start(key).ok_or_else(|| corrupt(table, key, "no provider"))?;
        Ok((provider, UserId(self.id(table, key, 1)?)))
    }

    fn check_earnings(&mut self, key: &[u8], row: &Earnings) -> Result<(), StoreError> {
        let (id, order) = (OrderId(self.id(Table::Earnings, key, 0)?), self.state.row_required(Table::Orders, key)?);
        let Some((provider, _)) = row.captured else { return Ok(()) };
        let book = self.state.refund_book(id, &order)?;
        for sale in &row.sales {
            let lines = || sale.lines.iter().filter_map(|at| book.lines.get(*at));
            let kept_minor: i64 = lines().map(|line| line.price_minor as i64 - book.done(line.ticket) as i64).sum();
            let unclaimed_minor: i64 = lines().map(|line| book.left(line) as i64).sum();
            let follows =
                sale.left_minor == kept_minor && (kept_minor == unclaimed_minor || sale.maturity == Maturity::Held);
            self.holds(follows, || {
                format!("order {id} keeps {kept_minor}, {unclaimed_minor} unclaimed, and has {sale:?}")
            });
            let key = BalanceKey { provider, seller: sale.seller, currency: row.currency };
            self.balances.entry(key).or_default().1.count(sale, row.currency, 1);
        }
        self.index_all(earnings::index_rows(id, row))
    }

    fn check_statement_row(&mut self, key: &[u8], row: &StatementRow) -> Result<(), StoreError> {
        let (provider, seller) = self.payee(Table::Statements, key)?;
        let key = BalanceKey { provider, seller, currency: row.currency };
        let (sum_minor, derived) = self.balances.entry(key).or_default();
        *sum_minor += row.amount_minor;
        if !matches!(row.source, StatementSource::Order(_)) {
            derived.due_minor += row.amount_minor;
        }
        let StatementSource::Payout(_, reference) = &row.source else { return Ok(()) };
        derived.paid_out_minor -= row.amount_minor;
        self.index(Table::PayoutReferences, &balances::reference_key(key, reference), &())
    }

    fn check_payout_account(&mut self, key: &[u8], account: &PayoutAccount) -> Result<(), StoreError> {
        let (provider, seller) = self.payee(Table::PayoutAccounts, key)?;
        self.index_all(accounts::index_rows(provider, seller, account))
    }
}
