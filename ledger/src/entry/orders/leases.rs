//! Leases, which are locks and offers: how they end, and how due ones are reclaimed.
//!
//! A lease ends when ledger time reaches its deadline. So each command first reclaims all due leases that it can see.
//! The sweep at the end of an entry only tidies up, and never changes a decision. `ticket_line.rs` decides about a ticket
//! whose lock has ended.

use crate::entities::{CancelReason, Holding, Order, OrderStatus, Ticket, User};
use crate::entry::{Caller, Entry, Stop};
use crate::event::{EventType, News};
use crate::id::{ID_BYTES, OrderId, PaymentId, PlaceId, TicketId, UserId};
use crate::limits::{LEASES_PER_SWEEP_BEFORE_4, LEASES_PER_SWEEP_MAX, LOCKS_PER_USER_MAX};
use crate::outcome::Refusal;
use crate::planted::{self, Bug, at_work};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Read> State<S> {
    /// Returns whether a lock or offer may be due. Exact after an entry, because its sweep reads the first deadline
    /// again.
    pub(crate) fn lock_is_due(&self) -> bool {
        self.fronts.deadline_ms.is_some_and(|deadline_ms| deadline_ms <= self.over_until_ms())
    }

    /// Returns the latest deadline that counts as reached.
    pub(crate) fn over_until_ms(&self) -> u64 {
        self.meta.now_ms + if at_work(Bug::ReclaimEarly) { 1_000 } else { 0 }
    }
}

