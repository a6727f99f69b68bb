//! `PlaceOrder`, `PlaceSeatOrder` and `PlaceCodedSeats`: lock tickets of one currency for a buyer, all or none.
//!
//! - A ticket can be locked if it is on sale, and free or offered to the buyer. Its seller must be in good standing,
//!   and must not be the buyer.
//! - The price must be the one that the buyer saw. Otherwise the refusal contains the new price. The lock freezes the
//!   price.
//! - The policy limits tickets per order and live locks per user. It applies a cool-down after expired locks, and
//!   rejects new locks while the outbox is full.
//! - A seat of an organised show takes a price of its category. Since version 9 that is the current one, unless the buyer
//!   names another or its amount. With `PlaceAtStandardPrices` it is the standard one.
//! - The show must be on sale, and its limit for each buyer applies. Its waiting room requires a pass. Standing tickets
//!   cannot be named.
//! - Since version 12, a listing sells only the quantities that its seller allows, and a merged show sells nothing.
//! - Named prices and discounts have the rules that `place_best_order.rs` lists.
//!
//! Stories: "two buyers one ticket", "price raised between page and purchase", "multi ticket order all or none",
//! "seller cannot buy own ticket", "cool down after expiries", "the next in line is offered the ticket".

use std::collections::BTreeMap;

use crate::command::{Seen, Wanted, WantedSeat};
use crate::compat::OrderRequest;
use crate::entities::{Holding, PriceAccess, Ticket};
use crate::entry::orders::add_ons::limited_among;
use crate::entry::orders::discounts::{Quote, check_chargeable};
use crate::entry::orders::locks::{Pick, count_by_show};
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::id::{CategoryId, OrderId, TicketId, UserId};
use crate::limits::ORDER_TICKETS_MAX;
use crate::lineage::is_before_restore;
use crate::meta::Meta;
use crate::outcome::{Field, Refusal};
use crate::planted::{Bug, at_work};
use crate::storage::store::Write;
use crate::validate::check_loose;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    seats: &[WantedSeat],
    request: &OrderRequest,
) -> Decided {
    let user = caller.user()?;
    let (mut picks, mut quotes) = choose(entry, user, seats, request)?;
    entry.check_listings(&picks)?;
    let tickets = || picks.iter().map(|pick| &pick.ticket);
    for show in count_by_show(tickets()).into_keys() {
        entry.check_buyer(show, user, limited_among(show, tickets()))?;
    }
    entry.check_limits_of_add_ons(user, tickets())?;
    entry.check_limits(user, picks.len() as u32)?;
    entry.apply_code(request.code, &mut quotes)?;
    check_chargeable(&quotes, picks[0].ticket.currency)?;
    picks.iter_mut().zip(quotes).for_each(|(pick, quote)| pick.take_discount(quote));
    let ttl_ms = entry.state.meta.policy.lock_ttl_ms;
    Ok(entry.lock(user, picks, ttl_ms)?)
}

