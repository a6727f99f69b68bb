//! Compares the tickets of a list of sales with one date: which are new, known or cancelled, and which have no place.

use std::collections::{HashMap, HashSet};

use holdfast_intake::ParseError;
use holdfast_intake::file::report::Wrong;
use holdfast_intake::sales::{House, HouseCategory, Sale};
use holdfast_ledger::command::ImportStock;
use holdfast_ledger::entities::{Holding, ImportKey, Show};
use holdfast_ledger::id::{CategoryId, ShowId, TicketId};
use holdfast_ledger::identity::import_key;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query::{self, KnownTicket};
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;

use crate::app::{App, Ledger};
use crate::wire::error::ApiError;

/// The tickets that one read compares. Entries are applied between two reads.
const READ_TICKETS: usize = 250;

/// A ticket that the date does not have yet.
pub struct NewTicket {
    pub sale: Sale,
    pub key: ImportKey,
    pub stock: ImportStock,
    /// The ledger chooses its seat.
    pub is_assigned: bool,
    /// Its seat or its category, in words.
    pub place: String,
}

/// What a list changes on one date.
#[derive(Default)]
pub struct Changes {
    pub new: Vec<NewTicket>,
    /// The keys of imported tickets that are cancelled now, by the ticket that ends.
    pub voided: HashMap<TicketId, ImportKey>,
    pub known: usize,
    /// The lines that the list has as valid, and whose tickets were refunded here.
    pub refunded: Vec<u64>,
    pub faults: Vec<Wrong>,
}

/// A ticket of the list, with what the ledger has for it.
struct Compared {
    sale: Sale,
    key: ImportKey,
    place: Result<ImportStock, ParseError>,
    known: Option<KnownTicket>,
    seat: Option<NamedSeat>,
}

/// The holding of the seat that a line names, and the seat's category unless that is kept back.
type NamedSeat = (Holding, Option<CategoryId>);

/// The places of a date, and how many of each category are free.
struct Stock {
    house: House,
    free: HashMap<CategoryId, usize>,
}

impl Stock {
    async fn read(app: &App, id: ShowId, show: &Show) -> Result<Stock, ApiError> {
        let categories = app.read(Consistency::Stale, |state| query::categories(state, show)).await?.value;
        let free = categories.iter().map(|(id, category)| (*id, category.stock.free as usize)).collect();
        let described = categories.into_iter().map(|(id, category)| HouseCategory {
            id,
            is_standing: category.capacity().is_some(),
            name: category.name,
            prices: category.prices.into_iter().map(|price| price.name).collect(),
        });
        let (mut house, mut after) = (House::new(described.collect()), None);
        loop {
            let read = |state: &Ledger| query::segments(state, id, None, after.as_ref(), PAGE_ROWS_MAX);
            let page = app.read(Consistency::Stale, read).await?.value;
            for view in &page.rows {
                for (label, ticket) in &view.seats.seats {
                    house.add_seat([&view.seats.section, &view.seats.row, label], *ticket, view.segment.category);
                }
            }
            after = page.next;
            if after.is_none() {
                return Ok(Stock { house, free });
            }
            tokio::task::yield_now().await;
        }
    }

    /// Gives each ticket its place and its key. One without a barcode is known by its order, or else its buyer, and by
    /// its place; equal ones are numbered, the valid ones first.
    fn identify(&self, show: ShowId, mut sales: Vec<Sale>) -> Vec<Compared> {
        sales.sort_by_key(|sale| sale.is_cancelled);
        let mut counts: HashMap<ImportKey, u32> = HashMap::new();
        let identified = sales.into_iter().map(|sale| {
            let place = self.house.place(&sale);
            let mut of_line = || {
                let buyer = || format!("buyer {} {}", sale.name, sale.email.as_deref().unwrap_or_default());
                let owner = sale.order.as_ref().map_or_else(buyer, |order| format!("order {order}"));
                let place = match place {
                    Ok(ImportStock::Seat(ticket)) => format!("seat {ticket}"),
                    Ok(ImportStock::Category(category)) => format!("category {category}"),
                    Err(_) => String::new(),
                };
                let count = counts.entry(import_key(&[&owner, &place])).or_default();
                *count += 1;
                import_key(&[&owner, &place, &count.to_string()])
            };
            let key = sale.barcode.as_ref().map_or_else(&mut of_line, |barcode| ImportKey::of_barcode(show, barcode));
            Compared { sale, key, place, known: None, seat: None }
        });
        identified.collect()
    }
}