impl<S: Write> Entry<'_, S> {
    /// Returns the caller's own order, if its lock is live and they have not begun to pay.
    pub fn own_lock(&self, caller: &Caller, id: OrderId) -> Result<Order, Stop> {
        let user = caller.user()?;
        let order = self.order(id)?.ok_or(Refusal::OrderNotFound)?;
        if order.user != user {
            return Err(Refusal::NotOwner.into());
        }
        if order.status != OrderStatus::Created {
            return Err(order.status.refusal(id).into());
        }
        Ok(order)
    }

    /// Ends a live lock without a sale: the order is cancelled, and its tickets are free again.
    pub fn cancel_order(&mut self, id: OrderId, order: &mut Order, reason: CancelReason) -> Result<(), StoreError> {
        assert!(order.status.holds_tickets(), "only a live order is cancelled");
        let is_remembered = reason == CancelReason::Expired && self.has(Feature::LateLimits);
        let placed_by = if is_remembered { self.first_guest(id, order)? } else { None };
        self.update_order(id, order, EventType::OrderCancelled, |order| {
            order.status = OrderStatus::Cancelled(reason);
            order.tagged.placed_by = placed_by;
        })?;
        if reason == CancelReason::Expired {
            self.emit_expiration(id, order)?;
        }
        self.count_unpaid_lock(id, order, reason)?;
        for line in &order.lines {
            let mut ticket = self.ticket_required(line.ticket)?;
            // That bug has to be found by the checks, and not by this assertion.
            if at_work(Bug::IssueSkipsLock) && ticket.holding != (Holding::Locked { order: id }) {
                continue;
            }
            assert_eq!(ticket.holding, Holding::Locked { order: id }, "a live order holds its tickets");
            self.free_ticket(line.ticket, &mut ticket, Some(id))?;
        }
        Ok(())
    }

    /// Returns the guest who has placed a live order, if it has got another address since. Only its tickets name them.
    fn first_guest(&self, id: OrderId, order: &Order) -> Result<Option<UserId>, StoreError> {
        // The guest of another address is younger than the order, so other orders need no read.
        if order.user.0 < id.0 {
            return Ok(None);
        }
        Ok(self.tickets_of(order)?.iter().find_map(|ticket| ticket.allocation?.buyer))
    }

    /// Ends a live lock with a sale, or sells the tickets of an expired order while they are still free.
    pub fn complete_order(&mut self, id: OrderId, order: &mut Order) -> Result<(), StoreError> {
        let live = order.status.holds_tickets();
        let event_type = if live { EventType::OrderCompleted } else { EventType::OrderReinstated };
        let expected = if live { Holding::Locked { order: id } } else { Holding::Free };
        if !live {
            order.price_ids = self.late_price_ids(order, &self.tickets_of(order)?)?;
        }
        let deliveries = self.deliveries_of(order)?;
        let hold = self.first_delivery_hold(order, deliveries.as_deref().unwrap_or_default());
        self.update_order(id, order, event_type, |order| {
            order.status = OrderStatus::Complete;
            (order.tagged.deliveries, order.tagged.delivery_hold) = (deliveries, hold);
        })?;
        self.list_in_shows(id, order)?;
        self.count_purchase(order)?;
        let keeps_seats = self.has(Feature::SoldSeats);
        let mut tickets = Vec::with_capacity(order.lines.len());
        self.completing = Some((id, order.user));
        for (at, line) in order.lines.iter().enumerate() {
            let mut ticket = self.ticket_required(line.ticket)?;
            assert_eq!(ticket.holding, expected, "a ticket is sold once, to its holder");
            self.update_ticket(line.ticket, &mut ticket, Some(id), |ticket| {
                ticket.holding = Holding::Sold { order: id };
                ticket.price_next_minor = None;
                ticket.withdraw_at_release &= keeps_seats && ticket.is_planned_seat();
                ticket.price_id = order.price_ids.get(at).copied().flatten();
                ticket.tagged.discount = order.discount_at(at).map(|discount| discount.code);
                // An order that has got another address keeps counting against the limit of the guest who placed it.
                let buyer = ticket.allocation.and_then(|it| it.buyer).filter(|_| live).unwrap_or(order.late_buyer());
                ticket.allocate(Some(buyer), &line.title, line.price_minor);
            })?;
            self.close_line_if_gone(line.ticket, &mut ticket)?;
            tickets.push(ticket);
        }
        self.completing = None;
        if order.is_imported() {
            return Ok(());
        }
        self.summarise_sales(order, &tickets)?;
        self.record_sales(id, order, &tickets, self.now_ms())?;
        self.open_earnings(id, order, &tickets)?;
        if hold.is_none() {
            self.tell_senders(order.deliveries(), News::DeliveryAwaited(id))?;
        }
        self.book_sale(id, order, &tickets)
    }

    /// Handles an order whose payment failed: back to `created` if another attempt is allowed, else cancelled. Does
    /// nothing if the order does not wait for this payment. The caller has reclaimed due locks.
    ///
    /// A payment that `is_excused` failed by the ledger's own decision, and uses no attempt.
    pub fn payment_failed(&mut self, id: OrderId, payment: PaymentId, is_excused: bool) -> Result<(), StoreError> {
        let mut order = self.order_required(id)?;
        if order.status != OrderStatus::AwaitingPayment || order.payments.last() != Some(&payment) {
            return Ok(());
        }
        order.attempts_excused += u32::from(is_excused && Feature::HoldersAdmitted.enabled(self.state.meta.version));
        if order.attempts_left(&self.state.meta.policy) == 0 {
            return self.cancel_order(id, &mut order, CancelReason::PaymentFailed);
        }
        self.update_order(id, &mut order, EventType::OrderUpdated, |order| order.status = OrderStatus::Created)
    }

    /// Returns the ticket, after its lock or offer was reclaimed if it was due.
    pub fn ticket_seen(&mut self, id: TicketId) -> Result<Option<Ticket>, StoreError> {
        let Some(ticket) = self.ticket(id)? else { return Ok(None) };
        let ticket = self.with_offer_reclaimed(id, ticket)?;
        if !self.state.lock_is_due() {
            return Ok(Some(ticket));
        }
        match ticket.holding {
            Holding::Locked { order } => {
                let order = self.order_required(order)?;
                if order.deadline_ms > self.state.over_until_ms() {
                    return Ok(Some(ticket));
                }
                self.reclaim_locks(order.user)?;
            }
            Holding::Offered { place, deadline_ms, .. } if deadline_ms <= self.state.over_until_ms() => {
                self.pass_on(place)?
            }
            _ => return Ok(Some(ticket)),
        }
        self.ticket(id)
    }

    /// Reclaims the user's due locks, and updates their places in lines.
    pub fn reclaim_user(&mut self, user: UserId) -> Result<(), StoreError> {
        if !self.state.lock_is_due() && !self.state.line_is_closing() {
            return Ok(());
        }
        self.reclaim_locks(user)?;
        self.reclaim_places(user)
    }

    /// Reclaims all due locks of the user. Their number is bounded by the policy. They end in the order of the sweep.
    /// The last one counts for a cool-down, so the order must not depend on the command that finds them.
    fn reclaim_locks(&mut self, user: UserId) -> Result<(), StoreError> {
        if !self.state.lock_is_due() {
            return Ok(());
        }
        let mut due = Vec::new();
        for id in self.locks_of(user)? {
            let order = self.order_required(id)?;
            if order.deadline_ms <= self.state.over_until_ms() {
                due.push((id, order));
            }
        }
        due.sort_by_key(|(id, order)| (order.deadline_ms, *id));
        due.iter_mut().try_for_each(|(id, order)| self.cancel_order(*id, order, CancelReason::Expired))
    }

    /// Cancels the user's live orders.
    pub fn cancel_orders_of(&mut self, user: UserId, reason: CancelReason) -> Result<(), StoreError> {
        for id in self.locks_of(user)? {
            let mut order = self.order_required(id)?;
            self.cancel_order(id, &mut order, reason)?;
        }
        Ok(())
    }

    /// Returns the user's orders with live locks, oldest first.
    pub fn locks_of(&mut self, user: UserId) -> Result<Vec<OrderId>, StoreError> {
        let Some(User { locks_live: 1.., locks, .. }) = self.user(user)? else { return Ok(Vec::new()) };
        let keys = self.state.keys(Table::LocksByUser, user.as_bytes(), LOCKS_PER_USER_MAX as usize)?;
        let listed = keys.iter().map(|key| order_at(Table::LocksByUser, key, ID_BYTES));
        let mut locks: Vec<OrderId> = listed.chain(locks.into_iter().map(Ok)).collect::<Result<_, _>>()?;
        locks.sort_unstable();
        Ok(locks)
    }

    /// Reclaims at most `max` due locks and offers, in the order of their deadlines. Since version 2, they are also
    /// limited by a constant.
    pub fn sweep_locks(&mut self, max: usize) -> Result<(), StoreError> {
        if !self.state.lock_is_due() {
            return Ok(());
        }
        let max = match self.state.meta.version {
            version if !Feature::BoundedSweep.enabled(version) => max,
            version if !Feature::LargerSweep.enabled(version) => max.min(LEASES_PER_SWEEP_BEFORE_4),
            _ => max.min(LEASES_PER_SWEEP_MAX),
        };
        let to = (self.now_ms() + 1).to_be_bytes();
        let due = self.state.store.range(Table::Deadlines, &[], Some(&to), Direction::Ascending, max)?;
        let due = if at_work(Bug::SweepUnordered) { planted::unordered(due) } else { due };
        for (key, _) in &due {
            let id = order_at(Table::Deadlines, key, size_of::<u64>())?;
            match self.order(id)? {
                Some(mut order) => self.cancel_order(id, &mut order, CancelReason::Expired)?,
                None => self.pass_on(PlaceId(id.0))?,
            }
        }
        self.state.read_deadline_front()
    }
}

