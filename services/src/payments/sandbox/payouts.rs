//! The sandbox's payouts. Every account is ready at once. Ids follow from the requests, so a sandbox that has just
//! started repeats them.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};

use futures_util::future::BoxFuture;
use xxhash_rust::xxh3::xxh3_64;

use super::{CHARGES_MAX, PAGE, ready};
use crate::payments::payout_provider::{ListedTransfer, NewTransfer, PayoutProvider, TransferFilter};
use crate::payments::provider::ProviderError;

/// The newest transfers, by their ids.
#[derive(Default)]
pub struct SandboxPayouts(Mutex<BTreeMap<String, (String, NewTransfer)>>);

impl SandboxPayouts {
    fn made(&self) -> MutexGuard<'_, BTreeMap<String, (String, NewTransfer)>> {
        self.0.lock().expect("no panic while the transfers are locked")
    }
}

impl PayoutProvider for SandboxPayouts {
    fn create_account<'a>(
        &'a self,
        key: &'a str,
        _email: &'a str,
        _country: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        ready(Ok(format!("acct_sandbox_{:016x}", xxh3_64(key.as_bytes()))))
    }

    fn is_ready<'a>(&'a self, _account: &'a str) -> BoxFuture<'a, Result<bool, ProviderError>> {
        ready(Ok(true))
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
        made.insert(id.clone(), (ledger.into(), new.clone()));
        ready(Ok(id))
    }

    fn transfers<'a>(
        &'a self,
        filter: TransferFilter,
        after: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Vec<ListedTransfer>, ProviderError>> {
        let made = self.made();
        let older = made.iter().rev().filter(|(id, _)| after.is_none_or(|after| id.as_str() < after));
        let wanted = older.filter(|(_, (_, it))| !matches!(filter, TransferFilter::Payout(id) if id != it.payout));
        ready(Ok(wanted
            .take(PAGE)
            .map(|(id, it)| ListedTransfer { id: id.clone(), origin: Some(it.clone()) })
            .collect()))
    }
}
