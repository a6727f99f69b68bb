//! The orders that emailed links have opened for a session. Since version 12 of the cluster.
//!
//! The guest who has such orders gets a copy of the visitor's session, which names them. No token names the copy: a node
//! acts by it only in a request about one of those orders.

use crate::entities::{Order, Session, SessionFields, Ticket};
use crate::entry::{Caller, Entry};
use crate::id::{OrderId, SessionId, UserId};
use crate::limits::{GUEST_ORDERS_MAX, LINKED_ORDERS_MAX};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Read> State<S> {
    /// Returns the orders to which a user's session is limited, the oldest first; `None` if it is no such copy.
    pub(crate) fn linked_orders(&self, user: UserId, session: SessionId) -> Result<Option<Vec<OrderId>>, StoreError> {
        if !Feature::OrderLinks.enabled(self.meta.version) {
            return Ok(None);
        }
        let row: Option<Session> = self.row(Table::Sessions, &keys::pair(user.0, session.0))?;
        Ok(row.and_then(|row| row.tagged.orders))
    }

    /// Returns the orders that a guest has bought, holds tickets of, or has yet to pay by bank transfer. None below version 12.
    pub(crate) fn findable_orders(&self, guest: UserId) -> Result<Vec<OrderId>, StoreError> {
        let mut found = Vec::new();
        if !Feature::OrderLinks.enabled(self.meta.version) {
            return Ok(found);
        }
        for id in self.ids_under(Table::OrdersByUser, guest.as_bytes(), GUEST_ORDERS_MAX as usize)? {
            let order: Order = self.row_required(Table::Orders, id.as_bytes())?;
            found.extend((order.is_sold() || order.awaits_bank_transfer()).then_some(OrderId(id)));
        }
        for ticket in self.received(guest)? {
            found.extend(self.row_required::<Ticket>(Table::Tickets, ticket.as_bytes())?.bought_by());
        }
        Ok(found)
    }

    /// Returns the orders that links have opened for a session, by the guests among `linked` who have them.
    pub(crate) fn linked_by_owner(
        &self,
        linked: &[UserId],
        session: SessionId,
    ) -> Result<Vec<(UserId, Vec<OrderId>)>, StoreError> {
        let mut found = Vec::new();
        for &owner in linked {
            found.extend(self.linked_orders(owner, session)?.map(|orders| (owner, orders)));
        }
        Ok(found)
    }
}

impl<S: Write> Entry<'_, S> {
    /// Returns the orders to which the caller is limited; `None` if they act for all that their user has.
    pub fn linked_orders(&self, caller: &Caller) -> Result<Option<Vec<OrderId>>, StoreError> {
        caller.session().map_or(Ok(None), |(user, session)| self.state.linked_orders(user, session))
    }

    /// Opens orders of `owner` for a session, unless it acts for all that they have already.
    pub fn link_orders(
        &mut self,
        (id, session): (UserId, SessionId),
        owner: UserId,
        orders: &[OrderId],
    ) -> Result<(), StoreError> {
        let mut user = self.user_required(id)?;
        if self.state.holders((id, &user), session)?.contains(&owner) {
            return Ok(());
        }
        let key = keys::pair(owner.0, session.0);
        let before: Option<Session> = self.state.row(Table::Sessions, &key)?;
        if before.is_none() {
            let mut row = self.user_required(owner)?;
            self.make_room(owner, &mut row)?;
            row.sessions += 1;
            self.put_user(owner, &row);
        }
        let mut all = before.and_then(|row| row.tagged.orders).unwrap_or_default();
        orders.iter().for_each(|order| keep_latest(&mut all, *order));
        let own: Session = self.state.row_required(Table::Sessions, &keys::pair(id.0, session.0))?;
        self.state.put(Table::Sessions, &key, &Session { tagged: SessionFields { orders: Some(all) }, ..own })?;
        keep_latest(user.tagged.linked.get_or_insert_default(), owner);
        self.put_user(id, &user);
        Ok(())
    }

    /// Opens a new order for a caller who is limited to linked ones, and has placed it by one of them.
    pub fn link_own_order(&mut self, caller: &Caller, order: OrderId) -> Result<(), StoreError> {
        let Ok((user, session)) = caller.session() else { return Ok(()) };
        let key = keys::pair(user.0, session.0);
        let mut row: Session = self.state.row_required(Table::Sessions, &key)?;
        let Some(orders) = &mut row.tagged.orders else { return Ok(()) };
        keep_latest(orders, order);
        self.state.put(Table::Sessions, &key, &row)
    }

    /// Ends the links to a guest's orders, so that they stay ended if the former address is set again.
    pub fn end_links(&mut self, guest: UserId) -> Result<(), StoreError> {
        if self.has(Feature::OrderLinks) {
            let mut user = self.user_required(guest)?;
            user.tagged.readdressed_ms = Some(self.now_ms());
            self.put_user(guest, &user);
        }
        Ok(())
    }

    /// Returns the orders that links have opened for any session of a user, by the guests who have them.
    pub fn linked_of_user(&mut self, id: UserId) -> Result<Vec<(UserId, Vec<OrderId>)>, StoreError> {
        let (user, mut found) = (self.user_required(id)?, Vec::new());
        if !user.linked().is_empty() {
            for session in self.state.ids_under(Table::Sessions, id.as_bytes(), user.sessions as usize)? {
                found.extend(self.state.linked_by_owner(user.linked(), SessionId(session))?);
            }
        }
        Ok(found)
    }
}

/// Moves an item to the end of a list, which drops its first one when it is full.
fn keep_latest<T: PartialEq>(list: &mut Vec<T>, item: T) {
    list.retain(|other| *other != item);
    if list.len() == LINKED_ORDERS_MAX {
        list.remove(0);
    }
    list.push(item);
}
