//! `ConfirmHold`: completes an order whose buyer has paid the organiser. By staff who may issue. Since version 9 of the
//! cluster.
//!
//! - The order is a hold, or a buyer's own order that has only the organiser's tickets for this show. It keeps its locked
//!   prices, and is an issued order from then on.
//! - It is rejected while a payment may still take the buyer's money, and after a release or a cancellation.
//! - After its deadline, its seats must be free or kept back. Standing tickets need only room in their category. Stock
//!   that a waiting party fits is not free, and the limits of prices apply.
//! - The address is for a hold, or for a guest who has none yet. It is ignored if the guest has another seller's tickets.
//! - A repeated command changes nothing. One with another method or external id is rejected.
//! - Since version 11, it confirms a bank transfer, unless its event is over or staff have recorded that its money goes back.
//! - Since version 12, a repetition with another total or name is rejected too, and that of a hold with another address.
//!   A buyer's own order needs its required answers, as for a payment. After staff have returned a transfer's money,
//!   they must say that it has come again.
//!
//! Stories: "a hold is confirmed or released", "a late confirmation needs free stock", "staff confirm a buyers order",
//! "a confirmation checks its total", "returned money buys no tickets".

use std::collections::BTreeMap;

use super::correct_buyer_email::is_guest_of_only;
use super::issue_tickets::{check_published, check_seat, checked_buyer, complete, has_room, released};
use crate::command::{Confirmation, IssueFields};
use crate::commands::accounts::set_guest_email;
use crate::commands::payments::record_authorized::is_over;
use crate::email;
use crate::entities::{CancelReason, Holding, IssueMethod, Issued, Order, OrderStatus, Permission, Ticket};
use crate::entry::{Caller, Decided, Entry, Stop, settle};
use crate::id::{CategoryId, OrderId, ShowId};
use crate::outcome::{BankRefusal, Closed, Field, Refusal, Reply};
use crate::planted::{Bug, at_work};
use crate::query;
use crate::storage::store::{StoreError, Write};
use crate::version::Feature;

/// The positions of an order's lines in each standing category.
type StandingLines = BTreeMap<CategoryId, Vec<usize>>;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    confirmation: &Confirmation,
    tagged: &IssueFields,
) -> Decided {
    let Confirmation { show: show_id, order: id, method, .. } = *confirmation;
    let staff = caller.user()?;
    let show = entry.permitted_show(caller, show_id, Permission::Issue)?;
    let name = checked_buyer(&confirmation.name, confirmation.email.as_deref(), tagged)?;
    let buyer = entry.order(id)?.filter(|order| order.shows.contains(&show_id)).ok_or(Refusal::OrderNotFound)?.user;
    entry.reclaim_user(buyer)?;
    let mut order = entry.order_required(id)?;
    let is_repeated = order.issued.is_some_and(|issued| issued.method == method)
        && (tagged.external_id.is_none() || tagged.external_id == order.tagged.external_id)
        && !(entry.has(Feature::CheckedConfirmations) && differs(entry, &order, confirmation, &name, tagged)?);
    let is_late = match order.status {
        OrderStatus::Created => false,
        OrderStatus::Cancelled(CancelReason::Expired) => true,
        OrderStatus::Cancelled(CancelReason::Buyer) if at_work(Bug::ConfirmAfterRelease) => true,
        OrderStatus::Complete if is_repeated => return Ok(Reply::Order { order: id, version: order.version }),
        status => return Err(status.refusal(id).into()),
    };
    check_published(entry, show_id, &show)?;
    let tickets = confirmable_tickets(entry, (id, &order), show_id, method)?;
    if has_other_total(&order, tagged) {
        return Err(Refusal::CounterPriceChanged { price_minor: order.total_minor(), currency: order.currency }.into());
    }
    if order.bank_transfer().is_some() {
        check_bank_transfer(entry, &order, show_id, &tickets, tagged)?;
    } else if !order.is_hold() && entry.has(Feature::CheckedConfirmations) {
        check_answers(entry, id, &order, &name)?;
    }
    if is_late {
        let standing = check_still_free(entry, (id, &order), show_id, &tickets)?;
        take_again(entry, &mut order, &tickets, &standing)?;
    }

    if let Some(address) = &confirmation.email
        && is_guest_of_only(entry, buyer, show.organiser)?
        && (order.is_hold() || entry.state.address_of(buyer)?.is_empty())
    {
        set_guest_email::change(entry, buyer, None, address)?;
    }
    if !name.is_empty() {
        entry.set_buyer_name(buyer, id, &name)?;
    }
    if let Some(external_id) = &tagged.external_id {
        let before = order.tagged.external_id.replace(external_id.clone());
        entry.index_external_id((tickets[0].seller, id), before.as_deref(), external_id)?;
    }
    if let Some(language) = tagged.language.filter(|_| order.is_hold()) {
        order.tagged.language = Some(language);
        entry.set_language(buyer, language)?;
    }
    order.tagged.confirmed_ms = Some(entry.now_ms());
    order.tagged.failed_payments = Some(std::mem::take(&mut order.payments)).filter(|failed| !failed.is_empty());
    complete(entry, id, order, Issued { method, staff })
}

