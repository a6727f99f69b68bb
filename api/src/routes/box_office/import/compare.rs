//! Compares the tickets of a list of sales with one date: which are new, known or cancelled, and which have no place.

use std::collections::{HashMap, HashSet};

use holdfast_intake::ParseError;
use holdfast_intake::file::report::Wrong;
use holdfast_intake::sales::{DateSales, Doubt, House, Known, Matched, Matching, PlaceColumn, Sale, Stored};
use holdfast_ledger::command::{ImportStock, LateBarcode, LatePrice};
use holdfast_ledger::entities::{Holding, ImportKey, Show, TicketDetails};
use holdfast_ledger::id::{CategoryId, ShowId, TicketId};
use holdfast_ledger::identity::normalised;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::version::is_raised;
use holdfast_raft::node::Consistency;

use super::doubles;
use super::remarks::{Remark, Remarks};
use super::stock::Stock;
use crate::app::{App, Ledger};
use crate::wire::error::ApiError;

/// The tickets that one read compares. Entries are applied between two reads.
const READ_TICKETS: usize = 250;
const SEAT_REMEDY: &str = "Search the orders for this seat and give its buyer another, or leave this line out";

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
    pub barcodes: Vec<LateBarcode>,
    pub prices: Vec<LatePrice>,
    /// Those of the new and known tickets that are add-ons.
    pub add_ons: usize,
    /// The number of orders with a valid ticket, and the sum of those tickets' prices.
    pub orders: usize,
    pub paid_minor: u64,
    /// The number of free places once the changes are made.
    pub free_after: usize,
    /// The imported tickets that the list has lines for.
    pub listed: HashSet<TicketId>,
    /// The lines whose known tickets do not get their barcodes.
    pub lines_without_barcodes: Vec<u64>,
    pub remarks: Remarks,
    pub doubts: Vec<Doubt>,
    pub warning: Option<String>,
    pub faults: Vec<Wrong>,
}

impl Changes {
    /// Returns the number of valid tickets, new or known, without add-ons.
    pub fn tickets(&self) -> usize {
        (self.new.len() + self.known).saturating_sub(self.add_ons)
    }

    /// Returns the number of changes that are still to be made.
    pub fn left(&self) -> usize {
        self.new.len() + self.voided.len() + self.barcodes.len() + self.prices.len()
    }
}

/// A ticket of the list, with what the ledger has for it.
struct Compared {
    sale: Sale,
    key: ImportKey,
    place: Result<ImportStock, ParseError>,
    known: Option<Known>,
    seat: Option<NamedSeat>,
    corrected: Corrected,
}

/// How a line differs from its known ticket.
#[derive(Clone, Copy, Default)]
struct Corrected {
    has_other_price: bool,
    /// The ticket has no price, and can get the line's.
    gets_price: bool,
    has_other_email: bool,
}

/// The seat that a line names.
struct NamedSeat {
    holding: Holding,
    /// `None` if it is kept back.
    category: Option<CategoryId>,
    /// As the plan has it: `Stalls, row A, seat 1`.
    name: String,
}

/// Returns a seat in English: `Stalls, row A, seat 1`. Empty for a ticket without one.
pub fn seat_name(TicketDetails { section, row, seat, .. }: TicketDetails) -> String {
    let Some(seat) = seat else { return String::new() };
    let parts = [section, row.map(|it| format!("row {it}")), Some(format!("seat {seat}"))];
    parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
}

fn stored(state: &Ledger, show: ShowId, key: ImportKey) -> Result<Option<(ImportKey, Stored)>, StoreError> {
    let Some(ticket) = query::imported_ticket(state, show, key)? else { return Ok(None) };
    Ok(Some((key, doubles::stored(state, ticket)?)))
}

impl Compared {
    fn new(Matched { sale, key, place, known, .. }: Matched) -> Compared {
        Compared { sale, key, place, known, seat: None, corrected: Corrected::default() }
    }

    /// Returns the seat that the line names, unless its ticket was imported for that one.
    fn read_seat(&self, state: &Ledger) -> Result<Option<NamedSeat>, StoreError> {
        if let Ok(ImportStock::Seat(id)) = self.place
            && self.known.as_ref().is_none_or(|known| known.ticket.code.ticket != id)
            && let Some(ticket) = query::ticket(state, id)?
        {
            let category = ticket.allocation.filter(|_| !ticket.withdrawn).map(|it| it.category);
            return Ok(Some(NamedSeat { holding: ticket.holding, category, name: seat_name(ticket.details) }));
        }
        Ok(None)
    }

    fn read_corrected(&self, state: &Ledger) -> Result<Corrected, StoreError> {
        let Some(known) = self.known.as_ref().map(|known| known.ticket) else { return Ok(Corrected::default()) };
        let code = known.code;
        let Some(order) = query::order(state, code.order)? else { return Ok(Corrected::default()) };
        let price_minor = order.first_line_of(code.ticket).map(|at| order.lines[at].price_minor);
        let email = query::imported_buyer(state, code.order)?.email;
        let has_other_email =
            !email.is_empty() && self.sale.email.as_ref().is_some_and(|new| new.to_lowercase() != email.to_lowercase());
        let has_other_price = price_minor != Some(self.sale.price_minor);
        let gets_price = has_other_price && is_raised(state.meta().version) && query::lacks_price(state, known)?;
        Ok(Corrected { has_other_price, gets_price, has_other_email })
    }

