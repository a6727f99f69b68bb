//! `RecordAuthorized`: records that the provider holds the money. The ledger then decides about the order.
//!
//! - If the order still waits for this payment, it is complete: the tickets are sold, and a capture is requested.
//! - If the order has expired, it is reinstated at the locked price. For this, every ticket must still be free, on sale
//!   and at that price, and buyer and seller must be in good standing. An organised show's capacity, waiting list and
//!   limit for each buyer apply, and so does the limit of a named price or of a code. Since version 10, no event may
//!   be over, and the limit is that of the guest who has placed the order, even if it has another address.
//! - Neither happens if the show, date or seat of a ticket has changed since the payment began.
//! - Otherwise another buyer was faster, or something has changed, and a void is requested.
//! - The result of an older grant of the lock is rejected, and a void is requested. This is the only refusal that writes
//!   something, because the provider must release the money.
//!
//! A repeated command changes nothing.
//!
//! Stories: "pay and complete", "lock runs out while the bank is slow and the seat is still free", "lock runs out while
//! the bank is slow and the seat is sold to another", "late authorisation is voided", "a late payment follows a moved
//! seat", "late money buys nothing after the event", "a late payment counts against the first guest".

use crate::entities::{CancelReason, Fence, Holding, Order, OrderStatus, Payment, PaymentStatus, PaymentStep, Ticket};
use crate::entry::orders::add_ons::limited_among;
use crate::entry::orders::locks::count_by_show;
use crate::entry::{Caller, Decided, Entry, settle, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Refusal, Reply};
use crate::planted::{Bug, at_work};
use crate::show_times::USUAL_LENGTH_MS;
use crate::storage::store::{StoreError, Write};
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId, fence: Fence) -> Decided {
    caller.payments()?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    match payment.status {
        PaymentStatus::Requested => {}
        PaymentStatus::Declined => return Err(Refusal::PaymentConflict.into()),
        _ => {
            entry.number_again(payment.order)?;
            return unchanged();
        }
    }
    let order_id = payment.order;
    entry.reclaim_user(payment.user)?;
    let mut order = entry.order_required(order_id)?;
    if fence != order.fence {
        authorized(entry, id, &mut payment, PaymentStep::Void)?;
        return Err(Refusal::StaleFence.into());
    }
    if order.status.holds_tickets() && entry.ticket_of_closed_seller(&order)?.is_some() {
        entry.cancel_order(order_id, &mut order, CancelReason::Withdrawn)?;
    }
    if order.status.holds_tickets() && entry.cancelled_show_of(&order)?.is_some() {
        entry.cancel_order(order_id, &mut order, CancelReason::Withdrawn)?;
    }
    let stale_is_fine = at_work(Bug::AcceptStaleFence) && order.status != OrderStatus::Complete;
    let holds = stale_is_fine || awaits(&order, id) || may_be_reinstated(entry, &order, id, &payment)?;
    if holds && entry.is_as_seen(order_id, &order)? {
        entry.complete_order(order_id, &mut order)?;
        authorized(entry, id, &mut payment, PaymentStep::Capture)?;
        if at_work(Bug::RefundBeforeCapture) {
            entry.settle_resales(order_id, &order.lines)?;
        }
    } else {
        authorized(entry, id, &mut payment, PaymentStep::Void)?;
    }
    Ok(Reply::Payment { payment: id, order: order_id })
}

fn awaits(order: &Order, id: PaymentId) -> bool {
    order.status == OrderStatus::AwaitingPayment && order.payments.last() == Some(&id)
}

fn may_be_reinstated<S: Write>(
    entry: &mut Entry<S>,
    order: &Order,
    id: PaymentId,
    payment: &Payment,
) -> Result<bool, StoreError> {
    let begun_in_time = order.payments.last() == Some(&id) && payment.created_ms < order.deadline_ms;
    Ok(begun_in_time && is_reinstatable(entry, order)?)
}

