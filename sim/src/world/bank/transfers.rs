//! The provider's payouts. Their keys expire before the service retries, and many responses are lost.

use std::time::Duration;

use futures_util::future::BoxFuture;
use holdfast_services::payments::payout_provider::{ListedTransfer, NewTransfer, PayoutProvider, TransferFilter};
use holdfast_services::payments::provider::ProviderError;
use rand::RngExt;

use super::{PAGE, STEP_MS_MAX, SimProvider, elapsed};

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
        Box::pin(async move { self.take_time_up_to(STEP_MS_MAX).await.map(|()| key.replace(':', "_")) })
    }

    fn is_ready<'a>(&'a self, _account: &'a str) -> BoxFuture<'a, Result<bool, ProviderError>> {
        Box::pin(async move { self.take_time_up_to(STEP_MS_MAX).await.map(|()| true) })
    }

    fn onboarding_link<'a>(
        &'a self,
        _account: &'a str,
        return_url: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        Box::pin(async move { self.take_time_up_to(STEP_MS_MAX).await.map(|()| return_url.into()) })
    }

    fn transfer<'a>(
        &'a self,
        key: &'a str,
        ledger: &'a str,
        new: &'a NewTransfer,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        Box::pin(async move {
            self.take_time_up_to(STEP_MS_MAX).await?;
            let accounts = &mut *self.accounts();
            if accounts.answered.get(key).is_none_or(|(_, expires)| elapsed() >= *expires) {
                let stored = if accounts.rng.random_ratio(REJECTED_PERCENT, 100) {
                    // A slow instance may still hold the request, but never for the day that a real key lasts.
                    (Err("balance_insufficient".into()), Duration::MAX)
                } else {
                    let id = format!("tr_{:08}", accounts.transfers.len());
                    accounts
                        .transfers
                        .push(ListedTransfer { id: id.clone(), origin: Some((ledger.into(), new.clone())) });
                    (Ok(id), elapsed() + KEY_TTL)
                };
                accounts.answered.insert(key.into(), stored);
            }
            let response = accounts.answered[key].0.clone();
            self.trace.note(format_args!("bank transfers {new:?}: {response:?}"));
            if accounts.rng.random_ratio(LOST_PERCENT, 100) {
                return Err(ProviderError::Unreachable("the response was lost".into()));
            }
            response.map_err(ProviderError::Refused)
        })
    }

    fn transfers<'a>(
        &'a self,
        filter: TransferFilter,
        after: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Vec<ListedTransfer>, ProviderError>> {
        Box::pin(async move {
            self.take_time_up_to(STEP_MS_MAX).await?;
            let is_wanted = |listed: &ListedTransfer| match filter {
                TransferFilter::Payout(id) => listed.origin.as_ref().is_some_and(|(_, request)| request.payout == id),
                TransferFilter::Since(_) => after.is_none_or(|after| listed.id.as_str() < after),
            };
            Ok(self.accounts().transfers.iter().rev().filter(|it| is_wanted(it)).take(PAGE).cloned().collect())
        })
    }
}

impl SimProvider {
    /// Returns all transfers, oldest first.
    pub fn transferred(&self) -> Vec<NewTransfer> {
        self.accounts().transfers.iter().filter_map(|it| Some(it.origin.clone()?.1)).collect()
    }
}