/// Checks that the user can have each seat at the price that they saw. Returns the seats with their quotes.
pub(super) fn choose<S: Write>(
    entry: &mut Entry<S>,
    user: UserId,
    seats: &[WantedSeat],
    request: &OrderRequest,
) -> Result<(Vec<Pick>, Vec<Quote>), Stop> {
    let code = request.code;
    let wanted: Vec<_> = seats.iter().map(|seat| (&seat.wanted, seat.price_name.as_deref())).collect();
    check_list(&wanted)?;
    let mut picks = Vec::with_capacity(wanted.len());
    let mut quotes = Vec::with_capacity(wanted.len());
    let mut seller_checked = None;
    let mut names = named_prices(entry, seats)?;
    for (wanted, named) in wanted {
        let id = wanted.ticket;
        let ticket = entry.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
        if ticket.is_standing() {
            check_loose(id, &ticket)?;
        }
        entry.check_not_cancelled(ticket.show)?;
        entry.check_not_suspended(ticket.show)?;
        check_lockable(entry, user, id, &ticket, &mut seller_checked)?;
        entry.check_listing(user, id, &ticket)?;
        let mut price_name = named.map(String::from);
        if let Some(allocation) = ticket.stock_allocation().filter(|_| named.is_none()) {
            let earlier = names.entry(allocation.category).or_default();
            let amount_minor =
                if let Seen::Price(price) = wanted.seen { price.to_minor(ticket.currency).ok() } else { None };
            if request.has_current_prices(entry.state.meta.version) {
                price_name = entry.price_name(allocation.category, (named, amount_minor), earlier)?;
            }
            earlier.push(price_name.clone());
        }
        let ticket = checked_in_show(entry, user, (wanted, &price_name), code, ticket)?;
        let pick = entry.pick(id, ticket, price_name.as_deref())?;
        check_seen(&entry.state.meta, wanted, &pick)?;
        quotes.push(Quote::new(pick.ticket.stock_allocation().map(|it| it.category), price_name, pick.price_minor));
        picks.push(pick);
    }
    if picks.iter().any(|pick| pick.ticket.currency != picks[0].ticket.currency) {
        return Err(Refusal::CurrenciesDiffer.into());
    }
    let access = PriceAccess::Buyer { now_ms: entry.now_ms(), code };
    names.iter().try_for_each(|(category, names)| entry.check_prices(*category, names, access, None))?;
    names.iter().try_for_each(|(category, names)| entry.check_sets(*category, names))?;
    Ok((picks, quotes))
}

/// Returns the prices that the seats name, by category. They use a limit before the current price does.
fn named_prices<S: Write>(
    entry: &Entry<S>,
    seats: &[WantedSeat],
) -> Result<BTreeMap<CategoryId, Vec<Option<String>>>, Stop> {
    let mut names: BTreeMap<CategoryId, Vec<Option<String>>> = BTreeMap::new();
    for seat in seats.iter().filter(|seat| seat.price_name.is_some()) {
        if let Some(allocation) = entry.ticket(seat.wanted.ticket)?.and_then(|ticket| ticket.stock_allocation()) {
            names.entry(allocation.category).or_default().push(seat.price_name.clone());
        }
    }
    Ok(names)
}

/// Checks that the show of a category's seat sells it now, at this price.
///
/// A category's new price raises no version of its tickets. So for a buyer who names a version, the ticket first takes
/// that price in a change of its own, which the check of the version then finds.
fn checked_in_show<S: Write>(
    entry: &mut Entry<S>,
    user: UserId,
    (wanted, price_name): (&Wanted, &Option<String>),
    code: Option<&str>,
    mut ticket: Ticket,
) -> Result<Ticket, Stop> {
    let (Some(show), Some(allocation)) = (ticket.show, ticket.allocation) else { return Ok(ticket) };
    let early = entry.check_sale_or_presale(show, user, code.filter(|_| !ticket.is_listing()))?;
    if early.is_none() && !at_work(Bug::OrderByIdSkipsRoom) {
        entry.check_pass(show, user)?;
    }
    if ticket.is_listing() {
        if ticket.tagged.days.is_some() && !ticket.is_add_on() {
            entry.check_days_ahead(allocation.category)?;
        }
        return Ok(ticket);
    }
    // This comes before the check of the amount, whose refusal would reveal a hidden price.
    let access = PriceAccess::Buyer { now_ms: entry.now_ms(), code };
    entry.check_prices(allocation.category, std::slice::from_ref(price_name), access, early.as_ref())?;
    let category = entry.category_required(allocation.category)?;
    let price_minor = category.price_minor;
    if category.is_promised() {
        return Err(Refusal::AllHeld { largest: 0 }.into());
    }
    if matches!(wanted.seen, Seen::Version(_)) && ticket.price_minor != price_minor {
        entry.update_ticket(wanted.ticket, &mut ticket, None, |ticket| ticket.set_price(price_minor))?;
    }
    Ok(ticket)
}

