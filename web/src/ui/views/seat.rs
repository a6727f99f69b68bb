//! The seat that a ticket is for. API responses about tickets, orders, lines and sales include it alongside their own
//! members.

use std::collections::BTreeMap;

use holdfast_language::t;
use holdfast_model::labels::in_one_line;
use holdfast_model::seat::SeatView;
use holdfast_model::times::VenueTime;

use crate::client::api::encoded;
use crate::ui::when::MomentExt;

/// A seat and its event. Members that a response leaves out are `None`.
pub type Seat = SeatView<'static>;

/// Returns the start of the show that these seats are for, or their days if each names some. Add-ons do not count.
pub fn when_of(seats: &[&Seat]) -> Option<VenueTime> {
    let tickets = || seats.iter().filter(|seat| !seat.admits.is_add_on());
    let mut seat = Seat::clone(seats.first()?);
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
    pub fn of<'a>(seats: impl IntoIterator<Item = &'a Seat>) -> Counted {
        let (add_ons, tickets): (Vec<&Seat>, Vec<&Seat>) = seats.into_iter().partition(|seat| seat.admits.is_add_on());
        Counted { tickets: tickets.len(), add_ons: add_ons.len() }
    }

    /// `2 tickets · 1 add-on`
    pub fn label(&self) -> String {
        let tickets = (self.tickets > 0).then(|| t!("count-tickets", count = self.tickets));
        let add_ons = (self.add_ons > 0).then(|| t!("count-add-ons", count = self.add_ons));
        in_one_line(&[tickets.unwrap_or_default(), add_ons.unwrap_or_default()])
    }
}

/// Returns the path of the event's page, if the seat names the event and the start.
pub fn event_page(seat: &Seat) -> Option<String> {
    if let Some(show) = &seat.show_id {
        return Some(format!("/shows/{show}"));
    }
    let name = seat.event_name.as_deref()?;
    // Browsers resolve `.` and `..` in a path, even if they are percent-encoded.
    let padding = if matches!(name, "." | "..") { "%20" } else { "" };
    Some(format!("/events/{}{padding}/{}", encoded(name), seat.starts_at.as_ref()?.minute()?))
}
