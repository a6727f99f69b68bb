//! Records sales and refunds as facts. Since version 6 of the cluster.
//!
//! A refund of ours names its tickets. Money that goes back at the provider does not, and is shared among the order's
//! sales in proportion. So what all sellers lose is exactly what went back.

use crate::entities::{Booking, Order, OrderLine, RefundCause, Sale, SaleRefund, Takings, Ticket};
use crate::entry::Entry;
use crate::entry::bookings::Posting;
use crate::id::{OrderId, TicketId, UserId};
use crate::refund_book::{shares, unit};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::takings::Scope;
use crate::version::Feature;

impl Sale {
    /// Returns the sale of an order's line, with the present description of its ticket.
    pub(crate) fn of(line: &OrderLine, ticket: &Ticket, sold_ms: u64) -> Sale {
        Sale {
            title: line.title.clone(),
            details: ticket.details.clone(),
            zone: ticket.timing.zone.clone(),
            show: ticket.show,
            price_minor: line.price_minor,
            currency: ticket.currency,
            sold_ms,
            refunded_minor: 0,
            refunds: 0,
        }
    }
}

impl<S: Write> Entry<'_, S> {
    /// Records the sales of an order, unless it has them. An older order may already have a refunded amount.
    pub fn record_sales(
        &mut self,
        id: OrderId,
        order: &Order,
        tickets: &[Ticket],
        sold_ms: u64,
    ) -> Result<(), StoreError> {
        if !self.has_shows() {
            return Ok(());
        }
        for (at, (line, ticket)) in order.lines.iter().zip(tickets).enumerate() {
            let key = keys::sale(ticket.seller, id, line.ticket);
            if at == 0 && self.state.store.get(Table::Sales, &key)?.is_some() {
                return Ok(());
            }
            let sale = Sale::of(line, ticket, sold_ms);
            self.state.insert(Table::Sales, &key, &sale)?;
            self.count_takings(ticket.seller, &sale, Takings::of_sale(&sale), sold_ms)?;
        }
        Ok(())
    }

    /// Records that `refunded_minor` of an order have gone back in all, at `refunded_ms`.
    pub fn record_refund(
        &mut self,
        id: OrderId,
        order: &Order,
        (refunded_minor, cause): (u64, RefundCause),
        refunded_ms: u64,
    ) -> Result<(), StoreError> {
        if !self.has_shows() {
            return Ok(());
        }
        let mut sales = Vec::with_capacity(order.lines.len());
        for line in &order.lines {
            let key = keys::sale(self.ticket_required(line.ticket)?.seller, id, line.ticket);
            sales.push(self.state.row_required::<Sale>(Table::Sales, &key)?);
        }
        let was_minor: u64 = sales.iter().map(|sale| sale.refunded_minor).sum();
        let sign = if refunded_minor < was_minor { -1 } else { 1 };
        let room = |sale: &Sale| if sign < 0 { sale.refunded_minor } else { sale.price_minor - sale.refunded_minor };
        let weights: Vec<u64> = sales.iter().map(room).collect();
        let shares = shares(refunded_minor.abs_diff(was_minor), &weights, unit(order.currency));
        let amounts = order.lines.iter().zip(&shares).map(|(line, share)| (line.ticket, sign * *share as i64));
        self.book_refunds(id, order, &[Posting::new(cause, amounts)], refunded_ms)?;
        for (line, share) in order.lines.iter().zip(shares).filter(|(_, share)| *share > 0) {
            self.record_sale_refund(id, line.ticket, (sign * share as i64, cause), refunded_ms)?;
        }
        Ok(())
    }

    /// Records money of one sale that went back. A negative amount is a reversal, whatever its cause.
    pub(in crate::entry) fn record_sale_refund(
        &mut self,
        order: OrderId,
        ticket: TicketId,
        (amount_minor, cause): (i64, RefundCause),
        refunded_ms: u64,
    ) -> Result<(), StoreError> {
        let seller = self.ticket_required(ticket)?.seller;
        let key = keys::sale(seller, order, ticket);
        let mut sale: Sale = self.state.row_required(Table::Sales, &key)?;
        let cause = if amount_minor < 0 { RefundCause::Reversal } else { cause };
        let refund = SaleRefund { amount_minor, cause, refunded_ms };
        self.state.insert(Table::SaleRefunds, &keys::sale_refund(&key, sale.refunds), &refund)?;
        let was_minor = sale.refunded_minor;
        sale.refunds += 1;
        sale.refunded_minor = sale.refunded_minor.saturating_add_signed(amount_minor);
        self.state.put(Table::Sales, &key, &sale)?;
        let is_whole = [was_minor, sale.refunded_minor].map(|minor| minor == sale.price_minor);
        self.count_takings(seller, &sale, Takings::of_refund(&refund, is_whole), refunded_ms)
    }

    /// Gives the sale of an exchanged ticket to the new one, with its refunds and its part of the takings. Returns the
    /// sale as it was.
    pub fn move_sale(
        &mut self,
        order: OrderId,
        old: TicketId,
        (new, ticket): (TicketId, &Ticket),
    ) -> Result<Sale, StoreError> {
        let was: Sale = self.state.row_required(Table::Sales, &keys::sale(ticket.seller, order, old))?;
        let (title, details, zone) = (ticket.title.clone(), ticket.details.clone(), ticket.timing.zone.clone());
        let sale = Sale { title, details, zone, show: ticket.show, ..was.clone() };
        self.replace_sale((ticket.seller, order), (old, &was), (new, &sale))?;
        Ok(was)
    }

    /// Counts the sale of a loose ticket for the show into which the ticket has moved. Its description stays, for its
    /// receipt. So does a sale that was resold, whose money is in the later sale. Since version 12 of the cluster.
    pub fn follow_sale_to_show(&mut self, order: OrderId, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        if !self.has(Feature::Listings) {
            return Ok(());
        }
        let sale: Option<Sale> = self.state.row(Table::Sales, &keys::sale(ticket.seller, order, id))?;
        let Some(was) = sale.filter(|sale| sale.show != ticket.show) else { return Ok(()) };
        let is_of_resale = |booking: &Booking| {
            booking.kind.cause() == Some(RefundCause::Resale) && booking.lines.iter().any(|line| line.ticket == id)
        };
        if self.state.bookings_of(order)?.iter().any(is_of_resale) {
            return Ok(());
        }
        self.replace_sale((ticket.seller, order), (id, &was), (id, &Sale { show: ticket.show, ..was.clone() }))
    }

    /// Replaces a sale by another with the same amounts, which takes over its refunds and its part of the takings.
    fn replace_sale(
        &mut self,
        (seller, order): (UserId, OrderId),
        (old, was): (TicketId, &Sale),
        (new, sale): (TicketId, &Sale),
    ) -> Result<(), StoreError> {
        let [from, to] = [old, new].map(|id| keys::sale(seller, order, id));
        self.state.remove(Table::Sales, &from)?;
        self.state.insert(Table::Sales, &to, sale)?;
        let (mut parts, mut sum_minor) = (vec![(Takings::of_sale(sale), sale.sold_ms)], 0);
        for number in 0..sale.refunds {
            let refund: SaleRefund = self.state.row_required(Table::SaleRefunds, &keys::sale_refund(&from, number))?;
            self.state.remove(Table::SaleRefunds, &keys::sale_refund(&from, number))?;
            self.state.insert(Table::SaleRefunds, &keys::sale_refund(&to, number), &refund)?;
            let is_whole = [sum_minor, sum_minor + refund.amount_minor].map(|minor| minor == sale.price_minor as i64);
            sum_minor += refund.amount_minor;
            parts.push((Takings::of_refund(&refund, is_whole), refund.refunded_ms));
        }
        for (part, time_ms) in parts {
            self.count_takings(seller, sale, part, time_ms)?;
            for scope in Scope::all_of(seller, was) {
                self.cached.takings.change(self.state, scope.key(time_ms, was.currency), None)?.subtract(&part);
            }
        }
        Ok(())
    }

    fn count_takings(&mut self, seller: UserId, sale: &Sale, more: Takings, time_ms: u64) -> Result<(), StoreError> {
        for scope in Scope::all_of(seller, sale) {
            let key = scope.key(time_ms, sale.currency);
            self.cached.takings.change(self.state, key, Some(Takings::default()))?.add(&more);
        }
        Ok(())
    }
}
