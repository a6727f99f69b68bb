//! Gives each ticket of a list its place and its key, and finds the ticket that an earlier import has made of it.
//!
//! A ticket is looked for under its own key, then as one that was imported without its barcode, then under the key of the
//! list's other readings, and last by the unread codes of its line. All but the first find each stored ticket for one line only.

use std::collections::{HashMap, HashSet};

use holdfast_ledger::command::ImportStock;
use holdfast_ledger::entities::ImportKey;
use holdfast_ledger::id::{OrderId, ShowId, TicketId};
use holdfast_ledger::identity::{import_key, normalised};
use holdfast_ledger::query::{ImportedBuyer, KnownTicket};

use super::doubt::{Doubt, Topic};
use super::house::House;
use super::sale::Sale;
use crate::ParseError;

/// The tickets of a list for one date, and the user's choices for them.
#[derive(Default)]
pub struct DateSales {
    pub sales: Vec<Sale>,
    /// As in [`SalesList`](super::SalesList), like the next two.
    pub other_reading: Vec<Sale>,
    pub usual_readings: Vec<Vec<Sale>>,
    pub is_other_sheet: bool,
    /// Tells lists apart whose orders have the same numbers.
    pub source: Option<String>,
    pub assigns_seats: bool,
}

/// A ticket that the date has imported.
#[derive(Debug, Clone)]
pub struct Stored {
    pub ticket: KnownTicket,
    pub has_barcode: bool,
    pub buyer: ImportedBuyer,
}

/// A ticket of the list.
pub struct Matched {
    pub sale: Sale,
    pub place: Result<ImportStock, ParseError>,
    pub key: ImportKey,
    pub known: Option<Known>,
    /// The key that it would have without its barcode. `None` if it has none.
    bare_key: Option<ImportKey>,
    /// The keys that its other codes would give it.
    other_keys: Vec<ImportKey>,
    /// The same for all tickets of one order or buyer, and one place.
    group: ImportKey,
}

/// The stored ticket that a line is for.
pub struct Known {
    /// The key under which it was found.
    pub key: ImportKey,
    pub ticket: KnownTicket,
    /// It lacks a barcode, and the line has it.
    pub gets_barcode: bool,
    /// The earlier import may have read another place from the same line.
    pub is_reread: bool,
    /// The name that it was imported for, if the line has another.
    pub other_buyer: Option<String>,
}

/// Connects the tickets of two readings of one file.
#[derive(Clone, PartialEq, Eq, Hash)]
enum Link {
    Line(u64),
    /// The order's number, or else the buyer's name.
    Order(String),
}

pub struct Matching {
    tickets: Vec<Matched>,
    others: Vec<Matched>,
    is_other_sheet: bool,
    /// Signs that the list does not fit the date's plan and categories.
    pub doubts: Vec<Doubt>,
}

/// Returns the text by which buyers are compared: the name, or else the address.
fn buyer_id(name: &str, email: &str) -> String {
    normalised(if name.is_empty() { email } else { name })
}

impl Stored {
    fn id(&self) -> (TicketId, OrderId) {
        (self.ticket.code.ticket, self.ticket.code.order)
    }

    fn buyer_id(&self) -> String {
        buyer_id(&self.buyer.name, &self.buyer.email)
    }

    fn known(&self, key: ImportKey) -> Known {
        Known { key, ticket: self.ticket, gets_barcode: false, is_reread: false, other_buyer: None }
    }
}

impl Matched {
    fn buyer_id(&self) -> String {
        buyer_id(&self.sale.name, self.sale.email.as_deref().unwrap_or_default())
    }

    fn link(&self, is_other_sheet: bool) -> Link {
        let Sale { line, order, name, .. } = &self.sale;
        if is_other_sheet { Link::Order(normalised(order.as_ref().unwrap_or(name))) } else { Link::Line(*line) }
    }
}

