//! `BanUser`: ends everything that a user may do, in one entry. By an operator or the cluster.
//!
//! - The epoch rises and the sessions end, so earlier authentications no longer count.
//! - Their places in lines end. A ticket that is offered to them goes to the next buyer.
//! - Their live locks are released and the orders cancelled. A payment that has begun stays open until the provider has
//!   answered, and a later authorisation is voided. Complete orders remain, and an operator decides about them.
//! - Their tickets stay listed, but nobody can lock them. Since version 6, other buyers' locks on them end.
//!
//! Stories: "ban releases locks", "a ban or an erasure ends the places".

use crate::entities::{CancelReason, LeftReason};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::event::EventType;
use crate::id::UserId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: UserId) -> Decided {
    caller.operator()?;
    if entry.user(id)?.ok_or(Refusal::UserNotFound)?.banned {
        return unchanged();
    }
    entry.check_administrator_remains(caller, id)?;
    entry.reclaim_user(id)?;
    entry.leave_waiting_lists(id)?;
    entry.leave_lines(id, LeftReason::Banned)?;
    entry.cancel_orders_of(id, CancelReason::Banned)?;
    entry.end_offers_of(id)?;
    let mut user = entry.user_required(id)?;
    entry.close_sessions(id, &mut user)?;
    entry.end_api_keys(id)?;
    entry.update_user(id, &mut user, EventType::UserBanned, |user| {
        user.banned = true;
        user.epoch += 1;
    })?;
    entry.close_seller(id)?;
    Ok(Reply::Done)
}
