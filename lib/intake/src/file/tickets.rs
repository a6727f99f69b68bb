//! A sheet's rows as tickets, or as lists of their faults.

use std::collections::HashMap;

use holdfast_ledger::money::Currency;

use super::budget::Budget;
use super::cells;
use super::columns::Column;
pub use super::header::Columns;
pub use super::line::{Fault, Line, Ticket};
use super::quantity::{self, SeatCells};
use super::report::Wrong;
use super::sheet::{Cell, Row, Sheet};
use super::sold::SaleColumn;
use super::total::is_total;
use super::{cut, header, swapped};
use crate::moment::{self, DateOrder, Zone};
use crate::price::{self, DecimalMark, Price};
use crate::text::printable;
use crate::{ParseError, yes_no};

/// The user's choices for a file. Everything else is inferred from the file.
#[derive(Debug, Clone)]
pub struct Options {
    pub columns: Columns,
    /// Of prices that name none.
    pub currency: Currency,
    /// Of the venues, for times without a zone.
    pub zone: Option<Zone>,
    pub order: Option<DateOrder>,
    pub mark: Option<DecimalMark>,
}

/// The tickets of a file.
#[derive(Debug)]
pub struct Listing {
    /// The line of the header. 0: no line names the columns, and their names are their numbers.
    pub header: u64,
    /// The first line with several values, which can be the header or a ticket.
    pub first: u64,
    pub columns: Vec<Header>,
    /// Columns that every ticket needs and the file does not have. No line is read then.
    pub missing: Vec<Column>,
    pub lines: Vec<Line>,
    pub notes: Vec<String>,
}

/// A cell of the header.
#[derive(Debug)]
pub struct Header {
    pub name: String,
    /// Its meaning; `None` for a column that is not read.
    pub column: Option<Column>,
    /// Its first different values.
    pub values: Vec<String>,
}

impl Listing {
    /// Reads the rows below the header.
    pub fn of(sheet: Sheet, options: &Options) -> Result<Listing, ParseError> {
        let Sheet { rows, mut notes, hidden_columns, is_split_by_commas, mut budget, .. } = sheet;
        let empty = || ParseError { code: "empty", message: "The file has no lines".into() };
        let below = header::find(&rows, &options.columns, &hidden_columns).ok_or_else(empty)?;
        let first = &rows[header::first(&rows).ok_or_else(empty)?];
        let numbers = header::numbers(first);
        let (named, first) = (below.checked_sub(1).map_or(&numbers, |at| &rows[at]), first.line);
        let mut columns = header::named(named, &options.columns, &hidden_columns);
        header::keep_only(&mut columns, &Column::of_tickets().collect::<Vec<_>>());
        header::split_start(&mut columns, &rows[below..], &options.columns);
        header::leave_out_count(&mut columns, &rows[below..], &options.columns);
        let missing = header::missing(&columns);
        notes.extend(header::list_above(&rows[..below]));
        notes.extend(header::find_currency(&mut columns, &rows[below..], &options.columns));
        notes.extend(header::several_prices(&columns));
        notes.extend(header::read_though_hidden(&columns, &hidden_columns));
        let (header, rows) = (named.line, &rows[below..]);
        if rows.is_empty() {
            return Err(ParseError {
                code: "empty",
                message: "The file has no lines below the one that names the columns".into(),
            });
        }
        budget.check_lines(rows.len())?;
        let mut lines = Vec::new();
        if missing.is_empty() {
            let reader = Reader::new(&columns, rows, options)?;
            lines = reader.lines(rows, &mut notes);
            if is_split_by_commas {
                let has_points = options.mark == Some(DecimalMark::Point);
                let has_doubles = !quantity::repeated_seats(&lines).is_empty();
                let signs = cut::CutEvidence { has_header: header > 0, has_doubles, has_points };
                notes.extend(cut::check(&columns, rows, &mut lines, &signs));
            }
            lines = reader.expand(rows, lines, &mut budget)?;
        }
        notes.extend(several_in_a_line(&lines));
        notes.extend(quantity::reject_repeated_seats(&mut lines));
        let described = |(at, (name, column))| Header { name, column, values: header::first_values(rows, at) };
        let columns = columns.into_iter().enumerate().map(described);
        Ok(Listing { header, first, columns: columns.collect(), missing, lines, notes })
    }

