//! Checks that a show has a copy of exactly its slots, and that slots and sets are within their bounds.

use std::collections::BTreeMap;

use super::Scan;
use crate::entities::Show;
use crate::id::ShowId;
use crate::limits::SET_SIZES;
use crate::query;
use crate::storage::store::{Read, StoreError};

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_slots(&mut self, id: ShowId, show: &Show) -> Result<(), StoreError> {
        let mut slots = BTreeMap::new();
        for (category_id, category) in query::categories(self.state, show)? {
            let mut sets = category.prices.iter().filter_map(|price| price.rules.tagged.set_of);
            self.holds(sets.all(|of| SET_SIZES.contains(&of)), || format!("a set is out of bounds in {category:?}"));
            let Some(slot) = category.slot else { continue };
            let is_standing = category.capacity().is_some() && category.days.is_none();
            let is_free_or_open = category.stock.free == 0 || !slot.is_closed;
            self.holds(slot.is_valid() && is_standing && is_free_or_open && show.day_count() == 1, || {
                format!("show {id} cannot have the slot {category:?}")
            });
            slots.insert(category_id, slot);
        }
        let slots = Some(slots).filter(|slots| !slots.is_empty());
        self.holds(show.tagged.slots == slots, || format!("show {id} has {:?}, not {slots:?}", show.tagged.slots));
        Ok(())
    }
}
