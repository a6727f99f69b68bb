//! A plan and its segments.

use holdfast_ledger::entities::Point;

use crate::file::report::Wrong;

/// Labels of a segment that a summary shows in full.
const LABELS_SHOWN: usize = 12;

/// The segments of a file, the best first: in its order, or from the front if it has coordinates.
#[derive(Debug, Default)]
pub struct Plan {
    pub segments: Vec<Segment>,
    /// A plan with a fault must not be added.
    pub faults: Vec<Wrong>,
    /// Parts of the file that have several readings. `segments` has the likely one, which the user must confirm.
    pub questions: Vec<Wrong>,
    /// Decisions of the parser that the user should see.
    pub notes: Vec<String>,
    /// The note about columns that are not read. They can be the cause of a fault.
    pub unread: Option<String>,
}

/// How seats are sold.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Offer {
    /// `None` leaves the choice to [`Changes`](super::Changes).
    pub category: Option<String>,
    /// In minor units of the show's currency.
    pub price_minor: Option<u64>,
    /// The lowest rank is the best. `None`: the order of the file.
    pub rank: Option<u32>,
}

/// Adjacent seats of one row with one offer.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Segment {
    /// The first line with one of its seats.
    pub line: u64,
    /// May be empty, as may the row.
    pub section: String,
    pub row: String,
    /// The labels in physical order.
    pub seats: Vec<String>,
    pub offer: Offer,
    /// The index of the best seat. `None`: the middle.
    pub best: Option<u32>,
    /// The middle of its row, in seats from its first one. [`Changes`](super::Changes) finds it.
    pub middle: Option<i16>,
    /// One for each seat, or none.
    pub points: Vec<Point>,
    /// Bit `n` is set if the seat at position `n` is kept back.
    pub kept: u128,
}

/// A row as people check it.
#[derive(Debug)]
pub struct RowSummary {
    /// `Stalls, row A`
    pub place: String,
    /// `1 2 3 | 4 5 6`
    pub seats: String,
}

impl Plan {
    /// Returns the rows in the order of the file, with `|` between their segments.
    pub fn rows(&self) -> impl Iterator<Item = RowSummary> {
        let rows = self.segments.chunk_by(|left, right| (&left.section, &left.row) == (&right.section, &right.row));
        rows.map(|row| {
            let segments: Vec<String> = row.iter().map(|segment| Segment::summary(&segment.seats)).collect();
            RowSummary { place: row[0].place(), seats: segments.join(" | ") }
        })
    }

    pub fn seats(&self) -> usize {
        self.segments.iter().map(|segment| segment.seats.len()).sum()
    }
}

impl Segment {
    pub fn has_points(&self) -> bool {
        self.points.len() == self.seats.len()
    }

    pub fn is_kept(&self, position: usize) -> bool {
        (self.kept >> position) & 1 == 1
    }

    /// Returns the row in words: `Stalls, row A`.
    pub fn place(&self) -> String {
        place(&self.section, &self.row)
    }

    /// Returns labels in short: `1 2 3 … 23 24 25`.
    pub fn summary(labels: &[impl AsRef<str>]) -> String {
        let joined = |labels: &[_]| labels.iter().map(AsRef::as_ref).collect::<Vec<&str>>().join(" ");
        match labels.len() {
            count if count <= LABELS_SHOWN => joined(labels),
            count => format!("{} … {}", joined(&labels[..3]), joined(&labels[count - 3..])),
        }
    }
}

pub(super) fn place(section: &str, row: &str) -> String {
    match (section, row) {
        ("", "") => "the plan".to_string(),
        (section, "") => section.to_string(),
        ("", row) => format!("row {row}"),
        (section, row) => format!("{section}, row {row}"),
    }
}
