//! `SetAnswers`: sets or removes some answers of an order. By its buyer, by the holder of one of its tickets, or by staff
//! who may find the orders of all its shows. Since version 9 of the cluster.
//!
//! - The buyer answers for the order, and each holder for their tickets. A transfer removes the earlier holder's answers.
//! - They can change answers until the show's transfers end. They can take back an optional tick at any time.
//! - From the payment on, they cannot remove a required answer.
//! - Staff can change every answer of a sold order, at any time.
//! - Answers raise no version and emit no event, and an erasure removes them.
//!
//! Stories: "a show asks its buyers", "answers follow their ticket".

use crate::command::NewAnswer;
use crate::entry::questions::answering::Answerer;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::OrderId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, answers: &[NewAnswer]) -> Decided {
    let user = caller.user()?;
    let order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    let slots = entry.slots(id, &order)?;
    let by = match entry.is_staff_of_order(caller, id, &order)? {
        true => Answerer::Staff,
        false if order.user == user || slots.iter().any(|slot| slot.user == user) => Answerer::User(user),
        false => return Err(Refusal::NotOwner.into()),
    };
    if !order.status.holds_tickets() && !order.is_sold() {
        return Err(order.status.refusal(id).into());
    }
    let answered = entry.check_answers((id, &order), &slots, answers, by)?;
    if answered.is_empty() {
        return unchanged();
    }
    entry.keeping_customers(id, &order, |entry| entry.save_answers(id, &order, answered))?;
    Ok(Reply::Done)
}
