//! Compares the provider's transfers with the books. Since version 9 of the cluster.
//!
//! A transfer to a seller's account and each reversal are movements, whoever has made them. A retry, a webhook, a
//! restore and a reconciliation all ask [`State::unbooked`], and the ledger books exactly what that returns.

use crate::command::ReportedTransfer;
use crate::entities::{BalanceKey, Provider, StatementKind};
use crate::entry::Entry;
use crate::id::UserId;
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// What the books lack of one transfer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Unbooked {
    pub seller: UserId,
    /// Its whole amount, or 0.
    pub transfer_minor: u64,
    pub reversed_minor: u64,
}

impl<S: Read> State<S> {
    /// Returns `None` if the books have all of a transfer, or if it went to no seller of this ledger.
    pub fn unbooked(&self, provider: Provider, reported: &ReportedTransfer) -> Result<Option<Unbooked>, StoreError> {
        let seller = match reported.request {
            Some((seller, _)) => Some(seller),
            None => self.row(Table::PayoutAccountOwners, &keys::at_provider(provider, &reported.account))?,
        };
        let Some(seller) = seller else { return Ok(None) };
        let key = keys::at_provider(provider, &reported.id);
        if self.store.get(Table::Users, seller.as_bytes())?.is_none() {
            let is_new = self.store.get(Table::UnknownTransfers, &key)?.is_none();
            return Ok(is_new.then_some(Unbooked { seller, transfer_minor: reported.amount_minor, reversed_minor: 0 }));
        }
        // What was done in the dashboard before version 9 may be in the books as a payout by hand, or an adjustment.
        let raised_s = self.payout_control()?.tagged.raised_s.unwrap_or(0);
        let is_booked = (reported.request.is_none() && reported.created_s < raised_s)
            || self.has_payout(BalanceKey { provider, seller, currency: reported.currency }, &reported.id)?;
        let earlier = reported.reversals.iter().filter(|(created_s, _)| *created_s < raised_s);
        let booked_minor: u64 = self.row(Table::TransferReversals, &key)?.unwrap_or(0);
        let known_minor = earlier.fold(booked_minor, |sum, (_, minor)| sum.saturating_add(*minor));
        let transfer_minor = if is_booked { 0 } else { reported.amount_minor };
        let reversed_minor = reported.reversed_minor.saturating_sub(known_minor);
        Ok((transfer_minor > 0 || reversed_minor > 0).then_some(Unbooked { seller, transfer_minor, reversed_minor }))
    }
}

impl<S: Write> Entry<'_, S> {
    /// Remembers whose account it is, also after the seller has replaced it.
    pub fn note_account_owner(&mut self, provider: Provider, account: &str, seller: UserId) -> Result<(), StoreError> {
        if !self.has(Feature::GuardedBalances) {
            return Ok(());
        }
        self.state.put(Table::PayoutAccountOwners, &keys::at_provider(provider, account), &seller)
    }

    /// Records that a further amount of a transfer has come back. It is due to the seller again.
    pub fn record_reversal(&mut self, key: BalanceKey, transfer: &str, amount_minor: u64) -> Result<(), StoreError> {
        if amount_minor == 0 {
            return Ok(());
        }
        let reversal = keys::at_provider(key.provider, transfer);
        let booked_minor: u64 = self.state.row(Table::TransferReversals, &reversal)?.unwrap_or(0);
        self.state.put(Table::TransferReversals, &reversal, &(booked_minor + amount_minor))?;
        let (source, back_minor) = (self.movement(key, None, transfer)?, amount_minor as i64);
        self.add_statement_row(key, StatementKind::PayoutReversal, back_minor, source)?;
        self.change_balance(key, |balance| {
            balance.due_minor += back_minor;
            balance.paid_out_minor -= back_minor;
        })
    }
}
