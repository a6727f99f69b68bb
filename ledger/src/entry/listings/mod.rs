//! The rules for listings that several commands share. Since version 12 of the cluster.

pub(crate) mod relocation;

use crate::entities::{FaceValues, Holding, Remarks, RemarksChange, Split, Ticket};
use crate::entry::orders::locks::Pick;
use crate::entry::{Entry, Stop};
use crate::event::EventType;
use crate::id::{ShowId, TicketId};
use crate::money::Currency;
use crate::outcome::{ListingRefusal, Refusal};
use crate::state::State;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl From<ListingRefusal> for Stop {
    fn from(refusal: ListingRefusal) -> Stop {
        Stop::Refused(Refusal::Listing(refusal))
    }
}

impl<S: Read> State<S> {
    pub fn face_values(&self) -> Result<FaceValues, StoreError> {
        if !Feature::Listings.enabled(self.meta.version) {
            return Ok(FaceValues::default());
        }
        Ok(self.row(Table::FaceValues, &[])?.unwrap_or_default())
    }
}

impl<S: Write> Entry<'_, S> {
    /// Checks a new price or face value of a loose ticket against the operator's rule. Both are in minor units.
    pub fn check_face_value(&self, price_minor: u64, face_minor: Option<u64>, currency: Currency) -> Result<(), Stop> {
        Ok(self.state.face_values()?.check(price_minor, face_minor, currency)?)
    }

    /// Checks a changed ticket against that rule, unless its prices and its face value have stayed.
    pub fn check_new_face_value(&self, before: &Ticket, after: &Ticket) -> Result<(), Stop> {
        let asked = |ticket: &Ticket| ticket.price_next_minor.unwrap_or(ticket.price_minor);
        let face_minor = after.tagged.face_value_minor;
        if face_minor != before.tagged.face_value_minor {
            return self.check_face_value(asked(after).max(after.price_minor), face_minor, after.currency);
        }
        if asked(after) == asked(before) {
            Ok(())
        } else {
            self.check_face_value(asked(after), face_minor, after.currency)
        }
    }

    /// Returns whether a ticket's show was merged into another.
    pub fn is_merged(&mut self, show: Option<ShowId>) -> Result<bool, StoreError> {
        show.map_or(Ok(false), |id| Ok(self.show_required(id)?.tagged.merged_into.is_some()))
    }

    /// Rejects a new ticket, lock or place in line in a show that was merged into another.
    pub fn check_not_merged(&mut self, show: ShowId) -> Result<(), Stop> {
        let into = self.show_required(show)?.tagged.merged_into;
        into.map_or(Ok(()), |into| Err(ListingRefusal::ShowMerged { into }.into()))
    }

    /// Checks that the loose tickets of a new order are offered, and that it leaves what their listings allow.
    pub fn check_listings(&mut self, picks: &[Pick]) -> Result<(), Stop> {
        let mut checked: Vec<TicketId> = Vec::new();
        for Pick { id, ticket, .. } in picks.iter().filter(|pick| pick.ticket.allocation.is_none()) {
            // An offer from before the merge holds, like a lock.
            if let Some(show) = ticket.show.filter(|_| !matches!(ticket.holding, Holding::Offered { .. })) {
                self.check_not_merged(show)?;
            }
            if ticket.split() == Split::Any || checked.contains(id) {
                continue;
            }
            let free = self.free_of_listing(*id, ticket)?;
            let quantity = picks.iter().filter(|pick| free.contains(&pick.id)).count();
            if !ticket.split().allows(quantity, free.len()) {
                let quantities = ticket.split().quantities(free.len());
                return Err(ListingRefusal::SplitNotAllowed { ticket: *id, quantities }.into());
            }
            checked.extend(free);
        }
        Ok(())
    }

    fn free_of_listing(&mut self, id: TicketId, ticket: &Ticket) -> Result<Vec<TicketId>, StoreError> {
        let (version, now_ms) = (self.state.meta.version, self.now_ms());
        let mut free = Vec::new();
        for other in ticket.listed_with(id) {
            let is_free = self.ticket_seen(other)?.is_some_and(|it| it.is_free_beside(ticket, version, now_ms));
            free.extend(is_free.then_some(other));
        }
        Ok(free)
    }

    /// Renames the line of a held or sold ticket whose title has followed the new name of its event. The sale keeps the
    /// title under which it was bought.
    pub fn follow_event_name(&mut self, id: TicketId, before: &Ticket, ticket: &Ticket) -> Result<(), StoreError> {
        let (Holding::Locked { order } | Holding::Sold { order }) = ticket.holding else { return Ok(()) };
        let name = ticket.details.event_name.as_ref();
        if !self.has(Feature::Listings) || name == before.details.event_name.as_ref() || name != Some(&ticket.title) {
            return Ok(());
        }
        let mut row = self.order_required(order)?;
        let Some(line) = row.lines.iter_mut().find(|line| line.ticket == id) else { return Ok(()) };
        line.title.clone_from(&ticket.title);
        self.state.put(Table::Orders, order.as_bytes(), &row)
    }

    /// Notes on a live order that the remarks of its ticket have changed. A change back to what the buyer saw ends that.
    pub fn follow_remarks(&mut self, id: TicketId, before: Remarks, ticket: &Ticket) -> Result<(), StoreError> {
        let after = ticket.tagged.remarks();
        let (Holding::Locked { order }, true) = (ticket.holding, before != after) else { return Ok(()) };
        self.update_order(order, &mut self.order_required(order)?, EventType::OrderUpdated, |order| {
            let mut unseen = order.tagged.unseen_remarks.take().unwrap_or_default();
            let earlier = unseen.iter().position(|change| change.ticket == id);
            let before = earlier.map_or(before, |at| unseen.remove(at).before);
            if before != after {
                unseen.push(RemarksChange { ticket: id, before, after });
            }
            order.tagged.unseen_remarks = Some(unseen).filter(|unseen| !unseen.is_empty());
        })
    }
}
