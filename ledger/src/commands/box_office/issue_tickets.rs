//! `IssueTickets` and `IssueOrHold`: lock an order, and complete it without the payment provider. By staff who may issue.
//! Since version 7 of the cluster; holds and external ids since version 9.
//!
//! - Staff name seats, also those kept back, or take the best available. Seats of one category are adjacent.
//! - The show must be published. The period of its sale, its waiting room and its limit for each buyer do not apply.
//! - The stock does: a seat that is locked, offered or sold is rejected, and so is stock that a waiting party fits.
//!   So is a slot that is over, because its ticket would not admit.
//! - A named price keeps its period and its limit, but needs no code. Since version 9, the other tickets get the current
//!   price. Complimentary tickets cost 0, and use no limit unless they name its price.
//! - Since version 10, the code of a discount lowers the prices as for a buyer. An unknown one is rejected,
//!   and so is another total than the one that staff saw.
//! - The buyer is a new guest, so the tickets are ordinary ones. They join whoever proves the guest's address.
//! - Without a method, the order stays a live lock: a *hold*. A seat that was kept back is kept back again when it ends.
//! - Since version 9, a seat also stays kept back while it is sold, and the order has the organiser's language.
//! - Since version 10, the command can name another language, and ask for standard prices in place of current ones.
//! - Since version 12, an order with named seats can have the best available of other categories, such as add-ons.
//!
//! Stories: "the box office issues tickets", "a hold is confirmed or released", "the box office sells seats with other
//! tickets".

use std::collections::BTreeMap;

use crate::best_available::{preferred, shortage};
use crate::command::{IssueFields, IssueItem, IssueStock, Preference, StaffOrder};
use crate::email;
use crate::entities::{
    Category, Holding, IssueMethod, Issued, Order, OrderFields, Permission, PriceAccess, Show, ShowStatus, Ticket, Till,
};
use crate::entry::box_office::buyer_names::checked_name;
use crate::entry::box_office::external_ids::check_external_id;
use crate::entry::orders::discounts::Quote;
use crate::entry::orders::locks::Pick;
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::id::{CategoryId, OrderId, ShowId, TicketId, UserId};
use crate::limits::ORDER_TICKETS_MAX;
use crate::outcome::{Closed, Field, Refusal, Reply, Unavailable};
use crate::planted::{Bug, at_work};
use crate::storage::store::{StoreError, Write};
use crate::validate::{check_in_stock, check_loose, has_duplicates};
use crate::version::Feature;

/// The items of each category.
type Plan<'a> = BTreeMap<CategoryId, Vec<&'a IssueItem>>;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    issue: &StaffOrder,
    tagged: &IssueFields,
) -> Decided {
    run_before_waiting(entry, caller, issue, tagged, &[])
}

/// Like [`run`]. In the categories `ahead`, the order goes before the parties that wait.
pub(super) fn run_before_waiting<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    issue: &StaffOrder,
    tagged: &IssueFields,
    ahead: &[CategoryId],
) -> Decided {
    let staff = caller.user()?;
    let show = entry.permitted_show(caller, issue.show, Permission::Issue)?;
    let name = checked_buyer(&issue.name, issue.email.as_deref(), tagged)?;
    check_items(&issue.items, entry.has(Feature::MixedIssues))?;
    check_open(entry, issue.show, &show)?;
    let plan = plan(entry, issue, &show, ahead)?;
    let is_free = issue.method == Some(IssueMethod::Complimentary);
    let mut price_names = Vec::new();
    for (category, items) in &plan {
        price_names.extend(checked_prices(entry, *category, items, &show, is_free, tagged)?);
    }
    let is_quoted = !is_free && (tagged.code.is_some() || tagged.total.is_some());
    let quotes = if is_quoted { checked_quotes(entry, issue.show, &plan, &price_names, tagged)? } else { Vec::new() };

    let mut picks = picks(entry, &plan, &price_names, issue.method.is_none())?;
    picks.iter_mut().zip(quotes).for_each(|(pick, quote)| pick.take_discount(quote));
    if is_free {
        picks.iter_mut().for_each(|pick| pick.price_minor = 0);
    }
    let organiser = picks[0].ticket.seller;
    let buyer = new_buyer(entry, organiser, issue.email.as_deref())?;
    if let Some(language) = tagged.language {
        entry.set_language(buyer, language)?;
    }
    let hold = issue.method.is_none().then_some(());
    let fields = OrderFields { hold, external_id: tagged.external_id.clone(), ..OrderFields::default() };
    let id = entry.lock_tagged(buyer, picks, entry.state.meta.policy.lock_ttl_ms, fields)?;
    if let Some(external_id) = &tagged.external_id {
        entry.index_external_id((organiser, id), None, external_id)?;
    }
    entry.set_buyer_name(buyer, id, &name)?;
    let Some(method) = issue.method else { return Ok(Reply::Order { order: id, version: 0 }) };
    complete(entry, id, entry.order_required(id)?, Issued { method, staff })
}