/// Returns whether the order has expired, and its tickets can still be sold to its buyer at the locked price.
pub(crate) fn is_reinstatable<S: Write>(entry: &mut Entry<S>, order: &Order) -> Result<bool, StoreError> {
    let expired = order.status == OrderStatus::Cancelled(CancelReason::Expired);
    if !expired || !entry.user_required(order.user)?.in_good_standing() {
        return Ok(false);
    }
    let mut tickets = Vec::with_capacity(order.lines.len());
    for (at, line) in order.lines.iter().enumerate() {
        let ticket = entry.ticket_seen(line.ticket)?.filter(|ticket| {
            ticket.holding == Holding::Free && !ticket.withdrawn && ticket.identity_version <= line.ticket_version
        });
        let Some(ticket) = ticket else { return Ok(false) };
        if entry.is_cancelled(ticket.show)? && !at_work(Bug::CompleteAfterCancel) {
            return Ok(false);
        }
        if entry.has(Feature::EndedEvents) && is_over(entry, &ticket)? {
            return Ok(false);
        }
        let price_minor = order.discount_at(at).map_or(line.price_minor, |discount| discount.price_before_minor);
        let is_offered = order.season().is_some() || has_price(entry, &ticket, price_minor)?;
        if !is_offered || !entry.user_required(ticket.seller)?.in_good_standing() {
            return Ok(false);
        }
        tickets.push(ticket);
    }
    Ok(entry.limits_allow(order, &tickets)? && shows_allow(entry, order, &tickets)? && entry.seasons_allow(order)?)
}

/// Returns whether a ticket's event has ended, and its sale too, or its slot, or the last day that it names.
pub(crate) fn is_over<S: Write>(entry: &mut Entry<S>, ticket: &Ticket) -> Result<bool, StoreError> {
    let now_ms = entry.now_ms();
    let slot_end_ms = ticket.slot.as_ref().map(|(_, span)| span.end);
    if slot_end_ms.or(ticket.day_spans.last().and_then(|day| day.ends_ms)).is_some_and(|ends_ms| ends_ms <= now_ms) {
        return Ok(true);
    }
    let stated_ms = match ticket.show {
        Some(show) => entry.show_required(show)?.extras.ends_ms,
        None => None,
    };
    let ends_ms = stated_ms.or(ticket.details.starts_ms.map(|starts_ms| starts_ms.saturating_add(USUAL_LENGTH_MS)));
    let has_passed = |time_ms: Option<u64>| time_ms.is_some_and(|time_ms| time_ms <= entry.now_ms());
    Ok(has_passed(ends_ms) && has_passed(ticket.sale_ends_ms(entry.state.meta.version)))
}

/// Returns whether a free ticket is still offered at this price.
fn has_price<S: Write>(entry: &mut Entry<S>, ticket: &Ticket, price_minor: u64) -> Result<bool, StoreError> {
    let Some(allocation) = ticket.stock_allocation() else { return Ok(ticket.price_minor == price_minor) };
    let category = entry.category_required(allocation.category)?;
    Ok(category.price_minor == price_minor || category.prices.iter().any(|price| price.price_minor == price_minor))
}

/// Returns whether the capacities, waiting lists and limits of organised shows allow the sale of these free tickets.
fn shows_allow<S: Write>(entry: &mut Entry<S>, order: &Order, tickets: &[Ticket]) -> Result<bool, StoreError> {
    let categories: Vec<_> = tickets.iter().filter_map(|ticket| Some(ticket.stock_allocation()?.category)).collect();
    for id in &categories {
        let category = entry.category_required(*id)?;
        let wanted = categories.iter().filter(|other| *other == id).count() as u32;
        if category.has_other_days_since(order.created_ms) {
            return Ok(false);
        }
        if category.is_promised() || (category.stock.free < wanted && !at_work(Bug::ReinstateBeyondCapacity)) {
            return Ok(false);
        }
    }
    for show in count_by_show(tickets.iter()).into_keys() {
        let limited = limited_among(show, tickets.iter());
        let fits = entry.check_days(show, categories.iter().map(|id| (*id, 1)), &[]);
        let checked = fits.and_then(|()| entry.check_buyer_counted_as(show, order.user, order.late_buyer(), limited));
        if settle(checked)?.is_err() {
            return Ok(false);
        }
    }
    Ok(settle(entry.check_limits_of_add_ons(order.late_buyer(), tickets.iter()))?.is_ok())
}

/// Records the authorisation. The original application sends `payment:created` only for a paid order, so a voided one
/// emits another event.
fn authorized<S: Write>(
    entry: &mut Entry<S>,
    id: PaymentId,
    payment: &mut Payment,
    next: PaymentStep,
) -> Result<(), StoreError> {
    let completes = next == PaymentStep::Capture;
    let event_type = if completes { EventType::PaymentCreated } else { EventType::PaymentUpdated };
    entry.update_payment(id, payment, event_type, |payment| {
        payment.status = PaymentStatus::Authorized;
        payment.next = (completes || !at_work(Bug::ForgetVoid)).then_some(next);
    })
}
