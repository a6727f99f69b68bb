//! The lines of a list of sales as tickets, or as their faults.

use std::collections::{BTreeMap, HashMap};

use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::{BUYER_NAME_CHARS_MAX, EXTERNAL_ID_CHARS_MAX};

use super::dates::{self, Found, Written};
use super::doubts;
use super::fields::Field;
use super::header::{BARCODE_CHARS, Header};
use super::sale::{Options, Run, Sale, SalesList};
use super::status::{self, Status};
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
    let mut list = SalesList { notes: sheet.notes.clone(), unread: unread_note(header), ..SalesList::default() };
    list.columns = header.fields().map(|(field, name)| (field, name.to_string())).collect();
    let mut reader = Reader::new(header, below, run, options)?;
    let is_line = |(at, row): &(usize, &Row)| {
        !reader.is_heading(row, &below[at + 1..]) && !reader.is_decoration(row, &mut list.notes)
    };
    let lines: Vec<&Row> = below.iter().enumerate().filter(is_line).map(|(_, row)| row).collect();
    if lines.is_empty() {
        return Err(ParseError {
            code: "empty",
            message: "The file has no lines below the names of its columns".into(),
        });
    }
    let mut repeats_quantity = reader.repeats_quantity(&lines);
    if repeats_quantity && lines.iter().all(|row| reader.cell(row, Field::Barcode).is_some()) {
        reader.columns.iter_mut().for_each(|(_, column)| *column = column.filter(|it| *it != Column::Quantity));
        list.notes.push(format!("“{}” counts the whole order, so each line is one ticket", header.name(QUANTITY)));
        repeats_quantity = false;
    }
    let written = lines.iter().filter(|row| reader.status(row).ok().is_none_or(Status::has_ticket));
    let (mut found, order) = dates::find(written.filter_map(|row| reader.written(row)), &run.dates, options.order)?;
    // A cancelled line may be for a date that no longer exists, which says nothing about the others.
    let others = lines.iter().filter_map(|row| reader.written(row)).filter(|text| !found.contains_key(text));
    let (others, _) = dates::find(others, &run.dates, order)?;
    found.extend(others);
    let mut valid = Vec::new();
    for row in &lines {
        match reader.sales(row, &found) {
            Ok(sales) => {
                let bytes: usize = row.cells.iter().map(|cell| cell.text().len().min(SALE_BYTES)).sum();
                budget.charge_seats(row.line, sales.len(), SALE_BYTES + bytes)?;
                valid.extend(sales.first().is_some_and(Sale::is_valid).then_some((*row, sales.len())));
                list.sales.extend(sales);
            }
            Err(fault) => list.faults.push(fault.on(row.line)),
        }
    }
    if reader.priced_by == Some(Field::OrderTotal) {
        share_order_totals(&mut list.sales);
    }
    reader.check_event(&lines, &mut list);
    list.warnings = doubts::warnings(header, &valid, run);
    list.warnings.extend(repeats_quantity.then(|| format!("Each line of an order has the order’s number of lines in “{}”. If each line is one ticket, leave that column out", header.name(QUANTITY))));
    list.notes.extend(reader.notes(&lines, &list.sales));
    list.notes.extend(list.unread.clone());
    Ok(list)
}

fn unread_note(header: &Header) -> Option<String> {
    let unread = header.0.iter().filter(|(name, field)| field.is_none() && !name.is_empty());
    let names: Vec<&str> = unread.map(|(name, _)| name.as_str()).collect();
    (!names.is_empty()).then(|| format!("Columns that are not read: “{}”", names.join("”, “")))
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
    run: &'a Run,
}