impl Compared {
    fn read(&self, state: &Ledger, show: ShowId) -> Result<(Option<KnownTicket>, Option<NamedSeat>), StoreError> {
        let known = query::imported_ticket(state, show, self.key)?;
        if let Ok(ImportStock::Seat(id)) = self.place
            && known.is_none_or(|known| known.code.ticket != id)
            && let Some(ticket) = query::ticket(state, id)?
        {
            let category = ticket.allocation.filter(|_| !ticket.withdrawn).map(|it| it.category);
            return Ok((known, Some((ticket.holding, category))));
        }
        Ok((known, None))
    }

    fn wrong(&self, code: &str, message: impl Into<String>) -> Wrong {
        Wrong { line: self.sale.line, field: String::new(), code: code.into(), message: message.into() }
    }

    /// `Stalls, row A, seat 1`
    fn seat_name(&self) -> String {
        let Sale { section, row, seat, .. } = &self.sale;
        let parts =
            [section.clone(), row.as_ref().map(|it| format!("row {it}")), seat.as_ref().map(|it| format!("seat {it}"))];
        parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }
}

/// Compares the tickets of a list for one date with the ledger.
pub async fn compare(
    app: &App,
    (id, show): (ShowId, &Show),
    sales: Vec<Sale>,
    assigns_seats: bool,
) -> Result<Changes, ApiError> {
    let stock = Stock::read(app, id, show).await?;
    let identify = move || {
        let tickets = stock.identify(id, sales);
        (stock, tickets)
    };
    let (mut stock, mut tickets) = app.file_workers.run(show.organiser, identify).await?;
    for some in tickets.chunks_mut(READ_TICKETS) {
        let read = |state: &Ledger| some.iter().map(|ticket| ticket.read(state, id)).collect::<Result<Vec<_>, _>>();
        let found = app.read(Consistency::Stale, read).await?.value;
        for (ticket, found) in some.iter_mut().zip(found) {
            (ticket.known, ticket.seat) = found;
        }
        tokio::task::yield_now().await;
    }
    let (mut changes, new) = sort_out(tickets);
    let voided: Vec<TicketId> = changes.voided.keys().copied().collect();
    for some in voided.chunks(READ_TICKETS) {
        let read = |state: &Ledger| some.iter().map(|id| query::ticket(state, *id)).collect::<Result<Vec<_>, _>>();
        let ending = app.read(Consistency::Stale, read).await?.value.into_iter().flatten();
        for allocation in ending.filter(|ticket| !ticket.is_kept_back()).filter_map(|ticket| ticket.allocation) {
            *stock.free.entry(allocation.category).or_default() += 1;
        }
    }
    give_places(&mut changes, new, stock, assigns_seats);
    Ok(changes)
}

