//! Ends the listings that nobody may buy any more, because a listing suspends its holder's code. Since version 7 of the
//! cluster.
//!
//! A resale expires at the time that held when it was listed. If an organised show ends its resale earlier, the sweep
//! ends the free listings then, a few in each entry. A locked one follows at its release.

use crate::entities::{Holding, Offer, OfferEnd, Resale, Show, ShowStatus, Ticket};
use crate::entry::Entry;
use crate::id::{ResaleId, ShowId, TicketId};
use crate::limits::OFFERS_PER_SWEEP_MAX;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::validity::{Code, Void, resale_end_ms};
use crate::version::Feature;

/// Returns the time from which no listing of an organised show can be bought. `None` for a draft or an open show.
pub(crate) fn closes_ms(show: &Show) -> Option<u64> {
    let ends_ms = if show.details.resale_forbidden { 0 } else { show.transfers_end_ms().min(show.sale_ends_ms()) };
    (show.organiser.is_some() && show.status != ShowStatus::Draft).then_some(ends_ms)
}

impl<S: Read> State<S> {
    /// Returns whether a sweep may find a show whose listings have to end.
    pub(crate) fn resale_is_closing(&self) -> bool {
        self.fronts.resale_ms.is_some_and(|at_ms| at_ms <= self.meta.now_ms)
    }
}

impl<S: Write> Entry<'_, S> {
    fn ends_listings(&self) -> bool {
        Feature::HoldersAdmitted.enabled(self.state.meta.version)
    }

    /// Follows a change of the time at which a show's resale closes.
    pub fn follow_resale_end(
        &mut self,
        show: ShowId,
        was_ms: Option<u64>,
        at_ms: Option<u64>,
    ) -> Result<(), StoreError> {
        let Some((was_ms, at_ms)) = was_ms.zip(at_ms).filter(|(was, new)| was != new && self.ends_listings()) else {
            return Ok(());
        };
        let was_scheduled = self.state.set_mark(Table::ResalesClosing, &keys::deadline(was_ms, show.0), false)?;
        if was_scheduled || at_ms < was_ms { self.schedule_closing(show, at_ms) } else { Ok(()) }
    }

    fn schedule_closing(&mut self, show: ShowId, at_ms: u64) -> Result<(), StoreError> {
        self.state.set_mark(Table::ResalesClosing, &keys::deadline(at_ms, show.0), true)?;
        self.state.read_resale_front()
    }

    /// Returns a listing's show and the time at which its resale has closed, if it has.
    fn closed_show(&mut self, listing: &Ticket) -> Result<Option<(ShowId, u64)>, StoreError> {
        let Some(show) = listing.show.filter(|_| self.ends_listings()) else { return Ok(None) };
        let at_ms = closes_ms(self.show_required(show)?);
        Ok(at_ms.filter(|at_ms| *at_ms <= self.now_ms()).map(|at_ms| (show, at_ms)))
    }

    /// Leaves a listing that has become free to the sweep, if its show's resale has closed meanwhile.
    pub fn listing_released(&mut self, listing: &Ticket) -> Result<(), StoreError> {
        self.closed_show(listing)?.map_or(Ok(()), |(show, at_ms)| self.schedule_closing(show, at_ms))
    }

    /// Ends a free listing if its show's resale has closed.
    pub fn close_listing(&mut self, id: TicketId) -> Result<(), StoreError> {
        let listing = self.ticket_required(id)?;
        let of = listing.resale_of.filter(|_| listing.holding == Holding::Free);
        match of.zip(self.closed_show(&listing)?) {
            Some((of, (_, 0))) => self.stop_resale(of.resale, OfferEnd::Revoked),
            Some((of, _)) => self.stop_resale(of.resale, OfferEnd::Expired),
            None => Ok(()),
        }
    }

    /// Ends at most `max` free listings of the first show whose resale has closed.
    pub fn sweep_resales(&mut self, max: usize) -> Result<(), StoreError> {
        if !self.state.resale_is_closing() {
            return Ok(());
        }
        let first = self.state.keys(Table::ResalesClosing, &[], 1)?.pop();
        if let Some(key) = first.filter(|key| keys::time_ms(key).is_some_and(|at_ms| at_ms <= self.now_ms())) {
            let show = keys::id_at(&key, 8).ok_or_else(|| corrupt(Table::ResalesClosing, &key, "short key"))?;
            let max = max.min(OFFERS_PER_SWEEP_MAX);
            let listings = self.state.ids_under(Table::ResaleOffers, show.as_bytes(), max)?;
            listings.iter().try_for_each(|id| self.close_listing(TicketId(*id)))?;
            if listings.len() < max {
                self.state.unmark(Table::ResalesClosing, &key)?;
            }
        }
        self.state.read_resale_front()
    }

    /// Lets the resale of a loose ticket expire sooner, after an edit has brought the end of its sale forward.
    pub fn shorten_resale(&mut self, id: ResaleId, ticket: &Ticket) -> Result<(), StoreError> {
        let (resale, now_ms) = (self.resale_required(id)?, self.now_ms());
        let ends_ms = resale_end_ms(ticket, None, now_ms, self.state.meta.version).unwrap_or(now_ms);
        if !self.ends_listings() || resale.ending.is_some() || ends_ms >= resale.ends_ms {
            return Ok(());
        }
        self.state.unmark(Table::OffersByEnd, &keys::deadline(resale.ends_ms, id.0))?;
        self.state.mark(Table::OffersByEnd, &keys::deadline(ends_ms, id.0))?;
        self.state.put(Table::Resales, id.as_bytes(), &Resale { ends_ms, ..resale })?;
        self.state.read_offer_front()
    }

    /// Ends the listing that suspends a code with which somebody is inside already. A paid listing stays sold.
    pub fn end_listing_of_used(&mut self, code: Code) -> Result<(), StoreError> {
        if !self.ends_listings() || self.validity(code)? != Err(Void::Listed) {
            return Ok(());
        }
        let Some(Offer::Resale(id)) = self.ticket_required(code.ticket)?.custody.offer else { return Ok(()) };
        match self.ticket_required(self.resale_required(id)?.listing)?.holding {
            Holding::Sold { .. } => Ok(()),
            _ => self.revoke_resale(id),
        }
    }
}
