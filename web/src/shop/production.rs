//! The dates of a production as one card. The dates that it needs are found once, so a card costs the same for any
//! number of them.

use std::sync::Arc;

use crate::ui::views::{Card, Show};

/// The additional dates that a card in a list names.
const DATES_MAX: usize = 3;

#[derive(Clone)]
pub struct Production {
    /// The soonest first.
    pub dates: Vec<Arc<Show>>,
    /// The first date on sale, or else the first.
    first: Arc<Show>,
    cheapest: Arc<Show>,
}

impl Production {
    /// Returns `None` without a date.
    pub fn new(dates: Vec<Arc<Show>>) -> Option<Production> {
        let on_sale = || dates.iter().filter(|show| show.is_on_sale());
        let first = on_sale().next().or(dates.first())?;
        let lowest = |show: &&Arc<Show>| show.lowest_price.as_ref().and_then(|price| price.minor(show.currency));
        let cheapest = on_sale().filter(|show| show.currency == first.currency).min_by_key(lowest).unwrap_or(first);
        Some(Production { first: first.clone(), cheapest: cheapest.clone(), dates })
    }

    /// Returns the card of its first date on sale, with the lowest price of all.
    pub fn card(&self) -> Card {
        let others = self.dates.iter().filter(|show| show.id != self.first.id).take(DATES_MAX);
        Card {
            price: self.cheapest.price_from(),
            dates: others.map(|show| Card::of(show)).collect(),
            more_dates: self.dates.len().saturating_sub(1 + DATES_MAX),
            ..Card::of(&self.first)
        }
    }
}
