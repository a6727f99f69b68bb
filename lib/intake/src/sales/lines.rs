//! The lines of a list of sales as tickets, or as their faults.

use std::collections::{BTreeMap, HashMap};

use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::{BUYER_NAME_CHARS_MAX, EXTERNAL_ID_CHARS_MAX};

use super::dates::{self, Found, Written};
use super::fields::Field;
use super::header::{BARCODE_CHARS, Header};
use super::sale::{Options, Run, Sale, SalesList};
use super::selection::{self, Line, Words};
use super::status::Status;
use super::{barcodes, doubts, notes, proposals};
use crate::file::columns::Column;
use crate::file::header::Named;
use crate::file::quantity::SeatCells;
use crate::file::tickets::Fault;
use crate::file::{Cell, Row, Sheet, cells, swapped, total};
use crate::price::Expected;
use crate::text::{clipped, printable, tidy};
use crate::{ParseError, email, yes_no};

/// The memory of a ticket besides the texts of its line, in bytes.
const SALE_BYTES: usize = 256;
const STARTS_AT: Field = Field::Shared(Column::StartsAt);
const QUANTITY: Field = Field::Shared(Column::Quantity);

/// Reads the rows of a sheet below its header.
pub(super) fn read(
    sheet: &Sheet,
    (header, below): &(Header, &[Row]),
    run: &Run,
    options: &Options,
) -> Result<SalesList, ParseError> {
    let mut budget = sheet.budget.clone();
    budget.check_lines(below.len())?;
    let mut list = SalesList { notes: sheet.notes.clone(), unread: notes::unread(header), ..SalesList::default() };
    let title =
        |field, name: &str| header.at(field).filter(|_| name.is_empty()).map_or(name.into(), |at| header.reference(at));
    list.columns = header.fields().map(|(field, name)| (field, title(field, name))).collect();
    let mut reader = Reader::new(header, below, run, options)?;
    let is_line = |(at, row): &(usize, &Row)| {
        !options.left_out_lines.contains(&row.line)
            && !reader.is_heading(row, &below[at + 1..])
            && !reader.is_decoration(row, &mut list.notes)
    };
    let rows: Vec<&Row> = below.iter().enumerate().filter(is_line).map(|(_, row)| row).collect();
    if rows.is_empty() {
        return Err(ParseError {
            code: "empty",
            message: "The file has no lines below the names of its columns".into(),
        });
    }
    let mut repeats_quantity = reader.repeats_quantity(&rows);
    if repeats_quantity && rows.iter().all(|row| reader.cell(row, Field::Barcode).is_some()) {
        reader.columns.iter_mut().for_each(|(_, column)| *column = column.filter(|it| *it != Column::Quantity));
        list.notes.push(format!("“{}” counts the whole order, so each line is one ticket", header.name(QUANTITY)));
        repeats_quantity = false;
    }
    let mut lines = selection::select(header, &rows, options)?;
    // Tickets without a barcode are numbered, and what is left out must not take the number of a cancelled one.
    lines.sort_by_key(|line| line.is_left_out);
    let written = lines.iter().filter(|line| line.may_count()).filter_map(|line| reader.written(line.row));
    let (mut found, order) = dates::find(written, &run.dates, options.order)?;
    // A cancelled line may be for a date that no longer exists, which says nothing about the others.
    let others = rows.iter().filter_map(|row| reader.written(row)).filter(|text| !found.contains_key(text));
    let (others, _) = dates::find(others, &run.dates, order)?;
    found.extend(others);
    let (mut valid, mut counted) = (Vec::new(), Vec::new());
    for line in &lines {
        let (row, sales) = (line.row, reader.sales(line, &found));
        if line.may_count() && !reader.is_add_on(row) {
            counted.push((line, sales.as_ref().map_or_else(|_| reader.quantity(row).unwrap_or(1), Vec::len)));
        }
        match sales {
            Ok(sales) => {
                let bytes: usize = row.cells.iter().map(|cell| cell.text().len().min(SALE_BYTES)).sum();
                budget.charge_seats(row.line, sales.len(), SALE_BYTES + bytes)?;
                valid.extend(sales.first().is_some_and(Sale::is_valid).then_some((row, sales.len())));
                list.sales.extend(sales);
            }
            Err(_) if line.is_left_out => {}
            Err(fault) => list.faults.push(fault.on(row.line)),
        }
    }
    if reader.priced_by == Some(Field::OrderTotal) {
        share_order_totals(&mut list.sales);
    }
    reader.check_event(&lines, &mut list);
    if options.is_only_for_keys {
        return Ok(list);
    }
    let is_proven = options.expected_tickets == Some(counted.iter().map(|(_, tickets)| tickets).sum());
    if let Some(expected) = options.expected_tickets.filter(|_| !is_proven || lines.iter().any(|it| it.status.is_err()))
    {
        list.explanations = proposals::explain(header, &counted, options, expected);
    }
    list.sample = options.sample_barcode.as_ref().map(|sample| barcodes::check(header, below, &list.sales, sample));
    let missed = options.sample_barcode.as_ref().filter(|_| matches!(list.sample, Some(Err(_))));
    let has_inner_barcodes = missed.is_some_and(|sample| barcodes::inside(header, below, sample).is_some());
    list.warnings = doubts::warnings(header, &valid, run, is_proven, has_inner_barcodes);
    list.warnings.extend(notes::prices_like_totals(header, &list.sales));
    list.warnings.extend(repeats_quantity.then(|| format!("Each line of an order has the order’s number of lines in “{}”. If each line is one ticket, leave that column out", header.name(QUANTITY))));
    list.warnings.extend(lines.iter().find(|line| line.is_of_cancelled_order).map(|line| {
        format!(
            "Line {} has no status and counts as valid, although its order is cancelled on another line",
            line.row.line
        )
    }));
    list.notes.extend(reader.notes(&lines, &list.sales));
    list.notes.extend(list.unread.clone());
    Ok(list)
}

