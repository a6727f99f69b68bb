//! `BeginPayment` and `BeginTaggedPayment`: begin an attempt to pay. From then on the order waits for the bank. By the
//! order's buyer.
//!
//! - The first payment of an order extends its lock once, to now plus the grace, if that is later. So a slow bank does
//!   not cost the buyer the seat.
//! - An order has one payment at a time. A repeated command returns the payment that has begun or is complete.
//! - After a decline, another attempt may follow while the lock lives, as often as the policy allows.
//! - A guest needs an address. If the show, date or seat of a ticket has changed, the payment is rejected once.
//! - The questions that were required at the lock need answers. These can come with the payment.
//! - An order that awaits a bank transfer is rejected.
//! - The return URL is erased with the token. The proposer checks its origin, because a node's flags may allow one.
//!
//! Stories: "pay and complete", "lock runs out while the bank is slow and the seat is still free", "two tabs",
//! "a payment has a return url".

use crate::command::PaymentFields;
use crate::entities::{Order, OrderStatus, Payment, is_return_url};
use crate::entry::{Caller, Decided, Entry};
use crate::event::EventType;
use crate::id::{OrderId, PaymentId};
use crate::limits::ORDER_PAYMENTS_MAX;
use crate::outcome::{BankRefusal, Field, Refusal, Reply};
use crate::planted::{Bug, at_work};
use crate::storage::store::{StoreError, Write};
use crate::validate::check_provider_text;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: OrderId,
    token: &str,
    tagged: &PaymentFields,
) -> Decided {
    let user = caller.user()?;
    let return_url = tagged.return_url.as_deref();
    check_provider_text(token, Field::Token)?;
    if return_url.is_some_and(|url| !is_return_url(url)) {
        return Err(Refusal::Invalid { field: Field::Url }.into());
    }
    let mut order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    if order.user != user {
        return Err(Refusal::NotOwner.into());
    }
    match (order.status, order.payments.last()) {
        (OrderStatus::Created, _) if order.awaits_bank_transfer() => return Err(BankRefusal::Awaited.into()),
        (OrderStatus::Created, _) => {}
        (OrderStatus::AwaitingPayment | OrderStatus::Complete, Some(payment)) => {
            return Ok(Reply::Payment { payment: *payment, order: id });
        }
        (ended, _) => return Err(ended.refusal(id).into()),
    }
    let cancelled = entry.cancelled_show_of(&order)?;
    entry.check_not_cancelled(cancelled)?;
    entry.check_none_suspended(&order)?;
    if let Some(ticket) = entry.ticket_of_closed_seller(&order)? {
        return Err(Refusal::SellerBanned { ticket }.into());
    }
    if order.attempts_left(&entry.state.meta.policy) == 0 {
        let max = entry.state.meta.policy.payment_attempts_max.min(ORDER_PAYMENTS_MAX as u32);
        return Err(Refusal::AttemptsUsedUp { max }.into());
    }
    if order.total_minor() == 0 {
        return Err(Refusal::NothingToPay { order: id }.into());
    }
    entry.check_has_email(user)?;
    let answered = entry.check_complete_answers(id, &order, tagged.answers.as_deref().unwrap_or_default())?;
    entry.check_as_seen(id, &mut order)?;
    entry.save_answers(id, &order, answered)?;
    entry.keep_proven_session(caller)?;
    let payment = begin(entry, id, &mut order, token, return_url)?;
    Ok(Reply::Payment { payment, order: id })
}

fn begin<S: Write>(
    entry: &mut Entry<S>,
    id: OrderId,
    order: &mut Order,
    token: &str,
    return_url: Option<&str>,
) -> Result<PaymentId, StoreError> {
    let payment_id = PaymentId(entry.mint());
    let created_ms = entry.now_ms();
    let grace_until_ms = created_ms + entry.state.meta.policy.payment_grace_ms;
    entry.update_order(id, order, EventType::OrderUpdated, |order| {
        order.status = OrderStatus::AwaitingPayment;
        order.payments.push(payment_id);
        if !order.grace_given {
            order.grace_given = true;
            order.deadline_ms = order.deadline_ms.max(grace_until_ms);
        }
    })?;
    let mut amount_minor = order.total_minor();
    if at_work(Bug::PriceNotFrozen) {
        amount_minor = 0;
        for line in &order.lines {
            amount_minor += entry.ticket_required(line.ticket)?.price_minor;
        }
    }
    let mut payment =
        Payment { amount_minor, token: Some(token.to_string()), ..Payment::requested(id, order, created_ms) };
    payment.tagged.return_url = return_url.map(String::from);
    entry.create_payment(payment_id, payment)?;
    Ok(payment_id)
}
