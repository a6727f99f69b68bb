//! What transfers and resales share: the holder of a ticket, and its open offer. Since version 6 of the cluster.
//!
//! An offer is a lease like a lock. It ends when ledger time reaches its end, and a command that sees its ticket
//! reclaims it, so the sweep never changes a decision.

use crate::entities::{Custody, Holding, Offer, OfferEnd, Order, Ticket};
use crate::entry::{Entry, Stop};
use crate::id::{Id, OrderId, ResaleId, TicketId, TransferId, UserId};
use crate::limits::{OFFERS_PER_SWEEP_MAX, OFFERS_PER_USER_MAX};
use crate::outcome::{Bound, Obstacle, Refusal};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::validity::{Code, Purchase, Validity, Void};
use crate::version::Feature;

/// The index rows that follow from a ticket's holder, and from its being a listing.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct CustodyRows {
    pub received: Option<Vec<u8>>,
    pub on_offer: Option<Vec<u8>>,
    /// The resale whose listing the ticket is, until it is withdrawn or has the seat.
    listed_in: Option<ResaleId>,
    /// The order that has bought the ticket.
    order: Option<OrderId>,
    custody: Custody,
}

impl CustodyRows {
    pub fn of(id: TicketId, ticket: &Ticket) -> CustodyRows {
        let order = if let Holding::Sold { order } = ticket.holding { Some(order) } else { None };
        let key = |(holder, order): (UserId, OrderId)| [&keys::pair(holder.0, order.0)[..], id.as_bytes()].concat();
        let listed_in = ticket.resale_of.filter(|of| !of.has_seat && !ticket.withdrawn).map(|of| of.resale);
        let show = ticket.show.filter(|_| listed_in.is_some() && ticket.holding == Holding::Free);
        CustodyRows {
            received: ticket.custody.holder.zip(order).map(key),
            on_offer: show
                .map(|show| [&show.as_bytes()[..], &ticket.price_minor.to_be_bytes(), id.as_bytes()].concat()),
            listed_in,
            order,
            custody: ticket.custody,
        }
    }
}

impl<S: Read> State<S> {
    /// Returns whether a sweep may find a transfer or a resale that has expired.
    pub(crate) fn offer_is_due(&self) -> bool {
        self.fronts.offer_ms.is_some_and(|end_ms| end_ms <= self.meta.now_ms)
    }

    pub(crate) fn read_offer_front(&mut self) -> Result<(), StoreError> {
        self.fronts.offer_ms = self.keys(Table::OffersByEnd, &[], 1)?.first().and_then(|key| keys::time_ms(key));
        Ok(())
    }

    /// Returns the offer with an id from one of the indexes that transfers and resales share.
    fn offer(&self, id: Id) -> Result<Offer, StoreError> {
        let is_transfer = self.store.get(Table::Transfers, id.as_bytes())?.is_some();
        Ok(if is_transfer { Offer::Transfer(TransferId(id)) } else { Offer::Resale(ResaleId(id)) })
    }

    /// Returns a user's open transfers and resales.
    fn offers_of(&self, user: UserId) -> Result<Vec<Offer>, StoreError> {
        let ids = self.ids_under(Table::OffersByUser, user.as_bytes(), OFFERS_PER_USER_MAX)?;
        ids.into_iter().map(|id| self.offer(id)).collect()
    }
}

