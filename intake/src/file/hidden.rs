//! Rows and columns that a workbook hides. The reader of its cells does not tell them, so they are found in the sheet's
//! XML.

use std::io::{Cursor, Read};

use zip::ZipArchive;

use super::report::Shared;
use super::sheet::{Row, Sheet};
use crate::ParseError;

/// Groups of neighbouring columns that are looked at.
const GROUPS_MAX: usize = 256;

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Hidden {
    /// Their lines, in ascending order.
    rows: Vec<u64>,
    /// The first and the last of neighbours, counted from 0.
    columns: Vec<(usize, usize)>,
}

impl Hidden {
    /// Finds them in the sheet at a place of the workbook's list. The size of the workbook must have been checked.
    pub fn of(workbook: &[u8], place: usize) -> Hidden {
        sheet_xml(workbook, place).map(|xml| Hidden::in_xml(&xml)).unwrap_or_default()
    }

    fn in_xml(xml: &str) -> Hidden {
        let is_hidden = |attributes: &&str| matches!(attribute(attributes, "hidden"), Some("1" | "true"));
        let mut rows = Vec::new();
        let mut line = 0_u64;
        for row in elements(xml, "row") {
            let named = attribute(row, "r").and_then(|line| line.parse().ok());
            line = named.unwrap_or(line.saturating_add(1));
            if is_hidden(&row) {
                rows.push(line);
            }
        }
        rows.sort_unstable();
        let number = |attributes: &str, name: &str| attribute(attributes, name)?.parse::<usize>().ok()?.checked_sub(1);
        let columns = elements(xml, "col").take(GROUPS_MAX).filter(is_hidden);
        let columns = columns.filter_map(|group| Some((number(group, "min")?, number(group, "max")?)));
        Hidden { columns: columns.collect(), rows }
    }

    /// Leaves hidden rows out, and notes it: people hide those that are not for sale. Hidden columns stay, and are
    /// marked. They often hold an id or a currency, without which the visible ones would be read wrongly.
    pub fn leave_out(&self, sheet: &mut Sheet) -> Result<(), ParseError> {
        let is_seen = |row: &Row| self.rows.binary_search(&row.line).is_err();
        let lines: Vec<u64> = sheet.rows.iter().filter(|row| !is_seen(row)).map(|row| row.line).collect();
        if lines.len() == sheet.rows.len() {
            let message = "The workbook hides all rows of its list. Show those that are for sale";
            return Err(ParseError { code: "empty", message: message.into() });
        }
        sheet.rows.retain(is_seen);
        let width = sheet.rows.iter().map(|row| row.cells.len()).max().unwrap_or_default();
        let is_hidden = |at: &usize| self.columns.iter().any(|(first, last)| (first..=last).contains(&at));
        sheet.hidden_columns = (0..width).filter(is_hidden).collect();
        let count = lines.len();
        if count > 0 {
            let place = Shared { lines, message: String::new() }.place();
            let rows = if count == 1 { "1 hidden row".to_string() } else { format!("{count} hidden rows") };
            sheet.notes.push(format!("Not read: {rows} ({place}). Show them in the workbook if they are for sale"));
        }
        Ok(())
    }
}

/// Returns the XML of a sheet. The package names the workbook's part, and that part the sheet's.
fn sheet_xml(workbook: &[u8], place: usize) -> Option<String> {
    let mut archive = ZipArchive::new(Cursor::new(workbook)).ok()?;
    let mut part = |name: &str| {
        let mut bytes = Vec::new();
        archive.by_name(name).ok()?.read_to_end(&mut bytes).ok()?;
        Some(String::from_utf8_lossy(&bytes).into_owned())
    };
    let package = part("_rels/.rels")?;
    let is_book = |relation: &&str| attribute(relation, "Type").is_some_and(|kind| kind.ends_with("/officeDocument"));
    let book = attribute(elements(&package, "Relationship").find(is_book)?, "Target")?.trim_start_matches('/');
    let (folder, name) = book.rsplit_once('/').unwrap_or(("", book));
    let (book, relations) = (part(book)?, part(format!("{folder}/_rels/{name}.rels").trim_start_matches('/'))?);
    let id = attribute(elements(&book, "sheet").nth(place)?, "id")?;
    let is_sheet = |relation: &&str| attribute(relation, "Id") == Some(id);
    let target = attribute(elements(&relations, "Relationship").find(is_sheet)?, "Target")?;
    let path = target.strip_prefix('/').map_or_else(|| format!("{folder}/{target}"), str::to_string);
    part(path.trim_start_matches('/'))
}

/// Returns the attributes of each element with this name, whatever its prefix. In the text of XML, a `<` begins a
/// tag and nothing else.
fn elements<'x>(xml: &'x str, name: &'x str) -> impl Iterator<Item = &'x str> {
    xml.split('<').skip(1).filter_map(move |piece| {
        let tag = piece.split('>').next()?;
        let end = tag.find(|character: char| character.is_whitespace() || character == '/').unwrap_or(tag.len());
        let (element, attributes) = tag.split_at(end);
        (element.rsplit(':').next() == Some(name)).then_some(attributes)
    })
}

/// Returns the value of an attribute, whatever its prefix.
fn attribute<'x>(attributes: &'x str, name: &str) -> Option<&'x str> {
    let mut rest = attributes;
    loop {
        let (key, after) = rest.split_once('=')?;
        let after = after.trim_start();
        let quote = after.chars().next().filter(|character| ['"', '\''].contains(character))?;
        let (value, next) = after[1..].split_once(quote)?;
        if key.trim().rsplit(':').next() == Some(name) {
            return Some(value);
        }
        rest = next;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hidden_rows_and_columns_are_found_in_any_form_of_xml() {
        let xml = "<x:worksheet><cols><col min=\"1\" max=\"2\" width=\"9\"/><col hidden='1' min='3' max='16384'/></cols>\
            <x:sheetData><x:row r=\"2\" hidden=\"1\"><c r=\"A2\"/></x:row><x:row\n hidden=\"true\"/><row/>\
            <row r=\"9\" hidden=\"0\"><is><t>row hidden=\"1\"</t></is></row></x:sheetData></x:worksheet>";
        assert_eq!(Hidden::in_xml(xml), Hidden { rows: vec![2, 3], columns: vec![(2, 16_383)] });
        assert_eq!(Hidden::of(b"no workbook", 0), Hidden::default());
    }
}
