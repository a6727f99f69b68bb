//! The time window in which a scan admits a ticket. Outside it, staff must confirm that they are using up a ticket for
//! another day.

use std::ops::RangeInclusive;

use holdfast_intake::moment::Zone;
use holdfast_ledger::entities::ShowDetails;

const MINUTE_MS: u64 = 60_000;
const DAY_MS: u64 = 24 * 60 * MINUTE_MS;
/// The time before and after the start that is always included, because events run past midnight.
const NEAR_MS: u64 = 6 * 60 * MINUTE_MS;

/// Returns the local day of the start at the venue, extended by the hours around the start. On the day of a daylight
/// saving change, one end can be off by that change.
pub fn around(starts_ms: u64, zone: &Zone) -> RangeInclusive<u64> {
    let minutes = |clock: &str| {
        let (hours, minutes) = clock.split_once(':')?;
        Some(hours.parse::<u64>().ok()? * 60 + minutes.parse::<u64>().ok()?)
    };
    let since_midnight_ms = zone.show(starts_ms).and_then(|shown| minutes(&shown.clock)).unwrap_or(0) * MINUTE_MS;
    starts_ms.saturating_sub(since_midnight_ms.max(NEAR_MS))..=starts_ms + (DAY_MS - since_midnight_ms).max(NEAR_MS)
}

/// Returns the window of a show, which begins no later than its doors open.
pub fn of_show(show: &ShowDetails) -> RangeInclusive<u64> {
    let (from_ms, until_ms) = around(show.starts_ms, &zone_of(show)).into_inner();
    show.doors_ms.map_or(from_ms, |doors_ms| doors_ms.min(from_ms))..=until_ms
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
        assert_eq!(of_show(&show), at(-22)..=at(6));
        assert_eq!(around(at(-19), &zone_of(&show)), at(-25)..=at(2));
        assert_eq!(of_show(&ShowDetails { doors_ms: Some(at(-30)), ..show }), at(-30)..=at(6));
    }
}
