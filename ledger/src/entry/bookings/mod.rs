//! Books sales and refunds with their tax. Since version 7 of the cluster.
//!
//! Tax is included in the price, and is computed once for each rate of a booking. A refund's tax is the tax of all that
//! has gone back at its rate, less that of the earlier refunds. So the refunds of a whole order add up to its sale.

mod customers;
mod earlier;
mod receipts;
mod refunds;

use std::collections::BTreeMap;

pub(crate) use customers::customer_lines;
pub(crate) use refunds::Posting;

use crate::entities::{
    Booking, BookingKind, BookingLine, BookingMethod, IssueMethod, LineTerms, Order, RefundCause, ResaleTotals, Sale,
    TaxRate, Ticket,
};
use crate::entry::Entry;
use crate::entry::orders::locks::Pick;
use crate::id::{OrderId, TicketId, UserId};
use crate::money::Currency;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::takings::Scope;
use crate::version::Feature;

/// A paid order while it is booked.
pub(crate) struct BookedOrder {
    id: OrderId,
    method: BookingMethod,
    currency: Currency,
    lines: Vec<BookedLine>,
    /// Oldest first.
    bookings: Vec<Booking>,
}

struct BookedLine {
    ticket: TicketId,
    seller: UserId,
    price_minor: u64,
    tax_rate: TaxRate,
    is_listing: bool,
}

impl BookedOrder {
    fn new(id: OrderId, order: &Order, tickets: &[Ticket], bookings: Vec<Booking>) -> BookedOrder {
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
    fn sellers(&self) -> Vec<UserId> {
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
    fn booking(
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
    fn sales(&self, sold_ms: u64) -> Vec<Booking> {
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

impl<S: Write> Entry<'_, S> {
    fn has_bookings(&self) -> bool {
        Feature::Receipts.enabled(self.state.meta.version)
    }

    /// Returns the terms of each ticket that is about to be locked, or none if all are loose. Since version 8, a
    /// resold ticket keeps the name of its price.
    pub fn frozen_terms(&mut self, picks: &[Pick]) -> Result<Vec<LineTerms>, StoreError> {
        if !self.has_bookings() || picks.iter().all(|pick| pick.ticket.allocation.is_none()) {
            return Ok(Vec::new());
        }
        let terms = |pick: &Pick| -> Result<LineTerms, StoreError> {
            let Some(allocation) = pick.ticket.allocation else { return Ok(LineTerms::default()) };
            let category = self.category_required(allocation.category)?;
            let price = category.prices.iter().find(|price| Some(price.id) == pick.price_id);
            let price_name = price.map(|price| price.name.clone());
            let mut terms =
                LineTerms { category: Some(category.name.clone()), price_name, tax_rate: category.tax_rate };
            if let Some(resold) = pick.ticket.resale_of.filter(|_| Feature::Journal.enabled(self.state.meta.version)) {
                let order = self.order_required(self.resale_required(resold.resale)?.order)?;
                let first = order.lines.iter().zip(order.terms).find(|(line, _)| line.ticket == resold.ticket);
                terms.price_name = first.and_then(|(_, first)| first.price_name);
            }
            Ok(terms)
        };
        picks.iter().map(terms).collect()
    }

    /// Books the sale of an order that has just become complete, with a receipt from each seller who has a profile.
    pub fn book_sale(&mut self, id: OrderId, order: &Order, tickets: &[Ticket]) -> Result<(), StoreError> {
        if !self.has_bookings() {
            return Ok(());
        }
        let mut booked = BookedOrder::new(id, order, tickets, Vec::new());
        for mut booking in booked.sales(self.now_ms()) {
            if booking.gross_minor() > 0 {
                self.issue_receipt(&mut booking)?;
            }
            self.write_booking(&mut booked, booking)?;
        }
        self.name_customers(id, order, &booked.bookings)
    }

    fn write_booking(&mut self, booked: &mut BookedOrder, booking: Booking) -> Result<(), StoreError> {
        let key = keys::booking(booked.id, booked.bookings.len() as u32);
        self.state.insert(Table::Bookings, &key, &booking)?;
        self.state.mark(Table::BookingsByTime, &keys::booking_by_time(&booking, &key))?;
        booked.bookings.push(booking);
        self.touch(booked.id);
        self.count_resales(booked)
    }

    /// Adds the order's last booking to the totals of resales.
    fn count_resales(&mut self, booked: &BookedOrder) -> Result<(), StoreError> {
        let Some(booking) = booked.bookings.last().filter(|it| it.kind != BookingKind::Sale) else { return Ok(()) };
        for line in &booking.lines {
            let Some(more) = ResaleTotals::of_last(&booked.bookings, line.ticket) else { continue };
            let sale: Sale =
                self.state.row_required(Table::Sales, &keys::sale(booking.seller, booked.id, line.ticket))?;
            for scope in Scope::all_of(booking.seller, &sale) {
                let key = scope.key(booking.booked_ms, sale.currency);
                let mut totals: ResaleTotals = self.state.row(Table::ResaleTotals, &key)?.unwrap_or_default();
                totals.add(&more);
                self.state.put(Table::ResaleTotals, &key, &totals)?;
            }
        }
        Ok(())
    }
}
