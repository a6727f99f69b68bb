//! Changes of resales, with their tickets and events. Since version 6 of the cluster.
//!
//! The reseller's ticket stays in the show's stock as sold, and the listing is outside it, until one entry swaps the
//! two. So a resale changes no count of the stock.

use crate::entities::{
    Allocation, CancelReason, Holding, LeftReason, Offer, OfferEnd, OrderLine, PlaceStatus, RefundReason, Resale,
    ResaleOf, ResaleStatus, SegmentSeats, Ticket, TicketFields,
};
use crate::entry::emit::Emitted;
use crate::entry::shows::open_shows::indexed_seat;
use crate::entry::transfers::custody::CustodyRows;
use crate::entry::{Entry, Stop};
use crate::event::{EventBody, EventType, More};
use crate::id::{OrderId, ResaleId, TicketId, UserId};
use crate::outcome::{Obstacle, Refusal};
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::validity::{Purchase, resale_end_ms};
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Returns a resale that another row refers to.
    pub fn resale_required(&self, id: ResaleId) -> Result<Resale, StoreError> {
        self.state.row_required(Table::Resales, id.as_bytes())
    }

    /// Lists a ticket, and returns the listing. The caller has made all checks.
    pub fn create_resale(&mut self, sold: Purchase, price_minor: u64, ends_ms: u64) -> Result<TicketId, StoreError> {
        let Purchase { id: ticket, ticket: mut row, order_id: order, .. } = sold;
        let (id, listing, reseller) = (ResaleId(self.mint()), TicketId(self.mint()), sold.order.user);
        let new = Ticket {
            details: row.details.clone(),
            timing: row.timing.clone(),
            show: row.show,
            allocation: row.allocation.map(|allocation| Allocation { buyer: None, ..allocation }),
            resale_of: Some(ResaleOf { ticket, resale: id, has_seat: false }),
            tagged: TicketFields { days: row.tagged.days, ..TicketFields::default() }
                .with_remarks(row.tagged.remarks()),
            ..Ticket::new(row.seller, row.title.clone(), price_minor, row.currency, self.now_ms())
        };
        self.update_ticket(ticket, &mut row, None, |row| row.open_offer(Offer::Resale(id)))?;
        self.create_ticket(listing, new)?;
        self.follow_custody(CustodyRows::default(), listing, &self.ticket_required(listing)?)?;
        self.index_offer(Offer::Resale(id), reseller, ends_ms)?;
        let (currency, status) = (row.currency, ResaleStatus::Listed);
        let resale = Resale {
            version: 0,
            reseller,
            order,
            ticket,
            listing,
            price_minor,
            currency,
            status,
            ends_ms,
            ending: None,
        };
        self.write_resale(id, &resale)?;
        row.allocation.map_or(Ok(()), |allocation| self.announce_resale(allocation.category))?;
        Ok(listing)
    }

    /// Returns whether a resale is the user's own. Since version 12, so is that of an order which they have placed with
    /// another address, or opened by its link.
    fn is_reseller(&mut self, user: UserId, id: ResaleId) -> Result<bool, StoreError> {
        let (reseller, order) = self.resale_required(id).map(|resale| (resale.reseller, resale.order))?;
        if reseller == user || !self.has(Feature::OrderLinks) {
            return Ok(reseller == user);
        }
        let is_linked = self.linked_of_user(user)?.iter().any(|(_, orders)| orders.contains(&order));
        Ok(is_linked || self.user_required(user)?.companions().contains(&reseller))
    }

    /// Checks that `user` may lock a ticket, if it is a listing: it is not their own, and the show still allows resale.
    pub fn check_listing(&mut self, user: UserId, id: TicketId, ticket: &Ticket) -> Result<(), Stop> {
        let Some(of) = ticket.resale_of.filter(|of| !of.has_seat) else { return Ok(()) };
        if self.is_reseller(user, of.resale)? {
            return Err(Refusal::OwnTicket { ticket: id }.into());
        }
        let (now_ms, version) = (self.now_ms(), self.state.meta.version);
        match resale_end_ms(ticket, ticket.show.map(|show| self.show_required(show)).transpose()?, now_ms, version) {
            Ok(_) => Ok(()),
            Err(Obstacle::Closed) => Err(Refusal::SaleEnded { ticket: id }.into()),
            Err(obstacle) => Err(Refusal::of_ticket(id, obstacle).into()),
        }
    }

    /// Copies the seller's correction of a ticket to its listing, so that its buyer is told like any other.
    pub fn correct_listing(&mut self, ticket: &Ticket) -> Result<(), StoreError> {
        let Some(Offer::Resale(resale)) = ticket.custody.offer else { return Ok(()) };
        self.shorten_resale(resale, ticket)?;
        let id = self.resale_required(resale)?.listing;
        let mut listing = self.ticket_required(id)?;
        if listing.listing() == ticket.listing() && listing.timing == ticket.timing {
            return Ok(());
        }
        self.update_listing(id, &mut listing, |listing| {
            listing.title.clone_from(&ticket.title);
            (listing.details, listing.timing) = (ticket.details.clone(), ticket.timing.clone());
            if listing.holding != Holding::Free {
                listing.details_version = listing.version;
            }
        })
    }

    /// Takes a listing off sale: at once if it is free, else at its release. Its buyer may still complete the purchase.
    pub fn stop_resale(&mut self, id: ResaleId, reason: OfferEnd) -> Result<(), StoreError> {
        let resale = self.resale_required(id)?;
        if resale.status != ResaleStatus::Listed || resale.ending.is_some() {
            return Ok(());
        }
        self.state.unmark(Table::OffersByEnd, &keys::deadline(resale.ends_ms, id.0))?;
        self.state.put(Table::Resales, id.as_bytes(), &Resale { ending: Some(reason), ..resale })?;
        let mut listing = self.ticket_required(resale.listing)?;
        match listing.holding {
            Holding::Free => self.update_ticket(resale.listing, &mut listing, None, |row| row.withdrawn = true),
            Holding::Locked { .. } | Holding::Offered { .. } => {
                self.update_ticket(resale.listing, &mut listing, None, |row| row.withdraw_at_release = true)
            }
            Holding::Sold { .. } => Ok(()),
        }
    }

    /// Ends a resale unless its listing is paid for. A live order for the listing is cancelled.
    pub fn revoke_resale(&mut self, id: ResaleId) -> Result<(), StoreError> {
        let listing = self.resale_required(id)?.listing;
        self.ticket_seen(listing)?;
        self.stop_resale(id, OfferEnd::Revoked)?;
        let mut row = self.ticket_required(listing)?;
        match row.holding {
            Holding::Locked { order } => {
                let mut live = self.order_required(order)?;
                self.cancel_order(order, &mut live, CancelReason::Withdrawn)
            }
            Holding::Offered { place, .. } => {
                self.end_offer(listing, &mut row, place, PlaceStatus::Left(LeftReason::Closed))
            }
            Holding::Free | Holding::Sold { .. } => Ok(()),
        }
    }

    /// Ends the unsold listings of an order whose charge is disputed, because the provider does not refund it.
    pub fn end_resales_of(&mut self, order: OrderId) -> Result<(), StoreError> {
        for line in self.order_required(order)?.lines {
            let ticket = self.ticket_required(line.ticket)?;
            if let (Some(Offer::Resale(id)), true) = (ticket.custody.offer, ticket.holding == Holding::Sold { order }) {
                self.revoke_resale(id)?;
            }
        }
        Ok(())
    }

    /// Ends a resale whose listing has just been withdrawn, so the old code is valid again.
    pub fn listing_withdrawn(&mut self, id: ResaleId, was_sold: bool) -> Result<(), StoreError> {
        let resale = self.resale_required(id)?;
        let mut ticket = self.ticket_required(resale.ticket)?;
        self.update_ticket(resale.ticket, &mut ticket, None, |ticket| ticket.custody.offer = None)?;
        let reason = if was_sold { OfferEnd::NotCaptured } else { resale.ending.unwrap_or(OfferEnd::Revoked) };
        self.end_resale(id, resale, ResaleStatus::Ended(reason))
    }

    /// Completes the resales of the listings in an order whose payment has been captured.
    pub fn settle_resales(&mut self, order: OrderId, lines: &[OrderLine]) -> Result<(), StoreError> {
        if !Feature::Transfers.enabled(self.state.meta.version) {
            return Ok(());
        }
        for line in lines {
            let ticket: Ticket = self.state.row_required(Table::Tickets, line.ticket.as_bytes())?;
            if let Some(of) = ticket.resale_of.filter(|of| !of.has_seat && ticket.holding == Holding::Sold { order }) {
                self.sell_resale(of.resale, true)?;
            }
        }
        Ok(())
    }

    /// Retires the reseller's ticket and gives its seat to the sold listing. With `refund`, the reseller is owed the
    /// price. Without, the caller returns all that they have paid.
    pub fn sell_resale(&mut self, id: ResaleId, refund: bool) -> Result<(), StoreError> {
        let resale = self.resale_required(id)?;
        self.hand_seat_over(&resale)?;
        let refund_minor =
            if refund { resale.price_minor.min(self.state.refundable(resale.order, resale.ticket)?) } else { 0 };
        self.end_resale(id, resale, ResaleStatus::Sold { refund_minor })?;
        if refund && self.has(Feature::ResoldRequests) {
            self.end_request_for_transferred(resale.order)?;
        }
        if refund_minor > 0 {
            self.owe_refund(resale.order, &[(resale.ticket, refund_minor)], RefundReason::Resale)?;
        }
        Ok(())
    }

    /// The listing enters the stock before the old ticket leaves it, so that the seat never looks free.
    fn hand_seat_over(&mut self, resale: &Resale) -> Result<(), StoreError> {
        let (mut old, mut new) = (self.ticket_required(resale.ticket)?, self.ticket_required(resale.listing)?);
        assert!(matches!(new.holding, Holding::Sold { .. }), "only a sold listing takes the seat");
        self.update_ticket(resale.listing, &mut new, None, |new| {
            new.resale_of = new.resale_of.map(|of| ResaleOf { has_seat: true, ..of });
            new.withdraw_at_release |= old.is_kept_back();
        })?;
        self.follow_seat(resale.listing, None, indexed_seat(&new))?;
        self.follow_seat(resale.ticket, indexed_seat(&old), None)?;
        self.update_ticket(resale.ticket, &mut old, None, |old| {
            old.withdraw_at_release &= !old.is_planned_seat();
            (old.custody.offer, old.custody.resold_as) = (None, Some(resale.listing));
        })?;
        self.link_resold(resale.ticket, &old)?;
        let Some((show, seat)) = new.show.zip(new.allocation.and_then(|it| it.seat)) else { return Ok(()) };
        let key = keys::segment(show, seat.segment);
        let mut seats: SegmentSeats = self.state.row_required(Table::Seats, &key)?;
        let place = seats.seats.get_mut(usize::from(seat.position));
        place.ok_or_else(|| corrupt(Table::Seats, &key, "no such position"))?.1 = resale.listing;
        self.state.put(Table::Seats, &key, &seats)
    }

    /// Names the account that a guest has joined as the reseller. This raises no version.
    pub fn change_reseller(&mut self, id: ResaleId, reseller: UserId) -> Result<(), StoreError> {
        let resale = self.resale_required(id)?;
        self.state.put(Table::Resales, id.as_bytes(), &Resale { reseller, ..resale })
    }

    fn end_resale(&mut self, id: ResaleId, resale: Resale, status: ResaleStatus) -> Result<(), StoreError> {
        assert!(resale.status == ResaleStatus::Listed, "a resale ends once");
        if resale.ending.is_none() {
            self.state.unmark(Table::OffersByEnd, &keys::deadline(resale.ends_ms, id.0))?;
        }
        self.state.unmark(Table::OffersByUser, &keys::pair(resale.reseller.0, id.0))?;
        let version = self.next_version(id.0, resale.version);
        self.write_resale(id, &Resale { version, status, ending: None, ..resale })
    }

    fn write_resale(&mut self, id: ResaleId, resale: &Resale) -> Result<(), StoreError> {
        self.state.put(Table::Resales, id.as_bytes(), resale)?;
        let Resale { version, reseller, order, ticket, listing, price_minor, currency, status, ends_ms, .. } = *resale;
        let event_type = match status {
            ResaleStatus::Listed => EventType::ResaleListed,
            ResaleStatus::Sold { .. } => EventType::ResaleSold,
            ResaleStatus::Ended(_) => EventType::ResaleEnded,
        };
        let body = EventBody::Resale { reseller, order, ticket, listing, price_minor, currency, status, ends_ms };
        self.emit(Emitted { event_type, entity: id.0, version, body, more: More::Nothing })
    }
}
