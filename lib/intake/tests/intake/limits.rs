//! Small files that would take much memory or time. Each is rejected while it is read, with the limit that it exceeds.

use holdfast_intake::file::{self, Limits, Listing};
use holdfast_ledger::money::Currency;

use crate::book::{BOOK, SHEET, row, sheet, with_parts};
use crate::outcome::options;

/// Small limits keep the files of these tests small.
const SMALL: Limits = Limits { file_bytes: 100_000, lines: 1_000, cells: 20_000, memory_bytes: 2 << 20 };

#[track_caller]
fn assert_rejected(bytes: &[u8], limit: &str) {
    let error =
        file::read(bytes, None, Currency::USD, SMALL).and_then(|sheet| Listing::of(sheet, &options())).unwrap_err();
    assert_eq!(error.code, "too_large", "{error}");
    assert!(error.message.contains(limit), "{error}");
}

/// Returns a sheet with a header, `count` copies of a row, and malformed XML, which a reader that stops never sees.
fn repeated(cells: &str, count: usize) -> String {
    sheet("", &[row(1, "", &["title", "price"]), format!("<row>{cells}</row>").repeat(count), "<row r='x'>".into()], "")
}

#[test]
fn a_shared_string_is_charged_for_every_cell() {
    let strings = format!("<sst><si><t>{}</t></si></sst>", "x".repeat(32_000));
    let sheet = repeated(r#"<c t="s"><v>0</v></c><c><v>5</v></c>"#, 900);
    assert_rejected(&with_parts(&[("xl/sharedStrings.xml", &strings), (SHEET, &sheet)]), "more than 2 MB");
}

#[test]
fn reading_stops_at_the_first_line_too_many() {
    assert_rejected(&with_parts(&[(SHEET, &repeated("<c><v>5</v></c>", 1_100))]), "more than 1000 lines");
    let lines = |count: usize| format!("title,price\n{}", "a,1\n".repeat(count));
    assert!(file::read(lines(1_100).as_bytes(), None, Currency::USD, SMALL).is_err());
    assert_rejected(lines(1_001).as_bytes(), "more than 1000 lines");
    let sheet = file::read(lines(1_000).as_bytes(), None, Currency::USD, SMALL).unwrap();
    assert_eq!(Listing::of(sheet, &options()).unwrap().tickets().count(), 1_000);
}

#[test]
fn a_note_in_a_far_column_is_charged_for_every_row() {
    let note = |place: &str| format!(r#"<row r="200"><c r="{place}200"><v>1</v></c></row>"#);
    let rows = |place: &str| sheet("", &["<row><c><v>5</v></c></row>".repeat(100), note(place)], "");
    assert_rejected(&with_parts(&[(SHEET, &rows("IV"))]), "more than 20000 cells");
    assert_rejected(&with_parts(&[(SHEET, &rows("IW"))]), "Line 200 has more than 256 columns");
}

#[test]
fn a_wide_text_file_is_rejected_at_its_first_line() {
    assert_rejected(
        format!("title,price{}\nSeat,5\n", ",c".repeat(40_000)).as_bytes(),
        "Line 1 has more than 256 columns",
    );
    // Spreadsheets write the separators of columns that are formatted and empty.
    let padded = format!("title,price{0}\nSeat,5{0}\n", ",".repeat(16_000));
    let sheet = file::read(padded.as_bytes(), None, Currency::USD, SMALL).unwrap();
    assert_eq!(Listing::of(sheet, &options()).unwrap().tickets().count(), 1);
}

#[test]
fn a_large_file_or_cell_is_rejected() {
    assert_rejected(&vec![b'a'; SMALL.file_bytes + 1], "MB are read");
    assert_rejected(
        format!("title,price\n{},5\n", "x".repeat(32_768)).as_bytes(),
        "Line 2 has a cell of more than 32767",
    );
}

#[test]
fn what_the_workbook_library_copies_is_charged_before_it_opens_the_file() {
    let font = format!(r#"<fonts><font><name val="{}"/></font></fonts>"#, "x".repeat(20_000));
    let styles = format!("<styleSheet>{font}<cellXfs>{}</cellXfs></styleSheet>", r#"<xf fontId="0"/>"#.repeat(200));
    assert_rejected(&with_parts(&[("xl/styles.xml", &styles)]), "more than 2 MB");

    let link = format!(
        r#"<Relationships><Relationship Id="r1" Type="worksheet" Target="{}"/></Relationships>"#,
        "x".repeat(20_000)
    );
    let book = format!("<workbook><sheets>{}</sheets></workbook>", r#"<sheet name="a" id="r1"/>"#.repeat(200));
    assert_rejected(
        &with_parts(&[("xl/_rels/workbook.xml.rels", &link), ("xl/workbook.xml", &book)]),
        "more than 2 MB",
    );

    let format = format!(
        r#"<styleSheet><numFmts><numFmt numFmtId="164" formatCode="{}"/></numFmts></styleSheet>"#,
        "[".repeat(256)
    );
    assert_rejected(&with_parts(&[("xl/styles.xml", &format)]), "more than 255 characters");
}

#[test]
fn one_part_is_not_unpacked_for_any_number_of_sheets() {
    let book = BOOK.replace("<sheets>", &format!("<sheets>{}", r#"<sheet name="a" r:id="r2"/>"#.repeat(16)));
    let blank = sheet(&" ".repeat(900_000), &[], "");
    assert_rejected(&with_parts(&[("xl/workbook.xml", &book), (SHEET, &blank)]), "Save the one sheet as CSV");
}

#[test]
fn a_merged_cell_is_charged_for_every_row() {
    let rows = [row(1, "", &[&"x".repeat(30_000)]), r#"<row><c/><c><v>5</v></c></row>"#.repeat(100)];
    let merged = sheet("", &rows, r#"<mergeCells><mergeCell ref="A1:A101"/></mergeCells>"#);
    assert_rejected(&with_parts(&[(SHEET, &merged)]), "more than 2 MB");
}

#[test]
fn ranges_count_as_their_tickets() {
    assert_rejected(
        b"title,price,row,seat\nGala,20,1,1-600\nGala,20,2,1-600\n",
        "With line 3 the file has more than 1000",
    );
}
