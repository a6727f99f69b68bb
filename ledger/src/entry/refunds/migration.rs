//! Gives the orders from before version 7 of the cluster their refunds, a bounded number in each entry.
//!
//! The raise only writes a cursor, so a new leader continues where the last one stopped. No sum changes. An order whose
//! refunds change before the cursor reaches it is migrated by that command.
//!
//! The same pass lists sold orders under their organised shows.

use crate::compat::refund_book::lags_behind;
use crate::entities::{Dispute, Order, OrderStatus, Payment, PaymentStep};
use crate::entry::Entry;
use crate::id::{Id, OrderId};
use crate::limits::MIGRATED_PER_ENTRY_MAX;
use crate::state::State;
use crate::storage::rows::decode;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

impl<S: Read> State<S> {
    pub(crate) fn read_refund_migration(&mut self) -> Result<(), StoreError> {
        self.fronts.refunds_upto = self.row(Table::RefundMigration, &[])?;
        Ok(())
    }
}

impl Payment {
    /// Returns whether money has gone back, or is to.
    pub(crate) fn has_money_back(&self) -> bool {
        self.refunded_minor > 0
            || self.refund.is_some()
            || self.next == Some(PaymentStep::Refund)
            || self.dispute == Some(Dispute::Lost)
    }
}

impl<S: Write> Entry<'_, S> {
    pub fn begin_refund_migration(&mut self) -> Result<(), StoreError> {
        self.move_refund_cursor((self.state.meta.orders > 0).then(OrderId::default))
    }

    fn move_refund_cursor(&mut self, upto: Option<OrderId>) -> Result<(), StoreError> {
        match (std::mem::replace(&mut self.state.fronts.refunds_upto, upto), upto) {
            (_, Some(upto)) => self.state.put(Table::RefundMigration, &[], &upto),
            (Some(_), None) => self.state.remove(Table::RefundMigration, &[]),
            (None, None) => Ok(()),
        }
    }

    /// Migrates the next order lines, at most `max`, once all orders have their sales.
    pub fn sweep_refund_migration(&mut self, max: usize) -> Result<(), StoreError> {
        let Some(upto) = self.state.fronts.refunds_upto.filter(|_| !self.state.migration_is_due()) else {
            return Ok(());
        };
        let (limit, mut lines) = (max.min(MIGRATED_PER_ENTRY_MAX), 0);
        for (id, row) in self.rows_after(Table::Orders, upto.0, limit)? {
            let order: Order = decode(Table::Orders, id.as_bytes(), &row)?;
            lines += order.lines.len().max(1);
            self.list_earlier_in_shows(OrderId(id), &order)?;
            self.book_earlier(OrderId(id), &order)?;
            self.migrate_refunds(id, order)?;
            if lines >= limit {
                return self.move_refund_cursor(Some(OrderId(id)));
            }
        }
        self.move_refund_cursor(None)
    }

    fn migrate_refunds(&mut self, id: Id, order: Order) -> Result<(), StoreError> {
        let is_paid = matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded);
        let Some(payment) = order.payments.last().filter(|_| is_paid) else { return Ok(()) };
        let payment: Payment = self.state.row_required(Table::Payments, payment.as_bytes())?;
        for line in &order.lines {
            self.link_resold(line.ticket, &self.state.row_required(Table::Tickets, line.ticket.as_bytes())?)?;
        }
        if lags_behind(&order, &payment) || (order.refunds.count == 0 && !payment.has_money_back()) {
            return Ok(());
        }
        let refunding = self.open_refunds(OrderId(id), order)?;
        self.save_refunds(refunding)
    }
}
