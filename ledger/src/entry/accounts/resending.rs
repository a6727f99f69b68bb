//! Sends a user's tickets again, and takes them from the reader of a mistyped address. Since version 7 of the cluster.

use std::collections::BTreeSet;

use crate::entities::{Offer, OfferEnd};
use crate::entry::{Entry, settle};
use crate::event::EventType;
use crate::id::{OrderId, TicketId, UserId};
use crate::limits::OFFERS_PER_TICKET_MAX;
use crate::storage::store::{StoreError, Write};
use crate::validity::Void;
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Requests the email with a user's tickets.
    pub fn send_tickets(&mut self, id: UserId) -> Result<(), StoreError> {
        let mut user = self.user_required(id)?;
        self.update_user(id, &mut user, EventType::UserTicketsRequested, |_| ())
    }

    /// Gives a ticket a new code and cancels its open transfer, if `user` holds it unused. Returns its order if staff have
    /// issued that.
    pub fn replace_code(&mut self, user: UserId, id: TicketId) -> Result<Option<OrderId>, StoreError> {
        let Ok(sold) = settle(self.purchase(id))? else { return Ok(None) };
        let custody = sold.ticket.custody;
        let is_held = matches!(sold.validity(custody.issue), Ok(_) | Err(Void::Listed))
            && sold.ticket.holder(&sold.order) == user;
        if !is_held || sold.admission.is_some() {
            return Ok(None);
        }
        if let Some(Offer::Transfer(transfer)) = custody.offer {
            self.cancel_transfer(transfer, OfferEnd::Revoked)?;
        }
        if custody.offers < OFFERS_PER_TICKET_MAX {
            let mut ticket = self.ticket_required(id)?;
            let issue = self.state.meta.next_issue(id.0, custody.issue);
            self.update_ticket(id, &mut ticket, None, |ticket| {
                ticket.custody.offers += 1;
                ticket.custody.issue = issue;
            })?;
            return Ok(ticket.bought_by().filter(|_| sold.order.issued.is_some()));
        }
        Ok(None)
    }

    /// Gives a user's unused tickets new codes, and cancels their open transfers. Whoever reads the former address has
    /// the old codes, and may have the link of a transfer.
    pub fn replace_codes(&mut self, user: UserId) -> Result<(), StoreError> {
        let mut tickets = BTreeSet::from_iter(self.state.received(user)?);
        for (_, order) in self.state.purchases(user)? {
            tickets.extend(order.kept_lines().map(|line| line.ticket));
        }
        let mut issued_orders = BTreeSet::new();
        for id in tickets {
            issued_orders.extend(self.replace_code(user, id)?);
        }
        self.replace_cards_of(user)?;
        // Staff can read the codes of an issued order, and may have delivered them.
        if self.has(Feature::ReplacedCodeEvents) {
            for id in issued_orders {
                self.update_order(id, &mut self.order_required(id)?, EventType::OrderUpdated, |_| ())?;
            }
        }
        Ok(())
    }
}
