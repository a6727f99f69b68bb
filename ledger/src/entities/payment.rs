//! Payments: the attempts to pay for orders.

use serde::{Deserialize, Serialize};

use super::change::Change;
use super::journal::{ChargeFields, Journal, LateMoney};
use super::money_back::{Dispute, Refund};
use super::order::{Fence, Order};
use crate::id::{OrderId, UserId};
use crate::money::Currency;

/// The failure of a payment whose money has arrived when its order could no longer be completed.
pub const ARRIVED_LATE: &str = "arrived_late";
/// The provider's error codes for an amount that it cannot charge.
pub const PRICE_FAULTS: [&str; 3] = ["amount_too_small", "amount_too_large", "invalid_charge_amount"];

/// The status of a payment at the provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum PaymentStatus {
    Requested,
    Authorized,
    Captured,
    CaptureFailed,
    Declined,
    Voided,
    Refunded,
}

impl PaymentStatus {
    /// All statuses, in their order.
    pub const ALL: [PaymentStatus; 7] = [
        PaymentStatus::Requested,
        PaymentStatus::Authorized,
        PaymentStatus::Captured,
        PaymentStatus::CaptureFailed,
        PaymentStatus::Declined,
        PaymentStatus::Voided,
        PaymentStatus::Refunded,
    ];
}

/// The next step of the payments service.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum PaymentStep {
    Authorize,
    Capture,
    Void,
    Refund,
}

/// One attempt to pay for an order. The bank authorises it, the ledger decides, and then it is captured or voided.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Payment {
    pub version: u64,
    pub order: OrderId,
    pub user: UserId,
    /// The number of the attempt, from 1, or 0 for a [lost payment](Order::lost_payments). Provider idempotency keys are
    /// `{order}:{attempt}:{step}`.
    pub attempt: u32,
    pub status: PaymentStatus,
    pub next: Option<PaymentStep>,
    pub amount_minor: u64,
    pub currency: Currency,
    /// The order's fence when the attempt began.
    pub fence: Fence,
    /// The provider's token for the buyer's means of payment. Erased when the payment ends.
    pub token: Option<String>,
    /// The provider's id for the attempt, recorded before it is confirmed.
    pub intent_id: Option<String>,
    /// The page that the buyer has to visit before their bank decides. Erased with the token.
    pub action_url: Option<String>,
    /// The provider's code of a decline or a failed capture.
    pub failure: Option<String>,
    pub created_ms: u64,
    /// The time of the last change. The current step has been open since then.
    pub changed_ms: u64,
    /// The money returned so far.
    #[serde(skip)]
    pub refunded_minor: u64,
    /// The status of the last requested refund, while it is not complete.
    #[serde(skip)]
    pub refund: Option<Refund>,
    #[serde(skip)]
    pub dispute: Option<Dispute>,
    /// The fault on our side that keeps the service from asking the provider, such as a wrong address or a key of the
    /// other mode. The next change of the payment clears it.
    #[serde(skip)]
    pub fault: Option<String>,
    /// How often a failed capture or refund was requested again. Provider idempotency keys of those steps contain it.
    #[serde(skip)]
    pub tries: u32,
    /// Whether the payment is in the list of those that an operator has to look at.
    #[serde(skip)]
    pub troubled: bool,
    /// The last changes, the oldest first. Since version 5 of the cluster; see `history.rs`.
    #[serde(skip)]
    pub last_changes: Vec<Change>,
    #[serde(skip)]
    pub tagged: ChargeFields,
}

impl Payment {
    /// Returns the newest attempt of an order, before the provider was called.
    pub(crate) fn requested(id: OrderId, order: &Order, created_ms: u64) -> Payment {
        Payment {
            version: 0,
            order: id,
            user: order.user,
            attempt: order.payments.len() as u32,
            status: PaymentStatus::Requested,
            next: Some(PaymentStep::Authorize),
            amount_minor: order.total_minor(),
            currency: order.currency,
            fence: order.fence,
            token: None,
            intent_id: None,
            action_url: None,
            failure: None,
            created_ms,
            changed_ms: created_ms,
            refunded_minor: 0,
            refund: None,
            dispute: None,
            fault: None,
            tries: 0,
            troubled: false,
            last_changes: Vec::new(),
            tagged: ChargeFields::default(),
        }
    }

    pub fn journal(&self) -> Option<&Journal> {
        self.tagged.journal.as_deref()
    }

    /// Returns the status, the refunded amount and the open refund, as buyers and events get them. Only there does late
    /// money count as a refund.
    pub fn shown(&self) -> (PaymentStatus, u64, Option<Refund>) {
        match &self.tagged.late_money {
            None => (self.status, self.refunded_minor, self.refund.clone()),
            // `voided` would tell the payer that nothing is left to wait for.
            Some(LateMoney::Refunding) => (PaymentStatus::Authorized, 0, Some(Refund::Pending)),
            Some(LateMoney::Refunded) => (PaymentStatus::Refunded, self.amount_minor, None),
            Some(LateMoney::Kept(reason)) => (self.status, 0, Some(Refund::Failed { reason: reason.clone() })),
        }
    }

    /// Returns the provider's error code if it cannot charge this amount. Another card would not help.
    pub fn price_fault(&self) -> Option<&str> {
        self.fault.as_deref().filter(|fault| PRICE_FAULTS.contains(fault))
    }

    pub fn is_captured(&self) -> bool {
        matches!(self.status, PaymentStatus::Captured | PaymentStatus::Refunded)
    }

    pub(crate) fn has_open_dispute(&self) -> bool {
        self.dispute == Some(Dispute::Opened) || self.journal().is_some_and(|journal| journal.disputed_minor > 0)
    }

    /// Returns whether the buyer has all the money back, or a refund is pending. This says nothing about
    /// the tickets of an order that has refunds of version 6: see `State::is_being_refunded`.
    pub(crate) fn is_given_back(&self) -> bool {
        self.status == PaymentStatus::Refunded || self.next == Some(PaymentStep::Refund)
    }

    /// Returns whether an operator has to look at the payment. The reason is a fault on our side, a failed capture or
    /// refund, an open dispute, an overpayment, or a refund that waits for the shop's balance.
    pub(crate) fn is_troubled(&self) -> bool {
        self.has_failed_step()
            || self.has_open_dispute()
            || self.journal().is_some_and(|it| it.awaiting_balance_minor() > 0)
    }

    /// Returns whether money was not taken or returned as it should be, and only an operator can settle that.
    pub(crate) fn has_failed_step(&self) -> bool {
        self.fault.is_some()
            || self.status == PaymentStatus::CaptureFailed
            || matches!(self.refund, Some(Refund::Failed { .. }))
            || self.journal().is_some_and(Journal::has_open_overpayment)
    }
}
