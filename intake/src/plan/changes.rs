//! What a plan adds to a show. Segments that the show has already are left out, so an import can be repeated until it
//! is complete.

use std::collections::HashMap;

use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::{CATEGORIES_PER_SHOW_MAX, SEATS_PER_SHOW_MAX};
use holdfast_ledger::money::{Currency, PRICE_MINOR_MAX};

use super::segment::Segment;
use crate::file::columns::Column;
use crate::file::report::Wrong;
use crate::file::tickets::Fault;
use crate::price;

/// How many categories the fault about an unknown one lists.
const CATEGORIES_NAMED: usize = 8;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ShowCategory {
    pub name: String,
    pub price_minor: u64,
    pub is_standing: bool,
}

/// What a show has.
#[derive(Debug, Clone)]
pub struct Stock {
    pub currency: Currency,
    pub categories: Vec<ShowCategory>,
    /// Each names its category.
    pub segments: Vec<Segment>,
}

/// The difference between a plan and a show's stock.
#[derive(Debug)]
pub struct Changes {
    /// The show's categories, followed by those that the plan adds.
    pub categories: Vec<ShowCategory>,
    /// The segments to add, each with the index of its category.
    pub segments: Vec<(usize, Segment)>,
    /// Seats of the plan that the show has already.
    pub known_seats: usize,
    /// Nothing may be added if there is one.
    pub faults: Vec<Wrong>,
}

impl Changes {
    /// Compares the segments of a plan with a show. With `may_create`, a category that has a price in the plan and is
    /// not in the show is added.
    pub fn of(segments: Vec<Segment>, stock: &Stock, may_create: bool) -> Changes {
        let by_name =
            stock.categories.iter().enumerate().map(|(at, category)| (normalised(&category.name), at)).collect();
        let mut categories =
            Categories { all: stock.categories.clone(), by_name, currency: stock.currency, may_create };
        // A segment without a category must find the same one when the import is resumed. So the plan's categories are
        // created first, the named ones before the others. Their faults are reported below.
        for is_named in [true, false] {
            let priced = segments.iter().filter(|segment| segment.offer.price_minor.is_some());
            priced
                .filter(|segment| segment.offer.category.is_some() == is_named)
                .for_each(|segment| drop(categories.of(segment)));
        }
        let taken = Taken::of(&stock.segments);
        let mut total: usize = stock.segments.iter().map(|segment| segment.seats.len()).sum();
        let (mut added, mut known_seats, mut faults) = (Vec::new(), 0, Vec::new());
        for segment in segments {
            let placed =
                categories.of(&segment).and_then(|at| Ok((at, taken.has(&segment, &categories.all[at].name)?)));
            match placed {
                Ok((_, true)) => known_seats += segment.seats.len(),
                Ok((category, false)) => {
                    total += segment.seats.len();
                    if total > SEATS_PER_SHOW_MAX as usize {
                        let message = format!("A show has at most {SEATS_PER_SHOW_MAX} seats");
                        faults.push(Fault { column: None, code: "too_many_seats", message }.on(segment.line));
                    }
                    added.push((category, segment));
                }
                Err(fault) => faults.push(fault.on(segment.line)),
            }
        }
        faults.dedup_by(|next, first| (next.line, &next.code) == (first.line, &first.code));
        Changes { categories: categories.all, segments: added, known_seats, faults }
    }

    pub fn seats(&self) -> usize {
        self.segments.iter().map(|(_, segment)| segment.seats.len()).sum()
    }
}

struct Categories {
    all: Vec<ShowCategory>,
    by_name: HashMap<String, usize>,
    currency: Currency,
    may_create: bool,
}

impl Categories {
    /// Returns the index of a segment's category, which it creates if it may.
    fn of(&mut self, segment: &Segment) -> Result<usize, Fault> {
        let price = segment.offer.price_minor;
        let name = segment.offer.category.clone().map_or_else(|| self.implied(segment), Ok)?;
        let Some(at) = self.by_name.get(&normalised(&name)).copied() else { return self.create(name, price) };
        let ShowCategory { name, price_minor, is_standing } = &self.all[at];
        if *is_standing {
            return Err(fault(
                Column::Category,
                "standing_category",
                format!("“{name}” is for standing, and has no seats"),
            ));
        }
        if let Some(other) = price.filter(|price| price != price_minor) {
            let (price, other) = (self.shown(*price_minor), self.shown(other));
            return Err(fault(
                Column::Price,
                "other_price",
                format!("“{name}” costs {price}, and this line says {other}"),
            ));
        }
        Ok(at)
    }

