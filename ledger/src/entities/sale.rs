//! The facts from which a seller's statement is made: sales and their refunds. Since version 6 of the cluster.
//!
//! A sale keeps the ticket's description as it was sold. Later edits and a second sale of the seat do not change it.

use serde::{Deserialize, Serialize};

use crate::id::ShowId;
use crate::listing::TicketDetails;
use crate::money::Currency;

/// The sale of one ticket in one order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sale {
    pub title: String,
    pub details: TicketDetails,
    pub zone: Option<String>,
    pub show: Option<ShowId>,
    pub price_minor: u64,
    pub currency: Currency,
    pub sold_ms: u64,
    /// The sum of the sale's refunds. The sales of an order together have the order's refunded amount, or its total if
    /// the payment was never captured.
    pub refunded_minor: u64,
    /// The number of the sale's [`SaleRefund`] rows.
    pub refunds: u32,
}

/// Why a sale's money went back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RefundCause {
    Refund,
    /// The buyer's bank took the money back.
    Chargeback,
    /// The authorisation ended before its capture, so the money never arrived.
    NotCaptured,
    /// An earlier refund failed, or a lost dispute was won after all. The amount is negative.
    Reversal,
}

/// One sale's share of a refund of its order. Never changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SaleRefund {
    pub amount_minor: i64,
    pub cause: RefundCause,
    pub refunded_ms: u64,
}