/// Gives each ticket its place and its key. One without a barcode is known by its order, or else its buyer, and by its
/// place and source; equal ones are numbered, the valid ones first.
fn keyed(show: ShowId, house: &House, mut sales: Vec<Sale>, source: Option<&str>) -> Vec<Matched> {
    for sale in sales.iter_mut().filter(|sale| sale.is_add_on && sale.seat.is_none() && !sale.is_cancelled) {
        sale.is_left_out |= house.named_category(sale).is_none();
    }
    sales.sort_by_key(|sale| (sale.barcode.is_some(), !sale.is_valid()));
    let mut counts: HashMap<ImportKey, u32> = HashMap::new();
    let matched = sales.into_iter().map(|sale| {
        let place = house.place(&sale);
        let buyer = || format!("buyer {} {}", sale.name, sale.email.as_deref().unwrap_or_default());
        let owner = sale.order.as_ref().map_or_else(buyer, |order| format!("order {order}"));
        let stock = match place {
            Ok(ImportStock::Seat(ticket)) => format!("seat {ticket}"),
            Ok(ImportStock::Category(category)) => format!("category {category}"),
            Err(_) => String::new(),
        };
        let group = import_key(&[&owner, &stock]);
        let count = counts.entry(group).or_default();
        *count += 1;
        let count = count.to_string();
        let parts: Vec<&str> = [owner.as_str(), &stock, &count].into_iter().chain(source).collect();
        let bare_key = import_key(&parts);
        let barcode = sale.barcode.as_ref().map(|barcode| ImportKey::of_barcode(show, barcode));
        Matched {
            key: barcode.unwrap_or(bare_key),
            bare_key: barcode.and(Some(bare_key)),
            other_keys: sale.other_codes.iter().map(|code| ImportKey::of_barcode(show, code)).collect(),
            group,
            known: None,
            sale,
            place,
        }
    });
    let mut matched: Vec<Matched> = matched.collect();
    matched.sort_by_key(|it| (!it.sale.is_valid(), it.sale.line));
    matched
}

/// Drops the seats that the plan lacks, if the other reading has no seats and needs none. Returns a doubt.
fn drop_unknown_seats(house: &House, date: &mut DateSales) -> Option<Doubt> {
    if date.other_reading.is_empty() || date.other_reading.iter().any(|sale| sale.seat.is_some()) {
        return None;
    }
    let mut warning = None;
    for sale in date.sales.iter_mut().filter(|sale| sale.seat.is_some()) {
        let category = house.category_of(sale).ok().and_then(|id| house.category(id));
        if let (Err(error), true) = (house.place(sale), category.is_some_and(|it| it.is_standing || date.assigns_seats))
        {
            warning.get_or_insert_with(|| {
                format!("{error}, so line {} and others like it count without their seats", sale.line)
            });
            sale.seat = None;
        }
    }
    warning.map(|text| Doubt::new(Topic::Seat, text, Vec::new()))
}

impl Matching {
    pub fn new(show: ShowId, house: &House, mut date: DateSales) -> Matching {
        let mut doubts = Vec::from_iter(drop_unknown_seats(house, &mut date));
        let tickets = keyed(show, house, date.sales, date.source.as_deref());
        let readings = [date.other_reading].into_iter().chain(date.usual_readings);
        let others = readings.flat_map(|sales| keyed(show, house, sales, date.source.as_deref())).collect();
        doubts.extend(house.products_doubt(tickets.iter().map(|it| &it.sale)));
        Matching { tickets, others, is_other_sheet: date.is_other_sheet, doubts }
    }

    /// Returns the keys under which the date may have the list's tickets.
    pub fn keys(&self) -> Vec<ImportKey> {
        let keys = self.tickets.iter().chain(&self.others).flat_map(|it| [Some(it.key), it.bare_key]);
        let mut keys: Vec<ImportKey> =
            keys.flatten().chain(self.tickets.iter().flat_map(|it| it.other_keys.iter().copied())).collect();
        keys.sort_unstable();
        keys.dedup();
        keys
    }

    /// Returns the list's tickets, the valid ones first, and a warning about another sheet. `stored` has what the
    /// date knows of [`Matching::keys`].
    pub fn finish(mut self, stored: &HashMap<ImportKey, Stored>) -> (Vec<Matched>, Option<String>) {
        if stored.is_empty() {
            return (self.tickets, None);
        }
        let mut taken = HashSet::new();
        for ticket in &mut self.tickets {
            ticket.known = stored.get(&ticket.key).map(|it| it.known(ticket.key));
            taken.extend(stored.get(&ticket.key).map(Stored::id));
        }
        self.find_without_barcodes(stored, &mut taken);
        self.find_of_other_reading(stored, &mut taken);
        self.find_by_other_codes(stored, &mut taken);
        self.compare_known(stored);
        let mut of_others = self.others.iter().filter(|_| self.is_other_sheet).filter_map(|it| stored.get(&it.key));
        let lacking = of_others.find(|it| it.ticket.held.is_some() && !taken.contains(&it.id()));
        let warning = lacking.map(|Stored { buyer, .. }| {
            format!(
                "An earlier import of another sheet has given “{}” a ticket that this sheet does not have for that date. \
                 Refund such tickets at the box office",
                if buyer.order.is_empty() { &buyer.name } else { &buyer.order }
            )
        });
        (self.tickets, warning)
    }