/// Counts the known tickets and finds the cancelled ones. Returns them with the new tickets.
fn sort_out(tickets: Vec<Compared>) -> (Changes, Vec<Compared>) {
    let (mut changes, mut new, mut lines) = (Changes::default(), Vec::new(), HashMap::new());
    for ticket in tickets {
        let earlier = lines.get(&ticket.key).copied();
        lines.entry(ticket.key).or_insert(ticket.sale.line);
        match (earlier, ticket.known, ticket.sale.is_cancelled) {
            // The valid line of a ticket that was cancelled and sold again counts.
            (Some(_), _, true) | (None, None, true) => {}
            (Some(line), _, false) => {
                let barcode = ticket.sale.barcode.as_deref().unwrap_or_default();
                changes
                    .faults
                    .push(ticket.wrong("barcode_twice", format!("The barcode “{barcode}” is also on line {line}")));
            }
            (None, Some(known), true) => changes.voided.extend(known.held.map(|held| (held, ticket.key))),
            (None, Some(known), false) => match ticket.seat {
                Some((holding, _)) if holding != (Holding::Sold { order: known.code.order }) => {
                    let seat = ticket.seat_name();
                    let message = format!("Its barcode was imported for another seat. Exchange that ticket for {seat}");
                    changes.faults.push(ticket.wrong("moved", message));
                }
                _ => {
                    changes.known += 1;
                    changes.refunded.extend(known.held.is_none().then_some(ticket.sale.line));
                }
            },
            (None, None, false) => new.push(ticket),
        }
    }
    (changes, new)
}

/// Checks that each new ticket has a place. Named seats come first, because they leave fewer for the others.
fn give_places(changes: &mut Changes, mut new: Vec<Compared>, mut stock: Stock, assigns_seats: bool) {
    new.sort_by_key(|ticket| ticket.seat.is_none());
    let (mut seats, mut reported) = (HashMap::new(), HashSet::new());
    for ticket in new {
        let placed = match &ticket.place {
            Err(error) => Err(ticket.wrong(error.code, error.message.clone())),
            Ok(ImportStock::Seat(id)) => take_seat(&ticket, *id, &mut seats, &changes.voided, &mut stock),
            Ok(ImportStock::Category(id)) => take_of_category(&ticket, *id, &mut stock, assigns_seats),
        };
        match (placed, ticket.place) {
            (Ok((place, is_assigned)), Ok(stock)) => {
                changes.new.push(NewTicket { sale: ticket.sale, key: ticket.key, stock, is_assigned, place });
            }
            // A line for many tickets has its fault once.
            (Err(wrong), _) if reported.insert((wrong.line, wrong.message.clone())) => changes.faults.push(wrong),
            _ => {}
        }
    }
}

fn take_seat(
    ticket: &Compared,
    id: TicketId,
    lines: &mut HashMap<TicketId, u64>,
    voided: &HashMap<TicketId, ImportKey>,
    stock: &mut Stock,
) -> Result<(String, bool), Wrong> {
    let name = ticket.seat_name();
    if let Some(line) = lines.insert(id, ticket.sale.line) {
        return Err(ticket.wrong("seat_twice", format!("“{name}” is also on line {line}")));
    }
    match ticket.seat {
        Some((Holding::Sold { .. }, _)) if !voided.contains_key(&id) => {
            Err(ticket.wrong("seat_taken", format!("“{name}” is sold here already")))
        }
        Some((Holding::Locked { .. } | Holding::Offered { .. }, _)) => {
            Err(ticket.wrong("seat_taken", format!("“{name}” is held by a buyer at the moment")))
        }
        seat => {
            if let Some(free) = seat.and_then(|(_, category)| stock.free.get_mut(&category?)) {
                *free = free.saturating_sub(1);
            }
            Ok((name, false))
        }
    }
}

fn take_of_category(
    ticket: &Compared,
    id: CategoryId,
    stock: &mut Stock,
    assigns_seats: bool,
) -> Result<(String, bool), Wrong> {
    let (name, is_seated) = stock.house.category(id).map_or(("", false), |it| (it.name.as_str(), !it.is_standing));
    if is_seated && !assigns_seats {
        let message = format!(
            "“{name}” has seats, and the line names none. Name the columns of row and seat, or let us assign seats"
        );
        return Err(ticket.wrong("no_seat", message));
    }
    let free = stock.free.entry(id).or_default();
    let full = || ticket.wrong("category_full", format!("“{name}” has no free place left for this line"));
    *free = free.checked_sub(1).ok_or_else(full)?;
    Ok((name.to_string(), is_seated))
}
