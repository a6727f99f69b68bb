//! Checks holders, transfers and resales, and that a seat has at most one valid code.
//!
//! `shows.rs` checks that a seat has one ticket in the stock. The only other tickets of that seat are its earlier ones
//! and their listings. So it is enough to check, for each resale, that at most one of its two tickets can be used.

use super::Scan;
use crate::entities::{
    Custody, Holding, Offer, Order, Resale, ResaleOf, ResaleStatus, Ticket, Transfer, TransferStatus, User,
};
use crate::entry::transfers::custody::CustodyRows;
use crate::entry::transfers::resale_ends::closes_ms;
use crate::id::{ResaleId, TicketId, TransferId, UserId};
use crate::lineage;
use crate::query;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;
use crate::validity::Code;

impl<S: Read> Scan<'_, S> {
    /// Checks a ticket's holder, and that its offer and its origin name it in turn.
    pub(super) fn check_custody(&mut self, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        let (custody, rows) = (ticket.custody, CustodyRows::of(id, ticket));
        rows.received.map_or(Ok(()), |key| self.index(Table::TicketsReceived, &key, &()))?;
        rows.on_offer.map_or(Ok(()), |key| self.index(Table::ResaleOffers, &key, &()))?;
        if let Some(key) = crate::entry::transfers::resold::resold_key(id, ticket) {
            let is_migrated = self.has_records(Default::default()) && self.state.fronts.refunds_upto.is_none();
            self.index_once_migrated(is_migrated, Table::ResoldTickets, &key)?;
        }
        let fits = match ticket.holding {
            Holding::Sold { .. } => {
                (custody.holder.is_none() || custody.issue > 0) && lineage::transfers(custody.issue) <= custody.offers
            }
            _ => custody == Custody { resold_as: custody.resold_as, ..Custody::default() },
        };
        let is_off_sale = ticket.withdrawn || matches!(ticket.holding, Holding::Sold { .. });
        self.holds(fits && (is_off_sale || !ticket.is_resold()), || {
            format!("ticket {id} is {:?} with {custody:?}", ticket.holding)
        });
        if let Some(holder) = custody.holder {
            self.state.row_required::<User>(Table::Users, holder.as_bytes())?;
        }
        if let (Holding::Sold { order }, 1..) = (ticket.holding, custody.issue) {
            let old = Code { ticket: id, order, issue: custody.issue - 1 };
            self.holds(query::validity(self.state, old)?.is_err(), || format!("{old:?} is valid after its transfer"));
        }
        let is_open = match custody.offer {
            Some(Offer::Transfer(transfer)) => query::transfer(self.state, transfer)?.is_some_and(|transfer| {
                transfer.status == TransferStatus::Offered && transfer.tickets.contains(&(id, custody.issue))
            }),
            Some(Offer::Resale(resale)) => query::resale(self.state, resale)?
                .is_some_and(|resale| resale.status == ResaleStatus::Listed && resale.ticket == id),
            None => true,
        };
        let is_named = match ticket.resale_of {
            Some(of) => query::resale(self.state, of.resale)?.is_some_and(|resale| resale.listing == id),
            None => true,
        };
        self.holds(is_open && is_named, || format!("ticket {id} has {custody:?} and {:?}", ticket.resale_of));
        Ok(())
    }

    pub(super) fn check_transfer(&mut self, key: &[u8], transfer: &Transfer) -> Result<(), StoreError> {
        let id = TransferId(self.id(Table::Transfers, key, 0)?);
        self.check_versions(id.0, transfer.version, &[])?;
        if transfer.status != TransferStatus::Offered {
            self.holds(transfer.email.is_none(), || format!("transfer {id} has ended and keeps an address"));
            return Ok(());
        }
        self.index(Table::OffersByEnd, &keys::deadline(transfer.ends_ms, id.0), &())?;
        self.index(Table::OffersByUser, &keys::pair(transfer.sender.0, id.0), &())?;
        let stands = self.state.row_required::<User>(Table::Users, transfer.sender.as_bytes())?.in_good_standing();
        for (ticket, _) in &transfer.tickets {
            let row: Ticket = self.state.row_required(Table::Tickets, ticket.as_bytes())?;
            let is_its = row.custody.offer == Some(Offer::Transfer(id)) && self.holder(&row)? == Some(transfer.sender);
            self.holds(stands && is_its, || format!("{transfer:?} offers ticket {ticket} with {:?}", row.custody));
        }
        Ok(())
    }

    pub(super) fn check_resale(&mut self, key: &[u8], resale: &Resale) -> Result<(), StoreError> {
        let id = ResaleId(self.id(Table::Resales, key, 0)?);
        self.check_versions(id.0, resale.version, &[])?;
        let old: Ticket = self.state.row_required(Table::Tickets, resale.ticket.as_bytes())?;
        let new: Ticket = self.state.row_required(Table::Tickets, resale.listing.as_bytes())?;
        let is_listing = new.resale_of == Some(ResaleOf { ticket: resale.ticket, resale: id, has_seat: false });
        let fits = match resale.status {
            ResaleStatus::Listed => {
                self.index(Table::OffersByUser, &keys::pair(resale.reseller.0, id.0), &())?;
                if resale.ending.is_none() {
                    self.index(Table::OffersByEnd, &keys::deadline(resale.ends_ms, id.0), &())?;
                }
                let is_its =
                    old.custody.offer == Some(Offer::Resale(id)) && self.holder(&old)? == Some(resale.reseller);
                let is_same = (new.show, new.price_minor) == (old.show, resale.price_minor);
                is_its
                    && is_same
                    && is_listing
                    && !new.withdrawn
                    && old.holding == Holding::Sold { order: resale.order }
            }
            ResaleStatus::Sold { refund_minor } => {
                old.custody.resold_as == Some(resale.listing) && !new.is_listing() && refund_minor <= resale.price_minor
            }
            ResaleStatus::Ended(_) => is_listing && new.withdrawn,
        };
        let order: Order = self.state.row_required(Table::Orders, resale.order.as_bytes())?;
        // The ticket of an ended resale may have been exchanged since. Its line has kept the price.
        let exchanged = order.exchanged().iter().filter(|_| matches!(resale.status, ResaleStatus::Ended(_)));
        let present = order.lines.iter().map(|it| (it.ticket, it.price_minor));
        let mut paid = present.chain(exchanged.map(|it| (it.ticket, it.sale.price_minor)));
        let is_capped = paid.any(|(ticket, price_minor)| ticket == resale.ticket && resale.price_minor <= price_minor);
        self.holds(fits && is_capped, || format!("{resale:?} has the ticket {old:?} and the listing {new:?}"));
        let codes = [query::valid_code(self.state, resale.ticket)?, query::valid_code(self.state, resale.listing)?];
        self.holds(codes.iter().any(Option::is_none), || format!("one seat has two valid codes: {codes:?}"));
        Ok(())
    }

    /// Checks that a show's listings are to end at the time at which its resale closes.
    pub(super) fn check_resale_closing(&mut self, key: &[u8], _: &()) -> Result<(), StoreError> {
        let id = self.id(Table::ResalesClosing, key, size_of::<u64>())?;
        let (at_ms, closes_ms) =
            (keys::time_ms(key), closes_ms(&self.state.row_required(Table::Shows, id.as_bytes())?));
        self.holds(at_ms == closes_ms, || format!("show {id} ends its listings at {at_ms:?}, not at {closes_ms:?}"));
        Ok(())
    }

    fn holder(&self, ticket: &Ticket) -> Result<Option<UserId>, StoreError> {
        let Holding::Sold { order } = ticket.holding else { return Ok(None) };
        Ok(Some(ticket.holder(&self.state.row_required(Table::Orders, order.as_bytes())?)))
    }
}
