//! `PlaceSeasonOrder` and `IssueSeason`: lock the same seats on all coming dates of a season, all or none. By a user, or
//! by staff who may issue.
//!
//! - Dates that have begun or are cancelled drop out, with their shares. The others must be published, but their own
//!   sales need not have started. An active waiting room closes the season to buyers.
//! - An order has at most 100 lines. The limits for each buyer count its seats, and a renewal is bound by the policy alone.
//! - A price keeps its period and its limit, and a buyer needs its code.
//! - Until a renewal ends, buyers can only renew, and staff confirm each seat that they take from its holder.
//! - A renewal takes seats of an earlier order, which a buyer must have paid for. Each has one live or paid renewal.
//! - Staff also get seats that are kept back. Their order is complete at once, and in the till of its first date.
//!
//! Stories: "a season ticket is one order", "holders renew their seats", "imported holders renew their seats".

use super::choice::{Choice, dates_on_sale};
use crate::command::{IssueFields, SeasonIssue, SeasonOrder};
use crate::commands::box_office::issue_tickets::{checked_buyer, complete, new_buyer};
use crate::entities::{CancelReason, IssueMethod, Issued, Permission, PriceAccess, Season};
use crate::entry::{Caller, Decided, Entry};
use crate::outcome::{Refusal, Reply, SeasonRefusal};
use crate::query::is_replaceable;
use crate::storage::store::Write;

/// With `replaces`, the buyer's unpaid orders of the season end first. They stay if the new one is rejected.
pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    order: &SeasonOrder,
    code: Option<&str>,
    replaces: bool,
) -> Decided {
    let user = caller.user()?;
    if let Some(id) = order.renews {
        let is_open = entry.linked_orders(caller)?.is_none_or(|linked| linked.contains(&id));
        if entry.order(id)?.ok_or(Refusal::OrderNotFound)?.user != user || !is_open {
            return Err(Refusal::NotOwner.into());
        }
    }
    let season = entry.season(order.season)?.ok_or(SeasonRefusal::NotFound)?;
    let mut replaced = Vec::new();
    for id in if replaces { entry.locks_of(user)? } else { Vec::new() } {
        let old = entry.order_required(id)?;
        let is_same = old.season().is_some_and(|old| old.id == order.season);
        replaced.extend((is_same && is_replaceable(entry.state, id, &old)?).then_some((id, old)));
    }
    if replaced.is_empty() {
        return place(entry, caller, &season, order, code);
    }
    entry.all_or_nothing(|entry| {
        for (id, mut old) in replaced {
            entry.cancel_order(id, &mut old, CancelReason::Buyer)?;
        }
        place(entry, caller, &season, order, code)
    })
}

fn place<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    season: &Season,
    order: &SeasonOrder,
    code: Option<&str>,
) -> Decided {
    let user = caller.user()?;
    let now_ms = entry.now_ms();
    let (coming, dates) = dates_on_sale(entry, season)?;
    if user == season.organiser {
        return Err(Refusal::OwnShow.into());
    }
    for date in &dates {
        let show = entry.show_required(*date)?;
        if let Some(until_ms) = show.renewals_end_ms(now_ms).filter(|_| order.renews.is_none()) {
            return Err(SeasonRefusal::RenewalsOnly { until_ms }.into());
        }
        if show.room_active {
            return Err(SeasonRefusal::RoomActive.into());
        }
    }
    let choice = Choice::new(entry, season, (coming, dates), order, PriceAccess::Buyer { now_ms, code })?;
    choice.check_spares_renewals(entry, order, &[])?;
    choice.check_total(order)?;
    let seats = order.seats.len() as u32;
    for date in choice.own.dates.iter().filter(|_| order.renews.is_none()) {
        entry.check_buyer(*date, user, seats)?;
    }
    entry.check_limits(user, seats)?;
    let id = choice.lock(entry, user, None)?;
    if order.renews.is_some() {
        entry.link_own_order(caller, id)?;
    }
    Ok(Reply::Order { order: id, version: 0 })
}

pub(crate) fn issue<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    order: &SeasonOrder,
    issue: &SeasonIssue,
) -> Decided {
    let (staff, method) = (caller.user()?, issue.method);
    let season = entry.permitted_season(caller, order.season, Permission::Issue)?;
    let name = checked_buyer(&issue.name, issue.email.as_deref(), &IssueFields::default())?;
    let dates = dates_on_sale(entry, &season)?;
    if entry.state.outbox_waiting() >= entry.state.meta.policy.outbox_events_hard_max {
        return Err(Refusal::OutboxFull.into());
    }
    let access = PriceAccess::Staff { now_ms: entry.now_ms() };
    let choice = Choice::new(entry, &season, dates, order, access)?;
    choice.check_spares_renewals(entry, order, &issue.despite_renewal)?;
    if method != IssueMethod::Complimentary {
        choice.check_total(order)?;
    }
    let buyer = new_buyer(entry, season.organiser, issue.email.as_deref())?;
    let id = choice.lock(entry, buyer, Some(method))?;
    entry.set_buyer_name(buyer, id, &name)?;
    complete(entry, id, entry.order_required(id)?, Issued { method, staff })
}
