//! The section, the rows and the category of each line of a table. Venues name them once, in a merged cell or as a
//! heading.

use std::collections::{HashMap, HashSet};

use crate::file::columns::Column;
use crate::file::header::Named;
use crate::file::{Row, cells};

/// A line of a table, with the lines whose cells name its section and its rows.
pub(super) struct Located<'r> {
    pub line: &'r Row,
    pub section: &'r Row,
    pub rows: &'r Row,
    /// The line with its category and its price.
    pub offer: &'r Row,
}

impl<'r> Located<'r> {
    /// Returns the lines without headings. With `continues`, an empty cell means the same as the one above it.
    pub fn all(lines: &'r [Row], columns: &[Named], continues: bool) -> Vec<Located<'r>> {
        let find = |wanted| columns.iter().position(|(_, column)| *column == Some(wanted)).filter(|_| continues);
        let (section_at, row_at) = (find(Column::Section), find(Column::Row));
        let is_empty = |line: &Row, at: Option<usize>| at.is_some_and(|at| line.cell(at).is_empty());
        let offer_at = [find(Column::Category), find(Column::Price)];
        let has_offer = |line: &Row| offer_at.iter().flatten().any(|at| !line.cell(*at).is_empty());
        let (mut all, mut section, mut rows, mut offer) = (Vec::new(), None::<&Row>, None::<&Row>, None::<&Row>);
        for (at, line) in lines.iter().enumerate() {
            if !is_empty(line, section_at) {
                let is_same = |above: &Row| section_at.is_none_or(|at| above.cell(at) == line.cell(at));
                if !section.is_some_and(is_same) {
                    (rows, offer) = (None, None);
                }
                section = Some(line);
                let is_alone = line.cells.iter().filter(|cell| !cell.is_empty()).count() == 1;
                if is_alone && lines.get(at + 1).is_some_and(|next| is_empty(next, section_at)) {
                    continue;
                }
            }
            if !is_empty(line, row_at) {
                rows = Some(line);
            }
            let own = Located { line, section: section.unwrap_or(line), rows: rows.unwrap_or(line), offer: line };
            // A line that names its whole place stands alone: without a category, it gets that of its section.
            if has_offer(line) || !own.is_continued() {
                offer = Some(line).filter(|line| has_offer(line));
            }
            all.push(Located { offer: offer.unwrap_or(line), ..own });
        }
        all
    }

    /// Returns whether it takes its section or its rows from a line above.
    pub fn is_continued(&self) -> bool {
        self.section.line != self.line.line || self.rows.line != self.line.line
    }

    pub fn section_cell(&self, columns: &[Named]) -> &'r str {
        cells::of(self.section, columns, Column::Section).map_or("", |cell| cell.text().trim())
    }
}

/// Returns the sections in which every row has one line with one number for its seats. That can be their count.
pub(super) fn sections_with_counts<'r>(lines: &[Located<'r>], columns: &[Named]) -> HashSet<&'r str> {
    let (mut sections, mut rows) = (HashMap::new(), HashSet::new());
    for line in lines {
        let (section, row) = (line.section_cell(columns), cells::of(line.rows, columns, Column::Row));
        let seats = cells::text_of(line.line, columns, Column::Seat).ok().flatten();
        let is_number = seats.is_some_and(|seats| seats.parse::<u32>().is_ok());
        let is_first = rows.insert((section, row.map(|cell| cell.text().trim())));
        *sections.entry(section).or_insert(true) &= is_number && is_first;
    }
    sections.into_iter().filter_map(|(section, has_counts)| has_counts.then_some(section)).collect()
}
