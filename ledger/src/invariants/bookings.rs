//! Checks the bookings: they add up to the sales and their tax, and receipt numbers have no gap and no repeat.

use std::collections::BTreeMap;

use super::Scan;
use crate::entities::{
    Booking, BookingKind, Order, ReceiptCounter, ReceiptNumber, ResaleTotals, Sale, TaxRate, Ticket,
};
use crate::id::{OrderId, UserId};
use crate::query;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;
use crate::takings::{Scope, TakingsKey};

/// The counters that follow from the bookings.
#[derive(Default)]
pub(super) struct BookingRecount {
    last: BTreeMap<UserId, ReceiptNumber>,
    resales: BTreeMap<TakingsKey, ResaleTotals>,
}

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_bookings(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        let bookings = self.state.bookings_of(id)?;
        for table in [Table::Bookings, Table::BookingsByTime] {
            *self.indexed.entry(table).or_default() += bookings.len() as u64;
        }
        if bookings.is_empty() && !query::bookings_are_complete(self.state) {
            return Ok(());
        }
        for line in &order.lines {
            let ticket: Ticket = self.state.row_required(Table::Tickets, line.ticket.as_bytes())?;
            let key = keys::sale(ticket.seller, id, line.ticket);
            let Some(sale) = self.state.row::<Sale>(Table::Sales, &key)? else { continue };
            let (mut sales, mut kept_minor) = (0, 0);
            for (at, booking) in bookings.iter().enumerate().filter(|(_, it)| !it.kind.is_overpayment()) {
                let Some(booked) = booking.lines.iter().find(|it| it.ticket == line.ticket) else { continue };
                sales += u32::from(booking.kind == BookingKind::Sale);
                kept_minor += booking.kind.sign() * booked.gross_minor as i64;
                let Some(more) = ResaleTotals::of_last(&bookings[..=at], line.ticket) else { continue };
                for scope in Scope::all_of(ticket.seller, &sale) {
                    self.bookings.resales.entry(scope.key(booking.booked_ms, sale.currency)).or_default().add(&more);
                }
            }
            let adds_up = kept_minor == sale.price_minor as i64 - sale.refunded_minor as i64;
            self.holds(sales == 1 && adds_up, || format!("order {id} has {bookings:?} for {sale:?}"));
        }
        self.check_tax(id, &bookings);
        Ok(())
    }

    /// Checks that the tax of a seller's sale, and that of all their refunds together, is that of its gross amount.
    fn check_tax(&mut self, id: OrderId, bookings: &[Booking]) {
        let mut sums = BTreeMap::<(UserId, bool, TaxRate), (i64, i64)>::new();
        for booking in bookings {
            for (rate, (gross_minor, tax_minor)) in booking.by_rate() {
                let sum = sums.entry((booking.seller, booking.kind == BookingKind::Sale, rate)).or_default();
                sum.0 += booking.kind.sign() * gross_minor as i64;
                sum.1 += booking.kind.sign() * tax_minor as i64;
            }
        }
        for ((.., rate), (gross_minor, tax_minor)) in sums {
            self.holds(rate.included_in(gross_minor.unsigned_abs()) == tax_minor.unsigned_abs(), || {
                format!("order {id} has a tax of {tax_minor} in {gross_minor} at {rate:?}")
            });
        }
    }

    /// Checks the numbers and the counters, after all orders.
    pub(super) fn check_booking_counters(&mut self) -> Result<(), StoreError> {
        self.each(Table::BookingsByTime, Scan::check_number)?;
        let BookingRecount { last, resales } = std::mem::take(&mut self.bookings);
        self.indexed.insert(Table::ReceiptCounters, last.len() as u64);
        self.indexed.insert(Table::ResaleTotals, resales.len() as u64);
        for (seller, last) in last {
            let counter: ReceiptCounter = self.state.row_required(Table::ReceiptCounters, seller.as_bytes())?;
            self.holds(counter.last == last, || {
                format!("the last receipt of {seller} is {last}, not {}", counter.last)
            });
        }
        for (key, counted) in resales {
            let stored: Option<ResaleTotals> = self.state.row(Table::ResaleTotals, &key)?;
            self.holds(stored == Some(counted), || format!("totals of resales are {stored:?}, a scan has {counted:?}"));
        }
        Ok(())
    }

    fn check_number(&mut self, key: &[u8], _: &()) -> Result<(), StoreError> {
        let (order, row_key) =
            keys::booking_at_end(key).ok_or_else(|| corrupt(Table::BookingsByTime, key, "short key"))?;
        let booking: Booking = self.state.row_required(Table::Bookings, row_key)?;
        self.holds(keys::booking_by_time(&booking, row_key) == key, || format!("a booking of {order} is misfiled"));
        let Some(number) = booking.receipt else { return Ok(()) };
        let last = self.bookings.last.insert(booking.seller, number).unwrap_or_default();
        self.holds(number > last && number == last.next(number.series), || {
            format!("receipt {number} of order {order} follows {last}")
        });
        Ok(())
    }
}