    fn wrong(&self, code: &str, message: impl Into<String>) -> Wrong {
        Wrong { line: self.sale.line, field: String::new(), code: code.into(), message: message.into() }
    }

    fn seat_name(&self) -> &str {
        self.seat.as_ref().map_or("", |seat| &seat.name)
    }
}

/// Compares the tickets of a list for one date with the ledger. The first date on which a new ticket lacks its seat
/// takes the `place_columns`.
pub async fn compare(
    app: &App,
    (id, show): (ShowId, &Show),
    sales: DateSales,
    place_columns: &mut Vec<PlaceColumn>,
) -> Result<Changes, ApiError> {
    let assigns_seats = sales.assigns_seats;
    let stock = Stock::read(app, (id, show), &sales, !place_columns.is_empty()).await?;
    let identify = move || {
        let matching = Matching::new(id, &stock.house, sales);
        (stock, matching.keys(), matching)
    };
    let (stock, keys, mut matching) = app.file_workers.run(show.organiser, identify).await?;
    let mut found = HashMap::new();
    for some in keys.chunks(READ_TICKETS) {
        let read = |state: &Ledger| some.iter().map(|key| stored(state, id, *key)).collect::<Result<Vec<_>, _>>();
        found.extend(app.read(Consistency::Stale, read).await?.value.into_iter().flatten());
        tokio::task::yield_now().await;
    }
    let (mut doubts, mut columns) = (std::mem::take(&mut matching.doubts), std::mem::take(place_columns));
    let finish = move || {
        let (tickets, warning) = matching.finish(&found);
        if !columns.is_empty() && tickets.iter().any(|it| it.known.is_none() && stock.house.lacks_seat(&it.sale)) {
            doubts.extend(stock.house.seat_doubt(&std::mem::take(&mut columns)));
        }
        (tickets, warning, stock, doubts, columns)
    };
    let (tickets, warning, mut stock, doubts, columns) = app.file_workers.run(show.organiser, finish).await?;
    *place_columns = columns;
    let mut tickets: Vec<Compared> = tickets.into_iter().map(Compared::new).collect();
    for some in tickets.chunks_mut(READ_TICKETS) {
        let read = |state: &Ledger| {
            let of = |ticket: &Compared| Ok((ticket.read_seat(state)?, ticket.read_corrected(state)?));
            some.iter().map(of).collect::<Result<Vec<_>, StoreError>>()
        };
        let facts = app.read(Consistency::Stale, read).await?.value;
        some.iter_mut().zip(facts).for_each(|(ticket, facts)| (ticket.seat, ticket.corrected) = facts);
        tokio::task::yield_now().await;
    }
    let listed = tickets.iter().filter_map(|it| Some(it.known.as_ref()?.ticket.code.ticket)).collect();
    let mut changes = Changes { warning, doubts, listed, ..sums(&tickets) };
    let new = sort_out(&mut changes, tickets, &stock.house);
    let voided: Vec<TicketId> = changes.voided.keys().copied().collect();
    for some in voided.chunks(READ_TICKETS) {
        let read = |state: &Ledger| some.iter().map(|id| query::ticket(state, *id)).collect::<Result<Vec<_>, _>>();
        let ending = app.read(Consistency::Stale, read).await?.value.into_iter().flatten();
        for allocation in ending.filter(|ticket| !ticket.is_kept_back()).filter_map(|ticket| ticket.allocation) {
            stock.free.release(allocation.category);
        }
    }
    give_places(&mut changes, new, stock, assigns_seats);
    Ok(changes)
}

/// Adds up the valid tickets of the list.
fn sums(tickets: &[Compared]) -> Changes {
    let valid = || tickets.iter().map(|ticket| &ticket.sale).filter(|sale| sale.is_valid());
    let orders = valid().map(|sale| match (&sale.order, sale.name.as_str(), &sale.email) {
        (Some(order), ..) => (order.as_str(), "", 0),
        (None, "", None) => ("", "", sale.line),
        (None, name, email) => ("", email.as_deref().unwrap_or(name), 0),
    });
    let paid_minor = valid().map(|sale| sale.price_minor).sum();
    Changes { orders: orders.collect::<HashSet<_>>().len(), paid_minor, ..Changes::default() }
}

