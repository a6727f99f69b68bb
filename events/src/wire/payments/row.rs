//! A payment of the ledger, as the routes for services show it.

use holdfast_ledger::entities::{ChargeAccount, Order, OrderRefund, ProviderRequest};
use holdfast_ledger::id::{OrderId, PaymentId, RefundId, ShowId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::deployment::ProviderKind;
use crate::wire::journal::Journal;
use crate::wire::refunds::{RefundChannel, RefundReason, RefundState};
use crate::wire::shapes::{CurrencyCode, EntityId, Time};
use crate::wire::types::{DisputeStatus, OrderStatus, PaymentStatus, PaymentStep, RefundStatus};

/// A charge that has been open for this long was confirmed, and waits for a buyer who has no page to visit.
const CONFIRMED_MS: u64 = 2_000;

/// A payment with all values that the service needs, including the provider's token.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ServicePayment)]
#[serde(rename_all = "camelCase")]
pub struct PaymentRow {
    #[schema(value_type = EntityId)]
    pub id: PaymentId,
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    #[schema(value_type = EntityId)]
    pub user_id: UserId,
    #[schema(value_type = String)]
    pub order_status: OrderStatus,
    #[schema(value_type = String)]
    pub status: PaymentStatus,
    /// The next step: `authorize`, `capture`, `void` or `refund`. Absent if there is none. Also absent for a partial
    /// refund, which appears only in `refunds`, because an older service would refund the whole remaining amount.
    #[schema(value_type = Option<String>)]
    pub next: Option<PaymentStep>,
    pub attempt: u32,
    pub amount_minor: u64,
    #[schema(value_type = CurrencyCode)]
    pub currency: String,
    /// Opaque. The service sends it back with the authorisation.
    pub fence: String,
    pub token: Option<String>,
    /// The page to which the buyer returns after a 3-D Secure challenge, if it is not the order's page in the shop.
    pub return_url: Option<String>,
    /// The methods that the order is offered, until there is a charge.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub methods: Vec<String>,
    /// Whether the payer has given the attempt up, to pay in another way.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub abandoned: bool,
    /// For a voided payment whose money was taken: `true` if that was refunded, and `false` if its refund has failed or
    /// is in progress.
    pub late_money_refunded: Option<bool>,
    /// A guest's address, until there is a charge. The charge keeps it through a restore.
    pub guest_email: Option<String>,
    pub intent_id: Option<String>,
    pub action_url: Option<String>,
    pub failure: Option<String>,
    /// The amount refunded so far.
    #[serde(default)]
    #[schema(required = true)]
    pub refunded_minor: u64,
    /// The state of a requested refund that is not complete: `pending` or `failed`.
    #[schema(value_type = Option<String>)]
    pub refund: Option<RefundStatus>,
    /// The refunds that the ledger requests, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub refunds: Vec<RefundRow>,
    /// The refunds of all other channels.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub other_refunds: Vec<RefundRow>,
    /// Present once the payment is captured.
    pub balance: Option<ChargeBalance>,
    /// `movements`, each with `kind`, `id` and `amountMinor`; the states of the provider's `refunds`; and `disputedMinor`.
    /// Present from the first refund or dispute on.
    #[schema(value_type = Option<Object>)]
    pub journal: Option<Journal>,
    /// The provider's error code, if the refund failed.
    pub refund_failure: Option<String>,
    /// `opened`, `won` or `lost`, from the seller's point of view.
    #[schema(value_type = Option<String>)]
    pub dispute: Option<DisputeStatus>,
    /// The error on our side that blocks the service's requests to the provider.
    pub fault: Option<String>,
    /// The number of retries of a failed capture or refund. Part of the provider's idempotency keys for those steps.
    #[serde(default)]
    #[schema(required = true)]
    pub tries: u32,
    /// Ends the provider's idempotency keys of the payment's steps, in place of the id of the service's own key. Absent
    /// for a payment that has begun before cluster version 10.
    pub key_scope: Option<String>,
    #[serde(default)]
    #[schema(required = true)]
    pub version: u64,
    /// The cluster version.
    #[serde(default)]
    #[schema(required = true)]
    pub cluster_version: u8,
    /// The lineage of the ledger, which a restore raises.
    #[serde(default)]
    #[schema(required = true)]
    pub lineage: u16,
    /// The cluster's provider.
    #[serde(default)]
    #[schema(required = true)]
    pub provider: ProviderKind,
    #[serde(default)]
    #[schema(value_type = Time, required = true)]
    pub created_at: String,
    /// Milliseconds since the payment began, by ledger time.
    pub age_ms: u64,
    /// Milliseconds since its last change, by ledger time.
    #[serde(default)]
    #[schema(required = true)]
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
            Some(PaymentStep::Authorize) => {
                self.action_url.is_some() || self.intent_id.is_some() && self.idle_ms >= CONFIRMED_MS
            }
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
        self.journal.as_ref().map_or(0, Journal::refunds_held)
    }

    /// Returns the amount of the refund that the provider has rejected for lack of balance.
    pub fn unfunded_minor(&self) -> Option<u64> {
        self.journal.as_ref()?.unfunded_minor
    }

    /// Returns the part of the refunded amount that is not from [`PaymentRow::refunds`].
    pub fn outside_minor(&self) -> u64 {
        let done = self.refunds.iter().filter(|refund| refund.status == RefundState::Done);
        self.refunded_minor.saturating_sub(done.map(|refund| refund.amount_minor).sum())
    }

    /// Returns the refund that the ledger has under an id of the provider.
    pub fn recorded(&self, id: &str) -> Option<&RefundRow> {
        self.refunds.iter().chain(&self.other_refunds).find(|refund| refund.reference.as_deref() == Some(id))
    }

    /// Returns whether the order and its buyer still wait for this payment.
    pub fn is_awaited(&self) -> bool {
        self.order_status == OrderStatus::AwaitingPayment && !self.abandoned
    }

    /// Returns the digits of the time at which the payment began.
    pub fn created_digits(&self) -> String {
        self.created_at.chars().filter(char::is_ascii_digit).collect()
    }
}

