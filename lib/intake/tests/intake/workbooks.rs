//! Excel workbooks: numbers, dates, merged cells, and what people hide in them.

use holdfast_intake::file::{self, Limits, Listing};
use holdfast_ledger::money::Currency;

use crate::book::{BOOK, formatted, row, sheet, workbook};
use crate::outcome::options;

fn read(book: &str, sheets: [&str; 2]) -> Listing {
    let sheet = file::read(&workbook(book, sheets), None, Currency::USD, Limits::TICKET_UPLOAD).expect("a workbook");
    Listing::of(sheet, &options()).expect("tickets")
}

/// Reads a workbook whose second sheet has these rows, and the first none.
fn of_rows(before: &str, rows: &[String], after: &str) -> Listing {
    read(BOOK, [&sheet("", &[], ""), &sheet(before, rows, after)])
}

fn listing(rows: &[(u32, &[&str])], merged: &[&str]) -> Listing {
    let rows: Vec<String> = rows.iter().map(|(number, cells)| row(*number, "", cells)).collect();
    let merged: String = merged.iter().map(|area| format!(r#"<mergeCell ref="{area}"/>"#)).collect();
    let merged = if merged.is_empty() { merged } else { format!("<mergeCells>{merged}</mergeCells>") };
    of_rows("", &rows, &merged)
}

#[test]
fn a_workbook_keeps_numbers_dates_and_line_numbers() {
    let header: &[&str] = &["id", "Titel", "Preis", "Ort", "Datum", "Platz"];
    let rows: &[(u32, &[&str])] = &[
        (1, &["Unsere Karten"]),
        (4, header),
        // 46593.798611 days after 1900 is 25 July 2027, 19:10.
        (6, &["=1001", "Gala", "=1250", "Berlin", "@46593.7986111111", "=12"]),
        (7, &["=1002", "Gala", "=1.25", "Berlin", "@46593.7986111111"]),
        (8, &["=868533000000001234", "Gala", "=20", "Berlin"]),
        (9, &["=1003", "Gala", "@46593", "Berlin"]),
        (10, &["=1004", "Gala", "=19.999", "Berlin"]),
    ];
    let listing = listing(rows, &["A1:F2"]);
    assert_eq!(listing.header, 4);
    let good: Vec<_> =
        listing.lines.iter().filter_map(|line| Some((line.number, line.ticket.as_ref().ok()?.body()))).collect();
    assert_eq!(good.iter().map(|(line, _)| *line).collect::<Vec<_>>(), [6, 7]);
    let expected = serde_json::json!({
        "externalId": "1001", "title": "Gala", "price": "1250.00", "currency": "USD", "venue": "Berlin", "seat": "12",
        "startsAt": "2027-07-25T17:10:00Z", "timeZone": "Europe/Berlin",
    });
    assert_eq!(good[0].1, expected);
    assert_eq!(good[1].1["price"], "1.25");
}

#[test]
fn an_amount_keeps_the_currency_that_excel_shows() {
    let read = listing(&[(1, &["Titel", "Preis"]), (2, &["Gala", "#45.5"]), (3, &["Gala", "=45.5"])], &[]);
    let prices = read.tickets().map(|(_, ticket)| format!("{} {}", ticket.price.plain(), ticket.price.currency));
    assert_eq!(prices.collect::<Vec<_>>(), ["45.50 EUR", "45.50 USD"]);
    let read = listing(&[(1, &["Titel", "Preis in CHF"]), (2, &["Gala", "#45.5"])], &[]);
    assert!(read.wrong().next().is_some_and(|wrong| wrong.message.contains("EUR")), "two currencies");
}

#[test]
fn a_merged_cell_counts_for_each_of_its_rows() {
    let rows: &[(u32, &[&str])] = &[
        (1, &["Titel", "Lage", "", "Preis"]),
        (2, &["", "Reihe", "Platz"]),
        (3, &["Gala", "=4", "=7", "=20"]),
        (4, &["", "=4", "=8", "=20"]),
    ];
    let listing = listing(rows, &["A1:A2", "B1:C1", "D1:D2", "A3:A4"]);
    assert_eq!(listing.header, 2);
    let seats = listing.tickets().map(|(line, ticket)| (line, ticket.title.as_str(), ticket.seat.as_deref()));
    assert_eq!(seats.collect::<Vec<_>>(), [(3, "Gala", Some("7")), (4, "Gala", Some("8"))]);
}

#[test]
fn hidden_rows_are_not_for_sale() {
    let line = |number: u32, attributes: &str| row(number, attributes, &["Gala", "=20"]);
    let header = row(1, "", &["Titel", "Preis"]);
    let hidden = r#"hidden="1""#;
    let read = of_rows("", &[header.clone(), line(2, ""), line(3, hidden), line(4, hidden), line(6, "")], "");
    assert_eq!(read.tickets().map(|(line, _)| line).collect::<Vec<_>>(), [2, 6]);
    assert!(read.notes.iter().any(|note| note.contains("2 hidden rows (lines 3 to 4)")), "{:?}", read.notes);
    // A merged cell that begins in a hidden row counts for the visible ones.
    let merged = r#"<mergeCells><mergeCell ref="A2:A3"/></mergeCells>"#;
    let read = of_rows("", &[header, line(2, hidden), row(3, "", &["", "=25"])], merged);
    assert_eq!(read.tickets().map(|(line, ticket)| (line, ticket.title.as_str())).collect::<Vec<_>>(), [(3, "Gala")]);
    let all = sheet("", &[row(1, hidden, &["Titel", "Preis"]), line(2, hidden)], "");
    let unread = file::read(&workbook(BOOK, [&sheet("", &[], ""), &all]), None, Currency::USD, Limits::TICKET_UPLOAD)
        .unwrap_err();
    assert!(unread.message.contains("hides"), "{unread}");
}

#[test]
fn a_hidden_column_counts_where_no_visible_one_does() {
    let columns = r#"<cols><col min="2" max="2" hidden="1"/><col min="4" max="4" hidden="1"/></cols>"#;
    let rows =
        [row(1, "", &["Titel", "Price", "Ticket price", "Currency"]), row(2, "", &["Gala", "=12", "=20", "EUR"])];
    let read = of_rows(columns, &rows, "");
    let prices = read.tickets().map(|(_, ticket)| format!("{} {}", ticket.price.plain(), ticket.price.currency));
    assert_eq!(prices.collect::<Vec<_>>(), ["20.00 EUR"]);
    assert_eq!(read.unread_columns(), ["Price"]);
    assert!(read.notes.iter().any(|note| note.ends_with("and read: “Currency”")), "{:?}", read.notes);
}

#[test]
fn the_first_visible_sheet_is_read_and_the_others_are_named() {
    let of = |title: &str| sheet("", &[row(1, "", &["Titel", "Preis"]), row(2, "", &[title, "=20"])], "");
    let read = read(BOOK, [&of("Hidden"), &of("Seen")]);
    assert_eq!(read.tickets().map(|(_, ticket)| ticket.title.as_str()).collect::<Vec<_>>(), ["Seen"]);
    assert_eq!(read.notes, ["The sheet “Tickets” was read. Not read: “Old”"]);
    let notes = sheet("", &[row(1, "", &["Read me", "first"]), row(2, "", &["Doors", "18:00"])], "");
    let book = BOOK.replace(r#" state="hidden""#, "");
    let after = self::read(&book, [&notes, &of("Seen")]);
    assert_eq!((after.lines.len(), after.missing.len()), (1, 0), "notes can stand on a sheet before the list");
    assert!(after.notes[0].starts_with("The sheet “Tickets” was read. Not read: “Notes”"), "{:?}", after.notes);
}

#[test]
fn dates_are_those_that_excel_shows() {
    let starts = |book: &str, cells: &[&str]| {
        let rows = [row(1, "", &["Titel", "Preis", "Ort", "Datum", "Uhrzeit"]), row(2, "", cells)];
        let listing = read(book, [&sheet("", &[], ""), &sheet("", &rows, "")]);
        let line = &listing.lines[0];
        line.ticket.as_ref().map(|ticket| ticket.body()["startsAt"].clone()).map_err(|faults| faults[0].message.clone())
    };
    let game = Ok(serde_json::json!("2027-07-25T17:10:00Z"));
    assert_eq!(starts(BOOK, &["Gala", "=20", "Berlin", "@46593.7986111111"]), game);
    assert_eq!(starts(BOOK, &["Gala", "=20", "Berlin", "@46593", ":0.7986111111"]), game);
    assert_eq!(starts(BOOK, &["Gala", "=20", "Berlin", "25.07.2027", "19:10"]), game);
    // Workbooks of older Macs count days from 1904.
    let mac = BOOK.replace("<workbookPr/>", r#"<workbookPr date1904="1"/>"#);
    assert_eq!(starts(&mac, &["Gala", "=20", "Berlin", "@45131.7986111111"]), game);
    let number = starts(BOOK, &["Gala", "=20", "Berlin", "=46593.7986111111"]).unwrap_err();
    assert!(number.contains("Format the column as a date"), "{number}");
}

#[test]
fn a_cell_is_its_value_or_rejected_with_its_cause() {
    let price = |cell: &str| {
        let read = listing(&[(1, &["Titel", "Preis"]), (2, &["Gala", cell])], &[]);
        let ticket = read.lines[0].ticket.as_ref();
        ticket.map(|ticket| ticket.price.plain()).map_err(|faults| faults[0].message.clone())
    };
    for (cell, plain) in [
        ("=20", "20.00"),
        ("45,50", "45.50"),
        ("'45.50", "45.50"),
        ("#45.5", "45.50"),
        ("<><f>10*2</f><v>20</v>", "20.00"),
        (r#"<t="str"><f>TEXT(20;"0,00")</f><v>20,00</v>"#, "20.00"),
    ] {
        assert_eq!(price(cell).as_deref(), Ok(plain), "{cell}");
    }
    for (cell, cause) in [
        (r#"<t="e"><f>NA()</f><v>#N/A</v>"#, "#N/A"),
        ("%0.5", "%"),
        ("@46593", "Format the column as text"),
        ("<><f>10*2</f>", "required"),
    ] {
        let message = price(cell).unwrap_err();
        assert!(message.contains(cause), "{cell}: {message}");
    }
    let title = listing(&[(1, &["Titel", "Preis"]), (2, &[r##"<t="e"><v>#SPILL!</v>"##, "=20"])], &[]);
    assert!(title.lines[0].ticket.is_err(), "an error is no title");
}

/// Reads one ticket whose cell in `column` has a number format. Returns its price and seat, or its fault.
fn with_format(column: &str, format: &str, number: &str) -> Result<String, String> {
    let cell = format!("#{number}");
    let cells = if column == "price" { ["Final", &cell, ""] } else { ["Final", "=20", &cell] };
    let rows = [row(1, "", &["title", "price", "seat"]), row(2, "", &cells)];
    let sheet = file::read(&formatted(format, &sheet("", &rows, "")), None, Currency::USD, Limits::TICKET_UPLOAD)
        .expect("a workbook");
    let ticket = Listing::of(sheet, &options()).expect("tickets").lines.remove(0).ticket;
    let ticket = ticket.map_err(|faults| faults[0].message.clone())?;
    Ok(ticket.seat.unwrap_or_else(|| format!("{} {}", ticket.price.plain(), ticket.price.currency)))
}

#[test]
fn a_price_has_the_currency_of_its_number_format_or_is_rejected() {
    for (format, price) in [
        ("[$$-80A]#,##0.00", "1500.00 MXN"),
        ("[$¥-411]#,##0", "1500 JPY"),
        (r"\C\H\F\ #,##0.00", "1500.00 CHF"),
        (r##""Fr. "#,##0".-""##, "1500.00 CHF"),
        (r#"#,##0",- €""#, "1500.00 EUR"),
        (r##""$"#,##0.00"##, "1500.00 USD"),
        (r#"0.00 "each""#, "1500.00 USD"),
        ("#,##0", "1500.00 USD"),
    ] {
        assert_eq!(with_format("price", format, "1500").as_deref(), Ok(price), "{format}");
    }
    for (format, number, cause) in [
        ("¥#,##0", "1500", "JPY or CNY"),
        ("[$$-2009]0.00", "1500", "currency of “$1500.00” is not clear"),
        (r#""Ksh"0"#, "1500", "currency of “Ksh1500” is not clear"),
        ("[$₦-46A]0", "1500", "is not clear"),
        ("0", "45.5", "shows “46” and holds 45.5"),
        ("0,", "1500", "number format"),
        ("0.00", "1e22", "Price is too large"),
    ] {
        let message = with_format("price", format, number).unwrap_err();
        assert!(message.contains(cause), "{format}: {message}");
    }
}

#[test]
fn a_seat_is_what_its_number_format_displays_or_is_rejected() {
    for (format, seat) in [(r#""A-"0"#, "A-12"), ("000", "012"), ("0.00", "12"), (r"0\L", "12L")] {
        assert_eq!(with_format("seat", format, "12").as_deref(), Ok(seat), "{format}");
    }
    assert!(with_format("seat", r"0\-0", "12").unwrap_err().contains("number format"));
}
