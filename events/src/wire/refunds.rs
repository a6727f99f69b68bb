//! The body of the events about refunds, and the names of their statuses and reasons.

use holdfast_ledger::entities;
use holdfast_ledger::id::{OrderId, PaymentId, RefundId, ShowId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::mirror::mirrored;
use super::values::{CurrencyCode, IdText, Price};

mirrored! {
    /// `owed` waits for its turn, `requested` for the payments service, and `pending` for the card issuer.
    RefundState of RefundStatus { Owed, Requested, Pending, Done, Failed }
}

mirrored! {
    /// Why money goes back. With `operator`, `request`, `cancellation` and `move`, the tickets go back too.
    RefundReason of RefundReason { Operator, Request, Resale, Cancellation, Move, Amount, Provider }
}

mirrored! {
    /// How the money travels: `ledger` at our request, `provider` by a refund made there, `dispute` by a chargeback,
    /// `manual` in another way, and `box_office` from the organiser's staff.
    RefundChannel of RefundChannel { Ledger, Provider, Dispute, Manual, BoxOffice }
}

mirrored! {
    /// What a refund waits for: the decision of a `dispute`, money in the shop's `balance` at the provider, or `cover`
    /// by its seller's balance.
    RefundHold of RefundHold { Dispute, Balance, Cover }
}

mirrored! {
    /// How money of a charge has moved.
    MovementKind of MovementKind { Capture, Refund, RefundReturned, Chargeback, ChargebackReversed, BankTransfer }
}

mirrored! {
    /// The state of a refund at the provider, or of a chargeback.
    RepaymentState of RepaymentState { Pending, Done, Failed }
}

mirrored! {
    /// How the buyer pays at the box office. The payment provider has none of this money.
    IssueMethod of IssueMethod { Complimentary, Cash, Terminal, Invoice, External }
}

impl Default for RefundChannel {
    fn default() -> RefundChannel {
        entities::RefundChannel::default().into()
    }
}

impl RefundChannel {
    pub fn is_ledger(&self) -> bool {
        *self == RefundChannel::Ledger
    }
}

/// The refund that has changed an order, as it was then.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NamedRefund {
    #[schemars(with = "IdText")]
    pub id: RefundId,
    pub reason: RefundReason,
    pub channel: RefundChannel,
}

/// The part of a refund that concerns one ticket.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct RefundTicket {
    #[schemars(with = "IdText")]
    pub id: TicketId,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<IdText>")]
    pub show_id: Option<ShowId>,
    pub amount: Price,
}

impl RefundTicket {
    pub(super) fn of(line: &entities::RefundLine, currency: Currency) -> RefundTicket {
        RefundTicket { id: line.ticket, show_id: line.show, amount: Price::new(line.amount_minor, currency) }
    }
}

/// `refund:*`: a refund after the change.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Refund {
    #[schemars(with = "IdText")]
    pub id: RefundId,
    /// Rises by one with every change. 0 when it is first owed.
    pub version: u64,
    #[schemars(with = "IdText")]
    pub order_id: OrderId,
    /// Absent for an order that cost nothing, or that the box office issued.
    #[serde(default)]
    #[schemars(with = "Option<IdText>")]
    pub payment_id: Option<PaymentId>,
    /// The payer.
    #[schemars(with = "IdText")]
    pub user_id: UserId,
    pub reason: RefundReason,
    pub status: RefundState,
    /// Absent for `ledger`.
    #[serde(default, skip_serializing_if = "RefundChannel::is_ledger")]
    pub channel: RefundChannel,
    /// It shrinks if the money reaches the payer in another way first.
    pub amount: Price,
    #[schemars(with = "CurrencyCode")]
    pub currency: Currency,
    pub tickets: Vec<RefundTicket>,
    /// Counts from 0, and rises with each retry under a new idempotency key.
    pub attempt: u32,
    /// The provider's code, if the refund has failed.
    pub failure: Option<String>,
    /// Present and true if an import has made the change, and the buyer is not told of it.
    pub silent: Option<bool>,
    /// Present and true if it cancels an invoice that was never paid, so that no money has moved.
    pub unpaid: Option<bool>,
    /// Present and true if it undoes an import, so that no money has moved.
    pub undoes_import: Option<bool>,
}
