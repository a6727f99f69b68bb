//! Writes sellers' accounts at the provider, and the queue of their tasks.

use super::IndexRows;
use crate::entities::{AccountTask, PayoutAccount, Provider};
use crate::entry::Entry;
use crate::id::{RequestId, UserId};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

/// Sellers who wait come before the daily reads.
pub(crate) fn index_rows(provider: Provider, seller: UserId, account: &PayoutAccount) -> IndexRows {
    let key =
        |task: &AccountTask| [&[provider as u8, task.is_daily.into()][..], &keys::pair(task.id.0, seller.0)].concat();
    account.task.iter().map(|task| (Table::PayoutAccountTasks, key(task))).collect()
}

impl<S: Read> State<S> {
    pub fn payout_account(&self, provider: Provider, seller: UserId) -> Result<PayoutAccount, StoreError> {
        Ok(self.row(Table::PayoutAccounts, &keys::payee(provider, seller))?.unwrap_or_default())
    }
}

impl<S: Write> Entry<'_, S> {
    pub fn put_payout_account(
        &mut self,
        provider: Provider,
        seller: UserId,
        account: &PayoutAccount,
    ) -> Result<(), StoreError> {
        let was = self.state.payout_account(provider, seller)?;
        if was == *account {
            return Ok(());
        }
        self.reindex_payouts(&index_rows(provider, seller, &was), &index_rows(provider, seller, account))?;
        self.state.put(Table::PayoutAccounts, &keys::payee(provider, seller), account)
    }

    /// Has the payments service read a seller's account. Returns false if there is none, or if the seller waits already.
    pub fn request_account_read(&mut self, seller: UserId, is_daily: bool) -> Result<bool, StoreError> {
        let provider = self.state.deployment()?.provider;
        let account = self.state.payout_account(provider, seller)?;
        if account.connected.is_none() || account.task.as_ref().is_some_and(|task| !task.is_daily) {
            return Ok(false);
        }
        let task = Some(AccountTask { id: RequestId(self.mint()), country: None, is_daily });
        self.put_payout_account(provider, seller, &PayoutAccount { task, ..account }).map(|()| true)
    }

    pub fn erase_payout_accounts(&mut self, seller: UserId) -> Result<(), StoreError> {
        Provider::ALL
            .into_iter()
            .try_for_each(|provider| self.put_payout_account(provider, seller, &PayoutAccount::default()))
    }
}