/// Returns the part of a total that the ticket at `at` of `count` has. The parts add up to the total.
fn share(total_minor: u64, count: usize, at: usize) -> u64 {
    total_minor / count as u64 + u64::from((at as u64) < total_minor % count as u64)
}

/// Shares the total of each order, which its tickets have as their price so far, among them.
fn share_order_totals(sales: &mut [Sale]) {
    let mut orders: BTreeMap<(Option<String>, u64), Vec<&mut Sale>> = BTreeMap::new();
    for sale in sales.iter_mut().filter(|sale| sale.is_valid()) {
        let line = if sale.order.is_some() { 0 } else { sale.line };
        orders.entry((sale.order.clone(), line)).or_default().push(sale);
    }
    for tickets in orders.into_values() {
        let (total_minor, count) = (tickets.iter().map(|it| it.price_minor).max().unwrap_or(0), tickets.len());
        tickets.into_iter().enumerate().for_each(|(at, sale)| sale.price_minor = share(total_minor, count, at));
    }
}

/// Returns the fault of a field. `kind` tells it from the field's others, because a report lists each kind once.
fn fault(field: Field, kind: &'static str, message: impl std::fmt::Display) -> Fault {
    Fault { column: None, code: kind, message: format!("{}: {message}", field.name()) }
}

/// Reads lines with the values that the whole file has determined.
struct Reader<'a> {
    header: &'a Header,
    columns: Vec<Named>,
    /// The column that has the prices.
    priced_by: Option<Field>,
    prices: Expected,
    /// Text in the column of dates that shows that a spreadsheet has swapped day and month in others.
    kept_date: Option<String>,
    categories: Words<String>,
    run: &'a Run,
}

