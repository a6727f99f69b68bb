//! Rows and columns that a workbook hides. The reader of its cells does not report them, so they are found in the
//! sheet's XML.

use quick_xml::events::BytesStart;

use super::archive::{Archive, attribute};
use super::report::Shared;
use super::sheet::{Row, Sheet};
use crate::ParseError;

/// Groups of hidden columns that are kept.
const GROUPS_MAX: usize = 256;

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Hidden {
    /// Their lines, in ascending order.
    rows: Vec<u64>,
    /// The first and last column of each group, counted from 0.
    columns: Vec<(usize, usize)>,
}

impl Hidden {
    /// Finds them in the sheet at a position of the workbook's list.
    pub fn of(archive: &mut Archive<'_>, position: usize) -> Hidden {
        let (mut hidden, mut line) = (Hidden::default(), 0);
        if let Some(part) = archive.sheet_part(position) {
            archive.visit(&part, |tag| hidden.add(tag, &mut line));
        }
        hidden.rows.sort_unstable();
        hidden
    }

    /// Records a row or a group of columns if it is hidden. `line` is that of the latest row: a row need not name its
    /// own.
    fn add(&mut self, tag: &BytesStart<'_>, line: &mut u64) {
        let is_hidden = || matches!(attribute(tag, "hidden").as_deref(), Some("1" | "true"));
        let column = |name: &str| attribute(tag, name)?.parse::<usize>().ok()?.checked_sub(1);
        match tag.local_name().as_ref() {
            "row" => {
                *line = attribute(tag, "r").and_then(|named| named.parse().ok()).unwrap_or(line.saturating_add(1));
                self.rows.extend(is_hidden().then_some(*line));
            }
            "col" if self.columns.len() < GROUPS_MAX && is_hidden() => {
                self.columns.extend(column("min").zip(column("max")))
            }
            _ => {}
        }
    }

    /// Skips hidden rows, and adds a note: people hide those that are not for sale. Hidden columns stay, and are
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
            let place = Shared { lines, ..Shared::default() }.place();
            let rows = if count == 1 { "1 hidden row".to_string() } else { format!("{count} hidden rows") };
            sheet.notes.push(format!("Not read: {rows} ({place}). Show them in the workbook if they are for sale"));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::archive::each_tag;
    use super::*;

    #[test]
    fn hidden_rows_and_columns_are_found_in_any_form_of_xml() {
        let xml = "<x:worksheet><cols><col min=\"1\" max=\"2\" width=\"9\"/><col hidden='1' min='3' max='16384'/></cols>\
            <x:sheetData><x:row r=\"2\" hidden=\"1\"><c r=\"A2\"/></x:row><x:row\n hidden=\"true\"/><row/>\
            <row r=\"9\" hidden=\"0\"><is><t>row hidden=\"1\"</t></is></row></x:sheetData></x:worksheet>";
        let (mut hidden, mut line) = (Hidden::default(), 0);
        each_tag(xml.as_bytes(), |tag| hidden.add(tag, &mut line));
        assert_eq!(hidden, Hidden { rows: vec![2, 3], columns: vec![(2, 16_383)] });
    }
}
