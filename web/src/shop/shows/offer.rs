//! One category of an organised show, as it is offered to a party.

use holdfast_language::t;
use holdfast_model::seat_maps::SeatOffer;

use super::kinds::{Kind, PARTY_MAX, fingerprint, party_max, standard_field};
use super::times::name_of;
use crate::client::api::query;
use crate::ui::views::{Category, Show};
use crate::ui::visit::Visit;
use crate::ui::when::Moment;

/// Returns those of all categories. The page works without them, so a failure gives none. The caller has found
/// the `code` valid.
pub async fn best_seats(visit: &Visit, show: &Show, quantity: usize, code: &str) -> Vec<SeatOffer<'static>> {
    if show.seats() == 0 || show.closed.is_some() {
        return Vec::new();
    }
    let quantity = quantity.to_string();
    let pairs = [("quantity", quantity.as_str()), ("code", code)];
    let path = format!("/api/shows/{}/offers{}", show.id, query(&pairs));
    visit.shared_response(&path).await.and_then(|response| response.json()).unwrap_or_default()
}

pub struct Offer {
    pub id: String,
    /// Its [`fingerprint`].
    pub value: String,
    pub name: String,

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

    /// Why the party does not fit. `None` if it does.
    pub shortage: Option<String>,
    pub is_scarce: bool,
    pub can_wait: bool,
    pub by_name_only: bool,
    /// The days on which it admits, or the end of an add-on's sale. May be empty.
    pub days: String,
    pub is_add_on: bool,
    /// The most of an add-on that one order can have.
    add_on_max: Option<usize>,
}

fn shortage(category: &Category, wanted: usize) -> Option<String> {
    match (category.shortage(), category.largest_group as usize) {
        (Some(words), _) => Some(words.to_string()),
        (None, largest) if largest >= wanted => None,
        (None, 1) if category.seated => Some(t!("event-only-single-seats-left").into()),
        (None, largest) if category.seated => Some(t!("event-at-most-count-seats", count = largest)),
        (None, largest) => Some(t!("event-only-count-left", count = largest)),
    }
}

fn sale_end(show: &Show, end: &Moment) -> String {
    let time = show.at_venue(end);
    t!("event-on-sale-until", time = format!("{}, {}", time.day, time.clock))
}

impl Offer {
    /// Names a kind for a screen reader.
    pub fn label(&self, kind: &Kind) -> String {
        if kind.name.is_empty() { self.name.clone() } else { format!("{}, {}", self.name, kind.name) }
    }

    /// Returns how many tickets or sets of a kind one order can have.
    pub fn most(&self, show: &Show, kind: &Kind) -> usize {
        self.add_on_max.unwrap_or(party_max(show)).min(self.largest).min(kind.most) / kind.size
    }

    pub fn new(show: &Show, category: &Category, wanted: usize, best: &[SeatOffer]) -> Offer {
        let mut kinds = Kind::of(show, category);
        let largest = if category.has_ended() { 0 } else { category.largest_group as usize };
        for kind in kinds.iter_mut().filter(|kind| kind.note.is_empty()) {
            if (1..kind.size).contains(&largest) {
                kind.note = t!("event-only-count-left", count = largest);
            } else if kind.name.is_empty() && category.entry.is_some() && !category.prices.is_empty() {
                kind.note = t!("standard").into();
            }
        }
        let shortage = shortage(category, if category.is_add_on() { 1 } else { wanted });
        let best = best.iter().find(|best| best.category_id == category.id);
        let place = best.map(|best| best.label(if best.section == category.name { "" } else { &best.section }));
        let limit = category.buyer_limit.map_or(PARTY_MAX, |limit| PARTY_MAX.min(limit as usize));
        let add_on_max = category.is_add_on().then_some(limit);
        // A slot is usually named by its time.
        let (name, entry) = match &category.entry {
            Some(entry) if entry.from == name_of(category) => (entry.sentence(), None),
            entry => (category.name.to_string(), entry.as_ref().map(|entry| entry.sentence())),
        };
        Offer {
            id: category.id.to_string(),
            value: fingerprint(show, category),
            name,

            is_seated: category.seated,
            place: place.unwrap_or_default(),
            ticket_ids: best
                .map(|best| Vec::from_iter(best.ticket_ids.iter().map(ToString::to_string)).join(" "))
                .unwrap_or_default(),
            kinds,
            standard_field: standard_field(category),
            sells_standard: category.sells_standard(),
            largest,
            can_wait: category.sells_standard()
                && !category.has_ended()
                && (category.largest_group as usize) < category.buyer_limit.and(add_on_max).unwrap_or(party_max(show))
                && category.free < category.capacity,
            shortage,
            is_scarce: category.counts().is_scarce(),
            by_name_only: category.by_name_only.is_some(),
            days: match &category.sale_ends_at {
                Some(end) if !category.has_ended() => sale_end(show, end),
                _ => entry.unwrap_or_else(|| show.days_label(category)),
            },
            add_on_max,
            is_add_on: category.is_add_on(),
        }
    }
}
