//! The ledger's work on sellers' accounts and transfers, and the service's reports about it.

use holdfast_ledger::command::{PayoutReport, ReportedTransfer};
use holdfast_ledger::entities::ConnectedAccount;
use holdfast_ledger::id::{PayoutId, RequestId, UserId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::deployment::ProviderKind;
use crate::wire::shapes::{CurrencyCode, EntityId};

#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = PayoutWork)]
#[serde(rename_all = "camelCase")]
pub struct Work {
    pub provider: ProviderKind,
    pub lineage: u16,
    pub paused: bool,
    pub may_transfer: bool,
    /// After a restore: the time from which transfers may be missing, in seconds since the Unix epoch.
    pub compare_since: Option<u64>,
    /// The page to which sellers come back from the provider.
    pub return_url: String,
    pub accounts: Vec<AccountTask>,
    pub transfers: Vec<OpenRequest>,
    /// The cursor of the next transfers.
    pub next: Option<String>,
}

#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = PayoutAccountTask)]
#[serde(rename_all = "camelCase")]
pub struct AccountTask {
    #[schema(value_type = EntityId)]
    pub seller: UserId,
    #[schema(value_type = EntityId)]
    pub task: RequestId,
    pub email: String,
    /// Present if the seller wants a link.
    pub country: Option<String>,
    #[schema(value_type = Option<Object>)]
    pub account: Option<ConnectedAccount>,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = PayoutRequest)]
#[serde(rename_all = "camelCase")]
pub struct OpenRequest {
    #[schema(value_type = EntityId)]
    pub payout: PayoutId,
    #[schema(value_type = EntityId)]
    pub seller: UserId,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub amount_minor: u64,
    pub account: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
    /// Whether it must not be sent any more, because it is no longer due.
    #[serde(default)]
    #[schema(required = true)]
    pub is_stale: bool,
}

/// A part of the provider's list of transfers.
#[derive(Serialize, Deserialize, ToSchema)]
pub struct TransferComparison {
    pub provider: ProviderKind,
    /// At most 25.
    #[schema(value_type = Vec<Object>)]
    pub transfers: Vec<ReportedTransfer>,
    /// Whether the differences are booked.
    pub record: bool,
}

/// What the books lack of a transfer.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct TransferDifference {
    /// The provider's id.
    pub id: String,
    #[schema(value_type = EntityId)]
    pub seller: UserId,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    /// Its whole amount, or 0.
    pub transfer_minor: u64,
    pub reversed_minor: u64,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = PayoutReport)]
pub struct PayoutRecord {
    pub provider: ProviderKind,
    #[schema(value_type = Object)]
    pub report: Box<PayoutReport>,
}