fn check_list(wanted: &[(&Wanted, Option<&str>)]) -> Result<(), Refusal> {
    if wanted.len() > ORDER_TICKETS_MAX {
        return Err(Refusal::TooManyTickets { max: ORDER_TICKETS_MAX as u32 });
    }
    let twice = |at: usize| wanted[..at].iter().any(|(other, _)| other.ticket == wanted[at].0.ticket);
    if wanted.is_empty() || (0..wanted.len()).any(twice) {
        return Err(Refusal::Invalid { field: Field::Tickets });
    }
    Ok(())
}

/// Checks that the ticket can be locked. `seller_checked` is the last seller found in good standing, because the
/// tickets of an order often have the same one.
fn check_lockable<S: Write>(
    entry: &mut Entry<S>,
    user: UserId,
    id: TicketId,
    ticket: &Ticket,
    seller_checked: &mut Option<UserId>,
) -> Result<(), Stop> {
    if ticket.withdrawn {
        return Err(Refusal::TicketWithdrawn { ticket: id }.into());
    }
    match ticket.holding {
        Holding::Free => {}
        Holding::Offered { user: next, .. } if next == user => {}
        Holding::Offered { deadline_ms, .. } => return Err(Refusal::TicketReserved { ticket: id, deadline_ms }.into()),
        Holding::Sold { .. } => return Err(Refusal::TicketSold { ticket: id }.into()),
        Holding::Locked { .. } if at_work(Bug::CheckApartFromLock) => {}
        Holding::Locked { order } => return Err(reserved(entry, user, id, order)?.into()),
    }
    if ticket.sale_ends_ms(entry.state.meta.version).is_some_and(|ends_ms| entry.now_ms() >= ends_ms) {
        return Err(Refusal::SaleEnded { ticket: id }.into());
    }
    if *seller_checked != Some(ticket.seller) {
        if !entry.user_required(ticket.seller)?.in_good_standing() {
            return Err(Refusal::SellerBanned { ticket: id }.into());
        }
        *seller_checked = Some(ticket.seller);
    }
    if ticket.seller == user {
        return Err(Refusal::OwnTicket { ticket: id }.into());
    }
    Ok(())
}

fn reserved<S: Write>(entry: &Entry<S>, user: UserId, ticket: TicketId, id: OrderId) -> Result<Refusal, Stop> {
    let order = entry.order_required(id)?;
    Ok(match order.user == user {
        true => Refusal::TicketReservedByYou { ticket, order: id },
        false => Refusal::TicketReserved { ticket, deadline_ms: order.deadline_ms },
    })
}

/// Checks the ticket's price against the price or version that the buyer saw, if they named one.
fn check_seen(meta: &Meta, wanted: &Wanted, pick: &Pick) -> Result<(), Refusal> {
    let ticket = &pick.ticket;
    let in_minor = |price: crate::money::Decimal| {
        price.to_minor(ticket.currency).map_err(|_| Refusal::Invalid { field: Field::Price })
    };
    let (seen_minor, holds) = match wanted.seen {
        Seen::Nothing => (None, true),
        Seen::Price(price) => {
            let seen_minor = in_minor(price)?;
            (Some(seen_minor), pick.price_minor == seen_minor)
        }
        Seen::PriceMax(price) => {
            let seen_minor = in_minor(price)?;
            (Some(seen_minor), pick.price_minor <= seen_minor)
        }
        Seen::Version(version) => {
            // A version that a restore has lost may have had any price.
            let may_be_lost = version > ticket.version || is_before_restore(version, ticket.version);
            (None, ticket.price_version <= version && !(may_be_lost && meta.may_have_lost_changes_of(pick.id.0)))
        }
    };
    if holds {
        return Ok(());
    }
    Err(Refusal::PriceChanged {
        ticket: wanted.ticket,
        seen_minor,
        price_minor: pick.price_minor,
        currency: ticket.currency,
        version: ticket.version,
    })
}
