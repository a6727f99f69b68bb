//! Gives the payouts of version 8 what version 9 keeps up by itself: the sum of the operator's fees, and the seller of
//! each account. It changes no balance and no statement.
//!
//! Story: "older payouts keep their sums".

use crate::entities::{BalanceKey, PayoutAccount, StatementKind, StatementRow};
use crate::entry::Entry;
use crate::id::UserId;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order as Direction, Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

fn cursor(table: Table, key: &[u8]) -> Vec<u8> {
    [&[table as u8], key].concat()
}

impl<S: Read> State<S> {
    /// Returns whether the sum of the fees contains the row of a statement at `key`.
    pub(crate) fn counts_fee(&self, key: &[u8]) -> Result<bool, StoreError> {
        Ok(Feature::GuardedBalances.enabled(self.meta.version)
            && self.payout_control()?.tagged.migrated_upto.is_none_or(|upto| cursor(Table::Statements, key) <= upto))
    }
}

impl<S: Write> Entry<'_, S> {
    pub fn begin_payout_migration(&mut self) -> Result<(), StoreError> {
        if !self.state.fronts.has_payouts {
            return Ok(());
        }
        let raised_s = self.now_ms() / 1_000;
        self.change_payout_control(|control| {
            control.tagged.raised_s = Some(raised_s);
            control.tagged.migrated_upto = Some(cursor(Table::Statements, &[]));
        })
    }

    /// Reads at most `max` rows after `upto`: first those of the statements, and then the accounts.
    pub(super) fn migrate_payouts(&mut self, upto: &[u8], max: usize) -> Result<(), StoreError> {
        let is_statement = upto.first() == Some(&(Table::Statements as u8));
        let table = if is_statement { Table::Statements } else { Table::PayoutAccounts };
        let from = [upto.get(1..).unwrap_or_default(), &[0]].concat();
        let rows = self.state.store.range(table, &from, None, Direction::Ascending, max)?;
        for (key, row) in &rows {
            let payee = keys::provider_at_start(key).zip(keys::id_at(key, 1).map(UserId));
            let (provider, seller) = payee.ok_or_else(|| corrupt(table, key, "short key"))?;
            if is_statement {
                let StatementRow { kind, amount_minor, currency, .. } = decode(table, key, row)?;
                if kind == StatementKind::Fee {
                    self.count_fee(BalanceKey { provider, seller, currency }, amount_minor)?;
                }
            } else if let PayoutAccount { connected: Some(account), .. } = decode(table, key, row)? {
                self.note_account_owner(provider, &account.id, seller)?;
            }
        }
        let next = match rows.last().filter(|_| rows.len() == max) {
            Some((last, _)) => Some(cursor(table, last)),
            None => is_statement.then(|| cursor(Table::PayoutAccounts, &[])),
        };
        self.change_payout_control(|control| control.tagged.migrated_upto = next)
    }
}
