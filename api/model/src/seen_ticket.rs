//! A ticket's title with its seat, and the names that emails give it.

use std::borrow::Cow;

use holdfast_intake::moment::Zone;
use holdfast_language::t;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::days::{DayView, DaysView, named_days};
use crate::display;
use crate::labels::in_one_line;
use crate::seat::SeatView;
use crate::times::ms;

/// A ticket as its buyer saw it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SeenTicket<'a> {
    pub title: Cow<'a, str>,
    #[serde(flatten)]
    pub seat: SeatView<'a>,
}

impl SeenTicket<'_> {
    /// Returns the ticket for only this day.
    pub fn on(&self, day: &DayView) -> Self {
        let admits = DaysView { days: Some(vec![day.number]), day_times: vec![day.clone()], entry: None };
        SeenTicket { title: self.title.clone(), seat: SeatView { admits, ..self.seat.clone() } }
    }

    /// Returns the name of the show, or else the title.
    pub fn event(&self) -> &str {
        self.seat.event_name.as_deref().unwrap_or(&self.title)
    }

    /// Returns what the title adds to the show and the place: `Reduced` for `Hamlet, Stalls (Reduced)` in the stalls.
    pub fn kind(&self) -> &str {
        let SeatView { section, row, seat, .. } = &self.seat;
        display::ticket_kind(&self.title, self.event(), [section, row, seat].map(Option::as_deref))
    }

    /// Returns what tells the ticket apart from others of its show.
    pub fn short_name(&self) -> String {
        let kind = self.seat.admits.after_kind(self.kind());
        match (self.seat.place(), kind.as_str()) {
            (place, "") if place.is_empty() => t!("ticket").into(),
            (place, "") => place,
            (place, kind) if place.is_empty() => kind.into(),
            (place, kind) => format!("{place} · {kind}"),
        }
    }

    /// Returns the event and its day: `Dodgers @ Giants, Sun 25 Jul 2027`. Without the venue's time zone, the day is
    /// not known.
    pub fn event_and_day(&self) -> String {
        let event = self.event();
        let zone = self.seat.zone_name().and_then(|name| Zone::read(&name).ok());
        let day = zone.zip(self.seat.starts_at).and_then(|(zone, starts)| zone.show_in_language(ms(starts)));
        let day = named_days(&self.seat.admits.day_times).or(day.map(|shown| shown.day));
        day.map_or_else(|| event.into(), |day| format!("{event}, {day}"))
    }

    /// Returns everything that distinguishes the ticket from others. An example:
    /// `Dodgers @ Giants, Oracle Park · Sun 25 Jul 2027, 19:10 Los Angeles time · section 12, row 4, seat 7`.
    pub fn whole(&self) -> String {
        let event = match self.seat.event_name.as_deref() {
            // Sellers often write the event into the title.
            Some(event) if event.contains(&*self.title) => event.to_string(),
            Some(event) if !self.title.contains(event) => format!("{event}, {}", self.title),
            _ => self.title.to_string(),
        };
        let venue = self.seat.venue.as_ref().map_or_else(|| event.clone(), |venue| format!("{event}, {venue}"));
        let places = [("section", &self.seat.section), ("row", &self.seat.row), ("seat", &self.seat.seat)];
        let places = places.iter().filter_map(|(name, value)| Some(format!("{name} {}", value.as_ref()?)));
        let places = places.collect::<Vec<_>>().join(", ");
        in_one_line(&[venue, self.seat.when().map(|when| when.text).unwrap_or_default(), places])
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn seen(fields: Value) -> SeenTicket<'static> {
        serde_json::from_value(fields).expect("a ticket")
    }

    #[test]
    fn tickets_are_named_by_event_day_and_seat() {
        let mut ticket = seen(json!({
            "title": "Dodgers @ Giants", "eventName": "Dodgers @ Giants", "venue": "Oracle Park", "section": "12",
            "seat": "7", "startsAt": "2027-07-26T02:10:00.000Z", "timeZone": "America/Los_Angeles",
        }));
        let whole = "Dodgers @ Giants, Oracle Park · Sun 25 Jul 2027, 19:10 Los Angeles time · section 12, seat 7";
        assert_eq!(ticket.whole(), whole);
        assert_eq!(ticket.event_and_day(), "Dodgers @ Giants, Sun 25 Jul 2027");

        (ticket.seat.time_zone, ticket.title) = (None, "Upper deck".into());
        let whole = "Dodgers @ Giants, Upper deck, Oracle Park · Mon 26 Jul 2027, 02:10 UTC · section 12, seat 7";
        assert_eq!(ticket.whole(), whole);
        assert_eq!(ticket.event_and_day(), "Dodgers @ Giants", "the day in UTC is another one");

        let bare = seen(json!({"title": "Floor"}));
        assert_eq!((bare.whole(), bare.event_and_day()), ("Floor".into(), "Floor".into()));
        assert_eq!(bare.short_name(), "Ticket");
    }

    #[test]
    fn a_ticket_is_named_without_its_show() {
        for (title, section, row, name) in [
            ("Hamlet, Stalls", Some("Stalls"), Some("C"), "Stalls, row C"),
            ("Hamlet, Stalls (Reduced)", Some("Stalls"), Some("C"), "Stalls, row C · Reduced"),
            ("Hamlet, Standing", None, None, "Standing"),
            ("Hamlet", Some("12"), Some("4"), "Section 12, row 4"),
            ("With a drink", None, Some("4"), "Row 4 · With a drink"),
        ] {
            let ticket = seen(json!({"title": title, "eventName": "Hamlet", "section": section, "row": row}));
            assert_eq!(ticket.short_name(), name);
        }
    }

    #[test]
    fn a_ticket_of_a_slot_has_its_time_in_place_of_the_start() {
        let entry = json!({
            "after": 30, "minutes": 30, "from": "10:30", "until": "11:00", "admitsFrom": "2031-07-05T08:20:00Z",
            "startsAt": "2031-07-05T08:30:00Z", "endsAt": "2031-07-05T09:00:00Z",
        });
        for (title, name) in [
            ("Museum, 10:30", "Entry 10:30–11:00"),
            ("Museum, 09:30 (Family)", "Family · Entry 10:30–11:00"),
            ("Museum, Tour (Family)", "Tour (Family) · Entry 10:30–11:00"),
        ] {
            let ticket = seen(json!({
                "title": title, "eventName": "Museum", "startsAt": "2031-07-05T08:00:00Z", "timeZone": "Europe/Berlin",
                "entry": entry,
            }));
            assert_eq!(ticket.short_name(), name);
            assert_eq!(ticket.seat.when().expect("a time").text, "Sat 5 Jul 2031, 10:30–11:00 Berlin time");
        }
    }

    #[test]
    fn a_ticket_names_its_days_or_that_it_admits_nobody() {
        for (days, name) in [
            (&[2][..], "Pass · Sat 5 Jul"),
            (&[1, 3], "Pass · Fri 4 Jul and Sun 6 Jul"),
            (&[1, 2, 3, 5], "Pass · Fri 4 Jul – Sun 6 Jul and Tue 8 Jul"),
            (&[], "Pass · Add-on, no admission"),
        ] {
            let day = |number: &u32| json!({"number": number, "date": format!("2031-07-0{}", number + 3), "startsAt": "2031-07-04T00:00:00Z"});
            let times = Vec::from_iter(days.iter().map(day));
            let ticket = seen(json!({"title": "Fest, Pass", "eventName": "Fest", "days": days, "dayTimes": times}));
            assert_eq!(ticket.short_name(), name);
        }
    }
}
