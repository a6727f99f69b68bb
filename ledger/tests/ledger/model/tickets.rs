//! The model of tickets: the commands of sellers.

use holdfast_ledger::command::NewTicket;
use holdfast_ledger::entities::Holding;
use holdfast_ledger::id::{TicketId, UserId};
use holdfast_ledger::money::Decimal;
use holdfast_ledger::outcome::{ListingRefusal, Refusal, Reply, Settled};
use holdfast_ledger::version::Feature;

use super::{Model, Ticket, minor};

impl Model {
    pub(super) fn create_ticket(&mut self, seller: UserId, new: &NewTicket) -> Settled {
        let price_minor = minor(new.price, new.currency)?;
        let same = |ticket: &Ticket| ticket.seller == seller && ticket.external_id == new.external_id;
        if new.external_id.is_some()
            && let Some((id, ticket)) = self.tickets.iter().find(|(_, ticket)| same(ticket))
        {
            return Ok(Reply::Ticket { ticket: *id, version: ticket.version });
        }
        let Some(Reply::Ticket { ticket: id, .. }) = self.said else { return Ok(Reply::Done) };
        assert!(!self.tickets.contains_key(&id), "a new ticket has a new id");
        let ticket = Ticket {
            version: 0,
            seller,
            title: new.title.clone(),
            details_version: 0,
            retitled_version: 0,
            price_minor,
            price_version: 0,
            price_next_minor: None,
            currency: new.currency,
            holding: Holding::Free,
            withdrawn: false,
            withdraw_at_release: false,
            sale_ends_ms: new.details.sale_ends_ms,
            external_id: new.external_id.clone(),
            refunded: None,
            closing: false,
            listing: None,
            barred: false,
        };
        self.tickets.insert(id, ticket);
        Ok(Reply::Ticket { ticket: id, version: 0 })
    }

    pub(super) fn edit_ticket(
        &mut self,
        by: UserId,
        id: TicketId,
        title: &str,
        price: Decimal,
        version: Option<u64>,
    ) -> Settled {
        let ticket = self.tickets.get_mut(&id).ok_or(Refusal::TicketNotFound { ticket: id })?;
        if ticket.holding != Holding::Free {
            return Err(Refusal::TicketNotEditable { ticket: id });
        }
        if ticket.seller != by {
            return Err(Refusal::NotOwner);
        }
        if ticket.withdrawn {
            return Err(Refusal::TicketWithdrawn { ticket: id });
        }
        if version.is_some_and(|version| version != ticket.version) {
            return Err(Refusal::VersionMismatch { version: ticket.version });
        }
        let price_minor = minor(price, ticket.currency)?;
        ticket.version += 1;
        ticket.reprice(price_minor);
        self.retitle(id, title);
        Ok(Reply::Ticket { ticket: id, version: self.tickets[&id].version })
    }

    /// Changes the given fields. The title may be corrected while a buyer has the ticket, the price may not.
    pub(super) fn revise_ticket(
        &mut self,
        by: UserId,
        id: TicketId,
        title: Option<&str>,
        price: Option<Decimal>,
        version: Option<u64>,
    ) -> Settled {
        let ticket = self.tickets.get_mut(&id).ok_or(Refusal::TicketNotFound { ticket: id })?;
        if ticket.seller != by {
            return Err(Refusal::NotOwner);
        }
        if ticket.withdrawn {
            return Err(Refusal::TicketWithdrawn { ticket: id });
        }
        if version.is_some_and(|version| version != ticket.version) {
            return Err(Refusal::VersionMismatch { version: ticket.version });
        }
        let price_minor = price.map_or(Ok(ticket.price_minor), |price| minor(price, ticket.currency))?;
        let is_free = ticket.holding == Holding::Free;
        if !is_free && price_minor != ticket.price_minor {
            return Err(Refusal::TicketNotEditable { ticket: id });
        }
        ticket.version += 1;
        if is_free {
            ticket.reprice(price_minor);
        }
        if let Some(title) = title.filter(|title| *title != ticket.title) {
            if !is_free {
                ticket.details_version = ticket.version;
            }
            self.retitle(id, title);
        }
        Ok(Reply::Ticket { ticket: id, version: self.tickets[&id].version })
    }

