//! Formats amounts and tickets, so that the pages and the emails write them alike.

use std::fmt::Display;

use holdfast_language::t;
use holdfast_language::{DateStyle, LocalTime, Locale};
use holdfast_ledger::show_times::lasts_several_days;

/// Formats digits such as `1250.00` with their currency: `$1,250.00`, `5,000 JPY`.
pub fn money(digits: &str, currency: &str) -> String {
    let number = Locale::current().numbers.format(digits);
    let symbol = match currency {
        "USD" => "$",
        "EUR" => "€",
        "GBP" => "£",
        _ => return format!("{number}\u{a0}{currency}"),
    };
    t!("money", symbol, number)
}

/// Joins items as `A and B`.
pub fn list(items: Vec<String>) -> String {
    items.into_iter().reduce(|first, next| t!("event-first-and-next", first, next)).unwrap_or_default()
}

/// Names days by their numbers and their dates, such as `2031-07-05`: `Sat 5 Jul`, or `Fri 4 Jul – Sun 6 Jul`.
pub fn days<'a>(days: impl IntoIterator<Item = (u32, &'a str)>) -> String {
    days_in(DateStyle::WithoutYear, days)
}

/// Like [`days`], with the year, which a receipt needs.
pub fn days_with_year<'a>(days: impl IntoIterator<Item = (u32, &'a str)>) -> String {
    days_in(DateStyle::Full, days)
}

fn days_in<'a>(style: DateStyle, days: impl IntoIterator<Item = (u32, &'a str)>) -> String {
    let name = |(_, date): &(u32, &str)| {
        let mut parts = date.split('-');
        let (year, month, day) =
            (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?, parts.next()?.parse().ok()?);
        Some(Locale::current().date(style, LocalTime { year, month, day, hour: 0, minute: 0 }))
    };
    let days: Vec<_> = days.into_iter().collect();
    let runs = days.chunk_by(|one, next| one.0 + 1 == next.0).flat_map(|run| match run {
        [first, _, .., last] => Vec::from_iter(name(first).zip(name(last)).map(|(from, to)| format!("{from} – {to}"))),
        _ => run.iter().filter_map(name).collect(),
    });
    list(runs.collect())
}

/// Adds to a ticket's kind the [`days`] that it names, or that it is an add-on: `Saturday · Sat 5 Jul`.
pub fn kind_with_days(kind: &str, days: &str, is_add_on: bool) -> String {
    let parts = [kind, if is_add_on { t!("add-on-no-admission") } else { days }];
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" · ")
}

/// Formats a place as `Section 12, row 4, seat 7` or `Balcony, row A, seats 1–2`. `seats` has their labels and number.
pub fn seats(section: Option<&str>, row: Option<&str>, seats: Option<(&str, usize)>) -> String {
    let is_name = |section: &str| section.chars().filter(|character| character.is_alphabetic()).count() > 2;
    let section = section.map(|section| if is_name(section) { section.into() } else { t!("place-section", section) });
    match (section, row, seats) {
        (section, None, None) => section.unwrap_or_default(),
        (Some(section), Some(row), Some((seats, count))) => t!("place-section-row-seats", section, row, seats, count),
        (Some(section), Some(row), None) => t!("place-section-row", section, row),
        (Some(section), None, Some((seats, count))) => t!("place-section-seats", section, seats, count),
        (None, Some(row), Some((seats, count))) => t!("place-row-seats", row, seats, count),
        (None, Some(row), None) => t!("place-row", row),
        (None, None, Some((seats, count))) => t!("place-seats", seats, count),
    }
}

/// Returns a venue with its city, unless it names that already: `Town Hall, Leeds`. Either may be empty.
pub fn venue_with_city(venue: &str, city: &str) -> String {
    let is_named = venue.split(',').any(|part| part.trim().to_lowercase() == city.to_lowercase());
    match (venue, city) {
        ("", city) => city.into(),
        (venue, city) if city.is_empty() || is_named => venue.into(),
        (venue, city) => format!("{venue}, {city}"),
    }
}

/// Returns a venue with its street address and its city. A part that is empty, or in the one before it, is left out.
pub fn venue_with_address(venue: &str, address: &str, city: &str) -> String {
    match address {
        "" => venue_with_city(venue, city),
        _ if venue_with_city(venue, city) == venue => format!("{venue}, {address}"),
        _ => format!("{venue}, {}", venue_with_city(address, city)),
    }
}

/// The time until which buyers may request a refund.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RefundDeadline {
    None,
    /// Formatted in the venue's time zone.
    At(String),
    Passed,
}

/// Returns the deadline for refunds, and in a further line the organiser's own rule.
pub fn refund_terms(deadline: &RefundDeadline, rule: &str) -> String {
    let deadline = match deadline {
        RefundDeadline::Passed => t!("event-no-refunds").into(),
        RefundDeadline::At(end) => t!("event-can-request-refund-until", end),
        RefundDeadline::None if rule.is_empty() => t!("event-organiser-decides-each-refund").into(),
        RefundDeadline::None => String::new(),
    };
    format!("{deadline}\n{rule}").trim().to_string()
}

/// What a ticket's page, email, PDF and calendar entry say about an organised show. Unknown parts are empty.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ShowNotes {
    /// The times at which the doors open and the show ends.
    pub doors: String,
    pub seller: String,
    /// May have several lines.
    pub refund_rule: String,
    /// Whether a ticket admits once on each day.
    pub is_daily: bool,
}

