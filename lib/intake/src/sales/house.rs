//! Finds the seat or the category of a sold ticket among those of its date.

use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap};

use holdfast_ledger::command::ImportStock;
use holdfast_ledger::id::{CategoryId, TicketId};
use holdfast_ledger::identity::{normalised, words};

use super::doubt::{Doubt, Proposal, Topic};
use super::fields::Field;
use super::place_cell::{self, PlaceReading};
use super::sale::{PlaceColumn, Sale};
use crate::file::columns::Column;
use crate::{ParseError, price};

/// The most categories or sections that a message names.
const NAMED_MAX: usize = 8;

#[derive(Debug, Clone)]
pub struct HouseCategory {
    pub id: CategoryId,
    pub name: String,
    /// The names of its prices, by which lists often call their tickets.
    pub prices: Vec<String>,
    pub is_standing: bool,
    pub is_add_on: bool,
}

struct HouseSeat {
    section: String,
    ticket: TicketId,
    category: CategoryId,
}

/// The categories and seats of one date.
pub struct House {
    pub categories: Vec<HouseCategory>,
    /// By the normalised row and label.
    seats: HashMap<(String, String), Vec<HouseSeat>>,
}

fn quoted<'a>(names: impl Iterator<Item = &'a str>) -> String {
    format!("“{}”", names.take(NAMED_MAX).collect::<Vec<_>>().join("”, “"))
}

/// Returns the readings of a line's row and label. Without a row, the label may have both: `C12`, `Row C, Seat 12`.
fn readings(row: Option<&str>, label: &str) -> Vec<PlaceReading> {
    let plain = |row: &str, label: &str| PlaceReading { row: row.into(), label: label.into(), rest: Vec::new() };
    let mut all = vec![plain(row.unwrap_or_default(), label)];
    match row {
        Some(row) => {
            let rest = label.strip_prefix(row).filter(|_| row.ends_with(char::is_alphabetic));
            all.extend(rest.map(|label| plain(row, label.trim_start_matches([' ', '-']))));
            // The seat's cell can repeat the row: `stalls-B-7`.
            all.extend(place_cell::readings(label).into_iter().filter(|it| it.row == normalised(row)));
            // Either cell can have further words: `Stalls, Row B` and `Seat 7`.
            if words(label).iter().filter(|word| !place_cell::is_keyword(word)).count() == 1 {
                all.extend(place_cell::readings(&format!("{row} {label}")).into_iter().filter(|it| !it.row.is_empty()));
            }
        }
        None => {
            let digits = label.find(|character: char| character.is_ascii_digit()).filter(|at| *at > 0);
            all.extend(digits.map(|at| plain(label[..at].trim_end_matches([' ', '-', '/']), &label[at..])));
            all.extend(place_cell::readings(label));
        }
    }
    all
}

impl House {
    pub fn new(categories: Vec<HouseCategory>) -> House {
        House { categories, seats: HashMap::new() }
    }

    pub fn add_seat(&mut self, [section, row, label]: [&str; 3], ticket: TicketId, category: CategoryId) {
        let seat = HouseSeat { section: section.to_string(), ticket, category };
        self.seats.entry((normalised(row), normalised(label))).or_default().push(seat);
    }

    pub fn category(&self, id: CategoryId) -> Option<&HouseCategory> {
        self.categories.iter().find(|category| category.id == id)
    }

    /// Returns the seat of a ticket, or the category of one that names no seat.
    pub fn place(&self, sale: &Sale) -> Result<ImportStock, ParseError> {
        match &sale.seat {
            // Some systems give seat 0 to every ticket without one.
            Some(label) if label != "0" || !self.namesakes(sale.row.as_deref(), label).is_empty() => {
                self.seat(sale, label).map(ImportStock::Seat)
            }
            _ => self.category_of(sale).map(ImportStock::Category),
        }
    }