/// A state of a payment. Versions can be compared only within a lineage, because a restore sets them back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Revision {
    pub lineage: u16,
    pub version: u64,
}

/// One refund of a payment.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ServiceRefund)]
#[serde(rename_all = "camelCase")]
pub struct RefundRow {
    #[schema(value_type = EntityId)]
    pub id: RefundId,
    /// The service acts on the one that is `requested` or `pending`.
    #[schema(value_type = String)]
    pub status: RefundState,
    #[schema(value_type = String)]
    pub reason: RefundReason,
    /// Part of the provider's idempotency key.
    pub attempt: u32,
    /// Like the payment's `keyScope`, for the attempts of this refund.
    pub key_scope: Option<String>,
    pub amount_minor: u64,
    /// One for each line of the order; `null` for a line that the refund does not concern.
    pub amounts: Vec<Option<u64>>,
    /// Whether an older release may have made it at the provider without its id.
    pub untagged: bool,
    /// Absent for `ledger`.
    #[serde(default, skip_serializing_if = "RefundChannel::is_ledger")]
    #[schema(value_type = Option<String>)]
    pub channel: RefundChannel,
    /// The provider's id of the refund that was made there for this one.
    pub reference: Option<String>,
    /// The cancelled show, if the order has had an exchange, which a restore could lose.
    #[schema(value_type = Option<EntityId>)]
    pub show_id: Option<ShowId>,
}

impl RefundRow {
    /// The refund of the open `request` has that one's amounts.
    pub fn new((id, refund): &(RefundId, OrderRefund), order: &Order, request: Option<&ProviderRequest>) -> RefundRow {
        let amounts: Vec<Option<u64>> = match request.filter(|request| request.claim == *id) {
            Some(request) => request.amounts.clone(),
            None => order.lines.iter().map(|line| refund.amount_of(line.ticket)).collect(),
        };
        let names_show =
            RefundReason::from(refund.reason) == RefundReason::Cancellation && !order.exchanged().is_empty();
        RefundRow {
            show_id: refund.lines.first().and_then(|line| line.show).filter(|_| names_show),
            id: *id,
            status: refund.status.into(),
            reason: refund.reason.into(),
            attempt: refund.attempt,
            key_scope: refund.tagged.key_scope.clone(),
            amount_minor: amounts.iter().flatten().sum(),
            amounts,
            untagged: refund.untagged,
            channel: refund.channel.into(),
            reference: refund.reference.clone(),
        }
    }
}

/// Where the money of a captured charge is, in minor units. What was captured equals what is kept, plus what was
/// returned, plus what is owed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ChargeBalance {
    pub captured_minor: u64,
    pub kept_minor: u64,
    pub returned_minor: u64,
    pub owed_minor: u64,
    /// The part of `returnedMinor` that was paid in another way, and that the provider still holds.
    pub manual_minor: u64,
    /// The money that the payer has got beyond the charge. It is no part of the amounts above.
    #[serde(default)]
    pub overpaid_minor: u64,
}

impl From<ChargeAccount> for ChargeBalance {
    fn from(account: ChargeAccount) -> ChargeBalance {
        let ChargeAccount {
            captured_minor, kept_minor, returned_minor, owed_minor, manual_minor, overpaid_minor, ..
        } = account;
        ChargeBalance { captured_minor, kept_minor, returned_minor, owed_minor, manual_minor, overpaid_minor }
    }
}
