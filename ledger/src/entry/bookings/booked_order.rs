//! Computes an order's bookings with their tax. It reads and writes no rows.

use std::collections::BTreeMap;

use crate::entities::{
    Booking, BookingKind, BookingLine, BookingMethod, IssueMethod, Order, RefundCause, TaxRate, Ticket,
};
use crate::id::{OrderId, TicketId, UserId};
use crate::money::Currency;

/// A paid order while it is booked.
pub(crate) struct BookedOrder {
    pub(super) id: OrderId,
    pub(super) method: BookingMethod,
    pub(super) currency: Currency,
    pub(super) lines: Vec<BookedLine>,
    /// Oldest first.
    pub(super) bookings: Vec<Booking>,
}

pub(super) struct BookedLine {
    pub(super) ticket: TicketId,
    pub(super) seller: UserId,
    pub(super) price_minor: u64,
    tax_rate: TaxRate,
    is_listing: bool,
}

impl BookedOrder {
    pub(super) fn new(id: OrderId, order: &Order, tickets: &[Ticket], bookings: Vec<Booking>) -> BookedOrder {
        let lines = order.lines.iter().zip(tickets).enumerate().map(|(at, (line, ticket))| BookedLine {
            ticket: line.ticket,
            seller: ticket.seller,
            price_minor: line.price_minor,
            tax_rate: order.terms.get(at).map(|terms| terms.tax_rate).unwrap_or_default(),
            is_listing: ticket.resale_of.is_some(),
        });
        BookedOrder { id, method: method_of(order), currency: order.currency, lines: lines.collect(), bookings }
    }

    /// Returns the sellers, in the order of their first lines.
    pub(super) fn sellers(&self) -> Vec<UserId> {
        let is_first = |at: &usize| self.lines[..*at].iter().all(|line| line.seller != self.lines[*at].seller);
        (0..self.lines.len()).filter(is_first).map(|at| self.lines[at].seller).collect()
    }

    /// Returns the gross amount of each rate that a seller has refunded so far.
    fn credited(&self, seller: UserId) -> BTreeMap<TaxRate, u64> {
        let mut credited = BTreeMap::<TaxRate, u64>::new();
        let is_credit = |kind: BookingKind| kind != BookingKind::Sale && !kind.is_overpayment();
        for booking in self.bookings.iter().filter(|it| it.seller == seller && is_credit(it.kind)) {
            for line in &booking.lines {
                let sum = credited.entry(line.tax_rate).or_default();
                *sum = sum.saturating_add_signed(-booking.kind.sign() * line.gross_minor as i64);
            }
        }
        credited
    }

    /// Returns a seller's booking without a receipt, or `None` if `amount` selects none of their lines.
    pub(super) fn booking(
        &self,
        (seller, kind): (UserId, BookingKind),
        booked_ms: u64,
        amount: impl Fn(&BookedLine) -> Option<u64>,
    ) -> Option<Booking> {
        let mut sums = if kind == BookingKind::Sale { BTreeMap::new() } else { self.credited(seller) };
        let mut lines = Vec::new();
        for line in self.lines.iter().filter(|line| line.seller == seller) {
            let Some(gross_minor) = amount(line) else { continue };
            let (tax_rate, sum) = (line.tax_rate, sums.entry(line.tax_rate).or_default());
            let tax_before = tax_rate.included_in(*sum);
            *sum = match kind {
                BookingKind::Reversal(_) => sum.saturating_sub(gross_minor),
                BookingKind::Sale | BookingKind::Refund(_) => *sum + gross_minor,
            };
            let tax_minor = tax_rate.included_in(*sum).abs_diff(tax_before);
            let is_resale = kind.cause().map_or(line.is_listing, |cause| cause == RefundCause::Resale);
            lines.push(BookingLine { ticket: line.ticket, tax_rate, gross_minor, tax_minor, is_resale });
        }
        let (method, currency, refund, reference, receipt) = (self.method, self.currency, None, None, None);
        let booking =
            Booking { seller, kind, method, currency, booked_ms, lines, refund, reference, receipt, issuer: 0 };
        (!booking.lines.is_empty()).then_some(booking)
    }

    /// Returns the sale of each seller.
    pub(super) fn sales(&self, sold_ms: u64) -> Vec<Booking> {
        let sale = |seller| self.booking((seller, BookingKind::Sale), sold_ms, |line| Some(line.price_minor));
        self.sellers().into_iter().filter_map(sale).collect()
    }
}

/// Returns the sale that an unpaid order of one seller would be, with its tax.
pub(crate) fn expected_sale(id: OrderId, order: &Order, tickets: &[Ticket], at_ms: u64) -> Booking {
    let booked = BookedOrder { method: BookingMethod::External, ..BookedOrder::new(id, order, tickets, Vec::new()) };
    booked.sales(at_ms).swap_remove(0)
}

fn method_of(order: &Order) -> BookingMethod {
    match order.issued.map(|issued| issued.method) {
        Some(IssueMethod::Cash) => BookingMethod::Cash,
        Some(IssueMethod::Terminal) => BookingMethod::Terminal,
        Some(IssueMethod::External) => BookingMethod::External,
        Some(IssueMethod::Invoice) => BookingMethod::Invoice,
        Some(IssueMethod::Complimentary) => BookingMethod::Complimentary,
        None if order.payments.is_empty() => BookingMethod::Free,
        None => BookingMethod::Card,
    }
}
