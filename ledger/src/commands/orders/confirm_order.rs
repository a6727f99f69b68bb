//! `ConfirmOrder` and `ConfirmAnsweredOrder`: complete an order whose total is 0, without a payment. By its buyer. Since
//! version 6 of the cluster.
//!
//! As before a payment, a guest needs an address, required questions need answers, and changed tickets are rejected
//! once. A repeated command changes nothing.
//!
//! Story: "free tickets need no payment".

use crate::command::NewAnswer;
use crate::entities::OrderStatus;
use crate::entry::{Caller, Decided, Entry};
use crate::id::OrderId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, answers: &[NewAnswer]) -> Decided {
    let user = caller.user()?;
    let mut order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    if order.user != user {
        return Err(Refusal::NotOwner.into());
    }
    if order.total_minor() > 0 {
        return Err(Refusal::PaymentRequired { order: id }.into());
    }
    match order.status {
        OrderStatus::Created => {
            let cancelled = entry.cancelled_show_of(&order)?;
            entry.check_not_cancelled(cancelled)?;
            if let Some(ticket) = entry.ticket_of_closed_seller(&order)? {
                return Err(Refusal::SellerBanned { ticket }.into());
            }
            entry.check_has_email(user)?;
            let answered = entry.check_complete_answers(id, &order, answers)?;
            entry.check_as_seen(id, &mut order)?;
            entry.save_answers(id, &order, answered)?;
            entry.keep_proven_session(caller)?;
            entry.complete_order(id, &mut order)?;
        }
        OrderStatus::Complete => {}
        ended => return Err(ended.refusal(id).into()),
    }
    Ok(Reply::Order { order: id, version: order.version })
}
