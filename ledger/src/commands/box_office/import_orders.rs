//! `ImportOrders`: issues tickets that were sold elsewhere, all or none. By staff who may issue. Since version 9 of the
//! cluster.
//!
//! - A ticket whose key the show knows is skipped, so an import may be repeated or resumed.
//! - A draft accepts it, so that no sold seat is ever on sale. A seat that is kept back stays so.
//! - Each order is one of the box office with the method `external`. The other system has booked it, so it has no sale,
//!   booking, receipt or till here.
//! - A voided ticket is refunded at once, and its place goes on sale. That needs the right to refund.
//! - Only the orders of an import with `notify` cause emails, and that needs a published show.
//! - Since version 10, each new ticket records its file, and a ticket without a barcode can get one. It keeps its first
//!   key too.
//! - Since version 12, a ticket without a price can get one, unless it has a refund.
//!
//! Stories: "tickets that were sold elsewhere are imported", "a later list voids imported tickets", "an import is
//! undone", "a later list adds a missing price".

use std::collections::{BTreeMap, BTreeSet};

use super::issue_tickets::{check_published, check_seat, checked_buyer, complete, new_buyer, released};
use crate::command::{
    Import, ImportFields, ImportStock, ImportedOrder, ImportedTicket, IssueFields, LateBarcode, LatePrice,
};
use crate::entities::{
    Holding, ImportFile, ImportKey, IssueMethod, Issued, OrderFields, Permission, RefundReason, Show,
};
use crate::entry::orders::locks::Pick;
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::event::EventType;
use crate::id::{CategoryId, OrderId, ShowId, TicketId, UserId};
use crate::limits::{BULK_TICKETS_MAX, ORDER_TICKETS_MAX};
use crate::money::PRICE_MINOR_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::query;
use crate::secret::Secret;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: ShowId,
    import: &Import,
    tagged: &ImportFields,
) -> Decided {
    let staff = caller.user()?;
    let permission = if import.voided.is_empty() { Permission::Issue } else { Permission::Refunds };
    let show = entry.permitted_show(caller, id, permission)?;
    let barcodes = tagged.barcodes.as_deref().unwrap_or_default();
    let prices = tagged.prices.as_deref().unwrap_or_default();
    let count = check_bounds(import, barcodes, prices)?;
    check_show(entry, id, &show, import.notify)?;
    let mut voided = BTreeMap::new();
    for key in &import.voided {
        let known = query::imported_ticket(entry.state, id, *key)?;
        voided.extend(known.and_then(|known| Some((known.held?, known.code.order))));
    }
    let mut orders = new_orders(entry, id, &import.orders)?;
    check_stock(entry, id, &show, &orders, &voided)?;
    let existing = count - orders.iter().map(|order| order.tickets.len()).sum::<usize>();

    entry.is_silent = true;
    voided.into_iter().try_for_each(|(ticket, order)| void(entry, ticket, order, staff))?;
    orders.iter_mut().try_for_each(|order| reserve_seats(entry, id, order))?;
    prices.iter().try_for_each(|late| add_price(entry, id, late))?;
    let mut added = 0;
    for order in &orders {
        entry.is_silent = !import.notify || order.email.is_none();
        added += issue(entry, id, order, staff, tagged.file)?;
    }
    entry.is_silent = false;
    barcodes.iter().try_for_each(|late| add_barcode(entry, id, late))?;
    Ok(Reply::Seats { added, existing: existing as u32 })
}

/// Checks the sizes and the prices, and that no key is repeated. Returns the number of tickets in the orders.
fn check_bounds(import: &Import, barcodes: &[LateBarcode], prices: &[LatePrice]) -> Result<usize, Refusal> {
    let tickets = || import.orders.iter().flat_map(|order| &order.tickets);
    let count = tickets().count();
    if count + import.voided.len() + barcodes.len() + prices.len() > BULK_TICKETS_MAX {
        return Err(Refusal::TooManyTickets { max: BULK_TICKETS_MAX as u32 });
    }
    if import.orders.iter().any(|order| order.tickets.len() > ORDER_TICKETS_MAX) {
        return Err(Refusal::TooManyTickets { max: ORDER_TICKETS_MAX as u32 });
    }
    let keys: BTreeSet<ImportKey> = tickets().map(|ticket| ticket.key).collect();
    if keys.len() < count || import.orders.iter().any(|order| order.tickets.is_empty()) {
        return Err(Refusal::Invalid { field: Field::Tickets });
    }
    let mut amounts = tickets().map(|ticket| ticket.price_minor).chain(prices.iter().map(|late| late.price_minor));
    if amounts.any(|minor| minor > PRICE_MINOR_MAX) {
        return Err(Refusal::Invalid { field: Field::Price });
    }
    Ok(count)
}