    /// Returns the names of columns that are not read. One without a name counts if it has a value.
    pub fn unread_columns(&self) -> Vec<&str> {
        let unread = self.columns.iter().filter(|header| header.column.is_none());
        let named = unread.map(|header| match (header.name.as_str(), header.values.len()) {
            ("", 0) => None,
            ("", _) => Some("a column without a name"),
            (name, _) => Some(name),
        });
        named.flatten().collect()
    }

    /// Returns the good lines, each with its ticket.
    pub fn tickets(&self) -> impl Iterator<Item = (u64, &Ticket)> {
        self.lines.iter().filter_map(|line| Some((line.number, line.ticket.as_ref().ok()?)))
    }

    /// Returns the faults of the other lines.
    pub fn wrong(&self) -> impl Iterator<Item = Wrong> {
        self.lines.iter().flat_map(|line| {
            let faults = line.ticket.as_ref().err().into_iter().flatten();
            faults.map(|fault| fault.on(line.number))
        })
    }
}

/// Reads lines with the values that the whole file has determined.
struct Reader<'a> {
    columns: &'a [(String, Option<Column>)],
    price: price::Expected,
    order: Option<DateOrder>,
    zone: Option<&'a Zone>,
    /// Every start is a midnight, as exporters write a day without a time.
    has_days: bool,
    /// For a column whose dates may have day and month swapped, the text that shows it.
    kept_texts: Vec<(Column, String)>,
    sales: Vec<SaleColumn<'a>>,
}

