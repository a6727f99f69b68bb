//! Books sales and refunds with their tax. Since version 7 of the cluster.
//!
//! Tax is included in the price, and is computed once for each rate of a booking. A refund's tax is the tax of all that
//! has gone back at its rate, less that of the earlier refunds. So the refunds of a whole order add up to its sale.

pub(crate) mod booked_order;
mod customers;
mod earlier;
mod receipts;
mod refunds;

pub(crate) use refunds::Posting;

use self::booked_order::BookedOrder;
use crate::entities::{Booking, BookingKind, LineTerms, Order, ResaleTotals, Sale, Ticket};
use crate::entry::Entry;
use crate::entry::orders::locks::Pick;
use crate::id::OrderId;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::takings::Scope;
use crate::version::Feature;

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