    /// Sets a title within a change of the ticket. Since version 6, a buyer who has locked it must see the new one.
    fn retitle(&mut self, id: TicketId, title: &str) {
        let ticket = self.tickets.get_mut(&id).expect("a ticket");
        let was = std::mem::replace(&mut ticket.title, title.into());
        if was == title || self.version < Feature::Shows.since() {
            return;
        }
        ticket.retitled_version = ticket.version;
        let Holding::Locked { order } = ticket.holding else { return };
        let order = self.orders.get_mut(&order).expect("an order");
        order.version += 1;
        match order.unseen.iter().position(|(ticket, ..)| *ticket == id) {
            // Walks have two titles, so this is the one that the buyer saw.
            Some(at) => drop(order.unseen.remove(at)),
            None => order.unseen.push((id, was, title.into())),
        }
    }

    pub(super) fn relist_ticket(&mut self, by: UserId, id: TicketId, price: Option<Decimal>) -> Settled {
        let ticket = self.tickets.get_mut(&id).ok_or(Refusal::TicketNotFound { ticket: id })?;
        if ticket.seller != by {
            return Err(Refusal::NotOwner);
        }
        if ticket.barred {
            return Err(ListingRefusal::Barred { ticket: id }.into());
        }
        if !ticket.withdrawn {
            return Err(Refusal::TicketNotWithdrawn { ticket: id });
        }
        if ticket.closing {
            return Err(Refusal::LineClosed { ticket: id });
        }
        let price_minor = price.map_or(Ok(ticket.price_minor), |price| minor(price, ticket.currency))?;
        ticket.version += 1;
        ticket.withdrawn = false;
        ticket.refunded = None;
        ticket.reprice(price_minor);
        Ok(Reply::Ticket { ticket: id, version: ticket.version })
    }

    pub(super) fn schedule_price(&mut self, by: UserId, id: TicketId, price: Option<Decimal>) -> Settled {
        let ticket = self.tickets.get_mut(&id).ok_or(Refusal::TicketNotFound { ticket: id })?;
        if ticket.seller != by {
            return Err(Refusal::NotOwner);
        }
        if matches!(ticket.holding, Holding::Sold { .. }) {
            return Err(Refusal::TicketNotEditable { ticket: id });
        }
        if ticket.withdrawn {
            return Err(Refusal::TicketWithdrawn { ticket: id });
        }
        let price_minor = price.map(|price| minor(price, ticket.currency)).transpose()?;
        match (ticket.holding, price_minor) {
            (Holding::Free, Some(price_minor)) if price_minor != ticket.price_minor => {
                ticket.version += 1;
                ticket.reprice(price_minor);
            }
            (Holding::Locked { .. } | Holding::Offered { .. }, next) if next != ticket.price_next_minor => {
                ticket.version += 1;
                ticket.price_next_minor = next;
            }
            _ => return Ok(Reply::Unchanged),
        }
        Ok(Reply::Ticket { ticket: id, version: ticket.version })
    }

    pub(super) fn withdraw_ticket(&mut self, by: UserId, id: TicketId) -> Settled {
        let ticket = self.tickets.get_mut(&id).ok_or(Refusal::TicketNotFound { ticket: id })?;
        if ticket.seller != by {
            return Err(Refusal::NotOwner);
        }
        if matches!(ticket.holding, Holding::Sold { .. }) {
            return Err(Refusal::TicketSold { ticket: id });
        }
        if ticket.withdrawn || ticket.withdraw_at_release {
            return Ok(Reply::Unchanged);
        }
        ticket.version += 1;
        ticket.withdraw();
        Ok(Reply::Ticket { ticket: id, version: ticket.version })
    }
}

impl Ticket {
    pub(super) fn withdraw(&mut self) {
        match self.holding {
            Holding::Free => self.withdrawn = true,
            _ => self.withdraw_at_release = true,
        }
    }

    /// Sets another price. `version` is already the new one.
    pub(super) fn reprice(&mut self, price_minor: u64) {
        if price_minor != self.price_minor {
            self.price_minor = price_minor;
            self.price_version = self.version;
        }
        self.price_next_minor = None;
    }
}
