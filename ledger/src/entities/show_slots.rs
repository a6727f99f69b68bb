//! The times of a show's slots. Since version 12 of the cluster.
//!
//! A show has a copy of its slots, from which tickets read their time. So a new start writes no ticket.

use std::ops::Range;

use super::show::Show;
use super::slot::{ClockChange, MINUTE_MS, Slot};
use crate::id::CategoryId;

impl Show {
    pub fn is_timed(&self) -> bool {
        self.tagged.slots.is_some()
    }

    pub fn slot_of(&self, category: CategoryId) -> Option<Slot> {
        self.tagged.slots.as_ref()?.get(&category).copied()
    }

    /// Returns the times of a slot, in milliseconds since the Unix epoch. A time that the clocks repeat is the first,
    /// and one that they skip is as much later as they jump.
    pub fn slot_span(&self, slot: Slot) -> Range<u64> {
        let starts_ms = self.details.starts_ms;
        let at = |minutes: i64| {
            let plain_ms = starts_ms.saturating_add_signed(minutes * MINUTE_MS);
            let Some(ClockChange { at_ms, forward_minutes }) = self.tagged.clock_change else { return plain_ms };
            let jump_ms = i64::from(forward_minutes) * MINUTE_MS;
            let is_after = starts_ms < at_ms && at_ms.saturating_add_signed(jump_ms.max(0)) <= plain_ms;
            if is_after { plain_ms.saturating_add_signed(-jump_ms) } else { plain_ms }
        };
        let (after, minutes) = (i64::from(slot.after), i64::from(slot.minutes));
        let (from_ms, until_ms) = (at(after), at(after + minutes));
        from_ms..if from_ms < until_ms { until_ms } else { from_ms.saturating_add_signed(minutes * MINUTE_MS) }
    }

    /// Returns the end of the last slot, or `None` if the show has none.
    pub fn last_entry_ends_ms(&self) -> Option<u64> {
        self.tagged.slots.as_ref()?.values().map(|slot| self.slot_span(*slot).end).max()
    }

    pub fn is_after_slot(&self, slot: Option<Slot>, now_ms: u64) -> bool {
        slot.is_some_and(|slot| self.slot_span(slot).end <= now_ms)
    }

    /// Updates the copy of a category's slot.
    pub(crate) fn set_slot(&mut self, category: CategoryId, slot: Option<Slot>) {
        let mut slots = self.tagged.slots.take().unwrap_or_default();
        slots.remove(&category);
        slots.extend(slot.map(|slot| (category, slot)));
        self.tagged.slots = Some(slots).filter(|slots| !slots.is_empty());
    }
}
