//! Follows the tickets that their sellers send, from the sale to the reminder and the refund.

use std::collections::BTreeSet;

use super::IndexRows;
use crate::entities::{Delivery, DeliveryStage, Order, RefundReason, Ticket};
use crate::entry::Entry;
use crate::event::{EventType, News};
use crate::id::{OrderId, TicketId, UserId};
use crate::planted::{Bug, at_work};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn index_rows(id: OrderId, order: &Order) -> IndexRows {
    let mut rows = IndexRows::new();
    for delivery in order.open_deliveries() {
        rows.insert((Table::DeliveriesBySeller, keys::pair(delivery.seller.0, id.0).to_vec()));
        rows.extend(delivery.timer_ms().map(|ms| (Table::DeliveriesByTime, keys::deadline(ms, id.0).to_vec())));
    }
    rows
}

impl<S: Write> Entry<'_, S> {
    /// Has sales look for tickets that their sellers send, and restores pause their refunds.
    pub fn expect_delivery(&mut self, ticket: &Ticket) -> Result<(), StoreError> {
        let is_first = ticket.is_sent_by_seller() && !self.state.fronts.has_payouts;
        if is_first { self.change_payout_control(|_| ()) } else { Ok(()) }
    }

    /// Returns the deliveries of an order that becomes complete now, if it has any.
    pub fn deliveries_of(&self, order: &Order) -> Result<Option<Vec<Delivery>>, StoreError> {
        let (sold_ms, mut deliveries) = (self.now_ms(), Vec::new());
        for line in order.lines.iter().filter(|_| self.state.fronts.has_payouts) {
            let ticket = self.ticket_required(line.ticket)?;
            deliveries.extend(ticket.is_sent_by_seller().then(|| Delivery {
                ticket: line.ticket,
                seller: ticket.seller,
                sold_ms,
                deadline_ms: Delivery::deadline_ms(sold_ms, ticket.details.starts_ms),
                stage: DeliveryStage::Awaited,
            }));
        }
        Ok(Some(deliveries).filter(|deliveries| !deliveries.is_empty()))
    }

    /// Tells each seller once.
    pub fn tell_senders(&mut self, deliveries: &[Delivery], news: News) -> Result<(), StoreError> {
        let sellers: BTreeSet<UserId> = deliveries.iter().map(|delivery| delivery.seller).collect();
        sellers.into_iter().try_for_each(|seller| self.notify(seller, news))
    }

    pub fn change_deliveries(
        &mut self,
        id: OrderId,
        which: &[Delivery],
        change: impl Fn(&mut Delivery),
    ) -> Result<(), StoreError> {
        if which.is_empty() {
            return Ok(());
        }
        self.update_order(id, &mut self.order_required(id)?, EventType::OrderUpdated, |order| {
            order.tagged.deliveries.iter_mut().flatten().filter(|it| which.contains(it)).for_each(change);
        })
    }

    /// Has a sale and the deadline of its delivery follow a correction of its loose ticket.
    pub fn follow_sold_ticket(&mut self, order: OrderId, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        self.touch(order);
        let deadline_ms = |it: &Delivery| Delivery::deadline_ms(it.sold_ms, ticket.details.starts_ms);
        let is_moved = |it: &Delivery| it.ticket == id && it.timer_ms().is_some() && it.deadline_ms != deadline_ms(it);
        let moved: Vec<_> = self.order_required(order)?.deliveries().iter().copied().filter(is_moved).collect();
        self.change_deliveries(order, &moved, |it| {
            (it.deadline_ms, it.stage) = (deadline_ms(it), DeliveryStage::Awaited)
        })
    }

    /// Tells the sellers who send a buyer's tickets that the address was corrected. A ticket that was sent is listed
    /// for them again, unless its event has begun.
    pub fn readdress_deliveries(&mut self, buyer: UserId) -> Result<(), StoreError> {
        if !self.has(Feature::ReaddressedDeliveries) {
            return Ok(());
        }
        for (id, order) in self.state.purchases(buyer)? {
            let mut affected = Vec::new();
            for delivery in order.kept_deliveries() {
                let starts_ms = self.ticket_required(delivery.ticket)?.details.starts_ms;
                affected.extend(starts_ms.is_none_or(|starts_ms| self.now_ms() < starts_ms).then_some(*delivery));
            }
            let mut sent = affected.clone();
            sent.retain(|it| matches!(it.stage, DeliveryStage::Sent { .. }));
            self.change_deliveries(id, &sent, |it| {
                it.stage = it.sent_ms().map_or(it.stage, |sent_ms| DeliveryStage::Readdressed { sent_ms });
            })?;
            self.tell_senders(&affected, News::DeliveryReaddressed(id))?;
        }
        Ok(())
    }

    pub(super) fn remind_or_refund(&mut self, id: OrderId) -> Result<(), StoreError> {
        let (order, now_ms) = (self.order_required(id)?, self.now_ms());
        let due = order.awaited_deliveries().filter(|it| it.timer_ms().is_some_and(|ms| now_ms >= ms));
        let (missed, reminded): (Vec<Delivery>, Vec<Delivery>) = due.partition(|it| now_ms >= it.deadline_ms);
        self.change_deliveries(id, &reminded, |it| it.stage = DeliveryStage::Reminded)?;
        self.tell_senders(&reminded, News::DeliveryReminder(id))?;
        self.change_deliveries(id, &missed, |it| it.stage = DeliveryStage::Missed)?;
        if missed.is_empty() || at_work(Bug::KeepMoneyOfUnsentTicket) {
            return Ok(());
        }
        self.tell_senders(&missed, News::DeliveryMissed(id))?;
        self.notify(order.user, News::DeliveryMissed(id))?;
        let amounts: Vec<_> = missed.iter().map(|it| (it.ticket, u64::MAX)).collect();
        self.owe_refund(id, &amounts, RefundReason::Operator).map(drop)
    }
}
