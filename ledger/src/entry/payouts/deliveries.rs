//! Follows the tickets that their sellers send, from the sale to the reminder and the refund.
//!
//! The shop cannot void such a ticket. So since version 9, its seller is asked to send it only while the shop has its
//! money, which `review_deliveries` derives after each command that has touched the order.
//!
//! Stories: "a delivery follows its money", "only a restore pauses deadlines".

use std::collections::BTreeSet;

use super::IndexRows;
use crate::entities::{Delivery, DeliveryHold, DeliveryStage, Order, PayoutControl, RefundReason, Ticket};
use crate::entry::Entry;
use crate::event::{EventType, News};
use crate::id::{OrderId, TicketId, UserId};
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn index_rows(id: OrderId, order: &Order) -> IndexRows {
    let mut rows = IndexRows::new();
    for delivery in order.open_deliveries().filter(|_| order.tagged.delivery_hold.is_none()) {
        rows.insert((Table::DeliveriesBySeller, keys::pair(delivery.seller.0, id.0).to_vec()));
        rows.extend(delivery.timer_ms().map(|ms| (Table::DeliveriesByTime, keys::deadline(ms, id.0).to_vec())));
    }
    rows
}

impl<S: Read> State<S> {
    /// Returns whether no missed delivery is refunded, because a restore may have lost that it was sent. Below version
    /// 9, every pause of the payouts counts.
    pub(crate) fn deadlines_are_paused(&self, control: &PayoutControl) -> bool {
        control.policy.paused && (control.lost_since_ms.is_some() || !Feature::DeliveryRules.enabled(self.meta.version))
    }

    /// Returns whether any of a ticket's price is neither refunded nor owed. Since version 9, a free ticket counts too.
    pub(crate) fn is_paid_for(&self, id: OrderId, order: &Order, ticket: TicketId) -> Result<bool, StoreError> {
        let is_free = order.lines.iter().any(|line| line.ticket == ticket && line.price_minor == 0);
        Ok((is_free && Feature::DeliveryRules.enabled(self.meta.version)) || self.refundable(id, ticket)? > 0)
    }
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

    /// Returns the hold with which an order's deliveries begin.
    pub fn first_delivery_hold(&self, order: &Order, deliveries: &[Delivery]) -> Option<DeliveryHold> {
        let waits = !deliveries.is_empty() && !order.payments.is_empty() && self.has(Feature::DeliveryRules);
        waits.then_some(DeliveryHold::Capture)
    }

    /// Returns the hold that an order's payment calls for. Sellers who were asked before version 9 wait for no capture.
    fn delivery_hold(&self, order: &Order) -> Result<Option<DeliveryHold>, StoreError> {
        Ok(match order.payments.last().map_or(Ok(None), |payment| self.payment(*payment))? {
            Some(payment) if !payment.is_captured() => order.tagged.delivery_hold,
            Some(payment) if payment.has_open_dispute() => Some(DeliveryHold::Dispute),
            _ => None,
        })
    }

    /// Has the deliveries of an order follow its money, and tells their sellers. One that begins, or begins again, has
    /// the deadline of a ticket that is sold now.
    pub(super) fn review_deliveries(&mut self, id: OrderId) -> Result<(), StoreError> {
        if !self.has(Feature::DeliveryRules) {
            return Ok(());
        }
        let mut order = self.order_required(id)?;
        if order.deliveries().is_empty() {
            return Ok(());
        }
        let (was_held, hold) = (order.tagged.delivery_hold, self.delivery_hold(&order)?);
        let (kept, mut deliveries): (Vec<_>, _) =
            (order.kept_deliveries().copied().collect(), order.deliveries().to_vec());
        let (mut stopped, mut begun) = (Vec::new(), Vec::new());
        for delivery in deliveries.iter_mut().filter(|it| it.timer_ms().is_some() || it.stage == DeliveryStage::Stopped)
        {
            let was_stopped = delivery.stage == DeliveryStage::Stopped;
            if !kept.contains(delivery) || !self.state.is_paid_for(id, &order, delivery.ticket)? {
                delivery.stage = DeliveryStage::Stopped;
                stopped.extend((!was_stopped).then_some(*delivery));
            } else if hold.is_none() && (was_held.is_some() || was_stopped) {
                let (sold_ms, starts_ms) = (self.now_ms(), self.ticket_required(delivery.ticket)?.details.starts_ms);
                let deadline_ms = Delivery::deadline_ms(sold_ms, starts_ms);
                *delivery = Delivery { sold_ms, deadline_ms, stage: DeliveryStage::Awaited, ..*delivery };
                begun.push(*delivery);
            }
        }
        let change =
            |order: &mut Order| (order.tagged.deliveries, order.tagged.delivery_hold) = (Some(deliveries), hold);
        if !begun.is_empty() || (hold != was_held && !kept.is_empty()) {
            self.update_order(id, &mut order, EventType::OrderUpdated, change)?;
        } else if !stopped.is_empty() || hold != was_held {
            // The event of the refund has reported all that readers of the order can see.
            let before = index_rows(id, &order);
            change(&mut order);
            self.reindex_payouts(&before, &index_rows(id, &order))?;
            self.state.put(Table::Orders, id.as_bytes(), &order)?;
        }
        match [was_held, hold].map(|it| it == Some(DeliveryHold::Dispute)) {
            _ if self.has(Feature::DisputeNews) => {}
            [false, true] => self.tell_senders(&kept, News::DeliveryDisputed(id))?,
            [true, false] => self.tell_senders(&kept, News::DeliveryDisputeClosed(id))?,
            _ => {}
        }
        self.tell_senders(&stopped, News::DeliveryStopped(id))?;
        self.tell_senders(&begun, News::DeliveryAwaited(id))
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
            affected.retain(|it| it.stage != DeliveryStage::Stopped && order.tagged.delivery_hold.is_none());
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
