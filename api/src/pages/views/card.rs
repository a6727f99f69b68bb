//! A show in a list, and at the top of its page: a picture or a poster, name, date, venue and the lowest price.

use xxhash_rust::xxh3::xxh3_64;

use super::Seat;
use super::show::{Picture, Show};
use crate::pages::when::VenueTime;

/// The colour schemes of posters in the stylesheet.
const POSTERS: u64 = 8;

/// A state that buyers should know of.
#[derive(Clone)]
pub struct Tag {
    /// The style class of its colour.
    pub tone: &'static str,
    pub words: String,
}

#[derive(Clone)]
pub struct Card {
    pub path: String,
    pub name: String,
    pub starts: VenueTime,
    pub venue: String,
    pub picture: Option<Picture>,
    /// `from $45.00`; empty if no ticket is free.
    pub price: String,
    pub tag: Option<Tag>,
    /// Further dates of the same production.
    pub dates: Vec<Card>,
}

impl Card {
    pub fn of(show: &Show) -> Card {
        let off = show.closed_words().or_else(|| show.counts.shortage().map(str::to_string));
        let scarce = show.counts.is_scarce().then(|| Tag { tone: "wait", words: "Few left".into() });
        Card {
            path: show.path(),
            name: show.name.clone(),
            starts: show.starts(),
            venue: show.venue.clone(),
            picture: show.picture.clone(),
            price: show.price_from(),
            tag: off.map(|words| Tag { tone: "off", words }).or(scarce),
            dates: Vec::new(),
        }
    }

    /// Returns the card of a ticket's event. Without a price, it says that no ticket is left.
    pub fn of_seat(seat: &Seat, price: Option<String>) -> Option<Card> {
        Some(Card {
            path: format!("/events{}", seat.event_path()?),
            name: seat.event_name.clone()?,
            starts: seat.starts()?,
            venue: seat.venue.clone().unwrap_or_default(),
            picture: None,
            tag: price.is_none().then(|| Tag { tone: "off", words: "No tickets left now".into() }),
            price: price.unwrap_or_default(),
            dates: Vec::new(),
        })
    }

    /// Returns one card for each production: the first of those with one name and venue, with the others as its dates.
    pub fn by_production(cards: impl Iterator<Item = Card>) -> Vec<Card> {
        let mut productions: Vec<Card> = Vec::new();
        for card in cards {
            match productions.iter_mut().find(|first| first.name == card.name && first.venue == card.venue) {
                Some(first) => first.dates.push(card),
                None => productions.push(card),
            }
        }
        productions
    }

    /// Returns the number of its poster's colour scheme, which is the same for all dates.
    pub fn poster(&self) -> u64 {
        xxh3_64(self.name.as_bytes()) % POSTERS
    }
}
