//! `JoinWaitingList`: waits for a category that cannot seat a party. By a user with an account. Since version 6 of the
//! cluster.
//!
//! The show must be on sale, and it and the policy must allow the user that many tickets. Joining again with the same
//! quantity keeps the place; another quantity goes to the end. `entry/shows/waiting_lists.rs` serves the list.
//! A place leads to a lock, so an active waiting room requires a pass.
//! Since version 9, a party that is larger than every segment of the category is rejected. Since version 12, so is one
//! that is larger than a standing category.
//!
//! Stories: "freed stock goes to the waiting list", "a party must fit into one order".

use crate::best_available::check_quantity;
use crate::entities::{SegmentSeats, WaitingParty};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{CategoryId, ShowId};
use crate::limits::WAITING_LISTS_PER_USER_MAX;
use crate::outcome::{Bound, Refusal, Reply, Unavailable};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The most segments of a plan that are searched for one that is long enough. A larger plan is taken to have one.
const SEGMENTS_SEARCHED_MAX: u32 = 200;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: CategoryId, quantity: u32) -> Decided {
    let user = caller.user()?;
    check_quantity(quantity)?;
    let category = entry.category(id)?.ok_or(Refusal::CategoryNotFound)?;
    let (show, is_available) = (category.show, category.largest_party() >= quantity && !category.is_promised());
    // A waiting party has no code.
    if category.code_only {
        return Err(Refusal::from(Unavailable::Code).into());
    }
    if !entry.show_required(show)?.has_category(id) {
        return Err(Refusal::CategoryNotFound.into());
    }
    entry.check_on_sale(show, user)?;
    entry.check_days_ahead(id)?;
    let before: Option<WaitingParty> = entry.state.row(Table::WaitingByUser, &keys::pair(user.0, id.0))?;
    if before.is_some_and(|party| party.quantity == quantity) {
        return unchanged();
    }
    entry.check_pass(show, user)?;
    if is_available {
        return Err(Refusal::StockAvailable.into());
    }
    let limited = entry.limited_of(id, quantity)?;
    entry.check_buyer(show, user, limited)?;
    entry.check_add_on_limits(user, [(id, quantity)])?;
    let policy = &entry.state.meta.policy;
    let max = policy.tickets_per_order_max.min(policy.locks_per_user_max);
    if quantity > max && entry.has(Feature::ServableParties) {
        return Err(Refusal::TooManyTickets { max }.into());
    }
    if entry.has(Feature::SeatableParties) && !can_ever_seat(entry, show, id, quantity)? {
        return Err(Refusal::NoAdjacentSeats { largest: entry.category_required(id)?.largest_party() }.into());
    }
    let capacity = entry.category_required(id)?.capacity().filter(|capacity| *capacity < quantity);
    if let Some(max) = capacity.filter(|_| entry.has(Feature::StandingParties)) {
        return Err(Refusal::TooManyTickets { max }.into());
    }
    entry.check_cooldown(user)?;
    let max = WAITING_LISTS_PER_USER_MAX;
    if before.is_some() {
        entry.remove_party(user, id)?;
    } else if entry.state.categories_awaited(user)?.len() >= max {
        return Err(Refusal::TooMany { what: Bound::Places, max: max as u32 }.into());
    }
    entry.add_party(user, id, quantity)?;
    Ok(Reply::Done)
}

/// Returns whether a category would have room for a party if nothing were sold. One without seats may still get them.
fn can_ever_seat<S: Write>(entry: &mut Entry<S>, show: ShowId, id: CategoryId, party: u32) -> Result<bool, StoreError> {
    let segments = entry.show_required(show)?.segments;
    let mut has_seats = false;
    for number in (0..segments).filter(|_| segments <= SEGMENTS_SEARCHED_MAX) {
        let key = keys::segment(show, number);
        if entry.cached.segments.required(entry.state, key)?.category == id {
            has_seats = true;
            if entry.state.row_required::<SegmentSeats>(Table::Seats, &key)?.seats.len() >= party as usize {
                return Ok(true);
            }
        }
    }
    Ok(!has_seats)
}
