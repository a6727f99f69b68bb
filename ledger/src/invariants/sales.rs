//! Checks the sellers' records: every paid order has its sales, and their refunds add up to the order's.

use super::Scan;
use crate::entities::{Order, OrderStatus, Sale, SaleRefund, Takings, Ticket};
use crate::id::OrderId;
use crate::meta::Migration;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;
use crate::takings::Scope;

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_sales(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        let (mut sales, mut refunded_minor) = (0, 0);
        for line in &order.lines {
            let ticket: Ticket = self.state.row_required(Table::Tickets, line.ticket.as_bytes())?;
            let key = keys::sale(ticket.seller, id, line.ticket);
            let Some(sale) = self.state.row::<Sale>(Table::Sales, &key)? else { continue };
            let mut count = |takings: Takings, time_ms: u64| {
                for scope in Scope::all_of(ticket.seller, &sale) {
                    self.money.takings.entry(scope.key(time_ms, sale.currency)).or_default().add(&takings);
                }
            };
            count(Takings::of_sale(&sale), sale.sold_ms);
            let mut sum = 0;
            for number in 0..sale.refunds {
                let refund: SaleRefund =
                    self.state.row_required(Table::SaleRefunds, &keys::sale_refund(&key, number))?;
                let is_whole = [sum, sum + refund.amount_minor].map(|minor| minor == sale.price_minor as i64);
                sum += refund.amount_minor;
                count(Takings::of_refund(&refund, is_whole), refund.refunded_ms);
            }
            *self.indexed.entry(Table::Sales).or_default() += 1;
            *self.indexed.entry(Table::SaleRefunds).or_default() += u64::from(sale.refunds);
            let adds_up = u64::try_from(sum) == Ok(sale.refunded_minor) && sale.refunded_minor <= sale.price_minor;
            self.holds(adds_up && sale.price_minor == line.price_minor, || {
                format!("order {id} has refunds of {sum} for {sale:?}")
            });
            sales += 1;
            refunded_minor += sale.refunded_minor;
        }
        let is_migrated = match self.state.meta().shows.migration {
            Migration::NotStarted | Migration::Tickets { .. } => false,
            Migration::Orders { upto } => id <= upto,
            Migration::Done => true,
        };
        let fits = match order.status {
            _ if order.is_imported() => sales == 0 && self.state.bookings_of(id)?.is_empty(),
            OrderStatus::Complete | OrderStatus::Refunded if sales == 0 => !is_migrated,
            _ if sales == 0 => true,
            OrderStatus::Complete | OrderStatus::Refunded => refunded_minor == order.refunded_minor,
            OrderStatus::Cancelled(_) => refunded_minor == order.total_minor(),
            OrderStatus::Created | OrderStatus::AwaitingPayment => false,
        };
        self.holds(fits && (sales == 0 || sales == order.lines.len()), || {
            format!("order {id} has {sales} sales with refunds of {refunded_minor}: {order:?}")
        });
        self.check_bookings(id, order)
    }
}
