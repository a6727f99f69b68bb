//! The changes of an order's tickets since the buyer chose them, as the checkout lists them.

use holdfast_language::t;
use holdfast_model::labels::in_one_line;
use holdfast_model::listings::remarks_label;

use crate::ui::views::{Line, Order, Seat};

#[derive(PartialEq)]
pub struct ChangedLine {
    pub heading: &'static str,
    pub before: String,
    pub after: String,
}

/// Returns the name, the venue and the start of a seat's event.
fn event_of(seat: &Seat) -> String {
    in_one_line(&[seat.event_beside(""), seat.starts().map(|starts| starts.text).unwrap_or_default()])
}

fn change_of(order: &Order, line: &Line) -> Option<ChangedLine> {
    let was = line.was.as_ref()?;
    if let Some(were) = &line.remarks_were {
        let remarks = remarks_label(were.note.as_deref(), were.face_value, order.currency);
        let before = in_one_line(&[was.seat.in_full(&was.title), remarks]);
        let after = in_one_line(&[line.seat.in_full(&line.title), order.line_remarks(line)]);
        return Some(ChangedLine { heading: t!("order-ticket-changed-since-chose"), before, after });
    }
    let (before, after) = (event_of(&was.seat), event_of(&line.seat));
    // The title of a category's ticket follows the name of its show.
    let has_same_title = line.category.category_id.is_some() || was.title == line.title;
    if line.seat.event_name.is_some() && before != after && has_same_title && was.seat.place() == line.seat.place() {
        return Some(ChangedLine { heading: t!("order-event-changed-since-chose"), before, after });
    }
    let (before, after) = (was.seat.in_full(&was.title), line.seat.in_full(&line.title));
    Some(ChangedLine { heading: t!("order-ticket-changed-since-chose"), before, after })
}

/// Returns each change once, so that a move of the event is not repeated for each of its tickets.
pub fn distinct(order: &Order) -> Vec<ChangedLine> {
    let mut changes = Vec::new();
    for change in order.tickets.iter().filter_map(|line| change_of(order, line)) {
        if !changes.contains(&change) {
            changes.push(change);
        }
    }
    changes
}