/// Creates the guest who gets an order of the box office. Since version 9, they have the organiser's language.
pub(crate) fn new_buyer<S: Write>(
    entry: &mut Entry<S>,
    organiser: UserId,
    address: Option<&str>,
) -> Result<UserId, StoreError> {
    let id = entry.create_guest(address.unwrap_or_default())?;
    if entry.has(Feature::OrganiserLogos) {
        let mut guest = entry.user_required(id)?;
        guest.tagged.language = entry.state.profile(organiser)?.and_then(|profile| profile.tagged.language);
        entry.put_user(id, &guest);
    }
    Ok(id)
}

/// Checks what staff say about a buyer, and returns the name as it is stored.
pub(crate) fn checked_buyer(name: &str, address: Option<&str>, tagged: &IssueFields) -> Result<String, Refusal> {
    let name = checked_name(name)?;
    if address.is_some_and(|address| !email::is_plausible(address)) {
        return Err(Refusal::Invalid { field: Field::Email });
    }
    check_external_id(tagged.external_id.as_deref())?;
    Ok(name)
}

/// Sells the tickets of an order, and counts its money in the till of the member of staff.
pub(crate) fn complete<S: Write>(entry: &mut Entry<S>, id: OrderId, mut order: Order, issued: Issued) -> Decided {
    order.issued = Some(issued);
    entry.complete_order(id, &mut order)?;
    let taken =
        Till { orders: 1, tickets: order.lines.len() as u64, taken_minor: order.total_minor(), repaid_minor: 0 };
    entry.count_in_till(&order, issued.staff, taken)?;
    Ok(Reply::Order { order: id, version: order.version })
}

fn seat_of(item: &IssueItem) -> Option<TicketId> {
    match item.stock {
        IssueStock::Seat(id) => Some(id),
        IssueStock::Best(_) => None,
    }
}

/// Checks that there are items, and that none names another's seat. Beside seats, the others must name their category.
fn check_items(items: &[IssueItem], may_mix: bool) -> Result<(), Refusal> {
    if items.len() > ORDER_TICKETS_MAX {
        return Err(Refusal::TooManyTickets { max: ORDER_TICKETS_MAX as u32 });
    }
    let seats: Vec<TicketId> = items.iter().filter_map(seat_of).collect();
    let is_mixed = !seats.is_empty() && seats.len() < items.len();
    let may_mix = may_mix && items.iter().all(|item| item.stock != IssueStock::Best(None));
    if items.is_empty() || (is_mixed && !may_mix) || has_duplicates(&seats) {
        return Err(Refusal::Invalid { field: Field::Tickets });
    }
    Ok(())
}

/// Checks that staff can take new tickets of a show.
pub(super) fn check_open<S: Write>(entry: &mut Entry<S>, id: ShowId, show: &Show) -> Result<(), Stop> {
    check_published(entry, id, show)?;
    if entry.state.outbox_waiting() >= entry.state.meta.policy.outbox_events_hard_max {
        return Err(Refusal::OutboxFull.into());
    }
    Ok(())
}

pub(crate) fn check_published<S: Write>(entry: &mut Entry<S>, id: ShowId, show: &Show) -> Result<(), Stop> {
    let organiser = show.organiser.ok_or(Refusal::ShowNotFound)?;
    let closed = match show.status {
        ShowStatus::Draft => Some(Closed::Draft),
        ShowStatus::Cancelled => Some(Closed::Cancelled),
        ShowStatus::Published if show.suspended => Some(Closed::Suspended),
        ShowStatus::Published => (!entry.user_required(organiser)?.in_good_standing()).then_some(Closed::Organiser),
    };
    closed.map_or(Ok(()), |reason| Err(Refusal::NotOnSale { show: id, reason }.into()))
}

