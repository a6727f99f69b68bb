//! The lines of a list of sales as tickets, or as their faults.

use std::collections::{HashMap, HashSet};

use super::doubt::{Doubt, Topic};
use super::doubts::Listed;
use super::fields::Field;
use super::header::Header;
use super::reader::{QUANTITY, Reader, SALE_BYTES};
use super::sale::{Options, Run, SalesList};
use super::{amounts, barcodes, dates, doubts, notes, proposals, selection};
use crate::ParseError;
use crate::file::columns::Column;
use crate::file::{Row, Sheet};

/// Returns the lines of further tables, whose headers have some of the names of this one's columns, in other places.
fn other_tables(header: &Header, below: &[Row], is_header: impl Fn(&Row) -> bool) -> Vec<u64> {
    let names: HashSet<&str> = header.0.iter().map(|(name, _)| name.as_str()).filter(|name| !name.is_empty()).collect();
    let mut is_other = false;
    let others = below.iter().filter(|row| {
        if row.cells.iter().filter(|cell| names.contains(cell.text().trim())).count() > 1 {
            is_other = !is_header(row);
        }
        is_other
    });
    others.map(|row| row.line).collect()
}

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
    let others = other_tables(header, below, |row| reader.is_header(row));
    let is_own = |(_, row): &(usize, &Row)| others.binary_search(&row.line).is_err();
    let rows: Vec<&Row> = below.iter().enumerate().filter(is_own).filter(is_line).map(|(_, row)| row).collect();
    if rows.is_empty() {
        return Err(ParseError {
            code: "empty",
            message: "The file has no lines below the names of its columns".into(),
        });
    }
    list.doubts.extend(others.first().zip(others.last()).map(|(first, last)| {
        let text = format!(
            "Lines {first} to {last} have a table with other columns, which is not read. To import it too, send the file \
             again with {first} as the line that names the columns"
        );
        Doubt::new(Topic::Columns, text, Vec::new())
    }));
    let mut repeats_quantity = reader.repeats_quantity(&rows);
    if repeats_quantity && rows.iter().all(|row| reader.cell(row, Field::Barcode).is_some()) {
        reader.columns.iter_mut().for_each(|(_, column)| *column = column.filter(|it| *it != Column::Quantity));
        list.notes.push(format!("“{}” counts the whole order, so each line is one ticket", header.name(QUANTITY)));
        repeats_quantity = false;
    }
    let mut lines = selection::select(header, &rows, options)?;
    // Tickets without a barcode are numbered, and what is left out must not take the number of a cancelled one.
    lines.sort_by_key(|line| line.is_left_out);
    let written = lines.iter().filter(|line| line.may_count()).filter_map(|line| reader.unmapped(line.row));
    let (mut found, order) = dates::find(written, &run.dates, options.order)?;
    // A cancelled line may be for a date that no longer exists, which says nothing about the others.
    let others = rows.iter().filter_map(|row| reader.unmapped(row)).filter(|text| !found.contains_key(text));
    let (others, _) = dates::find(others, &run.dates, order)?;
    found.extend(others);
    let (mut valid, mut counted) = (Vec::new(), Vec::new());
    let (mut add_ons, mut firsts) = (0, HashMap::new());
    for line in &lines {
        let row = line.row;
        let first = reader.cell(row, Field::Order).map(|order| *firsts.entry(order.text()).or_insert(row));
        let sales = reader.sales(line, first, &found);
        let tickets = sales.as_ref().map_or_else(|_| reader.quantity(row).unwrap_or(1), Vec::len);
        valid.extend((line.may_count() && tickets > 0).then_some((row, tickets)));
        if line.may_count() && reader.has_add_on_category(row) {
            add_ons += tickets;
        } else if line.may_count() && !reader.is_add_on(row) {
            counted.push((line, tickets));
        }
        match sales {
            Ok(sales) => {
                let bytes: usize = row.cells.iter().map(|cell| cell.text().len().min(SALE_BYTES)).sum();
                budget.charge_seats(row.line, sales.len(), SALE_BYTES + bytes)?;
                list.sales.extend(sales);
            }
            Err(_) if line.is_left_out => {}
            Err(fault) => list.faults.push(fault.on(row.line)),
        }
    }
    if reader.priced_by == Some(Field::OrderTotal) {
        list.warnings.extend(amounts::share_order_totals(&mut list.sales));
    }
    reader.check_event(&lines, &mut list);
    if options.is_only_for_keys {
        return Ok(list);
    }
    let tickets: usize = counted.iter().map(|(_, tickets)| tickets).sum();
    let is_proven = options.expected_tickets.is_some_and(|expected| [tickets, tickets + add_ons].contains(&expected));
    if let Some(expected) = options.expected_tickets.filter(|_| !is_proven || lines.iter().any(|it| it.status.is_err()))
    {
        list.explanations = proposals::explain(header, &counted, options, expected);
    }
    list.sample = options.sample_barcode.as_ref().map(|sample| barcodes::check(header, below, &list.sales, sample));
    let missed = options.sample_barcode.as_ref().filter(|_| matches!(list.sample, Some(Err(_))));
    let has_inner_barcodes = missed.is_some_and(|sample| barcodes::inside(header, below, sample).is_some());
    list.doubts.extend(missed.and_then(|sample| barcodes::prefix_doubt(header, below, sample)));
    let orphan = lines.iter().find(|line| line.is_of_cancelled_order).map(|line| {
        format!(
            "Line {} has no status and counts as valid, although its order is cancelled on another line",
            line.row.line
        )
    });
    let repeated = repeats_quantity.then(|| {
        let name = header.name(QUANTITY);
        format!("Each line of an order has the order’s number of lines in “{name}”. If each line is one ticket, leave that column out")
    });
    list.doubts.extend(orphan.into_iter().chain(repeated).map(|text| Doubt::new(Topic::Count, text, Vec::new())));
    doubts::add(&Listed { header, lines: &valid, run, options }, &mut list, is_proven, has_inner_barcodes);
    list.notes.extend(reader.notes(&lines, &list.sales));
    list.notes.extend(list.unread.clone());
    Ok(list)
}
