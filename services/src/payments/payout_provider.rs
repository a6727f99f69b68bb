//! A provider as payouts need it: it has an account for each seller, and transfers the shop's money to them.

use futures_util::future::BoxFuture;
use holdfast_events::wire::payments::payouts::OpenRequest;
use holdfast_ledger::entities::ProviderTransfer;
use holdfast_ledger::id::{PayoutId, UserId};
use holdfast_ledger::money::Currency;

use crate::payments::provider::ProviderError;

/// A request of the ledger.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewTransfer {
    pub payout: PayoutId,
    pub seller: UserId,
    pub currency: Currency,
    pub amount_minor: u64,
    /// The provider's id of the seller's account.
    pub account: String,
}

impl From<&OpenRequest> for NewTransfer {
    fn from(request: &OpenRequest) -> NewTransfer {
        let OpenRequest { payout, seller, currency, amount_minor, .. } = *request;
        NewTransfer { payout, seller, currency, amount_minor, account: request.account.clone() }
    }
}

impl NewTransfer {
    /// Returns the transfer that the provider has made of it.
    pub fn made(&self, id: String) -> ProviderTransfer {
        let NewTransfer { payout, seller, currency, amount_minor, .. } = *self;
        ProviderTransfer { id, seller, payout, currency, amount_minor }
    }
}

/// A transfer of the platform.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListedTransfer {
    pub id: String,
    /// The ledger and the request that its metadata names. `None` if it was made in another way.
    pub origin: Option<(String, NewTransfer)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TransferFilter {
    /// Other ledgers at the same provider may have a payout with this id too.
    Payout(PayoutId),
    /// In seconds since the Unix epoch.
    Since(u64),
}

pub trait PayoutProvider: Send + Sync {
    /// Returns the id of the new account.
    fn create_account<'a>(
        &'a self,
        key: &'a str,
        email: &'a str,
        country: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>>;

    /// Returns whether an account can receive transfers.
    fn is_ready<'a>(&'a self, account: &'a str) -> BoxFuture<'a, Result<bool, ProviderError>>;

    /// Returns the address of the page on which the seller enters their details.
    fn onboarding_link<'a>(
        &'a self,
        account: &'a str,
        return_url: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>>;

    /// Returns the transfer's id. Only [`ProviderError::Refused`] means that the key will never have one.
    fn transfer<'a>(
        &'a self,
        key: &'a str,
        ledger: &'a str,
        new: &'a NewTransfer,
    ) -> BoxFuture<'a, Result<String, ProviderError>>;

    /// Returns a page of transfers, newest first. An empty one is the last.
    fn transfers<'a>(
        &'a self,
        filter: TransferFilter,
        after: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Vec<ListedTransfer>, ProviderError>>;
}