/// Finds the category of each item, and checks the stock.
fn plan<'a, S: Write>(
    entry: &mut Entry<S>,
    issue: &'a StaffOrder,
    show: &Show,
    ahead: &[CategoryId],
) -> Result<Plan<'a>, Stop> {
    let unplaced = issue.items.iter().filter(|item| item.stock == IssueStock::Best(None)).count() as u32;
    let best = if unplaced > 0 { Some(best_category(entry, show, unplaced, ahead)?) } else { None };
    let mut plan = Plan::new();
    for item in &issue.items {
        let category = match item.stock {
            IssueStock::Seat(id) => Some(check_seat_before_waiting(entry, issue.show, id, ahead)?),
            IssueStock::Best(category) => category.or(best),
        };
        let category = category.filter(|id| show.categories.contains(id)).ok_or(Refusal::CategoryNotFound)?;
        plan.entry(category).or_default().push(item);
    }
    // The best seats of a category could be those that are named.
    if plan.values().any(|items| items.iter().any(|item| seat_of(item).is_some() != seat_of(items[0]).is_some())) {
        return Err(Refusal::Invalid { field: Field::Tickets }.into());
    }
    for (id, items) in plan.iter().filter(|(_, items)| seat_of(items[0]).is_none()) {
        if show.is_after_slot(show.slot_of(*id), entry.now_ms()) {
            return Err(Refusal::NotOnSale { show: issue.show, reason: Closed::Ended }.into());
        }
        let (category, quantity) = (entry.category_required(*id)?, items.len() as u32);
        if !has_room_before_waiting(category, quantity, ahead.contains(id)) {
            return Err(shortage(quantity, std::iter::once(category)).into());
        }
    }
    entry.check_days(issue.show, plan.iter().map(|(id, items)| (*id, items.len() as u32)), &[])?;
    Ok(plan)
}

pub(crate) fn has_room(category: &Category, quantity: u32) -> bool {
    has_room_before_waiting(category, quantity, false)
}

fn has_room_before_waiting(category: &Category, quantity: u32, is_ahead: bool) -> bool {
    (is_ahead || !category.is_promised()) && category.largest_order() >= quantity
}

fn best_category<S: Write>(
    entry: &mut Entry<S>,
    show: &Show,
    quantity: u32,
    ahead: &[CategoryId],
) -> Result<CategoryId, Stop> {
    show.categories.iter().try_for_each(|id| entry.category_required(*id).map(drop))?;
    let cached = |id: &CategoryId| Some((*id, entry.cached.categories.peek(*id.as_bytes())?));
    let all: Vec<_> = show.categories.iter().filter_map(cached).collect();
    let mut open = preferred(&Preference::Best, &all)?;
    open.retain(|(_, category)| !category.code_only && !show.is_after_slot(category.slot, entry.now_ms()));
    let found = open
        .iter()
        .find(|(id, category)| has_room_before_waiting(category, quantity, ahead.contains(id)))
        .map(|(id, _)| *id);
    Ok(found.ok_or_else(|| shortage(quantity, open.iter().map(|(_, category)| *category)))?)
}

/// Checks that a seat of the show is free or kept back, and returns its category.
pub(super) fn check_seat<S: Write>(entry: &mut Entry<S>, show: ShowId, id: TicketId) -> Result<CategoryId, Stop> {
    check_seat_before_waiting(entry, show, id, &[])
}

fn check_seat_before_waiting<S: Write>(
    entry: &mut Entry<S>,
    show: ShowId,
    id: TicketId,
    ahead: &[CategoryId],
) -> Result<CategoryId, Stop> {
    let ticket = entry.ticket_seen(id)?.filter(|ticket| ticket.show == Some(show));
    let ticket = ticket.ok_or(Refusal::TicketNotFound { ticket: id })?;
    let category = ticket.allocation.ok_or(Refusal::TicketNotFound { ticket: id })?.category;
    // A refunded seat outlives its category, and the plan may have a new ticket for it.
    if entry.has(Feature::DeletedSeats) && !entry.show_required(show)?.has_category(category) {
        return Err(Refusal::TicketNotFound { ticket: id }.into());
    }
    check_in_stock(id, &ticket)?;
    if ticket.is_standing() {
        check_loose(id, &ticket)?;
    }
    let refusal = match ticket.holding {
        Holding::Locked { .. } if at_work(Bug::IssueSkipsLock) => return Ok(category),
        Holding::Locked { order } => {
            Refusal::TicketReserved { ticket: id, deadline_ms: entry.order_required(order)?.deadline_ms }
        }
        Holding::Offered { deadline_ms, .. } => Refusal::TicketReserved { ticket: id, deadline_ms },
        Holding::Sold { .. } => Refusal::TicketSold { ticket: id },
        Holding::Free if ticket.closing => Refusal::LineClosed { ticket: id },
        Holding::Free if ticket.withdrawn || ahead.contains(&category) => return Ok(category),
        Holding::Free => match entry.category(category)? {
            Some(row) if row.is_promised() => Refusal::AllHeld { largest: 0 },
            _ => return Ok(category),
        },
    };
    Err(refusal.into())
}