fn check_show<S: Write>(entry: &mut Entry<S>, id: ShowId, show: &Show, notify: bool) -> Result<(), Stop> {
    entry.check_not_cancelled(Some(id))?;
    entry.check_show_may_sell(show)?;
    if notify {
        check_published(entry, id, show)?;
    }
    // The migration would book these orders.
    if !query::bookings_are_complete(entry.state) {
        return Err(Refusal::ShowsNotReady.into());
    }
    if entry.state.outbox_waiting() >= entry.state.meta.policy.outbox_events_hard_max {
        return Err(Refusal::OutboxFull.into());
    }
    Ok(())
}

/// Returns the orders without the tickets that the show knows, and with their names as they are stored.
fn new_orders<S: Write>(entry: &Entry<S>, show: ShowId, orders: &[ImportedOrder]) -> Result<Vec<ImportedOrder>, Stop> {
    let mut new = Vec::new();
    for order in orders {
        let fields = IssueFields { external_id: order.external_id.clone(), ..IssueFields::default() };
        let name = checked_buyer(&order.name, order.email.as_deref(), &fields)?;
        let mut tickets = Vec::new();
        for ticket in &order.tickets {
            if entry.state.store.get(Table::ImportedTickets, &ticket.key.bytes(show))?.is_none() {
                tickets.push(*ticket);
            }
        }
        new.push(ImportedOrder { external_id: fields.external_id, name, email: order.email.clone(), tickets });
    }
    Ok(new)
}

/// Checks that every ticket has a place once the `voided` ones have ended.
fn check_stock<S: Write>(
    entry: &mut Entry<S>,
    id: ShowId,
    show: &Show,
    orders: &[ImportedOrder],
    voided: &BTreeMap<TicketId, OrderId>,
) -> Result<(), Stop> {
    let (mut seats, mut wanted) = (BTreeSet::new(), BTreeMap::<CategoryId, u32>::new());
    for ticket in orders.iter().flat_map(|order| &order.tickets) {
        match ticket.stock {
            ImportStock::Seat(seat) if !seats.insert(seat) => return Err(Refusal::TicketSold { ticket: seat }.into()),
            ImportStock::Seat(seat) => {
                let is_own = entry.ticket(seat)?.is_some_and(|row| row.show == Some(id) && row.is_planned_seat());
                if !(is_own && voided.contains_key(&seat)) {
                    let category = check_seat(entry, id, seat)?;
                    *wanted.entry(category).or_default() += u32::from(!entry.ticket_required(seat)?.withdrawn);
                }
            }
            ImportStock::Category(category) if show.categories.contains(&category) => {
                *wanted.entry(category).or_default() += 1;
            }
            ImportStock::Category(_) => return Err(Refusal::CategoryNotFound.into()),
        }
    }
    let mut gone = Vec::new();
    for ticket in voided.keys() {
        gone.extend(entry.ticket_required(*ticket)?.allocation.filter(|it| it.seat.is_none()).map(|it| it.category));
    }
    for (category, count) in &wanted {
        let free = entry.category_required(*category)?.own_free();
        if free < count.saturating_sub(gone.iter().filter(|other| *other == category).count() as u32) {
            return Err(Refusal::SoldOut { largest: free }.into());
        }
    }
    entry.check_days(id, wanted, &gone)
}

/// Refunds a ticket whose money the other system has returned, and puts its seat on sale unless that is kept back.
fn void<S: Write>(entry: &mut Entry<S>, id: TicketId, order: OrderId, staff: UserId) -> Result<(), StoreError> {
    let refund = entry.owe_refund(order, &[(id, u64::MAX)], RefundReason::Operator)?;
    let Some((refund, show)) = refund.zip(entry.ticket_required(id)?.show) else { return Ok(()) };
    entry.repay(order, |it, row| it == refund && row.concerns(show), staff)?;
    entry.relist_ticket(order, id)
}

/// Takes the named seats out of the free runs, so that no other order gets them as its best seats.
fn reserve_seats<S: Write>(entry: &mut Entry<S>, show: ShowId, order: &mut ImportedOrder) -> Result<(), StoreError> {
    for ticket in std::mem::take(&mut order.tickets) {
        if let ImportStock::Seat(id) = ticket.stock {
            let row = entry.ticket_required(id)?;
            // A seat that its void has not freed is never sold twice.
            let seat = row.allocation.and_then(|it| it.seat).filter(|_| row.holding == Holding::Free);
            let Some(seat) = seat else { continue };
            entry.set_seat(show, seat, false)?;
        }
        order.tickets.push(ticket);
    }
    Ok(())
}

/// Returns up to `count` free tickets of a category: standing ones, or the best seats in as few groups as possible.
fn best<S: Write>(
    entry: &mut Entry<S>,
    show: ShowId,
    id: CategoryId,
    count: usize,
) -> Result<Vec<TicketId>, StoreError> {
    let mut tickets = Vec::new();
    loop {
        let category = entry.category_required(id)?;
        let quantity = category.largest_order().min((count - tickets.len()) as u32);
        if quantity == 0 || (category.capacity().is_some() && !tickets.is_empty()) {
            return Ok(tickets);
        }
        for (ticket, row) in entry.tickets_for(id, quantity)? {
            if let Some(seat) = row.allocation.and_then(|it| it.seat) {
                entry.set_seat(show, seat, false)?;
            }
            tickets.push(ticket);
        }
    }
}

