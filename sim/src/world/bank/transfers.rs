//! The provider's payouts. Their keys expire before the service retries, and many responses are lost.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::BoxFuture;
use holdfast_services::payments::payout_provider::{
    ListedTransfer, NewTransfer, PayoutProvider, TransferFilter, TransferPage,
};
use holdfast_services::payments::provider::ProviderError;
use rand::RngExt;

use super::{Accounts, Act, SLOW_STEP_MS_MAX, STEP_MS_MAX, SimProvider, elapsed, now_ns};

const KEY_TTL: Duration = Duration::from_millis(1_500);
const LOST_PERCENT: u32 = 30;
const REJECTED_PERCENT: u32 = 10;

impl PayoutProvider for SimProvider {
    fn create_account<'a>(
        &'a self,
        key: &'a str,
        _email: &'a str,
        _country: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        self.count("create_account");
        Box::pin(async move { self.take_time_up_to(STEP_MS_MAX).await.map(|()| key.replace(':', "_")) })
    }

    fn is_ready<'a>(&'a self, _account: &'a str) -> BoxFuture<'a, Result<Option<bool>, ProviderError>> {
        self.count("is_ready");
        Box::pin(async move { self.take_time_up_to(STEP_MS_MAX).await.map(|()| Some(true)) })
    }

    fn onboarding_link<'a>(
        &'a self,
        _account: &'a str,
        return_url: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        self.count("onboarding_link");
        Box::pin(async move { self.take_time_up_to(STEP_MS_MAX).await.map(|()| return_url.into()) })
    }

    fn delay_max(&self) -> Duration {
        Duration::from_millis(SLOW_STEP_MS_MAX)
    }

    fn transfer<'a>(
        &'a self,
        key: &'a str,
        ledger: &'a str,
        new: &'a NewTransfer,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        self.count("transfer");
        self.log.begin(Act::Transfer, key);
        let (key, ledger, new) = (key.to_string(), ledger.to_string(), new.clone());
        let (asked, trace) = (elapsed(), self.trace.clone());
        let effect = move |accounts: &mut Accounts| {
            if accounts.answered.get(&key).is_none_or(|(_, expires)| asked >= *expires) {
                let stored = if !accounts.is_healed && accounts.rng.random_ratio(REJECTED_PERCENT, 100) {
                    // A slow instance may still hold the request, but never for the day that a real key lasts.
                    (Err("balance_insufficient".into()), Duration::MAX)
                } else {
                    let id = format!("tr_{:08}", accounts.transfers.len());
                    accounts.transfers.push(ListedTransfer::of_request(id.clone(), &ledger, &new));
                    accounts.transferred_ns.push(now_ns());
                    (Ok(id), elapsed() + KEY_TTL)
                };
                accounts.answered.insert(key.clone(), stored);
            }
            let response = accounts.answered[&key].0.clone();
            trace.note(format_args!("bank transfers {new:?}: {response:?}"));
            if !accounts.is_healed && accounts.rng.random_ratio(LOST_PERCENT, 100) {
                return Err(ProviderError::Unreachable("the response was lost".into()));
            }
            response.map_err(ProviderError::Refused)
        };
        Box::pin(async move { self.send((Duration::ZERO, SLOW_STEP_MS_MAX), effect).await? })
    }

    fn transfers<'a>(
        &'a self,
        filter: TransferFilter<'a>,
        after: Option<&'a str>,
    ) -> BoxFuture<'a, Result<TransferPage, ProviderError>> {
        self.count("transfers");
        Box::pin(async move {
            self.take_time_up_to(STEP_MS_MAX).await?;
            Ok(TransferPage::of(self.accounts().transfers.iter().rev(), filter, after, self.setup.page_rows))
        })
    }
}

impl SimProvider {
    /// Returns all transfers, oldest first.
    pub fn transferred(&self) -> Vec<NewTransfer> {
        self.accounts().transfers.iter().filter_map(ListedTransfer::request).collect()
    }

    /// Returns the ids of all transfers, each with whether it was made after the last restore, for a request from before.
    pub fn late_transfers(&self, lineage: u16, restored_ns: u64) -> BTreeMap<String, bool> {
        let accounts = self.accounts();
        let is_earlier = |it: &ListedTransfer| it.request().is_some_and(|it| it.payout.0.lineage() != lineage);
        let transfers = accounts.transfers.iter().zip(&accounts.transferred_ns);
        transfers.map(|(it, at_ns)| (it.transfer.id.clone(), *at_ns >= restored_ns && is_earlier(it))).collect()
    }
}
