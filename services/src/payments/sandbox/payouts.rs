//! The sandbox's payouts. An account in any country is ready at once. Ids follow from the requests, so a sandbox that has just
//! started repeats them.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};

use futures_util::future::BoxFuture;
use xxhash_rust::xxh3::xxh3_64;

use super::{CHARGES_MAX, PAGE, ready};
use crate::payments::payout_provider::{ListedTransfer, NewTransfer, PayoutProvider, TransferFilter, TransferPage};
use crate::payments::provider::ProviderError;

/// The newest transfers, by their ids.
#[derive(Default)]
pub struct SandboxPayouts(Mutex<BTreeMap<String, ListedTransfer>>);

impl SandboxPayouts {
    /// Takes a part of a transfer back, as an operator can in a provider's dashboard.
    pub fn reverse(&self, id: &str, amount_minor: u64) {
        if let Some(ListedTransfer { transfer, .. }) = self.made().get_mut(id) {
            transfer.reversed_minor = transfer.amount_minor.min(transfer.reversed_minor.saturating_add(amount_minor));
        }
    }

    fn made(&self) -> MutexGuard<'_, BTreeMap<String, ListedTransfer>> {
        self.0.lock().expect("no panic while the transfers are locked")
    }
}

impl PayoutProvider for SandboxPayouts {
    fn create_account<'a>(
        &'a self,
        key: &'a str,
        _email: &'a str,
        country: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        // Stripe takes a code of ISO 3166-1: https://docs.stripe.com/error-codes#country-code-invalid
        if rust_iso3166::from_alpha2(&country.to_ascii_uppercase()).is_none() {
            return ready(Err(ProviderError::Fault("country_code_invalid".into())));
        }
        ready(Ok(format!("acct_sandbox_{:016x}", xxh3_64(key.as_bytes()))))
    }

    fn is_ready<'a>(&'a self, _account: &'a str) -> BoxFuture<'a, Result<Option<bool>, ProviderError>> {
        ready(Ok(Some(true)))
    }

    fn onboarding_link<'a>(
        &'a self,
        _account: &'a str,
        return_url: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        ready(Ok(return_url.into()))
    }

    fn transfer<'a>(
        &'a self,
        _key: &'a str,
        ledger: &'a str,
        new: &'a NewTransfer,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        let (id, mut made) = (format!("tr_sandbox_{}", new.payout), self.made());
        if made.len() >= CHARGES_MAX {
            made.pop_first();
        }
        made.insert(id.clone(), ListedTransfer::of_request(id.clone(), ledger, new));
        ready(Ok(id))
    }

    fn transfers<'a>(
        &'a self,
        filter: TransferFilter<'a>,
        after: Option<&'a str>,
    ) -> BoxFuture<'a, Result<TransferPage, ProviderError>> {
        ready(Ok(TransferPage::of(self.made().values().rev(), filter, after, PAGE)))
    }
}
