//! The arguments of the commands about payouts. Since version 8 of the cluster.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::entities::{ConnectedAccount, FeeRate, ProviderTransfer};
use crate::id::{PayoutId, RequestId, UserId};
use crate::money::Currency;
use crate::secret::Secret;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// The fields of the [policy](crate::entities::PayoutPolicy) that change.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PayoutPolicyChange {
    pub enabled: Option<bool>,
    pub fee: Option<FeeRate>,
    pub delay_days: Option<u32>,
    pub own_sellers: Option<BTreeSet<UserId>>,
    pub paused: Option<bool>,
}

tagged_fields! {
    /// The tagged fields of `SetPayoutPolicy`.
    pub struct PayoutPolicyFields {
        1 => refunds_need_cover: bool, since Feature::GuardedBalances.since();
    }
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
    /// A part of the provider's list. The ledger works out what is new. Since version 9 of the cluster.
    Listed(Vec<ReportedTransfer>),
}

/// A transfer in the provider's list, whoever has made it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReportedTransfer {
    /// The provider's id, like `account`.
    pub id: String,
    pub account: String,
    pub currency: Currency,
    pub amount_minor: u64,
    /// In seconds since the Unix epoch.
    pub created_s: u64,
    /// The sum of all its reversals.
    pub reversed_minor: u64,
    /// The time in seconds and the amount of the newest ones.
    pub reversals: Vec<(u64, u64)>,
    /// The seller and the request that it names. `None` if this ledger has not requested it.
    pub request: Option<(UserId, PayoutId)>,
}

/// The result of a task of a seller's account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountReport {
    pub seller: UserId,
    pub task: RequestId,
    /// `None` if it could not be created or read.
    pub account: Option<ConnectedAccount>,
    /// The link if the task wants one, or the provider's reason.
    pub link: Option<Result<Secret, String>>,
}

tagged_fields! {
    /// The tagged fields of `ApproveRefunds`.
    pub struct ApprovalFields {
        /// Only the refunds in this currency are approved.
        1 => currency: Currency, since Feature::Expectations.since();
    }
}
