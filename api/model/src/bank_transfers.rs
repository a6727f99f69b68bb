//! Bank transfers: an organiser's account, a show's terms, and what an order shows of its transfer.

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::entities::BankAccount;
use holdfast_ledger::id::OrderId;
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::BankObstacle;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::bookings::{BookingLineView, CustomerLineView, IssuerView, RateView};

/// The account to which buyers transfer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = BankAccount)]
pub struct BankAccountView {
    pub holder: String,
    /// In capitals, without spaces.
    pub iban: String,
    /// A line such as the bank's name and BIC.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

/// An organiser's account, and their permission to use it. `holder` and `iban` are absent until the owner has set them.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[schema(as = OwnBankAccount)]
pub struct OwnBankAccountView {
    /// Whether an operator has allowed the organiser to take bank transfers.
    pub permitted: bool,
    pub holder: Option<String>,
    pub iban: Option<String>,
    pub note: Option<String>,
}

/// The terms on which a show offers bank transfers.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[schema(as = BankTerms)]
#[serde(rename_all = "camelCase")]
pub struct BankTermsView {
    pub days_to_pay: u32,
    /// The share of each category that may await a transfer.
    pub percent_max: u32,
}

/// What a request for a bank transfer would get now: either `payBy` or `reason`.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[schema(as = BankOffer)]
#[serde(rename_all = "camelCase")]
pub struct BankOfferView {
    pub pay_by: Option<Rfc3339>,
    pub reason: Option<BankObstacleName>,
}

/// The bank transfer by which an order is paid, or was to be paid.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = BankTransfer)]
#[serde(rename_all = "camelCase")]
pub struct BankTransferView {
    /// The creditor reference (ISO 11649), without spaces.
    pub reference: String,
    /// The time by which the buyer is asked to pay. The lock ends later, at the order's `expiresAt`.
    pub pay_by: Rfc3339,
    /// Absent once the buyer must not pay: the order is sold or has ended, or its organiser may no longer take the money.
    pub account: Option<BankAccountView>,
    /// The money that has arrived and bought nothing, until staff have repaid it.
    pub repayment_due: Option<Price>,
    /// The sum of such money that they have repaid.
    pub repaid: Option<Price>,
}

/// The request to pay an order by bank transfer, as it is now. It is no invoice, and has no number of its own.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = PaymentRequest)]
#[serde(rename_all = "camelCase")]
pub struct PaymentRequestView {
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    pub requested_at: Rfc3339,
    /// The end of the lock.
    pub expires_at: Rfc3339,
    pub bank_transfer: BankTransferView,
    /// Absent if the organiser has no profile.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seller: Option<IssuerView>,
    /// The answers to the questions with `onReceipt`, or else the order's name.
    pub customer_lines: Vec<CustomerLineView>,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub net: Price,
    pub tax: Price,
    /// The amount to transfer.
    pub gross: Price,
    /// The sums of each tax rate, the lowest rate first.
    pub rates: Vec<RateView>,
    pub lines: Vec<BookingLineView>,
}

/// Why an order cannot be paid by bank transfer. `not_offered`: the show has no terms, or its organiser no account or
/// permission. `too_late`: the show starts within five days. `other_tickets`: the order has a ticket of another show or
/// from a resale. `share_used`: too many tickets of a category would await a transfer. `unverified`: the buyer has no account
/// with a confirmed address.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = BankObstacle)]
#[serde(rename_all = "snake_case")]
pub enum BankObstacleName {
    NotOffered,
    TooLate,
    WaitingRoom,
    OtherTickets,
    ShareUsed,
    Unverified,
}

impl From<BankObstacle> for BankObstacleName {
    fn from(obstacle: BankObstacle) -> BankObstacleName {
        match obstacle {
            BankObstacle::NotOffered => BankObstacleName::NotOffered,
            BankObstacle::TooLate => BankObstacleName::TooLate,
            BankObstacle::WaitingRoom => BankObstacleName::WaitingRoom,
            BankObstacle::OtherTickets => BankObstacleName::OtherTickets,
            BankObstacle::ShareUsed { .. } => BankObstacleName::ShareUsed,
            BankObstacle::Unverified => BankObstacleName::Unverified,
        }
    }
}

impl From<BankAccount> for BankAccountView {
    fn from(BankAccount { holder, iban, note }: BankAccount) -> BankAccountView {
        BankAccountView { holder, iban, note: Some(note).filter(|note| !note.is_empty()) }
    }
}