impl<'a> Reader<'a> {
    fn new(header: &'a Header, rows: &[Row], run: &'a Run, options: &Options) -> Result<Reader<'a>, ParseError> {
        let priced = [Field::Shared(Column::Price), Field::Total, Field::OrderTotal];
        let priced_by = priced.into_iter().find(|field| header.at(*field).is_some());
        let columns = header.named(priced_by);
        let prices = cells::expected_prices(&columns, rows, run.currency, options.mark)?;
        let kept_date = header.at(STARTS_AT).and_then(|at| swapped::kept_text(rows, at));
        let categories = Words::new(options.categories.iter().map(|(word, name)| (word, name.clone())));
        Ok(Reader { header, columns, priced_by, prices, kept_date, categories, run })
    }

    fn cell<'r>(&self, row: &'r Row, field: Field) -> Option<&'r Cell> {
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
    fn is_decoration(&self, row: &Row, notes: &mut Vec<String>) -> bool {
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

    fn is_header(&self, row: &Row) -> bool {
        self.header.0.iter().enumerate().all(|(at, (name, _))| row.cell(at).text().trim() == name)
    }

    /// Returns whether a line is the heading of a further table with the same columns, or says that a table is empty.
    fn is_heading(&self, row: &Row, below: &[Row]) -> bool {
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

    fn date(&self, row: &Row, found: &Found) -> Result<usize, Fault> {
        if self.header.at(STARTS_AT).is_none() {
            return Ok(self.run.own);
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
            name if name.is_empty() => {
                self.name_in(row, [Field::BuyerFirstName, Field::BuyerName, Field::BuyerLastName])
            }
            name => Ok(name),
        }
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
    fn quantity(&self, row: &Row) -> Option<usize> {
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
        cells.tickets()
    }

    fn is_add_on(&self, row: &Row) -> bool {
        self.cell(row, Field::AddOn).is_some_and(|cell| yes_no::read(cell.text()) != Ok(false))
    }

    fn price_minor(&self, row: &Row) -> Result<u64, Fault> {
        match cells::price(row, &self.columns, self.prices).map_err(|error| Fault::of(Column::Price, error))? {
            Some(price) if price.currency != self.run.currency => {
                let message =
                    format!("The price is in {}, and the event sells in {}", price.currency, self.run.currency);
                Err(Fault { column: Some(Column::Price), code: "currency", message })
            }
            price => Ok(price.map_or(0, |price| price.minor)),
        }
    }

    /// Returns whether each line's quantity is the number of lines of its order, and some order has several.
    fn repeats_quantity(&self, lines: &[&Row]) -> bool {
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

    /// Returns the tickets of a line. A cancelled line that names no ticket of this production has none.
    fn sales(&self, line: &Line, found: &Found) -> Result<Vec<Sale>, Fault> {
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
            barcode: self.exact(row, Field::Barcode)?,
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
        let address = address.map(|address| email::read(&address)).transpose();
        if !status.has_ticket() {
            sale.email = address.unwrap_or_default();
        } else {
            sale.email = address.map_err(|error| fault(Field::Email, "email", error))?;
            sale.price_minor = self.price_minor(row)?;
        }
        let listed = self.cell(row, Field::Barcodes).map(|cell| barcodes::listed(barcodes::code(cell)));
        let listed: Vec<&str> = listed.into_iter().flatten().collect();
        let seats = self.seats(row, sale.row.is_some(), listed.len())?;
        check_numbers(&sale, &listed, seats.len())?;
        let (count, is_total) = (seats.len(), self.priced_by == Some(Field::Total));
        let price_minor = |at| if is_total { share(sale.price_minor, count, at) } else { sale.price_minor };
        let barcode = |at: usize| listed.get(at).map(|text| text.to_string()).or_else(|| sale.barcode.clone());
        let ticket = |(at, seat)| Sale { seat, price_minor: price_minor(at), barcode: barcode(at), ..sale.clone() };
        Ok(seats.into_iter().enumerate().map(ticket).collect())
    }

    /// Rejects the lines of other events. A list that only calls the event otherwise gets a note.
    fn check_event(&self, lines: &[Line], list: &mut SalesList) {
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

    fn notes(&self, lines: &[Line], sales: &[Sale]) -> Vec<String> {
        let mut notes = notes::missing(self.header, self.run.dates.len() > 1);
        let mut note = |words: &str, applies: &dyn Fn(&Line) -> bool| {
            notes.extend(lines.iter().find(|it| applies(it)).map(|it| format!("{words}, as on line {}", it.row.line)));
        };
        note("Tickets that are not paid yet are imported like the others", &|line| line.has(Status::Unpaid));
        note("People who wait or were only invited are left out", &|line| line.has(Status::Waiting));
        note("Lines with a quantity of 0 are left out", &|line| self.is_for_nobody(line.row));
        note("A missing price counts as 0", &|line| {
            self.priced_by.is_some_and(|field| field != Field::OrderTotal && self.cell(line.row, field).is_none())
                && (line.has(Status::Valid) || line.has(Status::Unpaid))
        });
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
