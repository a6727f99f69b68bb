//! `ExchangeTickets`: gives a paid order other tickets, all or none. By staff who may issue. Since version 8 of the
//! cluster.
//!
//! - The new tickets are for the same show, or for another date of its production that is not over. Staff can take what
//!   they could issue, apart from a slot that is over.
//! - Each line keeps its price and its tax rate, so no money moves. The old tickets go on sale.
//! - A ticket that was admitted, passed on, listed, disputed or refunded is rejected.
//! - Since version 9, a seat that is both old and new stays as it is, a kept seat stays kept back, and the old tickets
//!   leave the buyer's request for a refund.
//! - Since version 11, the old tickets make room in a shared capacity, and an add-on is exchanged only for an add-on.
//! - Since version 12, add-ons go along with tickets. `exchanged_add_ons.rs` has those rules, and
//!   `exchanged_sets.rs` those of sets.
//!
//! Stories: "tickets are exchanged", "an exchange is rejected with its reason", "an exchange ends what
//! belonged to the old tickets".

use super::issue_tickets::{check_open, check_seat, has_room};
use super::{exchanged_add_ons, exchanged_sets};
use crate::best_available::shortage;
use crate::command::{Exchange, ExchangeFields, ExchangeStock};
use crate::commands::refunds::refund_lines::check_tickets;
use crate::entities::{Holding, Order, Permission, RefundCause, Ticket};
use crate::entry::{Caller, Decided, Entry, Stop, unchanged};
use crate::id::{OrderId, ShowId, TicketId};
use crate::limits::EXCHANGES_PER_ORDER_MAX;
use crate::outcome::{Bound, Closed, Field, Obstacle, Refusal, Reply, TransferRefusal};
use crate::query;
use crate::show_times::USUAL_LENGTH_MS;
use crate::storage::store::Write;
use crate::version::Feature;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    (show, id): (ShowId, OrderId),
    exchange: &Exchange,
    tagged: &ExchangeFields,
) -> Decided {
    let order = entry.order_of_show(caller, (show, id), Permission::Issue)?;
    check_tickets(&exchange.tickets)?;
    check_count(&order, exchange.tickets.len())?;
    check_old(entry, show, (id, &order), &exchange.tickets)?;
    check_date(entry, show, exchange.to)?;
    exchanged_sets::check(entry, show, (id, &order), exchange)?;
    let (exchange, add_ons) = exchanged_add_ons::split(entry, show, (id, &order), exchange, tagged)?;
    check_count(&order, exchange.tickets.len() + add_ons.len())?;
    check_old(entry, show, (id, &order), &add_ons)?;
    let add_ons = exchanged_add_ons::by_new_category(entry, &add_ons, exchange.to)?;
    let exchange = without_staying_seats(entry, show, &exchange)?.unwrap_or(exchange);
    if exchange.tickets.is_empty() {
        return unchanged();
    }
    let to = exchange.to;
    // Choosing standing tickets can create them, so only the first part may still be rejected.
    let along = add_ons.into_iter().map(|(new, tickets)| Exchange { tickets, to, stock: ExchangeStock::Best(new) });
    let mut pairs = Vec::new();
    for part in std::iter::once(exchange).chain(along) {
        pairs.extend(part.tickets.iter().copied().zip(new_tickets(entry, &order, &part)?));
    }
    Ok(Reply::Order { order: id, version: entry.exchange(id, &pairs, to)? })
}

fn check_count(order: &Order, tickets: usize) -> Result<(), Refusal> {
    if order.exchanged().len() + tickets > EXCHANGES_PER_ORDER_MAX {
        return Err(Refusal::TooMany { what: Bound::Exchanges, max: EXCHANGES_PER_ORDER_MAX as u32 });
    }
    Ok(())
}

/// Returns the exchange without the seats that are both old and new, or `None` if it stays as it is.
fn without_staying_seats<S: Write>(
    entry: &Entry<S>,
    show: ShowId,
    exchange: &Exchange,
) -> Result<Option<Exchange>, Refusal> {
    let Exchange { tickets, to, stock: ExchangeStock::Seats(seats) } = exchange else { return Ok(None) };
    if !entry.has(Feature::ExchangeEndings) || *to != show || seats.len() != tickets.len() {
        return Ok(None);
    }
    check_tickets(seats)?;
    let without = |all: &[TicketId], others: &[TicketId]| -> Vec<TicketId> {
        all.iter().copied().filter(|ticket| !others.contains(ticket)).collect()
    };
    let stock = ExchangeStock::Seats(without(seats, tickets));
    Ok(Some(Exchange { tickets: without(tickets, seats), to: *to, stock }))
}

