//! The time window in which a scan admits a ticket. Outside it, staff must confirm that they are using up a ticket for
//! another day.

use std::ops::RangeInclusive;

use holdfast_intake::moment::Zone;
use holdfast_ledger::entities::{Show, ShowDetails};

const MINUTE_MS: u64 = 60_000;
const DAY_MS: u64 = 24 * 60 * MINUTE_MS;
/// The time before and after the start that is always included, because events run past midnight.
const NEAR_MS: u64 = 6 * 60 * MINUTE_MS;

/// The local time at which a show of several days begins a new day. Nights belong to the day before.
const DAY_BREAK_MS: u64 = 5 * 60 * MINUTE_MS;

fn since_midnight_ms(at_ms: u64, zone: &Zone) -> u64 {
    let minutes = |clock: &str| {
        let (hours, minutes) = clock.split_once(':')?;
        Some(hours.parse::<u64>().ok()? * 60 + minutes.parse::<u64>().ok()?)
    };
    zone.show(at_ms).and_then(|shown| minutes(&shown.clock)).unwrap_or(0) * MINUTE_MS
}

/// Returns the local day of the start at the venue, extended by the hours around the start. On the day of a daylight
/// saving change, one end can be off by that change.
pub fn around(starts_ms: u64, zone: &Zone) -> RangeInclusive<u64> {
    let since_midnight_ms = since_midnight_ms(starts_ms, zone);
    starts_ms.saturating_sub(since_midnight_ms.max(NEAR_MS))..=starts_ms + (DAY_MS - since_midnight_ms).max(NEAR_MS)
}

/// Returns the window of a show. It begins no later than its doors open, and lasts until the end of the show, or of its
/// first day, and at least as long as the sale and the slots.
pub fn of_show(show: &Show) -> RangeInclusive<u64> {
    let (from_ms, until_ms) = of_times(&show.details, show.extras.ends_ms).into_inner();
    from_ms..=until_ms.max(show.last_entry_ends_ms().unwrap_or(0))
}

fn of_times(show: &ShowDetails, ends_ms: Option<u64>) -> RangeInclusive<u64> {
    let (from_ms, until_ms) = around(show.starts_ms, &zone_of(show)).into_inner();
    let until_ms = ends_ms.unwrap_or(until_ms).max(show.sale_ends_ms.unwrap_or(0));
    show.doors_ms.map_or(from_ms, |doors_ms| doors_ms.min(from_ms))..=until_ms
}

/// Returns the time after midnight UTC at which a new day begins at a show's venue.
pub fn day_break_ms(show: &ShowDetails) -> u64 {
    let minute_ms = show.starts_ms - show.starts_ms % MINUTE_MS;
    (minute_ms + DAY_MS + DAY_BREAK_MS - since_midnight_ms(show.starts_ms, &zone_of(show))) % DAY_MS
}

/// Returns the time zone of a show's venue: the one that the seller named, or that of the city in its name, or UTC.
pub fn zone_of(show: &ShowDetails) -> Zone {
    let named = show.zone.as_deref().and_then(|name| Zone::read(name).ok());
    named.or_else(|| Zone::of_venue(&show.venue)).unwrap_or_else(Zone::utc)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ticket_is_for_its_day_at_the_venue_and_the_hours_around_its_start() {
        // 1 June 2031, 22:00 in Berlin.
        let starts_ms = 1_938_110_400_000;
        let show = ShowDetails { starts_ms, zone: Some("Europe/Berlin".into()), ..ShowDetails::default() };
        let at = |hours: i64| starts_ms.saturating_add_signed(hours * 3_600_000);
        assert_eq!(of_times(&show, None), at(-22)..=at(6));
        assert_eq!(of_times(&show, Some(at(50))), at(-22)..=at(50));
        assert_eq!(of_times(&ShowDetails { sale_ends_ms: Some(at(60)), ..show.clone() }, None), at(-22)..=at(60));
        assert_eq!(day_break_ms(&show), at(7) % DAY_MS);
        assert_eq!(around(at(-19), &zone_of(&show)), at(-25)..=at(2));
        assert_eq!(of_times(&ShowDetails { doors_ms: Some(at(-30)), ..show }, None), at(-30)..=at(6));
    }
}
