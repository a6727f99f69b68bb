//! `ClaimGuest`: turns a guest into an account, or joins an existing one. By the guest, in the session that the emailed
//! link opened. Since version 6 of the cluster.
//!
//! - With a password, the guest becomes a verified account, and their other sessions end.
//! - Without one, the guest's purchases move to the account of the same address, and the guest is erased. That account
//!   must be verified, because anybody can sign up with any address. The guest must have no live order. The tickets
//!   keep counting against the guest's limit, not the account's.
//!
//! Stories: "a guest buys and claims an account", "a guest joins an account".

use super::erase_user::erase;
use crate::email;
use crate::entities::{OrderStatus, Payment, Personal, Roles};
use crate::entry::{Caller, Decided, Entry};
use crate::event::EventType;
use crate::id::{OrderId, UserId};
use crate::limits::{GUEST_ORDERS_MAX, REFUND_REQUESTS_PER_USER_MAX};
use crate::outcome::{Bound, Field, Refusal, Reply};
use crate::planted::{Bug, at_work};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::validate::check_password_hash;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, password_hash: Option<&str>) -> Decided {
    let (id, session) = caller.session()?;
    let mut user = entry.user_required(id)?;
    let mut guest = user.guest.ok_or(Refusal::Forbidden)?;
    entry.check_has_email(id)?;
    if guest.proven != Some(session) && !at_work(Bug::ClaimWithoutProof) {
        return Err(Refusal::EmailNotProven.into());
    }
    let Personal { email, .. } = entry.state.row_required(Table::Personal, id.as_bytes())?;
    let folded = email::folded(&email);
    let password_hash = match (password_hash, entry.state.row(Table::UsersByEmail, folded.as_bytes())?) {
        (None, Some(account)) => return join(entry, id, account),
        (None, None) => return Err(Refusal::Invalid { field: Field::Password }.into()),
        (Some(_), Some(_)) => return Err(Refusal::EmailInUse.into()),
        (Some(password_hash), None) => password_hash.to_string(),
    };
    check_password_hash(&password_hash)?;
    entry.state.put(Table::Personal, id.as_bytes(), &Personal { email, password_hash })?;
    entry.state.insert(Table::UsersByEmail, folded.as_bytes(), &id)?;
    entry.set_guest_end(id, &mut guest, None)?;
    entry.close_other_sessions(id, &mut user, session)?;
    entry.update_user(id, &mut user, EventType::UserUpdated, |user| {
        (user.guest, user.roles) = (None, Roles::default());
        user.epoch += 1;
    })?;
    Ok(Reply::SignedIn { user: id, session, epoch: user.epoch })
}

fn join<S: Write>(entry: &mut Entry<S>, guest: UserId, account: UserId) -> Decided {
    let user = entry.user_required(account)?;
    if !user.verified || !user.in_good_standing() {
        return Err(Refusal::VerifiedAccountRequired.into());
    }
    if let Some(order) = entry.locks_of(guest)?.pop() {
        return Err(Refusal::GuestHasOrder { order }.into());
    }
    let max = REFUND_REQUESTS_PER_USER_MAX;
    let requests = |user: UserId| entry.state.keys(Table::RefundRequests, user.as_bytes(), max).map(|keys| keys.len());
    if requests(guest)? + requests(account)? > max {
        return Err(Refusal::TooMany { what: Bound::Requests, max: max as u32 }.into());
    }
    entry.move_custody(guest, account)?;
    for order in entry.state.ids_under(Table::OrdersByUser, guest.as_bytes(), GUEST_ORDERS_MAX as usize)? {
        move_purchase(entry, OrderId(order), account)?;
    }
    erase(entry, guest)
}

/// Gives a complete or refunded order to another user, with its payments and its request for a refund.
fn move_purchase<S: Write>(entry: &mut Entry<S>, id: OrderId, account: UserId) -> Result<(), StoreError> {
    let mut order = entry.order_required(id)?;
    if !matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded) {
        return Ok(());
    }
    let (from, to) = (keys::pair(order.user.0, id.0), keys::pair(account.0, id.0));
    entry.state.unmark(Table::OrdersByUser, &from)?;
    entry.state.mark(Table::OrdersByUser, &to)?;
    if let Some(request) = entry.state.refund_request(order.user, id)? {
        entry.state.remove(Table::RefundRequests, &from)?;
        entry.state.insert(Table::RefundRequests, &to, &request)?;
    }
    // The order's event reports the new user. An event of a payment would repeat its last result.
    for payment_id in &order.payments {
        let payment: Payment = entry.state.row_required(Table::Payments, payment_id.as_bytes())?;
        entry.state.put(Table::Payments, payment_id.as_bytes(), &Payment { user: account, ..payment })?;
    }
    entry.update_order(id, &mut order, EventType::OrderUpdated, |order| order.user = account)
}