impl<S: Write> Entry<'_, S> {
    /// Returns whether a code is valid.
    pub fn validity(&mut self, code: Code) -> Result<Validity, StoreError> {
        let Some((ticket, order)) = self.ticket_seen(code.ticket)?.zip(self.order(code.order)?) else {
            return Ok(Err(Void::NotFound));
        };
        Ok(self.with_show((code.ticket, ticket), (code.order, order))?.validity(code.issue))
    }

    /// Returns a ticket with the order that has bought it, or that had it until its refund. Rejects any other.
    pub fn purchase(&mut self, id: TicketId) -> Result<Purchase, Stop> {
        let ticket = self.ticket_seen(id)?.ok_or(Refusal::TicketNotFound { ticket: id })?;
        let order_id = ticket.bought_by().ok_or(Refusal::of_ticket(id, Obstacle::NotHolder))?;
        Ok(self.with_show((id, ticket), (order_id, self.order_required(order_id)?))?)
    }

    fn with_show(&mut self, ticket: (TicketId, Ticket), order: (OrderId, Order)) -> Result<Purchase, StoreError> {
        let show = ticket.1.show.map(|show| self.show_required(show).cloned()).transpose()?;
        Purchase::read(self.state, ticket, order, show, self.has(Feature::Transfers))
    }

    /// Moves a changed ticket in the indexes. Reports a transferred ticket that was taken back, and ends the resale of
    /// a listing that went off sale.
    pub fn follow_custody(&mut self, before: CustodyRows, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        let after = CustodyRows::of(id, ticket);
        if before.on_offer.is_none() && after.on_offer.is_some() {
            self.listing_released(ticket)?;
        }
        for (table, before, after) in [
            (Table::TicketsReceived, before.received, after.received),
            (Table::ResaleOffers, before.on_offer, after.on_offer),
        ] {
            if before != after {
                before.map_or(Ok(()), |key| self.state.unmark(table, &key))?;
                after.map_or(Ok(()), |key| self.state.mark(table, &key))?;
            }
        }
        if let (Some(order), None) = (before.order, after.order) {
            self.report_voided(id, ticket, order, before.custody)?;
        }
        match before.listed_in {
            Some(resale) if ticket.withdrawn => self.listing_withdrawn(resale, before.order.is_some()),
            _ => Ok(()),
        }
    }

    /// Checks that a user may open another offer, which begins with `ticket`.
    pub fn check_open_offers(&mut self, user: UserId, ticket: TicketId) -> Result<(), Stop> {
        let open = self.state.keys(Table::OffersByUser, user.as_bytes(), OFFERS_PER_USER_MAX)?.len();
        if open < OFFERS_PER_USER_MAX {
            Ok(())
        } else {
            Err(Refusal::of_ticket(ticket, Obstacle::TooManyOffers).into())
        }
    }

    /// Adds a new offer to the indexes.
    pub fn index_offer(&mut self, offer: Offer, user: UserId, ends_ms: u64) -> Result<(), StoreError> {
        let front = &mut self.state.fronts.offer_ms;
        *front = Some(front.map_or(ends_ms, |first_ms| first_ms.min(ends_ms)));
        self.state.mark(Table::OffersByEnd, &keys::deadline(ends_ms, offer.id()))?;
        self.state.mark(Table::OffersByUser, &keys::pair(user.0, offer.id()))
    }

    /// Returns a ticket after its offer, or the resale whose listing it is, was reclaimed if it was due.
    pub fn with_offer_reclaimed(&mut self, id: TicketId, ticket: Ticket) -> Result<Ticket, StoreError> {
        let listed_in = CustodyRows::of(id, &ticket).listed_in.map(Offer::Resale);
        let Some(offer) = ticket.custody.offer.or(listed_in) else { return Ok(ticket) };
        if self.state.offer_is_due() {
            self.expire_offer(offer)?;
        }
        if let (Offer::Resale(resale), None) = (offer, listed_in) {
            // The listing may wait only for the end of a lock.
            let listing = self.resale_required(resale)?.listing;
            self.ticket_seen(listing)?;
            self.close_listing(listing)?;
        }
        self.ticket_required(id)
    }

    fn expire_offer(&mut self, offer: Offer) -> Result<(), StoreError> {
        match offer {
            Offer::Transfer(id) => self.transfer_seen(id).map(drop),
            Offer::Resale(id) if self.resale_required(id)?.ends_ms <= self.now_ms() => {
                self.stop_resale(id, OfferEnd::Expired)
            }
            Offer::Resale(_) => Ok(()),
        }
    }

    /// Ends expired transfers and resales, at most `max`.
    pub fn sweep_offers(&mut self, max: usize) -> Result<(), StoreError> {
        if !self.state.offer_is_due() {
            return Ok(());
        }
        let (to, max) = ((self.now_ms() + 1).to_be_bytes(), max.min(OFFERS_PER_SWEEP_MAX));
        for (key, _) in self.state.store.range(Table::OffersByEnd, &[], Some(&to), Direction::Ascending, max)? {
            let id = keys::id_at(&key, 8).ok_or_else(|| corrupt(Table::OffersByEnd, &key, "short key"))?;
            self.expire_offer(self.state.offer(id)?)?;
        }
        self.state.read_offer_front()
    }

    /// Ends the open offer of a ticket whose whole price goes back. The caller reads the ticket afterwards.
    ///
    /// A buyer who has paid for the listing keeps the seat, so it becomes theirs before their payment is captured.
    pub fn end_transfer_and_listing(&mut self, id: TicketId) -> Result<(), StoreError> {
        let Some(offer) = self.ticket_required(id)?.custody.offer else { return Ok(()) };
        self.revoke_offer(offer)?;
        match self.ticket_required(id)?.custody.offer {
            Some(Offer::Resale(resale)) => self.sell_resale(resale, false),
            _ => Ok(()),
        }
    }

    /// Ends the open transfers and the unsold listings of a user who is banned or erased.
    pub fn end_offers_of(&mut self, user: UserId) -> Result<(), StoreError> {
        self.state.offers_of(user)?.into_iter().try_for_each(|offer| self.revoke_offer(offer))
    }

    pub fn move_offer(&mut self, offer: Offer, from: UserId, to: UserId) -> Result<(), StoreError> {
        self.state.unmark(Table::OffersByUser, &keys::pair(from.0, offer.id()))?;
        self.state.mark(Table::OffersByUser, &keys::pair(to.0, offer.id()))?;
        match offer {
            Offer::Transfer(id) => self.change_sender(id, to),
            Offer::Resale(id) => self.change_reseller(id, to),
        }
    }

    pub fn revoke_offer(&mut self, offer: Offer) -> Result<(), StoreError> {
        match offer {
            Offer::Transfer(id) => self.cancel_transfer(id, OfferEnd::Revoked),
            Offer::Resale(id) => self.revoke_resale(id),
        }
    }

    /// Gives a guest's received tickets and open offers to the user whom they join.
    pub fn move_custody(&mut self, guest: UserId, account: UserId) -> Result<(), Stop> {
        let offers = self.state.offers_of(guest)?;
        if offers.len() + self.state.offers_of(account)?.len() > OFFERS_PER_USER_MAX {
            let max = OFFERS_PER_USER_MAX as u32;
            return Err(Refusal::TooMany { what: Bound::Offers, max }.into());
        }
        offers.into_iter().try_for_each(|offer| self.move_offer(offer, guest, account))?;
        let received = self.user_required(guest)?.guest.map_or(0, |guest| guest.received);
        for id in self.state.ids_under(Table::TicketsReceived, guest.as_bytes(), received as usize)? {
            let mut ticket = self.ticket_required(TicketId(id))?;
            self.update_ticket(TicketId(id), &mut ticket, None, |ticket| ticket.custody.holder = Some(account))?;
            if let Holding::Sold { order } = ticket.holding {
                self.move_answers(order, &self.order_required(order)?, guest, account)?;
            }
        }
        Ok(())
    }
}
