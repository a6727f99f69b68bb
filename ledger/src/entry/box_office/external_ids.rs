//! The ids that organisers give to their own orders, and their index. Since version 9 of the cluster.

use super::buyer_names::{name_words, whole_shop, word_prefix};
use crate::entry::Entry;
use crate::id::{OrderId, UserId};
use crate::limits::EXTERNAL_ID_CHARS_MAX;
use crate::outcome::{Field, Refusal};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::validate::is_name;

pub(crate) fn check_external_id(external_id: Option<&str>) -> Result<(), Refusal> {
    let fits = external_id.is_none_or(|text| is_name(text, EXTERNAL_ID_CHARS_MAX));
    fits.ok_or(Refusal::Invalid { field: Field::ExternalId })
}

/// Returns the beginning of the keys of an organiser's orders with this id.
pub(crate) fn external_id_prefix(organiser: UserId, external_id: &str) -> Vec<u8> {
    [&organiser.as_bytes()[..], external_id.as_bytes(), &[0]].concat()
}

pub(crate) fn external_id_key(organiser: UserId, external_id: &str, order: OrderId) -> Vec<u8> {
    [&external_id_prefix(organiser, external_id)[..], order.as_bytes()].concat()
}

/// Returns the keys of `OrdersByName` by which an operator finds an order with this id. They differ from those of names.
pub(crate) fn external_id_words(external_id: &str, order: OrderId) -> Vec<Vec<u8>> {
    let key = |word: &Vec<u8>| [&word_prefix(whole_shop().0, word)[..], &[0, 0], order.as_bytes()].concat();
    name_words(external_id).iter().map(key).collect()
}

impl<S: Write> Entry<'_, S> {
    /// Lists an order under its new external id, in place of the one that it had before.
    pub fn index_external_id(
        &mut self,
        (organiser, id): (UserId, OrderId),
        before: Option<&str>,
        after: &str,
    ) -> Result<(), StoreError> {
        if self.state.is_indexed(Table::Orders, id.as_bytes())? {
            self.set_words(&external_id_words(before.unwrap_or_default(), id), false)?;
            self.set_words(&external_id_words(after, id), true)?;
        }
        if let Some(before) = before {
            self.state.unmark(Table::OrdersByExternalId, &external_id_key(organiser, before, id))?;
        }
        self.state.mark(Table::OrdersByExternalId, &external_id_key(organiser, after, id))
    }
}