impl<'a> Reader<'a> {
    fn new(header: &'a Header, rows: &[Row], run: &'a Run, options: &Options) -> Result<Reader<'a>, ParseError> {
        let priced = [Field::Shared(Column::Price), Field::Total, Field::OrderTotal];
        let priced_by = priced.into_iter().find(|field| header.at(*field).is_some());
        let columns = header.named(priced_by);
        let prices = cells::expected_prices(&columns, rows, run.currency, options.mark)?;
        let kept_date = header.at(STARTS_AT).and_then(|at| swapped::kept_text(rows, at));
        Ok(Reader { header, columns, priced_by, prices, kept_date, run })
    }

    fn cell<'r>(&self, row: &'r Row, field: Field) -> Option<&'r Cell> {
        Some(row.cell(self.header.at(field)?)).filter(|cell| !cell.is_empty() && !cells::is_nothing(cell.text()))
    }

    /// Returns a cell as a person reads it.
    fn words(&self, row: &Row, field: Field) -> Result<Option<String>, Fault> {
        let read = self.cell(row, field).map_or(Ok(None), |cell| cells::text(cell, Column::Title));
        read.map_err(|error| fault(field, "unreadable", error))
    }

    /// Returns a number of an order or a barcode, with the leading zeros that a workbook displays.
    fn exact(&self, row: &Row, field: Field) -> Result<Option<String>, Fault> {
        let Some(cell) = self.cell(row, field) else { return Ok(None) };
        let checked = cells::text(cell, Column::ExternalId).map_err(|error| fault(field, "changed", error))?;
        let text = match cell {
            Cell::Formatted(it) if it.is_exact && it.unit.is_empty() => it.displayed.clone().or(checked),
            _ => checked,
        };
        let text = text.map(|text| cells::number(cells::unguarded(&text)).trim().to_string());
        let is_digits = |text: &&str| text.bytes().all(|byte| byte.is_ascii_digit());
        // Exporters write whole numbers so.
        let whole = |text: &String| text.strip_suffix(".0").filter(is_digits).unwrap_or(text).to_string();
        match text.as_ref().map(whole).filter(|text| !text.is_empty()) {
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

    fn status(&self, row: &Row) -> Result<Status, Fault> {
        let read = |field: Field, read: &dyn Fn(&str) -> Result<Status, ParseError>| {
            let Some(cell) = self.cell(row, field) else { return Ok(Status::Valid) };
            let text = tidy(&clipped(cells::unguarded(cell.text()), SALE_BYTES));
            read(&text).map_err(|error| fault(field, "status", error))
        };
        let status = read(Field::Status, &|text| status::read(text, self.header.name(Field::Status)))?;
        let cancelled = read(Field::Cancelled, &status::read_cancelled)?;
        Ok(if cancelled == Status::Cancelled { cancelled } else { status })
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

    /// Returns the seat of each ticket of a line. `GA` without a row names none.
    fn seats(&self, row: &Row, has_row: bool) -> Result<Vec<Option<String>>, Fault> {
        let mut cells = SeatCells::of(row, &self.columns)?;
        cells.seat = cells.seat.filter(|seat| has_row || seat.contains(char::is_numeric));
        cells.tickets()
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
        self.cell(row, QUANTITY).is_some_and(|cell| cells::place(cell.text()) == "0")
    }

    /// Returns the tickets of a line. A cancelled line that names no ticket of this production has none.
    fn sales(&self, row: &Row, found: &Found) -> Result<Vec<Sale>, Fault> {
        cells::check_fields(row, self.columns.len())?;
        let filled: Vec<_> = self.header.0.iter().enumerate().filter(|(at, _)| !row.cell(*at).is_empty()).collect();
        if self.header.fields().count() > 2 && matches!(filled[..], [(_, (_, field))] if *field != Some(Field::Name)) {
            let message = "The line has only one value. If it is a note or a heading, remove it".to_string();
            return Err(Fault { column: None, code: "note", message });
        }
        let status = self.status(row)?;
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
        let mut sale = Sale {
            line: row.line,
            date,
            order: self.exact(row, Field::Order)?.map(|order| tidy(&order)),
            barcode: self.exact(row, Field::Barcode)?,
            name: self.name(row)?,
            category: text(Column::Category)?,
            section,
            row: text(Column::Row)?,
            is_cancelled: status == Status::Cancelled,
            is_left_out: status == Status::Waiting,
            is_add_on: self.cell(row, Field::AddOn).is_some_and(|cell| yes_no::read(cell.text()) != Ok(false)),
            ..Sale::default()
        };
        let address = self.words(row, Field::Email)?.or(self.words(row, Field::BuyerEmail)?);
        let address = address.map(|address| email::read(&address)).transpose();
        if !status.has_ticket() {
            sale.email = address.unwrap_or_default();
        } else {
            sale.email = address.map_err(|error| fault(Field::Email, "email", error))?;
            sale.price_minor = self.price_minor(row)?;
        }
        let seats = self.seats(row, sale.row.is_some())?;
        check_numbers(&sale, seats.len())?;
        let (count, is_total) = (seats.len(), self.priced_by == Some(Field::Total));
        let price_minor = |at| if is_total { share(sale.price_minor, count, at) } else { sale.price_minor };
        let ticket = |(at, seat)| Sale { seat, price_minor: price_minor(at), ..sale.clone() };
        Ok(seats.into_iter().enumerate().map(ticket).collect())
    }

    /// Rejects the lines of other events. A list that only calls the event otherwise gets a note.
    fn check_event(&self, lines: &[&Row], list: &mut SalesList) {
        let field = Field::Shared(Column::EventName);
        let named = lines.iter().filter_map(|row| Some((row.line, self.words(row, field).ok()??)));
        let (named, own): (Vec<(u64, String)>, _) = (named.collect(), normalised(&self.run.name));
        let is_other = |name: &str| !normalised(name).contains(&own) && !own.contains(&normalised(name));
        let others: Vec<&(u64, String)> = named.iter().filter(|(_, name)| is_other(name)).collect();
        let Some((_, first)) = others.first() else { return };
        if named.iter().all(|(_, name)| name == first) {
            return list.notes.push(format!("The file is for “{first}”, and this event is “{}”", self.run.name));
        }
        let message = |name| format!("The line is for “{name}”. Import each event's lines as a separate file");
        list.faults.extend(others.iter().map(|(line, name)| fault(field, "other_event", message(name)).on(*line)));
    }

    fn notes(&self, lines: &[&Row], sales: &[Sale]) -> Vec<String> {
        let mut notes = Vec::new();
        if self.priced_by.is_none() {
            notes.push("The file has no prices, so a cancellation lists nothing to repay".to_string());
        }
        if self.header.at(STARTS_AT).is_none() && self.run.dates.len() > 1 {
            notes.push("The file has no dates, so all its tickets are for this one".to_string());
        }
        notes.extend(self.missing_note());
        let mut note = |words: &str, applies: &dyn Fn(&Row) -> bool| {
            notes.extend(lines.iter().find(|row| applies(row)).map(|row| format!("{words}, as on line {}", row.line)));
        };
        let has = |row: &Row, status| self.status(row) == Ok(status);
        note("Tickets that are not paid yet are imported like the others", &|row| has(row, Status::Unpaid));
        note("People who wait or were only invited are left out", &|row| has(row, Status::Waiting));
        note("Lines with a quantity of 0 are left out", &|row| self.is_for_nobody(row));
        note("A missing price counts as 0", &|row| {
            self.priced_by.is_some_and(|field| field != Field::OrderTotal && self.cell(row, field).is_none())
                && self.status(row).is_ok_and(Status::has_ticket)
        });
        notes.extend(lost_zeros_note(sales));
        notes
    }

    /// Returns a note about what is assumed for the columns that the file lacks.
    fn missing_note(&self) -> Option<String> {
        let lacks = |fields: &[Field]| fields.iter().all(|field| self.header.at(*field).is_none());
        let missing = [
            (lacks(&[QUANTITY, Field::Shared(Column::SeatThru)]), "no quantity, so each line or seat is one ticket"),
            (lacks(&[Field::Status, Field::Cancelled]), "no status, so every line counts as valid"),
            (lacks(&[Field::Barcode]), "no barcodes, so the door finds buyers by name"),
        ];
        let missing: Vec<&str> =
            missing.into_iter().filter_map(|(is_missing, words)| is_missing.then_some(words)).collect();
        (!missing.is_empty()).then(|| format!("The file has {}", missing.join("; ")))
    }
}

/// Checks the barcode and the order's number of a line with `count` tickets.
fn check_numbers(sale: &Sale, count: usize) -> Result<(), Fault> {
    if sale.order.as_ref().is_some_and(|order| order.chars().count() > EXTERNAL_ID_CHARS_MAX) {
        return Err(fault(Field::Order, "long_order", format!("It has more than {EXTERNAL_ID_CHARS_MAX} characters")));
    }
    let Some(barcode) = &sale.barcode else { return Ok(()) };
    let advice = "Or leave the column out, and the door finds buyers by name";
    if !BARCODE_CHARS.contains(&barcode.chars().count()) {
        let message = format!("“{}” does not have 4 to 200 characters. Correct it. {advice}", clipped(barcode, 20));
        return Err(fault(Field::Barcode, "barcode_length", message));
    }
    if count > 1 {
        let message = format!("One barcode admits one person, and the line has {count}. Give each a line. {advice}");
        return Err(fault(Field::Barcode, "shared_barcode", message));
    }
    Ok(())
}

/// Returns a note if some barcodes are shorter numbers than most, and none begins with 0.
fn lost_zeros_note(sales: &[Sale]) -> Option<String> {
    let barcodes = || sales.iter().filter_map(|sale| Some((sale.line, sale.barcode.as_deref()?)));
    if !barcodes().all(|(_, text)| text.bytes().all(|byte| byte.is_ascii_digit()) && !text.starts_with('0')) {
        return None;
    }
    let mut lengths: HashMap<usize, usize> = HashMap::new();
    barcodes().for_each(|(_, text)| *lengths.entry(text.len()).or_default() += 1);
    let (usual, _) = lengths.into_iter().max_by_key(|(length, count)| (*count, *length))?;
    let (line, short) = barcodes().find(|(_, text)| text.len() < usual)?;
    Some(format!(
        "The barcode “{short}” on line {line} is shorter than most. If a spreadsheet has removed its leading zeros, it \
         will not scan: import the original file"
    ))
}
