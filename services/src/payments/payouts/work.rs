//! The ledger's work on payouts, and the way back for its results.

use holdfast_ledger::command::PayoutReport;
use holdfast_ledger::entities::ConnectedAccount;
use holdfast_ledger::id::{RequestId, UserId};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::client::{RequestError, Signed};
use crate::payments::payout_provider::{NewTransfer, PayoutProvider};
use crate::payments::provider::{ProviderError, ProviderKind, cut};

const PATH: &str = "/api/services/payouts";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Work {
    pub provider: ProviderKind,
    pub lineage: u16,
    pub paused: bool,
    pub may_transfer: bool,
    pub compare_since: Option<u64>,
    pub return_url: String,
    pub accounts: Vec<AccountTask>,
    pub transfers: Vec<OpenRequest>,
    pub next: Option<String>,
}

#[derive(Deserialize)]
pub(super) struct AccountTask {
    pub seller: UserId,
    pub task: RequestId,
    pub email: String,
    /// Present if the seller wants a link.
    pub country: Option<String>,
    pub account: Option<ConnectedAccount>,
}

#[derive(Deserialize)]
pub(super) struct OpenRequest {
    #[serde(flatten)]
    pub transfer: NewTransfer,
    pub failure: Option<String>,
}

/// What one round of work needs.
pub(super) struct Round<'a> {
    pub api: &'a Signed,
    pub provider: &'a dyn PayoutProvider,
    pub kind: ProviderKind,
    /// The names under which this ledger's transfers are made. New ones get the first, as charges do.
    pub ledger_names: Vec<String>,
}

impl Round<'_> {
    pub fn ledger_name(&self) -> &str {
        self.ledger_names.first().map_or(self.api.key_id(), String::as_str)
    }

    pub async fn read(&self, after: Option<&str>) -> Result<Work, RequestError> {
        self.api.get(&after.map_or(PATH.into(), |after| format!("{PATH}?after={after}"))).await
    }

    pub async fn report(&self, work: &Work, report: PayoutReport) -> Result<(), RequestError> {
        self.api.post::<Value>(PATH, &json!({ "provider": work.provider, "report": report })).await.map(drop)
    }
}

/// Returns the provider's code, or else a description, short enough for the ledger.
pub(super) fn reason(error: &ProviderError) -> String {
    match error {
        ProviderError::Declined(code) | ProviderError::Refused(code) | ProviderError::Fault(code) => cut(code).into(),
        ProviderError::Unreachable(_) => cut(&error.to_string()).into(),
    }
}
