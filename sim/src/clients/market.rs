//! What clients tell each other outside the shop: links of transfers, listings, codes, and gates.

use std::collections::BTreeMap;
use std::time::Duration;

use rand::RngExt;
use rand::rngs::SmallRng;

use super::trade::{Code, Gate};

/// The number of newest items among which a client picks. It is small, so that clients often race for the same one.
const NEWEST: usize = 3;

/// An offered transfer.
#[derive(Debug, Clone)]
pub struct Link {
    pub transfer: String,
    pub token: String,
}

/// A ticket that its buyer has listed for resale.
#[derive(Debug, Clone)]
pub struct Offer {
    pub ticket: String,
    pub listing: String,
    pub price_minor: u64,
}

/// A code that a holder has seen. Holders keep their old ones, as screenshots.
#[derive(Debug, Clone)]
pub struct SignedCode {
    pub code: Code,
    pub text: String,
    pub show: Option<String>,
}

/// The shared knowledge of all clients. Nothing is removed, so clients also try used links and ended listings.
#[derive(Debug, Default)]
pub struct Market {
    pub links: Vec<Link>,
    pub offers: Vec<Offer>,
    /// The tickets whose listing somebody has paid for.
    pub resold: Vec<String>,
    pub codes: Vec<SignedCode>,
    /// The tickets that their holders have offered or listed, so that they may have several codes.
    pub traded: Vec<String>,
    /// The gate of each organised show.
    pub gates: BTreeMap<String, Gate>,
    pub venue: Venue,
    /// The show that parties compete for, its category, and the time until which they do.
    pub tiny_show: Option<(String, String, Duration)>,
}

/// What the clients of the venue tell each other.
#[derive(Debug, Default)]
pub struct Venue {
    /// The show on sale, with its categories.
    pub on_sale: Option<(String, Vec<String>)>,
    /// The id and the token of the invitation that each address has not opened yet.
    pub invitations: BTreeMap<String, (String, String)>,
    /// The seats of that show which patrons have locked.
    pub locked_seats: Vec<String>,
    /// The issued and the paid orders, each after its show.
    pub orders: Vec<(String, String)>,
    /// The holds, also those that have ended, each after its show.
    pub holds: Vec<(String, String)>,
}

impl Venue {
    /// Notes locked seats, unless their response was so late that another show is on sale now.
    pub fn note_locks(&mut self, show: &str, seats: impl Iterator<Item = String>) {
        if self.on_sale.as_ref().is_some_and(|(on_sale, _)| on_sale == show) {
            self.locked_seats.extend(seats);
        }
    }
}

impl Market {
    pub fn add_code(&mut self, signed: SignedCode) {
        if self.codes.iter().all(|known| known.code != signed.code) {
            self.codes.push(signed);
        }
    }
}

/// Picks one of the newest items.
pub fn recent<T: Clone>(rng: &mut SmallRng, items: &[T]) -> Option<T> {
    any(rng, &items[items.len().saturating_sub(NEWEST)..])
}

/// Picks any item.
pub fn any<T: Clone>(rng: &mut SmallRng, items: &[T]) -> Option<T> {
    items.get(rng.random_range(0..items.len().max(1))).cloned()
}
