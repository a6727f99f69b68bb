//! The ledger's work on payouts, and the way back for its results.

use holdfast_events::wire::payments::deployment::Deployment;
use holdfast_events::wire::payments::payouts::{PayoutRecord, Work};
use holdfast_ledger::command::PayoutReport;
use holdfast_ledger::id::UserId;
use serde_json::Value;

use crate::client::{RequestError, Signed};
use crate::payments::payout_provider::PayoutProvider;
use crate::payments::provider::{PaymentProvider, ProviderError, ProviderKind, cut};

const PATH: &str = "/api/services/payouts";

/// What one round of work needs.
pub struct Round<'a> {
    pub api: &'a Signed,
    pub provider: &'a dyn PayoutProvider,
    pub kind: ProviderKind,
    /// The names under which this ledger's transfers are made. New ones get the first, as charges do.
    pub ledger_names: Vec<String>,
}

impl<'a> Round<'a> {
    /// Returns `None` for a provider that makes no transfers.
    pub fn new(api: &'a Signed, provider: &'a dyn PaymentProvider, deployment: &Deployment) -> Option<Round<'a>> {
        Some(Round {
            api,
            provider: provider.payouts()?,
            kind: provider.kind(),
            ledger_names: deployment.shop_names.clone(),
        })
    }

    /// Reads the work with the requests for one seller.
    pub async fn read_of(&self, seller: UserId) -> Result<Work, RequestError> {
        self.api.get(&format!("{PATH}?seller={seller}")).await
    }

    pub fn ledger_name(&self) -> &str {
        self.ledger_names.first().map_or(self.api.key_id(), String::as_str)
    }

    pub async fn read(&self, after: Option<&str>) -> Result<Work, RequestError> {
        self.api.get(&after.map_or(PATH.into(), |after| format!("{PATH}?after={after}"))).await
    }

    pub async fn report(&self, work: &Work, report: PayoutReport) -> Result<(), RequestError> {
        let record = PayoutRecord { provider: work.provider, report: Box::new(report) };
        self.api.post::<Value>(PATH, &record).await.map(drop)
    }
}

/// Returns the provider's code, or else a description, short enough for the ledger.
pub(super) fn reason(error: &ProviderError) -> String {
    match error {
        ProviderError::Declined(code) | ProviderError::Refused(code) | ProviderError::Fault(code) => cut(code).into(),
        ProviderError::Unreachable(_) => cut(&error.to_string()).into(),
    }
}
