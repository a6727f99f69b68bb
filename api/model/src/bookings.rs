//! Receipts, credit notes, and the bookings of which the accountant's file is made.

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::entities::{BookingMethod, Issuer};
use holdfast_ledger::id::{OrderId, RefundId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::sales::CauseView;
use crate::seasons::SeasonLineView;
use crate::seat::SeatView;

/// A receipt or a credit note. Its amounts are positive, and never change.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = Receipt)]
#[serde(rename_all = "camelCase")]
pub struct ReceiptView {
    #[serde(deserialize_with = "crate::unknown::value")]
    pub kind: ReceiptKind,
    /// `A`, and later letters after each restore from a backup.
    pub series: String,
    /// Counts from 1 in each series of a seller. Receipts and credit notes share the sequence.
    pub number: u64,
    /// Series and number as they are printed: `A-000042`.
    pub label: String,
    /// The language in which it was issued. Absent: English.
    pub language: Option<String>,
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    pub issued_at: Rfc3339,
    #[schema(value_type = EntityId)]
    pub seller_id: UserId,
    /// The seller as of that day. Absent once they have erased their account.
    pub seller: Option<IssuerView>,
    #[serde(deserialize_with = "crate::unknown::value")]
    pub method: MethodView,
    /// `true` if the document calls the method `card` "Online", as those from cluster version 10 on do.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub online: bool,
    /// Present and true if the method `external` was a bank transfer.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub by_bank_transfer: bool,
    /// The cause of a credit note. A receipt has `reversal` if it cancels a credit note whose money came back.
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub cause: Option<CauseView>,
    /// The label of the sale's receipt, in all later documents of its order and seller.
    pub corrects: Option<String>,
    /// The label of the credit note that a `reversal` cancels.
    pub cancels: Option<String>,
    /// The answers to the questions with `onReceipt`, or else the name of an order on invoice. A correction does not
    /// change it.
    pub customer: Option<String>,
    /// The answers in `customer`, with their labels. Absent for a name, and if it was given before cluster version 11.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub customer_lines: Vec<CustomerLineView>,
    /// The latest correction of the customer.
    pub correction: Option<CorrectionView>,
    /// Present and true on the receipt of a sale, if the order has a customer that a correction can add.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub correctable: bool,
    #[schema(value_type = Option<EntityId>)]
    pub refund_id: Option<RefundId>,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub net: Price,
    pub tax: Price,
    pub gross: Price,
    /// The sums of each tax rate, the lowest rate first.
    pub rates: Vec<RateView>,
    /// The tickets, as they were sold.
    pub lines: Vec<BookingLineView>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ReceiptKind {
    Receipt,
    CreditNote,
}

/// An answer to a question with `onReceipt`, or the name of an order on invoice.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ReceiptCustomerLine)]
pub struct CustomerLineView {
    /// The label that the question had then. Absent for the name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub label: Option<String>,
    pub value: String,
}

/// The customer that the seller's staff have added to an issued receipt.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ReceiptCorrection)]
#[serde(rename_all = "camelCase")]
pub struct CorrectionView {
    pub corrected_at: Rfc3339,
    pub customer_lines: Vec<CustomerLineView>,
}

/// The seller on a receipt. Members that the profile lacked are empty.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ReceiptSeller)]
#[serde(rename_all = "camelCase")]
pub struct IssuerView {
    pub name: String,
    pub legal_name: String,
    pub address: String,
    pub tax_number: String,
    /// A line such as the reason for an exemption from tax.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tax_note: Option<String>,
}

/// The sums of one tax rate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ReceiptRate)]
#[serde(rename_all = "camelCase")]
pub struct RateView {
    /// In percent, such as `7.7`.
    pub tax_rate: String,
    pub net: Price,
    pub tax: Price,
    pub gross: Price,
}

/// Only `card` passes through the payment provider. `free` is a buyer's own order that cost nothing, and `manual` a
/// refund of a card payment that was paid in another way. `external` is the organiser's own payment provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = BookingMethod)]
#[serde(rename_all = "snake_case")]
pub enum MethodView {
    Card,
    Cash,
    Terminal,
    Invoice,
    Complimentary,
    Free,
    Manual,
    External,
    /// A method that only a newer node knows.
    #[serde(skip)]
    Unknown,
}

holdfast_events::same_variants!(BookingMethod => MethodView: Card, Cash, Terminal, Invoice, Complimentary, Free, Manual, External);

/// One ticket's part of a booking.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = BookingLine)]
#[serde(rename_all = "camelCase")]
pub struct BookingLineView {
    #[schema(value_type = EntityId)]
    pub ticket_id: TicketId,
    pub title: String,
    /// The name of the ticket's category. Absent for a loose ticket.
    pub category: Option<String>,
    /// Absent for the standard price, and for locks from before cluster version 7.
    pub price_name: Option<String>,
    /// The name of the discount that has lowered its price.
    pub discount: Option<String>,
    /// True for the sale of a resold ticket, and for the refund to its reseller.
    pub resale: bool,
    /// The rate at the time of the lock, in percent.
    pub tax_rate: String,
    pub net: Price,
    /// The line's share of the tax of its rate.
    pub tax: Price,
    pub gross: Price,
    #[serde(flatten)]
    pub seat: SeatView<'static>,
    /// Present for a line of a season ticket.
    pub season: Option<SeasonLineView>,
}

/// The money of one seller that moved in one order at one time. Its amounts are positive.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Booking)]
#[serde(rename_all = "camelCase")]
pub struct BookingView {
    pub kind: BookingKindView,
    /// The cause of a refund, or of the refund that is reversed.
    pub cause: Option<CauseView>,
    pub method: MethodView,
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    /// The organiser's own id of the order.
    pub external_id: Option<String>,
    pub booked_at: Rfc3339,
    /// The label of its receipt or credit note, if it has one.
    pub receipt: Option<String>,
    /// The provider's id of the order's charge.
    pub provider_id: Option<String>,
    /// The provider's id of the refund or dispute. Before cluster version 8, only a refund from its dashboard got one.
    pub provider_refund_id: Option<String>,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    /// The tickets, with the present start and venue of an organised show.
    pub lines: Vec<BookingLineView>,
}

/// With `reversal`, the money of a refund is with the seller again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = BookingKind)]
#[serde(rename_all = "snake_case")]
pub enum BookingKindView {
    Sale,
    Refund,
    Reversal,
}

/// The sum of a period's bookings with one currency, method and tax rate. Refunds are subtracted.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = BookingTotal)]
#[serde(rename_all = "camelCase")]
pub struct BookingTotalView {
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub method: MethodView,
    /// In percent, such as `7.7`.
    pub tax_rate: String,
    /// The number of the bookings' lines.
    pub lines: u64,
    pub net_minor: i64,
    pub tax_minor: i64,
    pub gross_minor: i64,
}

impl From<Issuer> for IssuerView {
    fn from(Issuer { name, legal_name, address, tax_number, tagged }: Issuer) -> IssuerView {
        IssuerView { name, legal_name, address, tax_number, tax_note: tagged.tax_note }
    }
}
