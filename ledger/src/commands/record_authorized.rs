//! `RecordAuthorized`: records that the provider holds the money. The ledger then decides about the order.
//!
//! - If the order still waits for this payment, it is complete: the tickets are sold, and a capture is requested.
//! - If the order has expired, it is reinstated at the locked price. For this, every ticket must still be free, on sale
//!   and at that price, and buyer and seller must be in good standing.
//! - Otherwise another buyer was faster, or something has changed, and a void is requested.
//! - The result of an older grant of the lock is refused, and a void is requested. This is the only refusal that writes
//!   something, because the provider must release the money.
//!
//! A repeated command changes nothing.
//!
//! Stories: "pay and complete", "lock runs out while the bank is slow and the seat is still free", "lock runs out while
//! the bank is slow and the seat is sold to another", "late authorisation is voided".

use crate::entities::{CancelReason, Fence, Holding, Order, OrderStatus, Payment, PaymentStatus, PaymentStep};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::PaymentId;
use crate::outcome::{Refusal, Reply};
use crate::planted::{Bug, at_work};
use crate::storage::store::{StoreError, Write};

pub(super) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: PaymentId, fence: Fence) -> Decided {
    caller.payments()?;
    let mut payment = entry.payment(id)?.ok_or(Refusal::PaymentNotFound)?;
    match payment.status {
        PaymentStatus::Requested => {}
        PaymentStatus::Declined => return Err(Refusal::PaymentConflict.into()),
        _ => return unchanged(),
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
    let stale_is_fine = at_work(Bug::AcceptStaleFence) && order.status != OrderStatus::Complete;
    if stale_is_fine || awaits(&order, id) || may_be_reinstated(entry, &order, id, &payment)? {
        entry.complete_order(order_id, &mut order)?;
        authorized(entry, id, &mut payment, PaymentStep::Capture)?;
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
pub(super) fn is_reinstatable<S: Write>(entry: &mut Entry<S>, order: &Order) -> Result<bool, StoreError> {
    let expired = order.status == OrderStatus::Cancelled(CancelReason::Expired);
    if !expired || !entry.user_required(order.user)?.in_good_standing() {
        return Ok(false);
    }
    for line in &order.lines {
        let ticket = entry.ticket_seen(line.ticket)?.filter(|ticket| {
            ticket.holding == Holding::Free && !ticket.withdrawn && ticket.price_minor == line.price_minor
        });
        let Some(ticket) = ticket else { return Ok(false) };
        if !entry.user_required(ticket.seller)?.in_good_standing() {
            return Ok(false);
        }
    }
    Ok(true)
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
        payment.next = Some(next).filter(|_| completes || !at_work(Bug::ForgetVoid));
    })
}
