//! Plans as tables: a line for each seat, a line for several rows and seats (`A–M`, `1–25`), or a broker's feed.

use std::collections::{HashMap, HashSet};

use holdfast_ledger::identity::normalised;
use holdfast_ledger::money::Currency;

use super::builder::{Builder, check_name, check_names};
use super::places::{Located, sections_with_counts};
use super::ranking;
use super::segment::{Offer, Plan};
use super::shape::Front;
use super::stretches::{Line, Stretches};
use super::venue_columns::{self, Kept, VenueColumns};
use crate::file::columns::Column;
use crate::file::header::{self, Columns, Named};
use crate::file::quantity::SeatCells;
use crate::file::sold::SaleColumn;
use crate::file::tickets::Fault;
use crate::file::{Row, Sheet, cells, total};
use crate::price::{DecimalMark, Expected};
use crate::seats::{self, Block, Numbering, Style};
use crate::{ParseError, yes_no};

/// Columns that say which show a line is for. All lines must agree in them.
const OF_SHOW: [Column; 3] = [Column::EventName, Column::StartsAt, Column::StartsTime];
/// Columns of a list of tickets that say nothing about a plan.
const IGNORED: [Column; 8] = [
    Column::ExternalId,
    Column::Title,
    Column::Venue,
    Column::TimeZone,
    Column::SaleEndsAt,
    Column::SellsAfterStart,
    Column::FaceValue,
    Column::Note,
];

/// The user's choices for a plan.
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// Columns that do not have their usual names.
    pub columns: Vec<(Column, String)>,
    /// The numbering of all rows that do not name their own.
    pub numbering: Option<Numbering>,
    pub mark: Option<DecimalMark>,
    /// One of [`ENCODINGS`](crate::file::ENCODINGS), for a file whose encoding cannot be recognised.
    pub encoding: Option<String>,
    /// The side of a file with coordinates on which the stage is.
    pub front: Option<Front>,
    /// Whether a row's only number in the column `seats` is their count, and not the label of one.
    pub seat_counts: Option<bool>,
    /// The lines are those of a form, in which an empty cell does not continue the one above.
    pub is_typed: bool,
}

pub(super) fn read(sheet: Sheet, currency: Currency, options: &Options) -> Result<Plan, ParseError> {
    let Sheet { rows, mut notes, hidden_columns, budget, .. } = sheet;
    let (columns, rows) = find_columns(&rows, &hidden_columns, options)?;
    budget.check_lines(rows.len())?;
    let venue = VenueColumns::find(&columns).fitted_to(rows);
    let unread = unread_note(&columns, &venue);
    notes.extend(unread.clone());
    let lines = Located::all(rows, &columns, !options.is_typed);
    if let Some(Located { line, .. }) = lines.iter().find(|line| line.is_continued()) {
        notes.push(format!("An empty section or row continues the one above it, as on line {}", line.line));
    }
    if let Some(Located { line, offer, .. }) = lines.iter().find(|it| it.offer.line != it.line.line) {
        notes.push(format!("Line {} names no category or price, and takes those of line {}", line.line, offer.line));
    }
    let may_count =
        options.seat_counts != Some(false) && venue_columns::may_count_seats(&columns) && !venue.has_coordinates();
    let counted = if may_count { sections_with_counts(&lines, &columns) } else { HashSet::new() };
    let prices = cells::expected_prices(&columns, rows, currency, options.mark)?;
    let first = lines.first().map(|it| (it.line.line, show_of(it.line, &columns))).unwrap_or_default();
    let reader = Reader { columns: &columns, venue, sales: SaleColumn::all(&columns), prices, currency, first };
    let categories = reader.categories(&lines);
    let (mut builder, mut stretches) = (Builder::new(budget), Stretches::default());
    if let Some(Located { line, .. }) = lines.iter().find(|it| reader.is_sold(it.line)) {
        notes.push(format!(
            "Sold seats are kept back, as on line {}. Import their tickets as a list of sales",
            line.line
        ));
    }
    let mut level = String::new();
    for located in &lines {
        let number = located.line.line;
        // An empty level continues the one above it.
        level = reader.venue.level(located.line).unwrap_or(level);
        let count = counted.contains(located.section_cell(&columns)).then(|| reader.count(located.line)).flatten();
        if let Some(count) = count.filter(|_| options.seat_counts.is_none()) {
            let message =
                format!("“{count}” can be the number of seats, or the label of one. Read as: seats 1–{count}");
            builder.plan.questions.push(Fault { column: None, code: "ambiguous_count", message }.on(number));
        }
        match reader.line(located, &level, count) {
            Ok(mut line) => {
                // Seats with different offers are not neighbours, so a missing price or another spelling must not count.
                if let Some(first) = line.offer.category.as_deref().and_then(|name| categories.get(&normalised(name))) {
                    line.offer.category.clone_from(&first.category);
                    line.offer.price_minor = line.offer.price_minor.or(first.price_minor);
                }
                stretches.add(number, line, &mut builder)?;
            }
            Err(fault) => builder.plan.faults.push(fault.on(number)),
        }
    }
    stretches.finish(options.numbering, options.front, &mut builder);
    let mut plan = builder.finish();
    notes.append(&mut plan.notes);
    notes.extend(if options.is_typed { None } else { ranking::note(&plan.segments) });
    Ok(Plan { notes, unread, ..plan })
}

