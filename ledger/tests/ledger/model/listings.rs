//! The model of listings: the quantities in which they sell, and their withdrawal by a seller or an operator.

use holdfast_ledger::command::{ListingChange, NewTicket};
use holdfast_ledger::entities::{Holding, LeftReason, PlaceStatus, Split, TicketFields, Timing};
use holdfast_ledger::id::{TicketId, UserId};
use holdfast_ledger::outcome::{ListingField, ListingRefusal, Refusal, Reply, Settled};

use super::{Model, Ticket};

impl Model {
    /// Returns the tickets of a ticket's listing, or the ticket alone.
    fn listed_with(&self, id: TicketId) -> Vec<TicketId> {
        self.tickets[&id].listing.as_ref().map_or(vec![id], |(tickets, _)| tickets.clone())
    }

    pub(super) fn list_together(
        &mut self,
        seller: UserId,
        tickets: &[(NewTicket, Timing, TicketFields)],
        split: Split,
    ) -> Settled {
        let max = self.policy.tickets_per_order_max;
        if tickets.len() > max as usize {
            return Err(ListingRefusal::Invalid(ListingField::Size { max }).into());
        }
        let Some(Reply::Tickets(said)) = self.said.clone() else { return Ok(Reply::Done) };
        let ids: Vec<TicketId> = said.into_iter().flatten().map(|(id, _)| id).collect();
        assert_eq!(ids.len(), tickets.len(), "a listing is created whole");
        for (id, (new, ..)) in ids.iter().zip(tickets) {
            self.said = Some(Reply::Ticket { ticket: *id, version: 0 });
            self.create_ticket(seller, new)?;
            self.tickets.get_mut(id).expect("a ticket").listing = Some((ids.clone(), split));
        }
        Ok(Reply::Tickets(ids.into_iter().map(|id| Ok((id, true))).collect()))
    }

    pub(super) fn check_splits(&self, ordered: &[TicketId]) -> Result<(), Refusal> {
        for id in ordered {
            let Some((listed, split)) = &self.tickets[id].listing else { continue };
            let is_free = |id: &&TicketId| self.tickets[*id].holding == Holding::Free && !self.tickets[*id].withdrawn;
            let free = listed.iter().filter(is_free).count() as u32;
            let quantities: Vec<u32> = match split {
                Split::Any => (1..=free).collect(),
                Split::NoSingle => (1..=free).filter(|quantity| quantity + 1 != free).collect(),
                Split::Whole => vec![free],
            };
            if !quantities.contains(&(listed.iter().filter(|id| ordered.contains(id)).count() as u32)) {
                return Err(ListingRefusal::SplitNotAllowed { ticket: *id, quantities }.into());
            }
        }
        Ok(())
    }

    /// Changes the rule, and whether the tickets are on sale. Walks change nothing else.
    pub(super) fn change_listing(&mut self, by: UserId, id: TicketId, change: &ListingChange) -> Settled {
        let named = self.tickets.get(&id).ok_or(Refusal::TicketNotFound { ticket: id })?;
        if named.seller != by {
            return Err(Refusal::NotOwner);
        }
        if change.split.is_some() && named.listing.is_none() {
            return Err(ListingRefusal::Invalid(ListingField::Split).into());
        }
        let listed = self.listed_with(id);
        if change.on_sale == Some(true) {
            let mut offered = listed.iter().filter(|id| self.tickets[*id].may_be_offered()).peekable();
            if offered.peek().is_none() {
                return Err(match named.holding {
                    Holding::Sold { .. } => Refusal::TicketNotEditable { ticket: id },
                    _ if named.barred => ListingRefusal::Barred { ticket: id }.into(),
                    _ => Refusal::TicketWithdrawn { ticket: id },
                });
            }
            if let Some(id) = offered.find(|id| self.tickets[*id].withdrawn && self.tickets[*id].closing) {
                return Err(Refusal::LineClosed { ticket: *id });
            }
        }
        let mut has_changed = false;
        for id in listed {
            let ticket = self.tickets.get_mut(&id).expect("a ticket");
            let before = (ticket.listing.clone(), ticket.withdrawn, ticket.withdraw_at_release);
            if let Some(((_, split), new)) = ticket.listing.as_mut().zip(change.split) {
                *split = new;
            }
            match change.on_sale.filter(|_| ticket.may_be_offered()) {
                Some(true) => (ticket.withdrawn, ticket.withdraw_at_release) = (false, false),
                Some(false) => ticket.withdraw(),
                None => {}
            }
            if before != (ticket.listing.clone(), ticket.withdrawn, ticket.withdraw_at_release) {
                ticket.version += 1;
                has_changed = true;
            }
        }
        let version = self.tickets[&id].version;
        Ok(if has_changed { Reply::Ticket { ticket: id, version } } else { Reply::Unchanged })
    }

    /// An operator withdraws tickets, or allows them again.
    pub(super) fn bar(&mut self, id: TicketId, with_listing: bool, barred: bool) -> Settled {
        if !self.tickets.contains_key(&id) {
            return Err(Refusal::TicketNotFound { ticket: id });
        }
        let mut named = if with_listing { self.listed_with(id) } else { vec![id] };
        named.retain(|id| !barred || !matches!(self.tickets[id].holding, Holding::Sold { .. }));
        if named.is_empty() {
            return Err(Refusal::TicketSold { ticket: id });
        }
        named.retain(|id| self.tickets[id].barred != barred);
        for id in &named {
            let ticket = self.tickets.get_mut(id).expect("a ticket");
            ticket.version += 1;
            ticket.barred = barred;
            if barred {
                ticket.withdraw();
            }
            if let Holding::Offered { place, .. } = ticket.holding {
                self.give_up(place, PlaceStatus::Left(LeftReason::Closed));
            }
        }
        Ok(if named.is_empty() { Reply::Unchanged } else { Reply::Done })
    }
}

impl Ticket {
    /// Returns whether its seller decides with the whole listing if it is on sale.
    fn may_be_offered(&self) -> bool {
        !matches!(self.holding, Holding::Sold { .. }) && !self.barred && self.refunded.is_none()
    }
}
