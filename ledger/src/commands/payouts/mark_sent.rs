//! `MarkSent`: records that a seller has sent their tickets of an order. An operator does so for all its sellers.
//!
//! After the deadline it is too late, unless a restore has paused it or an operator has withdrawn the buyer's claim.
//! A delivery that waits for the capture or for a dispute can be marked until the event begins.
//! A ticket that is sent again to a corrected address has no deadline, and keeps the time of its first sending.
//!
//! Stories: "a seller sends a ticket or refunds it", "a seller learns of a corrected address".

use crate::entities::{DeliveryStage, Permission};
use crate::entry::{Caller, Decided, Entry, settle, unchanged};
use crate::event::News;
use crate::id::OrderId;
use crate::outcome::{PayoutRefusal, Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId) -> Decided {
    let seller = settle(entry.workplace(caller, Permission::Shows))?;
    let order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    let own: Vec<_> = order.deliveries_for(seller.as_ref().ok().copied(), caller.operator().is_ok()).collect();
    if own.is_empty() {
        return Err(seller.err().unwrap_or(Refusal::NotOwner).into());
    }
    let is_paused = entry.state.deadlines_are_paused(&entry.state.payout_control()?);
    let (at_ms, mut sent) = (entry.now_ms(), Vec::new());
    for delivery in order.open_deliveries().filter(|it| own.contains(it)) {
        let deadline_ms = match order.tagged.delivery_hold {
            Some(_) => entry.ticket_required(delivery.ticket)?.details.starts_ms.unwrap_or(u64::MAX),
            None => delivery.deadline_ms,
        };
        let is_in_time = at_ms < deadline_ms || is_paused || delivery.stage == DeliveryStage::Missed;
        if delivery.sent_ms().is_some() || is_in_time && entry.state.is_paid_for(id, &order, delivery.ticket)? {
            sent.push(*delivery);
        }
    }
    if sent.is_empty() {
        let is_repeated = own.iter().any(|it| it.sent_ms().is_some());
        return if is_repeated { unchanged() } else { Err(PayoutRefusal::DeliveryMissed.into()) };
    }
    entry.change_deliveries(id, &sent, |it| it.stage = DeliveryStage::Sent { at_ms: it.sent_ms().unwrap_or(at_ms) })?;
    entry.notify(order.user, News::DeliverySent(id))?;
    Ok(Reply::Order { order: id, version: entry.order_required(id)?.version })
}
