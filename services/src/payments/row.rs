//! A payment of the ledger, as the routes for services show it.

use holdfast_events::wire::journal::Journal;
use holdfast_events::wire::refunds::{RefundChannel, RefundReason, RefundState};
use holdfast_events::wire::types::{DisputeStatus, OrderStatus, PaymentStatus, PaymentStep, RefundStatus};
use holdfast_ledger::id::{OrderId, PaymentId, RefundId};
use holdfast_ledger::version::Version;
use serde::{Deserialize, Serialize};

use super::provider::ProviderKind;
use crate::client::{RequestError, Signed};
use crate::versions;

/// Where the ledger has the money of a charge, or of many, in minor units.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Balance {
    pub captured_minor: u64,
    pub kept_minor: u64,
    pub returned_minor: u64,
    pub owed_minor: u64,
    /// The part of `returned_minor` that was paid in another way.
    pub manual_minor: u64,
    /// What the payer has got beyond the charge.
    #[serde(default)]
    pub overpaid_minor: u64,
}

/// One refund of a payment.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RefundRow {
    pub id: RefundId,
    pub status: RefundState,
    pub reason: RefundReason,
    pub attempt: u32,
    pub amount_minor: u64,
    /// One for each line of the order.
    pub amounts: Vec<Option<u64>>,
    /// Whether a service that knows no refund ids has made it.
    pub untagged: bool,
    #[serde(default)]
    pub channel: RefundChannel,
    /// The provider's id of the refund that was made there for this one.
    #[serde(default)]
    pub reference: Option<String>,
}

/// A state of a payment. Versions can be compared only within a lineage, because a restore sets them back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Revision {
    pub lineage: u16,
    pub version: u64,
}

/// One attempt to pay for an order.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PaymentRow {
    pub id: PaymentId,
    pub order_id: OrderId,
    pub order_status: OrderStatus,
    pub status: PaymentStatus,
    /// Leaves out the refund of a part of the charge: see [`PaymentRow::step`].
    #[serde(default)]
    pub next: Option<PaymentStep>,
    pub attempt: u32,
    pub amount_minor: u64,
    /// The ISO 4217 code, in upper case.
    pub currency: String,
    /// Opaque; goes back with the authorisation.
    pub fence: String,
    /// Only while it is needed.
    #[serde(default)]
    pub token: Option<String>,
    /// Only until there is a charge.
    #[serde(default)]
    pub guest_email: Option<String>,
    #[serde(default)]
    pub intent_id: Option<String>,
    /// The page that the buyer has to visit.
    #[serde(default)]
    pub action_url: Option<String>,
    #[serde(default)]
    pub failure: Option<String>,
    /// The refunded amount that the ledger has recorded.
    #[serde(default)]
    pub refunded_minor: u64,
    #[serde(default)]
    pub refund: Option<RefundStatus>,
    /// The refunds that the ledger requests. Since version 6 of the cluster, oldest first.
    #[serde(default)]
    pub refunds: Vec<RefundRow>,
    /// The refunds of all other channels. Since version 7 of the cluster.
    #[serde(default)]
    pub other_refunds: Vec<RefundRow>,
    /// `None` until the payment is captured.
    #[serde(default)]
    pub balance: Option<Balance>,
    /// Since version 8 of the cluster, from the first refund or dispute on.
    #[serde(default)]
    pub journal: Option<Journal>,
    #[serde(default)]
    pub version: u64,
    #[serde(default)]
    pub dispute: Option<DisputeStatus>,
    /// The recorded fault on our side that keeps the service from calling the provider.
    #[serde(default)]
    pub fault: Option<String>,
    /// How often a failed capture or refund was retried.
    #[serde(default)]
    pub tries: u32,
    /// The cluster's version. 0 if the node that responded is too old to report it.
    #[serde(default)]
    pub cluster_version: Version,
    /// The lineage of the ledger, which a restore raises. 0 if the node that responded is too old to report it.
    #[serde(default)]
    pub lineage: u16,
    /// The cluster's provider, where the ledger stores it.
    #[serde(default)]
    pub provider: ProviderKind,
    /// When it was begun, by ledger time, as RFC 3339 has it.
    #[serde(default)]
    pub created_at: String,
    /// Since it was begun, by ledger time.
    pub age_ms: u64,
    /// Since its last change, by ledger time.
    #[serde(default)]
    pub idle_ms: u64,
}

impl PaymentRow {
    pub fn revision(&self) -> Revision {
        Revision { lineage: self.lineage, version: self.version }
    }

    /// Returns the next step.
    pub fn step(&self) -> Option<PaymentStep> {
        self.current_refund().map(|_| PaymentStep::Refund).or(self.next)
    }

