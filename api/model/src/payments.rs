//! Payments as buyers and operators see them.

use std::borrow::Cow;

use holdfast_events::wire::journal::Journal;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_events::wire::types::{DisputeStatus, PaymentStatus, PaymentStep, RefundStatus};
use holdfast_events::wire::{Price, types};
use holdfast_ledger::entities::WON_AFTER_ALL;
use holdfast_ledger::id::{OrderId, PaymentId, UserId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::amounts::money;
use crate::statuses;

/// A payment. The card token is never included.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Payment)]
#[serde(rename_all = "camelCase")]
pub struct PaymentView<'a> {
    #[schema(value_type = EntityId)]
    pub id: PaymentId,
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    #[schema(value_type = statuses::PaymentStatus)]
    pub status: types::PaymentStatus,
    #[schema(value_type = statuses::OrderStatus)]
    pub order_status: types::OrderStatus,
    pub amount: Price,
    pub amount_minor: u64,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    /// Counts from 1. 0: a restore has lost the payment, and its money goes back.
    pub attempt: u32,
    pub version: u64,
    pub intent_id: Option<Cow<'a, str>>,
    /// The page at which the buyer confirms the payment: a 3-D Secure challenge, or that of their bank or wallet. A
    /// payment that waits without one is confirmed in an app.
    pub next_action: Option<NextAction<'a>>,
    /// The code of a decline. `arrived_late`: the money came when the order could no longer be completed, and goes back.
    pub failure: Option<Cow<'a, str>>,
    /// `true` while the payment is being cancelled: its payer has given it up, or it cannot complete its order.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub cancelling: bool,
    /// The amount refunded so far.
    pub refunded: Option<Price>,
    /// The state of a requested refund that is not complete: `pending` or `failed`.
    #[schema(value_type = Option<statuses::RefundStatus>)]
    pub refund: Option<types::RefundStatus>,
    /// The state of the buyer's dispute: `opened`, or `won` or `lost` by the seller. `lost` is a chargeback: the buyer
    /// has the money back, and the tickets are no longer valid.
    #[schema(value_type = Option<statuses::DisputeStatus>)]
    pub dispute: Option<types::DisputeStatus>,
    /// The number of payment attempts left for the order. Only in responses to `GET`.
    pub attempts_left: Option<u32>,
    pub created_at: Rfc3339,
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct NextAction<'a> {
    pub url: Cow<'a, str>,
}

/// A payment, with what an operator has to know to act on it.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = OpenPayment)]
#[serde(rename_all = "camelCase")]
pub struct OpenPaymentView<'a> {
    #[schema(value_type = EntityId)]
    pub id: PaymentId,
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    #[schema(value_type = EntityId)]
    pub user_id: UserId,
    #[schema(value_type = String)]
    pub status: PaymentStatus,
    /// The next step: `authorize`, `capture`, `void` or `refund`.
    #[serialize_always]
    #[schema(value_type = Option<String>)]
    pub next: Option<PaymentStep>,
    pub amount: Price,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub attempt: u32,
    pub intent_id: Option<Cow<'a, str>>,
    pub failure: Option<Cow<'a, str>>,
    /// The state of a requested refund that is not complete: `pending` or `failed`.
    #[schema(value_type = Option<String>)]
    pub refund: Option<RefundStatus>,
    /// The provider's error code, if the refund failed.
    pub refund_failure: Option<Cow<'a, str>>,
    /// The sum of the failed refunds, which the buyer is still owed. Absent if there are none, or if the ledger does not
    /// know the amount of a refund that failed before cluster version 7.
    pub failed_amount: Option<Price>,
    /// What the buyer has got beyond the price, until an operator settles it.
    pub overpaid_amount: Option<Price>,
    /// The sum of the open disputes.
    pub disputed_amount: Option<Price>,
    /// The sum of the refunds that wait for the shop's balance at the provider.
    pub held_amount: Option<Price>,
    /// The sum of the refunds that the provider has paid a second time, until an operator settles it like an
    /// overpayment.
    pub repeated_amount: Option<Price>,
    /// `movements`, each with `kind`, `id` and `amountMinor`; the states of the provider's `refunds`; and `disputedMinor`.
    /// Present from the first refund or dispute on.
    #[schema(value_type = Option<Object>)]
    pub journal: Option<Journal>,
    /// `opened`, `won` or `lost`, from the seller's point of view.
    #[schema(value_type = Option<String>)]
    pub dispute: Option<DisputeStatus>,
    /// The error on our side that blocks the service's requests to the provider.
    pub fault: Option<Cow<'a, str>>,
    /// Seconds since its last change, by ledger time.
    pub open_for_seconds: u64,
    pub created_at: Rfc3339,
}

/// The ways in which the shop's buyers can pay.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = PaymentMethods)]
#[serde(rename_all = "camelCase")]
pub struct PaymentMethodsView {
    pub methods: Vec<String>,
    /// An order that is placed more days than this before one of its events takes only cards. `null`: no limit.
    pub days_ahead_max: Option<u32>,
}

/// Returns a failure without the provider's message, which is for operators.
pub fn failure_code(failure: &str) -> &str {
    failure.split_once(": ").map_or(failure, |(code, _)| code)
}

impl OpenPaymentView<'_> {
    pub fn amount(&self) -> String {
        money(self.amount, self.currency)
    }

    pub fn open_for(&self) -> String {
        crate::times::duration(self.open_for_seconds)
    }

    pub fn has_failed_refund(&self) -> bool {
        self.refund == Some(RefundStatus::Failed)
    }

    /// Returns whether a dispute is open.
    pub fn is_disputed(&self) -> bool {
        self.dispute == Some(DisputeStatus::Opened) || self.disputed_amount.is_some()
    }

    /// Returns whether the seller has the money, so that it can be refunded.
    pub fn is_refundable(&self) -> bool {
        let is_disputed = match self.dispute {
            Some(DisputeStatus::Opened | DisputeStatus::Lost) => true,
            Some(DisputeStatus::Won) | None => false,
        };
        self.status == PaymentStatus::Captured && self.next.is_none() && !is_disputed
    }

    /// Returns the label of the refund button.
    pub fn refund_label(&self) -> &'static str {
        if self.has_failed_refund() && self.refund_failure.as_deref() != Some(WON_AFTER_ALL) {
            "Refund again"
        } else {
            "Refund"
        }
    }

    /// Returns the state in words, as far as the order does not show it.
    pub fn label(&self) -> &'static str {
        match (self.status, self.next) {
            (_, Some(PaymentStep::Refund)) => "The refund is on its way",
            (_, Some(PaymentStep::Void)) => "The authorisation is being voided",
            (PaymentStatus::Requested, _) => "Authorisation pending",
            (PaymentStatus::Authorized, None) if self.refund.is_some() => "Arrived too late, and being refunded",
            (PaymentStatus::Authorized, _) => "Authorised, not captured yet",
            (PaymentStatus::Captured, _) if self.dispute == Some(DisputeStatus::Lost) => "Returned by the buyer's bank",
            (PaymentStatus::Captured, _) => "Paid",
            (PaymentStatus::CaptureFailed, _) => "Held by the bank, not paid",
            (PaymentStatus::Declined, _) => "Declined",
            (PaymentStatus::Refunded, _) => "Refunded",
            (PaymentStatus::Voided, _) if self.has_failed_refund() => "Arrived too late, and not refunded",
            (PaymentStatus::Voided, _) => "Nothing was charged",
        }
    }
}
