//! The names of the tickets in an order.

use std::collections::BTreeMap;

use holdfast_language::t;

use crate::labels::{in_one_line, seats_label};
use crate::orders::LineView;
use crate::seat::SeatView;
use crate::times::VenueTime;

impl LineView<'_> {
    /// Returns event and venue in one line, without the words of the title.
    pub fn event(&self) -> String {
        self.seat.event_beside(&self.title)
    }

    /// Returns what tells it apart from other tickets of its event: its own name, the seat and its kind.
    pub fn short_name(&self) -> String {
        in_one_line(&[self.holder_name.as_deref().unwrap_or_default().into(), self.seat.place(), self.kind()])
    }

    /// `Discount: Speakers`. Empty without one.
    pub fn discount_label(&self) -> String {
        self.discount.as_ref().map(|name| t!("discount-name", name)).unwrap_or_default()
    }

    /// Returns what its title adds to the event's name and the seat, such as `Reduced`.
    pub fn kind(&self) -> String {
        self.seat.kind_in(&self.title, &self.category)
    }

    /// Returns its title, without a category that only repeats the seat.
    pub fn name(&self) -> String {
        self.seat.name_in(&self.title, &self.category)
    }

    /// Says that its buyer has passed it on, or is reselling it.
    pub fn passed_on(&self) -> Option<&'static str> {
        Some(match self.custody.as_deref()? {
            "transferred" => t!("order-ticket-transferred"),
            "listed" => t!("order-ticket-listed"),
            _ => t!("order-ticket-resold"),
        })
    }
}

/// Names tickets of one row and kind: `Stalls, row E, seats 9–10 · Reduced`.
pub fn row_label(lines: &[LineView<'_>]) -> String {
    let Some(first) = lines.first() else { return String::new() };
    let labels: Vec<&str> = lines.iter().filter_map(|line| line.seat.seat.as_deref()).collect();
    let [section, row] = [&first.seat.section, &first.seat.row].map(|name| name.as_deref().unwrap_or_default());
    in_one_line(&[seats_label(section, row, &labels), first.kind()])
}

/// Returns the start of the show that these seats are for, or their days or times if each names some. Add-ons do not
/// count.
pub fn when_of(seats: &[&SeatView<'_>]) -> Option<VenueTime> {
    let tickets = || seats.iter().filter(|seat| !seat.admits.is_add_on());
    let mut seat = SeatView::clone(seats.first()?);
    let entries: Option<BTreeMap<_, _>> =
        tickets().map(|seat| seat.admits.entry.as_ref().map(|entry| ((entry.after, entry.minutes), entry))).collect();
    if let Some((entries, first)) = entries.as_ref().and_then(|all| Some((all, *all.values().next()?))) {
        return Some(seat.at_entry(first, &Vec::from_iter(entries.values().map(|entry| entry.label())).join(", ")));
    }
    seat.admits.entry = None;
    let has_all_days = tickets().any(|seat| seat.admits.day_times.is_empty());
    let days = tickets().filter(|_| !has_all_days).flat_map(|seat| &seat.admits.day_times);
    seat.admits.day_times = BTreeMap::from_iter(days.map(|day| (day.number, day.clone()))).into_values().collect();
    seat.when()
}

/// The numbers of tickets and of add-ons.
#[derive(Debug, Clone, Copy)]
pub struct Counted {
    tickets: usize,
    pub add_ons: usize,
}

impl Counted {
    pub fn of<'a>(seats: impl IntoIterator<Item = &'a SeatView<'a>>) -> Counted {
        let (add_ons, tickets): (Vec<_>, Vec<_>) = seats.into_iter().partition(|seat| seat.admits.is_add_on());
        Counted { tickets: tickets.len(), add_ons: add_ons.len() }
    }

    /// `2 tickets · 1 add-on`
    pub fn label(&self) -> String {
        let tickets = (self.tickets > 0).then(|| t!("count-tickets", count = self.tickets));
        let add_ons = (self.add_ons > 0).then(|| t!("count-add-ons", count = self.add_ons));
        in_one_line(&[tickets.unwrap_or_default(), add_ons.unwrap_or_default()])
    }
}