impl<'a> Reader<'a> {
    fn new(
        columns: &'a [(String, Option<Column>)],
        rows: &[Row],
        options: &'a Options,
    ) -> Result<Reader<'a>, ParseError> {
        let at = |wanted: Column| columns.iter().position(|(_, column)| *column == Some(wanted));
        let texts = |column: Column| {
            let at = at(column);
            rows.iter()
                .filter_map(move |row| Some(row.cell(at?)))
                .filter(|cell| matches!(cell, Cell::Text(_)))
                .map(Cell::text)
        };
        let times = texts(Column::StartsAt).chain(texts(Column::SaleEndsAt));
        let order = options.order.or_else(|| cells::agreed(times.map(moment::order_of)));
        let price = cells::expected_prices(columns, rows, options.currency, options.mark)?;
        let has_days = texts(Column::StartsAt).all(|text| text.trim().is_empty() || cells::day(text) != text);
        let kept_text = |column: Column| Some((column, swapped::kept_text(rows, at(column)?)?));
        let kept_texts = [Column::StartsAt, Column::SaleEndsAt].into_iter().filter_map(kept_text).collect();
        let sales = SaleColumn::all(columns);
        Ok(Reader { columns, price, order, zone: options.zone.as_ref(), has_days, kept_texts, sales })
    }

    fn lines(&self, rows: &[Row], notes: &mut Vec<String>) -> Vec<Line> {
        const VENUES_NAMED: usize = 5;
        let mut seen: HashMap<String, (u64, Ticket)> = HashMap::new();
        let mut zones: Vec<(String, String)> = Vec::new();
        let mut lines: Vec<Line> = Vec::with_capacity(rows.len());
        let mut other_list = None;
        for (at, row) in rows.iter().enumerate() {
            let mut ticket = self.ticket(row);
            // The first line below the header can repeat it in another language.
            if at > 0 && ticket.is_err() && header::begins_other_list(row, self.columns) {
                other_list = Some(row.line);
            }
            if let Some(line) = other_list {
                let message = format!("Line {line} names other columns. Import the list below it as a separate file");
                ticket = Err(vec![Fault { column: None, code: "other_list", message }]);
            }
            if ticket.as_ref().is_ok_and(|read| is_total(read, &lines, at + 1 == rows.len())) {
                let message = "This line sums up others, and is no ticket".to_string();
                ticket = Err(vec![Fault { column: None, code: "total", message }]);
            }
            if let Ok(read) = &ticket
                && let Some(id) = &read.external_id
            {
                match seen.get(id) {
                    Some((line, first)) if first != read => ticket = Err(vec![Fault::twice(id, *line)]),
                    Some(_) => {}
                    None => drop(seen.insert(id.clone(), (row.line, read.clone()))),
                }
            }
            if let Ok(Ticket { venue: Some(venue), zone: Some(zone), .. }) = &ticket
                && zones.len() < VENUES_NAMED
                && zones.iter().all(|(known, _)| known != venue)
            {
                zones.push((venue.clone(), zone.words()));
            }
            lines.push(Line { number: row.line, ticket });
        }
        notes.extend(zones.iter().map(|(venue, words)| format!("Times at “{venue}” are read as {words}")));
        lines
    }

    fn ticket(&self, row: &Row) -> Result<Ticket, Vec<Fault>> {
        cells::check_fields(row, self.columns.len()).map_err(|fault| vec![fault])?;
        if let Some(sold) = self.sales.iter().find_map(|column| column.fault(row)) {
            return Err(vec![sold]);
        }
        let mut faults = Vec::new();
        let ticket = self.read(row, &mut faults);
        if faults.is_empty() { Ok(ticket.expect("nothing is missing without a fault")) } else { Err(faults) }
    }

    /// Returns the cell of a column, unless it is empty.
    fn cell<'r>(&self, row: &'r Row, wanted: Column) -> Option<&'r Cell> {
        cells::of(row, self.columns, wanted)
    }

    /// Replaces each good line by its tickets. There is one line for each row.
    fn expand(&self, rows: &[Row], lines: Vec<Line>, budget: &mut Budget) -> Result<Vec<Line>, ParseError> {
        let mut expanded = Vec::with_capacity(lines.len());
        for (row, Line { number, ticket }) in rows.iter().zip(lines) {
            let seats = || SeatCells::of(row, self.columns)?.tickets();
            match ticket.and_then(|ticket| Ok((ticket, seats().map_err(|fault| vec![fault])?))) {
                Ok((ticket, seats)) => {
                    let tickets = quantity::expand(number, &ticket, seats, budget)?;
                    expanded.extend(tickets.into_iter().map(|ticket| Line { number, ticket: Ok(ticket) }));
                }
                Err(faults) => expanded.push(Line { number, ticket: Err(faults) }),
            }
        }
        Ok(expanded)
    }

    fn read(&self, row: &Row, faults: &mut Vec<Fault>) -> Option<Ticket> {
        let mut keep = |column: Column, unread: ParseError| {
            faults.push(Fault::of(column, unread));
        };
        let mut text = |column: Column| {
            let text = cells::text(self.cell(row, column)?, column);
            text.unwrap_or_else(|unread| {
                keep(column, unread);
                None
            })
        };
        let (external_id, event_name, venue) = (text(Column::ExternalId), text(Column::EventName), text(Column::Venue));
        let (section, seat_row, seat) = (text(Column::Section), text(Column::Row), text(Column::Seat));
        let note = text(Column::Note);
        let title = text(Column::Title).or_else(|| event_name.clone());
        if title.is_none() {
            keep(Column::Title, ParseError { code: "required", message: "Title is required".into() });
        }
        let price = self.price(row).map_err(|unread| keep(Column::Price, unread)).ok();
        let sells = self.cell(row, Column::SellsAfterStart).map(|cell| yes_no::read(cell.text())).transpose();
        let sells_after_start = sells.map_err(|unread| keep(Column::SellsAfterStart, unread)).ok().flatten();
        let (starts_ms, sale_ends_ms, zone) = self.times(row, venue.as_deref(), &mut keep);
        let (title, price) = title.zip(price)?;
        let face_value = cells::face_value(row, self.columns, self.price, price.currency);
        let face_value = face_value.map_err(|unread| keep(Column::FaceValue, unread)).ok()?;
        Some(Ticket {
            external_id,
            title,
            price,
            event_name,
            venue,
            section,
            row: seat_row,
            seat,
            starts_ms,
            sale_ends_ms,
            zone,
            sells_after_start,
            face_value,
            note,
        })
    }

    /// Returns the start, the end of the sale, and the venue's time zone. The zone is that of the line, of the whole
    /// file, of the venue's city, or of a time's offset.
    fn times(
        &self,
        row: &Row,
        venue: Option<&str>,
        keep: &mut impl FnMut(Column, ParseError),
    ) -> (Option<u64>, Option<u64>, Option<Zone>) {
        let named = self.cell(row, Column::TimeZone).map(|cell| Zone::read(cell.text())).transpose();
        let named = named.map_err(|unread| keep(Column::TimeZone, unread)).ok().flatten();
        let zone = named.or_else(|| self.zone.cloned()).or_else(|| Zone::of_venue(venue?));
        let mut time = |column: Column| {
            let text = self.time_text(row, column)?;
            let read = match self.swapped(row, column) {
                Some(swapped) => Err(swapped),
                None => moment::read(&text, moment::Expected { zone: zone.as_ref(), order: self.order }),
            };
            read.map_err(|unread| keep(column, unread)).ok()
        };
        let (starts_ms, sale_ends_ms) = (time(Column::StartsAt), time(Column::SaleEndsAt));
        let written = |column| moment::zone_of(&self.time_text(row, column)?, self.order);
        let zone = zone.or_else(|| [Column::StartsAt, Column::SaleEndsAt].into_iter().find_map(written));
        (starts_ms, sale_ends_ms, zone.filter(|_| starts_ms.is_some() || sale_ends_ms.is_some()))
    }

    /// Returns the error for a date in which day and month may be swapped.
    fn swapped(&self, row: &Row, column: Column) -> Option<ParseError> {
        let (_, kept) = self.kept_texts.iter().find(|(of, _)| *of == column)?;
        swapped::refusal(self.cell(row, column)?, kept)
    }

    fn price(&self, row: &Row) -> Result<Price, ParseError> {
        let missing = || ParseError { code: "required", message: "Price is required".into() };
        cells::price(row, self.columns, self.price)?.ok_or_else(missing)
    }

    /// Returns a date with its time of day, which can be in a separate column. That column can also contain both.
    fn time_text(&self, row: &Row, column: Column) -> Option<String> {
        let is_day = self.has_days && column == Column::StartsAt;
        let date = self.cell(row, column).map(Cell::text).map(|text| if is_day { cells::day(text) } else { text });
        let time = self.cell(row, Column::StartsTime).filter(|_| column == Column::StartsAt).map(Cell::text);
        let texts: Vec<&str> = [date, time].into_iter().flatten().collect();
        (!texts.is_empty()).then(|| texts.join(" "))
    }
}

/// Returns a note on the first line for several tickets, whose price could also be meant for all of them.
fn several_in_a_line(lines: &[Line]) -> Option<String> {
    let tickets = lines.chunk_by(|left, right| left.number == right.number).find(|tickets| tickets.len() > 1)?;
    let (line, price) = (tickets[0].number, tickets[0].ticket.as_ref().ok()?.price);
    Some(format!("Line {line} is {} tickets, at {} {} each", tickets.len(), price.plain(), price.currency))
}

impl Fault {
    fn twice(id: &str, line: u64) -> Fault {
        let message = format!("“{}” is the id of another ticket, on line {line}", printable(id));
        Fault { column: Some(Column::ExternalId), code: "id_twice", message }
    }
}
