//! `RecordEmailWithheld`: records that an order's confirmation is not sent, because its recipient has had their emails
//! of the day. By the notifications service. Since version 7 of the cluster.
//!
//! The order gets a new version, so that its open page tells the buyer.
//!
//! Since version 12, `RecordNewsWithheld` records the same of a later email, for the show's staff.
//! `RecordEmailRejected` records that the mail server has rejected an email to the order's buyer.
//!
//! Stories: "emails are limited by sender", "an order records each kind of withheld email",
//! "an order records its rejected address".

use crate::entities::{OrderNews, OrderStatus};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::{OrderId, UserId};
use crate::outcome::{Refusal, Reply};
use crate::query;
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId) -> Decided {
    caller.operator_or_notifications()?;
    let mut order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    if order.status != OrderStatus::Complete || query::is_email_withheld(entry.state, id)? {
        return unchanged();
    }
    entry.state.mark(Table::EmailsWithheld, id.as_bytes())?;
    entry.update_order(id, &mut order, EventType::OrderUpdated, |_| ())?;
    Ok(Reply::Done)
}

pub(crate) fn news<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, news: OrderNews) -> Decided {
    caller.operator_or_notifications()?;
    let order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    let was_sold = matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded);
    if !was_sold || query::withheld_emails(entry.state, id)?.1.contains(&news) {
        return unchanged();
    }
    entry.state.mark(Table::EmailsWithheld, &news.key(id))?;
    Ok(Reply::Done)
}

pub(crate) fn rejected<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, user: UserId) -> Decided {
    caller.operator_or_notifications()?;
    let order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    // Sellers and the holders of transferred tickets get emails about an order too.
    if order.user != user || query::is_email_rejected(entry.state, id, &order)? {
        return unchanged();
    }
    let key = query::rejection_key(entry.state, id, &order)?;
    entry.state.mark(Table::EmailsWithheld, &key)?;
    Ok(Reply::Done)
}
