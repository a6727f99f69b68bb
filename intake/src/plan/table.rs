//! Plans as tables: a line for each seat, a line for several rows and seats (`A–M`, `1–25`), or a broker's feed.
//!
//! The seats of one line are neighbours only of each other. Lines for single seats of one row join each other, until
//! one of them has an aisle after it.

use std::collections::HashMap;
use std::rc::Rc;

use holdfast_ledger::identity::normalised;
use holdfast_ledger::money::Currency;

use super::builder::{Builder, Seat, check_name, check_names};
use super::segment::{Offer, Plan, Segment, place};
use crate::file::columns::Column;
use crate::file::header::{self, Columns, Named};
use crate::file::quantity::SeatCells;
use crate::file::sold::SaleColumn;
use crate::file::tickets::Fault;
use crate::file::{Row, Sheet, cells, total};
use crate::price::{DecimalMark, Expected};
use crate::seats::{self, Block, Numbering, Reading, Style};
use crate::{ParseError, yes_no};

/// Columns that say which show a line is for. All lines must agree in them.
const OF_SHOW: [Column; 3] = [Column::EventName, Column::StartsAt, Column::StartsTime];
/// Columns of a list of tickets that say nothing about a plan.
const IGNORED: [Column; 6] =
    [Column::ExternalId, Column::Title, Column::Venue, Column::TimeZone, Column::SaleEndsAt, Column::SellsAfterStart];
/// Stretches of a row that a question shows.
const STRETCHES_SHOWN: usize = 6;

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
}

/// What one line says.
struct Line {
    section: String,
    rows: Vec<String>,
    blocks: Vec<Block>,
    offer: Offer,
    has_aisle_after: bool,
}

/// The seats of one row between two aisles, in the order of the file.
struct Stretch {
    section: String,
    row: String,
    style: Option<Style>,
    seats: Vec<Seat>,
}

pub(super) fn read(sheet: Sheet, currency: Currency, options: &Options) -> Result<Plan, ParseError> {
    let Sheet { rows, mut notes, hidden_columns, budget, .. } = sheet;
    let (columns, rows) = find_columns(&rows, &hidden_columns, options)?;
    budget.check_lines(rows.len())?;
    let unread = columns.iter().filter(|(name, column)| column.is_none() && !name.is_empty());
    let unread: Vec<&str> = unread.map(|(name, _)| name.as_str()).collect();
    if !unread.is_empty() {
        notes.push(format!("Columns that are not read: “{}”", unread.join("”, “")));
    }
    let prices = cells::expected_prices(&columns, rows, currency, options.mark)?;
    let first = rows.first().map(|row| (row.line, show_of(row, &columns))).unwrap_or_default();
    let reader = Reader { columns: &columns, sales: SaleColumn::all(&columns), prices, currency, first };
    let (mut builder, mut stretches) = (Builder::new(budget), Stretches::default());
    for row in rows {
        match reader.line(row) {
            Ok(line) => stretches.add(row.line, line, &mut builder)?,
            Err(fault) => builder.plan.faults.push(fault.on(row.line)),
        }
    }
    for stretch in &stretches.all {
        stretch.arrange(options.numbering, &mut builder);
    }
    Ok(Plan { notes, ..builder.finish() })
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
    let has = |wanted: Column| columns.iter().any(|(_, column)| *column == Some(wanted));
    if let Some((_, name)) = options.columns.iter().find(|(column, _)| !has(*column) && !IGNORED.contains(column)) {
        return Err(ParseError::invalid(format!("There is no column “{name}”")));
    }
    if !has(Column::Seat) && !has(Column::SeatFrom) {
        let message =
            "There is no column “seats”. Name the columns in the first line, such as section, rows, seats and category";
        return Err(ParseError { code: "no_column", message: message.into() });
    }
    Ok((columns, &rows[below..]))
}

fn show_of(row: &Row, columns: &[Named]) -> [Option<String>; 3] {
    OF_SHOW.map(|column| cells::of(row, columns, column).map(|cell| normalised(cell.text())))
}

