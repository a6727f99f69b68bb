//! Bookings: a seller's dated record of each sale and each refund, with its tax and its receipt. Since version 7 of the
//! cluster.
//!
//! The money of a booking never changes, and only an exchange changes its tickets. Money that comes back to the seller
//! after a refund gets a booking of its own.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use super::organiser::{Profile, ProfileDetails, ProfileFields};
use super::sale::RefundCause;
use super::tax_rate::TaxRate;
use crate::id::{RefundId, TicketId, UserId};
use crate::money::Currency;

/// The terms that a lock freezes with the price of a line. A loose ticket has the default.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineTerms {
    /// The name of the category.
    pub category: Option<String>,
    /// `None` for the standard price.
    pub price_name: Option<String>,
    pub tax_rate: TaxRate,
}

/// The direction of a booking's money.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum BookingKind {
    Sale,
    Refund(RefundCause),
    /// Money of a refund with this cause is with the seller again: the refund has failed, or a dispute was won.
    Reversal(RefundCause),
}

impl BookingKind {
    /// Returns 1 if the seller gets the money, and -1 if they give it.
    pub fn sign(self) -> i64 {
        if matches!(self, BookingKind::Refund(_)) { -1 } else { 1 }
    }

    /// Returns whether the money is beyond the price, so that it changes no sale and no tax.
    pub fn is_overpayment(self) -> bool {
        self.cause() == Some(RefundCause::Overpayment)
    }

    /// Returns `None` for a sale.
    pub fn cause(self) -> Option<RefundCause> {
        match self {
            BookingKind::Sale => None,
            BookingKind::Refund(cause) | BookingKind::Reversal(cause) => Some(cause),
        }
    }
}

/// How a booking's money travels. Only that of `Card` passes through the provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum BookingMethod {
    Card,
    Cash,
    Terminal,
    Invoice,
    Complimentary,
    /// The buyer's own order cost nothing.
    Free,
    /// A refund of a card payment that an operator has paid in another way.
    Manual,
    /// Since version 9 of the cluster.
    External,
}

/// One ticket's part of a booking.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct BookingLine {
    pub ticket: TicketId,
    pub tax_rate: TaxRate,
    pub gross_minor: u64,
    /// The line's share of the tax, which is computed once for all lines of its rate.
    pub tax_minor: u64,
    /// Whether the line is the sale of a resale's listing, or the refund to its reseller.
    pub is_resale: bool,
}

/// The number of a receipt or credit note. Both kinds share a seller's sequence.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ReceiptNumber {
    /// The ledger's lineage, so each restore begins a series.
    pub series: u16,
    /// Counts from 1 in each series.
    pub number: u64,
}

impl ReceiptNumber {
    /// Returns the series in letters: `A` to `Z`, then `AA`.
    pub fn series_name(self) -> String {
        let (mut letters, mut rest) = (Vec::new(), u32::from(self.series) + 1);
        while rest > 0 {
            letters.push(char::from(b'A' + ((rest - 1) % 26) as u8));
            rest = (rest - 1) / 26;
        }
        letters.into_iter().rev().collect()
    }

    /// Returns the number after this one, in a ledger of `lineage`.
    pub fn next(self, lineage: u16) -> ReceiptNumber {
        ReceiptNumber { series: lineage, number: if self.series == lineage { self.number + 1 } else { 1 } }
    }
}

impl fmt::Display for ReceiptNumber {
    /// Formats the number as `A-000042`, which no spreadsheet takes for a date.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{:06}", self.series_name(), self.number)
    }
}

/// The seller as a receipt names them. Fields that the profile lacks are empty.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Issuer {
    pub name: String,
    pub legal_name: String,
    pub address: String,
    pub tax_number: String,
    #[serde(skip)]
    pub tagged: ProfileFields,
}

impl From<Profile> for Issuer {
    fn from(Profile { details, tagged, .. }: Profile) -> Issuer {
        let ProfileDetails { name, legal_name, address, tax_number, .. } = details;
        Issuer { name, legal_name, address, tax_number, tagged }
    }
}

