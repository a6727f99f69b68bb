//! Gives one order or transfer an address of its own. Since version 8 of the cluster.
//!
//! All purchases of a guest have that guest's address, so emails, links, searches and guest lists need no other. An
//! order with another address therefore gets a new guest. If its buyer asks for that, the new guest is a *companion*:
//! it has a copy of the buyer's session, so the browser keeps both orders, while each link opens only its own.

use crate::entities::{Holding, Payment, Session, User};
use crate::entry::Entry;
use crate::event::EventType;
use crate::id::{OrderId, SessionId, UserId};
use crate::limits::COMPANIONS_MAX;
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

impl<S: Read> State<S> {
    /// Returns a session's user, and those of their companions for whom it still acts.
    pub(crate) fn holders(&self, (id, user): (UserId, &User), session: SessionId) -> Result<Vec<UserId>, StoreError> {
        let mut holders = vec![id];
        for companion in user.companions() {
            let row: Option<Session> = self.row(Table::Sessions, &keys::pair(companion.0, session.0))?;
            holders.extend(row.filter(|row| row.tagged.orders.is_none()).map(|_| *companion));
        }
        Ok(holders)
    }
}

impl<S: Write> Entry<'_, S> {
    /// Returns whether a guest's address is that of anything but `order`.
    pub fn has_other_tickets(&mut self, guest: UserId, order: Option<OrderId>) -> Result<bool, StoreError> {
        if self.state.address_of(guest)?.is_empty() {
            return Ok(false);
        }
        let sold = self.state.purchases(guest)?.into_iter().map(|(id, _)| id);
        let has_others = sold.chain(self.locks_of(guest)?).any(|id| Some(id) != order);
        Ok(has_others || !self.state.received(guest)?.is_empty())
    }

    /// Creates a guest with another address, for whom this session also acts. The caller gives them tickets.
    pub fn create_companion(
        &mut self,
        (id, session): (UserId, SessionId),
        address: &str,
    ) -> Result<UserId, StoreError> {
        let companion = self.create_guest(address)?;
        let row: Session = self.state.row_required(Table::Sessions, &keys::pair(id.0, session.0))?;
        self.state.insert(Table::Sessions, &keys::pair(companion.0, session.0), &row)?;
        let mut new = self.user_required(companion)?;
        (new.sessions, new.tagged.language) = (1, self.language_of(id));
        self.put_user(companion, &new);
        let mut user = self.user_required(id)?;
        let companions = user.tagged.companions.get_or_insert_default();
        if companions.len() == COMPANIONS_MAX {
            companions.remove(0);
        }
        companions.push(companion);
        self.put_user(id, &user);
        Ok(companion)
    }

    /// Moves one of a user's orders to a new guest. Its open transfers and unsold listings end.
    pub fn split_off(&mut self, id: OrderId, to: UserId) -> Result<(), StoreError> {
        let order = self.order_required(id)?;
        for line in &order.lines {
            let ticket = self.ticket_required(line.ticket)?;
            if ticket.holding != (Holding::Sold { order: id }) || ticket.holder(&order) != order.user {
                continue;
            }
            ticket.custody.offer.map_or(Ok(()), |offer| self.revoke_offer(offer))?;
            // A listing that is paid for stays, until its payment is captured.
            if let Some(offer) = self.ticket_required(line.ticket)?.custody.offer {
                self.move_offer(offer, order.user, to)?;
            }
        }
        self.move_order(id, to)?;
        for (owner, step) in [(order.user, -1), (to, 1)] {
            let mut user = self.user_required(owner)?;
            if let Some(guest) = &mut user.guest {
                guest.orders = guest.orders.checked_add_signed(step).expect("the order was counted");
                self.put_user(owner, &user);
            }
        }
        Ok(())
    }

    /// Gives an order to another user, with its payments and its request for a refund.
    pub fn move_order(&mut self, id: OrderId, user: UserId) -> Result<(), StoreError> {
        let mut order = self.order_required(id)?;
        let (from, to) = (keys::pair(order.user.0, id.0), keys::pair(user.0, id.0));
        self.state.unmark(Table::OrdersByUser, &from)?;
        self.state.mark(Table::OrdersByUser, &to)?;
        if let Some(request) = self.state.refund_request(order.user, id)? {
            self.state.remove(Table::RefundRequests, &from)?;
            self.state.insert(Table::RefundRequests, &to, &request)?;
        }
        self.move_buyer_name(id, order.user, user)?;
        self.move_answers(id, &order, order.user, user)?;
        self.move_customers(id, order.user, user)?;
        // The order's event reports the new user. An event of a payment would repeat its last result.
        for payment_id in order.all_payments() {
            let payment: Payment = self.state.row_required(Table::Payments, payment_id.as_bytes())?;
            self.state.put(Table::Payments, payment_id.as_bytes(), &Payment { user, ..payment })?;
        }
        self.update_order(id, &mut order, EventType::OrderUpdated, |order| order.user = user)
    }
}
