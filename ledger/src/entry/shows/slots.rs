//! Lets a show follow the changes of its slots. Since version 12 of the cluster.

use crate::entities::{Holding, OfferEnd, Slot};
use crate::entry::Entry;
use crate::event::EventType;
use crate::id::{CategoryId, ShowId, TicketId};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

/// The number of a show's cheapest listings among which those of a closed slot end at once. Nobody can buy the others,
/// and they expire with the slot.
const LISTINGS_ENDED_MAX: usize = 200;

impl<S: Write> Entry<'_, S> {
    /// Gives a show the new slot of one of its categories.
    pub fn follow_slot(&mut self, show: ShowId, category: CategoryId, slot: Option<Slot>) -> Result<(), StoreError> {
        if self.show_required(show)?.slot_of(category) == slot {
            return Ok(());
        }
        self.update_show(show, EventType::ShowUpdated, |show| show.set_slot(category, slot))?;
        if slot.is_some_and(|slot| slot.is_closed) { self.end_listings_of(show, category) } else { Ok(()) }
    }

    /// Gives the resellers their codes back, so that staff can exchange their tickets.
    fn end_listings_of(&mut self, show: ShowId, category: CategoryId) -> Result<(), StoreError> {
        for id in self.state.ids_under(Table::ResaleOffers, show.as_bytes(), LISTINGS_ENDED_MAX)? {
            let listing = self.ticket_required(TicketId(id))?;
            let is_its =
                listing.holding == Holding::Free && listing.allocation.is_some_and(|it| it.category == category);
            if let Some(of) = listing.resale_of.filter(|_| is_its) {
                self.stop_resale(of.resale, OfferEnd::Revoked)?;
            }
        }
        Ok(())
    }
}
