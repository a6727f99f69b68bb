//! The one comparison of the provider's transfers with the ledger. It serves each attempt of a transfer, webhooks,
//! restores and `reconcile`, which differ only in the transfers that they list.
//!
//! The ledger works out what its books lack.

use holdfast_events::wire::payments::payouts::{TransferComparison, TransferDifference};
use holdfast_ledger::command::ReportedTransfer;
use holdfast_ledger::limits::REPORTED_TRANSFERS_MAX;

use super::work::Round;
use crate::client::RequestError;
use crate::payments::payout_provider::{ListedTransfer, NewTransfer, TransferFilter};
use crate::payments::provider::ProviderError;
use crate::payments::step_error::StepError;

const PATH: &str = "/api/services/transfer-comparisons";
/// The most differences that a comparison returns. It books all of them.
const DIFFERENCES_MAX: usize = 100_000;

/// What a comparison is for.
#[derive(Debug, Clone, Copy)]
pub enum Purpose<'a> {
    /// It books what is missing, before this request is sent. It lists all transfers to the request's account.
    Attempt(&'a NewTransfer),
    /// It books what is missing of these transfers.
    Record(TransferFilter<'a>),
    /// It only returns the differences of all transfers.
    Check,
}

#[derive(Debug, Default)]
pub struct Compared {
    pub transfers: usize,
    pub differences: Vec<TransferDifference>,
    /// Whether the request of an attempt has its transfer.
    pub has_request: bool,
}

#[derive(Debug, thiserror::Error)]
pub enum CompareError {
    #[error(transparent)]
    Ledger(#[from] RequestError),
    #[error(transparent)]
    Provider(#[from] ProviderError),
}

impl From<CompareError> for StepError {
    fn from(error: CompareError) -> StepError {
        match error {
            CompareError::Ledger(error) => error.into(),
            CompareError::Provider(error) => error.into(),
        }
    }
}

/// Compares page by page, so that neither a read nor a log entry grows with the list.
pub async fn compare(round: &Round<'_>, purpose: Purpose<'_>) -> Result<Compared, CompareError> {
    let (filter, attempted) = match purpose {
        Purpose::Attempt(new) => (TransferFilter::Account(&new.account), Some(new)),
        Purpose::Record(filter) => (filter, None),
        Purpose::Check => (TransferFilter::Since(0), None),
    };
    let (mut compared, mut after) = (Compared::default(), None::<String>);
    loop {
        let page = round.provider.transfers(filter, after.as_deref()).await?;
        let mut reported = Vec::new();
        for listed in page.transfers {
            let is_attempted = attempted.is_some() && listed.request().as_ref() == attempted;
            let is_ours = is_attempted || is_of_ledger(round, &listed);
            compared.transfers += 1;
            compared.has_request |= is_attempted;
            let request = listed.transfer.request.filter(|_| is_ours);
            reported.push(ReportedTransfer { request, ..listed.transfer });
        }
        for transfers in reported.chunks(REPORTED_TRANSFERS_MAX) {
            let record = !matches!(purpose, Purpose::Check);
            let body = TransferComparison { provider: round.kind, transfers: transfers.to_vec(), record };
            compared.differences.extend(round.api.post::<Vec<TransferDifference>>(PATH, &body).await?);
            compared.differences.truncate(DIFFERENCES_MAX);
        }
        after = page.next;
        if after.is_none() {
            return Ok(compared);
        }
    }
}

fn is_of_ledger(round: &Round<'_>, listed: &ListedTransfer) -> bool {
    listed.ledger.as_ref().is_some_and(|name| round.ledger_names.contains(name) || name == round.ledger_name())
}