impl ShowNotes {
    /// `doors` is a time of day at the venue.
    pub fn new(doors: Option<&str>, organiser: &str, deadline: &RefundDeadline, rule: &str) -> ShowNotes {
        ShowNotes {
            doors: doors.map(|clock| t!("event-doors-open-clock", clock)).unwrap_or_default(),
            seller: if organiser.is_empty() { String::new() } else { t!("event-presented-by-organiser", organiser) },
            refund_rule: refund_terms(deadline, rule),
            is_daily: false,
        }
    }

    /// Adds the length of the show. One of more than 24 hours admits once a day.
    pub fn lasting(self, starts_ms: Option<u64>, ends_ms: Option<u64>) -> ShowNotes {
        ShowNotes {
            is_daily: starts_ms.zip(ends_ms).is_some_and(|(starts, ends)| lasts_several_days(starts, ends)),
            ..self
        }
    }

    /// Adds the end of the show, unless `end` is empty.
    pub fn ending(mut self, end: &str) -> ShowNotes {
        match (self.doors.is_empty(), end.is_empty()) {
            (_, true) => {}
            (true, false) => self.doors = t!("ends-end", end),
            (false, false) => self.doors = t!("event-doors-ends-end", doors = self.doors, end),
        }
        self
    }

    /// Leaves out the doors and the end of the whole show, which a ticket for some of its days does not cover.
    pub fn of_day_ticket(self) -> ShowNotes {
        ShowNotes { doors: String::new(), ..self }
    }

    pub fn lines(&self) -> Vec<String> {
        let lines = [&self.doors, &self.seller, &self.refund_rule].into_iter().flat_map(|text| text.lines());
        lines.filter(|line| !line.is_empty()).map(String::from).collect()
    }
}

/// Returns what a ticket's title adds to its event and its place: `Reduced` for `Hamlet, Stalls (Reduced)` in the
/// section `Stalls`. It is for tickets whose category is not known; see [`category_kind`].
pub fn ticket_kind<'a>(title: &'a str, event: &str, place: [Option<&str>; 3]) -> &'a str {
    let kind = title.strip_prefix(event).and_then(|rest| rest.strip_prefix(", ")).unwrap_or(title);
    if is_repeated(kind, event, place) {
        return "";
    }
    let Some(rest) = place[0].and_then(|section| kind.strip_prefix(section)) else { return kind };
    let (rows, price_name) = rest.strip_suffix(')').and_then(|rest| rest.split_once(" (")).unwrap_or((rest, ""));
    if adds_nothing(rows, place[1]) { price_name } else { kind }
}

/// Returns what a category and a named price add to a ticket's event and place: `Reduced` for the category `Stalls` in
/// the section `Stalls`, and `Premium (Reduced)` for another one.
pub fn category_kind(category: &str, price_name: Option<&str>, event: &str, place: [Option<&str>; 3]) -> String {
    let after_section = place[0].and_then(|section| category.strip_prefix(section));
    match price_name {
        _ if after_section.is_some_and(|rest| adds_nothing(rest, place[1])) => price_name.unwrap_or_default().into(),
        Some(price_name) => format!("{category} ({price_name})"),
        None if is_repeated(category, event, place) => String::new(),
        None => category.into(),
    }
}

/// Returns whether the event's name or the place says these words already.
fn is_repeated(words: &str, event: &str, [section, row, seat]: [Option<&str>; 3]) -> bool {
    let place = seats(section, row, seat.map(|seat| (seat, 1)));
    event.contains(words) || place.to_lowercase().contains(&words.to_lowercase())
}

/// Returns whether a category's name has only rows or a price after the name of its section, as `Stalls A-F` has.
fn adds_nothing(after_section: &str, row: Option<&str>) -> bool {
    let is_price = |words: &str| words.strip_prefix("at ").is_some_and(|price| price.parse::<f64>().is_ok());
    let is_filler = |words: &str| is_row_range(words) || row == Some(words) || is_price(words);
    after_section.is_empty() || after_section.strip_prefix(' ').is_some_and(is_filler)
}

/// Returns whether a text names rows as a category does that is called after them: `A-F`, or `1-5, 8`.
fn is_row_range(text: &str) -> bool {
    let is_row = |row: &str| (1..=2).contains(&row.len()) && row.bytes().all(|byte| byte.is_ascii_alphanumeric());
    text.contains(['-', '–', ',']) && text.split(['-', '–', ',']).map(str::trim).all(is_row)
}

/// Returns whether the name of a category says that it has wheelchair spaces.
pub fn names_wheelchair_spaces(category: &str) -> bool {
    let name = category.to_lowercase();
    ["wheelchair", "accessible", "rollstuhl", "ruedas"].iter().any(|word| name.contains(word))
}

/// Returns the identity of an organised show's calendar entry. Calendars have stored it, so it never changes.
pub fn calendar_id_of_show(show: impl Display) -> String {
    format!("/shows/{show}")
}

/// Like [`calendar_id_of_show`], for a loose ticket.
pub fn calendar_id_of_ticket(order: impl Display, ticket: impl Display) -> String {
    format!("{order} {ticket}")
}

/// What the buyer of a loose ticket reads next to its code.
pub fn sellers_code() -> &'static str {
    t!("event-code-from-seller-not")
}

/// Tells a seller how the shop pays them, or that it does not.
pub fn payout_terms(is_enabled: bool, fee_percent: &str, delay_days: u32) -> String {
    if !is_enabled {
        return "This shop does not pay out: the buyers' money goes to its operator. \
                Unless that is you, agree with them how you are paid."
            .into();
    }
    let fee = if fee_percent == "0" { "without a fee".into() } else { format!("less a fee of {fee_percent} %") };
    let when = match delay_days {
        0 => "once the event is over".into(),
        1 => "one day after the event".into(),
        days => format!("{days} days after the event"),
    };
    format!("The shop pays you the price {fee}. It becomes due {when}.")
}