/// Counts the known tickets and finds the cancelled ones. Returns the new ones.
fn sort_out(changes: &mut Changes, tickets: Vec<Compared>, house: &House) -> Vec<Compared> {
    let (mut new, mut lines) = (Vec::new(), HashMap::new());
    for ticket in tickets {
        let (sale, earlier) = (&ticket.sale, lines.get(&ticket.key).copied());
        lines.entry(ticket.key).or_insert(sale.line);
        let is_add_on =
            matches!(ticket.place, Ok(ImportStock::Category(id)) if house.category(id).is_some_and(|it| it.is_add_on));
        changes.add_ons += usize::from(is_add_on && sale.is_valid() && earlier.is_none());
        match (earlier, &ticket.known) {
            // The valid line of a ticket that was cancelled and sold again counts.
            (Some(_), _) if !sale.is_valid() => {}
            (Some(line), _) => {
                let message =
                    format!("The barcode “{}” is also on line {line}", sale.barcode.as_deref().unwrap_or_default());
                changes.faults.push(ticket.wrong("barcode_twice", message));
            }
            (None, Some(known)) if sale.is_left_out => {
                changes.remarks.left_out_lines.extend(known.ticket.held.is_some().then_some(sale.line));
            }
            (None, Some(known)) => count_known(changes, &ticket, known),
            (None, None) if sale.is_valid() => new.push(ticket),
            (None, None) => changes.remarks.add_if(sale.is_left_out && sale.is_add_on, Remark::AddOn, sale.line),
        }
    }
    new
}

fn count_known(changes: &mut Changes, ticket: &Compared, known: &Known) {
    let (sale, held) = (&ticket.sale, known.ticket.held);
    if let Some(before) = &known.other_buyer {
        changes.remarks.add_other_buyer(sale.line, &sale.name, before);
    }
    if sale.is_cancelled {
        return changes.voided.extend(held.map(|held| (held, known.key)));
    }
    let is_moved =
        ticket.seat.as_ref().is_some_and(|seat| seat.holding != Holding::Sold { order: known.ticket.code.order });
    if is_moved && !known.is_reread {
        let message =
            format!("Its barcode was imported for another seat. Exchange that ticket for {}", ticket.seat_name());
        return changes.faults.push(ticket.wrong("moved", message));
    }
    changes.known += 1;
    changes.remarks.add_if(held.is_none(), Remark::Refunded, sale.line);
    changes.remarks.add_if(is_moved && held.is_some(), Remark::KeepsSeat, sale.line);
    let is_same_buyer = held.is_some() && known.other_buyer.is_none();
    let Corrected { has_other_price, gets_price, has_other_email } = ticket.corrected;
    changes
        .prices
        .extend((is_same_buyer && gets_price).then_some(LatePrice { known: known.key, price_minor: sale.price_minor }));
    changes.remarks.add_if(is_same_buyer && has_other_price && !gets_price, Remark::OtherPrice, sale.line);
    changes.remarks.add_if(is_same_buyer && has_other_email, Remark::OtherEmail, sale.line);
    if known.gets_barcode {
        changes.barcodes.push(LateBarcode { known: known.key, barcode: ticket.key });
    } else if sale.barcode.is_some() && known.key != ticket.key {
        changes.remarks.add_if(held.is_some(), Remark::BarcodeNotAdded, sale.line);
        changes.lines_without_barcodes.push(sale.line);
    }
}

/// Checks that each new ticket has a place. Named seats come first, because they leave fewer for the others.
fn give_places(changes: &mut Changes, mut new: Vec<Compared>, mut stock: Stock, assigns_seats: bool) {
    new.sort_by_key(|ticket| ticket.seat.is_none());
    let (mut seats, mut reported) = (HashMap::new(), HashSet::new());
    remark_on_types(&mut changes.remarks, &new, &stock.house);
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
    changes.free_after = stock.free.free();
}

/// Notes what the new tickets lose of the types that their lines name.
fn remark_on_types(remarks: &mut Remarks, new: &[Compared], house: &House) {
    let mut known = HashMap::new();
    for ticket in new {
        let Some(word) = ticket.sale.category.as_deref() else { continue };
        let (category, is_price) = *known.entry(word).or_insert_with(|| {
            let word = normalised(word);
            let category = house.categories.iter().find(|it| normalised(&it.name) == word).map(|it| it.id);
            (category, house.categories.iter().flat_map(|it| &it.prices).any(|name| normalised(name) == word))
        });
        let of_seat = ticket.seat.as_ref().and_then(|seat| seat.category);
        remarks.add_if(is_price && category.is_none(), Remark::PriceName, ticket.sale.line);
        remarks.add_if(
            category.zip(of_seat).is_some_and(|(named, own)| named != own),
            Remark::OtherCategory,
            ticket.sale.line,
        );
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
    match ticket.seat.as_ref().map(|seat| (seat.holding, seat.category)) {
        Some((Holding::Sold { .. }, _)) if !voided.contains_key(&id) => {
            Err(ticket.wrong("seat_taken", format!("“{name}” is sold here already. {SEAT_REMEDY}")))
        }
        Some((Holding::Locked { .. } | Holding::Offered { .. }, _)) => {
            Err(ticket.wrong("seat_taken", format!("“{name}” is held by a buyer at the moment")))
        }
        seat => {
            if let Some((_, Some(category))) = seat {
                stock.free.take(category);
            }
            Ok((name.to_string(), false))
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
    if !stock.free.take(id) {
        return Err(ticket.wrong("category_full", format!("“{name}” has no free place left for this line")));
    }
    Ok((if is_seated { format!("{name}, the best free seat") } else { name.to_string() }, is_seated))
}
