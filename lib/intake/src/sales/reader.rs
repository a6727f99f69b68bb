//! Reads the cells of one line of a list of sales.

use std::collections::HashMap;

use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::{BUYER_NAME_CHARS_MAX, EXTERNAL_ID_CHARS_MAX};

use super::amounts::{self, Amounts, share};
use super::dates::{Calendar, Found, Written};
use super::fields::Field;
use super::header::{BARCODE_CHARS, Header};
use super::sale::{Options, Run, Sale, SalesList};
use super::selection::{Line, Words};
use super::status::Status;
use super::{barcodes, doubts, notes, place_cell};
use crate::file::columns::Column;
use crate::file::header::Named;
use crate::file::quantity::SeatCells;
use crate::file::tickets::Fault;
use crate::file::{Cell, Row, cells, swapped, total};
use crate::text::{clipped, printable, tidy};
use crate::{ParseError, email, yes_no};

/// The memory of a ticket besides the texts of its line, in bytes.
pub(super) const SALE_BYTES: usize = 256;
const STARTS_AT: Field = Field::Shared(Column::StartsAt);
pub(super) const QUANTITY: Field = Field::Shared(Column::Quantity);

/// Returns the fault of a field. `kind` tells it from the field's others, because a report lists each kind once.
fn fault(field: Field, kind: &'static str, message: impl std::fmt::Display) -> Fault {
    Fault { column: None, code: kind, message: format!("{}: {message}", field.name()) }
}

/// Reads lines with the values that the whole file has determined.
pub(super) struct Reader<'a> {
    header: &'a Header,
    pub columns: Vec<Named>,
    /// The column that has the prices.
    pub priced_by: Option<Field>,
    prices: Option<Amounts>,
    deductions: Option<Amounts>,
    /// Text in the column of dates that shows that a spreadsheet has swapped day and month in others.
    kept_date: Option<String>,
    categories: Words<String>,
    dates: Words<usize>,
    add_ons: Words<()>,
    barcode_prefix: String,
    run: &'a Run,
}

