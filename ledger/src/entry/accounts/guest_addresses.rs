//! The index that finds the guests of an address. Since version 7 of the cluster.
//!
//! After the raise, the sweep indexes the existing guests in the order of their ids, and commands leave the guests
//! beyond its cursor to it.

use crate::email;
use crate::entities::{Order, OrderStatus, Personal, User};
use crate::entry::Entry;
use crate::id::{Id, OrderId, TicketId, UserId};
use crate::limits::{EMAILS_INDEXED_PER_ENTRY_MAX, GUEST_ORDERS_MAX, GUEST_RECEIVED_MAX, GUESTS_PER_ADDRESS_MAX};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order as Direction, Read, StoreError, Write, prefix_end};
use crate::storage::tables::Table;
use crate::version::Feature;

fn prefix(address: &str) -> Vec<u8> {
    [email::folded(address).as_bytes(), &[0]].concat()
}

impl<S: Read> State<S> {
    /// Returns the key that a guest with this address has in the index, if they have one.
    pub(crate) fn guest_address_key(&self, guest: UserId, address: &str) -> Option<Vec<u8>> {
        let is_reached = self.meta.guests_upto.is_none_or(|upto| guest <= upto);
        let is_indexed = Feature::GuestAddresses.enabled(self.meta.version) && is_reached && !address.is_empty();
        is_indexed.then(|| [&prefix(address)[..], guest.as_bytes()].concat())
    }

    /// Returns the ids at the end of the last keys under `prefix`, the last first.
    pub(crate) fn newest_under(&self, table: Table, prefix: &[u8], limit: usize) -> Result<Vec<Id>, StoreError> {
        let rows = self.store.range(table, prefix, prefix_end(prefix).as_deref(), Direction::Descending, limit)?;
        let id =
            |key: &[u8]| key.last_chunk().map(|id| Id::from_bytes(*id)).ok_or_else(|| corrupt(table, key, "short key"));
        rows.iter().map(|(key, _)| id(key)).collect()
    }

    /// Returns the address of a user who is not erased. That of a guest may be empty.
    pub(crate) fn address_of(&self, user: UserId) -> Result<String, StoreError> {
        Ok(self.row_required::<Personal>(Table::Personal, user.as_bytes())?.email)
    }

    /// Returns the guests of an address, the newest first.
    pub(crate) fn guests_at(&self, address: &str) -> Result<Vec<UserId>, StoreError> {
        let ids = self.newest_under(Table::GuestsByEmail, &prefix(address), GUESTS_PER_ADDRESS_MAX)?;
        Ok(ids.into_iter().map(UserId).collect())
    }

    /// Returns the complete and refunded orders of a guest, or those among the newest orders of an account.
    pub(crate) fn purchases(&self, user: UserId) -> Result<Vec<(OrderId, Order)>, StoreError> {
        let mut orders = Vec::new();
        for id in self.newest_under(Table::OrdersByUser, user.as_bytes(), GUEST_ORDERS_MAX as usize)? {
            orders.push((OrderId(id), self.row_required::<Order>(Table::Orders, id.as_bytes())?));
        }
        orders.retain(|(_, order)| matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded));
        Ok(orders)
    }

    /// Returns the tickets that a guest holds by transfers, or the newest such tickets of an account.
    pub(crate) fn received(&self, user: UserId) -> Result<Vec<TicketId>, StoreError> {
        let ids = self.newest_under(Table::TicketsReceived, user.as_bytes(), GUEST_RECEIVED_MAX as usize)?;
        Ok(ids.into_iter().map(TicketId).collect())
    }

    /// Returns whether a user has bought or received tickets.
    pub(crate) fn has_purchases(&self, user: UserId) -> Result<bool, StoreError> {
        Ok(!self.purchases(user)?.is_empty() || !self.received(user)?.is_empty())
    }
}

impl<S: Write> Entry<'_, S> {
    /// Follows a change of a guest's address. The empty string stands for no address, and for the end of the guest.
    pub fn index_guest(&mut self, guest: UserId, before: &str, after: &str) -> Result<(), StoreError> {
        let [before, after] = [before, after].map(|address| self.state.guest_address_key(guest, address));
        before.map_or(Ok(()), |key| self.state.unmark(Table::GuestsByEmail, &key))?;
        after.map_or(Ok(()), |key| self.state.mark(Table::GuestsByEmail, &key))
    }

    /// Indexes the guests among the next users from before version 7.
    pub fn sweep_guest_addresses(&mut self) -> Result<(), StoreError> {
        let Some(upto) = self.state.meta.guests_upto else { return Ok(()) };
        let (from, limit) = ([upto.as_bytes(), &[0][..]].concat(), EMAILS_INDEXED_PER_ENTRY_MAX);
        let rows = self.state.store.range(Table::Personal, &from, None, Direction::Ascending, limit)?;
        for (key, row) in &rows {
            let id = UserId(keys::id_at(key, 0).ok_or_else(|| corrupt(Table::Personal, key, "short key"))?);
            self.meta().guests_upto = Some(id);
            if let User { guest: Some(_), .. } = self.user_required(id)? {
                self.index_guest(id, "", &decode::<Personal>(Table::Personal, key, row)?.email)?;
            }
        }
        if rows.len() < limit {
            self.meta().guests_upto = None;
        }
        Ok(())
    }
}
