//! A drawing of a plan before it is added, because seats cannot be removed afterwards.

use holdfast_intake::plan::{Plan, RowSummary, Segment};

use crate::ui::money::{self, Count};

/// The rows that are drawn and listed.
const ROWS_MAX: usize = 200;
/// The width of a seat with its gap, and the height of a row, in units of the drawing.
const PITCH: usize = 12;
/// The room for the labels of rows, on either side.
const MARGIN: usize = 2 * PITCH;
/// The number of price colours in the stylesheet.
const COLOURS: usize = 5;

/// The seats of one price.
pub struct PriceClass {
    pub name: String,
    pub price: String,
    pub seats: Count,
    pub colour: usize,
    /// An SVG path with one horizontal line for each segment. The stylesheet's dashes make them seats.
    pub path: String,
}

/// A label in the drawing.
pub struct Label {
    pub x: usize,
    pub y: usize,
    pub text: String,
}

#[derive(Default)]
pub struct Preview {
    pub seats: Count,
    pub classes: Vec<PriceClass>,
    pub sections: Vec<Label>,
    pub row_labels: Vec<Label>,
    pub width: usize,
    pub height: usize,
    pub rows: Vec<RowSummary>,
    pub hidden_rows: usize,
    /// Rows whose numbering was guessed.
    pub questions: Vec<String>,
}

/// Returns the width of a row, with one seat's room for each aisle.
fn width(row: &[Segment]) -> usize {
    (row.iter().map(|segment| segment.seats.len() + 1).sum::<usize>() - 1) * PITCH
}

impl Preview {
    pub fn of(plan: &Plan, currency: &str) -> Preview {
        let rows: Vec<&[Segment]> =
            plan.segments.chunk_by(|left, right| (&left.section, &left.row) == (&right.section, &right.row)).collect();
        let mut preview = Preview {
            seats: Count(plan.seats() as u64),
            width: rows.iter().take(ROWS_MAX).map(|row| width(row)).max().unwrap_or(0).max(20 * PITCH) + 2 * MARGIN,
            rows: plan.rows().take(ROWS_MAX).collect(),
            hidden_rows: rows.len().saturating_sub(ROWS_MAX),
            questions: plan.questions.iter().take(ROWS_MAX).map(|question| question.message.clone()).collect(),
            ..Preview::default()
        };
        for segment in &plan.segments {
            preview.class_of(segment, currency).seats.0 += segment.seats.len() as u64;
        }
        for row in rows.into_iter().take(ROWS_MAX) {
            preview.draw(row, currency);
        }
        preview.height += PITCH;
        preview
    }

    fn class_of(&mut self, segment: &Segment, currency: &str) -> &mut PriceClass {
        let name = segment.offer.category.as_deref().unwrap_or_default();
        let at = self.classes.iter().position(|class| class.name == name).unwrap_or(self.classes.len());
        if at == self.classes.len() {
            let price = money::of_minor(segment.offer.price_minor.unwrap_or_default(), currency);
            let (name, colour) = (name.to_string(), at % COLOURS);
            self.classes.push(PriceClass { name, price, seats: Count(0), colour, path: String::new() });
        }
        &mut self.classes[at]
    }

    fn draw(&mut self, row: &[Segment], currency: &str) {
        if self.sections.last().is_none_or(|last| last.text != row[0].section) {
            self.height += if self.sections.is_empty() { PITCH } else { 2 * PITCH };
            self.sections.push(Label { x: self.width / 2, y: self.height, text: row[0].section.clone() });
            self.height += PITCH / 3;
        }
        self.height += PITCH;
        let (mut x, y) = ((self.width - width(row)) / 2, self.height);
        self.row_labels.push(Label { x: x - PITCH, y, text: row[0].row.clone() });
        for segment in row {
            let length = segment.seats.len() * PITCH;
            self.class_of(segment, currency).path.push_str(&format!("M{x} {y}h{}", length - 1));
            x += length + PITCH;
        }
    }
}
