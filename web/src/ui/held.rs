//! The tickets that a visitor holds, grouped by show.

use holdfast_ledger::show_times::RUNNING_MS;
use holdfast_model::held::HeldView;
use holdfast_model::orders::lines::{Counted, when_of};
use holdfast_model::times::VenueTime;
use holdfast_printing::{Code, CodeTooLong};

use super::views::Seat;
use crate::client::api::{Api, query};
use crate::client::error::PageError;

const HOUR_MS: u64 = 3_600_000;
/// The day of a show begins at the venue's midnight, but at least this long before its start.
const BEFORE_MS: u64 = 6 * HOUR_MS;
/// Reading ends after this many requests, or once it has this many tickets.
const REQUESTS_MAX: usize = 50;
const TICKETS_MAX: usize = 1_000;
const ORDERS_PER_REQUEST: &str = "20";

/// A ticket as its holder sees it.
pub type Held = HeldView<'static>;

/// Returns its QR code; `None` while it is listed. `site` is the URL of the pages.
pub fn qr_code(ticket: &Held, site: &str) -> Result<Option<Code>, PageError> {
    let code = ticket.code.as_ref().or(ticket.token.as_ref()).map(|code| Code::of_ticket(site, code));
    code.transpose().map_err(|CodeTooLong| PageError::ours())
}

/// Returns the visitor's tickets, newest order first, and whether those are all. Only the first request counts
/// towards their rate limit, and only if `is_counted`. Each request has the parameters `options`.
pub async fn read_all(api: &Api, options: &[(&str, &str)], is_counted: bool) -> Result<(Vec<Held>, bool), PageError> {
    let (mut tickets, mut cursor) = (Vec::new(), String::new());
    for _ in 0..REQUESTS_MAX {
        let asked = query(&[&[("limit", ORDERS_PER_REQUEST), ("cursor", cursor.as_str())], options].concat());
        let request = api.get(format!("/api/users/me/tickets{asked}"));
        let response = if is_counted && cursor.is_empty() { request } else { request.uncounted() }.send().await?;
        tickets.extend(response.json::<Vec<Held>>()?);
        match response.next_cursor() {
            None => return Ok((tickets, true)),
            Some(_) if tickets.len() >= TICKETS_MAX => break,
            Some(next) => cursor = next,
        }
    }
    Ok((tickets, false))
}

/// The visitor's tickets for one show. There is at least one.
#[derive(Debug, Clone)]
pub struct Group {
    pub tickets: Vec<Held>,
}

impl Group {
    /// Groups tickets by their page, the soonest show first. Tickets without a date come last.
    pub fn all(mut tickets: Vec<Held>) -> Vec<Group> {
        // The tickets of one order stay in the order of its lines.
        tickets.sort_by_key(|ticket| (ticket.key(), ticket.order_id));
        let groups = tickets.chunk_by(|a, b| a.key() == b.key());
        let mut groups: Vec<Group> = groups.map(|tickets| Group { tickets: tickets.to_vec() }).collect();
        groups.sort_by_key(|group| group.first().seat.starts_ms().unwrap_or(u64::MAX));
        groups
    }

    pub fn first(&self) -> &Held {
        &self.tickets[0]
    }

    fn seats(&self) -> Vec<&Seat> {
        self.tickets.iter().map(|ticket| &ticket.seat).collect()
    }

    /// Returns the show's start, or the days of the tickets if each names some. Add-ons do not count.
    pub fn when(&self) -> Option<VenueTime> {
        when_of(&self.seats())
    }

    /// `2 tickets`
    pub fn count(&self) -> String {
        Counted::of(self.seats()).label()
    }

    pub fn is_used(&self) -> bool {
        self.tickets.iter().all(|ticket| ticket.admitted_at.is_some())
    }

    /// Returns the start and the end of the show's days, in milliseconds since the Unix epoch.
    pub fn day_ms(&self) -> Option<(u64, u64)> {
        let seat = &self.first().seat;
        let starts_ms = seat.starts_ms()?;
        let local = seat.zone().field(starts_ms)?;
        let (hours, minutes) = local.split_once('T')?.1.split_once(':')?;
        let since_midnight_ms = hours.parse::<u64>().ok()? * HOUR_MS + minutes.get(..2)?.parse::<u64>().ok()? * 60_000;
        let until_ms = starts_ms.saturating_add(RUNNING_MS).max(seat.lasts_until_ms().unwrap_or(0));
        Some((starts_ms.saturating_sub(since_midnight_ms.max(BEFORE_MS)), until_ms))
    }

    pub fn has_passed(&self, now_ms: u64) -> bool {
        self.day_ms().is_some_and(|(_, until_ms)| until_ms <= now_ms)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ui::views::sample;

    #[test]
    fn the_day_of_a_show_begins_at_the_venues_midnight_or_six_hours_before_it() {
        for (starts_at, hours_before) in [("2031-07-26T02:00:00.000Z", 19), ("2031-07-26T08:00:00.000Z", 6)] {
            let ticket = json!({
                "ticketId": "t", "orderId": "o", "orderNumber": "1", "title": "Seat", "currency": "USD",
                "startsAt": starts_at, "timeZone": "America/Los_Angeles",
            });
            let group = Group { tickets: vec![sample::response(ticket)] };
            let starts_ms = group.first().seat.starts_ms().unwrap();
            assert_eq!(group.day_ms(), Some((starts_ms - hours_before * HOUR_MS, starts_ms + RUNNING_MS)));
        }
    }
}
