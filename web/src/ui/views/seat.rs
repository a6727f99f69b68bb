//! The seat that a ticket is for. API responses about tickets, orders, lines and sales include it alongside their own
//! members.

use holdfast_intake::moment::Zone;
use serde::Deserialize;

use super::{event_words, in_one_line, place_beside, seat_parts, seat_words};
use crate::client::api::encoded;
use crate::ui::when::{Moment, VenueTime, venue_zone};

/// A seat and its event. Members that a response leaves out are `None`.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Seat {
    pub show_id: Option<String>,
    pub event_name: Option<String>,
    pub venue: Option<String>,
    pub section: Option<String>,
    pub row: Option<String>,
    pub seat: Option<String>,
    pub starts_at: Option<Moment>,
    /// Of the venue.
    pub time_zone: Option<String>,
}

impl Seat {
    /// `Section 12, row 4, seat 7`; empty where none is given.
    pub fn place(&self) -> String {
        seat_words(&self.section, &self.row, &self.seat)
    }

    /// Returns the parts of the place that `title` does not contain.
    pub fn place_beside(&self, title: &str) -> String {
        place_beside(title, seat_parts(&self.section, &self.row, &self.seat))
    }

    /// Returns event and venue in one line, without the words of `title`. Empty if neither is given.
    pub fn event_beside(&self, title: &str) -> String {
        event_words(title, &self.event_name, &self.venue)
    }

    /// Returns event, venue and place in one line, without the parts that `title` already contains.
    pub fn details_beside(&self, title: &str) -> String {
        in_one_line(&[self.event_beside(title), self.place_beside(title)])
    }

    /// Returns the path of its event's page, if it names the event and the start.
    pub fn event_page(&self) -> Option<String> {
        match &self.show_id {
            Some(show) => Some(format!("/shows/{show}")),
            None => Some(format!("/events{}", self.event_path()?)),
        }
    }

    /// Returns the end of a path that names its event without an id: `/Cubs%20at%20Dodgers/2027-07-26T02:10Z`.
    pub fn event_path(&self) -> Option<String> {
        let name = self.event_name.as_deref()?;
        // Browsers resolve `.` and `..` in a path, even if they are percent-encoded.
        let padding = if matches!(name, "." | "..") { "%20" } else { "" };
        Some(format!("/{}{padding}/{}", encoded(name), self.starts_at.as_ref()?.minute()?))
    }

    /// Returns whether it is for the event that such a path names. Sellers may write the name in another case.
    pub fn is_for(&self, name: &str, start: &str) -> bool {
        let is_named = self.event_name.as_ref().is_some_and(|own| own.to_lowercase() == name.trim().to_lowercase());
        is_named && self.starts_at.as_ref().and_then(Moment::minute).as_deref() == Some(start)
    }

    /// Returns a ticket's title with its event, venue, start and place, in one line.
    pub fn in_full(&self, title: &str) -> String {
        let starts = self.starts().map(|starts| starts.text).unwrap_or_default();
        in_one_line(&[title.to_string(), self.event_beside(title), starts, self.place()])
    }

    fn zone_name(&self) -> Option<String> {
        venue_zone(self.time_zone.as_deref(), self.venue.as_deref())
    }

    /// Returns the time zone of the venue; UTC where none is known.
    pub fn zone(&self) -> Zone {
        self.zone_name().and_then(|name| Zone::read(&name).ok()).unwrap_or_else(Zone::utc)
    }

    /// Returns a moment in the venue's time zone.
    pub fn at_venue(&self, moment: &Moment) -> VenueTime {
        moment.at_venue(self.zone_name().as_deref())
    }

    pub fn starts(&self) -> Option<VenueTime> {
        Some(self.at_venue(self.starts_at.as_ref()?))
    }

    /// Returns the start in milliseconds since the Unix epoch.
    pub fn starts_ms(&self) -> Option<u64> {
        self.starts_at.as_ref()?.ms()
    }

    /// Returns the start in the venue's time zone, as spreadsheets read it: `2027-07-25 19:10`.
    pub fn starts_plain(&self) -> Option<String> {
        Some(self.zone().field(self.starts_ms()?)?.replace('T', " "))
    }
}
