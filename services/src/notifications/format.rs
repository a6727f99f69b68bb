//! Formats times, amounts and tickets for emails.

use holdfast_events::wire::{Price, Time};
use holdfast_intake::display;
use holdfast_intake::moment::{Shown, Zone};
use holdfast_language::t;
use holdfast_ledger::id::ShowId;
use holdfast_ledger::money::Currency;
use serde::Deserialize;

/// The description of a ticket. All but the title is optional.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Details {
    pub(super) title: String,
    pub(super) show_id: Option<ShowId>,
    pub(super) event_name: Option<String>,
    pub(super) venue: Option<String>,
    pub(super) section: Option<String>,
    pub(super) row: Option<String>,
    pub(super) seat: Option<String>,
    pub(super) starts_at: Option<Time>,
    /// The IANA name of the venue's time zone.
    pub(super) time_zone: Option<String>,
    /// `code` or `seller` for a loose ticket.
    pub(super) delivery: Option<String>,
    /// The numbers of the days on which it admits. `None` for all, and empty for an add-on.
    pub(super) days: Option<Vec<u32>>,
    #[serde(default)]
    pub(super) day_times: Vec<Day>,
}

/// One day of a show.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Day {
    pub(super) number: u32,
    date: String,
    pub(super) starts_at: Time,
    pub(super) ends_at: Option<Time>,
}

/// Names days: `Sat 5 Jul and Sun 6 Jul`. `None` if there are none.
pub(super) fn days_label<'a>(days: impl IntoIterator<Item = &'a Day>) -> Option<String> {
    Some(display::days(days.into_iter().map(|day| (day.number, day.date.as_str())))).filter(|days| !days.is_empty())
}

impl Details {
    pub(super) fn is_add_on(&self) -> bool {
        self.days.as_ref().is_some_and(Vec::is_empty)
    }

    /// Returns the days that it names: `Sat 5 Jul and Sun 6 Jul`.
    pub(super) fn named_days(&self) -> Option<String> {
        days_label(&self.day_times)
    }

    /// Returns the days that it names with their year, or else the start.
    #[cfg(not(madsim))]
    pub(super) fn when_with_year(&self) -> Option<String> {
        let days = display::days_with_year(self.day_times.iter().map(|day| (day.number, day.date.as_str())));
        Some(days).filter(|days| !days.is_empty()).or_else(|| self.starts_in_full())
    }

    /// Returns the details of a ticket for only this day.
    pub(super) fn on(&self, day: &Day) -> Details {
        Details { days: Some(vec![day.number]), day_times: vec![day.clone()], ..self.clone() }
    }

    pub(super) fn is_sent_by_seller(&self) -> bool {
        self.delivery.as_deref() == Some("seller")
    }

    /// Returns another time as it is written at the venue.
    pub(super) fn time_in_full(&self, time: Time) -> String {
        Details { starts_at: Some(time), ..self.clone() }.starts_in_full().unwrap_or_default()
    }

    /// Returns the name of the show, or else the title.
    pub(super) fn event(&self) -> &str {
        self.event_name.as_deref().unwrap_or(&self.title)
    }

    /// Returns the place as the pages write it: `Section 12, row 4, seat 7` or `Balcony, row A, seat 1`.
    pub(super) fn place(&self) -> String {
        display::seats(self.section.as_deref(), self.row.as_deref(), self.seat.as_deref().map(|seat| (seat, 1)))
    }

    /// Returns what the title adds to the show and the place: `Reduced` for `Hamlet, Stalls (Reduced)` in the stalls.
    pub(super) fn kind(&self) -> &str {
        display::ticket_kind(&self.title, self.event(), [&self.section, &self.row, &self.seat].map(Option::as_deref))
    }

    /// Returns what tells the ticket apart from others of its show.
    pub(super) fn short_name(&self) -> String {
        let kind = display::kind_with_days(self.kind(), &self.named_days().unwrap_or_default(), self.is_add_on());
        match (self.place(), kind.as_str()) {
            (place, "") if place.is_empty() => t!("ticket").into(),
            (place, "") => place,
            (place, kind) if place.is_empty() => kind.into(),
            (place, kind) => format!("{place} · {kind}"),
        }
    }

    /// `Sun 25 Jul 2027, 19:10 Los Angeles time`
    pub(super) fn starts_in_full(&self) -> Option<String> {
        self.starts().map(|starts| starts.to_string())
    }

    /// Returns the days that it names, or else the start.
    pub(super) fn when(&self) -> Option<String> {
        self.named_days().or_else(|| self.starts_in_full())
    }

    /// Returns the event and its day: `Dodgers @ Giants, Sun 25 Jul 2027`. Without the venue's time zone, the day is
    /// not known.
    pub(super) fn event_and_day(&self) -> String {
        let event = self.event();
        let day = self.zone().zip(self.starts_at).and_then(|(zone, starts)| zone.show_in_language(starts.ms));
        let day = self.named_days().or(day.map(|shown| shown.day));
        day.map_or_else(|| event.into(), |day| format!("{event}, {day}"))
    }

