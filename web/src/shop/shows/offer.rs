//! One category of an organised show, as it is offered to a party.

use serde::Deserialize;

use super::groups::hold_label;
use super::kinds::{Kind, current_amounts, fingerprint, standard_field};
use crate::client::api::query;
use crate::ui::money;
use crate::ui::views::{Category, Show, seats_label};
use crate::ui::visit::Visit;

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
    /// Returns those of all categories. The page works without them, so a failure gives none. The caller has found
    /// the `code` valid.
    pub async fn read(visit: &Visit, show: &Show, quantity: usize, code: &str) -> Vec<BestSeats> {
        if show.seats() == 0 || show.closed.is_some() {
            return Vec::new();
        }
        let quantity = quantity.to_string();
        let pairs = [("quantity", quantity.as_str()), ("code", code), ("consistency", "stale")];
        let path = format!("/api/shows/{}/offers{}", show.id, query(&pairs));
        visit.api.get(path).uncounted().json().await.unwrap_or_default()
    }
}

pub struct Offer {
    pub id: String,
    /// The value of its radio button.
    pub value: String,
    pub name: String,
    /// The current price, with its [`Kind::note`] and [`Kind::steps`].
    pub price: String,
    pub note: String,
    pub steps: String,
    pub minor: u64,
    pub is_seated: bool,
    /// `Stalls, row C, seats 11–12`; empty without seats.
    pub place: String,
    /// The tickets of those seats, separated by spaces.
    pub ticket_ids: String,
    pub kinds: Vec<Kind>,
    /// The field with the number of tickets at its standard price, which it may lack.
    pub standard_field: String,
    pub sells_standard: bool,
    /// The largest party that it seats together.
    pub largest: usize,
    /// `Hold 2 seats for €116.00`
    pub button: String,
    /// Why the party does not fit. `None` if it does.
    pub shortage: Option<String>,
    pub is_scarce: bool,
    pub can_wait: bool,
    pub by_name_only: bool,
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
    /// Returns the kinds other than the standard price.
    pub fn named(&self) -> Vec<&Kind> {
        self.kinds.iter().filter(|kind| !kind.name.is_empty()).collect()
    }

    /// Returns whether one of those can be bought now.
    pub fn has_choice(&self) -> bool {
        self.named().into_iter().any(Kind::is_open)
    }

    pub fn new(show: &Show, category: &Category, wanted: usize, best: &[BestSeats]) -> Offer {
        let (kinds, amounts) = (Kind::by_quantity(show, category), current_amounts(show, category, wanted));
        let standard = kinds.iter().find(|kind| kind.name.is_empty());
        let (minor, mut button) = (amounts.first().copied().unwrap_or_default(), hold_label(wanted, category.seated));
        if kinds.iter().all(|kind| kind.name.is_empty() || !kind.is_open()) && minor > 0 {
            button = format!("{button} for {}", money::of_minor(amounts.iter().sum(), &show.currency));
        }
        let shortage = shortage(category, wanted);
        let best = best.iter().find(|best| best.category_id == category.id);
        let place = best.map(|best| {
            let section = if best.section == category.name { "" } else { &best.section };
            seats_label(section, &best.row, &best.seats.iter().map(String::as_str).collect::<Vec<_>>())
        });
        Offer {
            id: category.id.clone(),
            value: fingerprint(show, category),
            name: category.name.clone(),
            price: standard.map_or_else(|| show.price(&category.price), |kind| kind.price.clone()),
            note: standard.map(|kind| kind.note.clone()).unwrap_or_default(),
            steps: standard.map(|kind| kind.steps.clone()).unwrap_or_default(),
            minor,
            is_seated: category.seated,
            place: place.unwrap_or_default(),
            ticket_ids: best.map(|best| best.ticket_ids.join(" ")).unwrap_or_default(),
            kinds,
            standard_field: standard_field(category),
            sells_standard: category.sells_standard,
            largest: category.largest_group,
            button,
            can_wait: shortage.is_some() && category.sells_standard && category.capacity.0 >= wanted as u64,
            shortage,
            is_scarce: category.counts.is_scarce(),
            by_name_only: category.by_name_only,
        }
    }
}