/// Returns the note about the columns that are not read, if there are any.
fn unread_note(columns: &[Named], venue: &VenueColumns) -> Option<String> {
    let sales: Vec<usize> = SaleColumn::all(columns).iter().map(SaleColumn::position).collect();
    let is_read = |at: usize| venue.reads(at) || sales.contains(&at);
    let unread =
        columns.iter().enumerate().filter(|(at, (name, column))| column.is_none() && !name.is_empty() && !is_read(*at));
    let names: Vec<&str> = unread.map(|(_, (name, _))| name.as_str()).collect();
    (!names.is_empty()).then(|| format!("Columns that are not read: “{}”", names.join("”, “")))
}

/// Returns the columns of the header, and the rows below it.
fn find_columns<'r>(
    rows: &'r [Row],
    hidden: &[usize],
    options: &Options,
) -> Result<(Vec<Named>, &'r [Row]), ParseError> {
    let chosen = Columns::Named(options.columns.clone());
    let below = header::find(rows, &chosen, hidden)
        .ok_or(ParseError { code: "empty", message: "The file has no lines".into() })?;
    let mut columns = below.checked_sub(1).map_or(Vec::new(), |at| header::named(&rows[at], &chosen, hidden));
    header::keep_only(&mut columns, &Column::all().filter(|column| !IGNORED.contains(column)).collect::<Vec<_>>());
    venue_columns::recognise(&mut columns);
    let has = |wanted: Column| columns.iter().any(|(_, column)| *column == Some(wanted));
    if let Some((_, name)) = options.columns.iter().find(|(column, _)| !has(*column) && !IGNORED.contains(column)) {
        return Err(ParseError::invalid(format!("There is no column “{name}”")));
    }
    if !has(Column::Seat) && !has(Column::SeatFrom) {
        let message =
            "There is no column “seats”. Name the columns in the first line, such as section, rows, seats and category";
        let unread = unread_note(&columns, &VenueColumns::find(&columns));
        let message = unread.map_or_else(|| message.to_string(), |unread| format!("{message}. {unread}"));
        return Err(ParseError { code: "no_column", message });
    }
    Ok((columns, &rows[below..]))
}

fn show_of(row: &Row, columns: &[Named]) -> [Option<String>; 3] {
    OF_SHOW.map(|column| cells::of(row, columns, column).map(|cell| normalised(cell.text())))
}

struct Reader<'a> {
    columns: &'a [Named],
    venue: VenueColumns,
    sales: Vec<SaleColumn<'a>>,
    prices: Expected,
    /// That of the show.
    currency: Currency,
    /// The first line, and the show that it names.
    first: (u64, [Option<String>; 3]),
}