/// A seller's last receipt.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReceiptCounter {
    pub last: ReceiptNumber,
    /// The revision of the seller's newest [`Issuer`], from 1.
    pub issuer: u32,
}

/// The money of one seller that moved in one order at one time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Booking {
    pub seller: UserId,
    pub kind: BookingKind,
    pub method: BookingMethod,
    pub currency: Currency,
    pub booked_ms: u64,
    /// In the order of the order's lines. Never empty.
    pub lines: Vec<BookingLine>,
    /// `None` for a sale, and if the money is not that of exactly one refund.
    pub refund: Option<RefundId>,
    /// The provider's id of the refund or dispute. Below version 8, only a refund that was made there has it.
    pub reference: Option<String>,
    /// `None` if the sale was free or its seller had no profile, and for an overpayment.
    pub receipt: Option<ReceiptNumber>,
    /// The revision of the [`Issuer`] on the receipt, or 0 without one.
    pub issuer: u32,
}

impl Booking {
    pub fn gross_minor(&self) -> u64 {
        self.lines.iter().map(|line| line.gross_minor).sum()
    }

    pub fn tax_minor(&self) -> u64 {
        self.lines.iter().map(|line| line.tax_minor).sum()
    }

    /// Returns the gross amount and the tax of each rate.
    pub fn by_rate(&self) -> BTreeMap<TaxRate, (u64, u64)> {
        let mut sums = BTreeMap::<TaxRate, (u64, u64)>::new();
        for line in &self.lines {
            let (gross_minor, tax_minor) = sums.entry(line.tax_rate).or_default();
            *gross_minor += line.gross_minor;
            *tax_minor += line.tax_minor;
        }
        sums
    }
}

/// The part of [`Takings`](super::Takings) that resales have caused. It is negative for a span of time that undoes more
/// than it adds.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResaleTotals {
    /// The number of sales whose ticket was resold, and that do not count as refunded because a part of the price stays.
    pub replaced: i64,
    /// The money that went to resellers.
    pub refunded_minor: i64,
}

impl ResaleTotals {
    pub fn add(&mut self, other: &ResaleTotals) {
        self.replaced = self.replaced.saturating_add(other.replaced);
        self.refunded_minor = self.refunded_minor.saturating_add(other.refunded_minor);
    }

    /// Returns a ticket's part, after these bookings of its order.
    pub(crate) fn of_ticket(bookings: &[Booking], ticket: TicketId) -> ResaleTotals {
        let (mut kept_minor, mut refunded_minor) = (0, 0);
        for booking in bookings.iter().filter(|booking| !booking.kind.is_overpayment()) {
            for line in booking.lines.iter().filter(|line| line.ticket == ticket) {
                let amount_minor = booking.kind.sign() * line.gross_minor as i64;
                kept_minor += amount_minor;
                refunded_minor -= if booking.kind.cause() == Some(RefundCause::Resale) { amount_minor } else { 0 };
            }
        }
        ResaleTotals { replaced: i64::from(refunded_minor > 0 && kept_minor > 0), refunded_minor }
    }

    /// Returns what the last of an order's bookings adds for a ticket, or `None` if that is nothing.
    pub(crate) fn of_last(bookings: &[Booking], ticket: TicketId) -> Option<ResaleTotals> {
        let (_, earlier) = bookings.split_last()?;
        let [was, is] = [earlier, bookings].map(|bookings| ResaleTotals::of_ticket(bookings, ticket));
        let (replaced, refunded_minor) = (is.replaced - was.replaced, is.refunded_minor - was.refunded_minor);
        (was != is).then_some(ResaleTotals { replaced, refunded_minor })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_lineage_has_a_series_of_its_own() {
        let first = ReceiptNumber::default().next(0);
        let numbers = [first, first.next(0), first.next(1), first.next(25), first.next(26), first.next(u16::MAX)];
        let wanted = ["A-000001", "A-000002", "B-000001", "Z-000001", "AA-000001", "CRXP-000001"];
        assert_eq!(numbers.map(|number| number.to_string()), wanted);
    }
}
