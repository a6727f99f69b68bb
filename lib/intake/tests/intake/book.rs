//! Excel workbooks, made here of the parts that Excel writes.

use std::io::{Cursor, Write};

use zip::write::{SimpleFileOptions, ZipWriter};

/// The part with the first visible sheet.
pub const SHEET: &str = "xl/worksheets/sheet2.xml";
const TYPES: &str = r#"<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">
<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>
<Override PartName="/xl/workbook.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/>
</Types>"#;
const ROOT: &str = r#"<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">
<Relationship Id="r1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument" Target="xl/workbook.xml"/>
</Relationships>"#;
/// Three sheets. The first is hidden, and the third has its rows.
pub const BOOK: &str = r#"<workbook xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"
 xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships"><workbookPr/>
<sheets><sheet name="Notes" sheetId="1" state="hidden" r:id="r1"/><sheet name="Tickets" sheetId="2" r:id="r2"/>
<sheet name="Old" sheetId="3" r:id="r1"/></sheets></workbook>"#;
const RELATIONS: &str = r#"<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">
<Relationship Id="r1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/worksheet" Target="worksheets/sheet1.xml"/>
<Relationship Id="r2" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/worksheet" Target="worksheets/sheet2.xml"/>
<Relationship Id="r3" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/styles" Target="styles.xml"/>
</Relationships>"#;
/// The formats of cells, by their place: none, a date with a time of day, an amount in euros, a percentage, a time of
/// day.
const STYLES: &str = r#"<styleSheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main">
<numFmts count="1"><numFmt numFmtId="164" formatCode="0.00\ [$€-407]"/></numFmts>
<cellXfs count="5"><xf numFmtId="0"/><xf numFmtId="22"/><xf numFmtId="164"/><xf numFmtId="9"/><xf numFmtId="20"/></cellXfs></styleSheet>"#;

/// Returns a row with further attributes. In its cells, `=` begins a number, `@` a date, `#` an amount in euros, `%` a
/// percentage, and `:` a time of day. `<` begins the whole content of a cell with its attributes. Anything else is a
/// text.
pub fn row(number: u32, attributes: &str, cells: &[&str]) -> String {
    let cell = |(at, value): (usize, &&str)| {
        let place = format!("{}{number}", char::from(b'A' + u8::try_from(at).expect("a few columns")));
        let styled = |style: u32, number: &str| format!(r#"<c r="{place}" s="{style}"><v>{number}</v></c>"#);
        match value.split_at_checked(1) {
            _ if value.is_empty() => String::new(),
            Some(("=", number)) => styled(0, number),
            Some(("@", date)) => styled(1, date),
            Some(("#", euros)) => styled(2, euros),
            Some(("%", part)) => styled(3, part),
            Some((":", time)) => styled(4, time),
            Some(("<", content)) => format!(r#"<c r="{place}" {content}</c>"#),
            _ => format!(r#"<c r="{place}" t="inlineStr"><is><t>{value}</t></is></c>"#),
        }
    };
    let cells: String = cells.iter().enumerate().map(cell).collect();
    format!(r#"<row r="{number}" {attributes}>{cells}</row>"#)
}

/// Returns a sheet of rows, with the XML before and after them.
pub fn sheet(before: &str, rows: &[String], after: &str) -> String {
    let rows = rows.concat();
    format!(
        r#"<worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main">{before}<sheetData>{rows}</sheetData>{after}</worksheet>"#
    )
}

/// Returns a workbook with this list of sheets, of which there are two.
pub fn workbook(book: &str, sheets: [&str; 2]) -> Vec<u8> {
    with_parts(&[("xl/workbook.xml", book), ("xl/worksheets/sheet1.xml", sheets[0]), (SHEET, sheets[1])])
}

/// Returns a workbook of one sheet, in which cells that begin with `#` have this number format.
pub fn formatted(format: &str, sheet: &str) -> Vec<u8> {
    let styles = STYLES.replace(r"0.00\ [$€-407]", &format.replace('"', "&quot;"));
    with_parts(&[("xl/styles.xml", &styles), (SHEET, sheet)])
}

/// Returns a workbook with these parts, and empty sheets and the usual parts otherwise.
pub fn with_parts(parts: &[(&str, &str)]) -> Vec<u8> {
    let empty = sheet("", &[], "");
    let usual = [
        ("[Content_Types].xml", TYPES),
        ("_rels/.rels", ROOT),
        ("xl/workbook.xml", BOOK),
        ("xl/_rels/workbook.xml.rels", RELATIONS),
        ("xl/styles.xml", STYLES),
        ("xl/worksheets/sheet1.xml", &empty),
        (SHEET, &empty),
    ];
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in usual.iter().filter(|(name, _)| parts.iter().all(|(given, _)| given != name)).chain(parts) {
        archive.start_file(*name, SimpleFileOptions::default()).expect("a part begins");
        archive.write_all(text.as_bytes()).expect("in memory");
    }
    archive.finish().expect("in memory").into_inner()
}
