//! What a shop needs before it sells to the public, and the accounts that sell in it.

use std::borrow::Cow;

use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::UserId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::organisers::SellersName;

/// The facts of the go-live checklist. The links and the backups are those of the node that responds.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = GoLive)]
#[serde(rename_all = "camelCase")]
pub struct GoLiveView {
    pub sellers: SellersName,
    /// Whether no account is approved. Only a shop with up to 100 organisers is searched.
    #[serde(default)]
    pub nobody_approved: bool,
    /// `sandbox`, `stripe_test` or `stripe_live`.
    pub provider: Cow<'static, str>,
    /// The last test of the mail server. Absent if there was none.
    pub test_email: Option<TestEmailView>,
    /// The settings for links in the footer that the node lacks: `help-address`, `terms-url` and `privacy-url`.
    pub missing_links: Vec<String>,
    /// How many of the first 100 organisers have shows and no profile, so that their buyers get no receipts.
    #[serde(default)]
    pub organisers_without_profile: u32,
    /// Absent if the node has no schedule of backups.
    pub backups: Option<BackupsView>,
    /// Whether sellers are paid out.
    #[serde(default)]
    pub pays_out: bool,
    /// Whether the node runs with `--payments none`, for a shop whose customers pay in another system.
    #[serde(default)]
    pub payments_off: bool,
    /// Absent unless a payments service that takes webhooks reports to this node.
    pub provider_webhooks: Option<ProviderWebhooksView>,
}

/// The webhooks that an instance of the payments service has got from the provider since its start.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = ProviderWebhooks)]
#[serde(rename_all = "camelCase")]
pub struct ProviderWebhooksView {
    /// The time of the last one with a valid signature. Absent if none has come.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_valid_at: Option<Rfc3339>,
    /// The number of later ones whose signature was wrong. Anybody can send those.
    pub rejected_since: u32,
}

/// A test of the mail server.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = TestEmail)]
#[serde(rename_all = "camelCase")]
pub struct TestEmailView {
    pub requested_at: Rfc3339,
    /// `waiting` for the notifications service, `accepted` by a mail server, `stored` in a directory, or `failed`.
    pub status: Cow<'static, str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
}

/// Scheduled backups.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = BackupSchedule)]
#[serde(rename_all = "camelCase")]
pub struct BackupsView {
    /// The time of the last backup that the node has seen in the store. Absent if it has seen none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_at: Option<Rfc3339>,
    /// Whether that is at most two intervals ago, or ten minutes if they are shorter.
    pub recent: bool,
}

/// An account that has created a show, or about which an operator has decided.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = SellerAccount)]
#[serde(rename_all = "camelCase")]
pub struct SellerAccountView {
    #[schema(value_type = EntityId)]
    pub id: UserId,
    pub email: String,
    /// The name in its profile.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    pub approved: bool,
    /// Present and true if it may take bank transfers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub bank_transfers: bool,
    /// The number of shows that it has created.
    pub shows: u32,
}