/// Returns the ticket for each line of an order.
fn places<S: Write>(
    entry: &mut Entry<S>,
    show: ShowId,
    order: &ImportedOrder,
) -> Result<Vec<(TicketId, ImportedTicket)>, StoreError> {
    let (mut places, mut by_category) = (Vec::new(), BTreeMap::<CategoryId, Vec<ImportedTicket>>::new());
    for ticket in &order.tickets {
        match ticket.stock {
            ImportStock::Seat(id) => places.push((id, *ticket)),
            ImportStock::Category(id) => by_category.entry(id).or_default().push(*ticket),
        }
    }
    for (category, tickets) in by_category {
        places.extend(best(entry, show, category, tickets.len())?.into_iter().zip(tickets));
    }
    Ok(places)
}

/// Issues an order, and returns the number of its tickets.
fn issue<S: Write>(
    entry: &mut Entry<S>,
    show: ShowId,
    order: &ImportedOrder,
    staff: UserId,
    file: Option<ImportFile>,
) -> Result<u32, Stop> {
    let places = places(entry, show, order)?;
    let mut picks = Vec::with_capacity(places.len());
    for (id, imported) in &places {
        let ticket = released(entry, *id, false)?;
        picks.push(Pick { price_minor: imported.price_minor, ..entry.pick(*id, ticket, None)? });
    }
    let Some(organiser) = picks.first().map(|pick| pick.ticket.seller) else { return Ok(0) };
    let buyer = new_buyer(entry, organiser, order.email.as_deref())?;
    let fields = OrderFields { imported: Some(()), external_id: order.external_id.clone(), ..OrderFields::default() };
    let id = entry.lock_tagged(buyer, picks, entry.state.meta.policy.lock_ttl_ms, fields)?;
    if let Some(external_id) = &order.external_id {
        entry.index_external_id((organiser, id), None, external_id)?;
    }
    entry.list_imported(organiser, id)?;
    entry.set_buyer_name(buyer, id, &order.name)?;
    for (ticket, imported) in &places {
        entry.state.insert(Table::ImportedTickets, &imported.key.bytes(show), &(*ticket, id))?;
        if let ImportKey::Barcode(Secret(digest)) = imported.key {
            entry.state.insert(Table::Barcodes, &keys::pair(ticket.0, id.0), &digest)?;
        }
        if let Some(file) = file {
            entry.list_in_file((show, file), imported.key, true)?;
        }
    }
    let locked = entry.order_required(id)?;
    complete(entry, id, locked, Issued { method: IssueMethod::External, staff })?;
    Ok(places.len() as u32)
}

/// Gives a ticket its barcode, unless it has one, or another ticket of the show has this one.
fn add_barcode<S: Write>(entry: &mut Entry<S>, show: ShowId, late: &LateBarcode) -> Result<(), StoreError> {
    let ImportKey::Barcode(Secret(digest)) = late.barcode else { return Ok(()) };
    let Some(known) = query::imported_ticket(entry.state, show, late.known)? else { return Ok(()) };
    let is_taken = entry.state.store.get(Table::ImportedTickets, &late.barcode.bytes(show))?.is_some();
    if is_taken || query::barcode_of(entry.state, known.code)?.is_some() {
        return Ok(());
    }
    let (ticket, order) = (known.code.ticket, known.code.order);
    entry.state.insert(Table::ImportedTickets, &late.barcode.bytes(show), &(ticket, order))?;
    entry.state.insert(Table::Barcodes, &keys::pair(ticket.0, order.0), &digest)
}

/// Gives a ticket its price, if it [lacks one](query::lacks_price). No sum changes, because an imported order is in none.
fn add_price<S: Write>(entry: &mut Entry<S>, show: ShowId, late: &LatePrice) -> Result<(), StoreError> {
    let Some(known) = query::imported_ticket(entry.state, show, late.known)? else { return Ok(()) };
    let (id, price_minor) = (known.code.order, late.price_minor);
    let mut order = entry.order_required(id)?;
    let Some((held, at)) = known.held.and_then(|held| Some((held, order.line_of(held)?))) else { return Ok(()) };
    if price_minor == 0 || !query::lacks_price(entry.state, known)? {
        return Ok(());
    }
    entry.update_order(id, &mut order, EventType::OrderUpdated, |order| {
        order.lines[at as usize].price_minor = price_minor;
        for old in order.tagged.exchanged.iter_mut().flatten().filter(|old| old.line == at) {
            old.sale.price_minor = price_minor;
        }
    })?;
    let mut ticket = entry.ticket_required(held)?;
    entry.update_ticket(held, &mut ticket, Some(id), |ticket| ticket.set_price(price_minor))
}
