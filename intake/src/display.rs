//! Formats amounts and tickets, so that the pages and the emails write them alike.

use std::fmt::Display;

/// Formats digits such as `1250.00` with their currency and the given separators: `$1,250.00`, `5,000 JPY`.
pub fn money(digits: &str, currency: &str, group: char, decimal: char) -> String {
    let number = match digits.split_once('.') {
        Some((whole, decimals)) => format!("{}{decimal}{decimals}", in_groups(whole, group)),
        None => in_groups(digits, group),
    };
    match currency {
        "USD" => format!("${number}"),
        "EUR" => format!("€{number}"),
        "GBP" => format!("£{number}"),
        _ => format!("{number}\u{a0}{currency}"),
    }
}

/// Formats digits in groups of three: `1,250`.
pub fn in_groups(digits: &str, separator: char) -> String {
    let mut grouped = String::with_capacity(digits.len() + 8);
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            grouped.push(separator);
        }
        grouped.push(digit);
    }
    grouped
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
        RefundDeadline::Passed => "This event has no refunds.".into(),
        RefundDeadline::At(end) => format!("You can request a refund until {end}."),
        RefundDeadline::None if rule.is_empty() => "The organiser decides each refund request.".into(),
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
            doors: doors.map(|clock| format!("Doors open {clock}")).unwrap_or_default(),
            seller: if organiser.is_empty() { String::new() } else { format!("Presented by {organiser}") },
            refund_rule: refund_terms(deadline, rule),
            is_daily: false,
        }
    }

    /// Adds the length of the show. One of more than 24 hours admits once a day.
    pub fn lasting(self, starts_ms: Option<u64>, ends_ms: Option<u64>) -> ShowNotes {
        ShowNotes {
            is_daily: starts_ms.zip(ends_ms).is_some_and(|(starts, ends)| ends > starts + 24 * 3_600_000),
            ..self
        }
    }

    /// Adds the end of the show, unless `end` is empty.
    pub fn ending(mut self, end: &str) -> ShowNotes {
        match (self.doors.is_empty(), end.is_empty()) {
            (_, true) => {}
            (true, false) => self.doors = format!("Ends {end}"),
            (false, false) => self.doors.push_str(&format!(", ends {end}")),
        }
        self
    }

    pub fn lines(&self) -> Vec<String> {
        let lines = [&self.doors, &self.seller, &self.refund_rule].into_iter().flat_map(|text| text.lines());
        lines.filter(|line| !line.is_empty()).map(String::from).collect()
    }
}

/// Returns what a ticket's title adds to its event and its place: `Reduced` for `Hamlet, Stalls (Reduced)` in the
/// section `Stalls`. Rows or a price after the section's name add nothing either, as in `Stalls A-F`.
pub fn ticket_kind<'a>(title: &'a str, event: &str, section: Option<&str>, place: &str) -> &'a str {
    let kind = title.strip_prefix(event).and_then(|rest| rest.strip_prefix(", ")).unwrap_or(title);
    if event.contains(kind) || place.to_lowercase().contains(&kind.to_lowercase()) {
        return "";
    }
    let Some(rest) = section.and_then(|section| kind.strip_prefix(section)) else { return kind };
    let (rows, price_name) = rest.strip_suffix(')').and_then(|rest| rest.split_once(" (")).unwrap_or((rest, ""));
    let is_own_row = |row: &str| place.split(", ").any(|part| part.strip_prefix("row ") == Some(row));
    let is_price = |words: &str| words.strip_prefix("at ").is_some_and(|price| price.parse::<f64>().is_ok());
    let adds_nothing = |words: &str| is_row_range(words) || is_own_row(words) || is_price(words);
    if rows.is_empty() || rows.strip_prefix(' ').is_some_and(adds_nothing) { price_name } else { kind }
}

/// Returns whether a text names rows as a category does that is called after them: `A-F`, or `1-5, 8`.
fn is_row_range(text: &str) -> bool {
    let is_row = |row: &str| (1..=2).contains(&row.len()) && row.bytes().all(|byte| byte.is_ascii_alphanumeric());
    text.contains(['-', '–', ',']) && text.split(['-', '–', ',']).map(str::trim).all(is_row)
}

/// Returns whether the name of a category says that it has wheelchair spaces.
pub fn names_wheelchair_spaces(category: &str) -> bool {
    let name = category.to_lowercase();
    ["wheelchair", "accessible"].iter().any(|word| name.contains(word))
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
pub const SELLERS_CODE: &str =
    "This code is from the seller, not from the event's organiser. It admits only where the seller scans it.";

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
