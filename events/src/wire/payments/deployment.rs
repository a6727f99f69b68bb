//! The cluster's decisions about payments, and the instances of the service.

use holdfast_ledger::entities::Provider;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The payment provider of a cluster.
// They are ordered by how real their money is.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[schema(as = ProviderName)]
#[serde(rename_all = "snake_case")]
pub enum ProviderKind {
    #[default]
    Sandbox,
    StripeTest,
    StripeLive,
}

crate::same_variants!(ProviderKind, Provider: Sandbox, StripeTest, StripeLive);

impl std::fmt::Display for ProviderKind {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            ProviderKind::Sandbox => "the sandbox",
            ProviderKind::StripeTest => "Stripe",
            ProviderKind::StripeLive => "Stripe in live mode",
        })
    }
}

/// The cluster state that the payments service needs.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[schema(as = ServiceDeployment)]
#[serde(rename_all = "camelCase")]
pub struct Deployment {
    pub provider: ProviderKind,
    /// What the provider's rate limit allows; 0: no limit.
    pub payments_per_second: u32,
    /// A node has stated that a service takes the payments, so the sandbox within a node takes none.
    pub payments_elsewhere: bool,
    pub lineage: u16,
    pub cluster_version: u8,
    /// The names by which charges and transfers belong to this shop. New ones get the first, which never changes.
    #[serde(rename = "paymentKeys")]
    pub shop_names: Vec<String>,
    /// The time of the last restore, in seconds since the Unix epoch.
    pub restored_at: Option<u64>,
    /// After a restore: the time from which the ledger may lack charges, in seconds since the Unix epoch.
    pub unreconciled_since: Option<u64>,
    /// After a restore: the backup's last charge. The provider's time of it holds even if ledger time was ahead.
    pub last_intent_id: Option<String>,
    /// Whether `GET /api/services/payouts` has anything to do.
    pub has_payout_work: bool,
    /// Whether the shop has used payouts, so that its transfers are compared.
    pub has_payouts: bool,
    /// Whether a lost charge waits for an operator or for its refund.
    pub has_lost_charges: bool,
    /// The ways in which the shop's buyers can pay.
    pub payment_methods: Vec<String>,
}

/// What the payments service records.
#[serde_with::skip_serializing_none]
#[derive(Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DeploymentRecord {
    /// The service's provider. It can replace only a less real one: the sandbox, or Stripe in test mode.
    pub provider: Option<ProviderKind>,
    /// The lineage whose ledger was reconciled with the provider's charges.
    pub reconciled: Option<u16>,
    /// What the provider's rate limit allows the service; 0: no limit. Waiting rooms let no more people in.
    pub payments_per_second: Option<u32>,
}

/// An instance's report that it is alive.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct InstanceHeartbeat {
    /// A number that the instance has chosen at random.
    pub id: u32,
    /// How long it counts as alive, in milliseconds: at most a minute, and 0 when it stops.
    pub ttl_ms: u32,
    /// Whether it could take all payments, or leave them all to another instance.
    #[serde(default)]
    pub can_stand_by: bool,
}

/// An instance's position. `rank` and `count` are absent while the leader does not know all instances yet.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
pub struct InstancePosition {
    /// From 0, and below `count`.
    pub rank: Option<u32>,
    /// The instances that are alive.
    pub count: Option<u32>,
    /// All instances can stand by, so the first one takes all payments.
    #[serde(rename = "hasStandbys")]
    pub has_standbys: bool,
}
