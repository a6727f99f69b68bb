//! Times, amounts and tickets, as mails name them.

use holdfast_events::wire::{Price, Time};
use holdfast_intake::moment::{Shown, Zone};
use holdfast_ledger::money::Currency;
use serde::Deserialize;

/// The description of a ticket. All but the title is optional.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Details {
    pub(super) title: String,
    pub(super) event_name: Option<String>,
    pub(super) venue: Option<String>,
    pub(super) section: Option<String>,
    pub(super) row: Option<String>,
    pub(super) seat: Option<String>,
    pub(super) starts_at: Option<Time>,
    /// The IANA name of the venue's time zone.
    pub(super) time_zone: Option<String>,
}

impl Details {
    /// Returns the event and its day: `Dodgers @ Giants, Sun 25 Jul 2027`. Without the venue's time zone, the day is
    /// not known.
    pub(super) fn event_and_day(&self) -> String {
        let event = self.event_name.as_ref().unwrap_or(&self.title);
        let day = self.starts().filter(|_| self.time_zone.is_some()).map(|starts| starts.day);
        day.map_or_else(|| event.clone(), |day| format!("{event}, {day}"))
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
        let parts = [Some(venue), self.starts().map(|starts| starts.to_string()), Some(places)];
        parts.into_iter().flatten().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" · ")
    }

    /// Returns the start by the clocks of the venue; in UTC if its time zone is not known.
    fn starts(&self) -> Option<Shown> {
        let zone = self.time_zone.as_ref().and_then(|name| Zone::read(name).ok());
        zone.unwrap_or_else(Zone::utc).show(self.starts_at?.ms)
    }
}

/// Formats a duration in whole units, rounded down: `15 minutes`.
pub(super) fn duration(ms: u64) -> String {
    let seconds = ms / 1_000;
    let (count, unit) = match seconds {
        0..=119 => (seconds, "second"),
        120..=7_199 => (seconds / 60, "minute"),
        7_200..=172_799 => (seconds / 3_600, "hour"),
        _ => (seconds / 86_400, "day"),
    };
    format!("{count} {unit}{}", if count == 1 { "" } else { "s" })
}

/// `19.99 USD`. An amount with more decimals than its currency is shown as it is.
pub(super) fn money(price: Price, currency: Currency) -> String {
    match price.minor(currency) {
        Some(minor) => format!("{} {currency}", currency.display(minor)),
        None => format!("{price} {currency}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tickets_are_named_by_event_day_and_seat() {
        let text = |text: &str| Some(text.to_string());
        let mut details = Details {
            title: "Dodgers @ Giants".into(),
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
    }

    #[test]
    fn times_and_amounts_are_written_for_people() {
        let spans = [5_000, 900_000, 3_600_000, 7_200_000, 259_200_000].map(duration);
        assert_eq!(spans, ["5 seconds", "15 minutes", "60 minutes", "2 hours", "3 days"]);
        assert_eq!(money(Price::new(2000, Currency::USD), Currency::USD), "20.00 USD");
        let yen = "JPY".parse().expect("a currency");
        assert_eq!(money(Price::new(500, yen), yen), "500 JPY");
    }
}
