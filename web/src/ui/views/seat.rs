//! The seat that a ticket is for. API responses about tickets, orders, lines and sales include it alongside their own
//! members.

use std::collections::BTreeMap;

use holdfast_intake::display::{category_kind, kind_with_days, ticket_kind};
use holdfast_intake::moment::Zone;
use holdfast_language::t;
use holdfast_model::line_category::LineCategory;
use holdfast_model::seat::SeatView;

use super::days::days_label;
use super::labels::{event_label, in_one_line, place_beside, seat_label};
use crate::client::api::encoded;
use crate::ui::when::{Moment, MomentExt, VenueTime, venue_zone};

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

pub trait SeatExt {
    /// Says how the buyer of a loose ticket gets in.
    fn delivery_note(&self) -> Option<&'static str>;
    /// `Section 12, row 4, seat 7`; empty where none is given.
    fn place(&self) -> String;
    /// Returns the parts of the place that `title` does not contain.
    fn place_beside(&self, title: &str) -> String;
    /// Returns event and venue in one line, without the words of `title`. Empty if neither is given.
    fn event_beside(&self, title: &str) -> String;
    /// Returns event, venue and place in one line, without the parts that `title` already contains.
    fn details_beside(&self, title: &str) -> String;
    /// Returns what a ticket's category and price add to the seat, such as `Reduced`, with the days that it names. A
    /// loose ticket and an old order have that only in their title.
    fn kind_in(&self, title: &str, category: &LineCategory) -> String;
    /// Returns a ticket's title, without a category that only repeats the seat.
    fn name_in(&self, title: &str, category: &LineCategory) -> String;
    /// Returns the path of its event's page, if it names the event and the start.
    fn event_page(&self) -> Option<String>;
    /// Returns a ticket's title with its event, venue, start and place, in one line.
    fn in_full(&self, title: &str) -> String;
    fn zone_name(&self) -> Option<String>;
    /// Returns the time zone of the venue; UTC where none is known.
    fn zone(&self) -> Zone;
    /// Returns a moment in the venue's time zone.
    fn at_venue(&self, moment: &Moment) -> VenueTime;
    fn starts(&self) -> Option<VenueTime>;
    /// Like [`SeatExt::starts`], but for a ticket that names days, it has those in place of the show's start.
    fn when(&self) -> Option<VenueTime>;
    /// Returns the start in milliseconds since the Unix epoch.
    fn starts_ms(&self) -> Option<u64>;
    /// Returns the time until which its show lasts, if that is after the start.
    fn lasts_until_ms(&self) -> Option<u64>;
    /// Returns the start in the venue's time zone, as spreadsheets read it: `2027-07-25 19:10`.
    fn starts_plain(&self) -> Option<String>;
}

impl SeatExt for Seat {
    fn delivery_note(&self) -> Option<&'static str> {
        let sent = t!("page-seller-gets-email-address");
        let code = t!("page-get-seller-own-code");
        self.delivery.map(|_| if self.is_sent_by_seller() { sent } else { code })
    }

    fn lasts_until_ms(&self) -> Option<u64> {
        self.lasts_until.as_ref().and_then(Moment::ms)
    }

    fn place(&self) -> String {
        seat_label(self.section.as_deref(), self.row.as_deref(), self.seat.as_deref())
    }

    fn place_beside(&self, title: &str) -> String {
        place_beside(title, self.section.as_deref(), self.row.as_deref(), self.seat.as_deref())
    }

    fn event_beside(&self, title: &str) -> String {
        event_label(title, self.event_name.as_deref(), self.venue.as_deref())
    }

    fn kind_in(&self, title: &str, category: &LineCategory) -> String {
        let event = self.event_name.as_deref().unwrap_or_default();
        let place = [&self.section, &self.row, &self.seat].map(Option::as_deref);
        let kind = match &category.category_name {
            // Without a seat, the category is all that tells the ticket from others.
            Some(name) if self.place().is_empty() => category_kind(name, category.price_name.as_deref(), "", place),
            Some(name) => category_kind(name, category.price_name.as_deref(), event, place),
            None if self.place().is_empty() => {
                title.strip_prefix(event).and_then(|rest| rest.strip_prefix(", ")).unwrap_or(title).into()
            }
            None => ticket_kind(title, event, place).into(),
        };
        kind_with_days(&kind, &days_label(&self.admits.day_times), self.admits.is_add_on())
    }

    fn name_in(&self, title: &str, category: &LineCategory) -> String {
        let event = self.event_name.as_deref().filter(|event| title.starts_with(&format!("{event}, ")));
        match (event, self.kind_in(title, category)) {
            (None, _) => title.to_string(),
            (Some(event), kind) if kind.is_empty() => event.to_string(),
            (Some(event), kind) => format!("{event}, {kind}"),
        }
    }

    fn details_beside(&self, title: &str) -> String {
        in_one_line(&[self.event_beside(title), self.place_beside(title)])
    }

    fn event_page(&self) -> Option<String> {
        if let Some(show) = &self.show_id {
            return Some(format!("/shows/{show}"));
        }
        let name = self.event_name.as_deref()?;
        // Browsers resolve `.` and `..` in a path, even if they are percent-encoded.
        let padding = if matches!(name, "." | "..") { "%20" } else { "" };
        Some(format!("/events/{}{padding}/{}", encoded(name), self.starts_at.as_ref()?.minute()?))
    }

    fn in_full(&self, title: &str) -> String {
        let starts = self.when().map(|starts| starts.text).unwrap_or_default();
        in_one_line(&[title.to_string(), self.event_beside(title), starts, self.place()])
    }

    fn zone_name(&self) -> Option<String> {
        venue_zone(self.time_zone.as_deref(), self.venue.as_deref())
    }

    fn zone(&self) -> Zone {
        self.zone_name().and_then(|name| Zone::read(&name).ok()).unwrap_or_else(Zone::utc)
    }

    fn at_venue(&self, moment: &Moment) -> VenueTime {
        moment.at_venue(self.zone_name().as_deref())
    }

    fn starts(&self) -> Option<VenueTime> {
        Some(self.at_venue(self.starts_at.as_ref()?))
    }

    fn when(&self) -> Option<VenueTime> {
        let Some(first) = self.admits.day_times.first() else { return self.starts() };
        let days = days_label(&self.admits.day_times);
        Some(VenueTime { text: days.clone(), local: days.clone(), day: days, ..self.at_venue(&first.starts_at) })
    }

    fn starts_ms(&self) -> Option<u64> {
        self.starts_at.as_ref()?.ms()
    }

    fn starts_plain(&self) -> Option<String> {
        Some(self.zone().field(self.starts_ms()?)?.replace('T', " "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_kind_comes_from_the_category_whatever_the_title_says() {
        for (section, category, price, kind) in [
            (Some("Stalls"), "Stalls", None, ""),
            (Some("Stalls"), "Stalls A-F", Some("Child (under 12)"), "Child (under 12)"),
            (Some("Stalls"), "Stalls (side view)", None, "Stalls (side view)"),
            (Some("Stalls"), "Premium", Some("Reduced"), "Premium (Reduced)"),
            (None, "Gala", None, "Gala"),
        ] {
            let seat = Seat { event_name: Some("Gala".into()), section: section.map(Into::into), ..Seat::default() };
            let category_name = Some(category.into());
            let category = LineCategory { category_id: None, category_name, price_name: price.map(Into::into) };
            assert_eq!(seat.kind_in("Another title", &category), kind);
        }
    }
}