    /// Returns a doubt if lines for different products all get the only category, because one may be no ticket.
    pub(super) fn products_doubt<'a>(&self, sales: impl Iterator<Item = &'a Sale>) -> Option<Doubt> {
        let [only] = &self.categories[..] else { return None };
        let mut products: Vec<(&str, &Sale)> = Vec::new();
        for sale in sales.filter(|sale| sale.is_valid() && sale.seat.is_none()) {
            let is_new = |name: &&str| products.len() < NAMED_MAX && products.iter().all(|(known, _)| known != name);
            products.extend(sale.category.as_deref().filter(is_new).map(|name| (name, sale)));
        }
        let is_mixed = products.len() > 1 && products.iter().any(|(_, sale)| self.named_category(sale).is_none());
        let names = quoted(products.iter().map(|(name, _)| *name));
        let text = format!("{names} all count as tickets of “{}”. Leave out what is no ticket", only.name);
        is_mixed.then(|| Doubt::new(Topic::Count, text, Vec::new()))
    }

    /// Returns every row and label under which the seats of these tickets are looked for.
    pub fn labels_of<'a>(sales: impl Iterator<Item = &'a Sale>) -> Vec<(String, String)> {
        let seats = sales.filter_map(|sale| Some(readings(sale.row.as_deref(), sale.seat.as_ref()?)));
        Vec::from_iter(seats.flatten().map(|it| (it.row, it.label)).collect::<BTreeSet<_>>())
    }

    /// Returns the seats that a row and a label can mean. Other words of the label must name the section.
    fn namesakes(&self, row: Option<&str>, label: &str) -> Vec<&HouseSeat> {
        let find = |row: &str, label: &str| self.seats.get(&(normalised(row), normalised(label)));
        if let Some(seats) = find(row.unwrap_or_default(), label) {
            return seats.iter().collect();
        }
        let fitting = |PlaceReading { row, label, rest }: PlaceReading| {
            let fits: Vec<_> = find(&row, &label)?.iter().filter_map(|it| Some((self.fit(it, &rest)?, it))).collect();
            let best = fits.iter().map(|(fit, _)| *fit).max()?;
            Some(fits.into_iter().filter(|(fit, _)| *fit == best).map(|(_, seat)| seat).collect())
        };
        readings(row, label).into_iter().find_map(fitting).unwrap_or_default()
    }

    /// Returns the number of words that name a seat's section, unless others contradict it.
    fn fit(&self, seat: &HouseSeat, rest: &[String]) -> Option<usize> {
        let section =
            Some(words(&seat.section)).filter(|it| it.iter().all(|word| rest.contains(word))).unwrap_or_default();
        let category = self.category(seat.category).map_or(Vec::new(), |it| words(&it.name));
        let mut others =
            rest.iter().filter(|it| !section.contains(it) && !category.contains(it) && !place_cell::is_keyword(it));
        let is_placed = !section.is_empty() || seat.section.is_empty();
        others
            .all(|word| is_placed && word.chars().count() > 1 && !word.contains(char::is_numeric))
            .then_some(section.len())
    }

    /// Returns whether a ticket names no seat, although its category has seats.
    pub fn lacks_seat(&self, sale: &Sale) -> bool {
        let category = || self.category_of(sale).ok().and_then(|id| self.category(id));
        let has_seats = || self.categories.iter().any(|it| !it.is_standing);
        sale.is_valid() && sale.seat.is_none() && category().map_or_else(has_seats, |it| !it.is_standing)
    }

    /// Returns a doubt if one of the columns names seats of the plan, or two do as their row and label.
    pub fn seat_doubt(&self, columns: &[PlaceColumn]) -> Option<Doubt> {
        let (row_field, seat_field) = (Field::Shared(Column::Row), Field::Shared(Column::Seat));
        let is_place = |text: &str| {
            let several = place_cell::several(text).or_else(|| crate::seats::labels(text, None).ok());
            let first = several.and_then(|places| places.into_iter().next());
            place_cell::names_parts(text)
                || [Some(text), first.as_deref()].into_iter().flatten().any(|it| !self.namesakes(None, it).is_empty())
        };
        let mut found = Vec::new();
        for seats in columns {
            let is_most = |count: usize| 2 * count > seats.cells.len();
            let (title, own) = (&seats.reference, (seat_field, seats.reference.clone()));
            if is_most(seats.cells.iter().filter(|(_, text)| is_place(text)).count()) {
                found.push((seats, Proposal::reading(format!("“{title}” names the seats."), vec![own])));
                continue;
            }
            let has_seats = |rows: &&PlaceColumn| {
                let is_seat = |(line, label): &&(u64, String)| {
                    let first = label.split([',', '-', ' ']).next().unwrap_or_default();
                    let row = rows.cells.iter().find(|(other, _)| other == line);
                    row.is_some_and(|(_, row)| self.seats.contains_key(&(normalised(row), normalised(first))))
                };
                rows.reference != *title && is_most(seats.cells.iter().filter(is_seat).count())
            };
            let texts = || seats.cells.iter().map(|(_, text)| text);
            let has_labels =
                texts().all(|it| it.starts_with(char::is_numeric)) && texts().any(|it| price::mark_of(it).is_none());
            found.extend(columns.iter().filter(|_| has_labels).filter(has_seats).map(|rows| {
                let text = format!("“{}” is the row, and “{title}” the seat.", rows.reference);
                (seats, Proposal::reading(text, vec![(row_field, rows.reference.clone()), own.clone()]))
            }));
        }
        // A whole place is no coincidence, and seats differ more than positions in an order.
        found.sort_by_cached_key(|(seats, answer)| {
            (answer.columns.len(), Reverse(seats.cells.iter().map(|(_, text)| text).collect::<BTreeSet<_>>().len()))
        });
        let (PlaceColumn { reference, cells }, _) = found.first()?;
        let (line, text) = cells.first()?;
        let text = format!(
            "The column “{reference}” may name the seats, and is not read as that. Line {line} has “{text}” there"
        );
        Some(Doubt::new(Topic::Seat, text, found.into_iter().take(NAMED_MAX).map(|(_, answer)| answer).collect()))
    }

    fn seat(&self, sale: &Sale, label: &str) -> Result<TicketId, ParseError> {
        let all = self.namesakes(sale.row.as_deref(), label);
        let named = |name: &Option<String>, fits: &dyn Fn(&HouseSeat, &str) -> bool| -> Vec<&HouseSeat> {
            let name = name.as_deref().map(normalised);
            all.iter().copied().filter(|seat| name.as_deref().is_none_or(|name| fits(seat, name))).collect()
        };
        let mut found =
            named(&sale.section, &|seat, name| seat.section.is_empty() || normalised(&seat.section) == name);
        if found.len() > 1 {
            let is_category = |id, name: &str| self.category(id).is_some_and(|it| normalised(&it.name) == name);
            let by_category = named(&sale.category, &|seat, name| {
                normalised(&seat.section) == name || is_category(seat.category, name)
            });
            found.retain(|seat| by_category.is_empty() || by_category.iter().any(|it| it.ticket == seat.ticket));
        }
        if let [seat] = found[..] {
            return Ok(seat.ticket);
        }
        let place = format!("{}seat {label}", sale.row.as_ref().map_or(String::new(), |row| format!("row {row}, ")));
        let sections = quoted(all.iter().map(|seat| seat.section.as_str()));
        Err(match &sale.section {
            _ if all.is_empty() => {
                ParseError { code: "unknown_seat", message: format!("The seating plan has no {place}") }
            }
            Some(section) if found.is_empty() => ParseError {
                code: "unknown_section",
                message: format!("The seating plan has no {place} in “{section}”, but in {sections}"),
            },
            _ => ParseError::ambiguous(format!(
                "The {place} can be in {} Add the section",
                holdfast_language::sentence(&sections)
            )),
        })
    }

    /// Returns the category that a line calls by its name, or by that of one of its prices.
    pub fn named_category(&self, sale: &Sale) -> Option<&HouseCategory> {
        let names: Vec<String> =
            [&sale.category, &sale.section].into_iter().flatten().map(|it| normalised(it)).collect();
        let by_name = names.iter().find_map(|name| self.categories.iter().find(|it| normalised(&it.name) == *name));
        let has_price = |it: &&HouseCategory| it.prices.iter().any(|price| names.contains(&normalised(price)));
        let by_price: Vec<&HouseCategory> = self.categories.iter().filter(has_price).take(2).collect();
        by_name.or(by_price.first().copied().filter(|_| by_price.len() == 1))
    }

    pub(super) fn category_of(&self, sale: &Sale) -> Result<CategoryId, ParseError> {
        let choices = || quoted(self.categories.iter().map(|it| it.name.as_str()));
        let message = match (self.named_category(sale), &self.categories[..]) {
            (Some(category), _) | (None, [category]) => return Ok(category.id),
            (_, []) => "This date has no tickets yet. Add its categories or its seating plan first".to_string(),
            _ => match sale.category.as_ref().or(sale.section.as_ref()) {
                Some(name) => format!("The event has no category “{name}”. Say which of these it is: {}", choices()),
                None => format!("The line names neither a seat nor a category. The event has {}", choices()),
            },
        };
        Err(ParseError { code: "unknown_category", message })
    }
}