impl Reader<'_> {
    fn text(&self, row: &Row, column: Column) -> Result<Option<String>, Fault> {
        cells::text_of(row, self.columns, column)
    }

    fn parsed<T>(
        &self,
        row: &Row,
        column: Column,
        read: impl Fn(&str) -> Result<T, ParseError>,
    ) -> Result<Option<T>, Fault> {
        self.text(row, column)?.as_deref().map(read).transpose().map_err(|error| Fault::of(column, error))
    }

    /// Returns the first spelling and the first price of each category, by its normalised name.
    fn categories(&self, lines: &[Located<'_>]) -> HashMap<String, Offer> {
        let mut all: HashMap<String, Offer> = HashMap::new();
        for Located { offer: line, .. } in lines {
            let Ok(Some(name)) = self.text(line, Column::Category) else { continue };
            let first = all.entry(normalised(&name)).or_insert(Offer { category: Some(name), ..Offer::default() });
            if first.price_minor.is_none() {
                first.price_minor = self.offer(line, line).ok().and_then(|offer| offer.price_minor);
            }
        }
        all
    }

    /// Returns the number in the column of seats, if it makes a difference whether it counts them.
    fn count(&self, row: &Row) -> Option<u32> {
        self.text(row, Column::Seat).ok()??.parse::<u32>().ok().filter(|count| *count > 1)
    }

    fn is_sold(&self, row: &Row) -> bool {
        self.sales.iter().any(|column| column.fault(row).is_some())
    }

    /// Reads a line on a `level`, which may be empty. With `count`, it has the seats from 1 to that.
    fn line(&self, located: &Located<'_>, level: &str, count: Option<u32>) -> Result<Line, Fault> {
        let row = located.line;
        cells::check_fields(row, self.columns.len())?;

        self.check_show(row)?;
        let section = self.text(located.section, Column::Section)?.unwrap_or_default();
        let rows = self.parsed(located.rows, Column::Row, seats::rows)?.filter(|rows| !rows.is_empty());
        let rows = rows.unwrap_or_else(|| vec![String::new()]);
        if total::is_named(&section) || total::is_named(&rows[0]) {
            return Err(Fault {
                column: None,
                code: "total",
                message: "This line sums up others, and has no seats".into(),
            });
        }
        let section = venue_columns::section_in(level, &section);
        let (blocks, offer) = (self.blocks(row, rows.len(), count)?, self.offer(row, located.offer)?);
        check_names(&section, "", blocks.iter().flat_map(|block| &block.labels).map(String::as_str), &offer)?;
        rows.iter().try_for_each(|row| check_name(Column::Row, row))?;
        let has_aisle_after = self.parsed(row, Column::AisleAfter, yes_no::read)? == Some(true);
        let labels: Vec<&String> = blocks.iter().flat_map(|block| &block.labels).collect();
        let position = self.venue.position(row, rows.len() * labels.len())?;
        let kept =
            if self.is_sold(row) { Kept::All } else { self.venue.kept(row, &labels, offer.category.as_deref())? };
        Ok(Line { section, rows, blocks, offer, has_aisle_after, position, kept })
    }

    /// Rejects a line for another event or date than the first line, as a broker's feed has them.
    fn check_show(&self, row: &Row) -> Result<(), Fault> {
        let own = show_of(row, self.columns);
        let (line, first) = &self.first;
        let differs = |at: &usize| first[*at].as_ref().zip(own[*at].as_ref()).is_some_and(|(first, own)| first != own);
        let Some(column) = (0..OF_SHOW.len()).find(differs).map(|at| OF_SHOW[at]) else { return Ok(()) };
        let message = format!("Line {line} is for another event or date. A plan is for one show");
        Err(Fault { column: Some(column), code: "other_show", message })
    }

    fn blocks(&self, row: &Row, rows: usize, count: Option<u32>) -> Result<Vec<Block>, Fault> {
        let (cells, style) = (SeatCells::of(row, self.columns)?, self.parsed(row, Column::Numbering, Style::read)?);
        let named = count.map(|count| format!("1-{count}")).or_else(|| cells.seat.clone());
        let mut blocks = match (cells.span()?, &named) {
            (Some(mut labels), _) => {
                let is_range = labels.len() > 1;
                labels.retain(|label| !is_range || style.is_none_or(|style| style.includes(label)));
                vec![Block { labels, style }]
            }
            (None, Some(text)) => seats::blocks(text, style).map_err(|error| Fault::of(Column::Seat, error))?,
            (None, None) => Vec::new(),
        };
        blocks.retain(|block| !block.labels.is_empty());
        if let [block] = &mut blocks[..] {
            let listed = block.labels.len();
            block.labels =
                seats::every_other(std::mem::take(&mut block.labels), cells.quantity()?.filter(|_| rows == 1));
            // A broker's line is for seats side by side, so the row has none between these.
            if block.labels.len() < listed {
                block.style = block.style.or(Some(Style::Numbered(Numbering::OddEven)));
            }
        }
        let in_a_row: usize = blocks.iter().map(|block| block.labels.len()).sum();
        if in_a_row == 0 {
            let message = "The line names no seats. Standing places are a category with a capacity".to_string();
            return Err(Fault { column: Some(Column::Seat), code: "required", message });
        }
        // The quantity of a line for several rows is that of each, or of all.
        cells.check(in_a_row).or_else(|_| cells.check(in_a_row * rows))?;
        Ok(blocks)
    }

    /// Reads the rank of a line, with the category and the price of the line `priced`.
    fn offer(&self, row: &Row, priced: &Row) -> Result<Offer, Fault> {
        let price = cells::price(priced, self.columns, self.prices).map_err(|error| Fault::of(Column::Price, error))?;
        if let Some(price) = price.filter(|price| price.currency != self.currency) {
            let message = format!("The price is in {}, and the show sells in {}", price.currency, self.currency);
            return Err(Fault { column: Some(Column::Price), code: "currency", message });
        }
        let rank = self.parsed(row, Column::Rank, |text| {
            text.parse().map_err(|_| {
                ParseError::invalid(format!("“{text}” is no rank. Use a whole number; the lowest is best"))
            })
        })?;
        Ok(Offer { category: self.text(priced, Column::Category)?, price_minor: price.map(|price| price.minor), rank })
    }
}