struct Reader<'a> {
    columns: &'a [Named],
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

    fn line(&self, row: &Row) -> Result<Line, Fault> {
        cells::check_fields(row, self.columns.len())?;
        if let Some(sold) = self.sales.iter().find_map(|column| column.fault(row)) {
            return Err(sold);
        }
        self.check_show(row)?;
        let section = self.text(row, Column::Section)?.unwrap_or_default();
        let rows = self.parsed(row, Column::Row, seats::rows)?.filter(|rows| !rows.is_empty());
        let rows = rows.unwrap_or_else(|| vec![String::new()]);
        if total::is_named(&section) || total::is_named(&rows[0]) {
            return Err(Fault {
                column: None,
                code: "total",
                message: "This line sums up others, and has no seats".into(),
            });
        }
        let (blocks, offer) = (self.blocks(row, rows.len())?, self.offer(row)?);
        check_names(&section, "", blocks.iter().flat_map(|block| &block.labels).map(String::as_str), &offer)?;
        rows.iter().try_for_each(|row| check_name(Column::Row, row))?;
        let has_aisle_after = self.parsed(row, Column::AisleAfter, yes_no::read)? == Some(true);
        Ok(Line { section, rows, blocks, offer, has_aisle_after })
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

    fn blocks(&self, row: &Row, rows: usize) -> Result<Vec<Block>, Fault> {
        let (cells, style) = (SeatCells::of(row, self.columns)?, self.parsed(row, Column::Numbering, Style::read)?);
        let mut blocks = match (cells.span()?, &cells.seat) {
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

    fn offer(&self, row: &Row) -> Result<Offer, Fault> {
        let price = cells::price(row, self.columns, self.prices).map_err(|error| Fault::of(Column::Price, error))?;
        if let Some(price) = price.filter(|price| price.currency != self.currency) {
            let message = format!("The price is in {}, and the show sells in {}", price.currency, self.currency);
            return Err(Fault { column: Some(Column::Price), code: "currency", message });
        }
        let rank = self.parsed(row, Column::Rank, |text| {
            text.parse().map_err(|_| {
                ParseError::invalid(format!("“{text}” is no rank. Use a whole number; the lowest is best"))
            })
        })?;
        Ok(Offer { category: self.text(row, Column::Category)?, price_minor: price.map(|price| price.minor), rank })
    }
}

#[derive(Default)]
struct Stretches {
    all: Vec<Stretch>,
    /// The stretch that the next single seat of a row joins, by normalised section and row.
    open: HashMap<(String, String), usize>,
}

impl Stretches {
    fn add(&mut self, number: u64, line: Line, builder: &mut Builder) -> Result<(), ParseError> {
        let Line { section, rows, blocks, offer, has_aisle_after } = line;
        let labels = || blocks.iter().flat_map(|block| &block.labels);
        let longest = |names: &mut dyn Iterator<Item = &String>| names.map(String::len).max().unwrap_or_default();
        let names = section.len() + offer.category.as_ref().map_or(0, String::len);
        builder.charge(
            number,
            rows.len() * labels().count(),
            names + longest(&mut rows.iter()) + longest(&mut labels()),
        )?;
        let (is_single, offer) = (labels().count() == 1, Rc::new(offer));
        for row in rows {
            let key = (normalised(&section), normalised(&row));
            let mut joined = self.open.remove(&key).filter(|_| is_single);
            for block in &blocks {
                let at = joined.unwrap_or_else(|| {
                    self.all.push(Stretch {
                        section: section.clone(),
                        row: row.clone(),
                        style: None,
                        seats: Vec::new(),
                    });
                    self.all.len() - 1
                });
                let stretch = &mut self.all[at];
                stretch.style = stretch.style.or(block.style);
                stretch.seats.extend(block.labels.iter().map(|label| Seat {
                    line: number,
                    label: label.clone(),
                    offer: offer.clone(),
                }));
                joined = is_single.then_some(at);
            }
            self.open.extend(joined.filter(|_| !has_aisle_after).map(|at| (key, at)));
        }
        Ok(())
    }
}

impl Stretch {
    /// Adds the segments of this stretch. `chosen` is the user's numbering for rows that name none.
    fn arrange(&self, chosen: Option<Numbering>, builder: &mut Builder) {
        let Stretch { section, row, style, seats } = self;
        if !builder.are_new(section, row, seats) {
            return;
        }
        let labels: Vec<&str> = seats.iter().map(|seat| seat.label.as_str()).collect();
        let (numbering, is_certain) = match (*style, chosen, seats::reading(&labels)) {
            (Some(Style::Numbered(numbering)), ..) | (None, Some(numbering), _) => (numbering, true),
            (Some(_), _, Reading::Certain(Numbering::Centre)) => (Numbering::Centre, true),
            (Some(_), ..) => (Numbering::OddEven, true),
            (None, None, Reading::Certain(numbering)) => (numbering, true),
            (None, None, Reading::Likely(numbering)) => (numbering, false),
        };
        let neighbours = seats::arrange(&labels, numbering);
        if !is_certain {
            let summary =
                |positions: &Vec<usize>| Segment::summary(&positions.iter().map(|at| labels[*at]).collect::<Vec<_>>());
            let more = (neighbours.len() > STRETCHES_SHOWN).then(|| "…".to_string());
            let read: Vec<String> = neighbours.iter().take(STRETCHES_SHOWN).map(summary).chain(more).collect();
            let (place, name, read) = (place(section, row), numbering.name(), read.join(" | "));
            let message =
                format!("The labels of {place} do not say which seats are side by side. Read as {name}: {read}");
            builder.plan.questions.push(Fault { column: None, code: "ambiguous", message }.on(seats[0].line));
        }
        for positions in neighbours {
            builder.add(section, row, &positions.into_iter().map(|at| &seats[at]).collect::<Vec<_>>());
        }
    }
}
