//! Checks that each balance equals its statement, and that both follow from the sales.

use std::collections::BTreeMap;

use super::Scan;
use crate::entities::{
    Balance, BalanceFields, BalanceKey, BalanceTotals, Earnings, Maturity, Order, PayoutAccount, Provider,
    StatementKind, StatementRow, StatementSource,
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
            let BalanceFields { reserved_minor, uncovered_minor, .. } = derived.tagged;
            let tagged = BalanceFields { reserved_minor, uncovered_minor, ..balance.tagged.clone() };
            self.index(Table::Balances, &key.bytes(), &Balance { request, failure, tagged, ..derived })?;
            self.index_all(balances::index_rows(key, &balance))?;
            totals.entry(key.of_totals()).or_default().count(&balance, 1);
        }
        std::mem::take(&mut self.fees).iter().try_for_each(|(key, sum)| self.index(Table::FeeTotals, key, sum))?;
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
        // The sales of an order that has not changed since version 8 do not count its refunds.
        if row.tagged.claims.is_some() || book.refunds.iter().any(|(_, claim)| claim.is_uncovered()) {
            let claims = self.state.claims_of_sales((id, &order), row)?;
            self.holds(row.tagged.claims == claims, || format!("order {id} has the refunds {claims:?}, and {row:?}"));
        }
        for (at, sale) in row.sales.iter().enumerate() {
            let lines = || sale.lines.iter().filter_map(|at| book.lines.get(*at));
            let kept_minor: i64 = lines().map(|line| line.price_minor as i64 - book.done(line.ticket) as i64).sum();
            let unclaimed_minor: i64 = lines().map(|line| book.left(line) as i64).sum();
            let follows =
                sale.left_minor == kept_minor && (kept_minor == unclaimed_minor || sale.maturity == Maturity::Held);
            self.holds(follows, || {
                format!("order {id} keeps {kept_minor}, {unclaimed_minor} unclaimed, and has {sale:?}")
            });
            let key = BalanceKey { provider, seller: sale.seller, currency: row.currency };
            self.balances.entry(key).or_default().1.count((sale, &row.claims(at)), row.currency, 1);
        }
        self.index_all(earnings::index_rows(id, row))
    }

    fn check_statement_row(&mut self, row_key: &[u8], row: &StatementRow) -> Result<(), StoreError> {
        let (provider, seller) = self.payee(Table::Statements, row_key)?;
        let key = BalanceKey { provider, seller, currency: row.currency };
        if row.kind == StatementKind::Fee && self.state.counts_fee(row_key)? {
            *self.fees.entry(key.of_totals()).or_default() -= row.amount_minor;
        }
        let (sum_minor, derived) = self.balances.entry(key).or_default();
        *sum_minor += row.amount_minor;
        if !matches!(row.source, StatementSource::Order(_) | StatementSource::SeasonDate(..)) {
            derived.due_minor += row.amount_minor;
        }
        let (StatementSource::Payout(_, reference) | StatementSource::Movement { reference, .. }) = &row.source else {
            return Ok(());
        };
        derived.paid_out_minor -= row.amount_minor;
        if row.kind == StatementKind::PayoutReversal {
            return Ok(());
        }
        self.index(Table::PayoutReferences, &balances::reference_key(key, reference), &())
    }

    fn check_payout_account(&mut self, key: &[u8], account: &PayoutAccount) -> Result<(), StoreError> {
        let (provider, seller) = self.payee(Table::PayoutAccounts, key)?;
        self.index_all(accounts::index_rows(provider, seller, account))
    }
}