    /// Returns the category of a segment that names none. With a price, it is the only one of that price, or else is
    /// named after the price. Without one, it is named like the section, or is the show's only seated category.
    fn implied(&self, segment: &Segment) -> Result<String, Fault> {
        let price = segment.offer.price_minor;
        let fits =
            |category: &&ShowCategory| !category.is_standing && price.is_none_or(|price| price == category.price_minor);
        let of_section = self.by_name.get(&normalised(&segment.section)).map(|at| &self.all[*at]).filter(fits);
        let fitting: Vec<&ShowCategory> = self.all.iter().filter(fits).take(2).collect();
        match (of_section, &fitting[..], price) {
            (Some(category), ..) | (None, &[category], _) => Ok(category.name.clone()),
            (None, [], Some(price)) => Ok(self.shown(price)),
            _ => Err(fault(Column::Category, "required", format!("The line names no category. {}", self.choices()))),
        }
    }

    fn create(&mut self, name: String, price: Option<u64>) -> Result<usize, Fault> {
        let Some(price_minor) = price.filter(|_| self.may_create) else {
            let message = format!("The show has no category “{name}”. {}", self.choices());
            return Err(fault(Column::Category, "unknown_category", message));
        };
        if price_minor > PRICE_MINOR_MAX {
            return Err(Fault::of(Column::Price, price::too_large()));
        }
        if self.all.len() >= CATEGORIES_PER_SHOW_MAX {
            let message = format!("A show has at most {CATEGORIES_PER_SHOW_MAX} categories");
            return Err(fault(Column::Category, "too_many_categories", message));
        }
        self.by_name.insert(normalised(&name), self.all.len());
        self.all.push(ShowCategory { name, price_minor, is_standing: false });
        Ok(self.all.len() - 1)
    }

    fn choices(&self) -> String {
        let seated = self.all.iter().filter(|category| !category.is_standing);
        let names: Vec<&str> = seated.map(|category| category.name.as_str()).take(CATEGORIES_NAMED + 1).collect();
        match names.len() {
            0 => "It has no seated category yet".to_string(),
            count if count > CATEGORIES_NAMED => {
                format!("It has “{}” and more", names[..CATEGORIES_NAMED].join("”, “"))
            }
            _ => format!("It has “{}”", names.join("”, “")),
        }
    }

    fn shown(&self, price_minor: u64) -> String {
        format!("{} {}", self.currency.display(price_minor), self.currency)
    }
}

/// The segment of each seat of a show, by normalised section and row, and by normalised label.
struct Taken<'a>(HashMap<(String, String), HashMap<String, &'a Segment>>);

impl<'a> Taken<'a> {
    fn of(segments: &'a [Segment]) -> Taken<'a> {
        let mut rows: HashMap<_, HashMap<_, _>> = HashMap::new();
        for segment in segments {
            let row = rows.entry((normalised(&segment.section), normalised(&segment.row))).or_default();
            row.extend(segment.seats.iter().map(|label| (normalised(label), segment)));
        }
        Taken(rows)
    }

    /// Returns whether the show has this very segment. It is a fault if it has one of its seats in another.
    fn has(&self, segment: &Segment, category: &str) -> Result<bool, Fault> {
        let Some(row) = self.0.get(&(normalised(&segment.section), normalised(&segment.row))) else { return Ok(false) };
        let taken = segment.seats.iter().find_map(|label| Some((label, *row.get(&normalised(label))?)));
        let Some((label, other)) = taken else { return Ok(false) };
        let its_category = other.offer.category.as_deref().unwrap_or_default();
        let is_same = |(own, other): (&String, &String)| own == other || normalised(own) == normalised(other);
        let has_same_seats =
            segment.seats.len() == other.seats.len() && segment.seats.iter().zip(&other.seats).all(is_same);
        if has_same_seats && its_category == category {
            return Ok(true);
        }
        let (place, seats) = (segment.place(), Segment::summary(&other.seats));
        let message =
            format!("The show has seat {label} of {place} already: in “{its_category}”, among the seats {seats}");
        Err(fault(Column::Seat, "seat_taken", message))
    }
}

fn fault(column: Column, code: &'static str, message: String) -> Fault {
    Fault { column: Some(column), code, message }
}
