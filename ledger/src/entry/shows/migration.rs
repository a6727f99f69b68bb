//! Brings the rows from before version 6 of the cluster into shows and sales, a bounded number in each entry.
//!
//! The raise only sets a cursor in the meta row, so a new leader continues where the last one stopped. No ticket or
//! order gets a new version or an event. A ticket that is edited, or an order that is refunded, before the cursor
//! reaches it is migrated by that command.

use bytes::Bytes;

use crate::entities::{Dispute, Order, OrderStatus, RefundCause, Ticket};
use crate::entry::Entry;
use crate::entry::shows::open_shows::indexed_seat;
use crate::entry::shows::section_words::indexed_section;
use crate::entry::shows::stock::Footprint;
use crate::id::{Id, OrderId, TicketId};
use crate::limits::MIGRATED_PER_ENTRY_MAX;
use crate::meta::Migration;
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order as Direction, StoreError, Write};
use crate::storage::tables::Table;

impl<S> State<S> {
    pub(crate) fn tickets_are_migrating(&self) -> bool {
        matches!(self.meta.shows.migration, Migration::Tickets { .. })
    }

    pub(crate) fn migration_is_due(&self) -> bool {
        matches!(self.meta.shows.migration, Migration::Tickets { .. } | Migration::Orders { .. })
    }
}

impl<S: Write> Entry<'_, S> {
    /// Migrates the next tickets, or order lines, at most `max`.
    pub fn sweep_migration(&mut self, max: usize) -> Result<(), StoreError> {
        let limit = max.min(MIGRATED_PER_ENTRY_MAX);
        self.meta().shows.migration = match self.state.meta.shows.migration {
            Migration::Tickets { upto } => self.migrate_tickets(upto, limit)?,
            Migration::Orders { upto } => self.migrate_orders(upto, limit)?,
            idle => idle,
        };
        Ok(())
    }

    pub fn rows_after(&self, table: Table, upto: Id, limit: usize) -> Result<Vec<(Id, Bytes)>, StoreError> {
        let rows =
            self.state.store.range(table, &[upto.as_bytes(), &[0][..]].concat(), None, Direction::Ascending, limit)?;
        let id = |key: &[u8]| keys::id_at(key, 0).ok_or_else(|| corrupt(table, key, "short key"));
        rows.into_iter().map(|(key, row)| Ok((id(&key)?, row))).collect()
    }

    fn migrate_tickets(&mut self, upto: TicketId, limit: usize) -> Result<Migration, StoreError> {
        let rows = self.rows_after(Table::Tickets, upto.0, limit)?;
        for (id, row) in rows.iter().skip(at_work(Bug::AdoptSkipsAtCursor).into()) {
            let (id, mut ticket) = (TicketId(*id), decode::<Ticket>(Table::Tickets, id.as_bytes(), row)?);
            if ticket.show.is_some() {
                continue;
            }
            ticket.show = self.open_show_of(&ticket)?;
            if ticket.show.is_some() {
                self.follow(None, Footprint::of(id, &ticket))?;
                self.follow_seat(id, None, indexed_seat(&ticket))?;
                self.follow_section(None, indexed_section(&ticket))?;
                self.follow_guest(None, id, &ticket)?;
                self.index_loose(id, &ticket)?;
                self.put_ticket_counters(id, &ticket)?;
            }
        }
        Ok(match rows.last() {
            Some((last, _)) if rows.len() == limit => Migration::Tickets { upto: TicketId(*last) },
            _ => Migration::Orders { upto: OrderId::default() },
        })
    }

    fn migrate_orders(&mut self, upto: OrderId, limit: usize) -> Result<Migration, StoreError> {
        let mut lines = 0;
        for (id, row) in self.rows_after(Table::Orders, upto.0, limit)? {
            let order: Order = decode(Table::Orders, id.as_bytes(), &row)?;
            self.migrate_order(OrderId(id), &order)?;
            lines += order.lines.len().max(1);
            if lines >= limit {
                return Ok(Migration::Orders { upto: OrderId(id) });
            }
        }
        Ok(Migration::Done)
    }

    /// Records the sales and the refunded amount of a paid order that has none yet. Their times are those of its
    /// payment.
    pub fn migrate_order(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        let is_paid = matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded);
        let Some(payment) = order.payments.last().filter(|_| is_paid && self.state.migration_is_due()) else {
            return Ok(());
        };
        let payment: crate::entities::Payment = self.state.row_required(Table::Payments, payment.as_bytes())?;
        self.record_sales(id, order, &self.tickets_of(order)?, payment.created_ms)?;
        let cause = if payment.dispute == Some(Dispute::Lost) { RefundCause::Chargeback } else { RefundCause::Refund };
        self.record_refund(id, order, (order.refunded_minor, cause), payment.changed_ms)
    }
}
