//! An order with all its parts.

use holdfast_events::wire::shapes::EntityId;
use holdfast_ledger::id::OrderId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::bank_transfers::{BankOfferView, PaymentRequestView};
use crate::bookings::ReceiptView;
use crate::held::HeldView;
use crate::orders::OrderView;
use crate::payments::PaymentView;
use crate::questions::AnswerView;
use crate::seasons::RenewalView;
use crate::shows::ShowView;
use crate::tickets::ChangeView;

/// The email that confirms an order.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct OrderEmail {
    /// The address to which it goes. Empty until a guest has given one.
    pub email: String,
    /// `true`: it is not sent, because the address is unverified and has had its emails about free tickets today.
    pub withheld: bool,
    /// `true`: the caller has the order only by its emailed link, and cannot change the address.
    #[serde(default, rename = "byLink", skip_serializing_if = "std::ops::Not::not")]
    pub by_link: bool,
}

/// An order with all its parts, as they were at one log index.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = WholeOrder)]
#[serde(rename_all = "camelCase")]
pub struct WholeOrder<'a> {
    pub order: OrderView<'a>,
    /// The show that all its tickets are for, or the first date of a season ticket.
    pub show: Option<ShowView<'a>>,
    /// Its last payment.
    pub payment: Option<PaymentView<'a>>,
    /// Its payments whose money has bought nothing and goes back. `payment` can be one of them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub late_payments: Vec<PaymentView<'a>>,
    /// `true` if it is not sold, and a bank is still processing a payment for it that a restore has lost. That money
    /// completes the order if it still can, and goes back otherwise.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub awaits_lost_payment: bool,
    /// The tickets of a complete order that the caller still holds, without signatures.
    pub tickets: Vec<HeldView<'a>>,
    /// The first page of its changes.
    pub history: Vec<ChangeView>,
    pub receipts: Vec<ReceiptView>,
    pub email: OrderEmail,
    /// The ways in which it can be paid. Give this list to Stripe's form as `allowedPaymentMethodTypes`.
    pub payment_methods: Vec<String>,
    /// Present while it is unpaid and its show has terms for bank transfers, until one is requested.
    pub bank_offer: Option<BankOfferView>,
    /// Present while it waits for a bank transfer.
    pub payment_request: Option<PaymentRequestView>,
    /// The total in Stripe's units, which are not always the currency's minor units. Give it to Stripe's form as `amount`.
    pub card_amount: u64,
    /// The questions that it asks its buyer, with their answers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub answers: Vec<AnswerView>,
    /// `true` if one of its prices includes a tax.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub includes_tax: bool,
    /// While it is unpaid: one of the buyer's last orders that has expired, and that its open payment may still complete.
    /// Absent if no lock of theirs has expired since their last purchase.
    #[schema(value_type = Option<EntityId>)]
    pub pending_order_id: Option<OrderId>,
    /// The seasons in which it can be renewed now.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub renewals: Vec<RenewalView>,
}
