//! `EraseUser`: erases a user's personal data. By the user, an operator or the cluster.
//!
//! - The email address and the password hash are deleted, and the address can be used again. Sessions, requests,
//!   watches and places in lines end.
//! - The names and answers in their orders, the customer on their receipts and the reasons of requests for a refund
//!   are deleted.
//! - Since version 7, so are an organiser's profile and staff. An organiser with sold tickets for a coming show is not
//!   erased before that show is cancelled. Since version 8, no seller is erased while they owe a refund.
//! - Since version 10, the guests of ended holds with the same address are erased too. The user must have proved the
//!   address, or an operator must erase them.
//! - Since version 12, nobody is erased while an order of theirs waits for a bank transfer, which may be on its way.
//! - Since version 12, a guest who has proved the address also erases its other guests with orders, unless one has a live order.
//! - Live orders are cancelled. Orders and tickets remain, under an id without a name. Nobody can lock the user's
//!   tickets, as with a banned seller.
//!
//! Stories: "erased user leaves orders and no name", "a ban or an erasure ends the places", "an ended hold loses its name".

use crate::email;
use crate::entities::{CancelReason, LeftReason, Personal};
use crate::entry::{Caller, Decided, Entry, Stop, unchanged};
use crate::event::EventType;
use crate::id::{OrderId, UserId};
use crate::outcome::{BankRefusal, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::version::Feature;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: UserId) -> Decided {
    if caller.user() != Ok(id) {
        caller.operator()?;
    }
    if entry.user(id)?.ok_or(Refusal::UserNotFound)?.erased {
        return unchanged();
    }
    entry.check_administrator_remains(caller, id)?;
    entry.check_no_sold_show(id)?;
    entry.check_owes_nothing(id)?;
    entry.check_balances_settled(id)?;
    if entry.has(Feature::TransfersBeforeStart) {
        check_no_bank_transfer(entry, id)?;
    }
    for guest in namesakes(entry, caller, id)? {
        erase(entry, guest)?;
    }
    if entry.has(Feature::HoldChanges) && (entry.user_required(id)?.verified || caller.user() != Ok(id)) {
        erase_ended_holds(entry, id)?;
    }
    erase(entry, id)
}

/// Returns the other guests with orders at the address that the caller has proved as a guest. They could not join the caller.
fn namesakes<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: UserId) -> Result<Vec<UserId>, Stop> {
    let (user, mut found) = (entry.user_required(id)?, Vec::new());
    let has_proved = caller.session().is_ok_and(|(caller, session)| caller == id && user.has_proved(session));
    if !has_proved || !entry.has(Feature::OrderLinks) {
        return Ok(found);
    }
    for guest in entry.state.guests_at(&entry.state.address_of(id)?)? {
        if guest == id || entry.state.findable_orders(guest)?.is_empty() || entry.user_required(guest)?.banned {
            continue;
        }
        entry.reclaim_user(guest)?;
        if let Some(order) = entry.live_order_of(guest)? {
            return Err(Refusal::GuestHasOrder { order }.into());
        }
        found.push(guest);
    }
    Ok(found)
}

fn check_no_bank_transfer<S: Write>(entry: &mut Entry<S>, id: UserId) -> Result<(), Stop> {
    for lock in entry.locks_of(id)? {
        let order = entry.order_required(lock)?;
        if order.awaits_bank_transfer() && order.deadline_ms > entry.now_ms() {
            return Err(BankRefusal::Awaited.into());
        }
    }
    Ok(())
}

/// Erases the other guests of a user's address who have nothing but a hold that has ended. No link leads to them.
fn erase_ended_holds<S: Write>(entry: &mut Entry<S>, id: UserId) -> Result<(), Stop> {
    for guest in entry.state.guests_at(&entry.state.address_of(id)?)? {
        let [order] = entry.state.ids_under(Table::OrdersByUser, guest.as_bytes(), 2)?[..] else { continue };
        if guest == id || !entry.order_required(OrderId(order))?.is_hold() || entry.state.has_purchases(guest)? {
            continue;
        }
        entry.reclaim_user(guest)?;
        if entry.live_order_of(guest)?.is_none() {
            erase(entry, guest)?;
        }
    }
    Ok(())
}

/// `EraseGuest`, since version 7 of the cluster: rejects a guest who has become an account meanwhile.
pub(crate) fn guest<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: UserId) -> Decided {
    caller.operator()?;
    entry.user(id)?.ok_or(Refusal::UserNotFound)?.guest.ok_or(Refusal::NotAGuest)?;
    run(entry, caller, id)
}

/// Erases a user who is not erased yet.
pub(crate) fn erase<S: Write>(entry: &mut Entry<S>, id: UserId) -> Decided {
    entry.reclaim_user(id)?;
    entry.leave_waiting_lists(id)?;
    entry.leave_lines(id, LeftReason::Erased)?;
    entry.cancel_orders_of(id, CancelReason::Buyer)?;
    entry.end_offers_of(id)?;
    entry.unwatch_all(id)?;
    entry.forget_mailboxes(id)?;
    let personal: Personal = entry.state.row_required(Table::Personal, id.as_bytes())?;
    entry.state.remove(Table::Personal, id.as_bytes())?;
    entry.index_email(id, &personal.email, "")?;
    let mut user = entry.user_required(id)?;
    match user.guest {
        Some(_) => entry.index_guest(id, &personal.email, "")?,
        None => entry.state.remove(Table::UsersByEmail, email::folded(&personal.email).as_bytes())?,
    }
    entry.close_sessions(id, &mut user)?;
    entry.end_api_keys(id)?;
    entry.drop_requests(id, &mut user, |_| true)?;
    entry.erase_refund_reasons(id)?;
    entry.erase_organiser(id)?;
    entry.erase_buyer_names(id)?;
    entry.erase_answers(id)?;
    entry.erase_customers(id)?;
    entry.erase_issuers(id)?;
    entry.erase_payout_accounts(id)?;
    crate::commands::cluster::organiser_webhooks::erase(entry, id)?;
    entry.update_user(id, &mut user, EventType::UserUpdated, |user| {
        user.erased = true;
        user.verified = false;
        user.epoch += 1;
    })?;
    entry.close_seller(id)?;
    Ok(Reply::Done)
}
