//! The facts from which a seller's statement is made: sales and their refunds. Since version 6 of the cluster.
//!
//! A sale keeps the ticket's description as it was sold. Later edits and a second sale of the seat do not change it.
//! An exchange moves it to the new ticket, and its show follows a loose ticket into another.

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
    /// The money never arrived: the authorisation ended before its capture, or an invoice was not paid.
    NotCaptured,
    /// An earlier refund failed, or a lost dispute was won after all. The amount is negative.
    Reversal,
    /// The ticket was resold. The new sale brings the same amount.
    Resale,
    /// The payer has got this beyond the price. Only bookings have this cause, since version 8 of the cluster.
    Overpayment,
}

/// One sale's share of a refund of its order. Never changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SaleRefund {
    pub amount_minor: i64,
    pub cause: RefundCause,
    pub refunded_ms: u64,
}

/// The running totals of sales and their refunds in one currency, of all time or of a span of time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Takings {
    /// The number of sales. A ticket that was resold or sold again counts each time.
    pub sales: u64,
    /// The number of sales whose whole price has gone back. It is negative for a span of time with more reversals.
    pub sales_refunded: i64,
    pub sold_minor: u64,
    /// All money that went back, for any cause.
    pub refunded_minor: u64,
    /// The part of all refunds so far that came back to the seller.
    pub reversed_minor: u64,
}

impl Takings {
    /// Returns the money that went back and stayed so. It is negative for a span of time with more reversals.
    pub fn returned_minor(&self) -> i128 {
        i128::from(self.refunded_minor) - i128::from(self.reversed_minor)
    }

    /// Returns the money that the provider holds for these sales, before its fees.
    pub fn earned_minor(&self) -> i128 {
        i128::from(self.sold_minor) - self.returned_minor()
    }

    pub fn add(&mut self, other: &Takings) {
        self.sales = self.sales.saturating_add(other.sales);
        self.sales_refunded = self.sales_refunded.saturating_add(other.sales_refunded);
        self.sold_minor = self.sold_minor.saturating_add(other.sold_minor);
        self.refunded_minor = self.refunded_minor.saturating_add(other.refunded_minor);
        self.reversed_minor = self.reversed_minor.saturating_add(other.reversed_minor);
    }

    /// Removes a part that was added.
    pub(crate) fn subtract(&mut self, part: &Takings) {
        self.sales -= part.sales;
        self.sales_refunded -= part.sales_refunded;
        self.sold_minor -= part.sold_minor;
        self.refunded_minor -= part.refunded_minor;
        self.reversed_minor -= part.reversed_minor;
    }

    pub(crate) fn of_sale(sale: &Sale) -> Takings {
        Takings { sales: 1, sold_minor: sale.price_minor, ..Takings::default() }
    }

    /// `is_whole` tells whether the sale's whole price had gone back before the refund, and after it.
    pub(crate) fn of_refund(refund: &SaleRefund, is_whole: [bool; 2]) -> Takings {
        let sales = Takings { sales_refunded: i64::from(is_whole[1]) - i64::from(is_whole[0]), ..Takings::default() };
        match refund.amount_minor.unsigned_abs() {
            reversed_minor if refund.amount_minor < 0 => Takings { reversed_minor, ..sales },
            refunded_minor => Takings { refunded_minor, ..sales },
        }
    }
}
