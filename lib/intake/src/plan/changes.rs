//! What a plan adds to a show. Segments that the show has already are left out, so an import can be repeated until it
//! is complete. A plan with coordinates also corrects the positions of the seats that the show has.

use std::collections::{HashMap, HashSet};

use holdfast_language::t;
use holdfast_ledger::entities::Point;
use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::{CATEGORIES_PER_SHOW_MAX, SEATS_PER_SHOW_MAX, SECTIONS_PER_SHOW_MAX};
use holdfast_ledger::money::{Currency, PRICE_MINOR_MAX};

use super::middle;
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
    /// Each names its category. Its line is its number in the show, counted from 1.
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
    /// The new points of segments that the show has, each with its index in the stock.
    pub moved: Vec<(usize, Vec<Point>)>,
    /// Parts of the plan that are not used.
    pub notes: Vec<String>,
    /// Nothing may be added if there is one.
    pub faults: Vec<Wrong>,
}

impl Changes {
    /// Compares the segments of a plan with a show. With `may_create`, a category that has a price in the plan and is
    /// not in the show is added.
    pub fn of(mut segments: Vec<Segment>, stock: &Stock, may_create: bool) -> Changes {
        spell_alike(&mut segments, &stock.segments);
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
        let (taken, mut notes) = (Taken::of(&stock.segments), Vec::new());
        let has_points = segments.iter().any(Segment::has_points);
        let moved = if has_points { moved(&mut segments, &stock.segments, &mut notes) } else { Vec::new() };
        let mut total: usize = stock.segments.iter().map(|segment| segment.seats.len()).sum();
        let mut sections: HashSet<String> = stock.segments.iter().map(|segment| segment.section.clone()).collect();
        let (mut added, mut known_seats, mut faults) = (Vec::new(), 0, Vec::new());
        for segment in segments {
            // Corrected positions may part or join seats, which stay in the segments that they have.
            let placed = match has_points && taken.has_all(&segment) {
                true => Ok((0, true)),
                false => {
                    categories.of(&segment).and_then(|at| Ok((at, taken.has(&segment, &categories.all[at].name)?)))
                }
            };
            match placed {
                Ok((_, true)) => known_seats += segment.seats.len(),
                Ok((category, false)) => {
                    total += segment.seats.len();
                    if total > SEATS_PER_SHOW_MAX as usize {
                        let message = format!("A show has at most {SEATS_PER_SHOW_MAX} seats");
                        faults.push(Fault { column: None, code: "too_many_seats", message }.on(segment.line));
                    }
                    if sections.insert(segment.section.clone()) && sections.len() > SECTIONS_PER_SHOW_MAX {
                        let message = format!("A show has at most {SECTIONS_PER_SHOW_MAX} sections");
                        faults.push(Fault { column: None, code: "too_many_sections", message }.on(segment.line));
                    }
                    added.push((category, segment));
                }
                Err(fault) => faults.push(fault.on(segment.line)),
            }
        }
        if known_seats > 0 && has_points {
            notes.push(
                "Seats that the show has keep their category, rank and neighbours, and whether they are kept back"
                    .into(),
            );
        }
        faults.dedup_by(|next, first| (next.line, &next.code) == (first.line, &first.code));
        let mut changes = Changes { categories: categories.all, segments: added, known_seats, moved, notes, faults };
        changes.centre(stock);
        changes
    }

    /// Finds the middle of the rows of the new segments.
    fn centre(&mut self, stock: &Stock) {
        if self.segments.is_empty() || !self.faults.is_empty() {
            return;
        }
        let (mut all, first) = (self.result(stock), stock.segments.len());
        middle::centre(&mut all, first, stock.segments.last().map_or(0, |segment| segment.line as u32));
        for ((_, segment), centred) in self.segments.iter_mut().zip(all.drain(first..)) {
            *segment = centred;
        }
    }

    /// Returns all segments that the show has afterwards. Each names its category.
    pub fn result(&self, stock: &Stock) -> Vec<Segment> {
        let mut all = stock.segments.clone();
        self.moved.iter().for_each(|(at, points)| all[*at].points.clone_from(points));
        for (category, segment) in &self.segments {
            let mut segment = segment.clone();
            segment.offer.category = Some(self.categories[*category].name.clone());
            all.push(segment);
        }
        all
    }

