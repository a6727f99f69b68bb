//! What the page of an order says about cancelled and moved shows. `order_changes.html` renders it.

use crate::ui::views::{Order, OrderExt, SeatExt};

pub trait OrderChangesExt {
    /// Returns the heading about the order's cancelled shows; `None` if it has none.
    fn cancellation_heading(&self) -> Option<String>;
    /// Returns the deadline for a refund after a move, in the venue's time zone; `None` if the payer has none.
    fn move_deadline(&self) -> Option<String>;
}

impl OrderChangesExt for Order {
    fn cancellation_heading(&self) -> Option<String> {
        let cancelled = self.tickets.iter().find(|line| line.show_cancelled)?;
        Some(match &cancelled.seat.event_name {
            Some(name) if self.tickets.iter().any(|line| !line.show_cancelled) => format!("{name} is cancelled"),
            _ => "This event is cancelled".into(),
        })
    }

    fn move_deadline(&self) -> Option<String> {
        let deadline = self.tickets.iter().find_map(|line| Some(line.seat.at_venue(line.refundable_until.as_ref()?)));
        deadline.map(|time| time.text).filter(|_| !self.is_free())
    }
}
