//! The free places of a date, as an import takes and returns them.

use std::collections::BTreeMap;

use holdfast_ledger::entities::{Category, Occupancy, Show};
use holdfast_ledger::id::CategoryId;

pub struct Places {
    show: Show,
    /// Their `stock.free` ignores the show's capacity.
    categories: BTreeMap<CategoryId, Category>,
    occupancy: Occupancy,
}

impl Places {
    pub fn new(show: &Show, categories: &[(CategoryId, Category)]) -> Places {
        let occupancy = Occupancy::new(show.capacity(), categories.iter().map(|(_, category)| category));
        let mut categories = BTreeMap::from_iter(categories.iter().cloned());
        categories.values_mut().for_each(|category| category.stock.free = category.own_free());
        Places { show: show.clone(), categories, occupancy }
    }

    /// Sells one place. Returns `false` if the category, or one of its days, is full.
    pub fn take(&mut self, id: CategoryId) -> bool {
        let Some(category) = self.categories.get_mut(&id) else { return false };
        if self.occupancy.allows(category, category.stock.free) == 0 {
            return false;
        }
        (category.stock.free, category.stock.sold) = (category.stock.free - 1, category.stock.sold + 1);
        self.occupancy.add(category, 1);
        true
    }

    pub fn release(&mut self, id: CategoryId) {
        let Some(category) = self.categories.get_mut(&id) else { return };
        (category.stock.free, category.stock.sold) = (category.stock.free + 1, category.stock.sold.saturating_sub(1));
        self.occupancy.remove(category, 1);
    }

    /// Returns the number of tickets that can still be sold together, without add-ons.
    pub fn free(&self) -> usize {
        self.show.stock_of(self.categories.values(), |_| true).free as usize
    }
}