    /// Returns the number of the show's seats in segments whose positions change.
    pub fn moved_seats(&self) -> usize {
        self.moved.iter().map(|(_, points)| points.len()).sum()
    }

    pub fn seats(&self) -> usize {
        self.segments.iter().map(|(_, segment)| segment.seats.len()).sum()
    }
}

/// Gives each section the spelling that the show has, or else its first. `STALLS` would be drawn apart from `Stalls`.
fn spell_alike(plan: &mut [Segment], own: &[Segment]) {
    let mut names: HashMap<String, String> = HashMap::new();
    for segment in own {
        names.entry(normalised(&segment.section)).or_insert_with(|| segment.section.clone());
    }
    for segment in plan {
        let name = names.entry(normalised(&segment.section)).or_insert_with(|| segment.section.clone());
        segment.section.clone_from(name);
    }
}

/// Returns the points that a plan gives the show's segments, where they differ. Each file has its own scale and origin,
/// so a plan that lacks a seat of the show loses its points, with a note.
fn moved(plan: &mut [Segment], own: &[Segment], notes: &mut Vec<String>) -> Vec<(usize, Vec<Point>)> {
    let row_of = |segment: &Segment| (normalised(&segment.section), normalised(&segment.row));
    let mut rows: HashMap<_, HashMap<String, Option<Point>>> = HashMap::new();
    for segment in plan.iter() {
        let points =
            segment.seats.iter().enumerate().map(|(at, label)| (normalised(label), segment.points.get(at).copied()));
        rows.entry(row_of(segment)).or_default().extend(points);
    }
    let mut moved = Vec::new();
    for (at, segment) in own.iter().enumerate() {
        let (row, mut points) = (rows.get(&row_of(segment)), Vec::new());
        for label in &segment.seats {
            let Some(point) = row.and_then(|row| row.get(&normalised(label))) else {
                let place = segment.place();
                notes.push(format!("The positions are not used, because the plan lacks seat {label} of {place}. It needs all seats of the show"));
                plan.iter_mut().for_each(|segment| segment.points.clear());
                return Vec::new();
            };
            points.extend(*point);
        }
        if points.len() == segment.seats.len() && points != segment.points {
            moved.push((at, points));
        }
    }
    moved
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

    /// Returns the category of a segment that names none. With a price, it is the only one of that price, or else gets
    /// a number, because a price can change. Without one, it is named like the section, or is the show's only seated category.
    fn implied(&self, segment: &Segment) -> Result<String, Fault> {
        let price = segment.offer.price_minor;
        let fits =
            |category: &&ShowCategory| !category.is_standing && price.is_none_or(|price| price == category.price_minor);
        let of_section = self.by_name.get(&normalised(&segment.section)).map(|at| &self.all[*at]).filter(fits);
        let fitting: Vec<&ShowCategory> = self.all.iter().filter(fits).take(2).collect();
        match (of_section, &fitting[..], price) {
            (Some(category), ..) | (None, &[category], _) => Ok(category.name.clone()),
            (None, [], Some(_)) => {
                let mut names = (1_u32..).map(|number| t!("category-number", number));
                Ok(names.find(|name| !self.by_name.contains_key(&normalised(name))).unwrap_or_default())
            }
            _ => Err(fault(Column::Category, "required", format!("The line names no category. {}", self.choices()))),
        }
    }

    fn create(&mut self, name: String, price: Option<u64>) -> Result<usize, Fault> {
        if !self.may_create {
            let message = format!("The show has no category “{name}”. {}", self.choices());
            return Err(fault(Column::Category, "unknown_category", message));
        }
        let Some(price_minor) = price else {
            let message =
                format!("The price is missing, and the show has no category “{name}” yet. {}", self.choices());
            return Err(fault(Column::Price, "unknown_category", message));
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

    /// Returns whether the show has all seats of a segment, in any of its own.
    fn has_all(&self, segment: &Segment) -> bool {
        let row = self.0.get(&(normalised(&segment.section), normalised(&segment.row)));
        row.is_some_and(|row| segment.seats.iter().all(|label| row.contains_key(&normalised(label))))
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
