//! The tickets of each imported file, their number, and the imported orders of each organiser.

use super::external_ids::external_id_words;
use crate::entities::{ImportFile, ImportKey, Order};
use crate::entry::Entry;
use crate::id::{ID_BYTES, OrderId, ShowId, UserId};
use crate::storage::keys;
use crate::storage::rows::{corrupt, id_in};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

/// Returns the key of `Imports` that counts a key of `ImportsByFile`.
pub(crate) fn import_key(of_ticket: &[u8]) -> Result<Vec<u8>, StoreError> {
    let parts = of_ticket.split_at_checked(size_of::<ImportFile>());
    let key = parts.and_then(|(file, rest)| Some([rest.get(..ID_BYTES)?, file].concat()));
    key.ok_or_else(|| corrupt(Table::ImportsByFile, of_ticket, "short key"))
}

impl<S: Write> Entry<'_, S> {
    /// Adds a ticket to those that a file has created, or removes it.
    pub fn list_in_file(
        &mut self,
        (show, file): (ShowId, ImportFile),
        ticket: ImportKey,
        is_listed: bool,
    ) -> Result<(), StoreError> {
        let key = file.bytes(show, ticket);
        match is_listed {
            true => self.state.mark(Table::ImportsByFile, &key)?,
            false => self.state.unmark(Table::ImportsByFile, &key)?,
        }
        if self.state.is_indexed(Table::ImportsByFile, &key)? {
            self.count_in_import(&key, if is_listed { 1 } else { -1 })?;
        }
        Ok(())
    }

    pub(in crate::entry) fn count_in_import(&mut self, of_ticket: &[u8], step: i32) -> Result<(), StoreError> {
        self.state.add_to_count(Table::Imports, &import_key(of_ticket)?, step)
    }

    /// Lists a new imported order under its organiser. Their other orders are in `Sales`.
    pub fn list_imported(&mut self, organiser: UserId, id: OrderId) -> Result<(), StoreError> {
        if self.state.is_indexed(Table::Orders, id.as_bytes())? {
            self.state.mark(Table::ImportedOrders, &keys::pair(organiser.0, id.0))?;
        }
        Ok(())
    }

    pub(in crate::entry) fn fill_order(&mut self, key: &[u8], order: &Order) -> Result<usize, StoreError> {
        let id = OrderId(id_in(Table::Orders, key, 0)?);
        if order.is_imported() {
            let organiser = self.ticket_required(order.lines[0].ticket)?.seller;
            self.state.mark(Table::ImportedOrders, &keys::pair(organiser.0, id.0))?;
        }
        self.set_words(&external_id_words(order.tagged.external_id.as_deref().unwrap_or_default(), id), true)
    }
}