impl<'a> Reader<'a> {
    pub fn new(header: &'a Header, rows: &[Row], run: &'a Run, options: &Options) -> Result<Reader<'a>, ParseError> {
        let priced_by = amounts::priced_by(header, options);
        let amounts = |field: Option<Field>| {
            let at = field.and_then(|field| header.at(field));
            at.map(|at| Amounts::of(header, at, rows, run.currency, options)).transpose()
        };
        let (prices, deductions) = (amounts(priced_by)?, amounts(Some(Field::Deduction))?);
        if !options.dates.is_empty() && header.at(STARTS_AT).is_none() {
            return Err(ParseError::invalid("Dates have meanings, but no column is read as the date. Name it"));
        }
        let calendar = Calendar::of(&run.dates);
        let dates = options.dates.iter().map(|(word, date)| Ok((word, calendar.chosen(date)?)));
        let dates = Words::new(dates.collect::<Result<Vec<_>, ParseError>>()?.into_iter());
        let (columns, add_ons) = (header.named(), Words::new(run.add_ons.iter().map(|name| (name, ()))));
        let kept_date = header.at(STARTS_AT).and_then(|at| swapped::kept_text(rows, at));
        let categories = Words::new(options.categories.iter().map(|(word, name)| (word, name.clone())));
        Ok(Reader {
            header,
            columns,
            priced_by,
            prices,
            deductions,
            kept_date,
            categories,
            dates,
            add_ons,
            barcode_prefix: options.barcode_prefix.clone(),
            run,
        })
    }

    pub fn cell<'r>(&self, row: &'r Row, field: Field) -> Option<&'r Cell> {
        Some(row.cell(self.header.at(field)?)).filter(|cell| !cell.is_empty() && !cells::is_nothing(cell.text()))
    }

    /// Returns a cell as a person reads it.
    fn words(&self, row: &Row, field: Field) -> Result<Option<String>, Fault> {
        let read = self.cell(row, field).map_or(Ok(None), |cell| cells::text(cell, Column::Title));
        read.map_err(|error| fault(field, "unreadable", error))
    }

    /// Returns a number of an order or a barcode.
    fn exact(&self, row: &Row, field: Field) -> Result<Option<String>, Fault> {
        let Some(cell) = self.cell(row, field) else { return Ok(None) };
        cells::text(cell, Column::ExternalId).map_err(|error| fault(field, "changed", error))?;
        match Some(barcodes::code(cell).to_string()).filter(|text| !text.is_empty()) {
            Some(text) if printable(&text) != text || tidy(&text).is_empty() => {
                Err(fault(field, "hidden", format!("“{}” has hidden characters", clipped(&printable(&text), 40))))
            }
            text => Ok(text),
        }
    }

    /// Returns whether a line is a rule, a repeated header or a sum.
    pub fn is_decoration(&self, row: &Row, notes: &mut Vec<String>) -> bool {
        let mut texts = row.cells.iter().map(Cell::text).filter(|text| text.contains(char::is_alphanumeric));
        let Some(first) = texts.next() else { return row.broken.is_none() };
        let is_personal = [Field::Email, Field::Shared(Column::Seat)].iter().any(|it| self.cell(row, *it).is_some());
        if first.len() < SALE_BYTES && total::is_named(first) && !is_personal {
            let is_first = !notes.iter().any(|note| note.starts_with("Sums"));
            notes.extend(is_first.then(|| format!("Sums are left out, as on line {}", row.line)));
            return true;
        }
        self.is_header(row)
    }

    pub fn is_header(&self, row: &Row) -> bool {
        self.header.0.iter().enumerate().all(|(at, (name, _))| row.cell(at).text().trim() == name)
    }

    /// Returns whether a line is the heading of a further table with the same columns, or says that a table is empty.
    pub fn is_heading(&self, row: &Row, below: &[Row]) -> bool {
        let mut filled = row.cells.iter().filter(|cell| !cell.is_empty());
        let (Some(only), None) = (filled.next(), filled.next()) else { return false };
        let next = below.iter().find(|row| row.cells.iter().any(|cell| !cell.is_empty()));
        let says_none = only.text().trim().eq_ignore_ascii_case("none");
        self.header.0.len() > 1 && (says_none || next.is_some_and(|row| self.is_header(row)))
    }

    fn written<'r>(&self, row: &'r Row) -> Option<Written<'r>> {
        let text = |field| self.cell(row, field).map(|cell| cell.text().trim());
        Some((text(STARTS_AT)?, text(Field::Shared(Column::StartsTime)).unwrap_or_default()))
    }

    /// Returns the date that the user has chosen for a line's day and time of day, or for its day.
    fn mapped(&self, row: &Row) -> Option<usize> {
        let (day, time) = self.written(row).unwrap_or_default();
        self.dates.exact(format!("{day} {time}").trim()).or_else(|| self.dates.get(day)).copied()
    }

    pub fn unmapped<'r>(&self, row: &'r Row) -> Option<Written<'r>> {
        self.written(row).filter(|_| self.mapped(row).is_none())
    }

    fn date(&self, row: &Row, found: &Found) -> Result<usize, Fault> {
        if self.header.at(STARTS_AT).is_none() {
            return Ok(self.run.own);
        }
        if let Some(date) = self.mapped(row) {
            return Ok(date);
        }
        let cell = self.cell(row, STARTS_AT);
        if let Some(swapped) = cell.zip(self.kept_date.as_ref()).and_then(|(cell, kept)| swapped::refusal(cell, kept)) {
            return Err(Fault::of(Column::StartsAt, swapped));
        }
        let date = self.written(row).and_then(|written| found.get(&written).cloned());
        let date = date.ok_or_else(|| fault(STARTS_AT, "no_date", "The line has no date"))?;
        date.map_err(|error| Fault::of(Column::StartsAt, error))
    }

    /// Returns the name of the ticket's holder, or else that of its buyer.
    fn name(&self, row: &Row) -> Result<String, Fault> {
        match self.name_in(row, [Field::FirstName, Field::Name, Field::LastName])? {
            name if name.is_empty() => self.buyer(row),
            name => Ok(name),
        }
    }

    fn buyer(&self, row: &Row) -> Result<String, Fault> {
        self.name_in(row, [Field::BuyerFirstName, Field::BuyerName, Field::BuyerLastName])
    }

    fn name_in(&self, row: &Row, [first, whole, last]: [Field; 3]) -> Result<String, Fault> {
        let name = match (self.words(row, first)?, self.words(row, whole)?, self.words(row, last)?) {
            (Some(first), _, Some(last)) => format!("{first} {last}"),
            (Some(part), Some(name), None) | (None, Some(name), Some(part)) if name.contains(&part) => name,
            (first, name, last) => [first, name, last].into_iter().flatten().collect::<Vec<_>>().join(" "),
        };
        Ok(clipped(&name, BUYER_NAME_CHARS_MAX - 1))
    }

    /// Returns the line's number of tickets, if it has one that can be read.
    pub fn quantity(&self, row: &Row) -> Option<usize> {
        let count = |cell: &Cell| doubts::quantity(cells::place(cells::unguarded(cell.text())).trim_end_matches(",00"));
        let own = cells::of(row, &self.columns, Column::Quantity).map(count);
        if self.header.at(Field::MoreTickets).is_none() {
            return own?;
        }
        let own = own.unwrap_or(Some(usize::from(self.header.at(QUANTITY).is_none())));
        Some(own? + self.cell(row, Field::MoreTickets).map_or(Some(0), count)?)
    }

    /// Returns the seat of each ticket of a line, which lists this many barcodes. `GA` without a row names none.
    fn seats(&self, row: &Row, has_row: bool, barcodes: usize) -> Result<Vec<Option<String>>, Fault> {
        let mut cells = SeatCells::of(row, &self.columns)?;
        cells.seat = cells.seat.filter(|seat| has_row || seat.contains(char::is_numeric));
        match (self.quantity(row), self.cell(row, Field::MoreTickets)) {
            (Some(count), _) => cells.quantity = Some(count.to_string()),
            (None, Some(more)) if cells.quantity().is_ok() => {
                return Err(fault(Field::MoreTickets, "more", format!("“{}” is no number", clipped(more.text(), 20))));
            }
            (None, _) => cells.quantity = cells.quantity.or((barcodes > 0).then(|| barcodes.to_string())),
        }
        let Some(text) = cells.seat.as_ref().filter(|_| !has_row) else { return cells.tickets() };
        let seats = cells.tickets();
        let is_list = seats.as_ref().is_ok_and(|seats| seats.len() > 1) && !place_cell::names_parts(text);
        if let Some(places) = place_cell::several(text).filter(|_| !is_list) {
            return cells.check(places.len()).map(|()| places.into_iter().map(Some).collect());
        }
        // `3-12` is a row and a seat if the line is for one ticket.
        let is_single = cells.quantity()?.map_or(self.cell(row, Field::Barcode).is_some(), |count| count == 1);
        let is_one = seats.as_ref().is_ok_and(|seats| seats.len() == 1);
        if is_single && !is_one { Ok(vec![Some(text.clone())]) } else { seats }
    }

    pub fn has_add_on_category(&self, row: &Row) -> bool {
        let word = self.cell(row, Field::Shared(Column::Category)).map_or("", Cell::text);
        self.add_ons.exact(self.categories.get(word).map_or(word, String::as_str)).is_some()
    }

    pub fn is_add_on(&self, row: &Row) -> bool {
        self.cell(row, Field::AddOn).is_some_and(|cell| yes_no::read(cell.text()) != Ok(false))
    }

    /// Returns the price of each of a line's tickets. With a total of the order, each has that.
    fn prices_minor(&self, row: &Row, count: usize) -> Result<Vec<u64>, Fault> {
        let minor =
            self.prices.as_ref().map_or(Ok(0), |it| it.minor(row)).map_err(|error| Fault::of(Column::Price, error))?;
        let less = self.deductions.as_ref().map_or(Ok(0), |it| it.unsigned_minor(row));
        let less = less.map_err(|error| fault(Field::Deduction, "deduction", error))?;
        let is_each = self.priced_by == Some(Field::Shared(Column::Price));
        let total = if is_each { minor.saturating_mul(count as u64) } else { minor }.checked_sub(less);
        let total = total.ok_or_else(|| fault(Field::Deduction, "deduction", "It is more than the line’s price"))?;
        let is_of_order = self.priced_by == Some(Field::OrderTotal);
        Ok((0..count).map(|at| if is_of_order { total } else { share(total, count, at) }).collect())
    }

    /// Returns whether each line's quantity is the number of lines of its order, and some order has several.
    pub fn repeats_quantity(&self, lines: &[&Row]) -> bool {
        let order = |row: &Row| self.cell(row, Field::Order).map(|cell| cell.text().trim().to_string());
        let mut counts: HashMap<String, usize> = HashMap::new();
        lines.iter().filter_map(|row| order(row)).for_each(|order| *counts.entry(order).or_default() += 1);
        let repeats = |row: &&Row| {
            let quantity = self.cell(row, QUANTITY).and_then(|cell| cells::place(cell.text()).parse::<usize>().ok());
            quantity.is_some() && quantity == order(row).map(|order| counts[&order])
        };
        counts.len() < lines.len() && lines.iter().all(repeats)
    }

    /// Returns whether the quantity is 0, as for a donation.
    fn is_for_nobody(&self, row: &Row) -> bool {
        self.quantity(row) == Some(0)
    }

    /// Returns the tickets of a line. A cancelled line that names no ticket of this production has none. `first` is
    /// the first line of its order.
    pub fn sales(&self, line: &Line, first: Option<&Row>, found: &Found) -> Result<Vec<Sale>, Fault> {
        let row = line.row;
        cells::check_fields(row, self.columns.len())?;
        let filled: Vec<_> = self.header.0.iter().enumerate().filter(|(at, _)| !row.cell(*at).is_empty()).collect();
        if self.header.fields().count() > 2 && matches!(filled[..], [(_, (_, field))] if *field != Some(Field::Name)) {
            let message = "The line has only one value. If it is a note or a heading, leave it out".to_string();
            return Err(Fault { column: None, code: "note", message });
        }
        let status = line.status.clone().map_err(|(field, error)| fault(field, "status", error))?;
        if self.is_for_nobody(row) {
            return Ok(Vec::new());
        }
        let date = match self.date(row, found) {
            Err(fault) if !status.has_ticket() && fault.code != "ambiguous" => return Ok(Vec::new()),
            date => date?,
        };
        let text = |column| cells::text_of(row, &self.columns, column);
        let section = match (self.words(row, Field::Level)?, text(Column::Section)?) {
            (Some(level), Some(section)) => Some(crate::plan::section_in(&level, &section)),
            (level, section) => section.or(level),
        };
        let category = text(Column::Category)?;
        let mut sale = Sale {
            line: row.line,
            date,
            order: self.exact(row, Field::Order)?.map(|order| tidy(&order)),
            barcode: self
                .exact(row, Field::Barcode)?
                .map(|code| code.strip_prefix(&self.barcode_prefix).unwrap_or(&code).to_string()),
            name: self.name(row)?,
            category: self.categories.get(category.as_deref().unwrap_or_default()).cloned().or(category),
            section,
            row: text(Column::Row)?,
            is_cancelled: status == Status::Cancelled,
            is_left_out: status == Status::Waiting,
            is_add_on: self.is_add_on(row),
            ..Sale::default()
        };
        let address_in = |row| Ok::<_, Fault>(self.words(row, Field::Email)?.or(self.words(row, Field::BuyerEmail)?));
        let mut address = address_in(row)?;
        if let Some(first) = line.continues {
            address = address.or(address_in(first)?);
            sale.name = if sale.name.is_empty() { self.name(first)? } else { sale.name };
        }
        // Web shops name the buyer only once, and an add-on belongs to the first ticket of its order.
        if let Some(first) = first.filter(|_| sale.name.is_empty()) {
            let is_add_on = sale.is_add_on || self.has_add_on_category(row);
            sale.name = if is_add_on { self.name(first)? } else { self.buyer(first)? };
        }
        let address = address.map(|address| email::read(&address)).transpose();
        if !status.has_ticket() {
            sale.email = address.unwrap_or_default();
        } else {
            sale.email = address.map_err(|error| fault(Field::Email, "email", error))?;
        }
        let listed = self.cell(row, Field::Barcodes).map(|cell| barcodes::listed(barcodes::code(cell)));
        let listed: Vec<&str> = listed.into_iter().flatten().collect();
        let seats = self.seats(row, sale.row.is_some(), listed.len())?;
        check_numbers(&sale, &listed, seats.len())?;
        let prices = if status.has_ticket() { self.prices_minor(row, seats.len())? } else { vec![0; seats.len()] };
        let barcode = |at: usize| listed.get(at).map(|text| text.to_string()).or_else(|| sale.barcode.clone());
        let ticket = |(at, seat)| Sale { seat, price_minor: prices[at], barcode: barcode(at), ..sale.clone() };
        Ok(seats.into_iter().enumerate().map(ticket).collect())
    }

    /// Rejects the lines of other events. A list that only calls the event otherwise gets a note.
    pub fn check_event(&self, lines: &[Line], list: &mut SalesList) {
        let field = Field::Shared(Column::EventName);
        let rows = lines.iter().filter(|line| !line.is_left_out).map(|line| line.row);
        let named = rows.filter_map(|row| Some((row.line, self.words(row, field).ok()??)));
        let (named, own): (Vec<(u64, String)>, _) = (named.collect(), normalised(&self.run.name));
        let is_other = |name: &str| !normalised(name).contains(&own) && !own.contains(&normalised(name));
        let others: Vec<&(u64, String)> = named.iter().filter(|(_, name)| is_other(name)).collect();
        let Some((_, first)) = others.first() else { return };
        if named.iter().all(|(_, name)| name == first) {
            return list.notes.push(format!("The file is for “{first}”, and this event is “{}”", self.run.name));
        }
        let message = |name| format!("The line is for “{name}”. Leave out the lines of other events");
        list.faults.extend(others.iter().map(|(line, name)| fault(field, "other_event", message(name)).on(*line)));
    }

    pub fn notes(&self, lines: &[Line], sales: &[Sale]) -> Vec<String> {
        let mut notes = notes::missing(self.header, self.run.dates.len() > 1);
        let mut note = |words: &str, applies: &dyn Fn(&Line) -> bool| {
            notes.extend(lines.iter().find(|it| applies(it)).map(|it| format!("{words}, as on line {}", it.row.line)));
        };
        note("Tickets that are not paid yet are imported like the others", &|line| line.has(Status::Unpaid));
        note("People who wait or were only invited are left out", &|line| line.has(Status::Waiting));
        note("Lines with a quantity of 0 are left out", &|line| self.is_for_nobody(line.row));
        notes.extend(notes::lost_zeros(sales));
        notes.extend(notes::divided_orders(sales));
        notes
    }
}