    /// Finds tickets without a barcode that have the source, order, place and buyer of a line with one.
    fn find_without_barcodes(&mut self, stored: &HashMap<ImportKey, Stored>, taken: &mut HashSet<(TicketId, OrderId)>) {
        let mut pools: HashMap<(ImportKey, String), Vec<(ImportKey, &Stored)>> = HashMap::new();
        for ticket in self.tickets.iter().rev() {
            let found = ticket.bare_key.and_then(|key| Some((key, stored.get(&key)?)));
            if let Some((key, found)) = found.filter(|(_, it)| !it.has_barcode && !taken.contains(&it.id())) {
                pools.entry((ticket.group, found.buyer_id())).or_default().push((key, found));
            }
        }
        // Valid lines come first, and get the tickets that are not refunded.
        pools.values_mut().for_each(|pool| pool.sort_by_key(|(_, it)| it.ticket.held.is_some()));
        for ticket in self.tickets.iter_mut().filter(|it| it.known.is_none() && it.bare_key.is_some()) {
            if let Some((key, found)) = pools.get_mut(&(ticket.group, ticket.buyer_id())).and_then(Vec::pop) {
                taken.insert(found.id());
                ticket.known = Some(Known { gets_barcode: true, ..found.known(key) });
            }
        }
    }

    fn find_of_other_reading(&mut self, stored: &HashMap<ImportKey, Stored>, taken: &mut HashSet<(TicketId, OrderId)>) {
        let mut pools: HashMap<Link, Vec<(ImportKey, &Stored, &Matched)>> = HashMap::new();
        for other in self.others.iter().rev() {
            let bare = other.bare_key.and_then(|key| Some((key, stored.get(&key)?)));
            let bare = bare.filter(|(_, it)| !it.has_barcode && it.buyer_id() == other.buyer_id());
            if let Some((key, found)) = stored.get(&other.key).map(|it| (other.key, it)).or(bare) {
                pools.entry(other.link(self.is_other_sheet)).or_default().push((key, found, other));
            }
        }
        for ticket in self.tickets.iter_mut().filter(|it| it.known.is_none()) {
            let Some(pool) = pools.get_mut(&ticket.link(self.is_other_sheet)) else { continue };
            let has_barcode = ticket.bare_key.is_some();
            while let Some((key, found, other)) = pool.pop() {
                // A ticket that has got its barcode later is known by that one.
                let has_other_barcode = has_barcode && found.has_barcode && matches!(key, ImportKey::Line(_));
                if !has_other_barcode && taken.insert(found.id()) {
                    let is_same =
                        !self.is_other_sheet && other.place == ticket.place && found.buyer_id() == other.buyer_id();
                    let gets_barcode = has_barcode && !found.has_barcode && is_same;
                    ticket.known = Some(Known { gets_barcode, is_reread: true, ..found.known(key) });
                    break;
                }
            }
        }
    }

    /// Finds tickets whose barcode is in a column that is not read now. Two lists can have the same numbers, so the ticket
    /// must have the line's order number, or not be for another buyer.
    fn find_by_other_codes(&mut self, stored: &HashMap<ImportKey, Stored>, taken: &mut HashSet<(TicketId, OrderId)>) {
        for ticket in self.tickets.iter_mut().filter(|it| it.known.is_none()) {
            let buyer = ticket.buyer_id();
            let found = ticket.other_keys.iter().filter_map(|key| Some((*key, stored.get(key)?)));
            let is_own = |it: &Stored| {
                let has_order = ticket.sale.order.as_ref() == Some(&it.buyer.order);
                has_order || buyer.is_empty() || [buyer.as_str(), ""].contains(&it.buyer_id().as_str())
            };
            let mut own = found.filter(|(_, it)| is_own(it));
            ticket.known = own.find(|(_, it)| taken.insert(it.id())).map(|(key, it)| it.known(key));
        }
    }

    /// Notes where a known ticket differs from its line, unless the other reading explains that.
    fn compare_known(&mut self, stored: &HashMap<ImportKey, Stored>) {
        let link = |it: &Matched| it.link(self.is_other_sheet);
        let names: HashSet<(Link, String)> =
            self.others.iter().map(|it| (link(it), normalised(&it.sale.name))).collect();
        let seatless: HashSet<Link> = self.others.iter().filter(|it| it.sale.seat.is_none()).map(link).collect();
        for ticket in &mut self.tickets {
            let link = link(ticket);
            let Some(known) = &mut ticket.known else { continue };
            known.is_reread |= seatless.contains(&link);
            let Some(before) = stored.get(&known.key).map(|it| &it.buyer.name) else { continue };
            let (old, new) = (normalised(before), normalised(&ticket.sale.name));
            let differs = !old.is_empty() && !new.is_empty() && old != new && !names.contains(&(link, old));
            known.other_buyer = differs.then(|| before.clone());
        }
    }
}
