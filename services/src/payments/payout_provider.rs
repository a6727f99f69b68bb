//! A provider as payouts need it: it has an account for each seller, and transfers the shop's money to them.

use std::time::Duration;

use futures_util::future::BoxFuture;
use holdfast_events::wire::payments::payouts::OpenRequest;
use holdfast_ledger::command::ReportedTransfer;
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
    /// With the request that its metadata names, which may be another ledger's.
    pub transfer: ReportedTransfer,
    /// The ledger that its metadata names. `None` if it was made in another way.
    pub ledger: Option<String>,
}

impl ListedTransfer {
    /// Returns the transfer that a provider without a clock makes of a request.
    pub fn of_request(id: String, ledger: &str, new: &NewTransfer) -> ListedTransfer {
        let transfer = ReportedTransfer {
            id,
            account: new.account.clone(),
            currency: new.currency,
            amount_minor: new.amount_minor,
            created_s: 0,
            reversed_minor: 0,
            reversals: Vec::new(),
            request: Some((new.seller, new.payout)),
        };
        ListedTransfer { transfer, ledger: Some(ledger.into()) }
    }

    /// Returns the request that its metadata names.
    pub fn request(&self) -> Option<NewTransfer> {
        let ReportedTransfer { currency, amount_minor, request, .. } = self.transfer;
        let account = self.transfer.account.clone();
        request.map(|(seller, payout)| NewTransfer { payout, seller, currency, amount_minor, account })
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TransferFilter<'a> {
    /// The one with this id of the provider.
    Id(&'a str),
    /// All to one account.
    Account(&'a str),
    /// In seconds since the Unix epoch.
    Since(u64),
}

/// Some transfers, newest first.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TransferPage {
    pub transfers: Vec<ListedTransfer>,
    /// The id after which the next page begins, unless this is the last.
    pub next: Option<String>,
}

impl TransferPage {
    /// Returns a page of a provider in memory, whose ids ascend. It ignores the time of a filter.
    pub fn of<'a>(
        newest_first: impl Iterator<Item = &'a ListedTransfer>,
        filter: TransferFilter<'_>,
        after: Option<&str>,
        size: usize,
    ) -> TransferPage {
        let is_wanted = |it: &&ListedTransfer| match filter {
            _ if after.is_some_and(|after| it.transfer.id.as_str() >= after) => false,
            TransferFilter::Id(id) => it.transfer.id == id,
            TransferFilter::Account(account) => it.transfer.account == account,
            TransferFilter::Since(_) => true,
        };
        let transfers: Vec<_> = newest_first.filter(is_wanted).take(size).cloned().collect();
        let next = transfers.last().filter(|_| transfers.len() == size).map(|last| last.transfer.id.clone());
        TransferPage { transfers, next }
    }
}

pub trait PayoutProvider: Send + Sync {
    /// Returns the id of the new account.
    fn create_account<'a>(
        &'a self,
        key: &'a str,
        email: &'a str,
        country: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>>;

    /// Returns whether an account can receive transfers, or `None` if it was deleted or closed.
    fn is_ready<'a>(&'a self, account: &'a str) -> BoxFuture<'a, Result<Option<bool>, ProviderError>>;

    /// Returns whether the shop can have a balance in a currency, from which transfers are made.
    fn settles_in(&self, _currency: Currency) -> BoxFuture<'_, Result<bool, ProviderError>> {
        Box::pin(async { Ok(true) })
    }

    /// Returns the address of the page on which the seller enters their details.
    fn onboarding_link<'a>(
        &'a self,
        account: &'a str,
        return_url: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>>;

    /// Returns how long after its request a transfer may still be made.
    fn delay_max(&self) -> Duration {
        Duration::ZERO
    }

    /// Returns the transfer's id. Only [`ProviderError::Refused`] means that the key will never have one.
    fn transfer<'a>(
        &'a self,
        key: &'a str,
        ledger: &'a str,
        new: &'a NewTransfer,
    ) -> BoxFuture<'a, Result<String, ProviderError>>;

    /// Returns the page of transfers that follows the one with the id `after`.
    fn transfers<'a>(
        &'a self,
        filter: TransferFilter<'a>,
        after: Option<&'a str>,
    ) -> BoxFuture<'a, Result<TransferPage, ProviderError>>;
}