#[cfg(feature = "planted")]
const MOVED_LOCKS_MAX: usize = 1_000;

#[cfg(feature = "planted")]
impl<S: Write> Entry<'_, S> {
    /// Ends the locks that would be due if their deadlines had not been moved, for [`Bug::ReleaseOnStaleTick`].
    pub fn release_moved_locks(&mut self) -> Result<(), StoreError> {
        let locks = self.state.store.range(Table::Deadlines, &[], None, Direction::Ascending, MOVED_LOCKS_MAX)?;
        for (key, _) in locks {
            let id = order_at(Table::Deadlines, &key, size_of::<u64>())?;
            // Offers have deadlines as well.
            let Some(mut order) = self.order(id)? else { continue };
            if order.created_ms + self.state.meta.policy.lock_ttl_ms <= self.now_ms() {
                self.cancel_order(id, &mut order, CancelReason::Expired)?;
            }
        }
        self.state.read_deadline_front()
    }
}

#[cfg(not(feature = "planted"))]
impl<S: Write> Entry<'_, S> {
    /// Does nothing in a build without planted bugs.
    pub fn release_moved_locks(&mut self) -> Result<(), StoreError> {
        Ok(())
    }
}

fn order_at(table: Table, key: &[u8], at: usize) -> Result<OrderId, StoreError> {
    keys::id_at(key, at).map(OrderId).ok_or_else(|| corrupt(table, key, "short key"))
}
