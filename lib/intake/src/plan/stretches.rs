//! The lines of a table become stretches of neighbours.
//!
//! The seats of one line are neighbours only of each other. Lines for single seats of one row join each other, until
//! one of them has an aisle after it.

use std::collections::HashMap;
use std::rc::Rc;

use holdfast_ledger::identity::normalised;

use super::builder::{Builder, Position, Seat};
use super::placed::{self, PlacedRow};
use super::segment::{Offer, Segment, place};
use super::shape::Front;
use super::venue_columns::Kept;
use crate::ParseError;
use crate::file::tickets::Fault;
use crate::seats::{self, Block, Numbering, Reading, Style};

/// Stretches of a row that a question shows.
const STRETCHES_SHOWN: usize = 6;

/// What one line says.
pub(super) struct Line {
    pub section: String,
    pub rows: Vec<String>,
    pub blocks: Vec<Block>,
    pub offer: Offer,
    pub has_aisle_after: bool,
    /// That of its only seat.
    pub position: Option<Position>,
    pub kept: Kept,
}

/// The seats of one row between two aisles, in the order of the file.
struct Stretch {
    section: String,
    row: String,
    style: Option<Style>,
    seats: Vec<Seat>,
    /// One for each seat, or none.
    positions: Vec<Position>,
}

#[derive(Default)]
pub(super) struct Stretches {
    all: Vec<Stretch>,
    /// The stretch that the next single seat of a row joins, by normalised section and row.
    open: HashMap<(String, String), usize>,
}

impl Stretches {
    /// Adds the segments of all stretches. `numbering` and `front` are the user's choices.
    pub fn finish(self, numbering: Option<Numbering>, front: Option<Front>, builder: &mut Builder) {
        let mut rows = Vec::new();
        for stretch in self.all {
            if !builder.are_new(&stretch.section, &stretch.row, stretch.seats.iter()) {
                continue;
            }
            if stretch.positions.is_empty() {
                stretch.arrange(numbering, builder);
            } else {
                let Stretch { section, row, seats, positions, .. } = stretch;
                rows.push(PlacedRow { section, row, seats: seats.into_iter().zip(positions).collect() });
            }
        }
        if !rows.is_empty() {
            placed::add(rows, None, front, builder);
        }
    }

    pub fn add(&mut self, number: u64, line: Line, builder: &mut Builder) -> Result<(), ParseError> {
        let Line { section, rows, blocks, offer, has_aisle_after, position, kept } = line;
        if let Kept::Unknown(state) = &kept {
            let message =
                format!("The state “{state}” is not known. Read as: on sale. To keep seats back, write blocked");
            builder.plan.questions.push(Fault { column: None, code: "ambiguous_state", message }.on(number));
        }
        let is_kept =
            |label: &String| matches!(kept, Kept::All) || matches!(&kept, Kept::Labels(all) if all.contains(label));
        let labels = || blocks.iter().flat_map(|block| &block.labels);
        let longest = |names: &mut dyn Iterator<Item = &String>| names.map(String::len).max().unwrap_or_default();
        let names = section.len() + offer.category.as_ref().map_or(0, String::len);
        builder.charge(
            number,
            rows.len() * labels().count(),
            names + longest(&mut rows.iter()) + longest(&mut labels()),
        )?;
        let (is_single, offer) = (labels().count() == 1, Rc::new(offer));
        for row in rows {
            let key = (normalised(&section), normalised(&row));
            let mut joined = self.open.remove(&key).filter(|_| is_single);
            for block in &blocks {
                let at = joined.unwrap_or_else(|| {
                    self.all.push(Stretch {
                        section: section.clone(),
                        row: row.clone(),
                        style: None,
                        seats: Vec::new(),
                        positions: Vec::new(),
                    });
                    self.all.len() - 1
                });
                let stretch = &mut self.all[at];
                stretch.style = stretch.style.or(block.style);
                let seat = |label: &String| Seat {
                    is_kept: is_kept(label),
                    ..Seat::new(number, label.clone(), offer.clone())
                };
                stretch.seats.extend(block.labels.iter().map(seat));
                stretch.positions.extend(position);
                joined = is_single.then_some(at);
            }
            self.open.extend(joined.filter(|_| !has_aisle_after).map(|at| (key, at)));
        }
        Ok(())
    }
}

impl Stretch {
    /// Adds the segments of this stretch. `chosen` is the user's numbering for rows that name none.
    fn arrange(&self, chosen: Option<Numbering>, builder: &mut Builder) {
        let Stretch { section, row, style, seats, .. } = self;
        let labels: Vec<&str> = seats.iter().map(|seat| seat.label.as_str()).collect();
        let (numbering, is_certain) = match (*style, chosen, seats::reading(&labels)) {
            (Some(Style::Numbered(numbering)), ..) | (None, Some(numbering), _) => (numbering, true),
            (Some(_), _, Reading::Certain(Numbering::Centre)) => (Numbering::Centre, true),
            (Some(_), ..) => (Numbering::OddEven, true),
            (None, None, Reading::Certain(numbering)) => (numbering, true),
            (None, None, Reading::Likely(numbering)) => (numbering, false),
        };
        let neighbours = seats::arrange(&labels, numbering);
        if !is_certain {
            let summary =
                |positions: &Vec<usize>| Segment::summary(&positions.iter().map(|at| labels[*at]).collect::<Vec<_>>());
            let more = (neighbours.len() > STRETCHES_SHOWN).then(|| "…".to_string());
            let read: Vec<String> = neighbours.iter().take(STRETCHES_SHOWN).map(summary).chain(more).collect();
            let (place, name, read) = (place(section, row), numbering.name(), read.join(" | "));
            let message =
                format!("The labels of {place} do not say which seats are side by side. Read as {name}: {read}");
            builder.plan.questions.push(Fault { column: None, code: "ambiguous", message }.on(seats[0].line));
        }
        for positions in neighbours {
            builder.add(section, row, &positions.into_iter().map(|at| &seats[at]).collect::<Vec<_>>());
        }
    }
}
