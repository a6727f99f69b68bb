//! The arguments of the commands about payouts. Since version 8 of the cluster.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::entities::{ConnectedAccount, FeeRate, ProviderTransfer};
use crate::id::{PayoutId, RequestId, UserId};
use crate::money::Currency;

/// The fields of the [policy](crate::entities::PayoutPolicy) that change.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PayoutPolicyChange {
    pub enabled: Option<bool>,
    pub fee: Option<FeeRate>,
    pub delay_days: Option<u32>,
    pub own_sellers: Option<BTreeSet<UserId>>,
    pub paused: Option<bool>,
}

/// What the payments service has learnt from the provider.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum PayoutReport {
    Account(AccountReport),
    Transfer(ProviderTransfer),
    /// A request has no transfer. `is_final`: it will never have one. `failure` is the provider's reason.
    NoTransfer {
        seller: UserId,
        currency: Currency,
        payout: PayoutId,
        failure: Option<String>,
        is_final: bool,
    },
    /// All transfers that a restore has lost are recorded. The fields are those that the comparison began with.
    Compared {
        lineage: u16,
        paused: bool,
    },
}

/// The result of a task of a seller's account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountReport {
    pub seller: UserId,
    pub task: RequestId,
    /// `None` if it could not be created or read.
    pub account: Option<ConnectedAccount>,
    /// The link if the task wants one, or the provider's reason.
    pub link: Option<Result<String, String>>,
}
