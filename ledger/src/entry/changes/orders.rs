//! Changes of orders, with their locks and deadlines.

use crate::entities::{Order, OrderStatus, RefundRequest};
use crate::entry::Entry;
use crate::entry::emit::{order_event, order_event_with};
use crate::entry::orders::bank_transfers;
use crate::entry::payouts::deliveries;
use crate::entry::seasons::rows::SeasonRows;
use crate::event::{EventType, More, NamedRefund};
use crate::id::{Id, OrderId};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The maximum number of live locks in a user's row, which every command of the user reads. Most buyers have one or two.
const LOCKS_IN_ROW_MAX: usize = 4;

impl<S: Write> Entry<'_, S> {
    pub fn order(&self, id: OrderId) -> Result<Option<Order>, StoreError> {
        self.state.row(Table::Orders, id.as_bytes())
    }

    /// Returns an order that another row refers to.
    pub fn order_required(&self, id: OrderId) -> Result<Order, StoreError> {
        self.state.row_required(Table::Orders, id.as_bytes())
    }

    /// Writes a new order, whose lock is live.
    pub fn create_order(&mut self, id: OrderId, mut order: Order) -> Result<(), StoreError> {
        assert!(order.status.holds_tickets(), "an order begins with a live lock");
        self.state.mark(Table::OrdersByUser, &keys::pair(order.user.0, id.0))?;
        let mut buyer = self.user_required(order.user)?;
        order.tagged.language = self.language_of(order.user).or(buyer.tagged.language);
        if let Some(guest) = &mut buyer.guest {
            guest.orders += 1;
            self.set_guest_end(order.user, guest, None)?;
            self.put_user(order.user, &buyer);
        }
        self.add_lock(id, &order)?;
        self.follow_season(id, &mut order, &SeasonRows::default())?;
        self.insert_deadline(order.deadline_ms, id.0)?;
        self.meta().orders += 1;
        let more = match self.has(Feature::LockOrigins) {
            true => More::Lock { from_waiting_list: self.is_serving },
            false => More::Order { refunded_minor: 0 },
        };
        let created = order_event_with(EventType::OrderCreated, id, &order, more);
        self.emit_order(created, &mut order)?;
        self.state.insert(Table::Orders, id.as_bytes(), &order)
    }

    /// Counts and lists a new lock of the order's buyer.
    fn add_lock(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        let tickets = order.lines.len();
        self.meta().orders_live += 1;
        self.meta().locks_live += tickets as u64;
        let mut buyer = self.user_required(order.user)?;
        buyer.locks_live += order.counted_tickets();
        match Feature::InlineIndexes.enabled(self.state.meta.version) && buyer.locks.len() < LOCKS_IN_ROW_MAX {
            true => buyer.locks.push(id),
            false => self.state.mark(Table::LocksByUser, &keys::pair(order.user.0, id.0))?,
        }
        self.put_user(order.user, &buyer);
        Ok(())
    }

    /// Takes an ended lock from the counters and lists.
    fn remove_lock(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        let tickets = order.lines.len();
        self.meta().orders_live -= 1;
        self.meta().locks_live -= tickets as u64;
        let mut buyer = self.user_required(order.user)?;
        buyer.locks_live -= order.counted_tickets();
        match buyer.locks.iter().position(|lock| *lock == id) {
            Some(at) => drop(buyer.locks.remove(at)),
            None => self.state.unmark(Table::LocksByUser, &keys::pair(order.user.0, id.0))?,
        }
        self.put_user(order.user, &buyer);
        Ok(())
    }

    /// Changes an order. The caller updates the tickets (see `leases.rs`).
    pub fn update_order(
        &mut self,
        id: OrderId,
        order: &mut Order,
        event_type: EventType,
        change: impl FnOnce(&mut Order),
    ) -> Result<(), StoreError> {
        self.update_order_naming(id, order, event_type, None, change)
    }

    /// Like [`Entry::update_order`], with an event that names the refund which has caused the change.
    pub fn update_order_naming(
        &mut self,
        id: OrderId,
        order: &mut Order,
        event_type: EventType,
        refund: Option<NamedRefund>,
        change: impl FnOnce(&mut Order),
    ) -> Result<(), StoreError> {
        let (was, was_deadline_ms) = (order.status, order.deadline_ms);
        let payer = order.user;
        let deliveries = deliveries::index_rows(id, order);
        let transfer = order.bank_transfer();
        let transfer_rows = bank_transfers::index_rows(id, order);
        let season_rows = SeasonRows::of(id, order);
        self.keep_changes_dense(id.0, order.version, &mut order.last_changes)?;
        order.version = self.next_version(id.0, order.version);
        if was.holds_tickets() {
            order.tagged.language = self.language_of(payer).or(order.tagged.language);
        }
        change(order);
        if payer != order.user {
            self.state.put(Table::Orders, id.as_bytes(), order)?;
            self.follow_payer(id, order, payer)?;
            self.recount(id, order);
            if was.holds_tickets() {
                self.remove_lock(id, &Order { user: payer, ..order.clone() })?;
                self.add_lock(id, order)?;
            }
        }
        self.reindex_payouts(&deliveries, &deliveries::index_rows(id, order))?;
        self.reindex_bank_transfer(&transfer_rows, &bank_transfers::index_rows(id, order))?;
        self.follow_season(id, order, &season_rows)?;
        let holds = order.status.holds_tickets();
        assert!(was.holds_tickets() || !holds, "a lock that ended does not come back");
        assert!(
            was != OrderStatus::Complete
                || !matches!(order.status, OrderStatus::Created | OrderStatus::AwaitingPayment),
            "a complete order is never open again"
        );
        if was.holds_tickets() && !holds {
            self.remove_lock(id, order)?;
        }
        if was.holds_tickets() && (!holds || was_deadline_ms != order.deadline_ms) {
            if holds {
                self.insert_deadline(order.deadline_ms, id.0)?;
            }
            self.state.unmark(Table::Deadlines, &keys::deadline(was_deadline_ms, id.0))?;
        }
        let (complete, was_complete) = (order.status == OrderStatus::Complete, was == OrderStatus::Complete);
        let meta = self.meta();
        meta.orders_complete = meta.orders_complete + u64::from(complete) - u64::from(was_complete);
        if was_complete {
            self.touch(id);
        }
        let mut event = match refund {
            Some(refund) => {
                let more = More::RefundedOrder { refunded_minor: order.refunded_minor, issued: order.issued, refund };
                order_event_with(event_type, id, order, more)
            }
            None => order_event(event_type, id, order),
        };
        if let More::BankTransfer { step, .. } = &mut event.more {
            *step = order.bank_transfer().and_then(|now| now.step_since(transfer));
        }
        self.emit_order(event, order)?;
        self.state.put(Table::Orders, id.as_bytes(), order)
    }

    /// Changes an order by a request for its money, or by the decision. The caller writes the request.
    pub fn update_order_asked(
        &mut self,
        id: OrderId,
        order: &mut Order,
        request: &RefundRequest,
    ) -> Result<(), StoreError> {
        self.keep_changes_dense(id.0, order.version, &mut order.last_changes)?;
        order.version = self.next_version(id.0, order.version);
        self.touch(id);
        let (refunded_minor, asked_ms) = (order.refunded_minor, request.asked_ms);
        let more = More::RefundRequest { refunded_minor, asked_ms, answer: request.answer.clone() };
        let updated = order_event_with(EventType::OrderUpdated, id, order, more);
        self.emit_order(updated, order)?;
        self.state.put(Table::Orders, id.as_bytes(), order)
    }

    pub(super) fn insert_deadline(&mut self, deadline_ms: u64, of: Id) -> Result<(), StoreError> {
        self.state.mark(Table::Deadlines, &keys::deadline(deadline_ms, of))?;
        let front = &mut self.state.fronts.deadline_ms;
        *front = Some(front.map_or(deadline_ms, |first_ms| first_ms.min(deadline_ms)));
        Ok(())
    }
}
