//! What the page of an order says about cancelled and moved shows. `order_changes.html` renders it.

use holdfast_language::t;

use crate::ui::views::{Order, OrderExt};

pub trait OrderChangesExt {
    /// Returns the heading about the order's cancelled shows; `None` if it has none.
    fn cancellation_heading(&self) -> Option<String>;
    /// Returns the deadline for a refund after a move, in the venue's time zone; `None` if the payer has none.
    fn move_deadline(&self) -> Option<String>;
}

impl OrderChangesExt for Order {
    fn cancellation_heading(&self) -> Option<String> {
        let cancelled = self.tickets.iter().find(|line| line.show_cancelled)?;
        let others = Vec::from_iter(self.tickets.iter().filter(|line| !line.show_cancelled));
        Some(match (&cancelled.seat.event_name, cancelled.seat.starts()) {
            (name, Some(starts)) if others.iter().any(|line| line.seat.event_name == *name) => {
                t!("order-date-on-cancelled", time = starts.local)
            }
            (Some(name), _) if !others.is_empty() => t!("order-name-is-cancelled", name),
            _ => t!("order-this-event-is-cancelled").into(),
        })
    }

    fn move_deadline(&self) -> Option<String> {
        let deadline = self.tickets.iter().find_map(|line| Some(line.seat.at_venue(line.refundable_until.as_ref()?)));
        deadline.map(|time| time.text).filter(|_| !self.is_free())
    }
}