/// Checks that a buyer has given the required answers. The confirmation's `name` counts as theirs.
fn check_answers<S: Write>(entry: &mut Entry<S>, id: OrderId, order: &Order, name: &str) -> Result<(), Stop> {
    let slots = entry.slots(id, order)?;
    entry.check_required((id, order), &slots, None, Some(name).filter(|name| !name.is_empty()))
}

fn has_other_total(order: &Order, tagged: &IssueFields) -> bool {
    tagged.total.is_some_and(|seen| seen.compared_with(order.total_minor(), order.currency).is_ne())
}

/// Returns whether a confirmation is for another customer than the complete order. `name` is its checked name.
fn differs<S: Write>(
    entry: &Entry<S>,
    order: &Order,
    confirmation: &Confirmation,
    name: &str,
    tagged: &IssueFields,
) -> Result<bool, StoreError> {
    let saved_name = entry.state.buyer_name(order.user, confirmation.order)?.unwrap_or_default();
    let saved_address = query::personal(entry.state, order.user)?.map(|personal| email::folded(&personal.email));
    // A buyer's own order may have ignored the address.
    let address = confirmation.email.as_deref().filter(|_| order.is_hold());
    Ok(has_other_total(order, tagged)
        || (!name.is_empty() && name != saved_name)
        || address.is_some_and(|address| Some(email::folded(address)) != saved_address))
}

/// Returns the ticket of each line, if all of the order's money can go to the show's organiser.
fn confirmable_tickets<S: Write>(
    entry: &Entry<S>,
    (id, order): (OrderId, &Order),
    show: ShowId,
    method: IssueMethod,
) -> Result<Vec<Ticket>, Stop> {
    let tickets = entry.tickets_of(order)?;
    if order.season().is_some() || tickets.iter().any(|ticket| !ticket.is_sold_by_organiser_of(show)) {
        return Err(Refusal::Invalid { field: Field::Order }.into());
    }
    if method == IssueMethod::Complimentary && order.total_minor() > 0 {
        return Err(Refusal::Invalid { field: Field::Method }.into());
    }
    entry.check_no_open_payment(id, order)?;
    Ok(tickets)
}

/// Checks that transferred money, which may come many days after the lock, can still buy its tickets.
fn check_bank_transfer<S: Write>(
    entry: &mut Entry<S>,
    order: &Order,
    show: ShowId,
    tickets: &[Ticket],
    tagged: &IssueFields,
) -> Result<(), Stop> {
    if order.bank_money_due() > 0 {
        return Err(BankRefusal::RepaymentDue.into());
    }
    let was_repaid = order.bank_transfer().is_some_and(|transfer| transfer.repaid_minor > 0);
    if was_repaid && tagged.paid_again.is_none() && entry.has(Feature::CheckedBankMoney) {
        return Err(BankRefusal::Repaid.into());
    }
    for ticket in tickets {
        if is_over(entry, ticket)? {
            return Err(Refusal::NotOnSale { show, reason: Closed::Ended }.into());
        }
    }
    Ok(())
}

/// Checks that the stock of an expired order can be sold to its buyer.
fn check_still_free<S: Write>(
    entry: &mut Entry<S>,
    (id, order): (OrderId, &Order),
    show: ShowId,
    tickets: &[Ticket],
) -> Result<StandingLines, Stop> {
    let mut is_free = entry.user_required(order.user)?.in_good_standing();
    let mut standing = StandingLines::new();
    for (at, (line, ticket)) in order.lines.iter().zip(tickets).enumerate() {
        match ticket.allocation.filter(|allocation| allocation.seat.is_none()) {
            Some(allocation) => standing.entry(allocation.category).or_default().push(at),
            None => is_free = is_free && settle(check_seat(entry, show, line.ticket))?.is_ok(),
        }
    }
    for (category, lines) in &standing {
        let exists = entry.show_required(show)?.has_category(*category);
        is_free = is_free && exists && {
            let category = entry.category_required(*category)?;
            has_room(category, lines.len() as u32) && !category.has_other_days_since(order.created_ms)
        };
    }
    let wanted = standing.iter().map(|(category, lines)| (*category, lines.len() as u32));
    is_free = is_free && settle(entry.check_days(show, wanted, &[]))?.is_ok();
    if is_free && entry.limits_allow(order, tickets)? {
        Ok(standing)
    } else {
        Err(Refusal::OrderExpired { order: id }.into())
    }
}

/// Gives an expired order free tickets that are on sale: its own seats, and any standing tickets of its categories.
fn take_again<S: Write>(
    entry: &mut Entry<S>,
    order: &mut Order,
    tickets: &[Ticket],
    standing: &StandingLines,
) -> Result<(), StoreError> {
    for (line, ticket) in order.lines.iter().zip(tickets) {
        if ticket.allocation.is_some_and(|allocation| allocation.seat.is_some()) {
            released(entry, line.ticket, false)?;
        }
    }
    for (category, lines) in standing {
        let mut are_free = true;
        for at in lines {
            let ticket = entry.ticket_required(order.lines[*at].ticket)?;
            are_free &= ticket.holding == Holding::Free && !ticket.is_resold();
        }
        if are_free {
            continue;
        }
        for (at, (id, ticket)) in lines.iter().zip(entry.tickets_for(*category, lines.len() as u32)?) {
            order.lines[*at].ticket = id;
            order.lines[*at].ticket_version = ticket.version;
        }
    }
    Ok(())
}
