//! Books the sales and refunds from before version 7 of the cluster, at their own times, without tax or receipts.
//!
//! The migration of refunds reaches every order. One that is refunded before that is booked by that command.

use super::Posting;
use super::booked_order::BookedOrder;
use crate::entities::{Order, RefundCause, Sale, SaleRefund};
use crate::entry::Entry;
use crate::id::{OrderId, TicketId};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

/// The tickets' amounts that went back at one time for one cause.
type EarlierRefund = ((u64, RefundCause), Vec<(TicketId, i64)>);

impl<S: Write> Entry<'_, S> {
    /// Books what an order's sales have recorded, unless it has bookings.
    pub fn book_earlier(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        self.open_bookings(id, order).map(drop)
    }

    /// Reads the bookings of an order, after it has written those that it lacks.
    pub(super) fn open_bookings(&mut self, id: OrderId, order: &Order) -> Result<BookedOrder, StoreError> {
        let mut booked = BookedOrder::new(id, order, &self.tickets_of(order)?, self.state.bookings_of(id)?);
        if !booked.bookings.is_empty() {
            return Ok(booked);
        }
        let (mut sold_ms, mut refunds) = (0, Vec::<EarlierRefund>::new());
        for line in &booked.lines {
            let key = keys::sale(line.seller, id, line.ticket);
            let Some(sale) = self.state.row::<Sale>(Table::Sales, &key)? else { return Ok(booked) };
            sold_ms = sale.sold_ms;
            // A reversal does not name its cause, so it takes that of the refund before it.
            let mut cause = RefundCause::Refund;
            for number in 0..sale.refunds {
                let refund: SaleRefund =
                    self.state.row_required(Table::SaleRefunds, &keys::sale_refund(&key, number))?;
                cause = if refund.amount_minor < 0 { cause } else { refund.cause };
                let (when, amount) = ((refund.refunded_ms, cause), (line.ticket, refund.amount_minor));
                let is_open = |(other, amounts): &&mut EarlierRefund| {
                    *other == when && amounts.iter().all(|(ticket, _)| *ticket != line.ticket)
                };
                match refunds.iter_mut().find(is_open) {
                    Some((_, amounts)) => amounts.push(amount),
                    None => refunds.push((when, vec![amount])),
                }
            }
        }
        for booking in booked.sales(sold_ms) {
            self.write_booking(&mut booked, booking)?;
        }
        refunds.sort_by_key(|((refunded_ms, _), _)| *refunded_ms);
        for ((refunded_ms, cause), amounts) in refunds {
            self.book_postings(&mut booked, &[Posting::new(cause, amounts)], refunded_ms)?;
        }
        Ok(booked)
    }
}