/// Returns the name of each item's price. The category must offer them now, at the amounts that the member of staff saw.
fn checked_prices<S: Write>(
    entry: &mut Entry<S>,
    id: CategoryId,
    items: &[&IssueItem],
    show: &Show,
    is_free: bool,
    tagged: &IssueFields,
) -> Result<Vec<Option<String>>, Stop> {
    // Prices that are named use a limit before the current price does.
    let mut names: Vec<_> = items.iter().map(|item| item.price_name.clone()).collect();
    for (at, item) in items.iter().enumerate() {
        let seen_minor = item.price_seen.and_then(|seen| seen.to_minor(show.currency).ok());
        let name = match tagged.standard_prices {
            Some(()) => item.price_name.clone(),
            None => entry.price_name(id, (item.price_name.as_deref(), seen_minor), &names)?,
        };
        let price_minor = entry.category_required(id)?.price_of(name.as_deref());
        let price_minor = price_minor.ok_or(Refusal::Invalid { field: Field::PriceName })?;
        if item.price_seen.is_some_and(|seen| seen.compared_with(price_minor, show.currency).is_ne()) {
            return Err(Refusal::CounterPriceChanged { price_minor, currency: show.currency }.into());
        }
        if !is_free {
            names[at] = name;
        }
    }
    entry.check_prices(id, &names, PriceAccess::Staff { now_ms: entry.now_ms() }, None)?;
    entry.check_sets(id, &names)?;
    Ok(names)
}

/// Returns the quote of each item. A code must be that of a discount, or of a price in the plan.
fn checked_quotes<S: Write>(
    entry: &mut Entry<S>,
    show: ShowId,
    plan: &Plan,
    price_names: &[Option<String>],
    tagged: &IssueFields,
) -> Result<Vec<Quote>, Stop> {
    let code = tagged.code.as_deref();
    let known = code.map(|code| entry.known_code(show, code)).transpose()?.flatten();
    let mut is_known = code.is_none();
    let mut quotes = Vec::new();
    for (id, items) in plan {
        let category = entry.category_required(*id)?;
        is_known |= known.as_ref().is_some_and(|known| known.discount.is_for_category(category))
            || category.prices.iter().any(|price| price.has_code(code));
        for _ in items {
            quotes.push(entry.quote(*id, price_names[quotes.len()].clone())?);
        }
    }
    if !is_known {
        return Err(Refusal::from(Unavailable::Code).into());
    }
    entry.apply_code(code, &mut quotes)?;
    let price_minor = quotes.iter().map(|quote| quote.price_minor).sum();
    let currency = entry.show_required(show)?.currency;
    if tagged.total.is_some_and(|seen| seen.compared_with(price_minor, currency).is_ne()) {
        return Err(Refusal::CounterPriceChanged { price_minor, currency }.into());
    }
    Ok(quotes)
}

/// Returns the tickets of a checked plan, free and on sale. `price_names` has one name for each of its items.
fn picks<S: Write>(
    entry: &mut Entry<S>,
    plan: &Plan,
    price_names: &[Option<String>],
    is_hold: bool,
) -> Result<Vec<Pick>, Stop> {
    let mut picks = Vec::new();
    for (category, items) in plan {
        let seats = items.iter().filter_map(|item| seat_of(item)).map(|id| Ok((id, released(entry, id, is_hold)?)));
        let seats = seats.collect::<Result<Vec<_>, StoreError>>()?;
        let tickets = if seats.is_empty() { entry.tickets_to_lock(*category, items.len() as u32)? } else { seats };
        for (id, ticket) in tickets {
            picks.push(entry.pick(id, ticket, price_names[picks.len()].as_deref())?);
        }
    }
    Ok(picks)
}

/// Returns a seat that the caller locks or sells. If it was kept back, it is on sale now, but only for this order.
/// One that a refund has left off sale stays so only if the order `may_expire`.
pub(crate) fn released<S: Write>(entry: &mut Entry<S>, id: TicketId, may_expire: bool) -> Result<Ticket, StoreError> {
    let mut ticket = entry.ticket_required(id)?;
    if ticket.withdrawn {
        let stays_off_sale = may_expire || ticket.refunded.is_none() || !entry.has(Feature::SoldSeats);
        entry.change_ticket(id, &mut ticket, None, |ticket| {
            (ticket.withdrawn, ticket.withdraw_at_release) = (false, stays_off_sale);
            ticket.refunded = None;
        })?;
    }
    Ok(ticket)
}