/// Checks the order's number and the barcodes of a line with `count` tickets.
fn check_numbers(sale: &Sale, listed: &[&str], count: usize) -> Result<(), Fault> {
    if sale.order.as_ref().is_some_and(|order| order.chars().count() > EXTERNAL_ID_CHARS_MAX) {
        return Err(fault(Field::Order, "long_order", format!("It has more than {EXTERNAL_ID_CHARS_MAX} characters")));
    }
    let own = sale.barcode.as_deref();
    let barcodes = if listed.is_empty() { own.as_slice() } else { listed };
    let advice = "Or leave the column out, and the door finds buyers by name";
    if let Some(barcode) = barcodes.iter().find(|barcode| !BARCODE_CHARS.contains(&barcode.chars().count())) {
        let message = format!("“{}” does not have 4 to 200 characters. Correct it. {advice}", clipped(barcode, 20));
        return Err(fault(Field::Barcode, "barcode_length", message));
    }
    let message = match barcodes.len() {
        0 => return Ok(()),
        found if found == count => return Ok(()),
        1 => format!("One barcode admits one person, and the line has {count}. Give each a line. {advice}"),
        found => format!("The line has {found} barcodes, and its number of tickets is {count}"),
    };
    Err(fault(Field::Barcode, "shared_barcode", message))
}
