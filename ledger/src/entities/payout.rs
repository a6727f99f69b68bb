//! The operator's policy for payouts, and sellers' accounts at the provider. Since version 8 of the cluster.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::balance::{FeeRate, SaleTerms};
use crate::id::{PayoutId, RequestId, UserId};
use crate::money::Currency;
use crate::secret::Secret;
use crate::storage::tagged::{NoFields, tagged_fields};
use crate::version::Feature;

/// The provider's code for a transfer to an account that cannot receive one.
pub const ACCOUNT_RESTRICTED: &str = "insufficient_capabilities_for_transfer";
/// The payments service's code for a transfer in a currency of which the shop has no balance at the provider. Since
/// version 9 of the cluster.
pub const CURRENCY_NOT_SETTLED: &str = "currency_not_settled";

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PayoutPolicy {
    /// Whether new sales become part of balances. Earlier ones are paid out in any case.
    pub enabled: bool,
    pub terms: SaleTerms,
    /// The accounts whose sales are the operator's own.
    pub own_sellers: BTreeSet<UserId>,
    /// Nothing is transferred. After a restore, and below version 9 always, no missed delivery is refunded either.
    pub paused: bool,
}

impl Default for PayoutPolicy {
    fn default() -> PayoutPolicy {
        let terms = SaleTerms { fee: FeeRate::ZERO, delay_days: 7 };
        PayoutPolicy { enabled: false, terms, own_sellers: BTreeSet::new(), paused: false }
    }
}

/// The policy, and the progress of the work on payouts. Only a shop that has used payouts or deliveries has this row.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PayoutControl {
    pub policy: PayoutPolicy,
    /// The time of the daily run that is next, or in progress.
    pub run_ms: u64,
    /// The key of the last balance that the run has reached.
    pub run_cursor: Vec<u8>,
    /// The time of a restored entry, after which transfers may be missing.
    pub lost_since_ms: Option<u64>,
    /// Whether the provider's transfers were compared during the pause. They are compared again at its end, for one
    /// that was in flight during the restore.
    pub is_compared: bool,
    pub tagged: PayoutControlFields,
}

tagged_fields! {
    /// The tagged fields of a [`PayoutControl`].
    pub struct PayoutControlFields {
        /// Present if sellers' refunds are paid whatever their balance is.
        1 => trusts_sellers: (), since Feature::GuardedBalances.since();
        /// The time of the raise to version 9, in seconds. Until then, the operator has recorded by hand what they did
        /// in the provider's dashboard.
        2 => raised_s: u64, since Feature::GuardedBalances.since();
        /// The table's number and the key of the last older row that the sweep has read, until it has read all.
        3 => migrated_upto: Vec<u8>, since Feature::GuardedBalances.since();
    }
}

impl PayoutControl {
    pub fn may_transfer(&self) -> bool {
        !self.policy.paused && self.lost_since_ms.is_none()
    }

    /// Returns the time from which the payments service has to look for transfers now.
    pub fn compare_since_ms(&self) -> Option<u64> {
        self.lost_since_ms.filter(|_| !(self.is_compared && self.policy.paused))
    }
}

/// A seller's connection to the provider. Only the payments service has the provider's key, so it does the tasks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PayoutAccount {
    pub connected: Option<ConnectedAccount>,
    pub task: Option<AccountTask>,
    /// The provider's page on which the seller enters their details, or its reason for having none.
    pub link: Option<Result<Secret, String>>,
    /// The number of accounts that were created for the seller.
    pub created: u32,
    pub tagged: NoFields,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConnectedAccount {
    /// The provider's id.
    pub id: String,
    pub country: String,
    pub is_ready: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountTask {
    pub id: RequestId,
    /// The country of the account for which the seller wants a link. Without it, the account is only read.
    pub country: Option<String>,
    /// Whether the daily run has requested it, so that nobody waits.
    pub is_daily: bool,
}

/// A transfer as the provider lists it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderTransfer {
    /// The provider's id.
    pub id: String,
    pub seller: UserId,
    pub payout: PayoutId,
    pub currency: Currency,
    pub amount_minor: u64,
}
