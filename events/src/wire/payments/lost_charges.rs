//! Charges that pay for no order, and the service's reports about them.

use holdfast_ledger::entities::{LostCharge, LostChargeStatus};
use holdfast_ledger::id::{OrderId, RefundId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::row::ChargeBalance;
use crate::wire::Price;
use crate::wire::journal::{ChargeReport, Journal};
use crate::wire::shapes::{CurrencyCode, EntityId};
use crate::wire::time::{Rfc3339, rfc3339};
use crate::wire::types::DisputeStatus;

/// The status of a lost charge. It is `open` until an operator decides.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = LostChargeStatus)]
#[serde(rename_all = "snake_case")]
pub enum StatusName {
    Open,
    Refunding,
    Refunded,
    Kept,
}

/// Money that pays for no order: it has arrived too late, or a restore has lost its payment.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = LostCharge)]
#[serde(rename_all = "camelCase")]
pub struct LostChargeView {
    /// The provider's id of the charge.
    pub intent_id: String,
    /// The order id on the charge. The ledger may not have this order.
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    pub amount: Price,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub status: StatusName,
    /// The part of `amount` that has not gone back, and is not on its way.
    pub left: Price,
    #[schema(value_type = ChargeBalance, required = true)]
    pub balance: Option<ChargeBalance>,
    /// `opened`, `won` or `lost`, from the seller's point of view.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub dispute: Option<DisputeStatus>,
    /// The provider's error code, if one of its refunds has failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refund_failure: Option<String>,
    /// The refund that waits for the payments service. Part of the provider's idempotency key.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<EntityId>)]
    pub refund_id: Option<RefundId>,
    /// Present and true if it is being refunded, and the provider has all its refunds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub awaits_provider: Option<bool>,
    pub found_at: Rfc3339,
    /// `movements`, each with `kind`, `id` and `amountMinor`; the states of the provider's `refunds`; and `disputedMinor`.
    /// Present from the first refund or dispute on.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Object>)]
    pub journal: Option<Journal>,
    /// The attempt of `refundId`, if it is not the first. Part of the provider's idempotency key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refund_attempt: Option<u32>,
    /// `true` if it has arrived when its order could no longer be completed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub arrived_late: bool,
    /// `true` while the buyer's bank is processing it. It has no money yet, and cannot be refunded or kept.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub in_transit: bool,
}

impl LostChargeView {
    pub fn new(intent_id: &str, charge: &LostCharge) -> LostChargeView {
        let status = match charge.status {
            LostChargeStatus::Open => StatusName::Open,
            LostChargeStatus::Refunding => StatusName::Refunding,
            LostChargeStatus::Refunded => StatusName::Refunded,
            LostChargeStatus::Kept => StatusName::Kept,
        };
        let (order_id, currency, found_at) = (charge.order, charge.currency, rfc3339(charge.found_ms));
        let (account, refund_id) = (charge.account(), charge.requested_refund());
        let is_sent = charge.status == LostChargeStatus::Refunding && !charge.refunds.is_empty() && refund_id.is_none();
        let requested = charge.refunds.iter().find(|(id, _)| Some(*id) == refund_id);
        LostChargeView {
            intent_id: intent_id.into(),
            order_id,
            amount: Price::new(charge.amount_minor, currency),
            currency,
            status,
            left: Price::new(account.kept_minor + account.failed_minor, currency),
            balance: Some(account.into()),
            dispute: charge.dispute.map(Into::into),
            refund_failure: charge.refunds.iter().find_map(|(_, refund)| refund.failure.clone()),
            refund_id,
            awaits_provider: is_sent.then_some(true),
            found_at,
            journal: charge.journal().map(Into::into),
            refund_attempt: requested.map(|(_, refund)| refund.attempt).filter(|attempt| *attempt > 0),
            arrived_late: charge.tagged.arrived_late.is_some(),
            in_transit: charge.is_in_transit(),
        }
    }

    /// Returns whether it waits for its bank, or is late money on its way back. Both are routine.
    pub fn is_under_way(&self) -> bool {
        self.in_transit || (self.arrived_late && self.status == StatusName::Refunding)
    }

    /// Returns the number of refunds that wait for the shop's balance.
    pub fn refunds_held(&self) -> usize {
        self.journal.as_ref().map_or(0, Journal::refunds_held)
    }

    /// Returns the amount of the refund that the provider has rejected for lack of balance.
    pub fn unfunded_minor(&self) -> Option<u64> {
        self.journal.as_ref()?.unfunded_minor
    }
}

/// A charge that a restore has lost while the buyer's bank is processing it.
#[derive(Serialize, Deserialize, ToSchema)]
pub struct ChargeInTransit {
    /// Absent once the bank has decided.
    pub found: Option<FoundCharge>,
}

/// A captured charge that belongs to no payment in the ledger.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LostChargeRecord {
    pub intent_id: String,
    /// The address that a guest gave with the payment.
    pub guest_email: Option<String>,
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    pub amount_minor: u64,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
}

/// A charge that the ledger may not know.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct FoundCharge {
    /// The address that a guest gave with the payment.
    pub guest_email: Option<String>,
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    pub amount_minor: u64,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
}

/// The refunds and disputes of a lost charge.
#[derive(Serialize, Deserialize, ToSchema)]
pub struct LostChargeMovements {
    /// With this, a charge that is not listed becomes a lost one.
    pub found: Option<FoundCharge>,
    /// As in a payment's step `movements`.
    #[schema(value_type = Object)]
    pub report: ChargeReport,
}
