//! Settings that decide for the whole cluster, and the charges that a restored ledger had lost.

use serde::{Deserialize, Serialize};

use super::journal::{ChargeFields, Journal};
use super::{Dispute, OrderRefund};
use crate::id::{OrderId, RefundId};
use crate::money::Currency;
use crate::storage::tagged::NoFields;

/// The payment provider of a cluster, from play money to real money.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Provider {
    #[default]
    Sandbox,
    StripeTest,
    StripeLive,
}

impl Provider {
    pub const ALL: [Provider; 3] = [Provider::Sandbox, Provider::StripeTest, Provider::StripeLive];
}

/// What surrounds the cluster. It is stored in the ledger so that one node with other flags cannot decide for all.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deployment {
    pub provider: Provider,
    /// Whether events go to a broker. If so, only a relay may acknowledge the outbox.
    pub relays_events: bool,
    /// The ids of revoked keys of the payments service, each with the time of its registration. Charges carry the id of
    /// the key under which they were made. At most [`REVOKED_KEYS_MAX`](crate::limits::REVOKED_KEYS_MAX).
    pub revoked_payment_keys: Vec<(String, u64)>,
    /// The lineage before the oldest restore that has not been reconciled with the provider. `None` if there is none.
    pub unreconciled_from: Option<u16>,
    /// Whether a node has stated that a service takes the payments. If so, the sandbox within a node takes none. Since
    /// version 7.
    #[serde(skip)]
    pub payments_elsewhere: bool,
    /// The time of the last restore, in milliseconds since the Unix epoch; 0 if there was none since version 7.
    #[serde(skip)]
    pub restored_ms: u64,
    /// The time at which the shop was created, in milliseconds since the Unix epoch; 0 if that was before version 12.
    #[serde(skip)]
    pub founded_ms: u64,
}

impl Deployment {
    /// Returns whether the sandbox within a node may process the cluster's payments.
    pub fn uses_sandbox_within_nodes(&self) -> bool {
        self.provider == Provider::Sandbox && !self.payments_elsewhere
    }
}

/// The nodes that an operator wants to lead.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PreferredLeaders {
    /// Their ids, the first choice first.
    pub nodes: Vec<u64>,
    pub tagged: NoFields,
}

/// Money at the provider that pays for no order. A restored ledger did not know it, or it has arrived too late.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostCharge {
    /// The order that the charge names. It may have been lost too.
    pub order: OrderId,
    pub amount_minor: u64,
    pub currency: Currency,
    pub found_ms: u64,
    pub status: LostChargeStatus,
    /// Oldest first. Since version 7 of the cluster, like the field below.
    #[serde(skip)]
    pub refunds: Vec<(RefundId, OrderRefund)>,
    #[serde(skip)]
    pub dispute: Option<Dispute>,
    #[serde(skip)]
    pub tagged: ChargeFields,
}

impl LostCharge {
    /// Returns a charge about which nobody has decided.
    pub(crate) fn found(order: OrderId, amount_minor: u64, currency: Currency, found_ms: u64) -> LostCharge {
        let (status, tagged) = (LostChargeStatus::Open, ChargeFields::default());
        LostCharge { order, amount_minor, currency, found_ms, status, refunds: Vec::new(), dispute: None, tagged }
    }

    pub fn is_in_transit(&self) -> bool {
        self.tagged.in_transit.is_some()
    }

    pub fn journal(&self) -> Option<&Journal> {
        self.tagged.journal.as_deref()
    }
}

/// What becomes of a lost charge.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum LostChargeStatus {
    /// An operator has to decide. Since version 7, a charge is open again when one of its refunds fails.
    Open,
    /// The payments service has to return the money, or it is on its way.
    Refunding,
    Refunded,
    /// An operator has settled it in another way.
    Kept,
}

impl LostChargeStatus {
    pub fn is_settled(self) -> bool {
        matches!(self, LostChargeStatus::Refunded | LostChargeStatus::Kept)
    }
}
