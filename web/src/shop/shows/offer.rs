//! One category of an organised show, as it is offered to a party.

use serde::Deserialize;

use super::groups::hold_words;
use crate::ui::money;
use crate::ui::money::AmountExt;
use crate::ui::views::{Category, Show, seats_words};
use crate::ui::visit::Visit;

/// Starts the names of the fields with the number of tickets at a named price.
pub const NAMED: &str = "named-";

/// The seats that the party would get in a category.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BestSeats {
    category_id: String,
    section: String,
    row: String,
    seats: Vec<String>,
    ticket_ids: Vec<String>,
}

impl BestSeats {
    /// Returns those of all categories. The page works without them, so a failure gives none.
    pub async fn read(visit: &Visit, show: &Show, quantity: usize) -> Vec<BestSeats> {
        if show.seats() == 0 || show.closed.is_some() {
            return Vec::new();
        }
        let path = format!("/api/shows/{}/offers?quantity={quantity}&consistency=stale", show.id);
        visit.api.get(path).uncounted().json().await.unwrap_or_default()
    }
}

/// A named price of an offer.
pub struct Concession {
    pub field: String,
    pub name: String,
    pub price: String,
    pub minor: u64,
}

pub struct Offer {
    pub id: String,
    /// The value of its radio button.
    pub value: String,
    pub name: String,
    pub price: String,
    pub minor: u64,
    pub is_seated: bool,
    /// `Stalls, row C, seats 11–12`; empty without seats.
    pub place: String,
    /// The tickets of those seats, separated by spaces.
    pub ticket_ids: String,
    pub concessions: Vec<Concession>,
    /// `Hold 2 seats for €116.00`
    pub button: String,
    /// Why the party does not fit. `None` if it does.
    pub shortage: Option<String>,
    pub is_scarce: bool,
    pub can_wait: bool,
    pub by_name_only: bool,
}

/// Returns a category with all its prices, so that a change since the buyer saw them is noticed.
pub fn fingerprint(show: &Show, category: &Category) -> String {
    let named = category.prices.iter().map(|named| format!("{}:{}", named.name, named.price.plain(&show.currency)));
    let standard = format!("{}={}", category.id, category.price.plain(&show.currency));
    std::iter::once(standard).chain(named).collect::<Vec<_>>().join(",")
}

pub fn concession_field(category: &Category, number: usize) -> String {
    format!("{NAMED}{}-{number}", category.id)
}

fn shortage(category: &Category, wanted: usize) -> Option<String> {
    match (category.counts.shortage(), category.largest_group) {
        (Some(words), _) => Some(words.to_string()),
        (None, largest) if largest >= wanted => None,
        (None, 1) if category.seated => Some("Only single seats are left".into()),
        (None, largest) if category.seated => Some(format!("At most {largest} seats together")),
        (None, largest) => Some(format!("Only {largest} left")),
    }
}

impl Offer {
    pub fn new(show: &Show, category: &Category, wanted: usize, best: &[BestSeats]) -> Offer {
        let concessions = category.prices.iter().enumerate().map(|(number, named)| Concession {
            field: concession_field(category, number),
            name: named.name.clone(),
            price: show.price(&named.price),
            minor: named.price.minor_in(&show.currency).unwrap_or_default(),
        });
        let minor = category.price.minor_in(&show.currency).unwrap_or_default();
        let mut button = hold_words(wanted, category.seated);
        if category.prices.is_empty() && minor > 0 {
            button = format!("{button} for {}", money::of_minor(minor.saturating_mul(wanted as u64), &show.currency));
        }
        let shortage = shortage(category, wanted);
        let best = best.iter().find(|best| best.category_id == category.id);
        let place = best.map(|best| {
            let section = if best.section == category.name { "" } else { &best.section };
            seats_words(section, &best.row, &best.seats.iter().map(String::as_str).collect::<Vec<_>>())
        });
        Offer {
            id: category.id.clone(),
            value: fingerprint(show, category),
            name: category.name.clone(),
            price: show.price(&category.price),
            minor,
            is_seated: category.seated,
            place: place.unwrap_or_default(),
            ticket_ids: best.map(|best| best.ticket_ids.join(" ")).unwrap_or_default(),
            concessions: concessions.collect(),
            button,
            can_wait: shortage.is_some() && category.capacity.0 >= wanted as u64,
            shortage,
            is_scarce: category.counts.is_scarce(),
            by_name_only: category.by_name_only,
        }
    }
}