    /// Returns whether the next step may have been put off until the provider reports a change.
    pub fn may_wait_for_provider(&self) -> bool {
        match self.step() {
            Some(PaymentStep::Authorize) => self.action_url.is_some(),
            Some(PaymentStep::Void | PaymentStep::Refund) => true,
            Some(PaymentStep::Capture) | None => false,
        }
    }

    /// Returns the refund that waits for this service or for the provider.
    pub fn current_refund(&self) -> Option<&RefundRow> {
        let with = |status| self.refunds.iter().find(|refund| refund.status == status);
        with(RefundState::Requested).or_else(|| with(RefundState::Pending))
    }

    /// Returns the number of refunds that wait for the shop's balance.
    pub fn refunds_held(&self) -> usize {
        self.journal.iter().flat_map(|journal| &journal.refunds).filter(|refund| refund.awaits_balance).count()
    }

    /// Returns whether the ledger keeps journals.
    pub fn takes_movements(&self) -> bool {
        versions::has_journal(self.cluster_version)
    }

    /// Returns the part of the refunded amount that is not from [`PaymentRow::refunds`].
    pub fn outside_minor(&self) -> u64 {
        let done = self.refunds.iter().filter(|refund| refund.status == RefundState::Done);
        self.refunded_minor.saturating_sub(done.map(|refund| refund.amount_minor).sum())
    }

    /// Returns the refunds of all channels.
    pub fn all_refunds(&self) -> impl Iterator<Item = &RefundRow> {
        self.refunds.iter().chain(&self.other_refunds)
    }

    /// Returns the refund that the ledger has under an id of the provider.
    pub fn recorded(&self, id: &str) -> Option<&RefundRow> {
        self.all_refunds().find(|refund| refund.reference.as_deref() == Some(id))
    }

    /// Returns the money that the ledger has recorded as the cost of disputes.
    pub fn disputed_minor(&self) -> u64 {
        let disputed = self.other_refunds.iter().filter(|refund| refund.channel == RefundChannel::Dispute);
        disputed.map(|refund| refund.amount_minor).sum()
    }

    /// Returns whether a refund has failed before version 7, and the ledger waits to learn its amount.
    pub fn lacks_failed_amount(&self) -> bool {
        let is_recorded = self.refunds.iter().any(|refund| refund.status == RefundState::Failed);
        self.has_refund_records() && self.refund == Some(RefundStatus::Failed) && !is_recorded
    }

    /// Returns whether the ledger records each refund of the provider.
    pub fn has_refund_records(&self) -> bool {
        versions::has_refund_records(self.cluster_version)
    }

    pub fn takes_line_refunds(&self) -> bool {
        versions::has_line_refunds(self.cluster_version)
    }

    /// Returns whether the order still waits for this payment.
    pub fn is_awaited(&self) -> bool {
        self.order_status == OrderStatus::AwaitingPayment
    }

    /// Returns whether the ledger accepts reports of pending and failed refunds, disputes, faults, and repeated
    /// captures.
    pub fn takes_reports(&self) -> bool {
        versions::has_order_refunds(self.cluster_version)
    }

    /// Returns the digits of the time at which the payment began.
    pub fn created_digits(&self) -> String {
        self.created_at.chars().filter(char::is_ascii_digit).collect()
    }
}

/// Returns the payments of an order, or `None` if the ledger does not have the order.
pub(super) async fn payments_of(api: &Signed, order: OrderId) -> Result<Option<Vec<PaymentRow>>, RequestError> {
    match api.get(&format!("/api/services/orders/{order}/payments")).await {
        Err(error) if error.code() == Some("order_not_found") => Ok(None),
        response => response.map(Some),
    }
}

#[cfg(test)]
impl PaymentRow {
    /// Returns a payment that waits for its authorisation.
    pub fn requested(number: u32) -> PaymentRow {
        use holdfast_ledger::id::Id;
        PaymentRow {
            id: PaymentId(Id::mint(0, 1, number)),
            order_id: OrderId(Id::mint(0, 2, number)),
            order_status: OrderStatus::AwaitingPayment,
            status: PaymentStatus::Requested,
            next: Some(PaymentStep::Authorize),
            attempt: 1,
            amount_minor: 1999,
            currency: "USD".into(),
            fence: String::new(),
            token: None,
            guest_email: None,
            intent_id: None,
            action_url: None,
            failure: None,
            refunded_minor: 0,
            refund: None,
            refunds: Vec::new(),
            other_refunds: Vec::new(),
            balance: None,
            journal: None,
            version: 0,
            provider: ProviderKind::Sandbox,
            dispute: None,
            fault: None,
            tries: 0,
            cluster_version: holdfast_ledger::version::Feature::OrderRefunds.since(),
            lineage: 0,
            created_at: String::new(),
            age_ms: 0,
            idle_ms: 0,
        }
    }
}