    /// Returns everything that distinguishes the ticket from others. An example:
    /// `Dodgers @ Giants, Oracle Park · Sun 25 Jul 2027, 19:10 Los Angeles time · section 12, row 4, seat 7`.
    pub(super) fn whole(&self) -> String {
        let event = match &self.event_name {
            // Sellers often write the event into the title.
            Some(event) if event.contains(&self.title) => event.clone(),
            Some(event) if !self.title.contains(event) => format!("{event}, {}", self.title),
            _ => self.title.clone(),
        };
        let venue = self.venue.as_ref().map_or_else(|| event.clone(), |venue| format!("{event}, {venue}"));
        let places = [("section", &self.section), ("row", &self.row), ("seat", &self.seat)];
        let places = places.iter().filter_map(|(name, value)| Some(format!("{name} {}", value.as_ref()?)));
        let places = places.collect::<Vec<_>>().join(", ");
        let parts = [Some(venue), self.when(), Some(places)];
        parts.into_iter().flatten().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" · ")
    }

    /// Returns the start in the venue's time zone, or in UTC if that is unknown.
    pub(super) fn starts(&self) -> Option<Shown> {
        self.zone().unwrap_or_else(Zone::utc).show_in_language(self.starts_at?.ms)
    }

    /// Returns the zone that the seller chose, or that of the city in the venue's name, as on the pages.
    fn zone(&self) -> Option<Zone> {
        match &self.time_zone {
            Some(name) => Zone::read(name).ok(),
            None => Zone::of_venue(self.venue.as_ref()?),
        }
    }
}

/// Formats a duration in whole units, rounded down: `15 minutes`.
pub(super) fn duration(ms: u64) -> String {
    let seconds = ms / 1_000;
    match seconds {
        0..=119 => t!("count-seconds", count = seconds),
        120..=7_199 => t!("count-minutes", count = seconds / 60),
        7_200..=172_799 => t!("count-hours", count = seconds / 3_600),
        _ => t!("count-days", count = seconds / 86_400),
    }
}

/// Formats an amount as the pages do: `$1,250.00`, `5,000 JPY`. One with more decimals than its currency keeps them.
pub(super) fn money(amount: Price, currency: Currency) -> String {
    let digits = amount.minor(currency).map_or_else(|| amount.to_string(), |minor| currency.display(minor).to_string());
    display::money(&digits, currency.code())
}

/// Like [`money`], but `Free` for 0.
pub(super) fn price(amount: Price, currency: Currency) -> String {
    if amount.minor(currency) == Some(0) { t!("free").into() } else { money(amount, currency) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tickets_are_named_by_event_day_and_seat() {
        let text = |text: &str| Some(text.to_string());
        let mut details = Details {
            delivery: None,
            days: None,
            day_times: Vec::new(),
            title: "Dodgers @ Giants".into(),
            show_id: None,
            event_name: text("Dodgers @ Giants"),
            venue: text("Oracle Park"),
            section: text("12"),
            row: None,
            seat: text("7"),
            starts_at: Some(Time { ms: 1_816_567_800_000 }),
            time_zone: text("America/Los_Angeles"),
        };
        let whole = "Dodgers @ Giants, Oracle Park · Sun 25 Jul 2027, 19:10 Los Angeles time · section 12, seat 7";
        assert_eq!(details.whole(), whole);
        assert_eq!(details.event_and_day(), "Dodgers @ Giants, Sun 25 Jul 2027");

        (details.time_zone, details.title) = (None, "Upper deck".into());
        let whole = "Dodgers @ Giants, Upper deck, Oracle Park · Mon 26 Jul 2027, 02:10 UTC · section 12, seat 7";
        assert_eq!(details.whole(), whole);
        assert_eq!(details.event_and_day(), "Dodgers @ Giants", "the day in UTC is another one");

        let bare = Details { title: "Floor".into(), ..Details::default() };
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
            let (event_name, section, row) = (Some("Hamlet".into()), section.map(Into::into), row.map(Into::into));
            assert_eq!(
                Details { title: title.into(), event_name, section, row, ..Details::default() }.short_name(),
                name
            );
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
            let day = |number: &u32| Day {
                number: *number,
                date: format!("2031-07-0{}", number + 3),
                starts_at: Time { ms: 0 },
                ends_at: None,
            };
            let (title, event_name) = ("Fest, Pass".into(), Some("Fest".into()));
            let (days, day_times) = (Some(days.to_vec()), days.iter().map(day).collect());
            assert_eq!(Details { title, event_name, days, day_times, ..Details::default() }.short_name(), name);
        }
    }

    #[test]
    fn times_and_amounts_are_written_for_people() {
        let spans = [5_000, 900_000, 3_600_000, 7_200_000, 259_200_000].map(duration);
        assert_eq!(spans, ["5 seconds", "15 minutes", "60 minutes", "2 hours", "3 days"]);
        assert_eq!(money(Price::new(2000, Currency::USD), Currency::USD), "$20.00");
        assert_eq!(money(Price::new(123_456_750, Currency::USD), Currency::USD), "$1,234,567.50");
        assert_eq!(price(Price::new(0, Currency::USD), Currency::USD), "Free");
        let yen = "JPY".parse().expect("a currency");
        assert_eq!(money(Price::new(5_000, yen), yen), "5,000\u{a0}JPY");
    }
}
