//! The first ticket of a file in words. A misread column is seen there before anything is sold.

use super::tickets::{Listing, Ticket};
use crate::moment::Zone;

impl Listing {
    /// Returns the first good line in words: `Line 2 is read as “Gala”: 46.00 USD, seat 19`.
    pub fn first_in_words(&self) -> Option<String> {
        let (line, ticket) = self.tickets().next()?;
        Some(format!("Line {line} is read as {}", in_words(ticket)))
    }
}

fn in_words(ticket: &Ticket) -> String {
    let Ticket { title, price, event_name, venue, section, row, seat, starts_ms, zone, .. } = ticket;
    let event = event_name.as_ref().filter(|event| *event != title);
    let mut words = format!("“{title}”: {} {}", price.plain(), price.currency);
    let places = [("venue", venue), ("section", section), ("row", row), ("seat", seat)];
    let places = places.into_iter().filter_map(|(name, text)| Some((name, text.as_ref()?)));
    for (name, text) in event.map(|event| ("event", event)).into_iter().chain(places) {
        words.push_str(&format!(", {name} {text}"));
    }
    if let Some(starts) = starts_ms.and_then(|ms| zone.clone().unwrap_or_else(Zone::utc).show(ms)) {
        words.push_str(&format!(", {starts}"));
    }
    words
}
