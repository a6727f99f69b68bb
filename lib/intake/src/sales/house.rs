//! Finds the seat or the category of a sold ticket among those of its date.

use std::collections::HashMap;

use holdfast_ledger::command::ImportStock;
use holdfast_ledger::id::{CategoryId, TicketId};
use holdfast_ledger::identity::normalised;

use super::sale::Sale;
use crate::ParseError;

/// The most categories or sections that a message names.
const NAMED_MAX: usize = 8;

#[derive(Debug, Clone)]
pub struct HouseCategory {
    pub id: CategoryId,
    pub name: String,
    /// The names of its prices, by which lists often call their tickets.
    pub prices: Vec<String>,
    pub is_standing: bool,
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

    /// Returns a warning if lines for different products all get the only category, because one may be no ticket.
    pub(super) fn products_warning<'a>(&self, sales: impl Iterator<Item = &'a Sale>) -> Option<String> {
        let [only] = &self.categories[..] else { return None };
        let mut products: Vec<(&str, &Sale)> = Vec::new();
        for sale in sales.filter(|sale| sale.is_valid() && sale.seat.is_none()) {
            let is_new = |name: &&str| products.len() < NAMED_MAX && products.iter().all(|(known, _)| known != name);
            products.extend(sale.category.as_deref().filter(is_new).map(|name| (name, sale)));
        }
        let is_mixed = products.len() > 1 && products.iter().any(|(_, sale)| self.named_category(sale).is_none());
        let names = quoted(products.iter().map(|(name, _)| *name));
        is_mixed.then(|| format!("{names} all count as tickets of “{}”. Leave out what is no ticket", only.name))
    }

    /// Returns the seats with a row and a label in all sections. Without a row, the label may have both: `C12`.
    fn namesakes(&self, row: Option<&str>, label: &str) -> &[HouseSeat] {
        let find = |row: &str, label: &str| self.seats.get(&(normalised(row), normalised(label)));
        let split = || {
            let digits = label.find(|character: char| character.is_ascii_digit()).filter(|at| *at > 0);
            let (row, label) = label.split_at(digits.filter(|_| row.is_none())?);
            find(row.trim_end_matches([' ', '-', '/']), label)
        };
        find(row.unwrap_or_default(), label).or_else(split).map_or(&[], Vec::as_slice)
    }

    fn seat(&self, sale: &Sale, label: &str) -> Result<TicketId, ParseError> {
        let all = self.namesakes(sale.row.as_deref(), label);
        let named = |name: &Option<String>, fits: &dyn Fn(&HouseSeat, &str) -> bool| -> Vec<&HouseSeat> {
            let name = name.as_deref().map(normalised);
            all.iter().filter(|seat| name.as_deref().is_none_or(|name| fits(seat, name))).collect()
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