fn check_old<S: Write>(
    entry: &mut Entry<S>,
    show: ShowId,
    (id, order): (OrderId, &Order),
    tickets: &[TicketId],
) -> Result<(), Stop> {
    let (own, bookings) = (entry.tickets_in_show(order, show)?, entry.state.bookings_of(id)?);
    let resales = bookings.iter().filter(|it| it.kind.cause() == Some(RefundCause::Resale));
    let resold: Vec<TicketId> = resales.flat_map(|booking| &booking.lines).map(|line| line.ticket).collect();
    for ticket in tickets.iter().copied() {
        let row = entry.ticket_seen(ticket)?.filter(|_| own.contains(&ticket));
        let checked = match row {
            None if order.exchanged().iter().any(|old| old.ticket == ticket) => Err(Obstacle::Exchanged),
            None => return Err(Refusal::TicketNotFound { ticket }.into()),
            _ if resold.contains(&ticket) => Err(Obstacle::Resold),
            _ if !query::bookings_are_complete(entry.state) => Err(Obstacle::Migrating),
            Some(row) if row.holding != (Holding::Sold { order: id }) => Err(Obstacle::Refunded),
            Some(row) if row.closing => return Err(Refusal::LineClosed { ticket }.into()),
            Some(_) => entry.purchase(ticket)?.check_exchange(),
        };
        checked.map_err(|obstacle| Refusal::of_ticket(ticket, obstacle))?;
    }
    Ok(())
}

fn check_date<S: Write>(entry: &mut Entry<S>, from: ShowId, to: ShowId) -> Result<(), Stop> {
    let source = entry.show_required(from)?.clone();
    let target = entry.show(to)?.filter(|it| (it.production(), it.currency) == (source.production(), source.currency));
    let target = target.ok_or(Refusal::Transfer(TransferRefusal::OtherProduction))?.clone();
    check_open(entry, to, &target)?;
    if entry.now_ms() >= target.extras.ends_ms.unwrap_or(target.lasts_until_ms() + USUAL_LENGTH_MS) {
        return Err(Refusal::NotOnSale { show: to, reason: Closed::Ended }.into());
    }
    Ok(())
}

fn check_same_kind(old: &[Ticket], is_add_on: bool) -> Result<(), Refusal> {
    if old.iter().all(|it| it.is_add_on() == is_add_on) {
        Ok(())
    } else {
        Err(Refusal::Invalid { field: Field::AddOn })
    }
}

/// Returns the new tickets. An order has each ticket in one line only, also after its refund.
fn new_tickets<S: Write>(entry: &mut Entry<S>, order: &Order, exchange: &Exchange) -> Result<Vec<TicketId>, Stop> {
    let is_in_order = |ticket: &TicketId| order.lines.iter().any(|line| line.ticket == *ticket);
    let old = exchange.tickets.iter().map(|id| entry.ticket_required(*id)).collect::<Result<Vec<_>, _>>()?;
    let tickets = match &exchange.stock {
        ExchangeStock::Seats(seats) if seats.len() != exchange.tickets.len() => {
            return Err(Refusal::Invalid { field: Field::Tickets }.into());
        }
        ExchangeStock::Seats(seats) => {
            check_tickets(seats)?;
            check_same_kind(&old, false)?;
            seats.iter().try_for_each(|seat| check_seat(entry, exchange.to, *seat).map(drop))?;
            seats.clone()
        }
        ExchangeStock::Best(id) => {
            if !entry.show_required(exchange.to)?.categories.contains(id) {
                return Err(Refusal::CategoryNotFound.into());
            }
            let (category, quantity) = (entry.category_required(*id)?, exchange.tickets.len() as u32);
            check_same_kind(&old, category.is_add_on())?;
            let slot = category.slot;
            let fits = match category.share {
                Some(_) => !category.is_promised() && category.own_free() >= quantity,
                None => has_room(category, quantity),
            };
            if !fits {
                return Err(shortage(quantity, std::iter::once(category)).into());
            }
            let now_ms = entry.now_ms();
            if entry.show_required(exchange.to)?.is_after_slot(slot, now_ms) {
                return Err(Refusal::NotOnSale { show: exchange.to, reason: Closed::Ended }.into());
            }
            let gone: Vec<_> = old.iter().filter_map(|ticket| Some(ticket.allocation?.category)).collect();
            entry.check_days(exchange.to, [(*id, quantity)], &gone)?;
            let mut tickets = Vec::new();
            for (ticket, row) in entry.tickets_for(*id, quantity)? {
                tickets.push(if row.is_standing() && is_in_order(&ticket) {
                    entry.mint_standing(*id)?
                } else {
                    ticket
                });
            }
            tickets
        }
    };
    match tickets.iter().copied().find(is_in_order) {
        Some(seat) => Err(Refusal::of_ticket(seat, Obstacle::RefundedInOrder).into()),
        None => Ok(tickets),
    }
}
